scope: shop
name: pg1
restapi:
  listen: 0.0.0.0:8008
etcd3:
  hosts: pg1:2379,pg2:2379,pg3:2379
bootstrap:
  dcs:
    ttl: 60
    synchronous_mode: quorum
    postgresql:
      use_pg_rewind: true
postgresql:
  listen: 0.0.0.0:5432
