//! Two load balancers on a virtual IP: what the scenario cannot express is a guess.

use super::balancers::PROXY;
use super::case::Case;
use super::fixtures::router;

const UPSTREAM: &str = "upstream app {\n server a:81;\n server b:81;\n}\n";

fn site(target: &str) -> String {
    format!(
        "server {{\n listen 80;\n proxy_connect_timeout 2s;\n location / {{\n proxy_pass http://{target};\n }}\n}}\n"
    )
}

/// Both hosts get the files, the second without the text `omitted`.
fn pair(name: &str, files: &[(&str, &str)], omitted: &str) -> Case {
    let plain = router("");
    let mut all = std::collections::BTreeMap::new();
    for (path, text) in [("keepalived.conf", plain.as_str())].iter().chain(files) {
        all.insert(format!("lb1/etc/{path}"), (*text).to_owned());
        all.insert(format!("lb2/etc/{path}"), text.replace(omitted, ""));
    }
    Case::of(&format!("pair-{name}"), &Vec::from_iter(all))
}

#[test]
fn nginx_depends_on_the_servers_that_requests_reach() {
    for (name, text) in [
        ("direct", site("a:81/hunter2")),
        ("bypassed", site("a:81") + UPSTREAM),
        ("down", site("app") + &UPSTREAM.replace("b:81", "b:81 down")),
    ] {
        let case = pair(name, &[("nginx/nginx.conf", &text)], "");
        assert_eq!(case.running("application"), ["a"], "{name}");
        assert!(!case.json.to_string().contains("hunter2"));
    }
    let case = pair("unknown", &[("nginx/nginx.conf", &site("$target"))], "");
    assert!(case.guesses().contains(&"proxy-route-left-out"));
}

#[test]
fn nginx_timeouts_and_port_are_read_from_a_separate_site_file() {
    for port in [80, 22] {
        let zone = format!("<zone><port protocol='tcp' port='{port}'/></zone>");
        let files = [
            ("nginx/conf.d/app.conf", UPSTREAM),
            ("nginx/conf.d/site.conf", &site("app")),
            ("firewalld/zones/public.xml", &zone),
        ];
        let case = pair(&format!("port-{port}"), &files, "");
        let pool = &case.scenario()["protocol"]["nginx_app"];
        assert_eq!(pool["timeout"]["connect"], "2s");
        assert_eq!(pool["redispatch"], true);
        assert!(case.text().contains("The HAProxy model approximates nginx"));
        assert_eq!(case.findings().contains(&"Q3559"), port == 22);
    }
}

#[test]
fn track_scripts_with_the_same_weight_are_all_simulated() {
    let scripts = ["nginx", "haproxy"]
        .map(|name| format!("vrrp_script {name} {{\n script \"pidof {name}\"\n}}\n"));
    let text = scripts.concat() + &router("track_script {\n nginx\n\thaproxy\n}");
    let case = pair("scripts", &[("keepalived.conf", &text)], "\thaproxy");
    assert_eq!(
        case.scenario()["protocol"]["keepalived"]["track_script"]["ok"],
        "(proc.nginx.present) & (proc.haproxy.present)"
    );
    assert!(case.guesses().contains(&"keepalived-checks-differ"));
    let text = text.replace("\thaproxy", "haproxy weight -9");
    let case = pair("weights", &[("keepalived.conf", &text)], "");
    assert!(case.guesses().contains(&"keepalived-script-weight"));
}

#[test]
fn irregular_pools_are_guesses() {
    let old = "backend old\n server c c:81\n";
    let routed = format!("{old}frontend f\n bind :82\n default_backend web\n");
    for (guess, more, omitted) in [
        ("haproxy-partly-checked", " server c c:81\n", ""),
        ("haproxy-backend-unused", &routed, ""),
        ("proxy-pools-differ", old, old),
    ] {
        let case = pair(
            guess,
            &[("haproxy.cfg", &format!("{PROXY}{more}"))],
            omitted,
        );
        assert!(case.guesses().contains(&guess), "{guess}");
    }
}

#[test]
fn servers_without_weight_add_no_redundancy() {
    let text = format!("{PROXY} server c c:81 check weight 0\n");
    let case = pair("idle", &[("haproxy.cfg", &text)], "");
    assert_eq!(case.running("application"), ["a", "b"]);
    let text = router("")
        + "virtual_server 192.0.2.9 80 {\n real_server a 80 {\n weight 1\n }\n real_server b 80 {\n weight 0\n }\n}\n";
    let case = pair("idle-lvs", &[("keepalived.conf", &text)], "weight 0");
    assert_eq!(case.running("application"), ["a"]);
    assert!(case.guesses().contains(&"proxy-servers-differ"));
}

#[test]
fn an_application_server_runs_behind_the_virtual_ip() {
    let files = [
        ("keepalived.conf", &*router("")),
        ("start.sh", "python3 -m http.server 80\n"),
    ];
    let case = Case::of("pair-application", &files);
    assert_eq!(super::fixtures::services(&case), ["vip > proc.application"]);
    assert!(case.guesses().contains(&"keepalived-serves-installed"));
}
