scope: shop
name: $name

restapi:
  listen: $address:8008
  connect_address: $address:8008

etcd3:
  hosts: $etcd_clients

watchdog:
  mode: "off"

bootstrap:
  dcs:
    postgresql:
      use_pg_rewind: true
  initdb:
    - data-checksums

postgresql:
  listen: $address:5432
  connect_address: $address:5432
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
    - host all all $subnet trust
    - host replication all $subnet trust
  parameters:
    shared_buffers: 16MB
