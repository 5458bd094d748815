//! The response to `compare`: which of two estimated designs has less downtime, and why.
//!
//! A design wins a service only if the two ranges of its downtime do not overlap.

use super::{figures, say};
use crate::lab::language::Language;
use quorate_analysis::runner::assumptions::is_omitted;
use quorate_core::data::words::Text;
use quorate_core::diagnostic::{Diagnostic, message, numbers};
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};

/// The kinds of root cause that are the failure of one machine. Which applies depends on the design.
const SINGLE_FAILURES: [&str; 3] = ["server_crash", "primary_crash", "active_crash"];
/// Omissions that are listed only for a design that models the wider cause.
const DETAILS: [&str; 4] = [
    "not-modelled-retry-storms",
    "not-modelled-cold-caches",
    "not-modelled-traffic-spikes",
    "not-modelled-gray-reactions",
];

/// A design with its response to `estimate`.
#[derive(Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub(crate) struct Side {
    name: String,
    estimate: Estimate,
}

#[derive(Debug, Deserialize)]
struct Estimate {
    stage: String,
    services: Vec<Service>,
    cost: Cost,
}

#[derive(Debug, Deserialize)]
struct Cost {
    currency: String,
    per_year: f64,
}

#[derive(Debug, Deserialize)]
struct Service {
    name: String,
    downtime_s_per_year: [Option<f64>; 3],
    causes: Causes,
}

/// What a comparison needs to know of a service besides its downtime.
#[derive(Debug, Deserialize, Serialize)]
pub(super) struct Causes {
    pub roots: Vec<Root>,
    /// The codes of the causes that are not modelled.
    pub omitted: Vec<String>,
    /// Whether many more requests fail than the downtime explains.
    pub requests_fail: bool,
}

#[derive(Debug, Deserialize, Serialize)]
pub(super) struct Root {
    pub kind: String,
    pub text: Text,
    pub share: f64,
}

impl Root {
    /// Causes of the same class correspond to each other in two designs.
    fn class(&self) -> &str {
        if SINGLE_FAILURES.contains(&self.kind.as_str()) {
            SINGLE_FAILURES[0]
        } else {
            &self.kind
        }
    }
}

impl Service {
    fn low(&self) -> f64 {
        self.downtime_s_per_year[1].unwrap_or(0.0)
    }

    fn high(&self) -> f64 {
        self.downtime_s_per_year[2].unwrap_or(f64::INFINITY)
    }

    fn share(&self, class: &str) -> f64 {
        self.causes
            .roots
            .iter()
            .filter(|root| root.class() == class)
            .map(|root| root.share)
            .sum()
    }

    fn downtime_from(&self, class: &str) -> f64 {
        self.downtime_s_per_year[0].unwrap_or(0.0) * self.share(class)
    }

    fn downtime(&self) -> Diagnostic {
        match self.downtime_s_per_year[0] {
            Some(time) => message("board-about").value("time", figures::about(time)),
            None => message("board-at-most")
                .value("time", figures::with_units(&numbers::length(self.high()))),
        }
    }
}

/// The same service in both designs.
type Pair<'a> = [&'a Service; 2];

fn winner(pair: &Pair) -> Option<usize> {
    (0..2).find(|side| pair[*side].high() < pair[1 - side].low())
}

pub(crate) fn compare(sides: &[Side; 2], language: &Language) -> Value {
    let [first, second] = sides.each_ref().map(|side| &side.estimate.services);
    let mut pairs: Vec<Pair> = (first.iter())
        .filter_map(|one| Some([one, second.iter().find(|other| other.name == one.name)?]))
        .collect();
    let mut sentences = Vec::new();
    if let ([], [one, ..], [other, ..]) = (&pairs[..], &first[..], &second[..]) {
        sentences.push(message("board-different-services").services([&one.name, &other.name]));
        pairs.push([one, other]);
    }
    let (verdict, better) = decide(sides, &pairs, &mut sentences);
    for side in sides {
        if side
            .estimate
            .services
            .iter()
            .any(|one| one.causes.requests_fail)
        {
            sentences.push(message("board-also-fails-requests").value("name", &side.name));
        }
    }
    sentences.push(cost(sides));
    if !are_refined(sides) {
        sentences.push(message("board-preliminary"));
    }
    let sentences: Vec<String> = sentences.iter().map(|one| say(one, language)).collect();
    json!({ "verdict": verdict, "better": better, "says": sentences.join(" ") })
}

fn are_refined(sides: &[Side; 2]) -> bool {
    sides.iter().all(|side| side.estimate.stage == "refined")
}

fn decide(
    sides: &[Side; 2],
    pairs: &[Pair],
    sentences: &mut Vec<Diagnostic>,
) -> (&'static str, Option<usize>) {
    let won = |side: Option<usize>| pairs.iter().filter(move |pair| winner(pair) == side);
    let names = |side| {
        won(side)
            .map(|pair| pair[0].name.as_str())
            .collect::<Vec<_>>()
    };
    let between = |code, side: usize| {
        message(code)
            .value("one", &sides[side].name)
            .value("other", &sides[1 - side].name)
    };
    let Some((side, pair)) = pairs.iter().find_map(|pair| Some((winner(pair)?, pair))) else {
        sentences.push(message("board-undecided"));
        return ("undecided", None);
    };
    let (best, worst) = (pair[side], pair[1 - side]);

    // A design must not win merely because it leaves out a cause that the other includes.
    let is_one_sided = |code: &&String| {
        !is_omitted(code, &worst.causes.omitted) && !DETAILS.contains(&code.as_str())
    };
    let omitted: Vec<Diagnostic> = best
        .causes
        .omitted
        .iter()
        .filter(is_one_sided)
        .map(|code| message(code))
        .collect();
    // The exception: machine failures alone decide it. Most causes rule that out, because they also
    // add to the downtime of machine failures, as when a machine fails during a site outage.
    let of_machines = worst.share(SINGLE_FAILURES[0]);
    let distorts = |one: &Diagnostic| {
        !one.is("not-modelled-software-crashes") && !one.is("not-modelled-overload")
    };
    if !omitted.is_empty()
        && (worst.low() * of_machines <= best.high() || omitted.iter().any(distorts))
    {
        sentences.push(between("board-incomparable", side).value("omitted", &omitted));
        return ("incomparable", None);
    }
    if won(Some(1 - side)).next().is_some() {
        let sentence = between("board-mixed", side).value("won", names(Some(side)));
        sentences.push(sentence.value("lost", names(Some(1 - side))));
        return ("mixed", None);
    }
    let sentence = between("board-better", side).service(&best.name);
    sentences.push(
        sentence
            .value("less", best.downtime())
            .value("more", worst.downtime()),
    );
    // A short simulation misses rare causes.
    if are_refined(sides) {
        sentences.extend(
            reason(best, worst).map(|sentence| sentence.value("name", &sides[1 - side].name)),
        );
    }
    if won(None).next().is_some() {
        sentences.push(message("board-others-undecided").services(names(None)));
    }
    if !omitted.is_empty() {
        sentences.push(between("board-leaves-out", side).value("omitted", &omitted));
    }
    match best.causes.requests_fail {
        true => ("mixed", None),
        false => ("better", Some(side)),
    }
}

/// The class of root causes in which the designs differ most.
fn reason(best: &Service, worst: &Service) -> Option<Diagnostic> {
    let gap = |root: &Root| worst.downtime_from(root.class()) - best.downtime_from(root.class());
    let roots = &worst.causes.roots;
    let root = roots
        .iter()
        .filter(|root| gap(root) > 0.0)
        .max_by(|a, b| gap(a).total_cmp(&gap(b)))?;
    let alike = roots.iter().filter(|other| other.class() == root.class());
    let texts: Vec<&Text> = alike.map(|root| &root.text).collect();
    Some(
        message("board-reason")
            .value("causes", texts)
            .value("time", figures::about(gap(root))),
    )
}

fn cost(sides: &[Side; 2]) -> Diagnostic {
    let [first, second] = sides.each_ref().map(|side| &side.estimate.cost);
    match (first.per_year - second.per_year).abs().round() as u64 {
        0 => message("board-same-cost"),
        amount => message("board-costs-more")
            .value(
                "name",
                &sides[usize::from(second.per_year > first.per_year)].name,
            )
            .value("amount", amount)
            .value("currency", &first.currency),
    }
}
