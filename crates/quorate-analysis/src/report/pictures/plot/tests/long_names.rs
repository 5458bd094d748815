//! Every kind of chart with twelve designs whose long names differ only in a few letters.

use super::decisions::{costs, crossings, map};
use super::*;

fn names(count: usize) -> Vec<String> {
    let name = |n: usize| {
        format!(
            "two sites with a witness, nodes={}, service.site.demand.peak={}000/s",
            2 + n / 3,
            1 + n % 3
        )
    };
    (0..count).map(name).collect()
}

/// Replaces the rows by twelve, each with its own long name.
fn rename<T: Clone>(rows: &mut Vec<T>, name_of: fn(&mut T) -> &mut String) {
    *rows = rows.iter().cycle().take(12).cloned().collect();
    for (row, name) in rows.iter_mut().zip(names(12)) {
        *name_of(row) = name;
    }
}

pub(super) fn charts() -> Vec<(&'static str, Option<Chart>)> {
    macro_rules! renamed {
        ($data:expr, $rows:ident, $name:ident) => {{
            let mut data = $data;
            rename(&mut data.$rows, |row| &mut row.$name);
            data
        }};
    }
    let all = names(12);
    let mut sheet = costs(&all, 3, 1.1);
    rename(&mut sheet.panels, |panel| &mut panel.0);
    let swing = |path: &String| Swing {
        path: path.clone(),
        ends: [(10.0, all[0].clone()), (1e6, all[1].clone())],
    };
    let tornado = Tornado {
        caption: caption(&all[0]),
        scale: scale(&all[2], 1e6),
        middle: 1e3,
        more_is_better: true,
        swings: all.iter().map(swing).collect(),
    };
    vec![
        (
            "long-availability",
            renamed!(availability(6, 1, true), rows, design).chart(),
        ),
        (
            "long-services",
            renamed!(availability(1, 1, true), rows, service).chart(),
        ),
        (
            "long-attribution",
            renamed!(attribution(6, 1, 10), rows, design).chart(),
        ),
        ("long-yearly", renamed!(yearly(2), designs, design).chart()),
        (
            "long-failover",
            renamed!(failover(6, 1, 2.0), latencies, design).chart(),
        ),
        (
            "long-steps",
            renamed!(failover(1, 1, 2.0), latencies, service).chart(),
        ),
        (
            "long-phases",
            renamed!(phases(6, 1), rows, design).chart(English),
        ),
        (
            "long-planned",
            renamed!(planned(6, 1), rows, design).chart(),
        ),
        ("long-front", renamed!(front(12), points, name).chart()),
        (
            "long-load",
            renamed!(load(4, 1.5, false), panels, name).chart_of_designs(),
        ),
        (
            "long-lines",
            renamed!(lines(&counted(6), true, 4), lines, service).chart(),
        ),
        ("long-values", lines(&all, false, 2).chart()),
        ("long-heat", heat(&all, &all[..4], 99).chart()),
        ("long-tornado", Some(tornado.chart())),
        ("long-panels", Some(sheet.chart())),
        (
            "long-crossings",
            Some(costs(&all, 30, 1.5).chart_with(&crossings(&all))),
        ),
        ("long-map", Some(map(&names(16), &all).chart())),
        #[cfg(feature = "terminal")]
        ("long-outlook", outlook(&all).chart()),
        #[cfg(feature = "terminal")]
        ("long-series", Some(series(&all).chart(English))),
        #[cfg(feature = "terminal")]
        ("long-stacked", Some(stacked(&all).chart(English))),
        #[cfg(feature = "terminal")]
        ("long-side-by-side", Some(side_by_side(&all).chart())),
    ]
}

fn scale(name: &str, max: f64) -> Scale {
    Scale::new(name, Unit::Number, &[10.0, max]).unwrap()
}

#[cfg(feature = "terminal")]
fn outlook(names: &[String]) -> Outlook {
    let rate = |month: usize| {
        let value = 1e6 * (1 + month) as f64;
        Rate {
            day: 30.0 * month as f64,
            value,
            band: Some([0.8 * value, 1.2 * value]),
        }
    };
    let delivery = |(month, name): (usize, &String)| Delivery {
        day: rate(month).day,
        ordered: Some(rate(month - 1).day),
        label: name.clone(),
    };
    Outlook {
        caption: caption(&names[0]),
        day_zero: Some("2027-01-01".to_owned()),
        horizon_days: 365.0,
        demand: (0..=12).map(rate).collect(),
        capacity: (0..=12).map(rate).collect(),
        deliveries: (1..).zip(names).map(delivery).collect(),
        shortfall_day: Some(10.0),
    }
}

#[cfg(feature = "terminal")]
fn series(names: &[String]) -> SeriesChart {
    let series = |(number, name): (usize, &String)| {
        let y = 10.0 + 8.0 * number as f64;
        let shape = match number % 4 {
            0 => Shape::Line(vec![(10.0, y), (1e10, y + 12.0)]),
            1 => Shape::Boxes(vec![[1e3, 1e8, y - 9.0, y]]),
            2 => Shape::Points(vec![(1e5, y)]),
            _ => Shape::Intervals(vec![[1e9, y - 5.0, y, y + 5.0]]),
        };
        Series::from((name, number, shape))
    };
    SeriesChart {
        caption: caption(&names[0]),
        x: scale("price", 1e10),
        y: scale(&names[1], 110.0),
        series: names.iter().enumerate().map(series).collect(),
        notes: names[..2].to_vec(),
    }
}

#[cfg(feature = "terminal")]
fn stacked(names: &[String]) -> Stacked {
    let panel = |names: &[String]| (scale(&names[0], 50.0), series(names).series);
    Stacked {
        caption: caption(&names[0]),
        x: scale("price", 1e10),
        panels: names.chunks(2).map(panel).collect(),
        marks: names.iter().map(|name| (1e10, name.clone())).collect(),
    }
}

#[cfg(feature = "terminal")]
fn side_by_side(names: &[String]) -> SideBySide {
    let reading = |row: usize| {
        let value = 10.0 * 6_f64.powi(row as i32);
        Reading {
            text: format!("{value} EUR"),
            value: (row != 1).then_some(value),
            bar: Some((value / 2.0, value * 2.0)),
            is_bound: row == 2,
        }
    };
    let panel = |title: &String| Panel {
        scale: Some(scale(title, 1e10)),
        title: title.clone(),
        limit: Some(1e4),
        readings: (0..names.len()).map(reading).collect(),
    };
    SideBySide {
        caption: caption(&names[0]),
        designs: names.to_vec(),
        chosen: Some(3),
        panels: names[..3].iter().map(panel).collect(),
        bars: "90% range".to_owned(),
        limits: "target".to_owned(),
    }
}
