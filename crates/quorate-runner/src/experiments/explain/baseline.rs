//! Paired simulation of a design (the *baseline*) and its variants with common random numbers, and sequential
//! screening of the variants.
//!
//! The *shift* of a replication is its downtime in the variant minus that in the baseline. An effect shows first
//! where there is most downtime, so a variant is simulated in this order, until its result is clear:
//!
//! 1. Prefixes of the very worst replications. If nothing shifts, the variant has no effect.
//! 2. The worst replications in full, in up to two screens, with the same test after each.
//! 3. A sample of the others. If only the worst shift, the rest is taken as unchanged. If all shift alike, the
//!    sample's mean shift is applied to the rest.
//! 4. Otherwise the rest.
//!
//! Only a large run has prefixes and a sample. A small one simulates all the others after one screen.
//!
//! Reference: A. M. Law, *Simulation Modeling and Analysis*, 5th ed., 2015, chapter 11 (common random numbers).

use crate::execution::pool::Pool;
use crate::execution::{ProgressObserver, RunConfig, RunError, parallel};
use quorate_core::automaton::Nanos;
use quorate_core::scenario::error::Result as ScenarioResult;
use quorate_core::scenario::{Files, Scenario};
use quorate_core::sort::Sort;
use quorate_engine::engine::causes::Sources;
use quorate_engine::engine::simulate::Simulator;
use quorate_engine::engine::solve::stop::check_cancelled;
use quorate_engine::estimate::{Moments, mean};
use quorate_model::model::{Model, build};
use std::sync::Arc;

/// A variant is screened on the worst 1/`WORST` of the replications. A smaller screen is cheaper, but
/// misses more settings that act only in the others.
const WORST: usize = 5;
/// The minimum number of replications in that screen.
const MIN_WORST: usize = 5;
/// In a large run, 1/`VERY_WORST` of those form a first screen. It is a heuristic with the same trade: most
/// variants have no effect and end here, but one that acts only in milder replications is missed.
const VERY_WORST: usize = 4;
/// Runs with at least this many events screen each variant on prefixes of their very worst
/// replications first, and may extrapolate from a sample. Smaller runs are too cheap to trade accuracy
/// for time.
const MANY_EVENTS: u64 = 1_000_000;
/// In such a run, a mean shift below this fraction of the mean downtime counts as no effect.
const NEGLIGIBLE: f64 = 1e-3;
/// The sample is 1/`SAMPLE` of the replications, and at least `SAMPLE` of them.
const SAMPLE: usize = 10;
/// If all shifts have one sign and a coefficient of variation of at most this, their mean is
/// extrapolated and the interval widened. Ten such shifts give it a standard error of at most a sixth.
const STEADY: f64 = 0.5;

/// Downtime of each replication, in seconds.
#[derive(Clone)]
pub struct ReplicationDowntimes {
    pub each_s: Vec<f64>,
    /// Half-width added to the interval of the mean because some values were extrapolated.
    pub margin_s: f64,
}

/// One of the worst replications, truncated at the end of its longest outage.
struct Prefix {
    replication: u64,
    horizon: Nanos,
    down_s: f64,
}

/// The figures kept of one simulated replication.
struct ReplicationSummary {
    down_s: f64,
    events: u64,
    /// The time at which its longest outage had ended.
    after_longest_outage: Nanos,
}

/// The numbers of the replications with most downtime, the worst first.
struct Screens {
    first: Vec<u64>,
    /// Empty unless the run is large.
    second: Vec<u64>,
}

/// The downtimes of the baseline, and the order in which variants repeat its replications.
pub struct BaselineSample<'a> {
    config: &'a RunConfig,
    progress: &'a dyn ProgressObserver,
    pub down: ReplicationDowntimes,
    /// A mean shift of at most this many seconds per replication counts as no effect.
    pub negligible_s: f64,
    /// The first screen of a large run, shortest prefix first. Empty for a small run.
    prefixes: Vec<Prefix>,
    screens: Screens,
    /// The remaining replications by number, which is a random order with respect to downtime.
    others: Vec<u64>,
    /// How many of `others` form the sample.
    sample: usize,
}

impl<'a> BaselineSample<'a> {
    /// Simulates all replications of the baseline, and in a large run also the prefixes of the very worst.
    pub fn simulate<const W: usize>(
        part: &ServiceModel<W>,
        config: &'a RunConfig,
        progress: &'a dyn ProgressObserver,
    ) -> Result<Self, RunError> {
        let pool = Pool::new(|| config.simulator(&part.model, progress.stop()));
        let simulate = |replication, horizon| {
            pool.with(|simulator| part.simulate(simulator, replication, horizon, progress))
        };
        let whole = |number: usize| simulate(number as u64, config.horizon);
        let simulated = parallel::try_count(config.replications as usize, &whole)?;
        let is_large = simulated.iter().map(|run| run.events).sum::<u64>() >= MANY_EVENTS;
        let down_s: Vec<f64> = simulated.iter().map(|run| run.down_s).collect();
        let mut base = Self::of(down_s, is_large, config, progress);
        if base.screens.second.is_empty() {
            return Ok(base);
        }
        for (rank, &replication) in base.screens.first.iter().enumerate() {
            // Keep one at full length: a setting may matter only once the machines have aged.
            let horizon = match rank {
                0 => config.horizon,
                _ => simulated[replication as usize]
                    .after_longest_outage
                    .min(config.horizon),
            };
            base.prefixes.push(Prefix {
                replication,
                horizon,
                down_s: simulate(replication, horizon)?.down_s,
            });
        }
        base.prefixes.order_by_key(|prefix| prefix.horizon);
        Ok(base)
    }

    fn of(
        down_s: Vec<f64>,
        is_large: bool,
        config: &'a RunConfig,
        progress: &'a dyn ProgressObserver,
    ) -> Self {
        let mean_s = down_s.iter().sum::<f64>() / down_s.len() as f64;
        let (screens, others) = worst_first(&down_s, is_large);
        let sample = if is_large {
            (down_s.len() / SAMPLE).max(SAMPLE)
        } else {
            usize::MAX
        };
        BaselineSample {
            config,
            progress,
            negligible_s: if is_large { NEGLIGIBLE * mean_s } else { 0.0 },
            prefixes: Vec::new(),
            screens,
            sample: sample.min(others.len()),
            others,
            down: ReplicationDowntimes {
                each_s: down_s,
                margin_s: 0.0,
            },
        }
    }

    /// Downtimes of a variant. If it changes nothing in the worst replications, the baseline's
    /// values are returned without simulating the others.
    pub fn of_variant<const W: usize>(
        &self,
        part: &ServiceModel<W>,
    ) -> Result<ReplicationDowntimes, RunError> {
        let mut simulator = self.config.simulator(&part.model, self.progress.stop());
        let mut downtime = |replication, horizon| {
            Ok(part
                .simulate(&mut simulator, replication, horizon, self.progress)?
                .down_s)
        };
        if self.prefixes_unchanged(&mut downtime)? {
            return Ok(self.down.clone());
        }
        self.screen_and_sample(&mut |replication| downtime(replication, self.config.horizon))
    }

    /// Whether there are prefixes and the variant leaves their downtime unchanged.
    fn prefixes_unchanged(
        &self,
        downtime: &mut dyn FnMut(u64, Nanos) -> Result<f64, RunError>,
    ) -> Result<bool, RunError> {
        let years: f64 = self
            .prefixes
            .iter()
            .map(|prefix| prefix.horizon.years())
            .sum();
        // The tolerated shift is in proportion to the prefixes' length. The search ends as soon as it is used up.
        let mut left_s = self.negligible_s * years / self.config.horizon.years();
        for prefix in &self.prefixes {
            left_s -= (downtime(prefix.replication, prefix.horizon)? - prefix.down_s).abs();
            if left_s < 0.0 {
                return Ok(false);
            }
        }
        Ok(!self.prefixes.is_empty())
    }

    /// Steps 2 to 4 of the module header. `downtime` simulates one replication of the variant.
    fn screen_and_sample(
        &self,
        downtime: &mut dyn FnMut(u64) -> Result<f64, RunError>,
    ) -> Result<ReplicationDowntimes, RunError> {
        let (mut variant, mut shifts_s) = (self.down.clone(), Vec::new());
        let mut simulate = |replications: &[u64], shifts_s: &mut Vec<f64>| {
            for &replication in replications {
                let down_s = downtime(replication)?;
                shifts_s.push(
                    down_s - std::mem::replace(&mut variant.each_s[replication as usize], down_s),
                );
            }
            Ok::<(), RunError>(())
        };
        let all = self.down.each_s.len();
        for screen in [&self.screens.first, &self.screens.second] {
            simulate(screen, &mut shifts_s)?;
            let shifted_s: f64 = shifts_s.iter().map(|shift| shift.abs()).sum();
            if shifts_s.len() < all && shifted_s <= self.negligible_s * shifts_s.len() as f64 {
                return Ok(self.down.clone());
            }
        }
        let (sample, rest) = self.others.split_at(self.sample);
        simulate(sample, &mut shifts_s)?;
        let screened = shifts_s.len() - sample.len();
        // A change that only affects rare outages shifts only the worst replications, and so none of the rest. The
        // small sample could miss a shift by luck, so the milder half of the screened ones must be unchanged too.
        let milder_s = &shifts_s[screened / 2..];
        if milder_s.iter().all(|shift| *shift == 0.0) {
            return Ok(variant);
        }
        if rest.is_empty() || !is_steady(&shifts_s) {
            simulate(rest, &mut shifts_s)?;
            return Ok(variant);
        }
        // Estimate the mean shift from the sample alone: the worst replications are biased.
        let mut sampled = Moments::new();
        shifts_s[screened..]
            .iter()
            .for_each(|shift| sampled.push(*shift));
        let shift = mean(&sampled, self.config.confidence);
        for &replication in rest {
            variant.each_s[replication as usize] += shift.estimate;
        }
        // The sample's mean stands for all the `others`, itself included, so its error enters the overall mean with
        // their share of the replications.
        variant.margin_s = shift.half_width() * self.others.len() as f64 / all as f64;
        Ok(variant)
    }
}

/// Whether all shifts have one sign and a coefficient of variation of at most [`STEADY`].
fn is_steady(shifts_s: &[f64]) -> bool {
    let count = shifts_s.len() as f64;
    let mean_s = shifts_s.iter().sum::<f64>() / count;
    let squares: f64 = shifts_s.iter().map(|shift| (shift - mean_s).powi(2)).sum();
    shifts_s.iter().all(|shift| shift * mean_s > 0.0)
        && (squares / count).sqrt() <= STEADY * mean_s.abs()
}

/// Splits the replications into the two screening groups and the remainder. Without any downtime,
/// all of them are used for screening.
fn worst_first(base: &[f64], is_large: bool) -> (Screens, Vec<u64>) {
    let mut order: Vec<u64> = (0..base.len() as u64).collect();
    order.order_by(|a, b| base[*b as usize].total_cmp(&base[*a as usize]));
    let screened = if base.iter().any(|time| *time > 0.0) {
        (order.len() / WORST).max(MIN_WORST).min(order.len())
    } else {
        order.len()
    };
    let mut others = order.split_off(screened);
    others.order();
    let second = if is_large && !others.is_empty() {
        order.split_off((screened / VERY_WORST).max(MIN_WORST))
    } else {
        Vec::new()
    };
    (
        Screens {
            first: order,
            second,
        },
        others,
    )
}

/// A model restricted to the automata that one service depends on.
pub struct ServiceModel<const W: usize> {
    pub scenario: Scenario,
    pub model: Model<W>,
    /// The table that maps timers to causes, which incident sampling needs.
    pub sources: Arc<Sources<W>>,
    service: usize,
}

impl<const W: usize> ServiceModel<W> {
    /// Builds the model of `part`, a scenario that has been cut down (sliced) to what one service needs. `service`
    /// is the index in the whole scenario.
    pub fn of(part: &Scenario, files: &dyn Files, service: usize) -> ScenarioResult<Self> {
        let model = build::model::<W>(part, files)?;
        // A slice keeps either this service alone, or all services at their old indices.
        let service = if part.services.len() == 1 { 0 } else { service };
        let needed = model.needed_by(service);
        // Drop the automata and stop maintaining the signals that the service does not read, which saves work.
        let model = model.restricted_to(needed).for_measures();
        let sources = Arc::new(Sources::new(&model, part));
        Ok(ServiceModel {
            scenario: part.clone(),
            model,
            sources,
            service,
        })
    }

    /// Simulates one replication up to `horizon`, on the baseline's random numbers.
    fn simulate(
        &self,
        simulator: &mut Simulator<'_, W>,
        replication: u64,
        horizon: Nanos,
        progress: &dyn ProgressObserver,
    ) -> Result<ReplicationSummary, RunError> {
        check_cancelled(progress.stop())?;
        simulator.set_horizon(horizon);
        let record = simulator.replicate(replication);
        let record = record.map_err(|error| RunError::of_replication(replication, error))?;
        let service = &record.services[self.service];
        Ok(ReplicationSummary {
            down_s: Nanos(service.down_ns).seconds(),
            events: record.events,
            after_longest_outage: service.after_longest_outage(),
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::execution::NoProgress;
    use crate::testing;
    use quorate_core::scenario::NoFiles;
    use quorate_engine::engine::branch::uniform;

    const CONFIG: RunConfig = RunConfig {
        replications: 100,
        relative_error: None,
        limit: 100,
        horizon: Nanos::SECOND,
        warm_up: Nanos::ZERO,
        seed: 1,
        confidence: 0.95,
        max_events: 1,
    };

    /// The number of replications simulated for a change, and whether the true mean is within the
    /// margin.
    fn tried(seed: u64, change: impl Fn(f64) -> f64) -> (usize, bool) {
        let (mut state, mut simulated, progress) = (seed << 32, 0, NoProgress::default());
        let base: Vec<f64> = (0..100)
            .map(|_| 100.0 + 50.0 * uniform(&mut state))
            .collect();
        let variant = BaselineSample::of(base.clone(), true, &CONFIG, &progress)
            .screen_and_sample(&mut |number| {
                simulated += 1;
                Ok(change(base[number as usize]))
            })
            .unwrap();
        let off = variant.each_s.iter().sum::<f64>() - base.into_iter().map(change).sum::<f64>();
        (simulated, off.abs() / 100.0 <= variant.margin_s)
    }

    #[test]
    fn only_an_uneven_change_is_simulated_in_all_replications() {
        assert_eq!(tried(1, |down| down), (5, true));
        assert_eq!(tried(1, |down| down * 1.1).0, 30);
        assert_eq!(
            tried(1, |down| down + if down > 148.0 { 500.0 } else { 5.0 }),
            (100, true)
        );
    }

    #[test]
    fn a_change_of_only_the_worst_replications_stops_after_the_sample() {
        let beyond = |limit: f64| move |down| down + if down > limit { 500.0 } else { 0.0 };
        assert_eq!(tried(1, beyond(148.0)), (30, true));
        assert_eq!(tried(1, beyond(135.0)), (100, true));
    }

    #[test]
    fn a_random_change_rarely_stops_the_simulation_early() {
        let strikes = |down: f64| down + 500.0 * f64::from(uniform(&mut down.to_bits()) < 0.15);
        let stopped = (0..1000)
            .filter(|seed| tried(*seed, strikes).0 == 30)
            .count();
        assert!(stopped < 35, "{stopped}");
    }

    #[test]
    fn prefixes_contain_the_long_outages_that_a_variant_may_shorten() {
        let part = |acts: &str, delay: &str| {
            let text = format!(
                "schema = 1\nname = 'x'\nprofile = 'textbook-99'\n[[node]]\nname = 'db'\ncount = 4\n\
                 [process.mariadb]\nrestart = 'on-abnormal'\nrestart_delay = '{delay}'\n\
                 [protocol.galera]\nkind = 'galera'\n\
                 [operator.dba]\nwhen = 'any(node.up) and not any(galera.primary)'\nnotices = '30min'\n\
                 acts = '{acts}'\nprotocol = 'galera'\naction = 'bootstrap'\n\
                 [service.write]\nup = 'any(galera.writable)'\n"
            );
            ServiceModel::<1>::of(&testing::scenario(&text), &NoFiles, 0).unwrap()
        };
        let config = testing::effort(100, Nanos::from_seconds(1.2e9));
        let progress = NoProgress::default();
        let base = BaselineSample::simulate(&part("30min", "5s"), &config, &progress).unwrap();
        let years = |prefix: &Prefix| prefix.horizon.years() / config.horizon.years();
        assert!((1.0..4.9).contains(&base.prefixes.iter().map(years).sum::<f64>()));
        assert!(base.prefixes.iter().all(|prefix| prefix.down_s > 3600.0));
        let of_variant = |acts, delay| base.of_variant(&part(acts, delay)).unwrap().each_s;
        assert_eq!(of_variant("30min", "6s"), base.down.each_s);
        let sooner = of_variant("20min", "5s");
        for prefix in &base.prefixes {
            let index = prefix.replication as usize;
            assert!(sooner[index] < base.down.each_s[index] - 599.0);
        }
    }

    #[test]
    fn the_margin_of_a_steady_change_covers_the_extrapolation() {
        let covered = (0..1000)
            .filter(|seed| tried(*seed, |down| down * 1.1).1)
            .count();
        assert!((940..1000).contains(&covered), "{covered}");
    }
}
