//! Asynchronous replication: which servers belong together, and which are primaries.

use super::options::{candidates, contained, facts, is_server, is_set, option};
use super::peers::MAX_PEERS;
use super::{names, routed};
use crate::configuration::draft::Draft;
use crate::configuration::limits::Limited;
use crate::configuration::machines::is_self;
use crate::configuration::site::{ClusterConfig, Host};
use crate::configuration::syntax::tokens::is_host;
use crate::sort::Sort;
use std::collections::BTreeSet;

/// The process of a cluster's asynchronous replicas. That of its members depends on their quorum.
const FOLLOWER: &str = "mysql_replica";

/// Servers with the same data.
pub struct Topology {
    /// All servers, the primaries first.
    pub machines: Vec<usize>,
    /// The number of primaries.
    pub primaries: usize,
    /// Whether no setting or command shows the roles.
    pub is_guessed: bool,
    /// Whether the files show a replica or a source that is none of the servers.
    pub is_incomplete: bool,
}

/// A `CHANGE MASTER` command, with the machines that could be identified.
struct Link {
    replica: Option<usize>,
    source: Option<usize>,
}

impl Link {
    fn joins(&self, machine: usize) -> bool {
        [self.replica, self.source].contains(&Some(machine))
    }
}

/// Whether the files of a machine pass a test.
pub fn has(draft: &Draft<'_>, machine: usize, test: impl Fn(&Host) -> bool) -> bool {
    let mut hosts = draft.site.hosts.iter().enumerate();
    hosts.any(|(index, host)| draft.machines.of_host(index) == machine && test(host))
}

pub fn is_read_only(host: &Host) -> bool {
    is_set(host, "read_only") || is_set(host, "super_read_only")
}

fn links(draft: &Draft<'_>, servers: &[usize]) -> Vec<Link> {
    let find = |who: &str| {
        draft
            .machines
            .find(who)
            .filter(|one| !is_self(who) && servers.contains(one))
    };
    let links = facts(draft.site, "source")
        .at_most(MAX_PEERS, "MySQL servers")
        .map(|item| {
            let by_port = |who: &str, key: &str| {
                // An unknown address may be that of the containers' host.
                let who = draft.machines.find(who).map_or("localhost", |_| who);
                let port = item
                    .text(key)?
                    .parse()
                    .ok()
                    .filter(|port| *port != routed::PORT)?;
                draft
                    .machines
                    .behind_port(who, port)
                    .filter(|one| servers.contains(one))
            };
            let source = find(&item.used("protocol.database.on").value)
                .or_else(|| by_port(&item.value, "port"));
            let replica = item
                .all("on")
                .chain(item.get("saved_on"))
                .chain(item.get("run_on"))
                .find_map(|on| find(&on.value))
                .or_else(|| by_port(item.text("on").unwrap_or("localhost"), "on_port"));
            Link {
                replica: replica.filter(|_| replica != source),
                source,
            }
        });
    links.collect()
}

/// The replicated servers that are in no database of the scenario yet.
pub fn find(draft: &mut Draft<'_>, is_managed: bool) -> Vec<Topology> {
    let site = draft.site;
    let taken: Vec<usize> = routed::databases(draft)
        .into_iter()
        .flat_map(|one| one.machines)
        .collect();
    let mut named = routed::addresses(routed::rows(site, "mysql_servers"));
    if named.is_empty() {
        named = routed::destinations(site);
    }
    let is_replica_set = facts(site, "replica_set").next().is_some();
    if named.is_empty() && is_replica_set {
        let instances = facts(site, "seed").chain(facts(site, "added"));
        named.extend(
            instances
                .at_most(MAX_PEERS, "MySQL servers")
                .map(|item| item.value.as_str()),
        );
    }
    let is_linked = is_replica_set || facts(site, "source").next().is_some();
    let mut hosts = candidates(site);
    let is_expected = taken.is_empty()
        && (is_linked
            || has_replica_container(site)
            || is_managed
            || !named.is_empty()
            || site.has("proxysql"));
    hosts.retain(|host| is_expected || is_server(&site.hosts[*host]));
    let (all, mut servers) = (hosts.clone(), BTreeSet::new());
    let containers = site
        .hosts
        .iter()
        .enumerate()
        .filter(|(_, host)| contained(host).is_some());
    let mut possible: Vec<usize> = containers
        .map(|(host, _)| draft.machines.of_host(host))
        .collect();
    if named.is_empty() && !hosts.is_empty() {
        named.extend(
            facts(site, "source")
                .at_most(MAX_PEERS, "MySQL servers")
                .map(|item| item.value.as_str()),
        );
        hosts.retain(|host| !is_read_only(&site.hosts[*host]));
        hosts.order_by_key(|host| names::is_replica(&site.hosts[*host].name));
    }
    named.retain(|who| is_host(who) && !is_self(who));
    if possible.len() > 1 {
        servers.extend(
            named
                .iter()
                .filter_map(|who| draft.machines.find(who))
                .filter(|one| possible.contains(one)),
        );
    } else if taken.is_empty() {
        servers.extend(draft.machines.meet_all(&named, &hosts));
        servers.extend(all.iter().map(|host| draft.machines.of_host(*host)));
        add_listed(draft, &mut servers);
    }
    servers.extend(all.iter().map(|host| draft.machines.of_host(*host)));
    possible.extend(&servers);
    let links = links(draft, &possible);
    servers.extend(
        links
            .iter()
            .flat_map(|link| [link.replica, link.source])
            .flatten(),
    );
    let store = manager_database(draft);
    let servers: Vec<usize> = servers
        .into_iter()
        .filter(|one| !taken.contains(one) && !is_follower(draft, *one) && Some(*one) != store)
        .collect();
    if (is_expected || !servers.is_empty())
        && let Some(stated) = draft.stated_members("mysql", &servers)
    {
        let mut topology = Topology::of(draft, stated.clone());
        if topology.is_guessed {
            (topology.machines, topology.primaries) = (stated, 1);
        }
        return vec![Topology {
            is_guessed: false,
            is_incomplete: false,
            ..topology
        }];
    }
    if !taken.is_empty() && !servers.is_empty() {
        if draft.assumes("mysql-unrelated") {
            return Vec::new();
        }
        if follow_cluster(draft, &servers, &taken) {
            add_followers(draft, &servers);
            return Vec::new();
        }
        draft.assume_that("mysql-separate");
    }
    separate(servers, &links)
        .into_iter()
        .map(|machines| {
            let mut topology = Topology::of(draft, machines);
            topology.remove_unrelated(draft, &links, is_managed);
            topology
        })
        .collect()
}

/// The server on which Orchestrator keeps its own data, unless it replicates or runs Orchestrator too.
pub fn manager_database(draft: &Draft<'_>) -> Option<usize> {
    let (index, host) = draft.site.with("orchestrator").next()?;
    let setting = |key: &str| host.setting("orchestrator", &[key]);
    let is_shared = !setting("RaftEnabled").is_some_and(|item| item.is_on())
        && setting("BackendDB").is_none_or(|item| !item.value.contains("sqlite"));
    let address =
        setting("MySQLOrchestratorHost").filter(|item| is_shared && !is_self(&item.value))?;
    let machine = draft.machines.find(&address.value)?;
    let is_standalone = |host: &Host| {
        (contained(host).is_some() || is_server(host))
            && !names::is_primary(&host.name)
            && option(host, "server_id")
                .or(option(host, "wsrep_cluster_address"))
                .is_none()
    };
    (machine != draft.machines.of_host(index)
        && has(draft, machine, is_standalone)
        && !links(draft, &[machine])
            .iter()
            .any(|link| link.joins(machine)))
    .then_some(machine)
}

fn has_replica_container(site: &ClusterConfig) -> bool {
    site.hosts
        .iter()
        .any(|host| contained(host).is_some() && names::is_replica(&host.name))
}

/// Adds, as a guess, servers without option files: the rest of a balancer's pool, or else the two
/// ends of the replication commands.
fn add_listed(draft: &mut Draft<'_>, servers: &mut BTreeSet<usize>) {
    let (site, known) = (draft.site, servers.len());
    let mut listed = routed::servers(site);
    let commands = Vec::from_iter(facts(site, "source").at_most(MAX_PEERS, "MySQL servers"));
    if listed.is_empty() && known < 2 && !commands.is_empty() {
        listed.extend(
            commands
                .iter()
                .flat_map(|item| {
                    [
                        Some(item.value.as_str()),
                        item.text("on").or(item.text("run_on")),
                    ]
                })
                .flatten(),
        );
        listed.extend(names::in_host_lists(site, |who| {
            names::is_replica(who) || names::is_primary(who)
        }));
    }
    listed.retain(|who| is_host(who) && !is_self(who));
    let distinct =
        BTreeSet::from_iter(listed.iter().map(|who| draft.machines.find(who).ok_or(who)));
    if distinct.len() <= known.max(1) || known < 2 && commands.is_empty() {
        return;
    }
    draft
        .machines
        .pair(&listed, &Vec::from_iter(servers.iter().copied()), false);
    servers.extend(listed.iter().map(|who| draft.machines.meet(who, 0)));
    if servers.len() > known {
        draft.assume_that("mysql-listed-members");
    }
}

/// Whether servers outside a cluster replicate from it. Without a command for each, that is a guess.
fn follow_cluster(draft: &mut Draft<'_>, servers: &[usize], cluster: &[usize]) -> bool {
    let mut links = links(draft, &[servers, cluster].concat());
    links.retain(|link| link.source.is_some_and(|one| cluster.contains(&one)));
    let is_linked = |one: &usize| links.iter().any(|link| link.replica == Some(*one));
    let is_likely = |one: &usize| {
        is_linked(one)
            || has(draft, *one, is_read_only)
            || names::is_replica(&draft.machines.get(*one).name)
            || servers.len() == 1 && links.iter().any(|link| link.replica.is_none())
    };
    let follow = servers.iter().all(is_likely);
    if follow && !servers.iter().all(is_linked) {
        draft.assume_about_nodes("mysql-follower-guessed", servers);
    }
    follow
}

/// Adds asynchronous replicas of a cluster. They have no vote and take no writes.
pub fn add_followers(draft: &mut Draft<'_>, machines: &[usize]) {
    for &machine in machines {
        draft.process(FOLLOWER, &[machine]);
        draft.role(machine, FOLLOWER, "asynchronous replica");
        let name = draft.nodes(&[machine]).concat();
        draft.assume_about("mysql-follower", name);
    }
}

fn is_follower(draft: &Draft<'_>, machine: usize) -> bool {
    draft
        .processes
        .iter()
        .any(|one| one.name == FOLLOWER && one.machines.contains(&machine))
}

/// Splits servers into shards if the commands link them into several sets.
fn separate(servers: Vec<usize>, links: &[Link]) -> Vec<Vec<usize>> {
    let mut sets: Vec<Vec<usize>> = servers.iter().map(|one| vec![*one]).collect();
    for (replica, source) in links
        .iter()
        .filter_map(|link| link.replica.zip(link.source))
    {
        let joined = sets.extract_if(.., |set| set.contains(&replica) || set.contains(&source));
        let joined: Vec<usize> = joined.flatten().collect();
        sets.push(joined);
    }
    if sets.iter().filter(|set| set.len() > 1).count() < 2 {
        sets = vec![servers];
    }
    sets.retain(|set| !set.is_empty());
    sets
}

impl Topology {
    /// Assigns the roles by the strongest evidence that there is.
    pub fn of(draft: &Draft<'_>, mut machines: Vec<usize>) -> Topology {
        let links = links(draft, &machines);
        let those = |test: &dyn Fn(usize) -> bool| {
            Vec::from_iter(machines.iter().copied().filter(|one| test(*one)))
        };
        let follows = |one: usize| links.iter().any(|link| link.replica == Some(one));
        let sources = those(&|one| links.iter().any(|link| link.source == Some(one)));
        let roots = those(&|one| sources.contains(&one) && !follows(one));
        let interleaves = |host: &Host| {
            option(host, "auto_increment_increment").is_some_and(|item| item.value != "1")
        };
        let interleaved = those(&|one| has(draft, one, interleaves));
        let writable = those(&|one| !has(draft, one, is_read_only) && !follows(one));
        let writers = routed::writers(draft.site);
        let routed = those(&|one| {
            writers
                .iter()
                .any(|who| draft.machines.is_known_as(one, who))
        });
        let seed = facts(draft.site, "replica_set")
            .next()
            .and(facts(draft.site, "seed").next());
        let founders =
            those(&|one| seed.is_some_and(|item| draft.machines.is_known_as(one, &item.value)));
        let named = those(&|one| {
            writable.contains(&one) && names::is_primary(&draft.machines.get(one).name)
        });
        let (mut primaries, is_guessed) = match () {
            () if roots.len() == 1 => (roots, false),
            () if founders.len() == 1 => (founders, false),
            // Sources that all follow another form a ring.
            () if roots.is_empty() && sources.len() > 1 => (sources, false),
            () if interleaved.len() > 1 => (interleaved, false),
            () if writable.len() == 1 => {
                (writable.clone(), routed.len() == 1 && routed != writable)
            }
            () if routed.len() == 1 => (routed, false),
            () if roots.len() > 1 => (roots, true),
            () if !named.is_empty() => (named, machines.len() > 1),
            () => {
                let is_primary = |one| {
                    writable.contains(&one) && !names::is_replica(&draft.machines.get(one).name)
                };
                (those(&is_primary), machines.len() > 1)
            }
        };
        if primaries.is_empty() {
            primaries.extend(machines.first());
        }
        machines.order_by_key(|one| (!primaries.contains(one), has(draft, *one, is_read_only)));
        let replicates = |host: &Host| {
            is_read_only(host) || interleaves(host) || option(host, "relay_log").is_some()
        };
        let is_incomplete =
            matches!(machines[..], [one] if !links.is_empty() || has(draft, one, replicates));
        Topology {
            machines,
            primaries: primaries.len(),
            is_guessed,
            is_incomplete,
        }
    }

    /// Where names or commands identify the replicas, leaves out the servers with no sign of being one.
    fn remove_unrelated(&mut self, draft: &mut Draft<'_>, links: &[Link], is_managed: bool) {
        let name = |one: usize| draft.machines.get(one).name.as_str();
        let are_identified = self
            .machines
            .iter()
            .any(|one| names::is_replica(name(*one)))
            || is_managed
                && self
                    .machines
                    .iter()
                    .any(|one| has(draft, *one, is_read_only))
            || !links.is_empty() && links.iter().all(|link| link.replica.is_some());
        let mut listed = routed::servers(draft.site);
        listed.extend(
            facts(draft.site, "added")
                .at_most(MAX_PEERS, "MySQL servers")
                .map(|item| item.value.as_str()),
        );
        let is_plain = |host: &Host| {
            // A manager may promote any server that can be a source.
            let may_be_promoted = is_managed
                && option(host, "log_bin")
                    .or(option(host, "gtid_mode"))
                    .is_some();
            let is_replica = is_read_only(host) || option(host, "relay_log").is_some();
            !(is_replica || host.has("keepalived") || may_be_promoted)
        };
        let is_unrelated = |one: &mut usize| {
            are_identified
                && has(draft, *one, is_plain)
                && !names::is_replica(name(*one))
                && !names::is_primary(name(*one))
                && !links.iter().any(|link| link.joins(*one))
                && !listed
                    .iter()
                    .any(|who| draft.machines.is_known_as(*one, who))
        };
        // Under a manager, a guessed primary is unrelated too if another can be a source.
        let is_open = is_managed
            && self.is_guessed
            && self.machines[..self.primaries]
                .iter()
                .any(|one| !has(draft, *one, is_plain));
        let first = if is_open { 0 } else { self.primaries };
        let unrelated = self.machines.extract_if(first.., is_unrelated);
        let unrelated = Vec::from_iter(unrelated.map(name)).join(", ");
        if !unrelated.is_empty() {
            draft.assume_about("mysql-unrelated", unrelated);
            if is_open {
                *self = Topology::of(draft, std::mem::take(&mut self.machines));
            }
        }
    }

    /// Adds the process of the servers, with their roles.
    pub fn start(&self, draft: &mut Draft<'_>, process: &str) {
        draft.process(process, &self.machines);
        let is_stock =
            |host: &Host| contained(host).is_some() && option(host, "server_id").is_none();
        if self.is_guessed
            && self.machines.len() > 1
            && facts(draft.site, "source").next().is_none()
            && self.machines.iter().all(|one| has(draft, *one, is_stock))
        {
            draft.assume_that("mysql-replication-implied");
        }
        draft.ranks(
            &self.machines,
            process,
            self.primaries,
            ["primary", "replica"],
        );
    }
}
