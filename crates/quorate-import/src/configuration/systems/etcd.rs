//! etcd, which agrees by Raft. Its settings stand in a file, in its environment, or in the command
//! that starts it.

use super::descriptor::{Aliases, Program, Role, System};
use super::parameters;
use crate::configuration::container::{Container, commands_in};
use crate::configuration::draft::{Backend, Draft, Part, quoted};
use crate::configuration::formats::etcd::YAML;
use crate::configuration::item::Item;
use crate::configuration::limits::Limited;
use crate::configuration::machines::{alias, bare, is_self};
use crate::configuration::partners::connect;
use crate::configuration::site::{ClusterConfig, File, Host};
use crate::configuration::source::{Source, file_name};
use crate::sort::Sort;
use std::collections::BTreeSet;
use std::sync::Arc;

pub const SYSTEM: System = System {
    write,
    own_names,
    instance,
    from_container,
    from_script,
    aliases: Aliases {
        rank: 40,
        find: aliases,
    },
    programs: &[Program {
        units: &["etcd", "etcd-server"],
        restart: "on-abnormal",
        start: "1s",
        role: Role::Store,
        ..Program::named("etcd")
    }],
    ..System::named("etcd")
};

/// Members of one list that are read, far more than etcd works with.
const MAX_MEMBERS: usize = 64;

/// A setting by the name of its flag: `initial-cluster`, `ETCD_INITIAL_CLUSTER`.
fn in_file<'a>(file: &'a File, flag: &str) -> Option<&'a Item> {
    let variable = format!("ETCD_{flag}");
    let found = match file.format.name {
        "etcd" => file
            .root
            .items
            .iter()
            .rfind(|item| item.is(flag) || item.is(&variable)),
        "systemd" => {
            let lines = |key| {
                file.root
                    .all("Service")
                    .flat_map(move |section| section.all(key))
                    .rev()
            };
            let is_start = |line: &&Item| {
                line.words()
                    .any(|word| file_name(word).starts_with("etcd") && !word.contains('='))
            };
            let given = lines("ExecStart")
                .filter(is_start)
                .find_map(|line| line.get(flag));
            given
                .filter(|item| !item.value.starts_with('$'))
                .or_else(|| lines("Environment").find_map(|line| line.get(&variable)))
        }
        _ => None,
    };
    found.filter(|item| !item.value.is_empty() || flag == "pre-vote")
}

/// The same on a host, where the file of etcd wins over its unit.
fn setting<'a>(host: &'a Host, flag: &str) -> Option<&'a Item> {
    host.of("systemd")
        .chain(host.of("etcd"))
        .filter_map(|file| in_file(file, flag))
        .last()
}

fn instance(file: &File) -> Option<String> {
    let name = &in_file(file, "name")?.value;
    (!name.contains(['$', '{', '%'])).then(|| name.clone())
}

/// The flags of a command that starts etcd. They may have one dash or two.
fn flags(words: &[Item]) -> Vec<Item> {
    let is_program = |word: &Item| file_name(&word.value).split(':').next() == Some("etcd");
    let is_value = |at: usize| at > 0 && words[at - 1].value.starts_with('-');
    let start = (0..words.len())
        .find(|at| is_program(&words[*at]) && !is_value(*at) || *at == 0 && is_value(1));
    let flags = (start.unwrap_or(words.len())..words.len()).filter_map(|at| {
        let flag = words[at].value.strip_prefix('-')?.trim_start_matches('-');
        let next = words
            .get(at + 1)
            .filter(|next| !next.value.starts_with('-'));
        let (key, value) = flag
            .split_once(['=', ' '])
            .unwrap_or((flag, next.map_or("true", |next| &next.value)));
        Some(Item::at(key, value, &words[at].place))
    });
    flags.collect()
}

fn from_container(container: &Container) -> Vec<File> {
    let is_named =
        container.name.contains("etcd") && container.variable("ETCD_INITIAL_CLUSTER").is_some();
    let is_proxy = container
        .command
        .iter()
        .any(|word| ["gateway", "grpc-proxy"].contains(&word.value.as_str()));
    let is_client = container.is_other_than("etcd")
        || container.runs("patroni")
            && container.programs().all(|name| name != "etcd")
            && !container.name.contains("etcd");
    if is_proxy || is_client || !(is_named || container.runs("etcd")) {
        return Vec::new();
    }
    let variables = container.environment.iter().filter_map(|item| {
        let key = item
            .key
            .strip_prefix("ETCD_")?
            .to_lowercase()
            .replace('_', "-");
        Some(Item::at(&key, item.value.trim_matches('"'), &item.place))
    });
    let mut items: Vec<Item> = variables.collect();
    items.extend(container.commands().iter().flat_map(|words| flags(words)));
    // With a file, etcd ignores all other flags and variables.
    if !container.files.is_empty() && items.iter().any(|item| item.is("config-file")) {
        items.clear();
    }
    vec![container.file(&YAML, items)]
}

fn from_script(script: &Arc<Source>) -> Vec<File> {
    if !script.text.contains("-initial-cluster") {
        return Vec::new();
    }
    let member = |words: &Vec<Item>| {
        let items = flags(words);
        let list = items
            .iter()
            .find(|item| item.is("initial-cluster") && !item.value.contains('$'))?;
        Some(File::derived(&YAML, &list.place.clone(), items))
    };
    commands_in(script).iter().filter_map(member).collect()
}

/// The names and first peer addresses in a host's `initial-cluster`.
fn listed(host: &Host) -> Vec<(&str, &str)> {
    let entries = setting(host, "initial-cluster")
        .into_iter()
        .flat_map(|list| list.value.split(','));
    let mut names = BTreeSet::new();
    entries
        .filter_map(|entry| entry.trim().split_once('='))
        .filter(|(name, _)| names.insert(*name))
        .at_most(MAX_MEMBERS, "etcd members")
        .collect()
}

/// An image whose tag is a release, such as `quay.io/coreos/etcd:v3.4.23`.
fn image(site: &ClusterConfig) -> Option<&Item> {
    let containers = site.hosts.iter().flat_map(Host::containers);
    let pods = site.items("kubeadm");
    let mut images = containers.chain(pods).filter_map(|one| one.get("image"));
    images.find(|image| {
        image.value.contains("etcd:") && parameters::release("etcd", &image.value).is_some()
    })
}

/// The servers that Patroni lists, if etcd's own lists are only variables.
fn client_list(draft: &mut Draft<'_>) -> Vec<usize> {
    let site = draft.site;
    let is_blank =
        |host: &Host| setting(host, "initial-cluster").is_some() && listed(host).is_empty();
    let (hosts, files): (Vec<usize>, Vec<&Host>) = site.with("etcd").unzip();
    let store = site.hosts.iter().find_map(|host| {
        host.setting("patroni", &["etcd3"])
            .or(host.setting("patroni", &["etcd"]))
    });
    let lists = store.into_iter().flat_map(|one| one.all("hosts"));
    let addresses = Vec::from_iter(
        lists
            .flat_map(|list| list.value.split(','))
            .at_most(MAX_MEMBERS, "etcd members"),
    );
    if hosts.is_empty() || addresses.len() <= hosts.len() || !files.into_iter().all(is_blank) {
        return Vec::new();
    }
    let machines = draft.instances_at(&addresses, hosts[0]);
    for (host, machine) in hosts.iter().zip(&machines) {
        let own = draft.machines.of_host(*host);
        if !machines.contains(&own) {
            draft.machines.absorb(*machine, own);
        }
    }
    machines
}

/// Writes each cluster. Members whose lists overlap are one.
fn write(draft: &mut Draft<'_>) {
    let site = draft.site;
    let is_member = |host: &Host| {
        let has_files = host.has("etcd")
            || setting(host, "initial-cluster")
                .or(setting(host, "listen-client-urls"))
                .is_some();
        has_files && setting(host, "proxy").is_none_or(|item| item.value == "off")
    };
    let listed_by_client = client_list(draft);
    let (mut groups, mut unlisted, mut hosts) = (Vec::new(), Vec::new(), Vec::new());
    for (at, host) in site
        .hosts
        .iter()
        .enumerate()
        .filter(|(_, host)| is_member(host))
    {
        let (names, addresses): (Vec<&str>, Vec<&str>) = listed(host).into_iter().unzip();
        let places: BTreeSet<String> = addresses.iter().map(|one| bare(one)).collect();
        let mut machines = Vec::new();
        for (name, address) in names.iter().zip(&addresses) {
            let is_it =
                |other: &Host| setting(other, "name").is_some_and(|item| item.value == *name);
            let mut owners = (0..site.hosts.len()).filter(|other| is_it(&site.hosts[*other]));
            machines.push(match (owners.next(), owners.next()) {
                (Some(owner), None)
                    if site.hosts[owner]
                        .files
                        .iter()
                        .any(|file| file.root.is_in_container) =>
                {
                    draft.machines.of_host(owner)
                }
                _ if places.len() < names.len() => {
                    draft.instances_at(&addresses, at)[machines.len()]
                }
                _ if is_self(address) => draft.machines.of_host(at),
                _ => draft.machines.introduce(name, address, at),
            });
        }
        setting(host, "initial-cluster").map(|item| item.used("protocol.dcs.on"));
        if machines.is_empty() {
            machines = draft.running(at, "etcd");
            unlisted.extend(&machines);
        } else {
            connect(&mut groups, machines.clone());
        }
        hosts.push((host, machines[0]));
    }
    unlisted.retain(|one| groups.iter().all(|group| !group.contains(one)));
    let may_have_peers = |host: &Host| {
        ["initial-cluster", "discovery", "discovery-srv"]
            .iter()
            .any(|flag| setting(host, flag).is_some())
    };
    let is_open = unlisted.len() > 1
        || hosts
            .iter()
            .any(|(host, one)| unlisted.contains(one) && may_have_peers(host));
    if groups.is_empty() {
        connect(&mut groups, [listed_by_client, unlisted.clone()].concat());
    }
    match groups
        .first()
        .and_then(|first| draft.stated_members("etcd", first))
    {
        Some(stated) => groups = vec![stated],
        None if is_open || groups.len() > 1 || !unlisted.is_empty() && groups[0] != unlisted => {
            draft.assume_that("etcd-members")
        }
        None => {}
    }
    for machines in groups {
        let (host, _) = hosts
            .iter()
            .find(|(_, one)| machines.contains(one))
            .unwrap_or(&hosts[0]);
        write_store(draft, "etcd", machines, &|flag| setting(host, flag));
    }
}

/// The machines that a client on a host lists as the members of its store.
pub fn members<'a>(
    draft: &mut Draft<'_>,
    lists: impl Iterator<Item = &'a Item>,
    host: usize,
) -> Vec<usize> {
    let members = lists.flat_map(|item| item.used("protocol.dcs.on").value.split([',', ' ']));
    let members = members.map(|member| {
        member
            // A template may print a whole list into one string.
            .trim_start_matches("['")
            .trim_start_matches("[\"")
            .trim_end_matches("']")
            .trim_end_matches("\"]")
            .trim_matches(['\'', '"'])
            .rsplit('@')
            .next()
            .unwrap_or_default()
    });
    let members: Vec<&str> = members.filter(|member| !member.is_empty()).collect();
    draft.instances_at(&members, host)
}

/// Writes etcd or one of its relatives; returns the signal of the members that take writes.
pub fn write_store<'a>(
    draft: &mut Draft<'a>,
    program: &str,
    mut machines: Vec<usize>,
    flag: &dyn Fn(&str) -> Option<&'a Item>,
) -> String {
    machines.order();
    machines.dedup();
    draft.process(program, &machines);
    let name = draft.name("dcs");
    let mut protocol = draft.protocol(
        &name,
        if program == "etcd" { "raft" } else { program },
        &machines,
    );
    if program == "raft" {
        protocol.put(
            "process",
            quoted(program),
            "Patroni's own Raft, as a separate process",
        );
    }
    let image = image(draft.site).filter(|_| program == "etcd");
    parameters::write(&mut protocol, "etcd", |name| match name {
        "image" => image,
        _ => flag(name),
    });
    if program == "etcd" && image.is_none() && flag("pre-vote").is_none() {
        draft.assume_that("etcd-release");
    }
    draft.add(Part::Protocols, protocol.table);
    let works = format!("{name}.writable");
    draft
        .backends
        .push(Backend::new("etcd", 2379, machines, program, works.clone()));
    works
}

fn own_names(host: &Host) -> Vec<&str> {
    let flags = [
        "name",
        "initial-advertise-peer-urls",
        "advertise-client-urls",
    ];
    let items = flags.iter().filter_map(|flag| setting(host, flag));
    items
        .filter_map(|item| item.value.split(',').min_by_key(|url| is_self(url)))
        .collect()
}

/// Members that share an address are instances, and not one machine with several names.
fn aliases(host: &Host) -> Vec<BTreeSet<String>> {
    let all = listed(host);
    let is_alone = |address: &str| {
        all.iter()
            .filter(|(_, one)| bare(one) == bare(address))
            .count()
            == 1
    };
    all.iter()
        .filter(|(_, address)| is_alone(address))
        .filter_map(|(name, address)| alias([*name, *address]))
        .collect()
}
