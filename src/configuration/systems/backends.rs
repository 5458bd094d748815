//! Databases that are in no cluster.

use super::server_options::{option, port};
use crate::configuration::draft::{Backend, Draft};
use crate::configuration::site::Host;

/// Hosts with MariaDB or MySQL without Galera. Those that are read-only are copies of the others.
pub fn databases(draft: &mut Draft<'_>) {
    let site = draft.site;
    let known: Vec<usize> = (draft.backends.iter())
        .flat_map(|backend| backend.machines.clone())
        .collect();
    let is_server = |host: &Host| {
        let settings = [
            "datadir",
            "server_id",
            "log_bin",
            "innodb_buffer_pool_size",
            "read_only",
        ];
        settings.iter().any(|key| option(host, key).is_some())
    };
    let hosts = site.with("mysql").filter(|(_, host)| is_server(host));
    let hosts: Vec<usize> = hosts.map(|(at, _)| at).collect();
    let (mut machines, mut writers) = (Vec::new(), Vec::new());
    for host in &hosts {
        let machine = draft.running(*host, "mysql")[0];
        if known.contains(&machine) || machines.contains(&machine) {
            continue;
        }
        machines.push(machine);
        let read_only = option(&site.hosts[*host], "read_only");
        if !read_only
            .is_some_and(|item| item.used("protocol.database").is_on() || item.value.is_empty())
        {
            writers.push(machine);
        }
    }
    let Some(host) = hosts.first().filter(|_| !machines.is_empty()) else {
        return;
    };
    let has_copies = !writers.is_empty() && writers.len() < machines.len();
    if machines.len() > 1 {
        draft.assume(match has_copies {
            true => "who promotes a read-only copy when the database that takes writes is lost: nobody",
            false => "which database copies from which (CHANGE MASTER is in no file): any of them will do",
        });
    }
    draft.process("mariadb", &machines);
    let writes = match has_copies {
        true => format!("proc.mariadb & {}", draft.set(&writers)),
        false => "proc.mariadb".to_owned(),
    };
    let works = "proc.mariadb".to_owned();
    let port = port(&site.hosts[*host], 3306);
    draft.backends.push(Backend {
        writes,
        reads: has_copies.then(|| works.clone()),
        writers: if has_copies { writers } else { Vec::new() },
        ..Backend::new("database", port, machines, "mariadb", works)
    });
}
