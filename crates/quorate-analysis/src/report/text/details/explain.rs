//! The details of `explain`: causes, importance measures and sensitivities.

use super::at_central_values;
use crate::analysis::explain::Explanation;
use crate::diagnostic::message;
use crate::estimate::Estimate;
use crate::report::causes;
use crate::report::document::{Cell, Details, Document, cells, headings};
use crate::report::text::explain::uncertainty;
use crate::report::text::risks;
use crate::report::text::{digits, forecast, numbers};
use crate::runner::incidents::risks::Risk;

/// The rows of a ranking that fit on half a screen. JSON has all.
const MAX_ROWS: usize = 12;
/// The characters of a setting's value that fit in half a line.
const MAX_VALUE: usize = 48;

impl Details for Explanation {
    fn add_to(&self, document: &mut Document) {
        if self.forecast.is_some() {
            add_forecast(document, self);
        }
        let title = match self.downtime_s_per_year.as_ref().map(numbers::duration) {
            Some((downtime, interval)) => message("details-explain-title")
                .value("downtime", downtime)
                .value("interval", interval),
            None => message("details-explain-plain-title"),
        };
        document.line(
            title
                .value("design", &self.scenario)
                .value("service", &self.service),
        );
        if self.forecast.is_none() {
            add_risks(document, &self.risks);
        }
        add_causes(document, self);
        add_importance(document, self);
        add_sensitivity(document, self);
        document.sentences([
            message("details-explain-no-effect").value("count", self.without_effect),
            message("details-explain-elasticity").value("runs", self.replications),
            message("details-explain-importance"),
            message("details-explain-risk"),
        ]);
        document.notes(&self.notes);
        if self.interrupted {
            document.line(message("details-explain-interrupted"));
        }
    }
}

fn add_forecast(document: &mut Document, explanation: &Explanation) {
    let language = document.language();
    document.sentences(uncertainty::lead(
        explanation,
        &explanation.service,
        language,
    ));
    document.sentences(uncertainty::sentences(explanation, language));
    if let Some(uncertainty) = &explanation.uncertainty {
        let show = if uncertainty.counts_requests() {
            forecast::percent
        } else {
            forecast::downtime
        };
        let inputs = uncertainty.inputs.iter().take(MAX_ROWS).map(|input| {
            let flip = uncertainty
                .decision
                .break_evens
                .iter()
                .find(|flip| flip.input == input.input);
            let flip = flip.map(|flip| {
                message("details-explain-flip")
                    .value("is_above", flip.above)
                    .value("value", &flip.value)
            });
            cells![
                &input.input,
                digits::range(&input.between[0], &input.between[1], language),
                forecast::probability_cell(input.share),
                input.unavailability.map(show).join(", "),
                flip
            ]
        });
        document.table(
            headings([
                "heading-uncertain-input",
                "heading-range",
                "heading-share-of-the-uncertainty",
                "heading-result-at-its-two-ends",
                "heading-decision-flips",
            ]),
            inputs,
        );
        document.table(
            headings([
                "heading-setting",
                "heading-elasticity-of-the-expected-downtime",
            ]),
            uncertainty
                .sensitivity
                .iter()
                .map(|setting| cells![&setting.parameter, elasticity(&setting.elasticity)]),
        );
    }
    add_risks(document, &explanation.expected().1.risks);
    document.line(at_central_values());
}

fn add_risks(document: &mut Document, all: &[Risk]) {
    if !all.is_empty() {
        let wording = document.wording();
        document.table(risks::header(wording), risks::rows(all, all.len(), wording));
        document.sentence(risks::floor(all));
    }
}

fn add_causes(document: &mut Document, explanation: &Explanation) {
    let language = document.language();
    let downtime_s = explanation
        .downtime_s_per_year
        .map_or(0.0, |time| time.estimate);
    let row = |label: String, share: f64| {
        cells![
            label,
            numbers::percent(share),
            numbers::length(share * downtime_s)
        ]
    };
    let roots = explanation.causes.root_causes.iter().take(MAX_ROWS);
    document.table(
        headings([
            "heading-root-cause-and-longest-wait",
            "heading-share",
            "heading-per-year",
        ]),
        roots.map(|root| row(causes::with_share_of_wait(root, language), root.share)),
    );
    let conditions = explanation
        .attribution
        .iter()
        .filter(|part| part.share > 0.0)
        .take(MAX_ROWS);
    document.table(
        headings([
            "heading-failed-condition",
            "heading-share",
            "heading-per-year",
        ]),
        conditions.map(|part| {
            row(
                format!("{}: {}", part.cause, causes::condition(part, language)),
                part.share,
            )
        }),
    );
    let waits = explanation.waited_for.iter().take(MAX_ROWS).map(|wait| {
        let label: Cell = match &wait.rule {
            Some(rule) => rule.to_string().into(),
            None => message("details-explain-still-down").into(),
        };
        cells![
            label,
            numbers::share(&wait.share),
            numbers::length(wait.share.estimate * downtime_s)
        ]
    });
    document.table(
        headings([
            "heading-recovery-waits-for",
            "heading-share",
            "heading-per-year",
        ]),
        waits,
    );
}

fn add_importance(document: &mut Document, explanation: &Explanation) {
    let components = explanation.importance.iter().take(MAX_ROWS).map(|part| {
        cells![
            format!("{} ({})", part.component, part.kind),
            numbers::share(&part.fussell_vesely),
            numbers::share(&part.birnbaum)
        ]
    });
    document.table(
        headings([
            "heading-component",
            "heading-fussell-vesely-importance",
            "heading-birnbaum-importance",
        ]),
        components,
    );
    let then = message("details-then").text(document.wording());
    let cuts = explanation
        .cut_sequences
        .iter()
        .filter(|cut| cut.share.estimate > 0.0)
        .take(MAX_ROWS)
        .map(|cut| {
            let stages: Vec<_> = cut.stages.iter().map(|stage| stage.join(" + ")).collect();
            cells![stages.join(&then), numbers::share(&cut.share)]
        });
    document.table(
        headings([
            "heading-minimal-cut-sequence",
            "heading-share-of-the-downtime",
        ]),
        cuts,
    );
}

fn add_sensitivity(document: &mut Document, explanation: &Explanation) {
    let settings = explanation.sensitivity.iter().map(|setting| {
        cells![
            &setting.parameter,
            shortened(&setting.value),
            elasticity(&setting.elasticity)
        ]
    });
    document.table(
        headings([
            "heading-setting",
            "heading-current-value",
            "heading-elasticity-of-the-downtime",
        ]),
        settings,
    );
    let options = explanation.flips.iter().take(MAX_ROWS).map(|flip| {
        cells![
            &flip.parameter,
            format!("{} -> {}", flip.value, flip.to),
            numbers::signed_duration(&flip.minutes_per_year.scaled(60.0))
        ]
    });
    document.table(
        headings([
            "heading-option-or-count",
            "heading-change",
            "heading-downtime-per-year",
        ]),
        options,
    );
}

fn elasticity(value: &Estimate) -> Cell {
    Cell::Figure(
        format!("{:+.2}", value.estimate),
        format!("{:+.2}..{:+.2}", value.low, value.high),
    )
}

fn shortened(value: &str) -> String {
    if value.chars().count() <= MAX_VALUE {
        return value.to_owned();
    }
    value.chars().take(MAX_VALUE - 3).collect::<String>() + "..."
}
