//! The members of Redis, MongoDB and RabbitMQ, as repositories show them.

use super::case::Case;
use super::fixtures::{case_of, compose};
use quorate_import::configuration::audit::Rules;
use serde_json::json;

const MONGOD: [&str; 3] = [
    "a: image: mongo, command: --replSet rs, ports: ['3001:27017']",
    "arbiter: image: mongo, command: --replSet rs, ports: ['3002:27017']",
    "c: image: mongo, command: --replSet rs, ports: ['3003:27017']",
];
const POOL: &str = "cache:\n  listen: 0.0.0.0:22121\n  redis: true\n  redis_auth: hunter22\n  servers: ['a:6379:1', 'b:6379:1 two']\n";

fn initiate(hosts: &[&str]) -> String {
    let members = hosts
        .iter()
        .enumerate()
        .map(|(id, host)| json!({"_id": id, "host": host}));
    format!(
        "rs.initiate({})\n",
        json!({"_id": "rs", "members": Vec::from_iter(members)})
    )
}

fn balancer(port: u16) -> String {
    let servers = ["a", "b", "c"].map(|name| format!(" server {name} {name}:{port} check\n"));
    format!("listen pool\n bind :{port}\n{}", servers.concat())
}

#[test]
fn published_ports_name_containers_and_a_client_is_no_member() {
    let script = initiate(&["10.0.0.1:3003", "10.0.0.1:3002"]) + "rs.addArb('10.0.0.1:3001')";
    let case = compose(
        "mongod-published",
        &[&MONGOD[..], &["client: image: mongo"]].concat(),
        &[("init.js", &script)],
    );
    assert_eq!(case.running("mongod"), ["a", "arbiter", "c"]);
    assert_eq!(case.scenario()["protocol"]["rs"]["arbiters"], "{a}");
}

#[test]
fn without_a_list_the_arbiter_is_guessed_from_its_name() {
    let case = compose("mongod-named", &MONGOD, &[]);
    assert_eq!(case.scenario()["protocol"]["rs"]["arbiters"], "{arbiter}");
    assert!(case.guesses().contains(&"mongodb-arbiter"));
}

#[test]
fn an_example_in_a_readme_adds_no_voter() {
    let readme = format!(
        "Run:\n> {}> rs.add('d')\n",
        initiate(&["a", "arbiter", "c"])
    );
    let case = compose("mongod-example", &MONGOD, &[("README.md", &readme)]);
    assert_eq!(case.running("mongod"), ["a", "arbiter", "c"]);
    assert_eq!(case.guesses(), ["commands-in-document", "mongodb-examples"]);
}

#[test]
fn a_shard_without_containers_is_left_out() {
    let services = [
        "s: image: mongo, command: --shardsvr --replSet one",
        "c: image: mongo, command: --configsvr --replSet cfg",
        "r: image: mongo, command: mongos --configdb cfg/c",
    ];
    let case = compose(
        "mongod-absent",
        &services,
        &[("old.js", &initiate(&["x", "y"]))],
    );
    assert_eq!(case.running("mongod"), ["c", "s"]);
    assert!(case.guesses().contains(&"mongodb-absent-shard"));
}

#[test]
fn a_connection_string_lists_members_and_keeps_its_password() {
    let case = Case::of(
        "mongod-seeds",
        &[
            ("mongod.conf", "replSet=rs\n"),
            (".env", "URL=mongodb://u:hunter22@a,b,c/x?replicaSet=rs\n"),
        ],
    );
    assert_eq!(case.running("mongod"), ["a", "b", "c"]);
    assert_eq!(case.guesses(), ["mongodb-seeds"]);
    assert!(!case.json.to_string().contains("hunter22"));
}

#[test]
fn a_temporary_file_is_no_member() {
    let case = Case::of(
        "mongod-temporary",
        &[
            ("m1.conf", "replSet=rs\nport=1\n"),
            ("m2.conf", "replSet=rs\nport=2\n"),
            ("m3.conf", "dbpath=/d\nlogpath=/l\nport=2\n"),
        ],
    );
    assert_eq!(case.running("mongod").len(), 2);
    assert!(case.guesses().contains(&"port-twins-left-out"));
}

#[test]
fn scripts_and_notes_start_instances_with_options() {
    let script = "for i in 1 2 3; do\nmongod --replSet rs --port 300$i\ndone\n";
    assert_eq!(
        Case::of("mongod-started", &[("up.sh", script)])
            .running("mongod")
            .len(),
        3
    );
    let lines = "redis-server redis.conf --port 7000\nredis-server redis.conf --port 7001 --replicaof 127.0.0.1 7000 --masterauth hunter22\n";
    for name in ["up.sh", "README.md"] {
        let case = Case::of(
            &format!("redis-started-{}", name.len()),
            &[(name, lines), ("redis.conf", "port 6379\n")],
        );
        assert_eq!(
            case.running("redis_server"),
            ["localhost_7000", "localhost_7001"]
        );
        assert!(!case.json.to_string().contains("hunter22"));
    }
}

#[test]
fn a_twemproxy_pool_needs_all_shards_unless_it_ejects() {
    let services = [
        "a: image: redis",
        "b: image: redis",
        "p: image: twemproxy, volumes: ['./n.yml:/n.yml']",
    ];
    let up = |process: &str, node: &str| format!("any(proc.{process} & {{{node}}} & net.clients)");
    for (ejects, word) in [(false, "and"), (true, "or")] {
        let pool = format!("{POOL}  auto_eject_hosts: {ejects}\n");
        let case = compose(&format!("twemproxy-{word}"), &services, &[("n.yml", &pool)]);
        let expected = format!(
            "{} and ({} {word} {})",
            up("twemproxy", "p"),
            up("redis_server", "a"),
            up("redis_server", "b")
        );
        assert_eq!(
            case.scenario()["service"],
            json!({"cache": {"up": expected}})
        );
        assert!(!case.json.to_string().contains("hunter22"));
    }
}

#[test]
fn nodes_that_join_a_redis_cluster_later_are_members() {
    let services = ["a", "b", "c", "d", "slave"]
        .map(|name| format!("{name}: image: redis, command: redis-server /r.conf"));
    let script = "redis-cli --cluster create a:6379 b:6379 c:6379\nredis-cli --cluster add-node d:6379 a:6379 --cluster-slave\n";
    let case = compose(
        "redis-added",
        &services.each_ref().map(String::as_str),
        &[("up.sh", script)],
    );
    assert_eq!(
        case.scenario()["protocol"]["redis"]["replicas"],
        json!({"d": "a", "slave": "b"})
    );
    assert!(case.guesses().contains(&"redis-cluster-implied"));
}

#[test]
fn a_sentinel_without_a_file_monitors_the_only_master() {
    let services = [
        "a: image: redis",
        "b: image: redis, command: --replicaof a 6379",
        "s: image: own/redis-sentinel",
    ];
    let case = compose("sentinel-implied", &services, &[]);
    assert_eq!(case.running("redis_sentinel"), ["s"]);
    assert!(case.guesses().contains(&"redis-sentinel-implied"));
}

#[test]
fn a_balancer_lists_the_members_that_have_no_files() {
    for (process, port, file) in [
        (
            "redis_server",
            6379,
            ("sentinel.conf", "sentinel monitor m a 6379 2\n"),
        ),
        (
            "rabbitmq",
            5672,
            ("rabbitmq.conf", "cluster_partition_handling = autoheal\n"),
        ),
    ] {
        let case = Case::of(
            &format!("balanced-{port}"),
            &[file, ("haproxy.cfg", &balancer(port))],
        );
        assert_eq!(case.running(process), ["a", "b", "c"]);
    }
}

#[test]
fn rabbitmq_nodes_are_those_that_join() {
    let services = [
        "a: image: rabbitmq",
        "b: image: rabbitmq",
        "mqclient: image: rabbitmq",
    ];
    let case = compose(
        "rabbitmq-client",
        &services,
        &[(
            "join.sh",
            "docker exec demo_b_1 rabbitmqctl join_cluster rabbit@a\n",
        )],
    );
    assert_eq!(case.running("rabbitmq"), ["a", "b"]);
    assert!(!case.guesses().contains(&"ensemble-unlisted"));
    let playbook = "- hosts: b:c\n  tasks:\n    - command: rabbitmqctl join_cluster rabbit@a\n";
    let case = Case::of(
        "rabbitmq-joiners",
        &[("hosts", "[mq]\na\nb\nc\n"), ("site.yml", playbook)],
    );
    assert_eq!(case.running("rabbitmq"), ["a", "b", "c"]);
    let case = Case::of(
        "rabbitmq-local",
        &[("join.sh", "rabbitmqctl -n two join_cluster one@localhost\n")],
    );
    assert_eq!(case.running("rabbitmq"), ["server_1", "server_2"]);
}

#[test]
fn the_member_that_adds_the_others_is_counted() {
    let case = Case::of(
        "mongod-initiator",
        &[
            ("mongod.conf", "replSet=rs\n"),
            ("add.js", "rs.add('b')\nrs.addArb('c')\n"),
        ],
    );
    assert_eq!(case.running("mongod"), ["b", "c", "server"]);
}

#[test]
fn one_container_runs_several_redis_servers() {
    let script = "redis-server &\nredis-server --port 6380 --slaveof localhost 6379 &\nredis-server --port 6381 --slaveof localhost 6379\n";
    let case = compose(
        "redis-in-one",
        &["r: image: redis, command: /up.sh, volumes: ['./up.sh:/up.sh']"],
        &[("up.sh", script)],
    );
    assert_eq!(case.running("redis_server"), ["r_6379", "r_6380", "r_6381"]);
    assert!(case.text().contains("proc.redis_server & {r_6379}"));
}

#[test]
fn key_files_must_agree() {
    let rules = Rules::built_in().expect("rules");
    for (index, (code, key, differs)) in [
        ("Q3274", "secretofb", true),
        ("Q3274", "secret\nofa\n", false),
        ("Q3274", "- secretofa\n- secretofb", false),
        ("Q3275", "secretofb", true),
        ("Q3275", "REDACTED", false),
        ("Q3276", "secretof\0", true),
        ("Q3277", "secretof\0", true),
    ]
    .into_iter()
    .enumerate()
    {
        let files = rules
            .get(code)
            .expect("a rule")
            .example
            .replace("secretofb", key);
        let case = case_of(&format!("key-file-{index}"), &files);
        assert_eq!(case.findings().contains(&code), differs, "{code} {key}");
    }
}

fn monitored_pair(monitored: &str) -> String {
    format!(
        "=== a/etc/hosts\n127.0.0.1 localhost\n10.0.0.1 a\n10.0.0.2 b\n=== a/etc/redis.conf\nport 6379\nappendonly yes\n\
        === b/etc/redis.conf\nreplicaof a 6379\n=== b/etc/sentinel.conf\nsentinel monitor m {monitored} 1\n"
    )
}

#[test]
fn an_unknown_host_and_a_wrong_master_are_guesses() {
    let files = monitored_pair("10.0.0.1 6379");
    let sound = case_of("monitored-pair", &files);
    for (guess, files) in [
        (
            "hosts-not-modelled",
            files + "=== api/etc/hosts\n127.0.0.1 localhost\n10.0.0.3 api\n",
        ),
        (
            "fatal-mistake",
            monitored_pair("10.0.0.1 6379").replace("appendonly yes", "replicaof 10.0.0.1 6379"),
        ),
        ("redis-master-address", monitored_pair("10.0.0.9 6379")),
    ] {
        assert!(!sound.guesses().contains(&guess), "{guess}");
        assert!(
            case_of(&format!("pair-{guess}"), &files)
                .guesses()
                .contains(&guess),
            "{guess}"
        );
    }
}

#[test]
fn projects_named_after_machines_are_on_separate_hosts() {
    let files = [("a", "--appendonly yes"), ("b", "--replicaof a 6379")].map(|(name, options)| {
        let service = json!({"image": "redis", "command": format!("redis-server {options}")});
        (
            format!("machine-{name}/compose.yml"),
            format!("services:\n  {name}: {service}\nnetworks:\n  default:\n    external: true\n"),
        )
    });
    let case = Case::of("named-machines", &files);
    assert_eq!(case.running("redis_server"), ["machine_a", "machine_b"]);
    assert!(case.guesses().contains(&"compose-hosts"));
}

#[test]
fn the_original_of_a_mounted_copy_is_no_member() {
    let case = compose(
        "mounted-copy",
        &[
            "a: image: redis",
            "s: image: redis, command: redis-sentinel /s.conf, volumes: ['./s1.conf:/s.conf']",
        ],
        &[
            ("sentinel.conf", "sentinel monitor m a 6379 1\n"),
            ("up.sh", "cp -f sentinel.conf s1.conf\ndocker compose up\n"),
        ],
    );
    assert_eq!(case.running("redis_sentinel"), ["s"]);
    assert!(!case.guesses().contains(&"compose-missing-file"));
}

#[test]
fn a_provisioner_appends_the_role() {
    let case = case_of(
        "appended-role",
        r#"=== Vagrantfile
Vagrant.configure("2") do |config|
  (1..2).each do |i|
    config.vm.define "n#{i}" do |n|
      n.vm.provision "shell", path: "setup.sh", args: ["n#{i}"]
    end
  end
end
=== setup.sh
cp /vagrant/sentinel.conf /etc/sentinel.conf
cp /vagrant/redis.conf /etc/redis.conf
if [ "$1" != n2 ]; then
  echo "replicaof n2 6379" >> /etc/redis.conf
fi
=== redis.conf
port 6379
appendonly yes
=== sentinel.conf
sentinel monitor m n2 6379 2
"#,
    );
    assert_eq!(case.running("redis_server").len(), 2);
    assert!(!case.guesses().contains(&"redis-roles"));
}

#[test]
fn a_cluster_create_command_in_notes_assigns_members_to_hosts() {
    let files = [7000, 7001, 7002]
        .map(|port| format!("=== {port}/redis.conf\nport {port}\ncluster-enabled yes\n"));
    let notes = "=== notes.md\nIt's made with:\nredis-cli --cluster create 10.0.0.1:7000 \\\n 10.0.0.2:7001 10.0.0.3:7002\n";
    let case = case_of("cluster-notes", &(files.concat() + notes));
    assert_eq!(case.machines().len(), 3);
    assert!(case.guesses().contains(&"commands-in-document"));
}
