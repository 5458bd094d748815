//! Runs the engine `explore`: for each service the losses that its part of the model
//! can suffer, in parallel, merged in a fixed order.

mod dead_ends;
mod further;
mod losses;
pub mod outcome;
mod sequences;
mod windows;

use crate::automaton::{Node, NodeSet};
use crate::engine::explore::cuts;
use crate::engine::explore::survive::LossOrder;
use crate::engine::explore::{ExploreError, Explorer, Limits, Rests};
use crate::model::{Model, build};
use crate::runner::parallel;
use crate::runner::{RunError, Watcher};
use crate::scenario::{Files, Scenario};
use crate::sort::OrderBy;
pub use dead_ends::{DeadEnd, dead_ends};
use losses::{Done, GroupLosses, Task};
pub use outcome::{
    AfterReturn, CutSequence, Exploration, FurtherCut, Possible, Return, ReturnedState, Survival,
    Window,
};
use std::sync::atomic::{AtomicU64, Ordering};

/// Lost nodes at most, unless more are asked for.
const USUAL_LOST: usize = 3;

/// Faults in a cut sequence at most, unless more are asked for.
pub const USUAL_ORDER: usize = 3;
/// Sequences that are tried at most for services with the same parts.
const MAX_TRIES: usize = 2_000;
/// Situations of rest that are kept after each fault of a sequence.
const RESTS_OF_CUTS: usize = 4;

/// What is asked.
#[derive(Clone, Debug)]
pub struct Question {
    /// Sets of up to so many lost nodes; without it 3, or fewer in a large cluster.
    pub lost: Option<usize>,
    /// Cut sequences of up to so many faults; 0 looks for none.
    pub order: usize,
    /// Only these services; empty: all.
    pub services: Vec<String>,
    /// How much is tried.
    pub limits: Limits,
}

impl Default for Question {
    fn default() -> Self {
        Question {
            lost: None,
            order: USUAL_ORDER,
            services: Vec::new(),
            limits: Limits::default(),
        }
    }
}

/// Explores the fresh cluster of a scenario: what is left after every loss, and the faults that
/// stop a service.
pub fn run(
    scenario: &Scenario,
    files: &dyn Files,
    question: &Question,
    watcher: &dyn Watcher,
) -> Result<Exploration, RunError> {
    search(scenario, files, question, watcher, false)
}

/// The same, then also the clusters to which one loss and return leads, processes that are
/// killed although they have no failure rate, and dead ends. Takes less than twice as long.
pub fn run_further(
    scenario: &Scenario,
    files: &dyn Files,
    question: &Question,
    watcher: &dyn Watcher,
) -> Result<Exploration, RunError> {
    search(scenario, files, question, watcher, true)
}

fn search(
    scenario: &Scenario,
    files: &dyn Files,
    question: &Question,
    watcher: &dyn Watcher,
    further: bool,
) -> Result<Exploration, RunError> {
    match build::set_width(scenario) {
        1 => Search::<1>::new(scenario, files, question, watcher)?.run(further),
        _ => Search::<16>::new(scenario, files, question, watcher)?.run(further),
    }
}

/// Faults at most in a sequence that [`cut_sequences`] looks for.
const SHORT_ORDER: usize = 2;

/// The shortest sequences of faults that stop a service, each as its stages.
pub fn cut_sequences(
    scenario: &Scenario,
    files: &dyn Files,
    service: &str,
    seed: u64,
    watcher: &dyn Watcher,
) -> Result<Vec<Vec<Vec<String>>>, RunError> {
    let question = Question {
        lost: Some(1),
        order: SHORT_ORDER,
        services: vec![service.to_owned()],
        limits: Limits {
            seed,
            ..Limits::default()
        },
    };
    let cuts = match build::set_width(scenario) {
        1 => Search::<1>::new(scenario, files, &question, watcher)?.cut_sequences(),
        _ => Search::<16>::new(scenario, files, &question, watcher)?.cut_sequences(),
    }?;
    Ok(cuts.into_iter().map(|cut| cut.stages).collect())
}

/// Cut sequences, and what it cost to find them.
struct CutsOf {
    cuts: cuts::Cuts,
    work: u64,
}

/// Services that depend on the same parts, and the model of those parts.
struct Group<const W: usize> {
    services: Vec<usize>,
    model: Model<W>,
}

/// The services of a scenario, or those that are asked for, by the parts that they need.
fn groups<const W: usize>(
    scenario: &Scenario,
    files: &dyn Files,
    only: &[String],
) -> Result<Vec<Group<W>>, RunError> {
    let whole: Model<W> = build::model(scenario, files).map_err(RunError::Scenario)?;
    let asked = |index: &usize| only.is_empty() || only.contains(&scenario.services[*index].name);
    let mut parts: Vec<(u128, Vec<usize>)> = Vec::new();
    for service in (0..scenario.services.len()).filter(asked) {
        let needed = whole.needed_by(service);
        match parts.iter_mut().find(|(known, _)| *known == needed) {
            Some((_, services)) => services.push(service),
            None => parts.push((needed, vec![service])),
        }
    }
    parts
        .into_iter()
        .map(|(needed, services)| {
            let model = build::model(scenario, files).map_err(RunError::Scenario)?;
            Ok(Group {
                services,
                model: model.restricted_to(needed),
            })
        })
        .collect()
}

struct Search<'a, const W: usize> {
    scenario: &'a Scenario,
    question: &'a Question,
    watcher: &'a dyn Watcher,
    groups: Vec<Group<W>>,
    /// Lost nodes at most: in sets, and in orders.
    most: (usize, usize),
    notes: Vec<String>,
}

impl<'a, const W: usize> Search<'a, W> {
    fn new(
        scenario: &'a Scenario,
        files: &'a dyn Files,
        question: &'a Question,
        watcher: &'a dyn Watcher,
    ) -> Result<Self, RunError> {
        let groups = groups(scenario, files, &question.services)?;
        if groups.is_empty() {
            return Err(RunError::Explore(format!(
                "`{}` has no service: there is nothing that could fail; add one, e.g. \
                 [service.web] up = \"any(node.up)\"",
                scenario.name
            )));
        }
        let mut notes = Vec::new();
        let most = most(scenario.nodes.len(), question.lost, &mut notes)?;
        Ok(Search {
            scenario,
            question,
            watcher,
            groups,
            most,
            notes,
        })
    }

    /// The fresh cluster, for each group.
    fn starts(&self) -> Result<Vec<(Explorer<'_, W>, Rests<W>)>, RunError> {
        parallel::try_map(&self.groups, |group| {
            let mut explorer = Explorer::new(&group.model, &group.services, self.question.limits);
            explorer.heed(self.watcher.stop());
            let rests = explorer.start().map_err(refused)?;
            Ok::<_, RunError>((explorer, rests))
        })
    }

    fn cut_sequences(&self) -> Result<Vec<CutSequence>, RunError> {
        let starts = self.starts()?;
        Ok(self
            .name_cuts(&starts, &self.cuts(&starts)?, &mut Vec::new())
            .1)
    }

    fn run(&self, further: bool) -> Result<Exploration, RunError> {
        let mut notes = self.notes.clone();
        let starts = self.starts()?;
        let (found, cuts) = parallel::join(|| self.losses(&starts), || self.cuts(&starts));
        let (found, cuts) = (found?, cuts?);
        let (distance, minimal_cut_sequences) = self.name_cuts(&starts, &cuts, &mut notes);
        let names = |node: Node| self.scenario.nodes[node.index()].name.clone();
        let services: Vec<String> = (self.scenario.services.iter())
            .map(|service| service.name.clone())
            .collect();
        let sets = losses::all_sets::<W>(self.scenario.nodes.len(), self.most.0);
        let survivability = losses::rows(&found, &sets, &names, &services);
        let mut windows = Vec::new();
        for Group { services, model } in &self.groups {
            let (seed, stop) = (self.question.limits.seed, self.watcher.stop());
            let part = (model, &services[..]);
            windows.extend(windows::windows(
                part,
                self.scenario,
                &survivability,
                seed,
                stop,
            )?);
        }
        let mut more = further::Further::default();
        let mut dead_ends = Vec::new();
        if further {
            dead_ends = dead_ends::of_groups(&self.groups, self.scenario, self.watcher)?;
            more = self.further(&starts, found, &cuts, &mut notes)?;
        }
        let interrupted = self.watcher.stop().load(Ordering::Relaxed);
        if interrupted && survivability.is_empty() && minimal_cut_sequences.is_empty() {
            return Err(RunError::Interrupted);
        }
        let start = self.start(&starts);
        note_draws(&survivability, self.question.limits.draws, &mut notes);
        Ok(Exploration {
            schema: crate::runner::outcome::SCHEMA,
            version: env!("CARGO_PKG_VERSION"),
            scenario: self.scenario.name.clone(),
            nodes: self.scenario.nodes.iter().map(|n| n.name.clone()).collect(),
            engine: "explore",
            seed: self.question.limits.seed,
            lost: self.most.0,
            start,
            survivability,
            windows,
            distance,
            minimal_cut_sequences,
            dead_ends,
            returned_states: more.states,
            after_return: more.losses,
            further_cut_sequences: more.cuts,
            interrupted,
            notes,
        })
    }

    /// What every service is before anything is lost, in the order of the scenario.
    fn start(
        &self,
        starts: &[(Explorer<'_, W>, Rests<W>)],
    ) -> Vec<(String, crate::model::measure::Condition)> {
        let mut all = Vec::new();
        for (explorer, rests) in starts {
            for (place, service) in explorer.services().iter().enumerate() {
                let worst = losses::worst_of(std::iter::once(&rests.outcomes), place);
                all.push((*service, worst));
            }
        }
        all.order_by_key(|(service, _)| *service);
        all.into_iter()
            .map(|(service, worst)| (self.scenario.services[service].name.clone(), worst))
            .collect()
    }

    fn cuts(&self, starts: &[(Explorer<'_, W>, Rests<W>)]) -> Result<Vec<CutsOf>, RunError> {
        parallel::try_map(starts, |(explorer, rests)| {
            let mut explorer = explorer.clone();
            explorer.keep_rests(RESTS_OF_CUTS);
            let (order, stop) = (self.question.order, self.watcher.stop());
            let begin = explorer.work();
            let cuts = cuts::search(&mut explorer, rests, order, MAX_TRIES, stop);
            let mut cuts = unless_stopped(cuts)?.unwrap_or_default();
            if cuts.sequences.is_empty() {
                cuts.sequences = vec![Vec::new(); explorer.services().len()];
            }
            Ok(CutsOf {
                cuts,
                work: explorer.work() - begin,
            })
        })
    }

    /// Distance and cut sequences of each service, in the order of the scenario; says
    /// where the search was cut off.
    fn name_cuts(
        &self,
        starts: &[(Explorer<'_, W>, Rests<W>)],
        found: &[CutsOf],
        notes: &mut Vec<String>,
    ) -> (Vec<(String, Option<usize>)>, Vec<CutSequence>) {
        let mut all = Vec::new();
        for ((explorer, rests), CutsOf { cuts, .. }) in starts.iter().zip(found) {
            let mut names = Vec::new();
            for (place, service) in explorer.services().iter().enumerate() {
                let name = &self.scenario.services[*service].name;
                names.push(name.as_str());
                let (model, begin) = (explorer.model(), rests.after);
                let found = &cuts.sequences[place];
                let named = sequences::Naming::new(cuts, model, self.scenario, begin);
                let named = named.all(found, name);
                all.push((*service, named));
            }
            if cuts.complete_to < self.question.order {
                notes.push(format!(
                    "{}: {} sequences of {} faults were tried; all of up to {} faults",
                    names.join(", "),
                    cuts.tries,
                    cuts.faults.len(),
                    cuts.complete_to
                ));
            }
        }
        all.order_by_key(|(service, _)| *service);
        let distance = all
            .iter()
            .map(|(service, cuts)| {
                let name = self.scenario.services[*service].name.clone();
                (name, cuts.iter().map(|cut| cut.order).min())
            })
            .collect();
        (
            distance,
            all.into_iter().flat_map(|(_, cuts)| cuts).collect(),
        )
    }

    fn tasks(&self) -> Vec<Task<W>> {
        let nodes = self.scenario.nodes.len();
        let mut tasks = Vec::new();
        for how in LossOrder::ALL {
            if how.in_order() {
                tasks.extend((0..nodes).map(|n| Task::InOrder(how, Node(n as u16), self.most.1)));
            } else {
                // Cutting off everybody cuts off nobody.
                let apart = |set: &NodeSet<W>| how == LossOrder::AtOnce || set.len() < nodes;
                let sets = losses::all_sets(nodes, self.most.0)
                    .into_iter()
                    .filter(apart);
                tasks.extend(sets.map(|set| Task::Together(how, set)));
            }
        }
        tasks
    }

    fn losses<'m>(
        &self,
        starts: &[(Explorer<'m, W>, Rests<W>)],
    ) -> Result<Vec<GroupLosses<'m, W>>, RunError> {
        let tasks = self.tasks();
        let all = (starts.len() * tasks.len()) as u64;
        let done = AtomicU64::new(0);
        let lose = |(explorer, rests): &(Explorer<'m, W>, Rests<W>), task: &Task<W>| {
            let lost = unless_stopped(task.run(&mut explorer.clone(), rests))?;
            let done = done.fetch_add(1, Ordering::Relaxed) + 1;
            self.watcher.progress(done, all);
            Ok(lost)
        };
        parallel::try_map(starts, |start| {
            let done: Vec<Option<Done<'m, W>>> =
                parallel::try_map::<_, _, RunError>(&tasks, |task| lose(start, task))?;
            let mut found = GroupLosses {
                services: start.0.services().to_vec(),
                losses: Vec::new(),
                returned: Vec::new(),
                work: 0,
            };
            for done in done.into_iter().flatten() {
                found.losses.push((done.how, done.losses));
                found.returned.extend(done.returned);
                found.work += done.work;
            }
            Ok(found)
        })
    }
}

/// What was found, or nothing where somebody stopped it.
fn unless_stopped<T>(found: Result<T, ExploreError>) -> Result<Option<T>, RunError> {
    match found {
        Ok(found) => Ok(Some(found)),
        Err(ExploreError::Interrupted) => Ok(None),
        Err(error) => Err(refused(error)),
    }
}

fn refused(error: ExploreError) -> RunError {
    match error {
        ExploreError::Interrupted => RunError::Interrupted,
        other => RunError::Explore(other.to_string()),
    }
}

/// Lost nodes at most, in sets and in orders.
fn most(
    nodes: usize,
    asked: Option<usize>,
    notes: &mut Vec<String>,
) -> Result<(usize, usize), RunError> {
    let wanted = asked.unwrap_or(USUAL_LOST).min(nodes);
    let fits = |limit: usize, count: fn(usize, usize) -> usize| {
        (1..=wanted)
            .rfind(|k| count(nodes, *k) <= limit)
            .unwrap_or(1)
    };
    let sets = fits(losses::MAX_SETS, losses::sets);
    if asked.is_some() && sets < wanted {
        return Err(RunError::Explore(format!(
            "there are {} sets of up to {wanted} of {nodes} nodes; at most {} are tried.\n  \
             help: ask for --lost {sets}",
            losses::sets(nodes, wanted),
            losses::MAX_SETS,
        )));
    }
    let orders = fits(losses::MAX_ORDERS, losses::orders).min(sets);
    if sets < wanted {
        notes.push(format!(
            "sets of {wanted} of {nodes} nodes are too many ({}); sets of up to {sets} were tried",
            losses::sets(nodes, wanted)
        ));
    }
    if orders < sets {
        notes.push(format!(
            "orders of {sets} of {nodes} nodes are too many ({}); one after the other, up to \
             {orders} were tried",
            losses::orders(nodes, sets)
        ));
    }
    Ok((sets, orders))
}

fn note_draws(rows: &[Survival], draws: usize, notes: &mut Vec<String>) {
    let drawn = rows.iter().filter(|row| !row.exhaustive).count();
    if drawn > 0 {
        notes.push(format!(
            "in {drawn} of {} losses the phases of heartbeats and checks have too many \
             combinations; up to {draws} were drawn for each instead of all",
            rows.len()
        ));
    }
}
