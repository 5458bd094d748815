//! The finished points of a sweep or study, reduced to one measure on which they can be ranked.

use super::design;
use crate::analysis::decision::screening::RuledOut;
use crate::analysis::latency_target::larger;
use crate::analysis::meaning::Meaning;
use crate::analysis::spread::Spread;
use crate::report::files::sweep::{Columns, Row};
use crate::report::text::numbers;
use quorate_core::diagnostic::{Diagnostic, Language, message};
use quorate_core::scenario::Scenario;
use quorate_core::scenario::study::{FAULTS, PROFILE, is_time};
use quorate_engine::estimate::Estimate;
use std::collections::HashMap;

const UNAVAILABILITY: &str = "unavailability";
const REQUESTS: &str = "request_availability";

/// Calls a function with every finished row and the index of its point.
pub(crate) type EachRow<'a, E> = dyn Fn(&mut dyn FnMut(usize, &Row)) -> Result<(), E> + 'a;

/// All points of a sweep or study, finished or not.
pub struct Space<'a> {
    /// The name of a study.
    pub name: Option<&'a str>,
    /// The designs, for the labels and demands of their services.
    pub scenarios: &'a [Scenario],
    pub columns: &'a Columns,
    pub count: usize,
    pub ruled_out: RuledOut,
    /// The unit of cost, and the cost of each point.
    pub costs: Option<(&'a str, &'a [f64])>,
    /// The value of each path at a point.
    pub values: &'a dyn Fn(usize) -> Vec<String>,
}

/// A column of the rows, oriented so that lower is better.
#[derive(Clone, Copy, PartialEq, Eq)]
pub struct Measure(&'static str);

impl Measure {
    /// Downtime where it is kept, unless it would hide failed requests.
    pub fn choose(columns: &Columns, hides_failed_requests: bool) -> Measure {
        let kept = columns.measures();
        let usual = [UNAVAILABILITY, "downtime_s_per_year"]
            .into_iter()
            .find(|name| kept.contains(name));
        Measure(if hides_failed_requests {
            REQUESTS
        } else {
            usual.unwrap_or(kept[0])
        })
    }

    pub fn is_unavailability(self) -> bool {
        self.0 == UNAVAILABILITY
    }

    /// Whether a table of this measure tells the value of that one.
    pub fn shows(self, name: &str) -> bool {
        let is_downtime = |name| [UNAVAILABILITY, "downtime_s_per_year"].contains(&name);
        self.0 == name || is_downtime(self.0) && is_downtime(name)
    }

    pub fn is_of_requests(self) -> bool {
        self.0 == REQUESTS
    }

    /// Its name when `without_demand` of `all` services have no requests to count.
    pub fn name_among(self, without_demand: usize, all: usize) -> Diagnostic {
        match without_demand {
            0 => self.name(),
            count if count == all => message("measure-unavailability"),
            _ => message("measure-failed-requests-or-unavailability"),
        }
    }

    pub fn of(self, row: &Row) -> Estimate {
        match self.0 {
            REQUESTS | "up_at_end" => row.headline(self.0).complement(),
            name => row.headline(name),
        }
    }

    /// The forecast of a row, if one applies to this measure.
    fn forecast(self, row: &Row) -> Option<Spread> {
        let applies = [UNAVAILABILITY, REQUESTS, "downtime_s_per_year"].contains(&self.0);
        row.forecast(self.is_of_requests())
            .filter(|_| applies)
            .map(Spread::from)
    }

    pub fn range(self, forecast: Spread, language: Language) -> String {
        Meaning::of(self.is_of_requests()).range(forecast, language)
    }

    fn name(self) -> Diagnostic {
        message(match self.0 {
            REQUESTS => "measure-failed-requests",
            "outages_per_year" => "measure-outages",
            "failover_p50_s" => "measure-failover-median",
            "failover_p99_s" => "measure-failover-p99",
            "interruption_s" => "measure-interruption",
            "recovery_s" => "measure-recovery",
            "up_at_end" => "measure-down-at-end",
            "data_loss_events" => "measure-write-losses",
            "lost_seconds" => "measure-lost-writes",
            _ => "measure-downtime",
        })
    }

    /// A value in seconds, if the measure is shown as a time.
    pub fn seconds(self, value: &Estimate) -> Option<Estimate> {
        match self.0 {
            UNAVAILABILITY => Some(design::yearly(*value)),
            name => is_time(name).then_some(*value),
        }
    }

    pub fn text(self, value: &Estimate) -> String {
        match (self.seconds(value), self.0) {
            (Some(seconds), _) => numbers::duration(&seconds),
            (None, REQUESTS | "up_at_end") => numbers::percentage(value),
            (None, _) => numbers::number(value),
        }
    }
}

/// Orders values: an upper bound counts as that bound, and no result as the worst.
pub fn key(value: &Estimate) -> f64 {
    let shown = numbers::shown_value(value);
    if shown.is_nan() { f64::INFINITY } else { shown }
}

/// The larger of two uncertain values: either may be the larger one in truth.
fn maximum(a: Estimate, b: Estimate) -> Estimate {
    let unknown = [a, b].into_iter().find(|value| key(value).is_infinite());
    unknown.unwrap_or_else(|| larger(a, b))
}

fn recovery(row: &Row) -> ([Option<f64>; 2], Option<bool>) {
    (
        ["rpo_s", "rto_s"].map(|name| row.extra(name)),
        row.extra("recovery_targets_met").map(|met| met == 1.0),
    )
}

/// One combination of settings. Failure profiles and fault scripts are no choice of the user, so
/// a setting has the worst of its results under them.
pub struct Setting {
    /// The point with the worst result.
    pub point: usize,
    /// The result of each service, by its index; none where the design lacks it.
    pub results: Vec<Option<Estimate>>,
    /// The worst of them, and the index of its service.
    pub worst: (Estimate, usize),
    /// The forecast of that service at that point.
    pub forecast: Option<Spread>,
    /// The RPO and RTO at that point, and whether they meet their targets.
    pub recovery: ([Option<f64>; 2], Option<bool>),
}

impl Setting {
    pub fn result(&self, service: usize) -> Option<Estimate> {
        self.results.get(service).copied().flatten()
    }
}

/// The settings in the order of their points.
pub struct Scores<'a> {
    pub space: Space<'a>,
    pub measure: Measure,
    pub services: Vec<String>,
    /// For each service: whether the measure is of requests, but only gives its unavailability.
    pub lacks_requests: Vec<bool>,
    pub settings: Vec<Setting>,
    /// The indices of the paths over which the worst case is taken.
    pub conditions: Vec<usize>,
    /// Any row, for what all have in common.
    pub sample: Option<Row>,
    pub finished: usize,
    pub points_with_warnings: usize,
    /// A row of the first of those points.
    pub first_with_warnings: Option<Row>,
    pub hides_failed_requests: bool,
    /// Whether some row has a forecast without a mean.
    pub lacks_means: bool,
}

impl<'a> Scores<'a> {
    /// Reads the rows twice and keeps none, because there may be millions.
    pub fn gather<E>(space: Space<'a>, each: &EachRow<'_, E>) -> Result<Scores<'a>, E> {
        let mut hides_failed_requests = false;
        each(&mut |_, row| hides_failed_requests |= row.failures_beyond_downtime().is_some())?;
        let paths = space.columns.paths();
        let is_condition = |path: &usize| [PROFILE, FAULTS].contains(&paths[*path].as_str());
        let mut conditions: Vec<usize> = (0..paths.len()).filter(is_condition).collect();
        if conditions.len() == paths.len() {
            conditions.clear();
        }
        let mut scores = Scores {
            measure: Measure::choose(space.columns, hides_failed_requests),
            space,
            services: Vec::new(),
            lacks_requests: Vec::new(),
            settings: Vec::new(),
            conditions,
            sample: None,
            finished: 0,
            points_with_warnings: 0,
            first_with_warnings: None,
            lacks_means: false,
            hides_failed_requests,
        };
        let mut indices: HashMap<Vec<String>, usize> = HashMap::new();
        let mut current = None;
        each(&mut |point, row| {
            let setting = match current {
                Some((last, setting)) if last == point => setting,
                _ => scores.begin_point(row, &mut indices),
            };
            current = Some((point, setting));
            scores.add(setting, point, row);
        })?;
        Ok(scores)
    }

    /// Counts a point, and returns the index of its setting, which may be the next free one.
    fn begin_point(&mut self, row: &Row, indices: &mut HashMap<Vec<String>, usize>) -> usize {
        self.finished += 1;
        self.lacks_means |= row.lacks_mean();
        if row.has_warnings() {
            self.points_with_warnings += 1;
            self.first_with_warnings.get_or_insert_with(|| row.clone());
        }
        self.sample.get_or_insert_with(|| row.clone());
        if self.conditions.is_empty() {
            return self.settings.len();
        }
        let chosen = row
            .values()
            .enumerate()
            .filter(|(path, _)| !self.conditions.contains(path));
        let chosen = chosen.map(|(_, value)| value.to_owned()).collect();
        *indices.entry(chosen).or_insert(self.settings.len())
    }

    fn add(&mut self, setting: usize, point: usize, row: &Row) {
        let index = self.services.iter().position(|name| name == row.service());
        let service = index.unwrap_or_else(|| {
            let mut all = self
                .space
                .scenarios
                .iter()
                .flat_map(|design| &design.services);
            let has_demand =
                all.any(|service| service.name == row.service() && service.demand.is_some());
            self.lacks_requests
                .push(self.measure.is_of_requests() && !has_demand);
            self.services.push(row.service().to_owned());
            self.services.len() - 1
        });
        self.lacks_requests[service] &= row.failures_beyond_downtime().is_none();
        let value = self.measure.of(row);
        if setting == self.settings.len() {
            self.settings.push(Setting {
                point,
                results: Vec::new(),
                worst: (value, service),
                forecast: self.measure.forecast(row),
                recovery: recovery(row),
            });
        }
        let setting = &mut self.settings[setting];
        if setting.results.len() <= service {
            setting.results.resize(service + 1, None);
        }
        let previous = setting.results[service];
        setting.results[service] =
            Some(previous.map_or(value, |previous| maximum(previous, value)));
        if key(&value) > key(&setting.worst.0) {
            (setting.point, setting.worst.1) = (point, service);
            (setting.forecast, setting.recovery) = (self.measure.forecast(row), recovery(row));
        }
        setting.worst.0 = maximum(setting.worst.0, value);
    }

    pub fn measure_name(&self) -> Diagnostic {
        let lacking = self.lacks_requests.iter().filter(|lacks| **lacks);
        self.measure
            .name_among(lacking.count(), self.services.len())
    }

    /// The display name of a service, unless another design gives it to another service.
    pub fn label(&self, service: usize, language: Language) -> &str {
        let of = |service: usize| {
            let name = self.services[service].as_str();
            let mut labels = self
                .space
                .scenarios
                .iter()
                .map(|design| design.label(name, language));
            labels.find(|label| *label != name).unwrap_or(name)
        };
        let label = of(service);
        if (0..self.services.len()).any(|other| other != service && of(other) == label) {
            &self.services[service]
        } else {
            label
        }
    }

    pub fn is_candidate(&self, setting: &Setting) -> bool {
        !self.space.ruled_out.points.contains(&setting.point)
    }

    /// The candidate whose worst service is best.
    pub fn best(&self) -> Option<&Setting> {
        self.settings
            .iter()
            .filter(|setting| self.is_candidate(setting))
            .min_by(|a, b| key(&a.worst.0).total_cmp(&key(&b.worst.0)))
    }

    /// The index of the point that stands for the best setting.
    pub fn best_point(&self) -> Option<usize> {
        self.best().map(|best| best.point)
    }

    pub fn has_forecast(&self) -> bool {
        self.settings
            .iter()
            .any(|setting| setting.forecast.is_some())
    }

    pub fn is_complete(&self) -> bool {
        self.finished == self.space.count
    }

    /// For each setting: whether no other has a confidence interval wholly below its own.
    pub fn unbeaten(&self, result: impl Fn(&Setting) -> Option<Estimate>) -> Vec<bool> {
        let results = || {
            self.settings
                .iter()
                .map(|setting| result(setting).filter(|_| self.is_candidate(setting)))
        };
        let bar = results()
            .flatten()
            .map(|value| value.high)
            .fold(f64::INFINITY, f64::min);
        // Exact results that differ by rounding are equal.
        let is_unbeaten = |value: Estimate| value.low * (1.0 - 1e-6) <= bar;
        results()
            .map(|value| value.is_some_and(is_unbeaten))
            .collect()
    }

    pub fn cost(&self, setting: &Setting) -> Option<f64> {
        self.space.costs?.1.get(setting.point).copied()
    }
}
