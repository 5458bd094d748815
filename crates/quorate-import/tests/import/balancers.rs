//! Load balancers and virtual IPs: their scripts, stated facts and limits.

use super::case::Case;
use super::fixtures::{case_of, router, services};
use super::rules::files_of;
use quorate_import::configuration::audit::{Rules, findings};
use quorate_import::configuration::site::ClusterConfig;

pub const PROXY: &str =
    "listen web\n bind :80\n server a 192.0.2.1:81 check\n server b 192.0.2.2:81 check\n";

#[test]
fn addresses_from_the_command_line_are_used_by_audit_rules() {
    let case = Case::of("rule-addresses", &[("haproxy.cfg", PROXY)]);
    assert!(!case.findings().contains(&"Q0212"));
    let case = case.with(&["--address=a=192.0.2.1", "--address=a=192.0.2.2"]);
    assert!(case.findings().contains(&"Q0212"));
}

#[test]
fn a_script_that_stops_keepalived_needs_no_weight() {
    let text = format!(
        "vrrp_script c {{\n script /opt/c.sh\n weight 2\n}}\n{}",
        router("track_script { c }")
    );
    for (action, weight) in [("exit 1", 2), ("systemctl stop keepalived", 0)] {
        let script = format!("#!/bin/sh\npidof nginx || {action}\n");
        let case = Case::of(
            &format!("script-weight-{weight}"),
            &[("keepalived.conf", &text), ("c.sh", &script)],
        );
        assert_eq!(
            case.scenario()["protocol"]["keepalived"]["track_script"]["weight"],
            weight
        );
        assert_eq!(case.findings().contains(&"Q0104"), weight == 2);
    }
}

#[test]
fn a_firewall_mark_or_a_variable_is_reached_by_the_virtual_ip() {
    let text =
        router("") + "virtual_server fwmark 1 {\n real_server 192.0.2.5 21 {\n weight 1\n }\n}\n";
    let files = [
        ("keepalived.conf", text),
        ("haproxy.cfg", PROXY.replace(":80", "${VIP}:80")),
    ];
    assert_eq!(
        services(&Case::of("any-address", &files)),
        [
            "vip > lvs > proc.application",
            "vip > haproxy > proc.application"
        ]
    );
}

#[test]
fn input_that_may_be_modelled_incompletely_is_reported_as_a_guess() {
    for (guess, path, text) in [
        (
            "script-limit",
            "up.sh",
            "#!/bin/sh\nfor i in {1..1001}; do echo $i; done\n",
        ),
        (
            "hosts-not-modelled",
            "inventory.ini",
            "[store]\nfiles1 ansible_host=192.0.2.7\n",
        ),
        (
            "keepalived-not-among-peers",
            "keepalived.conf",
            &router("unicast_peer {\n192.0.2.5\n192.0.2.6\n}"),
        ),
    ] {
        let case = Case::of(
            &format!("lacks-{guess}"),
            &[("haproxy.cfg", PROXY), (path, text)],
        );
        assert!(case.guesses().contains(&guess), "{guess}");
    }
}

/// A rule, and the replacement that corrects its example.
const CORRECTIONS: &[(&str, &str, &str)] = &[
    ("Q3501", "connect 5", "connect 5s"),
    ("Q3503", "listen app", "listen app\n option tcp-check"),
    ("Q3509", ":2.8", ":2.2"),
    ("Q3510", "bind :80", "bind :80\n"),
    ("Q3513", "web:8081", "web:80"),
    ("Q3515", " check", " check port 9200"),
    ("Q3516", " check", " check check-ssl"),
    (
        "Q3517",
        "option redis-check",
        "option tcp-check\n tcp-check send AUTH\\ example\n tcp-check expect string +PONG",
    ),
    (
        "Q3519",
        "=== haproxy.cfg",
        "=== init.sql\nCREATE USER probe;\n=== haproxy.cfg",
    ),
    ("Q3527", "0.5:80", "0.9:80"),
    ("Q3535", "8081", "8080"),
    ("Q3536", ":81", ":80"),
    ("Q3537", "20000", "2000"),
    ("Q3573", "/srv/db tmpfs", "/srv/db/mysql/tmp tmpfs"),
    ("Q3575", "0.22", "0.2"),
    ("Q3530", ":81", ":80"),
    (
        "Q0222",
        "vm.swappiness = 10",
        "net.ipv4.ip_nonlocal_bind = 1",
    ),
    ("Q0135", "| wc", "| grep -v check | wc"),
    ("Q3541", "-s ", "-sf "),
    ("Q3543", "interval 2", "interval 5"),
    ("Q3546", "advert_int 2", "advert_int 1"),
    (
        "Q3551",
        "    volumes",
        "    cap_add: [NET_ADMIN]\n    volumes",
    ),
    ("Q3556", "DR", "NAT"),
    ("Q3564", "[ $n > 0 ]", "[[ $n > 0 ]]"),
    ("Q3567", "=http", "=http --add-protocol=vrrp"),
    (
        "Q3588",
        "proxy_pass",
        "proxy_connect_timeout 2s;\nproxy_pass",
    ),
    (
        "Q3595",
        "      hosts",
        "      outlier_detection: {interval: 5s}\n      hosts",
    ),
];

#[test]
fn corrected_examples_are_not_reported() {
    let rules = Rules::built_in().expect("rules");
    for (code, wrong, right) in CORRECTIONS {
        let rule = rules.get(code).expect("a rule");
        let mut text = rule.example.replace(wrong, right);
        if !text.starts_with("=== ") {
            text = format!("=== {}.conf\n{text}", rule.format);
        }
        let case = case_of(&format!("corrected-{code}"), &text);
        assert!(!case.findings().contains(code), "{code}");
    }
}

#[test]
fn check_scripts_are_found_in_templates_and_here_documents() {
    let text = format!(
        "vrrp_script c {{\n script /opt/c.sh\n}}\n{}",
        router("track_script { c }")
    );
    for (name, script, is_known) in [
        (
            "c.sh.j2",
            "#!/bin/sh\nPORT={{ port }}\npidof nginx\nexit 0\n",
            true,
        ),
        (
            "setup.sh",
            "cat >/opt/c.sh <<EOF\n#!/bin/sh\npg_isready\nexit 0\nEOF\n",
            true,
        ),
        ("other.sh", "#!/bin/sh\npidof nginx\nexit 0\n", false),
    ] {
        let case = Case::of(
            &format!("check-in-{name}"),
            &[("keepalived.conf", text.as_str()), (name, script)],
        );
        assert_eq!(case.findings().contains(&"Q0138"), is_known, "{name}");
        assert_eq!(
            case.guesses().contains(&"keepalived-check-unknown"),
            !is_known,
            "{name}"
        );
    }
}

#[test]
fn a_file_that_echo_writes_may_have_escaped_quotes() {
    let script = format!(
        "echo \"{}\" >/etc/keepalived/keepalived.conf\n",
        router("notify \\\"/opt/n.sh a\\\"\nadvert_int 9")
    );
    assert!(
        Case::of("escaped-quotes", &[("setup.sh", script)])
            .findings()
            .contains(&"Q0105")
    );
}

#[test]
fn one_virtual_ip_with_two_router_ids_is_one_address() {
    for (last, is_shared) in [("2.9", true), ("2.8", false)] {
        let odd = router("priority 80").replace("id 7", "id 1");
        let case = Case::of(
            &format!("router-ids-{is_shared}"),
            &[
                ("lb1/keepalived.conf", router("priority 100")),
                ("lb2/keepalived.conf", router("priority 90")),
                ("lb3/keepalived.conf", odd.replace("2.9", last)),
            ],
        );
        assert_eq!(case.text().contains("protocol.keepalived2"), !is_shared);
        assert_eq!(case.guesses().contains(&"keepalived-ids-differ"), is_shared);
    }
}

#[test]
fn vagrant_runs_a_playbook_on_its_own_machine_unless_the_limit_is_lifted() {
    for (limit, count) in [("", 2), ("a.limit = 'all'", 3)] {
        let vagrantfile = format!(
            "Vagrant.configure('2') do |c|\nc.vm.define 'web'\n(1..2).each do |i|\n\
             c.vm.define \"lb#{{i}}\" do |m|\nm.vm.provision 'ansible' do |a|\n\
             a.playbook = 'lb.yml'\na.extra_vars = {{ rank: 70 + i }}\n{limit}\nend\nend\nend\nend\n"
        );
        let play = "- hosts: all\n  tasks:\n  - template: src=keepalived.conf.j2 dest=/etc/keepalived/keepalived.conf\n";
        let case = Case::of(
            &format!("vagrant-limit-{count}"),
            &[
                ("Vagrantfile", vagrantfile),
                ("lb.yml", play.to_owned()),
                ("keepalived.conf.j2", router("priority {{ rank }}")),
            ],
        );
        assert_eq!(case.running("keepalived").len(), count);
        assert_eq!(case.text().contains("lb2 = 72"), count == 2);
    }
}

#[test]
fn each_host_of_a_virtual_ip_needs_its_own_settings() {
    let proxy = PROXY.replace(":80", "192.0.2.9:80");
    let files = [
        (
            "lb1/etc/sysctl.conf",
            "net.ipv4.ip_nonlocal_bind = 1\n".to_owned(),
        ),
        ("lb1/etc/keepalived/keepalived.conf", router("priority 100")),
        ("lb2/etc/keepalived/keepalived.conf", router("priority 90")),
        ("lb1/etc/haproxy/haproxy.cfg", proxy.clone()),
        ("lb2/etc/haproxy/haproxy.cfg", proxy),
    ];
    for count in [4, 5] {
        let case = Case::of(&format!("peer-files-{count}"), &files[..count]);
        assert_eq!(case.guesses().contains(&"haproxy-not-on-peer"), count == 4);
        assert_eq!(case.findings().contains(&"Q0222"), count == 5);
    }
}

#[test]
fn advice_for_nopreempt_mentions_a_weighted_check() {
    for (state, weight) in [("MASTER", -20), ("BACKUP", -20), ("BACKUP", 0)] {
        let instance = router(&format!(
            "state {state}\npriority 100\ntrack_script {{ c }}"
        ));
        let text = format!("vrrp_script c {{\n script /opt/c\n weight {weight}\n}}\n{instance}");
        let case = Case::of(
            &format!("advice-{state}{weight}"),
            &[("keepalived.conf", text)],
        );
        let findings = case.json["findings"].to_string();
        assert_eq!(findings.contains("first remove the weight"), weight != 0);
    }
}

#[test]
fn peers_that_route_differently_are_a_guess() {
    for (name, peer) in [
        ("same", PROXY.to_owned()),
        ("port", PROXY.replace(":81", ":82")),
        ("check", format!("{PROXY} option httpchk /up\n")),
    ] {
        let files = [
            ("x/etc/haproxy/haproxy.cfg", PROXY),
            ("y/etc/haproxy/haproxy.cfg", &peer),
        ];
        let case = Case::of(&format!("peer-routing-{name}"), &files);
        assert_eq!(
            case.guesses().contains(&"haproxy-pools-differ"),
            name != "same"
        );
    }
}

#[test]
fn an_api_endpoint_that_bypasses_the_balancer_is_a_guess() {
    for last in [1, 9] {
        let cluster = format!(
            "apiVersion: kubeadm.k8s.io/v1beta3\nkind: ClusterConfiguration\ncontrolPlaneEndpoint: 192.0.2.{last}:6443\n"
        );
        let files = [
            ("kubeadm.yaml", cluster),
            ("haproxy.cfg", PROXY.replace(":81", ":6443")),
        ];
        let case = Case::of(&format!("api-endpoint-{last}"), &files);
        assert_eq!(
            case.guesses().contains(&"kubernetes-endpoint-is-node"),
            last == 1
        );
    }
}

#[test]
fn an_unrelated_process_behind_a_virtual_ip_is_a_guess() {
    let files = [
        ("a/etc/keepalived/keepalived.conf", router("")),
        (
            "a/etc/slurm/slurm.conf",
            "ClusterName=c\nSlurmctldHost=a\n".to_owned(),
        ),
    ];
    assert!(
        Case::of("unrelated-process", &files)
            .guesses()
            .contains(&"process-behind-virtual-ip")
    );
}

#[test]
fn a_maxscale_server_may_have_an_alias_for_a_second_monitor() {
    let servers = ["a", "b", "b2"]
        .map(|name| format!("[{name}]\ntype=server\naddress={}\nport=3306\n", &name[..1]))
        .concat();
    for (rest, is_wrong) in [
        (",b2", true),
        ("\n[n]\ntype=monitor\nmodule=mariadbmon\nservers=b2", false),
    ] {
        let text = format!(
            "{servers}[s]\ntype=service\nrouter=readwritesplit\nservers=a,b\n[m]\ntype=monitor\nmodule=galeramon\nservers=a,b{rest}\n"
        );
        let case = Case::of(
            &format!("server-alias-{is_wrong}"),
            &[("maxscale.cnf", text)],
        );
        for code in ["Q1912", "Q1914"] {
            assert_eq!(case.findings().contains(&code), is_wrong, "{code}");
        }
    }
}

#[test]
fn envoy_endpoints_priorities_and_health_checks_are_imported() {
    let case = Case::stored("envoy");
    let pool = &case.scenario()["protocol"]["envoy_shop"];
    assert_eq!(pool["servers"], "{app1, app2}");
    assert_eq!(pool["backup"], "{app2}");
    assert_eq!(pool["check"]["inter"], "7s");
    assert_eq!(case.guesses(), ["proxy-machine"]);
    assert!(case.with(&["--members=envoy=2"]).guesses().is_empty());
}

#[test]
fn two_balancer_tiers_form_one_service_and_sample_pools_are_ignored() {
    let pool = |address: &str, server: &str| {
        format!("virtual_server {address} {{\n real_server {server} 80 {{\n weight 1\n }}\n}}\n")
    };
    let director =
        router("") + &pool("192.0.2.9 80", "proxy") + &pool("10.10.10.2 1358", "192.168.200.2");
    let proxy = format!("{PROXY}backend static\n server static 127.0.0.1:4331 check\n");
    let case = Case::of(
        "two-tiers",
        &[
            ("lvs/etc/keepalived.conf", director),
            ("proxy/etc/haproxy.cfg", proxy),
        ],
    );
    assert_eq!(case.running("application"), ["a", "b"]);
    let all = services(&case);
    assert!(
        all.len() == 1 && all[0].contains("lvs1 > haproxy.serving and any(haproxy.pool"),
        "{all:?}"
    );
}

#[test]
fn a_virtual_ip_on_the_host_leads_to_published_ports() {
    for (mode, count) in [("host", 1), ("bridge", 2)] {
        let compose = format!(
            "services:\n  vrrp:\n    image: keepalived\n    network_mode: {mode}\n    volumes: ['./keepalived.conf:/etc/keepalived.conf']\n  front:\n    image: haproxy\n    ports: ['80:80']\n    volumes: ['./haproxy.cfg:/etc/haproxy.cfg']\n"
        );
        let files = [
            ("compose.yml", compose),
            ("keepalived.conf", router("")),
            ("haproxy.cfg", PROXY.to_owned()),
        ];
        assert_eq!(
            services(&Case::of(&format!("vip-on-{mode}"), &files)).len(),
            count
        );
    }
}

#[test]
fn scripts_show_what_a_virtual_ip_serves() {
    let text = format!(
        "vrrp_script c {{\n script /opt/c.sh\n}}\n{}",
        router("track_script { c }")
    );
    for (name, script, process, guess) in [
        (
            "setup.sh",
            "yum install -y keepalived httpd",
            "apache2",
            "keepalived-serves-installed",
        ),
        (
            "c.sh",
            "CLIENT=\"psql -At\"",
            "postgres",
            "server-behind-virtual-ip",
        ),
    ] {
        let case = Case::of(guess, &[("keepalived.conf", &*text), (name, script)]);
        assert!(services(&case)[0].contains(&format!("vip > proc.{process}")));
        assert!(case.guesses().contains(&guess));
    }
}

#[test]
fn backends_with_other_addresses_are_not_matched_to_cluster_members() {
    let mut files = Vec::from_iter((1..4).map(|n| {
        (format!("db{n}/etc/my.cnf"), format!("[mysqld]\nwsrep_on=ON\nwsrep_node_address=10.0.0.{n}\nwsrep_cluster_address=gcomm://10.0.0.1,10.0.0.2,10.0.0.3\n"))
    }));
    files.push((
        "lb/etc/haproxy.cfg".to_owned(),
        PROXY.replace(":81", ":3306"),
    ));
    let case = Case::of("other-addresses", &files);
    assert!(case.guesses().contains(&"backend-not-member"));
    assert_eq!(case.machines().len(), 6);
}

#[test]
fn a_firewall_is_reported_only_if_it_certainly_drops_vrrp() {
    let iptables = |rule: &str| {
        (
            "iptables/rules.v4",
            format!("*filter\n:INPUT DROP [0:0]\n-A INPUT -i lo -j ACCEPT\n{rule}\nCOMMIT\n"),
        )
    };
    let nft = |rule: &str| {
        (
            "nftables.conf",
            format!(
                "table inet f {{\nchain i {{\ntype filter hook input priority 0; policy drop;\nct state established accept\n{rule}\n}}\n}}\n"
            ),
        )
    };
    let zone = |rule: &str| ("firewalld/zones/public.xml", format!("<zone>{rule}</zone>"));
    let cases = [
        (iptables("-A INPUT -p 113 -j ACCEPT"), true),
        (
            iptables("-A INPUT -j REJECT\n-A INPUT -p vrrp -j ACCEPT"),
            true,
        ),
        (iptables("-A INPUT -s 192.0.3.0/24 -p 112 -j ACCEPT"), true),
        (iptables("-A INPUT -s 192.0.2.2 -p 112 -j ACCEPT"), false),
        (
            iptables("-A INPUT -i eth0 -j DROP\n-A INPUT -i eth1 -j ACCEPT"),
            false,
        ),
        (
            iptables("-A INPUT -j HA\n-A INPUT -j DROP\n-A HA -p vrrp -j ACCEPT"),
            false,
        ),
        (
            nft("tcp dport { 22, 100-200 } accept comment \"vrrp\""),
            true,
        ),
        (nft("ip protocol { icmp, vrrp } accept"), false),
        (nft("ip protocol { icmp, gre, vrrp } accept"), false),
        (
            iptables("[0:0] -A INPUT -j DROP\n[0:0] -A INPUT -j ACCEPT"),
            true,
        ),
        (nft("include \"more.nft\""), false),
        (zone("<service name='ssh'/>"), true),
        (zone("<service name='own'/>"), false),
        (
            zone("<rule><protocol value='vrrp'/><accept/></rule>"),
            false,
        ),
    ];
    let rules = Rules::built_in().expect("rules");
    for ((path, text), is_blocked) in cases {
        let hosts = "192.0.2.1 a\n192.0.2.2 b\n";
        let all = format!(
            "=== a/etc/hosts\n{hosts}=== b/etc/hosts\n{hosts}=== a/etc/keepalived.conf\n{}=== a/etc/{path}\n{text}",
            router("")
        );
        let found = findings(&ClusterConfig::new(files_of("", &all)), &rules).expect("findings");
        assert_eq!(
            found.iter().any(|finding| finding.code == "Q3526"),
            is_blocked,
            "{text}"
        );
    }
}

#[test]
fn a_proxy_without_servers_is_linked_to_the_cluster_on_its_port() {
    let files = "=== galera.cnf\n[mysqld]\nwsrep_on=ON\nwsrep_cluster_address=gcomm://a,b,c\n\
        === haproxy.cfg\nlisten db\n bind :3306\n mode tcp\n balance source\n";
    let case = case_of("added-servers", files);
    assert_eq!(
        case.scenario()["protocol"]["haproxy"]["servers"],
        "{a, b, c}"
    );
    assert!(case.guesses().contains(&"haproxy-servers-added"));
}

#[test]
fn an_upstream_that_haproxy_also_has_adds_no_machine() {
    let upstream =
        "upstream old { server 192.0.2.1:81; server 192.0.2.2:81; }\nserver { proxy_pass old; }\n";
    let case = Case::of(
        "replaced-upstream",
        &[("haproxy.cfg", PROXY), ("old.conf", upstream)],
    );
    assert_eq!(case.machines().len(), 3);
    assert!(case.guesses().contains(&"unread-upstream"));
}

#[test]
fn a_container_of_keepalived_may_run_haproxy_too() {
    for (name, mounts) in [
        ("case", "'./conf/web.cfg:/web.cfg'"),
        ("script", "'./Conf:/conf', './start.sh:/start.sh'"),
    ] {
        let files = format!(
            "=== compose.yml\nservices:\n  keepalived:\n    image: own\n    command: sh -c '/start.sh; keepalived -n'\n    volumes: [{mounts}]\n=== start.sh\nhaproxy -f /conf/web.cfg\n=== Conf/web.cfg\n{PROXY}"
        );
        let case = case_of(&format!("two-daemons-{name}"), &files);
        assert_eq!(case.running("haproxy"), ["keepalived"]);
        assert!(case.guesses().contains(&"unread-system"));
    }
}

#[test]
fn each_virtual_ip_gives_a_service_that_depends_on_the_balancer() {
    let second = router("")
        .replace("id 7", "id 8")
        .replace("2.9", "2.8")
        .replace(" A ", " B ");
    let files = [
        ("keepalived.conf", router("") + &second),
        ("haproxy.cfg", PROXY.to_owned()),
    ];
    let all = services(&Case::of("two-addresses", &files));
    assert!(
        all.len() == 2 && all.iter().all(|up| up.contains(" > haproxy > ")),
        "{all:?}"
    );
}

#[test]
fn an_argument_count_check_in_a_script_excludes_no_host() {
    let guests = ["lb1", "lb2"].map(|name| format!("config.vm.define '{name}' do |m|\nm.vm.provision 'shell', path: 'a.sh', args: '1'\nend\n")).concat();
    let files = format!(
        "=== Vagrantfile\nVagrant.configure('2') do |config|\n{guests}end\n=== a.sh\nif [ \"$#\" -ne 1 ]; then\nexit 1\nfi\ncat >/etc/haproxy/haproxy.cfg <<E\n{PROXY}E\n"
    );
    assert_eq!(
        case_of("argument-count", &files).running("haproxy"),
        ["lb1", "lb2"]
    );
}

#[test]
fn nginx_is_guessed_to_run_on_the_keepalived_peer_too() {
    let files = [
        ("lb1/keepalived.conf", router("priority 101")),
        ("lb2/keepalived.conf", router("priority 100")),
        (
            "lb1/nginx.conf",
            "upstream app { server a; server b; }\n".to_owned(),
        ),
    ];
    let case = Case::of("nginx-on-peer", &files);
    assert_eq!(case.running("nginx"), ["lb1", "lb2"]);
    assert_eq!(case.guesses(), ["proxy-on-peer"]);
}
