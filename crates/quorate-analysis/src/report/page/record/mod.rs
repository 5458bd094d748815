//! The decision record of a comparison: the answer on one page, and how to build and check it on a second.

mod conditions;
mod failures;
mod markdown;

pub use failures::SavedFailures;
pub use markdown::FigureFiles;

use super::first::{Composer, Designs};
use super::results::Design;
use crate::analysis::assumptions::Assumed;
use crate::analysis::decision::Decision;
use crate::report::text::decision::{label, name};
use crate::report::text::summary::Parts;
use crate::report::text::summary::compare::{self, Compared};
use failures::FailureTable;
use quorate_core::diagnostic::{Diagnostic, Language, message};
use quorate_runner::record::RunOutcome;
use serde::Serialize;

/// The record in one language. Field names are the keys that the script reads.
#[derive(Serialize)]
pub struct Record {
    kind: String,
    answer: Parts,
    /// That the results predate a correction of a model, or are not paired.
    warnings: Vec<String>,
    #[serde(flatten)]
    figures: Figures,
    /// None if no design is recommended or closest.
    chosen: Option<ChosenDesign>,
    appendix_title: String,
}

/// As SVG.
#[derive(Default, Serialize)]
struct Figures {
    causes: Option<String>,
    claim: Option<String>,
}

#[derive(Serialize)]
struct ChosenDesign {
    diagram_title: String,
    /// As SVG. Results of early releases do not describe their design.
    diagram: Option<String>,
    /// None for a design without servers.
    failures: Option<FailureTable>,
    lists: Vec<List>,
}

#[derive(Serialize)]
struct List {
    title: String,
    items: Vec<String>,
}

impl Record {
    /// None unless the results have a decision among several designs.
    pub(super) fn of(page: &Composer<'_>) -> Option<Record> {
        let (words, designs) = (page.words, Designs::new(page));
        let decision = designs.decision.as_ref()?;
        let shown = compare::shown(&designs.outcomes, &designs.requested);
        let compared = Compared {
            designs: &shown,
            decision: Some(decision),
        };
        let assumed = |it: &Design<'_>| Some((it.name.clone(), it.run.header.assumed.clone()?));
        let assumed = Vec::from_iter(designs.all.iter().filter_map(assumed));
        let mut answer = compare::of(&compared, words.0);
        // Early releases did not record their assumptions.
        if !assumed.is_empty() {
            answer = answer.assuming(&Assumed::merged(&assumed));
        }
        let is_paired = (designs.all.iter()).all(|it| it.document == designs.all[0].document);
        let warnings = (page.results.earlier_model_warning().into_iter())
            .chain((!is_paired).then(|| message("report-not-paired")));
        Some(Record {
            kind: words.text(message("report-record-title")),
            answer: answer.parts(),
            warnings: warnings.map(|warning| words.sentence(warning)).collect(),
            figures: Figures::of(&shown, decision, words.language()),
            chosen: ChosenDesign::of(page, &designs, decision),
            appendix_title: words.text(message("report-record-appendix")),
        })
    }

    /// The recommended or closest design, as SVG.
    pub fn diagram(&self) -> Option<&str> {
        self.chosen.as_ref()?.diagram.as_deref()
    }
}

impl Figures {
    #[cfg(feature = "pictures")]
    fn of(runs: &[RunOutcome], decision: &Decision, language: Language) -> Figures {
        use crate::report::pictures::{causes, claim, plot::Chart};
        let svg = |chart: Chart| chart.svg_for_paper().ok();
        Figures {
            causes: causes::chart(runs, decision, language).and_then(svg),
            claim: claim::chart(runs, Some(decision), language).and_then(svg),
        }
    }

    #[cfg(not(feature = "pictures"))]
    fn of(_: &[RunOutcome], _: &Decision, _: Language) -> Figures {
        Figures::default()
    }
}

impl ChosenDesign {
    fn of(page: &Composer<'_>, designs: &Designs<'_>, decision: &Decision) -> Option<ChosenDesign> {
        let (words, (index, figures)) = (page.words, decision.featured()?);
        let run = designs.all.get(index)?.run;
        let titled = |title: Diagnostic| words.text(title.value("design", name(figures)));
        let list = |title, items: Vec<Diagnostic>| List {
            title: words.text(title),
            items: items.into_iter().map(|it| words.sentence(it)).collect(),
        };
        let described = run.header.design.clone().filter(|it| !it.nodes.is_empty());
        let has_no_servers = run.header.design.is_some() && described.is_none();
        let diagram_title = titled(message("report-record-diagram"));

        let label = label(&decision.service, &decision.label, words.language());
        let title = titled(message("report-record-failures").value("service", label));
        let service = designs.outcomes[index].own_name(&decision.service);
        let failures = match page.results.failures_of(&run.header, service) {
            Some((saved, folder)) => FailureTable::of(title, saved, folder, words),
            None => FailureTable::missing(title, words),
        };
        let settings = conditions::settings(figures, &run.header);
        let mut lists = vec![list(message("report-record-settings"), settings)];
        if decision.recommended.is_some() {
            let revisit = conditions::revisit(decision, figures, words.language());
            lists.push(list(message("report-record-revisit"), revisit));
        }
        Some(ChosenDesign {
            diagram: described.map(|design| page.diagram(diagram_title.clone(), design).svg),
            diagram_title,
            failures: (!has_no_servers).then_some(failures),
            lists,
        })
    }
}
