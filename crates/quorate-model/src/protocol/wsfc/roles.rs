//! Clustered roles: their owners, restarts and failovers.

use super::Wsfc;
use crate::automaton::{Counter, Delay, Mark, Nanos, Node, NodeSet, Reason, Registry, Step, Timer};
use crate::protocol::ProtocolContext;
use crate::protocol::hosted::{Hosted, least_loaded};
use crate::scenario::error::Result;
use crate::world::step::StepExt;
use quorate_core::variables;

/// A group of resources that moves as a whole.
pub(super) struct Role<const W: usize> {
    pub hosted: Hosted<W>,
    is_vm: bool,
    possible: NodeSet<W>,
    /// The best first.
    preferred: Vec<Node>,
    failback: bool,
    looks_alive: Nanos,
    restarts: Limit,
    failovers: Limit,
    retry: Nanos,
    vars: Variables,
}

variables! {
    struct Variables {
        restarts: Counter,
        failovers: Counter,
        restart_period: Timer,
        failover_period: Timer,
        health_check: Timer,
        retry: Timer,
    }
}

/// At most `max` attempts in a `period` that begins with the first.
struct Limit {
    max: u64,
    period: Nanos,
    count: Counter,
    timer: Timer,
}

impl Limit {
    /// Counts an attempt, if one is left.
    fn admits<const W: usize>(&self, step: &mut Step<'_, W>) -> bool {
        let count = step.count(self.count);
        if count < self.max {
            step.set_count(self.count, count + 1);
            step.arm_if_idle(self.timer, Delay::Fixed(self.period));
        }
        count < self.max
    }

    fn clear<const W: usize>(&self, step: &mut Step<'_, W>) {
        step.set_count(self.count, 0);
        step.cancel(self.timer);
    }
}

/// The nodes of a set expression, in the order in which it names them or their groups.
fn as_written<const W: usize>(
    ctx: &ProtocolContext<'_>,
    path: &str,
    registry: &Registry<W>,
) -> Result<Vec<Node>> {
    let mut nodes = Vec::from_iter(ctx.nodes_or(path, NodeSet::EMPTY, registry)?);
    let text = ctx.parameters.text(path)?;
    let words = text.split(|c: char| c.is_whitespace() || "{}(),|&".contains(c));
    let means = |word: &str, node: Node| {
        let mut groups = ctx.groups.iter().filter(|group| group.name == word);
        word == registry.node_name(node)
            || groups.any(|group| group.members.contains(&node.index()))
    };
    let position = |node: Node| words.clone().position(|word| means(word, node));
    nodes.sort_by_key(|node| position(*node).unwrap_or(usize::MAX));
    Ok(nodes)
}

impl<const W: usize> Role<W> {
    pub fn new(ctx: &ProtocolContext<'_>, name: &str, registry: &mut Registry<W>) -> Result<Self> {
        let (params, members) = (ctx.parameters, ctx.members());
        let path = |what: &str| format!("role.{name}.{what}");
        let vars = Variables::register(&format!("{}.{name}", ctx.name), registry);
        let max = i64::from(u32::MAX);
        let failovers = match params.integer(&path("failover_threshold"), -1, max)? {
            count if count < 0 || count == max => members.len().saturating_sub(1) as u64,
            count => count as u64,
        };
        Ok(Role {
            hosted: Hosted::new(ctx, "role", name, registry)?,
            is_vm: params.flag(&path("virtual_machine"))?,
            possible: ctx.nodes_or(&path("possible_owners"), members, registry)?,
            preferred: as_written(ctx, &path("preferred_owners"), registry)?,
            failback: params.flag(&path("auto_failback"))?,
            looks_alive: params.positive_duration(&path("looks_alive_poll_interval"))?,
            restarts: Limit {
                max: params.integer(&path("restart_threshold"), 0, max)? as u64,
                period: params.duration(&path("restart_period"))?,
                count: vars.restarts,
                timer: vars.restart_period,
            },
            failovers: Limit {
                max: failovers,
                period: params.duration(&path("failover_period"))?,
                count: vars.failovers,
                timer: vars.failover_period,
            },
            retry: params.positive_duration(&path("retry_period_on_failure"))?,
            vars,
        })
    }

    /// The position of a node in the list of owners: the preferred ones, followed by all others.
    fn rank(&self, node: Node) -> usize {
        let index = self.preferred.iter().position(|owner| *owner == node);
        index.unwrap_or(self.preferred.len() + node.index())
    }

    /// The most preferred of these nodes that may run it.
    fn preferred_among(&self, nodes: NodeSet<W>) -> Option<Node> {
        let nodes = nodes & self.possible;
        self.preferred
            .iter()
            .copied()
            .find(|node| nodes.contains(*node))
    }

    /// An operator starts it, if it has failed: it gets all its attempts again.
    pub fn clear(&self, step: &mut Step<'_, W>) {
        if !step.get(self.hosted.signals.failed).is_empty() {
            self.failovers.clear(step);
            self.start_again(step);
        }
    }

    fn start_again(&self, step: &mut Step<'_, W>) {
        self.restarts.clear(step);
        for node in step.get(self.hosted.signals.failed) {
            self.hosted.launch(node, self.hosted.boot, step);
        }
        step.put(self.hosted.signals.failed, NodeSet::EMPTY);
    }

    /// Moves it to another node; `live` if a running virtual machine can be migrated.
    fn move_to(&self, from: NodeSet<W>, to: Node, live: bool, step: &mut Step<'_, W>) {
        let hosted = &self.hosted;
        let running = step.get(hosted.vars.alive) - step.get(hosted.vars.starting);
        let live = live && self.is_vm && from.intersects(running);
        hosted.assign(from, Some(to), step);
        step.remove_all(hosted.signals.failed, from);
        self.restarts.clear(step);
        hosted.launch(
            to,
            if live {
                Delay::Fixed(Nanos::ZERO)
            } else {
                hosted.boot
            },
            step,
        );
    }
}

impl<const W: usize> Wsfc<W> {
    /// The best owner among these nodes.
    fn owner(&self, role: &Role<W>, nodes: NodeSet<W>, step: &Step<'_, W>) -> Option<Node> {
        let preferred = role.preferred_among(nodes);
        preferred.or_else(|| least_loaded(nodes & role.possible, self.hosted(), step))
    }

    pub(super) fn initialise_roles(&self, step: &mut Step<'_, W>) {
        self.hosted()
            .for_each(|hosted| hosted.initialise(NodeSet::EMPTY, step));
        for role in &self.roles {
            let nodes = step.get(self.vars.cluster) & role.hosted.needs.value(step);
            let owner = self.owner(role, nodes, step);
            role.hosted.initialise(owner.into_iter().collect(), step);
        }
    }

    /// Moves the roles off nodes that shut down gracefully.
    pub(super) fn drain(&self, leaving: NodeSet<W>, step: &mut Step<'_, W>) {
        for role in &self.roles {
            let from = step.get(role.hosted.vars.home) & leaving;
            let to = self.owner(role, step.get(self.vars.cluster), step);
            if let Some(to) = to.filter(|_| !from.is_empty()) {
                role.move_to(from, to, self.drains, step);
            }
        }
    }

    /// Nodes have dropped out: their virtual machines wait for them.
    pub(super) fn isolate(&self, dropped: NodeSet<W>, step: &mut Step<'_, W>) {
        let waits = self.times.resiliency > Nanos::ZERO;
        if let Some(vms) = self.vms.filter(|_| waits) {
            step.insert_all(self.signals.isolated, step.get(vms.occupied) & dropped);
        }
        for role in self.roles.iter().filter(|role| role.is_vm && waits) {
            step.insert_all(
                self.signals.isolated,
                step.get(role.hosted.vars.home) & dropped,
            );
        }
    }

    /// Nodes have joined. Failback is decided at this moment only.
    pub(super) fn on_join(&self, joined: NodeSet<W>, step: &mut Step<'_, W>) {
        step.remove_all(self.signals.isolated, joined);
        for role in &self.roles {
            let hosted = &role.hosted;
            // A virtual machine that did not survive on its isolated node is placed again.
            hosted.assign(joined - step.get(hosted.vars.alive), None, step);
            let from = step.get(hosted.vars.home) & step.get(self.vars.cluster);
            if let Some(to) = role.preferred_among(joined)
                && role.failback
                && !from.is_empty()
                && from.iter().all(|owner| role.rank(to) < role.rank(owner))
            {
                role.move_to(from, to, true, step);
            }
        }
    }

    /// A role has failed on this node, or has failed to start.
    fn recover(&self, role: &Role<W>, node: Node, step: &mut Step<'_, W>) {
        let (hosted, here) = (&role.hosted, NodeSet::single(node));
        hosted.end(here, step);
        if role.restarts.admits(step) {
            step.mark(Mark::Return);
            return hosted.launch(node, hosted.boot, step);
        }
        let cluster = step.get(self.vars.cluster);
        let others = (cluster & step.get(self.signals.member) & role.possible)
            .when(cluster.contains(node))
            - here;
        // The nodes are tried in turn, so that each gets an attempt.
        let turn = |other: &Node| (role.rank(*other) < role.rank(node), role.rank(*other));
        let next = others.iter().min_by_key(turn);
        let first = self
            .owner(role, others, step)
            .filter(|_| role.preferred.is_empty() && step.count(role.vars.failovers) == 0);
        match first.or(next) {
            Some(to) if role.failovers.admits(step) => role.move_to(here, to, false, step),
            _ => step.insert(hosted.signals.failed, node),
        }
    }

    /// The nodes on which a health check would find that a role has failed.
    fn failing(&self, role: &Role<W>, step: &Step<'_, W>) -> NodeSet<W> {
        let hosted = &role.hosted;
        let watched = step.get(self.signals.member) & step.get(self.process.works);
        let online = step.get(hosted.vars.home)
            - step.get(hosted.vars.starting)
            - step.get(hosted.signals.failed);
        // The cluster does not look into a virtual machine.
        let software = hosted.software.as_ref().filter(|_| !role.is_vm);
        let failed = software.map_or(NodeSet::EMPTY, |software| software.failed(step));
        (online & watched) - (hosted.healthy(step) - failed)
    }

    pub(super) fn update_roles(&self, step: &mut Step<'_, W>) {
        let (cluster, forced) = (step.get(self.vars.cluster), step.get(self.vars.forced));
        let (member, isolated) = (
            step.get(self.signals.member),
            step.get(self.signals.isolated),
        );
        let up = step.get(self.world.up);
        for role in &self.roles {
            let hosted = &role.hosted;
            let resilient = role.is_vm && self.times.resiliency > Nanos::ZERO;
            let waiting = isolated.when(resilient);
            // Roles end with the Cluster service, except virtual machines that may resume.
            hosted.end(
                self.members - ((member | waiting | cluster.when(resilient)) & up),
                step,
            );
            hosted.assign(self.members - cluster - forced - waiting, None, step);
            step.retain(hosted.signals.failed, step.get(hosted.vars.home) & member);
            for (nodes, claimed) in [(cluster, cluster | waiting), (forced, forced)] {
                if !step.get(hosted.vars.home).intersects(claimed)
                    && let Some(owner) = self.owner(role, nodes & member, step)
                {
                    role.move_to(NodeSet::EMPTY, owner, false, step);
                }
            }
            hosted.publish(member & step.get(self.world.running), step);
            let is_failing = !self.failing(role, step).is_empty();
            step.arm_while(
                role.vars.health_check,
                is_failing,
                Delay::phase(role.looks_alive),
            );
            // Retries that must fail are not simulated; the first that can succeed comes at any time.
            let failed = !step.get(hosted.signals.failed).is_empty();
            let can_start = (member & role.possible).intersects(hosted.needs.value(step));
            step.arm_while(
                role.vars.retry,
                failed && can_start,
                Delay::phase(role.retry),
            );
        }
        for node in self.members {
            let delay = Delay::Fixed(self.times.resiliency);
            step.arm_while(
                self.vars.resiliency.at(node),
                isolated.contains(node),
                delay,
            );
        }
    }

    /// Nodes that are VMs follow the rules of a role with `virtual_machine`.
    pub(super) fn update_vms(&self, step: &mut Step<'_, W>) {
        let Some(vms) = self.vms else { return };
        let (member, cluster) = (step.get(self.signals.member), step.get(self.vars.cluster));
        let isolated = step.get(self.signals.isolated);
        let resuming = (isolated | cluster).when(self.times.resiliency > Nanos::ZERO);
        let gone = self.members - cluster - step.get(self.vars.forced) - isolated;
        let released = (gone & step.get(vms.occupied)).when(!member.is_empty());
        step.put(vms.released, released);
        step.put(vms.stopping, self.members - member - resuming);
        step.put(vms.eligible, member);
        step.put(vms.starting, member);
    }

    pub(super) fn role_timer(&self, timer: Timer, step: &mut Step<'_, W>) {
        if let Some(node) = self.vars.resiliency.node(timer) {
            return step.remove(self.signals.isolated, node);
        }
        for role in &self.roles {
            let vars = &role.vars;
            let failing = match role.hosted.fire(timer, step) {
                Some(node) => NodeSet::single(node).when(role.hosted.start_fails(node, step)),
                None => self.failing(role, step).when(timer == vars.health_check),
            };
            for node in failing {
                self.recover(role, node, step);
                if step.has(role.hosted.signals.failed, node) {
                    step.arm(vars.retry, Delay::Fixed(role.retry));
                }
            }
            if timer == vars.retry {
                step.mark(Mark::Return);
                role.start_again(step);
            }
            for limit in [&role.restarts, &role.failovers] {
                if timer == limit.timer {
                    limit.clear(step);
                }
            }
        }
    }

    /// The rule that keeps a role from working in a running cluster.
    pub(super) fn role_reason<'a>(
        &self,
        role: &'a Role<W>,
        step: &Step<'_, W>,
    ) -> Option<Reason<'a, W>> {
        let hosted = &role.hosted;
        let (home, member) = (step.get(hosted.vars.home), step.get(self.signals.member));
        let failed = step.get(hosted.signals.failed);
        let reason = if !failed.is_empty() {
            Reason::keyed("wsfc.role_failed", failed)
        } else if home.intersects(step.get(self.signals.isolated)) {
            Reason::keyed("wsfc.unmonitored", home)
        } else if home.is_empty() && !member.is_empty() {
            Reason::keyed("wsfc.no_possible_owner", role.possible)
        } else {
            return None;
        };
        let signals = std::slice::from_ref(&hosted.signals.works);
        Some(reason.about(&hosted.name).only_for(signals))
    }
}
