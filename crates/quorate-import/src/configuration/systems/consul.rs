//! Consul: the servers of each datacenter, and its client agents.

use super::descriptor::{Program, Role, System};
use super::ensemble::{self, Doubt, Instance, MAX_MEMBERS, Member, endpoint, entries, is_literal};
use super::launch;
use super::parameters;
use crate::configuration::container::{Container, commands_in};
use crate::configuration::draft::{Backend, Draft, Part, Protocol, quoted};
use crate::configuration::formats::consul::{COMMAND, FORMAT};
use crate::configuration::intake::{Intake, label};
use crate::configuration::item::Item;
use crate::configuration::limits::Limited;
use crate::configuration::machines::is_self;
use crate::configuration::site::{File, Host};
use crate::configuration::source::Source;
use crate::configuration::syntax::literals;
use crate::configuration::syntax::shape::Shape;
use std::collections::BTreeSet;
use std::sync::Arc;

const NAME: &str = "consul";
const OWN_NAMES: [&str; 3] = ["node_name", "advertise_addr", "bind_addr"];

pub const SYSTEM: System = System {
    write,
    own_names,
    instance,
    from_container,
    from_script,
    refine,
    programs: &[Program {
        units: &["consul"],
        start: "3s",
        role: Role::Store,
        ..Program::named(NAME)
    }],
    ..System::named(NAME)
};

/// The settings that an option of `consul agent` stands for.
fn settings(option: &Item) -> Vec<Item> {
    let switch = if option.value == "false" {
        "false"
    } else {
        "true"
    };
    let (key, value) = match option.key.as_str() {
        "hcl" => return literals::document(&option.value, &option.place),
        key @ ("server" | "bootstrap" | "dev") => (key, switch),
        "read-replica" | "non-voting-server" => ("read_replica", switch),
        "node" => ("node_name", option.value.as_str()),
        "dc" => ("datacenter", option.value.as_str()),
        "join" => ("start_join", option.value.as_str()),
        key @ ("bootstrap-expect" | "retry-join" | "datacenter" | "data-dir" | "encrypt") => {
            (key, option.value.as_str())
        }
        _ => return Vec::new(),
    };
    vec![Item::at(&key.replace('-', "_"), value, &option.place)]
}

fn from_container(container: &Container) -> Vec<File> {
    let image = container.image_name();
    let is_image = [
        "consul",
        "consul-server",
        "consul-agent",
        "consul-enterprise",
    ]
    .contains(&image);
    let is_official = matches!(
        container.image.split(':').next(),
        Some("consul" | "hashicorp/consul")
    );
    let is_called = launch::commands(container, &[NAME]).iter().any(|words| {
        words
            .windows(2)
            .any(|pair| launch::is_program(&pair[0], &[NAME]) && pair[1].value == "agent")
    });
    let Some(options) = (is_image || is_called)
        .then(|| launch::daemon_options(container, &["agent"], is_image))
        .flatten()
    else {
        return Vec::new();
    };
    let mut items = Vec::new();
    let switch = |key: &str, is_on: bool| Item::at(key, &is_on.to_string(), &container.place);
    if container.image.contains("bitnami") {
        items.push(switch(
            "server",
            container
                .variable("CONSUL_AGENT_MODE")
                .is_none_or(|mode| mode.value == "server"),
        ));
        items.extend(launch::variables(
            container,
            &[
                ("CONSUL_RETRY_JOIN", "retry_join"),
                ("CONSUL_RETRY_JOIN_ADDRESS", "retry_join"),
                ("CONSUL_DATACENTER", "datacenter"),
            ],
        ));
        if items[0].is_on() {
            items.extend(launch::variables(
                container,
                &[("CONSUL_BOOTSTRAP_EXPECT", "bootstrap_expect")],
            ));
        }
    } else if image == "consul-server" {
        items.push(switch("server", true));
    } else if container.command.is_empty() && (container.files.is_empty() || is_official) {
        // The default command of the official image.
        items.push(switch("dev", true));
    }
    for json in launch::variables(container, &[("CONSUL_LOCAL_CONFIG", "")]) {
        items.extend(literals::document(&json.value, &json.place));
    }
    // Entrypoints and supervisors commonly append one of these to the command.
    if let Some(extra) = container
        .first_variable(&[
            "CONSUL_OPTS",
            "CONSUL_OPTIONS",
            "CONSUL_ARGS",
            "CONSUL_FLAGS",
        ])
        .filter(|_| options.is_empty() && items.iter().all(|item| !item.is("dev")))
    {
        let words = Vec::from_iter(extra.words().map(|word| Item::at("", word, &extra.place)));
        items.extend(launch::options(&words).iter().flat_map(settings));
    }
    items.extend(options.iter().flat_map(settings));
    vec![launch::daemon_file(container, &FORMAT, items)]
}

/// The agent that a command outside a container starts, also from within `su -c "..."`.
fn started(command: &[Item]) -> Option<File> {
    let words = Vec::from_iter(
        command
            .iter()
            .flat_map(|item| item.words().map(|word| Item::at("", word, &item.place))),
    );
    let at = words.windows(2).position(|pair| {
        launch::is_program(&pair[0], &[NAME, "consul.exe"]) && pair[1].value == "agent"
    })?;
    if words[..at].iter().any(|word| {
        launch::is_program(
            word,
            &[
                "echo",
                "docker",
                "podman",
                "CMD",
                "ENTRYPOINT",
                "pkill",
                "pgrep",
            ],
        )
    }) {
        return None;
    }
    let mut items = Vec::new();
    for mut option in launch::options(&words[at..]) {
        // The line may have the gossip key.
        option.place = option.place.source.unquoted(option.place.line());
        let item = |key: &str| Item::at(key, &option.value, &option.place);
        match option.key.as_str() {
            "dev" => return None,
            "bind" | "advertise" => items.push(item(&format!("{}_addr", option.key))),
            "http-port" => {
                items.push(Item::at("ports", "", &option.place).with(vec![item("http")]))
            }
            _ => items.extend(settings(&option)),
        }
    }
    launch::setup_file(&COMMAND, items).pop()
}

fn from_script(script: &Arc<Source>) -> Vec<File> {
    if !script.text.contains(" agent") || matches!(script.shape(), Shape::Document | Shape::Compose)
    {
        return Vec::new();
    }
    commands_in(script)
        .iter()
        .filter_map(|words| started(words))
        .at_most(MAX_MEMBERS, "Consul agents")
        .collect()
}

/// Makes agents of the commands in scripts and units, unless files or containers describe them.
fn refine(intake: &mut Intake<'_>) {
    let mut commands = intake.take(COMMAND.name);
    let files = Vec::from_iter(intake.of(NAME));
    if files.is_empty() {
        let sections = intake.files.iter().flat_map(|file| &file.root.items);
        commands.extend(
            sections.filter_map(|one| started(std::slice::from_ref(one.get("ExecStart")?))),
        );
    }
    let is_server = |file: &File| file.root.get("server").is_some_and(Item::is_on);
    let is_described = files
        .iter()
        .any(|file| is_server(file) || file.root.is_in_container);
    let has_hosts = commands.iter().any(|file| !intake.is_unassigned(file));
    let is_placed = files.iter().all(|file| !intake.is_unassigned(file));
    let mut seen = BTreeSet::new();
    commands.retain_mut(|file| {
        file.format = &FORMAT;
        match intake.is_unassigned(file) {
            true => {
                !is_described
                    && !has_hosts
                    && instance(file).map_or(is_server(file), |name| seen.insert(name))
            }
            false => !file.root.is_in_container && (is_placed || !is_described),
        }
    });
    let loose = commands.iter().filter(|file| intake.is_unassigned(file));
    let names = loose.map(|file| label(file.path())).collect();
    intake.assume_about_all("consul-commands", names);
    intake.files.extend(commands);
}

/// The name and unfinished table of the Raft of a program that uses the same library as Consul.
pub fn raft_of(draft: &mut Draft<'_>, process: &str, machines: &[usize]) -> (String, Protocol) {
    let name = draft.name(&format!("{process}_raft"));
    let mut protocol = draft.protocol(&name, NAME, machines);
    protocol.put("process", quoted(process), "");
    draft.assume_about("consul-raft", process);
    (name, protocol)
}

/// The machines of such a program's servers, with those that only their join addresses show.
pub fn with_peers<'a>(
    draft: &mut Draft<'a>,
    servers: &[Instance<'a>],
    joins: &[&'a str],
) -> Vec<usize> {
    let hosts = joins
        .iter()
        .map(|one| endpoint(one).0)
        .filter(|one| is_literal(one) && !is_self(one));
    let mut members = ensemble::limited(
        draft,
        BTreeSet::from_iter(hosts)
            .into_iter()
            .map(|one| Member::listed(None, one)),
    );
    if members.len() <= servers.len() || servers.iter().any(Instance::is_container) {
        members.clear();
    }
    let is_empty = members.is_empty();
    let mut others = ensemble::pair(draft, &mut members, servers);
    // A server that lists only its peers has an address of its own; a template has none.
    others.retain(|one| {
        is_empty
            || !draft
                .machines
                .is_placeholder(draft.machines.of_host(one.host))
    });
    members.extend(others.iter().map(|one| Member::of(one, "")));
    ensemble::place(draft, &members, servers.first().map_or(0, |one| one.host))
}

fn names(file: &File) -> impl Iterator<Item = &str> {
    OWN_NAMES
        .iter()
        .filter_map(|key| file.root.text(key))
        .filter(|name| is_literal(name))
}

fn instance(file: &File) -> Option<String> {
    names(file)
        .find(|name| file.format.name == NAME && !is_self(name))
        .map(str::to_owned)
}

fn own_names(host: &Host) -> Vec<&str> {
    host.of(NAME).flat_map(names).collect()
}

/// The settings in the command of a host's systemd unit.
fn unit_settings(host: &Host) -> Vec<Item> {
    let starts = host
        .items("systemd")
        .flat_map(|section| section.all("ExecStart"));
    let starts = starts.filter(|start| start.value.contains("consul agent"));
    let words: Vec<Item> = starts
        .flat_map(|start| start.words().map(|word| Item::at("", word, &start.place)))
        .collect();
    launch::options(&words).iter().flat_map(settings).collect()
}

fn write(draft: &mut Draft<'_>) {
    let agents = ensemble::instances(draft, NAME, instance).into_iter();
    let linked = agents.map(|agent| {
        let datacenter = agent
            .get("datacenter")
            .map_or("dc1".to_owned(), |name| name.value.to_lowercase());
        (agent, BTreeSet::from([datacenter]))
    });
    for (index, agents) in ensemble::clusters(linked.collect()).iter().enumerate() {
        let label = ensemble::label(draft, NAME, index);
        write_datacenter(draft, &label, agents);
    }
}

/// The machines of the servers. Where files are missing, join addresses and `bootstrap_expect` stand in.
fn find_servers<'a>(
    draft: &mut Draft<'a>,
    agents: &[Instance<'a>],
    servers: &[Instance<'a>],
    clients: &[usize],
) -> (Vec<usize>, Option<Doubt>) {
    let mut counts: BTreeSet<usize> = BTreeSet::new();
    for server in servers {
        let unit = unit_settings(draft.host(server.host));
        let count = unit
            .iter()
            .find(|one| one.is("bootstrap_expect"))
            .or(server.get("bootstrap_expect"));
        counts.extend(
            count
                .and_then(|count| count.value.parse::<usize>().ok())
                .filter(|count| (1..=MAX_MEMBERS).contains(count)),
        );
    }
    let expected = counts.last().copied();
    let joins: Vec<&Item> = agents
        .iter()
        .flat_map(|one| [one.all("retry_join"), one.all("start_join")].concat())
        .collect();
    let addresses: BTreeSet<&str> = joins
        .iter()
        .flat_map(|join| entries(&join.value))
        .filter(|one| is_literal(one) && !is_self(one))
        .collect();
    let mut listed = ensemble::limited(
        draft,
        addresses
            .into_iter()
            .map(|address| Member::listed(None, address)),
    );
    let mut seen = BTreeSet::from_iter(clients.iter().copied());
    listed.retain(|one| {
        ensemble::known(draft, one.address).is_none_or(|machine| seen.insert(machine))
    });
    let own_address = |one: &Instance<'a>| {
        one.get("advertise_addr")
            .or(one.get("bind_addr"))
            .map_or("", |item| endpoint(&item.value).0)
    };
    let mut members: Vec<Member<'a>> = servers
        .iter()
        .map(|one| Member::of(one, own_address(one)))
        .collect();
    let in_containers = servers.iter().any(Instance::is_container);
    let has_more = listed.len() > servers.len();
    let is_closed = servers.len() > 1
        && listed.len() == servers.len()
        && listed
            .iter()
            .all(|one| ensemble::known(draft, one.address).is_some());
    if !in_containers && expected.map_or(has_more, |count| servers.len() < count) {
        if listed.len() >= expected.unwrap_or(0) {
            ensemble::pair(draft, &mut listed, servers);
            members.clear();
        }
        let own: Vec<usize> = members
            .iter()
            .filter_map(|one| Some(draft.machines.of_host(one.instance.as_ref()?.host)))
            .collect();
        members.extend(listed.into_iter().filter(|one| {
            ensemble::known(draft, one.address).is_none_or(|machine| !own.contains(&machine))
        }));
    }
    let mut found = ensemble::place(draft, &members, agents[0].host);
    let doubt = match expected {
        _ if counts.len() > 1 => Some(Doubt::Count),
        Some(count) if found.len() < count && in_containers => Some(Doubt::Count),
        _ if found.len() > 1 && joins.is_empty() => Some(Doubt::Unlisted),
        _ if in_containers => None,
        Some(count) if servers.len() >= count => has_more.then_some(Doubt::Unlisted),
        Some(count) if found.len() == count => None,
        None if is_closed => None,
        _ => Some(Doubt::Unlisted),
    };
    while !in_containers && found.len() < expected.unwrap_or(0) {
        found.push(draft.machines.invent("consul_server"));
    }
    (found, doubt)
}

fn write_datacenter<'a>(draft: &mut Draft<'a>, label: &str, agents: &[Instance<'a>]) {
    let is_server = |agent: &Instance<'a>| {
        let unit = unit_settings(draft.host(agent.host));
        let stated = agent
            .all("server")
            .into_iter()
            .chain(unit.iter().filter(|one| one.is("server")))
            .map(Item::is_on)
            .max();
        stated.unwrap_or(agent.is_on("dev"))
    };
    let (servers, clients): (Vec<_>, Vec<_>) = agents.iter().cloned().partition(is_server);
    let client_machines: Vec<usize> = clients
        .iter()
        .map(|one| draft.machines.of_host(one.host))
        .collect();
    let (found, doubt) = find_servers(draft, agents, &servers, &client_machines);
    let machines = ensemble::settle(draft, label, NAME, &found, doubt);
    if machines.is_empty() {
        return;
    }
    for client in client_machines {
        draft.process(NAME, &[client]);
        draft.role(client, NAME, "client");
    }
    draft.roles(&machines, NAME, "server");
    let name = draft.name("consul_raft");
    let mut protocol = draft.protocol(&name, NAME, &machines);
    let replicas = servers
        .iter()
        .filter(|one| one.is_on("read_replica") || one.is_on("non_voting_server"));
    let replicas: Vec<usize> = replicas
        .map(|one| draft.machines.of_host(one.host))
        .filter(|one| machines.contains(one))
        .collect();
    if !replicas.is_empty() {
        protocol.put("learners", quoted(&draft.set(&replicas)), "read replicas");
        draft.roles(&replicas, NAME, "read replica");
    }
    servers
        .iter()
        .for_each(|one| one.mark(&["bootstrap_expect", "server", "dev", "retry_join"], &name));
    if let Some(first) = servers.first() {
        parameters::write(&mut protocol, NAME, |name| match name.split_once('/') {
            Some((section, key)) => first.get(section)?.get(key),
            None => first.get(name),
        });
    }
    draft.add(Part::Protocols, protocol.table);
    draft.backends.push(Backend::new(
        NAME,
        8500,
        machines,
        NAME,
        format!("{name}.writable"),
    ));
}
