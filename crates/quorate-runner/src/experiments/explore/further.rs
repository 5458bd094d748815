//! Exploration from non-initial states. A cluster that has lost a node and has it back may be weaker than before,
//! for example because a role has moved. The main search also never kills a process that has no failure rate.
//!
//! 1. Collect the *origins*: the quiescent states (in which the software has finished reacting) after the loss and
//!    return of one node, and after such a kill. Keep those that differ from the initial state.
//! 2. Find the losses of nodes that end worse in these states than in the initial one.
//! 3. Find the cut sequences (orders of faults that stop a service) that exist only in these states.
//!
//! *Signals* are the named sets of nodes that a user can see, unlike internal variables. Work is counted in
//! transitions of the model. It is limited to a fraction of that spent on the initial state, and omissions are
//! reported.

use super::losses::{self, GroupLosses, MaxLost, Returned, SEQUENTIAL_KINDS, SIMULTANEOUS_KINDS};
use super::outcome::{AfterReturn, FurtherCut, Return, ReturnedState};
use super::sequences::{self, End, FaultStep, Naming};
use super::{FailureSearch, GroupCuts, unless_stopped};
use crate::execution::{RunError, parallel};
use quorate_core::automaton::{Command, KillTarget, Node, NodeSet, ProcessCommand, SetId};
use quorate_core::diagnostic::Diagnostic;
use quorate_core::grouping::distinct;
use quorate_core::sort::Sort;
use quorate_engine::engine::explore::cuts::{self, Cuts, Sequence, Stage, down_probability};
use quorate_engine::engine::explore::rescue::{after_repairs, works};
use quorate_engine::engine::explore::survive::{self, Left, LossOrder};
use quorate_engine::engine::explore::{Act, Explorer, QuiescentStates};
use quorate_model::model::Model;

/// The work for losses and for cut sequences, as fractions of the work spent on the initial state. They are
/// heuristics: larger ones cover more origins, and slow down every exploration.
const SHARE_OF_LOSSES: f64 = 0.12;
const SHARE_OF_CUTS: f64 = 0.16;
/// Minimum work in transitions, however cheap the initial state was, if the budget allows it.
const MIN_WORK: u64 = 150_000;
/// That minimum takes at most 1/`BUDGET_DIVISOR` of the budget, since the transitions of a large model are costly.
const BUDGET_DIVISOR: u64 = 8;
/// Maximum number of differing signals reported for a state.
const MAX_DIFFERENCES: usize = 8;

/// The findings from non-initial states.
#[derive(Default)]
pub struct NonInitialFindings {
    pub states: Vec<ReturnedState>,
    pub losses: Vec<AfterReturn>,
    pub cuts: Vec<FurtherCut>,
}

/// The events that lead to a non-initial state.
#[derive(Clone)]
enum History {
    Returned(LossOrder, Node),
    Killed(String, Node),
}

/// A quiescent state that differs from the initial one, and the histories that lead to it.
struct Origin<'m, const W: usize> {
    /// All are listed with the state. Scripts and findings use the first.
    histories: Vec<History>,
    /// The first history as steps of a fault script.
    steps: Vec<FaultStep>,
    /// The quiescent states that it can end in, depending on timer offsets and random outcomes.
    rests: QuiescentStates<W>,
    explorer: Explorer<'m, W>,
    /// The signals that differ from the initial state; empty if only internal variables differ.
    differs: Vec<(String, Vec<String>)>,
}

impl<const W: usize> Origin<'_, W> {
    fn history(&self) -> &History {
        &self.histories[0]
    }
}

impl<'a, const W: usize> FailureSearch<'a, W> {
    /// Explores the groups of services in turn, and sorts the findings by service. Each group uses all threads.
    pub(super) fn explore_non_initial(
        &self,
        starts: &[(Explorer<'_, W>, QuiescentStates<W>)],
        losses: Vec<GroupLosses<'_, W>>,
        max_lost: MaxLost,
        cuts: &[GroupCuts],
        notes: &mut Vec<Diagnostic>,
    ) -> Result<NonInitialFindings, RunError> {
        let mut findings = NonInitialFindings::default();
        for (((explorer, initial), mut losses), cuts) in starts.iter().zip(losses).zip(cuts) {
            let returned = std::mem::take(&mut losses.returned);
            let part = GroupSearch {
                search: self,
                explorer,
                initial,
                baseline: &losses,
                max_lost,
                cuts: &cuts.cuts,
                naming: Naming::new(&cuts.cuts, explorer.model(), self.scenario, initial.after),
            };
            let initial_work = (losses.work + cuts.work) as f64;
            // The budget, like `spent`, counts words of state handled, while `work` counts transitions.
            let budget_per_transition = explorer.spent() / explorer.work().max(1);
            let min_work =
                MIN_WORK.min(self.budget / BUDGET_DIVISOR / budget_per_transition.max(1));
            let share = |share: f64| ((initial_work * share) as u64).max(min_work);
            part.explore(
                returned,
                share(SHARE_OF_LOSSES),
                share(SHARE_OF_CUTS),
                &mut findings,
                notes,
            )?;
        }
        let position = |name: &str| {
            let mut services = self.scenario.services.iter();
            services.position(|service| service.name == name)
        };
        findings.losses.order_by_key(|row| position(&row.service));
        findings
            .cuts
            .order_by_key(|entry| position(&entry.cut.service));
        Ok(findings)
    }
}

/// One group of services, with the results from its initial state.
struct GroupSearch<'p, 'a, 'm, const W: usize> {
    search: &'p FailureSearch<'a, W>,
    explorer: &'p Explorer<'m, W>,
    initial: &'p QuiescentStates<W>,
    baseline: &'p GroupLosses<'m, W>,
    /// The largest losses that were tried in the initial state.
    max_lost: MaxLost,
    cuts: &'p Cuts,
    naming: Naming<'p>,
}

impl<'m, const W: usize> GroupSearch<'_, '_, 'm, W> {
    /// Takes the three steps of the module header. The kills and the search for cuts each get half of the work
    /// `for_cuts`.
    fn explore(
        &self,
        returned: Vec<Returned<'m, W>>,
        for_losses: u64,
        for_cuts: u64,
        findings: &mut NonInitialFindings,
        notes: &mut Vec<Diagnostic>,
    ) -> Result<(), RunError> {
        // The main search keeps no such states of a large cluster, because of their memory.
        if returned.is_empty() {
            let nodes = self.search.scenario.machines();
            let note = Diagnostic::note("histories-not-tried").value("nodes", nodes);
            notes.push(note.services(self.services()));
        }
        let returned = self.returned(returned)?;
        let (all_killed, killed) = self.killed(for_cuts / 2)?;
        for origin in returned.iter().filter(|origin| !origin.differs.is_empty()) {
            findings.states.push(ReturnedState {
                after: origin
                    .histories
                    .iter()
                    .filter_map(|history| self.loss_and_return(history))
                    .collect(),
                differs: origin.differs.clone(),
            });
        }
        // The work may not cover all origins, so those with visible differences come first.
        let (seen, hidden): (Vec<_>, Vec<_>) = returned
            .iter()
            .partition(|origin| !origin.differs.is_empty());
        let returned: Vec<&Origin<'m, W>> = seen.iter().chain(&hidden).copied().collect();
        // Losses are compared only after a return, when all is up again. A killed process is itself a fault, so those
        // states belong to the search for cut sequences.
        let all_losses = self.find_worse_losses(&returned, for_losses, findings)?;
        let origins: Vec<&Origin<'m, W>> = seen.into_iter().chain(&killed).chain(hidden).collect();
        let all_cuts = self.find_new_cuts(&origins, for_cuts / 2, findings)?;
        if !(all_losses && all_killed && all_cuts) {
            notes.push(Diagnostic::note("histories-incomplete").services(self.services()));
        }
        Ok(())
    }

    fn model(&self) -> &'m Model<W> {
        self.explorer.model()
    }

    fn node(&self, node: Node) -> &str {
        &self.search.scenario.nodes[node.index()].name
    }

    /// The names of the physical machines, which come first among the nodes.
    fn nodes(&self) -> Vec<&str> {
        let scenario = self.search.scenario;
        let nodes = scenario.nodes[..scenario.machines()].iter();
        nodes.map(|node| node.name.as_str()).collect()
    }

    fn services(&self) -> Vec<&str> {
        let services = self.baseline.services.iter();
        services
            .map(|service| self.search.scenario.services[*service].name.as_str())
            .collect()
    }

    fn loss_and_return(&self, history: &History) -> Option<Return> {
        match history {
            History::Returned(how, node) => Some(Return {
                lost: self.node(*node).to_owned(),
                how: how.words(),
            }),
            History::Killed(..) => None,
        }
    }

    /// The distinct states among `returned`, without those that equal the initial state before or
    /// after the scenario's operators act.
    fn returned(&self, returned: Vec<Returned<'m, W>>) -> Result<Vec<Origin<'m, W>>, RunError> {
        let initial = self.initial;
        let visible = self.visible();
        let mut origins: Vec<Origin<'m, W>> = Vec::new();
        for returned in returned {
            let states = &returned.rests;
            if states.are_among(initial) {
                continue;
            }
            let differs = if states.look_like(initial, &visible) {
                Vec::new()
            } else {
                self.differences(states)
            };
            let history = History::Returned(returned.how, returned.node);
            // Visibly different states are merged if they look alike. The others all look like the initial state,
            // so they are merged only if their internal variables agree too.
            let same = |origin: &&mut Origin<'m, W>| {
                if differs.is_empty() {
                    states.are_among(&origin.rests)
                } else {
                    states.look_like(&origin.rests, &visible)
                }
            };
            if let Some(origin) = origins.iter_mut().find(same) {
                origin.histories.push(history);
                continue;
            }
            let (how, node) = (returned.how, self.node(returned.node));
            origins.push(Origin {
                histories: vec![history],
                steps: vec![
                    FaultStep::loss(how, &[node], &self.nodes(), returned.after),
                    FaultStep::back(how, &[node], states.after),
                ],
                rests: returned.rests,
                explorer: returned.explorer,
                differs,
            });
        }
        if self.search.scenario.operators.is_empty() {
            return Ok(origins);
        }
        // A difference that the scenario's operators undo does not last, so it is dropped.
        // So is one whose search ends by the budget or by the user (None), since it is not known to last.
        let stays = |origin: &Origin<'m, W>| {
            let explorer = &mut origin.explorer.clone();
            let is_initial = |states: &QuiescentStates<W>| states.look_like(initial, &visible);
            let states =
                unless_stopped(after_repairs(explorer, initial, &origin.rests, is_initial))?;
            Ok::<_, RunError>(states.is_some_and(|states| !is_initial(&states)))
        };
        let mut stays = parallel::try_map(&origins, stays)?.into_iter();
        origins.retain(|_| stays.next() == Some(true));
        Ok(origins)
    }

    fn visible(&self) -> Vec<SetId> {
        let signals = self.model().registry().signals();
        signals.map(|(_, id)| id).collect()
    }

    /// The signals of the most probable of these states that differ from every initial state.
    fn differences(&self, states: &QuiescentStates<W>) -> Vec<(String, Vec<String>)> {
        let likeliest = states
            .list
            .iter()
            .max_by(|a, b| a.probability.total_cmp(&b.probability));
        let Some(rest) = likeliest else {
            return Vec::new();
        };
        let state = &rest.situation.state;
        let is_new = |id| {
            let mut initial = self.initial.list.iter();
            initial.all(|other| other.situation.state.set(id) != state.set(id))
        };
        let signals = self.model().registry().signals();
        signals
            .filter(|(_, id)| is_new(*id))
            .map(|(name, id)| {
                let members = state.set(id).iter();
                let members = members.map(|node| self.node(node).to_owned());
                (name.to_owned(), members.collect())
            })
            .take(MAX_DIFFERENCES)
            .collect()
    }

    /// The states after the kill of one process without a failure rate, unless it simply restarts.
    /// The flag tells whether all such processes were tried.
    fn killed(&self, work: u64) -> Result<(bool, Vec<Origin<'m, W>>), RunError> {
        let (explorer, initial) = (self.explorer, self.initial);
        let visible = self.visible();
        // A kill counts as a fault of a cut sequence, and the user has asked for none.
        if self.search.query.order == 0 {
            return Ok((true, Vec::new()));
        }
        let kill = |(process, node): &(&str, Node)| {
            let mut explorer = explorer.clone();
            // An event can end in many quiescent states, and the next fault is tried from each. So a search for
            // sequences keeps only a few.
            explorer.keep_rests(super::KEPT_STATES);
            let kill = ProcessCommand::Kill(KillTarget::All);
            let nodes = NodeSet::single(*node);
            let order = Act::Order(Command::Process(kill, (*process).to_owned(), nodes));
            let Some(states) = unless_stopped(explorer.after(initial, &[order]))? else {
                return Ok(None);
            };
            let differs = !states.look_like(initial, &visible);
            Ok(differs.then(|| Origin {
                histories: vec![History::Killed((*process).to_owned(), *node)],
                steps: vec![FaultStep::kill(process, &[self.node(*node)], states.after)],
                differs: self.differences(&states),
                rests: states,
                explorer,
            }))
        };
        let unrated = self.unrated();
        let within_budget = ((work as f64 / self.cost_of_event()) as usize).min(unrated.len());
        let origins = parallel::try_map::<_, _, RunError>(&unrated[..within_budget], kill)?;
        let all = within_budget == unrated.len();
        Ok((all, origins.into_iter().flatten().collect()))
    }

    /// The processes without a failure rate that something depends on, each with every node that runs it. The first
    /// node of each process comes first, so that a small budget still covers all processes.
    fn unrated(&self) -> Vec<(&str, Node)> {
        let model = self.model();
        let mut read_signals = Vec::new();
        for service in &self.baseline.services {
            model.services()[*service].signals(&mut read_signals);
        }
        // A process has three signals. It matters if a service or another part of the model reads any of them.
        let is_read = |name: &str| {
            ["", ".present", ".active"].iter().any(|what| {
                let signal = format!("proc.{name}{what}");
                let id = model.registry().signal_named(&signal);
                id.is_some_and(|id| read_signals.contains(&id) || model.readers(id.0 as usize) != 0)
            })
        };
        let processes = self.search.scenario.declared_processes().iter();
        let mut unrated: Vec<(usize, &str, Node)> = processes
            .filter(|process| !process.failure.mean().is_finite() && is_read(&process.name))
            .flat_map(|process| {
                let nodes = process.nodes.iter().enumerate();
                nodes.map(|(position, node)| (position, process.name.as_str(), Node(*node as u16)))
            })
            .collect();
        unrated.order_by_key(|(position, ..)| *position);
        let unrated = unrated.into_iter();
        unrated.map(|(_, process, node)| (process, node)).collect()
    }

    /// Finds the losses that are worse in these states than in the initial one. Returns whether
    /// every state was tried.
    fn find_worse_losses(
        &self,
        origins: &[&Origin<'m, W>],
        work: u64,
        findings: &mut NonInitialFindings,
    ) -> Result<bool, RunError> {
        // Single losses in as many states as possible come first. Larger losses get the work that is left.
        let within_budget = ((work as f64 / self.cost_of_losses(1)) as usize).min(origins.len());
        let fits = |lost: &usize| self.cost_of_losses(*lost) * within_budget as f64 <= work as f64;
        let affordable = (1..=self.max_lost.at_once).rfind(fits).unwrap_or(1);
        let sets = losses::all_sets::<W>(self.search.scenario.machines(), affordable);
        let initial = self.baseline.by_set();
        let lose =
            |origin: &&Origin<'m, W>| self.worse_losses_in(origin, &sets, affordable, &initial);
        let rows: Vec<Vec<AfterReturn>> =
            parallel::try_map::<_, _, RunError>(&origins[..within_budget], lose)?;
        findings.losses.extend(rows.into_iter().flatten());
        Ok(within_budget == origins.len())
    }

    /// The estimated work of all losses of up to `lost` nodes in one state.
    fn cost_of_losses(&self, lost: usize) -> f64 {
        let nodes = self.search.scenario.machines();
        let orders = losses::orders(nodes, lost.min(self.max_lost.in_sequence));
        // Nodes are lost in sequence in two ways: by power losses (`InSequence`), and by clean shutdowns. For one node,
        // the first is the same as a power loss `AtOnce`, and is not simulated again.
        let sequential_kinds = if lost == 1 { 1 } else { SEQUENTIAL_KINDS };
        let events = SIMULTANEOUS_KINDS * losses::sets(nodes, lost) + sequential_kinds * orders;
        events as f64 * self.cost_of_event()
    }

    /// Tries each kind of loss of up to `affordable` nodes in one state, and returns those that end worse than
    /// in the `initial` one. Simultaneous kinds lose the `sets`. Sequential kinds list their own orders.
    fn worse_losses_in(
        &self,
        origin: &Origin<'m, W>,
        sets: &[NodeSet<W>],
        affordable: usize,
        initial: &losses::BySet<'_, W>,
    ) -> Result<Vec<AfterReturn>, RunError> {
        let nodes = self.search.scenario.machines();
        let mut rows = Vec::new();
        let mut outcomes = Vec::new();
        for how in LossOrder::ALL {
            // The simultaneous kinds other than `AtOnce` are partitions, which need nodes on both sides.
            let is_possible = |set: &&NodeSet<W>| how == LossOrder::AtOnce || set.len() < nodes;
            let sets: Vec<NodeSet<W>> = sets.iter().filter(is_possible).copied().collect();
            let explorer = &mut origin.explorer.clone();
            let limit = affordable.min(if how.in_order() {
                self.max_lost.in_sequence
            } else {
                self.max_lost.at_once
            });
            // One node that is lost in sequence is lost at once. `AtOnce` comes just before `InSequence` in
            // `ALL`, so its outcomes are still at hand.
            let repeats_at_once = how == LossOrder::InSequence && limit <= 1;
            if !repeats_at_once {
                let left = survive::without(explorer, &origin.rests, how, &sets, limit);
                outcomes = unless_stopped(left)?.unwrap_or_default();
            }
            rows.extend(self.rows(origin, how, &outcomes, initial));
        }
        Ok(rows)
    }

    /// The mean work per event in the initial state, where each loss is followed by a return.
    fn cost_of_event(&self) -> f64 {
        let losses = self.baseline.losses.iter();
        let losses: usize = losses.map(|(_, losses)| losses.len()).sum();
        self.baseline.work as f64 / (2 * losses.max(1)) as f64
    }

    /// The sets whose loss is worse than in the initial state, each in its worst order. `left` says what each loss
    /// has left of the services.
    fn rows(
        &self,
        origin: &Origin<'m, W>,
        how: LossOrder,
        left: &[Left],
        initial: &losses::BySet<'_, W>,
    ) -> Vec<AfterReturn> {
        let Some(after) = self.loss_and_return(origin.history()) else {
            return Vec::new();
        };
        let set = |left: &Left| -> NodeSet<W> { left.order.iter().copied().collect() };
        let mut rows = Vec::new();
        for lost in distinct(left.iter().map(set)) {
            let Some(initial) = initial.get(&(how, lost)) else {
                continue;
            };
            for (position, service) in self.services().into_iter().enumerate() {
                let of_set = left.iter().filter(|left| set(left) == lost);
                let worst = of_set
                    .map(|left| (left, End::of(&left.outcomes, position, service)))
                    .reduce(|best, next| {
                        if next.1.is_worse_than(&best.1) {
                            next
                        } else {
                            best
                        }
                    });
                let Some((left, end)) = worst else {
                    continue;
                };
                let before = losses::worst_of(initial.iter().map(|loss| &loss.left), position);
                // A service that was already down in this state is not stopped by the loss.
                if end.worst <= before || !works(&origin.rests, position) {
                    continue;
                }
                rows.push(AfterReturn {
                    after: after.clone(),
                    lost: lost.iter().map(|node| self.node(node).to_owned()).collect(),
                    how: how.words(),
                    service: service.to_owned(),
                    ends: end.worst,
                    probability: end.probability,
                    script: self.script(origin, how, left, end),
                });
            }
        }
        rows
    }

    /// A fault script for `replay`: the history of the origin, and then the loss.
    fn script(&self, origin: &Origin<'m, W>, how: LossOrder, left: &Left, end: End<'_>) -> String {
        let names: Vec<&str> = left.order.iter().map(|node| self.node(*node)).collect();
        let mut steps = origin.steps.clone();
        // `after` has the settling time of each step: one for a simultaneous loss, or one for each node of a
        // sequence.
        let at_a_time = names.len() / left.after.len();
        for (lost, after) in names.chunks(at_a_time).zip(&left.after) {
            steps.push(FaultStep::loss(how, lost, &self.nodes(), *after));
        }
        let name = format!("{} after one loss and return", end.service);
        let title = format!("What {} no longer survives", self.search.scenario.name);
        let timeline = sequences::timeline(&steps, end);
        sequences::script((&title, &name), self.initial.after, &steps, &timeline)
    }

    /// Finds the cut sequences that exist only in these states. Returns whether all sequences up to
    /// the length of [`Self::longest`] were tried.
    fn find_new_cuts(
        &self,
        origins: &[&Origin<'m, W>],
        work: u64,
        findings: &mut NonInitialFindings,
    ) -> Result<bool, RunError> {
        let order = self.longest();
        if order == 0 || origins.is_empty() {
            return Ok(true);
        }
        // An origin needs at least the work of trying every fault once.
        let one_fault = self.cost_of_event() * self.cuts.faults.len().max(1) as f64;
        let within_budget = ((work as f64 / one_fault) as usize).clamp(1, origins.len());
        let share = work / within_budget as u64;
        // The kill counts as one of the faults.
        let max_faults = |origin: &Origin<'m, W>| match origin.history() {
            History::Returned(..) => order,
            History::Killed(..) => order - 1,
        };
        let search = |origin: &&Origin<'m, W>| {
            let explorer = &mut origin.explorer.clone();
            explorer.keep_rests(super::KEPT_STATES);
            let (faults, reported) = (&self.cuts.faults, self.reported(origin.history()));
            let order = max_faults(origin);
            unless_stopped(cuts::search_further(
                explorer,
                &origin.rests,
                faults,
                &reported,
                order,
                share,
            ))
        };
        let results: Vec<Option<Cuts>> =
            parallel::try_map::<_, _, RunError>(&origins[..within_budget], search)?;
        let mut is_complete = within_budget == origins.len();
        for (index, origin) in origins.iter().enumerate() {
            let result = results.get(index).and_then(Option::as_ref);
            is_complete &= result.is_some_and(|result| result.complete_to == max_faults(origin));
            let reported = self.reported(origin.history());
            for (position, service) in self.services().into_iter().enumerate() {
                let sequences = result.map_or(&[][..], |result| &result.sequences[position]);
                let at_once = self.cut_of_kill_alone(origin, position, &reported[position]);
                let cuts = at_once.iter().chain(sequences);
                findings
                    .cuts
                    .extend(cuts.map(|sequence| self.named(origin, sequence, service)));
            }
        }
        Ok(is_complete)
    }

    /// The most faults in a sequence that is worth reporting. One that is longer than the shortest cut of the
    /// initial state shows no new weakness; the service with the longest such cut decides. Beyond the length to
    /// which the initial search was complete, a sequence cannot be known to be new.
    fn longest(&self) -> usize {
        let shortest = |cuts: &Vec<Sequence>| {
            let orders = cuts.iter().map(|cut| cut.stages.iter().map(Vec::len).sum());
            orders.min().unwrap_or(usize::MAX)
        };
        let needed = self.cuts.sequences.iter().map(shortest).max();
        needed.unwrap_or(0).min(self.cuts.complete_to)
    }

    /// For each service, the sequences that need not be reported again: those of the initial state
    /// and, after a kill, those that follow the loss of the whole node.
    fn reported(&self, history: &History) -> Vec<Vec<Vec<Stage>>> {
        let loss = match history {
            History::Returned(..) => None,
            History::Killed(_, node) => self.naming.loss_of(self.node(*node)),
        };
        let reported = |cuts: &Vec<Sequence>| {
            let stages = || cuts.iter().map(|cut| &cut.stages);
            let after_loss = |stages: &Vec<Stage>| {
                let (first, others) = stages.split_first()?;
                loss.is_some_and(|loss| *first == [loss])
                    .then(|| others.to_vec())
            };
            let after_loss = stages().filter_map(after_loss);
            stages().cloned().chain(after_loss).collect()
        };
        self.cuts.sequences.iter().map(reported).collect()
    }

    /// The empty sequence, if the kill alone stops the service and the loss of its node does not.
    fn cut_of_kill_alone(
        &self,
        origin: &Origin<'m, W>,
        position: usize,
        reported: &[Vec<Stage>],
    ) -> Option<Sequence> {
        let initial = self.initial;
        let is_killed = matches!(origin.history(), History::Killed(..));
        let is_new = is_killed && works(initial, position) && !reported.iter().any(Vec::is_empty);
        let (worst, probability) = down_probability(&origin.rests, position);
        (is_new && probability > 0.0).then(|| Sequence {
            stages: Vec::new(),
            after: Vec::new(),
            worst,
            probability,
        })
    }

    /// A sequence in words and as a script, with its history. A kill becomes its first fault.
    fn named(&self, origin: &Origin<'m, W>, sequence: &Sequence, service: &str) -> FurtherCut {
        let mut cut = self.naming.named(sequence, service, &origin.steps);
        let mut killed = None;
        if let History::Killed(process, node) = origin.history() {
            let label = format!("{process} on {}", self.node(*node));
            cut.stages.insert(0, vec![label.clone()]);
            cut.kinds.insert(0, vec![process.clone()]);
            cut.order += 1;
            killed = Some(label);
        }
        FurtherCut {
            after: self.loss_and_return(origin.history()),
            killed,
            cut,
        }
    }
}
