//! Computes the missing points of a batch in parallel chunks, and delivers them in order.
//!
//! A *point* is one design of a sweep. *Twins* are points that differ only in prices and targets:
//! one of them is simulated, and the others copy its rows.

use super::batch::{Batch, Point, Show};
use super::store::Store;
use super::twins::Twins;
use super::{Host, record, remarks};
use quorate_analysis::report::files::sweep::Row;
use quorate_core::diagnostic::Diagnostic;
use quorate_runner::execution::{Failure, SplitProgress, parallel};
use quorate_runner::plan::request::EngineName;
use quorate_runner::record::RunOutcome;
use std::collections::{HashMap, HashSet};
use std::time::{Duration, Instant};

/// A chunk that finishes within this time doubles the size of the next; a slower one halves it.
/// Large chunks keep the threads busy, and small ones deliver and save points promptly.
const CHUNK_TIME: Duration = Duration::from_millis(500);
/// A heuristic limit on a chunk, whose results are all held in memory until it ends.
const MAX_POINTS_PER_THREAD: usize = 8;
/// The chunk size limit of the exact solver, whose Markov chains can take gigabytes each.
const MAX_PARALLEL_CHAINS: usize = 2;

fn next_chunk_size(size: usize, elapsed: Duration) -> usize {
    if elapsed < CHUNK_TIME {
        size * 2
    } else {
        size / 2
    }
}

impl Batch<'_> {
    /// Computes the chosen points that the store lacks, and shows all finished ones in order. After
    /// an error or an interruption, the finished points are still shown.
    pub fn compute(
        &self,
        chosen: &[usize],
        store: &mut Store<'_>,
        host: &dyn Host,
        mut show: Option<&mut Show<'_>>,
    ) -> Result<(), Failure> {
        remarks::show(chosen.iter().map(|i| &*store.plans[*i].remarks), host);
        let twins = Twins::of_plans(self.points, store.plans);
        // For each simulation, a finished point that its twins can copy. Rows that an earlier
        // revision of the models computed are out of date, and must not spread to new points.
        let mut finished: HashMap<usize, usize> = store
            .finished()
            .filter(|index| !store.is_of_earlier_model(*index))
            .map(|index| (twins.simulation[index], index))
            .collect();
        // The full outcome of a simulation is kept only while a later twin is still to be shown.
        let mut runs: HashMap<usize, Box<RunOutcome>> = HashMap::new();
        let mut missing: Vec<usize> = chosen.iter().copied().filter(|i| !store.has(*i)).collect();
        // The last missing point of each simulation, after which its run is dropped.
        let last_twin: HashMap<usize, usize> = missing
            .iter()
            .map(|index| (twins.simulation[*index], *index))
            .collect();
        let kept = chosen.len() - missing.len();
        // Only one point of each simulation is computed. Its twins copy the rows.
        let mut started: HashSet<usize> = finished.keys().copied().collect();
        missing.retain(|index| started.insert(twins.simulation[*index]));
        let mut to_simulate = missing.iter().peekable();
        if kept > 0 {
            let note = Diagnostic::note("sweep-points-kept").value("kept", kept);
            host.tell(&note.value("points", chosen.len()));
        }
        let threads = parallel::current_num_threads();
        let (min_size, max_size) = match self.request.engine {
            EngineName::Solve => (1, MAX_PARALLEL_CHAINS.min(threads)),
            _ => (threads, MAX_POINTS_PER_THREAD * threads),
        };
        let (runs_done, runs_in_all) = (0, missing.len());
        let shares = SplitProgress::new(host, runs_done, runs_in_all);
        let (mut size, mut pending) = (min_size, &missing[..]);
        let mut chunk = Vec::new().into_iter();
        let mut result = Ok(());
        let mut figure_hashes = Vec::new();
        for &index in chosen {
            if store.has(index) {
                if let Some(show) = &mut show {
                    let rows = store.rows(index)?;
                    show(index, &Point { rows, run: None })?;
                }
                continue;
            }
            let simulation = twins.simulation[index];
            let is_simulated = to_simulate.next_if_eq(&&index).is_some();
            // After an error no further chunk starts, but the current one is still delivered.
            if is_simulated && chunk.len() == 0 && result.is_ok() {
                store.save_if_due()?;
                let stage = format!("point {} of {}", index + 1, self.points.count());
                let began = Instant::now();
                let (now, later) = pending.split_at(size.min(pending.len()));
                chunk = parallel::map(now, |index| {
                    let share = shares.begin(&stage);
                    self.point(*index, &share).inspect(|_| share.end())
                })
                .into_iter();
                size = next_chunk_size(size, began.elapsed()).clamp(min_size, max_size);
                pending = later;
            }
            let point = if is_simulated {
                chunk.next()
            } else {
                finished.get(&simulation).map(|twin| {
                    self.copy(index, *twin, runs.get(&simulation).map(Box::as_ref), store)
                })
            };
            match point {
                Some(Ok(point)) => {
                    store.add(index, &point.rows)?;
                    figure_hashes.extend(remarks::figures_hash(&point.rows, &self.columns));
                    show.as_mut().map_or(Ok(()), |show| show(index, &point))?;
                    finished.insert(simulation, index);
                    let is_needed_later = show.is_some() && last_twin[&simulation] != index;
                    match point.run.filter(|_| is_needed_later) {
                        Some(run) => runs.insert(simulation, run),
                        None => runs.remove(&simulation),
                    };
                }
                Some(Err(failure)) => result = result.and(Err(failure)),
                None => {}
            }
        }
        // Warn of a swept setting (path) whose values all give the same figures. That test needs a
        // hash for every point, in order, so it is skipped for a shard or a resumed run.
        if figure_hashes.len() == self.points.count() && chosen.is_sorted() {
            remarks::warn_of_flat_paths(self.points, &figure_hashes, host);
        }
        result
    }

    /// A point from the stored rows of its `twin`, and from that one's run if it was made just now.
    fn copy(
        &self,
        index: usize,
        twin: usize,
        run: Option<&RunOutcome>,
        store: &Store<'_>,
    ) -> Result<Point, Failure> {
        let (plan, values) = (&store.plans[index], self.points.point(index));
        let relabelled =
            |row: &Row| row.relabelled(&self.columns, &plan.making.fingerprint, &values);
        let mut rows = Vec::from_iter(store.rows(twin)?.iter().map(relabelled));
        record::add_verdict(&mut rows, &self.columns, &plan.terms);
        let copied = |run: &RunOutcome| {
            let fingerprint = plan.making.fingerprint.clone();
            Box::new(run.clone().for_twin(fingerprint, plan.terms.rpo_s))
        };
        let run = run.map(copied);
        Ok(Point { rows, run })
    }
}
