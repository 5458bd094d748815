//! Rules about the fields of manifests, and the daemons' own rules for their settings in pods.

use super::{Finding, Rule, Rules, Setup, Severity, findings_with};
use crate::configuration::compose::daemon_files;
use crate::configuration::declared::{Field, Group};
use crate::configuration::hints::Hints;
use crate::configuration::limits::Limited;
use crate::configuration::site::ClusterConfig;
use crate::data::import::placement;
use minijinja::{Environment, Value, context};
use std::collections::{BTreeMap, BTreeSet};

/// The most fields on which one rule is tried, because each may search all objects.
const MAX_TRIED: usize = 20_000;
/// The most replicated systems and proxies whose settings are checked.
const MAX_GROUPS: usize = 12;

/// Adds the findings that `found` does not have yet.
pub(super) fn add(
    found: &mut Vec<Finding>,
    rules: &Rules,
    setup: &Setup,
    environment: &Environment<'static>,
) -> Result<(), String> {
    if setup.declared.objects.is_empty() {
        return Ok(());
    }
    let mut new = of_fields(rules, setup, environment)?;
    let groups = setup.declared.groups.iter();
    let sites = groups.filter_map(|group| Some((group, site_of(group, setup)?)));
    for (group, (site, setup)) in sites.at_most(MAX_GROUPS, "workloads whose settings are audited")
    {
        let all = findings_with(&site, rules, &Hints::default(), &setup)?.into_iter();
        let valid = all.filter(|one| rules.holds_in_pods(&one.code, group.is_partial));
        new.extend(valid.map(|one| Finding {
            // How a pod starts its daemon is only approximated.
            severity: one.severity.min(Severity::Warning),
            place: one.place.source.unquoted(one.place.line()),
            mended_by: None,
            ..one
        }));
    }
    let key = |one: &Finding| {
        (
            one.code.clone(),
            one.place.source.path.clone(),
            one.place.line(),
        )
    };
    let mut seen = BTreeSet::from_iter(found.iter().map(key));
    found.extend(new.into_iter().filter(|one| seen.insert(key(one))));
    Ok(())
}

/// The pods as hosts with their daemons' files, unless they have none.
fn site_of(group: &Group, setup: &Setup) -> Option<(ClusterConfig, Setup)> {
    let (mut files, mut scripts) = (Vec::new(), BTreeMap::new());
    for (index, (service, mounted)) in group.containers.iter().chain(&group.jobs).enumerate() {
        let (mut own, others) = daemon_files(service, mounted);
        if index >= group.containers.len() {
            own.retain(|file| placement(|lists| &lists.cluster_wide, file.format.name));
        }
        files.extend(own.iter().map(|file| file.on_host(&service.name)));
        scripts.extend(others.into_iter().map(|one| (one.text.clone(), one)));
    }
    (!files.is_empty()).then(|| {
        (
            ClusterConfig::by_host(files, Vec::new()),
            setup.with_scripts(scripts.into_values()),
        )
    })
}

/// The paths from an object to each of its fields, by the key of that field.
type Paths<'a> = BTreeMap<&'a str, Vec<(usize, Vec<&'a Field>)>>;

fn index<'a>(object: usize, above: &[&'a Field], field: &'a Field, paths: &mut Paths<'a>) {
    let path = [above, &[field]].concat();
    for inner in &field.inside {
        index(object, &path, inner, paths);
    }
    if let Some(wanted) = paths.get_mut(field.item.key.as_str()) {
        wanted.push((object, path));
    }
}

fn last_key(path: &str) -> &str {
    path.rsplit('.').next().unwrap_or(path)
}

/// Applies the rules `in = "manifest"`, each at most once to an object.
fn of_fields(
    rules: &Rules,
    setup: &Setup,
    environment: &Environment<'static>,
) -> Result<Vec<Finding>, String> {
    let rules = Vec::from_iter(rules.all().filter(|rule| rule.format == "manifest"));
    let wanted = rules.iter().flat_map(|rule| &rule.at);
    let mut paths = Paths::from_iter(wanted.map(|at| (last_key(at), Vec::new())));
    let objects = &setup.declared.objects;
    for (object, (root, _)) in objects.iter().enumerate() {
        index(object, &[], root, &mut paths);
    }
    let mut found = Vec::new();
    for rule in rules {
        let fitting = rule.at.iter().flat_map(|at| {
            paths[last_key(at)].iter().filter(move |(_, path)| {
                let mut keys = path.iter().rev().map(|one| one.item.key.as_str());
                at.rsplit('.').all(|key| keys.next() == Some(key))
            })
        });
        let wrong = |error: minijinja::Error| format!("rule {}: {error:#}", rule.code);
        let when = environment.compile_expression(&rule.when).map_err(wrong)?;
        let mut reported = BTreeSet::new();
        for (object, path) in fitting.at_most(MAX_TRIED, "fields that one audit rule is tried on") {
            if reported.contains(object) {
                continue;
            }
            let field = path[path.len() - 1];
            let above = path
                .iter()
                .map(|one| (one.item.key.clone(), one.value.clone()));
            let context = context! {
                it => field.value.clone(),
                above => Value::from(BTreeMap::from_iter(above)),
                ..objects[*object].1.clone()
            };
            if when.eval(&context).is_ok_and(|value| value.is_true()) {
                reported.insert(object);
                let message = environment
                    .render_str(&rule.text, &context)
                    .map_err(wrong)?;
                found.push(finding(rule, field, message));
            }
        }
    }
    Ok(found)
}

fn finding(rule: &Rule, field: &Field, message: String) -> Finding {
    let named = rule.place.iter().find_map(|path| {
        path.split('.').try_fold(field, |at, key| {
            at.inside.iter().find(|one| one.item.key == key)
        })
    });
    let place = &named.unwrap_or(field).item.place;
    Finding::unquoted(rule, &place.source, place.line(), message)
}
