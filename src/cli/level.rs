//! `--effort`: scales the number of replications where no other option fixes it.

use super::say;
use clap::Args;
pub use quorate_runner::plan::request::Preset;
use quorate_runner::plan::request::STEP;
use std::time::Duration;

#[cfg(not(test))]
pub use super::compat::level::*;

/// The option, for commands that count replications.
#[derive(Clone, Copy, Debug, Default, Args)]
pub struct LevelOptions {
    /// Trades run time for narrower confidence intervals
    #[arg(long = "effort", value_enum, default_value = "normal")]
    pub(super) level: Preset,
}

impl LevelOptions {
    /// The value of `--effort`.
    pub(crate) fn preset(self) -> Preset {
        self.level
    }

    /// Prints what the next effort level would cost and gain, given the time that this one `took`.
    pub fn tell(self, took: Duration) {
        let next = match self.level {
            Preset::Quick => "normal",
            Preset::Normal => "thorough",
            Preset::Thorough => return,
        };
        say::note(&format!(
            "(--effort {next}: about {}, for a third of the error)",
            about(took * STEP as u32)
        ));
    }
}

/// A rounded duration.
fn about(time: Duration) -> String {
    match time.as_secs() {
        0 => "a second".to_owned(),
        seconds @ 1..=99 => format!("{seconds} s"),
        seconds => format!("{} min", seconds.div_ceil(60)),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_level_scales_the_number_of_runs_down_to_a_minimum() {
        let all = |usual| {
            [Preset::Quick, Preset::Normal, Preset::Thorough].map(|preset| preset.of(usual))
        };
        assert_eq!(all(1000), [100, 1000, 10_000]);
        assert_eq!(all(100), [32, 100, 1000]);
        assert_eq!(all(10), [10, 10, 100]);
        assert_eq!(about(Duration::from_millis(20)), "a second");
        assert_eq!(about(Duration::from_secs(130)), "3 min");
    }
}
