//! Patroni and its store, repmgr and Pgpool.

use super::case::Case;
use super::fixtures::{case_of, definition};
use super::tiers::only_service;
use quorate_import::configuration::audit::Rules;

#[test]
fn strict_mode_needs_one_standby_whatever_the_count_is() {
    let member = |at: usize| {
        let text = format!(
            "scope: pg\nname: db{at}\netcd3: {{hosts: 'store:2379'}}\npostgresql: {{connect_address: 'db{at}:5432'}}\n\
             bootstrap:\n  dcs: {{synchronous_mode: true, synchronous_mode_strict: true, synchronous_node_count: 2}}\n"
        );
        (format!("db{at}/patroni.yml"), text)
    };
    for (members, blocks) in [(2, true), (3, false)] {
        let files = Vec::from_iter((1..=members).map(member));
        let case = Case::of(&format!("strict-{members}"), &files);
        assert_eq!(case.findings().contains(&"Q1306"), blocks, "{members}");
    }
    let files = [1, 2]
        .map(member)
        .map(|(path, text)| (path, text.replace("synchronous_mode: true, ", "")));
    assert!(
        !Case::of("strict-asynchronous", &files)
            .findings()
            .contains(&"Q1306")
    );
}

#[test]
fn patroni_is_read_from_variables_and_from_an_inline_document() {
    for (name, voters) in [("patroni-variables", 3), ("patroni-inline", 1)] {
        let case = Case::stored(name);
        assert_eq!(case.running("patroni"), ["ash", "elm", "oak"]);
        assert_eq!(case.running("etcd").len(), voters);
        assert_eq!(case.guesses(), ["containers-share-host"]);
    }
}

#[test]
fn repmgr_is_read_from_variables() {
    let case = Case::stored("repmgr-variables");
    assert_eq!(case.running("repmgrd"), ["pg_0", "pg_1", "pg_2"]);
    assert_eq!(case.guesses(), ["containers-share-host"]);
}

#[test]
fn a_local_consul_agent_is_no_voter() {
    let files = ["a", "b"].map(|name| (format!("{name}.yml"), format!("scope: s\nname: {name}\nrestapi: {{listen: ':8008'}}\nconsul: {{host: 'localhost:8500'}}\n")));
    let case = Case::of("patroni-agent", &files);
    assert_eq!(case.machines(), ["a", "b"]);
    assert_eq!(case.guesses(), ["patroni-store-unknown"]);
    assert_eq!(
        case.with(&["--members", "consul=3", "--strict"])
            .running("consul")
            .len(),
        3
    );
}

#[test]
fn pgpool_promotes_with_its_failover_command() {
    let case = Case::of("pgpool", &[
        ("lb/etc/pgpool.conf", "backend_hostname0 = 'a'\nbackend_hostname1 = 'b'\nfailover_command = '/f.sh %d'\nhealth_check_period = 5\nhealth_check_max_retries = 1\n"),
        ("a/etc/postgresql.conf", "wal_level = replica\n"),
        ("b/etc/postgresql.conf", "primary_conninfo = 'host=a'\n"),
    ]).with(&["--strict"]);
    let protocols = &case.scenario()["protocol"];
    assert_eq!(protocols["postgresql"]["managers"], "proc.pgpool");
    assert_eq!(protocols["pgpool"]["servers"], "{a, b}");
}

#[test]
fn a_task_registers_the_witness() {
    let play = "- hosts: all\n  tasks:\n    - template: src=repmgr.conf.j2 dest=/etc/repmgr.conf\n    - command: repmgr {{ role }} register\n";
    let template = "node_id={{ id }}\nnode_name={{ inventory_hostname }}\nconninfo='host={{ inventory_hostname }}'\nfailover=automatic\n";
    let hosts = "[db]\na id=1 role=primary\nb id=2 role=standby\nc id=3 role=witness\n";
    let files = [
        ("site.yml", play),
        ("templates/repmgr.conf.j2", template),
        ("inventory", hosts),
    ];
    let case = Case::of("repmgr-witness-task", &files);
    assert_eq!(case.running("postgres"), ["a", "b"]);
    assert_eq!(case.running("repmgrd"), ["a", "b", "c"]);
}

#[test]
fn corrected_examples_have_no_finding() {
    let rules = Rules::built_in().expect("rules");
    for (code, from, to) in [
        ("Q3011", "postgres:15", "postgres:12"),
        ("Q3012", "user=copy", "application_name=x"),
        ("Q3018", "= on", "= on\narchive_command = 'push %p'"),
        ("Q3019", "host all", "host replication"),
        ("Q3020", "other", "copy"),
        ("Q3033", "stop", "stop || true"),
        ("Q3044", "/tmp/go", "/tmp/trigger"),
        ("Q3046", "5432/shop", "5000/shop"),
        ("Q3047", "/shop", "/shop?targetServerType=primary"),
        ("Q3050", "/31", "/30"),
        ("Q3050", "10.0.0.0/31", "samenet"),
        ("Q3046", "URL=", "EXPORTER_URL="),
        ("Q3009", "-R", "-r 10M"),
        ("Q3092", "= off", "= always"),
        ("Q3093", "node_id=1", "node_id=1\npriority=0"),
        ("Q3094", "host=a", "host=a port=5433"),
        ("Q3096", "pgsql-15", "lib/postgresql/16"),
    ] {
        let example = rules.get(code).expect("a rule").example.replace(from, to);
        let case = case_of(&format!("corrected-{code}"), &example);
        assert!(!case.findings().contains(&code), "{code}");
    }
}

#[test]
fn a_missing_include_does_not_hide_the_lack_of_failover() {
    let files = [
        ("a/postgresql.conf", "wal_level = replica\n"),
        (
            "b/postgresql.conf",
            "primary_conninfo = 'host=a'\ninclude 'tuning.conf'\n",
        ),
    ];
    assert!(
        Case::of("postgresql-gap", &files)
            .findings()
            .contains(&"Q1808")
    );
}

#[test]
fn replication_credentials_are_read_from_variables() {
    let service = |name| {
        format!(
            "  {name}:\n    image: patroni\n    environment:\n      PATRONI_SCOPE: db\n      PATRONI_NAME: {name}\n      PATRONI_REPLICATION_USERNAME: copy\n      PATRONI_REPLICATION_PASSWORD: hidden{name}\n"
        )
    };
    let text = format!("services:\n{}{}", service("a"), service("b"));
    let case = Case::of("patroni-credentials", &[("compose.yml", text)]);
    assert!(case.findings().contains(&"Q1321"));
    assert!(!case.text().contains("hidden"));
}

/// Three members with etcd, behind one HAProxy.
fn behind_haproxy(endpoint: &str, use_proxies: bool) -> Case {
    let mut proxy = format!("listen db\n  bind :5000\n  option httpchk GET /{endpoint}\n");
    let mut files = Vec::new();
    for name in ["a", "b", "c"] {
        proxy += &format!("  server {name} {name}:5432 check port 8008\n");
        files.push((format!("{name}/etc/patroni.yml"), format!("scope: s\nname: {name}\nrestapi: {{listen: ':8008'}}\netcd3: {{hosts: 'a:2379', use_proxies: {use_proxies}}}\n")));
        files.push((format!("{name}/etc/default/etcd"), format!("ETCD_NAME={name}\nETCD_INITIAL_CLUSTER=a=http://a:2380,b=http://b:2380,c=http://c:2380\n")));
    }
    files.push(("lb/etc/haproxy.cfg".to_owned(), proxy));
    let name = endpoint.replace(char::is_whitespace, "");
    Case::of(&format!("patroni-{name}-{use_proxies}"), &files)
}

#[test]
fn the_patroni_endpoint_determines_which_nodes_pass_the_health_check() {
    for (endpoint, passing, is_guess) in [
        ("primary", "postgresql.leader", false),
        ("health", "postgresql.readable", true),
        ("liveness", "proc.patroni", true),
        (
            "\n  http-check expect status 503",
            "proc.patroni - postgresql.leader",
            false,
        ),
        ("async", "proc.patroni - postgresql.leader", false),
    ] {
        let case = behind_haproxy(endpoint, false);
        assert_eq!(
            case.scenario()["protocol"]["haproxy"]["check"]["ok"],
            passing
        );
        assert_eq!(case.guesses().contains(&"haproxy-any-role"), is_guess);
    }
}

#[test]
fn without_discovery_patroni_needs_the_listed_members() {
    for (use_proxies, store) in [(false, "dcs.writable"), (true, "dcs.writable & {a}")] {
        let scenario = behind_haproxy("leader", use_proxies).scenario();
        assert_eq!(scenario["protocol"]["postgresql"]["store"], store);
    }
}

#[test]
fn each_member_must_preload_repmgr() {
    for (library, is_found) in [("repmgr", false), ("auto_explain", true)] {
        let mut files = Vec::new();
        for (id, name, library) in [(1, "a", "repmgr"), (2, "b", library)] {
            files.push((
                format!("{name}/repmgr.conf"),
                format!(
                    "node_id={id}\nnode_name={name}\nconninfo='host={name}'\nfailover=automatic\n"
                ),
            ));
            files.push((
                format!("{name}/postgresql.conf"),
                format!("wal_level = replica\nshared_preload_libraries = '{library}'\n"),
            ));
        }
        let case = Case::of(&format!("preload-{library}"), &files);
        assert_eq!(case.findings().contains(&"Q3022"), is_found);
    }
}

#[test]
fn variables_do_not_put_patroni_into_the_official_image() {
    for (origin, is_missing) in [("restart: always", true), ("build: .", false)] {
        let text = format!(
            "services:\n  a:\n    image: postgres:16\n    {origin}\n    environment: [PATRONI_SCOPE=db, PATRONI_NAME=a]\n"
        );
        let case = Case::of(&format!("official-{is_missing}"), &[("compose.yml", text)]);
        assert_eq!(case.guesses().contains(&"patroni-not-in-image"), is_missing);
        assert_eq!(case.findings().contains(&"Q1326"), is_missing);
    }
}

/// The file of the Patroni member `pgN`, which also runs one of three etcd members.
fn member(n: usize) -> (String, String) {
    let text = format!(
        "scope: s\nname: pg{n}\npostgresql:\n  connect_address: 10.0.0.{n}:5432\netcd3:\n  hosts: 10.0.0.1:2379,10.0.0.2:2379,10.0.0.3:2379\n"
    );
    (format!("pg{n}/patroni.yml"), text)
}

fn members_with(name: &str, count: usize, others: &[(&str, &str)]) -> Case {
    let others = others
        .iter()
        .map(|(path, text)| (path.to_string(), text.to_string()));
    Case::of(name, &Vec::from_iter((1..=count).map(member).chain(others)))
}

fn pooler(target: &str) -> String {
    format!(
        "[databases]\napp = {target} password=Sesame77\n[pgbouncer]\nlisten_port = 6432\nserver_login_retry = 3\n"
    )
}

fn balancer(port: u16) -> String {
    let servers = (1..=3).map(|n| format!("  server pg{n} 10.0.0.{n}:{port} check port 8008\n"));
    format!(
        "defaults\n  mode tcp\nlisten rw\n  bind *:5000\n  option httpchk /primary\n{}",
        String::from_iter(servers)
    )
}

#[test]
fn a_local_pgbouncer_is_needed_only_if_haproxy_uses_its_port() {
    for (port, is_needed) in [(6432, true), (5432, false)] {
        let case = members_with(
            &format!("pooler-{port}"),
            3,
            &[
                ("lb1/haproxy.cfg", &balancer(port)),
                ("pgbouncer.ini", &pooler("host = localhost")),
            ],
        );
        assert_eq!(case.running("pgbouncer"), ["pg1", "pg2", "pg3"]);
        assert_eq!(only_service(&case).contains("proc.pgbouncer"), is_needed);
        assert_eq!(case.guesses().is_empty(), is_needed);
        assert!(!case.json.to_string().contains("Sesame77"));
    }
}

#[test]
fn pgbouncer_in_front_of_haproxy_is_needed() {
    let case = members_with(
        "pooler-front",
        3,
        &[
            ("lb1/etc/haproxy.cfg", &balancer(5432)),
            ("app1/etc/pgbouncer.ini", &pooler("host=lb1 port=5000")),
        ],
    );
    assert!(
        only_service(&case.with(&["--strict"]))
            .ends_with("any(proc.pgbouncer & {app1} & net.clients)")
    );
}

#[test]
fn pgbouncer_with_a_fixed_server_is_a_guess() {
    let case = members_with(
        "pooler-fixed",
        3,
        &[("app1/etc/pgbouncer.ini", &pooler("host=10.0.0.2"))],
    );
    assert_eq!(case.guesses(), ["pgbouncer-fixed-server"]);
    assert_eq!(
        case.scenario()["protocol"]["pooler"]["server_login_retry"],
        "3s"
    );
}

#[test]
fn pgbouncer_containers_behind_haproxy_need_their_own_servers() {
    let case = Case::stored("pgbouncer-sidecars");
    assert_eq!(case.running("patroni"), ["pg1", "pg2"]);
    assert!(
        only_service(&case).contains("{pool2} & net.clients) and any({pg2} & postgresql.writable)")
    );
}

#[test]
fn one_patroni_file_gets_its_peers_from_other_lists() {
    for (name, text, count) in [
        (
            "README.md",
            "| pg1 | 10.0.0.1 | Leader | running |\n| pg2 | 10.0.0.2 | Replica | streaming |\n",
            2,
        ),
        ("hosts", "10.0.0.1 pg1\n10.0.0.2 pg2\n10.0.0.3 arbiter\n", 2),
        (
            "pg_hba.conf",
            "host replication r 10.0.0.1/32 md5\nhost replication r 10.0.0.2/32 md5\nhost replication r 10.0.1.0/24 md5\n",
            2,
        ),
        ("notes.md", "Only the list of etcd is left.\n", 3),
    ] {
        let case = members_with(&format!("peers-{name}"), 1, &[(name, text)]);
        assert_eq!(
            (case.running("patroni").len(), case.machines().len()),
            (count, 3),
            "{name}"
        );
        assert_eq!(case.guesses(), ["patroni-members-from"]);
    }
}

#[test]
fn a_patroni_store_address_that_matches_no_etcd_is_a_guess() {
    let case = members_with(
        "etcd-elsewhere",
        3,
        &[(
            "dcs1/etc/default/etcd",
            "ETCD_NAME=dcs1\nETCD_INITIAL_CLUSTER=dcs1=http://10.0.0.9:2380\n",
        )],
    );
    assert!(case.guesses().contains(&"patroni-store-elsewhere"));
}

#[test]
fn the_leader_needs_vip_manager() {
    let case = members_with(
        "vip-manager",
        3,
        &[(
            "vip-manager.yml",
            "trigger-key: /service/s/leader\nip: 10.0.0.9\n",
        )],
    );
    assert!(
        only_service(&case.with(&["--strict"]))
            .ends_with("any(proc.vip_manager & postgresql.leader)")
    );
}

#[test]
fn an_unconfigured_haproxy_container_is_assumed_to_front_patroni() {
    let text = "services:\n  haproxy: {image: patroni, command: haproxy}\n  a: {image: patroni}\n  b: {image: patroni}\n";
    let case = Case::of("patroni-confd", &[("compose.yml", text)]);
    assert_eq!(case.running("patroni"), ["a", "b"]);
    assert!(only_service(&case).contains("proc.haproxy"));
}

#[test]
fn a_base_backup_in_a_readme_names_the_primary() {
    let text = "services:\n  db1: {image: postgres}\n  db2: {image: postgres}\n  reports: {image: postgres}\n";
    let case = Case::of(
        "cloned",
        &[
            ("compose.yml", text),
            ("README.md", "pg_basebackup -h db2 -R -D /data\n"),
        ],
    );
    assert_eq!(
        case.scenario()["protocol"]["postgresql"]["on"],
        serde_json::json!(["db2", "db1"])
    );
}

#[test]
fn a_script_names_the_witness() {
    let node = |n| {
        (
            format!("n{n}/repmgr.conf"),
            format!("node_id={n}\nconninfo='host=n{n}'\nfailover=automatic\n"),
        )
    };
    let script = ("setup.sh".to_owned(), "WITNESS_HOST=\"n2\"\n".to_owned());
    let case = Case::of("witness-variable", &[node(1), node(2), node(3), script]);
    assert_eq!(case.scenario()["protocol"]["postgresql"]["witness"], "{n2}");
}

#[test]
fn the_virtual_ip_of_pgpool_needs_a_quorum() {
    for (half, quorum) in [("off", 2), ("on", 1)] {
        let text = format!(
            "backend_hostname0 = 'a'\nbackend_hostname1 = 'b'\nuse_watchdog = on\nhostname0 = 'a'\nhostname1 = 'b'\ndelegate_IP = '10.0.0.9'\nenable_consensus_with_half_votes = {half}\n"
        );
        let case = Case::of(&format!("watchdog-{half}"), &[("pgpool.conf", text)]);
        assert_eq!(case.machines(), ["a", "b"]);
        let up = only_service(&case);
        assert!(
            up.starts_with("delegate_ip > ") && up.ends_with(&format!(">= {quorum}")),
            "{up}"
        );
    }
}

#[test]
fn patroni_with_its_own_raft_gives_a_valid_scenario() {
    let text = "scope: s\nname: a\nrestapi: {}\nraft:\n  self_addr: a:2222\n  partner_addrs: ['b:2222', 'c:2222']\n";
    let case = Case::of("patroni-raft", &[("patroni.yml", text)]);
    assert_eq!(case.running("patroni"), ["a", "b", "c"]);
}

#[test]
fn templates_of_patroni_and_etcd_complete_each_other() {
    let case = Case::of(
        "patroni-template",
        &[
            (
                "patroni.yml",
                "scope: s\nname: ${NAME}\nrestapi: {}\netcd3:\n  host: localhost:2379\n",
            ),
            (
                "etcd.conf",
                "ETCD_NAME=a\nETCD_INITIAL_CLUSTER=a=http://a:2380,b=http://b:2380,c=http://c:2380\n",
            ),
        ],
    );
    assert_eq!(case.running("patroni"), ["a", "b", "c"]);
    let case = members_with(
        "etcd-template",
        3,
        &[(
            "etcd.conf",
            "ETCD_NAME=$NAME\nETCD_INITIAL_CLUSTER=$PEERS\n",
        )],
    );
    assert_eq!(case.running("etcd"), ["pg1", "pg2", "pg3"]);
}

#[test]
fn without_patroni_the_servers_come_from_haproxy_backends() {
    let text = balancer(5432).replace("8008", "23267")
        + "listen reads\n  bind :5001\n  server pg2 10.0.0.2:5432 check\n";
    let case = Case::of(
        "balanced-standbys",
        &[
            ("lb1/etc/haproxy.cfg", text.as_str()),
            (
                "pg2/etc/postgresql.conf",
                "primary_conninfo = 'host=10.0.0.1'\n",
            ),
        ],
    );
    assert_eq!(case.running("postgres"), ["pg1", "pg2", "pg3"]);
    assert!(case.running("patroni").is_empty());
    assert!(definition(&case.scenario()["service"]["reads"]).contains("readable"));
}

#[test]
fn a_status_table_gives_a_template_its_servers_and_witness() {
    let case = Case::of(
        "repmgr-table",
        &[
            (
                "repmgr.conf",
                "node_id=1\nconninfo='host=<ip>'\nfailover=automatic\n",
            ),
            (
                "README.md",
                "1 | a | primary | * running |\n2 | b | standby | running |\n3 | c | witness | * running |\n",
            ),
        ],
    );
    assert_eq!(case.running("postgres"), ["a", "b"]);
    assert_eq!(case.running("repmgrd"), ["a", "b", "c"]);
}

#[test]
fn a_service_behind_haproxy_and_pgpool_needs_pgpool_and_the_primary() {
    let pgpool = "backend_hostname0 = 'a'\nbackend_hostname1 = 'b'\n";
    let case = Case::of(
        "balanced-pgpool",
        &[
            ("p1/etc/pgpool.conf", pgpool),
            ("p2/etc/pgpool.conf", pgpool),
            (
                "lb/etc/haproxy.cfg",
                "defaults\n  mode tcp\nlisten db\n  bind :5000\n  option pgsql-check\n  server p1 p1:9999 check\n  server p2 p2:9999 check\n",
            ),
        ],
    );
    let up = definition(&case.scenario()["service"]["db"]);
    assert!(
        up.contains("pgpool.serving") && up.contains("postgresql.writable"),
        "{up}"
    );
}

fn consul_member(name: &str) -> String {
    format!(
        "scope: s\nname: {name}\nrestapi: {{listen: ':8008'}}\nconsul: {{host: 'localhost:8500'}}\n"
    )
}

#[test]
fn saved_status_and_host_names_complete_a_patroni_cluster() {
    let case = Case::of(
        "patroni-saved-status",
        &[
            ("a/etc/patroni.yml", consul_member("a").as_str()),
            ("b/etc/patroni.yml", consul_member("b").as_str()),
            (
                "a/etc/hosts",
                "10.0.1.1 consul1\n10.0.1.2 consul2\n10.0.1.3 consul3\n10.0.1.4 consul-client\n",
            ),
            (
                "status.txt",
                "| a | 10.0.0.1 | Leader | running |\n| b | 10.0.0.2 | Replica | streaming |\n| c | 10.0.0.3 | Replica | stopped |\n",
            ),
        ],
    );
    assert_eq!(case.running("patroni"), ["a", "b", "c"]);
    assert_eq!(case.running("consul"), ["consul1", "consul2", "consul3"]);
    for guess in ["members-from-status", "patroni-store-by-name"] {
        assert!(case.guesses().contains(&guess));
        let settled = case.with(&["--members", "patroni=a,b", "--members", "consul=3"]);
        assert!(!settled.guesses().contains(&guess));
    }
}

#[test]
fn an_application_with_the_variables_of_patroni_is_no_member() {
    let case = Case::of(
        "patroni-shared-variables",
        &[
            (".env", "PATRONI_SCOPE=s\n"),
            (
                "compose.yml",
                "services:\n  a: {image: patroni, env_file: .env}\n  b: {image: patroni, env_file: .env}\n  app: {build: app, env_file: .env}\n",
            ),
        ],
    );
    assert_eq!(case.running("patroni"), ["a", "b"]);
}

#[test]
fn repmgr_does_not_promote_a_node_with_manual_failover() {
    let files = [(1, "manual"), (2, "automatic"), (3, "manual")].map(|(id, mode)| {
        (
            format!("n{id}/etc/repmgr.conf"),
            format!("node_id={id}\nconninfo='host=n{id}'\nfailover={mode}\n"),
        )
    });
    let case = Case::of("repmgr-partly-manual", &files);
    assert_eq!(
        case.scenario()["protocol"]["postgresql"]["priority"],
        serde_json::json!({"n1": 0, "n3": 0})
    );
}

#[test]
fn the_user_of_a_command_is_not_the_witness() {
    let case = Case::of(
        "repmgr-witness-user",
        &[
            ("a/etc/repmgr.conf", "node_id=1\nconninfo='host=a'\n"),
            ("b/etc/repmgr.conf", "node_id=2\nconninfo='host=b'\n"),
            ("c/etc/repmgr.conf", "node_id=3\nconninfo='host=c'\n"),
            ("setup.sh", "ssh -l postgres c repmgr witness register\n"),
        ],
    );
    assert_eq!(case.running("postgres"), ["a", "b"]);
}

#[test]
fn a_failover_script_does_not_name_the_primary_and_true_promotes_nothing() {
    let case = Case::of(
        "pgpool-idle-command",
        &[
            (
                "lb/etc/pgpool.conf",
                "backend_hostname0 = 'a'\nbackend_hostname1 = 'b'\nfailover_command = '/bin/true'\n",
            ),
            ("a/etc/postgresql.conf", "wal_level = replica\n"),
            ("b/etc/postgresql.conf", "wal_level = replica\n"),
            (
                "swap.sh",
                "psql -h b -c 'select pg_promote()'\npg_basebackup -h b -R\n",
            ),
        ],
    );
    let protocol = &case.scenario()["protocol"]["postgresql"];
    assert_eq!(protocol["on"][0], "a");
    assert!(protocol["managers"].is_null());
}

#[test]
fn poolers_behind_haproxy_stay_on_the_path_if_they_name_one_server() {
    let pooler = "[databases]\nshop = host=a\n[pgbouncer]\nlisten_addr = *\nlisten_port = 6432\n";
    let case = Case::of(
        "pgbouncer-pinned",
        &[
            ("a/etc/patroni.yml", consul_member("a").as_str()),
            ("b/etc/patroni.yml", consul_member("b").as_str()),
            ("a/etc/pgbouncer.ini", pooler),
            ("b/etc/pgbouncer.ini", pooler),
            (
                "lb/etc/haproxy.cfg",
                "defaults\n  mode tcp\nlisten db\n  bind :5000\n  option httpchk GET /primary\n  server a a:6432 check port 8008\n  server b b:6432 check port 8008\n",
            ),
        ],
    );
    assert!(
        case.scenario()["service"]["db"]["up"]
            .to_string()
            .contains("proc.pgbouncer")
    );
    assert!(case.guesses().contains(&"fatal-mistake"));
}

#[test]
fn the_backup_of_a_playbook_is_not_audited() {
    let play = "- hosts: all\n  tasks:\n    - name: Empty\n      file: path=/var/lib/pgsql/data state=absent\n    - name: Clone\n      command: repmgr standby clone\n";
    for (name, is_audited) in [("site.yml", true), ("site.yml_bk", false)] {
        let case = Case::of(
            &format!("playbook-copy-{is_audited}"),
            &[
                ("repmgr.conf", "node_id=1\nconninfo='host=a'\n"),
                (name, play),
            ],
        );
        assert_eq!(case.findings().contains(&"Q1828"), is_audited);
    }
}

#[test]
fn debians_default_start_mode_matters_only_if_the_unit_is_enabled() {
    let member = consul_member("a") + "postgresql: {data_dir: /var/lib/postgresql/15/main}\n";
    for state in ["enabled", "disabled"] {
        let units = format!("postgresql.service {state} enabled\n");
        let case = Case::of(
            &format!("postgresql-unit-{state}"),
            &[
                ("a/etc/patroni.yml", member.as_str()),
                ("a/etc/postgresql/15/main/start.conf", "auto\n"),
                ("a/units.txt", units.as_str()),
            ],
        );
        assert_eq!(case.findings().contains(&"Q3068"), state == "enabled");
    }
}
