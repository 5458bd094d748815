//! The summary of `plan`: the cheapest design that meets the targets, beside each size.

use super::design::yearly;
use super::targets::{self, LINES, NONE};
use super::{Summary, SummaryTable, Tone, digits};
use crate::diagnostic::{Diagnostic, Wording, message};
use crate::report::changes;
use crate::report::text::digits::money;
use crate::report::text::forecast::Spread;
use crate::report::text::numbers::trimmed_percent;
use crate::report::text::plan::{DesignReport, Meaning, PlanReport, Verdict};
use crate::report::text::target::{self, LatencyGoal};
use crate::runner::analysis::modification::group_sizes;
use crate::runner::analysis::plan::TargetKind;
use crate::scenario::Scenario;

/// Designs of the Pareto front with changes that are shown beside the featured one.
const ALTERNATIVES: usize = 2;
/// A longer table may be cut, so it begins with the featured design.
const SORTED_ROWS: usize = 10;
/// The same for the wider table of a plan with a peak, whose rows wrap.
const SORTED_WIDE_ROWS: usize = 5;
/// A design that meets its target with a lower probability is no safe choice.
const SAFE: f64 = 0.9;
/// Notes that say that a cheaper design may have been overlooked.
const SEARCH_LIMITS: [&str; 3] = [
    "plan-local-search",
    "plan-search-pruned",
    "plan-sizes-not-refined",
];

pub fn of(report: &PlanReport, scenario: &Scenario, wording: Wording) -> Summary {
    let language = wording.language();
    let plan = Plan::new(report, scenario, wording);
    let service = scenario.label(&report.target.service, language);
    let mut summary = Summary::new(wording, LINES);
    targets::note_interruption(&mut summary, report.interrupted);
    if let Some(reason) = targets::unreachable(&report.diagnostics) {
        summary.verdict(Tone::Bad, reason);
        return summary;
    }
    plan.add_verdict(&mut summary, service);
    summary.table(plan.table(&summary));
    if let Some(kind) = report.binding.filter(|_| plan.targets().len() > 1) {
        summary.finding(&targets::binding(kind));
    }
    plan.add_spares(&mut summary);
    if plan.is_unsafe() {
        summary.finding(&message("plan-require-probability"));
    }
    if report.why_service.is_some() {
        summary.finding(&message("target-chosen-service").value("service", service));
    }
    targets::caution_if_demand_unplaced(&mut summary, scenario);
    if let Some(scope) = &report.loss_scope {
        summary.caution(&scope.caution());
    }
    plan.add_cautions(&mut summary);
    targets::caution_if_static(&mut summary, scenario);
    let of_design = plan.featured.into_iter().flat_map(|one| &one.diagnostics);
    let of_plan = (report.diagnostics.iter()).filter(|one| !one.is("plan-target-unknown"));
    targets::add_cautions(&mut summary, of_design.chain(of_plan), scenario, language);
    summary
}

struct Plan<'a> {
    report: &'a PlanReport,
    wording: Wording,
    /// The recommended design, or else the closest.
    featured: Option<&'a DesignReport>,
    rows: Vec<&'a DesignReport>,
    /// The changes of the rows with their titles. Their places give them their letters.
    changes: Vec<(&'a str, String)>,
}

fn letter(place: usize) -> char {
    ('A'..='Z').nth(place).unwrap_or('?')
}

fn target_name(kind: TargetKind) -> Diagnostic {
    match kind {
        TargetKind::Availability => message("plan-target-availability"),
        TargetKind::RequestAvailability => message("plan-target-requests"),
        TargetKind::Failover => message("plan-target-failover"),
        TargetKind::Utilisation => message("plan-target-utilisation"),
        TargetKind::Latency => message("plan-target-latency"),
        TargetKind::PeakLatency => message("plan-target-peak-latency"),
    }
}

impl<'a> Plan<'a> {
    fn new(report: &'a PlanReport, scenario: &Scenario, wording: Wording) -> Plan<'a> {
        let featured = report.featured();
        let is_featured = |one: &DesignReport| featured.is_some_and(|it| std::ptr::eq(it, one));
        let budget = featured.map_or(0.0, |one| one.cost_per_year);
        let (mut rows, changed): (Vec<_>, Vec<_>) =
            (report.shown().into_iter()).partition(|one| one.changes.is_empty());
        let sizes = group_sizes(scenario);
        let is_current = |one: &&DesignReport| one.changes.is_empty() && one.groups == sizes;
        if !rows.iter().any(is_current) {
            rows.extend(report.designs.iter().find(is_current));
        }
        let is_alternative = |one: &&DesignReport| !is_featured(one) && one.cost_per_year <= budget;
        rows.extend(
            changed
                .into_iter()
                .filter(is_alternative)
                .rev()
                .take(ALTERNATIVES),
        );
        rows.extend(featured.filter(|one| !one.changes.is_empty()));
        for design in report
            .best_with_spares
            .iter()
            .flatten()
            .map(|at| &report.designs[*at])
        {
            if !rows.iter().any(|row| std::ptr::eq(*row, design)) {
                rows.push(design);
            }
        }
        rows.sort_by(|a, b| a.cost_per_year.total_cmp(&b.cost_per_year));
        if rows.len() > SORTED_ROWS || report.shows_peak() && rows.len() > SORTED_WIDE_ROWS {
            rows.sort_by_key(|one| !is_featured(one));
        }
        let mut changes: Vec<(&str, String)> = Vec::new();
        for design in featured.iter().chain(&rows) {
            for (id, text) in design.changes.iter().zip(&design.change_texts) {
                if changes.iter().all(|(known, _)| known != id) {
                    let title = changes::title(id, &design.set, wording.language());
                    changes.push((id, title.unwrap_or_else(|| text.clone())));
                }
            }
        }
        Plan {
            report,
            wording,
            featured,
            rows,
            changes,
        }
    }

    /// The letters of the changes of a design.
    fn letters(&self, design: &DesignReport) -> Vec<String> {
        let all = self.changes.iter().enumerate();
        let own = all.filter(|(_, (id, _))| design.changes.iter().any(|own| own == id));
        own.map(|(place, _)| letter(place).to_string()).collect()
    }

    fn size(&self, design: &DesignReport) -> String {
        let size = |group: &(String, u64)| {
            message("plan-group-size")
                .value("group", &group.0)
                .value("count", group.1)
        };
        let sizes = match &design.groups[..] {
            [] | [_] => vec![message("plan-size").value("count", design.nodes)],
            groups => groups.iter().map(size).collect(),
        };
        Vec::from_iter(sizes.iter().map(|size| size.text(self.wording))).join(", ")
    }

    /// A design by name: `3 nodes with changes A and B`.
    fn name(&self, design: &DesignReport) -> String {
        let letters = self.letters(design);
        match letters.is_empty() {
            true => self.size(design),
            false => message("plan-with-changes")
                .value("size", self.size(design))
                .value("changes", letters)
                .text(self.wording),
        }
    }

    /// Whether the recommended design meets its target at the central values, but not safely.
    fn is_unsafe(&self) -> bool {
        let is_unsafe = |best: &DesignReport| best.probability().is_none_or(|known| known < SAFE);
        self.report.has_ranges
            && self.report.required_probability.is_none()
            && (self.featured).is_some_and(|one| one.meets && is_unsafe(one))
    }

    fn availability(&self, design: &DesignReport) -> String {
        if design.forecast.is_some() {
            return self.report.forecast_text(design, self.wording.language());
        }
        let shown = |down| targets::availability(&down, self.report.target.availability);
        match design.judged().map(shown) {
            Some(central) if self.report.has_ranges => {
                let marked = message("value-at-central-values").value("value", central);
                marked.text(self.wording)
            }
            text => text.unwrap_or(NONE.to_owned()),
        }
    }

    /// The share of requests that meet the latency objective.
    fn in_time(&self, design: &DesignReport, goal: &LatencyGoal) -> String {
        let forecast =
            (design.forecast.as_ref()).and_then(|one| one.design.latency_forecast.as_ref());
        match (forecast, design.missed_share) {
            (Some(found), _) => {
                Spread::from(&found.missed_share).availability(self.wording.language())
            }
            (None, Some(missed)) => targets::availability(&missed, goal.objective.share),
            (None, None) => NONE.to_owned(),
        }
    }

    /// What the recommended design does after a loss in the busiest hour, and what more would cost.
    fn add_spares(&self, summary: &mut Summary) {
        let report = self.report;
        let Some(best) = self
            .featured
            .filter(|one| one.meets && !one.busiest_hour.is_empty())
        else {
            return;
        };
        if best.spares < Some(1) {
            let lost = usize::from(best.spares.is_some());
            let caution = match report.latency {
                Some(_) => message("plan-peak-misses"),
                None => message("plan-peak-above-limit"),
            };
            summary.caution(&caution.value("lost", lost).value("all_up", lost == 0));
        }
        let option = |spares: usize| match report.best_with_spares[spares] {
            Some(at) => message("plan-spares-design")
                .value("spares", spares)
                .value("design", self.name(&report.designs[at]))
                .value("cost", money(report.designs[at].cost_per_year))
                .value("currency", &report.currency),
            None => message("plan-spares-none").value("spares", spares),
        };
        let options = Vec::from_iter((1..report.best_with_spares.len()).map(option));
        summary.finding(&message("plan-spares").value("options", options));
    }

    fn targets(&self) -> Vec<Diagnostic> {
        let asked = &self.report.target;
        let failover = asked.failover_p99_s.map(|limit| {
            message("plan-failover-limit").value("time", digits::duration(&digits::exact(limit)))
        });
        let utilisation = asked.utilisation.map(|limit| {
            let phrase = match self.report.loss_scope.as_ref().zip(asked.lost) {
                Some((scope, lost)) => {
                    message("plan-utilisation-limit-of").value("nodes", scope.nodes(lost))
                }
                None => message("plan-utilisation-limit"),
            };
            phrase
                .value("limit", digits::percent(&digits::exact(limit)))
                .value("lost", asked.lost)
        });
        let qualified = |target: Diagnostic| match self.report.required_probability {
            Some(least) => message("plan-with-probability")
                .value("target", target)
                .value("percent", trimmed_percent(least)),
            None if self.report.has_ranges => {
                message("plan-at-central-values").value("target", target)
            }
            None => target,
        };
        let mut stated = targets::stated(asked.availability, asked.means, self.report.latency);
        let last = stated.pop().map(qualified);
        let at_peak = (self.report.latency_lost)
            .map(|lost| message("plan-latency-at-peak").value("lost", lost));
        [stated.pop(), last, at_peak, failover, utilisation]
            .into_iter()
            .flatten()
            .collect()
    }

    fn add_verdict(&self, summary: &mut Summary, service: &str) {
        let report = self.report;
        let about = |sentence: Diagnostic| {
            let sentence = sentence.value("service", service);
            sentence.value("targets", self.targets())
        };
        if report.failure.is_some() {
            summary.verdict(Tone::Undecided, &message("plan-incomplete"));
        }
        let Some(design) = self.featured else {
            return;
        };
        let reached = match report.latency {
            Some(goal) => (goal.objective.about(match goal.is_only_target {
                true => "target-reached-latency",
                false => "target-reached-both",
            }))
            .value("availability", self.availability(design))
            .value("in_time", self.in_time(design, &goal))
            .text(self.wording),
            None => self.availability(design),
        };
        let describe = |sentence: Diagnostic| {
            about(sentence)
                .value("design", self.name(design))
                .value("cost", money(design.cost_per_year))
                .value("currency", &report.currency)
                .value("reached", reached.clone())
        };
        let reaches = match report.latency {
            Some(_) => "plan-reaches-targets",
            None => "plan-reaches",
        };
        let is_complete = report.failure.is_none() && !report.interrupted;
        let (tone, headline, figures) = match design.verdict {
            Verdict::Met if self.is_unsafe() => (Tone::Undecided, "plan-cheapest", reaches),
            Verdict::Met => (Tone::Good, "plan-cheapest", reaches),
            Verdict::Unknown => (Tone::Undecided, "plan-none-known", "plan-may-meet"),
            _ if is_complete => (Tone::Bad, "plan-none", "plan-closest"),
            _ => (Tone::Undecided, "plan-none-so-far", "plan-closest"),
        };
        summary.verdict(tone, &describe(message(headline)));
        summary.verdict(tone, &describe(message(figures)));
        if report.has_ranges {
            summary.verdict(tone, &design.odds());
        }
    }

    fn table(&self, summary: &Summary) -> SummaryTable {
        let asked = &self.report.target;
        let (is_time, has_ranges) = (asked.means == Meaning::Time, self.report.has_ranges);
        let (latency, shows_peak) = (self.report.latency, self.report.shows_peak());
        let (has_availability, lost) =
            (targets::has_availability(latency), self.report.lost_shown());
        // Forecasts leave no room for all columns.
        let has_p99 = shows_peak && !has_ranges;
        let has_downtime = is_time && !has_ranges;
        let header = [
            Some(message("column-design")),
            Some(message("target-column-cost").value("currency", &self.report.currency)),
            has_availability.then(|| match has_ranges {
                true => message("column-availability-forecast").value("is_time", is_time),
                false if shows_peak => message("column-availability"),
                false => targets::availability_header(asked.means),
            }),
            latency.map(|goal| goal.objective.about("target-column-in-time")),
            has_ranges.then(|| message("plan-column-probability")),
            has_downtime.then(|| message("column-downtime")),
            has_p99.then(|| message("plan-column-p99")),
            shows_peak.then(|| message("plan-column-peak").value("lost", lost)),
            shows_peak.then(|| message("plan-column-spares")),
            asked
                .failover_p99_s
                .map(|_| message("plan-column-failover")),
            asked
                .utilisation
                .map(|_| message("plan-column-utilisation")),
            Some(
                match has_ranges && self.report.required_probability.is_none() {
                    true => message("plan-column-central-result"),
                    false => message("target-column-result"),
                },
            ),
        ];
        let header = Vec::from_iter(header.iter().flatten().map(|one| summary.text(one)));
        let row = |design: &&DesignReport| {
            let cell = |text: Option<String>| text.unwrap_or(NONE.to_owned());
            let downtime = design
                .unavailability
                .map(|down| digits::duration(&yearly(down)));
            let is_known = (design.unknown.iter()).all(|one| one.target != TargetKind::Failover);
            let failover = design
                .failover_p99_s
                .filter(|_| is_known)
                .map(digits::exact);
            let busiest = design.utilisation.map(digits::exact);
            let cells = [
                Some(self.name(design)),
                Some(money(design.cost_per_year)),
                has_availability.then(|| self.availability(design)),
                latency.map(|goal| self.in_time(design, &goal)),
                has_ranges.then(|| design.probability_cell()),
                has_downtime.then(|| cell(downtime)),
                has_p99.then(|| target::latency(design.latency_p99_s)),
                shows_peak.then(|| design.peak_cell(lost, self.wording)),
                shows_peak.then(|| design.spares_cell(self.wording)),
                (asked.failover_p99_s).map(|_| cell(failover.as_ref().map(digits::duration))),
                (asked.utilisation).map(|_| cell(busiest.as_ref().map(digits::percent))),
                Some(summary.text(&self.result(design))),
            ];
            cells.into_iter().flatten().collect()
        };
        let explained = self.changes.iter().enumerate().map(|(place, (id, title))| {
            let risk = changes::risk(id, self.wording.language());
            let risk = risk.map_or(String::new(), |risk| format!(" ({risk})"));
            format!("{}: {title}{risk}", letter(place))
        });
        let legend = match has_ranges {
            true => message("plan-legend-ranges"),
            false => message("plan-legend"),
        };
        let peak = shows_peak.then(|| {
            let legend = message("plan-legend-peak").value("lost", lost);
            legend.value("by_latency", latency.is_some())
        });
        SummaryTable {
            numeric: (1..header.len() - 1).collect(),
            header,
            rows: self.rows.iter().map(row).collect(),
            legend: explained
                .chain(peak.iter().chain([&legend]).map(|one| summary.text(one)))
                .collect(),
        }
    }

    fn result(&self, design: &DesignReport) -> Diagnostic {
        let best = self.report.best.map(|place| &self.report.designs[place]);
        let missed = Vec::from_iter(design.missed.iter().copied().map(target_name));
        // With a column for each target, there is no room to name them again.
        let is_crowded = self.report.latency.is_some_and(|goal| !goal.is_only_target);
        match design.verdict {
            _ if best.is_some_and(|best| std::ptr::eq(best, design)) => {
                message("plan-met-cheapest")
            }
            Verdict::Met => message("target-met"),
            Verdict::Missed if self.targets().len() == 1 || is_crowded => message("target-not-met"),
            Verdict::Missed => message("plan-not-met").value("targets", missed),
            Verdict::Unknown => message("target-undecided"),
            Verdict::Impossible => message("plan-impossible"),
            Verdict::Error => message("plan-error"),
        }
    }

    /// What could make another design the right one.
    fn add_cautions(&self, summary: &mut Summary) {
        let report = self.report;
        let best = report.best.map(|place| &report.designs[place]);
        let budget = best.map_or(f64::INFINITY, |best| best.cost_per_year);
        let is_open = |one: &&DesignReport| {
            one.verdict == Verdict::Unknown && one.has_effect && one.cost_per_year < budget
        };
        let open = report.designs.iter().find(is_open);
        let open = self.featured.filter(is_open).or(open);
        for unknown in open.iter().flat_map(|one| &one.unknown) {
            let caution = match best {
                Some(_) => message("plan-cheaper-undecided"),
                None => message("plan-undecided-because"),
            };
            let caution = caution.value("target", target_name(unknown.target));
            summary.caution(&caution.value("reason", &unknown.diagnostic));
        }
        let stated = targets::stated(
            report.target.availability,
            report.target.means,
            report.latency,
        );
        if report.has_ranges && self.targets().len() > stated.len() {
            summary.caution(&message("plan-other-targets-central"));
        }
        for note in &report.diagnostics {
            match note.code.as_str() {
                "plan-size-skipped" => summary.caution(&message("plan-size-skipped-short")),
                code if SEARCH_LIMITS.contains(&code) => summary.caution(note),
                _ => {}
            }
        }
    }
}
