//! Guesses about what was not read: broken files, and signs of systems that the scenario lacks.

use super::assumption::{ABSENT_HOSTS, REPLICATION};
use super::intake::{Intake, is_in_etc, label};
use super::source::Source;
use super::syntax::shape::{Shape, extension, is_among};
use super::syntax::statements::CUT_OFF;
use super::syntax::yaml::{self, INVALID};
use super::templates::is_of_daemon;
use crate::data::import::{self, Sign};
use std::collections::{BTreeMap, BTreeSet};

/// Records these guesses. `names` are those of the groups and roles of an inventory.
pub(super) fn report(intake: &mut Intake<'_>, names: &BTreeSet<String>) {
    broken(intake);
    hosts_without_daemon(intake);
    let files = || intake.files.iter().chain(&intake.left_out);
    // Exports serve only the audit, so they remain a sign of a server that the scenario may lack.
    let paths: BTreeSet<&str> = files()
        .filter(|file| file.format.name != "exports")
        .map(|file| file.path())
        .collect();
    let formats: BTreeSet<&str> = files().map(|file| file.format.name).collect();
    let mut lacking: BTreeMap<&String, &Sign> = import::signs().collect();
    lacking.retain(|_, sign| !formats.iter().any(|format| is_among(format, &sign.formats)));
    let mut evidence: BTreeMap<&String, (&'static str, String)> = BTreeMap::new();
    let (mut charts, mut is_rendered) = (BTreeSet::new(), false);
    let (mut replication, mut playbooks) = (BTreeMap::new(), BTreeSet::new());
    for (source, shape) in intake.with_charts.sources() {
        let is_read = paths.contains(source.path.as_str());
        let is_relevant = match shape {
            Shape::Document => paths.is_empty(),
            Shape::Code => {
                paths.is_empty() || is_among(extension(&source.path), "tf pp sls nix nomad sql")
            }
            // Packages install scripts for systems that a host does not run.
            Shape::Script => !is_in_etc(&source.path),
            _ => true,
        };
        if !is_relevant {
            continue;
        }
        let lines = source
            .text
            .lines()
            .filter(|line| !line.trim_start().starts_with(['#', ';', '%']));
        let text = Vec::from_iter(lines).join("\n").to_lowercase();
        // The definition of a custom resource documents everything that its operator can do.
        if !paths.is_empty() && !text.contains("openapiv3schema") {
            for (name, way) in import::all().flat_map(|data| &data.replication) {
                if import::has_mark(&text, &way.marks) {
                    replication
                        .entry(name)
                        .or_insert_with(|| label(&source.path));
                }
            }
        }
        if shape == Shape::Playbook {
            let problems = yaml::read(&source).1;
            let invalid = problems.iter().find(|one| one.message.starts_with(INVALID));
            playbooks.extend(invalid.map(|problem| {
                // Every role has a tasks/main.yml.
                let mut parts = Vec::from_iter(source.path.rsplit('/').take(3).map(label));
                parts.reverse();
                format!("{}:{}", parts.join("/"), problem.place.line())
            }));
        }
        if is_read && matches!(shape, Shape::Manifest | Shape::Compose) {
            // Their readers account for the workloads in them.
            let images = text
                .lines()
                .filter(|line| line.contains("image") || line.contains("apiversion:"));
            let images = Vec::from_iter(images).join("\n");
            lacking.retain(|_, sign| shape == Shape::Compose || !sign.is_named_in(&images));
            is_rendered |= source.text.contains("# Source: ");
        } else if is_read && !matches!(shape, Shape::Script | Shape::Code) {
            continue;
        } else if shape == Shape::Yaml && is_chart(&source, &text) {
            let named = import::signs().filter(|(_, sign)| sign.is_named_in(&text));
            let named: Vec<&str> = named.map(|(name, _)| name.as_str()).take(3).collect();
            charts.insert(match named.is_empty() {
                true => label(&source.path),
                false => format!("{} ({})", label(&source.path), named.join(", ")),
            });
        } else {
            for (name, sign) in lacking.iter().filter(|(_, sign)| sign.is_shown_by(&text)) {
                let key = match shape {
                    _ if sign.formats.is_empty() => "unread-no-reader",
                    Shape::Template => "unread-template",
                    Shape::Lines if import::placement(|lists| &lists.by_site, &sign.formats) => {
                        "unread-upstream"
                    }
                    _ => "unread-system",
                };
                evidence
                    .entry(name)
                    .or_insert_with(|| (key, format!("{name} ({})", label(&source.path))));
            }
        }
    }
    let mut guesses: BTreeMap<&'static str, BTreeSet<String>> = BTreeMap::new();
    for (name, sign) in lacking {
        let key = if sign.formats.is_empty() {
            "unread-no-reader"
        } else {
            "unread-group"
        };
        let in_inventory = names
            .iter()
            .any(|one| sign.is_named_in(one))
            .then(|| (key, name.clone()));
        if let Some((key, about)) = evidence.remove(name).or(in_inventory) {
            guesses.entry(key).or_default().insert(about);
        }
    }
    // The guess about a declined chart says more.
    let is_declined = (intake.assumptions.iter()).any(|guess| guess.key == "unread-chart");
    if !is_rendered && !is_declined {
        guesses.insert("unread-chart", charts);
    }
    guesses.insert("unread-playbook", playbooks);
    for (name, file) in replication {
        let file = format!("({file})");
        if !guesses
            .values()
            .flatten()
            .any(|one| one.ends_with(&file) && one.split(' ').next() == name.split(' ').next())
        {
            intake.assume_about(REPLICATION, format!("{name} {file}"));
        }
    }
    for (key, names) in guesses {
        intake.assume_about_all(key, names);
    }
}

/// Whether a YAML file describes a Helm chart, or holds values that decide its replicas.
fn is_chart(source: &Source, text: &str) -> bool {
    let keys = ["replicas:", "architecture:", "instances:", "sentinel:"];
    is_among(source.name(), "Chart.yaml helmfile.yaml")
        || text.contains("replicacount:")
        || source.name().contains("values") && keys.iter().any(|key| text.contains(key))
}

/// Files whose end was not read, unless they only serve the audit.
fn broken(intake: &mut Intake<'_>) {
    let problems = (intake
        .files
        .iter()
        .filter(|file| !import::is_audit_only(file.format.name)))
    .flat_map(|file| &file.problems);
    let cuts = problems.filter(|one| one.message == CUT_OFF || one.message.starts_with(INVALID));
    let places = cuts
        .map(|one| format!("{}:{}", label(&one.place.source.path), one.place.line()))
        .collect();
    intake.assume_about_all("file-broken", places);
}

/// Copies of hosts in which no daemon's file was recognised.
fn hosts_without_daemon(intake: &mut Intake<'_>) {
    let hosts = &intake.tree.hosts;
    let copied = hosts
        .iter()
        .filter(|(path, host)| !host.is_empty() && path.contains(&format!("{host}/etc/")));
    let copied = BTreeSet::from_iter(copied.map(|(_, host)| host));
    let daemons = intake
        .files
        .iter()
        .filter(|file| is_of_daemon(file) && file.format.name != "hosts");
    let known = BTreeSet::from_iter(daemons.filter_map(|file| hosts.get(file.path())));
    // In a repository, a single folder with an `etc` is rarely a host.
    if copied.intersection(&known).count() > 1 {
        for host in copied.difference(&known) {
            intake.assume_about(ABSENT_HOSTS, host);
        }
    }
}
