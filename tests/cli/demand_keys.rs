//! The keys that describe demand, against arithmetic and with bad input.

use quorate::api::{self, Design, DesignOptions, LoadOptions, NoProgress, Source};
use serde_json::Value;

const SHOP: &str = r#"
schema = 1
name = "shop"
node = [{ name = "web", count = 4 }, { name = "db", count = 3 }]
[service.api]
up = "any(node.up & web)"
demand = { on = "node.up & web", rate = "3000/s", per_server = "1500/s" }
"#;
const WAVE: &str = "load.day={ shape = 'hours', peak = 2, from = '9h', to = '17h' }";

/// Each override is `path=value`; a path that begins with a dot is in the demand.
fn design(text: &str, set: &[&str]) -> Result<Design, api::Error> {
    let mut options = DesignOptions::default();
    for (path, value) in set.iter().filter_map(|setting| setting.split_once('=')) {
        let demand = if path.starts_with('.') {
            "service.api.demand"
        } else {
            ""
        };
        options
            .set
            .push((format!("{demand}{path}"), value.to_owned()));
    }
    Design::load(Source::from_text("shop.toml", text), &options)
}

/// The mean rate, and the highest utilisation with no node and with one node lost.
#[track_caller]
fn assert_load(text: &str, set: &[&str], expected: [f64; 3]) {
    let design = design(text, set).expect("a design");
    let load = api::load(&design, &LoadOptions::default(), &NoProgress::default());
    let load: Value = serde_json::to_value(load.expect("an analysis")).expect("JSON");
    let busiest = |lost: usize| &load["rows"][lost]["cpu"]["peak_worst"];
    let found = [&load["requests_per_s"], busiest(0), busiest(1)].map(|rate| rate.as_f64());
    for (one, expected) in found.iter().zip(expected) {
        assert!(
            (one.expect("a number") / expected - 1.0).abs() < 1e-6,
            "{set:?}: {found:?}"
        );
    }
}

#[test]
fn utilisation_with_rates_shapes_and_growth_matches_the_closed_form() {
    let peak = SHOP.replace("rate =", "peak =");
    let even = |rate: f64, peak: f64| [rate, peak / 6000.0, peak / 4500.0];
    assert_load(SHOP, &[], even(3000.0, 3000.0));
    assert_load(SHOP, &[WAVE], even(3000.0, 6000.0));
    assert_load(&peak, &[WAVE], even(1500.0, 3000.0));
    assert_load(
        &peak,
        &[WAVE, "load.week.weekend=0.5"],
        even(1500.0 * 6.0 / 7.0, 3000.0),
    );
    assert_load(
        SHOP,
        &["load.week=[1, 1, 1, 1, 1, 1, 8]"],
        even(3000.0, 12_000.0),
    );
    let hours = format!("load.week=[{}169]", "1, ".repeat(167));
    assert_load(&peak, &[&hours], even(3000.0 * 2.0 / 169.0, 3000.0));
    for (growth, factor) in [
        ("40%/y", 1.96),
        ("-10%/y", 0.81),
        ("1%/month", 1.01f64.powi(24)),
        ("{ between = ['-20%/y', '80%/y'] }", 1.44),
    ] {
        let set = [&*format!("load.growth={growth}"), "load.after=2y"];
        assert_load(&peak, &set, even(3000.0 * factor, 3000.0 * factor));
    }
}

#[test]
fn utilisation_with_tiers_writes_and_sizes_matches_the_closed_form() {
    let db = ".tiers.db={ on = 'node.up & db', per_server = '2000/s', calls = 1.5 }";
    assert_load(SHOP, &[db], [3000.0, 0.75, 1.125]);
    let written = |nodes: f64| 2.25 * (0.2 + 0.8 / nodes);
    assert_load(
        SHOP,
        &[db, ".tiers.db.writes=20%"],
        [3000.0, written(3.0), written(2.0)],
    );
    let mixed = [".on=node.up", "node.db.size=2"];
    assert_load(SHOP, &mixed, [3000.0, 2.0 / 10.0, 2.0 / 8.0]);
    assert_load(
        SHOP,
        &[mixed[0], mixed[1], ".weights=equal"],
        [3000.0, 2.0 / 7.0, 2.0 / 6.0],
    );
}

#[test]
fn bad_values_are_refused_and_other_names_get_a_hint() {
    let renamed = |key: &str| SHOP.replace("rate =", &format!("{key} ="));
    for (text, set, expected) in [
        (SHOP, "load.growth=40%", "\"40%/y\""),
        (SHOP, "load.growth=3%/m", "\"3%/month\""),
        (SHOP, "load.growth=-100%/y", "not a growth rate"),
        (
            SHOP,
            "load.growth={ between = [0.1, 0.4] }",
            "not a growth rate",
        ),
        (SHOP, "load.after=1y", "needs a growth rate"),
        (SHOP, "load.week=[1, 2]", "7 daily or 168 hourly"),
        (SHOP, "node.web.size=0", "out of range"),
        (SHOP, ".peak=1/s", "not both"),
        (SHOP, ".per_server=0/s", "greater than zero"),
        (SHOP, ".series=nowhere.csv", "cannot read"),
        (SHOP, ".capacity=1/s", "`per_server`"),
        (SHOP, ".throughput=1/s", "`per_server`"),
        (SHOP, ".retries=3", "`retry`"),
        (SHOP, "node.web.capacity=2", "`size`"),
        (&renamed("rps"), "", "`rate`"),
        (&renamed("qps"), "", "`rate`"),
        (&renamed("throughput"), "", "`rate`"),
    ] {
        let Err(api::Error::Scenario(error)) = design(text, &[set]) else {
            panic!("{set} is accepted");
        };
        let told = format!("{error} {:?} {:?}", error.place().label, error.place().help);
        assert!(told.replace('\\', "").contains(expected), "{set}: {told}");
    }
}

#[test]
fn keys_without_effect_are_pointed_out() {
    let checked = "signals.slow=load.unresponsive";
    let cases: [(&[&str], &str); 13] = [
        (
            &["service.api={ up = 'any(node.up)' }", "node.web.size=2"],
            "size-unused",
        ),
        (&["node.web.size=2"], ""),
        (
            &["load.peaks=[{ factor = 2, at = '200y', for = '1h' }]"],
            "peak-too-late",
        ),
        (
            &[".retry={ attempts = 3, jitter = '50%' }"],
            "backoff-missing",
        ),
        (
            &[".retry={ attempts = 3, jitter = '50%', backoff = '1s' }"],
            "",
        ),
        (&[".retry={ attempts = 1, backoff = '1s' }"], "retry-unused"),
        (&["load.unresponsive=2s"], "unresponsive-unread"),
        (
            &["load.unresponsive=2s", checked, ".timeout=1s"],
            "unresponsive-unreachable",
        ),
        (
            &[
                "load.unresponsive=2s",
                checked,
                ".timeout=1s",
                ".cancels=false",
            ],
            "",
        ),
        (
            &[".autoscale={ max = 3, delay = '1min' }"],
            "autoscale-below-count",
        ),
        (&[".autoscale={ max = 5, delay = '1min' }"], ""),
        (&[".tiers.db.on=db"], "tier-without-work"),
        (
            &["service.api.demand={ on = 'web', peak = '1/s', time = '1s' }"],
            "peak-all-day",
        ),
    ];
    for (set, expected) in cases {
        let design = design(SHOP, set).expect("a design");
        let codes = design
            .diagnostics()
            .iter()
            .map(|diagnostic| diagnostic.code.trim_start_matches("design-"));
        assert_eq!(String::from_iter(codes), expected, "{set:?}");
    }
}
