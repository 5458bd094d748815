//! Forecasts against closed forms and nested simulation.

use quorate::api::{self, Design, DesignOptions, NoProgress, Run, RunOptions};
use rand::SeedableRng;
use rand_distr::{Distribution, StandardNormal};
use statrs::distribution::{ContinuousCDF, Normal};

const SCORE: f64 = 1.644_853_626_951_472_2;
const YEAR_H: f64 = 8766.0;
const MTBF: &str = "mtbf = { between = ['1y', '5y'] }";
const TIME: &str = "{ between = ['1h', '10h'] }";

fn text(count: u32, node: &str, up: &str, rest: &str) -> String {
    format!(
        "schema = 1\nname = 't'\n[[node]]\nname = 'db'\ncount = {count}\n{node}\n\
         [service.s]\nup = '{up}'\n{rest}"
    )
}

fn run_design(design: &Design) -> Run {
    api::run(design, &RunOptions::default(), &NoProgress::default()).unwrap()
}

fn run(text: &str) -> Run {
    run_design(&Design::from_text("t.toml", text).unwrap())
}

fn forecast(run: &Run) -> [f64; 3] {
    let forecast = run.outcome.services[0].1.forecast.as_ref().unwrap();
    [forecast.low, forecast.median, forecast.high]
}

fn engine(run: &Run) -> &'static str {
    let service = &run.outcome.services[0].1;
    service.forecast_basis.as_ref().unwrap().engine
}

/// Draws a value from the range with these ends.
type Draw<'a> = &'a mut dyn FnMut(f64, f64) -> f64;

/// The percentiles of a function of independent ranges, by plain Monte Carlo.
fn percentiles(draws: usize, mut value: impl FnMut(Draw) -> f64) -> [f64; 3] {
    let mut random = rand_xoshiro::Xoshiro256PlusPlus::seed_from_u64(3);
    let mut draw = |low, high| at_score(low, high, StandardNormal.sample(&mut random));
    percentiles_of((0..draws).map(|_| value(&mut draw)).collect())
}

/// The value of a range at a standard normal score.
fn at_score(low: f64, high: f64, score: f64) -> f64 {
    (low * high).sqrt() * (high / low).powf(score / (2.0 * SCORE))
}

fn percentiles_of(mut values: Vec<f64>) -> [f64; 3] {
    values.sort_by(f64::total_cmp);
    [0.05, 0.5, 0.95].map(|fraction| values[(fraction * values.len() as f64) as usize])
}

fn node_down(draw: Draw) -> f64 {
    1.0 / (1.0 + draw(YEAR_H, 5.0 * YEAR_H) / draw(1.0, 10.0))
}

#[track_caller]
fn assert_close(found: [f64; 3], expected: [f64; 3], tolerance: f64) {
    let is_close = |(found, expected): (&f64, f64)| (found / expected - 1.0).abs() <= tolerance;
    let all_close = found.iter().zip(expected).all(is_close);
    assert!(all_close, "{found:?} against {expected:?}");
}

#[test]
fn one_value_is_drawn_for_the_whole_group() {
    let run = run(&text(
        4,
        &format!("{MTBF}\nmttr = {TIME}"),
        "any(node.up)",
        "",
    ));
    let expected = percentiles(400_000, |draw| node_down(draw).powi(4));
    assert_close(forecast(&run), expected, 0.04);
    assert_eq!(engine(&run), "solve");
    let service = &run.outcome.services[0].1;
    let central = (1.0 + 5f64.sqrt() * YEAR_H / 10f64.sqrt()).powi(-4);
    assert!((service.unavailability.estimate / central - 1.0).abs() < 1e-3);
    let first = &service.forecast_basis.as_ref().unwrap().inputs[0];
    let share = 10f64.ln().powi(2) / (10f64.ln().powi(2) + 5f64.ln().powi(2));
    assert_eq!(first.input, "node.db.mttr");
    assert!((first.share - share).abs() < 0.01);
}

#[test]
fn a_forecast_with_two_causes_matches_the_reference_percentiles() {
    let node = format!("mtbf = {{ between = ['20d', '100d'] }}\nmttr = {TIME}");
    let feed = "[[component]]\nname = 'feed'\nkind = 'power'\nmttr = '1h'\n\
                mtbf = { between = ['2y', '40y'] }";
    let expected = percentiles(400_000, |draw| {
        let down = 1.0 / (1.0 + draw(480.0, 2400.0) / draw(1.0, 10.0));
        down * down * (3.0 - 2.0 * down) + 1.0 / draw(2.0 * YEAR_H, 40.0 * YEAR_H)
    });
    let solved = run(&text(3, &node, "majority(node.up)", feed));
    assert_close(forecast(&solved), expected, 0.04);
    // A chain leaves out maintenance, so this one is simulated.
    let rest = format!("{feed}\n[process.idle]\n[maintenance.m]\nevery = '99y'\ndo = 'restart'");
    let simulated = run(&text(3, &node, "majority(node.up)", &rest));
    assert_eq!(engine(&simulated), "simulate");
    assert_close(forecast(&simulated), expected, 0.15);
}

#[test]
fn rare_outages_are_forecast_from_incidents() {
    let node = format!("{MTBF}\nrepair = {{ dist = 'lognormal', sigma = 1.0, mean = {TIME} }}");
    let rest = "[process.app]\n[maintenance.m]\nevery = '99y'\ndo = 'restart'";
    let run = run(&text(3, &node, "majority(proc.app)", rest));
    assert_eq!(engine(&run), "simulate");
    let expected = percentiles(400_000, |draw| 3.0 * node_down(draw).powi(2));
    assert_close(forecast(&run), expected, 0.15);
}

#[test]
fn an_availability_keeps_its_range_whatever_the_repair_time() {
    let node = format!("availability = {{ between = ['99%', '99.99%'] }}\nmttr = {TIME}");
    let median = 1.0 / (1.0 + (99.0f64 * 9999.0).sqrt());
    let found = forecast(&run(&text(1, &node, "any(node.up)", "")));
    assert_close(found, [1e-4, median, 1e-2], 0.01);
}

#[test]
fn ranges_of_one_name_move_together() {
    let node = "mtbf = { between = ['1y', '4y'], name = 'x' }\n\
                mttr = { between = ['1h', '4h'], name = 'x' }";
    let found = forecast(&run(&text(1, node, "any(node.up)", "")));
    assert_close(found, [1.0 / (1.0 + YEAR_H); 3], 1e-3);
}

#[test]
fn an_override_adds_or_removes_a_range() {
    let design = Design::from_text(
        "t.toml",
        text(1, "mtbf = '2y'\nmttr = '4h'", "any(node.up)", ""),
    );
    let design = design.unwrap();
    assert!(run_design(&design).outcome.services[0].1.forecast.is_none());
    let expected = [5.0, 5f64.sqrt(), 1.0].map(|years| 4.0 / (4.0 + years * YEAR_H));
    for path in ["node.db.mtbf", "node.db.failure.mean"] {
        let ranged = design.with(path, "{ between = ['1y', '5y'] }").unwrap();
        assert_close(forecast(&run_design(&ranged)), expected, 0.01);
        let fixed = run_design(&ranged.with("node.db.mtbf", "3y").unwrap());
        assert!(fixed.outcome.services[0].1.forecast.is_none());
    }
}

#[test]
fn an_uncertain_demand_widens_the_forecast_of_failed_requests() {
    let demand = "demand = { rate = '100/s', timeout = '5s', \
                  busy = { between = ['200% of one node', '600% of one node'] } }";
    let run = run(&text(3, "mtbf = '1y'\nmttr = '4h'", "any(node.up)", demand));
    let failed = run.outcome.services[0].1.request_forecast.as_ref().unwrap();
    assert!(failed.low < 1e-3, "{failed:?}");
    assert!(
        (failed.median / (1.0 - 3.0 / 12f64.sqrt()) - 1.0).abs() < 0.05,
        "{failed:?}"
    );
    assert!((failed.high / 0.5 - 1.0).abs() < 0.1, "{failed:?}");
}

#[test]
fn integers_run_settings_and_unitless_times_cannot_be_ranges() {
    for (node, rest, message) in [
        (
            "votes = { between = [1, 3] }",
            "",
            "an integer cannot be a range",
        ),
        (
            "",
            "[run]\nhorizon = { between = ['1y', '2y'] }",
            "`run` cannot take a range",
        ),
        (
            "mtbf = { between = [1, 5] }\nmttr = '1h'",
            "",
            "`mtbf` needs a unit",
        ),
    ] {
        let error = Design::from_text("t.toml", text(1, node, "any(node.up)", rest)).unwrap_err();
        assert!(error.to_string().contains(message), "{error}");
    }
}

/// Simulates the design in full at each of 512 Sobol points of four inputs.
#[test]
#[ignore = "ten minutes of CPU time in a release build"]
fn a_cluster_agrees_with_nested_simulation() {
    let ranges = [
        ("node.server.mtbf", 500.0, 5000.0),
        ("node.server.mttr", 1.0, 10.0),
        ("process.mariadb.mtbf", 300.0, 3000.0),
        ("node.server.boot", 0.02, 0.2),
    ];
    let design = |values: Vec<String>| {
        let mut options = DesignOptions::default();
        let paths = ranges.iter().map(|(path, ..)| path.to_string());
        options.set = paths.zip(values).collect();
        let source = api::Source::from_path("@full-copy/3-node").unwrap();
        Design::load(source, &options).unwrap()
    };
    let ends = ranges.map(|(_, low, high)| format!("{{ between = ['{low}h', '{high}h'] }}"));
    let forecasts = run_design(&design(ends.to_vec())).outcome;
    let found = forecasts.service("database_write").unwrap();
    let found = found.forecast.as_ref().unwrap();
    let mut options = RunOptions::default();
    options.simulation.replications = Some(60);
    // The 95th percentile of as many random draws can be off by a half.
    let nested = (0..512).map(|index| {
        let point = sobol_burley::sample_4d(index, 0, 3);
        let values = ranges.iter().zip(point).map(|(&(_, low, high), share)| {
            let score = Normal::standard().inverse_cdf(f64::from(share));
            format!("{}h", at_score(low, high, score))
        });
        let run = api::run(&design(values.collect()), &options, &NoProgress::default()).unwrap();
        let service = run.outcome.service("database_write").unwrap();
        service.unavailability.estimate
    });
    let expected = percentiles_of(nested.collect());
    // The nested percentiles have their own error: 512 points, each with sampling noise.
    assert_close([found.low, found.median, found.high], expected, 0.3);
}
