//! Which daemon a pod runs, how it replicates, and the pod's role.

use super::objects::{Fields, words};
use super::settings::Settings;
use crate::configuration::item::Item;
use crate::configuration::source::file_name;
use crate::configuration::syntax::shape::is_among;

pub(super) struct Daemon {
    /// The system that it is without further signs.
    pub name: &'static str,
    /// Words in the names of its images, programs and formats.
    pub words: &'static str,
    ports: &'static str,
    /// Settings that show that its pods join each other.
    pub joins: &'static [&'static str],
}

impl Daemon {
    /// Whether an image is named after nothing but this daemon.
    pub fn is_plain(&self, image: &str) -> bool {
        words(image).all(|word| is_among(word, self.words) || word == "cp")
    }
}

/// Where the Spilo image differs from Patroni's defaults.
pub(super) const SPILO_DEFAULTS: &str = "use_pg_rewind true maximum_lag_on_failover 33554432";

/// Where Percona XtraDB Cluster differs from Galera's defaults.
pub(super) const XTRADB_DEFAULTS: &str = "wsrep_sst_method xtrabackup-v2";

/// The settings in which an image differs from its daemon's defaults.
pub(super) fn image_defaults(container: &Item) -> &'static str {
    let name = image_name(container);
    if has_word(name, "spilo") {
        SPILO_DEFAULTS
    } else if container.word("image").contains("bitnami") && has_word(name, "galera") {
        "wsrep_sst_method mariabackup"
    } else if has_word(name, "xtradb") {
        XTRADB_DEFAULTS
    } else {
        ""
    }
}

/// Settings of a Vault that keeps its data itself.
pub(super) const RAFT: &[&str] = &[" raft ", "vault_raft_"];

static DAEMONS: [Daemon; 10] = [
    Daemon {
        name: "vault",
        words: "vault openbao",
        ports: "8200",
        joins: &[" raft ", "vault_raft_", " consul "],
    },
    Daemon {
        name: "zookeeper",
        words: "zookeeper zk szk zoo",
        ports: "2181 2888",
        joins: &["servers ", "server_", "replicas ", "ensemble "],
    },
    Daemon {
        name: "kafka",
        words: "kafka skafka",
        ports: "9092",
        joins: &["zookeeper", "quorum"],
    },
    Daemon {
        name: "etcd",
        words: "etcd",
        ports: "2380",
        joins: &["initial_cluster", "discovery"],
    },
    Daemon {
        name: "consul",
        words: "consul",
        ports: "8300",
        joins: &["join", "bootstrap_expect"],
    },
    Daemon {
        name: "rabbitmq",
        words: "rabbitmq",
        ports: "5672",
        joins: &[
            "cluster_formation",
            "join_cluster",
            "autocluster",
            "cluster_nodes",
            "peer_discovery",
        ],
    },
    Daemon {
        name: "mongodb",
        words: "mongo mongod mongodb",
        ports: "27017",
        joins: &["replset", "replica_set"],
    },
    Daemon {
        name: "redis",
        words: "redis valkey sentinel",
        ports: "6379 26379",
        joins: &["replicaof", "slaveof", "replication_mode"],
    },
    Daemon {
        name: "postgresql",
        words: "postgres postgresql postgis timescaledb pgvector patroni spilo repmgr",
        ports: "5432",
        joins: &[
            "pg_basebackup",
            "primary_conninfo",
            "replication_mode",
            "primary_host",
            "replicate_from",
        ],
    },
    Daemon {
        name: "mysql",
        words: "mysql mysqld mariadb percona galera xtradb pxc",
        ports: "3306",
        joins: &[
            "master_host",
            "source_host",
            "replication_mode",
            "mysql_replication_user",
        ],
    },
];

/// Words of images that work with a daemon and are not one.
const TOOLS: &str = "exporter operator ui admin manager express commander insight connect connector rest \
    proxy haproxy proxysql maxscale pgbouncer pgpool router client cli producer consumer backup sidecar \
    registry console template dataplane webhook app api mirrormaker bridge orchestrator stolon streams nginx";

pub(super) fn image_name(container: &Item) -> &str {
    let last = file_name(container.word("image"));
    last.split([':', '@']).next().unwrap_or_default()
}

pub(super) fn has_word(name: &str, list: &str) -> bool {
    words(name).any(|word| is_among(word, list))
}

/// The daemon that the name of an image or container stands for.
pub(super) fn named_in(name: &str) -> Option<&'static Daemon> {
    DAEMONS
        .iter()
        .find(|one| has_word(name, one.words) && !has_word(name, TOOLS))
}

/// Whether the image is a daemon's plain one, which forms no cluster unless it is told to.
pub(super) fn is_official(container: &Item) -> bool {
    let image = container
        .word("image")
        .trim_start_matches("docker.io/")
        .trim_start_matches("library/");
    !image.contains('/')
        && is_among(
            image_name(container),
            "mysql mariadb postgres mongo redis rabbitmq zookeeper",
        )
}

/// Whether a command only keeps its container running.
fn is_idle(command: &[&Item]) -> bool {
    let mut all = command.iter().flat_map(|word| words(&word.value));
    command.iter().any(|word| has_word(&word.value, "sleep tail"))
        && all.all(|word| is_among(word, "usr bin sh bash c exec sleep infinity d h s tail f dev null while true do done trap TERM INT wait"))
}

/// The daemon of a pod, with its container. An image with a longer name needs a second sign.
pub(super) fn find<'a>(
    name: &str,
    pod: &'a Item,
    is_stateful: bool,
) -> Option<(&'static Daemon, &'a Item)> {
    let mut found = Vec::new();
    for (index, container) in pod.all("containers").enumerate() {
        let (image, ports) = (image_name(container), container.each("ports.containerPort"));
        let command = Vec::from_iter(container.all("command").chain(container.all("args")));
        let is_client = is_idle(&command)
            || command.iter().any(|word| has_word(&word.value, "mongos"))
            || has_word(
                name,
                "client testclient cli mongos exporter connect producer consumer operator",
            );
        if has_word(image, TOOLS) && !image.ends_with("-db") || is_client {
            continue;
        }
        for daemon in &DAEMONS {
            let listens = ports.iter().any(|port| is_among(&port.value, daemon.ports));
            let (is_named, is_image) =
                (has_word(name, daemon.words), has_word(image, daemon.words));
            let is_it = is_image && (daemon.is_plain(image) || listens || is_stateful)
                || is_named && listens;
            // A cache beside an application does not make the pod a database.
            if is_it && (index == 0 || is_named || is_stateful) {
                found.push((
                    2 * u8::from(is_named) + u8::from(listens),
                    daemon,
                    container,
                ));
            }
        }
    }
    let best = found
        .into_iter()
        .min_by_key(|(score, ..)| std::cmp::Reverse(*score));
    best.map(|(_, daemon, container)| (daemon, container))
}

/// The system and the roles of a pod; none if it is only an agent.
pub(super) fn classify(
    daemon: &Daemon,
    name: &str,
    pod: &Item,
    container: &Item,
    settings: &Settings,
) -> Option<(&'static str, &'static str)> {
    let is_called = |list| has_word(name, list) || has_word(image_name(container), list);
    let listens = |port| pod.lists("containers.ports.containerPort", port);
    let role = match () {
        () if is_called("arbiter arb garb garbd") => "arbiter",
        () if is_called("master primary leader source") => "data primary",
        () if is_called("slave slaves replica replicas secondary follower standby read") => {
            "data replica"
        }
        () => "data",
    };
    let system = match daemon.name {
        "mysql" if settings.mentions(&["group_replication", "dba_createcluster"]) => {
            "group_replication"
        }
        "mysql"
            if is_called("galera xtradb pxc")
                || listens("4567")
                || settings.mentions(&["wsrep_cluster", "galera_"]) =>
        {
            "galera"
        }
        "postgresql" if is_called("patroni spilo") || settings.mentions(&["patroni"]) => "patroni",
        "postgresql" if is_called("repmgr") || settings.mentions(&["repmgr"]) => "repmgr",
        "redis"
            if settings.mentions(&["cluster_enabled yes"])
                || image_name(container).ends_with("-cluster")
                    && settings.mentions(&["_nodes "])
                || listens("16379") && !settings.mentions(daemon.joins) =>
        {
            "redis_cluster"
        }
        "redis" => {
            let watches = |one: &Item| {
                // One image often serves all roles.
                let is_server = one.lists("ports.containerPort", "6379")
                    || role != "data" && pod.all("containers").count() == 1;
                !is_server
                    && (has_word(one.word("name"), "sentinel")
                        || has_word(image_name(one), "sentinel"))
                    || one.word("name").ends_with("sentinel")
                    || one.lists("ports.containerPort", "26379")
                    || one.all("command").chain(one.all("args")).any(|word| {
                        word.value.contains("--sentinel")
                            || word.value.starts_with("redis-sentinel")
                    })
            };
            let stores = |one: &Item| {
                !watches(one)
                    && has_word(image_name(one), daemon.words)
                    && !has_word(image_name(one), TOOLS)
            };
            let has_data = pod.all("containers").any(stores) || listens("6379") && listens("26379");
            return Some(match (pod.all("containers").any(watches), has_data) {
                (true, true) => ("redis_sentinel", "data sentinel"),
                (true, false) => ("redis_sentinel", "sentinel"),
                (false, _) => ("redis", role),
            });
        }
        "kafka" => {
            let stated = settings.after("process_roles");
            let has = |role| {
                stated
                    .iter()
                    .any(|(rest, _)| rest.split(' ').take(2).any(|word| word == role))
            };
            return Some(match (has("broker"), has("controller")) {
                (true, true) => ("kafka", "data controller"),
                (false, true) => ("kafka", "controller"),
                _ => ("kafka", "data"),
            });
        }
        "consul"
            if !is_called("server")
                && !settings.is_partial
                && !settings.mentions(&[" _server ", "server true", "bootstrap_expect"]) =>
        {
            return None;
        }
        "vault" if !listens("8200") && settings.mentions(&[" agent "]) => return None,
        other => other,
    };
    Some((system, role))
}
