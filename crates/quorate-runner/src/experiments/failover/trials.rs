//! Crashes the *victims* of each service (the nodes chosen by the pilot) again and again, until every sample is
//! complete.
//!
//! A *trial* is one crash in a healthy cluster, and its number selects the offsets of the periodic timers. A *case*
//! is one draw of the scenario's uncertain inputs from their ranges, and needs a model of its own. The *central*
//! model has each input at its central value.
//!
//! A trial first runs without repairs or operators. It may then be repeated for one of two further figures:
//! - after a failover, the *cluster's own time*, which leaves out the time that clients and proxies take to follow;
//! - without a failover, the length of the outage once repairs and operators are allowed.

use super::phases;
use super::sample::{MAX_WORK, ServiceSample};
use crate::estimators::forecaster::PlausibleInputs;
use crate::execution::RunError;
use crate::experiments::error::as_run_error;
use quorate_core::automaton::{Command, Nanos, Node, NodeSet, Timer};
use quorate_core::data::operations;
use quorate_core::scenario::{NodeSpec, Scenario};
use quorate_engine::engine::SimulationError;
use quorate_engine::engine::loss::{Crash, Injector, Recovery};
use quorate_model::model::{Model, build};
use std::collections::btree_map::{BTreeMap, Entry};
use std::sync::atomic::AtomicBool;

/// Reading and building a case costs as much as several trials, so this many share one. That is only sound
/// while the inputs do not move the time of a failover: a percentile would rest on too few cases.
const TRIALS_PER_CASE: u64 = 16;
/// The outage without a failover depends mostly on the inputs, so its sample takes only this many of each case.
const TRIALS_PER_CASE_WITHOUT_FAILOVER: u64 = 2;
/// The cases in which a trial is repeated, to see whether the inputs move its time. Each case draws all inputs, so
/// few suffice.
const PROBES: usize = 2;
/// The work of reading and building a case, for each timer of its model, in the units of [`Injector::work`].
const CASE_WORK_PER_TIMER: u64 = 400;
/// The cluster's own time takes several more simulations, so it is measured in only one of this many trials.
const CLUSTER_TIME_EVERY: u64 = 7;
/// The independent Sobol sequences from which the cases of the sample, and those of the probes, are drawn.
const SAMPLE_SEQUENCE: usize = 0;
const PROBE_SEQUENCE: usize = 1;

/// For each role that is placed independently of other systems, the commands that move it to each of its nodes.
///
/// A database's failover time depends on whether its primary shares a node with the leader of another system, such
/// as etcd. Every trial would start with both on the first node, so the injector rotates through these commands.
/// With a single system, the place makes no difference.
fn role_placements<const W: usize>(scenario: &Scenario) -> Vec<Vec<Command<W>>> {
    let systems = scenario
        .systems()
        .filter(|_| scenario.systems().count() > 1);
    let roles = systems.filter_map(|system| {
        let switchover = operations::of(&system.kind)
            .switchover
            .as_ref()
            .filter(|role| role.is_independent)?;
        let move_to = |node| Command::Operator {
            protocol: system.name.clone(),
            action: switchover.action.clone(),
            nodes: NodeSet::of_indices([node]),
        };
        Some(system.nodes.iter().map(move_to).collect())
    });
    roles.collect()
}

pub(super) struct CrashTrials<'a, const W: usize> {
    inputs: PlausibleInputs<'a>,
    central: &'a Model<W>,
    stop: &'a AtomicBool,
}

impl<'a, const W: usize> CrashTrials<'a, W> {
    pub fn new(inputs: PlausibleInputs<'a>, central: &'a Model<W>, stop: &'a AtomicBool) -> Self {
        CrashTrials {
            inputs,
            central,
            stop,
        }
    }

    /// An injector for the central model in which no failover fails by chance. It memoises steps, which pays over
    /// many trials.
    pub fn reliable_injector(&self) -> Injector<'a, W> {
        Injector::new(self.central, self.inputs.seed, self.stop)
            .placing(role_placements(self.inputs.scenario))
    }

    /// Completes the samples on the central model. `reliable` is the injector of the pilot, whose cache is already
    /// filled.
    pub fn at_central_values<'s>(
        &self,
        reliable: Injector<'a, W>,
        mut samples: Vec<ServiceSample<'s>>,
    ) -> Result<Vec<ServiceSample<'s>>, RunError> {
        let scenario = self.inputs.scenario;
        let mut case = CaseTrials {
            plain: self.reliable_injector().with_failed_failovers(),
            reliable: Some(reliable),
            // With ranges, the trials over them give the further figures, so nothing is repeated here.
            repeater: (scenario.ranges().is_empty()).then(|| self.repeater(scenario, self.central)),
            earlier_work: 0,
        };
        // Without a repeater, a service that cannot fail over has nothing to show.
        let without_failover = if case.repeater.is_some() {
            TrialsWithoutFailover::All
        } else {
            TrialsWithoutFailover::None
        };
        case.run(0.., without_failover, &mut samples)
            .map_err(as_run_error)?;
        Ok(samples)
    }

    /// Completes the samples on one case after another, or stops when the work is spent.
    pub fn over_ranges<'s>(
        &self,
        mut samples: Vec<ServiceSample<'s>>,
    ) -> Result<Vec<ServiceSample<'s>>, RunError> {
        let trials_per_case = if self.inputs_move_times(&samples)? {
            1
        } else {
            TRIALS_PER_CASE
        };
        let (mut work, mut index) = (0, 0);
        while work <= MAX_WORK && samples.iter().any(|sample| !sample.is_complete) {
            work += CASE_WORK_PER_TIMER * self.central.registry().timer_count() as u64;
            if let Some((scenario, model)) = self.draw_case(SAMPLE_SEQUENCE, index) {
                let mut case = CaseTrials {
                    plain: self.uncached(&scenario, &model).with_failed_failovers(),
                    reliable: None,
                    repeater: Some(self.repeater(&scenario, &model)),
                    earlier_work: work,
                };
                let first = index as u64 * trials_per_case;
                let without_failover =
                    TrialsWithoutFailover::Before(first + TRIALS_PER_CASE_WITHOUT_FAILOVER);
                (case.run(
                    first..first + trials_per_case,
                    without_failover,
                    &mut samples,
                ))
                .map_err(as_run_error)?;
                work = case.work();
            }
            index += 1;
        }
        Ok(samples)
    }

    /// Whether the same crash takes another time at other inputs.
    fn inputs_move_times(&self, samples: &[ServiceSample<'_>]) -> Result<bool, RunError> {
        let times = |scenario: &Scenario, model: &Model<W>| {
            let mut injector = self.uncached(scenario, model);
            // All models get the same trial, so only the inputs can make a difference.
            let (trial, mut times) = (0, Vec::new());
            for sample in samples.iter().filter(|sample| sample.victims.can_fail_over) {
                for node in &sample.victims.nodes {
                    let mut recoveries = injector
                        .crash(Node(*node as u16), trial)
                        .map_err(as_run_error)?;
                    times.push(recoveries[sample.service].take().map(|back| back.time));
                }
            }
            Ok::<_, RunError>(times)
        };
        let central = times(self.inputs.scenario, self.central)?;
        for probe in 0..PROBES {
            if let Some((scenario, model)) = self.draw_case(PROBE_SEQUENCE, probe)
                && times(&scenario, &model)? != central
            {
                return Ok(true);
            }
        }
        Ok(false)
    }

    /// Builds the case with this index in a Sobol sequence. None if its inputs contradict each other. A forecast
    /// leaves such cases out too, and warns of them.
    fn draw_case(&self, sequence: usize, index: usize) -> Option<(Scenario, Model<W>)> {
        let scenario = self.inputs.at(&self.inputs.scores(sequence, index)).ok()?;
        let model = build::model(&scenario, self.inputs.files).ok()?;
        Some((scenario, model))
    }

    /// An injector without memoisation, which a few trials would not repay.
    fn uncached<'m>(&self, scenario: &Scenario, model: &'m Model<W>) -> Injector<'m, W>
    where
        'a: 'm,
    {
        Injector::for_few_trials(model, self.inputs.seed, self.stop)
            .placing(role_placements(scenario))
    }

    fn repeater<'m>(&self, scenario: &'m Scenario, model: &'m Model<W>) -> Repeater<'m, W>
    where
        'a: 'm,
    {
        Repeater {
            injector: self.uncached(scenario, model).with_failed_failovers(),
            scenario,
            model,
            cluster_timers: None,
            mean_repairs_s: scenario.nodes.iter().map(mean_repair_s).collect(),
        }
    }
}

/// The trials in which services take part that cannot fail over.
#[derive(Clone, Copy)]
enum TrialsWithoutFailover {
    All,
    None,
    /// Those with a lower number.
    Before(u64),
}

impl TrialsWithoutFailover {
    fn include(self, trial: u64) -> bool {
        match self {
            TrialsWithoutFailover::All => true,
            TrialsWithoutFailover::None => false,
            TrialsWithoutFailover::Before(end) => trial < end,
        }
    }
}

/// The trials at one set of inputs.
struct CaseTrials<'m, const W: usize> {
    /// Runs each trial first: the crashed node stays down, no operator acts, and a failover may fail by chance.
    plain: Injector<'m, W>,
    /// The same, but no failover fails by chance. It tells a flaw of the design from bad luck, at the central
    /// values only.
    reliable: Option<Injector<'m, W>>,
    repeater: Option<Repeater<'m, W>>,
    /// The work of the earlier cases, which counts towards the same limit.
    earlier_work: u64,
}

/// Repeats a trial for the cluster's own time, or for the outage that needs people.
struct Repeater<'m, const W: usize> {
    injector: Injector<'m, W>,
    scenario: &'m Scenario,
    model: &'m Model<W>,
    /// Found at the first timed failover, which many cases never have.
    cluster_timers: Option<Vec<Timer>>,
    /// The [`mean_repair_s`] of each node.
    mean_repairs_s: Vec<Option<f64>>,
}

/// A node's mean repair time. None if working hours or the state of the cluster change how long a repair takes,
/// because the mean is then not known.
fn mean_repair_s(node: &NodeSpec) -> Option<f64> {
    (node.repair_hours.is_none() && node.repair_pace.is_empty()).then(|| node.repair.mean())
}

/// For each node that has crashed in one trial, the recovery of each service.
type Crashed = BTreeMap<usize, Vec<Option<Recovery>>>;

impl<const W: usize> CaseTrials<'_, W> {
    /// The work so far, without the occasional checks by `reliable`.
    fn work(&self) -> u64 {
        let repeated = self
            .repeater
            .as_ref()
            .map(|repeater| repeater.injector.work());
        self.earlier_work + self.plain.work() + repeated.unwrap_or(0)
    }

    /// Adds each of these trials to every open sample. Stops early when all samples are complete, or the work is
    /// spent.
    fn run(
        &mut self,
        trials: impl Iterator<Item = u64>,
        without_failover: TrialsWithoutFailover,
        samples: &mut [ServiceSample<'_>],
    ) -> Result<(), SimulationError> {
        for trial in trials {
            let is_open = |sample: &ServiceSample<'_>| {
                !sample.is_complete
                    && (sample.victims.can_fail_over || without_failover.include(trial))
            };
            if self.work() > MAX_WORK || !samples.iter().any(is_open) {
                break;
            }
            // Services that have the same active node share its crash.
            let mut crashed = Crashed::new();
            for sample in samples.iter_mut().filter(|sample| is_open(sample)) {
                let (crash, recovery) = self.worst_crash(trial, sample, &mut crashed)?;
                match recovery {
                    Some(recovery) => self.add_failover(crash, recovery, sample)?,
                    None => self.add_failure(crash, sample)?,
                }
                sample.crashes += 1;
                // Apply the sample's stopping rule, which may mark it complete.
                sample.look(self.work());
            }
        }
        Ok(())
    }

    /// The crash of the victim that interrupts the service longest. It has no recovery if it needs people.
    fn worst_crash(
        &mut self,
        trial: u64,
        sample: &ServiceSample<'_>,
        crashed: &mut Crashed,
    ) -> Result<(Crash, Option<Recovery>), SimulationError> {
        let mut worst: Option<(Crash, Recovery)> = None;
        for &victim in &sample.victims.nodes {
            let crash = Crash {
                node: Node(victim as u16),
                trial,
                service: sample.service,
            };
            let recoveries = match crashed.entry(victim) {
                Entry::Occupied(cached) => cached.into_mut(),
                Entry::Vacant(new) => new.insert(self.plain.crash(crash.node, trial)?),
            };
            let Some(recovery) = recoveries[sample.service].take() else {
                return Ok((crash, None));
            };
            if (worst.as_ref()).is_none_or(|(_, so_far)| recovery.time >= so_far.time) {
                worst = Some((crash, recovery));
            }
        }
        let (crash, recovery) = worst.expect("a sample without victims is complete");
        Ok((crash, Some(recovery)))
    }

    /// Records a failover, and in some trials the cluster's own time.
    fn add_failover(
        &mut self,
        crash: Crash,
        recovery: Recovery,
        sample: &mut ServiceSample<'_>,
    ) -> Result<(), SimulationError> {
        let is_timed = crash.trial.is_multiple_of(CLUSTER_TIME_EVERY);
        if let Some(repeater) = self.repeater.as_mut().filter(|_| is_timed) {
            let find = || phases::cluster_timers(repeater.model, repeater.scenario);
            let timers = repeater.cluster_timers.get_or_insert_with(find);
            // If the recovery only waited for the cluster's timers, all of it is the cluster's own time.
            let own = if recovery
                .waits
                .iter()
                .all(|wait| timers.contains(&wait.timer))
            {
                recovery.time
            } else {
                repeater
                    .injector
                    .cluster_time(crash, recovery.time, timers)?
            };
            sample.has_slower_clients |= own < recovery.time;
            sample.outages.cluster_s.push(own.seconds());
        }
        sample.outages.automatic_s.push(recovery.time.seconds());
        sample.recoveries.push(recovery);
        Ok(())
    }

    /// Records a crash from which the service does not recover by itself.
    fn add_failure(
        &mut self,
        crash: Crash,
        sample: &mut ServiceSample<'_>,
    ) -> Result<(), SimulationError> {
        // Find out whether it also stays down without bad luck. One such crash settles the question.
        if let Some(reliable) = self.reliable.as_mut().filter(|_| !sample.is_any_fatal) {
            sample.is_any_fatal = reliable.crash(crash.node, crash.trial)?[crash.service].is_none();
        }
        if let Some(repeater) = &mut self.repeater {
            let outage = repeater.injector.attended_outage(crash)?;
            let length_s = outage.length.map_or(f64::INFINITY, Nanos::seconds);
            sample.outages.manual_s.push(length_s);
            // Without a failover, most of the variance is that of the repair time. Where the outage includes the
            // whole repair, replace the drawn time by its known mean (a control variate). The record uses these
            // values only if every outage has one, so they are not kept for services that can fail over.
            let repair_s = outage
                .repair
                .map(Nanos::seconds)
                .filter(|repair_s| *repair_s <= length_s);
            if let Some((drawn_s, mean_s)) =
                repair_s.zip(repeater.mean_repairs_s[crash.node.index()])
                && !sample.victims.can_fail_over
            {
                sample
                    .outages
                    .with_mean_repair_s
                    .push(length_s - drawn_s + mean_s);
            }
        }
        Ok(())
    }
}
