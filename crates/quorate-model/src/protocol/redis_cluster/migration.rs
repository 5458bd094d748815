//! Replica migration: a master that has lost all its replicas gets one from a master with several.

use super::{Instance, RedisCluster};
use crate::automaton::{NodeSet, Step};
use crate::protocol::redis_claim::Claim;
use crate::world::step::StepExt;

impl<const W: usize> RedisCluster<W> {
    /// The replicas of a shard that `i` takes for working, and whether there are others.
    fn replicas_of(&self, shard: usize, i: Instance, step: &Step<'_, W>) -> (NodeSet<W>, bool) {
        let owner = self.view(i, shard, step).owner();
        let follows = |x| self.shard_of(x, step) == shard;
        let all: NodeSet<W> = self.all.without(owner).filter(follows);
        let working = (all & step.get(self.opinions.contact.at(i)).with(i)) - self.accused(i, step);
        (working, working != all)
    }

    /// A shard whose master has lost all its replicas, as `i` sees it.
    fn orphan(&self, i: Instance, step: &Step<'_, W>) -> Option<usize> {
        let home = self.shard_of(i, step);
        let others = (0..self.layout.shards).filter(|shard| *shard != home);
        let heard = step.get(self.opinions.contact.at(i)) - self.accused(i, step);
        others.into_iter().find(|shard| {
            let view = self.view(i, *shard, step);
            let (working, missing) = self.replicas_of(*shard, i, step);
            // A master that never had a replica is left alone.
            let had_one = missing || view.epoch() != Claim::first(*shard).epoch();
            heard.contains(view.owner()) && working.is_empty() && had_one
        })
    }

    /// Whether `i` is the first replica of a master that has the most, and can spare one.
    fn should_migrate(&self, i: Instance, step: &Step<'_, W>) -> bool {
        let home = self.shard_of(i, step);
        let (siblings, _) = self.replicas_of(home, i, step);
        let max_replicas = || {
            (0..self.layout.shards)
                .map(|shard| self.replicas_of(shard, i, step).0.len())
                .max()
        };
        siblings.first() == Some(i)
            && siblings.len() > self.settings.migration_barrier.max(1)
            && Some(siblings.len()) == max_replicas()
    }

    /// Begins or gives up a migration of `i`.
    pub(super) fn update_migration(&self, i: Instance, step: &mut Step<'_, W>) {
        if self.is_owner(i, step) {
            return;
        }
        let timer = self.timers.migration.at(i);
        let possible = self.settings.migration && self.should_migrate(i, step);
        let is_wanted = possible && self.orphan(i, step).is_some();
        step.arm_while(timer, is_wanted, self.settings.migration_delay);
    }

    /// `i` follows the orphaned master from now on, and needs all its data.
    pub(super) fn migrate(&self, i: Instance, step: &mut Step<'_, W>) {
        if let Some(shard) = self.orphan(i, step) {
            step.set_count(self.shard.at(i), shard as u64);
            step.remove(self.vars.synced, i);
            step.insert(self.vars.expired, i);
            step.cancel(self.timers.sync.at(i));
        }
    }
}
