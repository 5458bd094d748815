//! What happens in the course of a fault script: how services and conditions fare from
//! its first fault on.

use super::Design;
use crate::automaton::Timer;
use crate::engine::play::Player;
use crate::engine::replay::{self, Plan, Witness};
use crate::model::measure::Condition as State;
use crate::model::{Model, build};
use crate::runner::RunError;
use crate::runner::idle::Idle;
use crate::runner::parallel;
use crate::scenario::claims::language::{CourseTime, When};
use crate::scenario::error::Origin;
use crate::scenario::expression::Condition;
use crate::scenario::faults::FaultScript;
use crate::scenario::{Scenario, ServiceSpec};
use std::collections::HashMap;
use std::collections::hash_map::Entry;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};

/// What is watched.
pub enum Watched<'a> {
    /// A service of the scenario, by its index.
    Service(usize),
    /// A condition, and where it is written.
    Condition(&'a Condition, Origin),
}

/// One replication: from the first fault on, how what is watched fares.
#[derive(Clone, Debug, PartialEq)]
pub struct Course {
    /// When the first fault happened, in seconds.
    begin_s: f64,
    /// The end of the script, in seconds.
    end_s: f64,
    /// Its state at the first fault and every later one, each with its time.
    states: Vec<(f64, State)>,
}

impl Watched<'_> {
    /// The same for the same thing, wherever it is written.
    fn key(&self) -> String {
        match self {
            Watched::Service(index) => format!("service {index}"),
            Watched::Condition(_, origin) => origin.written().to_owned(),
        }
    }
}

/// A fault script with its text.
pub type Script<'s> = (&'s str, &'s FaultScript);

/// What is played: a design, what is watched, the text of a script, replications.
type Key = (usize, String, String, u64);

/// Designs that were built to watch one thing, by the design and what is watched.
type Stages<const W: usize> = HashMap<(usize, String), Stage<W>>;

/// Everything that was played: claims of one document ask for much of it again, and each
/// circumstance plays other scripts on the same designs.
pub struct Plays<'a> {
    known: HashMap<Key, Arc<Vec<Course>>>,
    small: Stages<1>,
    large: Stages<16>,
    stop: &'a AtomicBool,
}

impl<'a> Plays<'a> {
    /// Nothing yet. Whoever sets `stop` ends what is being played.
    pub fn new(stop: &'a AtomicBool) -> Plays<'a> {
        Plays {
            known: HashMap::new(),
            small: HashMap::new(),
            large: HashMap::new(),
            stop,
        }
    }

    /// Plays scripts on a design and watches one thing, in so many replications of each.
    pub fn play(
        &mut self,
        (index, design): (usize, &Design<'_>),
        watched: &Watched<'_>,
        scripts: &[Script<'_>],
        seed: u64,
        replications: u64,
    ) -> Result<Vec<Arc<Vec<Course>>>, RunError> {
        let key = |script: &Script<'_>| (index, watched.key(), script.0.to_owned(), replications);
        let new: Vec<Script<'_>> = scripts
            .iter()
            .filter(|script| !self.known.contains_key(&key(script)))
            .copied()
            .collect();
        if !new.is_empty() {
            let only: Vec<&FaultScript> = new.iter().map(|(_, script)| *script).collect();
            let task = Task {
                seed,
                replications,
                stop: self.stop,
            };
            let played = match build::set_width(&design.scenario) {
                1 => task.play(stage(&mut self.small, (index, design), watched)?, &only),
                _ => task.play(stage(&mut self.large, (index, design), watched)?, &only),
            }?;
            let played = played.into_iter().map(Arc::new);
            self.known.extend(new.iter().map(key).zip(played));
        }
        Ok(scripts
            .iter()
            .map(|script| self.known[&key(script)].clone())
            .collect())
    }
}

/// A design that was built to watch one thing.
struct Stage<const W: usize> {
    scenario: Scenario,
    model: Model<W>,
}

impl<const W: usize> Stage<W> {
    fn new(design: &Design<'_>, watched: &Watched<'_>) -> Result<Stage<W>, RunError> {
        let scenario = watching(&design.scenario, watched);
        let model = build::model(&scenario, design.files).map_err(RunError::Scenario)?;
        let needed = model.needed_by(0);
        Ok(Stage {
            model: model.restricted_to(needed),
            scenario,
        })
    }
}

fn stage<'s, const W: usize>(
    stages: &'s mut Stages<W>,
    (index, design): (usize, &Design<'_>),
    watched: &Watched<'_>,
) -> Result<&'s Stage<W>, RunError> {
    match stages.entry((index, watched.key())) {
        Entry::Occupied(known) => Ok(known.into_mut()),
        Entry::Vacant(new) => Ok(new.insert(Stage::new(design, watched)?)),
    }
}

/// What is to be played.
struct Task<'t> {
    seed: u64,
    replications: u64,
    stop: &'t AtomicBool,
}

impl Task<'_> {
    fn play<const W: usize>(
        &self,
        stage: &Stage<W>,
        scripts: &[&FaultScript],
    ) -> Result<Vec<Vec<Course>>, RunError> {
        let Stage { scenario, model } = stage;
        let plans = scripts
            .iter()
            .map(|script| Plan::new(script, model, scenario));
        let plans: Vec<Plan<W>> = plans
            .collect::<Result<_, _>>()
            .map_err(RunError::Scenario)?;
        let idle = Idle::new(|| Player::new(model, false, scenario.run.max_events));
        parallel::try_map(&plans, |plan| {
            parallel::try_count(self.replications as usize, &|number| {
                idle.with(|player| self.play_once(player, plan, number as u64))
            })
        })
    }

    fn play_once<const W: usize>(
        &self,
        player: &mut Player<'_, W>,
        plan: &Plan<W>,
        replication: u64,
    ) -> Result<Course, RunError> {
        if self.stop.load(Ordering::Relaxed) {
            return Err(RunError::Interrupted);
        }
        let mut course = Course {
            begin_s: f64::INFINITY,
            end_s: plan.until().seconds(),
            states: Vec::new(),
        };
        (player.begin(self.seed, replication))
            .and_then(|()| replay::play(player, plan, &mut course))
            .map_err(|error| RunError::Play { replication, error })?;
        Ok(course)
    }
}

/// The scenario with nothing to watch but this.
fn watching(scenario: &Scenario, watched: &Watched<'_>) -> Scenario {
    let mut changed = scenario.clone();
    changed.tallies.clear();
    let mut service = match watched {
        Watched::Service(index) => scenario.services[*index].clone(),
        Watched::Condition(condition, origin) => ServiceSpec {
            name: "condition".to_owned(),
            up: (*condition).clone(),
            up_origin: origin.clone(),
            read_only: None,
            success: None,
            demand: None,
            claimed: None,
        },
    };
    service.demand = None;
    changed.services = vec![service];
    changed
}

/// Signals and rules in words, which a timeline has, take longer to write down than the script to play.
impl<const W: usize> Witness<W> for Course {
    fn fault(&mut self, player: &Player<'_, W>, _index: usize, _more_at_once: bool) {
        self.begin_s = self.begin_s.min(player.now().seconds());
        self.event(player, None);
    }

    fn event(&mut self, player: &Player<'_, W>, _arming: Option<(Timer, u64)>) {
        let now = player.model().services()[0].read(player.state()).condition;
        if self.states.last().is_none_or(|(_, last)| *last != now) {
            // Until the first fault only the latest state matters.
            if self.begin_s.is_infinite() {
                self.states.clear();
            }
            self.states.push((player.now().seconds(), now));
        }
    }
}

impl Course {
    /// Stretches from the first fault on, each with its length.
    fn stretches(&self) -> impl Iterator<Item = (f64, f64, State)> {
        let begin = self.begin_s.min(self.end_s);
        self.states
            .iter()
            .enumerate()
            .map(move |(index, (from, state))| {
                let until = self.states.get(index + 1).map_or(self.end_s, |(t, _)| *t);
                (from.max(begin), until.max(begin), *state)
            })
    }

    /// How it is when the script is over.
    pub fn at_end(&self) -> State {
        self.states.last().map_or(State::Down, |(_, state)| *state)
    }

    /// Does it hold when it is to hold?
    pub fn holds(&self, when: When) -> bool {
        // What lasts no time nobody notices, unless it is the end.
        let lasting = || self.stretches().filter(|(from, until, _)| until > from);
        match when {
            When::AtEnd => is_served(self.at_end()),
            When::Always => lasting().all(|(.., state)| is_served(state)),
            When::Ever => lasting().any(|(.., state)| is_served(state)),
        }
    }

    /// A time from the first fault on, in seconds.
    pub fn time_s(&self, which: CourseTime) -> f64 {
        let while_served = |served: bool| -> f64 {
            self.stretches()
                .filter(|(.., state)| is_served(*state) == served)
                .map(|(from, until, _)| until - from)
                .sum()
        };
        match which {
            CourseTime::TimeTo => self
                .stretches()
                .find(|(from, until, state)| until > from && is_served(*state))
                .map_or(f64::INFINITY, |(from, ..)| from - self.begin_s),
            CourseTime::TimeWhile => while_served(true),
            CourseTime::Interruption => while_served(false),
            CourseTime::Recovery if !is_served(self.at_end()) => f64::INFINITY,
            CourseTime::Recovery => self
                .stretches()
                .filter(|(.., state)| !is_served(*state))
                .map(|(_, until, _)| until - self.begin_s)
                .fold(0.0, f64::max),
        }
    }
}

/// Is a service served, perhaps with some failures?
pub fn is_served(state: State) -> bool {
    state <= State::Degraded
}

#[cfg(test)]
mod tests {
    use super::*;

    fn course() -> Course {
        Course {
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
    fn what_never_comes_back_takes_for_ever() {
        let mut c = course();
        c.states.push((90.0, State::Down));
        assert_eq!(c.time_s(CourseTime::Recovery), f64::INFINITY);
        assert!(!c.holds(When::AtEnd));
    }
}
