//! The figures of the recommended sizes: a map over two inputs, or their total costs over one.

mod data;

use super::measures::described_in;
use super::plot::{
    Caption, Chart, DecisionMap, Dot, MapPanel, PanelOptions, Panels, Scale, Unit, Winner,
};
use super::sweep::{caption, interval, labels, with_basis};
use crate::analysis::decision::candidate::Choice;
use crate::analysis::decision::survey::{Input, Survey};
use crate::report::files::sweep::Row;
use crate::report::settings;
use crate::report::text::decision::sentences;
use crate::report::text::numbers::{money_in, trimmed_percent};
use crate::report::text::survey::{coordinate, input_name, reasons, size_name};
use quorate_core::diagnostic::{Language, Wording};
use quorate_core::scenario::study::axis::DOWNTIME_COST;
use quorate_core::scenario::study::{FigureKind, FigureSpec, FigureStyle, SCENARIO, Study};
use quorate_core::scenario::units;
use quorate_core::sort::sort_numbers;

/// The names of their files.
pub const MAP: &str = "decision-map";
pub const TOTAL_COST: &str = "total-cost";
/// The pieces of a curve that looks smooth.
const PIECES: u32 = 100;
/// Rates and prices act by their ratios, so a smaller span than elsewhere gets a logarithmic axis.
const LOGARITHMIC_FROM: f64 = 8.0;
/// An axis with up to this many values has a tick at each.
const FEW: usize = 8;

pub struct Figures<'a> {
    pub survey: &'a Survey,
    pub name: &'a str,
    /// Any row, for the engine, seed and number of runs.
    pub row: &'a Row,
    pub language: Language,
}

/// Where a coordinate lies on its axis: availabilities are spaced by their nines.
fn position(input: &Input, at: f64) -> f64 {
    if input.is_availability {
        -libm::log10(1.0 - at)
    } else {
        at
    }
}

fn from_position(input: &Input, position: f64) -> f64 {
    if input.is_availability {
        1.0 - libm::exp10(-position)
    } else {
        position
    }
}

fn positions(input: &Input) -> Vec<f64> {
    input
        .coordinates
        .iter()
        .map(|at| position(input, *at))
        .collect()
}

fn winner(choice: Option<Choice>) -> Winner {
    match choice.map(|choice| (choice.design, choice.is_close)) {
        None => Winner::Unknown,
        Some((None, _)) => Winner::NoneWillDo,
        Some((Some(size), true)) => Winner::Close(size),
        Some((Some(size), false)) => Winner::Clear(size),
    }
}

impl Figures<'_> {
    /// The figure that suits the number of inputs, with its name.
    pub fn usual(&self) -> Option<(String, Chart)> {
        match &self.survey.inputs[..] {
            [input] => {
                self.survey.price_in_force()?;
                Some((TOTAL_COST.to_owned(), self.total_cost(input)?))
            }
            [_, _] => {
                let y = self.survey.exact_input().unwrap_or(1);
                Some((
                    MAP.to_owned(),
                    self.map([1 - y, y], None, &[], &FigureStyle::default())?,
                ))
            }
            _ => None,
        }
    }

    /// The map that a study asks for as the figure with this number.
    pub fn of_study(
        &self,
        study: &Study,
        number: usize,
        spec: &FigureSpec,
    ) -> Option<(String, Chart)> {
        let FigureKind::Heat { x, y } = spec.kind else {
            return None;
        };
        let input = |path: usize| {
            self.survey
                .inputs
                .iter()
                .position(|input| study.paths().nth(path) == Some(&input.path))
        };
        let fixed = Vec::from_iter(
            spec.at
                .iter()
                .filter_map(|(path, value)| Some((input(*path)?, *value as usize))),
        );
        let chart = self.map(
            [input(x)?, input(y)?],
            spec.by.and_then(input),
            &fixed,
            &study.style(number),
        )?;
        Some((format!("study-{number}-{MAP}"), chart))
    }

    fn caption(&self, title: String) -> Caption {
        let mut caption = with_basis(
            caption(title, self.row, self.language),
            self.row,
            true,
            self.language,
        );
        caption.add(text!("survey-example-prices", self.language));
        if let Some(price) = self.survey.price_in_force()
            && self
                .survey
                .inputs
                .iter()
                .all(|input| ![DOWNTIME_COST, SCENARIO].contains(&input.path.as_str()))
        {
            caption.add(text!(
                "survey-price",
                self.language,
                price = money_in(price, &self.survey.currency)
            ));
        }
        caption
    }

    /// Says below a figure what else decides in the cases that it shows.
    fn with_reasons(&self, chart: Chart, fixed: &[(usize, usize)]) -> Chart {
        let shown = self.survey.restricted(fixed);
        let reasons = reasons(&shown, &shown.all_choices());
        let chart = chart.in_language(self.language);
        if reasons.is_empty() {
            chart
        } else {
            chart.with_note(&sentences(&reasons, Wording::neutral(self.language)).replace('`', ""))
        }
    }

    fn sizes(&self) -> Vec<String> {
        (0..self.survey.sizes.len())
            .map(|size| size_name(self.survey, Some(size), self.language))
            .collect()
    }

    fn scale(&self, input: &Input, label: Option<&String>) -> Option<Scale> {
        let (first, positions, ascending) = (&input.values[0], positions(input), input.ascending());
        let levels = || positions.iter().copied().zip(labels(&input.values));
        let of_nines = |nines: f64| (nines, trimmed_percent(from_position(input, nines)) + "%");
        let is_few =
            positions.len() <= FEW && !input.values.iter().any(|value| settings::is_sampled(value));
        let unit = if !input.is_continuous {
            Unit::Names(labels(&input.values))
        } else if input.is_availability {
            Unit::Levels((1..=12).map(f64::from).map(of_nines).collect())
        } else if !input.unit().is_empty() {
            Unit::Number
        } else if is_few {
            Unit::Levels(levels().collect())
        } else if first.ends_with('%') {
            Unit::Share
        } else if units::mean_s(first).is_ok() {
            Unit::Seconds
        } else {
            Unit::Number
        };
        let is_wide = input.is_continuous && *ascending.last()? >= LOGARITHMIC_FROM * ascending[0];
        let name = label
            .cloned()
            .unwrap_or_else(|| input_name(self.survey, input, self.language));
        Some(Scale::new(&name, unit, &positions)?.logarithmic(is_wide))
    }

    /// `fixed` has the index of the value of each other input.
    fn map(
        &self,
        axes: [usize; 2],
        panels: Option<usize>,
        fixed: &[(usize, usize)],
        style: &FigureStyle,
    ) -> Option<Chart> {
        let (inputs, language) = (&self.survey.inputs, self.language);
        self.survey.choices().next()?;
        let [x, y] =
            [0, 1].map(|axis| self.scale(&inputs[axes[axis]], style.labels[axis].as_ref()));
        let (x, y) = (x?, y?);
        let named = |&(input, value): &(usize, usize)| {
            let input = &inputs[input];
            match (input.path.as_str(), &input.values[value]) {
                (SCENARIO, file) => file.trim_end_matches(".toml").to_owned(),
                (path, value) => settings::with_value(path, value, language),
            }
        };
        let origin = |facet: Option<(usize, usize)>| {
            let mut at = vec![0.0; inputs.len()];
            for (input, value) in fixed.iter().chain(&facet) {
                at[*input] = inputs[*input].coordinates[*value];
            }
            at
        };
        let panel = |facet: Option<(usize, usize)>| {
            let at = origin(facet);
            let scenario_at = axes.map(|input| Some(position(&inputs[input], inputs[input].own?)));
            let winner_at = |x, y| {
                let mut at = at.clone();
                for (input, position) in axes.into_iter().zip([x, y]) {
                    at[input] = from_position(&inputs[input], position);
                }
                winner(self.survey.choice_at(&at))
            };
            let title = facet.as_ref().map(named).unwrap_or_default();
            MapPanel::trace(title, [&x, &y], scenario_at, &winner_at)
        };
        let facets = match panels {
            Some(input) => {
                Vec::from_iter((0..inputs[input].values.len()).map(|value| Some((input, value))))
            }
            None => vec![None],
        };
        let panels = facets.iter().copied().map(panel).collect();
        let mut caption = self.caption(
            style
                .title
                .clone()
                .unwrap_or_else(|| text!("survey-map-title", language, design = self.name)),
        );
        fixed.iter().for_each(|fixed| caption.add(named(fixed)));
        caption.subtitle = style.subtitle.clone().unwrap_or(caption.subtitle);
        let simulated = axes.map(|input| &inputs[input]).map(|input| {
            if input.is_continuous && !input.is_exact() {
                positions(input)
            } else {
                Vec::new()
            }
        });
        let map = DecisionMap {
            caption,
            x,
            y,
            designs: self.sizes(),
            simulated,
            panels,
        };
        let data = data::of_map(self.survey, axes, facets.into_iter().map(origin));
        Some(self.with_reasons(map.chart().with_data(data), fixed))
    }

    /// None without a price of downtime.
    fn total_cost(&self, input: &Input) -> Option<Chart> {
        let (survey, language) = (self.survey, self.language);
        let mut curves = vec![Vec::new(); survey.sizes.len()];
        let mut data = data::Costs::new(survey, input, interval(self.row, Language::English));
        for at in curve_coordinates(input, PIECES) {
            for (size, candidate) in survey.candidates_at(&[at]).unwrap_or_default() {
                let cost = candidate.total_cost()?;
                let dot = Dot {
                    x: position(input, at),
                    y: cost.estimate,
                    low: cost.low,
                    high: cost.high,
                    is_bound: false,
                };
                data.add(at, size, dot);
                curves[size].push(dot);
            }
        }
        let crossing = |(at, size): (f64, Option<usize>)| {
            let (_, candidate) = survey
                .candidates_at(&[at])?
                .into_iter()
                .find(|(other, _)| Some(*other) == size)?;
            let label = text!(
                "survey-from",
                language,
                design = size_name(survey, size, language),
                value = coordinate(input, at, language)
            );
            Some((position(input, at), candidate.total_cost()?.estimate, label))
        };
        let mut options = PanelOptions::default();
        if input.is_continuous {
            options.crossings = survey
                .boundaries(0, &[0.0])
                .into_iter()
                .skip(1)
                .filter_map(crossing)
                .collect();
            options.marked = Some(positions(input));
        }
        let mut caption = self.caption(text!("survey-cost-title", language, design = self.name));
        if !options.crossings.is_empty() {
            caption.add(text!("survey-marks", language));
        }
        let (name, unit) = described_in("total_cost_per_year", language);
        let panels = Panels {
            caption,
            interval: interval(self.row, language),
            x: self.scale(input, None)?,
            y: Scale::new(
                &name,
                unit,
                &Vec::from_iter(curves.iter().flatten().map(|dot| dot.y)),
            )?,
            series: self.sizes(),
            panels: vec![(String::new(), curves)],
            joined: true,
            front: Vec::new(),
        };
        Some(self.with_reasons(panels.chart_with(&options).with_data(data.text()), &[]))
    }
}

/// The values of an input, and between them the ends of this many equal pieces of its axis.
fn curve_coordinates(input: &Input, pieces: u32) -> Vec<f64> {
    let mut all = input.ascending();
    let [from, to] = [all[0], all[all.len() - 1]].map(|at| position(input, at));
    let shares = (1..pieces)
        .filter(|_| input.is_continuous)
        .map(|piece| f64::from(piece) / f64::from(pieces));
    let between = |share: f64| {
        if from > 0.0 {
            from * libm::pow(to / from, share)
        } else {
            from + share * (to - from)
        }
    };
    all.extend(shares.map(|share| from_position(input, between(share))));
    sort_numbers(&mut all);
    all.dedup();
    all
}
