//! What counts as a daemon's file, and the warnings about what is not read.

use super::case::Case;

pub fn router(priority: &str) -> String {
    format!(
        "vrrp_instance front {{\n  interface eth0\n  virtual_router_id 17\n  priority {priority}\n  virtual_ipaddress {{\n    192.0.2.100\n  }}\n}}\n"
    )
}

/// Two routers, and other files.
fn beside_routers(name: &str, others: &[(&str, &str)]) -> Case {
    let (north, south) = (router("120"), router("110"));
    let routers = [
        ("north/etc/keepalived/keepalived.conf", north.as_str()),
        ("south/etc/keepalived/keepalived.conf", south.as_str()),
    ];
    Case::of(name, &[&routers, others].concat())
}

/// `FILE:LINE=VALUE` of each setting whose key has this end.
pub fn settings(case: &Case, key: &str) -> Vec<String> {
    let all = case.json["values"].as_array().expect("a list").iter();
    all.filter(|entry| entry["key"].as_str().expect("a key").ends_with(key))
        .map(|entry| {
            let file = entry["file"]
                .as_str()
                .and_then(|path| path.rsplit('/').next());
            format!(
                "{}:{}={}",
                file.expect("a file"),
                entry["line"],
                entry["value"]
            )
        })
        .collect()
}

#[test]
fn files_that_quote_settings_add_no_machine() {
    let text = router("90");
    let case = beside_routers(
        "quoting",
        &[
            (
                "install.sh",
                &format!("echo \"\n{text}\" > /etc/keepalived/keepalived.conf\n"),
            ),
            ("notes.adoc", &text),
            ("main.go", &text),
            ("run.log", &text),
            (
                "settings.yml",
                "text: |\n  vrrp_instance a {\n  priority 1\n  }\n",
            ),
            (".git/keepalived.conf", &text),
            ("plan.png", "\0\0"),
        ],
    );
    assert_eq!(case.machines(), ["north", "south"]);
    assert_eq!(settings(&case, "priority").len(), 2);
    assert!(!case.json.to_string().contains("plan.png"));
}

#[test]
fn backups_are_listed_and_not_read() {
    let text = router("90");
    let paths = ["bak", "first-start", "dpkg-old"]
        .map(|suffix| format!("north/etc/keepalived/keepalived.conf.{suffix}"));
    let case = beside_routers(
        "backups",
        &paths.each_ref().map(|path| (path.as_str(), text.as_str())),
    );
    assert_eq!(settings(&case, "priority").len(), 2);
    assert!(
        paths
            .iter()
            .all(|path| case.json["diagnostics"].to_string().contains(path))
    );
}

#[test]
fn settings_written_by_a_script_point_at_the_script_lines() {
    let case = Case::stored("setup-script");
    assert_eq!(settings(&case, "priority"), ["install.sh:7=120"]);
    assert_eq!(
        settings(&case, "inter"),
        ["install.sh:15=3", "install.sh:15=3"]
    );
    assert!(case.guesses().contains(&"script-hosts"));
}

#[test]
fn an_unread_file_is_a_guess_until_it_is_excluded() {
    for (path, text, guess) in [
        (
            "cassandra.yaml",
            "cluster_name: a\nseed_provider:\n  - class_name: b\n",
            "unread-no-reader",
        ),
        (
            "values.yaml",
            "sentinel:\n  enabled: true\n",
            "unread-chart",
        ),
        (
            "db.cnf.erb",
            "[galera]\nwsrep_cluster_address=gcomm://<%= @all %>\n",
            "unread-template",
        ),
        (
            "patroni.yml",
            "scope: a\nname: b\nrestapi:\n\tlisten: [\npostgresql:\n",
            "file-broken",
        ),
    ] {
        let case = beside_routers(guess, &[(path, text)]);
        assert!(
            case.guesses().contains(&guess),
            "{path}: {:?}",
            case.guesses()
        );
        assert!(!case.with(&["--exclude", path]).guesses().contains(&guess));
    }
}

#[test]
fn a_file_in_a_folder_of_old_files_is_no_member() {
    let files = [("a.yml", "ash"), ("b.yml", "elm"), ("old/patroni.yml", "oak")].map(|(path, name)| {
        (path, format!("scope: main\nname: {name}\nrestapi: {{connect_address: '{name}:8008'}}\netcd3: {{host: 'ash:2379'}}\npostgresql: {{connect_address: '{name}:5432'}}\n"))
    });
    let case = Case::of("retired-member", &files);
    assert_eq!(case.running("patroni"), ["ash", "elm"]);
    assert!(case.guesses().contains(&"alternatives-left-out"));
}
