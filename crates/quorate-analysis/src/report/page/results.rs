//! The saved results that a report is made of: the JSON files of commands.

use super::commands::command;
use super::names::{Subject, names};
use super::record::SavedFailures;
use super::saved::{self, Body, Header, Pair, Run};
use crate::analysis::decision::{Decision, DesignFigures};
use crate::analysis::explain::Explanation;
use crate::report::files::json::FILES;
use crate::report::series_styles;
use quorate_core::data::revision;
use quorate_core::diagnostic::Diagnostic;
use quorate_core::scenario::advice::Costs;
use quorate_core::sort::Sort;
use quorate_runner::design::inventory::{Cost, Inventory};
use quorate_runner::record::{SCHEMA, ServiceOutcome};
use serde_json::{Map, Value, json};
use std::path::{Path, PathBuf};

/// The kinds of results, by the names of their files. `plan`, `load`, `solve-for` and `capacity` are
/// read too.
pub const KINDS: [&str; 8] = [
    "run", "compare", "claims", "advise", "explain", "reasons", "explore", "slo",
];

/// Every kind of result that a report reads. The length of [`KINDS`] is part of its public type.
pub fn kinds() -> impl Iterator<Item = &'static str> {
    KINDS
        .into_iter()
        .chain(["plan", "load", "solve-for", "capacity"])
}

/// The results of several commands.
#[derive(Clone, Debug, Default)]
pub struct Results {
    /// In the order of [`kinds`], and within a kind as they were added.
    documents: Vec<Document>,
    /// Tables of failures, each with the folder of its scripts if they were saved.
    failures: Vec<(SavedFailures, Option<PathBuf>)>,
}

/// The result of one command.
#[derive(Clone, Debug)]
struct Document {
    kind: &'static str,
    folder: String,
    /// As it was saved, for the later pages.
    value: Value,
    header: Header,
    body: Body,
}

/// A design on the page, and where its numbers are.
pub(super) struct Design<'a> {
    pub name: String,
    pub document: usize,
    /// Its index in a comparison.
    index: Option<usize>,
    pub run: &'a Run,
    /// The paired differences and the decision of its comparison.
    pub pairs: &'a [Pair],
    pub decision: Option<&'a Decision>,
}

impl<'a> Design<'a> {
    pub fn service(&self, name: &str) -> Option<&'a ServiceOutcome> {
        self.run.outcome.service(name)
    }

    /// Whether it is a static k-of-n model.
    pub fn is_static(&self) -> bool {
        self.run.outcome.is_arithmetic()
    }

    /// Its figures in the decision of its comparison, and the service that they are about.
    pub fn figures(&self) -> Option<(&'a DesignFigures, &'a str)> {
        let decision = self.decision?;
        Some((decision.designs.get(self.index?)?, &decision.service))
    }

    /// Its yearly cost. Earlier releases recorded only the number of its machines.
    pub fn cost(&self, costs: &Costs) -> Option<Cost> {
        let cost = match &self.run.header.design {
            Some(described) => Inventory::from(described).cost(costs),
            None => costs
                .per_year(&[("node".to_owned(), self.run.header.nodes? as f64)])
                .map(|per_year| Cost {
                    per_year,
                    ..Cost::default()
                }),
        };
        cost.ok()
    }

    /// Whether both are results of one design. A comparison keeps all that it was asked to compare.
    fn repeats(&self, other: &Design<'_>) -> bool {
        let (ours, theirs) = (&self.run.header, &other.run.header);
        let is_same = ours.fingerprint.is_some() && ours.fingerprint == theirs.fingerprint;
        // An override to the scenario's own value changes the fingerprint, but no figure.
        let is_variant = ours.varied.is_empty() != theirs.varied.is_empty()
            && ours.option(FILES) == theirs.option(FILES)
            && ours.design == theirs.design
            && self.headlines() == other.headlines();
        (is_same || is_variant || ours == theirs)
            && ours.revision == theirs.revision
            && self.document != other.document
    }

    fn headlines(&self) -> Value {
        let outcome = &self.run.outcome;
        let shares = outcome.services.iter().map(|(_, service)| {
            [false, true].map(|by_requests| service.expected_share(by_requests).estimate)
        });
        json!([
            Vec::from_iter(shares),
            outcome.disaster_recovery,
            outcome.data_loss
        ])
    }

    /// Which result of a design is shown: a complete one, then one with paired differences, then
    /// the most precise.
    fn merit(&self) -> (bool, bool, f64) {
        let services = self.run.outcome.services.iter();
        let widths = services.map(|(_, service)| {
            service
                .failures_beyond_downtime()
                .unwrap_or(service.unavailability)
                .half_width()
        });
        (
            !self.run.outcome.interrupted,
            self.index.is_some(),
            -widths.sum::<f64>(),
        )
    }
}

impl Results {
    /// Adds what is in a file `KIND.json`.
    pub fn add(&mut self, kind: &str, text: &str) -> Result<(), String> {
        self.add_from("", kind, text)
    }

    /// Like [`Results::add`], with the file's folder, which distinguishes results that differ in
    /// nothing else. Duplicates are ignored.
    pub fn add_from(&mut self, folder: &str, kind: &str, text: &str) -> Result<(), String> {
        let value: Value = serde_json::from_str(text)
            .map_err(|error| format!("it is not valid JSON: {error}; run the command again"))?;
        let has_schema = value
            .get("schema")
            .or_else(|| value["designs"][0].get("schema"));
        if has_schema.and_then(Value::as_u64) != Some(u64::from(SCHEMA)) {
            return Err(format!(
                "its `schema` is not {SCHEMA}: it was written by another version, or is not a \
                 result; run the command again"
            ));
        }
        let Some((rank, kind)) = kinds().enumerate().find(|(_, name)| *name == kind) else {
            let names = kinds().collect::<Vec<_>>().join(", ");
            return Err(format!("a report cannot show `{kind}`; it shows {names}"));
        };
        // `load` saves several designs in one file.
        let several = value["designs"]
            .as_array()
            .filter(|_| kind == "load")
            .cloned();
        for value in several.unwrap_or_else(|| vec![value]) {
            if self
                .documents
                .iter()
                .any(|old| old.kind == kind && old.value == value)
            {
                continue;
            }
            let (header, body) = saved::read(kind, &value).map_err(|error| {
                format!("it is no result of `{kind}`: {error}; run the command again")
            })?;
            let before = |old: &Document| kinds().position(|kind| kind == old.kind) <= Some(rank);
            let document = Document {
                kind,
                folder: folder.to_owned(),
                value,
                header,
                body,
            };
            self.documents
                .insert(self.documents.partition_point(before), document);
        }
        Ok(())
    }

    /// Adds a table of failures, whose scripts are in `folder`.
    #[doc(hidden)]
    pub fn add_failures(&mut self, failures: SavedFailures, folder: Option<&Path>) {
        self.failures.push((failures, folder.map(Path::to_owned)));
    }

    /// The table of failures of exactly this design and service, and the folder of its scripts.
    pub(super) fn failures_of(
        &self,
        design: &Header,
        service: &str,
    ) -> Option<(&SavedFailures, Option<&Path>)> {
        let (saved, folder) = self.failures.iter().find(|(saved, _)| {
            design.fingerprint.as_ref() == Some(&saved.fingerprint) && saved.service == service
        })?;
        Some((saved, folder.as_deref()))
    }

    /// Whether no result has been added.
    pub fn is_empty(&self) -> bool {
        self.documents.is_empty()
    }

    /// The first result of a kind.
    pub fn get(&self, kind: &str) -> Option<&Value> {
        let mut documents = self.documents.iter();
        let first = documents.find(|document| document.kind == kind);
        first.map(|document| &document.value)
    }

    /// The data of the page: the first result of each kind under its name, all others under
    /// `more`, and which design is where.
    pub(super) fn data(&self) -> Map<String, Value> {
        let mut data = Map::new();
        let mut more = Vec::new();
        let (names, designs) = (self.names(), self.designs());
        let at = |index: usize| self.index_in_kind(index);
        for document in &self.documents {
            if data.contains_key(document.kind) {
                more.push(json!({ "kind": document.kind, "result": document.value }));
            } else {
                data.insert(document.kind.to_owned(), document.value.clone());
            }
        }
        let competes = designs.iter().any(|design| !design.is_static());
        let size_styles = series_styles::of_sizes(&names[..designs.len()]);
        let designs = designs.iter().enumerate().map(|(position, design)| {
            let services = design.run.outcome.services.iter();
            let hiding = services.filter(|(_, service)| service.hides_failures());
            let by_requests = Vec::from_iter(hiding.map(|(name, _)| name));
            json!({
                "name": design.name,
                "by_requests": by_requests,
                "claim": competes && design.is_static(),
                "kind": self.documents[design.document].kind,
                "result": at(design.document),
                "place": design.index,
                "style": size_styles.as_ref().map(|styles| styles[position]),
            })
        });
        data.insert("designs".to_owned(), designs.collect());
        data.insert("names".to_owned(), self.titles(&names));
        data.insert("more".to_owned(), Value::Array(more));
        data
    }

    /// The index of a document among those of its kind.
    fn index_in_kind(&self, index: usize) -> usize {
        let kind = self.documents[index].kind;
        let before = self.documents[..index].iter();
        before.filter(|document| document.kind == kind).count()
    }

    /// The designs of runs and comparisons, with names that tell them apart.
    pub(super) fn designs(&self) -> Vec<Design<'_>> {
        let named = self.runs().into_iter().zip(self.names());
        named.map(|(run, name)| Design { name, ..run }).collect()
    }

    /// Every result with the name of its design: the runs, then the results of other commands.
    pub(super) fn all(&self) -> impl Iterator<Item = (String, &Header)> {
        let runs = self.runs().into_iter().map(|design| &design.run.header);
        let others = self.others().map(|(_, document)| &document.header);
        self.names().into_iter().zip(runs.chain(others))
    }

    pub(super) fn bodies(&self) -> impl Iterator<Item = &Body> {
        self.documents.iter().map(|document| &document.body)
    }

    /// The results of a command other than `run` and `compare`, with the names of their designs.
    pub(super) fn of_kind(
        &self,
        kind: &'static str,
    ) -> impl Iterator<Item = (String, &Header, &Body)> {
        let named = self
            .names()
            .into_iter()
            .skip(self.runs().len())
            .zip(self.others());
        named.filter_map(move |(name, (_, document))| {
            (document.kind == kind).then_some((name, &document.header, &document.body))
        })
    }

    /// The results of `explain` about a whole service.
    pub(super) fn reasons(&self) -> impl Iterator<Item = (String, &Explanation)> {
        self.of_kind("reasons")
            .filter_map(|(name, _, body)| match body {
                Body::Reasons(reasons) => Some((name, &**reasons)),
                _ => None,
            })
    }

    /// The services of all designs.
    #[cfg(feature = "terminal")]
    #[doc(hidden)]
    pub fn services(&self) -> Vec<&str> {
        let runs = self.runs().into_iter();
        let services = runs.flat_map(|design| &design.run.outcome.services);
        let names = std::collections::BTreeSet::from_iter(services.map(|(name, _)| name.as_str()));
        names.into_iter().collect()
    }

    /// The designs under the names of their scenarios, each once.
    fn runs(&self) -> Vec<Design<'_>> {
        let mut designs: Vec<Design<'_>> = Vec::new();
        for (document, Document { kind, body, .. }) in self.documents.iter().enumerate() {
            let Body::Runs {
                runs,
                pairs,
                decision,
            } = body
            else {
                continue;
            };
            for (index, run) in runs.iter().enumerate() {
                let design = Design {
                    name: run.outcome.scenario.clone(),
                    document,
                    index: (*kind == "compare").then_some(index),
                    run,
                    pairs,
                    decision: decision.as_deref(),
                };
                let mut repeated = designs.iter().filter(|other| design.repeats(other));
                if repeated.all(|other| design.merit() > other.merit()) {
                    designs.retain(|other| !design.repeats(other));
                    designs.push(design);
                }
            }
        }
        designs
    }

    /// Names of the designs, then of the other results that are about one scenario.
    fn names(&self) -> Vec<String> {
        let folder = |document: usize| self.documents[document].folder.as_str();
        let designs = self.runs();
        let designs = designs.iter().map(|design| Subject {
            result: &design.run.header,
            folder: Some(folder(design.document)),
        });
        let others = self.others().map(|(_, document)| Subject {
            result: &document.header,
            folder: None,
        });
        names(&designs.chain(others).collect::<Vec<_>>())
    }

    fn others(&self) -> impl Iterator<Item = (usize, &Document)> {
        let documents = self.documents.iter().enumerate();
        documents.filter(|(_, document)| !["run", "compare"].contains(&document.kind))
    }

    /// The names of the results that are no runs, by kind.
    fn titles(&self, names: &[String]) -> Value {
        let mut titles: Map<String, Value> = Map::new();
        let names = &names[self.runs().len()..];
        for ((_, document), name) in self.others().zip(names) {
            let of_kind = titles.entry(document.kind).or_insert_with(|| json!([]));
            if let Value::Array(of_kind) = of_kind {
                of_kind.push(json!(name));
            }
        }
        Value::Object(titles)
    }

    pub(super) fn title(&self) -> String {
        if let Some((_, _, Body::Claims(report))) = self.of_kind("claims").next()
            && let Some(document) = report
                .claims
                .first()
                .and_then(|claim| claim.document.as_ref())
        {
            return document.clone();
        }
        let mut names = self.names();
        match self.runs().len() {
            0 => {
                names.order();
                names.dedup();
            }
            designs => names.truncate(designs),
        }
        names.join(", ")
    }

    /// The commands that make these results again.
    pub(super) fn commands(&self) -> Vec<String> {
        let documents = self.documents.iter();
        let mut all: Vec<String> = documents
            .map(|document| command(document.kind, &document.headers(), &document.body))
            .collect();
        all.dedup();
        all
    }

    /// The warning that names the results which predate the last correction of a model.
    #[doc(hidden)]
    pub fn earlier_model_warning(&self) -> Option<Diagnostic> {
        let runs = self.runs().into_iter().map(|design| design.document);
        let documents = runs.chain(self.others().map(|(index, _)| index));
        let earlier = self
            .all()
            .zip(documents)
            .filter(|((_, header), _)| header.revision < u64::from(revision::LATEST));
        let results = Vec::from_iter(earlier.map(|((name, _), index)| {
            let file = format!("{}.json", self.documents[index].kind);
            if name.is_empty() {
                file
            } else {
                format!("{name} ({file})")
            }
        }));
        let warning = Diagnostic::warning("report-earlier-models");
        (!results.is_empty()).then(|| warning.value("results", results))
    }

    /// Whether any result lacks its settings.
    pub(super) fn has_old(&self) -> bool {
        let mut headers = self.documents.iter().flat_map(Document::headers);
        headers.any(|header| header.settings.is_none())
    }
}

impl Document {
    /// The headers of its runs, or else its own header.
    fn headers(&self) -> Vec<&Header> {
        match &self.body {
            Body::Runs { runs, .. } => runs.iter().map(|run| &run.header).collect(),
            _ => vec![&self.header],
        }
    }
}

/// The saved results of a kind in the data of a page.
#[cfg(feature = "terminal")]
pub(super) fn results_in<'a>(data: &'a Value, kind: &'a str) -> impl Iterator<Item = &'a Value> {
    let more = data["more"].as_array().into_iter().flatten();
    let more = more
        .filter(move |entry| entry["kind"] == kind)
        .map(|entry| &entry["result"]);
    data.get(kind).into_iter().chain(more)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn run(scenario: &str, nodes: u64, cause: &str) -> String {
        json!({
            "schema": 1, "scenario": scenario, "nodes": nodes,
            "services": { "web": { "attribution": [{ "cause": cause, "share": 1.0 }], "failover_s": null } },
        })
        .to_string()
    }

    #[test]
    fn invalid_results_are_rejected_with_advice() {
        let mut report = Results::default();
        assert!(
            report
                .add("run", "{")
                .is_err_and(|e| e.contains("not valid JSON"))
        );
        assert!(
            report
                .add("run", "{\"schema\": 99}")
                .is_err_and(|e| e.contains("another version"))
        );
        assert!(report.is_empty());
        assert!(
            report
                .add("run", "{\"schema\": 1, \"scenario\": \"pair\"}")
                .is_ok()
        );
        assert_eq!(report.title(), "pair");
    }

    #[test]
    fn distinct_runs_are_kept_and_identical_runs_are_deduplicated() {
        let mut report = Results::default();
        for (folder, nodes) in [("a", 3), ("b", 5), ("c", 5)] {
            let text = run("pair", nodes, "vip");
            report.add_from(folder, "run", &text).expect("a result");
        }
        let data = report.data();
        assert_eq!(data["designs"].as_array().map(Vec::len), Some(2));
        assert_eq!(data["designs"][0]["name"], "pair (3 nodes)");
        assert_eq!(data["designs"][1]["name"], "pair (5 nodes)");
        assert_eq!(data["more"][0]["result"]["nodes"], 5);
    }

    #[test]
    fn old_static_models_are_recognised_by_their_attribution() {
        let mut report = Results::default();
        report
            .add("run", &run("sum", 4, "count(node.up) >= 2"))
            .expect("a result");
        let alone = report.data();
        assert_eq!(alone["designs"][0]["claim"], false, "it has no rival");
        report
            .add("run", &run("real", 4, "vip & node.up"))
            .expect("a result");
        let data = report.data();
        assert_eq!(data["designs"][0]["claim"], true);
        assert_eq!(data["designs"][1]["claim"], false);
    }
}
