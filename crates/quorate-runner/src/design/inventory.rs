//! What a design consists of, and what that costs. It follows from the [`Description`], so stored
//! results are counted and priced like new ones.

use super::description::{Description, Nodes, PaidPart};
use quorate_core::diagnostic::Diagnostic;
use quorate_core::scenario::advice::{Costs, OUTAGE_ITEMS};
use quorate_core::scenario::nearest::suggestion;
use quorate_core::scenario::{Scenario, zones};
use quorate_core::sort::Sort;

/// The item of a price list for each site beyond the first.
pub const SITE: &str = "site";
/// A group name that no price list has, so that a look-up gives the generic item for such machines.
const ANY_GROUP: &str = "";

#[derive(Clone, Copy, PartialEq)]
enum Role {
    Server,
    /// A machine that only votes.
    Witness,
    /// A virtual machine, or a container.
    Guest,
}

#[derive(Clone)]
struct NodeGroup {
    name: String,
    /// The cluster that this single host is a member of.
    cluster: Option<String>,
    role: Role,
    count: u64,
    /// The number of its servers that only vote: members of the group's own system that hold no data.
    /// They are priced as witnesses.
    arbiters: u64,
}

#[derive(Clone)]
pub struct Inventory {
    groups: Vec<NodeGroup>,
    /// The servers under containers, which are no nodes themselves.
    hosts: Vec<String>,
    pub further_sites: u64,
    parts: Vec<PaidPart>,
}

#[derive(Clone, Debug, Default)]
pub struct Cost {
    /// The yearly cost of all priced parts.
    pub per_year: f64,
    /// The names of the parts that have no price, and so are not in that cost.
    pub unpriced: Vec<String>,
}

impl NodeGroup {
    /// Folds the entries of one group. A description splits a group where its nodes differ, e.g. by site.
    fn of(nodes: &[Nodes]) -> NodeGroup {
        let (first, count) = (&nodes[0], nodes.iter().map(|entry| entry.count).sum());
        let role = if first.is_virtual || first.host.is_some() {
            Role::Guest
        } else if zones::is_witness_name(&first.group) || nodes.iter().all(only_votes) {
            Role::Witness
        } else {
            Role::Server
        };
        // `witness` only says that a node casts a vote for some system, which a full server may do on
        // the side. `is_arbiter` says that it is a member without data, so a small machine suffices.
        let arbiters = nodes
            .iter()
            .filter(|entry| role == Role::Server && entry.is_arbiter && only_votes(entry));
        NodeGroup {
            name: first.group.clone(),
            cluster: first.cluster.clone(),
            role,
            count,
            arbiters: arbiters.map(|entry| entry.count).sum(),
        }
    }
}

/// Whether these nodes do nothing but vote: they are witnesses, and run no process and no system
/// besides the one that they vote in.
fn only_votes(nodes: &Nodes) -> bool {
    nodes.witness && nodes.systems.len() <= 1 && nodes.processes.is_empty()
}

/// The price-list item for the machine of a witness or an arbiter.
fn witness_item(costs: &Costs) -> String {
    let is_witness = true;
    costs.machine_item(ANY_GROUP, is_witness)
}

/// The price-list item for a server that hosts containers.
fn host_item(costs: &Costs, host: &str) -> String {
    let is_witness = false;
    costs.machine_item(host, is_witness)
}

/// The tier (a group of servers, or the cluster) that all these nodes are in, if the design has several.
pub(crate) fn tier_of(scenario: &Scenario, nodes: &[usize]) -> Option<String> {
    let group = |node: &usize| scenario.nodes[*node].group;
    let first = group(nodes.first()?);
    let inventory = Inventory::of(scenario);
    let has_tiers = inventory.has_tiers() || inventory.has_servers_beside_cluster();
    if let Some(cluster) = &scenario.placement.cluster
        && nodes.iter().all(|node| cluster.members.contains(node))
    {
        return has_tiers.then(|| cluster.name.clone());
    }
    let is_named = has_tiers && nodes.iter().all(|node| group(node) == first);
    is_named.then(|| scenario.groups[first].name.clone())
}

/// The price-list item of a paid part.
fn item_of(part: &PaidPart) -> String {
    let kind = if part.is_component {
        "component"
    } else {
        "dependency"
    };
    format!("{kind}_{}", part.name)
}

impl From<&Description> for Inventory {
    fn from(design: &Description) -> Inventory {
        let mut hosts = Vec::from_iter(design.nodes.iter().filter_map(|nodes| nodes.host.clone()));
        hosts.order();
        hosts.dedup();
        Inventory {
            hosts,
            groups: design
                .nodes
                .chunk_by(|a, b| a.group == b.group)
                .map(NodeGroup::of)
                .collect(),
            further_sites: design.further_sites,
            parts: design.paid_parts.clone(),
        }
    }
}

impl Inventory {
    pub fn of(scenario: &Scenario) -> Inventory {
        Inventory::from(&Description::without_data_risks(scenario))
    }

    /// The size of each group.
    pub fn sizes(&self) -> Vec<(String, u64)> {
        self.groups
            .iter()
            .map(|group| (group.name.clone(), group.count))
            .collect()
    }

    /// Replaces the group sizes, which are given in the order of [`Self::sizes`].
    #[must_use]
    pub fn resized(mut self, counts: &[u64]) -> Inventory {
        for (group, count) in self.groups.iter_mut().zip(counts) {
            (group.count, group.arbiters) = (*count, group.arbiters.min(*count));
        }
        self
    }

    fn with_role(&self, role: Role) -> impl Iterator<Item = &NodeGroup> {
        self.groups.iter().filter(move |group| group.role == role)
    }

    pub fn is_witness(&self, name: &str) -> bool {
        self.with_role(Role::Witness)
            .any(|group| group.name == name)
    }

    /// Whether a figure has to say which group of servers it is about. That takes several groups, one of them with
    /// several servers. A scenario that was generated from configuration files lists each member of its one cluster as
    /// a group of its own, and has no tiers.
    pub fn has_tiers(&self) -> bool {
        self.with_role(Role::Server).count() > 1
            && self.with_role(Role::Server).any(|group| group.count > 1)
    }

    /// The size of the *declared cluster*, or 0 without one. A scenario may list its servers one by one, each as a
    /// group of its own, and then declare that they form one cluster. Only such groups have a `cluster`.
    fn members(&self) -> u64 {
        let members = self
            .with_role(Role::Server)
            .filter(|group| group.cluster.is_some());
        members.count() as u64
    }

    /// Whether some servers are members of the cluster and others are not, which makes it a tier.
    fn has_servers_beside_cluster(&self) -> bool {
        (1..self.with_role(Role::Server).count() as u64).contains(&self.members())
    }

    /// The numbers of servers and of witnesses that must be bought.
    pub fn servers_and_witnesses(&self) -> (usize, usize) {
        let count = |role| {
            self.with_role(role)
                .map(|group| group.count as usize)
                .sum::<usize>()
        };
        let arbiters: usize = self
            .groups
            .iter()
            .map(|group| group.arbiters as usize)
            .sum();
        (
            count(Role::Server) - arbiters + self.hosts.len(),
            count(Role::Witness) + arbiters,
        )
    }

    /// The number of servers that can stand in for each other, by which a report tells whether any survives the loss of
    /// one. It is the size of the declared cluster; or else that of the first group of several servers, which is taken
    /// for the design's cluster. If there are only single servers and container hosts, they are taken for the members
    /// of one cluster, listed one by one.
    pub fn servers(&self) -> u64 {
        if self.members() > 0 {
            return self.members();
        }
        let sizes = || {
            self.with_role(Role::Server)
                .map(|group| group.count - group.arbiters)
        };
        sizes()
            .find(|size| *size > 1)
            .unwrap_or_else(|| sizes().sum::<u64>() + self.hosts.len() as u64)
    }

    /// The item of the price list for one more node of this group.
    pub fn item(&self, name: &str, costs: &Costs) -> String {
        match self
            .groups
            .iter()
            .find(|group| group.name == name && group.role != Role::Guest)
        {
            Some(group) => {
                let cluster = group
                    .cluster
                    .as_deref()
                    .filter(|_| !costs.has(&format!("node_{name}")));
                costs.machine_item(cluster.unwrap_or(name), group.role == Role::Witness)
            }
            None => costs.vm_item(name),
        }
    }

    /// The yearly cost. Fails if the price list lacks an item for machines.
    pub fn cost(&self, costs: &Costs) -> Result<Cost, String> {
        let mut items = vec![(SITE.to_owned(), self.further_sites as f64)];
        for group in &self.groups {
            items.push((
                self.item(&group.name, costs),
                (group.count - group.arbiters) as f64,
            ));
            items.push((witness_item(costs), group.arbiters as f64));
        }
        items.extend(self.hosts.iter().map(|host| (host_item(costs, host), 1.0)));
        items.retain(|(_, count)| *count > 0.0);
        let mut cost = Cost::default();
        // Without a price for sites, report "site 2", "site 3", ... as unpriced, and drop their item,
        // which is the first.
        if self.further_sites > 0 && !costs.has(SITE) {
            cost.unpriced
                .extend((2..self.further_sites + 2).map(|number| format!("{SITE} {number}")));
            items.remove(0);
        }
        for part in &self.parts {
            match part.price_per_year {
                Some(price) => cost.per_year += price,
                None if costs.has(&item_of(part)) => items.push((item_of(part), 1.0)),
                None => cost.unpriced.push(part.name.clone()),
            }
        }
        cost.per_year += costs.per_year(&items)?;
        Ok(cost)
    }
}

/// A warning for each item that is neither in the `built_in` list nor the price of anything in these designs,
/// and one if their sites have no price.
pub fn price_warnings(costs: &Costs, built_in: &Costs, designs: &[Inventory]) -> Vec<Diagnostic> {
    let mut items = Vec::from_iter(built_in.prices.iter().map(|(item, _)| item.clone()));
    // These items are valid although the built-in list has no price for them.
    items.push(built_in.vm_item(ANY_GROUP));
    items.extend(OUTAGE_ITEMS.map(str::to_owned));
    for design in designs {
        items.extend(
            design
                .groups
                .iter()
                .flat_map(|group| group.cluster.iter().chain([&group.name]))
                .chain(&design.hosts)
                .map(|name| format!("node_{name}")),
        );
        items.extend(
            design
                .parts
                .iter()
                .filter(|part| part.price_per_year.is_none())
                .map(item_of),
        );
    }
    let unused = costs
        .prices
        .iter()
        .filter(|(item, _)| !items.contains(item));
    let warning = |item: &String| {
        Diagnostic::warning("price-unused")
            .value("item", item)
            .value("help", suggestion(item, &items).unwrap_or_default())
    };
    let lacks_site = !costs.has(SITE) && designs.iter().any(|design| design.further_sites > 0);
    unused
        .map(|(item, _)| warning(item))
        .chain(lacks_site.then(|| Diagnostic::warning("price-of-site-missing")))
        .collect()
}
