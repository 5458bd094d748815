//! The network under one-way cuts, loss and delay.
//!
//! The ordinary signals (`reach`, `net.clients`) keep the paths on which most TCP requests succeed.
//! Each failure detector has a channel of its own, whose paths fall silent at random.

use super::per_path::PerPath;
use crate::automaton::gray::{Gray, Monitor, Path, suspects, union};
use crate::automaton::{
    Automaton, Command, Delay, Distribution, Mark, Nanos, Node, NodeSet, Registry, SetId, Sets,
    Step, Timer, TimerClass,
};
use crate::world::WorldSignals;

/// The name of the automaton.
pub const GRAY_PATHS: &str = "gray.paths";

/// The heartbeats from one node to another, or between the two if they need an answer.
#[derive(Clone, Copy)]
struct Heartbeat {
    from: Node,
    to: Node,
    /// The start of the next silence, or the end of this one.
    timer: Timer,
}

/// The sets hold, for each receiver, the senders of heartbeats.
struct Watched<const W: usize> {
    monitor: Monitor<W>,
    heartbeats: Vec<Heartbeat>,
    blocked: Sets,
    silent: Sets,
    /// The senders whose delay has already caused a gap in their heartbeats.
    late: Sets,
}

pub(crate) struct Paths<const W: usize> {
    all: NodeSet<W>,
    gray: Gray<W>,
    /// The network with its ordinary cuts only.
    wired: WorldSignals,
    world: WorldSignals,
    /// The nodes of each flapping link that takes the carrier away.
    unplugged: Vec<SetId>,
    watched: Vec<Watched<W>>,
    /// An exponential second, which is scaled to the rate of silences.
    unit: Delay,
}

impl<const W: usize> Watched<W> {
    fn new(monitor: Monitor<W>, registry: &mut Registry<W>) -> Self {
        let (name, (near, far)) = (&monitor.name, monitor.between);
        let mut heartbeats = Vec::new();
        for from in near | far {
            let peers = far.when(near.contains(from)) | near.when(far.contains(from));
            for to in peers.without(from) {
                if from < to || monitor.detector.is_directed() {
                    let purpose = format!("silence_of.{name}.{}", registry.node_name(from));
                    let receiver = registry.node_name(to).to_owned();
                    let timer = registry.timer(&receiver, &purpose, TimerClass::Reaction);
                    heartbeats.push(Heartbeat { from, to, timer });
                }
            }
        }
        Watched {
            heartbeats,
            blocked: registry.private_sets(&format!("{name}.blocked")),
            silent: registry.private_sets(&format!("{name}.silent")),
            late: registry.private_sets(&format!("{name}.late")),
            monitor,
        }
    }

    fn fall_silent(&self, beat: &Heartbeat, seconds: f64, step: &mut Step<'_, W>) {
        step.insert(self.silent.at(beat.to), beat.from);
        step.arm(beat.timer, Delay::Fixed(Nanos::from_seconds(seconds)));
        step.mark(Mark::Fault);
    }

    /// Adapts a heartbeat to the quality of its path. `rates` are those of this detector's silences.
    fn follow(
        &self,
        beat: &Heartbeat,
        path: &Path,
        rates: &PerPath<Option<f64>>,
        unit: Delay,
        step: &mut Step<'_, W>,
    ) {
        let (detector, Heartbeat { from, to, timer }) = (&self.monitor.detector, *beat);
        let is_impaired = !path.is_healthy() && !step.has(self.blocked.at(to), from);
        let gap = detector.gap_of_delay(path).filter(|_| is_impaired);
        let was_late = step.has(self.late.at(to), from);
        step.assign(self.late.at(to), from, gap.is_some());
        if let Some(gap) = gap.filter(|_| !was_late) {
            self.fall_silent(beat, gap, step);
        }
        let rate_of = |path: &Path| detector.silences(path).map(|silences| silences.rate);
        let rate = is_impaired.then(|| rates.get_or(path, rate_of)).flatten();
        if step.has(self.silent.at(to), from) && (rate.is_some() || gap.is_some()) {
            return;
        }
        step.remove(self.silent.at(to), from);
        let Some(rate) = rate else {
            return step.cancel(timer);
        };
        // The wait is memoryless, so it may start again.
        step.arm(timer, unit);
        step.pace(timer, rate);
    }
}

impl<const W: usize> Paths<W> {
    /// Takes over the channels that protocols have registered.
    pub fn new(
        wired: WorldSignals,
        world: WorldSignals,
        unplugged: Vec<SetId>,
        registry: &mut Registry<W>,
    ) -> Self {
        let monitors = std::mem::take(&mut registry.subscriptions.monitors).into_iter();
        Paths {
            all: registry.all_nodes(),
            gray: registry.gray.clone(),
            wired,
            world,
            unplugged,
            watched: monitors
                .map(|monitor| Watched::new(monitor, registry))
                .collect(),
            unit: registry.delay(&Distribution::Exponential { mean: 1.0 }),
        }
    }

    fn path(&self, from: Node, to: Node, step: &Step<'_, W>) -> Path {
        self.gray.path(Some(from), Some(to), step)
    }

    fn update(&self, step: &mut Step<'_, W>) {
        let (wired, world, timeout) = (&self.wired, &self.world, self.gray.client_timeout);
        let impaired = self.gray.impaired(step);
        let suspects = |node| suspects(node, self.all, impaired);
        step.put(
            world.carrier,
            step.get(wired.carrier) - union(&self.unplugged, step),
        );
        let lost =
            impaired.filter(|node| !self.gray.path(None, Some(node), step).is_usable(timeout));
        step.put(world.clients, step.get(wired.clients) - lost);
        let usable = PerPath::default();
        let is_usable = |path: Path| usable.get_or(&path, |path| path.is_usable(timeout));
        for node in self.all {
            let path = |peer: Node| self.path(node.min(peer), node.max(peer), step);
            let lost = suspects(node).filter(|peer| !is_usable(path(peer)));
            let reach = step.get(wired.reach.at(node)) - lost;
            step.put(world.reach.at(node), reach);
            step.assign(world.severed, node, reach != self.all);
        }
        for watched in &self.watched {
            let detector = &watched.monitor.detector;
            for to in self.all {
                let lost =
                    suspects(to).filter(|from| detector.is_blocked(&self.path(from, to, step)));
                step.put(
                    watched.blocked.at(to),
                    lost | (self.all - step.get(wired.reach.at(to))),
                );
            }
            let rates = PerPath::default();
            for beat in &watched.heartbeats {
                let path = if impaired.contains(beat.from) || impaired.contains(beat.to) {
                    self.path(beat.from, beat.to, step)
                } else {
                    Path::default()
                };
                watched.follow(beat, &path, &rates, self.unit, step);
            }
            self.publish(watched, self.all, step);
        }
    }

    /// Updates the channel of these nodes.
    fn publish(&self, watched: &Watched<W>, nodes: NodeSet<W>, step: &mut Step<'_, W>) {
        let Monitor {
            channel, detector, ..
        } = &watched.monitor;
        let unheard = |to, step: &Step<'_, W>| {
            step.get(watched.blocked.at(to)) | step.get(watched.silent.at(to))
        };
        let deaf = self.all.filter(|node| !unheard(node, step).is_empty());
        for node in nodes {
            let hears = self.all - unheard(node, step);
            let reach = hears - deaf.filter(|peer| unheard(peer, step).contains(node));
            step.put(
                channel.hears.at(node),
                if detector.is_directed() { hears } else { reach },
            );
            step.put(channel.reach.at(node), reach);
            step.assign(channel.severed, node, reach != self.all);
        }
    }

    fn sets_of(&self, network: &WorldSignals) -> Vec<SetId> {
        let reach = network.reach.of(self.all);
        reach
            .chain([network.severed, network.carrier, network.clients])
            .collect()
    }
}

impl<const W: usize> Automaton<W> for Paths<W> {
    fn name(&self) -> &str {
        GRAY_PATHS
    }

    fn reads(&self) -> Vec<SetId> {
        [self.sets_of(&self.wired), self.gray.network_reads()].concat()
    }

    fn writes(&self) -> Vec<SetId> {
        self.sets_of(&self.world)
    }

    fn begin(&self, step: &mut Step<'_, W>) {
        self.update(step);
    }

    fn react(&self, step: &mut Step<'_, W>) {
        self.update(step);
    }

    fn fire(&self, timer: Timer, step: &mut Step<'_, W>) {
        for watched in &self.watched {
            let Ok(index) = watched
                .heartbeats
                .binary_search_by_key(&timer, |beat| beat.timer)
            else {
                continue;
            };
            let beat = &watched.heartbeats[index];
            let path = self.path(beat.from, beat.to, step);
            if step.has(watched.silent.at(beat.to), beat.from) {
                step.remove(watched.silent.at(beat.to), beat.from);
                step.mark(Mark::Return);
                watched.follow(beat, &path, &PerPath::default(), self.unit, step);
            } else if let Some(silences) = watched.monitor.detector.silences(&path) {
                watched.fall_silent(beat, silences.draw(step), step);
            }
            self.publish(watched, NodeSet::single(beat.from).with(beat.to), step);
        }
    }

    fn hears(&self, _: &Command<W>) -> bool {
        false
    }
}
