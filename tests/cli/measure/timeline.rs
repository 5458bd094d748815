//! Failed requests over time, whether measured, simulated or predicted.

use serde_json::Value;

/// A system has recovered once at most this share of its requests fails.
const TOLERATED: f64 = 0.1;
/// A recovery must last this long before the timeline ends, in seconds.
const CONFIRMED_S: f64 = 10.0;

/// The share of requests that fail in each of a row of equal intervals.
pub struct Timeline {
    step_s: f64,
    failed: Vec<f64>,
}

impl Timeline {
    /// From the requests that succeeded and that failed in each interval.
    pub fn counted(step_s: f64, counts: impl Iterator<Item = (u32, u32)>) -> Timeline {
        let share =
            |(good, bad): (u32, u32)| 1.0 - f64::from(good) / f64::from((good + bad).max(1));
        Timeline {
            step_s,
            failed: counts.map(share).collect(),
        }
    }

    /// From the result of `replay`.
    pub fn predicted(replay: &Value, service: &str) -> Timeline {
        let number = |value: &Value| value.as_f64().unwrap_or_else(|| panic!("{value}"));
        let points = replay["load"][service].as_array().expect("a series");
        let times: Vec<f64> = points.iter().map(|point| number(&point["t_s"])).collect();
        let share = |second: u32| {
            let point = &points[times.partition_point(|at| *at <= f64::from(second) + 0.5) - 1];
            1.0 - number(&point["goodput_per_s"]) / number(&point["requests_per_s"])
        };
        Timeline {
            step_s: 1.0,
            failed: (0..number(&replay["until_s"]) as u32).map(share).collect(),
        }
    }

    /// The time from which it works again: 0 if it always did, `None` if it does not recover.
    pub fn recovered_at(&self) -> Option<f64> {
        let last = self.failed.iter().rposition(|share| *share > TOLERATED);
        let at = last.map_or(0.0, |last| (last + 1) as f64 * self.step_s);
        (at + CONFIRMED_S <= self.failed.len() as f64 * self.step_s).then_some(at)
    }

    /// The failed requests, in seconds of demand.
    pub fn lost_s(&self) -> f64 {
        self.failed.iter().sum::<f64>() * self.step_s
    }
}

/// A fault script that stops the process `app` on `web1`.
pub fn stop_one(at_s: f64, for_s: f64, until_s: f64) -> String {
    let fault = |action: &str, at_s: f64| {
        format!("[[fault]]\nat = '{at_s}s'\ndo = '{action}'\nnodes = ['web1']\nprocess = 'app'\n")
    };
    let (stop, start) = (fault("stop", at_s), fault("start", at_s + for_s));
    format!("until = '{until_s}s'\n{stop}{start}")
}
