//! Members that reach only some of each other.
//!
//! Source: (M) `quorate-analysis/tests/measure/gray/paths.csv`, one broken path among three or four
//! members. The same rules are assumed for more members and more paths.
//!
//! The token goes round in the order of the node ids, so a ring lasts while each member reaches the
//! next (M). Otherwise the lower end of the path is left out. If that is the lowest id of the ring,
//! it is left out with `broken_path.lowest_left_out`, and else the other end (M). Of several broken
//! paths, the member with the most goes first (assumed).
//!
//! While an outsider reaches a part of a ring, its messages start one gather phase after another
//! (`message_handler_mcast` and `message_handler_memb_merge_detect` in `totemsrp.c`). The ring keeps
//! its quorum, but delivers messages only in windows. Clients learn of it when a window opens (M).
//!
//! | the path ends | the ring stands still for | a window lasts |
//! | --- | --- | --- |
//! | at the lowest id | rounds of `consensus`, each the last with `broken_path.synchronized` | `consensus` |
//! | elsewhere | `consensus` + `token` | `token` |
//!
//! The rounds of a stall are drawn as one delay, so a cycle takes three events and has no branches.
//!
//! Not modelled: the outsider is alone after one `consensus`. If the path does not end at the lowest
//! id, the real one delivers nothing, but is told so only after 18 s or much more (M).

use crate::automaton::{Delay, Distribution, Nanos, Node, NodeSet, Registry, Sets, Step};
use crate::protocol::ProtocolContext;
use crate::scenario::error::Result;
use libm::log1p;

/// The quantiles that represent the geometric number of rounds.
/// The last is at 99.8%; fewer would cut off more of the long stalls.
const QUANTILES: u32 = 256;

/// One cycle of a ring that an outsider disturbs.
#[derive(Clone, Copy)]
pub struct Cycle {
    /// How long it stands still after the consensus timeout.
    pub stall: Delay,
    pub window: Delay,
}

/// The parameters of these rules.
pub struct BrokenPath {
    lowest_left_out: f64,
    at_lowest: Cycle,
    elsewhere: Cycle,
}

impl BrokenPath {
    pub fn read<const W: usize>(
        ctx: &ProtocolContext<'_>,
        token: Nanos,
        consensus: Nanos,
        registry: &mut Registry<W>,
    ) -> Result<Self> {
        const SYNCHRONIZED: &str = "broken_path.synchronized";
        let params = ctx.parameters;
        let synchronized = params.share(SYNCHRONIZED)?;
        if synchronized < 0.001 {
            let message = format!("`{SYNCHRONIZED}` must be at least 0.1%");
            return Err(params.error(SYNCHRONIZED, message));
        }
        let quantile = |index: u32| {
            let share = (f64::from(index) + 0.5) / f64::from(QUANTILES);
            let lost_rounds = (log1p(-share) / log1p(-synchronized)).floor();
            lost_rounds * consensus.seconds()
        };
        let sorted = (0..QUANTILES).map(quantile).collect();
        Ok(BrokenPath {
            lowest_left_out: params.share("broken_path.lowest_left_out")?,
            at_lowest: Cycle {
                stall: registry.delay(&Distribution::Empirical { sorted }),
                window: Delay::Fixed(consensus),
            },
            elsewhere: Cycle {
                stall: Delay::Fixed(token),
                window: Delay::Fixed(token),
            },
        })
    }

    /// The cycle of a group, if another of the `answering` members reaches only a part of it.
    pub fn cycle<const W: usize>(
        &self,
        group: NodeSet<W>,
        answering: NodeSet<W>,
        reach: Sets,
        step: &Step<'_, W>,
    ) -> Option<Cycle> {
        (answering - group).iter().find_map(|outsider| {
            let unreached = group - step.get(reach.at(outsider));
            let is_lowest = unreached.with(outsider).first() == group.with(outsider).first();
            let cycle = if is_lowest {
                self.at_lowest
            } else {
                self.elsewhere
            };
            (!unreached.is_empty() && unreached != group).then_some(cycle)
        })
    }

    /// The members of `ring` that stay together and all reach each other. A tie excludes the
    /// members that were `left_out` before, so that the choice is drawn only once.
    pub fn survivors<const W: usize>(
        &self,
        ring: NodeSet<W>,
        left_out: NodeSet<W>,
        passing: impl Fn(Node, &Step<'_, W>) -> NodeSet<W>,
        step: &mut Step<'_, W>,
    ) -> NodeSet<W> {
        let mut kept = ring;
        loop {
            let broken = |node| (kept - passing(node, step)).len();
            let max_broken = kept.iter().map(broken).max().unwrap_or(0);
            let worst = kept.filter(|node| max_broken > 0 && broken(node) == max_broken);
            let Some(lower) = worst.first() else {
                return kept;
            };
            let other_end = (worst - passing(lower, step)).first();
            kept.remove(match ((worst & left_out).first(), other_end) {
                (Some(again), _) => again,
                (None, Some(other))
                    if ring.first() == Some(lower) && !step.chance(self.lowest_left_out) =>
                {
                    other
                }
                _ => lower,
            });
        }
    }
}

/// Whether each member of a ring reaches the next.
pub fn passes_token<const W: usize>(
    ring: NodeSet<W>,
    passing: impl Fn(Node) -> NodeSet<W>,
) -> bool {
    let next = ring.iter().skip(1).chain(ring.first());
    ring.iter()
        .zip(next)
        .all(|(node, next)| passing(node).contains(next))
}
