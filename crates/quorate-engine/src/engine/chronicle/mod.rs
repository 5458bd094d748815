//! The incidents of a timeline: fencing, split brain and lost writes, each at the time at which it
//! happens. They are read off the states by asking each [`Narrator`] and following the write flows.

mod lost_writes;

use super::event_loop::EventLoop;
use super::replication_lag::{DataLoss, RunningLoss};
use crate::automaton::narration::{Narrator, Remark};
use crate::automaton::{Flow, Nanos, NodeSet, SetId, State, Timer};
use crate::diagnostic::{Diagnostic, message};
use crate::model::Model;
use crate::sort::Sort;
use lost_writes::WriteHistory;

/// The kinds of incidents.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum IncidentKind {
    Fencing,
    SplitBrain,
    SplitBrainEnd,
    /// Where a proxy sends writes during a split brain.
    Routing,
    LostWrites,
}

/// Something that a timeline reports whether or not a service is down.
#[derive(Clone, Debug, PartialEq)]
pub struct Incident {
    pub t_s: f64,
    pub kind: IncidentKind,
    /// The part of the model, e.g. the name of a protocol.
    pub part: String,
    pub nodes: Vec<String>,
    /// The nodes that fenced, or that had acknowledged the lost writes.
    pub by: Vec<String>,
    /// Seconds of acknowledged writes that were lost.
    pub lost_s: Option<f64>,
    pub sentence: Diagnostic,
}

/// Why a service is down although no rule says so.
pub struct Aftermath<const W: usize> {
    pub part: String,
    pub sentence: Diagnostic,
    pub nodes: NodeSet<W>,
}

/// A split brain, or a proxy's part in it, while it lasts.
#[derive(Clone, PartialEq)]
struct Ongoing<'m, const W: usize> {
    automaton: usize,
    kind: IncidentKind,
    code: &'static str,
    about: &'m str,
    /// The groups of nodes that act independently of each other.
    sides: Vec<NodeSet<W>>,
}

impl<'m, const W: usize> Ongoing<'m, W> {
    fn of(automaton: usize, kind: IncidentKind, remark: Remark<'m, W>) -> Self {
        Ongoing {
            automaton,
            kind,
            code: remark.code,
            about: remark.about,
            sides: remark.nodes.iter().map(NodeSet::single).collect(),
        }
    }

    fn nodes(&self) -> NodeSet<W> {
        self.sides
            .iter()
            .fold(NodeSet::EMPTY, |all, side| all | *side)
    }
}

/// A node that fencing has taken down and that is not back yet.
struct Fenced<const W: usize> {
    automaton: usize,
    node: NodeSet<W>,
    by: NodeSet<W>,
}

/// Collects the incidents of one replication.
pub struct Chronicle<'m, const W: usize> {
    model: &'m Model<W>,
    narrators: Vec<(usize, &'m dyn Narrator<W>)>,
    /// The timer that expires next, if its owner is a narrator, and the state before it does.
    next: Option<Timer>,
    before: State<W>,
    writes: Vec<WriteHistory<'m, W>>,
    ongoing: Vec<Ongoing<'m, W>>,
    fenced: Vec<Fenced<W>>,
    incidents: Vec<Incident>,
}

impl<'m, const W: usize> Chronicle<'m, W> {
    pub fn new(model: &'m Model<W>) -> Self {
        let automata = model.automata().enumerate();
        let narrators = automata.filter_map(|(index, part)| Some((index, part.narrator()?)));
        Chronicle {
            model,
            narrators: narrators.collect(),
            next: None,
            before: model.registry().blank_state(),
            writes: WriteHistory::all(model),
            ongoing: Vec::new(),
            fenced: Vec::new(),
            incidents: Vec::new(),
        }
    }

    /// Call for the initial state and after each event.
    pub fn event(&mut self, event_loop: &EventLoop<'_, W>) {
        if let Some(timer) = self.next {
            self.record_fencing(timer, event_loop.state(), event_loop.now());
        }
        self.fault(event_loop, false);
    }

    /// Call after a scripted fault. `more_at_once` means that another follows at the same instant.
    pub fn fault(&mut self, event_loop: &EventLoop<'_, W>, more_at_once: bool) {
        let (state, now) = (event_loop.state(), event_loop.now());
        let up = state.set(self.model.node_up());
        self.fenced.retain(|fenced| !fenced.node.intersects(up));
        for history in &mut self.writes {
            history.follow(state, now);
        }
        // A state between two events of one instant is no split brain.
        if !more_at_once && event_loop.next_time().is_none_or(|next| next > now) {
            self.record_split_brains(state, now);
        }
        let next = event_loop.next_arming().map(|(timer, _)| timer);
        self.next = next.filter(|timer| self.narrator(self.model.owner(*timer)).is_some());
        if self.next.is_some() {
            self.before.copy_from(state);
        }
    }

    /// Drops the incidents so far. A split brain that lasts is reported again, at `now`.
    pub fn start_over(&mut self, state: &State<W>, now: Nanos) {
        self.incidents.clear();
        self.ongoing.clear();
        self.record_split_brains(state, now);
    }

    /// The incidents in the order of time, and the losses of each replicated system. Incidents
    /// include the losses from `from` on.
    pub fn finish(
        mut self,
        state: &State<W>,
        (from, until): (Nanos, Nanos),
    ) -> (Vec<Incident>, Vec<(String, Vec<DataLoss>)>) {
        let mut all = Vec::new();
        for mut history in std::mem::take(&mut self.writes) {
            let losses = history.finish(state, until);
            for loss in losses.iter().filter(|loss| loss.at >= from) {
                let (kind, remark) = (IncidentKind::LostWrites, history.cause(loss));
                let mut incident = self.incident(loss.at, kind, history.automaton, remark);
                incident.lost_s = Some(loss.lost.seconds());
                incident.sentence = incident.sentence.value("lost", loss.lost.seconds());
                self.incidents.push(incident);
            }
            all.push((self.part(history.automaton), losses));
        }
        self.incidents.order_by(|a, b| a.t_s.total_cmp(&b.t_s));
        (self.incidents, all)
    }

    /// The losses of each replicated system so far.
    pub fn running_losses(&self) -> Vec<RunningLoss> {
        self.writes
            .iter()
            .map(|history| history.tracker.running_loss())
            .collect()
    }

    /// Whether a split brain is going on.
    pub fn has_split_brain(&self) -> bool {
        !self.ongoing.is_empty()
    }

    /// A split brain in a part that the service reads, or else the fencing of all nodes that it
    /// lacks, which are `down`.
    pub fn aftermath(&self, service: usize, down: NodeSet<W>) -> Option<Aftermath<W>> {
        self.split_brain_behind(service)
            .or_else(|| self.fencing_behind(down))
    }

    fn split_brain_behind(&self, service: usize) -> Option<Aftermath<W>> {
        self.ongoing.first()?;
        let signals = self.model.signals_of(service);
        let owner = |id: &SetId| self.model.registry().set_info(*id).owner.0 as usize;
        let is_read =
            |split: &&Ongoing<'m, W>| signals.iter().any(|id| owner(id) == split.automaton);
        // Routing comes last, and is nearest to the service.
        let split = self.ongoing.iter().rfind(is_read)?;
        Some(Aftermath {
            part: self.part(split.automaton),
            sentence: self.describe(Nanos::ZERO, split).sentence,
            nodes: split.nodes(),
        })
    }

    fn fencing_behind(&self, down: NodeSet<W>) -> Option<Aftermath<W>> {
        let fenced = || {
            self.fenced
                .iter()
                .filter(|victim| victim.node.intersects(down))
        };
        let nodes = fenced().fold(NodeSet::EMPTY, |all, victim| all | victim.node);
        let first = fenced().next()?;
        let sentence = if fenced().all(|victim| victim.by.intersects(nodes - victim.node)) {
            message("fence-race")
        } else if nodes == down {
            message("fenced-and-off")
        } else {
            message("fenced-and-others-down").value("others", self.names(down - nodes))
        };
        Some(Aftermath {
            part: self.part(first.automaton),
            sentence: sentence.value("nodes", self.names(nodes)),
            nodes: down,
        })
    }

    fn record_fencing(&mut self, timer: Timer, state: &State<W>, now: Nanos) {
        let automaton = self.model.owner(timer);
        let narrator = self.narrator(automaton);
        let Some(remark) = narrator.and_then(|part| part.fencing(timer, &self.before, state))
        else {
            return;
        };
        let up = self.model.node_up();
        for node in remark.nodes & (self.before.set(up) - state.set(up)) {
            self.fenced.push(Fenced {
                automaton,
                node: NodeSet::single(node),
                by: remark.by,
            });
        }
        let incident = self.incident(now, IncidentKind::Fencing, automaton, remark);
        self.incidents.push(incident);
    }

    fn record_split_brains(&mut self, state: &State<W>, now: Nanos) {
        let current = self.split_brains(state);
        if current == self.ongoing {
            return;
        }
        let earlier = std::mem::replace(&mut self.ongoing, current);
        let mut new: Vec<Incident> = Vec::new();
        for split in earlier
            .iter()
            .filter(|split| split.kind != IncidentKind::Routing)
        {
            let is_same = |other: &Ongoing<'m, W>| {
                (other.automaton, other.about) == (split.automaton, split.about)
            };
            if !self.ongoing.iter().any(is_same) {
                let code = match split.about {
                    "" => "split-brain-ends",
                    _ => "split-brain-of-resource-ends",
                };
                let remark = Remark::new(code, split.nodes()).about(split.about);
                new.push(self.incident(now, IncidentKind::SplitBrainEnd, split.automaton, remark));
            }
        }
        let begun = self.ongoing.iter().filter(|split| !earlier.contains(split));
        new.extend(begun.map(|split| self.describe(now, split)));
        // Several shards may produce the same message.
        new.dedup_by(|a, b| a.sentence == b.sentence);
        self.incidents.extend(new);
    }

    fn split_brains(&self, state: &State<W>) -> Vec<Ongoing<'m, W>> {
        let mut splits = Vec::new();
        for (automaton, narrator) in &self.narrators {
            let remarks = narrator.split_brains(state).into_iter();
            splits.extend(
                remarks.map(|remark| Ongoing::of(*automaton, IncidentKind::SplitBrain, remark)),
            );
        }
        for history in &self.writes {
            if splits
                .iter()
                .all(|split| split.automaton != history.automaton)
            {
                let shards = independent_writers(history.flows()).into_iter();
                splits.extend(shards.map(|sides| Ongoing {
                    automaton: history.automaton,
                    kind: IncidentKind::SplitBrain,
                    code: "independent-writers",
                    about: "",
                    sides,
                }));
            }
        }
        let is_replicated = |split: &&Ongoing<'m, W>| {
            self.writes
                .iter()
                .any(|history| history.automaton == split.automaton)
        };
        let primaries = Vec::from_iter(splits.iter().filter(is_replicated).map(Ongoing::nodes));
        for (automaton, narrator) in &self.narrators {
            let remark = primaries
                .iter()
                .find_map(|nodes| narrator.routing(*nodes, state));
            splits.extend(
                remark.map(|remark| Ongoing::of(*automaton, IncidentKind::Routing, remark)),
            );
        }
        splits
    }

    fn describe(&self, at: Nanos, split: &Ongoing<'m, W>) -> Incident {
        let remark = Remark::new(split.code, split.nodes()).about(split.about);
        let mut incident = self.incident(at, split.kind, split.automaton, remark);
        let sides = split.sides.iter().map(|side| self.names(*side).join(" + "));
        incident.sentence = incident.sentence.value("sides", Vec::from_iter(sides));
        incident
    }

    fn incident(
        &self,
        at: Nanos,
        kind: IncidentKind,
        automaton: usize,
        remark: Remark<'_, W>,
    ) -> Incident {
        let (part, nodes, by) = (
            self.part(automaton),
            self.names(remark.nodes),
            self.names(remark.by),
        );
        let sentence = message(remark.code).value("about", remark.about);
        let sentence = sentence.value("part", &part).value("nodes", &nodes);
        Incident {
            t_s: at.seconds(),
            kind,
            sentence: sentence.value("by", &by),
            part,
            nodes,
            by,
            lost_s: None,
        }
    }

    fn narrator(&self, automaton: usize) -> Option<&'m dyn Narrator<W>> {
        let entry = self.narrators.iter().find(|(index, _)| *index == automaton);
        entry.map(|(_, narrator)| *narrator)
    }

    fn part(&self, automaton: usize) -> String {
        let entry = self.model.automata().nth(automaton);
        entry.map_or_else(String::new, |part| part.name().to_owned())
    }

    fn names(&self, nodes: NodeSet<W>) -> Vec<String> {
        let name = |node| self.model.registry().node_name(node).to_owned();
        nodes.iter().map(name).collect()
    }
}

/// The groups of writers that do not replicate to each other, for each shard that has any.
fn independent_writers<const W: usize>(flows: &[Flow<W>]) -> Vec<Vec<NodeSet<W>>> {
    let written = || flows.iter().filter(|flow| !flow.writers.is_empty());
    let are_independent = |a: &Flow<W>, b: &Flow<W>| {
        let is_mutual = a.from.intersects(b.to) && b.from.intersects(a.to);
        a.shard == b.shard && !a.writers.intersects(b.writers) && !is_mutual
    };
    let mut independent: Vec<&Flow<W>> = written()
        .filter(|a| written().any(|b| are_independent(a, b)))
        .collect();
    independent.order_by_key(|flow| (flow.shard, flow.writers.first()));
    let shards = independent.chunk_by(|a, b| a.shard == b.shard);
    shards
        .map(|flows| flows.iter().map(|flow| flow.writers).collect())
        .collect()
}
