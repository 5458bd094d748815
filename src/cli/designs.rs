//! The designs that `compare` and `load` take side by side: several files, or a list in `--set`.

use super::options::{self, ScenarioOptions};
use super::{Failure, Invocation, run, sweep};
use crate::api::{Design, Source, SweepValues};
use std::path::{Path, PathBuf};

/// The design of each scenario, or one for each value if an override is a list.
pub(super) fn load(
    paths: &[PathBuf],
    change: &ScenarioOptions,
    invocation: &Invocation,
) -> Result<Vec<Design>, Failure> {
    let is_list = |setting| !matches!(sweep::values(setting), Ok((_, SweepValues::Fixed(_))));
    if !change.set.iter().any(is_list) {
        return paths
            .iter()
            .map(|path| run::load(path, change, invocation))
            .collect();
    }
    let sources = paths.iter().map(Source::from_path);
    let sources = sources.collect::<Result<Vec<_>, _>>()?;
    // A comma may also be part of one value, such as a description.
    let whole = |source: &Source| {
        let design = Design::load(source.clone(), &change.design_options());
        design.ok().filter(Design::builds)
    };
    let designs = match sources.iter().map(whole).collect() {
        Some(designs) => designs,
        None => {
            let set = change.set.iter().map(sweep::values);
            let set = set.collect::<Result<Vec<_>, _>>()?;
            Design::variants(&sources, change.profile.as_deref(), &set)?
        }
    };
    for (index, design) in designs.iter().enumerate() {
        options::announce_after(path_of(index, paths, &designs), design, &designs[..index]);
    }
    Ok(designs)
}

/// The scenario file of a design. Each file gives the same number of designs.
pub(super) fn path_of<'a>(design: usize, paths: &'a [PathBuf], designs: &[Design]) -> &'a Path {
    &paths[design * paths.len() / designs.len()]
}
