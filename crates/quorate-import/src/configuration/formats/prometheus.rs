//! The YAML files of Prometheus, its rules and Alertmanager.

use super::{Format, Looks};
use crate::configuration::amount::Unit;
use crate::configuration::syntax::yaml;

pub const FORMAT: Format = Format {
    name: "prometheus",
    says: "Prometheus or Alertmanager configuration and rules",
    is: |looks: &Looks<'_>| {
        looks.key(&["scrape_configs", "rule_files"])
            || looks.key(&["groups"]) && looks.text.contains("expr:")
            || looks.key(&["route"]) && looks.key(&["receivers"])
    },
    read: yaml::read,
    apart: true,
    times: &[
        ("scrape_interval", Unit::Seconds),
        ("scrape_timeout", Unit::Seconds),
        ("evaluation_interval", Unit::Seconds),
        ("for", Unit::Seconds),
        ("group_wait", Unit::Seconds),
        ("group_interval", Unit::Seconds),
        ("repeat_interval", Unit::Seconds),
        ("resolve_timeout", Unit::Seconds),
        ("interval", Unit::Seconds),
    ],
};
