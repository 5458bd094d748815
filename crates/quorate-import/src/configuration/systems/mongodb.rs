//! MongoDB: replica sets, and sharded clusters of them behind mongos.

mod repository;

use super::descriptor::{Program, System};
use super::ensemble::{self, Doubt, Instance, Member, endpoint, entries, is_literal};
use super::launch;
use super::parameters;
use crate::configuration::container::Container;
use crate::configuration::draft::{Backend, Draft, Part, quoted};
use crate::configuration::formats::mongodb::{FORMAT, REPLICA_SET, begins_name, replica_sets};
use crate::configuration::item::Item;
use crate::configuration::limits::Limited;
use crate::configuration::machines::{bare, free_name, is_self};
use crate::configuration::site::{File, Host};
use crate::configuration::source::{Place, Source};
use crate::configuration::syntax::literals::without_comments;
use crate::configuration::syntax::shape::contains_any;
use crate::configuration::syntax::variables::Substitution;
use crate::sort::Sort;
use std::collections::BTreeSet;
use std::sync::Arc;

const NAME: &str = "mongodb";
const PROCESS: &str = "mongod";
const PORT: u16 = 27017;

pub const SYSTEM: System = System {
    write,
    own_names,
    instance,
    from_container,
    from_script,
    refine: repository::refine,
    programs: &[
        Program {
            units: &["mongod", "mongodb"],
            start: "5s",
            ..Program::named(PROCESS)
        },
        Program {
            units: &["mongos"],
            start: "5s",
            ..Program::named("mongos")
        },
    ],
    ..System::named(NAME)
};

/// Bitnami's images, whose members join by themselves.
const VARIABLES: [(&str, &str); 5] = [
    ("MONGODB_REPLICA_SET_MODE", "mode"),
    ("MONGODB_REPLICA_SET_NAME", "replSet"),
    ("MONGODB_PORT_NUMBER", "port"),
    ("MONGODB_SHARDING_MODE", "clusterRole"),
    ("MONGODB_CFG_PRIMARY_HOST", "configdb"),
];

fn set_up(text: &str, place: &Place) -> Vec<Item> {
    let calls = [
        "rs.initiate",
        "rs.add",
        "rs.reconfig",
        "rs.remove",
        "replSetInitiate",
    ];
    let has = |text: &str, call: &str| {
        text.match_indices(call)
            .any(|(at, _)| begins_name(text, at))
    };
    if !calls.iter().any(|call| has(text, call)) {
        return Vec::new();
    }
    let mut sets = replica_sets(text, place);
    launch::fill_assigned(&mut sets, text);
    let code = without_comments(text, &["#", "//"]);
    if has(&code, "rs.remove(")
        || contains_any(&code, &["members.push(", "members.splice(", "members.pop("])
    {
        sets.push(Item::at("changes", "true", place));
    }
    sets
}

fn from_script(script: &Arc<Source>) -> Vec<File> {
    launch::setup_file(&REPLICA_SET, set_up(&script.text, &script.whole()))
}

fn from_container(container: &Container) -> Vec<File> {
    let images = [
        "mongo",
        "mongodb",
        "mongodb-sharded",
        "mongodb-community-server",
        "mongodb-enterprise-server",
        "percona-server-mongodb",
    ];
    let is_image = images.contains(&container.image_name());
    let mut files = Vec::new();
    if let Some(mut items) = launch::daemon_options(container, &[PROCESS, "mongos"], is_image) {
        items.retain(repository::is_read);
        if container.image.contains("bitnami") {
            items.extend(
                container
                    .variable(VARIABLES[0].0)
                    .map(|mode| Item::at("replSet", "replicaset", &mode.place)),
            );
            items.extend(launch::variables(container, &VARIABLES));
        }
        if is_image || !items.is_empty() || container.has_file(NAME) {
            files.push(launch::daemon_file(container, &FORMAT, items));
        }
    }
    let words: Vec<&str> = container
        .command
        .iter()
        .map(|word| word.value.as_str())
        .collect();
    let call = container
        .command
        .iter()
        .find(|word| word.value.contains("rs."));
    let mut sets = set_up(
        &words.join(" "),
        call.map_or(&container.place, |word| &word.place),
    );
    sets.extend(
        container
            .scripts
            .iter()
            .flat_map(|script| set_up(&script.text, &script.whole())),
    );
    Substitution::new().items(&mut sets, &|name| {
        Some(container.variable(name)?.value.clone())
    });
    files.extend((!sets.is_empty()).then(|| container.file(&REPLICA_SET, sets)));
    files
}

fn instance(file: &File) -> Option<String> {
    let parts =
        ["port", "bind_ip", "replSet", "dbpath"].map(|key| file.root.text(key).unwrap_or_default());
    (file.format.name == NAME).then(|| parts.join(" "))
}

fn own_names(host: &Host) -> Vec<&str> {
    host.items(NAME)
        .filter(|item| item.is("bind_ip"))
        .flat_map(|item| entries(&item.value))
        .collect()
}

fn has_role(server: &Instance<'_>, role: &str) -> bool {
    server.get(role).is_some_and(|item| item.value != "false") || server.text("clusterRole") == role
}

/// Whether its host or its file is named like an arbiter.
fn is_like_arbiter(draft: &Draft<'_>, server: &Instance<'_>) -> bool {
    let files = server
        .roots
        .iter()
        .filter(|_| !server.is_container())
        .map(|root| root.place.source.name());
    let names = files.chain([draft.host(server.host).name.as_str()]);
    names
        .flat_map(|name| name.split(|c: char| !c.is_alphabetic()))
        .any(|word| word == "arb" || word.ends_with("arbiter"))
}

/// A replica set, or a standalone server if it has no name.
#[derive(Default)]
struct Set<'a> {
    name: &'a str,
    servers: Vec<Instance<'a>>,
    /// The configurations that scripts and `rs.conf()` give for it.
    lists: Vec<&'a Item>,
    /// The entries of its first members.
    entries: Vec<&'a Item>,
    members: Vec<Member<'a>>,
    doubt: Option<Doubt>,
}

fn host_of(entry: &Item) -> &str {
    entry.text("host").unwrap_or_default()
}

/// What the entries for one member have in common.
fn identity(entry: &Item) -> (String, u16) {
    match endpoint(host_of(entry)) {
        (host, port) if is_literal(host_of(entry)) => (bare(host), port.unwrap_or(PORT)),
        _ => (host_of(entry).to_owned(), PORT),
    }
}

fn is_resolved(list: &Item) -> bool {
    list.all("members").all(|entry| is_literal(host_of(entry)))
}

fn find_sets<'a>(draft: &mut Draft<'a>, servers: Vec<Instance<'a>>) -> Vec<Set<'a>> {
    let mut sets: Vec<Set<'a>> = Vec::new();
    for mut server in servers {
        let default = PORT
            + u16::from(has_role(&server, "shardsvr"))
            + 2 * u16::from(has_role(&server, "configsvr"));
        server.port = Some(server.text("port").parse().unwrap_or(default));
        let name = server.text("replSet").split('/').next().unwrap_or_default();
        match sets
            .iter_mut()
            .find(|set| set.name == name && !name.is_empty())
        {
            Some(set) => set.servers.push(server),
            None => sets.push(Set {
                name,
                servers: vec![server],
                ..Set::default()
            }),
        }
    }
    let site = draft.site;
    let mut lists = ensemble::limited(draft, site.items(REPLICA_SET.name));
    let has_changes = lists.extract_if(.., |item| item.is("changes")).count() > 0;
    if has_changes && !(sets.is_empty() && lists.is_empty()) {
        draft.assume_that("mongodb-changes");
    }
    lists.order_by_key(|list| list.name.is_empty() || !is_literal(&list.name));
    for list in lists {
        let listed = ensemble::limited(draft, list.all("members"));
        let named: Vec<usize> = listed
            .iter()
            .filter_map(|entry| ensemble::known(draft, host_of(entry)))
            .collect();
        let has_member = |set: &Set<'_>| {
            set.servers.iter().any(|one| {
                let is_local =
                    |entry: &&Item| is_self(host_of(entry)) && Some(identity(entry).1) == one.port;
                named.contains(&draft.machines.of_host(one.host))
                    || !one.is_container() && listed.iter().any(is_local)
            })
        };
        let is_anonymous = list.name.is_empty() || !is_literal(&list.name);
        let replicated = || {
            sets.iter()
                .enumerate()
                .filter(|(_, set)| !set.name.is_empty())
        };
        let index = replicated()
            .find(|(_, set)| set.name == list.name)
            .or_else(|| {
                replicated().find(|(_, set)| {
                    has_member(set) && (is_anonymous || set.servers[0].is_container())
                })
            })
            .or_else(|| {
                replicated().next().filter(|(_, set)| {
                    replicated().count() == 1
                        && (is_anonymous
                            || !is_literal(set.name)
                            || set.lists.is_empty() && !is_resolved(list))
                })
            })
            .map(|(index, _)| index);
        match index {
            Some(index) => sets[index].lists.push(list),
            None if is_anonymous && replicated().next().is_some() => {}
            None => {
                // These get the name of their set in a way that is not read.
                let servers = sets
                    .extract_if(.., |set| set.name.is_empty() && has_member(set))
                    .flat_map(|set| set.servers)
                    .collect();
                sets.push(Set {
                    name: if is_anonymous { "rs" } else { &list.name },
                    servers,
                    lists: vec![list],
                    ..Set::default()
                });
            }
        }
    }
    adopt_strays(draft, &mut sets);
    if sets.iter().any(|set| set.servers.len() > 1) {
        sets.retain(|set| {
            !set.name.is_empty() || !set.servers.iter().all(|one| one.is_like_client(draft))
        });
    }
    sets
}

/// A server that is alone in its set, and that another set lists, has the wrong set name.
fn adopt_strays(draft: &mut Draft<'_>, sets: &mut Vec<Set<'_>>) {
    for index in (0..sets.len()).rev() {
        let ([stray], []) = (&sets[index].servers[..], &sets[index].lists[..]) else {
            continue;
        };
        let machine = draft.machines.of_host(stray.host);
        let is_it = |entry: &Item| {
            ensemble::known(draft, host_of(entry)) == Some(machine)
                && Some(identity(entry).1) == stray.port
        };
        let home = sets.iter().position(|set| {
            set.servers
                .iter()
                .all(|one| (one.host, one.port) != (stray.host, stray.port))
                && set
                    .lists
                    .iter()
                    .flat_map(|list| list.all("members"))
                    .at_most(ensemble::MAX_MEMBERS, "MongoDB members")
                    .any(is_it)
        });
        if let Some(home) = home {
            ensemble::assume_member(draft, stray, "replSetName");
            let stray = stray.clone();
            sets[home].servers.push(stray);
            sets.remove(index);
        }
    }
}

impl<'a> Set<'a> {
    fn has_role(&self, role: &str) -> bool {
        self.servers.iter().any(|one| has_role(one, role))
            || self
                .lists
                .iter()
                .any(|list| list.get(role).is_some_and(Item::is_on))
    }

    /// A README often goes on to add members for which the repository has no container or file.
    fn drop_examples(&mut self, draft: &mut Draft<'_>) {
        for index in (0..self.members.len()).rev() {
            let member = &self.members[index];
            let is_beside = |one: &Member<'_>| {
                one.instance.is_some() && bare(one.address) == bare(member.address)
            };
            let is_here = is_self(member.address)
                || self.members.iter().any(is_beside)
                || self.servers[0].is_container() && !member.address.contains('.');
            if is_here && member.instance.is_none() && self.entries[index].place.source.is_readme()
            {
                self.members.remove(index);
                self.entries.remove(index);
                draft.assume_that("mongodb-examples");
            }
        }
    }

    fn find_members(&mut self, draft: &mut Draft<'a>, origin: usize) {
        if self
            .lists
            .iter()
            .any(|list| is_resolved(list) && list.all("members").count() > 1)
        {
            self.lists.retain(|list| is_resolved(list));
        }
        self.lists.order_by_key(|list| list.all("members").count());
        let (added, whole): (Vec<&Item>, Vec<&Item>) =
            self.lists.iter().partition(|list| list.name.is_empty());
        let mut seen = BTreeSet::new();
        let listed = whole
            .last()
            .into_iter()
            .chain(&added)
            .flat_map(|list| list.all("members"));
        self.entries =
            ensemble::limited(draft, listed.filter(|entry| seen.insert(identity(entry))));
        self.members = self
            .entries
            .iter()
            .map(|entry| Member::listed(None, host_of(entry)))
            .collect();
        // Members that are variables are paired in order, and lists end with the arbiter.
        self.servers.order_by_key(|one| is_like_arbiter(draft, one));
        // The only file is that of the member on which `rs.add()` completes an odd number.
        let is_initiator = whole.is_empty()
            && self.members.len().is_multiple_of(2)
            && matches!(&self.servers[..], [one] if draft.machines.is_placeholder(draft.machines.of_host(one.host)));
        let rest = match is_initiator {
            true => self.servers.clone(),
            false => ensemble::pair(draft, &mut self.members, &self.servers),
        };
        if rest.is_empty() && self.servers.len() > 1 {
            self.drop_examples(draft);
        }
        let has_variables = !self.lists.iter().all(|list| is_resolved(list));
        let differ = whole
            .iter()
            .flat_map(|list| list.all("members"))
            .any(|entry| !seen.contains(&identity(entry)));
        let is_wrong = differ || ensemble::has_strangers(draft, &self.members);
        self.doubt = is_wrong.then_some(Doubt::Contradictory);
        // A set that begins with one member gets the others by hand.
        let is_seed = self.members.len() == 1 && rest.len() > 1;
        if !whole.is_empty()
            && !is_seed
            && (!has_variables || self.servers.len() <= self.members.len())
        {
            self.doubt = self
                .doubt
                .or((self.servers.len() > self.members.len()).then_some(Doubt::Contradictory));
            self.doubt = self
                .doubt
                .or((has_variables && self.servers.len() < self.members.len())
                    .then_some(Doubt::Unlisted));
            return;
        }
        // `rs.add()` names all members but the one that it runs on.
        let is_sure = match self.lists.is_empty() {
            true if self.name.is_empty()
                && (self.has_role("configsvr") || self.has_role("shardsvr")) =>
            {
                true
            }
            true => rest
                .iter()
                .all(|one| one.get("mode").is_some() || rest.len() == 1 && one.is_container()),
            false => {
                rest.len() <= 1
                    && self.members.iter().all(|one| one.instance.is_some())
                    && !has_variables
            }
        };
        self.doubt = self.doubt.or((!is_sure).then_some(Doubt::Unlisted));
        let is_local = self.members.iter().any(|one| is_self(one.address));
        if self.servers.is_empty() {
            let initiator = Instance {
                host: origin,
                roots: Vec::new(),
                id: None,
                port: None,
            };
            self.members.push(Member::of(&initiator, ""));
        }
        self.members.extend(
            rest.iter()
                .map(|one| Member::of(one, if is_local { "localhost" } else { "" })),
        );
    }

    /// Writes its protocol; `found` has the node of each member.
    fn write(&self, draft: &mut Draft<'a>, label: &str, found: &[usize]) -> Backend {
        let machines = ensemble::settle(draft, label, PROCESS, found, self.doubt);
        let name = draft.name(if self.name.is_empty() {
            "standalone"
        } else {
            self.name
        });
        let mut protocol = draft.protocol(&name, NAME, &machines);
        let (mut arbiters, mut votes, mut priorities) = (Vec::new(), Vec::new(), Vec::new());
        for machine in &machines {
            let index = found.iter().position(|one| one == machine);
            let setting = |key: &str, parameter: &str| {
                Some(
                    self.entries
                        .get(index?)?
                        .get(key)?
                        .used(format!("protocol.{name}.{parameter}")),
                )
            };
            setting("host", "on");
            let mode = index
                .and_then(|index| self.members[index].instance.as_ref())
                .map_or("", |one| one.text("mode"));
            let is_named = self.lists.is_empty()
                && mode.is_empty()
                && found.len() > 2
                && index
                    .and_then(|index| self.members[index].instance.as_ref())
                    .is_some_and(|one| is_like_arbiter(draft, one));
            if is_named {
                draft.assume_that("mongodb-arbiter");
            }
            let is_arbiter = is_named
                || mode == "arbiter"
                || setting("arbiterOnly", "arbiters").is_some_and(Item::is_on);
            let vote = setting("votes", "votes").and_then(Item::number);
            let priority = setting("priority", "priority")
                .and_then(Item::number)
                .or((mode == "hidden").then_some(0.0));
            let role = match () {
                () if is_arbiter => "arbiter",
                () if vote == Some(0.0) => "non-voting",
                () if priority == Some(0.0) => "secondary",
                () if self.name.is_empty() && self.has_role("configsvr") => "config server",
                () if self.name.is_empty() => "standalone",
                () => "member",
            };
            let is_one_of_several = label != NAME && !self.name.is_empty();
            draft.role(
                *machine,
                PROCESS,
                &if is_one_of_several {
                    format!("{role} of {name}")
                } else {
                    role.to_owned()
                },
            );
            arbiters.extend(is_arbiter.then_some(*machine));
            votes.push((*machine, vote));
            priorities.push((*machine, priority));
        }
        if arbiters.len() == priorities.len() {
            draft.assume_about(
                "value-refused",
                format!("{}.arbiters", protocol.table.header()),
            );
        } else if !arbiters.is_empty() {
            protocol.put("arbiters", quoted(&draft.set(&arbiters)), "");
            // With no data member to spare, the clients' write concern decides what a failure stops.
            let voters = votes.iter().filter(|(_, vote)| *vote != Some(0.0)).count();
            if voters.saturating_sub(arbiters.len()) <= voters / 2 + 1 {
                draft.assume_that("mongodb-write-concern");
            }
        }
        ensemble::by_node(draft, &mut protocol, "votes", 1.0, &votes);
        ensemble::by_node(draft, &mut protocol, "priority", 1.0, &priorities);
        let settings = self
            .lists
            .iter()
            .rev()
            .find_map(|list| list.get("settings"));
        parameters::write(&mut protocol, NAME, |name| match name {
            "image" => self.servers.first()?.get(name),
            _ => settings?.get(name),
        });
        self.servers
            .iter()
            .for_each(|one| one.mark(&["replSet", "mode", "port", "image"], &name));
        draft.add(Part::Protocols, protocol.table);
        let port = self
            .servers
            .first()
            .and_then(|one| one.port)
            .unwrap_or(PORT);
        Backend {
            reads: Some(format!("{name}.readable")),
            ..Backend::new(label, port, machines, PROCESS, format!("{name}.writable"))
        }
    }
}

/// Drops the sets that a script would form from containers that do not exist.
fn drop_absent_shards(draft: &mut Draft<'_>, sets: &mut Vec<Set<'_>>) {
    sets.retain(|set| {
        let mut hosts = set
            .lists
            .iter()
            .flat_map(|list| list.all("members"))
            .map(host_of);
        let is_absent = set.servers.is_empty()
            && !set.has_role("configsvr")
            && hosts.all(|host| {
                is_literal(host) && !host.contains('.') && ensemble::known(draft, host).is_none()
            });
        if is_absent {
            draft.assume_about("mongodb-absent-shard", set.name);
        }
        !is_absent
    });
}

fn write(draft: &mut Draft<'_>) {
    let site = draft.site;
    let Some((origin, _)) = site.with(NAME).chain(site.with(REPLICA_SET.name)).next() else {
        return;
    };
    let all = ensemble::instances(draft, NAME, instance).into_iter();
    let (routers, servers): (Vec<_>, Vec<_>) = all.partition(|one| one.get("configdb").is_some());
    let mut sets = find_sets(draft, servers);
    if !routers.is_empty()
        && sets
            .iter()
            .any(|set| set.has_role("shardsvr") && set.servers.iter().any(Instance::is_container))
    {
        drop_absent_shards(draft, &mut sets);
    }
    let mut total = 0;
    sets.retain_mut(|set| {
        if total > ensemble::MAX_MEMBERS {
            draft.assume_about("ensemble-limit", ensemble::MAX_MEMBERS);
            return false;
        }
        set.find_members(draft, origin);
        total += set.members.len();
        true
    });
    // All at once, because members of different sets may share a machine.
    let members: Vec<Member<'_>> = sets.iter().flat_map(|set| set.members.clone()).collect();
    let mut machines = ensemble::place(draft, &members, origin).into_iter();
    let marks_shards = sets.iter().any(|set| set.has_role("shardsvr"));
    let (mut shards, mut metadata, mut labels) = (Vec::new(), Vec::new(), BTreeSet::new());
    for set in &sets {
        let label = if sets.len() == 1 {
            NAME.to_owned()
        } else {
            free_name(&format!("{NAME}_{}", set.name), NAME, |name| {
                labels.contains(name)
            })
        };
        let found: Vec<usize> = machines.by_ref().take(set.members.len()).collect();
        let backend = set.write(draft, &label, &found);
        labels.insert(label);
        if !routers.is_empty() && set.has_role("configsvr") {
            metadata.extend(backend.reads);
        } else if !routers.is_empty()
            && (set.has_role("shardsvr") || !marks_shards || set.servers.is_empty())
        {
            shards.push(backend.writes);
        } else {
            if sets.len() > 1 {
                draft.assume_about("ensemble-several", NAME);
            }
            draft.backends.push(backend);
        }
    }
    // Before config replica sets, any one of three mirrored servers could answer.
    if metadata.len() == 3
        && sets
            .iter()
            .all(|set| set.name.is_empty() || !set.has_role("configsvr"))
    {
        metadata = vec![format!("({})", metadata.join(" | "))];
    }
    if !routers.is_empty() {
        write_routers(draft, &routers, &shards, &metadata);
    }
}

/// The service of a sharded cluster, from the signals of its shards and config servers.
fn write_routers(
    draft: &mut Draft<'_>,
    routers: &[Instance<'_>],
    shards: &[String],
    metadata: &[String],
) {
    draft.assume_that("mongodb-shards");
    if shards.is_empty() || metadata.len() != 1 {
        draft.assume_that("mongodb-shards-incomplete");
    }
    let found = Vec::from_iter(BTreeSet::from_iter(
        routers.iter().map(|one| draft.machines.of_host(one.host)),
    ));
    let is_template = routers.len() == 1 && !routers[0].is_container();
    let machines = ensemble::settle(
        draft,
        "mongos",
        "mongos",
        &found,
        is_template.then_some(Doubt::Unlisted),
    );
    draft.roles(&machines, "mongos", "router");
    for item in routers.iter().filter_map(|one| one.get("configdb")) {
        item.used("process.mongos.on");
    }
    let needs: Vec<String> = shards
        .iter()
        .chain(metadata)
        .map(|signal| format!("any({signal} & net.clients)"))
        .collect();
    let port = routers[0].text("port").parse().unwrap_or(PORT);
    draft.backends.push(Backend {
        needs: (!needs.is_empty()).then(|| needs.join(" and ")),
        ..Backend::new(NAME, port, machines, "mongos", "proc.mongos".to_owned())
    });
}
