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

impl Caption {
    /// A caption whose subtitle names the engine, the number of simulation runs (0: not a
    /// simulation), and the seed if the engine draws random numbers.
    pub fn new(title: &str, engine: &str, seed: Option<u64>, replications: u64) -> Self {
        let runs = grouped(replications);
        let plural = if replications == 1 { "" } else { "s" };
        let mut subtitle = match (engine, replications) {
            ("solve", _) => "analytical solution".to_owned(),
            ("rare", _) => "rare-event sampling".to_owned(),
            ("simulate", 0) => "simulation".to_owned(),
            ("simulate", _) => format!("{runs} simulation run{plural}"),
            ("replay", 1..) => format!("{runs} replay{plural} of a fault script"),
            (_, 0) => format!("engine {engine}"),
            _ => format!("engine {engine} · {runs} simulation run{plural}"),
        };
        if let Some(seed) = seed.filter(|_| engine != "solve") {
            subtitle += &format!(" · seed {seed}");
        }
        Caption {
            title: title.to_owned(),
            subtitle,
        }
    }

    /// States the length of a simulation run, if the caption counts runs.
    pub(crate) fn of_years(mut self, horizon_years: f64) -> Self {
        let runs = format!(" of {} · seed", years(horizon_years));
        if self.subtitle.contains("simulation run") {
            self.subtitle = self.subtitle.replacen(" · seed", &runs, 1);
        }
        self
    }
}
