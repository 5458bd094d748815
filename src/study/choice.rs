//! Recommends a cluster size at each combination of the other swept values, from the stored rows
//! alone. So shards and resumed runs come to the same choice.
//!
//! A *point* is one design of the sweep. The `Survey` compares the points that differ only in size;
//! its *inputs* are the swept settings (paths) other than sizes.

use super::batch::{Batch, is_size};
use super::store::Store;
use super::{Host, record};
use quorate_analysis::analysis::decision::survey::Survey;
use quorate_analysis::analysis::solve_for::variable::Variable;
use quorate_analysis::report::files::sweep::Row;
use quorate_analysis::report::files::sweep_extras::PRICE_OF_DOWNTIME;
use quorate_core::diagnostic::Diagnostic;
use quorate_core::figures::ColumnGroup;
use quorate_core::scenario::Scenario;
use quorate_core::scenario::advice::Variant;
use quorate_core::scenario::study::axis;
use quorate_model::protocol::CATALOGUE;
use quorate_runner::execution::Failure;
use std::collections::BTreeSet;

/// Fills in the columns `recommended` and `close_call`, and leaves the survey in the store for the
/// summary and the figures.
pub(crate) fn recommend_sizes(
    batch: &Batch<'_>,
    store: &mut Store<'_>,
    host: &dyn Host,
) -> Result<(), Failure> {
    let unpriced = BTreeSet::from_iter(
        store
            .plans
            .iter()
            .flat_map(|plan| &plan.terms.cost.unpriced),
    );
    // The columns of the verdict have the cost of each design, so a missing price matters even if
    // no size is chosen.
    if batch.columns.has(ColumnGroup::Verdict) && !unpriced.is_empty() {
        host.tell(&Diagnostic::note("decision-unpriced").value("parts", unpriced));
    }
    // The columns of the choice exist only if sizes are varied on a full grid.
    if !batch.columns.has(ColumnGroup::Choice) {
        return Ok(());
    }
    let mut survey = survey_of(batch, store, host)?;
    write_choices(batch, &survey, store, host)?;
    add_baseline(batch, &mut survey);
    store.survey = Some(survey);
    Ok(())
}

/// The survey of all points. One that is unfinished, or whose rows lack figures, is no candidate.
fn survey_of(batch: &Batch<'_>, store: &Store<'_>, host: &dyn Host) -> Result<Survey, Failure> {
    let (points, scenario) = (batch.points, batch.scenario(0)?);
    let candidate = |index: usize| {
        Ok(record::candidate(
            &store.rows(index)?,
            &store.plans[index].terms,
        ))
    };
    let candidates: Vec<_> = (0..points.count())
        .map(candidate)
        .collect::<Result<_, Failure>>()?;
    if store.finished().any(|index| candidates[index].is_none()) {
        host.tell(&Diagnostic::note("survey-rows-lack-figures"));
    }
    let all = (0..points.count())
        .map(|index| points.point(index))
        .zip(candidates);
    Ok(Survey::new(
        &points.paths(),
        &points.values(),
        &|path| is_size(path, &scenario),
        all,
        &record::price_list(&scenario).currency,
    ))
}

/// Writes the survey's choices into the stored rows.
///
/// Earlier releases chose by another rule. If all rows are theirs, their choices are kept, so that
/// merging or resuming does not alter a finished result.
fn write_choices(
    batch: &Batch<'_>,
    survey: &Survey,
    store: &mut Store<'_>,
    host: &dyn Host,
) -> Result<(), Failure> {
    let mut chosen_by_earlier_release = Vec::new();
    for index in store.finished() {
        if store.rows(index)?.iter().any(Row::has_earlier_choice) {
            chosen_by_earlier_release.push(index);
        }
    }
    if !chosen_by_earlier_release.is_empty() && !has_rows_of_this_release(store)? {
        host.tell(&Diagnostic::note("survey-earlier-rule"));
        return Ok(());
    }
    // The old choices were made without the new points, so they are cleared first.
    let cleared = chosen_by_earlier_release
        .into_iter()
        .map(|index| (index, None));
    let verdicts = survey
        .verdicts()
        .map(|(index, is_recommended, is_close)| (index, Some([is_recommended, is_close])));
    for (index, flags) in cleared.chain(verdicts) {
        let rows = store.rows(index)?.into_iter();
        let rows = Vec::from_iter(rows.map(|row| row.with_choice(&batch.columns, flags)));
        store
            .put(index, &rows)
            .map_err(|error| format!("cannot keep the rows: {error}"))?;
    }
    Ok(())
}

/// Whether this release has computed any of the points. It always records the price of downtime
/// beside a choice, even an example price, and earlier releases lack that column.
fn has_rows_of_this_release(store: &Store<'_>) -> Result<bool, Failure> {
    for index in store.finished() {
        if store
            .rows(index)?
            .iter()
            .any(|row| row.extra(PRICE_OF_DOWNTIME).is_some())
        {
            return Ok(true);
        }
    }
    Ok(false)
}

/// Records the *baseline* of each input: the value that it has if it is not swept, so that the
/// report can say where the user's own design lies. If the scenario files disagree, there is none.
fn add_baseline(batch: &Batch<'_>, survey: &mut Survey) {
    for input in &mut survey.inputs {
        // The baseline is that of the scenario in its own size. All other overrides are taken as at
        // the first point, because those that are fixed belong to the user's design.
        let mut set = batch.points.overrides(0);
        set.retain(|(path, _)| *path != input.path && !axis::is_size(path));
        let mut values = BTreeSet::from_iter(batch.sources.iter().map(|source| {
            let design = Variant {
                name: &source.name,
                text: &source.text,
                files: source.files.as_ref(),
                catalogue: CATALOGUE,
                profile: batch.points.profile(0).or(batch.profile),
                set: set.clone(),
            };
            baseline_value(&input.path, &design, &design.scenario().ok()?)
        }));
        if let Some(value) = values.pop_first().flatten().filter(|_| values.is_empty()) {
            input.set_own(&value);
        }
    }
}

/// The value of `path` in a design, written like a swept value so that it can be placed on the
/// axis. `scenario` is `design`, already read.
fn baseline_value(path: &str, design: &Variant<'_>, scenario: &Scenario) -> Option<String> {
    if path == axis::DOWNTIME_COST {
        return Some(format!("{}/h", scenario.downtime_cost_per_hour?));
    }
    if axis::is_target(path) {
        // The path is `service.NAME.target`, or `target` for any service.
        let is_meant = |service: &str| path.split('.').nth(1).is_none_or(|named| named == service);
        return scenario
            .targets
            .iter()
            .find(|(service, _)| is_meant(service))
            .map(|(_, target)| target.to_string());
    }
    // Look the path up as a variable, which also finds defaults that the file does not state. The
    // variable of a random time is named without `.mean`.
    let mut services = scenario.services.iter();
    let name = path.trim_end_matches(".mean");
    let variable =
        services.find_map(|service| Variable::named(name, design, scenario, &service.name).ok());
    match variable {
        Some(Variable::Count { now, .. }) => Some(now.to_string()),
        // A time, a quantity, or a number of the load. A short name can match several settings; an
        // axis has one baseline, so the first is taken. A distribution is represented by its mean.
        Some(Variable::Values(settings) | Variable::OfLoad(settings)) => {
            let setting = settings.first()?;
            let mean_s = setting.mean_s(design.files);
            Some(mean_s.map_or(setting.value.clone(), |mean| format!("{mean}s")))
        }
        _ => {
            let written = design.document().ok()?.at(path)?.toml();
            Some(written.trim_matches('"').to_owned())
        }
    }
}
