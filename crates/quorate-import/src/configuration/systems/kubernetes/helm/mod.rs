//! Renders Helm charts as `helm template NAME CHART` of Helm 4.2 does. A chart for which that cannot
//! be done exactly stays unread as a whole, and a guess says why.

mod chart;
mod functions;
mod parse;
mod print;
mod render;
mod versions;
mod yaml;

use super::objects::Fields;
use crate::configuration::formats::kubernetes::FORMAT;
use crate::configuration::intake::{Intake, Tree, folder, label};
use crate::configuration::item::Item;
use crate::configuration::site::File;
use crate::configuration::source::{Generated, Source, file_name};
use crate::configuration::syntax::shape::{extension, is_among};
use chart::{Chart, Loader};
use render::{NO_VALUE, Output, Renderer};
use serde_json::{Value, json};
use std::collections::{BTreeMap, BTreeSet};
use std::rc::Rc;

const MAX_CHARTS: usize = 16;
/// The bytes of all that is computed for all charts.
const FUEL: usize = 32 << 20;
/// Stands for one character of a random text or checksum. As a key, it marks an object of Helm that is known only in part.
const UNKNOWN: &str = "\x7f";

fn is_opaque(value: &Value) -> bool {
    value.get(UNKNOWN).is_some()
}

type Result<T> = std::result::Result<T, Declined>;

/// What cannot be evaluated, and where. The innermost file and line are kept.
#[derive(Default)]
struct Declined {
    what: String,
    file: Option<String>,
    line: Option<usize>,
}

impl From<&str> for Declined {
    fn from(token: &str) -> Declined {
        // A literal may be secret.
        let is_literal = token.starts_with(|c: char| c.is_ascii_digit() || "\"`".contains(c));
        Declined {
            what: String::from_iter(if is_literal { "{{" } else { token }.chars().take(80)),
            ..Declined::default()
        }
    }
}

impl Declined {
    fn at(mut self, line: usize) -> Declined {
        self.line.get_or_insert(line);
        self
    }

    fn of(mut self, file: &str) -> Declined {
        self.file.get_or_insert_with(|| file.to_owned());
        self
    }

    /// Forgets a line of a text that is in no file.
    fn without_line(mut self) -> Declined {
        self.line = self.line.filter(|_| self.file.is_some());
        self
    }

    fn about(&self, chart: &str) -> String {
        let place = match &self.file {
            Some(file) => Vec::from_iter(file.split('/').map(label)).join("/"),
            None => label(chart),
        };
        let line = self.line.map(|line| format!(":{line}")).unwrap_or_default();
        format!("{place}{line} (`{}`)", self.what)
    }
}

/// The folders, with their last slash, of the charts that lie in no other chart.
fn roots<'t>(tree: &'t Tree<'_>) -> BTreeSet<&'t str> {
    let all = tree
        .hosts
        .keys()
        .filter(|path| file_name(path) == "Chart.yaml");
    let all = BTreeSet::from_iter(all.filter_map(|path| path.strip_suffix("Chart.yaml")));
    let mut roots = BTreeSet::new();
    for chart in all {
        if root_of(&roots, chart).is_none() {
            roots.insert(chart);
        }
    }
    roots
}

fn root_of<'t>(roots: &BTreeSet<&'t str>, path: &str) -> Option<&'t str> {
    let before = roots
        .range::<str, _>((std::ops::Bound::Unbounded, std::ops::Bound::Included(path)))
        .next_back();
    before.copied().filter(|root| path.starts_with(root))
}

fn is_output(file: &File) -> bool {
    file.format.name == FORMAT.name && file.root.place.source.text.contains("# Source: ")
}

fn has_workload(file: &File) -> bool {
    let fields = [
        "object.spec.template",
        "object.spec.instances",
        "object.spec.kafka",
    ];
    !file.path().contains("templates/") && file.root.first_field(&fields).is_some()
}

/// Hides the files of charts from all other readers, because tests, examples and raw templates are not the cluster.
/// Manifests beside a Chart.yaml stay if they are Helm's output or have no workload, as a list of nodes has none.
pub(super) fn hide_charts(tree: &mut Tree<'_>, files: &mut Vec<File>) {
    let whole = tree.clone();
    let roots = roots(&whole);
    files.retain(|file| {
        root_of(&roots, file.path()).is_none_or(|root| {
            let is_beside = !file.path()[root.len()..].contains('/');
            is_beside && file.format.name == FORMAT.name && (is_output(file) || !has_workload(file))
        })
    });
    let kept = BTreeSet::from_iter(files.iter().map(File::path));
    (tree.hosts).retain(|path, _| root_of(&roots, path).is_none() || kept.contains(path.as_str()));
}

/// Whether only `helm test` creates an object.
fn is_test(object: &Item) -> bool {
    let annotations = object.field("metadata.annotations");
    let mut hooks = annotations
        .into_iter()
        .flat_map(|all| &all.items)
        .filter(|entry| entry.key == "helm.sh/hook");
    hooks.any(|hook| {
        hook.value
            .split(',')
            .all(|event| event.trim().starts_with("test"))
    })
}

/// Adds the manifests of the charts. Removes their tests, also from the given output of `helm template`.
pub(super) fn add_charts(intake: &mut Intake<'_>, files: &mut Vec<File>) {
    render_charts(intake, files);
    for file in files {
        file.root.items.retain(|object| !is_test(object));
    }
}

/// Does nothing if other manifests, Compose files or an inventory describe the cluster.
fn render_charts(intake: &mut Intake<'_>, files: &mut Vec<File>) {
    if files
        .iter()
        .any(|file| has_workload(file) || is_output(file))
        || intake.has("compose")
        || !intake.inventory.is_empty()
    {
        return;
    }
    let (tree, mut fuel, mut charts) = (intake.with_charts, FUEL, MAX_CHARTS);
    let [mut names, mut declined, mut unused] = [const { BTreeSet::new() }; 3];
    for root in roots(tree) {
        let chart = Loader::load(tree, root, &mut charts);
        match chart.and_then(|chart| Ok((manifests(&chart, &mut fuel)?, chart.name))) {
            Ok((rendered, name)) => {
                files.extend(rendered);
                names.insert(label(&name));
            }
            Err(why) => {
                let name = file_name(folder(root));
                declined.insert(why.about(if name.trim_matches('.').is_empty() {
                    "Chart.yaml"
                } else {
                    name
                }));
                continue;
            }
        }
        for path in tree.starting_with(root) {
            let inside = &path[root.len()..];
            let is_values = inside.contains("values") && is_among(extension(path), "yaml yml");
            if (is_values || is_among(file_name(path), "Chart.yaml values.schema.json"))
                && !inside.contains("templates/")
            {
                // Counts it as read.
                files.extend(
                    tree.read("", path)
                        .map(|source| File::derived(&FORMAT, &source.unquoted(1), Vec::new())),
                );
                let is_other = inside != "values.yaml"
                    && !inside.starts_with("charts/")
                    && !inside.starts_with("ci/");
                unused.extend((is_values && is_other).then(|| label(path)));
            }
        }
    }
    intake.assume_about_all("kubernetes-chart", names);
    intake.assume_about_all("kubernetes-chart-values", unused);
    intake.assume_about_all("unread-chart", declined);
}

/// The output of each template of a chart and its subcharts.
fn manifests(root: &Chart, fuel: &mut usize) -> Result<Vec<File>> {
    let (mut pending, mut all) = (vec![(root.name.clone(), root)], Vec::new());
    while let Some((path, chart)) = pending.pop() {
        pending.extend(
            chart
                .subcharts
                .iter()
                .map(|inner| (format!("{path}/charts/{}", inner.name), inner)),
        );
        for (inside, source) in &chart.templates {
            let name = format!("{path}/{inside}");
            let nodes = parse::parse(&source.text).map_err(|why| why.of(&name))?;
            all.push((name, nodes, source, chart, format!("{path}/templates")));
        }
    }
    // Of two definitions Helm keeps that of the first file in this order, unless it is empty.
    all.sort_by_cached_key(|(name, ..)| (name.matches('/').count(), name.clone()));
    let mut templates = BTreeMap::new();
    for (file, nodes, ..) in all.iter().rev() {
        templates.insert(file.as_str(), (file.as_str(), &nodes[..]));
        for node in nodes {
            if let ["define", name] = node.tokens[..] {
                let name = name.trim_matches(['"', '`']);
                let is_empty = (node.body.iter())
                    .all(|inner| inner.tokens.is_empty() && inner.text.trim().is_empty());
                if !is_empty || !templates.contains_key(name) {
                    templates.insert(name, (file.as_str(), &node.body[..]));
                }
            }
        }
    }
    let (mut renderer, mut files) = (Renderer { templates, fuel }, Vec::new());
    for (name, _, source, chart, base) in all
        .iter()
        .filter(|(name, ..)| !file_name(name).starts_with('_'))
    {
        let mut dot = chart.context(&root.name);
        dot["Template"] = json!({ "BasePath": base, "Name": name });
        renderer.pay_for(&dot, 0)?;
        match renderer.template(name, &Rc::new(dot), 0) {
            // Notes are no manifest. They count only if they stop the installation.
            Err(why) if !name.ends_with("NOTES.txt") || is_among(&why.what, "fail required") => {
                return Err(why);
            }
            Ok(output) if !name.ends_with("NOTES.txt") => {
                files.push(file(source, &output).map_err(|why| why.of(name))?)
            }
            _ => {}
        }
    }
    if files.is_empty() {
        return Err("templates/".into());
    }
    Ok(files)
}

/// The output of a template. Findings give its lines without quoting them, as values may be secret.
fn file(template: &Source, output: &Output) -> Result<File> {
    let mut generated = Generated::new(&template.path, false);
    generated.is_paraphrase = true;
    let mut is_start = true;
    for pieces in output.split_inclusive(|(_, piece)| piece.ends_with('\n')) {
        let line = String::from_iter(pieces.iter().map(|(_, piece)| piece.as_str()));
        let line = line.replace(NO_VALUE, "").replace(UNKNOWN, "x");
        let mut line = line.trim_end_matches(['\r', '\n']);
        // Helm also splits `---kind: Pod`, and trims the start of each document.
        if let Some(rest) = line.strip_prefix("---") {
            generated.push("---", pieces[0].0);
            (line, is_start) = (rest, true);
        }
        if is_start {
            line = line.trim_start();
            is_start = line.is_empty();
        }
        generated.push(line, pieces[0].0);
    }
    let file = File::read_as(&FORMAT, &generated.into_source("", &template.path));
    match file.root.items.iter().find(|item| item.key == "unread") {
        Some(document) => Err(Declined::from("YAML").at(document.place.line())),
        None => Ok(file),
    }
}
