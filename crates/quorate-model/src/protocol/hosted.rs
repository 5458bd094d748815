//! Something that a cluster manager runs on one node at a time: a guest or a clustered role.

use super::ProtocolContext;
use super::optional_set::OptionalSet;
use super::software::Software;
use crate::automaton::narration::Remark;
use crate::automaton::{
    Command, Delay, Distribution, Life, Mark, Nanos, Node, NodeSet, ProcessCommand, Registry,
    SetId, State, Step, Timer, TimerClass, Timers,
};
use crate::scenario::error::Result;
use crate::world::step::StepExt;
use quorate_core::{signals, variables};

/// A guest or role, without the rules that decide where it runs.
pub(crate) struct Hosted<const W: usize> {
    pub name: String,
    pub boot: Delay,
    pub start_failure: f64,
    /// Nodes on which it has its storage and whatever else it depends on.
    pub needs: OptionalSet<W>,
    life: Option<(Timer, Life)>,
    pub software: Option<Software<W>>,
    pub signals: Signals,
    pub vars: Variables,
}

signals! {
    pub(crate) struct Signals {
        /// Nodes on which it has started and is working. Two nodes are a split brain.
        pub works = "",
        /// The node on which the cluster has given up starting it.
        pub failed,
    }
}

variables! {
    pub(crate) struct Variables {
        /// The node that it is assigned to; one in each partition that acts as a cluster.
        pub home: SetId,
        /// Nodes on which it exists, including those on which it is still starting.
        pub alive: SetId,
        pub starting: SetId,
        pub hung: SetId,
        pub start: Timers,
    }
}

/// The names in the table `family`, which must not hide one of the `taken` signals. Only a manager
/// that `has_vms` may have none.
pub(crate) fn names<'a>(
    ctx: &ProtocolContext<'a>,
    family: &str,
    taken: super::Meanings,
    has_vms: bool,
) -> Result<&'a [String]> {
    let params = ctx.parameters;
    let names = params.names(family);
    if names.is_empty() && !has_vms {
        let error = params.error("process", format!("`{}` has no {family}", ctx.name));
        return Err(error.help(format!(
            "add [protocol.{0}.{family}.NAME], or manager = \"{0}\" to a group of VMs",
            ctx.name
        )));
    }
    for name in names {
        let is_signal = taken.iter().any(|(signal, _)| signal == name);
        if is_signal || ctx.process_named(name).is_some() {
            let message = format!("`{name}` is already the name of a signal or a process");
            let error = params.error(&format!("{family}.{name}.start"), message);
            return Err(error.help(format!("rename the {family}; it needs no [process] table")));
        }
    }
    Ok(names)
}

impl<const W: usize> Hosted<W> {
    /// Reads `FAMILY.NAME` and registers its signals and timers.
    pub fn new(
        ctx: &ProtocolContext<'_>,
        family: &str,
        name: &str,
        registry: &mut Registry<W>,
    ) -> Result<Self> {
        let (params, members) = (ctx.parameters, ctx.members());
        let path = |what: &str| format!("{family}.{name}.{what}");
        let full = format!("{}.{name}", ctx.name);
        let failure = params.distribution(&path("failure"), ctx.files)?;
        let life = (failure != Distribution::Never).then(|| {
            let timer = registry.timer(&full, "failure", TimerClass::Chance);
            (timer, registry.life_of_part(&failure, true))
        });
        Ok(Hosted {
            name: name.to_owned(),
            boot: ctx.delay(&path("start"), registry)?,
            start_failure: params.share(&path("start_failure"))?,
            needs: OptionalSet::read(ctx, &path("needs"), members)?,
            life,
            software: Software::of(ctx, name),
            signals: Signals::register(&full, members, registry),
            vars: Variables::register(&full, registry),
        })
    }

    pub fn reads(&self, reads: &mut Vec<SetId>) {
        self.needs.signals(reads);
        reads.extend(self.software.iter().flat_map(Software::reads));
    }

    /// Sets up the steady state, in which it runs on `nodes`.
    pub fn initialise(&self, nodes: NodeSet<W>, step: &mut Step<'_, W>) {
        step.put_private(self.vars.home, nodes);
        step.put_private(self.vars.alive, nodes);
        if let Some((timer, life)) = self.life {
            step.arm_while(timer, !nodes.is_empty(), life.first);
        }
    }

    /// Starts it; it works after `delay`.
    pub fn launch(&self, node: Node, delay: Delay, step: &mut Step<'_, W>) {
        step.insert_private(self.vars.alive, node);
        if let Some(software) = &self.software {
            software.reset(NodeSet::single(node), step);
        }
        if delay != Delay::Fixed(Nanos::ZERO) {
            step.insert_private(self.vars.starting, node);
            step.arm(self.vars.start.at(node), delay);
        }
    }

    /// Draws whether a start on `node` fails.
    pub fn start_fails(&self, node: Node, step: &mut Step<'_, W>) -> bool {
        !self.needs.value(step).contains(node) || step.chance(self.start_failure)
    }

    /// Ends its instances on `nodes`.
    pub fn end(&self, nodes: NodeSet<W>, step: &mut Step<'_, W>) {
        for node in nodes & step.get(self.vars.alive) {
            for id in [self.vars.alive, self.vars.starting, self.vars.hung] {
                step.remove_private(id, node);
            }
            step.cancel(self.vars.start.at(node));
        }
    }

    /// Ends it on `from` and assigns it to `to` instead.
    pub fn assign(&self, from: NodeSet<W>, to: Option<Node>, step: &mut Step<'_, W>) {
        self.end(from, step);
        step.remove_all_private(self.vars.home, from);
        step.insert_all_private(self.vars.home, to.into_iter().collect());
    }

    /// Nodes on which it has started, responds and has what it needs.
    pub fn healthy(&self, step: &Step<'_, W>) -> NodeSet<W> {
        let started = step.get(self.vars.alive) - step.get(self.vars.starting);
        (started - step.get(self.vars.hung)) & self.needs.value(step)
    }

    /// Writes its signal; it can only work on the nodes of `usable`.
    pub fn publish(&self, mut usable: NodeSet<W>, step: &mut Step<'_, W>) {
        if let Some(software) = &self.software {
            software.reset_except(step.get(self.vars.alive), step);
            usable -= software.broken(step);
        }
        step.put(self.signals.works, self.healthy(step) & usable);
        if let Some((timer, life)) = self.life {
            step.arm_while(timer, !step.get(self.vars.alive).is_empty(), life.next);
        }
    }

    /// Handles its own timers. Returns the node on which a start has finished.
    pub fn fire(&self, timer: Timer, step: &mut Step<'_, W>) -> Option<Node> {
        if self.life.is_some_and(|(failure, _)| failure == timer) {
            step.mark(Mark::Fault);
            self.end(step.get(self.vars.alive), step);
        }
        let node = self.vars.start.node(timer)?;
        step.remove_private(self.vars.starting, node);
        Some(node)
    }

    /// Faults that name it as their process.
    pub fn obey(&self, command: &Command<W>, step: &mut Step<'_, W>) {
        let Command::Process(order, name, nodes) = command else {
            return;
        };
        let nodes = *nodes & step.get(self.vars.alive);
        if *name != self.name || nodes.is_empty() {
            return;
        }
        match order {
            ProcessCommand::Freeze => step.insert_all_private(self.vars.hung, nodes),
            ProcessCommand::Thaw => {
                step.remove_all_private(self.vars.hung, nodes);
                return step.mark(Mark::Return);
            }
            ProcessCommand::Kill(_)
            | ProcessCommand::Exit
            | ProcessCommand::Stop
            | ProcessCommand::Restart => self.end(nodes, step),
            _ => return,
        }
        step.mark(Mark::Fault);
    }

    /// A remark if it works on several nodes.
    pub fn split_brain(&self, state: &State<W>) -> Option<Remark<'_, W>> {
        let remark = Remark::if_several("resource-active-twice", state.set(self.signals.works))?;
        Some(remark.about(&self.name))
    }
}

/// The first of the nodes that have the fewest of `all` assigned to them.
pub(crate) fn least_loaded<'a, const W: usize>(
    nodes: NodeSet<W>,
    all: impl Iterator<Item = &'a Hosted<W>> + Clone,
    step: &Step<'_, W>,
) -> Option<Node> {
    let load = |node: &Node| {
        all.clone()
            .filter(|hosted| step.has(hosted.vars.home, *node))
            .count()
    };
    nodes.iter().min_by_key(load)
}
