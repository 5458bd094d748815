//! Storage systems that keep copies of their data on their nodes, and whether they can replace one.

use crate::data::operations;
use crate::diagnostic::Diagnostic;
use crate::scenario::{ProtocolSpec, Scenario, units};

pub(super) struct Pool<'a> {
    pub system: &'a ProtocolSpec,
    pub names: &'static operations::Pool,
    /// The copies that it asks for, and those that its hosts can hold apart.
    wanted: usize,
    pub copies: usize,
    /// The time to copy what one host holds.
    pub rebuild_s: f64,
    /// How full the other hosts would be without one, and the share at which they stop copying.
    filled: f64,
    limit: f64,
    is_paused: bool,
}

/// The pools of a scenario. One with invalid parameters is left to its model, which refuses it.
pub(super) fn of(scenario: &Scenario) -> impl Iterator<Item = Pool<'_>> {
    scenario.systems().filter_map(|system| {
        let names = operations::of(&system.kind).pool.as_ref()?;
        let params = &system.parameters;
        let wanted = params.integer(&names.copies, 1, i64::MAX).ok()? as usize;
        let (hosts, copies) = (system.nodes.len() as f64, wanted.min(system.nodes.len()));
        let bytes = copies as f64 * params.bytes(&names.data).ok()?;
        let rate = units::bytes(params.text(&names.rate).ok()?.strip_suffix("/s")?).ok();
        let (parameter, never) = &names.never_rebuilds;
        let zone_sizes = scenario.zones().into_iter().map(|zone| {
            zone.members
                .iter()
                .filter(|node| system.nodes.contains(node))
                .count()
        });
        let zone_sizes = Vec::from_iter(zone_sizes.filter(|size| *size > 0));
        // Without a spare zone, the others of a host's zone must take its data.
        let (failure_domain, by_zone) = &names.by_zone;
        let is_confined =
            params.text(failure_domain).ok()? == by_zone && zone_sizes.len() == wanted;
        let smallest = zone_sizes
            .iter()
            .filter(|size| is_confined && **size > 1)
            .min();
        let sharing_hosts = smallest.map_or(hosts - 1.0, |size| ((size - 1) * wanted) as f64);
        Some(Pool {
            system,
            names,
            wanted,
            copies,
            rebuild_s: bytes / hosts / rate.filter(|rate| *rate > 0.0)?,
            filled: bytes / (sharing_hosts * params.bytes(&names.capacity).ok()?),
            limit: params.share(&names.rebuilds_below).ok()?,
            is_paused: params.text(parameter).ok()? == never,
        })
    })
}

impl Pool<'_> {
    /// Whether it rebuilds the copies of a lost host, if another host is spare.
    pub fn rebuilds(&self) -> bool {
        self.filled <= self.limit && !self.is_paused
    }

    /// A warning if it has fewer hosts than copies, or a spare host that is of no use.
    pub fn warning(&self) -> Option<Diagnostic> {
        let hosts = self.system.nodes.len();
        let warning = if self.wanted > hosts {
            Diagnostic::warning("design-copies-exceed-hosts").value("copies", self.wanted)
        } else if self.wanted < hosts && self.filled > self.limit {
            let warning = Diagnostic::warning("design-pool-too-full").value("filled", self.filled);
            warning
                .value("limit", self.limit)
                .value("parameter", &self.names.rebuilds_below)
        } else {
            return None;
        };
        Some(
            warning
                .value("system", &self.system.name)
                .value("hosts", hosts),
        )
    }
}
