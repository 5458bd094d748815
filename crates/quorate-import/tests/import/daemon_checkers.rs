//! Files that the daemons' own checkers refuse are reported by `quorate audit`, and those that they take
//! are read without a complaint: keepalived, HAProxy, Corosync, DRBD and Pacemaker.
//!
//! Each case is a sound file with one change. What the checker says decides, not this file.

use crate::support::tools;
use quorate_import::configuration::audit::{self, Rules, Severity};
use quorate_import::configuration::site::{ClusterConfig, File};
use quorate_import::configuration::source::Source;
use std::path::PathBuf;
use std::process::Command;

struct Daemon {
    checker: &'static str,
    /// Debian's package.
    package: &'static str,
    /// The name of the file, which some checkers look at.
    file: &'static str,
    arguments: &'static [&'static str],
    sound: &'static str,
    /// What stands in the file, and what is written in its place.
    changes: &'static [(&'static str, &'static str)],
    refuses: fn(i32, &str) -> bool,
}

const KEEPALIVED: Daemon = Daemon {
    checker: "keepalived",
    package: "keepalived",
    file: "keepalived.conf",
    arguments: &["-t", "-f"],
    sound: "vrrp_script web {
  script \"/bin/true\"
  interval 2
  fall 2
}
vrrp_instance OUTSIDE {
  interface lo
  state BACKUP
  nopreempt
  virtual_router_id 51
  priority 100
  advert_int 1
  track_script {
    web
  }
  virtual_ipaddress {
    10.0.0.9/24
  }
}
",
    changes: &[
        ("", ""),
        ("priority", "prioritty"),
        ("priority 100", "priority 300"),
        ("state BACKUP", "state SLAVE"),
        ("  virtual_router_id 51\n", ""),
        ("virtual_router_id 51", "virtual_router_id ID"),
        ("    web\n", "    wbe\n"),
        ("10.0.0.9/24\n  }\n}", "10.0.0.9/24\n  }\n"),
        ("10.0.0.9/24\n  }\n}", "10.0.0.9/24\n  }\n}\n}"),
        ("advert_int 1", "! a comment\n  advert_int 2"),
        ("nopreempt", "preempt_delay 30"),
    ],
    // Which interfaces there are, and who may run scripts, are questions for a machine.
    refuses: |_, told| {
        let of_machine = ["interface", "SECURITY"];
        let mut lines = told.lines().filter(|line| !line.trim().is_empty());
        lines.any(|line| !of_machine.iter().any(|word| line.contains(word)))
    },
};

const HAPROXY: Daemon = Daemon {
    checker: "haproxy",
    package: "haproxy",
    file: "haproxy.cfg",
    arguments: &["-c", "-q", "-f"],
    sound: "defaults
  mode http
  timeout connect 5s
  timeout client 30s
  timeout server 30s
frontend pages
  bind :8080
  default_backend web
backend web
  balance roundrobin
  option redispatch
  option httpchk GET /
  server a 10.0.0.1:80 check inter 2s fall 3
  server b 10.0.0.2:80 check inter 2000 backup
",
    changes: &[
        ("", ""),
        ("option redispatch", "option redspatch"),
        ("default_backend web", "default_backend pages2"),
        ("inter 2s", "inter 2q"),
        ("timeout connect", "timeout conect"),
        ("check inter 2s", "chek inter 2s"),
        ("  bind", "  bnd"),
        ("backend web\n  balance", "bakend web\n  balance"),
        ("server b", "server a"),
        ("mode http", "mode htp"),
        ("  bind :8080\n", ""),
        (
            "inter 2s",
            "inter 2s rise 2 on-marked-down shutdown-sessions",
        ),
        ("option redispatch", "no option redispatch"),
        ("balance", "# balance"),
        ("inter 2s", "inter 1m"),
    ],
    refuses: |code, _| code != 0,
};

const COROSYNC: Daemon = Daemon {
    checker: "corosync",
    package: "corosync",
    file: "corosync.conf",
    arguments: &["-t", "-c"],
    sound: "totem {
  version: 2
  cluster_name: pair
  transport: knet
  token: 3000
}
nodelist {
  node {
    ring0_addr: 127.0.0.1
    name: a
    nodeid: 1
  }
  node {
    ring0_addr: 127.0.0.2
    name: b
    nodeid: 2
  }
}
quorum {
  provider: corosync_votequorum
  two_node: 1
}
",
    changes: &[
        ("", ""),
        ("3000", "soon"),
        ("3000", "10"),
        ("knet", "nket"),
        ("nodeid: 2", "nodeid: 1"),
        ("token: 3000", "token 3000"),
        ("version: 2", "version: 3"),
        ("two_node: 1", "two_node: yes"),
        ("two_node: 1\n}", "two_node: 1\n"),
        ("two_node: 1\n}", "two_node: 1\n}\n}"),
        ("two_node: 1", "two_node: 1\n  wait_for_all: 0"),
        ("  token: 3000\n", "  # token: 3000\n"),
    ],
    refuses: |code, _| code != 0,
};

const DRBD: Daemon = Daemon {
    checker: "drbdadm",
    package: "drbd-utils",
    file: "data.res",
    arguments: &["dump", "-c"],
    sound: "resource data {
  net { protocol C; ping-timeout 5; }
  device /dev/drbd0;
  disk /dev/sdb1;
  meta-disk internal;
  on a { address 10.0.0.1:7789; node-id 0; }
  on b { address 10.0.0.2:7789; node-id 1; }
}
",
    changes: &[
        ("", ""),
        ("protocol", "protocl"),
        ("protocol C", "protocol D"),
        ("ping-timeout 5;", "ping-timeout 5"),
        ("ping-timeout 5", "ping-timeout soon"),
        ("node-id 1", "node-id 0"),
        ("  device /dev/drbd0;\n", ""),
        ("10.0.0.2", "10.0.0.1"),
        ("protocol C;", "protocol C; fencing resource-and-stonith;"),
        ("  disk", "  # the disk\n  disk"),
    ],
    refuses: |code, _| code != 0,
};

const PACEMAKER: Daemon = Daemon {
    checker: "crm_verify",
    package: "pacemaker-cli-utils",
    file: "cib.xml",
    arguments: &["-x"],
    sound: r#"<cib crm_feature_set="3.0.0" validate-with="pacemaker-3.0" epoch="1" num_updates="0" admin_epoch="0">
  <configuration>
    <crm_config>
      <cluster_property_set id="options">
        <nvpair id="fencing" name="stonith-enabled" value="false"/>
      </cluster_property_set>
    </crm_config>
    <nodes><node id="1" uname="a"/><node id="2" uname="b"/></nodes>
    <resources>
      <primitive id="ip" class="ocf" provider="heartbeat" type="IPaddr2">
        <operations><op id="ip-monitor" name="monitor" interval="10s"/></operations>
      </primitive>
    </resources>
    <constraints>
      <rsc_location id="near-a" rsc="ip" node="a" score="100"/>
    </constraints>
  </configuration>
  <status/>
</cib>
"#,
    changes: &[
        ("", ""),
        ("<nodes>", "<nods>"),
        ("rsc=\"ip\"", "rsc=\"iq\""),
        ("value=\"false\"", "value=\"true\""),
        ("id=\"fencing\"", "id=\"options\""),
        ("provider=\"heartbeat\" ", ""),
        ("</resources>", "<primitve id=\"b\"/></resources>"),
        ("score=\"100\"", "score=\"INFINITY\""),
        ("interval=\"10s\"", "interval=\"10s\" timeout=\"20s\""),
    ],
    refuses: |code, _| code != 0,
};

/// Does the checker refuse this file? None if there is no such program.
fn refuses(daemon: &Daemon, text: &str) -> Option<bool> {
    let folder = PathBuf::from(env!("CARGO_TARGET_TMPDIR")).join("checkers");
    std::fs::create_dir_all(&folder).expect("folder");
    let file = folder.join(daemon.file);
    std::fs::write(&file, text).expect("written");
    let path = format!("{}:/usr/sbin:/sbin", std::env::var("PATH").expect("PATH"));
    let mut command = Command::new(daemon.checker);
    let ran = command.args(daemon.arguments).arg(&file).env("PATH", path);
    let ran = ran.output().ok()?;
    let told = String::from_utf8_lossy(&ran.stderr);
    Some((daemon.refuses)(ran.status.code().unwrap_or(-1), &told))
}

/// Warnings about what a checker refuses, although the daemon may start, or another file may complete it.
const REFUSALS: [&str; 10] = [
    "Q0001", "Q0002", "Q0003", "Q0108", "Q0112", "Q0116", "Q0205", "Q0215", "Q0603", "Q0617",
];

/// What we say about it: errors, and what a daemon passes over.
fn complaints(daemon: &Daemon, text: &str) -> Vec<String> {
    let rules = Rules::built_in().expect("rules");
    let file = File::read(&Source::new("", daemon.file, text.to_owned())).expect("recognised");
    let found = audit::findings(&ClusterConfig::new(vec![file]), &rules).expect("findings");
    let tells = found.into_iter().filter(|finding| {
        finding.severity == Severity::Error || REFUSALS.contains(&finding.code.as_str())
    });
    tells
        .map(|finding| format!("{} {}", finding.code, finding.message))
        .collect()
}

fn agrees(daemon: &Daemon) {
    let mut wrong = Vec::new();
    let mut refused = 0;
    for (from, to) in daemon.changes {
        let text = daemon.sound.replacen(from, to, 1);
        assert!(
            from.is_empty() || text != daemon.sound,
            "{from} is not there"
        );
        let Some(is_refused) = refuses(daemon, &text) else {
            tools::missing(
                daemon.checker,
                &format!("apt-get install {}", daemon.package),
            );
            return;
        };
        refused += usize::from(is_refused);
        let told = complaints(daemon, &text);
        if is_refused == told.is_empty() {
            wrong.push(format!(
                "`{from}` as `{to}`: refused {is_refused}, we say {told:?}"
            ));
        }
    }
    let all = daemon.changes.len();
    assert!(
        refused > 0 && refused < all,
        "{} refuses {refused} of {all}",
        daemon.checker
    );
    assert!(
        wrong.is_empty(),
        "{}:\n{}",
        daemon.checker,
        wrong.join("\n")
    );
}

#[test]
fn audit_agrees_with_the_keepalived_config_checker() {
    agrees(&KEEPALIVED);
}

#[test]
fn audit_agrees_with_the_haproxy_config_checker() {
    agrees(&HAPROXY);
}

#[test]
fn audit_agrees_with_the_corosync_config_checker() {
    agrees(&COROSYNC);
}

#[test]
fn audit_agrees_with_the_drbd_config_checker() {
    agrees(&DRBD);
}

#[test]
fn audit_agrees_with_the_pacemaker_config_checker() {
    agrees(&PACEMAKER);
}
