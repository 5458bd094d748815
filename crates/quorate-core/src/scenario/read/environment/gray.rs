//! The sections for gray failures. Each node has faults of its own, at the given rate.

use super::{Expansion, Overlaps, free_name};
use crate::scenario::Scenario;
use crate::scenario::error::{Origin, Result};
use crate::scenario::gray::read::{Kind, Place, seconds};
use crate::scenario::gray::{Arrival, Direction, Disk, Effect, GrayFault, MAX_NETWORK_NODES, Peer};
use crate::scenario::read::names::Names;
use crate::scenario::reader::Reader;

const WHOLE_NODES: Place = Place {
    names: Vec::new(),
    is_link: false,
};

pub(super) fn pauses(env: &mut Expansion<'_>, table: &Reader<'_>) -> Result<bool> {
    let effect = Effect::Pause {
        process: None,
        cycle: None,
    };
    env.propose(effect, "length", table)
}

pub(super) fn packet_loss(env: &mut Expansion<'_>, table: &Reader<'_>) -> Result<bool> {
    env.propose(Kind::Degrade.effect(table, &WHOLE_NODES)?, "mttr", table)
}

pub(super) fn one_way_cuts(env: &mut Expansion<'_>, table: &Reader<'_>) -> Result<bool> {
    let words = [
        ("incoming", Direction::Incoming),
        ("outgoing", Direction::Outgoing),
    ];
    let direction = table.word_if_any("direction", &words)?;
    env.propose(
        Effect::Cut(direction.unwrap_or(Direction::Incoming)),
        "mttr",
        table,
    )
}

pub(super) fn flapping_links(env: &mut Expansion<'_>, table: &Reader<'_>) -> Result<bool> {
    env.propose(Kind::Flap.effect(table, &WHOLE_NODES)?, "mttr", table)
}

pub(super) fn slow_disks(env: &mut Expansion<'_>, table: &Reader<'_>) -> Result<bool> {
    let latency_s = seconds(table.required("latency")?)?;
    env.propose(Effect::Disk(Disk::Slow { latency_s }), "mttr", table)
}

pub(super) fn stalled_disks(env: &mut Expansion<'_>, table: &Reader<'_>) -> Result<bool> {
    env.propose(Effect::Disk(Disk::Stalled), "mttr", table)
}

pub(super) fn full_disks(env: &mut Expansion<'_>, table: &Reader<'_>) -> Result<bool> {
    env.propose(Effect::Disk(Disk::Full), "mttr", table)
}

impl Expansion<'_> {
    /// Adds a fault that [`resolve_overlaps`] names, or removes again.
    fn propose(&mut self, effect: Effect, duration: &str, table: &Reader<'_>) -> Result<bool> {
        let (every, lasts) = (
            self.interval(table, "mtbf")?,
            self.duration(table, duration)?,
        );
        let mut nodes = self.servers();
        if matches!(effect, Effect::Disk(_)) {
            let vms = self.scenario.vms.groups.iter();
            let with_local_disks = vms.filter(|group| group.storage.is_none() && group.is_pinned());
            nodes.extend(with_local_disks.flat_map(|group| &group.nodes));
            nodes.retain(|node| self.covers(*node) && self.scenario.uses_disk(*node));
        }
        let is_too_large = effect.is_of_network() && self.scenario.nodes.len() > MAX_NETWORK_NODES;
        let is_applied = !nodes.is_empty() && !is_too_large;
        if is_applied && !every.is_never() {
            self.scenario.gray.faults.push(GrayFault {
                name: String::new(),
                effect,
                nodes,
                peer: Peer::All,
                arrival: Some(Arrival {
                    every,
                    together: false,
                }),
                lasts,
            });
        }
        Ok(is_applied)
    }
}

/// Removes from the sections' faults what the scenario's `stated` faults replace. Those are read
/// later, because they may name zones.
pub(in crate::scenario::read) fn resolve_overlaps(
    stated: &[GrayFault],
    scenario: &mut Scenario,
    names: &mut Names,
    overlaps: &mut Overlaps,
    at: &Origin,
) -> Result<()> {
    for mut fault in std::mem::take(&mut scenario.gray.faults) {
        let section = fault.effect.class();
        // A fault of one link or one process is no substitute for that of a whole node.
        let is_same_class = |other: &&GrayFault| {
            other.effect.class() == section
                && other.peer == Peer::All
                && other.effect.process().is_none()
        };
        for other in stated.iter().filter(is_same_class) {
            let is_shared = other.nodes.iter().any(|node| fault.nodes.contains(node));
            if is_shared && overlaps.replaces("gray_failure", &other.name, section, true) {
                fault.nodes.retain(|node| !other.nodes.contains(node));
            }
        }
        if fault.nodes.is_empty() {
            scenario.environment.applied.retain(|key| *key != section);
            continue;
        }
        fault.name = free_name(section, |name| names.is_taken(name));
        names.claim(&fault.name, at, "a part of the environment")?;
        scenario.environment.rates.note(&fault.name, section);
        scenario.gray.faults.push(fault);
    }
    Ok(())
}
