//! `import --format json` prints only what it knows to be no secret, and reads only so much.

use super::program::{Ran, folder, run};
use serde_json::Value;

fn import(name: &str, text: &str) -> Ran {
    let file = folder(&format!("import-{name}")).join(name);
    std::fs::write(&file, text).unwrap();
    run(&["import", file.to_str().unwrap(), "--format", "json"])
}

type Pairs = &'static [(&'static str, &'static str)];

/// Every secret contains `Cedar` or `471100`.
const FILES: [(&str, &str, Pairs); 5] = [
    (
        "compose.yaml",
        "services:\n  db:\n    image: mysql:8.4\n    restart: always\n    command: server --magic Cedar1 --code=471100 --port 3307\n    \
         environment:\n      MYSQL_PWD: Cedar2\n      UNHEARD_OF: 471100\n      NAME: Cedar3\n      ETCD_ELECTION_TIMEOUT: 900\n    \
         healthcheck:\n      test: [CMD, mysqladmin, ping, -pCedar4]\n  queue:\n    image: rabbitmq\n    environment: [COOKIE=Cedar5, Cedar6]\n",
        &[
            ("services.db.image", "\"mysql:8.4\""),
            ("services.db.command.port", "3307"),
            ("services.db.environment.ETCD_ELECTION_TIMEOUT", "900"),
        ],
    ),
    (
        "my.cnf",
        "[mysqld]\nwsrep_on=ON\nwsrep_sst_aut=sst:Cedar1\nwsrep_sst_method=rsync\nmax_connections=90\nencrypt-key=471100\nCedar2\nCedar3==\n\
         wsrep_provider_options=\"gcache.size=1G;socket.magic=Cedar4\"\nCREATE USER 'copy'@'%' IDENTIFIED BY 'Cedar5';\n",
        &[
            ("mysqld.wsrep_sst_method", "\"rsync\""),
            ("mysqld.max_connections", "90"),
            ("mysqld.wsrep_provider_options.gcache.size", "\"1G\""),
        ],
    ),
    (
        "haproxy.cfg",
        "defaults\n  mode tcp\nlisten cache\n  bind *:6379\n  tcp-check send AUTH\\ Cedar1\\r\\n\n  option httpchk GET /ok?k=Cedar2\n  \
         http-request set-header X-Key Cedar3\n  server a 10.0.0.1:6379 check\n",
        &[
            ("listen.cache.server.a", "\"10.0.0.1:6379\""),
            ("defaults.mode", "\"tcp\""),
        ],
    ),
    (
        "prometheus.yml",
        "route:\n  receiver: ops\nreceivers:\n- name: ops\n  chat_configs:\n  - url: https://chat.invalid/hook/Cedar1\n  - url: https://Cedar2@chat.invalid\n",
        &[("route.receiver", "\"ops\"")],
    ),
    (
        "redis.service",
        "[Service]\nEnvironment=MAGIC=Cedar1\nExecStart=/usr/bin/redis-server -x Cedar2 --magic Cedar3\nRestart=always\n",
        &[("Service.Restart", "\"always\"")],
    ),
];

#[test]
fn a_password_is_hidden_under_any_name() {
    for (name, text, shown) in FILES {
        let ran = import(name, text);
        let all = format!("{}{}", ran.stdout, ran.stderr);
        assert!(!all.contains("Cedar") && !all.contains("471100"), "{all}");
        let told: Value = serde_json::from_str(&ran.stdout).expect(name);
        for (key, value) in shown {
            let mut values = told["values"].as_array().unwrap().iter();
            let found = values.find(|entry| entry["key"] == *key).expect(key);
            assert_eq!(found["value"].to_string(), *value, "{key}");
        }
    }
}

#[test]
#[ignore = "imports megabytes of YAML"]
fn aliases_count_in_bytes_and_services_have_a_limit() {
    let services = |count: usize, body: &str| -> String {
        let each = (0..count).map(|n| format!("  s{n}: {{ image: web, note: {body} }}\n"));
        format!("services:\n{}", each.collect::<String>())
    };
    // 170 copies of 100 kB are more than 16 MiB; 10 are not.
    let anchor = format!("&note {}", "x".repeat(100_000));
    let aliased = |count| {
        import(
            "aliases.yaml",
            &services(count, "*note").replacen("*note", &anchor, 1),
        )
    };
    assert!(aliased(170).stderr.contains("more than 16 MiB"));
    assert!(!aliased(10).stderr.contains("MiB"));
    let many = import("many.yaml", &services(1001, "x")).stderr;
    assert!(
        many.contains(":1002:") && many.contains("1000 services"),
        "{many}"
    );
}
