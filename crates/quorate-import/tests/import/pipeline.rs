//! Calls the importer with the options of `quorate import`, and returns JSON with the same keys.

use quorate_core::scenario::library::{self, DEFAULT_PROFILE};
use quorate_core::scenario::{NoFiles, Scenario, error, read};
use quorate_import::configuration::audit::{Finding, findings_with};
use quorate_import::configuration::cluster::{Cluster, ReadError, Reader};
use quorate_import::configuration::hints::{Hints, parse_members};
use quorate_import::configuration::listing;
use quorate_model::model::{build, with_width};
use quorate_model::protocol::CATALOGUE;
use serde_json::{Value, json};
use std::path::{Path, PathBuf};

const IMPORTED: &str = "imported.toml";

/// None if no file is supported. Panics on any other error, and on an invalid scenario.
pub fn try_import(path: &Path, options: &[&str]) -> Option<Value> {
    let (hints, hosts) = parse(options);
    let profile = library::profile(DEFAULT_PROFILE).expect("built in");
    let reader = Reader {
        paths: &[path.to_owned()],
        hosts: &hosts,
        name: None,
        profile: (DEFAULT_PROFILE, profile),
        catalogue: CATALOGUE,
    };
    let refused_line = |text: &str| {
        let error = built(text, &[]).err()?;
        (error.place().file == IMPORTED).then(|| error.place().line)
    };
    let cluster = match reader.read(hints, &refused_line, &|_| ()) {
        Ok(cluster) => cluster,
        Err(ReadError::NothingFound(_)) => return None,
        Err(ReadError::TooLarge(reason)) => panic!("{reason}"),
        Err(ReadError::Rules(message)) => panic!("{message}"),
    };
    if let Some(text) = &cluster.imported.scenario {
        built(text, &[]).unwrap_or_else(|error| panic!("{error}\n{text}"));
    }
    if options.contains(&"--strict") {
        assert_eq!(cluster.guesses.open.len(), 0, "{:?}", cluster.guesses.open);
    }
    Some(to_json(&cluster))
}

/// Reads a scenario and builds its model.
pub fn built(text: &str, overrides: &[(String, String)]) -> error::Result<Scenario> {
    let context = read::ReadContext {
        files: &NoFiles,
        catalogue: CATALOGUE,
        profile: None,
        overrides,
    };
    let scenario = read::scenario(IMPORTED, text, &context)?;
    with_width!(&scenario, W => build::model::<W>(&scenario, &NoFiles).map(drop))?;
    Ok(scenario)
}

fn parse(options: &[&str]) -> (Hints, Vec<(String, PathBuf)>) {
    let (mut hints, mut hosts) = (Hints::default(), Vec::new());
    let mut words = options.iter().copied().filter(|word| *word != "--strict");
    while let Some(word) = words.next() {
        let (option, argument) = word
            .split_once('=')
            .unwrap_or_else(|| (word, words.next().expect("an argument")));
        let (name, value) = argument.split_once('=').unwrap_or_default();
        let (name, value) = (name.to_owned(), value.to_owned());
        match option {
            "--accept" => hints.accepted.push(argument.to_owned().into()),
            "--address" => hints.addresses.push((name, value).into()),
            "--containers" => hints.containers_are_machines = Some((argument == "machines").into()),
            "--env" => hints.variables.extend([(name, value.into())]),
            "--exclude" => hints.excluded.push(PathBuf::from(argument).into()),
            "--host" => {
                hints.named_hosts.push(name.clone());
                hosts.push((name, value.into()));
            }
            "--members" => {
                let members = parse_members(&value).expect("members");
                hints.members.insert(name.to_lowercase(), members.into());
            }
            _ => panic!("unknown option {option}"),
        }
    }
    (hints, hosts)
}

/// Includes the texts that no test indexes, because tests search all of it for secrets.
fn to_json(cluster: &Cluster) -> Value {
    let (site, setup) = (&cluster.gathered.site, &cluster.gathered.setup);
    let values: Vec<_> = site
        .files()
        .flat_map(|file| listing::settings(&file.root))
        .collect();
    let findings = findings_with(site, &cluster.rules, &cluster.hints, setup).expect("findings");
    let finding_json = |finding: &Finding| {
        json!({
            "code": finding.code,
            "file": finding.place.source.path,
            "line": finding.place.line(),
            "message": finding.message,
            "write": finding.write,
        })
    };
    json!({
        "hosts": site.hosts.iter().map(|host| &host.name).collect::<Vec<_>>(),
        "notes": site.files().map(|file| file.root.place.source.name()).collect::<Vec<_>>(),
        "values": values,
        "findings": findings.iter().map(finding_json).collect::<Vec<_>>(),
        "assumed": cluster.imported.assumed,
        "unknown": cluster.imported.unknown,
        "scenario": cluster.imported.scenario,
        "cluster": cluster.machines,
        "guesses": cluster.guesses.open,
        "diagnostics": cluster.diagnostics,
    })
}
