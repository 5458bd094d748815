//! Which machines run the balancers of plain files and notes, and which address leads to them.

use super::balancers::PROXY;
use super::case::Case;
use super::fixtures::{router, services};

const NGINX: &str = "upstream app {\n server x:90;\n server y:90;\n}\nserver {\n listen 81;\n location / {\n proxy_pass http://app;\n }\n}\n";
const CLUSTER: &str = "pcs cluster setup c n1 n2\npcs property set stonith-enabled=false\npcs resource create ip IPaddr2 ip=192.0.2.9\n";

/// The definition of the only service.
pub fn only_service(case: &Case) -> String {
    let all = services(case);
    assert_eq!(all.len(), 1, "{all:?}");
    all.concat()
}

/// The files beside those of two routers.
fn with_routers(name: &str, files: &[(&str, &str)]) -> Case {
    let (first, second) = (router("state MASTER"), router("state BACKUP"));
    let routers = [
        ("keepalived-master.conf", &*first),
        ("keepalived-backup.conf", &second),
    ];
    Case::of(&format!("tiers-{name}"), &[&routers, files].concat())
}

#[test]
fn variants_of_a_file_are_no_machines() {
    let case = with_routers(
        "variants",
        &[
            ("haproxy.cfg", PROXY),
            ("haproxy-ssl.cfg", &PROXY.replace(":80", ":443")),
            ("keepalived-example.conf", &router("priority 150")),
        ],
    );
    assert_eq!(case.running("haproxy"), ["backup", "master"]);
    assert_eq!(case.scenario()["protocol"]["keepalived"]["on"][0], "master");
    assert!(case.guesses().contains(&"versions-left-out"));
}

#[test]
fn folders_are_separate_tiers_unless_they_share_a_virtual_ip() {
    for (folders, address, count) in [
        (["inner", "outer"], "2.8", 4),
        (["task1", "task2"], "2.9", 2),
    ] {
        let mut files = Vec::new();
        for (folder, address) in folders.into_iter().zip(["2.9", address]) {
            files.push((
                format!("{folder}/haproxy.cfg"),
                PROXY.replace("web", folder),
            ));
            for state in ["master", "backup"] {
                let text = router(&format!("state {state}")).replace("2.9", address);
                files.push((format!("{folder}/keepalived-{state}.conf"), text));
            }
        }
        let case = Case::of(&format!("tiers-folders-{count}"), &files);
        assert_eq!(case.running("haproxy").len(), count);
        assert_eq!(case.running("haproxy"), case.running("keepalived"));
    }
}

#[test]
fn a_peer_with_one_of_two_files_runs_both_daemons() {
    for (name, text) in [("haproxy.cfg", PROXY), ("keepalived.conf", &router(""))] {
        let files = [
            ("lb1/haproxy.cfg", PROXY),
            ("lb1/keepalived.conf", &router("priority 150")),
            (&format!("lb2/{name}"), text),
        ];
        let case = Case::of(&format!("tiers-peer-{name}"), &files);
        assert_eq!(case.running("haproxy"), ["lb1", "lb2"]);
        assert_eq!(case.running("keepalived"), ["lb1", "lb2"]);
    }
}

#[test]
fn a_loopback_backend_runs_on_both_load_balancers() {
    let proxy = "listen web\n bind www.example.org:80\n server a 127.0.0.1:81 check\n";
    let case = with_routers("local", &[("haproxy.cfg", proxy)]);
    assert_eq!(case.running("application"), ["backup", "master"]);
    assert!(only_service(&case).starts_with("vip > haproxy > "));
}

#[test]
fn nginx_runs_on_the_enabled_servers_of_the_outer_balancer() {
    let proxy = format!("{PROXY} server c 192.0.2.3:81 disabled\n");
    let case = with_routers("inner", &[("haproxy.cfg", &proxy), ("nginx.conf", NGINX)]);
    assert_eq!(case.running("nginx"), ["a", "b"]);
    assert!(only_service(&case).contains("haproxy > nginx_app.serving"));
}

#[test]
fn a_virtual_ip_in_front_of_no_service_is_a_guess() {
    let case = with_routers(
        "apart",
        &[("a.sh", "gluster volume create v replica 2 a:/b b:/b\n")],
    );
    assert!(case.guesses().contains(&"virtual-ip-apart"));
}

#[test]
fn a_pacemaker_virtual_ip_fronts_the_load_balancer() {
    for (daemon, file, more) in [
        ("haproxy", ("haproxy.cfg", PROXY), ""),
        (
            "nginx",
            ("nginx.conf", NGINX),
            "pcs resource create lb nginx clone\n",
        ),
    ] {
        let case = Case::of(
            &format!("tiers-pcs-{daemon}"),
            &[file, ("a.sh", &format!("{CLUSTER}{more}"))],
        );
        assert_eq!(case.running(daemon), ["n1", "n2"]);
        assert!(only_service(&case).starts_with(&format!("pacemaker.ip > {daemon}")));
    }
}

#[test]
fn a_managed_database_is_one_service_and_a_move_is_a_guess() {
    for (last, is_guess) in [("cleanup", true), ("clear", false)] {
        let script = format!(
            "{CLUSTER}pcs resource group add g ip\npcs resource create --group g db pgsql\npcs resource move g n2\npcs resource {last} g\n"
        );
        let files = [
            ("a.sh", &*script),
            (
                "postgresql.conf",
                "wal_level = replica\nmax_wal_senders = 5\n",
            ),
        ];
        let case = Case::of(&format!("tiers-move-{last}"), &files);
        assert!(only_service(&case).contains("pacemaker.db & pacemaker.ip"));
        assert_eq!(case.guesses().contains(&"change-not-applied"), is_guess);
    }
}

#[test]
fn a_listed_command_with_an_unknown_argument_is_read() {
    let items = String::from_iter(CLUSTER.lines().flat_map(|line| ["    - ", line, "\n"]))
        .replace("192.0.2.9", "{{ absent }}");
    let play = format!("- hosts: all\n  tasks:\n  - command: '{{{{ item }}}}'\n    loop:\n{items}");
    let case = Case::of(
        "tiers-loop",
        &[("site.yml", &*play), ("inventory", "[nodes]\nn1\nn2\n")],
    );
    assert!(only_service(&case).contains("pacemaker.ip"));
}

#[test]
fn commands_and_config_files_are_read_from_markdown_code_blocks() {
    let notes = String::from_iter(
        CLUSTER
            .lines()
            .flat_map(|line| ["```\n[root@n1 ~]# ", line, "\n```\nThen:\n"]),
    );
    assert!(
        only_service(&Case::of("tiers-prompts", &[("guide.md", notes)])).contains("pacemaker.ip")
    );
    let notes = format!("```\nsudo tee /etc/haproxy/haproxy.cfg <<EOF\n{PROXY}EOF\n```\n");
    let case = with_routers("quoted", &[("README.md", &notes)]);
    assert_eq!(case.running("application"), ["a", "b"]);
    assert!(!case.guesses().contains(&"versions-left-out"));
}
