//! The settings of daemons in pods that become parameters of their models. Only numbers and listed
//! words are taken, so no other value of a variable is kept.

use super::objects::Doubts;
use super::settings::Settings;
use crate::configuration::amount::{self, Unit};
use crate::configuration::item::Item;
use crate::configuration::syntax::shape::is_among;

#[derive(Clone, Copy)]
enum Type {
    Count,
    Bytes,
    Time(Unit),
    /// A boolean, or one of these words.
    Word(&'static str),
}

const FLAG: Type = Type::Word("");
const SECONDS: Type = Type::Time(Unit::Seconds);
const MILLISECONDS: Type = Type::Time(Unit::Milliseconds);

/// The parameters of a system, each with its names in [`Settings`] if they differ from its own.
fn known(system: &str) -> &'static [(&'static str, &'static str, Type)] {
    match system {
        "etcd" => &[
            ("election_timeout", "", MILLISECONDS),
            ("heartbeat_interval", "", MILLISECONDS),
        ],
        "zookeeper" => &[
            ("tick_time", "ticktime tick_time", MILLISECONDS),
            ("sync_limit", "synclimit sync_limit", Type::Count),
            ("init_limit", "initlimit init_limit", Type::Count),
        ],
        "consul" => &[
            ("raft_multiplier", "", Type::Count),
            ("leave_on_terminate", "", FLAG),
        ],
        "kafka" => &[
            ("default_replication_factor", "", Type::Count),
            ("offsets_topic_replication_factor", "", Type::Count),
            ("min_insync_replicas", "", Type::Count),
            (
                "unclean_leader_election",
                "unclean_leader_election_enable",
                FLAG,
            ),
            (
                "replica_lag_time_max",
                "replica_lag_time_max_ms",
                MILLISECONDS,
            ),
        ],
        "rabbitmq" => &[
            (
                "cluster_partition_handling",
                "",
                Type::Word("ignore autoheal pause_minority"),
            ),
            ("net_ticktime", "", SECONDS),
        ],
        "galera" => &[
            ("evs.suspect_timeout", "evs_suspect_timeout", SECONDS),
            ("evs.inactive_timeout", "evs_inactive_timeout", SECONDS),
            ("pc.ignore_sb", "pc_ignore_sb", FLAG),
        ],
        "group_replication" => &[
            ("single_primary_mode", "", FLAG),
            ("member_expel_timeout", "", SECONDS),
        ],
        "mysql" | "orchestrator" => &[(
            "semi_sync",
            "semi_sync_master_enabled semi_sync_source_enabled",
            FLAG,
        )],
        "postgresql" | "repmgr" => &[(
            "synchronous_number",
            "num_synchronous_replicas",
            Type::Count,
        )],
        "cloudnativepg" => &[
            ("synchronous_number", "number", Type::Count),
            (
                "data_durability",
                "datadurability",
                Type::Word("required preferred"),
            ),
            ("failover_quorum", "failoverquorum", FLAG),
            ("failover_delay", "failoverdelay", SECONDS),
            ("smart_shutdown_timeout", "smartshutdowntimeout", SECONDS),
        ],
        "patroni" => &[
            ("ttl", "leaderleasedurationseconds ttl", SECONDS),
            ("loop_wait", "syncperiodseconds loop_wait", SECONDS),
            ("retry_timeout", "", SECONDS),
            ("maximum_lag_on_failover", "", Type::Bytes),
            ("synchronous_mode", "", Type::Word("quorum")),
            ("synchronous_mode_strict", "", FLAG),
            ("synchronous_node_count", "", Type::Count),
            ("failsafe_mode", "", FLAG),
            ("use_pg_rewind", "", FLAG),
        ],
        "redis_sentinel" => &[
            ("quorum", "monitor quorum", Type::Count),
            (
                "down_after_milliseconds",
                "down_after_milliseconds down_after",
                MILLISECONDS,
            ),
            ("failover_timeout", "", MILLISECONDS),
            (
                "min_replicas_to_write",
                "min_replicas_to_write min_slaves_to_write",
                Type::Count,
            ),
        ],
        "redis_cluster" => &[
            ("cluster_node_timeout", "", MILLISECONDS),
            ("cluster_require_full_coverage", "", FLAG),
        ],
        _ => &[],
    }
}

/// A word as the value of a parameter.
fn parse(word: &str, kind: Type) -> Option<String> {
    match kind {
        // The range also tells Sentinel's quorum from the port before it.
        Type::Count => word.parse::<u8>().ok().map(|count| count.to_string()),
        Type::Bytes => word.parse::<u64>().ok().map(|bytes| format!("{bytes}B")),
        Type::Time(unit) => amount::seconds(word, unit)
            .or_else(|| amount::seconds(&word.to_ascii_uppercase(), unit))
            .map(amount::written),
        Type::Word(words) if is_among(word, words) => Some(word.to_owned()),
        Type::Word(_) if amount::is_on(word) => Some("true".to_owned()),
        Type::Word(_) => is_among(word, "false no off 0").then(|| "false".to_owned()),
    }
}

/// The parameters that the pods of a cluster set.
pub(super) fn read(system: &str, all: &[&Settings], doubts: &mut Doubts) -> Vec<Item> {
    // Sentinel's directives name the master before their value.
    let reach = if system == "redis_sentinel" { 8 } else { 1 };
    let mut found = Vec::new();
    for &(name, keys, kind) in known(system) {
        let keys = if keys.is_empty() { name } else { keys }.split(' ');
        let uses =
            Vec::from_iter(keys.flat_map(|key| all.iter().flat_map(move |one| one.after(key))));
        let item = uses.iter().find_map(|(rest, place)| {
            let value = rest
                .split(' ')
                .take(reach)
                .find_map(|word| parse(word, kind))?;
            Some(Item::at(name, &value, place))
        });
        match (item, uses.first()) {
            (Some(item), _) => found.push(item),
            (None, Some((_, place))) => {
                doubts.assume_about("default-for-unknown-value", place);
                found.push(Item::at(name, "unknown", place));
            }
            (None, None) => {}
        }
    }
    found
}
