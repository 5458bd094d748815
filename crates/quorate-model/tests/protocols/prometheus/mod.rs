//! Prometheus against its documentation: who notices, and how soon.

use crate::support::Lab;
use quorate_engine::estimate::kolmogorov_smirnov_one_sample;

const DESIGN: &str = r#"
schema = 1
name = "lab"
node = [ { name = "monitor" }, { name = "server", count = 2 } ]
[process.prometheus]
on = "monitor"
[process.mariadb]
on = "server"
[protocol.prometheus]
kind = "prometheus"
on = "monitor"
targets = "server"
watches = "proc.mariadb.active"
[service.db]
up = "any(proc.mariadb)"
"#;

const KILL: &str = "\"kill\"\nprocess = \"mariadb\"\nnodes = [\"server1\"]";
const START: &str = "\"start\"\nprocess = \"mariadb\"\nnodes = [\"server1\"]";

fn script(until: &str, faults: &[(&str, &str)]) -> String {
    let faults: String = faults
        .iter()
        .map(|(at, what)| format!("[[fault]]\nat = {at}\ndo = {what}\n"))
        .collect();
    format!("until = \"{until}\"\n{faults}")
}

fn known_after(lab: &Lab, fault: &str) -> Vec<f64> {
    let script = script("2000s", &[(r#""400s""#, fault)]);
    lab.replay(&script, 300)
        .iter()
        .map(|t| {
            t.first("prometheus.alert", &["server1"], 400.0)
                .expect("somebody is told")
                - 400.0
        })
        .collect()
}

/// The sum of two phases of a minute, after a constant.
fn two_minutes(after: f64) -> impl Fn(f64) -> f64 {
    move |x| {
        let u = ((x - after) / 60.0).clamp(0.0, 2.0);
        if u < 1.0 {
            u * u / 2.0
        } else {
            1.0 - (2.0 - u) * (2.0 - u) / 2.0
        }
    }
}

fn follows(values: &[f64], cdf: impl Fn(f64) -> f64) {
    let test = kolmogorov_smirnov_one_sample(values, cdf).expect("values");
    assert!(test.p_value > 0.001, "D = {:.3}", test.statistic);
}

#[test]
fn alert_delay_is_scrape_plus_evaluation_plus_group_wait() {
    let lab = Lab::new(DESIGN);
    follows(&known_after(&lab, KILL), two_minutes(30.0));
    let off = "\"power_off\"\nnodes = [\"server1\"]";
    follows(&known_after(&lab, off), two_minutes(40.0));
    let patient = Lab::with(DESIGN, &[("protocol.prometheus.for", "\"90s\"")]);
    follows(&known_after(&patient, KILL), two_minutes(150.0));
}

#[test]
fn alerts_resolve_after_recovery_and_brief_outages_rarely_alert() {
    let lab = Lab::new(DESIGN);
    let events = [(r#""400s""#, KILL), (r#""600s""#, START)];
    let mut resolved = Vec::new();
    for timeline in lab.replay(&script("1000s", &events), 300) {
        assert_eq!(timeline.members("prometheus.alert", 599.0), ["server1"]);
        resolved.push(
            timeline
                .first("prometheus.alert", &[], 600.0)
                .expect("over")
                - 600.0,
        );
    }
    follows(&resolved, two_minutes(0.0));
    let events = [(r#""400s""#, KILL), (r#""402s""#, START)];
    let timelines = lab.replay(&script("1000s", &events), 50);
    let seen = timelines
        .iter()
        .filter(|timeline| timeline.changes("prometheus.alert").len() > 1);
    assert!(seen.count() <= 3);
}

#[test]
fn a_dead_or_isolated_prometheus_sends_no_alerts() {
    let lab = Lab::new(DESIGN);
    let dead = "\"kill\"\nprocess = \"prometheus\"\nnodes = [\"monitor\"]";
    let back = "\"start\"\nprocess = \"prometheus\"\nnodes = [\"monitor\"]";
    let events = [
        (r#""300s""#, dead),
        (r#""400s""#, KILL),
        (r#""5000s""#, back),
    ];
    for timeline in lab.replay(&script("6000s", &events), 20) {
        assert!(timeline.members("prometheus.working", 4999.0).is_empty());
        assert!(timeline.members("prometheus.alert", 4999.0).is_empty());
        assert_eq!(timeline.members("prometheus.alert", 5999.0), ["server1"]);
    }
    let cut = "\"cut\"\nnodes = [\"monitor\"]";
    let events = [(r#""300s""#, cut), (r#""5000s""#, "\"heal\"")];
    for timeline in lab.replay(&script("6000s", &events), 20) {
        assert!(timeline.members("prometheus.working", 4999.0).is_empty());
        assert!(timeline.members("prometheus.alert", 4999.0).is_empty());
        assert!(timeline.members("prometheus.alert", 5999.0).is_empty());
        assert_eq!(timeline.members("prometheus.working", 5999.0), ["monitor"]);
    }
}

#[test]
fn invalid_parameters_are_rejected_with_a_reason() {
    use quorate_core::{scenario::NoFiles, scenario::read};
    use quorate_model::{model::build, protocol::CATALOGUE};
    let wrong = [
        ("watches", "\"\"", "no alert can fire"),
        (
            "scrape_timeout",
            "\"2m\"",
            "longer than the scrape_interval",
        ),
        ("evaluation_interval", "\"0s\"", "longer than zero"),
        ("targets", "\"proc.mariadb\"", "must name nodes"),
    ];
    for (path, value, reason) in wrong {
        let overrides = [(format!("protocol.prometheus.{path}"), value.to_owned())];
        let around = read::ReadContext {
            files: &NoFiles,
            catalogue: CATALOGUE,
            profile: None,
            overrides: &overrides,
        };
        let message = read::scenario("lab.toml", DESIGN, &around)
            .and_then(|scenario| build::model::<1>(&scenario, &NoFiles).map(|_| ()))
            .err()
            .map(|error| error.to_string())
            .unwrap_or_else(|| panic!("{path} = {value} was accepted"));
        assert!(message.contains(reason), "{path} = {value}: {message}");
    }
}
