//! Detection of processes that nothing will restart: the unit's `Restart=` does not cover the exit,
//! systemd hit its start limit, or an operator stopped it. See `docs/contributing/algorithms.md`.

use crate::automaton::{NodeSet, Reason, SetId, State, Timer};
use crate::model::Model;

/// Prefix of a process's signals.
const PREFIX: &str = "proc.";

/// One process and its signals.
struct Unit<const W: usize> {
    name: String,
    /// Nodes on which it is configured.
    nodes: NodeSet<W>,
    works: SetId,
    present: SetId,
    stopped: SetId,
    frozen: SetId,
    /// The frozen nodes that resume without an operator.
    paused: Option<SetId>,
    /// Nodes on which it waits for its restart delay.
    resting: SetId,
    /// Other sets of nodes on which a start is in progress.
    coming: Vec<SetId>,
    /// Start-limit timer of each node.
    limits: Vec<Option<Timer>>,
    /// Value of `resting` at the last update.
    rested: NodeSet<W>,
    /// Nodes on which systemd refused to start it after the restart delay.
    given_up: NodeSet<W>,
}

/// All processes of a model.
pub struct Units<const W: usize> {
    up: SetId,
    list: Vec<Unit<W>>,
}

impl<const W: usize> Units<W> {
    /// Finds the processes of a model.
    pub fn new(model: &Model<W>) -> Self {
        let registry = model.registry();
        let sets = registry.sets();
        let process_sets: Vec<SetId> = sets
            .filter(|set| registry.set_info(*set).name.starts_with(PREFIX))
            .collect();
        let named = |name: &str| {
            process_sets
                .iter()
                .copied()
                .find(|set| registry.set_info(*set).name == name)
        };
        let names = process_sets.iter().filter_map(|set| {
            let name = registry.set_info(*set).name.strip_prefix(PREFIX)?;
            name.strip_suffix(".present")
        });
        let list = names
            .filter_map(|name| {
                let part = |what: &str| named(&format!("{PREFIX}{name}{what}"));
                let works = part("")?;
                let nodes = registry.set_info(works).domain;
                let limit = format!("{name}.start_limit");
                let mut limits = vec![None; registry.nodes()];
                for (index, stream) in registry.timer_streams().iter().enumerate() {
                    if stream.purpose == limit
                        && let Some(node) = registry.node_named(&stream.component)
                    {
                        limits[node.index()] = Some(Timer(index as u32));
                    }
                }
                Some(Unit {
                    name: name.to_owned(),
                    nodes,
                    works,
                    present: part(".present")?,
                    stopped: part(".stopped")?,
                    frozen: part(".frozen")?,
                    paused: part(".paused"),
                    resting: part(".resting")?,
                    coming: [".queued", ".starting", ".again"]
                        .into_iter()
                        .filter_map(part)
                        .collect(),
                    limits,
                    rested: NodeSet::EMPTY,
                    given_up: NodeSet::EMPTY,
                })
            })
            .collect();
        Units {
            up: model.node_up(),
            list,
        }
    }

    /// Updates the processes after an event.
    pub fn follow(&mut self, state: &State<W>) {
        for unit in &mut self.list {
            let resting = state.set(unit.resting);
            let idle = unit.idle(self.up, state);
            unit.given_up = (unit.given_up | (unit.rested - resting)) & idle;
            unit.rested = resting;
        }
    }

    /// Indices of the processes that own one of these signals.
    pub fn among(&self, sets: &[SetId]) -> Vec<usize> {
        let has = |index: &usize| {
            let unit = &self.list[*index];
            sets.contains(&unit.works) || sets.contains(&unit.present)
        };
        (0..self.list.len()).filter(has).collect()
    }

    /// Reasons for those of the given processes that are frozen or will not be restarted. Each
    /// comes with the unit's start-limit timer, which represents the missing restart.
    pub fn reasons(
        &self,
        indices: &[usize],
        state: &State<W>,
    ) -> Vec<(Reason<'_, W>, Option<Timer>)> {
        self.reasons_unless_restarted(indices, state, &|_| NodeSet::EMPTY)
    }

    /// Like [`Units::reasons`], where `restarted` gives the nodes on which something other than
    /// systemd is going to start a process.
    pub(super) fn reasons_unless_restarted(
        &self,
        indices: &[usize],
        state: &State<W>,
        restarted: &dyn Fn(&str) -> NodeSet<W>,
    ) -> Vec<(Reason<'_, W>, Option<Timer>)> {
        let mut result = Vec::new();
        for unit in indices.iter().map(|index| &self.list[*index]) {
            let idle = unit.idle(self.up, state) - restarted(&unit.name);
            let stopped = idle & state.set(unit.stopped);
            let paused = unit.paused.map_or(NodeSet::EMPTY, |set| state.set(set));
            let frozen = (state.set(unit.frozen) & unit.nodes) - paused;
            for (nodes, key) in [
                (unit.given_up & idle, "common.start_limit_hit"),
                (idle - unit.given_up - stopped, "common.not_restarted"),
                (stopped - unit.given_up, "common.stopped"),
                (frozen, "common.frozen"),
            ] {
                if let Some(node) = nodes.first() {
                    let reason = Reason::keyed(key, nodes).about(&unit.name);
                    result.push((reason.needs_operator(), unit.limits[node.index()]));
                }
            }
        }
        result
    }
}

impl<const W: usize> Unit<W> {
    /// Nodes that are up but on which the process is neither running nor about to start.
    fn idle(&self, up: SetId, state: &State<W>) -> NodeSet<W> {
        let active = self
            .coming
            .iter()
            .fold(state.set(self.present), |all, set| all | state.set(*set));
        (self.nodes & state.set(up)) - active - state.set(self.resting)
    }
}
