//! What keepalived looks at: scripts, and processes.

use super::probes::{LATE, METHOD, STOPS, TESTED, method};
use super::{Member, holds};
use crate::configuration::draft::{Draft, Protocol, quoted};
use crate::configuration::item::Item;
use crate::configuration::machines::port_of;
use crate::configuration::source::file_name;
use crate::configuration::syntax::shape::contains_any;
use crate::configuration::systems::descriptor::{Role, Script};
use crate::configuration::systems::processes::{self, of_program};
use crate::configuration::systems::{check_script, has_role, pools};
use std::collections::BTreeSet;

/// Commands with the name of a process behind them.
const COMMANDS: [&str; 8] = [
    "killall",
    "pidof",
    "pgrep",
    "pkill",
    "is-active",
    "status",
    "service",
    "systemctl",
];

/// Writes what the first router of an address looks at. The model has one script and one process.
pub fn write(
    draft: &mut Draft<'_>,
    protocol: &mut Protocol,
    first: &Member<'_>,
    machines: &[usize],
) {
    write_process(draft, protocol, first, machines);
    let tracked = first
        .section
        .all("track_script")
        .flat_map(|block| &block.items);
    let scripts: Vec<(&Item, &Item)> = tracked
        .filter_map(|item| Some((item, first.named("vrrp_script", item.words().next()?)?)))
        .filter(|(_, script)| script.get(LATE).is_none())
        .collect();
    let looks_at = |draft: &mut Draft<'_>, script: &Item| {
        let command = holds(script, "script", &first.id)?;
        let tested = script.get(TESTED).map(|item| {
            item.used("protocol.keepalived.track_script.ok")
                .value
                .as_str()
        });
        let port = tested.and_then(|text| text.parse::<u16>().ok());
        let proxies = draft
            .proxies
            .iter()
            .filter(|one| one.machines.iter().any(|at| machines.contains(at)));
        let mut ports = proxies
            .flat_map(|one| &one.binds)
            .filter_map(|bind| port_of(bind));
        let is_balanced = ports.any(|bound| Some(bound) == port);
        // Scripts for a balancer are often named for nginx, or for the servers behind it.
        let is_misnamed = tested.is_none()
            && !command.value.contains(' ')
            && contains_any(&command.value, &["nginx", "apiserver"]);
        // Otherwise the name may tell more than the first test, such as a role of a database.
        let ok = balancer(draft, machines)
            .filter(|name| is_balanced || is_misnamed || tested == Some(name.as_str()))
            .map(|name| format!("proc.{name}"))
            .or_else(|| passes(draft, &command.value, machines))
            .or_else(|| passes(draft, &script.name, machines))
            .or_else(|| passes(draft, tested?, machines));
        let method = script.text(METHOD).or_else(|| method(&command.value));
        ok.map(|ok| (command.place.to_string(), as_seen(ok, method)))
    };
    let (mut known, mut others) = (Vec::new(), Vec::new());
    for (tracked, script) in &scripts {
        match looks_at(draft, script) {
            Some(looks) => known.push((*tracked, *script, looks)),
            None => others.push(&script.name),
        }
    }
    let mut known = known.into_iter();
    let found = known.next();
    // Without any known check, the model keeps the address on a host whose service is down.
    let key = match found {
        Some(_) => "keepalived-script",
        None => "keepalived-check-unknown",
    };
    for name in others {
        draft.assume_about(key, name);
    }
    let Some((tracked, script, (place, mut ok))) = found else {
        return;
    };
    let weight = |tracked: &Item, script: &Item| {
        let item = tracked.get("weight").or(holds(script, "weight", &first.id));
        item.and_then(Item::number)
            .filter(|weight| *weight != 0.0 && script.get(STOPS).is_none())
    };
    let mut tests = BTreeSet::from([ok.clone()]);
    for (line, other, (_, test)) in known {
        if weight(line, other) != weight(tracked, script) {
            draft.assume_about("keepalived-script-weight", &other.name);
        } else if tests.insert(test.clone()) {
            draft.assume_about("keepalived-script-merged", &other.name);
            other.used("protocol.keepalived.track_script.ok");
            ok = format!("({ok}) & ({test})");
        }
    }
    script.used(format!("{}.ok", "protocol.keepalived.track_script"));
    protocol.put("track_script.ok", quoted(&ok), &place);
    let default = "keepalived's default";
    let interval = holds(script, "interval", &first.id);
    match interval {
        Some(item) => protocol.time("track_script.interval", Some(item)),
        None => protocol.put("track_script.interval", quoted("1s"), default),
    };
    let timeout = holds(script, "timeout", &first.id);
    let seconds =
        |item: Option<&Item>, otherwise| item.and_then(Item::seconds).unwrap_or(otherwise);
    if seconds(timeout, 0.0) > seconds(interval, 1.0) {
        protocol.put(
            "release",
            quoted("2.3.3"),
            "earlier releases started a script while it was still running",
        );
    }
    protocol.time(
        "track_script.timeout",
        timeout.filter(|_| seconds(timeout, 0.0) > 0.0),
    );
    for (key, otherwise) in [("fall", "1"), ("rise", "1"), ("weight", "0")] {
        if let Some(item) = script.get(STOPS).filter(|_| key == "weight") {
            protocol.from("track_script.weight", "0", item);
            continue;
        }
        let own = tracked.get(key).filter(|_| key == "weight");
        // `rise 0` is refused, and the default taken.
        let is_taken = |item: &&Item| key == "weight" || item.number() != Some(0.0);
        match own
            .or_else(|| holds(script, key, &first.id))
            .filter(is_taken)
        {
            Some(item) => protocol.number(&format!("track_script.{key}"), Some(item)),
            None => protocol.put(&format!("track_script.{key}"), otherwise, default),
        };
    }
}

/// Where a check passes that would otherwise pass on `ok`, if it cannot tell that a process hangs.
fn as_seen(ok: String, method: Option<&str>) -> String {
    let is_process = ok.starts_with("proc.") && !ok.contains(' ');
    match method.filter(|_| is_process) {
        Some("frozen") => format!("{ok} | {ok}.frozen"),
        Some(signal) => format!("{ok}.{signal}"),
        None => ok,
    }
}

fn write_process(
    draft: &mut Draft<'_>,
    protocol: &mut Protocol,
    first: &Member<'_>,
    machines: &[usize],
) {
    let tracked = first
        .section
        .all("track_process")
        .flat_map(|block| &block.items)
        .next();
    let Some(tracked) = tracked else {
        return;
    };
    let section = tracked
        .words()
        .next()
        .and_then(|name| first.named("vrrp_track_process", name));
    let Some(command) = section.and_then(|section| section.get("process")) else {
        return;
    };
    let program = command.words().next().unwrap_or_default();
    let process = of_program(draft, program, machines);
    protocol.from(
        "track_process.ok",
        quoted(&format!("proc.{process}.present")),
        command,
    );
    let weight = tracked
        .get("weight")
        .or_else(|| section.and_then(|section| section.get("weight")));
    protocol.number("track_process.weight", weight);
}

/// Where a script passes: judged by the program that it names, the state of a database that it asks
/// for, or the port.
fn passes(draft: &mut Draft<'_>, script: &str, machines: &[usize]) -> Option<String> {
    let words: Vec<&str> = script
        .split([' ', '\t', '"', '\'', ';', '(', ')'])
        .filter(|word| !word.is_empty())
        .collect();
    // Of a path only the file: many scripts are in /etc/keepalived.
    let file = |word: &str| file_name(word).to_owned();
    let parts: Vec<String> = (words.iter())
        .flat_map(|word| {
            file(word)
                .split(['_', '-', '.'])
                .map(str::to_lowercase)
                .collect::<Vec<_>>()
        })
        .collect();
    let check = Script {
        words: &parts,
        port: port(script),
        machines,
    };
    if let Some(passes) = check_script(draft, &check) {
        return Some(passes);
    }
    let command = words
        .iter()
        .position(|word| COMMANDS.contains(&file(word).as_str()));
    if let Some(at) = command {
        let is_name = |word: &&&str| {
            !word.starts_with(['-', '<', '>', '|', '&', '$'])
                && !COMMANDS.contains(*word)
                && !word.chars().all(|c| c.is_ascii_digit())
        };
        if let Some(name) = words[at + 1..].iter().find(is_name) {
            return Some(format!("proc.{}", of_program(draft, name, machines)));
        }
    }
    let named = words
        .iter()
        .map(|word| file(word))
        .chain(parts.iter().cloned());
    let known = named
        .filter_map(|word| processes::named(&word))
        .find(|name| *name != "keepalived");
    if let Some(name) = known {
        return Some(answering(draft, name, machines));
    }
    let port = check.port?;
    let mut backends = draft.backends.iter();
    if let Some(backend) = backends.find(|one| one.port == port && check.runs_on(&one.machines)) {
        return Some(format!("proc.{}", backend.process));
    }
    let name = pools::program(port)
        .map(str::to_owned)
        .or_else(|| balancer(draft, machines));
    Some(answering(draft, name.as_deref().unwrap_or("web"), machines))
}

/// The process of a balancer on these machines.
fn balancer(draft: &Draft<'_>, machines: &[usize]) -> Option<String> {
    let mut all = draft
        .processes
        .iter()
        .filter(|one| has_role(&one.name, Role::Balancer));
    let found = all.find(|one| {
        machines
            .iter()
            .any(|machine| one.machines.contains(machine))
    });
    found.map(|one| one.name.clone())
}

/// Where a request for a program is answered: by the local balancer, if the program runs only elsewhere.
fn answering(draft: &mut Draft<'_>, program: &str, machines: &[usize]) -> String {
    let is_elsewhere = draft.processes.iter().any(|one| {
        one.name == program
            && !machines
                .iter()
                .any(|machine| one.machines.contains(machine))
    });
    let front = balancer(draft, machines).filter(|_| is_elsewhere);
    format!(
        "proc.{}",
        front.unwrap_or_else(|| of_program(draft, program, machines))
    )
}

/// The port that a script asks: `:80`, `/dev/tcp/127.0.0.1/80`, `nc -z 127.0.0.1 3306`.
fn port(script: &str) -> Option<u16> {
    let is_address = |word: &str| word.matches('.').count() == 3;
    let words = script.split([' ', '\t', '"', '\'', '/', '<', '>']);
    let words = words.filter(|word| !is_address(word) || word.contains(':'));
    let mut ports = words.filter_map(|word| word.rsplit(':').next()?.parse::<u16>().ok());
    let port = ports.find(|port| *port > 20);
    port.or_else(|| script.contains("https://").then_some(443))
        .or_else(|| script.contains("http://").then_some(80))
}

#[cfg(test)]
mod tests {
    use super::port;

    #[test]
    fn ports_are_found_where_scripts_write_them() {
        for (script, wanted) in [
            ("</dev/tcp/127.0.0.1/80", Some(80)),
            ("nc -z 127.0.0.1 3306", Some(3306)),
            ("curl -sf http://127.0.0.1:8080/health", Some(8080)),
            ("curl -k https://localhost/", Some(443)),
            ("/usr/local/bin/check.sh 2", None),
        ] {
            assert_eq!(port(script), wanted, "{script}");
        }
    }
}
