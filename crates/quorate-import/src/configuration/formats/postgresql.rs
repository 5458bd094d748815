//! postgresql.conf, repmgr.conf, pgpool.conf and pgbouncer.ini.

use super::{Format, Looks, Reading};
use crate::configuration::amount::Unit;
use crate::configuration::source::Source;
use crate::configuration::syntax::options::{self, Dialect};
use std::sync::Arc;

pub const SERVER: Format = Format {
    is: |looks: &Looks<'_>| {
        let own = [
            "listen_addresses",
            "shared_buffers",
            "wal_level",
            "max_wal_senders",
            "hot_standby",
            "primary_conninfo",
            "synchronous_standby_names",
            "synchronous_commit",
        ];
        looks.directive(&own) || looks.name == "postgresql.auto.conf" && looks.text.contains('=')
    },
    read,
    times: &[
        ("wal_sender_timeout", Unit::Milliseconds),
        ("wal_receiver_timeout", Unit::Milliseconds),
        ("recovery_min_apply_delay", Unit::Milliseconds),
    ],
    ..Format::named("postgresql", "PostgreSQL configuration")
};

pub const REPMGR: Format = Format {
    name: "repmgr",
    says: "repmgr configuration",
    // Release 3 has `node` for `node_id`.
    is: |looks: &Looks<'_>| looks.directive(&["node_id", "node"]) && looks.directive(&["conninfo"]),
    read,
    apart: true,
    times: &[
        ("reconnect_interval", Unit::Seconds),
        ("monitor_interval_secs", Unit::Seconds),
        ("failover_delay", Unit::Seconds),
        ("child_nodes_check_interval", Unit::Seconds),
        ("child_nodes_disconnect_timeout", Unit::Seconds),
    ],
};

/// Marks a host on which a playbook registers a witness.
pub(crate) const WITNESS: Format = Format::named("repmgr-witness", "repmgr setup commands");

/// The settings that `pg_basebackup` writes for a standby.
pub(crate) const CLONE: Format = Format::named("postgresql-clone", "PostgreSQL setup commands");

pub(crate) const EVIDENCE: Format =
    Format::named("postgresql-hints", "hints about PostgreSQL servers");

pub(crate) const PGBOUNCER: Format = Format {
    name: "pgbouncer",
    says: "PgBouncer configuration",
    // An inventory may have groups with the names of both sections.
    is: |looks: &Looks<'_>| {
        looks.directive(&["[pgbouncer]"])
            && looks.any(&["listen_addr", "listen_port", "pool_mode", "auth_type"])
    },
    read: |source| {
        options::read(
            source,
            &Dialect {
                comments: &['#', ';'],
                separators: &['='],
                ..Dialect::default()
            },
        )
    },
    apart: true,
    times: &[
        ("server_login_retry", Unit::Seconds),
        ("server_connect_timeout", Unit::Seconds),
        ("query_timeout", Unit::Seconds),
        ("tcp_user_timeout", Unit::Milliseconds),
    ],
};

pub const PGPOOL: Format = Format {
    name: "pgpool",
    says: "Pgpool-II configuration",
    is: |looks: &Looks<'_>| {
        looks.directive(&[
            "backend_hostname0",
            "backend_hostname1",
            "num_init_children",
        ])
    },
    read,
    apart: true,
    times: &[
        ("health_check_period", Unit::Seconds),
        ("health_check_timeout", Unit::Seconds),
        ("health_check_retry_delay", Unit::Seconds),
    ],
};

const DIALECT: Dialect = Dialect {
    comments: &['#'],
    inline_comments: true,
    separators: &['=', ' ', '\t'],
    quotes: true,
    joins: false,
};

fn read(source: &Arc<Source>) -> Reading {
    options::read(source, &DIALECT)
}
