//! A plan for people: the recommendation, the designs worth comparing, and notes.

use super::{DEFAULT_SERVICE, DesignReport, Meaning, PlanReport, Verdict};
use crate::analysis::plan::peak::SPARES;
use crate::diagnostic::{Diagnosed, Diagnostic, Language, Wording};
use crate::report::escape::table_row;
use crate::report::escape::{markdown_cell, shell_word};
use crate::report::text::layout::{folded, plain_table};
use crate::report::text::numbers;
use crate::report::text::{digits, forecast, layout, summary, target};
use std::fmt::Write;

/// Designs of the Pareto front that are shown at most.
const FRONT: usize = 12;

const FORECAST_HEADER: [&str; 4] = [
    "design",
    "expected",
    "forecast (90% range)",
    "probability of meeting the availability",
];
const AT_CENTRAL_VALUES: &str = "With every input at its central value:";

/// The recommendation and a table, for people.
pub fn human_worded(report: &PlanReport, wording: Wording) -> String {
    let mut text = folded(&lead(report, wording));
    let mut table = plain_table();
    table.set_header(header(report));
    for design in shown(report) {
        table.add_row(row(report, design));
    }
    for column in table.column_iter_mut() {
        column.set_padding((0, 1));
    }
    layout::fit(&mut table, 100);
    if report.has_ranges {
        let mut forecasts = plain_table();
        forecasts.set_header(FORECAST_HEADER);
        forecasts.add_rows(forecast_rows(report));
        layout::fit(&mut forecasts, 100);
        let _ = writeln!(text, "{forecasts}\n{AT_CENTRAL_VALUES}");
    }
    let _ = writeln!(text, "{table}");
    if report.shows_peak() {
        let mut latencies = plain_table();
        latencies.set_header(latency_header(report));
        latencies.add_rows(latency_rows(report));
        layout::fit(&mut latencies, 100);
        let _ = writeln!(text, "{latencies}");
    }
    for note in notes(report, wording) {
        text.push_str(&folded(&format!("{note}\n")));
    }
    // A command is not folded, so that it can be copied.
    text.extend(
        reproduction(report, wording).map(|set| format!("To run the recommended design: {set}\n")),
    );
    text
}

/// The same for documents.
pub fn markdown_worded(report: &PlanReport, wording: Wording) -> String {
    let header = header(report);
    let rule = format!("|{}\n", " --- |".repeat(header.len()));
    let mut text = String::new();
    if report.has_ranges {
        text =
            table_row(FORECAST_HEADER.map(str::to_owned).to_vec()) + "| --- | --- | --- | --- |\n";
        text.extend(forecast_rows(report).into_iter().map(table_row));
        let _ = writeln!(text, "\n{AT_CENTRAL_VALUES}\n");
    }
    text += &(table_row(header) + &rule);
    for design in shown(report) {
        text += &table_row(row(report, design));
    }
    if report.shows_peak() {
        let header = latency_header(report);
        let rule = " --- |".repeat(header.len());
        let _ = writeln!(text, "\n{}|{rule}", table_row(header));
        text.extend(latency_rows(report).into_iter().map(table_row));
    }
    for line in std::iter::once(lead(report, wording)).chain(notes(report, wording)) {
        let _ = writeln!(text, "\n{}", markdown_cell(line.trim_end()));
    }
    text
}

fn best(report: &PlanReport) -> Option<&DesignReport> {
    report.designs.get(report.best?)
}

/// The recommended or closest design, the Pareto front, and each size of each group without changes.
pub(super) fn shown(report: &PlanReport) -> Vec<&DesignReport> {
    let designs = &report.designs;
    let places = || 0..designs.len();
    let front = places().filter(|place| designs[*place].pareto).take(FRONT);
    let featured = report.featured();
    let featured =
        places().find(|place| featured.is_some_and(|it| std::ptr::eq(it, &designs[*place])));
    let with_spares = report.best_with_spares.iter().flatten().copied();
    let mut shown: Vec<usize> = front.chain(featured).chain(with_spares).collect();
    for size in designs.iter().flat_map(|design| &design.groups) {
        let has_it = |place: &usize| {
            designs[*place].changes.is_empty() && designs[*place].groups.contains(size)
        };
        if !shown.iter().any(has_it) {
            let by_downtime =
                |a: &usize, b: &usize| designs[*a].down().total_cmp(&designs[*b].down());
            let cheapest = places().filter(has_it).find(|place| designs[*place].meets);
            shown.extend(cheapest.or_else(|| places().filter(has_it).min_by(by_downtime)));
        }
    }
    let is_plain = |design: &DesignReport| design.groups.is_empty() && design.changes.is_empty();
    let shown = places().filter(|place| shown.contains(place) || is_plain(&designs[*place]));
    shown.map(|place| &designs[place]).collect()
}

fn forecast_rows(report: &PlanReport) -> Vec<Vec<String>> {
    let row = |design: &DesignReport| {
        let forecast = report.forecast_text(design, Language::English);
        let expected = design
            .expected_share
            .map(|share| forecast::availability(share.estimate));
        vec![
            design.name(),
            expected.unwrap_or("-".to_owned()),
            forecast,
            design.probability_cell(),
        ]
    };
    shown(report).into_iter().map(row).collect()
}

/// The numbers of lost nodes with which the busiest hour was examined.
fn losses(report: &PlanReport) -> std::ops::RangeInclusive<usize> {
    0..=report.lost_shown().max(SPARES)
}

fn latency_header(report: &PlanReport) -> Vec<String> {
    let mut header = vec!["design".to_owned()];
    header.extend(report.latency.map(|_| "requests\nin time".to_owned()));
    header.push("p99".to_owned());
    header.extend(losses(report).map(|lost| format!("peak p99,\n{lost} lost")));
    header.push("spares".to_owned());
    header
}

fn latency_rows(report: &PlanReport) -> Vec<Vec<String>> {
    let row = |design: &DesignReport| {
        let mut row = vec![design.name()];
        row.extend(
            report
                .latency
                .map(|_| target::two_lines(design.missed_share)),
        );
        row.push(target::latency(design.latency_p99_s));
        row.extend(losses(report).map(|lost| design.peak_cell(lost, Wording::NEUTRAL)));
        row.push(design.spares_cell(Wording::NEUTRAL));
        row
    };
    shown(report).into_iter().map(row).collect()
}

fn header(report: &PlanReport) -> Vec<String> {
    let mut header = vec![
        "design".to_owned(),
        format!("{}\nper year", report.currency),
    ];
    let availabilities: &[&str] = match report.target.means {
        Meaning::Time => &["availability"],
        Meaning::Requests => &["request\navailability", "time\navailability"],
    };
    // Crashes are injected only for a target. Otherwise the figure is the automatic recovery time.
    let time = report
        .target
        .failover_p99_s
        .map_or("recovery\np99", |_| "failover\np99");
    let others = [time, "peak\nutilisation", "targets\nnot met"];
    let rest = availabilities.iter().chain(&others);
    header.extend(rest.map(|name| (*name).to_owned()));
    header.extend((report.downtime_cost_per_hour).map(|_| "total with\ndowntime".to_owned()));
    header
}

fn row(report: &PlanReport, design: &DesignReport) -> Vec<String> {
    let mut row = vec![design.name(), numbers::significant(design.cost_per_year, 4)];
    match (report.target.means, design.unavailability) {
        (Meaning::Requests, Some(down)) => {
            row.extend([
                target::two_lines(design.failed_share),
                numbers::availability(&down).0,
            ]);
        }
        (Meaning::Requests, None) => row.extend(["-", "-"].map(str::to_owned)),
        (Meaning::Time, down) => row.push(target::two_lines(down)),
    }
    row.extend([
        design
            .failover_p99_s
            .map_or("-".to_owned(), numbers::length),
        design.utilisation.map_or("-".to_owned(), numbers::percent),
        match design.verdict {
            Verdict::Impossible | Verdict::Error => design.verdict.word().to_owned(),
            _ => design.brief_misses.join(", "),
        },
    ]);
    let total = (design.total_cost_per_year)
        .map(|total| numbers::significant(digits::rounded(total, 3), 3));
    row.extend((report.downtime_cost_per_hour).map(|_| total.unwrap_or("-".to_owned())));
    row
}

fn lead(report: &PlanReport, wording: Wording) -> String {
    let summary = summary::plan::of(report, wording.in_language(Language::English));
    format!("{}: {}\n", report.scenario, summary.lead())
}

/// The options that make the recommended design of the scenario file.
fn reproduction(report: &PlanReport, wording: Wording) -> Option<String> {
    let set = best(report)?.set.iter();
    let options: Vec<String> = set
        .map(|one| wording.option("set", Some(&shell_word(one))))
        .collect();
    (!options.is_empty()).then(|| options.join(" "))
}

fn notes(report: &PlanReport, wording: Wording) -> Vec<String> {
    let mut notes: Vec<String> = Vec::new();
    let mut add = |note: String| {
        if !notes.contains(&note) {
            notes.push(note);
        }
    };
    let shown = shown(report);
    let undecided = report
        .designs
        .iter()
        .filter(|one| one.verdict == Verdict::Unknown);
    for unknown in shown
        .iter()
        .copied()
        .chain(undecided)
        .flat_map(|one| &one.unknown)
    {
        add(super::warning_of(unknown).text(wording));
    }
    for design in report
        .designs
        .iter()
        .filter(|one| one.unavailability.is_none())
    {
        let (name, reason) = (design.name(), design.why_not.as_deref().unwrap_or_default());
        add(format!("{name} ({}): {reason}", design.verdict.word()));
    }
    for design in shown.iter().filter(|one| one.changes.is_empty()) {
        for sentence in &design.placement {
            add(format!("placement: {sentence}"));
        }
    }
    if let Some(best) = best(report) {
        best.placement
            .iter()
            .for_each(|one| add(format!("placement: {one}")));
        for (id, text) in best.changes.iter().zip(&best.change_texts) {
            add(format!("{id}: {text}"));
        }
        for remark in &best.diagnostics {
            add(format!("note on {}: {}", best.name(), remark.text(wording)));
        }
    }
    let with = |is_it: fn(&Diagnostic) -> bool| {
        let chosen = report.diagnostics.iter().filter(move |one| is_it(one));
        chosen.map(move |one| one.text(wording))
    };
    // A caller of `PlanReport::new` can give `why_service` as a text only.
    let why_service = with(|one| one.is(DEFAULT_SERVICE)).next();
    for note in with(PlanReport::is_listed).chain(why_service.or(report.why_service.clone())) {
        add(format!("note: {note}"));
    }
    if let Some(scope) = &report.loss_scope {
        add(format!("note: {}", scope.caution().text(wording)));
    }
    let is_idle = |one: &&DesignReport| one.unavailability.is_some() && !one.has_effect;
    add(format!(
        "(The search tried {}: each size, each change on the sizes that could be cheapest, and some \
         combinations of changes. The table leaves out dominated designs, and those whose changes \
         do not help ({}). {} The built-in prices \
         are assumptions, see {})",
        numbers::counted(report.designs.len(), "design"),
        report.designs.iter().filter(is_idle).count(),
        match report.required_probability {
            Some(_) =>
                "The availability target is met if the forecast gives it the required probability.",
            None =>
                "A target is met if the whole confidence interval of the expected value meets it.",
        },
        wording.option("cost", None),
    ));
    if report.interrupted {
        add("interrupted: not every design was evaluated".to_owned());
    }
    notes
}
