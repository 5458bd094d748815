//! Finds the incidents of a plain replication and their strata, so that one can be shown.

use super::starts::Initiator;
use super::totals::{Course, Stratum};
use super::trajectory::Trajectory;
use crate::automaton::Nanos;
use crate::engine::SimulationError;
use crate::engine::causes::Sources;
use crate::model::Model;

/// An incident of a plain replication.
pub struct Classified {
    /// See [`StratumTotals::name`](super::StratumTotals::name).
    pub stratum: String,
    pub began: Nanos,
    pub ended: Nanos,
}

/// Simulates the replications of plain simulation, with the same random numbers.
pub struct Classifier<'m, const W: usize> {
    trajectory: Trajectory<'m, W>,
    sources: &'m Sources<W>,
}

impl<'m, const W: usize> Classifier<'m, W> {
    pub fn new(model: &'m Model<W>, sources: &'m Sources<W>, max_events: u64) -> Self {
        Classifier {
            trajectory: Trajectory::new(model, sources, Nanos::ZERO, max_events),
            sources,
        }
    }

    /// The incidents that end within the horizon, and the number of events.
    pub fn incidents(
        &mut self,
        seed: u64,
        replication: u64,
        horizon: Nanos,
    ) -> Result<(Vec<Classified>, u64), SimulationError> {
        let trajectory = &mut self.trajectory;
        trajectory.begin(seed, replication)?;
        let (mut all, mut open) = (Vec::new(), None::<(Stratum, Nanos)>);
        while let Some((time, timer)) = trajectory.next_event(horizon) {
            let is_fault = trajectory.is_fault(timer);
            let is_second = open.is_some() && trajectory.is_further_fault(timer, time);
            if open.is_none() {
                trajectory.start_race(time);
            }
            let mut deviation = is_second.then_some(Course::SecondFault);
            let initiator = Initiator {
                source: self.sources.source_of(timer),
                is_scheduled: !is_fault,
            };
            let course = Course::Usual;
            let (stratum, _) = open.get_or_insert((Stratum { initiator, course }, time));
            trajectory.sampling.unlikely = None;
            trajectory.step(time, timer)?;
            if let Some(stream) = trajectory.sampling.unlikely {
                deviation.get_or_insert_with(|| Course::branch(trajectory.model, stream));
            }
            if let Some(course) = deviation.filter(|_| stratum.course == Course::Usual) {
                stratum.course = course;
            }
            if let Some((stratum, began)) = open.take_if(|_| trajectory.is_healthy()) {
                all.push(Classified {
                    stratum: stratum.name(self.sources),
                    began,
                    ended: time,
                });
            }
        }
        Ok((all, trajectory.events))
    }
}
