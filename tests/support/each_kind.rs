//! Runs one check on every kind of protocol.

/// One test for each of these kinds, named after it, and one for all others.
macro_rules! test_each_kind {
    ($check:path) => {
        test_each_kind!($check: cloudstack corosync drbd failover_manager galera gluster
            group_replication haproxy kafka keepalived kubernetes mariadb_replication mongodb
            pacemaker patroni prometheus proxmox rabbitmq raft redis_cluster redis_sentinel router
            slurm wsfc);
    };
    ($check:path: $($kind:ident)*) => {
        $(#[test]
        fn $kind() {
            $check(&crate::support::catalogue::Case { kind: stringify!($kind) });
        })*

        #[test]
        fn other_kinds() {
            let named = [$(stringify!($kind)),*];
            let others = crate::support::catalogue::cases();
            others.filter(|case| !named.contains(&case.kind)).for_each(|case| $check(&case));
        }
    };
}
