//! `patroni.yml` and `vip-manager.yml`.

use super::{Format, Looks};
use crate::configuration::amount::Unit;
use crate::configuration::syntax::yaml;

pub const FORMAT: Format = Format {
    name: "patroni",
    says: "Patroni configuration",
    is: |looks: &Looks<'_>| {
        // The name and the scope may come from variables.
        let parts: [&[&str]; 4] = [&["scope"], &["postgresql"], &["restapi"], &["bootstrap"]];
        let count = parts.into_iter().filter(|keys| looks.key(keys)).count();
        count >= 2 && (looks.key(&["scope", "name", "restapi"]) || looks.any(&["dcs"]))
    },
    read: yaml::read,
    apart: true,
    times: &[
        ("ttl", Unit::Seconds),
        ("loop_wait", Unit::Seconds),
        ("retry_timeout", Unit::Seconds),
        ("master_start_timeout", Unit::Seconds),
        ("primary_start_timeout", Unit::Seconds),
        ("member_slots_ttl", Unit::Seconds),
        ("safety_margin", Unit::Seconds),
        ("wal_sender_timeout", Unit::Milliseconds),
    ],
};

pub(crate) const VIP_MANAGER: Format = Format {
    is: |looks: &Looks<'_>| looks.key(&["trigger-key", "dcs-type"]) && looks.key(&["ip"]),
    read: yaml::read,
    apart: true,
    ..Format::named("vip-manager", "vip-manager configuration")
};

/// Marks the saved settings of the store as read. They are part of each member's file.
pub(crate) const STORED: Format =
    Format::named("patroni-stored", "Patroni's dynamic configuration");
