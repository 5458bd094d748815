//! The two lines above a chart.

use crate::report::text::numbers::{grouped, years};

/// The two lines above a chart.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Caption {
    /// What the chart shows, for example `Availability by design`.
    pub title: String,
    /// Where the numbers come from: engine, simulation runs, seed.
    pub subtitle: String,
}

/// The simulation runs behind a chart.
#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct Runs {
    /// 0 if they are not counted.
    pub count: u64,
    /// The length of each.
    pub years: Option<f64>,
    /// Whether each point of a sweep has so many.
    pub is_per_point: bool,
}

impl Caption {
    /// A caption whose subtitle names the engine, the number of simulation runs (0: not a
    /// simulation), and the seed if the engine draws random numbers.
    pub fn new(title: &str, engine: &str, seed: Option<u64>, replications: u64) -> Self {
        let runs = Runs {
            count: replications,
            ..Runs::default()
        };
        Caption::of_runs(title, engine, seed, runs)
    }

    /// The same with more about the runs, if the engine's caption counts them.
    pub(crate) fn of_runs(title: &str, engine: &str, seed: Option<u64>, runs: Runs) -> Self {
        let count = grouped(runs.count);
        let plural = if runs.count == 1 { "" } else { "s" };
        let length = (runs.years).map_or(String::new(), |length| format!(" of {}", years(length)));
        let each = if runs.is_per_point { " per point" } else { "" };
        let simulated = format!("{count} simulation run{plural}{length}{each}");
        let mut subtitle = match (engine, runs.count) {
            ("solve", _) => "analytical solution".to_owned(),
            ("rare", _) => "rare-event sampling".to_owned(),
            ("simulate", 0) => "simulation".to_owned(),
            ("simulate", _) => simulated,
            ("replay", 1..) => format!("{count} replay{plural} of a fault script{each}"),
            (_, 0) => format!("engine {engine}"),
            _ => format!("engine {engine} · {simulated}"),
        };
        if let Some(seed) = seed.filter(|_| engine != "solve") {
            subtitle += &format!(" · seed {seed}");
        }
        Caption {
            title: title.to_owned(),
            subtitle,
        }
    }
}
