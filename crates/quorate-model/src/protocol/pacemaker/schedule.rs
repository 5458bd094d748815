//! Where the scheduler wants everything to run: a function of scores and of what runs
//! where, without any time.
//!
//! Pacemaker assigns resources one by one, those that others are colocated with first
//! (PS pcmk_sched_primitive.c, pcmk_sched_colocation.c). A node's score is the sum of location
//! constraints, stickiness where the resource runs on one node alone, and colocations. What a
//! dependent resource prefers counts as well, by the share that the score of its colocation has of
//! INFINITY, at least one point, and so does where the dependent one is already drawn to by others
//! that it is colocated with. A colocation that is optional and leaves no node at all is left
//! out. The highest score of zero or more wins; among equals the node on which the resource runs if
//! that score is positive, else the one with the fewest resources, then by name.
//! `crates/quorate-model/tests/protocols/pacemaker/simulate.rs` holds this to the original.

use super::constraint::{INFINITY, Score, add};
use crate::automaton::{Node, NodeSet};

/// What agents give an instance with current data, where others get next to nothing
/// (ocf:linbit:drbd).
const PREFERRED: Score = 10_000;

/// A resource, as far as its place is concerned.
#[derive(Clone, Debug)]
pub struct Primitive {
    pub stickiness: Score,
    /// An instance on every node that may have one.
    pub is_clone: bool,
    /// Does an instance wait only for those on its own node?
    pub interleave: bool,
    /// How many instances are promoted.
    pub promoted_max: usize,
    /// Score of each node, by its number.
    pub location: Vec<Score>,
}

/// One resource should be where another one is, or not be there.
#[derive(Clone, Copy, Debug)]
pub struct Together {
    pub dependent: usize,
    pub dependent_promoted: bool,
    pub with: usize,
    pub with_promoted: bool,
    pub score: Score,
}

/// One resource is started after another one, and stopped before it.
#[derive(Clone, Copy, Debug)]
pub struct Sequence {
    pub first: usize,
    pub first_promoted: bool,
    pub then: usize,
    pub then_promoted: bool,
    /// Each instance for itself.
    pub per_node: bool,
}

/// All constraints.
#[derive(Clone, Debug, Default)]
pub struct Policy {
    pub resources: Vec<Primitive>,
    pub together: Vec<Together>,
    pub sequences: Vec<Sequence>,
    /// The order in which places are assigned.
    pub turn: Vec<usize>,
    /// For each resource the colocations, by number, that have already had their say when its turn
    /// comes: those of resources whose own turn waits for it.
    pub heard: Vec<Vec<usize>>,
    /// The place of each node in the order of the names; the order of the numbers where empty.
    pub rank: Vec<usize>,
}

/// What a scheduler knows of one resource.
#[derive(Clone, Copy, Debug, Default)]
pub struct Known<const W: usize> {
    /// Where it runs.
    pub located: NodeSet<W>,
    pub promoted: NodeSet<W>,
    /// Where it has failed too often.
    pub banned: NodeSet<W>,
    /// Which instances can be promoted.
    pub promotable: NodeSet<W>,
    /// Those among them that are promoted before others.
    pub preferred: NodeSet<W>,
    /// Where it could not be stopped; it stays there.
    pub blocked: NodeSet<W>,
    /// Where it is to be started once the copies that ran twice have stopped.
    pub goal: NodeSet<W>,
}

/// Where a resource should run.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Place<const W: usize> {
    pub nodes: NodeSet<W>,
    pub promoted: NodeSet<W>,
}

/// What is known while places are assigned.
struct Around<'a, const W: usize> {
    usable: NodeSet<W>,
    known: &'a [Known<W>],
    places: &'a [Place<W>],
}

impl Policy {
    /// Members of a group start in order, and each is where the one before it is.
    pub fn group(&mut self, members: &[usize]) {
        for pair in members.windows(2) {
            self.sequences.push(Sequence {
                first: pair[0],
                first_promoted: false,
                then: pair[1],
                then_promoted: false,
                per_node: false,
            });
            self.together.push(Together {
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

    /// Puts those that others are colocated with first. `Err` with a resource that is
    /// colocated with itself in the end.
    pub fn arrange(&mut self) -> Result<(), usize> {
        let mut seen = vec![false; self.resources.len()];
        self.turn.clear();
        self.heard = vec![Vec::new(); self.resources.len()];
        for index in 0..self.resources.len() {
            self.arrange_one(index, &mut Vec::new(), &mut Vec::new(), &mut seen)?;
        }
        Ok(())
    }

    fn arrange_one(
        &mut self,
        index: usize,
        above: &mut Vec<usize>,
        said: &mut Vec<usize>,
        seen: &mut [bool],
    ) -> Result<(), usize> {
        if above.contains(&index) {
            return Err(index);
        }
        if !seen[index] {
            above.push(index);
            let before = said.len();
            for number in 0..self.together.len() {
                let Together {
                    dependent, with, ..
                } = self.together[number];
                if dependent == index {
                    self.arrange_one(with, above, said, seen)?;
                    said.push(number);
                }
            }
            said.truncate(before);
            above.pop();
            self.heard[index].clone_from(said);
            seen[index] = true;
            self.turn.push(index);
        }
        Ok(())
    }

    /// Where everything should run on these nodes. Under `frozen` nothing is started
    /// that does not run.
    pub fn places<const W: usize>(
        &self,
        usable: NodeSet<W>,
        known: &[Known<W>],
        frozen: bool,
    ) -> Vec<Place<W>> {
        let mut places = vec![Place::default(); self.resources.len()];
        for &index in &self.turn {
            let own = &known[index];
            places[index] = if frozen {
                let nodes = (own.located & usable) - own.banned;
                let promoted = own.promoted & nodes;
                Place { nodes, promoted }
            } else {
                self.place(index, usable, known, &places)
            };
        }
        self.drop_unordered(&mut places);
        places
    }

    fn place<const W: usize>(
        &self,
        index: usize,
        usable: NodeSet<W>,
        known: &[Known<W>],
        places: &[Place<W>],
    ) -> Place<W> {
        let (resource, own) = (&self.resources[index], &known[index]);
        if !own.blocked.is_empty() && !resource.is_clone {
            return Place {
                nodes: own.blocked,
                promoted: own.blocked & own.promoted,
            };
        }
        let scores = self.scores(index, usable, known, places, false);
        if !resource.is_clone {
            let goal = own.goal & usable;
            let nodes = match goal.first() {
                Some(node) if scores[node.index()] >= 0 => NodeSet::single(node),
                _ => self.best(&scores, usable, own.located, places, 1),
            };
            return Place {
                nodes,
                promoted: NodeSet::EMPTY,
            };
        }
        let allowed = |node: &Node| scores[node.index()] >= 0;
        let nodes: NodeSet<W> = usable.iter().filter(allowed).collect();
        if resource.promoted_max == 0 {
            return Place {
                nodes,
                promoted: NodeSet::EMPTY,
            };
        }
        let mut scores = self.scores(index, usable, known, places, true);
        for node in own.preferred & usable {
            scores[node.index()] = add(scores[node.index()], PREFERRED);
        }
        let able = nodes & own.promotable;
        let promoted = self.best(&scores, able, own.promoted, places, resource.promoted_max);
        Place { nodes, promoted }
    }

    /// The score of each node for a resource, or for its promoted role.
    fn scores<const W: usize>(
        &self,
        index: usize,
        usable: NodeSet<W>,
        known: &[Known<W>],
        places: &[Place<W>],
        promoted: bool,
    ) -> Vec<Score> {
        let mut scores = self.own_scores(index, known, promoted);
        let bound = |t: &&Together| t.dependent == index && t.dependent_promoted == promoted;
        for together in self.together.iter().filter(bound) {
            bind(&mut scores, together, places, usable);
        }
        let mut above = vec![index];
        let around = Around {
            usable,
            known,
            places,
        };
        self.follow_dependents((index, promoted), 1.0, &around, &mut scores, &mut above);
        scores
    }

    /// The best nodes, so many, among those that are allowed.
    fn best<const W: usize>(
        &self,
        scores: &[Score],
        usable: NodeSet<W>,
        active: NodeSet<W>,
        places: &[Place<W>],
        count: usize,
    ) -> NodeSet<W> {
        let burden = |node: Node| {
            let here = places.iter().filter(|place| place.nodes.contains(node));
            here.count()
        };
        let rank = |node: Node| {
            let place = self.rank.get(node.index()).copied();
            place.unwrap_or(node.index()) as i64
        };
        let mut nodes: Vec<Node> = usable
            .iter()
            .filter(|node| scores[node.index()] >= 0)
            .collect();
        // Two active copies: the one that was restarted was on the last node in 16 of 16
        // trials of the lab.
        let several = active.len() > 1;
        nodes.sort_by_key(|node| {
            let (score, place) = (scores[node.index()], rank(*node));
            let here = active.contains(*node);
            (
                -score,
                !(here && score > 0 && !several),
                burden(*node),
                !here,
                if several { -place } else { place },
            )
        });
        nodes.into_iter().take(count).collect()
    }

    /// Location, failures and stickiness.
    fn own_scores<const W: usize>(
        &self,
        index: usize,
        known: &[Known<W>],
        promoted: bool,
    ) -> Vec<Score> {
        let (resource, own) = (&self.resources[index], &known[index]);
        let mut scores = resource.location.clone();
        let active = if promoted { own.promoted } else { own.located };
        let sticks = resource.is_clone || active.len() == 1;
        for (number, score) in scores.iter_mut().enumerate() {
            let node = Node(number as u16);
            if own.banned.contains(node) {
                *score = -INFINITY;
            } else if sticks && active.contains(node) {
                *score = add(*score, resource.stickiness);
            }
        }
        scores
    }

    /// What depends on a resource has a say in where it goes, unless that leaves no node.
    fn follow_dependents<const W: usize>(
        &self,
        with: (usize, bool),
        share: f64,
        around: &Around<'_, W>,
        scores: &mut Vec<Score>,
        above: &mut Vec<usize>,
    ) {
        let usable = around.usable;
        let heard = self.heard.get(above[0]).map_or(&[][..], Vec::as_slice);
        let follows = |t: &&Together| (t.with, t.with_promoted) == with;
        for together in self.together.iter().filter(follows) {
            let dependent = (together.dependent, together.dependent_promoted);
            if above.contains(&dependent.0) {
                continue;
            }
            let share = share * together.score as f64 / INFINITY as f64;
            let mut theirs = self.own_scores(dependent.0, around.known, dependent.1);
            let bound = heard.iter().map(|number| &self.together[*number]);
            let bound = bound.filter(|t| (t.dependent, t.dependent_promoted) == dependent);
            for together in bound {
                bind(&mut theirs, together, around.places, usable);
            }
            let mut merged = scores.clone();
            for node in usable {
                let place = node.index();
                merged[place] = add(merged[place], weigh(theirs[place], share));
            }
            if usable.iter().any(|node| merged[node.index()] >= 0) {
                above.push(dependent.0);
                self.follow_dependents(dependent, share, around, &mut merged, above);
                above.pop();
                *scores = merged;
            }
        }
    }

    /// What comes after something that does not run does not run either.
    fn drop_unordered<const W: usize>(&self, places: &mut [Place<W>]) {
        loop {
            let mut changed = false;
            for sequence in &self.sequences {
                let first = &places[sequence.first];
                let runs = if sequence.first_promoted {
                    first.promoted
                } else {
                    first.nodes
                };
                let then = &mut places[sequence.then];
                let waits = if sequence.then_promoted {
                    &mut then.promoted
                } else {
                    &mut then.nodes
                };
                let left = match sequence.per_node {
                    true => *waits & runs,
                    false if runs.is_empty() => NodeSet::EMPTY,
                    false => *waits,
                };
                if left != *waits {
                    *waits = left;
                    then.promoted &= left;
                    changed = true;
                }
            }
            if !changed {
                return;
            }
        }
    }
}

/// A score of a dependent resource in the eyes of the one that it depends on. What a resource
/// avoids is no recommendation to one that it is kept away from.
fn weigh(score: Score, share: f64) -> Score {
    if share < 0.0 && score < 0 {
        return 0;
    }
    let weighed = (share * score as f64).round() as Score;
    match weighed {
        0 => score.signum() * if share < 0.0 { -1 } else { 1 },
        _ => weighed,
    }
}

/// Draws a resource to where another one is, or keeps it away from there.
fn bind<const W: usize>(
    scores: &mut Vec<Score>,
    together: &Together,
    places: &[Place<W>],
    usable: NodeSet<W>,
) {
    let with = &places[together.with];
    let there = if together.with_promoted {
        with.promoted
    } else {
        with.nodes
    };
    if there.is_empty() && together.score < 0 {
        return;
    }
    let mut bound = scores.clone();
    for (number, score) in bound.iter_mut().enumerate() {
        let beside = there.contains(Node(number as u16));
        if there.is_empty() {
            *score = add(*score, -together.score);
        } else if together.score >= INFINITY && !beside {
            *score = -INFINITY;
        } else if beside && together.score < INFINITY {
            *score = add(*score, together.score);
        }
    }
    let optional = together.score.abs() < INFINITY;
    if !optional || usable.iter().any(|node| bound[node.index()] >= 0) {
        *scores = bound;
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

    fn with(dependent: usize, with: usize, score: Score) -> Together {
        Together {
            dependent,
            dependent_promoted: false,
            with,
            with_promoted: false,
            score,
        }
    }

    fn policy(resources: Vec<Primitive>, together: Vec<Together>) -> Policy {
        let mut policy = Policy {
            resources,
            together,
            ..Policy::default()
        };
        policy.arrange().expect("no cycle");
        policy
    }

    fn runs_on(places: &[Place<1>]) -> Vec<Nodes> {
        places.iter().map(|place| place.nodes).collect()
    }

    #[test]
    fn what_avoids_a_node_draws_those_below_it_away() {
        // WebServer with VirtualIP with WebFS; WebServer avoids node 2.
        let free = || primitive(&[0, 0]);
        let web = primitive(&[100, -INFINITY]);
        let policy = policy(
            vec![web, free(), free()],
            vec![with(0, 1, INFINITY), with(1, 2, INFINITY)],
        );
        let known = vec![Known::default(); 3];
        let both = policy.places(nodes(&[0, 1]), &known, false);
        assert_eq!(runs_on(&both), [nodes(&[0]), nodes(&[0]), nodes(&[0])]);
        // Without node 1 the others run, and the web server runs nowhere.
        let one = policy.places(nodes(&[1]), &known, false);
        assert_eq!(runs_on(&one), [nodes(&[]), nodes(&[1]), nodes(&[1])]);
    }

    #[test]
    fn stickiness_outweighs_a_small_preference() {
        let mut web = primitive(&[50, 0]);
        let mut known = [Known {
            located: nodes(&[1]),
            ..Known::default()
        }];
        let home = policy(vec![web.clone()], vec![]);
        assert_eq!(
            runs_on(&home.places(nodes(&[0, 1]), &known, false)),
            [nodes(&[0])]
        );
        web.stickiness = 100;
        let stays = policy(vec![web], vec![]);
        assert_eq!(
            runs_on(&stays.places(nodes(&[0, 1]), &known, false)),
            [nodes(&[1])]
        );
        // Two copies: neither sticks.
        known[0].located = nodes(&[0, 1]);
        assert_eq!(
            runs_on(&stays.places(nodes(&[0, 1]), &known, false)),
            [nodes(&[0])]
        );
    }

    #[test]
    fn resources_spread_and_stay_away_from_each_other() {
        let free = || primitive(&[0, 0]);
        let spread = policy(vec![free(), free()], vec![]);
        let known = vec![Known::default(); 2];
        assert_eq!(
            runs_on(&spread.places(nodes(&[0, 1]), &known, false)),
            [nodes(&[0]), nodes(&[1])]
        );
        let apart = policy(vec![free(), free()], vec![with(1, 0, -INFINITY)]);
        assert_eq!(
            runs_on(&apart.places(nodes(&[0]), &known, false)),
            [nodes(&[0]), nodes(&[])]
        );
    }

    #[test]
    fn one_instance_that_can_is_promoted_and_what_follows_is_with_it() {
        let mut drbd = primitive(&[0, 0]);
        (drbd.is_clone, drbd.promoted_max, drbd.stickiness) = (true, 1, 1);
        let promoted = Together {
            with_promoted: true,
            ..with(1, 0, INFINITY)
        };
        let mut policy = policy(vec![drbd, primitive(&[0, 0])], vec![promoted]);
        policy.sequences.push(Sequence {
            first: 0,
            first_promoted: true,
            then: 1,
            then_promoted: false,
            per_node: false,
        });
        let mut known = [
            Known {
                promotable: nodes(&[1]),
                ..Known::default()
            },
            Known::default(),
        ];
        let places = policy.places(nodes(&[0, 1]), &known, false);
        assert_eq!(
            places[0],
            Place {
                nodes: nodes(&[0, 1]),
                promoted: nodes(&[1])
            }
        );
        assert_eq!(places[1].nodes, nodes(&[1]));
        known[0].promotable = nodes(&[]);
        assert_eq!(
            policy.places(nodes(&[0, 1]), &known, false)[1].nodes,
            nodes(&[])
        );
    }

    /// The web server of the best known guide: with its address, and with a file system that is with
    /// the promoted disk. `crm_simulate` 2.1.5 puts all on one node.
    #[test]
    fn what_is_with_two_others_brings_them_together() {
        let free = || primitive(&[0, 0]);
        let mut disk = free();
        (disk.is_clone, disk.promoted_max, disk.stickiness) = (true, 1, 1);
        let promoted = Together {
            with_promoted: true,
            ..with(3, 2, INFINITY)
        };
        let [address, web, filesystem] = [free(), free(), free()];
        let policy = policy(
            vec![address, web, disk, filesystem],
            vec![with(1, 0, INFINITY), promoted, with(1, 3, INFINITY)],
        );
        let mut known = vec![Known::default(); 4];
        (known[2].promotable, known[2].preferred) = (nodes(&[0, 1]), nodes(&[0, 1]));
        let places = policy.places(nodes(&[0, 1]), &known, false);
        assert_eq!(places[2].promoted, nodes(&[0]));
        for one in [0, 1, 3] {
            assert_eq!(places[one].nodes, nodes(&[0]), "resource {one}");
        }
    }

    #[test]
    fn frozen_means_that_nothing_new_starts() {
        let policy = policy(vec![primitive(&[0, 0]), primitive(&[0, 0])], vec![]);
        let known = [
            Known {
                located: nodes(&[1]),
                ..Known::default()
            },
            Known::default(),
        ];
        let places = policy.places(nodes(&[0, 1]), &known, true);
        assert!(places[1].nodes.is_empty());
    }

    #[test]
    fn a_circle_is_found() {
        let mut policy = Policy {
            resources: vec![primitive(&[0]), primitive(&[0])],
            together: vec![with(0, 1, 5), with(1, 0, 5)],
            ..Policy::default()
        };
        assert!(policy.arrange().is_err());
    }
}
