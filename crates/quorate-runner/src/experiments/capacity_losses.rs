//! Simulates losses of nodes for capacity planning, and finds which nodes take the work after the failover.
//!
//! A *demand* is the stream of requests of one service, and passes through one or more tiers of nodes. Each loss is
//! simulated until the cluster is quiescent: its software has finished reacting, and nothing is repaired. Where
//! there are many sets of nodes to lose, only one of each class of symmetric sets is tried.

use super::choices::{self, binomial};
use super::loss_scope;
use crate::execution::{RunError, parallel};
use crate::experiments::error::as_run_error;
use quorate_core::automaton::{Alike, Node, NodeSet, State};
use quorate_core::scenario::question::Lost;
use quorate_core::scenario::{Files, Group, Scenario};
use quorate_core::sort::Sort;
use quorate_engine::engine::budget;
use quorate_engine::engine::loss::{self, Loss};
use quorate_engine::engine::solve::stop::check_cancelled;
use quorate_model::model::measure::Reading;
use quorate_model::model::{Model, build, with_width};
use quorate_model::world::load::Load;
use quorate_model::world::workload::Workload;
use std::sync::atomic::AtomicBool;

/// Up to this many sets of lost nodes are all tried, whatever their symmetry.
const MAX_EXHAUSTIVE: f64 = 12.0;
/// With more distinct sets, a sample is tried. Enough for any 2 of 20 nodes, or 3 of 11.
const MAX_SETS: usize = 200;

/// The quiescent cluster after one loss.
pub struct Case {
    /// The indices of the lost nodes.
    pub lost: Vec<usize>,
    /// For each pool of nodes to which the workload sends work, the nodes that are in it now. A tier's `on` is an
    /// index into this list.
    pub members: Vec<Vec<usize>>,
    /// The state of each demand's service.
    pub readings: Vec<Reading>,
    /// The demands whose service is down, or has no node in some tier.
    pub down: Vec<usize>,
}

/// All losses of one kind.
pub struct LossSet {
    pub workload: Workload,
    pub cases: Vec<Case>,
    /// Whether some possible losses were not tried.
    pub is_sampled: bool,
}

/// Simulates losses.
#[derive(Clone, Copy)]
pub struct LossTrial<'a> {
    pub files: &'a dyn Files,
    /// Whether the nodes of a set are lost at once or one after another.
    pub how: Loss,
    pub seed: u64,
    pub stop: &'a AtomicBool,
}

/// The work of a scenario's demands.
pub fn workload(scenario: &Scenario, files: &dyn Files) -> Result<Workload, RunError> {
    with_width!(scenario, W => {
        let model = build::model::<W>(scenario, files)?;
        Ok(load(&model)?.workload().clone())
    })
}

fn load<const W: usize>(model: &Model<W>) -> Result<&Load<W>, RunError> {
    let missing = || RunError::Effort("no service has a demand".to_owned());
    model.load().ok_or_else(missing)
}

impl LossTrial<'_> {
    /// Loses nodes that carry load, a zone or a region.
    pub fn losses(&self, scenario: &Scenario, lost: Lost) -> Result<LossSet, RunError> {
        with_width!(scenario, W => self.simulator::<W>(scenario)?.losses(lost, LosableNodes::Serving))
    }

    /// Loses `count` nodes, whether or not they carry load.
    pub fn losses_of_any(&self, scenario: &Scenario, count: usize) -> Result<LossSet, RunError> {
        with_width!(scenario, W => self.simulator::<W>(scenario)?.losses(Lost::Nodes(count), LosableNodes::All))
    }

    /// An estimate of the most nodes of a group that can be lost without a service going down.
    pub fn tolerance(&self, scenario: &Scenario, group: usize) -> Result<usize, RunError> {
        with_width!(scenario, W => self.simulator::<W>(scenario)?.tolerance(group))
    }

    /// Each system in which several nodes accept writes that all must apply, and those nodes.
    pub fn multi_writers(&self, scenario: &Scenario) -> Result<Vec<Group>, RunError> {
        with_width!(scenario, W => self.simulator::<W>(scenario)?.multi_writers())
    }

    fn simulator<'s, const W: usize>(
        &'s self,
        scenario: &'s Scenario,
    ) -> Result<LossSimulator<'s, W>, RunError> {
        Ok(LossSimulator {
            scenario,
            model: build::model(scenario, self.files)?,
            how: self.how,
            seed: self.seed,
            stop: self.stop,
        })
    }
}

/// The machines among which the lost ones are chosen.
#[derive(Clone, Copy, PartialEq)]
enum LosableNodes {
    /// Those that carry load.
    Serving,
    All,
}

struct LossSimulator<'a, const W: usize> {
    scenario: &'a Scenario,
    model: Model<W>,
    how: Loss,
    seed: u64,
    stop: &'a AtomicBool,
}

impl<const W: usize> LossSimulator<'_, W> {
    /// The quiescent state after the loss of these nodes, and the work of simulating it.
    fn state(&self, lost: &[usize]) -> Result<(State<W>, u64), RunError> {
        // The event loop checks for cancellation only after more events than one loss takes.
        check_cancelled(self.stop)?;
        loss::after_with_work(
            &self.model,
            NodeSet::of_indices(lost),
            self.how,
            self.seed,
            self.stop,
        )
        .map_err(as_run_error)
    }

    /// Simulates one loss, and reads the pools and the services from its result. Also returns the work.
    fn case(&self, lost: &[usize]) -> Result<(Case, u64), RunError> {
        let (load, (state, work)) = (load(&self.model)?, self.state(lost)?);
        let mut pools = Vec::new();
        load.places(&state, &mut pools);
        let members = Load::members(&pools);
        let services = self.model.services();
        let demands = load.demands.iter();
        let readings = Vec::from_iter(demands.map(|demand| services[demand.service].read(&state)));
        let is_down = |index: &usize| {
            let stream = &load.workload().streams[*index];
            let lacks_nodes = stream.stages.iter().any(|tier| members[tier.on].is_empty());
            readings[*index].is_down() || (stream.rate_per_s > 0.0 && lacks_nodes)
        };
        let case = Case {
            lost: lost.to_vec(),
            down: (0..readings.len()).filter(is_down).collect(),
            members,
            readings,
        };
        Ok((case, work))
    }

    /// Chooses the sets of nodes for one kind of loss, and simulates as many as the work budget covers.
    fn losses(&self, lost: Lost, losable: LosableNodes) -> Result<LossSet, RunError> {
        let load = load(&self.model)?;
        // Zones and regions are all tried, so they are never a sample.
        let whole = |sets: Vec<Group>| (sets.into_iter().map(|set| set.members).collect(), false);
        let (sets, is_sample): (Vec<Vec<usize>>, bool) = match lost {
            Lost::Nodes(count) if losable == LosableNodes::Serving => {
                self.sets(loss_scope::machines_with_load(self.scenario, load), count)?
            }
            Lost::Nodes(count) => self.sets(self.model.registry().machines(), count)?,
            Lost::Zone => whole(self.scenario.zones()),
            // A region is the only other kind.
            _ => whole(self.scenario.regions()),
        };
        let budget = budget::of_model(&self.model);
        let cases = parallel::try_within(budget, sets.len(), &|index| self.case(&sets[index]))?;
        Ok(LossSet {
            workload: load.workload().clone(),
            is_sampled: is_sample || cases.len() < sets.len(),
            cases,
        })
    }

    /// The sets of `count` nodes that differ in effect, and whether they are only a sample.
    fn sets(&self, among: NodeSet<W>, count: usize) -> Result<(Vec<Vec<usize>>, bool), RunError> {
        let nodes: Vec<usize> = among.iter().map(Node::index).collect();
        let count = count.min(nodes.len());
        let evenly = || {
            let choices = choices::of(nodes.len(), count, MAX_SETS).into_iter();
            choices.map(|choice| Vec::from_iter(choice.into_iter().map(|index| nodes[index])))
        };
        if binomial(nodes.len(), count) <= MAX_EXHAUSTIVE {
            return Ok((evenly().collect(), false));
        }
        let classes = self.classes(among)?;
        // A sample must not miss the worst loss. That mostly lies within one group, and hits the nodes with a role
        // of their own, which form the smallest classes. So each group contributes that set first.
        let mut by_role = classes.clone();
        by_role.order_by_key(Vec::len);
        let mut sets = Vec::new();
        for group in &self.scenario.groups {
            let mut order = by_role.concat();
            order.order_by_key(|node| !group.members.contains(node));
            sets.push(order[..count].to_vec());
        }
        // Nodes of a class are interchangeable, so sets differ only in how many they take from each class.
        let mut distinct = Vec::new();
        combine(&classes, count, &mut Vec::new(), &mut distinct);
        let is_sample = distinct.len() > MAX_SETS;
        sets.extend(if is_sample {
            evenly().collect()
        } else {
            distinct
        });
        sets.iter_mut().for_each(|set| set.order());
        Ok((quorate_core::grouping::distinct(sets), is_sample))
    }

    /// Partitions `among` into classes of interchangeable nodes: while all nodes are up, no group, pool, signal (a
    /// named set of nodes in the model), protocol or service tells them apart.
    fn classes(&self, among: NodeSet<W>) -> Result<Vec<Vec<usize>>, RunError> {
        let (state, _) = self.state(&[])?;
        let mut symmetry = Alike::all(self.scenario.nodes.len());
        symmetry.tell_apart(among);
        symmetry.tell_apart_by(|node| self.scenario.nodes[node.index()].group);
        let mut sets = Vec::new();
        load(&self.model)?.places(&state, &mut sets);
        let signals = self.model.registry().signals();
        sets.extend(signals.map(|(_, id)| state.set(id)));
        sets.extend(
            self.scenario
                .protocols
                .iter()
                .map(|spec| NodeSet::of_indices(&spec.nodes)),
        );
        sets.into_iter().for_each(|set| symmetry.tell_apart(set));
        self.model
            .services()
            .iter()
            .for_each(|service| service.tell_apart(&mut symmetry));
        let mut classes = symmetry.classes();
        classes.retain(|class| among.contains(class[0]));
        // `Alike` lists no class for a node that is like no other.
        let classed: NodeSet<W> = classes.iter().flatten().copied().collect();
        classes.extend((among - classed).iter().map(|node| vec![node]));
        let indices = |class: &Vec<Node>| class.iter().map(|node| node.index()).collect();
        Ok(classes.iter().map(indices).collect())
    }

    /// Bisects on the number of lost members, assuming that losing more never helps.
    ///
    /// As a heuristic, each number is tried with only two sets, the first and the last members, instead of
    /// with all subsets. That catches a special role at either end, such as a primary on the first node, and
    /// can overstate the tolerance if only a set in the middle is fatal.
    fn tolerance(&self, group: usize) -> Result<usize, RunError> {
        let members = &self.scenario.groups[group].members;
        let (mut low, mut high) = (0, members.len());
        while low < high {
            let count = (low + high).div_ceil(2);
            let (first, last) = (&members[..count], &members[members.len() - count..]);
            if self.survives(first)? && self.survives(last)? {
                low = count
            } else {
                high = count - 1
            }
        }
        Ok(low)
    }

    fn survives(&self, lost: &[usize]) -> Result<bool, RunError> {
        let (case, _work) = self.case(lost)?;
        Ok(case.down.is_empty())
    }

    /// Reads the multi-writer systems from the replication flows of the healthy cluster.
    fn multi_writers(&self) -> Result<Vec<Group>, RunError> {
        let (state, _) = self.state(&[])?;
        let mut groups = Vec::new();
        for automaton in self.model.automata() {
            let mut flows = Vec::new();
            if let Some(system) = automaton.replication() {
                system.flows(&state, &mut flows);
            }
            // `writers` are the nodes that acknowledge writes, and `from` the copies that send theirs to all
            // others. With several of both, every writer must also apply the writes of the others.
            flows.retain(|flow| flow.from.len() > 1 && flow.writers.len() > 1);
            // A system is listed once, so its first such flow stands for it.
            groups.extend(flows.first().map(|flow| Group {
                name: automaton.name().to_owned(),
                members: flow.writers.iter().map(Node::index).collect(),
            }));
        }
        Ok(groups)
    }
}

/// Adds to `all` each way to extend `set` by `count` nodes from the classes. It stops just beyond [`MAX_SETS`],
/// which tells the caller to sample instead.
fn combine(classes: &[Vec<usize>], count: usize, set: &mut Vec<usize>, all: &mut Vec<Vec<usize>>) {
    let Some((class, rest)) = classes.split_first().filter(|_| count > 0) else {
        return all.push(set.clone());
    };
    let elsewhere: usize = rest.iter().map(Vec::len).sum();
    for taken in (count.saturating_sub(elsewhere)..=count.min(class.len())).rev() {
        if all.len() > MAX_SETS {
            return;
        }
        set.extend(&class[..taken]);
        combine(rest, count - taken, set, all);
        set.truncate(set.len() - taken);
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn equivalent_failure_sets_are_enumerated_once() {
        let mut all = Vec::new();
        combine(&[vec![0, 1, 2, 3], vec![4]], 2, &mut Vec::new(), &mut all);
        assert_eq!(all, [[0, 1], [0, 4]]);
    }
}
