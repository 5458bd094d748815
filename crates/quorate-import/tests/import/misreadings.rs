//! Inputs that look like another cluster than they are, and lists that are longer than a limit.

use super::case::Case;
use super::fixtures::{case_of, router};

fn redis_deployment(name: &str, replicas: usize, container: &str) -> String {
    format!(
        "apiVersion: v1\nkind: Service\nmetadata: {{name: {name}}}\nspec: {{selector: {{part: {name}}}, ports: [{{port: 6379}}]}}
---\napiVersion: apps/v1\nkind: Deployment\nmetadata: {{name: {name}}}\nspec:\n  replicas: {replicas}\n  template:
    metadata: {{labels: {{part: {name}}}}}\n    spec: {{containers: [{{name: main, {container}}}]}}\n---\n"
    )
}

#[test]
fn several_masters_without_a_source_are_independent() {
    let official = "image: 'redis:7', command: [redis-server]";
    let bitnami = "image: bitnami/redis, env: [{name: REDIS_REPLICATION_MODE, value: master}]";
    let replicas = redis_deployment(
        "redis-slave",
        2,
        "image: 'redis:7', args: [--replicaof, redis-master, '6379']",
    );
    for (name, count, container) in [
        ("three", 3, official),
        ("bitnami", 2, bitnami),
        ("one", 1, official),
    ] {
        let text = redis_deployment("redis-master", count, container) + &replicas;
        let case = Case::of(&format!("masters-{name}"), &[("redis.yaml", text)]);
        assert_eq!(case.findings().contains(&"Q2059"), count > 1, "{name}");
        assert_eq!(
            case.guesses().contains(&"kubernetes-several-primaries"),
            count > 1
        );
        assert!(!case.findings().contains(&"Q3421"), "{name}");
    }
}

#[test]
fn sentinel_and_redis_in_one_container_keep_their_own_ports() {
    let monitor = "sentinel monitor main elm 6379 2";
    for (name, start) in [
        (
            "document",
            format!(
                "cat > /etc/sentinel.conf <<END\nport 26379\n{monitor}\nEND\nredis-sentinel /etc/sentinel.conf &"
            ),
        ),
        (
            "echo",
            format!(
                "echo 'port 26379' >/sentinel.conf\necho '{monitor}' >>/sentinel.conf\nredis-server /sentinel.conf --sentinel &"
            ),
        ),
        (
            "printf",
            format!(
                "printf 'port 26379\\n{monitor}\\n' >/sentinel.conf\nredis-sentinel /sentinel.conf &"
            ),
        ),
        (
            "flag",
            format!("echo '{monitor}' >/s.conf\nredis-sentinel /s.conf --port 26380 &"),
        ),
    ] {
        let case = case_of(
            &format!("two-daemons-{name}"),
            &format!(
                "=== compose.yaml\nservices:\n  elm: {{build: ., environment: {{COPY: 0}}}}\n  oak: {{build: ., environment: {{COPY: 1}}}}
  ash: {{build: ., environment: {{COPY: 1}}}}\n=== Dockerfile\nFROM redis:5\nCOPY start.sh /start.sh\nENTRYPOINT [\"/start.sh\"]
=== start.sh\n#!/bin/sh\n{start}\nif [ \"$COPY\" = 1 ]; then\n  redis-server --replicaof elm 6379\nelse\n  redis-server\nfi\n"
            ),
        );
        assert!(
            !case.guesses().contains(&"fatal-mistake"),
            "{name}: {:?}",
            case.findings()
        );
        assert_eq!(case.running("redis_sentinel").len(), 3, "{name}");
        assert_eq!(case.running("redis_server").len(), 3, "{name}");
    }
}

#[test]
fn a_job_with_the_image_of_a_daemon_is_no_member() {
    let pod = |more: &str| {
        format!(
            "  template:\n    spec:\n      containers:\n        - image: bitnami/etcd:3.6.4\n          env:
            - {{name: ETCD_DATA_DIR, value: /data}}\n            - {{name: ETCD_INITIAL_CLUSTER, value: 'a-0=http://a-0.a:2380'}}\n{more}"
        )
    };
    let job = pod("          command: [/entrypoint.sh, /before-upgrade.sh]\n");
    for (name, is_named) in [
        ("            - {name: ETCD_NAME, value: a-0}\n", true),
        ("", false),
    ] {
        let text = format!(
            "apiVersion: apps/v1\nkind: StatefulSet\nmetadata: {{name: a}}\nspec:\n  serviceName: a\n{}---
apiVersion: batch/v1\nkind: Job\nmetadata: {{name: hook}}\nspec:\n{job}",
            pod(name)
        );
        let case = Case::of(&format!("job-{is_named}"), &[("etcd.yaml", text)]);
        assert_eq!(case.findings().contains(&"Q1404"), !is_named);
    }
}

fn with_inventory(name: &str, inventory: &str) -> Case {
    case_of(
        name,
        &format!(
            "=== hosts\n{inventory}\n=== site.yml
- hosts: proxy\n  tasks:\n    - template: {{src: haproxy.cfg.j2, dest: /etc/haproxy/haproxy.cfg}}
- hosts: vrrp\n  tasks:\n    - template: {{src: keepalived.conf.j2, dest: /etc/keepalived/keepalived.conf}}
=== templates/haproxy.cfg.j2\nlisten shop\n  bind :80\n  server web1 web1:80 check\n  server web2 web2:80 check
=== templates/keepalived.conf.j2\n{}",
            router("priority {{ rank }}")
        ),
    )
}

#[test]
fn inventory_names_with_one_address_are_one_machine() {
    let inventory = "[proxy]\nproxy1 ansible_host=10.1.0.1\nproxy2 ansible_host=10.1.0.2
[vrrp]\nvrrp1 ansible_host=10.1.0.1 rank=110\nvrrp2 ansible_host=10.1.0.2 rank=100\n[edge:children]\nproxy\nvrrp";
    let case = with_inventory("aliases", inventory);
    assert_eq!(case.machines(), ["proxy1", "proxy2", "web1", "web2"]);
    assert_eq!(case.running("keepalived"), ["proxy1", "proxy2"]);
    assert_eq!(case.guesses(), [""; 0]);

    let behind_gateway = inventory.replace("rank", "ansible_port=2222 rank");
    assert_eq!(
        with_inventory("aliases-ports", &behind_gateway)
            .machines()
            .len(),
        6
    );

    let example = with_inventory("aliases-example", &inventory.replace("0.2", "0.1"));
    assert_eq!(example.machines().len(), 6);
    assert!(example.guesses().contains(&"inventory-shared-address"));
}

#[test]
fn an_invalid_playbook_is_named_with_its_role_and_line() {
    let files = "=== haproxy.cfg\nlisten a\n  bind :80\n  server a 192.0.2.1:80
=== roles/db/tasks/main.yml\n- name: a\n  template: {src: a, dest: b}\n- name: b\n  shell: a: b\n";
    assert!(
        case_of("invalid-playbook", files)
            .text()
            .contains("db/tasks/main.yml:4,")
    );
}

/// The expected values are those of `docker-compose config` 5.5.1.
#[test]
fn an_included_project_has_its_own_variables() {
    let store = "services:\n  e1:\n    image: etcd:v3.5.15\n    environment:\n      ETCD_NAME: e1
      ETCD_INITIAL_CLUSTER: e1=http://e1:2380\n      ETCD_ELECTION_TIMEOUT: ${T:-3000}\n";
    let named = "[{path: store/compose.yaml, env_file: [a.env, b.env]}]";
    let after_other = "[other/compose.yaml, store/compose.yaml]";
    for (name, include, files, expected) in [
        (
            "named",
            named,
            "=== a.env\nT=4000\n=== b.env\nT=5000\n=== store/.env\nT=6000\n",
            "5s",
        ),
        (
            "outer",
            named,
            "=== a.env\nT=4000\n=== b.env\nU=1\n=== .env\nT=7000\n",
            "7s",
        ),
        (
            "own",
            after_other,
            "=== other/.env\nT=4000\n=== store/.env\nT=6000\n",
            "6s",
        ),
        ("none", after_other, "=== other/.env\nT=4000\n", "3s"),
    ] {
        let case = case_of(
            &format!("include-{name}"),
            &format!(
                "=== compose.yaml\ninclude: {include}\n=== store/compose.yaml\n{store}{files}{}",
                if include == named {
                    ""
                } else {
                    "=== other/compose.yaml\nservices:\n  app: {image: app}\n"
                }
            ),
        );
        assert_eq!(
            case.scenario()["protocol"]["dcs"]["election_timeout"],
            expected,
            "{name}"
        );
    }
}

#[test]
fn a_list_that_is_cut_at_a_limit_is_a_guess() {
    type File = fn(usize) -> String;
    let addresses: File = |count| {
        let instance = |n| {
            format!(
                "vrrp_instance A{n} {{\n virtual_router_id {n}\n priority {}\n virtual_ipaddress {{ 192.0.2.{n} }}\n}}\n",
                100 + n
            )
        };
        format!(
            "=== keepalived.conf\n{}",
            String::from_iter((1..=count).map(instance))
        )
    };
    let mounts: File = |count| {
        let mount = |n| format!("files:/v{n} /srv/v{n} nfs defaults 0 0\n");
        format!(
            "=== a/etc/slurm.conf\nSlurmctldHost=a\nNodeName=a\n=== a/etc/fstab\n{}",
            String::from_iter((1..=count).map(mount))
        )
    };
    let variables: File = |count| {
        let lines = String::from_iter((1..count).map(|n| format!("      V{n}: 1\n")));
        format!(
            "=== compose.yaml\nservices:\n  db:\n    image: redis\n    environment:\n      A: 1\n{lines}"
        )
    };
    let bases: File = |count| {
        let lines =
            String::from_iter((0..count).map(|n| format!("  s{n}: {{extends: s{}}}\n", n + 1)));
        format!("=== compose.yaml\nservices:\n{lines}  s{count}: {{image: redis}}\n")
    };
    for (name, file, limit, key) in [
        ("bases", bases, 8, "input-limit"),
        ("addresses", addresses, 16, "services-left-out"),
        ("mounts", mounts, 16, "input-limit"),
        ("variables", variables, 2000, "input-limit"),
    ] {
        for count in [limit, limit + 1] {
            let case = case_of(&format!("limit-{name}-{count}"), &file(count));
            assert_eq!(
                case.guesses().contains(&key),
                count > limit,
                "{count} {name}"
            );
        }
    }
}

#[test]
fn a_setting_that_depends_on_a_branch_or_an_export_is_a_guess() {
    for (index, (script, is_guess)) in [
        ("if [ $SITE = wan ]; then T=8000; else T=2000; fi\nexec etcd --election-timeout $T", true),
        ("if [ -e /wan ]; then\n  etcd --election-timeout=8000\nelse\n  etcd --election-timeout=2000\nfi", true),
        ("export ETCD_ELECTION_TIMEOUT=8000\nexec etcd", true),
        ("T=8000\nif [ ! -d /data ]; then mkdir /data; fi\nexec etcd --election-timeout $T", false),
    ].into_iter().enumerate() {
        let files = format!(
            "=== start.sh\n#!/bin/sh\n{script}\n=== compose.yaml\nservices:\n  e1:\n    image: bitnami/etcd
    entrypoint: [sh, /start.sh]\n    volumes: ['./start.sh:/start.sh']
    environment: {{SITE: wan, ETCD_NAME: e1, ETCD_INITIAL_CLUSTER: 'e1=http://e1:2380'}}\n"
        );
        let case = case_of(&format!("entrypoint-{index}"), &files);
        assert_eq!(case.guesses().contains(&"compose-script-setting"), is_guess, "{script}");
    }
}

#[test]
fn the_resources_of_operators_keep_their_timeouts() {
    for (kind, spec, expected) in [
        (
            "k8s.mariadb.com/v1alpha1\nkind: MariaDB",
            "replicas: 3, galera: {enabled: true, providerOptions: {evs.suspect_timeout: PT12S}}",
            "evs.suspect_timeout = \"12s\"",
        ),
        (
            "etcd.database.coreos.com/v1beta2\nkind: EtcdCluster",
            "size: 3, pod: {etcdEnv: [{name: ETCD_ELECTION_TIMEOUT, value: '4000'}]}",
            "election_timeout = \"4s\"",
        ),
        (
            "redis.redis.opstreelabs.in/v1beta2\nkind: RedisReplication",
            "clusterSize: 3, sentinel: {size: 3, downAfterMilliseconds: '12000'}",
            "down_after_milliseconds = \"12s\"",
        ),
    ] {
        let text = format!("apiVersion: {kind}\nmetadata: {{name: db}}\nspec: {{{spec}}}\n");
        let case = Case::of(&format!("operator-{}", &kind[..3]), &[("db.yaml", text)]);
        assert!(case.text().contains(expected), "{}", case.text());
    }
}
