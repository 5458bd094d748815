//! PostgreSQL without Patroni: one server, streaming replicas, or repmgr.

use super::descriptor::{Program, System};
use super::parameters;
use super::replicated;
use crate::configuration::draft::{Backend, Draft, Part, Protocol, quoted};
use crate::configuration::item::Item;
use crate::configuration::site::{File, Host};
use crate::scenario::standby_names::StandbyNames;

mod clones;
mod clusters;
mod container;
pub mod evidence;
pub mod pgbouncer;
pub mod pgpool;
mod repmgr;

use clusters::Cluster;
pub use clusters::setting;

pub const SYSTEM: System = System {
    write,
    own_names,
    instance,
    from_container: container::files,
    from_script: |script| {
        repmgr::witness(script)
            .into_iter()
            .chain(clones::provisioned(script))
            .collect()
    },
    refine: clones::refine,
    evidence: evidence::collect,
    programs: &[
        Program {
            port: Some(5432),
            ..Program::named("postgres")
        },
        Program {
            units: &["repmgrd"],
            start: "1s",
            ..Program::named("repmgrd")
        },
    ],
    ..System::named("postgresql")
};

/// Replicas of which no file tells, at most.
const MOST_INVENTED: usize = 8;

/// Writes `synchronous_standby_names` with the names of the scenario, unless commits do not wait.
pub fn standbys(
    draft: &mut Draft<'_>,
    protocol: &mut Protocol,
    machines: &[usize],
    names: Option<&Item>,
    commit: Option<&Item>,
) {
    let waits = commit.is_none_or(|item| item.is_on() || item.value.starts_with("remote"));
    let read = names.and_then(|item| Some((item, StandbyNames::parse(&item.value)?)));
    let Some((item, mut read)) = read.filter(|(_, read)| waits && read.count > 0) else {
        return;
    };
    let known = read.names.iter().map(|name| {
        machines
            .iter()
            .copied()
            .find(|machine| draft.machines.is_known_as(*machine, name))
    });
    match known.collect::<Option<Vec<usize>>>() {
        Some(known) => read.names = draft.nodes(&known),
        None if read.names == ["*"] => {}
        None => {
            draft.assume_that("postgresql-any-standby");
            read.names = vec!["*".to_owned()];
        }
    }
    protocol.from("synchronous_standby_names", quoted(&read.to_string()), item);
}

fn write(draft: &mut Draft<'_>) {
    for (index, cluster) in clusters::find(draft).into_iter().enumerate() {
        write_cluster(draft, cluster, index == 0);
    }
}

/// Writes the servers and how they replicate. Stated members are those of the first cluster.
fn write_cluster(draft: &mut Draft<'_>, cluster: Cluster, is_first: bool) {
    let site = draft.site;
    let Cluster {
        mut machines,
        hosts,
        mut witnesses,
        is_certain,
        proxy,
    } = cluster;
    let said = |key: &str| {
        hosts
            .iter()
            .find_map(|host| setting(&site.hosts[*host], key))
    };
    let repmgr = |key: &str| {
        hosts
            .iter()
            .find_map(|host| site.hosts[*host].setting("repmgr", &[key]))
    };
    let names = said("synchronous_standby_names");
    let awaited = names
        .and_then(|item| StandbyNames::parse(&item.value))
        .map_or(0, |read| {
            read.count.max(read.names.len()).min(MOST_INVENTED)
        });
    let least = awaited.max(usize::from(repmgr("conninfo").is_some()));
    let is_replicated = least > 0 || said("primary_conninfo").is_some();
    // Without a stream, servers on a shared disk are a resource of their cluster manager.
    if !is_replicated && super::shares_disks(site) {
        return;
    }
    if is_first && let Some(stated) = draft.stated_members("postgresql", &machines) {
        machines = stated;
    } else if machines.len() == 1 {
        let is_blank = |key: &&str| {
            repmgr(key)
                .is_some_and(|item| item.value.starts_with('<') || item.value.contains("host=<"))
        };
        let blanks = Vec::from_iter(["node_name", "conninfo"].into_iter().filter(is_blank));
        if !blanks.is_empty() {
            draft.assume_about("repmgr-template", blanks.join(", "));
        }
        if let [host] = hosts[..]
            && least > 0
            && let Some((found, kind)) =
                evidence::members(draft, host, &own_names(&site.hosts[host]), &[])
        {
            draft.assume_about("postgresql-members-from", kind);
            machines = found;
            if witnesses.is_empty() {
                witnesses = evidence::witnesses(draft, host);
            }
            machines.retain(|one| !witnesses.contains(one));
            draft.mark_guessed(&machines, "postgres");
        }
        for _ in machines.len()..=least {
            draft.assume_that("postgresql-replicas");
            let replica = draft.machines.invent("replica");
            draft.mark_guessed(&[replica], "postgres");
            machines.push(replica);
        }
    } else if let Some(host) = hosts.first()
        && evidence::add_listed(draft, &mut machines, *host, "postgres")
    {
        draft.assume_about("members-from-status", "postgresql");
    } else if !is_certain {
        draft.assume_that("postgresql-first-is-primary");
        draft.mark_guessed(&machines, "postgres");
    } else if hosts
        .iter()
        .all(|at| clusters::upstream(&site.hosts[*at]).is_none())
    {
        draft.assume_that("repmgr-first-is-primary");
    }
    draft.process("postgres", &machines);
    let port =
        said("port").and_then(|item| item.used("the port of the database").value.parse().ok());
    let backend = |works| {
        Backend::new(
            "postgresql",
            port.unwrap_or(5432),
            machines.clone(),
            "postgres",
            works,
        )
    };
    if machines.len() == 1 {
        return draft.backends.push(backend("proc.postgres".to_owned()));
    }
    draft.ranks(&machines, "postgres", 1, ["primary", "standby"]);
    draft.roles(&witnesses, "repmgrd", "witness");
    let name = draft.name("postgresql");
    let automatic = hosts
        .iter()
        .filter_map(|host| site.hosts[*host].setting("repmgr", &["failover"]))
        .find(|item| item.value == "automatic");
    let mut protocol = draft.protocol(
        &name,
        if automatic.is_some() {
            "repmgr"
        } else {
            "postgresql"
        },
        &machines,
    );
    standbys(
        draft,
        &mut protocol,
        &machines,
        names,
        said("synchronous_commit"),
    );
    if let Some(item) = automatic {
        draft.process("repmgrd", &[&machines[..], &witnesses].concat());
        protocol.from("managers", quoted("proc.repmgrd"), item);
        if !witnesses.is_empty() {
            protocol.put("witness", quoted(&draft.set(&witnesses)), "repmgr.conf");
        }
        repmgr::settings(draft, &mut protocol, &name, &hosts, &machines, &witnesses);
    }
    let proxy = proxy
        .map(|at| &site.hosts[at])
        .filter(|_| automatic.is_none());
    let promotion = proxy.and_then(pgpool::promotion);
    if let Some((host, command)) = proxy.zip(promotion) {
        draft.assume_that("pgpool-promotes");
        protocol.from("managers", quoted("proc.pgpool"), command);
        pgpool::write_check(
            &mut protocol,
            host,
            ["monitor.interval", "monitor.timeout", "monitor.attempts"],
        );
    }
    parameters::write(&mut protocol, "postgresql", said);
    draft.add(Part::Protocols, protocol.table);
    if automatic.is_some() {
        // repmgrd holds only one election.
        replicated::promoter(draft, &name);
    }
    replicated::offer(
        draft,
        &name,
        automatic.or(promotion).is_some(),
        backend(format!("{name}.writable")),
    );
}

fn instance(file: &File) -> Option<String> {
    let id = ["node_name", "node_id", "node"]
        .iter()
        .find_map(|key| file.root.text(key))?;
    (file.format.name == "repmgr" && !id.contains(['$', '{'])).then(|| id.to_owned())
}

fn own_names(host: &Host) -> Vec<&str> {
    let is_own = |item: &&Item| item.is("listen_addresses") && !item.value.contains([',', '*']);
    let addresses = host.items("postgresql").filter(is_own);
    let items = host
        .setting("repmgr", &["node_name"])
        .into_iter()
        .chain(addresses);
    let connection = host
        .setting("repmgr", &["conninfo"])
        .and_then(|item| item.connection("host"));
    items
        .map(|item| item.value.as_str())
        .chain(connection)
        .collect()
}
