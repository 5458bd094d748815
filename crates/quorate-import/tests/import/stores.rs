//! Redis, MongoDB, RabbitMQ, Kafka and ZooKeeper.

use super::case::Case;
use super::fixtures::{case_of, compose};
use quorate_import::configuration::audit::Rules;

#[test]
fn corrected_examples_have_no_finding() {
    let rules = Rules::built_in().expect("rules");
    for (code, wrong, right) in [
        ("Q3201", "image: redis", "image: redis, network_mode: host"),
        ("Q3205", "a 6380", "a 6379"),
        ("Q3231", "a 6380", "a 6379"),
        ("Q3237", "'echo", "'test -f /s.conf || echo"),
        ("Q3242", "mymaster", "main"),
        ("Q3247", "512mb", "4096mb"),
        ("Q3248", "noeviction", "allkeys-lfu"),
        ("Q3249", "4mb 1mb 10", "0 0 0"),
        ("Q2297", "requireTLS", "allowTLS"),
        ("Q2282", "a,b,c/", "elsewhere/"),
        ("Q2459", "rabbitmqctl", "echo"),
        ("Q2270", "image: mongo", "image: 'mongo:4.0'"),
        ("Q2271", "image: mongo", "image: 'mongo:5'"),
        ("Q2281", "a:27017", "a:27017,b:27017"),
        ("Q2282", "=other", "=rs"),
        ("Q2466", "\"all\"", "\"all\",\"ha-sync-mode\":\"automatic\""),
    ] {
        let example = &rules.get(code).expect("a rule").example;
        let example = example.replace(wrong, right);
        let case = case_of(&format!("stores-{code}"), &example);
        assert!(!case.findings().contains(&code), "{code}");
    }
}

#[test]
fn yaml_settings_of_mongod_are_audited_like_its_options() {
    let text =
        "replication:\n  replSetName: rs\n  oplogSizeMB: 10\nsecurity:\n  authorization: enabled\n";
    let case = Case::of("mongod-no-key", &[("mongod.conf", text)]);
    assert_eq!(case.findings(), ["Q2268", "Q2269"]);
    let case = Case::of(
        "mongod-key",
        &[("mongod.conf", format!("{text}  keyFile: /key\n"))],
    );
    assert_eq!(case.findings(), ["Q2268"]);
}

#[test]
fn constants_of_javascript_name_members() {
    let script = "const first = 'east';\nvar second = \"west\";\nrs.initiate({ _id: 'rs', members: [\n\
        { _id: 0, host: `${first}:27017` }, { _id: 1, host: `${second}:27017` }] });\n";
    let case = Case::of("mongod-constants", &[("init.js", script)]);
    assert_eq!(case.running("mongod"), ["east", "west"]);
}

#[test]
fn a_connection_string_in_a_program_is_reported_but_not_quoted() {
    let case = compose(
        "mongod-client",
        &[
            "a: image: mongo, command: --replSet rs",
            "b: image: mongo, command: --replSet rs",
        ],
        &[(
            "app.py",
            "client = MongoClient('mongodb://shop:hunter22@a:27017/shop')\n",
        )],
    );
    assert!(case.findings().contains(&"Q2281"));
    assert!(!case.json.to_string().contains("hunter22"));
}

#[test]
fn containers_copied_to_each_peer_cause_no_false_findings() {
    let case = compose(
        "copied-roles",
        &[
            "zk: image: zookeeper, network_mode: host, environment: {ZOO_MY_ID: 1, \
             ZOO_SERVERS: 'server.1=east:2888:3888 server.2=west:2888:3888'}",
            "vip: image: keepalived, network_mode: host, \
             volumes: ['./keepalived.conf:/etc/keepalived/keepalived.conf']",
            "cache: image: redis, network_mode: host, command: redis-server --replicaof west 6379",
        ],
        &[(
            "keepalived.conf",
            "vrrp_instance V {\nstate MASTER\ninterface eth0\nvirtual_router_id 5\npriority 150\n\
             unicast_src_ip 10.0.0.1\nunicast_peer {\n10.0.0.2\n}\nvirtual_ipaddress {\n10.0.0.9\n}\n}\n",
        )],
    )
    .with(&[]);
    assert_eq!(case.running("keepalived"), ["east", "west"]);
    assert!(case.guesses().contains(&"compose-each-peer"));
    for code in ["Q0118", "Q0129", "Q0192", "Q0428", "Q3206"] {
        assert!(!case.findings().contains(&code), "{code}");
    }
}

#[test]
fn a_variable_named_servers_lists_the_ensemble() {
    let service = "zk: image: own/zookeeper, network_mode: host, \
        environment: {MYID: 1, SERVERS: 'east,north,west'}";
    let case = compose("zookeeper-servers-variable", &[service], &[]).with(&[]);
    assert_eq!(case.running("zookeeper"), ["east", "north", "west"]);
}

#[test]
fn a_stock_file_beside_brokers_of_another_zookeeper_is_no_broker() {
    let broker = |id| {
        format!(
            "=== server-{id}.properties\nbroker.id={id}\nlog.dirs=/data\n\
            listeners=PLAINTEXT://k{id}:9092\nzookeeper.connect=z:2181\n"
        )
    };
    let stock = "=== server.properties\nbroker.id=0\nlog.dirs=/tmp/kafka-logs\n\
        zookeeper.connect=localhost:2181\n";
    let case = case_of(
        "kafka-stock-remote",
        &([1, 2, 3].map(broker).concat() + stock),
    );
    assert_eq!(case.running("kafka"), ["k1", "k2", "k3"]);
    assert!(case.guesses().contains(&"versions-left-out"));
}

#[test]
fn a_readme_adds_no_member_on_a_port_without_a_server() {
    let server = |host| {
        format!(
            "=== {host}/etc/mongod.conf\nnet:\n  port: 27017\nreplication:\n  replSetName: rs\n"
        )
    };
    let readme = "=== README.md\n```\nrs.initiate({_id: 'rs', members: [{_id: 0, host: 'a:27017'}, \
        {_id: 1, host: 'b:27017'}]})\nrs.add('b:27018')\n```\n";
    let case = case_of(
        "mongod-readme-port",
        &(["a", "b"].map(server).concat() + readme),
    );
    assert_eq!(case.running("mongod"), ["a", "b"]);
    assert!(case.guesses().contains(&"mongodb-examples"));
}
