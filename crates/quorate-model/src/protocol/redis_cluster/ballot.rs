//! The masters that an instance reaches, and the roles of instances.

use super::RedisCluster;
use crate::automaton::voting::{Ballot, Voting};
use crate::automaton::{Node, NodeSet, SetId, Step};

impl<const W: usize> Voting<W> for RedisCluster<W> {
    fn observers(&self, step: &Step<'_, W>) -> NodeSet<W> {
        step.get(self.vars.alive)
    }

    fn ballot(&self, node: Node, step: &Step<'_, W>) -> Ballot {
        let here = step.get(self.opinions.linked.at(node)).with(node) & step.get(self.vars.alive);
        let mut ballot = Ballot::majority(self.owners(node, step), here);
        for voter in &mut ballot.voters {
            voter.node = voter.node.map(|i| self.node(i));
        }
        ballot.noting(self.all.len() > self.layout.shards, "masters_only")
    }

    fn host(&self, observer: Node) -> Node {
        self.node(observer)
    }

    fn hosts_with(&self, role: &str, process: SetId, step: &Step<'_, W>) -> NodeSet<W> {
        let instances = step
            .get(self.vars.alive)
            .filter(|i| self.layout.instances[i.index()].process.works == process);
        let masters = instances.filter(|i| self.is_owner(i, step));
        self.nodes_of(match role {
            "master" => masters,
            "replica" => instances - masters,
            "candidate" => instances & step.get(self.vars.requesting),
            _ => instances,
        })
    }
}
