//! One figure of a study for one service: lines, a heat map, a tornado or a Pareto front.

mod data;

use super::{FEW, Sample, Samples, is_nines};
use crate::report::files::sweep::Row;
use crate::report::pictures::measures::{described, described_in};
use crate::report::pictures::plot::{
    Caption, Chart, Dot, Heat, LinePoint, PanelOptions, Panels, Scale, ServiceLine, Swing, Tornado,
    Unit,
};
use crate::report::pictures::sweep::{band, caption, interval, resolved, scale, swept, with_basis};
use crate::report::settings;
use crate::report::text::forecast;
use crate::report::text::numbers::{self, grouped, significant};
use quorate_core::diagnostic::Language;
use quorate_core::scenario::study::{FigureKind, FigureSpec, FigureStyle, axis};
use quorate_core::sort::Sort;

/// The number of groups into which a tornado chart bins a path with many values.
const GROUPS: usize = 5;
/// An axis holds the end of an interval that is within this factor of its value.
const REACH: f64 = 10.0;

/// Whether a higher value is better, as the measure is drawn.
fn more_is_better(measure: &str) -> bool {
    is_nines(measure)
        || ["up_at_end", "failover_success_rate"].contains(&measure)
        || measure.starts_with("failures_tolerated")
}

/// A cost with its unit, in whole units unless it is small.
fn cost(amount: f64, unit: &str, language: Language) -> String {
    let amount = if amount >= 100.0 {
        grouped(amount.round() as u64)
    } else {
        significant(amount, 3)
    };
    match unit {
        "" => text!("figure-cost-amount", language, amount),
        _ => format!("{amount} {unit}"),
    }
}

/// One figure of one service.
pub(super) struct View<'a> {
    pub all: &'a Samples<'a>,
    pub spec: &'a FigureSpec,
    pub style: FigureStyle,
    /// The first row of the service, for what all its rows share.
    pub first: &'a Row,
    pub shown: Vec<Sample>,
    /// Points that have no value of the measure, such as a failover time without failovers.
    pub without: usize,
}

impl View<'_> {
    fn caption(&self, title: &str) -> Caption {
        let language = self.all.language;
        let title = self
            .style
            .title
            .clone()
            .unwrap_or_else(|| format!("{}: {title}", self.first.service()));
        let mut caption = caption(title, self.first, language);
        caption.add(text!("figure-points", language, count = self.shown.len()));
        if self.without > 0 {
            caption.subtitle += &text!("figure-points-left-out", language, count = self.without);
        }
        for (path, value) in &self.spec.at {
            caption.add(self.all.named(*path, *value as usize));
        }
        if self.spec.measure.starts_with("failover_p") {
            caption.add(text!("figure-recovery-caution", language));
        }
        let measure = self.spec.measure;
        if self.all.deciding(measure) != measure {
            caption.add(text!("figure-hides-overload", language));
        }
        let means = [
            "downtime_s_per_year",
            "total_cost_per_year",
            "lost_writes_per_year",
            "lost_seconds_per_year",
        ];
        let is_mean = (is_nines(measure) || means.contains(&measure)) && !self.first.lacks_mean();
        let caption = with_basis(
            caption,
            self.first,
            self.shows_forecast() || is_mean,
            language,
        );
        Caption {
            subtitle: self.style.subtitle.clone().unwrap_or(caption.subtitle),
            ..caption
        }
    }

    /// The x (0) or y (1) axis, with the label and the limits that the study gives it.
    fn scale(&self, axis: usize, name: &str, unit: Unit, values: &[f64]) -> Option<Scale> {
        let limits = self.style.limits[axis].map(|limits| match unit {
            Unit::Nines if limits[1] < 1.0 => limits.map(|share| -libm::log10(1.0 - share)),
            _ => limits,
        });
        let scale = Scale::new(
            self.style.labels[axis].as_deref().unwrap_or(name),
            unit,
            values,
        )?;
        Some(limits.into_iter().fold(scale, Scale::within))
    }

    /// Heat maps have no room for ranges, so they keep the estimates.
    fn shows_forecast(&self) -> bool {
        let applies = is_nines(self.spec.measure) || self.spec.measure == "downtime_s_per_year";
        let is_heat = matches!(self.spec.kind, FigureKind::Heat { .. });
        self.first.is_among_forecasts() && applies && !is_heat
    }

    /// What the bands or bars around its values are.
    fn bands(&self, language: Language) -> String {
        if self.shows_forecast() {
            band(self.first, language)
        } else {
            interval(self.first, language)
        }
    }

    /// Panels of the measure against `x`.
    fn panels_against(
        &self,
        name: &str,
        unit: Unit,
        x: &dyn Fn(&Sample) -> f64,
        panels: Option<usize>,
        joined: bool,
    ) -> Option<Panels> {
        let (all, spec, language) = (self.all, self.spec, self.all.language);
        let series = all.groups(spec.by);
        let blank = |title| (title, vec![Vec::<Dot>::new(); series.len()]);
        let mut filled: Vec<_> = all.groups(panels).into_iter().map(blank).collect();
        let has_forecast = self.shows_forecast();
        let (mut xs, mut ys) = (Vec::new(), Vec::new());
        for sample in &self.shown {
            let dot = sample.dot(spec.measure, x(sample));
            filled[all.level(sample, panels)].1[all.level(sample, spec.by)].push(dot);
            xs.push(dot.x);
            ys.push(dot.y);
            if joined && has_forecast {
                let ends = [dot.low, dot.high].into_iter();
                ys.extend(ends.filter(|end| end.is_finite()));
            } else if joined {
                // An interval without an end stretches the axis only a little.
                let ends = [dot.low, dot.high].into_iter();
                ys.extend(ends.filter(|end| (dot.y / REACH..=dot.y * REACH).contains(end)));
                ys.extend([dot.low.max(dot.y * 0.8), dot.high.min(dot.y * 1.2)]);
            }
        }
        for dots in filled.iter_mut().flat_map(|panel| &mut panel.1) {
            dots.order_by(|a, b| a.x.total_cmp(&b.x));
        }
        let (words, y_unit) = described_in(spec.measure, language);
        Some(Panels {
            caption: self.caption(&text!("figure-measure-by", language, measure = words, name)),
            interval: self.bands(language),
            x: self.scale(0, name, unit, &xs)?,
            y: self.scale(1, &words, y_unit, &ys)?,
            series,
            panels: filled,
            joined,
            front: Vec::new(),
        })
    }

    pub fn lines(&self, x: usize, panels: Option<usize>) -> Option<Chart> {
        let (all, (amounts, unit)) = (self.all, self.all.axis(x));
        let at = |sample: &Sample| amounts[all.level(sample, Some(x))];
        let name = settings::with_unit(
            all.path(x),
            "",
            axis::unit_of(&all.values[x][0]),
            all.language,
        );
        let options = PanelOptions {
            bands: self.style.bands,
            ..PanelOptions::default()
        };
        let panels = self.panels_against(&name, unit, &at, panels, !all.study.is_sampled)?;
        Some(panels.chart_with(&options).with_data(self.data_of_lines()))
    }

    pub fn pareto(&self, unit: &str, costs: &[f64]) -> Option<Chart> {
        let language = self.all.language;
        let name = if unit.is_empty() {
            text!("figure-cost", language)
        } else {
            text!("figure-cost-in", language, unit)
        };
        let mut panels = self.panels_against(
            &name,
            Unit::Number,
            &|sample| costs[sample.point()],
            None,
            false,
        )?;
        let dot = |sample: &Sample| sample.dot(self.spec.measure, costs[sample.point()]);
        let front = self.pareto_front(costs);
        // The axis also holds the error bars of the front.
        let bars = front.iter().map(dot).filter(|dot| !dot.is_bound);
        let ys = self
            .shown
            .iter()
            .map(|sample| dot(sample).y)
            .chain(bars.flat_map(|dot| [dot.low, dot.high]));
        let (words, y_unit) = described_in(self.spec.measure, language);
        panels.y = self.scale(1, &words, y_unit, &Vec::from_iter(ys))?;
        for sample in &front {
            let paths = 0..self.all.values.len();
            let values: Vec<String> = paths
                .map(|path| self.all.named(path, self.all.level(sample, Some(path))))
                .collect();
            panels.front.push((
                dot(sample),
                format!(
                    "{}: {}; {}; {}",
                    text!("figure-point", language, number = sample.point() + 1),
                    values.join(", "),
                    cost(costs[sample.point()], unit, language),
                    self.result(sample)
                ),
            ));
        }
        Some(panels.chart().with_data(self.data_of_pareto(costs, &front)))
    }

    /// The candidates that beat every cheaper one, the cheapest first.
    fn pareto_front(&self, costs: &[f64]) -> Vec<Sample> {
        let measure = self.spec.measure;
        let sign: f64 = if more_is_better(measure) { 1.0 } else { -1.0 };
        let score = |sample: &Sample| sign * sample.dot(measure, costs[sample.point()]).y;
        let mut front = self.shown.clone();
        front.retain(|sample| !self.all.ruled_out.points.contains(&sample.point()));
        front.order_by(|a, b| {
            costs[a.point()]
                .total_cmp(&costs[b.point()])
                .then_with(|| score(b).total_cmp(&score(a)))
        });
        front.dedup_by(|costlier, kept| score(costlier) <= score(kept));
        front
    }

    /// The measure at a sample, with the digits that its interval supports.
    fn result(&self, sample: &Sample) -> String {
        let estimate = if self.shows_forecast() {
            forecast::rough(f64::from(sample.band[0]))
        } else {
            sample.estimate()
        };
        let language = self.all.language;
        match described(self.spec.measure).1 {
            Unit::Nines => text!(
                "figure-in-nines",
                language,
                nines = numbers::nines(&estimate)
            ),
            Unit::Seconds => language.times(&numbers::duration(&estimate)),
            Unit::Share => numbers::percentage(&estimate),
            _ => numbers::number(&estimate),
        }
    }

    /// Main effects: they need no point in the middle, which samples and conditions may lack.
    pub fn tornado(&self) -> Option<Chart> {
        let language = self.all.language;
        let mut swings: Vec<Swing> = (0..self.all.values.len())
            .filter_map(|path| self.swing(path, language))
            .collect();
        let width = |swing: &Swing| swing.ends[1].0 - swing.ends[0].0;
        swings.order_by(|a, b| width(b).total_cmp(&width(a)));
        let ends: Vec<f64> = swings
            .iter()
            .flat_map(|swing| &swing.ends)
            .map(|end| end.0)
            .collect();
        let (words, unit) = described_in(self.spec.measure, language);
        let tornado = Tornado {
            caption: self.caption(&text!("figure-sensitivity", language, measure = words)),
            scale: self.scale(0, &words, unit, &ends)?,
            middle: self.mean(&self.shown),
            more_is_better: more_is_better(self.spec.measure),
            swings,
        };
        Some(tornado.chart().with_data(self.data_of_tornado()))
    }

    fn mean(&self, samples: &[Sample]) -> f64 {
        samples
            .iter()
            .map(|sample| sample.value(self.spec.measure))
            .sum::<f64>()
            / samples.len() as f64
    }

    /// The lowest and highest mean among the values of a path, which are binned by rank if they
    /// are many. None where the path has one value only.
    fn swing(&self, path: usize, language: Language) -> Option<Swing> {
        let (all, (amounts, unit)) = (self.all, self.all.axis(path));
        let index = |sample: &Sample| all.level(sample, Some(path));
        let mut order: Vec<usize> = (0..amounts.len()).collect();
        order.order_by(|a, b| amounts[*a].total_cmp(&amounts[*b]));
        let count = if order.len() <= FEW || matches!(unit, Unit::Names(_)) {
            order.len()
        } else {
            GROUPS
        };
        let mut group = vec![0; order.len()];
        for (rank, value) in order.iter().enumerate() {
            group[*value] = rank * count / order.len();
        }
        let mut sorted = self.shown.clone();
        sorted.order_by(|a, b| amounts[index(a)].total_cmp(&amounts[index(b)]));
        let mut means = Vec::new();
        for members in sorted.chunk_by(|a, b| group[index(a)] == group[index(b)]) {
            let [from, to] = [members.first()?, members.last()?]
                .map(|sample| settings::value(all.value(path, index(sample))))
                .map(|value| language.times(&value));
            means.push((
                self.mean(members),
                if from == to {
                    from
                } else {
                    numbers::range(&from, &to, language)
                },
            ));
        }
        means.order_by(|a, b| a.0.total_cmp(&b.0));
        let [min, .., max] = &means[..] else {
            return None;
        };
        Some(Swing {
            path: all.name(path),
            ends: [min.clone(), max.clone()],
        })
    }

    pub fn heats(&self, x: usize, y: usize, name: &str) -> Vec<(String, Chart)> {
        let (all, language) = (self.all, self.all.language);
        let (words, unit) = described_in(self.spec.measure, language);
        let blank = |service| ServiceLine {
            service,
            points: Vec::new(),
        };
        let mut maps: Vec<ServiceLine> = all.groups(self.spec.by).into_iter().map(blank).collect();
        for sample in &self.shown {
            let value =
                all.level(sample, Some(y)) * all.values[x].len() + all.level(sample, Some(x));
            let estimate = if unit == Unit::Nines {
                resolved(sample.estimate())
            } else {
                sample.estimate()
            };
            maps[all.level(sample, self.spec.by)]
                .points
                .push(LinePoint::new(value, estimate));
        }
        let values = || self.shown.iter().map(|sample| sample.estimate().estimate);
        let scale = match unit {
            Unit::Nines => scale(&maps),
            _ => (
                values().fold(f64::INFINITY, f64::min),
                values().fold(0.0, f64::max),
            ),
        };
        let map = |(number, map): (usize, ServiceLine)| {
            let title = match (self.spec.measure, self.spec.by) {
                ("unavailability", Some(_)) => {
                    text!("figure-availability-with", language, setting = map.service)
                }
                ("unavailability", None) => text!("figure-availability", language),
                (_, Some(_)) => format!("{words}, {}", map.service),
                (_, None) => words.clone(),
            };
            let name = self
                .spec
                .by
                .map_or(name.to_owned(), |_| format!("{name}-{number}"));
            let [rows, columns] = [(y, 1), (x, 0)].map(|(path, axis)| {
                let mut swept = swept(all.path(path), &all.values[path], language);
                swept.name = self.style.labels[axis].clone().unwrap_or(swept.name);
                swept
            });
            let heat = Heat {
                caption: self.caption(&title),
                rows,
                columns,
                cells: map.points,
                scale,
            };
            let chart = if unit == Unit::Nines {
                heat.chart()
            } else {
                heat.chart_of(&words, unit.clone())
            };
            let chart = chart?.in_language(language);
            Some((name, chart.with_data(self.data_of_heat(number - 1))))
        };
        (1..).zip(maps).filter_map(map).collect()
    }
}
