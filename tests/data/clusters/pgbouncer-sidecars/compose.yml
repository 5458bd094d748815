services:
  etcd: {image: "quay.io/coreos/etcd:v3.5.9"}
  pg1: &member
    image: patroni
    environment: {PATRONI_SCOPE: shop, PATRONI_ETCD3_HOSTS: "etcd:2379"}
  pg2: *member
  pool1:
    image: edoburu/pgbouncer
    volumes: ["./pgbouncer.ini:/etc/pgbouncer/pgbouncer.ini"]
  pool2:
    image: edoburu/pgbouncer
    environment: {DATABASE_URL: "postgres://app:example@pg2:5432/shop", LISTEN_PORT: 6432}
  lb:
    image: haproxy
    volumes: ["./haproxy.cfg:/usr/local/etc/haproxy/haproxy.cfg"]
