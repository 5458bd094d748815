//! Witnesses: machines that vote but hold no data. `models/*/design.toml` has each system's kind.

use super::draft::Draft;
use super::layout::Layout;
use super::{Refusable, machines, sites};
use quorate_core::data::design::{self, Role, Witness};
use quorate_core::diagnostic::message;
use quorate_core::scenario::document::Item;
use quorate_core::scenario::{ProtocolSpec, Scenario};

/// The name of a new witness.
pub(super) const NAME: &str = "witness";

/// A protocol that can have a witness.
struct Voting<'a> {
    spec: &'a ProtocolSpec,
    rule: &'static Witness,
}

impl Voting<'_> {
    fn all(scenario: &Scenario) -> Vec<Voting<'_>> {
        let has = |kind: &String| scenario.protocols.iter().any(|spec| spec.kind == *kind);
        let all = scenario.protocols.iter().filter_map(|spec| {
            let rule = design::of(spec.parameters.preset()).witness.as_ref()?;
            rule.beside
                .as_ref()
                .is_none_or(has)
                .then_some(Voting { spec, rule })
        });
        all.collect()
    }

    fn path(&self, parameter: &str) -> String {
        format!("protocol.{}.{parameter}", self.spec.name)
    }

    /// The name of the witness, or of the process that it runs.
    fn named(&self) -> &str {
        self.spec
            .parameters
            .text_if_any(&self.rule.parameter)
            .unwrap_or_default()
    }

    fn has_voter(&self, scenario: &Scenario, node: usize) -> bool {
        match self.rule.role {
            Role::Host => scenario.nodes[node].name == self.named(),
            Role::Member | Role::Process(_) => (scenario.declared_processes().iter())
                .any(|process| process.name == self.named() && process.nodes.contains(&node)),
        }
    }

    fn suits_size(&self) -> bool {
        !self.rule.even_members || self.spec.nodes.len().is_multiple_of(2)
    }
}

/// The names of the machines that do nothing but vote.
pub(super) fn all(scenario: &Scenario) -> Vec<String> {
    let protocols = Voting::all(scenario);
    let is_witness = |node: &usize| {
        let served = || {
            protocols
                .iter()
                .filter(|one| one.has_voter(scenario, *node))
        };
        let mut processes = scenario
            .declared_processes()
            .iter()
            .filter(|one| one.nodes.contains(node));
        let only_votes = match served().any(|one| matches!(one.rule.role, Role::Host)) {
            true => scenario.systems().all(|spec| !spec.nodes.contains(node)),
            false => processes.all(|process| served().any(|one| one.named() == process.name)),
        };
        let peers = scenario
            .nodes
            .iter()
            .filter(|one| one.group == scenario.nodes[*node].group);
        served().next().is_some() && only_votes && peers.count() == 1
    };
    let nodes = (0..scenario.nodes.len()).filter(is_witness);
    nodes
        .map(|node| scenario.nodes[node].name.clone())
        .collect()
}

/// Whether a protocol has a witness that does not suit its number of members.
pub(super) fn is_misfit(scenario: &Scenario) -> bool {
    let witnesses = all(scenario);
    Voting::all(scenario)
        .iter()
        .any(|one| !one.suits_size() && witnesses.iter().any(|name| name == one.named()))
}

pub(super) fn add(layout: &Layout, site: Option<&str>, draft: &mut Draft) -> Refusable {
    let scenario = layout.scenario;
    let protocols = Voting::all(scenario);
    let member = protocols.first().and_then(|one| one.spec.nodes.first());
    let member = member.ok_or_else(|| message("board-no-witness-kind"))?;
    let is_set = |one: &Voting| !matches!(one.rule.role, Role::Member) && !one.named().is_empty();
    if !all(scenario).is_empty()
        || protocols.iter().any(is_set)
        || layout.groups.iter().any(|one| one.name == NAME)
    {
        return Err(message("board-has-witness").into());
    }
    if !protocols.iter().all(Voting::suits_size) {
        return Err(message("board-witness-needs-even").into());
    }
    layout.check_room()?;
    let peers = layout.group_of(&scenario.nodes[*member].name)?;
    let table = format!("node.{NAME}");
    draft.set(&format!("{table}.name"), NAME.into())?;
    sites::copy_times(layout, &format!("node.{}", peers.name), &table, draft)?;
    layout.write(
        &sites::with_machine(layout, NAME, &peers.machines, site)?,
        draft,
    )?;

    let mut joined = Vec::new();
    for one in &protocols {
        draft
            .changes
            .push(message("board-witness-added").value("kind", &one.rule.label));
        let parameter = one.path(&one.rule.parameter);
        match &one.rule.role {
            Role::Host => draft.set(&parameter, NAME.into())?,
            Role::Member => joined.extend([
                format!("protocol.{}", one.spec.name),
                format!("process.{}", one.named()),
            ]),
            Role::Process(process) => {
                draft.set(&parameter, process.into())?;
                for (key, value) in [("on", NAME), ("restart", "always"), ("start", "1s")] {
                    draft.set(&format!("process.{process}.{key}"), value.into())?;
                }
            }
        }
        for (parameter, value) in &one.rule.set {
            draft.set(&one.path(parameter), value.into())?;
        }
        for path in one
            .rule
            .excludes
            .iter()
            .map(|parameter| one.path(parameter))
        {
            if layout.document.at(&path).map(Item::toml).as_deref() == Some("true") {
                draft.adjust(&path, "false")?;
            }
        }
    }
    // Software without `on` runs on every machine, which now includes the witness.
    for (path, mut on) in layout.software() {
        match (joined.contains(&path), on.is_empty()) {
            (true, false) => on.push(NAME.to_owned()),
            (false, true) => on.extend(layout.groups.iter().map(|group| group.name.clone())),
            _ => continue,
        }
        draft.set_names(&format!("{path}.on"), &on)?;
    }
    for service in &scenario.services {
        if service.up_origin.written().contains("node.up") {
            draft
                .changes
                .push(message("board-check-condition").value("name", &service.name));
        }
    }
    layout.follow_quorums(draft)
}

pub(super) fn remove(layout: &Layout, machine: &str, draft: &mut Draft) -> Refusable {
    let scenario = layout.scenario;
    let group = layout.group_of(machine)?;
    let node = scenario
        .nodes
        .iter()
        .position(|node| node.name == machine)
        .unwrap_or_default();
    let is_shared = |name: &str| {
        scenario
            .declared_processes()
            .iter()
            .any(|one| one.name == name && one.nodes.len() > 1)
    };
    for one in Voting::all(scenario) {
        if !one.has_voter(scenario, node) || is_shared(one.named()) {
            continue;
        }
        if matches!(one.rule.role, Role::Member) {
            return Err(message("board-last-machine").value("name", machine).into());
        }
        for parameter in &one.rule.remove {
            draft.remove(&one.path(parameter));
        }
        let path = one
            .rule
            .restores
            .as_ref()
            .map(|parameter| one.path(parameter));
        if let Some(path) =
            path.filter(|path| one.spec.nodes.len() == 2 && layout.document.at(path).is_some())
        {
            draft.adjust(&path, "true")?;
        }
    }
    for process in scenario
        .declared_processes()
        .iter()
        .filter(|one| one.nodes == [node])
    {
        draft.remove(&format!("process.{}", process.name));
    }
    machines::remove_group(layout, group, draft)
}
