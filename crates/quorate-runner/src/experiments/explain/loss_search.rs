//! Searches for the faults that lead to a large loss of writes in one store (a replicated system).
//!
//! 1. Simulate incidents (periods from a fault to the recovery) that begin with a frequent cause of such losses.
//!    Force further faults into each, until it has a large loss.
//! 2. Turn the random events of that incident into a fault script, and drop those that play no part.
//! 3. Rank the scripts: reliable ones first, then those with a typical loss, then short ones.
//!
//! The limits below are heuristics. Larger ones find rarer losses or better scripts, and take longer.

use crate::estimators::cause_names::Names;
use crate::execution::{ProgressObserver, RunError};
use crate::experiments::event_loops;
use crate::record::causes::UNKNOWN;
use crate::record::loss_sizes::LossCause;
use quorate_core::automaton::{Nanos, Node, Timer};
use quorate_core::scenario::error::Origin;
use quorate_core::scenario::faults::{Action, Fault, FaultScript, Verb, When};
use quorate_core::scenario::{Scenario, Target, document};
use quorate_core::sort::Sort;
use quorate_engine::engine::EventLoop;
use quorate_engine::engine::causes::{Kind, Sources};
use quorate_engine::engine::forced_incident::{
    self, EventEffect, ForcedFault, IncidentLog, RandomEvent,
};
use quorate_engine::engine::replay::{Plan, replay_with_losses};
use quorate_engine::engine::solve::stop::check_cancelled;
use quorate_engine::engine::streams::split_mix;
use quorate_model::model::Model;

/// The earliest time of the first fault. It comes up to twice the median loss later, because only writes that have
/// been made can be lost.
const START: Nanos = Nanos(60 * Nanos::SECOND.0);
/// The most frequent causes that are tried.
const CAUSES: usize = 3;
/// Each cause is tried in this many incidents, or until it has spent [`EVENTS`] simulated events.
const INCIDENTS: u64 = 1_000;
const EVENTS: u64 = 150_000;
/// The events of one incident or replay.
const MAX_EVENTS: u64 = 20_000;
/// The faults that are forced in one incident.
const MAX_FAULTS: usize = 4;
/// A further fault within this time of the last may race with a failover. One in [`RACE_ODDS`] is placed there.
const RACE: Nanos = Nanos(60 * Nanos::SECOND.0);
const RACE_ODDS: u64 = 4;
/// The script is chosen among this many.
const CANDIDATES: usize = 12;
/// A script whose loss is within this factor of the median is preferred to a shorter one.
const TYPICAL_FACTOR: f64 = 4.0;
/// A longer log would make a script that nobody reads.
const MAX_LOGGED: usize = 60;
/// Scripts are preferred that also work with the timer offsets of this many further replications.
const FURTHER_REPLICATIONS: u64 = 3;
/// The replication that a user's `replay` shows by default. A script must work in this one.
const DEFAULT_REPLICATION: u64 = 0;

/// The loss that a script has to reproduce.
pub(super) struct WantedLoss<'a> {
    pub store: &'a str,
    /// The most frequent first.
    pub causes: &'a [LossCause],
    /// A loss of more seconds of writes than this is large.
    pub above_s: f64,
    /// The median of the large losses.
    pub median_s: f64,
}

/// The random events of a script, and its end.
#[derive(Clone)]
struct EventSequence {
    events: Vec<RandomEvent>,
    until: Nanos,
}

impl EventSequence {
    /// Rounds the time from each event to the next to two significant digits, for people to read. Rounding the
    /// gaps, and not the times, keeps close events apart.
    fn rounded(&self) -> EventSequence {
        let (mut before, mut now) = (Nanos::ZERO, Nanos::ZERO);
        let mut next = |at: Nanos| {
            now = now + two_digits(at.since(std::mem::replace(&mut before, at)));
            now
        };
        let mut events = self.events.clone();
        events
            .iter_mut()
            .for_each(|event| event.at = next(event.at));
        EventSequence {
            events,
            until: next(self.until),
        }
    }
}

fn two_digits(time: Nanos) -> Nanos {
    let unit = 10_u64.pow(time.0.max(1).ilog10().saturating_sub(1));
    Nanos((time.0 + unit / 2) / unit * unit)
}

/// A sequence that reproduces the loss.
struct Reproduction {
    sequence: EventSequence,
    /// The further replications in which it does not.
    misses: usize,
    /// The factor between its loss and the median one.
    deviation: f64,
}

impl Reproduction {
    /// Step 3 of the module header. Ties go to the loss that is nearest to the median.
    fn better_first(&self, other: &Reproduction) -> std::cmp::Ordering {
        let flaws = |found: &Reproduction| {
            let is_untypical = found.deviation > TYPICAL_FACTOR;
            (found.misses, is_untypical, found.sequence.events.len())
        };
        (flaws(self).cmp(&flaws(other))).then(self.deviation.total_cmp(&other.deviation))
    }
}

pub(super) struct Search<'a, const W: usize> {
    model: &'a Model<W>,
    scenario: &'a Scenario,
    wanted: &'a WantedLoss<'a>,
    /// Tells which kind of external event each timer is.
    sources: Sources<W>,
    /// Each fault of a script must name a place in a source file. Generated ones point at an empty document.
    origin: Origin,
    /// The random timers that run in a healthy cluster, and begin an incident.
    initiators: Vec<Timer>,
    /// The initiators that crash a node.
    crashes: Vec<Timer>,
    /// All initiators except planned maintenance.
    faults: Vec<Timer>,
}

impl<'a, const W: usize> Search<'a, W> {
    pub fn new(
        model: &'a Model<W>,
        scenario: &'a Scenario,
        wanted: &'a WantedLoss<'a>,
    ) -> Result<Self, RunError> {
        let (registry, sources) = (model.registry(), Sources::new(model, scenario));
        // Timers of an unknown kind are no external events. They are reactions to one, such as the delay of an
        // operator.
        let is_initiator =
            |timer: &Timer| registry.is_random(*timer) && sources.kind(*timer) != Kind::Unknown;
        let initiators = Vec::from_iter(registry.timers().filter(is_initiator));
        let of_kind = |has: fn(Kind) -> bool| {
            let all = initiators.iter().copied();
            Vec::from_iter(all.filter(|timer| has(sources.kind(*timer))))
        };
        Ok(Search {
            crashes: of_kind(|kind| kind == Kind::Node),
            faults: of_kind(|kind| kind != Kind::Maintenance),
            origin: document::parse("large-loss.toml", "")?.origin,
            model,
            scenario,
            wanted,
            sources,
            initiators,
        })
    }

    /// The scripts of the most frequent cause that gives any, the best first.
    pub fn scripts(&self, progress: &dyn ProgressObserver) -> Result<Vec<FaultScript>, RunError> {
        for cause in self.wanted.causes.iter().take(CAUSES) {
            let mut found = self.candidates(cause, progress)?;
            found.order_by(Reproduction::better_first);
            if !found.is_empty() {
                return Ok(found
                    .iter()
                    .map(|found| self.script(&found.sequence))
                    .collect());
            }
        }
        Ok(Vec::new())
    }

    /// Up to [`CANDIDATES`] sequences that begin with this cause and reproduce the loss.
    fn candidates(
        &self,
        cause: &LossCause,
        progress: &dyn ProgressObserver,
    ) -> Result<Vec<Reproduction>, RunError> {
        let names = Names::new(self.model, self.scenario, &self.sources);
        let mut first = self.initiators.clone();
        first.retain(|timer| {
            let (kind, subject) = names.initiator(self.sources.source_of(*timer));
            cause.kind == UNKNOWN || (kind, &subject) == (cause.kind, &cause.subject)
        });
        let mut event_loop = event_loops::with_random_faults(self.model, MAX_EVENTS);
        let (mut found, mut events) = (Vec::new(), 0);
        for number in 0..INCIDENTS {
            check_cancelled(progress.stop())?;
            let log = self.incident_with_loss(&mut event_loop, &first, number, &mut events);
            // Shortening may have dropped the first fault, and the script would then show another cause.
            let begins_with_cause = |found: &Reproduction| {
                let event = found.sequence.events.first();
                event.is_some_and(|event| first.contains(&event.timer))
            };
            found.extend(
                log.and_then(|log| self.candidate(log))
                    .filter(begins_with_cause),
            );
            if found.len() == CANDIDATES || events > EVENTS {
                break;
            }
        }
        Ok(found)
    }

    /// Repeats an incident with one more fault each time, until it has a large loss. Adds its work to `events`.
    fn incident_with_loss(
        &self,
        event_loop: &mut EventLoop<'_, W>,
        first: &[Timer],
        number: u64,
        events: &mut u64,
    ) -> Option<IncidentLog> {
        let mut systems = self.model.replicated().iter();
        let store = systems.position(|system| system.name == self.wanted.store)?;
        let mut random = number;
        let mut draw = |below: u64| {
            random = split_mix(random);
            random % below
        };
        let mut last = START + Nanos(draw(1 + Nanos::from_seconds(2.0 * self.wanted.median_s).0));
        let mut forced = vec![ForcedFault {
            at: last,
            among: first,
        }];
        while forced.len() <= MAX_FAULTS {
            event_loop.begin(self.scenario.run.seed, number).ok()?;
            let log = forced_incident::simulate(event_loop, &self.sources, &forced);
            *events += event_loop.events();
            let log = log.ok()?;
            if log.largest_losses[store].seconds() > self.wanted.above_s {
                return Some(log);
            }
            // The next fault falls before the incident would have ended, or just after a quick recovery, when replicas
            // may still lag. It is a crash or any fault with even odds.
            let open = log.recovered_at.since(last).max(RACE);
            let window = if draw(RACE_ODDS) == 0 { RACE } else { open };
            last = last + Nanos(1 + draw(window.0));
            forced.push(ForcedFault {
                at: last,
                among: [&self.crashes, &self.faults][draw(2) as usize],
            });
        }
        None
    }

    /// Step 2 of the module header. None if the log is too long, or the loss rests on a random choice that a replay
    /// does not repeat.
    fn candidate(&self, log: IncidentLog) -> Option<Reproduction> {
        let mut sequence = EventSequence {
            events: Some(log.events).filter(|events| events.len() <= MAX_LOGGED)?,
            until: log.end,
        };
        // An operator's timer fires once on noticing a problem, and again on acting, which is a `Restoration`. A
        // script would take the action both times, so keep only the second.
        sequence.events.retain(|event| {
            event.effect == EventEffect::Restoration || self.operator_action(event.timer).is_none()
        });
        self.large_loss_s(&sequence, DEFAULT_REPLICATION)?;
        // Greedily drop each timer whose events the loss does not need. A fault and its repair share a timer, so
        // they go together.
        let mut timers = Vec::from_iter(sequence.events.iter().map(|event| event.timer));
        timers.order();
        timers.dedup();
        for timer in timers {
            let mut shorter = sequence.clone();
            shorter.events.retain(|event| event.timer != timer);
            if self.large_loss_s(&shorter, DEFAULT_REPLICATION).is_some() {
                sequence = shorter;
            }
        }
        // Prefer rounded times, unless the loss needs the exact ones.
        let with_loss = |sequence: EventSequence| {
            Some((self.large_loss_s(&sequence, DEFAULT_REPLICATION)?, sequence))
        };
        let (lost_s, sequence) = with_loss(sequence.rounded()).or_else(|| with_loss(sequence))?;
        let misses = |number: &u64| self.large_loss_s(&sequence, *number).is_none();
        let ratio = lost_s / self.wanted.median_s;
        Some(Reproduction {
            misses: (1..=FURTHER_REPLICATIONS).filter(misses).count(),
            deviation: ratio.max(1.0 / ratio),
            sequence,
        })
    }

    /// The largest loss of the store in a replay, if it is large.
    fn large_loss_s(&self, sequence: &EventSequence, replication: u64) -> Option<f64> {
        let plan = Plan::new(&self.script(sequence), self.model, self.scenario).ok()?;
        let seed = self.scenario.run.seed;
        let (_, all) = replay_with_losses(self.model, &plan, seed, replication, MAX_EVENTS).ok()?;
        let (_, losses) = all.iter().find(|(store, _)| store == self.wanted.store)?;
        let largest_s = losses.iter().map(|loss| loss.lost).max()?.seconds();
        (largest_s > self.wanted.above_s).then_some(largest_s)
    }

    /// The action on a protocol, if the timer is that of an operator who takes one.
    fn operator_action(&self, timer: Timer) -> Option<Action> {
        let component = &self.model.registry().timer_streams()[timer.0 as usize].component;
        let name = component.strip_prefix("operator.")?;
        let spec = self
            .scenario
            .operators
            .iter()
            .find(|spec| spec.name == name)?;
        // A script's `operator` command exists only for protocols. An operator who restarts a process is replayed by
        // firing its timer, like any other event.
        let Target::Protocol(protocol) = &spec.target else {
            return None;
        };
        Some(Action::Operator {
            protocol: Some((protocol.clone(), self.origin.clone())),
            action: (spec.action.clone(), self.origin.clone()),
            // Without nodes, the protocol chooses where to act, as it does for the scenario's operator.
            nodes: Vec::new(),
        })
    }

    fn script(&self, sequence: &EventSequence) -> FaultScript {
        let registry = self.model.registry();
        let named = |name: &str| (name.to_owned(), self.origin.clone());
        let of_node = |verb, node: Node| Action::Do {
            verb,
            nodes: vec![named(registry.node_name(node))],
            process: None,
        };
        let fault = |&RandomEvent { at, timer, effect }: &RandomEvent| Fault {
            when: When::At { low: at, high: at },
            action: match effect {
                EventEffect::Crash(node) => of_node(Verb::Crash, node),
                EventEffect::Repair(node) => of_node(Verb::Start, node),
                EventEffect::Restoration | EventEffect::Other => (self.operator_action(timer))
                    .unwrap_or_else(|| Action::Happen(named(&registry.timer_info(timer).name))),
            },
            origin: self.origin.clone(),
        };
        FaultScript {
            name: format!("a large loss of writes in {}", self.wanted.store),
            until: sequence.until,
            faults: sequence.events.iter().map(fault).collect(),
        }
    }
}
