scope: shop
name: node1

restapi:
  listen: 10.94.0.11:8008
  connect_address: 10.94.0.11:8008

etcd3:
  hosts: 10.94.0.11:2379,10.94.0.12:2379,10.94.0.13:2379

watchdog:
  mode: "off"

bootstrap:
  dcs:
    postgresql:
      use_pg_rewind: true
  initdb:
    - data-checksums

postgresql:
  listen: 10.94.0.11:5432
  connect_address: 10.94.0.11:5432
  bin_dir: /usr/lib/postgresql/15/bin
  data_dir: /var/lib/postgresql/data
  pgpass: /var/lib/postgresql/pgpass
  remove_data_directory_on_rewind_failure: true
  basebackup:
    checkpoint: fast
  authentication:
    superuser:
      username: postgres
    replication:
      username: replicator
  pg_hba:
    - local all all trust
    - host all all 10.94.0.0/24 trust
    - host replication all 10.94.0.0/24 trust
  parameters:
    shared_buffers: 16MB
