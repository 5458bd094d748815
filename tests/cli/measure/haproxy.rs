//! The model against the samples that `haproxy.py` took from HAProxy 2.6.

use super::model;
use super::timeline::{Timeline, stop_one};
use serde_json::Value;

const WARM_UP_S: f64 = 20.0;
const BIN_S: f64 = 5.0;

/// One run of the experiment.
struct Sample(Value);

fn samples(text: &str) -> Vec<Sample> {
    let sample = |line| Sample(serde_json::from_str(line).expect("JSON"));
    text.lines().map(sample).collect()
}

fn latency_samples() -> Vec<Sample> {
    samples(include_str!("haproxy-latency.jsonl"))
}

fn recovery_samples() -> Vec<Sample> {
    samples(include_str!("haproxy-recovery.jsonl"))
}

impl Sample {
    fn number(&self, key: &str) -> f64 {
        self.0[key].as_f64().expect(key)
    }

    fn text(&self, key: &str) -> &str {
        self.0[key].as_str().expect(key)
    }

    fn balance(&self) -> &str {
        match self.text("balance") {
            _ if self.number("maxconn") > 0.0 => "shared_queue",
            "roundrobin" => "round_robin",
            "leastconn" | "random(2)" => "least_connections",
            _ => "random",
        }
    }

    /// The settings of the script, none of its results.
    fn work(&self) -> String {
        let (workers, mean) = (self.number("workers"), self.number("time_s"));
        let rate = self.number("load") * 3.0 * workers / mean;
        let time = match self.text("distribution") {
            "exponential" => format!("'{mean}s'"),
            _ => {
                let variance = self.number("variability").powi(2).ln_1p();
                let p50 = mean * (-0.5 * variance).exp();
                let p99 = p50 * (2.326_348 * variance.sqrt()).exp();
                format!("{{ p50 = '{p50:.6}s', p99 = '{p99:.6}s' }}")
            }
        };
        let balance = self.balance();
        format!("rate = '{rate}/s'\nworkers = {workers}\ntime = {time}\nbalance = '{balance}'\n")
    }

    fn predicted_latency(&self) -> Value {
        let scenario = format!(
            "schema = 1
            name = 'latency'
            run = {{ horizon = '1d', replications = 2 }}
            node = [{{ name = 'web', count = 3 }}]
            [service.api]
            up = 'any(node.up)'
            [service.api.demand]
            {}",
            self.work()
        );
        model::run(&scenario)["services"]["api"]["load"]["latency_s"].take()
    }

    fn predicted_timeline(&self) -> Timeline {
        let (load, check) = if self.0["checks_queue"] == true {
            (
                "load.unresponsive = '2s'",
                "check = { ok = 'proc.app - load.unresponsive', hang = 'load.unresponsive' }
                requests = { ok = 'proc.app', hang = 'proc.app.frozen' }",
            )
        } else {
            ("", "check.ok = 'proc.app'")
        };
        let budget = self.0["budget"].as_f64();
        let budget = budget.map_or(String::new(), |share| format!("retry.budget = {share}"));
        // The script varies a wait in both directions; the model only shortens it.
        let spread = self.number("jitter");
        let backoff = self.number("backoff_s") * (1.0 + spread);
        let jitter = 2.0 * spread / (1.0 + spread);
        let scenario = format!(
            "schema = 1
            name = 'recovery'
            node = [{{ name = 'lb' }}, {{ name = 'web', count = 3 }}]
            process = {{ haproxy.on = 'lb', app = {{ on = 'web', start = '1ms' }} }}
            {load}
            [protocol.balancer]
            kind = 'haproxy'
            on = 'lb'
            servers = 'web'
            redispatch = true
            {check}
            [service.api]
            up = 'any(balancer.serving)'
            [service.api.demand]
            on = 'balancer.pool & proc.app'
            timeout = '{timeout}s'
            retry.attempts = {attempts}
            retry.backoff = '{backoff:.6}s'
            retry.jitter = {jitter}
            {budget}
            cancels = {cancels}
            {work}",
            timeout = self.number("timeout_s"),
            attempts = self.number("attempts"),
            // As docs/reference/scenario/load.md says, dropping queued requests alone does not count.
            cancels = self.text("drops") == "all",
            work = self.work(),
        );
        let script = stop_one(WARM_UP_S, self.number("stop_s"), self.number("seconds"));
        // Whether the checks notice a short stop depends on their phase, which each seed draws.
        // A server that is marked down stays out for seconds longer, so compare like with like.
        let replay =
            |seed: u32| model::replay(&scenario, &[("run.seed", &seed.to_string())], &script);
        let is_alike = |replay: &Value| {
            let pool = replay["signals"]["balancer.pool"]
                .as_array()
                .expect("a pool");
            (pool.len() > 1) == (self.number("marked_down") > 0.0)
        };
        let replay = (1..20).map(replay).find(is_alike);
        Timeline::predicted(&replay.expect("a seed with the same checks"), "api")
    }

    fn measured_timeline(&self) -> Timeline {
        let counts = |key: &str| {
            let bins = self.0["bins"][key].as_array().expect(key).iter();
            bins.map(|count| count.as_u64().expect("a count") as u32)
        };
        Timeline::counted(BIN_S, counts("succeeded").zip(counts("failed")))
    }
}

#[test]
fn the_haproxy_samples_are_complete_and_undisturbed() {
    let (latency, recovery) = (latency_samples(), recovery_samples());
    assert_eq!((latency.len(), recovery.len()), (21, 66));
    for sample in latency.iter().chain(&recovery) {
        let (name, time) = (sample.text("name"), sample.number("time_s"));
        assert!(sample.number("late_p99_s") < 0.05 * time, "{name}");
        assert!(sample.number("overrun_s").abs() < 0.005 * time, "{name}");
    }
    assert!(latency.iter().all(|sample| sample.number("failed") == 0.0));
}

#[test]
fn haproxy_latency_is_within_a_fifth_of_the_prediction() {
    let mut wrong = Vec::new();
    for sample in latency_samples() {
        let (name, predicted) = (sample.text("name"), sample.predicted_latency());
        // The model has no balancing by two random draws, which has a higher median than leastconn.
        let median = if sample.text("balance") == "random(2)" {
            0.3
        } else {
            0.2
        };
        for (key, tolerance) in [("p50", median), ("p95", 0.2), ("p99", 0.2)] {
            let predicted = predicted[key].as_f64().expect("a percentile");
            let measured = sample.number(&format!("{key}_s"));
            let error = measured / predicted - 1.0;
            println!("{name:36} {key}: measured {measured:.3}, model {predicted:.3}, {error:+.3}");
            if error.abs() > tolerance {
                wrong.push(format!("{name} {key}"));
            }
        }
    }
    assert!(wrong.is_empty(), "{wrong:#?}");
}

#[test]
fn the_model_predicts_which_haproxy_runs_recover() {
    let mut wrong = Vec::new();
    for sample in recovery_samples() {
        let name = sample.text("name").to_owned();
        let both = [sample.measured_timeline(), sample.predicted_timeline()];
        let [measured, predicted] = both.each_ref().map(Timeline::recovered_at);
        let lost = both.each_ref().map(Timeline::lost_s);
        println!("{name:24} recovers at {measured:?}, model {predicted:?}; lost {lost:.1?} s");
        let is_far = (lost[0] - lost[1]).abs() > 5.0 + 0.2 * lost[1];
        if measured.is_some() != predicted.is_some() || is_far {
            wrong.push(name);
        }
    }
    assert!(wrong.is_empty(), "{wrong:#?}");
}
