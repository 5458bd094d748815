//! What an operator does around the maintenance of a node: standbys come first, an active node hands its
//! roles over, and load balancers stop using it.

use crate::automaton::{Command, Delay, Node, NodeSet, Registry, SetId, Step, Timer};
use crate::world::sets::union_of;
use quorate_core::variables;

/// A role that an action moves.
pub(crate) struct Role<const W: usize> {
    pub protocol: String,
    pub action: &'static str,
    /// Whether several nodes have it, so that the action names those that leave.
    pub is_sharded: bool,
    pub members: NodeSet<W>,
    pub active: SetId,
    pub ready: SetId,
    /// The nodes that it has been asked to leave.
    pub requested: SetId,
}

pub(crate) struct Balancer<const W: usize> {
    pub protocol: String,
    pub servers: NodeSet<W>,
    /// The actions that disable and enable a server.
    pub actions: &'static [String; 2],
}

variables! {
    struct Progress {
        /// The nodes that have had their turn in this round.
        done: SetId,
        /// The nodes that are handing over their roles.
        leaving: SetId,
        disabled: SetId,
        switchover: Timer,
    }
}

pub(crate) struct Runbook<const W: usize> {
    roles: Vec<Role<W>>,
    balancers: Vec<Balancer<W>>,
    timeout: Delay,
    progress: Progress,
}

pub(super) fn send_action<const W: usize>(
    protocol: &str,
    action: &str,
    nodes: NodeSet<W>,
    step: &mut Step<'_, W>,
) {
    if !nodes.is_empty() {
        step.order(Command::Operator {
            protocol: protocol.to_owned(),
            action: action.to_owned(),
            nodes,
        });
    }
}

impl<const W: usize> Runbook<W> {
    pub fn new(
        name: &str,
        roles: Vec<Role<W>>,
        balancers: Vec<Balancer<W>>,
        timeout: Delay,
        registry: &mut Registry<W>,
    ) -> Self {
        Runbook {
            roles,
            balancers,
            timeout,
            progress: Progress::register(name, registry),
        }
    }

    pub fn reads(&self) -> impl Iterator<Item = SetId> {
        self.roles.iter().flat_map(|role| [role.active, role.ready])
    }

    pub fn protocols(&self) -> impl Iterator<Item = &str> {
        let roles = self.roles.iter().map(|role| role.protocol.as_str());
        roles.chain(
            self.balancers
                .iter()
                .map(|balancer| balancer.protocol.as_str()),
        )
    }

    pub fn owns(&self, timer: Timer) -> bool {
        timer == self.progress.switchover
    }

    /// Takes the next nodes of a round.
    pub fn next(&self, order: &[Node], count: usize, step: &mut Step<'_, W>) -> NodeSet<W> {
        let done = step.get(self.progress.done);
        let unsharded = self.roles.iter().filter(|role| !role.is_sharded);
        let active = union_of(unsharded, |role| step.get(role.active)) - done;
        let others = order
            .iter()
            .filter(|node| !(done | active).contains(**node));
        let last = order.iter().filter(|node| active.contains(**node));
        let next = others.chain(last).take(count).copied().collect();
        step.put_private(self.progress.done, done | next);
        next
    }

    pub fn begin_handover(&self, nodes: NodeSet<W>, step: &mut Step<'_, W>) {
        step.put_private(self.progress.leaving, nodes);
        step.arm(self.progress.switchover, self.timeout);
    }

    /// Asks for the switchovers that are possible now. Returns the nodes once they may be stopped.
    pub fn hand_over(&self, step: &mut Step<'_, W>) -> Option<NodeSet<W>> {
        let leaving = step.get(self.progress.leaving);
        if step.is_armed(self.progress.switchover) {
            let mut is_waiting = false;
            for role in &self.roles {
                is_waiting |= self.request_switchover(role, leaving, step);
            }
            if is_waiting {
                return None;
            }
        }
        self.end_handover(step);
        for balancer in &self.balancers {
            step.insert_all(self.progress.disabled, leaving & balancer.servers);
            send_action(
                &balancer.protocol,
                &balancer.actions[0],
                leaving & balancer.servers,
                step,
            );
        }
        Some(leaving)
    }

    /// Requests the switchover of a role once a successor is ready. Returns whether the role has
    /// yet to arrive on another node.
    fn request_switchover(
        &self,
        role: &Role<W>,
        leaving: NodeSet<W>,
        step: &mut Step<'_, W>,
    ) -> bool {
        let (active, is_asked) = (step.get(role.active), !step.get(role.requested).is_empty());
        let is_leaving = if role.is_sharded {
            active.intersects(leaving)
        } else {
            active.is_subset(leaving)
        };
        if !is_leaving || role.members.is_subset(leaving) {
            return false;
        }
        if is_asked || active.is_empty() {
            return is_asked;
        }
        let ready = step.get(role.ready) - leaving;
        // A node that has had its turn spares a second switchover.
        let done = ready & step.get(self.progress.done);
        let named = if role.is_sharded {
            leaving.when(!ready.is_empty())
        } else if done.is_empty() {
            ready
        } else {
            done
        };
        send_action(&role.protocol, role.action, named, step);
        step.put_private(role.requested, leaving.when(!ready.is_empty()));
        true
    }

    fn end_handover(&self, step: &mut Step<'_, W>) {
        step.cancel(self.progress.switchover);
        step.put_private(self.progress.leaving, NodeSet::EMPTY);
        for role in &self.roles {
            step.put_private(role.requested, NodeSet::EMPTY);
        }
    }

    /// Enables the servers that are not among these.
    pub fn enable_all_but(&self, away: NodeSet<W>, step: &mut Step<'_, W>) {
        let back = step.get(self.progress.disabled) - away;
        step.remove_all(self.progress.disabled, back);
        for balancer in &self.balancers {
            send_action(
                &balancer.protocol,
                &balancer.actions[1],
                back & balancer.servers,
                step,
            );
        }
    }

    pub fn end_round(&self, step: &mut Step<'_, W>) {
        self.end_handover(step);
        step.put_private(self.progress.done, NodeSet::EMPTY);
    }
}
