//! [`sweep`]: one scenario at every combination of some values.

use super::options::conflict;
use super::points::{self, Collector, PointSink, Sweep};
use super::{DesignOptions, Error, Progress, SimulationOptions, Source, SweepValues, settings};
use crate::study::batch::{self, Batch};
use crate::study::grid::Grid;
use crate::study::points::Points;
use crate::study::publish;
use crate::study::store::Store;
use crate::study::twins::Twins;
use quorate_analysis::report::files::sweep::Columns;
use serde::{Deserialize, Serialize};
use std::path::PathBuf;

/// Options of [`sweep`].
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[serde(default, deny_unknown_fields)]
#[non_exhaustive]
pub struct SweepOptions {
    /// A failure profile that replaces the scenario's own.
    pub profile: Option<String>,
    /// Overrides, applied in this order. Every combination of the swept values is a point, the last
    /// path changing fastest. There are at most 100,000 points.
    pub set: Vec<(String, SweepValues)>,
    /// How much is simulated at each point.
    pub simulation: SimulationOptions,
    /// Compute only these points, counted from 1, such as `"3,7"` or `"10..19"`.
    pub points: Option<String>,
    /// Compute only part K of N, counted from 1: every Nth point. Points that differ only in prices
    /// and targets count as one.
    pub shard: Option<(usize, usize)>,
    /// A folder for `sweep.csv` and figures. Points that it already has are not computed again.
    pub out: Option<PathBuf>,
    /// Also write `sweep.parquet` into the folder. Needs the `parquet` feature.
    pub parquet: bool,
    /// Also count lost writes in the run of each point, as [`run`](super::run()) does.
    pub data_loss: bool,
}

impl SweepOptions {
    /// Checks all limits and conflicts.
    pub fn validate(&self) -> Result<(), Error> {
        self.chosen_points().map(drop)
    }

    /// The grid, and the indices of the points to compute.
    fn chosen_points(&self) -> Result<(Grid, Vec<usize>), Error> {
        self.simulation.validate()?;
        points::check_shard(self.shard)?;
        points::check_parquet(self.parquet)?;
        let grid = Grid::new(&self.set, self.data_loss).map_err(Error::invalid)?;
        let chosen = match (&self.points, self.shard) {
            (Some(_), Some(_)) => return Err(conflict("points", "shard")),
            (Some(list), None) => grid.select(list).map_err(Error::invalid)?,
            (None, shard) => {
                let (part, parts) = shard.unwrap_or((1, 1));
                Twins::of(&grid).points_of(|simulation| simulation % parts == part - 1)
            }
        };
        Ok((grid, chosen))
    }
}

/// Runs a scenario at every combination of some values, on the same random numbers.
///
/// It takes a [`Source`] because the scenario need not be valid before the values are set. All
/// points are checked before the first is computed.
pub fn sweep(
    source: &Source,
    options: &SweepOptions,
    progress: &dyn Progress,
) -> Result<Sweep, Error> {
    points::collected(|sink| sweep_into(source, options, sink, progress))
}

/// [`sweep`], with the points handed to `sink` instead of being kept in the result.
pub fn sweep_into(
    source: &Source,
    options: &SweepOptions,
    sink: &mut dyn PointSink,
    progress: &dyn Progress,
) -> Result<Sweep, Error> {
    let (grid, chosen) = options.chosen_points()?;
    let source = source.clone().for_profile(options.profile.as_deref());
    let values = options.set.iter().flat_map(|(_, values)| values.all());
    let given = values.chain(&options.profile).map(String::as_str);
    let mut batch = Batch {
        points: &grid,
        sources: &[batch::Source {
            name: source.name().to_owned(),
            text: source.text().to_owned(),
            files: Box::new(source.files(given)),
        }],
        scripts: &[],
        profile: options.profile.as_deref(),
        request: options.simulation.request(),
        services: &[],
        columns: Columns::new(grid.paths()),
    };
    let host = Collector::new(progress);
    let plans = batch.check(&host)?;
    let mut store = Store::open(options.out.as_deref(), &batch.columns, &plans, &host)?;
    let interrupted = points::compute(&batch, &chosen, &mut store, options.parquet, sink, &host)?;
    if !interrupted {
        publish::sweep_assuming(&grid, &store, &host, sink.figure_size(), &|| {
            batch.assumed()
        })?;
    }
    let settings = settings::of_sources(&[source.name()], &DesignOptions::default(), options);
    Ok(host.into_sweep(&batch, &store, interrupted, settings))
}
