//! One resource: its operations, timers and state.

use super::constraint::{self, Score};
use super::schedule::Primitive;
use crate::automaton::{
    Counters, Delay, Life, Nanos, Node, NodeSet, Registry, SetId, Step, TimerClass, Timers,
};
use crate::protocol::optional_set::OptionalSet;
use crate::protocol::software::Software;
use crate::protocol::{ProtocolContext, Resolver};
use crate::scenario::document::Value;
use crate::scenario::error::Result;
use crate::scenario::reader;
use quorate_core::{signals, variables};

/// An operation with a time-out.
#[derive(Clone, Copy)]
pub struct Operation {
    pub takes: Delay,
    pub timeout: Nanos,
    /// It fails with this probability when it ends.
    pub failure: f64,
}

impl Operation {
    /// Whether it can exceed its timeout.
    pub fn may_hang(&self) -> bool {
        match self.takes {
            Delay::Fixed(value) => value > self.timeout,
            Delay::Uniform { high, .. } => high > self.timeout,
            Delay::Drawn(_) | Delay::FixedThenDrawn(..) => true,
        }
    }
}

/// What becomes of a resource whose monitor has failed.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum OnFail {
    Restart,
    /// Nothing: it counts as running.
    Ignore,
    /// It is unmanaged until a cleanup.
    Block,
    /// It is stopped, and started nowhere.
    Stop,
    /// Its node is fenced.
    Fence,
    /// Everything leaves its node.
    Standby,
}

const ON_FAIL: [(&str, OnFail); 6] = [
    ("restart", OnFail::Restart),
    ("ignore", OnFail::Ignore),
    ("block", OnFail::Block),
    ("stop", OnFail::Stop),
    ("fence", OnFail::Fence),
    ("standby", OnFail::Standby),
];

/// A resource of the cluster.
pub struct Resource<const W: usize> {
    pub name: String,
    pub start: Operation,
    pub stop: Operation,
    pub promote: Delay,
    pub demote: Delay,
    /// The monitor intervals of the unpromoted and the promoted role. Zero: no monitor.
    monitor: [Nanos; 2],
    /// The duration of a monitor, and its timeout.
    monitor_run: Nanos,
    monitor_timeout: Nanos,
    pub on_fail: OnFail,
    pub life: Option<(Timers, Life)>,
    /// `migration-threshold`; `None` is INFINITY. At zero even a failed start bans no node.
    pub threshold: Option<u64>,
    /// The weight for `priority_fencing_delay`.
    pub priority: i64,
    pub failure_timeout: Nanos,
    pub is_clone: bool,
    interleave: bool,
    pub promoted_max: usize,
    stickiness: Score,
    pub needs: OptionalSet<W>,
    pub promotable: OptionalSet<W>,
    pub preferred: OptionalSet<W>,
    pub software: Option<Software<W>>,
    pub signals: Signals,
    pub vars: ResourceVariables,
    pub timers: ResourceTimers,
}

signals! {
    /// What is true of a resource and what is known of its failures.
    pub struct Signals {
        /// Nodes on which the resource is working. Two nodes for a primitive resource are the split
        /// brain that fencing prevents.
        pub works = "",
        /// Nodes on which the resource is promoted.
        pub promoted,
        /// Nodes on which the resource is known to have failed.
        pub failed,
        /// Nodes on which the resource could not be stopped.
        pub blocked,
        /// Nodes on which the resource may not run until its failures are cleaned up or expire.
        pub banned,
    }
}

variables! {
    /// The private state of a resource.
    pub struct ResourceVariables {
        /// Nodes on which it has started and not ended. Without software, this is its signal.
        pub running: SetId,
        /// The subset of `running` whose software is known to have crashed or to hang.
        pub ailing: SetId,
        /// Nodes on which the cluster believes it active, working or not.
        pub located: SetId,
        /// The subset of `located` that went down while promoted.
        pub lost_promoted: SetId,
        pub starting: SetId,
        pub stopping: SetId,
        pub promoting: SetId,
        pub demoting: SetId,
        /// The node of a restart in progress, where the scheduler still counts it as active.
        pub home: SetId,
        /// Nodes on which it is frozen.
        pub hung: SetId,
        /// Where it is to be started once the copies that ran twice have stopped.
        pub goal: SetId,
        pub fails: Counters,
    }
}

variables! {
    pub struct ResourceTimers {
        /// Until the current operation completes.
        pub operation: Timers,
        pub limit: Timers = "timeout",
        pub detect: Timers = "monitor",
        pub failure_expiry: Timers = "failure_timeout",
    }
}

impl<const W: usize> Resource<W> {
    /// Where the cluster believes it promoted.
    pub fn believed_promoted(&self, step: &Step<'_, W>) -> NodeSet<W> {
        step.get(self.signals.promoted) | step.get(self.vars.lost_promoted)
    }

    /// Reads `resource.NAME` and registers what it needs.
    pub fn new(
        name: &str,
        ctx: &ProtocolContext<'_>,
        members: NodeSet<W>,
        registry: &mut Registry<W>,
    ) -> Result<Self> {
        let params = ctx.parameters;
        let path = |what: &str| format!("resource.{name}.{what}");
        let mut delay = |what: &str| ctx.delay(&path(what), registry);
        let operation = |takes: Delay, what: &str| -> Result<Operation> {
            Ok(Operation {
                takes,
                timeout: params.positive_duration(&path(&format!("{what}_timeout")))?,
                failure: params.share(&path(&format!("{what}_failure")))?,
            })
        };
        let (start, stop) = (delay("start")?, delay("stop")?);
        let (promote, demote) = (delay("promote")?, delay("demote")?);
        let failure = params.distribution(&path("failure"), ctx.files)?;
        let full = format!("{}.{name}", ctx.name);
        let never = failure == crate::automaton::Distribution::Never;
        let life = (!never).then(|| {
            let purpose = format!("{full}.failure");
            let timers = registry.timers_per_node(&purpose, TimerClass::Chance);
            // A cluster manager starts again what has failed.
            (timers, registry.life_of_part(&failure, true))
        });
        let is_clone = params.flag(&path("clone"))?;
        let promoted_max = params.integer(&path("promoted_max"), 0, 1024)? as usize;
        if promoted_max > 0 && !is_clone {
            return Err(params
                .error(&path("promoted_max"), format!("`{name}` is not a clone"))
                .help("add clone = true"));
        }
        let timers = ResourceTimers::register(&full, registry);
        let software = Software::of(ctx, name);
        let signals = Signals::register(&full, members, registry);
        let mut vars = ResourceVariables::register(&full, registry);
        if software.is_none() {
            vars.running = signals.works;
        }
        Ok(Resource {
            name: name.to_owned(),
            start: operation(start, "start")?,
            stop: operation(stop, "stop")?,
            promote,
            demote,
            monitor: monitors(ctx, name)?,
            monitor_run: Nanos::from_seconds(
                params.distribution(&path("monitor_run"), ctx.files)?.mean(),
            ),
            monitor_timeout: params.duration(&path("monitor_timeout"))?,
            on_fail: params.word(&path("on_fail"), &ON_FAIL)?,
            life,
            threshold: threshold(ctx, name)?,
            priority: params.integer(
                &path("priority"),
                -constraint::INFINITY,
                constraint::INFINITY,
            )?,
            failure_timeout: params.duration(&path("failure_timeout"))?,
            is_clone,
            interleave: params.flag(&path("interleave"))?,
            promoted_max,
            stickiness: stickiness(ctx, name, is_clone)?,
            needs: OptionalSet::read(ctx, &path("needs"), members)?,
            promotable: OptionalSet::read(ctx, &path("promotable"), members)?,
            preferred: OptionalSet::read(ctx, &path("preferred"), NodeSet::EMPTY)?,
            software,
            signals,
            vars,
            timers,
        })
    }

    pub fn link(&mut self, resolve: &Resolver<'_, W>) -> Result<()> {
        self.needs.link(resolve)?;
        self.promotable.link(resolve)?;
        self.preferred.link(resolve)
    }

    /// Starts `failure-timeout`, unless it is zero: then failures never expire.
    pub fn arm_failure_expiry(&self, node: Node, step: &mut Step<'_, W>) {
        if self.failure_timeout > Nanos::ZERO {
            let timer = self.timers.failure_expiry.at(node);
            step.arm(timer, Delay::Fixed(self.failure_timeout));
        }
    }

    /// Cancels the next random failure of an instance.
    pub fn cancel_failure(&self, node: Node, step: &mut Step<'_, W>) {
        if let Some((timers, _)) = &self.life {
            step.cancel(timers.at(node));
        }
    }

    /// The nodes on which a monitor would succeed.
    pub fn healthy(&self, step: &Step<'_, W>) -> NodeSet<W> {
        step.get(self.vars.running) - step.get(self.vars.ailing)
    }

    pub fn is_hung(&self, node: Node, step: &Step<'_, W>) -> bool {
        let mut software = self.software.iter();
        step.has(self.vars.hung, node) || software.any(|daemon| daemon.hung(step).contains(node))
    }

    /// The time until a monitor detects a failure; `None` if the role has no monitor.
    pub fn detection_delay(&self, promoted: bool, hangs: bool) -> Option<Delay> {
        let interval = self.monitor[usize::from(promoted)];
        let takes = if hangs {
            self.monitor_timeout
        } else {
            self.monitor_run
        };
        (interval > Nanos::ZERO).then(|| Delay::after(takes, interval))
    }

    /// The scheduler's view of this resource, before any constraint.
    pub fn primitive(&self, nodes: usize) -> Primitive {
        Primitive {
            stickiness: self.stickiness,
            is_clone: self.is_clone,
            interleave: self.interleave,
            promoted_max: self.promoted_max,
            location: vec![0; nodes],
        }
    }
}

/// A monitor without a role checks unpromoted instances. Agents define one for each role, which pcs
/// adopts unless the user specifies a monitor.
fn monitors(ctx: &ProtocolContext<'_>, name: &str) -> Result<[Nanos; 2]> {
    let params = ctx.parameters;
    let (plain, promoted) = (
        format!("resource.{name}.monitor"),
        format!("resource.{name}.monitor_promoted"),
    );
    let interval = params.duration(&plain)?;
    let of_promoted = match params.text(&promoted) {
        Ok("") if params.is_own(&plain) => Nanos::ZERO,
        Ok("") => interval,
        _ => params.duration(&promoted)?,
    };
    Ok([interval, of_promoted])
}

/// `INFINITY` or a number.
fn threshold(ctx: &ProtocolContext<'_>, name: &str) -> Result<Option<u64>> {
    let path = format!("resource.{name}.migration_threshold");
    match &ctx.parameters.item(&path).value {
        Value::Text(text) if constraint::score(text) == Ok(constraint::INFINITY) => Ok(None),
        _ => match ctx.parameters.integer(&path, 0, 1_000_000) {
            Ok(failures) => Ok(Some(failures as u64)),
            Err(error) => Err(error.with_choices(["1", "INFINITY"].into_iter())),
        },
    }
}

fn stickiness(ctx: &ProtocolContext<'_>, name: &str, is_clone: bool) -> Result<Score> {
    let params = ctx.parameters;
    let item = params.item(&format!("resource.{name}.stickiness"));
    let read = |item: &crate::scenario::document::Item| match &item.value {
        Value::Text(text) => {
            constraint::score(text).map_err(|message| item.error(message, "stickiness"))
        }
        _ => reader::integer(item, -constraint::INFINITY, constraint::INFINITY),
    };
    match &item.value {
        Value::Text(text) if text == "inherit" && is_clone => Ok(1),
        Value::Text(text) if text == "inherit" => read(params.item("resource_stickiness")),
        _ => read(item),
    }
}
