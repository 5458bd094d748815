//! `series = "traffic.csv"` in a demand: its rate, shape and growth come from measurements.
//!
//! The fit is a piece of TOML with ranges, which is laid under the scenario before ranges are
//! drawn. Fitting belongs to a higher layer, and is reached through [`Files::series`].

use super::document::{self, Entry, Item, Table, Value};
use super::error::Result;
use super::reader::{self, Reader};
use super::{Files, range};
use crate::diagnostic::Diagnostic;
use std::sync::Arc;

const KEY: &str = "series";
/// The keys beside `file`, named as the options of the fit.
const OPTIONS: [&str; 11] = [
    "unit",
    "value_column",
    "time_column",
    "time_zone",
    "from",
    "to",
    "date_order",
    "decimal",
    "time_unit",
    "sheet",
    "select",
];
const RATES: [&str; 2] = ["peak", "rate"];
pub const HOURS_OF_WEEK: usize = 168;

/// A series that a scenario names.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct SeriesRequest {
    #[doc(hidden)]
    pub path: String,
    /// Whether an override names it.
    #[doc(hidden)]
    pub typed: bool,
    #[doc(hidden)]
    pub options: Vec<(&'static str, String)>,
}

/// The fit of a series.
#[derive(Debug)]
pub struct FittedSeries {
    /// `peak` or `rate`, and a `[load]` table.
    #[doc(hidden)]
    pub text: String,
    #[doc(hidden)]
    pub warnings: Vec<Diagnostic>,
    /// A hash of the file.
    #[doc(hidden)]
    pub digest: u64,
}

/// A fit, or why there is none.
pub type SeriesAnswer = std::result::Result<Arc<FittedSeries>, String>;

/// The fit of one service's series.
struct Fragment {
    service: String,
    path: String,
    /// The central value of `peak` or `rate`, per second.
    rate_per_s: f64,
    rate: Entry,
    load: Option<Item>,
    /// The date of `rate`, unless the scenario states a rate of its own.
    end: Option<String>,
    warnings: Vec<Diagnostic>,
}

/// Replaces each `series` by the values that the scenario does not state itself. Also returns the
/// date on which the series with the highest rate in use ends.
pub(super) fn expand(
    scenario: &mut Item,
    files: &dyn Files,
) -> Result<(Vec<Diagnostic>, Option<String>)> {
    let mut fragments = Vec::new();
    let mut remarks = Vec::new();
    let Some(services) = scenario.at_mut("service").and_then(Item::as_table_mut) else {
        return Ok((remarks, None));
    };
    for service in &mut services.entries {
        let Some(demand) = service.item.at_mut("demand").and_then(Item::as_table_mut) else {
            continue;
        };
        let Some(series) = demand.take(KEY) else {
            continue;
        };
        let mut fragment = Fragment::read(&service.key, &series.item, files)?;
        match RATES.into_iter().find(|key| demand.get(key).is_some()) {
            Some(stated) => {
                remarks.push(fragment.replaced(&fragment.rate.key, stated));
                fragment.end = None;
            }
            None => demand.entries.push(fragment.rate.clone()),
        }
        fragments.push(fragment);
    }
    let has_day = scenario.at("load.day").is_some();
    for fragment in &fragments {
        let applies = |warning: &&Diagnostic| !(has_day && warning.is("series-no-hours"));
        remarks.extend(fragment.warnings.iter().filter(applies).map(|warning| {
            let remark = Diagnostic::warning("design-series").value("file", &fragment.path);
            remark.value("remark", warning)
        }));
    }
    // All demands share one shape and one growth.
    let by_rate = |a: &&Fragment, b: &&Fragment| a.rate_per_s.total_cmp(&b.rate_per_s);
    let Some(busiest) = fragments.iter().rev().max_by(by_rate) else {
        return Ok((remarks, None));
    };
    if fragments.len() > 1 {
        let remark = Diagnostic::warning("design-series-several").value("file", &busiest.path);
        remarks.push(remark.value("service", &busiest.service));
    }
    remarks.extend(busiest.add_load(scenario));
    let dated = fragments
        .iter()
        .rev()
        .filter(|fragment| fragment.end.is_some());
    Ok((
        remarks,
        dated
            .max_by(by_rate)
            .and_then(|fragment| fragment.end.clone()),
    ))
}

fn date(item: &Item) -> Result<String> {
    let text = reader::text(item)?;
    let parts: Option<Vec<u16>> = text.split('-').map(|part| part.parse().ok()).collect();
    match parts.as_deref() {
        Some(&[year, month @ 1..=12, day]) if (1..=days_in_month(year, month)).contains(&day) => {
            Ok(format!("{year:04}-{month:02}-{day:02}"))
        }
        _ => Err(item
            .error("this is not a date", "invalid date")
            .help("write e.g. \"2025-03-31\"")),
    }
}

fn days_in_month(year: u16, month: u16) -> u16 {
    let is_leap = year.is_multiple_of(4) && (!year.is_multiple_of(100) || year.is_multiple_of(400));
    match month {
        2 => 28 + u16::from(is_leap),
        4 | 6 | 9 | 11 => 30,
        _ => 31,
    }
}

fn request(item: &Item) -> Result<SeriesRequest> {
    let mut options = Vec::new();
    let mut file = item;
    if !matches!(item.value, Value::Text(_)) {
        let reader = Reader::new(item, "a series")?;
        file = reader.required("file")?;
        for key in OPTIONS {
            if let Some(value) = reader.text_if_any(key)? {
                options.push((key, value.to_owned()));
            }
        }
        reader.finish()?;
    }
    Ok(SeriesRequest {
        path: reader::text(file)?.to_owned(),
        typed: file.origin.is_typed(),
        options,
    })
}

impl Fragment {
    fn read(service: &str, item: &Item, files: &dyn Files) -> Result<Fragment> {
        let request = request(item)?;
        let path = &request.path;
        let refuse = |why: String| {
            let message = format!("cannot use the series `{path}`");
            item.error(message, "this series").help(why)
        };
        let (mut fit, warnings) = if path.to_lowercase().ends_with(".toml") {
            if let Some((key, _)) = request.options.first() {
                return Err(refuse(format!("it is already fitted: remove `{key}`")));
            }
            let bytes = files.bytes(path, request.typed).map_err(refuse)?;
            let text = super::encoding::text_of(path, bytes).map_err(refuse)?;
            (document::parse(path, &text)?, Vec::new())
        } else {
            let fitted = files.series(&request).map_err(refuse)?;
            let name = format!("the fit of {path}");
            (
                document::parse(&name, &fitted.text)?,
                fitted.warnings.clone(),
            )
        };
        if let Some(load) = fit.at_mut("load") {
            range::name_all(load, "load");
        }
        range::name_all(&mut fit, &format!("service.{service}.demand"));
        let reader = Reader::new(&fit, "a fitted demand")?;
        let key = RATES.into_iter().find(|key| reader.item(key).is_some());
        let key = key.ok_or_else(|| reader.missing_both("peak", "rate"))?;
        let (rate, load) = (reader.required(key)?, reader.item("load"));
        load.map(|load| Reader::new(load, "[load]")).transpose()?;
        let end = reader.item("series_end").map(date).transpose()?;
        reader.finish()?;
        Ok(Fragment {
            end,
            service: service.to_owned(),
            rate_per_s: reader::rate(&range::central(rate, key)?)?,
            rate: Entry::generated(key, rate.clone()),
            load: load.cloned(),
            path: request.path,
            warnings,
        })
    }

    fn replaced(&self, fitted: &str, stated: &str) -> Diagnostic {
        let note = Diagnostic::note("design-series-replaced").value("file", &self.path);
        note.value("fitted", fitted).value("stated", stated)
    }

    fn add_load(&self, scenario: &mut Item) -> Vec<Diagnostic> {
        let (Some(load), Some(scenario)) = (&self.load, scenario.as_table_mut()) else {
            return Vec::new();
        };
        let (Some(section), Value::Table(fitted)) = (scenario.get_mut("load"), &load.value) else {
            scenario
                .entries
                .push(Entry::generated("load", load.clone()));
            return Vec::new();
        };
        let Some(section) = section.as_table_mut() else {
            return Vec::new();
        };
        let is_hourly = |load: &Table| {
            let week = load.get("week").and_then(|week| reader::list(week).ok());
            week.is_some_and(|hours| hours.len() == HOURS_OF_WEEK)
        };
        let mut remarks = Vec::new();
        for entry in &fitted.entries {
            let stated = match entry.key.as_str() {
                key if section.get(key).is_some() => Some(key),
                "week" if is_hourly(fitted) && section.get("day").is_some() => Some("day"),
                "day" if is_hourly(section) => Some("week"),
                _ => None,
            };
            match stated {
                Some(stated) => remarks.push(self.replaced(&entry.key, stated)),
                None => section.entries.push(entry.clone()),
            }
        }
        remarks
    }
}
