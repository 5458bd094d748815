//! The table of a decision: a row for each figure that any design has.

mod costs;
mod failovers;
mod load;
mod lost_writes;
mod recovery;

pub(crate) use lost_writes::lost_writes_decide;

use super::Weight::{self, Decisive, Detail, Digest, Plain};
use super::{Row, label, name, safety};
use crate::analysis::decision::{
    Decision, DecisionRule, DesignFigures, FailoverTime, OtherService, Prices, Step, TargetStatus,
};
use crate::analysis::spread::Spread;
use crate::report::text::forecast;
use crate::report::text::layout::{NONE, listed};
use crate::report::text::numbers::{self, trimmed_percent};
pub(crate) use costs::price_of_downtime;
#[cfg(feature = "pictures")]
pub(crate) use costs::total_cost;
#[cfg(feature = "pictures")]
pub(crate) use failovers::failover;
pub(crate) use failovers::{clients_s, manual_share};
pub(crate) use load::surviving_load_factor;
use quorate_core::automaton::Nanos;
use quorate_core::diagnostic::{Diagnostic, Language, Wording, message};
use quorate_core::figures::{self, Figure, RowFormat, Unit};
use quorate_core::grouping::{distinct, grouped};
use quorate_engine::estimate::Estimate;
pub(crate) use recovery::partial_loss;
pub(super) use recovery::scope;
use std::collections::BTreeSet;

/// The steps that get a sentence each. More get a row.
const MAX_STEP_SENTENCES: usize = 3;
/// A price with a larger relative error is shown as a range.
const PRECISE_PRICE: f64 = 0.1;

pub(crate) fn has_step_row(decision: &Decision) -> bool {
    let steps = decision
        .designs
        .iter()
        .filter(|design| design.step.is_some());
    steps.count() > MAX_STEP_SENTENCES
}

/// The price of an hour from which a step pays off; a range unless the saving is precise.
pub(super) fn break_even(step: &Step, language: Language) -> Option<String> {
    let price = step.break_even_per_hour?;
    Some(match imprecise_interval(step) {
        Some([low, high]) => {
            numbers::range(&forecast::number(low), &forecast::number(high), language)
        }
        None => forecast::number(price),
    })
}

fn imprecise_interval(step: &Step) -> Option<[f64; 2]> {
    let (price, saved) = (step.break_even_per_hour?, step.saved_s_per_year);
    // Earlier releases priced only the downtime, and stored no interval.
    let of_downtime = || [saved.high, saved.low].map(|end| price * saved.estimate / end);
    let [low, high] = step.break_even_interval.unwrap_or_else(of_downtime);
    // The saving, of which the price is the inverse, has the symmetric interval.
    let error = 0.5 * (price / low - price / high);
    (error > PRECISE_PRICE).then_some([low, high])
}

pub(crate) fn rows(decision: &Decision, wording: Wording) -> Vec<Row> {
    let mut table = FigureRows {
        decision,
        wording,
        has_ranges: has_ranges(decision),
        rows: Vec::new(),
    };
    for format in BTreeSet::from_iter(figures::all().iter().map(|figure| figure.row)) {
        table.add_rows(format);
    }
    decision
        .other_services
        .iter()
        .for_each(|other| table.add_service(other));
    table.mark_panels();
    for cell in table
        .rows
        .iter_mut()
        .flat_map(|row| row.cells.iter_mut().chain(&mut row.narrow))
    {
        *cell = wording.language().times(cell);
    }
    table.rows
}

pub(crate) fn has_ranges(decision: &Decision) -> bool {
    decision
        .designs
        .iter()
        .any(|design| design.downtime_range_s.is_some())
}

/// The rule, with the prices that the user has not stated.
pub(crate) fn rule(
    prices: &Prices,
    is_stated: bool,
    has_targets: bool,
    currency: &str,
) -> Diagnostic {
    let money = |amount| numbers::money_in(numbers::rounded(amount, 3), currency);
    if is_stated {
        message("decision-rule-total").value("targets", has_targets)
    } else if prices.downtime_per_hour > 0.0 {
        let rule = message("decision-rule-example").value("targets", has_targets);
        rule.value("price", money(prices.downtime_per_hour))
    } else {
        message("decision-rule-targets")
    }
}

pub(super) fn rules(decision: &Decision) -> Vec<Diagnostic> {
    let has_targets = decision
        .designs
        .iter()
        .any(|design| design.targets.is_some());
    let is_stated = decision.downtime_cost_per_hour.is_some();
    let Some(prices) = &decision.prices else {
        let of_earlier_release = match decision.rule {
            _ if !decision.cases.is_empty() => {
                return vec![message("decision-rule-total").value("targets", has_targets)];
            }
            DecisionRule::Targets => message("decision-rule-targets"),
            DecisionRule::TotalCost => message("decision-rule-total").value("targets", has_targets),
            DecisionRule::Value => message("decision-rule-value"),
        };
        return vec![of_earlier_release, message("decision-rule-earlier")];
    };
    let mut rules = vec![rule(prices, is_stated, has_targets, &decision.currency)];
    rules.extend(prices_of_data(decision));
    rules
}

/// What lost data is taken to be worth, if that shows in any total.
fn prices_of_data(decision: &Decision) -> Option<Diagnostic> {
    let prices = decision.prices.filter(|_| has_data_costs(decision))?;
    let money = |amount| numbers::money_in(numbers::rounded(amount, 3), &decision.currency);
    let sentence = message("decision-rule-data").value("price", money(prices.lost_writes_per_hour));
    Some(sentence.value("all", money(prices.data_loss)))
}

/// The same in hours of downtime, if these prices follow that of downtime. The band of prices rests on that.
pub(crate) fn brief_prices_of_data(decision: &Decision) -> Option<Diagnostic> {
    let in_money = prices_of_data(decision)?;
    Some(match decision.prices?.data_loss_hours() {
        Some(hours) => message("compare-data-as-downtime").value("hours", hours),
        None => in_money,
    })
}

/// Whether lost data adds a visible amount to the total of any design.
pub(crate) fn has_data_costs(decision: &Decision) -> bool {
    /// A total has at most three digits.
    const VISIBLE: f64 = 0.001;
    decision.designs.iter().any(|design| {
        let costs = design.data_cost_per_year.zip(design.total_cost_per_year);
        costs.is_some_and(|(data, total)| data.estimate >= (VISIBLE * total).max(1.0))
    })
}

/// What a reader must know so as not to misread the figures. It has those warnings of a design that are `wanted`.
pub(crate) fn limits(
    decision: &Decision,
    wanted: impl Fn(&DesignFigures, &Diagnostic) -> bool,
) -> Vec<Diagnostic> {
    let designs = || decision.designs.iter();
    let mut legend = Vec::new();
    let names_where = |test: &dyn Fn(&DesignFigures) -> bool| -> Vec<Diagnostic> {
        designs().filter(|design| test(design)).map(name).collect()
    };
    let static_models =
        names_where(&|design| !design.is_ranked && design.downtime_s_per_year.is_some());
    if !static_models.is_empty() {
        let sentence = message("compare-legend-static").value("count", static_models.len());
        legend.push(sentence.value("designs", listed(&static_models)));
    }
    let crash_only = names_where(&|design| design.tolerates_only_crashes);
    if !crash_only.is_empty() {
        legend.push(message("decision-only-crashes").value("designs", listed(&crash_only)));
    }
    legend.extend(recovery::missing_backups(decision));
    let unpriced = BTreeSet::from_iter(designs().flat_map(|design| &design.unpriced));
    if !unpriced.is_empty() {
        legend.push(message("decision-unpriced").value("parts", unpriced));
    }
    let mut warnings = Vec::new();
    for design in designs() {
        let own = distinct(&design.diagnostics).into_iter();
        let own = own.filter(|warning| wanted(design, warning));
        warnings.extend(own.map(|warning| (warning, name(design))));
    }
    legend.extend(grouped(warnings).into_iter().map(|(warning, concerned)| {
        message("decision-about-design")
            .value("designs", listed(&concerned))
            .value("text", warning)
    }));
    legend
}

/// One text as the full and the brief title.
fn both(title: Diagnostic) -> [Diagnostic; 2] {
    [title.clone(), title]
}

/// "yes" or "no".
fn flag(is_set: bool, wording: Wording) -> String {
    let text = message("decision-flag").value("is_set", is_set);
    text.text(wording)
}

/// Collects a row for each figure that any design has.
struct FigureRows<'a> {
    decision: &'a Decision,
    wording: Wording,
    has_ranges: bool,
    rows: Vec<Row>,
}

impl FigureRows<'_> {
    /// Adds the rows of all figures that have this format.
    fn add_rows(&mut self, format: RowFormat) {
        let listed = figures::all().iter().filter(|figure| figure.row == format);
        match format {
            RowFormat::Downtime => self.add_downtime(),
            RowFormat::NodeLoss => self.add_node_loss(),
            RowFormat::Load => self.add_load(),
            RowFormat::DisasterRecovery => self.add_disaster_recovery(),
            RowFormat::DataRisks => self.add_data_risks(),
            RowFormat::LostWrites => self.add_lost_writes(),
            RowFormat::Targets => self.add_targets(),
            RowFormat::Plain => listed.for_each(|figure| self.add_listed(Decisive, figure)),
            RowFormat::Minor => listed.for_each(|figure| self.add_listed(Plain, figure)),
            RowFormat::Costs => {
                let first = self.rows.len();
                self.add_costs();
                for row in &mut self.rows[first..] {
                    row.is_cost = true;
                }
            }
            RowFormat::None => {}
        }
    }

    /// Adds the row of a figure without a formatter. Its cells have the digits that their intervals support.
    fn add_listed(&mut self, weight: Weight, figure: &Figure) {
        let (decision, wording) = (self.decision, self.wording);
        let mut letters = figure.title(wording.language()).chars();
        let capital = letters.next().into_iter().flat_map(char::to_uppercase);
        let title = String::from_iter(capital.chain(letters));
        let read = |design: &DesignFigures| design.figure(&figure.key);
        let all = Vec::from_iter(decision.designs.iter().filter_map(read));
        let titles = both(message("decision-named").value("name", title));
        self.add(weight, titles, |design| {
            let value = numbers::among(read(design)?, &all);
            Some(match figure.unit {
                Unit::Seconds => numbers::duration(&value),
                Unit::Share | Unit::Nines => numbers::percentage(&value),
                Unit::Money => numbers::money_in(value.estimate, &decision.currency),
                Unit::Flag => flag(value.estimate != 0.0, wording),
                Unit::Number | Unit::Count | Unit::List => numbers::number(&value),
            })
        });
    }

    /// Adds a row with a full and a brief title, if any design has a cell.
    fn add(
        &mut self,
        weight: Weight,
        [title, brief]: [Diagnostic; 2],
        cell: impl Fn(&DesignFigures) -> Option<String>,
    ) {
        let cells = Vec::from_iter(self.decision.designs.iter().map(cell));
        if cells.iter().flatten().any(|cell| cell != NONE) {
            let cells = cells
                .into_iter()
                .map(|cell| cell.unwrap_or(NONE.to_owned()));
            self.rows.push(Row {
                title: title.text(self.wording),
                brief: brief.text(self.wording),
                weight,
                is_cost: false,
                narrow: Vec::new(),
                length: None,
                cells: cells.collect(),
            });
        }
    }

    fn row_titled(&mut self, brief: &Diagnostic) -> Option<&mut Row> {
        let brief = brief.text(self.wording);
        self.rows.iter_mut().rfind(|row| row.brief == brief)
    }

    /// Gives the row with this brief title shorter cells.
    fn narrow(&mut self, brief: &Diagnostic, cell: impl Fn(&DesignFigures) -> Option<String>) {
        let decision = self.decision;
        if let Some(row) = self.row_titled(brief) {
            let cells = decision.designs.iter().zip(&row.cells);
            row.narrow = cells
                .map(|(design, wide)| cell(design).unwrap_or_else(|| wide.clone()))
                .collect();
        }
    }

    /// Adds a row with its tier: in the full title if that is the same in all designs, or else in a row below.
    fn add_by_tier(
        &mut self,
        [title, brief]: [Diagnostic; 2],
        tier: fn(&DesignFigures) -> &Option<String>,
        cell: impl Fn(&DesignFigures) -> Option<String>,
    ) {
        let shown = self
            .decision
            .designs
            .iter()
            .filter(|design| cell(design).is_some());
        let tiers = BTreeSet::from_iter(shown.map(|design| tier(design).as_ref()));
        if let Some(only) = tiers
            .first()
            .copied()
            .flatten()
            .filter(|_| tiers.len() == 1)
        {
            let title = message("decision-of-tier").value("text", title);
            self.add(Plain, [title.value("tier", only), brief], cell);
        } else {
            self.add(Plain, [title, brief], cell);
            self.add(Detail, both(message("decision-tier")), |design| {
                tier(design).clone()
            });
        }
    }

    /// Sets the bar length of the rows that a report also draws.
    fn mark_panels(&mut self) {
        let downtime = if self.decision.is_by_requests {
            message("column-failed-requests")
        } else {
            message("decision-downtime-brief")
        };
        let cost = costs::brief_title(self.decision);
        let mut mark = |brief: Diagnostic, length| {
            if let Some(row) = self.row_titled(&brief) {
                row.length = Some(length);
            }
        };
        mark(downtime, |design| Some(design.judged_s()));
        mark(message("decision-failover-brief"), |design| {
            Some(clients_s(design)?.estimate)
        });
        mark(message("decision-load-brief"), |design| {
            design.utilisation_one_lost
        });
        mark(message("decision-load-factor-brief"), surviving_load_factor);
        mark(cost, |design| design.cost_per_year);
    }

    fn add_downtime(&mut self) {
        let language = self.wording.language();
        let brief = message("decision-downtime-brief");
        let title = message("decision-downtime").value("expected", self.has_ranges);
        let designs = || self.decision.designs.iter();
        let times = Vec::from_iter(designs().filter_map(|design| design.downtime_s_per_year));
        let shares = Vec::from_iter(designs().filter_map(|design| design.failed_share));
        let downtime =
            |design: &DesignFigures| Some(numbers::among(design.downtime_s_per_year?, &times));
        self.add(Decisive, [title, brief], |design| {
            Some(numbers::duration(&downtime(design)?))
        });
        if self.has_ranges {
            self.add(Detail, both(message("decision-range")), |design| {
                let [low, high] = design
                    .downtime_range_s?
                    .map(|end| end / Nanos::SECONDS_PER_YEAR);
                Some(Spread::from([low, low, high]).downtime(language))
            });
        } else if let Some(first) = times.first() {
            let title =
                message("column-interval").value("level", trimmed_percent(first.confidence));
            self.add(Detail, both(title), |design| {
                let interval = numbers::duration_interval(&design.downtime_s_per_year?, language);
                Some(interval).filter(|text| !text.is_empty())
            });
        }
        // Beside failed requests, it must not be taken for the share of those that succeed.
        let by_time =
            message("decision-availability").value("by_time", self.decision.is_by_requests);
        self.add(
            Decisive,
            [message("column-availability"), by_time],
            |design| {
                Some(numbers::availability(
                    &downtime(design)?.scaled(1.0 / Nanos::SECONDS_PER_YEAR),
                ))
            },
        );
        let titles = [
            message("decision-by-requests"),
            message("column-failed-requests"),
        ];
        self.add(Decisive, titles, |design| {
            Some(numbers::percentage(&numbers::among(
                design.failed_share?,
                &shares,
            )))
        });
    }

    fn add_node_loss(&mut self) {
        let wording = self.wording;
        let designs = || self.decision.designs.iter();
        let has_counts = designs().any(|design| design.failures_tolerated.is_some());
        let count = |design: &DesignFigures, count: Option<u64>| match count {
            _ if !design.is_ranked || !has_counts => None,
            None => Some(message("decision-unknown").text(wording)),
            Some(count) if design.may_tolerate_more => Some(
                message("decision-at-least")
                    .value("count", count)
                    .text(wording),
            ),
            Some(count) => Some(count.to_string()),
        };
        // Two lower bounds can differ by the limits of their searches alone.
        let differs = designs()
            .filter(|design| !design.may_tolerate_more)
            .any(|design| design.failures_tolerated != design.failures_tolerated_in_sequence);
        let title = message("decision-tolerated").value("at_once", differs);
        let brief = message("decision-tolerated-brief");
        self.add_by_tier(
            [title, brief],
            |design| &design.weakest_tier,
            |design| count(design, design.failures_tolerated),
        );
        let titles = [
            message("decision-in-sequence"),
            message("decision-in-sequence-brief"),
        ];
        self.add(Plain, titles, |design| {
            count(design, design.failures_tolerated_in_sequence).filter(|_| differs)
        });
        self.add(Decisive, both(message("decision-site-loss")), |design| {
            let cell = match &design.others_stopped_by_site_loss[..] {
                [] => message("decision-survives").value("survives", design.survives_site_loss?),
                others => message("decision-others-down").value("others", others.to_vec()),
            };
            Some(cell.text(wording))
        });
        self.add_failovers(has_counts);
    }

    fn add_data_risks(&mut self) {
        let (decision, wording) = (self.decision, self.wording);
        let subject = decision.featured().map(|(_, design)| design);
        let decides = decision.designs.iter().any(|design| {
            let is_tempting = subject.is_none_or(|subject| safety::is_tempting(design, subject));
            !design.data_risks.is_empty() && is_tempting
        });
        self.add(Digest, both(message("decision-data-risks")), |design| {
            decides.then(|| flag(!design.data_risks.is_empty(), wording))
        });
        self.add(Plain, both(message("decision-data-risk-rules")), |design| {
            let codes =
                BTreeSet::from_iter(design.data_risks.iter().map(|risk| risk.code.as_str()));
            (!codes.is_empty()).then(|| Vec::from_iter(codes).join(" "))
        });
    }

    fn add_targets(&mut self) {
        let (wording, title) = (self.wording, message("decision-targets"));
        self.add(Decisive, both(title), |design| {
            let status = match design.targets? {
                TargetStatus::Met if design.lacks_capacity() => message("decision-lacks-capacity"),
                TargetStatus::Met => message("decision-met"),
                TargetStatus::Undecided => message("claim-status-undecided"),
                TargetStatus::Missed => message("decision-missed"),
            };
            Some(status.text(wording))
        });
    }

    fn add_service(&mut self, other: &OtherService) {
        let language = self.wording.language();
        let all = Vec::from_iter(other.downtime_s_per_year.iter().flatten().copied());
        let cell =
            |downtime: &Option<Estimate>| match downtime.map(|time| numbers::among(time, &all)) {
                None => NONE.to_owned(),
                Some(time) if other.is_by_requests => {
                    numbers::percentage(&time.scaled(1.0 / Nanos::SECONDS_PER_YEAR))
                }
                Some(time) => numbers::duration(&time),
            };
        let title = if other.is_by_requests {
            message("compare-row-requests")
        } else {
            message("decision-other-service")
        };
        let service = label(&other.service, &other.label, language);
        let title = title.value("service", &service).text(self.wording);
        self.rows.push(Row {
            is_cost: false,
            narrow: Vec::new(),
            length: None,
            title: title.clone(),
            brief: title,
            weight: Weight::decisive_if(other.prefers.is_some()),
            cells: other.downtime_s_per_year.iter().map(cell).collect(),
        });
        self.add_service_failover(other);
    }

    /// Where the deciding service cannot fail over, the first that can shows how the designs differ.
    fn add_service_failover(&mut self, other: &OtherService) {
        let timed = |times: &mut dyn Iterator<Item = FailoverTime>| {
            times.filter(|time| time.p50.is_some()).count()
        };
        let deciding = timed(&mut self.decision.designs.iter().map(|design| design.failover_s));
        let first =
            self.decision.other_services.iter().find(|other| {
                timed(&mut other.failover_s.iter().flatten().copied()) > deciding.max(1)
            });
        if deciding < 2 && first.is_some_and(|first| first.service == other.service) {
            let (designs, wording) = (&self.decision.designs, self.wording);
            self.add(Detail, both(message("decision-its-failover")), |design| {
                let index = designs
                    .iter()
                    .position(|column| column.name == design.name)
                    .filter(|_| design.is_ranked)?;
                Some(failover_time(other.failover_s[index], wording))
            });
        }
    }
}

/// The median and the 99th percentile of automatic failovers, `34 s / 36 s`, or why there are none.
pub(crate) fn failover_time(times: Option<FailoverTime>, wording: Wording) -> String {
    let Some(times) = times else {
        return message("decision-unknown").text(wording);
    };
    let time = forecast::duration;
    match (times.p50, times.p99) {
        (None, _) => message("decision-no-failover").text(wording),
        (_, Some(0.0)) => message("decision-instant").text(wording),
        (Some(p50), p99) => format!("{} / {}", time(p50), p99.map_or("?".to_owned(), time)),
    }
}
