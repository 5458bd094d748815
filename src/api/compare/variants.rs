//! The designs that a scenario gives at several values of a setting.

use crate::api::{Design, DesignOptions, Diagnostic, Error, Source, SweepValues};
use crate::study::grid::Grid;
use crate::study::points::Points;

/// A comparison has a difference for every pair of designs, so more than this is work for a sweep.
const MAX_DESIGNS: usize = 32;

impl Design {
    /// Each scenario at every combination of the listed values, for [`compare`](super::compare()).
    /// `set` is as in [`SweepOptions`](crate::api::SweepOptions). There are at most 32 designs.
    pub fn variants(
        sources: &[Source],
        profile: Option<&str>,
        set: &[(String, SweepValues)],
    ) -> Result<Vec<Design>, Error> {
        let grid = Grid::of_any(set).map_err(Error::invalid)?;
        let count = sources.len() * grid.count();
        if count > MAX_DESIGNS {
            let error = Diagnostic::error("compare-too-many-values").value("count", count);
            return Err(Error::invalid(error.value("max", MAX_DESIGNS)));
        }
        let mut designs = Vec::new();
        for source in sources {
            for point in 0..grid.count() {
                let options = DesignOptions {
                    profile: profile.map(str::to_owned),
                    set: grid.overrides(point),
                };
                let varied = grid.paths().into_iter().zip(grid.point(point));
                designs.push(Design::load(source.clone(), &options)?.varying(varied.collect()));
            }
        }
        Ok(designs)
    }
}
