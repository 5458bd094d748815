//! Cause attribution: turns the downtime that an engine has traced by index into named shares.
//!
//! - The *root cause* of an outage is the last external event before it began. A [`Root`] has the
//!   event's source (such as a group of nodes), its manner (such as the crash of the primary), and
//!   whether it overlaps with the failure of another node.
//! - A *mechanism* is a timer that the outage then waited for, such as a timeout or a repair.
//!
//! [`CauseTimes`] lists the downtime of each pair of the two. It is sorted by source, then by the rest
//! of the root, so the entries of one source or one root are adjacent.
//!
//! See docs/contributing/algorithms.md#cause-attribution.

use crate::design::waits::TimerRule;
use crate::record::causes::{Causes, Named, RootName, UNKNOWN};
use quorate_core::automaton::Timer;
use quorate_core::scenario::Scenario;
use quorate_core::scenario::waits::WaitWords;
use quorate_engine::engine::causes::{CauseTimes, Kind, Manner, Mechanism, Root, Source, Sources};
use quorate_model::model::Model;
use quorate_model::protocol::OPERATOR_WAIT;
use std::collections::BTreeMap;
use std::sync::OnceLock;

/// If crashes of servers without a role cost at least this fraction of what crashes of the primary or
/// active server cost, the role is not reported. A name such as "primary crash" would wrongly suggest
/// that the other servers do not matter.
const ANY_SERVER: f64 = 0.5;

/// Overlapping crashes count as a cause if they cost this many times what coincidence explains.
/// Coincidence then accounts for at most half.
const BEYOND_COINCIDENCE: f64 = 2.0;

/// The names behind the numbers of one model's root causes and mechanisms.
pub(crate) struct Names {
    sources: Vec<Source>,
    /// For each source, the odds that another node is down by coincidence when one of its nodes fails.
    coincidence_odds: Vec<f64>,
    waits: BTreeMap<Timer, NamedWait>,
}

/// What a service waits for while a timer runs.
struct NamedWait {
    /// The timer's description in reports.
    rule: TimerRule,
    /// Whether it waits for a repair or a person, and not for a reaction of the software.
    is_repair: bool,
}

/// The seconds of downtime with one root cause and one mechanism.
type CauseEntry = ((Root, Mechanism), f64);

/// The downtime of a root cause, over all its mechanisms.
fn time_of(times: &CauseTimes, root: Root) -> f64 {
    let entries = times.0.iter().filter(|((other, _), _)| *other == root);
    entries.map(|(_, time)| time).sum()
}

/// The manners of a crash that say which role the server had.
const ROLES: [Manner; 2] = [Manner::Primary, Manner::Active];

/// Whether the crash of any server of a source does about as much harm as that of one with a role.
/// Overlapping crashes are a cause of their own, and do not count.
fn is_role_irrelevant(of_source: &[CauseEntry]) -> bool {
    let time_in = |manners: &[Manner]| -> f64 {
        let matching = of_source
            .iter()
            .filter(|((root, _), _)| !root.overlaps && manners.contains(&root.manner));
        matching.map(|(_, time)| time).sum()
    };
    time_in(&[Manner::Plain]) >= ANY_SERVER * time_in(&ROLES)
}

impl Names {
    pub fn new<const W: usize>(
        model: &Model<W>,
        scenario: &Scenario,
        sources: &Sources<W>,
    ) -> Names {
        static WORDS: OnceLock<WaitWords> = OnceLock::new();
        let words =
            WORDS.get_or_init(|| WaitWords::built_in().expect("they are part of the program"));
        let registry = model.registry();
        let mut waits = BTreeMap::new();
        // Like timers of different nodes form a row, which one of them represents.
        for &timer in sources.rows() {
            let rule = TimerRule::of(model, scenario, words, timer);
            // The software reacts after set times, whereas repairs take random ones.
            let is_repair = registry.is_random(timer) || rule.timer == OPERATOR_WAIT;
            waits.insert(timer, NamedWait { rule, is_repair });
        }
        Names {
            sources: sources.list().to_vec(),
            coincidence_odds: sources.coincidence_odds(scenario),
            waits,
        }
    }

    /// Converts downtime by cause into named shares.
    pub fn causes(&self, times: &CauseTimes) -> Causes {
        let mut named = Named::new();
        self.add(times, &mut named);
        Causes::of(named)
    }

    /// Adds `times` to `named`. Overlaps and roles that make no difference are merged into the plain
    /// crash first, so that a report draws only distinctions that matter.
    fn add(&self, times: &CauseTimes, named: &mut Named) {
        let times = self.without_irrelevant_overlaps(times);
        for of_source in times
            .0
            .chunk_by(|((a, _), _), ((b, _), _)| a.source == b.source)
        {
            let merges_roles = is_role_irrelevant(of_source);
            for &((mut root, mechanism), time) in of_source {
                if merges_roles && ROLES.contains(&root.manner) {
                    root.manner = Manner::Plain;
                }
                let rule = self.wait_of(mechanism).map(|wait| wait.rule.clone());
                let of_root = named.entry(self.root(root)).or_default();
                *of_root.entry(rule).or_default() += time;
            }
        }
    }

    /// Moves the downtime of overlapping crashes to the single crash, where the overlap does not explain it.
    fn without_irrelevant_overlaps(&self, times: &CauseTimes) -> CauseTimes {
        let mut merged = CauseTimes::default();
        for of_root in times.0.chunk_by(|((a, _), _), ((b, _), _)| a == b) {
            let ((mut root, _), _) = of_root[0];
            let [alone, overlapping] =
                [false, true].map(|overlaps| time_of(times, Root { overlaps, ..root }));
            let odds = self.coincidence_odds[root.source as usize];
            let is_coincidence = overlapping < BEYOND_COINCIDENCE * odds * alone;
            // A failover takes as long whether or not some other server is down. So an overlap matters
            // only if its outages wait for something to come back, or outweigh those of single crashes.
            let matters = self.mostly_awaits_repair(of_root) || overlapping > alone;
            root.overlaps &= matters && !is_coincidence;
            for ((_, mechanism), time) in of_root {
                merged.add((root, *mechanism), *time);
            }
        }
        merged
    }

    /// Whether more of this downtime waits for repairs than for reactions of the software.
    fn mostly_awaits_repair(&self, entries: &[CauseEntry]) -> bool {
        let repairs_minus_reactions = entries.iter().map(|((_, mechanism), time)| {
            // The mechanism is unknown if the outage was still open at the end of the run. No reaction
            // has ended it, so it counts as waiting for a repair.
            if self.wait_of(*mechanism).is_none_or(|wait| wait.is_repair) {
                *time
            } else {
                -*time
            }
        });
        repairs_minus_reactions.sum::<f64>() > 0.0
    }

    fn wait_of(&self, mechanism: Mechanism) -> Option<&NamedWait> {
        match mechanism {
            Mechanism::Timer(timer) => self.waits.get(&timer),
            Mechanism::Unknown => None,
        }
    }

    /// The name of the source with this index, without a role or an overlap. Incident sampling classes
    /// a whole incident by the source of its first event alone.
    pub fn initiator(&self, source: u32) -> RootName {
        self.root(Root {
            source,
            manner: Manner::Plain,
            overlaps: false,
        })
    }

    /// The name of a root cause: the identifier of its kind, and its subject, which is the source's
    /// name in the scenario.
    pub fn root(&self, root: Root) -> RootName {
        let source = &self.sources[root.source as usize];
        let kind = match (source.kind, root.manner) {
            (Kind::Node, _) if root.overlaps => "overlapping_crashes",
            (Kind::Node, Manner::Primary) => "primary_crash",
            (Kind::Node, Manner::Active) => "active_crash",
            (Kind::Node, Manner::Return) => "server_return",
            (Kind::Node, _) => "server_crash",
            (Kind::Maintenance, Manner::BadRelease) => "bad_release",
            (Kind::Maintenance, _) => "maintenance",
            (Kind::Component, _) => "component",
            (Kind::Dependency, _) => "dependency",
            (Kind::Shock, _) => "shock",
            (Kind::Partition, _) => "partition",
            (Kind::Process, _) => "process_crash",
            (Kind::Gray, _) => "gray_failure",
            (Kind::Hang, _) => "process_hang",
            (Kind::HumanError, _) => "human_error",
            (Kind::Transition, _) => "transition",
            (Kind::Load, _) => "load",
            (Kind::Protocol, _) => "protocol_fault",
            (Kind::Start, _) => "start",
            (Kind::Unknown, _) => UNKNOWN,
        };
        // `is_single` marks a node that the scenario declares by itself and not in a group, so that its
        // subject names that one node. Only a plain crash is reported node by node. A role passes from
        // node to node, and an overlap or a return is the same cause at any of them, so these drop the
        // name.
        if source.is_single && kind != "server_crash" {
            (kind, String::new())
        } else {
            (kind, source.subject.clone())
        }
    }
}

/// The downtime of one service by cause, summed over replications.
///
/// Tracing causes is slow, so a simulation traces only a first *sample* of replications, and later
/// those with unusually much downtime. The untraced downtime is divided as in the sample. A run may
/// also continue in a smaller model of the same design.
#[derive(Default)]
pub(crate) struct CauseSum {
    /// Downtime from earlier models, kept by name because their indices differ.
    earlier: Named,
    /// The downtime of all traced replications of the current model.
    pub times: CauseTimes,
    /// The times of the first replications, which also stand for those that were not traced.
    sample: CauseTimes,
    untraced_s: f64,
}

impl CauseSum {
    /// Adds a replication with this downtime; `times` is empty if it was not traced.
    pub fn add(&mut self, times: &CauseTimes, down_s: f64) {
        if times.0.is_empty() {
            self.untraced_s += down_s
        } else {
            self.times.add_all(times)
        }
    }

    /// Fixes the sample. From now on only unusual replications are traced, which would bias its
    /// proportions.
    pub fn end_sample(&mut self) {
        self.sample = self.times.clone();
    }

    /// The traced times, and the rest of the downtime in the proportions of the sample.
    fn all_times(&self) -> CauseTimes {
        let sampled_s: f64 = self.sample.0.iter().map(|(_, time)| time).sum();
        let mut all = self.times.clone();
        for (key, time) in &self.sample.0 {
            all.add(*key, time * self.untraced_s / sampled_s);
        }
        all
    }

    /// Stores the times under the current model's `names`, before switching to another model.
    pub fn leave_model(&mut self, names: &Names) {
        names.add(&self.all_times(), &mut self.earlier);
        *self = CauseSum {
            earlier: std::mem::take(&mut self.earlier),
            ..CauseSum::default()
        };
    }

    /// The share of each cause. They are unknown if the service `was_down` and none of its downtime was
    /// traced.
    pub fn causes(&self, names: &Names, was_down: bool) -> Causes {
        let mut named = self.earlier.clone();
        names.add(&self.all_times(), &mut named);
        if was_down && named.is_empty() {
            Causes::unknown()
        } else {
            Causes::of(named)
        }
    }
}
