//! Nomad: the servers of each region, and its clients.

use super::descriptor::{Program, Role, System};
use super::ensemble::{self, Doubt, Instance, MAX_MEMBERS, is_literal};
use super::{consul, launch};
use crate::configuration::container::Container;
use crate::configuration::draft::{Backend, Draft, Part};
use crate::configuration::formats::nomad::FORMAT;
use crate::configuration::item::Item;
use crate::configuration::machines::is_self;
use crate::configuration::site::{File, Host};
use std::collections::BTreeSet;

const NAME: &str = "nomad";

pub const SYSTEM: System = System {
    write,
    own_names,
    instance,
    from_container,
    programs: &[Program {
        units: &[NAME],
        start: "3s",
        role: Role::Store,
        ..Program::named(NAME)
    }],
    ..System::named(NAME)
};

fn from_container(container: &Container) -> Vec<File> {
    let is_agent = container.has_file(NAME);
    Vec::from_iter(is_agent.then(|| launch::daemon_file(container, &FORMAT, Vec::new())))
}

fn names(file: &File) -> impl Iterator<Item = &str> {
    let root = &file.root;
    let names = [
        root.get("name"),
        root.below(&["advertise", "rpc"]),
        root.get("bind_addr"),
    ];
    names
        .into_iter()
        .flatten()
        .map(|item| item.value.as_str())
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

/// The block `server` or `client`, if it is enabled.
fn role<'a>(agent: &Instance<'a>, key: &str) -> Option<&'a Item> {
    agent
        .get(key)
        .filter(|block| block.get("enabled").is_some_and(Item::is_on))
}

fn write(draft: &mut Draft<'_>) {
    let linked = ensemble::instances(draft, NAME, instance)
        .into_iter()
        .map(|agent| {
            let region = agent.get("region").map_or("global", |one| &one.value);
            (agent, BTreeSet::from([region.to_owned()]))
        });
    for (index, agents) in ensemble::clusters(linked.collect()).iter().enumerate() {
        let label = ensemble::label(draft, NAME, index);
        write_region(draft, &label, agents);
    }
}

/// One file often serves all servers, which then usually run beside those of Consul.
fn find_servers<'a>(draft: &mut Draft<'a>, agents: &[Instance<'a>]) -> (Vec<usize>, Option<Doubt>) {
    let (servers, blocks): (Vec<_>, Vec<_>) = agents
        .iter()
        .filter_map(|one| Some((one.clone(), role(one, "server")?)))
        .unzip();
    let counts = blocks
        .iter()
        .filter_map(|block| block.text("bootstrap_expect")?.parse::<usize>().ok());
    let expected = counts.max().map(|count| count.min(MAX_MEMBERS));
    let joins = blocks
        .iter()
        .copied()
        .flat_map(|block| block.get("server_join").unwrap_or(block).all("retry_join"));
    let mut found = consul::with_peers(
        draft,
        &servers,
        &Vec::from_iter(joins.map(|one| one.value.as_str())),
    );
    match expected {
        Some(count) if count <= servers.len() && found.len() == servers.len() => {
            return (found, None);
        }
        Some(_) if servers.iter().any(Instance::is_container) => {
            return (found, Some(Doubt::Count));
        }
        Some(count) if found.len() < count => {
            match draft
                .backends
                .iter()
                .find(|one| one.process == "consul" && one.machines.len() == count)
            {
                Some(store) if found.len() == 1 => found.clone_from(&store.machines),
                _ => found.resize_with(count, || draft.machines.invent("nomad_server")),
            }
        }
        _ => {}
    }
    (found, Some(Doubt::Unlisted))
}

fn write_region<'a>(draft: &mut Draft<'a>, label: &str, agents: &[Instance<'a>]) {
    let (found, doubt) = find_servers(draft, agents);
    let machines = ensemble::settle(draft, label, NAME, &found, doubt);
    if machines.is_empty() {
        return;
    }
    draft.roles(&machines, NAME, "server");
    for client in agents.iter().filter(|one| role(one, "client").is_some()) {
        let machine = draft.machines.of_host(client.host);
        if machines.contains(&machine) {
            draft.role(machine, NAME, "server, client");
        } else if role(client, "server").is_none() {
            draft.process(NAME, &[machine]);
            draft.role(machine, NAME, "client");
        }
    }
    let (name, mut protocol) = consul::raft_of(draft, NAME, &machines);
    agents.iter().for_each(|one| one.mark(&["server"], &name));
    match agents
        .iter()
        .find_map(|one| role(one, "server")?.get("raft_multiplier"))
    {
        None => protocol.put("raft_multiplier", "1", "Nomad's default"),
        stated => protocol.number("raft_multiplier", stated),
    };
    draft.assume_that("nomad-jobs");
    draft.add(Part::Protocols, protocol.table);
    draft.backends.push(Backend::new(
        NAME,
        4646,
        machines,
        NAME,
        format!("{name}.writable"),
    ));
}
