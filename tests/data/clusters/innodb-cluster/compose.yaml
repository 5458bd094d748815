services:
  a:
    image: mysql:8.4
    command: --server-id=1 --gtid-mode=ON --enforce-gtid-consistency=ON
  b:
    image: mysql:8.4
    command: --server-id=2 --gtid-mode=ON --enforce-gtid-consistency=ON
  c:
    image: mysql:8.4
    command: --server-id=3 --gtid-mode=ON --enforce-gtid-consistency=ON
  gate:
    image: mysql/mysql-router
    environment:
      MYSQL_HOST: a
