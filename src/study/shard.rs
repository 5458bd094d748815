//! Splits a study into shards (parts) of about equal run time, and checks that shards can be
//! merged.
//!
//! A *point* is one design of the study. *Twins* are points that differ only in prices and targets,
//! and so share one simulation. Each shard's folder has a *manifest* with copies of all inputs.

use super::batch::Batch;
use super::manifest::{self, Manifest};
use super::twins::Twins;
use super::{Host, fingerprints, store};
use quorate_core::diagnostic::Diagnostic;
use quorate_core::sort::Sort;
use quorate_runner::execution::{Failure, ProgressObserver, parallel};
use quorate_runner::experiments::inspect;
use std::cmp::Reverse;
use std::collections::BinaryHeap;
use std::path::PathBuf;
use std::sync::atomic::Ordering;

/// The points of shard K of N, where `shard` is `(K, N)` and K counts from 1; all points without
/// one. Whole simulations are assigned, so that twins stay together and none runs twice.
pub fn points(
    batch: &Batch<'_>,
    shard: Option<(usize, usize)>,
    progress: &dyn ProgressObserver,
) -> Result<Vec<usize>, Failure> {
    let count = batch.points.count();
    let Some((part, parts)) = shard else {
        return Ok((0..count).collect());
    };
    let twins = Twins::of(batch.points);
    let costs = parallel::try_count(twins.first.len(), &|simulation| {
        let index = twins.first[simulation];
        if progress.stop().load(Ordering::Relaxed) {
            return Err(Failure::Interrupted);
        }
        let scenario = batch.scenario(index)?;
        let config = batch.run_config(&scenario);
        let is_scripted = batch.script(index).is_some();
        Ok(inspect::run_cost(
            &scenario,
            batch.files(index),
            &config,
            is_scripted,
        )?)
    })?;
    // Scheduling keeps an entry for each shard. Shards beyond the number of points would be empty anyway, so a huge N
    // is cut to that.
    let assigned = part_of(&costs, part, parts.min(count));
    Ok(twins.points_of(|simulation| assigned.binary_search(&simulation).is_ok()))
}

/// The ascending indices of the jobs that `part` gets by longest-processing-time-first scheduling.
/// Ties go by index, so that all machines compute the same split.
fn part_of(costs: &[u64], part: usize, parts: usize) -> Vec<usize> {
    let mut order: Vec<usize> = (0..costs.len()).collect();
    order.order_by_key(|index| (Reverse(costs[*index]), *index));
    let mut loads: BinaryHeap<Reverse<(u64, usize)>> =
        (1..=parts).map(|part| Reverse((0, part))).collect();
    let mut assigned = Vec::new();
    for index in order {
        let Some(Reverse((load, owner))) = loads.pop() else {
            break;
        };
        if owner == part {
            assigned.push(index);
        }
        loads.push(Reverse((load.saturating_add(costs[index]), owner)));
    }
    assigned.order();
    assigned
}

/// Checks that the folders are shards of one study. Returns its manifest and the folders with rows.
pub fn gather(parts: &[PathBuf], host: &dyn Host) -> Result<(Manifest, Vec<PathBuf>), Failure> {
    let mut first: Option<(Manifest, &PathBuf)> = None;
    let mut previous: Option<Manifest> = None;
    let mut has_earlier_build = false;
    let mut with_rows = Vec::new();
    let manifests = Vec::from_iter(parts.iter().map(|folder| Manifest::read(folder)));
    let valid = || manifests.iter().flatten();
    // Scenarios and profiles that are built into the program (shipped) may have been corrected
    // between the runs of two shards, which does not make them different studies. So all manifests
    // get the same copies: those that equal this program's, or else those of the first.
    let shipped = valid().find(|manifest| manifest.has_present_shipped_files());
    let shipped = shipped.or_else(|| valid().next()).cloned();
    for (folder, manifest) in parts.iter().zip(manifests) {
        let name = folder.display();
        if folder.join(store::NAME).exists() {
            with_rows.push(folder.clone());
        } else {
            host.tell(&Diagnostic::note("study-part-is-empty").value("folder", name.to_string()));
            if !folder.join(manifest::NAME).exists() {
                continue;
            }
        }
        let mut other = manifest?;
        if let Some(shipped) = &shipped {
            other = other.with_shipped_files_of(shipped);
        }
        // Only early builds, some of whose results were corrected since, lack `by_meaning`. Say so once.
        if !other.by_meaning && !has_earlier_build {
            has_earlier_build = true;
            host.tell(&fingerprints::earlier_build_note(folder));
        }
        let (reference, first_folder) = first.get_or_insert_with(|| (other.clone(), folder));
        // Compare with the previous shard, which agrees with the first. Neighbours usually have
        // identical texts, which makes the comparison cheap.
        if let Some(what) = previous.as_ref().unwrap_or(reference).difference(&other) {
            return Err(format!(
                "{} and {name} are not parts of the same study: {what}",
                first_folder.display()
            )
            .into());
        }
        // An old manifest without a `request` does not say how much was simulated, so it would hide
        // a difference in that between its neighbours.
        previous = Some(other).filter(|other| other.request.is_some());
    }
    let (manifest, _) = first.ok_or("none of these folders holds results of a study".to_owned())?;
    manifest.is_of_this_version()?;
    Ok((manifest, with_rows))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn shards_cover_each_point_once_and_have_balanced_costs() {
        let costs: Vec<u64> = (0..100).map(|index| 1 + index * index).collect();
        let parts: Vec<Vec<usize>> = (1..=7).map(|part| part_of(&costs, part, 7)).collect();
        let mut all: Vec<usize> = parts.concat();
        all.sort_unstable();
        assert_eq!(all, (0..100).collect::<Vec<_>>());
        let loads = parts
            .iter()
            .map(|part| part.iter().map(|index| costs[*index]).sum::<u64>());
        let (min, max) = (loads.clone().min(), loads.max());
        assert!(
            max.expect("parts") < min.expect("parts") * 21 / 20,
            "{max:?} {min:?}"
        );
    }
}
