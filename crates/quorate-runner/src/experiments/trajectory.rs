//! The trajectory of a service in one replay of a fault script, and the times derived from it.

use crate::execution::RunError;
use quorate_core::automaton::Timer;
use quorate_core::scenario::claims::language::{CourseTime, When};
use quorate_engine::engine::event_loop::EventLoop;
use quorate_engine::engine::replay::{self, Plan, Witness};
use quorate_model::model::measure::Condition as State;

/// The trajectory of one service in one replay, from the first fault on.
#[derive(Clone, Debug, PartialEq)]
pub struct ServiceTrajectory {
    /// When the first fault happened, in seconds.
    begin_s: f64,
    /// The end of the script, in seconds.
    end_s: f64,
    /// Its state at the first fault and every later one, each with its time.
    states: Vec<(f64, State)>,
}

/// Replays a script once and returns the trajectory of each service.
pub fn play<const W: usize>(
    event_loop: &mut EventLoop<'_, W>,
    plan: &Plan<W>,
    seed: u64,
    replication: u64,
) -> Result<Vec<ServiceTrajectory>, RunError> {
    let blank = ServiceTrajectory {
        begin_s: f64::INFINITY,
        end_s: plan.until().seconds(),
        states: Vec::new(),
    };
    let mut recorder = Recorder(vec![blank; event_loop.model().services().len()]);
    event_loop
        .begin(seed, replication)
        .and_then(|()| replay::play(event_loop, plan, &mut recorder))
        .map_err(|error| RunError::of_replication(replication, error))?;
    Ok(recorder.0)
}

/// Records only service states: a full timeline takes longer to write than the script takes to
/// simulate.
struct Recorder(Vec<ServiceTrajectory>);

impl<const W: usize> Witness<W> for Recorder {
    fn fault(&mut self, event_loop: &EventLoop<'_, W>, _index: usize, _more_at_once: bool) {
        for trajectory in &mut self.0 {
            trajectory.begin_s = trajectory.begin_s.min(event_loop.now().seconds());
        }
        self.event(event_loop, None);
    }

    fn event(&mut self, event_loop: &EventLoop<'_, W>, _arming: Option<(Timer, u64)>) {
        for (trajectory, service) in self.0.iter_mut().zip(event_loop.model().services()) {
            let now = service.read(event_loop.state()).condition;
            if trajectory
                .states
                .last()
                .is_none_or(|(_, last)| *last != now)
            {
                // Until the first fault only the latest state matters.
                if trajectory.begin_s.is_infinite() {
                    trajectory.states.clear();
                }
                trajectory.states.push((event_loop.now().seconds(), now));
            }
        }
    }
}

impl ServiceTrajectory {
    /// The intervals of constant state from the first fault on: start, end and state.
    fn intervals(&self) -> impl Iterator<Item = (f64, f64, State)> {
        let begin = self.begin_s.min(self.end_s);
        self.states
            .iter()
            .enumerate()
            .map(move |(index, (from, state))| {
                let until = self.states.get(index + 1).map_or(self.end_s, |(t, _)| *t);
                (from.max(begin), until.max(begin), *state)
            })
    }

    /// The state at the end of the script.
    pub fn at_end(&self) -> State {
        self.states.last().map_or(State::Down, |(_, state)| *state)
    }

    /// The longest time for which the service is worse off than `worst`, in seconds.
    #[doc(hidden)]
    pub fn longest_outage_s(&self, worst: State) -> f64 {
        // A recovery of zero duration does not end an outage.
        let lasting = self.intervals().filter(|(from, until, _)| until > from);
        let outages = lasting.scan(0.0, |so_far, (from, until, state)| {
            *so_far = if state > worst {
                *so_far + (until - from)
            } else {
                0.0
            };
            Some(*so_far)
        });
        outages.fold(0.0, f64::max)
    }

    /// Whether the service is served at the times that `when` selects.
    pub fn holds(&self, when: When) -> bool {
        // Ignore states of zero duration, except the final one.
        let lasting = || self.intervals().filter(|(from, until, _)| until > from);
        match when {
            When::AtEnd => is_served(self.at_end()),
            When::Always => lasting().all(|(.., state)| is_served(state)),
            When::Ever => lasting().any(|(.., state)| is_served(state)),
        }
    }

    /// A time from the first fault on, in seconds.
    pub fn time_s(&self, which: CourseTime) -> f64 {
        let while_served = |served: bool| -> f64 {
            self.intervals()
                .filter(|(.., state)| is_served(*state) == served)
                .map(|(from, until, _)| until - from)
                // An empty `sum` is -0, which would be printed with its sign.
                .fold(0.0, |sum, length| sum + length)
        };
        match which {
            CourseTime::TimeTo => self
                .intervals()
                .find(|(from, until, state)| until > from && is_served(*state))
                .map_or(f64::INFINITY, |(from, ..)| from - self.begin_s),
            CourseTime::TimeWhile => while_served(true),
            CourseTime::Interruption => while_served(false),
            CourseTime::Recovery if !is_served(self.at_end()) => f64::INFINITY,
            CourseTime::Recovery => self
                .intervals()
                .filter(|(.., state)| !is_served(*state))
                .map(|(_, until, _)| until - self.begin_s)
                .fold(0.0, f64::max),
        }
    }
}

/// Whether a service is up or degraded.
pub fn is_served(state: State) -> bool {
    state <= State::Degraded
}

#[cfg(test)]
mod tests {
    use super::*;

    fn course() -> ServiceTrajectory {
        ServiceTrajectory {
            begin_s: 60.0,
            end_s: 100.0,
            states: vec![
                (0.0, State::Up),
                (60.0, State::Down),
                (63.0, State::Degraded),
                (70.0, State::ReadOnly),
                (72.0, State::Up),
            ],
        }
    }

    #[test]
    fn times_run_from_the_first_fault() {
        let c = course();
        assert_eq!(c.time_s(CourseTime::TimeTo), 3.0);
        assert_eq!(c.time_s(CourseTime::Interruption), 5.0);
        assert_eq!(c.time_s(CourseTime::TimeWhile), 35.0);
        assert_eq!(c.time_s(CourseTime::Recovery), 12.0);
        assert!(c.holds(When::AtEnd) && c.holds(When::Ever) && !c.holds(When::Always));
    }

    #[test]
    fn a_recovery_that_does_not_last_does_not_split_an_outage() {
        let mut c = course();
        c.states = vec![
            (60.0, State::Down),
            (70.0, State::Up),
            (70.0, State::Down),
            (80.0, State::Up),
        ];
        assert_eq!(c.longest_outage_s(State::Degraded), 20.0);
    }

    #[test]
    fn a_service_that_never_recovers_has_an_infinite_recovery_time() {
        let mut c = course();
        c.states.push((90.0, State::Down));
        assert_eq!(c.time_s(CourseTime::Recovery), f64::INFINITY);
        assert!(!c.holds(When::AtEnd));
    }
}
