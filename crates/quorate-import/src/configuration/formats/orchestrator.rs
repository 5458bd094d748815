//! orchestrator.conf.json.

use super::{Format, Reading};
use crate::configuration::amount::Unit;
use crate::configuration::item::Item;
use crate::configuration::source::Source;
use crate::configuration::syntax::yaml;
use std::sync::Arc;

/// The clusters that fail over automatically.
pub(crate) const FILTERS: &str = "RecoverMasterClusterFilters";

pub const FORMAT: Format = Format {
    name: "orchestrator",
    says: "orchestrator.conf.json",
    is: |looks| {
        looks.key(&[
            "MySQLTopologyUser",
            "MySQLTopologyCredentialsConfigFile",
            FILTERS,
        ])
    },
    read,
    apart: true,
    times: &[
        ("InstancePollSeconds", Unit::Seconds),
        ("MySQLDiscoveryReadTimeoutSeconds", Unit::Seconds),
        ("RecoveryPeriodBlockSeconds", Unit::Seconds),
        ("FailMasterPromotionOnLagMinutes", Unit::Minutes),
    ],
};

/// An empty list of filters gets an item too, so that a finding can show its line.
fn read(source: &Arc<Source>) -> Reading {
    let (mut items, problems) = yaml::read(source);
    if !items.iter().any(|item| item.is(FILTERS))
        && let Some(at) = source.text.find(FILTERS)
    {
        items.push(Item::new(FILTERS, "", source, at..at + FILTERS.len()));
    }
    (items, problems)
}
