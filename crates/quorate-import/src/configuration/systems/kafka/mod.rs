//! Kafka: its controllers or its ZooKeeper, its brokers, and one service for each kind of topic.

mod code;
mod repository;
mod setup;

use super::descriptor::{Program, System};
use super::ensemble::{self, Doubt, Instance, Member, endpoint, entries, is_literal};
use super::parameters;
use super::zookeeper;
use crate::configuration::draft::{Backend, Draft, Part, quoted};
use crate::configuration::item::Item;
use crate::configuration::machines::{bare, is_self};
use crate::configuration::site::{File, Host};
use std::collections::{BTreeMap, BTreeSet};

const NAME: &str = "kafka";
const VOTERS: &str = "controller.quorum.voters";
const BOOTSTRAP: &str = "controller.quorum.bootstrap.servers";
const OFFSETS: &str = "offsets.topic.replication.factor";
const UNCLEAN: &str = "unclean.leader.election.enable";
const ADDRESSES: [&str; 4] = [
    "advertised.listeners",
    "advertised.host.name",
    "listeners",
    "host.name",
];
/// Limit on the kinds of topics, and on the partitions of each.
const MAX_MODELLED: usize = 6;

pub const SYSTEM: System = System {
    write,
    own_names,
    instance,
    from_container: setup::from_container,
    from_script: setup::from_script,
    evidence: code::evidence,
    refine: repository::refine,
    programs: &[Program {
        units: &["kafka", "confluent-kafka", "confluent-server"],
        start: "10s",
        ..Program::named(NAME)
    }],
    ..System::named(NAME)
};

fn id(root: &Item) -> Option<&str> {
    root.text("node.id")
        .or(root.text("broker.id"))
        .filter(|id| id.parse::<u32>().is_ok())
}

fn instance(file: &File) -> Option<String> {
    let parts = id(&file.root)
        .into_iter()
        .chain(addresses(&file.root).take(1));
    (file.format.name == NAME).then(|| parts.collect::<Vec<_>>().join(" "))
}

fn addresses(root: &Item) -> impl Iterator<Item = &str> {
    ADDRESSES
        .iter()
        .filter_map(|key| root.text(key))
        .flat_map(entries)
}

fn own_names(host: &Host) -> Vec<&str> {
    let mut names = Vec::new();
    // A container often advertises the address of the machine that it runs on.
    for file in host
        .of(NAME)
        .filter(|_| host.setting(NAME, &["image"]).is_none())
    {
        let own = id(&file.root);
        let voters = entries(file.root.text(VOTERS).unwrap_or_default())
            .filter(|voter| voter.split('@').next() == own);
        names.extend(
            addresses(&file.root)
                .chain(voters)
                .filter_map(|address| address.rsplit(['@', '/']).next()),
        );
    }
    names
}

fn voters<'a>(node: &Instance<'a>) -> impl Iterator<Item = Member<'a>> + use<'a> {
    let list = node.get(VOTERS).or(node.get(BOOTSTRAP));
    let text = list.map_or("", |list| &list.value);
    // A controller whose only bootstrap server is on loopback names itself.
    let is_own =
        entries(text).count() == 1 && is_self(endpoint(text).0) && has_role(node, "controller");
    let own = node.id.filter(|_| is_own);
    entries(text)
        .map(move |voter| Member::listed(voter.split_once('@').map(|(id, _)| id).or(own), voter))
}

fn has_role(node: &Instance<'_>, role: &str) -> bool {
    node.get("process.roles")
        .is_none_or(|roles| roles.value.contains(role))
}

/// The protocol of the ensemble of a broker in ZooKeeper mode.
fn store(draft: &mut Draft<'_>, node: &Instance<'_>) -> Option<String> {
    if ["zookeeper.connect", "process.roles", VOTERS, BOOTSTRAP]
        .iter()
        .all(|key| node.get(key).is_none())
    {
        let store = draft.backend_of("zookeeper")?;
        let name = store.writes.trim_end_matches(".writable").to_owned();
        draft.assume_that("kafka-without-quorum");
        return Some(name);
    }
    let connect = node
        .get("zookeeper.connect")
        .filter(|_| node.get("process.roles").is_none())?;
    Some(zookeeper::connected(draft, connect, node.host))
}

fn write(draft: &mut Draft<'_>) {
    let mut linked = Vec::new();
    for mut node in ensemble::instances(draft, NAME, instance) {
        node.id = node.roots.iter().rev().find_map(|root| id(root));
        let voters = ensemble::limited(draft, voters(&node));
        let link = |voter: &Member<'_>| match endpoint(voter.address) {
            (host, _) if is_self(host) && node.is_container() && voters.len() == 1 => {
                node.host.to_string()
            }
            (host, port) => format!("{}:{port:?}", bare(host)),
        };
        let links = match store(draft, &node) {
            Some(store) => BTreeSet::from([store
                + node
                    .text("zookeeper.connect")
                    .split_once('/')
                    .map_or("", |(_, root)| root)]),
            None if voters.is_empty() => BTreeSet::from([node.text("cluster.id").to_owned()]),
            None => voters.iter().map(link).collect(),
        };
        linked.push((node, links));
    }
    let mut clusters = ensemble::clusters(linked);
    adopt_stray(draft, &mut clusters);
    for (index, cluster) in clusters.iter().enumerate() {
        let label = ensemble::label(draft, NAME, index);
        write_cluster(draft, &label, cluster);
    }
}

/// A single broker with a free id under another path of the same ZooKeeper is more likely a mistake
/// than a second cluster.
fn adopt_stray(draft: &mut Draft<'_>, clusters: &mut Vec<Vec<Instance<'_>>>) {
    let [main, other] = &mut clusters[..] else {
        return;
    };
    let [stray] = &other[..] else {
        return;
    };
    if main.len() < 2
        || main
            .iter()
            .any(|one| one.id.is_some() && one.id == stray.id)
    {
        return;
    }
    let own = store(draft, stray);
    if own.is_some() && own == store(draft, &main[0]) {
        ensemble::assume_member(draft, stray, "zookeeper.connect");
        main.append(other);
        clusters.pop();
    }
}

/// Pairs controllers that share an id with the voters at their addresses. Returns the others.
fn pair_duplicates<'a>(
    draft: &mut Draft<'_>,
    members: &mut [Member<'a>],
    controllers: &[Instance<'a>],
) -> Vec<Instance<'a>> {
    let mut rest = controllers.to_vec();
    rest.retain(|node| {
        if node.id.is_none() || controllers.iter().filter(|one| one.id == node.id).count() < 2 {
            return true;
        }
        let host = endpoint(address(node, controllers)).0;
        let mut there = members
            .iter_mut()
            .filter(|one| one.instance.is_none() && endpoint(one.address).0 == host);
        let (Some(member), None) = (there.next(), there.next()) else {
            return true;
        };
        if member.id != node.id {
            ensemble::assume_member(draft, node, "node.id");
        }
        member.instance = Some(node.clone());
        false
    });
    rest
}

/// The address of a node that is no voter. Nodes without one that differ in their ports and use a
/// quorum on localhost share its machine.
fn address<'a>(node: &Instance<'a>, cluster: &[Instance<'a>]) -> &'a str {
    let all = |node: &Instance<'a>| -> Vec<&'a str> {
        node.roots
            .iter()
            .rev()
            .flat_map(|root| addresses(root))
            .collect()
    };
    let ports = |node: &Instance<'a>| {
        (
            all(node).first().and_then(|one| endpoint(one).1),
            node.text("port"),
        )
    };
    let is_local = [VOTERS, BOOTSTRAP, "zookeeper.connect"]
        .iter()
        .filter_map(|key| node.get(key))
        .all(|list| is_self(endpoint(&list.value).0));
    let shares = is_local
        && cluster
            .iter()
            .filter(|one| ports(one) == ports(node))
            .count()
            == 1;
    all(node)
        .into_iter()
        .find(|one| !is_self(endpoint(one).0))
        .unwrap_or(if shares { "localhost" } else { "" })
}

fn write_cluster<'a>(draft: &mut Draft<'a>, label: &str, cluster: &[Instance<'a>]) {
    let first = cluster
        .iter()
        .find(|one| has_role(one, "broker"))
        .unwrap_or(&cluster[0]);
    let store = store(draft, first);
    let (controllers, mut others): (Vec<_>, Vec<_>) = cluster
        .iter()
        .cloned()
        .partition(|one| store.is_none() && has_role(one, "controller"));
    let longest = cluster
        .iter()
        .max_by_key(|one| voters(one).count())
        .unwrap_or(first);
    let mut members = ensemble::limited(draft, voters(longest).filter(|_| store.is_none()));
    let differ = cluster
        .iter()
        .any(|one| one.get(VOTERS).is_some() && voters(one).count() != members.len());
    let unpaired = pair_duplicates(draft, &mut members, &controllers);
    let mut unlisted = ensemble::pair(draft, &mut members, &unpaired);
    let is_open = members
        .iter()
        .any(|one| one.id.is_none() && !is_literal(one.address));
    if longest.get(VOTERS).is_none() || is_open {
        members.extend(
            unlisted
                .drain(..)
                .map(|one| Member::of(&one, address(&one, cluster))),
        );
    }
    let is_wrong = differ || !unlisted.is_empty() || ensemble::has_strangers(draft, &members);
    let is_unknown = is_open
        || members.is_empty()
        || cluster.len() > 1 && first.get("process.roles").or(first.get(VOTERS)).is_none();
    let doubt = is_wrong
        .then_some(Doubt::Contradictory)
        .or(is_unknown.then_some(Doubt::Unlisted));
    let quorum = members.len();
    others.extend(
        unlisted
            .into_iter()
            .filter(|one| one.id.is_some() || one.is_container()),
    );
    members.extend(
        others
            .iter()
            .map(|one| Member::of(one, address(one, cluster))),
    );
    let machines = ensemble::place(draft, &members, first.host);

    // A voter without files is taken to have the roles of those with files.
    let is_combined = controllers.iter().any(|one| has_role(one, "broker"));
    let is_broker = |member: &Member<'_>| {
        member
            .instance
            .as_ref()
            .map_or(is_combined, |one| has_role(one, "broker"))
    };
    let found: Vec<usize> = members
        .iter()
        .zip(&machines)
        .filter(|(one, _)| is_broker(one))
        .map(|(_, machine)| *machine)
        .collect();
    let needed = count(first.get(OFFSETS))
        .max(count(first.get("default.replication.factor")))
        .unwrap_or(1);
    let is_partial = found.len() < needed
        || found.len() == 1 && !first.is_container()
        || is_combined && members.iter().any(|one| one.instance.is_none());
    let is_stated = draft
        .hints
        .is_some_and(|hints| hints.members.contains_key(label));
    let likely = (!is_stated)
        .then(|| repository::likely_brokers(draft, cluster, &found, store.as_deref()))
        .flatten();
    for machine in likely.iter().flatten() {
        draft.mark_guessed(&[*machine], NAME);
    }
    for list in cluster
        .iter()
        .filter_map(|one| one.get("zookeeper.connect"))
        .filter(|_| likely.is_some())
    {
        list.used(format!("process.{NAME}.on"));
    }
    let brokers = ensemble::settle(
        draft,
        label,
        NAME,
        likely.as_ref().unwrap_or(&found),
        (is_partial && likely.is_none()).then_some(Doubt::Unlisted),
    );
    draft.roles(&brokers, NAME, "broker");
    let uses_zookeeper = store.is_some();
    let controller = store.or_else(|| {
        let voters = ensemble::settle(
            draft,
            &label.replace(NAME, "kraft"),
            NAME,
            &machines[..quorum],
            doubt,
        );
        (!voters.is_empty()).then(|| {
            write_quorum(
                draft,
                controllers.first().unwrap_or(first),
                &voters,
                &brokers,
            )
        })
    });
    if let Some(controller) = controller.filter(|_| !brokers.is_empty()) {
        Brokers {
            settings: first,
            by_id: (members.iter().zip(&machines))
                .filter(|(_, machine)| brokers.contains(machine))
                .filter_map(|(one, machine)| Some((one.instance.as_ref()?.id?, *machine)))
                .collect(),
            machines: brokers,
            controller,
            uses_zookeeper,
        }
        .write_topics(draft, label);
    }
}

fn write_quorum(
    draft: &mut Draft<'_>,
    settings: &Instance<'_>,
    voters: &[usize],
    brokers: &[usize],
) -> String {
    for voter in voters {
        draft.role(
            *voter,
            NAME,
            if brokers.contains(voter) {
                "broker, controller"
            } else {
                "controller"
            },
        );
    }
    let name = draft.name("kraft");
    settings.mark(&[VOTERS, BOOTSTRAP, "process.roles"], &name);
    let mut protocol = draft.protocol(&name, "kraft", voters);
    parameters::write(&mut protocol, "kraft", |name| settings.get(name));
    draft.add(Part::Protocols, protocol.table);
    name
}

/// The tables of settings for a partition.
pub(super) fn tables(uses_zookeeper: bool) -> [&'static str; 2] {
    if uses_zookeeper {
        [NAME, "kafka_with_zookeeper"]
    } else {
        [NAME, "kafka_with_kraft"]
    }
}

fn count(item: Option<&Item>) -> Option<usize> {
    item?.value.trim().parse().ok().filter(|count| *count > 0)
}

struct Brokers<'a, 'b> {
    settings: &'b Instance<'a>,
    by_id: BTreeMap<&'a str, usize>,
    machines: Vec<usize>,
    controller: String,
    uses_zookeeper: bool,
}

impl<'a> Brokers<'a, '_> {
    fn setting(&self, topic: Option<&'a Item>, key: &str) -> Option<&'a Item> {
        let default = match key {
            "replication.factor" => "default.replication.factor",
            "partitions" => "num.partitions",
            key => key,
        };
        topic
            .and_then(|topic| topic.get(key))
            .or(self.settings.get(default))
    }

    /// Whether a topic is created on first use, and accepts writes with one replica.
    fn creates_usable_topics(&self) -> bool {
        self.settings
            .get("auto.create.topics.enable")
            .is_none_or(Item::is_on)
            && count(self.settings.get("min.insync.replicas")).unwrap_or(1) == 1
    }

    /// The distinct placements of the partitions of these topics, each with its preferred leader
    /// first. None if all brokers hold them, or if they are unknown or too many.
    fn described_replicas(
        &self,
        draft: &Draft<'_>,
        topics: &[Option<&Item>],
        factor: usize,
    ) -> Option<Vec<Vec<usize>>> {
        let names = BTreeSet::from_iter(topics.iter().flatten().map(|one| one.name.as_str()));
        let items = draft
            .site
            .hosts
            .iter()
            .flat_map(|host| host.items("kafka-setup"));
        let (mut placements, mut described) = (BTreeMap::new(), BTreeSet::new());
        for partition in items.filter(|one| one.text("of").is_some_and(|name| names.contains(name)))
        {
            let ids = partition.get("replicas")?.words();
            let replicas: Vec<usize> = ids
                .map(|id| self.by_id.get(id).copied())
                .collect::<Option<_>>()?;
            let set = BTreeSet::from_iter(replicas.iter().copied());
            if set.len() != factor || replicas.len() != factor {
                return None;
            }
            described.extend(partition.text("of"));
            placements
                .entry((*replicas.first()?, set))
                .or_insert(replicas);
        }
        (described == names
            && factor < self.machines.len()
            && (1..=MAX_MODELLED).contains(&placements.len()))
        .then(|| placements.into_values().collect())
    }

    fn write_topics(&self, draft: &mut Draft<'a>, label: &str) {
        let brokers = self.machines.len();
        let listed = draft
            .site
            .hosts
            .iter()
            .flat_map(|host| host.items("kafka-setup"));
        let mut topics: Vec<Option<&Item>> = listed
            .filter(|topic| topic.is("topic") && !topic.name.starts_with('_'))
            .map(Some)
            .collect();
        if topics.is_empty() {
            topics.push(None);
        }
        let mut kinds = BTreeMap::new();
        for topic in topics {
            let stated = self.setting(topic, "replication.factor");
            let known = count(stated).or((topic.is_some() && stated.is_none()).then_some(1));
            let is_automatic = topic.is_none() && stated.is_none() && self.creates_usable_topics();
            let factor = known
                .or(is_automatic.then_some(1))
                .or(count(self.settings.get(OFFSETS)))
                .unwrap_or(3)
                .min(brokers);
            if is_automatic && brokers > 1 {
                draft.assume_that("kafka-default-factor");
            } else if known.map_or(brokers > 1, |known| topic.is_some() && known > brokers) {
                draft.assume_about("kafka-replication-factor", factor);
            }
            if let Some(mark) = topic
                .and_then(|one| one.get(code::IN_CODE))
                .filter(|_| brokers > 1)
            {
                ensemble::assume_at_line(draft, "kafka-factor-in-code", mark);
            }
            let required = count(self.setting(topic, "min.insync.replicas")).unwrap_or(1);
            if known.is_some_and(|known| required > known) {
                draft.assume_that("kafka-too-few-replicas");
            }
            let in_sync = required.min(factor);
            // Partitions on the same brokers fail together.
            let partitions = count(self.setting(topic, "partitions"))
                .filter(|_| factor < brokers)
                .unwrap_or(1)
                .min(brokers);
            kinds
                .entry((
                    factor,
                    in_sync,
                    partitions,
                    self.setting(topic, UNCLEAN).is_some_and(Item::is_on),
                ))
                .or_insert_with(Vec::new)
                .push(topic);
        }
        draft.assume_that("kafka-partitions");
        if self.uses_zookeeper {
            draft.assume_that("kafka-zookeeper-mode");
        }
        if kinds.len() > MAX_MODELLED || kinds.keys().any(|kind| kind.2 > MAX_MODELLED) {
            draft.assume_about("kafka-topics-left-out", MAX_MODELLED);
        }
        for (&(factor, in_sync, partitions, _), alike) in kinds.iter().take(MAX_MODELLED) {
            let topic = alike[0];
            let in_turn = |first| {
                Vec::from_iter(
                    self.machines
                        .iter()
                        .copied()
                        .cycle()
                        .skip(first)
                        .take(factor),
                )
            };
            let names: Vec<String> = self
                .described_replicas(draft, alike, factor)
                .unwrap_or_else(|| (0..partitions.min(MAX_MODELLED)).map(in_turn).collect())
                .iter()
                .map(|replicas| self.write_partition(draft, topic, replicas, in_sync))
                .collect();
            let service = topic
                .filter(|_| kinds.len() > 1)
                .map_or(label.to_owned(), |topic| format!("{label}_{}", topic.name));
            let others: Vec<String> = names[1..]
                .iter()
                .map(|name| format!("any({name}.writable & net.clients)"))
                .collect();
            draft.backends.push(Backend {
                reads: others.is_empty().then(|| format!("{}.readable", names[0])),
                needs: (!others.is_empty()).then(|| others.join(" and ")),
                healthy: format!("proc.{NAME}"),
                ..Backend::new(
                    &service,
                    9092,
                    self.machines.clone(),
                    NAME,
                    format!("{}.writable", names[0]),
                )
            });
        }
    }

    fn write_partition(
        &self,
        draft: &mut Draft<'a>,
        topic: Option<&'a Item>,
        replicas: &[usize],
        in_sync: usize,
    ) -> String {
        let get = |key: &str| self.setting(topic, key);
        let name = draft.name("topic");
        if let Some(item) = [
            "replication.factor",
            OFFSETS,
            "node.id",
            "broker.id",
            "image",
        ]
        .into_iter()
        .find_map(get)
        {
            item.used(format!("protocol.{name}.on"));
        }
        let mut protocol = draft.protocol(&name, NAME, replicas);
        protocol.put(
            "controller",
            quoted(&format!("{}.committing", self.controller)),
            "",
        );
        if let Some(item) = get("min.insync.replicas") {
            protocol.from("min_insync_replicas", in_sync.to_string(), item);
        }
        for table in tables(self.uses_zookeeper) {
            parameters::write(&mut protocol, table, get);
        }
        draft.add(Part::Protocols, protocol.table);
        name
    }
}
