//! Failure, repair and boot of nodes.
//!
//! A node is healthy, or broken and waiting for a repair crew, or under repair;
//! when it is healthy and has power it boots and is then up. The life time of a
//! node goes on while it has no power: what breaks in the hardware does not
//! wait for the mains, and independent causes stay independent.
//!
//! Streams: `failure` and `repair` of each node are separate, so that a node
//! fails at the same instants in every design that has it, as long as nobody
//! else keeps its repair waiting.

use super::WorldSignals;
use super::pace::Pace;
use crate::automaton::{
    Alike, Automaton, Command, Counters, Delay, Life, Mark, Node, NodeCommand, NodeSet, Registry,
    SetId, Step, StreamId, Timer, TimerClass, Timers,
};
use crate::scenario::{Crew, CrewOrder, NodeSpec};

/// The automaton of all nodes.
pub struct Nodes<const W: usize> {
    all: NodeSet<W>,
    up: SetId,
    frozen: SetId,
    running: SetId,
    /// Nodes with working hardware.
    healthy: SetId,
    /// Nodes that are kept off on purpose.
    held: SetId,
    /// The nodes within working hours, now and at the last reaction; `None` without calendars.
    attended: Option<(SetId, SetId)>,
    /// Healthy nodes with power that have not finished booting.
    booting: SetId,
    /// Nodes that have power; kept by the shared components.
    powered: SetId,
    unplugged: SetId,
    /// Failure while healthy, end of the repair while not: a node never waits for both.
    next_event: Timers,
    /// End of the boot; `None` if all nodes boot instantly.
    boot: Option<Timers>,
    /// Each node's time to failure, and its random stream.
    failure: Vec<(Delay, StreamId)>,
    /// Each node's time to its first failure.
    first_failure: Vec<Delay>,
    repair: Vec<(Delay, StreamId)>,
    boot_delay: Vec<Delay>,
    crew_of: Vec<Option<usize>>,
    crews: Vec<CrewQueue>,
    /// State-dependent rate multipliers, if there are any.
    paces: Option<Box<Paces<W>>>,
}

/// The rate multipliers of each node.
pub struct Paces<const W: usize> {
    /// For the time to failure.
    pub failure: Vec<Pace<W>>,
    /// For the repair.
    pub repair: Vec<Pace<W>>,
}

/// A crew with its queue of broken nodes.
struct CrewQueue {
    size: u64,
    order: CrewOrder,
    /// Busy members, queue length, then the waiting nodes in order. Unused slots are zero, so that
    /// equal queues give equal states.
    row: Counters,
}

const BUSY: usize = 0;
const LENGTH: usize = 1;
const QUEUE: usize = 2;

impl<const W: usize> Nodes<W> {
    /// The nodes of a scenario. `powered` is kept by the shared components.
    pub fn new(
        registry: &mut Registry<W>,
        signals: &WorldSignals,
        (powered, attended): (SetId, Option<SetId>),
        nodes: &[NodeSpec],
        crews: &[Crew],
    ) -> Self {
        let next_event = registry.timers_per_node("fate", TimerClass::Chance);
        let instant_boot = nodes.iter().all(|spec| spec.boot.mean() == 0.0);
        let boot = (!instant_boot).then(|| registry.timers_per_node("boot", TimerClass::Reaction));
        let streams = ["failure", "repair"].map(|purpose| registry.streams_per_node(purpose));
        let [life_streams, repair_streams] = streams;
        let lives: Vec<Life> = nodes
            .iter()
            .map(|spec| registry.life(&spec.failure, spec.ages))
            .collect();
        let failure = lives.iter().map(|life| life.next);
        let failure = failure.zip(life_streams).collect();
        let repair = nodes.iter().map(|spec| registry.delay(&spec.repair));
        let repair = repair.zip(repair_streams).collect();
        Nodes {
            all: registry.all_nodes(),
            up: signals.up,
            frozen: signals.frozen,
            running: signals.running,
            healthy: registry.private_set("node.healthy"),
            held: registry.private_set("node.held"),
            attended: attended.map(|id| (id, registry.private_set("node.seen_attended"))),
            booting: registry.private_set("node.booting"),
            powered,
            unplugged: signals.unplugged,
            next_event,
            boot,
            failure,
            first_failure: lives.iter().map(|life| life.first).collect(),
            repair,
            boot_delay: nodes
                .iter()
                .map(|spec| registry.delay(&spec.boot))
                .collect(),
            crew_of: nodes.iter().map(|spec| spec.crew).collect(),
            crews: crews
                .iter()
                .map(|crew| CrewQueue {
                    size: crew.size as u64,
                    order: crew.order,
                    row: registry.counters(QUEUE + nodes.len()),
                })
                .collect(),
            paces: None,
        }
    }

    /// Sets the rate multipliers of failures and repairs.
    pub fn set_paces(&mut self, paces: Paces<W>) {
        self.paces = Some(Box::new(paces));
    }

    /// The set of nodes whose hardware works.
    pub fn healthy(&self) -> SetId {
        self.healthy
    }

    #[inline(always)]
    fn arm_life(&self, step: &mut Step<'_, W>, node: Node) {
        let (delay, stream) = &self.failure[node.index()];
        step.arm_from(self.next_event.at(node), delay, *stream);
        if self.paces.is_some() {
            self.follow_pace(step, node);
        }
    }

    #[inline(always)]
    fn arm_repair(&self, step: &mut Step<'_, W>, node: Node) {
        let (delay, stream) = &self.repair[node.index()];
        step.arm_from(self.next_event.at(node), delay, *stream);
        if self.attended.is_some() || self.paces.is_some() {
            self.follow_pace(step, node);
        }
    }

    /// Applies the current rate multiplier to a node's failure or repair timer.
    // Never inlined: most models have neither hours nor paces, and events are hot.
    #[cold]
    #[inline(never)]
    fn follow_pace(&self, step: &mut Step<'_, W>, node: Node) {
        let healthy = step.has(self.healthy, node);
        let away = !healthy && self.attended.is_some_and(|(now, _)| !step.has(now, node));
        let pace = match &self.paces {
            _ if away => 0.0,
            None => 1.0,
            Some(paces) if healthy => paces.failure[node.index()].of(node, step.state()),
            Some(paces) => paces.repair[node.index()].of(node, step.state()),
        };
        step.pace(self.next_event.at(node), pace);
    }

    /// Pauses or resumes repairs when working hours end or begin.
    fn follow_hours(&self, step: &mut Step<'_, W>) {
        let Some((now, seen)) = self.attended else {
            return;
        };
        let (attended, before) = (step.get(now), step.get(seen));
        step.put_private(seen, attended);
        for node in (attended ^ before) - step.get(self.healthy) {
            self.follow_pace(step, node);
        }
    }

    /// The hardware of a node breaks.
    #[inline(always)]
    fn fail(&self, step: &mut Step<'_, W>, node: Node) {
        step.remove_private(self.healthy, node);
        step.mark(Mark::Fault);
        self.go_down(step, node);
        match self.crew_of[node.index()] {
            None => self.arm_repair(step, node),
            Some(crew) => self.join_queue(step, crew, node),
        }
    }

    #[inline(always)]
    fn go_down(&self, step: &mut Step<'_, W>, node: Node) {
        if let Some(boot) = self.boot {
            step.remove(self.booting, node);
            step.cancel(boot.at(node));
        }
        // A node that is up is either running or frozen.
        if step.has(self.running, node) {
            step.remove(self.running, node);
        } else {
            step.remove(self.frozen, node);
        }
        step.remove(self.up, node);
    }

    fn join_queue(&self, step: &mut Step<'_, W>, crew: usize, node: Node) {
        let CrewQueue { size, order, row } = self.crews[crew];
        let busy = step.count(row.nth(BUSY));
        if busy < size {
            step.set_count(row.nth(BUSY), busy + 1);
            self.arm_repair(step, node);
            return;
        }
        step.cancel(self.next_event.at(node));
        let length = step.count(row.nth(LENGTH)) as usize;
        let listed_later = |k: &usize| step.count(row.nth(QUEUE + k)) > u64::from(node.0);
        let position = match order {
            CrewOrder::FirstCome => length,
            CrewOrder::Listed => (0..length).find(listed_later).unwrap_or(length),
        };
        for k in (position..length).rev() {
            let moved = step.count(row.nth(QUEUE + k));
            step.set_count(row.nth(QUEUE + k + 1), moved);
        }
        step.set_count(row.nth(QUEUE + position), u64::from(node.0));
        step.set_count(row.nth(LENGTH), length as u64 + 1);
    }

    /// A crew has finished with a node and takes the next one.
    fn next_in_queue(&self, step: &mut Step<'_, W>, crew: usize) {
        let row = self.crews[crew].row;
        if step.count(row.nth(LENGTH)) == 0 {
            let busy = step.count(row.nth(BUSY));
            step.set_count(row.nth(BUSY), busy - 1);
            return;
        }
        let node = Node(step.count(row.nth(QUEUE)) as u16);
        Self::leave_queue(step, row, 0);
        self.arm_repair(step, node);
    }

    /// Removes the entry at `position`, and closes the gap.
    fn leave_queue(step: &mut Step<'_, W>, row: Counters, position: usize) {
        let last = step.count(row.nth(LENGTH)) as usize - 1;
        for k in position..last {
            let next = step.count(row.nth(QUEUE + k + 1));
            step.set_count(row.nth(QUEUE + k), next);
        }
        step.set_count(row.nth(QUEUE + last), 0);
        step.set_count(row.nth(LENGTH), last as u64);
    }

    #[inline(always)]
    fn repaired(&self, step: &mut Step<'_, W>, node: Node) {
        if let Some(crew) = self.crew_of[node.index()] {
            self.next_in_queue(step, crew);
        }
        step.insert_private(self.healthy, node);
        self.plug_in(step, node);
        self.arm_life(step, node);
        step.mark(Mark::Return);
        if step.has(self.powered, node) && !step.has(self.held, node) {
            self.switch_on(step, node);
        }
    }

    /// A repair or a start also restores a machine's own power.
    #[inline(always)]
    fn plug_in(&self, step: &mut Step<'_, W>, node: Node) {
        if !step.get(self.unplugged).is_empty() {
            step.remove(self.unplugged, node);
        }
    }

    /// Boots a healthy node that has power.
    #[inline(always)]
    fn switch_on(&self, step: &mut Step<'_, W>, node: Node) {
        match self.boot {
            None => self.come_up(step, node),
            Some(boot) => {
                step.insert(self.booting, node);
                step.arm(boot.at(node), self.boot_delay[node.index()]);
            }
        }
    }

    fn switch_on_if_idle(&self, step: &mut Step<'_, W>, node: Node) {
        let off = !step.has(self.up, node) && !step.has(self.booting, node);
        if off && step.has(self.healthy, node) && step.has(self.powered, node) {
            step.mark(Mark::Return);
            self.switch_on(step, node);
        }
    }

    #[inline(always)]
    fn come_up(&self, step: &mut Step<'_, W>, node: Node) {
        step.insert(self.up, node);
        step.insert(self.running, node);
    }

    /// Cancels a queued or running repair, as an operator's start does.
    fn forget_repair(&self, step: &mut Step<'_, W>, node: Node) {
        let Some(crew) = self.crew_of[node.index()] else {
            return;
        };
        if step.is_armed(self.next_event.at(node)) {
            self.next_in_queue(step, crew);
            return;
        }
        let row = self.crews[crew].row;
        let length = step.count(row.nth(LENGTH)) as usize;
        let waits = |k: &usize| step.count(row.nth(QUEUE + k)) == u64::from(node.0);
        if let Some(position) = (0..length).find(waits) {
            Self::leave_queue(step, row, position);
        }
    }

    fn handle_command(&self, order: NodeCommand, nodes: NodeSet<W>, step: &mut Step<'_, W>) {
        for node in nodes {
            match order {
                NodeCommand::PowerOff | NodeCommand::Crash | NodeCommand::Stop => {
                    if order == NodeCommand::PowerOff {
                        step.insert(self.unplugged, node);
                    }
                    if step.has(self.healthy, node) {
                        self.fail(step, node);
                    }
                }
                NodeCommand::Hold | NodeCommand::SwitchOff => {
                    step.insert(self.held, node);
                    if step.has(self.up, node) || step.has(self.booting, node) {
                        step.mark(Mark::Fault);
                        self.go_down(step, node);
                    }
                }
                NodeCommand::Release => {
                    step.remove(self.held, node);
                    self.switch_on_if_idle(step, node);
                }
                NodeCommand::Start => {
                    step.remove(self.held, node);
                    self.plug_in(step, node);
                    if !step.has(self.healthy, node) {
                        self.forget_repair(step, node);
                        step.insert(self.healthy, node);
                        self.arm_life(step, node);
                        step.mark(Mark::Return);
                    }
                    self.switch_on_if_idle(step, node);
                }
                NodeCommand::Freeze if step.has(self.up, node) => {
                    step.insert(self.frozen, node);
                    step.remove(self.running, node);
                    step.mark(Mark::Fault);
                }
                NodeCommand::Thaw if step.has(self.frozen, node) => {
                    step.remove(self.frozen, node);
                    step.insert(self.running, node);
                    step.mark(Mark::Return);
                }
                NodeCommand::Freeze | NodeCommand::Thaw => {}
            }
        }
    }
}

impl<const W: usize> Automaton<W> for Nodes<W> {
    fn name(&self) -> &str {
        "node"
    }

    fn reads(&self) -> Vec<SetId> {
        let mut reads = vec![self.powered];
        reads.extend(self.attended.map(|(now, _)| now));
        if let Some(paces) = &self.paces {
            for pace in paces.failure.iter().chain(&paces.repair) {
                pace.signals(&mut reads);
            }
        }
        reads
    }

    fn writes(&self) -> Vec<SetId> {
        vec![self.up, self.frozen, self.running, self.unplugged]
    }

    fn begin(&self, step: &mut Step<'_, W>) {
        for id in [self.healthy, self.powered, self.up, self.running] {
            step.put(id, self.all);
        }
        if let Some((now, seen)) = self.attended {
            // The calendar is initialised after the nodes.
            step.put(now, self.all);
            step.put_private(seen, self.all);
        }
        for (node, first) in self.all.iter().zip(&self.first_failure) {
            let (_, stream) = self.failure[node.index()];
            step.arm_from(self.next_event.at(node), first, stream);
            if self.paces.is_some() {
                self.follow_pace(step, node);
            }
        }
    }

    fn react(&self, step: &mut Step<'_, W>) {
        self.follow_hours(step);
        if self.paces.is_some() {
            for node in self.all {
                self.follow_pace(step, node);
            }
        }
        let powered = step.get(self.powered);
        let unpowered = (step.get(self.up) | step.get(self.booting)) - powered;
        for node in unpowered {
            step.mark(Mark::Fault);
            self.go_down(step, node);
        }
        let on = step.get(self.up) | step.get(self.booting) | step.get(self.held);
        let idle = powered & (step.get(self.healthy) - on);
        for node in idle {
            step.mark(Mark::Return);
            self.switch_on(step, node);
        }
    }

    #[inline]
    fn fire(&self, timer: Timer, step: &mut Step<'_, W>) {
        if let Some(node) = self.next_event.node(timer) {
            if step.has(self.healthy, node) {
                self.fail(step, node);
            } else {
                self.repaired(step, node);
            }
        } else if let Some(node) = self.boot.and_then(|boot| boot.node(timer)) {
            step.remove(self.booting, node);
            self.come_up(step, node);
        }
    }

    fn hears(&self, command: &Command<W>) -> bool {
        matches!(command, Command::Nodes(..))
    }

    fn obey(&self, command: &Command<W>, step: &mut Step<'_, W>) {
        if let Command::Nodes(order, nodes) = command {
            self.handle_command(*order, *nodes, step);
        }
    }

    fn treats_alike(&self, alike: &mut Alike<W>, registry: &Registry<W>) -> bool {
        // A rate multiplier may name particular nodes.
        if self.paces.is_some() {
            return false;
        }
        let mut distinct = Vec::new();
        for delays in [
            &self.first_failure,
            &self.failure.iter().map(|(delay, _)| *delay).collect(),
            &self.repair.iter().map(|(delay, _)| *delay).collect(),
            &self.boot_delay,
        ] {
            distinct.clear();
            let marks: Vec<usize> = delays
                .iter()
                .map(|delay| registry.number_of_equal(*delay, &mut distinct))
                .collect();
            alike.tell_apart_by(|node| marks[node.index()]);
        }
        alike.tell_apart_by(|node| self.crew_of[node.index()].map_or(0, |crew| crew + 1));
        for (number, crew) in self.crews.iter().enumerate() {
            // Repair in list order distinguishes all nodes of the crew.
            if crew.order == CrewOrder::Listed {
                alike.tell_apart_by(|node| {
                    if self.crew_of[node.index()] == Some(number) {
                        node.index() + 1
                    } else {
                        0
                    }
                });
            }
            let slots = crew.row.nth(QUEUE);
            alike.queues.push((crew.row.nth(LENGTH), Counters(slots.0)));
        }
        alike.timers.push(self.next_event);
        alike.timers.extend(self.boot);
        alike
            .sets
            .extend([self.healthy, self.held, self.booting, self.powered]);
        alike.sets.extend(self.writes());
        if let Some((now, seen)) = self.attended {
            alike.sets.extend([now, seen]);
        }
        true
    }
}
