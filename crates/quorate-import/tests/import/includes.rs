//! Includes are read where the daemon reads them.

use super::case::Case;
use super::recognition::{router, settings};

#[test]
fn each_instance_has_the_settings_of_a_common_file() {
    let case = Case::stored("includes");
    assert_eq!(settings(&case, "appendonly"), ["common.conf:2=\"yes\""; 2]);
    assert!(!case.findings().contains(&"Q0419"));
    let case = case.with(&["--exclude", "common.conf"]);
    assert!(!case.findings().contains(&"Q0419"));
    assert!(case.guesses().contains(&"include-missing"));
}

#[test]
fn a_folder_is_read_in_place_and_in_order() {
    let case = Case::of(
        "include-order",
        &[
            (
                "db/etc/my.cnf",
                "[mysqld]\nport=1\n!includedir /etc/more\nport=4\n",
            ),
            ("db/etc/more/b.cnf", "[mysqld]\nport=3\n"),
            ("db/etc/more/a.cnf", "[mysqld]\nport=2\n"),
            ("db/etc/more/c.conf", "[mysqld]\nport=5\n"),
        ],
    );
    assert_eq!(
        settings(&case, "mysqld.port"),
        ["my.cnf:2=1", "a.cnf:2=2", "b.cnf:2=3", "my.cnf:4=4"]
    );
}

#[test]
fn every_format_follows_its_directive() {
    for (name, text, part, key) in [
        (
            "postgresql.conf",
            "wal_level = replica\ninclude 'part'\n",
            "port = 7\n",
            "port",
        ),
        (
            "keepalived.conf",
            "vrrp_instance a {\n include pa*\n}\n",
            "priority 7\n",
            "a.priority",
        ),
        (
            "slurm.conf",
            "SlurmctldHost=a\nInclude /etc/part\n",
            "SlurmdTimeout=7\n",
            "SlurmdTimeout",
        ),
        (
            "r.res",
            "resource r {\n device /dev/drbd0;\n include \"part\";\n}\n",
            "net { ping-int 7; }\n",
            "r.net.ping-int",
        ),
        (
            "proxysql.cnf",
            "mysql_variables={\n@include \"part\"\n}\n",
            "poll_timeout=7\n",
            "poll_timeout",
        ),
        (
            "a.service",
            "[Service]\nEnvironmentFile=/etc/part\nExecStart=/bin/a $ARGS\n",
            "ARGS=--port 7\n",
            "ExecStart.port",
        ),
    ] {
        let case = Case::of(
            &format!("include-{name}"),
            &[
                (format!("a/etc/{name}").as_str(), text),
                ("a/etc/part", part),
            ],
        );
        assert_eq!(settings(&case, key), ["part:1=7"], "{name}");
    }
}

#[test]
fn cyclic_and_outside_includes_are_skipped_with_a_guess() {
    let outside = Case::of("include-outside", &[("other.conf", router("90"))]);
    for (name, target) in [
        ("cycle", "keepalived.conf".to_owned()),
        ("escape", format!("{}/other.conf", outside.path)),
    ] {
        let text = format!("{}include {target}\n", router("120"));
        let case = Case::of(&format!("include-{name}"), &[("keepalived.conf", text)]);
        assert_eq!(settings(&case, "priority"), ["keepalived.conf:4=120"]);
        assert!(case.guesses().contains(&"include-missing"));
    }
}

#[test]
fn includes_that_multiply_stop_at_the_limit() {
    let mut files = Vec::from_iter(
        (0..8).map(|n| (format!("p{n}"), format!("include p{}\n", n + 1).repeat(20))),
    );
    files.push(("p8".to_owned(), String::new()));
    files.push(("keepalived.conf".to_owned(), router("120") + "include p0\n"));
    assert!(
        Case::of("include-limit", &files)
            .guesses()
            .contains(&"include-limit")
    );
}
