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

pub(super) fn pauses(x: &mut Expansion<'_>, t: &Reader<'_>) -> Result<bool> {
    let effect = Effect::Pause {
        process: None,
        cycle: None,
    };
    x.propose(effect, "length", t)
}

pub(super) fn packet_loss(x: &mut Expansion<'_>, t: &Reader<'_>) -> Result<bool> {
    x.propose(Kind::Degrade.effect(t, &WHOLE_NODES)?, "mttr", t)
}

pub(super) fn one_way_cuts(x: &mut Expansion<'_>, t: &Reader<'_>) -> Result<bool> {
    let words = [
        ("incoming", Direction::Incoming),
        ("outgoing", Direction::Outgoing),
    ];
    let direction = t.word_if_any("direction", &words)?;
    x.propose(
        Effect::Cut(direction.unwrap_or(Direction::Incoming)),
        "mttr",
        t,
    )
}

pub(super) fn flapping_links(x: &mut Expansion<'_>, t: &Reader<'_>) -> Result<bool> {
    x.propose(Kind::Flap.effect(t, &WHOLE_NODES)?, "mttr", t)
}

pub(super) fn slow_disks(x: &mut Expansion<'_>, t: &Reader<'_>) -> Result<bool> {
    let latency_s = seconds(t.required("latency")?)?;
    x.propose(Effect::Disk(Disk::Slow { latency_s }), "mttr", t)
}

pub(super) fn stalled_disks(x: &mut Expansion<'_>, t: &Reader<'_>) -> Result<bool> {
    x.propose(Effect::Disk(Disk::Stalled), "mttr", t)
}

pub(super) fn full_disks(x: &mut Expansion<'_>, t: &Reader<'_>) -> Result<bool> {
    x.propose(Effect::Disk(Disk::Full), "mttr", t)
}

impl Expansion<'_> {
    /// Adds a fault that [`settle`] names, or removes again.
    fn propose(&mut self, effect: Effect, duration: &str, t: &Reader<'_>) -> Result<bool> {
        let (every, lasts) = (self.interval(t, "mtbf")?, self.duration(t, duration)?);
        let mut nodes = self.servers();
        if matches!(effect, Effect::Disk(_)) {
            let vms = self.scenario.vms.groups.iter();
            let with_local_disks = vms.filter(|one| one.storage.is_none() && one.is_pinned());
            nodes.extend(with_local_disks.flat_map(|one| &one.nodes));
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

/// Removes from the faults of the sections what the scenario's `own` replace. Those are read later, because
/// they may name zones.
pub(in crate::scenario::read) fn settle(
    own: &[GrayFault],
    scenario: &mut Scenario,
    (names, overlaps): (&mut Names, &mut Overlaps),
    at: &Origin,
) -> Result<()> {
    for mut fault in std::mem::take(&mut scenario.gray.faults) {
        let section = fault.effect.class();
        // A fault of one link or one process is no substitute for that of a whole node.
        let is_alike = |one: &&GrayFault| {
            one.effect.class() == section && one.peer == Peer::All && one.effect.process().is_none()
        };
        for other in own.iter().filter(is_alike) {
            let is_shared = other.nodes.iter().any(|node| fault.nodes.contains(node));
            if is_shared && overlaps.replaces(("gray_failure", &other.name), section, true) {
                fault.nodes.retain(|node| !other.nodes.contains(node));
            }
        }
        if fault.nodes.is_empty() {
            scenario.environment.applied.retain(|one| *one != section);
            continue;
        }
        fault.name = free_name(section, |name| names.is_taken(name));
        names.claim(&fault.name, at, "a part of the environment")?;
        scenario.environment.rates.note(&fault.name, section);
        scenario.gray.faults.push(fault);
    }
    Ok(())
}
