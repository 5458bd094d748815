//! The summary of `plan`: the cheapest design that meets the targets, beside each size.

use super::design::yearly;
use super::targets;
use super::{AssumptionStyle, Summary, Topic};
use crate::analysis::latency_target::LatencyGoal;
use crate::analysis::meaning::Meaning;
use crate::analysis::plan::TargetKind;
use crate::analysis::plan::result::{DesignReport, PlanReport, Verdict, shortlist};
use crate::report::changes;
use crate::report::document::{Table, Tone};
use crate::report::text::layout::NONE;
use crate::report::text::numbers::{self, money, trimmed_percent};
use crate::report::text::target;
use crate::report::text::{crashes, forecast};
use quorate_core::diagnostic::{Diagnostic, Wording, message};
use quorate_core::scenario::question::Lost;
use quorate_core::sort::Sort;
use quorate_runner::design::description::Description;
use quorate_runner::design::inventory::Inventory;
use quorate_runner::record::crash_outages::MAX_MANUAL_SHARE;

/// Designs of the Pareto front with changes that are shown beside the featured one.
const ALTERNATIVES: usize = 2;
/// Notes that say that a cheaper design may have been overlooked.
const SEARCH_LIMITS: [&str; 3] = [
    "plan-local-search",
    "plan-search-pruned",
    "plan-sizes-not-refined",
];

pub fn of(report: &PlanReport, wording: Wording) -> Summary {
    let design = &report.design.clone().unwrap_or_default();
    let language = wording.language();
    let plan = Plan::new(report, design, wording);
    let service = design.label(&report.target.service, language);
    let mut summary = Summary::new(wording).with_assumptions(AssumptionStyle::ONE_LINE);
    targets::note_interruption(&mut summary, report.interrupted);
    if let Some(reason) = targets::unreachable(&report.diagnostics) {
        summary.verdict(Tone::Bad, reason);
        return summary;
    }
    plan.add_verdict(&mut summary, service);
    summary.table(plan.table(&summary));
    let is_featured =
        |row: &&DesignReport| plan.featured.is_some_and(|best| std::ptr::eq(best, *row));
    summary.keep_row(plan.rows.iter().position(is_featured));
    if let Some(kind) = report.binding.filter(|_| plan.targets().len() > 1) {
        summary.fact(Topic::Why.always(targets::binding(kind)));
    }
    plan.add_spares(&mut summary);
    if let Some(busiest) = report.planning_year {
        summary.fact(Topic::Load.always(targets::busiest_day(busiest)));
    }
    if report.has_ranges && report.required_probability.is_none() && plan.has_target() {
        summary.fact(Topic::Range.if_room(message("plan-require-probability")));
    }
    if report.why_service.is_some() {
        summary.finding(&message("target-chosen-service").value("service", service));
    }
    targets::caution_if_demand_unplaced(&mut summary, &report.diagnostics);
    summary.add_cautions(report.loss_scope.as_ref().map(|scope| scope.caution()));
    plan.add_cautions(&mut summary);
    targets::caution_if_static(&mut summary, design);
    let of_design = plan
        .featured
        .into_iter()
        .flat_map(|design| &design.diagnostics);
    let of_plan = report
        .diagnostics
        .iter()
        .filter(|note| !note.is("plan-target-unknown"));
    targets::add_warnings(&mut summary, of_design.chain(of_plan), design);
    summary
}

struct Plan<'a> {
    report: &'a PlanReport,
    wording: Wording,
    /// The recommended design, or else the closest.
    featured: Option<&'a DesignReport>,
    rows: Vec<&'a DesignReport>,
    /// The changes of the rows with their titles. A change's index determines its letter.
    changes: Vec<(&'a str, String)>,
}

fn letter(index: usize) -> char {
    ('A'..='Z').nth(index).unwrap_or('?')
}

fn target_name(kind: TargetKind) -> Diagnostic {
    match kind {
        TargetKind::Availability => message("plan-target-availability"),
        TargetKind::RequestAvailability => message("plan-target-requests"),
        TargetKind::Failover => message("plan-target-failover"),
        TargetKind::Utilisation => message("plan-target-utilisation"),
        TargetKind::Latency => message("plan-target-latency"),
        TargetKind::PeakLatency => message("plan-target-peak-latency"),
        TargetKind::DataSafety => message("plan-target-data-safety"),
        TargetKind::Rpo => message("disaster-rpo"),
        TargetKind::Rto => message("disaster-rto"),
    }
}

/// The designs to show, the cheapest first: the shortlisted and current sizes, the featured design
/// with its alternatives, and the best for each number of spares.
fn table_rows<'a>(
    report: &'a PlanReport,
    design: &Description,
    featured: Option<&'a DesignReport>,
) -> Vec<&'a DesignReport> {
    let is_featured = |row: &DesignReport| featured.is_some_and(|best| std::ptr::eq(best, row));
    let budget = featured.map_or(0.0, |row| row.cost_per_year);
    let (mut rows, changed): (Vec<_>, Vec<_>) = shortlist::of(report)
        .into_iter()
        .partition(|row| row.changes.is_empty());
    let sizes = Inventory::from(design).sizes();
    let is_current = |row: &&DesignReport| row.changes.is_empty() && row.groups == sizes;
    if !rows.iter().any(is_current) {
        rows.extend(report.designs.iter().find(is_current));
    }
    let is_alternative = |row: &&DesignReport| !is_featured(row) && row.cost_per_year <= budget;
    rows.extend(
        changed
            .into_iter()
            .filter(is_alternative)
            .rev()
            .take(ALTERNATIVES),
    );
    rows.extend(featured.filter(|row| !row.changes.is_empty()));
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
    rows.order_by(|a, b| a.cost_per_year.total_cmp(&b.cost_per_year));
    rows
}

impl<'a> Plan<'a> {
    fn new(report: &'a PlanReport, design: &Description, wording: Wording) -> Plan<'a> {
        let featured = report.featured();
        let rows = table_rows(report, design, featured);
        let mut changes: Vec<(&str, String)> = Vec::new();
        for design in featured.iter().chain(&rows) {
            for (id, text) in design.changes.iter().zip(&design.change_texts) {
                if changes.iter().all(|(seen, _)| seen != id) {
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

    /// The letter and title of each change of a design.
    fn changes_of(&self, design: &DesignReport) -> impl Iterator<Item = (char, &str)> {
        self.changes
            .iter()
            .enumerate()
            .filter(move |(_, (id, _))| design.changes.iter().any(|applied| applied == id))
            .map(|(index, (_, title))| (letter(index), title.as_str()))
    }

    /// A design by name: `3 nodes with changes A and B`.
    fn name(&self, design: &DesignReport) -> String {
        let letters = self
            .changes_of(design)
            .map(|(letter, _)| letter.to_string());
        self.with_changes(design, letters.collect())
    }

    /// Like `name`, with the titles of its changes, for a sentence that may stand without the
    /// table.
    fn full_name(&self, design: &DesignReport) -> String {
        let applied = self.changes_of(design);
        let titles = Vec::from_iter(applied.map(|(letter, title)| format!("{letter} ({title})")));
        self.with_changes(design, titles)
    }

    fn with_changes(&self, design: &DesignReport, changes: Vec<String>) -> String {
        if changes.is_empty() {
            return design.size_text(self.wording);
        }
        let name = message("plan-with-changes").value("size", design.size_text(self.wording));
        name.value("changes", changes).text(self.wording)
    }

    /// Whether an availability target or a latency objective was given.
    fn has_target(&self) -> bool {
        self.report.target.availability > 0.0
    }

    /// Earlier releases judged designs with ranges at the central values.
    fn is_judged_centrally(&self, design: &DesignReport) -> bool {
        let report = self.report;
        report.has_ranges
            && report.required_probability.is_none()
            && design.expected_share.is_none()
    }

    /// The availability by which a design is judged.
    fn availability(&self, design: &DesignReport) -> String {
        let goal = self.report.target.availability;
        match (design.expected_share, design.judged()) {
            (Some(mean), _) if self.report.has_ranges => {
                targets::availability(&forecast::rough(mean.estimate), goal)
            }
            (_, Some(down)) => self.central(targets::availability(&down, goal)),
            (_, None) => NONE.to_owned(),
        }
    }

    /// Marks a figure that stands in for a mean over the ranges.
    fn central(&self, figure: String) -> String {
        if self.report.has_ranges {
            message("value-at-central-values")
                .value("value", figure)
                .text(self.wording)
        } else {
            figure
        }
    }

    fn downtime(&self, design: &DesignReport) -> Option<String> {
        Some(match design.expected_share {
            Some(mean) if self.report.has_ranges => forecast::downtime(mean.estimate),
            _ => self.central(numbers::duration(&yearly(design.unavailability?))),
        })
    }

    /// The share of requests that meet the latency objective.
    fn in_time(&self, design: &DesignReport, goal: &LatencyGoal) -> String {
        let forecast = design
            .forecast
            .as_ref()
            .and_then(|odds| odds.design.latency_forecast.as_ref());
        match (forecast, design.missed_share) {
            (Some(latency), _) => targets::availability(
                &forecast::rough(latency.missed_share.mean),
                goal.objective.share,
            ),
            (None, Some(missed)) => {
                self.central(targets::availability(&missed, goal.objective.share))
            }
            (None, None) => NONE.to_owned(),
        }
    }

    /// What the recommended design does after a loss in the busiest hour, and what more would cost.
    fn add_spares(&self, summary: &mut Summary) {
        let report = self.report;
        let Some(best) = self
            .featured
            .filter(|design| design.meets && !design.busiest_hour.is_empty())
        else {
            return;
        };
        if best.spares < Some(1) {
            let lost = usize::from(best.spares.is_some());
            let caution = match report.latency.and(best.hour(lost)) {
                Some(hour) if hour.holds == Some(false) => message("plan-peak-misses"),
                _ => message("plan-peak-above-limit"),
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
        // If a cheaper size has these spares too, the extra nodes are due to another target.
        let is_the_reason = |spares: &usize| {
            let at = report.best_with_spares[*spares].unwrap_or(0);
            report.designs[..at]
                .iter()
                .all(|cheaper| cheaper.spares < Some(*spares))
        };
        let levels = (1..report.best_with_spares.len()).filter(is_the_reason);
        let options = Vec::from_iter(levels.map(option));
        if !options.is_empty() {
            summary.fact(Topic::Load.always(message("plan-spares").value("options", options)));
        }
    }

    /// The availability target and the latency objective.
    fn stated(&self) -> Vec<Diagnostic> {
        let goals = &self.report.target;
        let stated = || targets::stated(goals.availability, goals.means, self.report.latency);
        self.has_target().then(stated).unwrap_or_default()
    }

    fn targets(&self) -> Vec<Diagnostic> {
        let goals = &self.report.target;
        let failover = goals.failover_p99_s.map(|limit| {
            message("plan-failover-limit").value("time", numbers::exact_duration(limit))
        });
        let failover = failover.or(goals.failovers.map(|limit| {
            message("plan-failover-share")
                .value("share", trimmed_percent(limit.share))
                .value("time", numbers::exact_duration(limit.within_s))
        }));
        let utilisation = goals.utilisation.map(|limit| {
            let phrase = match self.report.loss_scope.as_ref().zip(goals.lost) {
                Some((scope, lost)) => {
                    message("plan-utilisation-limit-of").value("nodes", scope.nodes(lost))
                }
                None => message("plan-utilisation-limit"),
            };
            let phrase = self.report.lost_area.map_or(phrase, |area| {
                message("plan-utilisation-limit-area").value("is_zone", area == Lost::Zone)
            });
            phrase
                .value("limit", numbers::exact_percent(limit))
                .value("lost", goals.lost)
        });
        let qualified = |target: Diagnostic| match self.report.required_probability {
            Some(min) => message("plan-with-probability")
                .value("target", target)
                .value("percent", trimmed_percent(min)),
            None => target,
        };
        let mut stated = self.stated();
        let last = stated.pop().map(qualified);
        let at_peak = self
            .report
            .latency_lost
            .map(|lost| message("plan-latency-at-peak").value("lost", lost));
        let design = self.report.design.as_ref();
        let recovery = design
            .filter(|design| design.has_recovery_targets)
            .map(|_| message("plan-recovery-targets"));
        [stated.pop(), last, at_peak, failover, utilisation, recovery]
            .into_iter()
            .flatten()
            .collect()
    }

    /// What a design achieves, in the terms of the targets.
    fn reached(&self, design: &DesignReport) -> String {
        let availability = self.availability(design);
        let phrase = match (self.report.latency, design.expected_share) {
            (Some(goal), _) => {
                targets::reached_in_time(goal).value("in_time", self.in_time(design, &goal))
            }
            (None, Some(share)) if self.report.target.means == Meaning::Time => {
                let downtime = forecast::expected_downtime(share, self.report.has_ranges);
                message("plan-reached-downtime").value("downtime", downtime)
            }
            (None, _) => return availability,
        };
        phrase
            .value("availability", availability)
            .text(self.wording)
    }

    /// The cheapest design that meets the targets, if the data that it loses has made `chosen` the better buy.
    fn passed_over_for_data(&self, chosen: &DesignReport) -> Option<&DesignReport> {
        let cheapest = self.report.designs.iter().find(|design| design.meets)?;
        let is_passed_over = cheapest.cost_per_year < chosen.cost_per_year;
        cheapest
            .data_cost_per_year
            .and(is_passed_over.then_some(cheapest))
    }

    fn add_verdict(&self, summary: &mut Summary, service: &str) {
        let report = self.report;
        if report.failure.is_some() {
            summary.verdict(Tone::Undecided, &message("plan-incomplete"));
        }
        let Some(design) = self.featured else {
            return;
        };
        let reached = self.reached(design);
        let describe = |sentence: Diagnostic| {
            sentence
                .value("service", service)
                .value("targets", self.targets())
                .value("design", self.full_name(design))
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
            Verdict::Met
                if design.total_cost_per_year.is_some()
                    || self.passed_over_for_data(design).is_some() =>
            {
                if self.targets().is_empty() {
                    (Tone::Good, "plan-lowest-total", reaches)
                } else {
                    (Tone::Good, "plan-lowest-total-of", reaches)
                }
            }
            Verdict::Met if self.is_judged_centrally(design) => {
                (Tone::Undecided, "plan-cheapest-central", reaches)
            }
            Verdict::Met => (Tone::Good, "plan-cheapest", reaches),
            Verdict::Unknown => (Tone::Undecided, "plan-none-known", "plan-may-meet"),
            _ if is_complete => (Tone::Bad, "plan-none", "plan-closest"),
            _ => (Tone::Undecided, "plan-none-so-far", "plan-closest"),
        };
        summary.verdict(tone, &describe(message(headline)));
        summary.verdict(tone, &describe(message(figures)));
        if let Some((price, total)) = report.price_of_downtime().zip(design.total_cost_per_year) {
            let amount = |amount: f64| numbers::money_in(amount, &report.currency);
            let sentence = message("plan-total").value("price", amount(price));
            let sentence = sentence.value("is_example", report.downtime_cost_per_hour.is_none());
            let verdict = sentence.value("total", amount(numbers::rounded(total, 3)));
            summary.fact(Topic::Why.always(verdict));
        } else if let Some(cheaper) = self.passed_over_for_data(design) {
            let worth = cheaper
                .data_cost_per_year
                .map(|worth| numbers::rounded(worth, 2));
            let sentence = message("plan-loses-data").value("design", self.full_name(cheaper));
            let worth = worth.map(|worth| numbers::money_in(worth, &report.currency));
            summary.fact(Topic::Why.always(sentence.value("worth", worth)));
        }
        if report.has_ranges && self.has_target() {
            summary.fact(Topic::Range.always(design.odds()));
        }
        if let Some(failovers) = &design.failovers {
            let manual = crashes::manual_clause(failovers, self.wording.language());
            // The limit on the time would otherwise seem to be all that was asked.
            let is_too_often = report.target.failover_p99_s.is_some()
                && failovers.manual_share.estimate > MAX_MANUAL_SHARE;
            let sentence = message("plan-failovers-manual").value("is_too_often", is_too_often);
            summary.fact(Topic::Outage.always(sentence.value("manual", manual)));
        }
    }

    fn table(&self, summary: &Summary) -> Table {
        let goals = &self.report.target;
        let (is_time, has_ranges) = (goals.means == Meaning::Time, self.report.has_ranges);
        let (latency, shows_peak) = (self.report.latency, self.report.shows_peak());
        let (has_availability, lost) =
            (targets::has_availability(latency), self.report.lost_shown());
        // Forecasts and limits leave no room for all columns.
        let has_p99 = shows_peak && !has_ranges && goals.utilisation.is_none();
        let has_odds = has_ranges && self.has_target();
        let is_priced = self.report.price_of_downtime().is_some();
        let header = [
            Some(message("column-design")),
            Some(message("target-column-cost").value("currency", &self.report.currency)),
            is_priced.then(|| message("plan-column-total")),
            has_availability.then(|| {
                if shows_peak {
                    message("column-availability")
                } else {
                    targets::availability_header(goals.means)
                }
            }),
            latency.map(|goal| goal.objective.about("target-column-in-time")),
            is_time.then(|| message("column-downtime")),
            has_odds.then(|| message("plan-column-probability")),
            has_p99.then(|| message("plan-column-p99")),
            shows_peak.then(|| message("plan-column-peak").value("lost", lost)),
            shows_peak.then(|| message("plan-column-spares")),
            goals
                .failover_p99_s
                .map(|_| message("plan-column-failover")),
            goals.failovers.map(|limit| {
                message("plan-column-within").value("time", numbers::exact_duration(limit.within_s))
            }),
            goals
                .utilisation
                .map(|_| message("plan-column-utilisation")),
            Some(message("target-column-result")),
        ];
        let header = summary.texts(header.iter().flatten());
        let row = |design: &&DesignReport| {
            let cell = |text: Option<String>| text.unwrap_or(NONE.to_owned());
            let total = design
                .total_cost_per_year
                .map(|total| money(numbers::rounded(total, 3)));
            let is_known = design
                .unknown
                .iter()
                .all(|entry| entry.target != TargetKind::Failover);
            let failover = design
                .failover_p99_s
                .filter(|_| is_known)
                .map(numbers::exact);
            let busiest = design.utilisation.map(numbers::exact);
            let cells = [
                Some(self.name(design)),
                Some(money(design.cost_per_year)),
                is_priced.then(|| cell(total)),
                has_availability.then(|| self.availability(design)),
                latency.map(|goal| self.in_time(design, &goal)),
                is_time.then(|| cell(self.downtime(design))),
                has_odds.then(|| design.probability_cell()),
                has_p99.then(|| target::latency(design.latency_p99_s)),
                shows_peak.then(|| design.peak_cell(lost, self.wording)),
                shows_peak.then(|| design.spares_cell(self.wording)),
                goals
                    .failover_p99_s
                    .map(|_| cell(failover.as_ref().map(numbers::duration))),
                goals.failovers.map(|_| {
                    cell(
                        design
                            .failovers_within_limit
                            .as_ref()
                            .map(numbers::percentage),
                    )
                }),
                goals
                    .utilisation
                    .map(|_| cell(busiest.as_ref().map(numbers::percentage))),
                Some(summary.text(&self.result(design))),
            ];
            cells.into_iter().flatten().collect()
        };
        let explained = self.changes.iter().enumerate().map(|(index, (id, title))| {
            let risk = changes::risk(id, self.wording.language());
            let risk = risk.map_or(String::new(), |risk| format!(" ({risk})"));
            format!("{}: {title}{risk}", letter(index))
        });
        let legend = if has_ranges {
            message("plan-legend-ranges").value("odds", has_odds)
        } else {
            message("plan-legend")
        };
        let peak = shows_peak.then(|| message("plan-legend-peak").value("lost", lost));
        let mut table = Table {
            numeric: (1..header.len() - 1).collect(),
            legend: explained
                .chain(peak.iter().chain([&legend]).map(|text| summary.text(text)))
                .collect(),
            ..Table::of_texts(header, self.rows.iter().map(row).collect())
        };
        let best = self.report.best.map(|index| &self.report.designs[index]);
        for (design, cells) in self.rows.iter().zip(&mut table.rows) {
            if best.is_some_and(|best| std::ptr::eq(best, *design)) {
                cells[0].tone = Tone::Chosen;
            }
        }
        table
    }

    fn result(&self, design: &DesignReport) -> Diagnostic {
        let best = self.report.best.map(|index| &self.report.designs[index]);
        let missed = Vec::from_iter(design.missed.iter().copied().map(target_name));
        // With a column for each target, there is no room to name them again.
        let is_crowded = self.report.latency.is_some_and(|goal| !goal.is_only_target);
        match design.verdict {
            _ if best.is_some_and(|best| std::ptr::eq(best, design)) => {
                let is_by_total = design.total_cost_per_year.is_some()
                    || self.passed_over_for_data(design).is_some();
                if is_by_total {
                    message("plan-met-lowest-total")
                } else {
                    message("plan-met-cheapest")
                }
            }
            Verdict::Met if self.targets().is_empty() => {
                message("decision-named").value("name", NONE)
            }
            Verdict::Met => message("target-met"),
            Verdict::Missed if self.targets().len() == 1 || is_crowded || missed.is_empty() => {
                message("target-not-met")
            }
            Verdict::Missed => message("plan-not-met").value("targets", missed),
            Verdict::Unknown => message("target-undecided"),
            Verdict::Impossible => message("plan-impossible"),
            Verdict::Error => message("plan-error"),
        }
    }

    /// What could make another design the right one.
    fn add_cautions(&self, summary: &mut Summary) {
        let report = self.report;
        let best = report.best.map(|index| &report.designs[index]);
        let budget = best.map_or(f64::INFINITY, |best| best.cost_per_year);
        let is_open = |row: &&DesignReport| {
            row.verdict == Verdict::Unknown && row.has_effect && row.cost_per_year < budget
        };
        let open = report.designs.iter().find(is_open);
        let open = self.featured.filter(is_open).or(open);
        for unknown in open.iter().flat_map(|row| &row.unknown) {
            let caution = match best {
                Some(_) => message("plan-cheaper-undecided"),
                None => message("plan-undecided-because"),
            };
            let caution = caution.value("target", target_name(unknown.target));
            summary.caution(&caution.value("reason", &unknown.diagnostic));
        }
        if report.has_ranges
            && (report.target.utilisation.is_some() || report.latency_lost.is_some())
        {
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
