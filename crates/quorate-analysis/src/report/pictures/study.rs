//! The figures that a study asks for, one of each for each service.

mod view;

pub use super::measures::described;
use super::sweep::{banded, labels};
use crate::analysis::decision::screening::RuledOut;
use crate::report::files::sweep::Row;
use crate::report::pictures::plot::{Chart, Dot, Unit};
use crate::report::settings;
use crate::report::text::numbers;
use quorate_core::automaton::Nanos;
use quorate_core::diagnostic::{Diagnostic, Language};
use quorate_core::figures::optional_measures;
use quorate_core::scenario::study::{
    FAULTS, FigureKind, FigureSpec, PROFILE, RECOMMENDED, SCENARIO, Study, axis,
};
use quorate_core::sort::Sort;
use quorate_engine::estimate::Estimate;
use view::View;

/// Up to this many values of a path each get an axis label and a group in a tornado chart.
const FEW: usize = 8;
const REQUESTS: &str = "request_availability";

/// One measure at one point. It uses `f32`, because a study may have a million samples.
#[derive(Clone, Copy)]
pub struct Sample {
    point: u32,
    /// The estimate, then the low and high end of its confidence interval.
    interval: [f32; 3],
    /// What lines and dots show: the forecast if there is one, else `interval`.
    band: [f32; 3],
}

/// What figures and the page of a study need of its rows.
pub struct Samples<'a> {
    pub study: &'a Study,
    values: Vec<Vec<String>>,
    measures: Vec<&'static str>,
    /// The first row of each service, and its samples of each measure.
    services: Vec<(Row, Vec<Vec<Sample>>)>,
    /// The largest share of failed requests that time availability hides; 0 if it hides none.
    pub(crate) worst_failed: f64,
    #[doc(hidden)]
    pub ruled_out: RuledOut,
    /// The sentences on the recommended size.
    #[doc(hidden)]
    pub recommendation: Vec<Diagnostic>,
    /// Whether they take the place of the best point.
    #[doc(hidden)]
    pub recommendation_leads: bool,
    /// The language of the figures.
    #[doc(hidden)]
    pub language: Language,
}

/// Shares of time and of requests are shown as nines.
fn is_nines(measure: &str) -> bool {
    measure.ends_with("availability")
}

/// A measure of a row; not a number if it is a percentile of a handful of failovers. Rows do not
/// count failovers, but a small sample shows: its interval is wide, and ends at its largest value.
#[doc(hidden)]
pub fn estimate_of(row: &Row, measure: &str) -> Estimate {
    let value = row.headline(measure);
    let largest = match measure {
        "request_availability" => return value.complement(),
        "failover_p50_s" => row.headline("failover_p99_s").high,
        "failover_p99_s" => value.estimate,
        _ => return value,
    };
    if value.high >= largest && value.low < 0.9 * value.high {
        value.scaled(f64::NAN)
    } else {
        value
    }
}

impl Sample {
    /// Its point, counted from 0.
    pub fn point(&self) -> usize {
        self.point as usize
    }

    /// The estimate of the measure; for an availability, of its complement.
    pub fn estimate(&self) -> Estimate {
        let [estimate, low, high] = self.interval.map(f64::from);
        Estimate {
            estimate,
            low,
            high,
            confidence: f64::NAN,
        }
    }

    /// The ends of its forecast, or else of its confidence interval.
    pub(crate) fn band(&self) -> [f64; 2] {
        [self.band[1], self.band[2]].map(f64::from)
    }

    /// Its estimate; where nines have none, their bound.
    fn value(&self, measure: &str) -> f64 {
        let [value, _, high] = self.band.map(f64::from);
        if is_nines(measure) {
            -libm::log10(if value == 0.0 { high } else { value })
        } else {
            value
        }
    }

    fn dot(&self, measure: &str, x: f64) -> Dot {
        let [y, low, high] = self.band.map(f64::from);
        // A forecast may be wide without being a bound.
        let is_bound =
            self.band == self.interval && high.is_finite() && numbers::is_bound(&self.estimate());
        // An end that is not known is open.
        let (low, high) = (low.max(0.0), high.min(f64::INFINITY));
        let is_bound = is_bound || (is_nines(measure) && y == 0.0);
        let y = if is_bound { high } else { y };
        let [y, low, high] = if is_nines(measure) {
            [y, high, low].map(|share| -libm::log10(share))
        } else {
            [y, low, high]
        };
        Dot {
            x,
            y,
            low,
            high,
            is_bound,
        }
    }
}

impl<'a> Samples<'a> {
    pub fn new(study: &'a Study) -> Self {
        let mut measures = study.measures.clone();
        measures.retain(|name| {
            [study.measures[0], REQUESTS].contains(name)
                || study.figures.iter().any(|spec| spec.measure == *name)
        });
        measures.extend(
            optional_measures()
                .iter()
                .filter(|name| **name != RECOMMENDED && study.names(name)),
        );
        Samples {
            study,
            values: study.values(),
            measures,
            services: Vec::new(),
            worst_failed: 0.0,
            ruled_out: RuledOut::default(),
            recommendation: Vec::new(),
            recommendation_leads: false,
            language: Language::English,
        }
    }

    pub fn add(&mut self, point: usize, row: Row) {
        if let Some(failed) = row.failures_beyond_downtime() {
            self.worst_failed = self.worst_failed.max(failed.estimate);
        }
        let existing = self
            .services
            .iter()
            .position(|(first, _)| first.service() == row.service());
        let index = existing.unwrap_or_else(|| {
            self.services
                .push((row.clone(), vec![Vec::new(); self.measures.len()]));
            self.services.len() - 1
        });
        for (measure, samples) in self.measures.iter().zip(&mut self.services[index].1) {
            let value = estimate_of(&row, measure);
            let ends = match *measure {
                "downtime_s_per_year" if row.is_among_forecasts() => {
                    let year = Nanos::SECONDS_PER_YEAR;
                    banded(&row, value.scaled(1.0 / year), false).scaled(year)
                }
                name if is_nines(name) => banded(&row, value, name == "request_availability"),
                _ => value,
            };
            let interval = [value.estimate, value.low, value.high].map(|number| number as f32);
            samples.push(Sample {
                point: point as u32,
                interval,
                band: [ends.estimate, ends.low, ends.high].map(|number| number as f32),
            });
        }
    }

    /// The optional measures that the study names and no row has.
    #[doc(hidden)]
    pub fn empty_measures(&self) -> impl Iterator<Item = &'static str> {
        let is_empty = |name: &&str| {
            self.services
                .iter()
                .flat_map(|(_, samples)| &samples[self.index_of(name)])
                .all(|sample| sample.interval[0].is_nan())
        };
        self.measures
            .iter()
            .copied()
            .filter(|name| optional_measures().contains(name) && !self.services.is_empty())
            .filter(is_empty)
    }

    /// Failed requests take the place of a downtime that hides them, as in the terminal.
    pub(crate) fn deciding(&self, measure: &'static str) -> &'static str {
        let is_downtime = ["unavailability", "downtime_s_per_year"].contains(&measure);
        if is_downtime && self.worst_failed > 0.0 && self.measures.contains(&REQUESTS) {
            REQUESTS
        } else {
            measure
        }
    }

    fn index_of(&self, measure: &str) -> usize {
        self.measures
            .iter()
            .position(|name| *name == measure)
            .expect("it was kept")
    }

    /// For each service its first row, and its best points by the worse end of the deciding measure.
    pub fn best(&self, count: usize) -> impl Iterator<Item = (&Row, Vec<Sample>)> {
        let measure = self.deciding(self.measures[0]);
        let score = move |sample: &Sample| match sample.interval {
            [_, low, _] if measure == "up_at_end" => low,
            [.., high] => -high.min(f32::INFINITY),
        };
        self.services.iter().map(move |(first, samples)| {
            let mut all = samples[self.index_of(measure)].clone();
            all.order_by(|a, b| score(b).total_cmp(&score(a)));
            (first, all[..count.min(all.len())].to_vec())
        })
    }

    /// The charts of the figure with this number, with the names of their files.
    pub fn figures(&self, number: usize, spec: &FigureSpec) -> Vec<(String, Chart)> {
        // A decision map is not drawn from samples.
        if spec.measure == RECOMMENDED {
            return Vec::new();
        }
        let spec = &FigureSpec {
            measure: match spec.kind {
                FigureKind::Pareto { .. } => self.deciding(spec.measure),
                _ => spec.measure,
            },
            ..spec.clone()
        };
        let measure = self.index_of(spec.measure);
        let is_at = |sample: &Sample| {
            spec.at
                .iter()
                .all(|(path, value)| self.level(sample, Some(*path)) == *value as usize)
        };
        let mut figures = Vec::new();
        for (first, samples) in &self.services {
            let selected = samples[measure].iter().copied().filter(is_at);
            let (shown, without): (Vec<Sample>, Vec<Sample>) =
                selected.partition(|sample| sample.dot(spec.measure, 0.0).y.is_finite());
            let view = View {
                all: self,
                spec,
                style: self.study.style(number),
                first,
                shown,
                without: without.len(),
            };
            let name = format!("study-{number}-{}", first.service());
            let chart = match &spec.kind {
                FigureKind::Heat { x, y } => {
                    figures.extend(view.heats(*x, *y, &name));
                    continue;
                }
                FigureKind::Lines { x, panels } => view.lines(*x, *panels),
                FigureKind::Tornado => view.tornado(),
                FigureKind::Pareto { unit, costs } => view.pareto(unit, costs),
            };
            figures.extend(chart.map(|chart| (name, chart.in_language(self.language))));
        }
        figures
    }

    /// The index of the value that a path has at a sample; without a path all are one group.
    fn level(&self, sample: &Sample, path: Option<usize>) -> usize {
        path.map_or(0, |path| self.study.places(sample.point())[path] as usize)
    }

    fn name(&self, path: usize) -> String {
        settings::name(self.path(path), self.language)
    }

    fn path(&self, path: usize) -> &str {
        self.study.paths().nth(path).unwrap_or_default()
    }

    /// The label of a value. A file is shown by its stem if that is unique.
    fn value(&self, path: usize, index: usize) -> &str {
        fn stem(file: &str) -> &str {
            file.rsplit('/')
                .next()
                .unwrap_or(file)
                .trim_end_matches(".toml")
        }
        let (all, value) = (&self.values[path], &self.values[path][index]);
        let is_file = [SCENARIO, PROFILE, FAULTS].contains(&self.path(path));
        let namesakes = all.iter().filter(|other| stem(other) == stem(value));
        if is_file && namesakes.count() == 1 {
            stem(value)
        } else {
            value
        }
    }

    /// A value with the name of its setting.
    fn named(&self, path: usize, index: usize) -> String {
        settings::with_value(self.path(path), self.value(path, index), self.language)
    }

    fn groups(&self, path: Option<usize>) -> Vec<String> {
        let Some(path) = path else {
            return vec![String::new()];
        };
        (0..self.values[path].len())
            .map(|index| self.named(path, index))
            .collect()
    }

    /// Where each value of a path lies on an axis.
    fn axis(&self, path: usize) -> (Vec<f64>, Unit) {
        let values = &self.values[path];
        let Some(amounts) = axis::numbers(values) else {
            let (positions, names) = (0..values.len())
                .map(|index| (index as f64, self.value(path, index).to_owned()))
                .unzip();
            return (positions, Unit::Names(names));
        };
        let unit = match &values[0] {
            first if !axis::unit_of(first).is_empty() => Unit::Number,
            _ if values.len() <= FEW && !values.iter().any(|text| settings::is_sampled(text)) => {
                Unit::Levels(amounts.iter().copied().zip(labels(values)).collect())
            }
            first if first.parse::<f64>().is_ok() => Unit::Number,
            first if first.ends_with('%') => Unit::Share,
            _ => Unit::Seconds,
        };
        (amounts, unit)
    }
}
