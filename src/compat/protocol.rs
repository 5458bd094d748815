//! The released paths below `quorate::protocol`.

pub use quorate_model::protocol::{
    About, CATALOGUE, Meanings, Missing, OPERATOR_WAIT as SOMEBODY, Protocol,
    ProtocolContext as Site, Resolver, about, build,
};
pub mod by_node {
    pub use quorate_model::protocol::by_node::{numbers, numbers_or};
}
pub mod cloudstack {
    pub use quorate_model::protocol::cloudstack::{ABOUT, Cloudstack};
}
pub mod copysets {
    pub use quorate_model::protocol::copysets::{ABOUT, Copysets};
}
pub mod corosync {
    pub use quorate_model::protocol::corosync::{ABOUT, Corosync};
}
pub mod daemons {
    pub use quorate_model::protocol::daemons::Daemons;
}
pub mod drbd {
    pub use quorate_model::protocol::drbd::{ABOUT, Drbd};
}
pub mod dynamic_voting {
    pub use quorate_model::protocol::dynamic_voting::{ABOUT, DynamicVoting};
}
pub mod enough_replicas {
    pub use quorate_model::protocol::enough_replicas::{Connected, EnoughReplicas};
}
pub mod failover_manager {
    pub use quorate_model::protocol::failover_manager::{ABOUT, FailoverManager};
}
pub mod galera {
    pub use quorate_model::protocol::galera::{ABOUT, Galera};
}
pub mod generations {
    pub use quorate_model::protocol::generations::Generations;
}
pub mod gluster {
    pub use quorate_model::protocol::gluster::{ABOUT, Gluster};
}
pub mod group_replication {
    pub use quorate_model::protocol::group_replication::{ABOUT, GroupReplication};
}
pub mod haproxy {
    pub use quorate_model::protocol::haproxy::{ABOUT, Haproxy};
}
pub mod kafka {
    pub use quorate_model::protocol::kafka::{ABOUT, Kafka};
}
pub mod keepalived {
    pub use quorate_model::protocol::keepalived::{ABOUT, Keepalived};
}
pub mod kubernetes {
    pub use quorate_model::protocol::kubernetes::{ABOUT, Kubernetes};
}
pub mod mariadb_replication {
    pub use quorate_model::protocol::mariadb_replication::{ABOUT, MariadbReplication};
}
pub mod membership {
    pub use quorate_model::protocol::membership::Membership;
}
pub mod mongodb {
    pub use quorate_model::protocol::mongodb::{ABOUT, Mongodb};
}
pub mod optional_set {
    pub use quorate_model::protocol::optional_set::OptionalSet;
}
pub mod pacemaker {
    pub use quorate_model::protocol::pacemaker::{ABOUT, Pacemaker};
    pub mod constraint {
        pub use quorate_model::protocol::pacemaker::constraint::{
            Colocation, INFINITY, Location, Score, Term, add, colocation, location, order, score,
        };
    }
    pub mod schedule {
        pub use quorate_model::protocol::pacemaker::schedule::{
            ColocationRule as Together, OrderingRule as Sequence, Placement as Place, Policy,
            Primitive, ResourceStatus as Known,
        };
    }
}
pub mod patroni {
    pub use quorate_model::protocol::patroni::{ABOUT, Patroni};
}
pub mod prometheus {
    pub use quorate_model::protocol::prometheus::{ABOUT, Prometheus};
}
pub mod rabbitmq {
    pub use quorate_model::protocol::rabbitmq::{ABOUT, Rabbitmq};
}
pub mod raft {
    pub use quorate_model::protocol::raft::{ABOUT, Raft};
}
pub mod redis_cluster {
    pub use quorate_model::protocol::redis_cluster::{ABOUT, RedisCluster};
}
pub mod redis_sentinel {
    pub use quorate_model::protocol::redis_sentinel::{ABOUT, RedisSentinel};
}
pub mod resync {
    pub use quorate_model::protocol::resync::{ABOUT, Resync};
}
pub mod router {
    pub use quorate_model::protocol::router::{ABOUT, Router};
}
pub mod slurm {
    pub use quorate_model::protocol::slurm::{ABOUT, Slurm};
}
pub mod standby {
    pub use quorate_model::protocol::standby::{ABOUT, Standby};
}
pub mod streaming {
    pub use quorate_model::protocol::streaming::{Diverged, Quorum, Signals, Standbys, Streaming};
}
