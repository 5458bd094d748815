//! Conformance of each protocol model with its daemon, and rules that hold for all of them.

#[macro_use]
#[path = "../../../../tests/support/each_kind.rs"]
mod each_kind;
mod support;

mod blocks;
mod ceph;
mod cloudstack;
mod corosync;
mod daemons;
mod drbd;
mod full_copy;
mod galera;
mod gluster;
mod group_replication;
mod haproxy;
mod keepalived;
mod lost_writes;
mod mariadb_replication;
mod pacemaker;
mod patroni;
mod prometheus;
mod raft;
mod random;
mod reactions;
mod redis_cluster;
mod redis_sentinel;
mod shipped_clusters;
mod slurm;
mod vms;
