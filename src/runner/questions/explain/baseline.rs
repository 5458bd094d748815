//! The downtime of a service in each replication as things are, and in variants of the design, which
//! are played no further than it takes to see that they change nothing.

use crate::automaton::Nanos;
use crate::engine::simulate::Simulator;
use crate::model::{Model, build};
use crate::runner::idle::Idle;
use crate::runner::{Effort, RunError, Watcher, parallel};
use crate::scenario::error::Result as ScenarioResult;
use crate::scenario::{Files, Scenario};
use crate::sort::OrderBy;
use std::sync::atomic::Ordering;

/// What changes nothing in so large a part of the replications, those with most downtime, is not
/// played further.
const WORST: usize = 5;
const FEWEST: usize = 5;
/// Where a run has so many events, the very worst replications have seen a thousand failures and
/// come first; and what moves their downtime by less than this part of the usual one is nothing.
const MANY_EVENTS: u64 = 1_000_000;
const NOTHING: f64 = 1e-3;

pub struct Baseline<'a> {
    effort: &'a Effort,
    watcher: &'a dyn Watcher,
    /// Seconds of downtime of each replication.
    pub down_s: Vec<f64>,
    /// So many seconds more or less in a replication are no change.
    pub nothing_s: f64,
    /// The replications in groups, those with most downtime first.
    looks: Vec<Vec<u64>>,
}

impl<'a> Baseline<'a> {
    pub fn play<const W: usize>(
        part: &Part<W>,
        effort: &'a Effort,
        watcher: &'a dyn Watcher,
    ) -> Result<Self, RunError> {
        let idle = Idle::new(|| part.simulator(effort, watcher));
        let play = |number: usize| idle.with(|one| part.downtime(one, number as u64, watcher));
        let played = parallel::try_count(effort.replications as usize, &play)?;
        let is_large = played.iter().map(|(_, events)| events).sum::<u64>() >= MANY_EVENTS;
        let down_s: Vec<f64> = played.iter().map(|(down_s, _)| *down_s).collect();
        let mean_s = down_s.iter().sum::<f64>() / down_s.len() as f64;
        Ok(Baseline {
            effort,
            watcher,
            nothing_s: if is_large { NOTHING * mean_s } else { 0.0 },
            looks: worst_first(&down_s, is_large),
            down_s,
        })
    }

    /// The downtimes with another model. One that changes nothing where there was most downtime
    /// changes nothing: the others are not played.
    pub fn beside<const W: usize>(&self, part: &Part<W>) -> Result<Vec<f64>, RunError> {
        let mut found = self.down_s.clone();
        let mut simulator = part.simulator(self.effort, self.watcher);
        let (mut moved_s, mut played) = (0.0, 0);
        for look in &self.looks {
            for &replication in look {
                let (down_s, _) = part.downtime(&mut simulator, replication, self.watcher)?;
                moved_s +=
                    (down_s - std::mem::replace(&mut found[replication as usize], down_s)).abs();
            }
            played += look.len();

            if played < found.len() && moved_s <= self.nothing_s * played as f64 {
                return Ok(self.down_s.clone());
            }
        }
        Ok(found)
    }
}

/// The replications that decide whether the others have to be played, and the others. All decide
/// where there was no downtime.
fn worst_first(base: &[f64], is_large: bool) -> Vec<Vec<u64>> {
    let mut order: Vec<u64> = (0..base.len() as u64).collect();
    order.order_by(|a, b| base[*b as usize].total_cmp(&base[*a as usize]));
    let few = match base.iter().any(|time| *time > 0.0) {
        true => (order.len() / WORST).max(FEWEST).min(order.len()),
        false => order.len(),
    };
    let others = order.split_off(few);
    let worse = match is_large && !others.is_empty() {
        true => order.split_off((few / 4).max(FEWEST)),
        false => Vec::new(),
    };
    vec![order, worse, others]
}

/// What a service depends on.
pub struct Part<const W: usize> {
    model: Model<W>,
    service: usize,
}

impl<const W: usize> Part<W> {
    /// The model of a part of a scenario, in which the service may stand alone.
    pub fn of(part: &Scenario, files: &dyn Files, service: usize) -> ScenarioResult<Self> {
        let model = build::model::<W>(part, files)?;
        let service = if part.services.len() == 1 { 0 } else { service };
        let needed = model.needed_by(service);
        let model = model.restricted_to(needed);
        Ok(Part { model, service })
    }

    fn simulator<'m>(&'m self, effort: &Effort, watcher: &'m dyn Watcher) -> Simulator<'m, W> {
        let (warm_up, horizon) = (effort.warm_up, effort.horizon);
        Simulator::new(
            &self.model,
            effort.seed,
            warm_up,
            horizon,
            effort.max_events,
        )
        .heeding(watcher.stop())
    }

    /// The downtime of the service in seconds, on the same random numbers as ever, and the events.
    fn downtime(
        &self,
        simulator: &mut Simulator<'_, W>,
        replication: u64,
        watcher: &dyn Watcher,
    ) -> Result<(f64, u64), RunError> {
        if watcher.stop().load(Ordering::Relaxed) {
            return Err(RunError::Interrupted);
        }
        let record = simulator.replicate(replication);
        let record = record.map_err(|error| RunError::of_replication(replication, error))?;
        Ok((
            Nanos(record.services[self.service].down_ns).seconds(),
            record.events,
        ))
    }
}
