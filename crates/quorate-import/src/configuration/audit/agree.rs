//! Hosts that say different things where they must agree, and the same where each needs its own.

use super::rules::Agreement;
use super::{Finding, Rules, context};
use crate::configuration::item::Item;
use crate::configuration::partners::together;
use crate::configuration::site::{ClusterConfig, File, Host};
use crate::configuration::syntax::placeholders::is_placeholder;
use std::collections::BTreeMap;

/// A setting of one host.
struct Said<'a> {
    host: &'a str,
    item: &'a Item,
    /// The section in which it stands.
    section: &'a Item,
}

/// What hosts disagree about.
pub fn findings(site: &ClusterConfig, rules: &Rules) -> Vec<Finding> {
    rules
        .agreements
        .iter()
        .flat_map(|one| of(site, one))
        .collect()
}

fn of(site: &ClusterConfig, agreement: &Agreement) -> Vec<Finding> {
    let mut found = Vec::new();
    let keys = agreement.same.iter().map(|key| (key, true));
    for (key, must_agree) in keys.chain(agreement.different.iter().map(|key| (key, false))) {
        let said = said(site, agreement, key).into_values();
        for all in said.flat_map(|all| together(all, |one| one.section)) {
            if let Some((first, odd)) = conflict(&all, must_agree) {
                let both = format!(
                    "{} has {}, {} has {}",
                    first.host,
                    shown(first.item),
                    odd.host,
                    shown(odd.item)
                );
                found.push(Finding {
                    code: agreement.code.clone(),
                    severity: agreement.severity,
                    place: odd.item.place.clone(),
                    message: format!("{key}: {both}: {}", agreement.text),
                    write: String::new(),
                    mended_by: None,
                    about_data: false,
                });
            }
        }
    }
    found
}

/// Two hosts that break an agreement, unless the values suggest separate clusters.
fn conflict<'a>(all: &'a [Said<'a>], must_agree: bool) -> Option<(&'a Said<'a>, &'a Said<'a>)> {
    let mut by_value: BTreeMap<&str, Vec<&Said<'_>>> = BTreeMap::new();
    for one in all.iter().filter(|one| !is_placeholder(&one.item.value)) {
        by_value.entry(&one.item.value).or_default().push(one);
    }
    let common = by_value.values().rev().max_by_key(|group| group.len())?;
    let single = by_value.values().rfind(|group| group.len() == 1);
    if must_agree {
        return (by_value.len() > 1).then_some((common[0], single?[0]));
    }
    // One script may compute another value on each host, in branches that are not followed.
    let path = &common[0].item.place.source.path;
    if path.ends_with(".sh")
        && common.iter().all(|one| {
            let place = &one.item.place;
            place.source.path == *path
                && place.source.installed_path() != path
                && place.line() == common[0].item.place.line()
        })
    {
        return None;
    }
    let is_one_cluster = by_value.len() == 1 || single.is_some();
    (is_one_cluster && !common[0].item.value.is_empty()).then_some((common[0], *common.get(1)?))
}

fn shown(item: &Item) -> String {
    match item.value.as_str() {
        "" => "nothing".to_owned(),
        value => format!("`{value}`"),
    }
}

/// Do several files of a host set this?
fn says_twice(host: &Host, format: &str, key: &str) -> bool {
    let sets = |file: &&File| file.root.any_inside(&|item| context::key(&item.key) == key);
    // The files of a container are in the order in which they apply.
    host.of(format)
        .filter(|file| !file.root.is_in_container)
        .filter(sets)
        .count()
        > 1
}

/// What each host says, by the section in which it stands.
fn said<'a>(
    site: &'a ClusterConfig,
    agreement: &'a Agreement,
    key: &str,
) -> BTreeMap<String, Vec<Said<'a>>> {
    let mut found: BTreeMap<String, Vec<Said<'_>>> = BTreeMap::new();
    for (_, host) in site.with(&agreement.format) {
        // Which of several files counts is not known here.
        let mut is_out =
            !agreement.different.is_empty() && says_twice(host, &agreement.format, key);
        if let Some(without) = &agreement.without {
            let mut files = host.of(&agreement.format);
            is_out |= files.any(|file| file.root.any_inside(&|item| item.is(without)));
        }
        if is_out {
            continue;
        }
        for file in host.of(&agreement.format) {
            let mut section = &file.root;
            file.root.walk(&mut |path, item| {
                if !agreement.at.is_empty() && item.is(&agreement.at) {
                    section = item;
                }
                let is_it =
                    context::key(path) == key || context::key(path).ends_with(&format!("_{key}"));
                if is_it && item.items.is_empty() && !super::super::secret::is_secret(path, item) {
                    let all = found.entry(section.name.clone()).or_default();
                    // The last one counts.
                    all.retain(|one| one.host != host.name);
                    all.push(Said {
                        host: &host.name,
                        item,
                        section,
                    });
                }
            });
        }
    }
    found
}
