//! The summary of `explain`: the downtime of one service, its root causes, what it is most
//! sensitive to, and why writes are lost.

use super::{AssumptionStyle, Shown, Summary, Topic, design};
use crate::analysis::explain::Explanation;
use crate::report::document::{Table, Tone};
use crate::report::text::explain::{lost_writes, uncertainty};
use crate::report::text::numbers::{self, significant, trimmed_percent};
use crate::report::text::risks;
use crate::report::{causes, settings};
use quorate_core::diagnostic::{Diagnostic, Language, Severity, Wording, message};
use quorate_core::scenario::dependency::DEPENDENCY;
use quorate_engine::estimate::Estimate;
use quorate_runner::experiments::explain::sensitivity::Sensitivity;
use quorate_runner::record::breakdown::Breakdown;
use quorate_runner::record::causes::RootCause;
use quorate_runner::record::main_cause::whole_percent;

/// The risks that have a row of their own.
const RISKS: usize = 5;
/// A setting with a smaller elasticity is not worth a sentence.
const NOTABLE_ELASTICITY: f64 = 0.05;

/// The summary of an explanation.
pub fn of(explanation: &Explanation, wording: Wording) -> Summary {
    let language = wording.language();
    let service = explanation.label(language);
    let stores = explanation.lost_writes_by_store.iter();
    let losses = Vec::from_iter(stores.flat_map(lost_writes::sentences));
    let mut summary = Summary::new(wording).with_assumptions(AssumptionStyle::ONE_LINE);
    let about = |sentence: Diagnostic| {
        let sentence = sentence.value("service", service);
        sentence.value("design", &explanation.scenario)
    };
    if explanation.interrupted {
        summary.verdict(Tone::Undecided, &message("explain-interrupted"));
    }
    if let Some(excess) = explanation.excess_failures {
        summary.verdict(Tone::Bad, &design::request_cause(excess, service));
    }
    let lead = uncertainty::lead(explanation, service, language);
    summary.add_verdicts(Tone::Neutral, &lead);
    // The first says which input to measure.
    let mut of_ranges = uncertainty::sentences(explanation, language).into_iter();
    summary.add_facts(Topic::Range, Shown::Always, of_ranges.next());
    let (downtime, parts) = &explanation.expected();
    match downtime {
        Some(downtime) if downtime.estimate > 0.0 => {
            let interval = numbers::duration_interval(downtime, language);
            let verdict = if interval.is_empty() {
                about(message("explain-downtime-exact"))
            } else {
                about(message("explain-downtime"))
                    .value("interval", interval)
                    .value("level", trimmed_percent(explanation.confidence))
            };
            let verdict = verdict.value("downtime", numbers::duration(downtime));
            if lead.is_none() {
                summary.verdict(Tone::Neutral, &verdict);
            }
            summary.verdict(Tone::Neutral, &why(parts, language));
            if parts.risks.is_empty() {
                summary.table(root_causes(&summary, parts, downtime));
            } else {
                summary.fact(Topic::Cause.always(risks::floor(&parts.risks)));
                summary.table(risk_table(parts, downtime, wording));
            }
            // Importance is measured at the central values, so it may not explain a forecast.
            let component = component(explanation).filter(|_| lead.is_none());
            let levers = strongest(explanation, language).chain(component);
            summary.add_facts(Topic::Improve, Shown::IfRoom, levers);
        }
        Some(downtime) if downtime.high > 0.0 => {
            let verdict =
                about(message("explain-none-observed")).value("bound", numbers::duration(downtime));
            summary.verdict(Tone::Undecided, &verdict);
        }
        _ => summary.verdict(Tone::Neutral, &about(message("explain-never-down"))),
    }
    summary.add_facts(Topic::Data, Shown::Always, losses);
    summary.add_facts(Topic::Range, Shown::IfRoom, of_ranges);
    let is_default = |note: &Diagnostic| note.is("first-service-explained");
    if explanation.diagnostics.iter().any(is_default) {
        summary.finding(&message("explain-other-services"));
    }
    summary.add_cautions(cautions(explanation, service));
    summary
}

/// The main cause, or else the condition that fails.
fn why(parts: &Breakdown, language: Language) -> Diagnostic {
    let main_cause = causes::sentence_of_main_cause(&parts.causes, language);
    match (main_cause, parts.attribution.first()) {
        (Some(sentence), _) => sentence,
        (None, Some(failed)) => message("explain-condition")
            .value("condition", causes::condition(failed, language))
            .value("share", whole_percent(failed.share)),
        (None, None) => message("explain-cause-unknown"),
    }
}

fn risk_table(parts: &Breakdown, downtime: &Estimate, wording: Wording) -> Table {
    let total = [risks::total(downtime, wording)].into_iter();
    let legend = total.chain(risks::fitted_assumption(&parts.risks));
    // The details have the interval of each row.
    let mut header = risks::header(wording);
    let mut rows = risks::rows(&parts.risks, RISKS, wording);
    for row in rows.iter_mut().chain([&mut header]) {
        if row.len() > risks::INTERVAL {
            row.remove(risks::INTERVAL);
        }
    }
    Table {
        numeric: risks::NUMERIC.into(),
        legend: legend.map(|line| line.text(wording)).collect(),
        ..Table::of_texts(header, rows)
    }
}

fn root_causes(summary: &Summary, parts: &Breakdown, downtime: &Estimate) -> Table {
    let language = summary.language();
    let row = |root: &RootCause| {
        let wait = root.mechanisms.first().map(|main| {
            let (wait, share) = (causes::wait(main, language), main.share / root.share);
            let in_part = message("explain-wait-in-part").value("share", whole_percent(share));
            if share > 0.5 {
                wait
            } else {
                summary.text(&in_part.value("wait", wait))
            }
        });
        vec![
            causes::root(root, language),
            whole_percent(root.share),
            // Shares have no interval of their own, so two digits are the most that they support.
            numbers::duration(&rough(downtime.estimate * root.share)),
            wait.unwrap_or_default(),
        ]
    };
    let header = [
        message("explain-column-cause"),
        message("explain-column-share"),
        message("column-downtime"),
        message("explain-column-wait"),
    ];
    Table {
        numeric: vec![1, 2],
        ..Table::of_texts(
            summary.texts(&header),
            parts.causes.root_causes.iter().map(row).collect(),
        )
    }
}

/// A number that is known to about a tenth.
fn rough(estimate: f64) -> Estimate {
    let mut rough = numbers::exact(estimate);
    (rough.low, rough.high) = (0.9 * estimate, 1.1 * estimate);
    rough
}

/// The strongest MTBF or MTTR, and the strongest of the other settings.
fn strongest(explanation: &Explanation, language: Language) -> impl Iterator<Item = Diagnostic> {
    let is_notable = |input: &&Sensitivity| {
        let is_significant = input.elasticity.low > 0.0 || input.elasticity.high < 0.0;
        is_significant && input.elasticity.estimate.abs() >= NOTABLE_ELASTICITY
    };
    let all = explanation
        .uncertainty
        .as_ref()
        .map_or(&explanation.sensitivity, |over_ranges| {
            &over_ranges.sensitivity
        });
    let notable = || all.iter().filter(is_notable);
    let assumption = notable().find(|input| input.is_assumption());
    let setting = notable().find(|input| !input.is_assumption());
    let sentences = [
        assumption.map(|input| effect(message("explain-assumption"), input, language)),
        setting.map(|input| effect(message("explain-setting"), input, language)),
    ];
    sentences.into_iter().flatten()
}

fn effect(sentence: Diagnostic, input: &Sensitivity, language: Language) -> Diagnostic {
    let elasticity = &input.elasticity;
    let is_precise = elasticity.high - elasticity.low < 0.2 * elasticity.estimate.abs();
    // Near a probability of 1 there is no value that is 1% higher.
    let effect = if is_precise && elasticity.estimate > -100.0 {
        message("explain-effect").value("size", significant(elasticity.estimate.abs(), 2))
    } else {
        message("explain-direction")
    };
    sentence
        .value("name", settings::name(&input.parameter, language))
        .value("effect", effect.value("is_more", elasticity.estimate > 0.0))
}

/// The component that is down during more of the downtime than any other, if that is significant.
fn component(explanation: &Explanation) -> Option<Diagnostic> {
    let [first, others @ ..] = explanation.importance.as_slice() else {
        return None;
    };
    let share = &first.fussell_vesely;
    let is_ahead = others
        .iter()
        .all(|part| part.fussell_vesely.high < share.low);
    (is_ahead && !others.is_empty()).then(|| {
        let sentence = if first.kind == DEPENDENCY {
            message("explain-dependency")
        } else {
            message("explain-component")
        };
        sentence
            .value("component", &first.component)
            .value("share", whole_percent(share.estimate))
    })
}

/// The warnings, then the notes without which the figures would be misread.
fn cautions(explanation: &Explanation, service: &str) -> Vec<Diagnostic> {
    // These concern the run at the central values, which a forecast replaces.
    let is_replaced = |remark: &Diagnostic| {
        explanation.forecast.is_some()
            && ["no-downtime-", "downtime-concentrated", "downtime-partly-"]
                .iter()
                .any(|start| remark.code.starts_with(start))
    };
    let listed = || {
        explanation
            .diagnostics
            .iter()
            .filter(|remark| !is_replaced(remark))
    };
    let is_warning = |note: &&Diagnostic| {
        let is_repeated = !note.is_about_input()
            || design::is_guess(note)
            || design::is_unplaced_demand(note) && note.concerns(&explanation.service);
        note.severity != Severity::Note && is_repeated && !note.is("run-interrupted")
    };
    let warnings = listed().filter(is_warning).map(|warning| {
        let short = design::short_form(warning);
        short.map_or_else(|| warning.clone(), |short| short.value("subject", service))
    });
    let notes = listed().filter_map(|note| match note.code.as_str() {
        "downtime-partly-observed" => Some(message("explain-partly-observed")),
        code => design::IMPORTANT_NOTES
            .contains(&code)
            .then(|| note.clone()),
    });
    warnings.chain(notes).collect()
}
