//! The scheduler's placement: a pure function of the constraints and of where resources run.
//!
//! Pacemaker assigns resources one by one, each after those that it is colocated with (PS
//! pcmk_sched_primitive.c, pcmk_sched_colocation.c). A node's score is the sum of:
//!
//! - location constraints, and stickiness unless a primitive is active on several nodes;
//! - the resource's colocations, except an optional one that would leave no node;
//! - its dependents' scores, weighted by colocation score / INFINITY, at least one point.
//!
//! A dependent's scores include those of its other colocations that have been applied already. The
//! highest score of zero or more wins. Ties go to the current node if that score is positive, else
//! to the node with the fewest resources, then by name.
//! `crates/quorate-model/tests/protocols/pacemaker/simulate.rs` holds this to the original.

use super::constraint::{INFINITY, Score, add};
use crate::automaton::{Node, NodeSet};

/// The promotion score of an instance with current data (ocf:linbit:drbd); others get almost none.
const PREFERRED_SCORE: Score = 10_000;

/// The properties of a resource that affect its placement.
#[derive(Clone, Debug)]
pub struct Primitive {
    pub stickiness: Score,
    /// An instance on every node that may have one.
    pub is_clone: bool,
    /// Whether orderings between clones apply to each node separately.
    pub interleave: bool,
    /// How many instances are promoted.
    pub promoted_max: usize,
    /// Score of each node, by its number.
    pub location: Vec<Score>,
}

/// One side of a constraint: a resource, either started or promoted.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) struct Role {
    pub resource: usize,
    pub promoted: bool,
}

impl Role {
    pub fn new(resource: usize, promoted: bool) -> Self {
        Role { resource, promoted }
    }

    pub fn started(resource: usize) -> Self {
        Role::new(resource, false)
    }

    pub fn promoted(resource: usize) -> Self {
        Role::new(resource, true)
    }
}

/// A colocation: places `dependent` on the nodes of `with`, or elsewhere if the score is negative.
#[derive(Clone, Copy, Debug)]
pub struct ColocationRule {
    pub dependent: usize,
    pub dependent_promoted: bool,
    pub with: usize,
    pub with_promoted: bool,
    pub score: Score,
}

impl ColocationRule {
    fn dependent_role(&self) -> Role {
        Role::new(self.dependent, self.dependent_promoted)
    }
}

/// An ordering: starts (or promotes) `then` after `first`, and stops it before.
#[derive(Clone, Copy, Debug)]
pub struct OrderingRule {
    pub first: usize,
    pub first_promoted: bool,
    pub then: usize,
    pub then_promoted: bool,
    /// Applies to each node separately (interleaved clones).
    pub per_node: bool,
}

impl OrderingRule {
    pub(super) fn first_role(&self) -> Role {
        Role::new(self.first, self.first_promoted)
    }
}

/// The resources, with their colocations (`together`) and orderings (`sequences`).
#[derive(Clone, Debug, Default)]
pub struct Policy {
    pub resources: Vec<Primitive>,
    pub together: Vec<ColocationRule>,
    pub sequences: Vec<OrderingRule>,
    /// The assignment order: resource indices, each after those that it is colocated with.
    pub turn: Vec<usize>,
    /// Per resource: indices of the colocations that its waiting dependents have already applied.
    /// With "A with B" and "A with C", C is assigned knowing that A is tied to B's node.
    pub heard: Vec<Vec<usize>>,
    /// Each node's rank by name, to break ties. If empty, the node's index is used.
    pub rank: Vec<usize>,
}

/// What a scheduler knows of one resource.
#[derive(Clone, Copy, Debug, Default)]
pub struct ResourceStatus<const W: usize> {
    /// Where it runs.
    pub located: NodeSet<W>,
    pub promoted: NodeSet<W>,
    /// Where it has failed too often.
    pub banned: NodeSet<W>,
    /// Which instances can be promoted.
    pub promotable: NodeSet<W>,
    /// The promotable instances that get `PREFERRED_SCORE`.
    pub preferred: NodeSet<W>,
    /// Where it could not be stopped; it stays there.
    pub blocked: NodeSet<W>,
    /// Where it is to be started once the copies that ran twice have stopped.
    pub goal: NodeSet<W>,
}

/// Where a resource should run.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Placement<const W: usize> {
    pub nodes: NodeSet<W>,
    pub promoted: NodeSet<W>,
}

impl<const W: usize> Placement<W> {
    fn in_role(&self, promoted: bool) -> NodeSet<W> {
        if promoted { self.promoted } else { self.nodes }
    }
}

/// The inputs of a scheduler run, and the placements so far.
struct Context<'a, const W: usize> {
    usable: NodeSet<W>,
    statuses: &'a [ResourceStatus<W>],
    placed: &'a [Placement<W>],
}

impl Policy {
    /// Members of a group start in order, and each is where the one before it is.
    pub fn group(&mut self, members: &[usize]) {
        for pair in members.windows(2) {
            self.sequences.push(OrderingRule {
                first: pair[0],
                first_promoted: false,
                then: pair[1],
                then_promoted: false,
                per_node: false,
            });
            self.together.push(ColocationRule {
                dependent: pair[1],
                dependent_promoted: false,
                with: pair[0],
                with_promoted: false,
                score: INFINITY,
            });
        }
    }

    /// A resource, or a group by its members, prefers or avoids a node. What a group prefers
    /// counts once; what it avoids, all its members avoid.
    pub fn locate(&mut self, members: &[usize], node: Node, score: Score) {
        let counted = if score <= -INFINITY { members.len() } else { 1 };
        for member in members.iter().take(counted) {
            let slot = &mut self.resources[*member].location[node.index()];
            *slot = add(*slot, score);
        }
    }

    /// Sorts the resources topologically by colocation. `Err` holds a resource on a cycle.
    pub fn arrange(&mut self) -> Result<(), usize> {
        let mut seen = vec![false; self.resources.len()];
        self.turn.clear();
        self.heard = vec![Vec::new(); self.resources.len()];
        for index in 0..self.resources.len() {
            self.visit(index, &mut Vec::new(), &mut Vec::new(), &mut seen)?;
        }
        Ok(())
    }

    /// Depth-first search. `path` holds the dependents that wait for `index`, and `resolved` their
    /// colocations whose target is already assigned.
    fn visit(
        &mut self,
        index: usize,
        path: &mut Vec<usize>,
        resolved: &mut Vec<usize>,
        seen: &mut [bool],
    ) -> Result<(), usize> {
        if path.contains(&index) {
            return Err(index);
        }
        if !seen[index] {
            path.push(index);
            let before = resolved.len();
            for number in 0..self.together.len() {
                let ColocationRule {
                    dependent, with, ..
                } = self.together[number];
                if dependent == index {
                    self.visit(with, path, resolved, seen)?;
                    resolved.push(number);
                }
            }
            resolved.truncate(before);
            path.pop();
            self.heard[index].clone_from(resolved);
            seen[index] = true;
            self.turn.push(index);
        }
        Ok(())
    }

    /// Places all resources on the `usable` nodes. If `frozen`, nothing new is started or promoted.
    pub fn places<const W: usize>(
        &self,
        usable: NodeSet<W>,
        statuses: &[ResourceStatus<W>],
        frozen: bool,
    ) -> Vec<Placement<W>> {
        let mut placed = vec![Placement::default(); self.resources.len()];
        for &index in &self.turn {
            let status = &statuses[index];
            placed[index] = if frozen {
                let nodes = (status.located & usable) - status.banned;
                let promoted = status.promoted & nodes;
                Placement { nodes, promoted }
            } else {
                self.place(index, usable, statuses, &placed)
            };
        }
        self.drop_unrunnable(&mut placed);
        placed
    }

    fn place<const W: usize>(
        &self,
        index: usize,
        usable: NodeSet<W>,
        statuses: &[ResourceStatus<W>],
        placed: &[Placement<W>],
    ) -> Placement<W> {
        let (resource, status) = (&self.resources[index], &statuses[index]);
        if !status.blocked.is_empty() && !resource.is_clone {
            return Placement {
                nodes: status.blocked,
                promoted: status.blocked & status.promoted,
            };
        }
        let context = Context {
            usable,
            statuses,
            placed,
        };
        let scores = self.scores(Role::started(index), &context);
        if !resource.is_clone {
            let goal = status.goal & usable;
            let nodes = match goal.first() {
                Some(node) if scores[node.index()] >= 0 => NodeSet::single(node),
                _ => self.best(&scores, usable, status.located, placed, 1),
            };
            return Placement {
                nodes,
                promoted: NodeSet::EMPTY,
            };
        }
        // A clone runs on every allowed node; only its promotion is ranked.
        let allowed = |node: Node| scores[node.index()] >= 0;
        let nodes = usable.filter(allowed);
        if resource.promoted_max == 0 {
            return Placement {
                nodes,
                promoted: NodeSet::EMPTY,
            };
        }
        let mut scores = self.scores(Role::promoted(index), &context);
        for node in status.preferred & usable {
            scores[node.index()] = add(scores[node.index()], PREFERRED_SCORE);
        }
        let candidates = nodes & status.promotable;
        let promoted = self.best(
            &scores,
            candidates,
            status.promoted,
            placed,
            resource.promoted_max,
        );
        Placement { nodes, promoted }
    }

    /// The score of each node for a resource, or for its promoted role.
    fn scores<const W: usize>(&self, role: Role, context: &Context<'_, W>) -> Vec<Score> {
        let mut scores = self.base_scores(role, context.statuses);
        let applies = |rule: &&ColocationRule| rule.dependent_role() == role;
        for colocation in self.together.iter().filter(applies) {
            apply_colocation(&mut scores, colocation, context.placed, context.usable);
        }
        let mut path = vec![role.resource];
        self.add_dependent_scores(role, 1.0, context, &mut scores, &mut path);
        scores
    }

    /// The `count` best nodes with a score of zero or more.
    fn best<const W: usize>(
        &self,
        scores: &[Score],
        usable: NodeSet<W>,
        active: NodeSet<W>,
        placed: &[Placement<W>],
        count: usize,
    ) -> NodeSet<W> {
        let resource_count = |node: Node| {
            let here = placed.iter().filter(|other| other.nodes.contains(node));
            here.count()
        };
        let rank = |node: Node| {
            let by_name = self.rank.get(node.index()).copied();
            by_name.unwrap_or(node.index()) as i64
        };
        let mut nodes: Vec<Node> = usable
            .iter()
            .filter(|node| scores[node.index()] >= 0)
            .collect();
        // Two active copies: the one that was restarted was on the last node in 16 of 16
        // trials of the lab.
        let several = active.len() > 1;
        nodes.sort_by_key(|node| {
            let (score, name_rank) = (scores[node.index()], rank(*node));
            let here = active.contains(*node);
            // Ascending order, so `false` wins. The module header lists the tie-breaks.
            (
                -score,
                !(here && score > 0 && !several),
                resource_count(*node),
                !here,
                if several { -name_rank } else { name_rank },
            )
        });
        nodes.into_iter().take(count).collect()
    }

    /// Location, failures and stickiness.
    fn base_scores<const W: usize>(
        &self,
        role: Role,
        statuses: &[ResourceStatus<W>],
    ) -> Vec<Score> {
        let (resource, status) = (&self.resources[role.resource], &statuses[role.resource]);
        let mut scores = resource.location.clone();
        let active = if role.promoted {
            status.promoted
        } else {
            status.located
        };
        let sticks = resource.is_clone || active.len() == 1;
        for (number, score) in scores.iter_mut().enumerate() {
            let node = Node(number as u16);
            if status.banned.contains(node) {
                *score = -INFINITY;
            } else if sticks && active.contains(node) {
                *score = add(*score, resource.stickiness);
            }
        }
        scores
    }

    /// Adds the weighted scores of the resources colocated with `with`, recursively.
    /// Weights multiply along `path`, which starts at the resource being assigned.
    fn add_dependent_scores<const W: usize>(
        &self,
        with: Role,
        weight: f64,
        context: &Context<'_, W>,
        scores: &mut Vec<Score>,
        path: &mut Vec<usize>,
    ) {
        let usable = context.usable;
        let applied = self.heard.get(path[0]).map_or(&[][..], Vec::as_slice);
        let follows = |rule: &&ColocationRule| Role::new(rule.with, rule.with_promoted) == with;
        for colocation in self.together.iter().filter(follows) {
            let dependent = colocation.dependent_role();
            if path.contains(&dependent.resource) {
                continue;
            }
            let weight = weight * colocation.score as f64 / INFINITY as f64;
            let mut dependent_scores = self.base_scores(dependent, context.statuses);
            let rules = applied.iter().map(|number| &self.together[*number]);
            let rules = rules.filter(|rule| rule.dependent_role() == dependent);
            for colocation in rules {
                apply_colocation(&mut dependent_scores, colocation, context.placed, usable);
            }
            let mut merged = scores.clone();
            for node in usable {
                let index = node.index();
                merged[index] = add(merged[index], weigh(dependent_scores[index], weight));
            }
            // Ignore a dependent whose preferences would leave no allowed node.
            if usable.iter().any(|node| merged[node.index()] >= 0) {
                path.push(dependent.resource);
                self.add_dependent_scores(dependent, weight, context, &mut merged, path);
                path.pop();
                *scores = merged;
            }
        }
    }

    /// Removes instances that are ordered after one without a placement, up to a fixed point.
    fn drop_unrunnable<const W: usize>(&self, placed: &mut [Placement<W>]) {
        loop {
            let mut changed = false;
            for ordering in &self.sequences {
                let first_nodes = placed[ordering.first].in_role(ordering.first_promoted);
                let then = &mut placed[ordering.then];
                let then_nodes = if ordering.then_promoted {
                    &mut then.promoted
                } else {
                    &mut then.nodes
                };
                let runnable = if ordering.per_node {
                    *then_nodes & first_nodes
                } else if first_nodes.is_empty() {
                    NodeSet::EMPTY
                } else {
                    *then_nodes
                };
                if runnable != *then_nodes {
                    *then_nodes = runnable;
                    then.promoted &= runnable;
                    changed = true;
                }
            }
            if !changed {
                return;
            }
        }
    }
}

/// Scales a dependent's score, never rounding a nonzero one to zero. Under anti-colocation, a node
/// that the dependent avoids gains nothing.
fn weigh(score: Score, weight: f64) -> Score {
    if weight < 0.0 && score < 0 {
        return 0;
    }
    let weighed = (weight * score as f64).round() as Score;
    match weighed {
        0 => score.signum() * if weight < 0.0 { -1 } else { 1 },
        _ => weighed,
    }
}

/// Adjusts a dependent's scores for one colocation whose target has been assigned.
fn apply_colocation<const W: usize>(
    scores: &mut Vec<Score>,
    colocation: &ColocationRule,
    placed: &[Placement<W>],
    usable: NodeSet<W>,
) {
    let targets = placed[colocation.with].in_role(colocation.with_promoted);
    if targets.is_empty() && colocation.score < 0 {
        return;
    }
    let mut adjusted = scores.clone();
    for (number, score) in adjusted.iter_mut().enumerate() {
        let beside = targets.contains(Node(number as u16));
        // A target that runs nowhere penalises every node. A mandatory colocation bans the other
        // nodes; any other adds its score on the target's nodes.
        if targets.is_empty() {
            *score = add(*score, -colocation.score);
        } else if colocation.score >= INFINITY && !beside {
            *score = -INFINITY;
        } else if beside && colocation.score < INFINITY {
            *score = add(*score, colocation.score);
        }
    }
    let optional = colocation.score.abs() < INFINITY;
    if !optional || usable.iter().any(|node| adjusted[node.index()] >= 0) {
        *scores = adjusted;
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    type Nodes = NodeSet<1>;

    fn primitive(location: &[Score]) -> Primitive {
        Primitive {
            stickiness: 0,
            is_clone: false,
            interleave: false,
            promoted_max: 0,
            location: location.to_vec(),
        }
    }

    fn nodes(members: &[u16]) -> Nodes {
        members.iter().map(|&n| Node(n)).collect()
    }

    fn with(dependent: usize, with: usize, score: Score) -> ColocationRule {
        ColocationRule {
            dependent,
            dependent_promoted: false,
            with,
            with_promoted: false,
            score,
        }
    }

    fn policy(resources: Vec<Primitive>, together: Vec<ColocationRule>) -> Policy {
        let mut policy = Policy {
            resources,
            together,
            ..Policy::default()
        };
        policy.arrange().expect("no cycle");
        policy
    }

    fn runs_on(placed: &[Placement<1>]) -> Vec<Nodes> {
        placed.iter().map(|place| place.nodes).collect()
    }

    #[test]
    fn colocation_targets_avoid_a_node_that_their_dependent_avoids() {
        // WebServer with VirtualIP with WebFS; WebServer avoids node 2.
        let free = || primitive(&[0, 0]);
        let web = primitive(&[100, -INFINITY]);
        let policy = policy(
            vec![web, free(), free()],
            vec![with(0, 1, INFINITY), with(1, 2, INFINITY)],
        );
        let statuses = vec![ResourceStatus::default(); 3];
        let both = policy.places(nodes(&[0, 1]), &statuses, false);
        assert_eq!(runs_on(&both), [nodes(&[0]), nodes(&[0]), nodes(&[0])]);
        // Without node 1 the others run, and the web server runs nowhere.
        let single = policy.places(nodes(&[1]), &statuses, false);
        assert_eq!(runs_on(&single), [nodes(&[]), nodes(&[1]), nodes(&[1])]);
    }

    #[test]
    fn stickiness_outweighs_a_small_preference() {
        let mut web = primitive(&[50, 0]);
        let mut statuses = [ResourceStatus {
            located: nodes(&[1]),
            ..ResourceStatus::default()
        }];
        let home = policy(vec![web.clone()], vec![]);
        assert_eq!(
            runs_on(&home.places(nodes(&[0, 1]), &statuses, false)),
            [nodes(&[0])]
        );
        web.stickiness = 100;
        let stays = policy(vec![web], vec![]);
        assert_eq!(
            runs_on(&stays.places(nodes(&[0, 1]), &statuses, false)),
            [nodes(&[1])]
        );
        // Two copies: neither sticks.
        statuses[0].located = nodes(&[0, 1]);
        assert_eq!(
            runs_on(&stays.places(nodes(&[0, 1]), &statuses, false)),
            [nodes(&[0])]
        );
    }

    #[test]
    fn resources_spread_and_stay_away_from_each_other() {
        let free = || primitive(&[0, 0]);
        let spread = policy(vec![free(), free()], vec![]);
        let statuses = vec![ResourceStatus::default(); 2];
        assert_eq!(
            runs_on(&spread.places(nodes(&[0, 1]), &statuses, false)),
            [nodes(&[0]), nodes(&[1])]
        );
        let apart = policy(vec![free(), free()], vec![with(1, 0, -INFINITY)]);
        assert_eq!(
            runs_on(&apart.places(nodes(&[0]), &statuses, false)),
            [nodes(&[0]), nodes(&[])]
        );
    }

    #[test]
    fn dependents_follow_the_promoted_instance() {
        let mut drbd = primitive(&[0, 0]);
        (drbd.is_clone, drbd.promoted_max, drbd.stickiness) = (true, 1, 1);
        let promoted = ColocationRule {
            with_promoted: true,
            ..with(1, 0, INFINITY)
        };
        let mut policy = policy(vec![drbd, primitive(&[0, 0])], vec![promoted]);
        policy.sequences.push(OrderingRule {
            first: 0,
            first_promoted: true,
            then: 1,
            then_promoted: false,
            per_node: false,
        });
        let mut statuses = [
            ResourceStatus {
                promotable: nodes(&[1]),
                ..ResourceStatus::default()
            },
            ResourceStatus::default(),
        ];
        let placed = policy.places(nodes(&[0, 1]), &statuses, false);
        assert_eq!(
            placed[0],
            Placement {
                nodes: nodes(&[0, 1]),
                promoted: nodes(&[1])
            }
        );
        assert_eq!(placed[1].nodes, nodes(&[1]));
        statuses[0].promotable = nodes(&[]);
        assert_eq!(
            policy.places(nodes(&[0, 1]), &statuses, false)[1].nodes,
            nodes(&[])
        );
    }

    /// The web server of the best known guide: with its address, and with a file system that is with
    /// the promoted disk. `crm_simulate` 2.1.5 puts all on one node.
    #[test]
    fn a_shared_dependent_puts_both_targets_on_one_node() {
        let free = || primitive(&[0, 0]);
        let mut disk = free();
        (disk.is_clone, disk.promoted_max, disk.stickiness) = (true, 1, 1);
        let promoted = ColocationRule {
            with_promoted: true,
            ..with(3, 2, INFINITY)
        };
        let [address, web, filesystem] = [free(), free(), free()];
        let policy = policy(
            vec![address, web, disk, filesystem],
            vec![with(1, 0, INFINITY), promoted, with(1, 3, INFINITY)],
        );
        let mut statuses = vec![ResourceStatus::default(); 4];
        (statuses[2].promotable, statuses[2].preferred) = (nodes(&[0, 1]), nodes(&[0, 1]));
        let placed = policy.places(nodes(&[0, 1]), &statuses, false);
        assert_eq!(placed[2].promoted, nodes(&[0]));
        for index in [0, 1, 3] {
            assert_eq!(placed[index].nodes, nodes(&[0]), "resource {index}");
        }
    }

    #[test]
    fn no_stopped_resource_is_started_while_frozen() {
        let policy = policy(vec![primitive(&[0, 0]), primitive(&[0, 0])], vec![]);
        let statuses = [
            ResourceStatus {
                located: nodes(&[1]),
                ..ResourceStatus::default()
            },
            ResourceStatus::default(),
        ];
        let placed = policy.places(nodes(&[0, 1]), &statuses, true);
        assert!(placed[1].nodes.is_empty());
    }

    #[test]
    fn a_colocation_cycle_is_detected() {
        let mut policy = Policy {
            resources: vec![primitive(&[0]), primitive(&[0])],
            together: vec![with(0, 1, 5), with(1, 0, 5)],
            ..Policy::default()
        };
        assert!(policy.arrange().is_err());
    }
}
