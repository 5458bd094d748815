//! The summary of `advise`: the best change, and the others that help.

use super::design::{listed, request_cause};
use super::targets;
use super::{AssumptionStyle, Shown, Summary, Topic};
use crate::analysis::advise::over_ranges::Helps;
use crate::analysis::advise::result::{AdviceReport, ChangeReport};
use crate::analysis::decision::{TargetStatus, downtime_cost};
use crate::analysis::meaning::Meaning;
use crate::report::document::{Table, Tone};
use crate::report::text::advise::over_ranges::{self, when_it_helps};
use crate::report::text::forecast;
use crate::report::text::layout::{NONE, if_any};
use crate::report::text::numbers::{self, money};
use crate::report::{causes, changes};
use quorate_core::diagnostic::{Diagnostic, Language, Wording, message};
use quorate_core::grouping::find_or_push;
use quorate_core::sort::Sort;
use quorate_engine::estimate::Estimate;
use quorate_runner::design::description::Description;

/// Changes in the table at most.
const ROWS: usize = 4;
/// Changes that get a sentence on the input that decides whether they help, at most.
const CONDITIONAL: usize = 2;
/// Saved data gets a line if it is worth this share of the saved downtime.
const NOTABLE_DATA: f64 = 0.1;

pub fn of(report: &AdviceReport, wording: Wording) -> Summary {
    let design = &report.design.clone().unwrap_or_default();
    let language = wording.language();
    let mut advice = Advice {
        report,
        design,
        language,
        helpful: report
            .changes
            .iter()
            .filter(|change| {
                let pays = change.net_saving_per_year > Some(0.0);
                change.helps() || pays && change.target_status <= Some(TargetStatus::Met)
            })
            .collect(),
    };
    let best = report.recommended();
    if report.price_of_downtime().is_some() && report.target_status <= Some(TargetStatus::Met) {
        let net = |change: &ChangeReport| change.net_saving_per_year.unwrap_or(f64::NEG_INFINITY);
        advice.helpful.order_by(|a, b| net(b).total_cmp(&net(a)));
    }
    advice
        .helpful
        .order_by_key(|change| !best.is_some_and(|best| std::ptr::eq(best, *change)));
    let mut summary = Summary::new(wording).with_assumptions(AssumptionStyle::ONE_LINE);
    targets::note_interruption(&mut summary, report.interrupted);
    advice.add_verdict(&mut summary);
    summary.table(advice.table(&summary));
    advice.add_conditional(&mut summary);
    let of_requests =
        (report.excess_failures).map(|excess| request_cause(excess, advice.service()));
    summary.add_facts(Topic::Cause, Shown::Always, of_requests);
    let now = report
        .ranked_baseline()
        .filter(|_| report.ranked_by == Meaning::Time);
    let of_downtime = now.and_then(|now| {
        causes::sentence_of_main_cause(report.expected_causes().unwrap_or(&now.causes), language)
    });
    // Where no change helps, the cause is all that the reader can act on.
    let shown = Shown::always_if(advice.helpful.is_empty(), Shown::IfRoom);
    summary.add_facts(Topic::Cause, shown, of_downtime);
    summary.add_facts(Topic::Note, Shown::IfRoom, advice.omitted());
    if report
        .diagnostics
        .iter()
        .any(|note| note.is("advise-default-service"))
    {
        summary.finding(&message("target-chosen-service").value("service", advice.service()));
    }
    if let Some(best) = best {
        let effects = advice.side_effects(best, &summary);
        if !effects.is_empty() {
            summary.caution(&message("advise-first-change").value("effects", effects));
        }
    }
    targets::caution_if_static(&mut summary, design);
    targets::add_warnings(&mut summary, &report.diagnostics, design);
    summary
}

struct Advice<'a> {
    report: &'a AdviceReport,
    design: &'a Description,
    language: Language,
    /// The changes with a statistically significant saving or a net saving, the best first.
    helpful: Vec<&'a ChangeReport>,
}

fn duration(minutes: &Estimate) -> String {
    numbers::duration(&minutes.scaled(60.0))
}

/// A significant saving, which is never shown as a bound.
fn saving(minutes: &Estimate) -> String {
    let text = numbers::signed_duration(&minutes.scaled(60.0));
    text.trim_start_matches('+').to_owned()
}

impl Advice<'_> {
    fn service(&self) -> &str {
        self.design.label(&self.report.service, self.language)
    }

    /// The downtime or the failed requests of the unchanged design.
    fn before(&self) -> String {
        match self.report.ranked_by {
            Meaning::Time => self
                .report
                .ranked_baseline()
                .map(|now| duration(&now.downtime_minutes_per_year)),
            Meaning::Requests => self.report.failed_share.as_ref().map(numbers::percentage),
        }
        .unwrap_or_default()
    }

    /// What a change saves, and what remains.
    fn effect(&self, change: &ChangeReport) -> [String; 2] {
        match self.report.ranked_by {
            Meaning::Time => [
                change.saved_minutes_per_year.as_ref().map(saving),
                change.downtime_minutes_per_year.as_ref().map(duration),
            ],
            Meaning::Requests => [change.saved_failed_share, change.failed_share]
                .map(|share| share.as_ref().map(numbers::percentage)),
        }
        .map(Option::unwrap_or_default)
    }

    /// The range of what a change saves.
    fn saving_over_ranges(&self, change: &ChangeReport, summary: &Summary) -> String {
        let Some(effect) = &change.over_ranges else {
            let central =
                message("value-at-central-values").value("value", &self.effect(change)[0]);
            return summary.text(&central);
        };
        let (saved, means) = (effect.saved_minutes_per_year, self.report.ranked_by);
        over_ranges::saving(saved, means, self.language)
    }

    /// Names the inputs that decide whether changes help. The verdict does so for the best one.
    fn add_conditional(&self, summary: &mut Summary) {
        let is_best = |change: &ChangeReport| {
            self.helpful
                .first()
                .is_some_and(|best| std::ptr::eq(*best, change))
        };
        let conditional = self.report.changes.iter().filter_map(|change| {
            let effect = change.over_ranges.as_ref()?;
            (effect.helps == Helps::Depends && !is_best(change)).then_some((change, effect))
        });
        for (change, effect) in conditional.take(CONDITIONAL) {
            let sentence = message("advise-depends").value("change", self.title(change));
            let sentence = sentence.value("effect", when_it_helps(effect, self.language));
            summary.fact(Topic::Range.if_room(sentence));
        }
    }

    fn title(&self, change: &ChangeReport) -> String {
        if change.is_other_design() {
            let design = message("advise-other-design").value("name", &change.id);
            return design.text(Wording::neutral(self.language));
        }
        let title = changes::title(&change.id, &change.set, self.language);
        title.unwrap_or_else(|| change.text.clone())
    }

    /// The forecast of the unchanged design, if it has ranges.
    fn add_forecast(&self, summary: &mut Summary) {
        let report = self.report;
        let Some(now) = &report.forecast else {
            return;
        };
        let is_time = report.ranked_by == Meaning::Time;
        let now = now.of(!is_time);
        let range = report.ranked_by.range(now.into(), self.language);
        let mean = if is_time {
            forecast::mean_downtime(now)
        } else {
            forecast::mean_percent(now)
        };
        let lead = message("advise-forecast-lead")
            .value("service", self.service())
            .value("mean", mean);
        summary.fact(Topic::Range.always(lead.value("is_time", is_time).value("range", range)));
    }

    fn add_verdict(&self, summary: &mut Summary) {
        let report = self.report;
        let is_time = report.ranked_by == Meaning::Time;
        if report.failure.is_some() {
            summary.verdict(Tone::Undecided, &message("advise-incomplete"));
        }
        self.add_forecast(summary);
        let Some(best) = self.helpful.first() else {
            let none = if report.changes.iter().any(|change| change.applies) {
                message("advise-nothing-helps")
            } else {
                message("advise-nothing-evaluated")
            };
            let now = if is_time {
                message("advise-downtime-now")
            } else {
                message("advise-failures-now")
            };
            summary.verdict(Tone::Undecided, &none.value("service", self.service()));
            if let Some(target) = report.target {
                let is_met = report.target_status == Some(TargetStatus::Met);
                let status = if is_met {
                    message("advise-target-met")
                } else {
                    message("advise-target-not-met")
                };
                summary.verdict(Tone::Undecided, &self.with_target(status, target));
            }
            if report.forecast.is_none() {
                summary.verdict(Tone::Undecided, &now.value("before", self.before()));
            }
            return;
        };
        let recommended = report.recommended();
        if let Some(target) = report.target {
            self.add_target(summary, target, recommended);
        }
        let amount = |amount: f64| numbers::money_in(amount, &report.currency);
        let is_met = report.target_status <= Some(TargetStatus::Met);
        match (recommended, report.price_of_downtime().filter(|_| is_met)) {
            (Some(change), Some(price)) => {
                let net = change
                    .net_saving_per_year
                    .map(|net| amount(numbers::rounded(net, 2)));
                let verdict = message("advise-pays").value("change", self.title(change));
                summary.verdict(
                    Tone::Neutral,
                    &self.with_price(verdict.value("net", net), price),
                );
                summary.add_facts(Topic::Data, Shown::Always, self.saved_data(change, price));
            }
            (None, Some(price))
                if best.cost_per_year.is_none() && best.helps() && best.is_safe() =>
            {
                let worth = numbers::rounded(downtime_cost(price, best.saved_share()), 2);
                let verdict = message("advise-needs-price").value("change", self.title(best));
                let verdict = self.with_price(verdict.value("worth", amount(worth)), price);
                summary.verdict(Tone::Undecided, &verdict);
            }
            (None, Some(price)) => {
                summary.verdict(
                    Tone::Neutral,
                    &self.with_price(message("advise-nothing-pays"), price),
                );
                if best.is_safe() {
                    let nearest = message("advise-nearest").value("change", self.title(best));
                    summary.verdict(Tone::Neutral, &nearest);
                }
            }
            (None, None) if is_met => return,
            (_, None) => {}
        }
        let featured = recommended.unwrap_or(best);
        if featured.helps() && featured.is_safe() {
            self.add_saving_and_cost(summary, featured);
        }
    }

    /// The part of a net saving that the downtime in the table does not explain.
    fn saved_data(&self, change: &ChangeReport, price: f64) -> Option<Diagnostic> {
        let worth = change.data_saving_per_year?.estimate;
        let is_notable = worth > NOTABLE_DATA * downtime_cost(price, change.saved_share()).max(1.0);
        let worth = numbers::money_in(numbers::rounded(worth, 2), &self.report.currency);
        is_notable.then(|| message("advise-saves-data").value("worth", worth))
    }

    fn with_price(&self, sentence: Diagnostic, per_hour: f64) -> Diagnostic {
        sentence
            .value("price", numbers::money_in(per_hour, &self.report.currency))
            .value("is_example", self.report.downtime_cost_per_hour.is_none())
    }

    fn with_target(&self, sentence: Diagnostic, target: f64) -> Diagnostic {
        sentence
            .value("target", format!("{}%", numbers::trimmed_percent(target)))
            .value("is_mean", self.report.forecast.is_some())
    }

    /// Whether the design meets its target, and which change it takes.
    fn add_target(&self, summary: &mut Summary, target: f64, recommended: Option<&ChangeReport>) {
        let is_met = self.report.target_status == Some(TargetStatus::Met);
        let has_price = self.report.price_of_downtime().is_some();
        let (tone, sentence) = match recommended {
            _ if is_met && has_price => (Tone::Good, message("advise-target-met")),
            None if is_met => (Tone::Good, message("advise-target-needs-nothing")),
            Some(_) if is_met => (Tone::Good, message("advise-target-met-for-less")),
            Some(_) => (Tone::Neutral, message("advise-target-reached")),
            None => (Tone::Bad, message("advise-target-out-of-reach")),
        };
        let change = recommended.or(self.helpful.first().copied());
        let sentence = self
            .with_target(sentence, target)
            .value("change", change.map(|change| self.title(change)));
        summary.verdict(tone, &sentence);
    }

    fn add_saving_and_cost(&self, summary: &mut Summary, best: &ChangeReport) {
        let report = self.report;
        let is_time = report.ranked_by == Meaning::Time;
        let price = match best.cost_per_year {
            None => message("advise-cost-unknown"),
            Some(cost) => message("advise-cost")
                .value("amount", money(cost.abs()))
                .value("is_saving", cost < 0.0),
        };
        let [saved, after] = self.effect(best);
        let effect = match &best.over_ranges {
            Some(effect) => message("advise-saves-range")
                .value("effect", when_it_helps(effect, self.language))
                .value("saved", self.saving_over_ranges(best, summary))
                .value("is_time", is_time),
            None if is_time => message("advise-saves-downtime").value("saved", saved),
            None => message("advise-saves-requests"),
        };
        let effect = effect.value("before", self.before()).value("after", after);
        let price = price.value("currency", &report.currency);
        summary.fact(Topic::Why.always(effect.value("cost", price)));
        if let Some(cost) = best.cost_per_year.filter(|cost| *cost > 0.0) {
            let per_hour = numbers::rounded(cost / downtime_cost(1.0, best.saved_share()), 2);
            let price = numbers::money_in(per_hour, &report.currency);
            let break_even = message("advise-break-even").value("price", price);
            summary.fact(Topic::Why.always(break_even));
        }
    }

    /// What speaks against a change, each as a phrase.
    fn side_effects(&self, change: &ChangeReport, summary: &Summary) -> Vec<String> {
        let mut effects = Vec::new();
        let harmed = change.names(|saved| saved.high < 0.0).into_iter();
        let harmed = Vec::from_iter(harmed.map(|name| self.design.label(name, self.language)));
        if !harmed.is_empty() {
            effects.push(summary.text(&message("advise-harms").value("services", listed(&harmed))));
        }
        let is_worse = |saved: Option<Estimate>| saved.is_some_and(|saved| saved.high < 0.0);
        if is_worse(change.saved_failed_share) {
            effects.push(summary.text(&message("advise-fails-requests")));
        }
        if is_worse(change.saved_minutes_per_year) {
            effects.push(summary.text(&message("advise-harms").value("services", self.service())));
        }
        if let Some(risk) = &change.data_risk {
            effects
                .push(summary.text(&message("advise-ruled-out").value("risk", risk.consequence())));
        } else if change.breaks_recovery_targets {
            effects.push(summary.text(&message("advise-breaks-recovery")));
        } else if !change.is_other_design() {
            effects.extend(changes::risk(&change.id, self.language));
        }
        effects
    }

    fn table(&self, summary: &Summary) -> Table {
        let effect = match self.report.ranked_by {
            Meaning::Time => ["advise-column-saved", "advise-column-left"],
            Meaning::Requests => [
                "advise-column-requests-saved",
                "advise-column-requests-left",
            ],
        };
        let cost = message("target-column-cost").value("currency", &self.report.currency);
        let has_ranges = self.report.forecast.is_some();
        let effect = if has_ranges {
            let is_time = self.report.ranked_by == Meaning::Time;
            vec![message("advise-column-saved-range").value("is_time", is_time)]
        } else {
            effect.map(message).into()
        };
        let is_priced = self.report.price_of_downtime().is_some();
        let mut header = [vec![message("advise-column-change")], effect, vec![cost]].concat();
        header.extend(is_priced.then(|| message("advise-column-net")));
        let mut notes: Vec<String> = Vec::new();
        let mut rows = Vec::new();
        for change in self.helpful.iter().take(ROWS) {
            let mut title = self.title(change);
            for effect in self.side_effects(change, summary) {
                let index = find_or_push(&mut notes, effect);
                title += &format!(" [{}]", index + 1);
            }
            let effect = if has_ranges {
                vec![self.saving_over_ranges(change, summary)]
            } else {
                self.effect(change).into()
            };
            let cost = change.cost_per_year.map_or(NONE.to_owned(), money);
            let net = change
                .net_saving_per_year
                .map(|net| money(numbers::rounded(net, 2)));
            let net = is_priced.then(|| net.unwrap_or(NONE.to_owned()));
            rows.push([vec![title], effect, vec![cost], Vec::from_iter(net)].concat());
        }
        let notes = (1..)
            .zip(notes)
            .map(|(number, note)| format!("[{number}] {note}"));
        let notes = Vec::from_iter(notes).join("; ");
        let legend = message("advise-legend").value("has_ranges", has_ranges);
        let legend = [notes, summary.text(&legend)];
        Table {
            numeric: (1..header.len()).collect(),
            legend: legend.into_iter().filter(|line| !line.is_empty()).collect(),
            ..Table::of_texts(summary.texts(&header), rows)
        }
    }

    /// Counts the changes that the table does not show.
    fn omitted(&self) -> Option<Diagnostic> {
        let all = &self.report.changes;
        let is_shown = |change: &ChangeReport| {
            self.helpful
                .iter()
                .any(|other| std::ptr::eq(*other, change))
        };
        let harmful = all
            .iter()
            .filter(|change| change.hurts() && !is_shown(change))
            .count();
        let untried = all.iter().filter(|change| !change.applies).count();
        let smaller = self.helpful.len().saturating_sub(ROWS);
        let ineffective = all.len() - self.helpful.len() - harmful - untried;
        let counts = [
            ("advise-count-smaller", smaller),
            ("advise-count-harmful", harmful),
            ("advise-count-idle", ineffective),
            ("advise-count-untried", untried),
        ];
        let counts = counts.map(|(code, count)| if_any(message(code), count));
        let counts = Vec::from_iter(counts.into_iter().flatten());
        (!counts.is_empty()).then(|| message("advise-omitted").value("counts", counts))
    }
}
