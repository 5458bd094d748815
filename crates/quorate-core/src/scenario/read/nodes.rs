//! `[[node]]` and `[[crew]]`: the machines, and who repairs them.

use super::names::{Names, check_name};
use super::profile::Profile;
use super::{MAX_ENTRIES, ReadContext};
use super::{ages, pace, vm_tables, zones};
use crate::automaton::{Distribution, MAX_NODES};
use crate::scenario::dependency::DEPENDENCY;
use crate::scenario::document::{self, Item};
use crate::scenario::error::{Result, ScenarioError};
use crate::scenario::hours::Hours;
use crate::scenario::mean_times::{MTBF, MTTR};
use crate::scenario::nearest::suggestion;
use crate::scenario::reader::{self, Reader};
use crate::scenario::{
    Component, ComponentKind, Crew, CrewOrder, Group, NodeSpec, delay, shorthand,
};

const ORDERS: [(&str, CrewOrder); 2] = [
    ("first_come", CrewOrder::FirstCome),
    ("listed", CrewOrder::Listed),
];

/// The most votes that one node can have.
const MAX_VOTES: i64 = 1000;
/// The name of the common cause that a profile's `beta` stands for.
pub(in crate::scenario) const COMMON_CAUSE: &str = "common_cause";
/// The placeholder node of a scenario without `[[node]]`, because a signal needs a member.
const CLIENT: &str = "name = \"client\"";

/// Reads all `[[crew]]` tables.
pub fn crews(reader: &Reader<'_>) -> Result<Vec<Crew>> {
    let mut crews: Vec<Crew> = Vec::new();
    let Some(item) = reader.item("crew") else {
        return Ok(crews);
    };
    for item in reader::list_up_to(item, MAX_ENTRIES)? {
        let table = Reader::new(item, "a crew")?;
        let name_item = table.required("name")?;
        let name = reader::text(name_item)?;
        check_name(name, &name_item.origin)?;
        if crews.iter().any(|crew| crew.name == name) {
            return Err(name_item.error(format!("two crews are named `{name}`"), "duplicate"));
        }
        let size = table.integer_if_any("size", 1, 1000)?.unwrap_or(1) as usize;
        let order = table.word_if_any("order", &ORDERS)?;
        table.finish()?;
        crews.push(Crew {
            name: name.to_owned(),
            size,
            order: order.unwrap_or(CrewOrder::FirstCome),
        });
    }
    Ok(crews)
}

/// One `[[node]]` table: the start of a group.
struct NodeTable {
    name: String,
    node_names: Vec<String>,
    beta: f64,
    /// Whether its failures and their common-cause share come from the profile.
    as_profile: bool,
    /// Each of its nodes, without name and group, and with all causes of failure.
    node: NodeSpec,
}

type NodesAndGroups = (Vec<NodeSpec>, Vec<Group>, Vec<Component>);

/// The `[[node]]` tables. Only a scenario with dependencies may have none.
pub(super) fn tables<'a>(reader: &Reader<'a>) -> Result<&'a [Item]> {
    match (reader.item("node"), reader.item(DEPENDENCY)) {
        (None, Some(_)) => Ok(&[]),
        _ => reader::list(reader.required("node")?),
    }
}

/// Reads all `[[node]]` tables: nodes, groups and common causes of failure.
pub fn nodes(
    reader: &Reader<'_>,
    profile: &Profile,
    crews: &[Crew],
    names: &mut Names,
    context: &ReadContext<'_>,
) -> Result<NodesAndGroups> {
    let items = tables(reader)?;
    let Some(list) = reader.item("node") else {
        let item = document::parse("clients", CLIENT)?;
        let table = node_table(&item, &Profile::NONE, crews, names, context, 0)?;
        return Ok(assemble(vec![table]));
    };
    let mut tables = Vec::new();
    let mut total = 0;
    for item in items {
        // A profile describes hardware, which a VM shares with its host.
        let profile = if vm_tables::is_vm(item) {
            &Profile::NONE
        } else {
            profile
        };
        let table = node_table(item, profile, crews, names, context, total)?;
        total += table.node_names.len();
        tables.push(table);
    }
    if tables.is_empty() {
        let message = "a scenario needs at least one node";
        return Err(list.error(message, "empty"));
    }
    let (nodes, groups, causes) = assemble(tables);
    claim_causes(&causes, list, names)?;
    Ok((nodes, groups, causes))
}

fn assemble(tables: Vec<NodeTable>) -> NodesAndGroups {
    let from_profile: usize = tables
        .iter()
        .filter(|table| table.as_profile)
        .map(|table| table.node_names.len())
        .sum();
    let mut nodes = Vec::new();
    let mut groups = Vec::new();
    let mut causes: Vec<Component> = Vec::new();
    for table in tables {
        let first = nodes.len();
        // A common cause needs at least two nodes.
        let peers = if table.as_profile {
            from_profile
        } else {
            table.node_names.len()
        };
        let beta = if peers > 1 { table.beta } else { 0.0 };
        let failure = without_common_part(&table.node.failure, beta);
        nodes.extend(table.node_names.iter().map(|name| NodeSpec {
            name: name.clone(),
            group: groups.len(),
            failure: failure.clone(),
            ..table.node.clone()
        }));
        let members: Vec<usize> = (first..nodes.len()).collect();
        if beta > 0.0 {
            add_common_cause(&mut causes, &table, &members, beta);
        }
        groups.push(Group {
            name: table.name,
            members,
        });
    }
    (nodes, groups, causes)
}

fn claim_causes(causes: &[Component], list: &Item, names: &mut Names) -> Result<()> {
    causes
        .iter()
        .try_for_each(|cause| names.claim(&cause.name, &list.origin, "a common-cause failure"))
}

fn node_table(
    item: &Item,
    profile: &Profile,
    crews: &[Crew],
    names: &mut Names,
    context: &ReadContext<'_>,
    before: usize,
) -> Result<NodeTable> {
    let fields = Reader::new(item, "a node")?;
    let name_item = fields.required("name")?;
    let name = reader::text(name_item)?;
    let node_names = match fields.item("count") {
        None if before < MAX_NODES => {
            names.claim_node(name, &name_item.origin, "a node")?;
            vec![name.to_owned()]
        }
        None => return Err(too_many(name_item, 1, before)),
        Some(count_item) => {
            names.claim_node(name, &name_item.origin, "a group")?;
            let count = count(count_item, before)?;
            let numbered: Vec<String> = (1..=count).map(|i| format!("{name}{i}")).collect();
            for node in &numbered {
                names.claim_node(node, &name_item.origin, "a numbered node")?;
            }
            numbered
        }
    };
    let own_failure = MTBF.of(&fields).or(fields.item("availability")).is_some();
    let own_beta = fields.item("beta");
    let beta = match own_beta.or(profile.node_default("beta")) {
        Some(item) => reader::share(item)?,
        None => 0.0,
    };
    let repair = repair(&fields, profile, context)?;
    let node = NodeSpec {
        name: String::new(),
        group: 0,
        failure: failure(&fields, profile, &repair, context)?,
        ages: match fields.item("ages").or(profile.node_default("ages")) {
            Some(item) => Some(ages::word(item)?),
            None => None,
        },
        repair,
        boot: match fields.item("boot").or(profile.node_default("boot")) {
            Some(item) => delay::distribution(item, context.files)?,
            None if vm_tables::is_vm(item) => vm_tables::BOOT,
            None => Distribution::Deterministic { value: 0.0 },
        },
        repair_hours: repair_hours(&fields, profile)?,
        crew: crew_of(&fields, crews)?,
        failure_pace: pace::rules(&fields, "failure_pace")?,
        repair_pace: pace::rules(&fields, "repair_pace")?,
        votes: fields.integer_if_any("votes", 0, MAX_VOTES)?.unwrap_or(1) as u32,
    };
    // These are read once all groups are known.
    let _ = (fields.item(zones::ZONES), fields.item(zones::REGIONS));
    // `sizes` reads it.
    let _ = fields.item("size");
    vm_tables::check_keys(&fields)?;
    fields.finish()?;
    Ok(NodeTable {
        name: name.to_owned(),
        node_names,
        beta,
        as_profile: !own_failure && own_beta.is_none() && !vm_tables::is_vm(item),
        node,
    })
}

/// The capacity of each node, in standard servers.
pub(super) fn sizes(reader: &Reader<'_>, nodes: &[NodeSpec]) -> Result<Vec<f64>> {
    let size = |item| super::traffic::size(&Reader::new(item, "a node")?);
    let sizes: Vec<f64> = tables(reader)?.iter().map(size).collect::<Result<_>>()?;
    let size = |node: &NodeSpec| sizes.get(node.group).copied().unwrap_or(1.0);
    Ok(nodes.iter().map(size).collect())
}

fn count(item: &Item, before: usize) -> Result<usize> {
    let count = reader::integer(item, i64::MIN, i64::MAX)?;
    match usize::try_from(count) {
        Ok(0) | Err(_) => Err(item.error(
            format!("{count} is not a valid number of nodes"),
            format!("must be between 1 and {MAX_NODES}"),
        )),
        Ok(count) if count > MAX_NODES - before => Err(too_many(item, count, before)),
        Ok(count) => Ok(count),
    }
}

fn too_many(item: &Item, count: usize, before: usize) -> Box<ScenarioError> {
    let more = if before > 0 {
        format!(" after {before} others")
    } else {
        String::new()
    };
    let message = format!("{count} nodes{more} are too many");
    item.error(message, format!("a scenario has at most {MAX_NODES} nodes"))
}

fn failure(
    table: &Reader<'_>,
    profile: &Profile,
    repair: &Distribution,
    context: &ReadContext<'_>,
) -> Result<Distribution> {
    // `availability` is still unconverted if the repair time comes from another layer.
    let keys = ["failure", "availability"];
    let stated = keys.map(|key| table.item(key));
    let defaults = keys.map(|key| profile.node_default(key));
    for [failure, availability] in [stated, defaults] {
        if let Some(item) = failure {
            return delay::interval(item, context.files);
        }
        if let Some(item) = availability {
            return shorthand::between_failures(item, repair.mean());
        }
    }
    Ok(Distribution::Never)
}

fn repair(
    table: &Reader<'_>,
    profile: &Profile,
    context: &ReadContext<'_>,
) -> Result<Distribution> {
    if let Some(item) = MTTR.of(table).or(profile.node_default("repair")) {
        return delay::distribution(item, context.files);
    }
    let has = |key: &str| table.item(key).or(profile.node_default(key)).is_some();
    if !has("failure") && !has("availability") {
        // A node that never fails needs no repair; a fault script starts it again.
        return Ok(Distribution::Never);
    }
    delay::distribution(MTTR.required(table)?, context.files)
}

fn repair_hours(table: &Reader<'_>, profile: &Profile) -> Result<Option<Hours>> {
    let stated = table.item("repair_hours");
    let Some(item) = stated.or(profile.node_default("repair_hours")) else {
        return Ok(None);
    };
    let hours = Hours::parse(reader::text(item)?).map_err(|why| {
        item.error(why, "invalid working hours")
            .help("write repair_hours = \"Mon-Fri 09-18\"; separate several ranges with semicolons")
    })?;
    // Round-the-clock hours never delay a repair.
    Ok(Some(hours).filter(|hours| !hours.changes().is_empty()))
}

fn crew_of(table: &Reader<'_>, crews: &[Crew]) -> Result<Option<usize>> {
    let Some(item) = table.item("crew") else {
        return Ok(None);
    };
    let name = reader::text(item)?;
    let index = crews
        .iter()
        .position(|crew| crew.name == name)
        .ok_or_else(|| {
            let help = suggestion(name, crews.iter().map(|crew| crew.name.as_str()))
                .unwrap_or_else(|| format!("add a crew: [[crew]] name = \"{name}\""));
            item.error(format!("there is no crew `{name}`"), "unknown crew")
                .help(help)
        })?;
    Ok(Some(index))
}

/// The share `1 - beta` of the failures that a node has for itself.
fn without_common_part(failure: &Distribution, beta: f64) -> Distribution {
    if beta <= 0.0 {
        return failure.clone();
    }
    if beta >= 1.0 {
        return Distribution::Never;
    }
    Distribution::Scaled {
        factor: 1.0 / (1.0 - beta),
        base: Box::new(failure.clone()),
    }
}

/// Beta factor (Fleming 1974): the share `beta` of the failures hits all nodes
/// of a kind: those of one table, or all whose failures come from the profile.
fn add_common_cause(causes: &mut Vec<Component>, table: &NodeTable, members: &[usize], beta: f64) {
    let name = if table.as_profile {
        COMMON_CAUSE.to_owned()
    } else {
        format!("{}_{COMMON_CAUSE}", table.name)
    };
    if let Some(cause) = causes.iter_mut().find(|cause| cause.name == name) {
        cause.nodes.extend(members);
        return;
    }
    causes.push(Component {
        name,
        kind: ComponentKind::Power,
        nodes: members.to_vec(),
        failure: Distribution::Scaled {
            factor: 1.0 / beta,
            base: Box::new(table.node.failure.clone()),
        },
        ages: table.node.ages,
        repair: table.node.repair.clone(),
        battery: None,
        redundancy: None,
    });
}
