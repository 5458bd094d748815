//! From settings to tables of a scenario: one file for each system.

mod backends;
mod cloudstack;
mod containers;
mod corosync;
mod drbd;
mod etcd;
mod galera;
mod gluster;
mod group_replication;
mod haproxy;
mod heartbeat;
mod keepalived;
mod kubeadm;
mod maxscale;
mod pacemaker;
mod patroni;
mod pools;
mod postgresql;
mod processes;
mod proxysql;
mod redis;
mod replicated;
mod server_options;
mod services;
mod slurm;

use super::draft::Draft;

/// Writes the tables of everything that the files tell of. Who does the work comes before those who
/// stand in front of it.
pub fn write(draft: &mut Draft<'_>) {
    containers::begin(draft);
    galera::write(draft);
    group_replication::write(draft);
    maxscale::write(draft);
    backends::databases(draft);
    redis::cluster(draft);
    redis::sentinel(draft);
    etcd::write(draft);
    patroni::write(draft);
    postgresql::write(draft);
    kubeadm::write(draft);
    gluster::write(draft);
    slurm::write(draft);
    cloudstack::write(draft);
    pacemaker::write(draft);
    drbd::alone(draft);
    haproxy::write(draft);
    proxysql::write(draft);
    keepalived::write(draft);
    heartbeat::write(draft);
    containers::write(draft);
    services::write(draft);
}
