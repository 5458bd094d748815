//! The assumptions of a result in words: in brief for a summary, and in full.

use crate::analysis::assumptions::software::{
    AS_PACKAGED, DATA_SIZE, IS_RANGE, SETTING, WRITE_RATE,
};
use crate::analysis::assumptions::{Assumed, DESIGNS, abridged, readable};
use crate::report::document::{Details, Document};
use crate::report::text::fact::{FACT_WIDTH, Fact, Shown, Topic};
use crate::report::text::layout::display_width;
use crate::report::text::{forecast, numbers};
use quorate_core::automaton::Nanos;
use quorate_core::diagnostic::{Diagnostic, Wording, message};
use quorate_core::grouping::{distinct, group_entry};
use serde_json::Value;
use std::fmt;

/// The lists, as they follow the details of a result.
impl fmt::Display for Assumed {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let text = Document::of(self, Wording::NEUTRAL).terminal();
        if text.is_empty() {
            return Ok(());
        }
        write!(f, "\n{text}")
    }
}

impl Details for Assumed {
    fn add_to(&self, document: &mut Document) {
        if !self.assumptions.is_empty() {
            document.heading(message("assumptions-title"));
        }
        for assumption in grouped(&self.assumptions) {
            document.list_item(readable(&assumption));
        }
        if !self.not_modelled.is_empty() {
            let causes = Vec::from_iter(self.not_modelled.iter().map(readable));
            document.sentence(message("assumptions-all-omitted").value("causes", causes));
            document.sentences(effects(self, None));
        }
    }
}

/// What each omission that can change the answer does to it, in one `design` or in any.
pub(crate) fn effects(assumed: &Assumed, design: Option<&str>) -> Vec<Diagnostic> {
    let applies = |omission: &&Diagnostic| {
        let names = omission.values.get(DESIGNS).and_then(Value::as_array);
        (names.zip(design)).is_none_or(|(names, design)| names.iter().any(|name| name == design))
    };
    distinct(
        assumed
            .decisive_omissions()
            .filter(applies)
            .map(|omission| {
                let mut effect =
                    message("assumptions-effect").value("effect", &omission.values["effect"]);
                let designs = omission.values.get_key_value(DESIGNS);
                effect
                    .values
                    .extend(designs.map(|(key, names)| (key.clone(), names.clone())));
                readable(&effect)
            }),
    )
}

/// The entries, with those that differ only in their name as one.
pub(crate) fn grouped(entries: &[Diagnostic]) -> Vec<Diagnostic> {
    let mut groups: Vec<(Diagnostic, Vec<Value>)> = Vec::new();
    for entry in entries {
        let mut entry = entry.clone();
        let name = entry.values.remove("name");
        group_entry(&mut groups, entry).extend(name);
    }
    let named = |(entry, names): (Diagnostic, Vec<Value>)| {
        if names.is_empty() {
            entry
        } else {
            entry.value("name", abridged(&names))
        }
    };
    groups.into_iter().map(named).collect()
}

/// A line each for the date of the demand, the failure rates, the data, the causes that are left out, costly
/// defaults and the clients, as far as they matter.
pub(crate) fn brief(assumed: &Assumed, of_clients: Shown, wording: Wording) -> Vec<Fact> {
    let required = dates_of_demand(assumed)
        .chain(rates(assumed))
        .chain(workload(assumed))
        .chain(omitted(assumed, wording));
    (required.map(|text| Topic::Assumed.always(text)))
        .chain(costly_defaults(assumed).map(|text| Topic::Improve.always(text)))
        .chain(clients(assumed).map(|text| Topic::Assumed.with(of_clients, text)))
        .collect()
}

/// Like [`brief`], where only one line is sure of its room: how often a server fails, and the assumed
/// `price` of an hour of downtime.
pub(crate) fn one_line(assumed: &Assumed, price: Option<&str>, wording: Wording) -> Vec<Fact> {
    let rates = match (mtbf_of_servers(assumed), source_of_rates(assumed)) {
        (Some(mtbf_s), _) => Some(server_fails(mtbf_s)),
        (None, source) => source.map(|source| message("assumptions-rates").value("source", source)),
    };
    let price = price.map(|price| message("assumptions-price").value("price", price));
    let main = Vec::from_iter(rates.into_iter().chain(price));
    let main = (!main.is_empty()).then(|| message("assumptions-main").value("list", main));
    let required = main.into_iter().chain(dates_of_demand(assumed));
    let optional = (omitted(assumed, wording).into_iter())
        .chain(workload(assumed))
        .chain(clients(assumed))
        .chain(settings(assumed));
    let facts = required.map(|text| Topic::Assumed.always(text));
    facts
        .chain(costly_defaults(assumed).map(|text| Topic::Improve.if_room(text)))
        .chain(optional.map(|text| Topic::Assumed.if_room(text)))
        .collect()
}

fn server_fails(mtbf_s: f64) -> Diagnostic {
    let time = match numbers::rounded(mtbf_s / Nanos::SECONDS_PER_YEAR, 2) {
        1.0 => return message("assumptions-server-fails-yearly"),
        years @ 1.0.. => message("horizon-years").value("years", years),
        _ => message("horizon-short").value("time", forecast::duration(mtbf_s)),
    };
    message("assumptions-server-fails").value("time", time)
}

/// The central MTBF, if all servers of all designs have the same.
fn mtbf_of_servers(assumed: &Assumed) -> Option<f64> {
    let all = with_code(assumed, "assumed-node").map(|entry| entry.values.get("mtbf_s"));
    match distinct(all)[..] {
        [only] => only?.as_f64(),
        _ => None,
    }
}

/// As many of the causes that are left out as fit on a line, and at least one.
fn omitted(assumed: &Assumed, wording: Wording) -> Option<Diagnostic> {
    // Causes that only some designs lack come last.
    let is_partial = |entry: &&Diagnostic| entry.values.contains_key(DESIGNS);
    let (partial, common): (Vec<_>, Vec<_>) = assumed.not_modelled.iter().partition(is_partial);
    let causes = Vec::from_iter(common.into_iter().chain(partial).map(readable));
    let first = |count: usize| {
        let text = match causes.len() - count {
            0 => message("assumptions-omitted"),
            more => message("assumptions-omitted-and-more").value("count", more),
        };
        text.value("causes", &causes[..count])
    };
    // The full stop takes a column too.
    let fits = |line: &Diagnostic| display_width(&line.text(wording)) < FACT_WIDTH;
    let fitting = (1..=causes.len()).rev().map(first).find(fits);
    fitting.or_else(|| (!causes.is_empty()).then(|| first(1)))
}

/// The date of a growing demand, and a peak beyond the planning year, if all designs share them.
fn dates_of_demand(assumed: &Assumed) -> impl Iterator<Item = Diagnostic> {
    let entries = assumed.assumptions.iter();
    let common = entries.filter(|entry| !entry.values.contains_key(DESIGNS));
    common.filter_map(|entry| match entry.code.as_str() {
        "assumed-demand-today" => Some(message("assumptions-demand-today").value("text", entry)),
        "assumed-demand-series" => Some(message("assumptions-demand-series").value("text", entry)),
        "assumed-demand-after" | "assumed-demand-series-after" | "assumed-demand-later-peak" => {
            Some(readable(entry))
        }
        _ => None,
    })
}

/// How clients connect, if any service has a path.
pub(crate) fn clients(assumed: &Assumed) -> Option<Diagnostic> {
    let mut entries = assumed.assumptions.clone();
    entries.retain(|entry| entry.code.starts_with("assumed-clients-"));
    match &grouped(&entries)[..] {
        [] => None,
        [only] => Some(message("assumptions-clients").value("text", readable(only))),
        _ => Some(message("assumptions-clients-differ")),
    }
}

/// The amount of data and the write rate, where they are ranges. The first system stands for all.
pub(crate) fn workload(assumed: &Assumed) -> Option<Diagnostic> {
    let range_of = |code| {
        let mut entries = with_code(assumed, code);
        let entry = entries.find(|entry| entry.values.get(IS_RANGE) == Some(&Value::Bool(true)))?;
        entry.values.get("amount")
    };
    Some(match (range_of(DATA_SIZE), range_of(WRITE_RATE)) {
        (Some(size), Some(rate)) => message("assumptions-workload")
            .value("size", size)
            .value("rate", rate),
        (Some(size), None) => message("assumptions-data-size").value("size", size),
        (None, rate) => message("assumptions-write-rate").value("rate", rate?),
    })
}

/// The packaged defaults that cost downtime.
fn costly_defaults(assumed: &Assumed) -> impl Iterator<Item = Diagnostic> {
    let caveats = with_code(assumed, AS_PACKAGED).map(|entry| entry.values.get("caveat"));
    caveats.map(|caveat| message("assumptions-as-packaged").value("caveat", caveat))
}

/// How many settings differ from the packaged defaults, in any design.
fn settings(assumed: &Assumed) -> Option<Diagnostic> {
    let count = with_code(assumed, SETTING).count();
    (count > 0).then(|| message("assumptions-settings").value("count", count))
}

fn with_code<'a>(assumed: &'a Assumed, code: &'static str) -> impl Iterator<Item = &'a Diagnostic> {
    assumed
        .assumptions
        .iter()
        .filter(move |entry| entry.is(code))
}

/// Where the failure rates come from, if anything fails at random.
fn source_of_rates(assumed: &Assumed) -> Option<Diagnostic> {
    let has = |code| with_code(assumed, code).next().is_some();
    let profiles =
        with_code(assumed, "assumed-profile-rates").filter_map(|entry| entry.values.get("profile"));
    let profiles = Vec::from_iter(profiles);
    let mixed = Vec::from_iter(with_code(assumed, "assumed-mixed-rates"));
    Some(
        match (&profiles[..], &mixed[..], has("assumed-scenario-rates")) {
            ([], [], true) => message("assumptions-of-scenario"),
            ([profile], [], false) => message("assumptions-of-profile").value("profile", profile),
            ([], [mixed], false) => message("assumptions-of-both")
                .value("own", mixed.values.get("own"))
                .value("profile", mixed.values.get("profile")),
            ([], [], false) if !has("assumed-varies") || !has("assumed-node") => return None,
            _ => message("assumptions-of-each-design"),
        },
    )
}

/// The source of the failure rates, and what the intervals cover.
fn rates(assumed: &Assumed) -> Option<Diagnostic> {
    let has = |code| with_code(assumed, code).next().is_some();
    let Some(source) = source_of_rates(assumed) else {
        return has("assumed-central-values").then(|| message("assumptions-central-values-only"));
    };
    let text = if has("assumed-other-inputs-exact") {
        let mut names = Vec::from_iter(
            with_code(assumed, "assumed-range").map(|entry| entry.values.get("name")),
        );
        names.dedup();
        message("assumptions-with-ranges").value("count", names.len())
    } else if has("assumed-central-values") {
        message("assumptions-at-central-values")
    } else {
        message("assumptions-exact")
    };
    Some(text.value("source", source))
}
