//! Files beside manifests that describe the same pods, and no further machines.

use super::daemons::{has_word, image_name, named_in};
use super::objects::{Doubts, Fields};
use super::workloads::Workload;
use crate::configuration::formats::kubernetes::FORMAT;
use crate::configuration::intake::{Intake, is_in_etc, label};
use crate::configuration::item::Item;
use crate::configuration::site::File;
use crate::configuration::source::Source;
use crate::configuration::syntax::shape::is_among;
use std::collections::{BTreeMap, BTreeSet};
use std::net::Ipv4Addr;
use std::sync::Arc;

const PROXIES: &str = "haproxy nginx envoy proxysql maxscale pgpool pgbouncer twemproxy";

/// Whether workloads run some of these Compose services too, and replicate each daemon that those replicate.
fn replace(workloads: &[Workload<'_>], services: &[&Item]) -> bool {
    let mut containers: BTreeMap<&str, BTreeSet<&str>> = BTreeMap::new();
    for one in services {
        if let Some(daemon) = named_in(image_name(one)).or(named_in(&one.name)) {
            containers
                .entry(daemon.words)
                .or_default()
                .insert(&one.name);
        }
    }
    let pods = |words: &str| -> usize {
        let same = workloads.iter().filter(|one| match one.daemon {
            Some(daemon) => daemon.words == words,
            None => has_word(&one.system.replace("cloudnativepg", "postgres"), words),
        });
        same.map(|one| one.facts.replicas()).sum()
    };
    containers.keys().any(|daemon| pods(daemon) > 0)
        && containers
            .iter()
            .all(|(daemon, names)| names.len() == 1 || pods(daemon) > 1)
}

/// Takes out Compose files that are another way to run the workloads, with the files that they name.
fn take_compose(
    intake: &mut Intake<'_>,
    workloads: &[Workload<'_>],
    doubts: &mut Doubts,
) -> Vec<File> {
    let projects = Vec::from_iter(intake.of("compose"));
    let services = projects
        .iter()
        .flat_map(|file| file.root.all("services"))
        .flat_map(|all| &all.items);
    if !replace(workloads, &Vec::from_iter(services))
        || !projects.iter().all(|file| intake.is_unassigned(file))
    {
        return Vec::new();
    }
    let sources = Vec::from_iter(
        projects
            .iter()
            .map(|file| Arc::clone(&file.root.place.source)),
    );
    let mut named = BTreeSet::new();
    for source in &sources {
        doubts.assume_about("kubernetes-over-compose", label(&source.path));
        named.extend(source.text.split(['/', ':', ' ', '"', '\r', '\n']));
    }
    Vec::from_iter(intake.files.extract_if(.., |file| {
        file.format.name == "compose"
            || named.contains(file.root.place.source.name()) && !is_in_etc(file.path())
    }))
}

/// A proxy in a pod finds its servers by name.
fn may_proxy_pods(file: &File) -> bool {
    let mut parts = file
        .root
        .place
        .source
        .text
        .split(|c: char| c != '.' && !c.is_ascii_digit());
    is_among(file.format.name, PROXIES)
        && !parts.any(|part| {
            part == "6443" || part.parse::<Ipv4Addr>().is_ok_and(|one| one.is_private())
        })
}

fn runs(workload: &Workload<'_>, program: &str) -> bool {
    let mut containers = workload
        .template
        .into_iter()
        .flat_map(|one| one.each("spec.containers"));
    !workload.facts.has("add_on")
        && (has_word(&workload.facts.name, program)
            || containers.any(|one| has_word(image_name(one), program)))
}

/// A daemon's file beside manifests that run this daemon is built into its image or a ConfigMap, and
/// describes no further machine. Returns these files, each with the name of its workload.
pub(super) fn adopt_files(
    intake: &mut Intake<'_>,
    adopted: &mut Vec<File>,
    workloads: &mut [Workload<'_>],
    doubts: &mut Doubts,
) -> Vec<(String, Arc<Source>)> {
    let mut sources = Vec::new();
    if workloads.iter().all(|one| one.facts.has("add_on")) {
        return sources;
    }
    for file in take_compose(intake, workloads, doubts) {
        adopted.push(File::derived(&FORMAT, &file.root.place, Vec::new()));
    }
    if let Some(file) = intake
        .files
        .iter()
        .find(|file| file.format.name == "compose")
    {
        doubts.assume_about("kubernetes-and-compose", file.root.place.source.name());
        return sources;
    }
    intake.files.retain(|file| {
        let (source, format) = (&file.root.place.source, file.format.name);
        let mut included = BTreeMap::new();
        file.root.walk(&mut |_, item| {
            _ = included.insert(&item.place.source.path, &item.place.source.text)
        });
        included.remove(&source.path);
        let (mut is_adopted, is_proxy) = (false, may_proxy_pods(file));
        for one in workloads
            .iter_mut()
            .filter(|_| !source.path.contains("etc/"))
        {
            if has_word(format, one.daemon.map_or(one.system, |daemon| daemon.words))
                || is_proxy && runs(one, format)
            {
                is_adopted = true;
                if one.template.is_some() {
                    sources.push((one.object.id().to_owned(), Arc::clone(source)));
                    for text in [&source.text].into_iter().chain(included.values().copied()) {
                        one.settings.add("", text, &one.object.place);
                    }
                }
            }
        }
        if is_adopted {
            adopted.push(File::derived(&FORMAT, &file.root.place, Vec::new()));
            doubts.assume_about("kubernetes-image-files", source.name());
        }
        !is_adopted
    });
    sources
}
