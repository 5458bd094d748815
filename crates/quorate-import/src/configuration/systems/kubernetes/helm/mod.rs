//! Renders Helm charts with their own values. A chart that fails stays unread as a whole.

mod functions;
mod parse;
mod render;

use super::objects::Fields;
use super::provisioning::has_format;
use crate::configuration::formats::kubernetes::FORMAT;
use crate::configuration::intake::{Intake, Tree, folder, joined, label};
use crate::configuration::site::File;
use crate::configuration::source::{Generated, Source, file_name};
use crate::configuration::syntax::data;
use crate::configuration::syntax::shape::{extension, is_among};
use render::{Output, Renderer};
use serde_json::{Value, json};
use std::collections::BTreeSet;
use std::rc::Rc;

const MAX_CHARTS: usize = 16;
/// The bytes of one chart's templates, and of all that is computed for all charts.
const MAX_BYTES: usize = 1 << 20;
const FUEL: usize = 32 << 20;
/// Later files override earlier ones.
const VALUES: [&str; 3] = ["values.yaml", "values-prod.yaml", "values-production.yaml"];

/// Adds the manifests of the charts, unless other manifests, Compose files or an inventory describe the cluster.
pub(super) fn add_charts(intake: &mut Intake<'_>, files: &mut Vec<File>) {
    let has_workload = |file: &File| {
        !file.path().contains("templates/")
            && file
                .root
                .first_field(&[
                    "object.spec.template",
                    "object.spec.instances",
                    "object.spec.kafka",
                ])
                .is_some()
    };
    if files.iter().any(has_workload)
        || has_format(intake, "compose")
        || !intake.inventory.is_empty()
    {
        return;
    }
    let tree = intake.tree;
    let charts = tree
        .hosts
        .keys()
        .filter(|path| file_name(path) == "Chart.yaml")
        .map(|path| folder(path));
    let charts = Vec::from_iter(charts.take(MAX_CHARTS));
    let (mut fuel, mut names) = (FUEL, BTreeSet::new());
    for chart in &charts {
        let mut given = values(tree, chart);
        let parent = charts
            .iter()
            .find(|one| joined(one, "charts") == folder(chart));
        if let Some(outer) = parent.map(|parent| values(tree, parent)) {
            functions::merge(&mut given, &outer[file_name(chart)]);
            if outer["global"].is_object() {
                functions::merge(&mut given, &json!({ "global": outer["global"] }));
            }
        }
        if parent
            .and_then(|parent| condition(tree, parent, file_name(chart)))
            .unwrap_or(given["enabled"] != false)
            && let Some((name, rendered)) = manifests(tree, chart, given, &mut fuel)
        {
            let paths = BTreeSet::from_iter(rendered.iter().map(File::path));
            files.retain(|file| !paths.contains(file.path()));
            files.extend(rendered);
            names.insert(label(&name));
        }
    }
    intake.assume_about_all("kubernetes-chart", names);
}

/// What the `condition` of a dependency says, if the parent's values decide it.
fn condition(tree: &Tree<'_>, parent: &str, name: &str) -> Option<bool> {
    let read = |file: &str| tree.read("", &joined(parent, file));
    let about = data::parse(&read("requirements.yaml").or_else(|| read("Chart.yaml"))?)?;
    let dependency = data::list(&about["dependencies"])
        .iter()
        .find(|one| one["name"] == name)?;
    let given = values(tree, parent);
    dependency["condition"]
        .as_str()?
        .split(',')
        .find_map(|path| {
            path.trim()
                .split('.')
                .fold(&given, |value, key| &value[key])
                .as_bool()
        })
}

fn values(tree: &Tree<'_>, chart: &str) -> Value {
    let mut all = json!({});
    for source in VALUES
        .iter()
        .filter_map(|name| tree.read("", &joined(chart, name)))
    {
        functions::merge(&mut all, &data::parse(&source).unwrap_or_default());
    }
    all
}

/// The name of a chart, which is also that of its release, and its files.
fn manifests(
    tree: &Tree<'_>,
    chart: &str,
    values: Value,
    fuel: &mut usize,
) -> Option<(String, Vec<File>)> {
    let read = |name: &str| tree.read("", &joined(chart, name));
    let about = data::parse(&read("Chart.yaml")?)?;
    let name = about["name"].as_str()?;
    let root = Rc::new(json!({
        "Values": values,
        "Capabilities": { "KubeVersion": { "Major": "1", "Minor": "37" } },
        "Chart": { "Name": name, "Version": about["version"], "AppVersion": about["appVersion"] },
        "Release": { "Name": name, "Namespace": "default", "Service": "Helm", "IsInstall": true },
    }));
    let (mut sources, mut room) = (Vec::new(), MAX_BYTES);
    for path in tree.starting_with(&(joined(chart, "templates") + "/")) {
        if is_among(extension(path), "yaml yml tpl") && !path.contains("templates/tests/") {
            let source = tree.read("", path)?;
            room = room.checked_sub(source.text.len())?;
            sources.push(source);
        }
    }
    let templates: Vec<_> = sources
        .iter()
        .map(|one| parse::parse(&one.text))
        .collect::<Option<_>>()?;
    let defined = templates
        .iter()
        .flatten()
        .filter_map(|node| match node.tokens[..] {
            ["define", name] => Some((name.trim_matches('"'), &node.body[..])),
            _ => None,
        });
    let mut renderer = Renderer {
        defined: defined.collect(),
        fuel,
    };
    let mut files = Vec::new();
    for (source, nodes) in sources
        .iter()
        .zip(&templates)
        .filter(|(source, _)| !source.name().starts_with('_'))
    {
        files.push(file(source, renderer.render(nodes, &root, 0)?));
    }
    if files.is_empty() || files.iter().any(|file| file.root.has("unread")) {
        return None;
    }
    // A chart with dependencies keeps its warning, because these may be missing.
    let is_whole = about["dependencies"].is_null() && read("requirements.yaml").is_none();
    let own = VALUES
        .into_iter()
        .chain(is_whole.then_some("Chart.yaml"))
        .filter_map(read);
    files.extend(own.map(|source| File::derived(&FORMAT, &source.unquoted(1), Vec::new())));
    Some((name.to_owned(), files))
}

/// The output of a template. Findings give its lines without quoting them, as values may be secret.
fn file(template: &Source, output: Output) -> File {
    let mut generated = Generated::new(&template.path, false);
    generated.is_paraphrase = true;
    for pieces in output.split_inclusive(|(_, piece)| piece.ends_with('\n')) {
        let line = String::from_iter(pieces.iter().map(|(_, piece)| piece.as_str()));
        generated.push(line.trim_end(), pieces[0].0);
    }
    File::read_as(&FORMAT, &generated.into_source("", &template.path))
}
