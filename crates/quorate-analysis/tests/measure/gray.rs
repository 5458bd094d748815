//! Shared parts of the comparisons with real clusters under gray failures. See gray/README.md.

use crate::support::Timeline;
use std::collections::BTreeMap;

/// When a script injects its fault, in seconds.
pub const START_S: f64 = 60.0;

/// One row of a file of samples.
pub struct Trial(BTreeMap<String, String>);

impl Trial {
    /// None for an event that did not happen while the fault lasted.
    pub fn get(&self, column: &str) -> Option<f64> {
        self.0[column].parse().ok()
    }
}

pub fn trials(samples: &str, setup: &str, experiment: &str) -> Vec<Trial> {
    let rows = csv::Reader::from_reader(samples.as_bytes()).into_deserialize();
    let all = rows.map(|row| Trial(row.expect("a row")));
    let found = Vec::from_iter(
        all.filter(|trial| trial.0["setup"] == setup && trial.0["experiment"] == experiment),
    );
    assert!(found.len() >= 8, "{experiment}: {} trials", found.len());
    found
}

/// The fault of an experiment, until the script ends after `window_s`.
pub fn script(experiment: &str, leader: &str, follower: &str, window_s: f64) -> String {
    let link = |a, b| format!("do = 'cut'\nlink = ['{a}', '{b}']\none_way = true");
    let on_leader = |fault: &str| format!("nodes = ['{leader}']\n{fault}");
    let fault = match experiment {
        "leader_mute" => on_leader("do = 'cut'\ndirection = 'outgoing'"),
        "leader_deaf" => on_leader("do = 'cut'\ndirection = 'incoming'"),
        "leader_to_follower" => link(leader, follower),
        "follower_to_leader" => link(follower, leader),
        "disk_stalled" => on_leader("do = 'disk'\nstate = 'stalled'"),
        _ => {
            let percent = experiment
                .strip_prefix("loss_")
                .expect("a known experiment");
            on_leader(&format!("do = 'degrade'\nloss = '{percent}%'"))
        }
    };
    format!(
        "until = '{}s'\n[[fault]]\nat = '{START_S}s'\n{fault}",
        START_S + window_s
    )
}

/// The time from the fault until a signal first has a member other than `leader`.
pub fn moved_s(timeline: &Timeline<'_>, signal: &str, leader: &str) -> Option<f64> {
    let has_other = |members: &[String]| members.iter().any(|member| member != leader);
    Some(timeline.first_where(signal, START_S, has_other)? - START_S)
}

/// Events in a time of exposure.
#[derive(Clone, Copy, Debug, Default)]
pub struct Rate {
    pub events: f64,
    pub seconds: f64,
}

impl Rate {
    /// From the time of each trial's first event, if any, and the length of that trial.
    pub fn of_first(trials: impl Iterator<Item = (Option<f64>, f64)>) -> Rate {
        trials.fold(Rate::default(), |sum, (at, window)| Rate {
            events: sum.events + f64::from(at.is_some()),
            seconds: sum.seconds + at.unwrap_or(window),
        })
    }

    pub fn per_hour(self) -> f64 {
        3600.0 * self.events / self.seconds
    }

    /// Whether the model is within a factor of two of this measurement. Fewer than five events give
    /// no rate: the model then has to expect a count that differs by less than three.
    pub fn agrees_with(self, model: Rate) -> bool {
        let expected = model.events / model.seconds * self.seconds;
        (0.5..=2.0).contains(&(expected / self.events))
            || self.events < 5.0 && (expected - self.events).abs() < 3.0
    }
}
