//! The summaries of `sweep`, `study`, `merge` and `reproduce`: the best point, and a table of points.

use crate::render::sweep_table::SweepTable;
use quorate_analysis::analysis::decision::survey::Survey;
use quorate_analysis::report::document::{Table, Tone};
use quorate_analysis::report::files::sweep::Row;
use quorate_analysis::report::settings;
use quorate_analysis::report::text::forecast::rough;
use quorate_analysis::report::text::numbers::{self, money};
use quorate_analysis::report::text::summary::Summary;
use quorate_analysis::report::text::summary::design::{self, marked, shortened};
use quorate_analysis::report::text::summary::scores::{Measure, Scores, Setting, key};
use quorate_analysis::report::text::summary::timeline::{Labels, at_most};
use quorate_analysis::report::text::survey;
use quorate_analysis::report::text::sweep::distinct_labels;
use quorate_core::diagnostic::{Diagnostic, Language, Wording, message};
use quorate_core::scenario::Scenario;
use quorate_core::scenario::study::{FAULTS, PROFILE, SCENARIO};
use quorate_core::sort::Sort;
use quorate_engine::estimate::Estimate;
use quorate_runner::design::description::is_static_model;
use std::collections::BTreeSet;

/// Rows that fit beside the other parts of the summary.
pub(super) const MAX_ROWS: usize = 14;

/// A setting with a longer text is named by the number of its point.
const MAX_SETTING_BYTES: usize = 70;

/// Ends of paths up to this length, such as `mean` or `repair`, do not identify a setting.
const MAX_GENERIC_BYTES: usize = 6;

/// The indices of the settings in a table, and the sentence that says how they were chosen.
type Selection = (Vec<usize>, Option<Diagnostic>);

pub(crate) fn of(scores: &Scores<'_>, sizes: Option<&Survey>, wording: Wording) -> Summary {
    let mut summary = Summary::new(wording).with_max_rows(MAX_ROWS);
    if !scores.is_complete() {
        let partial = message("sweep-partial").value("finished", scores.finished);
        summary.verdict(
            Tone::Undecided,
            &partial.value("points", scores.space.count),
        );
    }
    let (Some(best), Some(sample)) = (scores.best(), &scores.sample) else {
        return summary;
    };
    let recommendation = sizes.map(survey::sentences).unwrap_or_default();
    if let Some(sizes) = sizes.filter(|sizes| sizes.leads()) {
        summary.add_verdicts(Tone::Neutral, &recommendation);
        summary.table(survey::table(sizes, MAX_ROWS, wording));
        warn_of_points(&mut summary, scores);
        return summary;
    }
    let unbeaten = scores.unbeaten(|setting| Some(setting.worst.0));
    let name = scores.space.name.unwrap_or(sample.scenario());
    verdict(&mut summary, scores, best, &unbeaten, name);
    summary.add_verdicts(
        Tone::Neutral,
        recommendation.iter().chain(&scores.space.ruled_out.reasons),
    );
    let missed = scores
        .settings
        .iter()
        .filter(|setting| setting.recovery.1 == Some(false))
        .count();
    if missed > 0 {
        let verdict = message("sweep-recovery-missed")
            .value("count", missed)
            .value("points", scores.settings.len());
        summary.verdict(Tone::Bad, &verdict);
    }
    let (chosen, how) = select(scores, &unbeaten);
    let shown = Shown {
        summary: &summary,
        scores,
        chosen: &chosen,
    };
    let mut table = table(&shown, &unbeaten, sample);
    let legend = how.into_iter().chain(method_legend(scores, &table, sample));
    table
        .legend
        .extend(legend.map(|line| format!("{}.", summary.text(&line))));
    summary.table(table);
    if scores.hides_failed_requests {
        summary.caution(&message("sweep-ranked-by-requests"));
    }
    if numbers::is_bound(&best.worst.0) && key(&best.worst.0).is_finite() {
        summary.caution(&message("sweep-best-is-bound"));
    }
    warn_of_points(&mut summary, scores);
    summary
}

/// Explains the marks in a table, and how its figures were computed.
fn method_legend(scores: &Scores<'_>, table: &Table, sample: &Row) -> Vec<Diagnostic> {
    let mut legend = Vec::new();
    if table.has_marks() {
        legend.push(message("sweep-legend-best"));
    }
    if !scores.conditions.is_empty() {
        let paths = scores
            .conditions
            .iter()
            .map(|&path| &scores.space.columns.paths()[path]);
        legend.push(message("sweep-legend-worst-case").value("paths", Vec::from_iter(paths)));
    }
    legend.push(
        message("sweep-legend-method")
            .value("points", scores.finished)
            .value("method", method(sample)),
    );
    if scores.has_forecast() {
        legend.push(if scores.lacks_means {
            message("sweep-legend-forecast")
        } else {
            message("sweep-legend-means")
        });
    }
    legend
}

/// The point of a row, as `PATH=VALUE`.
fn overrides(paths: &[String], row: &Row) -> Vec<String> {
    let pairs = paths.iter().zip(row.values());
    pairs
        .map(|(path, value)| format!("{path}={value}"))
        .collect()
}

fn warn_of_points(summary: &mut Summary, scores: &Scores<'_>) {
    if let Some(first) = &scores.first_with_warnings {
        let overrides = overrides(scores.space.columns.paths(), first);
        let caution = if overrides.is_empty() {
            message("sweep-warnings")
        } else {
            message("sweep-warnings-at").value("settings", overrides)
        };
        summary.caution(&caution.value("count", scores.points_with_warnings));
    }
    // There is one scenario for each file, which another profile would change.
    let scenarios = scores.space.scenarios;
    let varies_profile = scores
        .space
        .columns
        .paths()
        .iter()
        .any(|path| path == PROFILE);
    let is_static = |scenario: &Scenario| scenario.arithmetic.unwrap_or(is_static_model(scenario));
    if !scenarios.is_empty() && !varies_profile && scenarios.iter().all(is_static) {
        summary.caution(&message("run-static-model"));
    }
}

/// Names the best setting and its ties. `unbeaten` marks the settings that are not clearly worse.
fn verdict(
    summary: &mut Summary,
    scores: &Scores<'_>,
    best: &Setting,
    unbeaten: &[bool],
    name: &str,
) {
    let language = summary.language();
    let measure = scores.measure;
    let subject = match &scores.services[..] {
        [_] => message("sweep-subject-service").value("service", scores.label(0, language)),
        _ => message("sweep-subject-worst-service"),
    };
    let results = scores.settings.iter().map(|setting| setting.worst.0);
    let highest = results
        .max_by(|a, b| key(a).total_cmp(&key(b)))
        .unwrap_or(best.worst.0);
    let ties = unbeaten
        .iter()
        .filter(|flag| **flag)
        .count()
        .saturating_sub(1);
    let (tone, sentence) = match scores.settings.len() {
        _ if key(&best.worst.0).is_infinite() => (Tone::Undecided, message("sweep-no-result")),
        1 => (Tone::Neutral, message("sweep-single")),
        count if ties + 1 == count => (Tone::Undecided, message("sweep-no-difference")),
        _ => (Tone::Neutral, message("sweep-lowest")),
    };
    let is_decided = sentence.is("sweep-lowest");
    let sentence = sentence
        .value("name", name)
        .value("subject", subject.value("measure", scores.measure_name()))
        .value("setting", setting_text(scores, best))
        .value("lowest", measure.text(&best.worst.0))
        .value("highest", measure.text(&highest));
    if scores.services.len() > 1 && services_disagree(scores) {
        summary.verdict(Tone::Neutral, &message("sweep-services-disagree"));
    }
    summary.verdict(tone, &sentence);
    if let Some(forecast) = best.forecast.filter(|_| tone == Tone::Neutral) {
        let range = measure.range(forecast, language);
        summary.verdict(tone, &message("sweep-forecast").value("range", range));
    }
    if let Some(cheapest) = cheapest(scores, unbeaten).map(|index| &scores.settings[index]) {
        let unit = scores.space.costs.map_or("", |(unit, _)| unit);
        let cost = |setting: &Setting| {
            let cost = format!("{} {unit}", money(scores.cost(setting).unwrap_or_default()));
            cost.trim_end().to_owned()
        };
        let sentence = if scores.cost(cheapest) < scores.cost(best) {
            message("sweep-cheapest-tie")
                .value("point", cheapest.point + 1)
                .value("lower_cost", cost(cheapest))
                .value("result", measure.text(&cheapest.worst.0))
        } else {
            message("sweep-cost")
        };
        summary.verdict(Tone::Neutral, &sentence.value("cost", cost(best)));
    } else if is_decided && ties > 0 {
        summary.verdict(Tone::Neutral, &message("sweep-ties").value("count", ties));
    }
}

/// The cheapest of the settings that are not clearly worse than the best, if there are costs.
fn cheapest(scores: &Scores<'_>, unbeaten: &[bool]) -> Option<usize> {
    let tied = (0..unbeaten.len()).filter(|&index| unbeaten[index]);
    let costs = tied.filter_map(|index| Some((scores.cost(&scores.settings[index])?, index)));
    Some(costs.min_by(|(a, _), (b, _)| a.total_cmp(b))?.1)
}

/// Whether every setting is clearly worse than another for some service.
fn services_disagree(scores: &Scores<'_>) -> bool {
    let mut is_beaten = vec![false; scores.settings.len()];
    for service in 0..scores.services.len() {
        let unbeaten = scores.unbeaten(|setting| setting.result(service));
        for (index, setting) in scores.settings.iter().enumerate() {
            let has_result = setting
                .result(service)
                .is_some_and(|result| result.low.is_finite());
            is_beaten[index] |= has_result && !unbeaten[index];
        }
    }
    is_beaten.iter().all(|flag| *flag)
}

/// `nodes=3, repair.mean=2h`, or the number of the point if that would be long.
fn setting_text(scores: &Scores<'_>, setting: &Setting) -> Diagnostic {
    let pairs = scores
        .space
        .columns
        .paths()
        .iter()
        .zip((scores.space.values)(setting.point));
    let chosen = pairs
        .enumerate()
        .filter(|(path, _)| !scores.conditions.contains(path));
    let pairs: Vec<String> = chosen
        .map(|(_, (path, value))| format!("{path}={value}"))
        .collect();
    match pairs.join(", ") {
        text if (1..=MAX_SETTING_BYTES).contains(&text.len()) => {
            message("sweep-at-setting").value("setting", text)
        }
        _ => message("sweep-at-point").value("point", setting.point + 1),
    }
}

fn method(row: &Row) -> Diagnostic {
    let number = |name: &str| row.made(name).parse::<f64>().unwrap_or_default();
    match row.made("engine") {
        "solve" => message("sweep-method-solved"),
        "rare" => message("sweep-method-rare"),
        "replay" => message("sweep-method-replayed").value("runs", number("replications")),
        _ if !row.made("rel_err").is_empty() => {
            message("sweep-method-precision").value("error", number("rel_err"))
        }
        _ => design::simulated(number("replications") as u64, number("horizon_years")),
    }
}

/// All settings if they fit; else the cost frontier if there are costs; else the best.
fn select(scores: &Scores<'_>, unbeaten: &[bool]) -> Selection {
    let settings = &scores.settings;
    let mut chosen: Vec<usize> = (0..settings.len()).collect();
    if chosen.len() <= MAX_ROWS {
        return (chosen, None);
    }
    chosen.retain(|index| scores.is_candidate(&settings[*index]));
    let result = |index: usize| key(&settings[index].worst.0);
    chosen.order_by(|a, b| result(*a).total_cmp(&result(*b)));
    let cost = |index: usize| scores.cost(&settings[index]).unwrap_or_default();
    if scores.space.costs.is_none() {
        chosen.truncate(MAX_ROWS);
        return (
            chosen,
            Some(message("sweep-legend-best-only").value("count", settings.len())),
        );
    }
    // Pareto frontier: from the best result down, keep each setting that is cheaper than all before.
    let mut min_cost = f64::INFINITY;
    chosen.retain(|&index| {
        let is_cheaper = cost(index) < min_cost;
        min_cost = min_cost.min(cost(index));
        is_cheaper
    });
    let frontier = message("sweep-legend-frontier").value("count", chosen.len());
    if chosen.len() > MAX_ROWS {
        // Thin it evenly, keeping both ends.
        let last = chosen.len() - 1;
        chosen = (0..MAX_ROWS)
            .map(|row| chosen[row * last / (MAX_ROWS - 1)])
            .collect();
    }
    // The verdict names this point.
    if let Some(named) = cheapest(scores, unbeaten).filter(|named| !chosen.contains(named)) {
        let position = chosen.partition_point(|&index| cost(index) > cost(named));
        chosen.insert(position, named);
    }
    (chosen, Some(frontier))
}

/// A column: its header, then its cells.
type Column = Vec<String>;

/// The settings that a table shows.
struct Shown<'a, 's> {
    summary: &'a Summary,
    scores: &'a Scores<'s>,
    /// The index of the setting in each row.
    chosen: &'a [usize],
}

impl Shown<'_, '_> {
    /// A column with a cell for each shown setting and its index.
    fn named_column(&self, name: String, cell: &dyn Fn(usize, &Setting) -> String) -> Column {
        let cell = |&index: &usize| cell(index, &self.scores.settings[index]);
        [name]
            .into_iter()
            .chain(self.chosen.iter().map(cell))
            .collect()
    }

    fn column(&self, title: Diagnostic, cell: &dyn Fn(usize, &Setting) -> String) -> Column {
        self.named_column(capitalised(&self.summary.text(&title)), cell)
    }
}

/// A column for each service would leave no room for a forecast.
fn has_service_columns(scores: &Scores<'_>) -> bool {
    scores.services.len() > 1 && !scores.has_forecast()
}

/// The alternative sets of result columns, from the widest to the narrowest.
fn result_layouts(shown: &Shown, unbeaten: &[bool], sample: &Row) -> Vec<Vec<Column>> {
    let (scores, language) = (shown.scores, shown.summary.language());
    let measure = scores.measure;
    let is_marked = |unbeaten: &[bool], index: usize| unbeaten[index] && unbeaten.contains(&false);
    let worst = shown.column(scores.measure_name(), &|index, setting| {
        marked(measure.text(&setting.worst.0), is_marked(unbeaten, index))
    });
    let mut layouts = Vec::new();
    let mut full = vec![worst.clone()];
    if has_service_columns(scores) {
        let of_service = |service: usize| {
            let unbeaten = scores.unbeaten(|setting| setting.result(service));
            shown.named_column(
                shortened(scores.label(service, language)),
                &|index, setting| match setting.result(service) {
                    Some(result) => marked(measure.text(&result), is_marked(&unbeaten, index)),
                    None => "-".to_owned(),
                },
            )
        };
        layouts.push((0..scores.services.len()).map(of_service).collect());
    }
    if scores.services.len() > 1 {
        let name = |_, setting: &Setting| shortened(scores.label(setting.worst.1, language));
        full.insert(
            0,
            shown.column(message("sweep-column-worst-service"), &name),
        );
    }
    if scores.has_forecast() {
        let range = |forecast| measure.range(forecast, language);
        let cell = |_, setting: &Setting| setting.forecast.map_or("-".to_owned(), range);
        full.push(shown.column(message("column-forecast-range"), &cell));
    }
    if measure.seconds(&numbers::exact(0.0)).is_some() {
        let title = design::interval_header(measure.of(sample).confidence);
        full.push(shown.column(title, &|_, setting| {
            interval(measure, &setting.worst.0, language)
        }));
    }
    if measure.is_unavailability() {
        let cell = |_, setting: &Setting| numbers::availability(&setting.worst.0);
        full.push(shown.column(message("column-availability"), &cell));
    }
    full.retain(|column| column[1..].iter().any(|cell| !cell.is_empty()));
    layouts.extend(
        (1..=full.len())
            .rev()
            .map(|count| full[..count].to_vec())
            .filter(|layout| layout.contains(&worst)),
    );
    layouts
}

fn table(shown: &Shown, unbeaten: &[bool], sample: &Row) -> Table {
    let Shown {
        summary,
        scores,
        chosen,
    } = *shown;
    let language = summary.language();
    let point = shown.column(message("sweep-column-point"), &|_, setting| {
        (setting.point + 1).to_string()
    });
    let mut fixed = Vec::new();
    if scores.space.costs.is_some() {
        let cell = |_, setting: &Setting| scores.cost(setting).map(money).unwrap_or_default();
        fixed.push(shown.column(message("sweep-column-cost"), &cell));
    }
    if scores
        .settings
        .iter()
        .any(|setting| setting.recovery != Default::default())
    {
        fixed.push(shown.named_column("RPO / RTO".to_owned(), &|_, setting| {
            recovery(setting, summary)
        }));
    }
    let layouts = result_layouts(shown, unbeaten, sample);

    // Take the widest layout that fits, with full or short paths. If none does, drop paths.
    let paths = [false, true].map(|is_short| path_columns(shown, is_short));
    let [full_paths, short_paths] = &paths;
    let rows = |paths: &[Column], results: &[Column]| {
        let columns = [std::slice::from_ref(&point), paths, &fixed, results].concat();
        let row = |row: usize| Vec::from_iter(columns.iter().map(|column| column[row].clone()));
        Vec::from_iter((0..=chosen.len()).map(row))
    };
    let narrowest = layouts.len() - 1;
    let whole =
        (0..=narrowest).flat_map(|layout| paths.iter().map(move |paths| (&paths[..], layout)));
    let cut = (0..short_paths.len())
        .rev()
        .map(|count| (&short_paths[..count], narrowest));
    let fits = |(paths, layout): &(&[Column], usize)| {
        let rows = rows(paths, &layouts[*layout]);
        design::fitting_columns(&rows) == rows[0].len()
    };
    let (kept_paths, layout) = whole.chain(cut).find(fits).unwrap_or((&[], narrowest));
    let mut legend = Vec::new();
    if has_service_columns(scores) && layout == 0 {
        legend.push(message("sweep-legend-services").value("measure", scores.measure_name()));
    }
    let lacking = (0..scores.services.len()).filter(|service| scores.lacks_requests[*service]);
    let lacking = lacking.map(|service| scores.label(service, language).to_owned());
    legend.extend(without_demand(lacking.collect(), language));
    if kept_paths.len() < full_paths.len() {
        legend.push(
            message("sweep-legend-more-paths").value("count", full_paths.len() - kept_paths.len()),
        );
    }
    let mut rows = rows(kept_paths, &layouts[layout]);
    Table {
        legend: legend
            .iter()
            .map(|line| format!("{}.", summary.text(line)))
            .collect(),
        ..Table::of_texts(rows.remove(0), rows)
    }
}

/// `27 min / 4 h (met)`.
fn recovery(setting: &Setting, summary: &Summary) -> String {
    let (times, is_met) = setting.recovery;
    let times = times
        .map(|time| time.map_or("?".to_owned(), |seconds| numbers::duration(&rough(seconds))))
        .join(" / ");
    match is_met {
        None => times,
        Some(true) => format!("{times} ({})", summary.text(&message("target-met"))),
        Some(false) => format!("{times} ({})", summary.text(&message("target-not-met"))),
    }
}

/// Says what the figures of these services are in a table of failed requests.
fn without_demand(labels: Vec<String>, language: Language) -> Option<Diagnostic> {
    let sentence = message("sweep-legend-without-demand");
    (!labels.is_empty()).then(|| sentence.services(at_most(labels, language)))
}

fn interval(measure: Measure, value: &Estimate, language: Language) -> String {
    let seconds = measure.seconds(value);
    seconds.map_or(String::new(), |seconds| {
        numbers::duration_interval(&seconds, language)
    })
}

/// A column for each varied path. `is_short` keeps only the ends of paths.
fn path_columns(shown: &Shown, is_short: bool) -> Vec<Column> {
    let (scores, chosen, language) = (shown.scores, shown.chosen, shown.summary.language());
    let paths = scores.space.columns.paths();
    let values = |&index: &usize| (scores.space.values)(scores.settings[index].point);
    let points: Vec<Vec<String>> = chosen.iter().map(values).collect();
    let column = |(index, path): (usize, &String)| {
        let whole = || points.iter().map(|values| values[index].as_str());
        // Files are told apart by their names, unless two have the same.
        let count = |values: &mut dyn Iterator<Item = &str>| BTreeSet::from_iter(values).len();
        let is_file = [SCENARIO, PROFILE, FAULTS].contains(&path.as_str());
        let by_name = is_file && count(&mut whole().map(file_name)) == count(&mut whole());
        let values = || whole().map(|value| if by_name { file_name(value) } else { value });
        let labels = distinct_labels(&Vec::from_iter(BTreeSet::from_iter(values())));
        let title = if is_short {
            unique_end(path, paths)
        } else {
            path
        };
        let cells = values().map(|value| match settings::ends(value) {
            Some([low, high]) => numbers::range(low, high, language),
            None => labels[value].clone(),
        });
        [title.to_owned()].into_iter().chain(cells).collect()
    };
    paths.iter().enumerate().map(column).collect()
}

fn file_name(path: &str) -> &str {
    path.rsplit('/').next().unwrap_or(path)
}

/// The shortest end of a path that is no short word such as `mean`, and that no other path has.
fn unique_end<'a>(path: &'a str, paths: &[String]) -> &'a str {
    let mut ends = path.rmatch_indices('.').map(|(dot, _)| &path[dot + 1..]);
    let is_unique = |end: &str| paths.iter().filter(|other| other.ends_with(end)).count() == 1;
    ends.find(|end| end.len() > MAX_GENERIC_BYTES && is_unique(end))
        .unwrap_or(path)
}

pub(super) fn capitalised(text: &str) -> String {
    let mut characters = text.chars();
    let first = characters.next().into_iter().flat_map(char::to_uppercase);
    first.chain(characters).collect()
}

/// The summary of a point that was computed again. `agrees` is none if it had not been saved.
pub(crate) fn reproduced(
    point: usize,
    agrees: Option<bool>,
    table: &SweepTable,
    labels: Labels<'_>,
    wording: Wording,
) -> Summary {
    let mut summary = Summary::new(wording).with_max_rows(MAX_ROWS);
    let (tone, verdict) = match agrees {
        Some(true) => (Tone::Good, message("reproduced-same")),
        Some(false) => (Tone::Bad, message("reproduced-different")),
        None => (Tone::Undecided, message("reproduced-unsaved")),
    };
    summary.verdict(tone, &verdict.value("point", point));
    let Some(first) = table.rows.first() else {
        return summary;
    };
    let hides_requests = table
        .rows
        .iter()
        .any(|row| row.failures_beyond_downtime().is_some());
    let measure = Measure::choose(&table.columns, hides_requests);
    let lacks_requests = |(index, row): &(usize, &Row)| {
        let has_demand = table.demands.iter().any(|(loaded, _)| loaded == index);
        measure.is_of_requests() && !has_demand && row.failures_beyond_downtime().is_none()
    };
    let lacking = table.rows.iter().enumerate().filter(lacks_requests);
    let lacking = Vec::from_iter(lacking.map(|(_, row)| labels(row.service())));
    let name = measure.name_among(lacking.len(), table.rows.len());
    let legend = without_demand(lacking, wording.language());
    let mut header = vec![message("column-service"), name];
    if measure.seconds(&numbers::exact(0.0)).is_some() {
        header.push(design::interval_header(measure.of(first).confidence));
    }
    let row = |row: &Row| {
        let value = measure.of(row);
        let cells = [
            shortened(&labels(row.service())),
            measure.text(&value),
            interval(measure, &value, wording.language()),
        ];
        cells[..header.len()].to_vec()
    };
    summary.table(Table {
        legend: Vec::from_iter(legend.map(|line| format!("{}.", summary.text(&line)))),
        ..Table::of_texts(
            header
                .iter()
                .map(|title| capitalised(&summary.text(title)))
                .collect(),
            table.rows.iter().map(row).collect(),
        )
    });
    let pairs = overrides(table.columns.paths(), first);
    if !pairs.is_empty() {
        summary.finding(&message("reproduced-settings").value("settings", pairs));
    }
    if first.has_warnings() {
        summary.caution(&message("reproduced-warnings"));
    }
    summary
}
