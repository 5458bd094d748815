//! Reachability between nodes, and from clients.
//!
//! The network knows paths, not whether the machines at their ends run: that is
//! `node.running`. So nothing here happens when a node fails, and a model pays
//! for the network only when a cable or a switch is touched.
//!
//! A virtual machine has the paths of its host, less its own cuts, and always reaches the VMs
//! beside it. A partition that lists it puts it on that side, wherever its host is.

use super::WorldSignals;
use super::vms::Guests;
use crate::automaton::{
    Automaton, Command, Mark, Node, NodeSet, Registry, SetId, Sets, Step, Timer,
};
use crate::world::sets::union_of;

/// The automaton of switches, cables and partitions.
pub struct Network<const W: usize> {
    all: NodeSet<W>,
    reach: Sets,
    severed: SetId,
    carrier: SetId,
    clients: SetId,
    /// Nodes behind a working switch; kept by the shared components.
    connected: SetId,
    /// The sides of random partitions, for each node and for the clients; written by `Partitions`.
    random_side: Sets,
    random_client_side: SetId,
    /// Nodes whose cable is pulled.
    unplugged: SetId,
    /// Nodes whose packets are dropped on the way, with the link still up.
    filtered: SetId,
    /// The nodes on the same side of a partition, for each node.
    side: Sets,
    /// The nodes to which the direct path is cut, for each node.
    blocked: Sets,
    /// Nodes cut off from the clients by a partition or a cut path.
    client_side: SetId,
    client_blocked: SetId,
    hosting: Option<Hosting<W>>,
}

/// What a network with virtual machines has besides.
struct Hosting<const W: usize> {
    guests: Guests<W>,
    /// The VMs that the partition of a script lists.
    listed: SetId,
    /// The nodes with a side of their own in the spontaneous partitions; empty while there is none.
    listed_at_random: SetId,
}

impl<const W: usize> Network<W> {
    /// The network of a scenario. `connected` is kept by the shared components,
    /// `random_sides` by the random partitions.
    pub fn new(
        registry: &mut Registry<W>,
        signals: &WorldSignals,
        connected: SetId,
        random_sides: (Sets, SetId),
    ) -> Self {
        let (random_side, random_client_side) = random_sides;
        Network {
            all: registry.all_nodes(),
            reach: signals.reach,
            severed: signals.severed,
            carrier: signals.carrier,
            clients: signals.clients,
            connected,
            random_side,
            random_client_side,
            unplugged: registry.private_set("net.unplugged"),
            filtered: registry.private_set("net.filtered"),
            side: registry.private_sets("net.side"),
            blocked: registry.private_sets("net.blocked"),
            client_side: registry.private_set("net.client_side"),
            client_blocked: registry.private_set("net.client_blocked"),
            hosting: None,
        }
    }

    /// Lets VMs follow their hosts. Returns the set in which spontaneous partitions list their nodes.
    pub(crate) fn carry(&mut self, guests: Guests<W>, registry: &mut Registry<W>) -> SetId {
        let hosting = self.hosting.insert(Hosting {
            guests,
            listed: registry.private_set("net.listed"),
            listed_at_random: registry.private_set("net.listed_by_weather"),
        });
        hosting.listed_at_random
    }

    /// Computes paths through two layers of partitions, scripted and random. In each, physical
    /// and listed nodes are *anchored* to their own side; other VMs take that of their host.
    fn update_with_vms(&self, hosting: &Hosting<W>, open: NodeSet<W>, step: &mut Step<'_, W>) {
        let (guests, machines) = (hosting.guests, self.all - hosting.guests.vms);
        // `set`, with each VM outside `anchored` included exactly if its host is.
        let followed = |set: NodeSet<W>, anchored: NodeSet<W>, step: &Step<'_, W>| {
            (set & anchored) | (guests.on(set, step) - anchored)
        };
        let listed = [hosting.listed, hosting.listed_at_random].map(|id| step.get(id) | machines);
        let side = |node: Node, host: Node, step: &Step<'_, W>| {
            let layers = [self.side, self.random_side].into_iter().zip(listed);
            layers.fold(open, |both, (sides, anchored)| {
                let anchor = if anchored.contains(node) { node } else { host };
                both & followed(step.get(sides.at(anchor)), anchored, step)
            })
        };
        for machine in machines {
            let local = guests.on(NodeSet::single(machine), step).with(machine);
            let peers = (open - step.get(self.blocked.at(machine))).when(open.contains(machine));
            let wired = local | followed(peers, machines, step);
            let usual_side = side(machine, machine, step);
            for node in local {
                let side =
                    if node != machine && listed.iter().any(|anchored| anchored.contains(node)) {
                        side(node, machine, step)
                    } else {
                        usual_side
                    };
                let others = (wired & side) - step.get(self.blocked.at(node));
                self.set_reach(node, others.when(open.contains(node)), step);
            }
        }
        let open = open - step.get(self.client_blocked);
        let layers = [self.client_side, self.random_client_side]
            .into_iter()
            .zip(listed);
        let clients = layers.fold(
            open & followed(open, machines, step),
            |all, (side, anchored)| all & followed(step.get(side), anchored, step),
        );
        step.put(self.clients, clients);
    }

    fn set_reach(&self, node: Node, others: NodeSet<W>, step: &mut Step<'_, W>) {
        let reach = others.with(node);
        step.put(self.reach.at(node), reach);
        step.assign(self.severed, node, reach != self.all);
    }

    /// Whether every path worked and still does, so that a move of a VM changes nothing.
    fn stays_whole(&self, hosting: &Hosting<W>, step: &Step<'_, W>) -> bool {
        (step.get(self.severed) | step.get(hosting.listed_at_random)).is_empty()
            && step.get(self.clients) & step.get(self.connected) == self.all
    }

    fn update(&self, step: &mut Step<'_, W>) {
        let carrier = step.get(self.connected) - step.get(self.unplugged);
        let open = carrier - step.get(self.filtered);
        step.put(self.carrier, carrier);
        if let Some(hosting) = &self.hosting {
            return self.update_with_vms(hosting, open, step);
        }
        for node in self.all {
            let side = step.get(self.side.at(node)) & step.get(self.random_side.at(node));
            let others = (side & open) - step.get(self.blocked.at(node));
            self.set_reach(node, others.when(open.contains(node)), step);
        }
        let clients = step.get(self.client_side) & step.get(self.random_client_side) & open;
        step.put(self.clients, clients - step.get(self.client_blocked));
    }

    fn partition(&self, groups: &[NodeSet<W>], clients: NodeSet<W>, step: &mut Step<'_, W>) {
        let groups = apart(groups.iter().copied());
        let named = union_of(&groups, |group| *group);
        for node in self.all {
            let side = groups
                .iter()
                .find(|group| group.contains(node))
                .copied()
                .unwrap_or(self.all - named);
            step.put(self.side.at(node), side);
        }
        if let Some(hosting) = &self.hosting {
            step.put_private(hosting.listed, named);
        }
        step.put(self.client_side, clients);
        step.mark(Mark::Fault);
    }

    fn set_link(&self, a: Option<Node>, b: Option<Node>, cut: bool, step: &mut Step<'_, W>) {
        match (a, b) {
            (Some(a), Some(b)) => {
                step.assign(self.blocked.at(a), b, cut);
                step.assign(self.blocked.at(b), a, cut);
            }
            (Some(node), None) | (None, Some(node)) => {
                step.assign(self.client_blocked, node, cut);
            }
            (None, None) => {}
        }
        step.mark(if cut { Mark::Fault } else { Mark::Return });
    }

    /// Undoes every cut, or the cuts that isolate these nodes.
    fn heal(&self, nodes: NodeSet<W>, step: &mut Step<'_, W>) {
        let healed = nodes.or(self.all);
        for id in [self.unplugged, self.filtered, self.client_blocked] {
            step.remove_all(id, healed);
        }
        for node in self.all {
            let id = self.blocked.at(node);
            let blocked = step.get(id);
            let left = (blocked - healed).when(!healed.contains(node));
            step.put(id, left);
        }
        if nodes.is_empty() {
            for node in self.all {
                step.put(self.side.at(node), self.all);
            }
            step.put(self.client_side, self.all);
        }
        step.mark(Mark::Return);
    }
}

/// Makes groups disjoint, keeping each node in its first, so that paths are symmetric.
pub fn apart<const W: usize>(groups: impl Iterator<Item = NodeSet<W>>) -> Vec<NodeSet<W>> {
    let mut named = NodeSet::EMPTY;
    let without = groups.map(|group| {
        let rest = group - named;
        named |= group;
        rest
    });
    without.collect()
}

impl<const W: usize> Automaton<W> for Network<W> {
    fn name(&self) -> &str {
        "net"
    }

    fn reads(&self) -> Vec<SetId> {
        let sides = self.random_side.of(self.all);
        let hosting = self.hosting.iter();
        let of_vms =
            hosting.flat_map(|hosting| hosting.guests.sets().chain([hosting.listed_at_random]));
        sides
            .chain([self.connected, self.random_client_side])
            .chain(of_vms)
            .collect()
    }

    fn writes(&self) -> Vec<SetId> {
        let reach = self.reach.of(self.all);
        let others = [self.severed, self.carrier, self.clients, self.connected];
        reach.chain(others).collect()
    }

    fn begin(&self, step: &mut Step<'_, W>) {
        for node in self.all {
            step.put(self.side.at(node), self.all);
            step.put(self.random_side.at(node), self.all);
        }
        step.put(self.client_side, self.all);
        step.put(self.random_client_side, self.all);
        step.put(self.connected, self.all);
        self.update(step);
    }

    fn react(&self, step: &mut Step<'_, W>) {
        if !self
            .hosting
            .as_ref()
            .is_some_and(|hosting| self.stays_whole(hosting, step))
        {
            self.update(step);
        }
    }

    fn fire(&self, _timer: Timer, _step: &mut Step<'_, W>) {}

    fn hears(&self, command: &Command<W>) -> bool {
        !matches!(
            command,
            Command::Nodes(..) | Command::Process(..) | Command::Operator { .. }
        )
    }

    fn obey(&self, command: &Command<W>, step: &mut Step<'_, W>) {
        match command {
            Command::CutNodes { nodes, carrier } => {
                let id = if *carrier {
                    self.filtered
                } else {
                    self.unplugged
                };
                step.insert_all(id, *nodes);
                step.mark(Mark::Fault);
            }
            Command::CutLink(a, b) => self.set_link(*a, *b, true, step),
            Command::HealLink(a, b) => self.set_link(*a, *b, false, step),
            Command::Partition { groups, clients } => self.partition(groups, *clients, step),
            Command::Heal(nodes) => self.heal(*nodes, step),
            _ => return,
        }
        self.update(step);
    }
}
