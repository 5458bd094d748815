//! How the servers look from a balancer: to its checks, and to the requests that it sends.

use super::Haproxy;
use crate::automaton::{NodeSet, Registry, SetId, Step};
use crate::protocol::optional_set::OptionalSet;
use crate::protocol::{ProtocolContext, Resolver};
use crate::scenario::error::Result;
use crate::world::process::ProcessSignals;

/// What the servers do, as the scenario says it.
pub struct Servers<const W: usize> {
    /// Pass the check; accept it and do not answer.
    ok: OptionalSet<W>,
    hang: OptionalSet<W>,
    /// Servers that answer requests, and that hang on them, if that differs from the check.
    good: OptionalSet<W>,
    silent: OptionalSet<W>,
    /// Servers that accept connections, whatever they answer.
    accepts: OptionalSet<W>,
    /// The process behind the address that is checked.
    front: Option<ProcessSignals>,
    /// A plain `check`, which ends when the connection stands.
    pub connects_only: bool,
    /// Where `front` refuses new connections, if it can.
    pub refusing: Option<SetId>,
}

/// How the servers look from one balancer.
#[derive(Clone, Copy, PartialEq, Eq)]
pub struct ServerStates<const W: usize> {
    /// Pass a check.
    pub answers: NodeSet<W>,
    /// Behind a black hole.
    pub vanished: NodeSet<W>,
    /// Accept a check and do not answer.
    pub mute: NodeSet<W>,
    /// Answer requests well.
    pub good: NodeSet<W>,
    /// Accept requests and do not answer.
    pub silent: NodeSet<W>,
    /// Take connections.
    pub open: NodeSet<W>,
}

impl<const W: usize> Servers<W> {
    pub fn read(
        ctx: &ProtocolContext<'_>,
        all: NodeSet<W>,
        registry: &Registry<W>,
    ) -> Result<Self> {
        let params = ctx.parameters;
        let given = |path| OptionalSet::read(ctx, path, NodeSet::EMPTY);
        let front = front(ctx)?;
        Ok(Servers {
            ok: OptionalSet::read(ctx, "check.ok", all)?,
            hang: given("check.hang")?,
            good: given("requests.ok")?,
            silent: given("requests.hang")?,
            accepts: given("accepts")?,
            front,
            refusing: front.and_then(|front| registry.gray.refusing(front.works)),
            connects_only: params.word("check.layer", &[("application", false), ("tcp", true)])?,
        })
    }

    pub fn link(&mut self, resolve: &Resolver<'_, W>) -> Result<()> {
        self.ok.link(resolve)?;
        self.hang.link(resolve)?;
        self.good.link(resolve)?;
        self.silent.link(resolve)?;
        self.accepts.link(resolve)
    }

    /// Whether requests need more than the check does.
    pub fn states_requests(&self) -> bool {
        self.good.is_given()
    }

    /// All signals that are read.
    pub fn signals(&self, signals: &mut Vec<SetId>) {
        self.ok.signals(signals);
        self.hang.signals(signals);
        self.good.signals(signals);
        self.silent.signals(signals);
        self.accepts.signals(signals);
        signals.extend(self.refusing);
        signals.extend(
            self.front
                .iter()
                .flat_map(|front| [front.works, front.active, front.frozen]),
        );
    }

    /// Servers that refuse new connections, but still answer on the open ones.
    pub fn only_refusing(&self, actual: ServerStates<W>, step: &Step<'_, W>) -> NodeSet<W> {
        self.refusing
            .zip(self.front)
            .map_or(NodeSet::EMPTY, |(refusing, front)| {
                (step.get(refusing) & step.get(front.works)) - actual.vanished
            })
    }

    /// `reachable`: the servers of `all` that run and can be reached.
    pub fn actual(
        &self,
        all: NodeSet<W>,
        reachable: NodeSet<W>,
        step: &Step<'_, W>,
    ) -> ServerStates<W> {
        let vanished = all - reachable;
        let reachable = self
            .refusing
            .map_or(reachable, |set| reachable - step.get(set));
        // A process opens its port when it is ready.
        let starting = |front: ProcessSignals| step.get(front.works) - step.get(front.active);
        let reachable = reachable - self.front.map_or(NodeSet::EMPTY, starting);
        let given_or = |set: &OptionalSet<W>, other: NodeSet<W>| {
            if set.is_given() {
                set.value(step) & reachable
            } else {
                other
            }
        };
        let front = |of: fn(&ProcessSignals) -> SetId| {
            let set = self.front.as_ref().map(of);
            set.map_or(NodeSet::EMPTY, |set| step.get(set) & reachable)
        };
        let mute = given_or(&self.hang, front(|process| process.frozen));
        let answers = (reachable & self.ok.value(step)) - mute;
        let silent = given_or(&self.silent, mute.when(!self.good.is_given()));
        let good = given_or(&self.good, answers) - silent;
        let open = given_or(&self.accepts, front(|process| process.works)) | good | silent | mute;
        let (answers, mute) = if self.connects_only {
            (open, NodeSet::EMPTY)
        } else {
            (answers, mute)
        };
        ServerStates {
            answers,
            vanished,
            mute,
            good,
            silent,
            open,
        }
    }
}

/// The process that takes the connections: the first that `check.ok` names, or that of the first
/// protocol whose signal stands there.
fn front(ctx: &ProtocolContext<'_>) -> Result<Option<ProcessSignals>> {
    let Some(ok) = ctx.parameters.set("check.ok")? else {
        return Ok(None);
    };
    let mut names = Vec::new();
    ok.expression.names(&mut names);
    let parts = || names.iter().filter_map(|name| name.text.split_once('.'));
    let named = parts().find_map(|(before, rest)| {
        let name = rest.split('.').next().filter(|_| before == "proc")?;
        ctx.process_named(name)
    });
    let behind = || {
        parts().find_map(|(before, _)| {
            let spec = ctx.protocols.iter().find(|spec| spec.name == before)?;
            ctx.process_named(spec.parameters.text_if_any("process")?)
        })
    };
    Ok(named.or_else(behind))
}

impl<const W: usize> Haproxy<W> {
    /// How the servers look from a balancer now.
    pub(super) fn actual(&self, view: usize, step: &Step<'_, W>) -> ServerStates<W> {
        let reach = step.get(self.world.reach.at(self.views[view].node));
        let reachable = self.all_servers & reach & step.get(self.world.running);
        match &self.impaired {
            Some(net) => self.impaired_states(net, view, reachable, step),
            None => self.behind.actual(self.all_servers, reachable, step),
        }
    }
}
