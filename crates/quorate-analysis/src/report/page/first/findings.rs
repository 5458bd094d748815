//! The main causes of downtime, and the changes that reduce it.

use super::Composer;
use super::designs::Designs;
use crate::diagnostic::{Diagnostic, message};
use crate::estimate::Estimate;
use crate::report::page::commands::advise_command;
use crate::report::page::phrases::change_title;
use crate::report::page::saved::{entries, estimate, list, text};
use crate::report::page::sheet::{Cell, List, Sheet, Tone, money, quoted};
use crate::report::page::uncertain::{self, spread};
use crate::report::ranking::Experienced;
use crate::report::text::digits;
use crate::report::text::forecast::probability;
use crate::report::{causes, changes};
use crate::runner::analysis::plan::NEGLIGIBLE;
use serde_json::Value;

const MAX_CAUSES: usize = 4;
const MAX_CHANGES: usize = 3;

pub fn add(sheet: &mut Sheet, page: &Composer<'_>, designs: &Designs<'_>) {
    let words = page.words;
    if sheet.answers.is_empty() {
        let answer = baseline(page).or_else(|| outage(page));
        sheet.answers.extend(answer);
    }
    let items = main_causes(page, designs);
    if !items.is_empty() {
        let title = match designs.has_forecasts() {
            true => message("report-causes-at-central-values"),
            false => message("report-causes"),
        };
        sheet.lists.push(List {
            title: words.text(title),
            items,
            ..List::default()
        });
    }
    sheet.lists.extend(best_changes(page, designs));
}

/// The downtime that `advise` or `explain` started from, where nothing else gives an answer.
fn baseline(page: &Composer<'_>) -> Option<Cell> {
    let mut results = (page.found.of_kind("advise")).chain(page.found.of_kind("reasons"));
    let (design, result) = results.next()?;
    let service = text(&result["service"]);
    let minutes = estimate(&result["baseline"][service]["downtime_minutes_per_year"]);
    let seconds = minutes.map(|minutes| minutes.scaled(60.0));
    let seconds = seconds.or(estimate(&result["downtime_s_per_year"]))?;
    let downtime = match spread(&result["forecast"]) {
        Some(forecast) => uncertain::downtime(forecast, page.words),
        None => page.words.duration(&seconds),
    };
    let text = (message("report-baseline").value("design", design))
        .value("service", page.named(service))
        .value("downtime", downtime);
    Some(page.words.answer(Tone::Plain, text))
}

/// The outage that `explain` has followed, where nothing else gives an answer.
fn outage(page: &Composer<'_>) -> Option<Cell> {
    let (design, result) = page.found.of_kind("explain").next()?;
    let seconds = result["outage"]["lasted_s"].as_f64()?;
    let root = result.get("root_cause")?;
    if result["outage"]["is_over"] != true {
        return None;
    }
    let answer = (message("report-one-outage").value("design", design))
        .value("service", page.named(text(&result["service"])))
        .value("time", page.words.time(seconds))
        .value("cause", causes::saved::root(root, page.words.language()));
    Some(page.words.answer(Tone::Plain, answer))
}

/// One cause for each of the best designs, or for the worst services of a single design.
fn main_causes(page: &Composer<'_>, designs: &Designs<'_>) -> Vec<Cell> {
    let mut competing = designs.ranking.competing.clone();
    competing.sort_by_key(|&index| std::cmp::Reverse(designs.wins(index)));
    competing.truncate(MAX_CAUSES);
    competing.sort_unstable();
    let each = if competing.len() == 1 { MAX_CAUSES } else { 1 };
    let mut subjects: Vec<(String, &str, &Value)> = Vec::new();
    for design in competing.iter().map(|&index| &designs.all[index]) {
        let mut services = designs.worst_services(design);
        services
            .sort_by_key(|(name, _)| (page.service != Some(name), !design.hides_failures(name)));
        let services = services.into_iter().take(each);
        subjects
            .extend(services.map(|(name, _)| (design.name.clone(), name, design.service(name))));
    }
    if subjects.is_empty() {
        for (design, result) in page.found.of_kind("advise") {
            let service = text(&result["service"]);
            subjects.push((design, service, &result["baseline"][service]));
        }
        let explained = page.found.of_kind("reasons");
        subjects.extend(explained.map(|(design, one)| (design, text(&one["service"]), one)));
    }
    let is_one_design = subjects.iter().all(|(name, ..)| *name == subjects[0].0);
    let mut groups: Vec<(String, Vec<String>)> = Vec::new();
    for (design, service, result) in subjects {
        let of_downtime = causes::saved::main_cause(service, result, page.words.language())
            .map(|cause| with_marked_name(cause, &page.label(service)));
        let of_requests = failures_while_up(designs, &design, service)
            .map(|text| page.words.text(text.value("service", page.named(service))));
        let cause = Vec::from_iter(of_requests.into_iter().chain(of_downtime)).join(". ");
        if cause.is_empty() {
            continue;
        }
        let design = (!is_one_design).then_some(design);
        match groups.iter_mut().find(|(known, _)| *known == cause) {
            Some((_, designs)) => designs.extend(design),
            None => groups.push((cause, Vec::from_iter(design))),
        }
    }
    let items = groups.into_iter().take(MAX_CAUSES).map(|(cause, designs)| {
        let text = message("report-about").value("designs", designs);
        Cell::new(page.words.sentence(text.value("text", cause)))
    });
    items.collect()
}

/// What to say before the cause of downtime, where downtime is not why most requests fail.
fn failures_while_up(designs: &Designs<'_>, design: &str, service: &str) -> Option<Diagnostic> {
    let design = designs.all.iter().find(|one| one.name == design)?;
    let excess = design.failed_share(service)?.estimate - design.unavailability(service)?.estimate;
    // Requests also fail for other reasons, such as a `success` share.
    let overload = estimate(&design.run["load"]["overload"]);
    let text = match overload.is_some_and(|time| time.estimate >= excess) {
        true => message("report-failures-from-overload"),
        false => message("report-failures-while-up"),
    };
    let (down, failed) = (
        design.unavailability(service)?,
        design.failed_share(service),
    );
    Experienced::new(down, failed)
        .is_by_requests
        .then_some(text)
}

/// Quotes the name of a service in a sentence, unless another word there is spelled the same.
fn with_marked_name(sentence: String, name: &str) -> String {
    let is_part = |c: char| c.is_ascii_alphanumeric() || c == '_' || c == '\u{201c}';
    let mut places = sentence.match_indices(name).filter(|(at, _)| {
        !sentence[..*at].ends_with(is_part) && !sentence[at + name.len()..].starts_with(is_part)
    });
    match (places.next(), places.next()) {
        (Some((at, _)), None) => {
            [&sentence[..at], &quoted(name), &sentence[at + name.len()..]].concat()
        }
        _ => sentence,
    }
}

fn best_changes(page: &Composer<'_>, designs: &Designs<'_>) -> Option<List> {
    let words = page.words;
    let mut list = List {
        title: words.text(message("report-changes")),
        ..List::default()
    };
    let advised: Vec<_> = page.found.of_kind("advise").collect();
    if advised.is_empty() {
        // `plan` has tried the changes itself.
        if page.found.get("plan").is_some() {
            return None;
        }
        let competing = designs.ranking.competing.iter().copied();
        let real = competing.filter(|&index| !designs.all[index].is_static);
        let price = |index: usize| designs.cost(&designs.all[index]).unwrap_or_default();
        let best = real.max_by(|&a, &b| {
            (designs.wins(a).cmp(&designs.wins(b))).then(price(b).total_cmp(&price(a)))
        })?;
        list.remark = words.text(message("report-not-advised"));
        list.command = advise_command(designs.all[best].run);
        return Some(list);
    }
    let mut remarks = Vec::new();
    for (design, result) in advised.iter().take(MAX_CHANGES) {
        let advice = Advice { page, result };
        let (mut helpful, with_harm) = advice.helpful();
        helpful.truncate((MAX_CHANGES / advised.len()).max(1));
        let remark = match helpful.is_empty() {
            true => message("report-no-change-helps"),
            false => message("report-changes-apply-to"),
        };
        let remark = remark.value("service", page.named(advice.service()));
        remarks.push(words.sentence(remark.value("design", design)));
        if with_harm > 0 {
            let left_out = message("report-changes-with-harm").value("count", with_harm);
            remarks.push(words.sentence(left_out));
        }
        let prefix = Vec::from_iter((advised.len() > 1).then_some(design));
        for (change, _) in helpful {
            let title = change_title(change, words.language());
            let title = (message("report-about").value("designs", &prefix)).value("text", title);
            let effect = words.sentence(advice.effect(change));
            list.items
                .push(Cell::new(words.sentence(title)).note(effect));
        }
    }
    list.remark = remarks.join(" ");
    Some(list)
}

/// Whether a change only tunes a setting that another change also sets.
fn repeats(change: &Value, other: &Value) -> bool {
    let Some(path) = text(&change["id"]).strip_prefix("tune-") else {
        return false;
    };
    let assignment = format!("{path}=");
    let mut set = list(&other["set"]).map(text);
    set.any(|one| one.trim_start_matches("protocol.").starts_with(&assignment))
}

/// The result of `advise`.
struct Advice<'a, 'b> {
    page: &'b Composer<'a>,
    result: &'b Value,
}

impl<'b> Advice<'_, 'b> {
    fn service(&self) -> &'b str {
        text(&self.result["service"])
    }

    fn is_by_requests(&self) -> bool {
        self.result["ranked_by"] == "requests"
    }

    fn minutes_before(&self, service: &str) -> Option<Estimate> {
        estimate(&self.result["baseline"][service]["downtime_minutes_per_year"])
    }

    /// What the ranked service has before any change, in the unit of the savings.
    fn before(&self) -> Option<Estimate> {
        match self.is_by_requests() {
            true => estimate(&self.result["failed_share"]),
            false => self.minutes_before(self.service()),
        }
    }

    /// The changes with a significant saving and no harm, the largest saving first, and the number
    /// of those that save at the expense of another service.
    fn helpful(&self) -> (Vec<(&'b Value, Estimate)>, usize) {
        let least = |before: Option<Estimate>| NEGLIGIBLE * before.map_or(0.0, |one| one.estimate);
        let saving = |change: &'b Value| {
            let saved = estimate(match self.is_by_requests() {
                true => &change["saved_failed_share"],
                false => &change["saved_minutes_per_year"],
            })?;
            (saved.low > 0.0 && saved.estimate >= least(self.before())).then_some((change, saved))
        };
        let harms = |(service, effect): (&str, &Value)| {
            let saved = estimate(&effect["saved_minutes_per_year"]);
            saved.is_some_and(|s| s.high < 0.0 && -s.estimate > least(self.minutes_before(service)))
        };
        let savings = list(&self.result["changes"]).filter_map(saving);
        let (with_harm, mut helpful): (Vec<_>, Vec<_>) =
            savings.partition(|(change, _)| entries(&change["services"]).any(harms));
        helpful.sort_by(|(_, a), (_, b)| b.estimate.total_cmp(&a.estimate));
        let mut distinct: Vec<(&'b Value, Estimate)> = Vec::new();
        for (change, saved) in helpful {
            if !distinct.iter().any(|(better, _)| repeats(change, better)) {
                distinct.push((change, saved));
            }
        }
        (distinct, with_harm.len())
    }

    fn effect(&self, change: &Value) -> Diagnostic {
        let words = self.page.words;
        let shown = |value: Option<Estimate>| match self.is_by_requests() {
            true => value.map(|share| digits::percent(&share)),
            false => value.map(|minutes| words.duration(&minutes.scaled(60.0))),
        };
        let (saving, after) = match self.is_by_requests() {
            true => (message("report-saves-requests"), "failed_share"),
            false => (message("report-saves"), "downtime_minutes_per_year"),
        };
        let saving = saving.value("before", shown(self.before()));
        let saving = saving.value("after", shown(estimate(&change[after])));
        let mut parts = vec![match change["over_ranges"]["probability_helps"].as_f64() {
            Some(p) => {
                (message("report-helps").value("text", saving)).value("probability", probability(p))
            }
            None => saving,
        }];
        parts.push(match change["cost_per_year"].as_f64() {
            None => message("report-cost-not-known"),
            Some(cost) => {
                let price = match cost < 0.0 {
                    true => message("report-costs-less"),
                    false => message("report-costs"),
                };
                price.value("cost", money(cost.abs(), text(&self.result["currency"])))
            }
        });
        let risk = changes::risk(text(&change["id"]), words.language());
        parts.extend(risk.map(|risk| message("report-risk").value("risk", risk)));
        message("report-parts").value("parts", parts)
    }
}
