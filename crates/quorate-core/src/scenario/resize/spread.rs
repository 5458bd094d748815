//! Decides which existing node each node of the resized group copies.
//!
//! A new node copies one in the least occupied site, then rack and so on, so it inherits a
//! combination of failure domains that exists. A node is removed from the most occupied one.
//! The declared zone of a node follows from its number, so it copies a node of that zone.

use super::Resize;
use super::mention::{Form, Mention, Role};
use crate::scenario::error::Result;
use crate::sort::Sort;

/// How the members are spread over failure domains.
pub(super) struct Spread<'a> {
    mentions: &'a [Mention],
    size: usize,
    /// After so many nodes the declared zones repeat.
    period: usize,
    /// The kinds of domains that divide the whole group, the coarsest first.
    kinds: Vec<Kind<'a>>,
    /// For each member, the first member that shares all its domains.
    representative: Vec<usize>,
}

struct Kind<'a> {
    name: &'a str,
    first: &'a Mention,
    /// For each member, the first member that is in the same domains.
    class: Vec<usize>,
}

impl Kind<'_> {
    /// The number of `nodes` in each class.
    fn occupancy(&self, nodes: &[usize]) -> Vec<usize> {
        let mut counts = vec![0; self.class.len()];
        nodes.iter().for_each(|node| counts[self.class[*node]] += 1);
        counts
    }
}

impl<'a> Spread<'a> {
    pub fn new(mentions: &'a [Mention], size: usize, period: usize) -> Self {
        let partial = || {
            mentions
                .iter()
                .filter(|mention| mention.members.len() < size)
        };
        let mut kinds: Vec<Kind<'_>> = Vec::new();
        for first in partial() {
            let name = match &first.role {
                Role::Domain(kind) => kind.as_str(),
                Role::Side => first.path.as_str(),
                Role::Other => continue,
            };
            if kinds.iter().any(|kind| kind.name == name) {
                continue;
            }
            let is_sibling = |mention: &&Mention| {
                mention.role == first.role
                    && (mention.role != Role::Side || mention.path == first.path)
            };
            let mut domains = vec![Vec::new(); size];
            for (index, sibling) in partial().filter(is_sibling).enumerate() {
                for member in &sibling.members {
                    domains[*member].push(index);
                }
            }
            // Nodes that a partition does not list form one more side.
            if first.role == Role::Side || domains.iter().all(|of| !of.is_empty()) {
                let class = |of| domains.iter().position(|other| other == of);
                let class = domains.iter().filter_map(class).collect();
                kinds.push(Kind { name, first, class });
            }
        }
        kinds.order_by_key(|kind| {
            let classes = (0..size).filter(|node| kind.class[*node] == *node).count();
            (kind.name != "site", kind.first.role == Role::Side, classes)
        });
        let first_beside = |node: usize| {
            let is_beside = |other: &usize| {
                kinds
                    .iter()
                    .all(|kind| kind.class[*other] == kind.class[node])
            };
            (0..node).find(is_beside).unwrap_or(node)
        };
        Spread {
            mentions,
            size,
            period,
            representative: (0..size).map(first_beside).collect(),
            kinds,
        }
    }

    /// For each of `nodes`, how many of `among` share its domain of each kind, and last all its domains.
    fn crowding(&self, nodes: &[usize], among: &[usize]) -> Vec<Vec<usize>> {
        let counts: Vec<Vec<usize>> = self
            .kinds
            .iter()
            .map(|kind| kind.occupancy(among))
            .collect();
        let mut together = vec![0; self.size];
        among
            .iter()
            .for_each(|node| together[self.representative[*node]] += 1);
        let of = |node: &usize| {
            let kinds = self.kinds.iter().zip(&counts);
            let by_kind = kinds.map(|(kind, of)| of[kind.class[*node]]);
            by_kind
                .chain([together[self.representative[*node]]])
                .collect()
        };
        nodes.iter().map(of).collect()
    }

    /// The members that remain, in their order within each declared zone.
    pub fn shrink(&self, to: usize) -> Vec<usize> {
        let mut remaining: Vec<usize> = (0..self.size).collect();
        while remaining.len() > to {
            let crowding = self.crowding(&remaining, &remaining);
            let zone = (remaining.len() - 1) % self.period;
            let in_zone =
                (0..remaining.len()).filter(|index| remaining[*index] % self.period == zone);
            let last = in_zone.max_by_key(|index| &crowding[*index]);
            remaining.remove(last.unwrap_or_default());
        }
        let rank = |node: &usize| {
            let is_before =
                |other: &&usize| *other < node && (node - **other).is_multiple_of(self.period);
            remaining.iter().filter(is_before).count() * self.period + node % self.period
        };
        let mut dealt = remaining.clone();
        dealt.sort_by_cached_key(rank);
        dealt
    }

    /// The members, then the one that each new node copies.
    pub fn grow(&self, resize: &Resize) -> Result<Vec<usize>> {
        let members: Vec<usize> = (0..self.size).collect();
        self.check_even(&members, resize)?;
        let mut sources = members.clone();
        let mut has_role = vec![false; self.size];
        for mention in self
            .mentions
            .iter()
            .filter(|mention| !self.is_inherited(mention))
        {
            let refuse = |why| resize.refusal(&mention.path, &mention.item.origin, why);
            let path = &mention.path;
            if let Role::Domain(kind) = &mention.role {
                return Err(refuse(format!(
                    "some of its nodes are in no {kind} list, so it is unknown whether new ones \
                     belong in `{path}`"
                )));
            }
            if mention.members.len() > 1 && mention.form != Form::Keys {
                return Err(refuse(format!(
                    "`{path}` names several of its nodes, and it is unknown whether new ones belong there"
                )));
            }
            for member in &mention.members {
                has_role[*member] = true;
            }
            let is_alone = |node: &usize| {
                let mut peers = members
                    .iter()
                    .filter(|peer| self.are_colocated(*node, **peer));
                peers.all(|peer| has_role[*peer])
            };
            let alone = mention.members.iter().find(|node| is_alone(node));
            // `master = "db1"` of a group of one says nothing of a second node.
            let is_parameter = path.starts_with("protocol.") && self.size == 1;
            if let Some(node) = alone.filter(|_| !is_parameter) {
                return Err(refuse(format!(
                    "`{path}` gives `{}` a role of its own, and there is no node without a role for new ones to copy",
                    resize.node(*node)
                )));
            }
        }
        while sources.len() < resize.to {
            let crowding = self.crowding(&members, &sources);
            let is_elsewhere = |node: usize| node % self.period != sources.len() % self.period;
            let first = (0..self.size)
                .min_by_key(|node| (is_elsewhere(*node), &crowding[*node], has_role[*node]));
            sources.push(first.unwrap_or_default());
        }
        Ok(sources)
    }

    /// An uneven spread is a decision that cannot be continued: three nodes in the main site and
    /// one in the second may grow to five and one, or to three and three.
    fn check_even(&self, members: &[usize], resize: &Resize) -> Result<()> {
        for kind in &self.kinds {
            let mut counts = kind.occupancy(members);
            counts.retain(|count| *count > 0);
            let (min, max) = (counts.iter().min(), counts.iter().max());
            if max.zip(min).is_some_and(|(max, min)| max - min > 1) {
                let counts: Vec<String> = counts.iter().map(usize::to_string).collect();
                let path = &kind.first.path;
                let why = format!(
                    "`{path}` and its siblings divide its nodes unevenly ({}), so it is unknown \
                     where new ones go",
                    counts.join(" + ")
                );
                return Err(resize.refusal(path, &kind.first.item.origin, why));
            }
        }
        Ok(())
    }

    fn are_colocated(&self, node: usize, other: usize) -> bool {
        self.representative[node] == self.representative[other]
    }

    /// Whether a new node joins this value if the node that it copies is in it. That holds if the
    /// value names all members, or all members of some failure domains.
    fn is_inherited(&self, mention: &Mention) -> bool {
        let named = &mention.members;
        if named.len() == self.size {
            return mention.form != Form::Text;
        }
        let is_set = matches!(mention.form, Form::List | Form::Literal);
        let is_role = mention.role == Role::Other && named.len() == 1;
        let mut others = (0..self.size).filter(|node| !named.contains(node));
        is_set
            && !is_role
            && others.all(|other| !named.iter().any(|node| self.are_colocated(*node, other)))
    }
}
