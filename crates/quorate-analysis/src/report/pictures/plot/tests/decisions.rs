//! Decision maps, cost curves and heat maps of other measures.

use super::*;
use crate::report::cause_groups::{CauseBar, CauseGroup};

const SIZES: [&str; 6] = [
    "1 node",
    "2 nodes",
    "2 + witness",
    "3 nodes",
    "4 nodes",
    "5 nodes",
];
const YEAR: f64 = SECONDS_PER_YEAR;

fn total_cost(design: usize, mtbf: f64, price: f64) -> f64 {
    let hours =
        20.0 * (0.1 + YEAR / mtbf).powf(1.0 + 0.1 * design as f64) / 5_f64.powi(design as i32);
    3e3 * (design + 1) as f64 + price * hours
}

fn prices() -> Scale {
    Scale::new("price of downtime in EUR/h", Unit::Number, &[10.0, 1e6]).unwrap()
}

pub(super) fn map(titles: &[String], designs: &[String]) -> DecisionMap {
    let mtbfs = [30.0 / 365.25, 0.25, 0.5, 1.0, 3.0, 10.0].map(|years| years * YEAR);
    let (x, y) = (Scale::new("MTBF", Unit::Seconds, &mtbfs).unwrap(), prices());
    let panel = |(number, title): (usize, &String)| {
        let winner = |mtbf: f64, price: f64| {
            let price = price.powf(designs.len() as f64 / 6.0) / (1 + number * number) as f64;
            let rank = (price * (0.2 + YEAR / mtbf) / 20.0)
                .log(7.0)
                .clamp(0.5, designs.len() as f64 - 0.5);
            match rank.fract() {
                _ if number % 3 == 0 && mtbf < 0.15 * YEAR => Winner::NoneWillDo,
                _ if number == 2 && mtbf > 3.0 * YEAR => Winner::Unknown,
                0.15..0.85 => Winner::Clear(rank as usize),
                _ => Winner::Close(rank as usize),
            }
        };
        let marker = [
            Some(if number == 4 { 20.0 * YEAR } else { 2.0 * YEAR }),
            (number != 1).then_some(5e3),
        ];
        MapPanel::trace(title.clone(), [&x, &y], marker, &winner)
    };
    DecisionMap {
        caption: caption("Recommended size"),
        panels: titles.iter().enumerate().map(panel).collect(),
        designs: designs.to_vec(),
        simulated: [mtbfs.into(), Vec::new()],
        x,
        y,
    }
}

pub(super) fn costs(designs: &[String], steps: u32, spread: f64) -> Panels {
    let dot = |design: usize, step: u32| {
        let x = 10_f64.powf(1.0 + 5.0 * f64::from(step) / f64::from(steps));
        let y = total_cost(design, YEAR, x);
        Dot {
            x,
            y,
            low: y / spread,
            high: y * spread,
            is_bound: false,
        }
    };
    let line = |design| (0..=steps).map(|step| dot(design, step)).collect();
    Panels {
        caption: caption("Total cost"),
        interval: "95% confidence interval".to_owned(),
        x: prices(),
        y: Scale::new("EUR a year", Unit::Number, &[3e3, 3e7]).unwrap(),
        series: designs.to_vec(),
        panels: vec![(String::new(), (0..designs.len()).map(line).collect())],
        joined: true,
        front: Vec::new(),
    }
}

pub(super) fn crossings(designs: &[String]) -> PanelOptions {
    let hours = |design| total_cost(design, YEAR, 1.0) - total_cost(design, YEAR, 0.0);
    let crossing = |design: usize| {
        let price = 3e3 / (hours(design - 1) - hours(design));
        (
            price,
            total_cost(design, YEAR, price),
            format!("{} from {price:.0}", designs[design]),
        )
    };
    PanelOptions {
        bands: None,
        crossings: (1..designs.len()).map(crossing).collect(),
        marked: Some(vec![10.0, 1e6]),
    }
}

fn cause_bars(designs: &[String]) -> CauseBars {
    let bar = |(index, design): (usize, &String)| CauseBar {
        design: design.clone(),
        total: "1.2 h".to_owned(),
        is_recommended: index == 0,
        seconds: vec![2400.0, 30_000.0 / (1 + index * index) as f64],
    };
    CauseBars {
        caption: caption("Downtime by cause"),
        groups: vec![
            (CauseGroup::Common, "Hits all nodes: power".to_owned()),
            (CauseGroup::OneServer, "Failure of a server".to_owned()),
        ],
        bars: designs.iter().enumerate().map(bar).collect(),
    }
}

fn claim_steps() -> ClaimSteps {
    let step = |kind, cause: &str, unavailability| ClaimStep {
        kind,
        name: format!("{kind:?}"),
        cause: cause.to_owned(),
        unavailability,
        downtime: duration::rough(unavailability * YEAR),
    };
    let cause = "several servers down at once · the GlusterFS volume is not writable";
    ClaimSteps {
        caption: caption("From the claim to the result"),
        steps: vec![
            step(StepKind::Claim, "", 1e-8),
            step(StepKind::Service, cause, 1e-5),
            step(StepKind::Result, cause, 0.04),
            step(StepKind::Recommended, "crash of a server", 4e-4),
        ],
    }
}

pub(super) fn charts() -> Vec<(&'static str, Option<Chart>)> {
    let sizes = SIZES.map(str::to_owned);
    let mut limited = costs(&sizes[..3], 10, 1.1);
    limited.x = limited.x.within([30.0, 1e5]);
    limited.y = limited.y.within([0.0, 4e4]);
    let mut times = heat(&counted(4), &counted(5), 19);
    for cell in &mut times.cells {
        *cell = point(cell.value, 40.0 * cell.value as f64);
    }
    times.scale = (0.0, 720.0);
    vec![
        ("cause-bars", Some(cause_bars(&sizes).chart())),
        ("claim-steps", Some(claim_steps().chart())),
        ("map", Some(map(&[String::new()], &sizes).chart())),
        (
            "map-sheet",
            Some(map(&DESIGNS.map(str::to_owned), &sizes).chart()),
        ),
        (
            "panels-crossings",
            Some(costs(&sizes, 100, 1.6).chart_with(&crossings(&sizes))),
        ),
        ("panels-bars", Some(costs(&sizes[..4], 5, 3.0).chart())),
        ("panels-limited", Some(limited.chart())),
        (
            "heat-seconds",
            times.chart_of("failover time", Unit::Seconds),
        ),
    ]
}

#[test]
fn a_map_is_small_and_its_key_lists_only_what_appears() {
    let mut map = map(&[String::new()], &SIZES.map(str::to_owned));
    let svg = map.chart().svg().unwrap();
    assert!(svg.len() < 50_000, "{} bytes", svg.len());
    map.panels[0] = MapPanel::trace(
        String::new(),
        [&map.x, &map.y],
        [None, Some(0.0)],
        &|_, _| Winner::Clear(3),
    );
    let plain = map.chart().svg().unwrap();
    for text in ["close call", "none will do", "this scenario", "2 nodes"] {
        assert!(svg.contains(text) && !plain.contains(text), "{text}");
    }
    assert!(plain.contains("outside the map") && !svg.contains("outside the map"));
}

#[test]
fn bands_lie_under_all_lines_unless_they_would_hide_each_other() {
    for (spread, bands, expected) in [
        (1.1, None, 4),
        (5.0, None, 0),
        (5.0, Some(true), 4),
        (1.1, Some(false), 0),
    ] {
        let options = PanelOptions {
            bands,
            ..PanelOptions::default()
        };
        let chart = costs(&counted(4), 20, spread).chart_with(&options);
        let under = chart
            .scene
            .marks
            .iter()
            .take_while(|mark| !matches!(mark, Mark::Path(_, 2.5, _)));
        assert_eq!(
            under
                .filter(|mark| matches!(mark, Mark::Translucent(..)))
                .count(),
            expected
        );
        assert_eq!(
            chart.svg().unwrap().contains("omitted"),
            bands.is_none() && expected == 0
        );
    }
}

#[test]
fn data_beyond_the_limits_are_not_drawn() {
    let mut panels = costs(&[String::new()], 5, 1.1);
    assert!(colours(&panels.chart()).contains(&Style::of(0).colour));
    panels.y = panels.y.within([1.0, 100.0]).logarithmic(false);
    assert!(!colours(&panels.chart()).contains(&Style::of(0).colour));
}
