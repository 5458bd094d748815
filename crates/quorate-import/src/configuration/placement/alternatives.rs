//! Folders that hold alternative or unrelated clusters, such as `dev` and `prod`.

use super::daemons::Daemon;
use super::paths::{is_like_machine, is_variant, label, shown};
use crate::configuration::container::words_of;
use crate::configuration::intake::Intake;
use crate::configuration::machines::bare;
use crate::data::import::placement;
use crate::sort::Sort;
use std::collections::{BTreeMap, BTreeSet};

/// The name of a subfolder, or `.` for the folder itself, with the files in it.
type Branch<'a> = (&'a str, Vec<&'a Daemon>);

/// Keeps one of each set of alternatives, and records a guess that names them.
pub fn choose(intake: &mut Intake<'_>, files: &mut Vec<Daemon>) {
    let mut folders: BTreeMap<&[String], BTreeMap<&str, Vec<&Daemon>>> = BTreeMap::new();
    for file in files.iter() {
        let is_named = |host: &String| intake.hints.named_hosts.contains(host);
        if file.host.as_ref().is_some_and(is_named) {
            continue;
        }
        for depth in 0..=file.folders.len() {
            let name = file.folders.get(depth).map_or(".", String::as_str);
            // Neither a host nor a folder in it is a cluster.
            if file.host.as_deref() == Some(name)
                || file.host.is_some()
                    && !file.folders[depth..].iter().skip(1).any(|one| one == "etc")
            {
                break;
            }
            let branches = folders.entry(&file.folders[..depth]).or_default();
            branches.entry(name).or_default().push(file);
        }
    }
    let mut dropped = BTreeSet::new();
    for branches in folders.into_values() {
        let mut branches: Vec<Branch<'_>> = branches.into_iter().collect();
        branches.retain(|(_, files)| !dropped.contains(&files[0].files[0]));
        branches.order_by_key(|(name, files)| {
            let size = std::cmp::Reverse(files.len());
            (
                !name.starts_with("prod"),
                *name != ".",
                is_variant(name),
                size,
            )
        });
        let (mut kept, mut left_out): (Vec<Branch<'_>>, Vec<String>) = (Vec::new(), Vec::new());
        let mut unrelated = BTreeSet::new();
        for branch in branches {
            if kept.iter().any(|one| are_alternatives(one, &branch)) {
                dropped.extend(branch.1.iter().map(|file| file.files[0]));
                left_out.push(shown(branch.0));
                continue;
            }
            if let Some(other) = kept.iter().find(|one| are_unrelated(one, &branch)) {
                unrelated.extend([shown(other.0), shown(branch.0)]);
            }
            kept.push(branch);
        }
        if !left_out.is_empty() {
            intake.assume_about("alternatives-left-out", left_out.join(", "));
        }
        if !unrelated.is_empty() {
            intake.assume_about("one-cluster", Vec::from_iter(unrelated).join(", "));
        }
    }
    files.retain(|file| !dropped.contains(&file.files[0]));
}

/// The members that a folder has files of, by format.
fn members<'a>(branch: &Branch<'a>) -> BTreeMap<&'a str, BTreeSet<&'a str>> {
    let mut found: BTreeMap<&str, BTreeSet<&str>> = BTreeMap::new();
    for file in &branch.1 {
        if !placement(|lists| &lists.auxiliary, file.format.name) {
            let instance = file.instance.as_deref().filter(|_| !file.is_told_by_port());
            found.entry(file.format.name).or_default().extend(instance);
        }
    }
    found
}

/// Whether the files of one folder have the address of a member in the other.
fn are_linked(a: &Branch<'_>, b: &Branch<'_>) -> bool {
    let refers = |from: &Branch<'_>, to: &Branch<'_>| {
        let mut addresses = to.1.iter().flat_map(|file| &file.addresses);
        addresses.any(|one| from.1.iter().any(|file| file.mentions.contains(&bare(one))))
    };
    refers(a, b) || refers(b, a)
}

fn are_alternatives(a: &Branch<'_>, b: &Branch<'_>) -> bool {
    let (first, second) = (members(a), members(b));
    // `test1` and `test2`, or `prod-db1` and `prod-db2`, may be machines.
    let is_marked = |name: &str| is_variant(name) && !name.ends_with(|c: char| c.is_ascii_digit());
    let marks = |name: &str| String::from_iter(words_of(name).filter(|word| is_variant(word)));
    let is_named = (is_marked(a.0) || is_marked(b.0)) && marks(a.0) != marks(b.0);
    // `archive` or `legacy` may also be a tier that is in use.
    b.0 == "old" && !first.is_empty()
        || first.iter().any(|(format, own)| {
            second.get(format).is_some_and(|other| {
                let is_beside_fragment =
                    a.0 == "." && own.len() < other.len() || b.0 == "." && other.len() < 2;
                let is_repeated =
                    own.intersection(other).count() > 1 && !is_machine(a) && !is_machine(b);
                let is_retired = placement(|lists| &lists.retired, b.0);
                is_retired
                    || is_named && !is_beside_fragment
                    || is_repeated
                    || reuses_ports(a, b, format)
            })
        })
}

/// Whether a subfolder has instances on several of the ports of those above it, and none has an address.
fn reuses_ports(above: &Branch<'_>, below: &Branch<'_>, format: &str) -> bool {
    let ports = |branch: &Branch<'_>| {
        let files = branch
            .1
            .iter()
            .filter(|file| file.format.name == format && file.addresses.is_empty());
        BTreeSet::from_iter(files.filter_map(|file| file.ports.first().copied()))
    };
    above.0 == "." && !is_machine(below) && ports(above).intersection(&ports(below)).count() > 1
}

fn is_machine(branch: &Branch<'_>) -> bool {
    is_like_machine(&label(branch.0))
}

fn are_unrelated(a: &Branch<'_>, b: &Branch<'_>) -> bool {
    let (first, second) = (members(a), members(b));
    let has_several = |(format, own): (&&str, &BTreeSet<&str>)| {
        own.len() > 1 && second.get(format).is_some_and(|other| other.len() > 1)
    };
    first.iter().any(has_several) && !are_linked(a, b)
}
