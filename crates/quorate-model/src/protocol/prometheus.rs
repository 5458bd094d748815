//! Prometheus and Alertmanager: whether and how soon operators are notified of a failure.
//!
//! Sources: `rules/alerting.go` and `config/config.go` of Prometheus 2.42; (PD) the documentation of
//! Prometheus 2 and of Alertmanager. Nothing was measured.
//!
//! A server scrapes every target once in `scrape_interval`; one that it cannot
//! reach costs `scrape_timeout`. Rules are evaluated every `evaluation_interval`: the
//! first evaluation after a bad scrape makes the alert pending, the first at which it
//! has been pending for `for` makes it fire. Alertmanager sends it after `group_wait`,
//! as soon as the server has a path to the clients, where the operators are. So the notification
//! takes `U(0,scrape) + U(0,evaluation) + for (rounded up) + group_wait`: 30 to 150 s with the
//! defaults. An alert that joins a group which has already notified waits for its next message,
//! sent every `group_interval`: the second dead server is announced minutes after the first
//! (dispatch.go of 0.28). A recovered target is resolved after `U(0,scrape) + U(0,evaluation)`.
//! Changes between two scrapes are never seen, so a brief recovery does not reset `for`.
//!
//! A server that is down or cut off notices nothing, and no alert reports that. An unreachable
//! target counts as down. Pending alerts are lost with the server; notified alerts last until a
//! working server resolves them. Several servers each scrape everything.
//!
//! NOT modelled: Alertmanager as a process of its own or as a cluster, repetition
//! (`repeat_interval`), that the end of an alert waits for the group as well, silences, inhibition,
//! pages that nobody reads (the operator's `notices`), restoring pending alerts after a restart.

use super::optional_set::OptionalSet;
use super::{About, Protocol, ProtocolContext, Resolver};
use crate::automaton::{
    Automaton, Command, Counters, Delay, Nanos, Node, NodeSet, Reason, Registry, SetId, Step,
    Timer, Timers,
};
use crate::scenario::error::Result;
use crate::world::WorldSignals;
use crate::world::process::ProcessSignals;
use crate::world::sets::union_of;
use crate::world::step::StepExt;
use quorate_core::{signals, variables};

/// The first stage of a target's alert: the server knows of no failure.
const INACTIVE: u64 = 0;
/// The next scrape will find it down.
const UNSCRAPED: u64 = 1;
/// Scraped as down; the next evaluation makes the alert pending.
const SCRAPED: u64 = 2;
/// Waits for `for`.
const PENDING: u64 = 3;
/// Waits for the next message of its group.
const FIRING: u64 = 4;
/// Waits for a path to the operators.
const UNSENT: u64 = 5;
const NOTIFIED: u64 = 6;
/// Healthy again: waits for the next scrape, and then (`RESOLVING`) for the next evaluation.
const RECOVERED: u64 = 7;
const RESOLVING: u64 = 8;

/// Servers that watch the same targets.
pub struct Prometheus<const W: usize> {
    name: String,
    members: NodeSet<W>,
    targets: NodeSet<W>,
    watches: OptionalSet<W>,
    scrape_interval: Nanos,
    scrape_timeout: Nanos,
    evaluation_interval: Nanos,
    /// `for`, rounded up to whole evaluations.
    pending: Nanos,
    group_wait: Nanos,
    group_interval: Nanos,
    groups_by_instance: bool,
    world: WorldSignals,
    process: ProcessSignals,
    views: Vec<View>,
    signals: Signals,
    seen_live: SetId,
}

signals! {
    /// The signals that scenarios can use.
    struct Signals {
        /// Targets with a firing alert of which operators have been notified.
        alert,
        /// Servers that are scraping and can notify operators.
        working,
    }
}

/// The user documentation of this protocol.
pub const ABOUT: About = About {
    system: "Prometheus, Alertmanager",
    version: "2.x",
    models: "scrapes, alerting rules and alert grouping, which determine the time to notify \
             operators",
    leaves_out: "silences, remote storage",
    evidence: "source code and documentation",
    faults: "`kill` and `stop` of `process`, and any fault that changes `watches`; `cut` and node \
             failure.",
    signals: &[("NAME", Signals::MEANINGS)],
    actions: &[],
};

variables! {
    /// What one server knows.
    struct View(node: Node) {
        /// Targets that a scrape would find healthy now.
        seen_healthy: SetId = "well",
        /// Targets whose alert has been sent.
        notified: SetId = "told",
        stage: Counters,
        timer: Timers = "",
        /// The scrape that ends an alert which has not been sent.
        clear: Timers,
        /// The next message of the group.
        flush: Timer,
    }
}

impl<const W: usize> Prometheus<W> {
    /// Reads the parameters and registers what the instance needs.
    pub fn new(ctx: &ProtocolContext<'_>, registry: &mut Registry<W>) -> Result<Self> {
        let params = ctx.parameters;
        let name = ctx.name;
        let targets = ctx.nodes_or("targets", registry.all_nodes(), registry)?;
        let message = "`watches` is not set, so no alert can fire";
        let help = "name what should be up, e.g. watches = \"proc.mariadb.active\"";
        let watches = OptionalSet::read_or_refuse(ctx, "watches", message, help)?;
        let evaluation_interval = params.positive_duration("evaluation_interval")?;
        let rounds = params.duration("for")?.0.div_ceil(evaluation_interval.0);
        let scrape_interval = params.positive_duration("scrape_interval")?;
        let mut scrape_timeout = params.positive_duration("scrape_timeout")?;
        if scrape_timeout > scrape_interval {
            if params.is_own("scrape_timeout") {
                let message = "Prometheus refuses a scrape_timeout longer than the scrape_interval";
                return Err(params.error("scrape_timeout", message));
            }
            // Prometheus lowers the default timeout to the interval.
            scrape_timeout = scrape_interval;
        }
        let views = ctx
            .nodes
            .iter()
            .map(|node| {
                let view = format!("{name}.seen_by.{}", registry.node_name(*node));
                View::register(&view, *node, registry)
            })
            .collect();
        let signals = Signals::register(name, ctx.members(), registry);
        registry.set_domain(signals.alert, targets);
        Ok(Prometheus {
            name: name.to_owned(),
            members: ctx.members(),
            targets,
            watches,
            scrape_interval,
            scrape_timeout,
            evaluation_interval,
            pending: evaluation_interval.times(rounds),
            group_wait: params.duration("group_wait")?,
            group_interval: params.positive_duration("group_interval")?,
            groups_by_instance: params
                .word("group_by", &[("alertname", false), ("instance", true)])?,
            world: ctx.signals,
            process: ctx.process("process")?,
            views,
            signals,
            seen_live: registry.private_set(&format!("{name}.seen_live")),
        })
    }

    /// Targets that a server can reach at all.
    fn reached(&self, view: &View, step: &Step<'_, W>) -> NodeSet<W> {
        let reach = step.get(self.world.reach.at(view.node));
        self.targets & reach & step.get(self.world.running)
    }

    fn healthy(&self, view: &View, step: &Step<'_, W>) -> NodeSet<W> {
        self.reached(view, step) & self.watches.value(step)
    }

    fn works(&self, view: &View, step: &Step<'_, W>) -> bool {
        step.has(self.process.works, view.node)
    }

    fn publish(&self, step: &mut Step<'_, W>) {
        let notified = union_of(&self.views, |view| step.get(view.notified));
        step.put(self.signals.alert, notified);
        let live = self.live(step);
        step.put_private(self.seen_live, live);
        step.put(self.signals.working, live & step.get(self.world.clients));
    }

    /// Servers that scrape.
    fn live(&self, step: &Step<'_, W>) -> NodeSet<W> {
        step.get(self.process.works) & self.members
    }

    fn enter(
        &self,
        view: &View,
        node: Node,
        stage: u64,
        delay: Option<Delay>,
        step: &mut Step<'_, W>,
    ) {
        step.set_count(view.stage.at(node), stage);
        match delay {
            Some(delay) => step.arm(view.timer.at(node), delay),
            None => step.cancel(view.timer.at(node)),
        }
    }

    /// Drops the unsent alerts of a server that has stopped working.
    fn forget(&self, view: &View, step: &mut Step<'_, W>) {
        let notified = step.get(view.notified);
        for node in self.targets {
            let stage = if notified.contains(node) {
                NOTIFIED
            } else {
                INACTIVE
            };
            self.enter(view, node, stage, None, step);
            step.cancel(view.clear.at(node));
        }
        step.cancel(view.flush);
    }

    /// Adds an alert to its group. The first waits for `group_wait`, the others for the next
    /// message. An idle group has no timer, so its phase is drawn anew.
    fn join(&self, view: &View, node: Node, step: &mut Step<'_, W>) {
        if self.groups_by_instance {
            let wait = Delay::Fixed(self.group_wait);
            return self.enter(view, node, FIRING, Some(wait), step);
        }
        self.enter(view, node, FIRING, None, step);
        if step.is_armed(view.flush) {
            return;
        }
        let has_notified = !step.get(view.notified).is_empty();
        let wait = if has_notified {
            Delay::phase(self.group_interval)
        } else {
            Delay::Fixed(self.group_wait)
        };
        step.arm(view.flush, wait);
    }

    /// Sends the firing alerts of the group.
    fn flush(&self, view: &View, step: &mut Step<'_, W>) {
        let firing = |node: Node| step.count(view.stage.at(node)) == FIRING;
        let firing = self.targets.filter(firing);
        for node in firing {
            self.notify(view, node, step);
        }
        if !firing.is_empty() {
            step.arm(view.flush, Delay::Fixed(self.group_interval));
        }
    }

    /// Updates the stage of an alert from the actual health of its target.
    fn follow(&self, view: &View, node: Node, healthy: bool, step: &mut Step<'_, W>) {
        let stage = step.count(view.stage.at(node));
        let scrape = Delay::phase(self.scrape_interval);
        // An alert keeps advancing until a scrape finds the target healthy.
        let clear = view.clear.at(node);
        let is_clearing = healthy && (SCRAPED..=UNSENT).contains(&stage);
        step.arm_while(clear, is_clearing, scrape);
        match (stage, healthy) {
            (INACTIVE, false) => self.enter(view, node, UNSCRAPED, Some(scrape), step),
            // Over before a scrape has seen it.
            (UNSCRAPED, true) => self.enter(view, node, INACTIVE, None, step),
            (NOTIFIED, true) => self.enter(view, node, RECOVERED, Some(scrape), step),
            (RECOVERED | RESOLVING, false) => self.enter(view, node, NOTIFIED, None, step),
            (UNSENT, false) => self.notify(view, node, step),
            _ => {}
        }
    }

    fn notify(&self, view: &View, node: Node, step: &mut Step<'_, W>) {
        if step.has(self.world.clients, view.node) {
            self.enter(view, node, NOTIFIED, None, step);
            step.insert(view.notified, node);
        } else {
            self.enter(view, node, UNSENT, None, step);
        }
    }

    fn advance(&self, view: &View, node: Node, step: &mut Step<'_, W>) {
        let evaluation = Delay::phase(self.evaluation_interval);
        let fixed = |time| Some(Delay::Fixed(time));
        match step.count(view.stage.at(node)) {
            UNSCRAPED => {
                let stalls = !self.reached(view, step).contains(node);
                let low = if stalls {
                    self.scrape_timeout
                } else {
                    Nanos::ZERO
                };
                let high = low + self.evaluation_interval;
                let delay = Delay::Uniform { low, high };
                self.enter(view, node, SCRAPED, Some(delay), step);
            }
            SCRAPED => self.enter(view, node, PENDING, fixed(self.pending), step),
            PENDING => self.join(view, node, step),
            FIRING => self.notify(view, node, step),
            RECOVERED => self.enter(view, node, RESOLVING, Some(evaluation), step),
            RESOLVING => {
                step.remove(view.notified, node);
                self.enter(view, node, INACTIVE, None, step);
            }
            _ => {}
        }
    }

    fn settle(&self, step: &mut Step<'_, W>) {
        for view in &self.views {
            let healthy = self.healthy(view, step);
            step.put_private(view.seen_healthy, healthy);
            if self.works(view, step) {
                for node in self.targets {
                    self.follow(view, node, healthy.contains(node), step);
                }
            } else {
                self.forget(view, step);
            }
        }
        self.publish(step);
    }
}

impl<const W: usize> Protocol<W> for Prometheus<W> {
    fn link(&mut self, resolve: &Resolver<'_, W>) -> Result<()> {
        self.watches.link(resolve)
    }
}

impl<const W: usize> Automaton<W> for Prometheus<W> {
    fn name(&self) -> &str {
        &self.name
    }

    fn reads(&self) -> Vec<SetId> {
        let mut reads = vec![self.process.works, self.world.running, self.world.clients];
        reads.extend(self.views.iter().map(|view| self.world.reach.at(view.node)));
        self.watches.signals(&mut reads);
        reads
    }

    fn begin(&self, step: &mut Step<'_, W>) {
        for view in &self.views {
            let healthy = self.healthy(view, step);
            let notified = (self.targets - healthy).when(self.works(view, step));
            step.put_private(view.seen_healthy, healthy);
            step.put_private(view.notified, notified);
            for node in self.targets {
                let stage = if notified.contains(node) {
                    NOTIFIED
                } else {
                    INACTIVE
                };
                step.set_count(view.stage.at(node), stage);
            }
        }
        self.publish(step);
    }

    fn begin_again(&self, step: &mut Step<'_, W>) {
        self.begin(step);
    }

    fn begun(&self, step: &mut Step<'_, W>) {
        self.settle(step);
    }

    /// Why no alert can be sent.
    fn reasons(&self, step: &Step<'_, W>) -> Vec<Reason<'_, W>> {
        if !step.get(self.signals.working).is_empty() {
            return Vec::new();
        }
        vec![Reason::keyed("prometheus.no_server", self.members).with([self.members.len()])]
    }

    fn react(&self, step: &mut Step<'_, W>) {
        let same = self.live(step) == step.get(self.seen_live)
            && self.live(step) & step.get(self.world.clients) == step.get(self.signals.working)
            && self
                .views
                .iter()
                .all(|view| self.healthy(view, step) == step.get(view.seen_healthy));
        if !same {
            self.settle(step);
        }
    }

    fn fire(&self, timer: Timer, step: &mut Step<'_, W>) {
        for view in &self.views {
            if !self.works(view, step) {
                continue;
            }
            if let Some(node) = view.timer.node(timer) {
                self.advance(view, node, step);
            } else if let Some(node) = view.clear.node(timer) {
                self.enter(view, node, INACTIVE, None, step);
            } else if timer == view.flush {
                self.flush(view, step);
            }
        }
        self.settle(step);
    }

    fn hears(&self, _: &Command<W>) -> bool {
        false
    }
}
