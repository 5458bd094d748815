//! Forecasts in full: ranges, the inputs behind them, and the odds between designs.

use super::comparison::{Comparison, Odds};
use super::forecast::{self, Spread};
use super::layout::{self, WIDTH, folded, plain_table};
use crate::diagnostic::Language::English;
use crate::report::escape::table_row;
use crate::runner::RunOutcome;
use crate::runner::forecast::Forecast;
use crate::runner::outcome::ServiceOutcome;

/// A table under its title. The first row is the header.
pub struct Titled {
    title: &'static str,
    rows: Vec<Vec<String>>,
}

impl Titled {
    fn new(title: &'static str, header: &[&str]) -> Titled {
        let rows = vec![header.iter().map(|&name| name.to_owned()).collect()];
        Titled { title, rows }
    }

    pub fn text(&self) -> String {
        if self.rows.len() == 1 {
            return String::new();
        }
        let mut table = plain_table();
        table.set_header(&self.rows[0]);
        table.add_rows(&self.rows[1..]);
        for column in table.column_iter_mut() {
            column.set_padding((0, 2));
        }
        layout::fit(&mut table, WIDTH);
        format!("{}{table}\n", folded(self.title))
    }

    pub fn markdown(&self) -> String {
        if self.rows.len() == 1 {
            return String::new();
        }
        let rule = table_row(vec!["---"; self.rows[0].len()]);
        let body: String = self.rows[1..].iter().map(table_row).collect();
        format!(
            "{}\n\n{}{rule}{body}\n",
            self.title,
            table_row(&self.rows[0])
        )
    }
}

const RANGES: &str = "Forecast: the range of 90% of the plausible cases, and their median.";

/// Introduces the usual tables of designs that have a forecast.
pub(crate) const AT_CENTRAL_VALUES: &str = "With every input at its central value:";

/// The services, each named with its design if there are several.
fn services(designs: &[RunOutcome]) -> impl Iterator<Item = (String, &ServiceOutcome)> {
    designs.iter().flat_map(move |design| {
        (design.services.iter()).map(move |(name, service)| match designs.len() {
            1 => (name.clone(), service),
            _ => (format!("{}: {name}", design.scenario), service),
        })
    })
}

/// The forecast of each service, by time and by requests.
pub(crate) fn ranges(designs: &[RunOutcome]) -> Titled {
    let mut table = Titled::new(
        RANGES,
        &[
            "service",
            "availability",
            "nines",
            "downtime/year",
            "median",
        ],
    );
    for (name, service) in services(designs) {
        let Some(time) = service.forecast.as_ref().map(Spread::from) else {
            continue;
        };
        let (availability, nines) = (time.availability(English), time.nines(English));
        let (range, median) = (time.downtime(English), forecast::downtime(time.median));
        let by_requests = service.request_forecast.as_ref().map(Spread::from);
        let by_requests = by_requests.map(|failed| {
            vec![
                format!("{name}, by requests"),
                failed.availability(English),
                failed.nines(English),
                format!("{} fail", failed.percent(English)),
                forecast::percent(failed.median),
            ]
        });
        table
            .rows
            .push(vec![name, availability, nines, range, median]);
        table.rows.extend(by_requests);
    }
    table
}

/// The forecast at each point of a sweep.
#[cfg(feature = "studies")]
pub fn points(paths: &[String], rows: &[crate::report::files::sweep::Row]) -> Titled {
    let figures = ["service", "nines", "downtime/year", "median"];
    let header = Vec::from_iter(paths.iter().map(String::as_str).chain(figures));
    let mut table = Titled::new(RANGES, &header);
    for row in rows {
        let Some(time) = row.forecast(false).map(Spread::from) else {
            continue;
        };
        let mut add = |cells: [String; 4]| {
            let values = row.values().map(crate::report::settings::value);
            table.rows.push(values.chain(cells).collect());
        };
        let (name, median) = (row.service(), forecast::downtime(time.median));
        add([
            name.to_owned(),
            time.nines(English),
            time.downtime(English),
            median,
        ]);
        if let Some(failed) = row
            .forecast(true)
            .map(Spread::from)
            .filter(|one| *one != time)
        {
            let (range, median) = (failed.percent(English), forecast::percent(failed.median));
            add([
                format!("{name}, by requests"),
                failed.nines(English),
                format!("{range} fail"),
                median,
            ]);
        }
    }
    table
}

/// What each input contributes to each forecast.
pub(crate) fn inputs(designs: &[RunOutcome]) -> Titled {
    let mut table = Titled::new(
        "Uncertain inputs: their share of the forecast's variance, and the downtime per year at \
         each end of their range.",
        &[
            "service",
            "input",
            "range",
            "share",
            "at low end",
            "at high end",
        ],
    );
    for (name, service) in services(designs) {
        for input in service.forecast_basis.iter().flat_map(|one| &one.inputs) {
            let [at_low, at_high] = input.unavailability.map(forecast::downtime);
            table.rows.push(vec![
                name.clone(),
                input.input.clone(),
                input.between.join(" to "),
                forecast::probability_cell(input.share),
                at_low,
                at_high,
            ]);
        }
    }
    table
}

/// How each forecast was computed.
pub(crate) fn methods(designs: &[RunOutcome]) -> Titled {
    let mut table = Titled::new(
        "Precision of the forecast:",
        &["service", "engine", "error of its ends"],
    );
    for (name, service) in services(designs) {
        if let Some(basis) = &service.forecast_basis {
            let error = match basis.sampling_error {
                error if error < 0.01 => "< 1%".to_owned(),
                error => format!("{}%", forecast::number(100.0 * error)),
            };
            table.rows.push(vec![name, basis.engine.to_owned(), error]);
        }
    }
    table
}

/// For each pair of designs and each service: how often the likelier winner wins, and by how much.
pub(crate) fn odds(comparison: &Comparison) -> Titled {
    let mut table = Titled::new(
        "Pairs of designs, with the same inputs in each plausible case:",
        &[
            "service",
            "pair",
            "cases",
            "saving (median, range)",
            "flips if",
        ],
    );
    let designs = &comparison.designs;
    for (place, a) in designs.iter().enumerate() {
        for (b, (name, _)) in (designs[place + 1..].iter())
            .flat_map(|b| a.services.iter().map(move |service| (b, service)))
        {
            let by_requests = is_by_requests(designs, name);
            let side = |design| Some((design, contested(design, name, by_requests)?));
            let Some((mut a, mut b)) = side(a).zip(side(b)) else {
                continue;
            };
            if a.1.probability_better(b.1) < 0.5 {
                std::mem::swap(&mut a, &mut b);
            }
            let odds = Odds::of(a.1, b.1);
            let (median, range) = odds.saving(by_requests, English);
            let flip = odds.break_evens.first().map(forecast::break_even);
            table.rows.push(vec![
                name.clone(),
                format!("{} beats {}", a.0.scenario, b.0.scenario),
                forecast::probability_cell(odds.probability_a_better),
                match by_requests {
                    true => format!("{median} of requests ({range})"),
                    false => format!("{median} a year ({range})"),
                },
                flip.map_or("-".to_owned(), |flip| flip.to_string()),
            ]);
        }
    }
    table
}

/// Whether a service is ranked by failed requests, because downtime would hide them in some design.
fn is_by_requests(designs: &[RunOutcome], service: &str) -> bool {
    let mut results = designs.iter().filter_map(|design| design.service(service));
    results.any(|one| one.hides_failures())
}

/// The forecast by which a design is ranked. Without a demand, requests fail only in downtime.
fn contested<'a>(
    design: &'a RunOutcome,
    service: &str,
    is_by_requests: bool,
) -> Option<&'a Forecast> {
    let service = design.service(service)?;
    let requests = service.request_forecast.as_ref().filter(|_| is_by_requests);
    requests.or(service.forecast.as_ref())
}
