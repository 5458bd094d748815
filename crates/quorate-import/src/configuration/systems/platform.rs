//! Common programs that are no cluster system of their own, and `/etc/hosts`.

use super::descriptor::{Aliases, Program, Role, System};
use crate::configuration::machines::{alias, is_self};
use crate::configuration::site::Host;
use std::collections::{BTreeMap, BTreeSet};

pub const SYSTEM: System = System {
    aliases: Aliases {
        rank: 30,
        find: aliases,
    },
    programs: &[
        Program {
            units: &["apache2", "httpd"],
            restart: "on-abort",
            start: "500ms",
            role: Role::WebServer,
            ..Program::named("apache2")
        },
        Program {
            units: &["memcached"],
            restart: "always",
            start: "100ms",
            port: Some(11211),
            ..Program::named("memcached")
        },
        Program {
            units: &["docker"],
            executables: &["dockerd"],
            restart: "always",
            restart_delay: "2s",
            start: "2s",
            ..Program::named("docker")
        },
    ],
    ..System::named("hosts")
};

fn aliases(host: &Host) -> Vec<BTreeSet<String>> {
    let lines = || host.items("hosts").filter(|line| !is_self(&line.name));
    // An alias of several hosts, such as the name of their image, identifies none of them.
    let mut owners: BTreeMap<&str, BTreeSet<&str>> = BTreeMap::new();
    for line in lines() {
        for name in line.words().skip(1) {
            owners
                .entry(name)
                .or_default()
                .extend(line.value.split(['.', ' ', '\t']).next());
        }
    }
    let is_own = |name: &&str| owners.get(name).is_none_or(|all| all.len() == 1);
    lines()
        .filter_map(|line| alias(line.words().filter(is_own).chain([line.name.as_str()])))
        .collect()
}
