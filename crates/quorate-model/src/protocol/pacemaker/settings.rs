//! The parameters of a cluster, read and checked.

use super::constraint::{self, Term};
use super::schedule::{ColocationRule, OrderingRule, Policy, Primitive};
use crate::automaton::{Delay, DistributionId, Nanos, Node, Registry};
use crate::protocol::ProtocolContext;
use crate::scenario::document::Item;
use crate::scenario::error::{Result, ScenarioError};
use crate::scenario::nearest::suggestion;
use crate::scenario::reader;
use crate::sort::Sort;

/// What a partition without quorum does.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum NoQuorum {
    Stop,
    Freeze,
    Ignore,
    /// Clones go on without a promoted instance, everything else stops.
    Demote,
    Suicide,
}

const NO_QUORUM: [(&str, NoQuorum); 6] = [
    ("stop", NoQuorum::Stop),
    ("freeze", NoQuorum::Freeze),
    ("ignore", NoQuorum::Ignore),
    ("demote", NoQuorum::Demote),
    ("suicide", NoQuorum::Suicide),
    // Its name since 2.1.9.
    ("fence", NoQuorum::Suicide),
];

/// Cluster options.
pub struct Settings {
    pub no_quorum: NoQuorum,
    pub stonith: bool,
    /// Whether a fenced node is powered on again.
    pub reboot: bool,
    pub attempts: u64,
    pub startup_fencing: bool,
    pub fatal_start: bool,
    pub dc_deadtime: Nanos,
    /// The scheduler's delay after a new membership; `reask` is added if it queries the CIB twice.
    pub overhead: DistributionId,
    pub reask_probability: f64,
    pub reask: Nanos,
    /// The scheduler's delay after a failed monitor.
    pub failure: Delay,
    pub join: Delay,
    pub election: DistributionId,
    /// The scheduler's delay after a fencing report.
    pub fenced: Delay,
}

impl Settings {
    pub fn read<const W: usize>(
        ctx: &ProtocolContext<'_>,
        registry: &mut Registry<W>,
    ) -> Result<Self> {
        let params = ctx.parameters;
        let election = params.distribution("overhead.election", ctx.files)?;
        let overhead = params.distribution("overhead.membership", ctx.files)?;
        let mut delay = |path: &str| ctx.delay(path, registry);
        Ok(Settings {
            no_quorum: params.word("no_quorum_policy", &NO_QUORUM)?,
            stonith: params.flag("stonith_enabled")?,
            reboot: params.word("stonith_action", &[("reboot", true), ("off", false)])?,
            attempts: params.integer("stonith_max_attempts", 1, 1000)? as u64,
            startup_fencing: params.flag("startup_fencing")?,
            fatal_start: params.flag("start_failure_is_fatal")?,
            dc_deadtime: params.duration("dc_deadtime")?,
            reask_probability: params.share("overhead.reask_probability")?,
            reask: params.duration("overhead.reask")?,
            failure: delay("overhead.failure")?,
            join: delay("overhead.join")?,
            fenced: delay("overhead.fenced")?,
            overhead: registry.distribution(overhead),
            election: registry.distribution(election),
        })
    }
}

/// Reads the constraints of a cluster, looking names up.
pub struct Names<'a, 'b, const W: usize> {
    pub ctx: &'a ProtocolContext<'b>,
    pub registry: &'a Registry<W>,
    pub resources: &'a [String],
    /// Groups by name, with the numbers of their members.
    pub groups: Vec<(String, Vec<usize>)>,
}

impl<'a, 'b, const W: usize> Names<'a, 'b, W> {
    /// Looks up the members of the groups.
    pub fn new(
        ctx: &'a ProtocolContext<'b>,
        registry: &'a Registry<W>,
        resources: &'a [String],
    ) -> Result<Self> {
        let mut names = Names {
            ctx,
            registry,
            resources,
            groups: Vec::new(),
        };
        let params = ctx.parameters;
        for group in params.names("group") {
            let path = format!("group.{group}.members");
            let mut members = Vec::new();
            for (member, origin) in reader::texts(params.item(&path))? {
                let Some(index) = resources.iter().position(|name| name == member) else {
                    let message = format!("`{member}` is not a resource of `{}`", ctx.name);
                    return Err(ScenarioError::at(origin, message, "unknown")
                        .maybe_help(suggestion(member, resources)));
                };
                members.push(index);
            }
            if members.is_empty() {
                return Err(params.error(&path, format!("the group `{group}` has no members")));
            }
            names.groups.push((group.clone(), members));
        }
        Ok(names)
    }

    /// The members that a name stands for.
    fn find(&self, name: &str, item: &Item) -> Result<Vec<usize>> {
        if let Some(index) = self.resources.iter().position(|other| other == name) {
            return Ok(vec![index]);
        }
        if let Some((_, members)) = self.groups.iter().find(|(group, _)| group == name) {
            return Ok(members.clone());
        }
        let message = format!("`{name}` is not a resource or group of `{}`", self.ctx.name);
        let names = self
            .resources
            .iter()
            .chain(self.groups.iter().map(|(name, _)| name));
        Err(item
            .error(message, "in this constraint")
            .maybe_help(suggestion(name, names)))
    }

    fn node(&self, name: &str, item: &Item) -> Result<Node> {
        self.registry.node_named(name).ok_or_else(|| {
            let names = self.ctx.member_names(self.registry);
            ScenarioError::no_such(&item.origin, "node", name, "in this constraint", names)
        })
    }

    /// All constraints over resources with these properties.
    pub fn policy(&self, resources: Vec<Primitive>) -> Result<Policy> {
        let mut names: Vec<(&str, usize)> = (0..self.registry.nodes())
            .map(|index| (self.registry.node_name(Node(index as u16)), index))
            .collect();
        names.order();
        let mut rank = vec![0; names.len()];
        for (position, (_, index)) in names.into_iter().enumerate() {
            rank[index] = position;
        }
        let mut policy = Policy {
            resources,
            rank,
            ..Policy::default()
        };
        for (_, members) in &self.groups {
            policy.group(members);
        }
        let params = self.ctx.parameters;
        for item in reader::list(params.item("location"))? {
            self.locate(item, &mut policy)?;
        }
        for item in reader::list(params.item("order"))? {
            self.order(item, &mut policy)?;
        }
        for item in reader::list(params.item("colocation"))? {
            self.colocate(item, &mut policy)?;
        }
        policy.arrange().map_err(|index| {
            let name = &self.resources[index];
            let message = format!("the colocation constraints of `{name}` form a cycle");
            params.error("colocation", message)
        })?;
        Ok(policy)
    }

    fn locate(&self, item: &Item, policy: &mut Policy) -> Result<()> {
        let location = parsed(item, constraint::location)?;
        for (node, score) in &location.scores {
            let node = self.node(node, item)?;
            policy.locate(&self.find(&location.name, item)?, node, *score);
        }
        Ok(())
    }

    fn order(&self, item: &Item, policy: &mut Policy) -> Result<()> {
        let terms = parsed(item, constraint::order)?;
        for pair in terms.windows(2) {
            // A group is there when its last member runs, and begins with its first.
            let first = last_of(self.find(&pair[0].name, item)?);
            let then = self.find(&pair[1].name, item)?[0];
            self.check_role(&pair[0], first, policy, item)?;
            self.check_role(&pair[1], then, policy, item)?;
            let clones = policy.resources[first].is_clone && policy.resources[then].is_clone;
            let per_node = clones && policy.resources[then].interleave;
            policy.sequences.push(OrderingRule {
                first,
                first_promoted: pair[0].promoted,
                then,
                then_promoted: pair[1].promoted,
                per_node,
            });
        }
        Ok(())
    }

    fn colocate(&self, item: &Item, policy: &mut Policy) -> Result<()> {
        let spec = parsed(item, constraint::colocation)?;
        let dependent = self.find(&spec.dependent.name, item)?[0];
        let with = last_of(self.find(&spec.with.name, item)?);
        self.check_role(&spec.dependent, dependent, policy, item)?;
        self.check_role(&spec.with, with, policy, item)?;
        policy.together.push(ColocationRule {
            dependent,
            dependent_promoted: spec.dependent.promoted,
            with,
            with_promoted: spec.with.promoted,
            score: spec.score,
        });
        Ok(())
    }

    fn check_role(&self, term: &Term, index: usize, policy: &Policy, item: &Item) -> Result<()> {
        if !term.promoted || policy.resources[index].promoted_max > 0 {
            return Ok(());
        }
        let message = format!("`{}` is never promoted", term.name);
        Err(item
            .error(message, "in this constraint")
            .help("a promotable clone has clone = true and promoted_max = 1"))
    }
}

fn last_of(members: Vec<usize>) -> usize {
    *members
        .last()
        .expect("a name stands for at least one resource")
}

fn parsed<T>(item: &Item, parse: impl Fn(&str) -> std::result::Result<T, String>) -> Result<T> {
    parse(reader::text(item)?).map_err(|message| item.error(message, "in this constraint"))
}
