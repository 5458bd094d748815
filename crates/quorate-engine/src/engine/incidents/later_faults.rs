//! Decides where further faults are forced, and how many after the second. Any choice gives an unbiased estimate.
//!
//! As in importance splitting, the windows of a course are grouped by their number of open faults,
//! and each group is sampled at its own density.

use super::allocation::rounded;
use super::incident::{Deviation, Window};
use super::inputs::tilt::LookAhead;
use super::selection::{Opportunity, Path, total_weight};
use super::totals::{StratumTotals, unseen_outage_s};
use crate::automaton::Nanos;
use std::collections::BTreeMap;
use std::rc::Rc;

/// A fault during a reaction of a second can do more harm than any during a repair of hours. So this
/// share of a course's faults goes by the fourth root of the lengths of its windows.
const SHORT_SHARE: f64 = 0.3;
/// Lower bound on the sample count used for splitting: courses of a thin stratum weigh heavily.
const MIN_SAMPLES: f64 = 8.0;

/// Where the courses of one stratum could meet a further fault.
#[derive(Default)]
pub(super) struct FaultWindows {
    /// By the number of open faults.
    groups: BTreeMap<usize, Vec<Opportunity>>,
    /// Samples per weighted second, set when a group first occurs.
    densities: BTreeMap<usize, f64>,
    /// Courses that met a fault by chance.
    pub discarded: u32,
}

/// Running estimates of a replication, which bound the downtime that a further fault could add.
pub(super) struct Stakes {
    pub faults_per_s: f64,
    pub slowest_repair: Nanos,
    /// The mean length of an outage that lasts to the horizon, or zero if none can.
    pub permanent_s: f64,
    /// The downtime of the most available service.
    pub downtime_s: f64,
}

impl Stakes {
    /// The share of the downtime that these windows would hold if any fault in them were an outage.
    fn share(&self, group: &[Opportunity]) -> f64 {
        let downtime_s = group.iter().map(|candidate| match candidate.deviation {
            Deviation::Fault(period) => {
                candidate.weight
                    * unseen_outage_s(period.to.since(period.from), self.slowest_repair)
                        .max(self.permanent_s)
            }
            Deviation::Branch(_) => 0.0,
        });
        let possible_s = self.faults_per_s * downtime_s.sum::<f64>();
        possible_s / (possible_s + self.downtime_s).max(f64::MIN_POSITIVE)
    }
}

impl FaultWindows {
    /// Adds the windows of a course with this weight. See [`Opportunity::guide`] and [`Path::emphasis`].
    pub fn add(
        &mut self,
        path: &Rc<Path>,
        windows: &[Window],
        weight: f64,
        guide: f64,
        emphasis: f64,
        look_ahead: LookAhead,
    ) {
        let lengths = || windows.iter().map(|window| window.period.seconds());
        let root = |seconds: f64| seconds.sqrt().sqrt();
        let per_root = lengths().sum::<f64>() / lengths().map(root).sum::<f64>();
        for (window, seconds) in windows.iter().zip(lengths()).filter(|_| weight > 0.0) {
            let emphasis =
                emphasis * (1.0 - SHORT_SHARE + SHORT_SHARE * per_root * root(seconds) / seconds);
            let guide =
                (emphasis * guide * look_ahead.emphasis(window.open_faults)).max(f64::EPSILON);
            self.groups
                .entry(window.open_faults)
                .or_default()
                .push(Opportunity {
                    path: path.clone(),
                    deviation: Deviation::Fault(window.period),
                    weight: weight * seconds * guide,
                    emphasis,
                    guide,
                });
        }
    }

    pub fn is_empty(&self) -> bool {
        self.groups.is_empty()
    }

    pub fn into_all(self) -> Vec<Opportunity> {
        self.groups.into_values().flatten().collect()
    }

    /// Takes out each group with its open faults and its number of samples: as many as the stratum
    /// has if it could hold all the downtime, and never fewer than chance would give.
    pub fn take(
        &mut self,
        stratum: &StratumTotals,
        stakes: &Stakes,
    ) -> Vec<(usize, Vec<Opportunity>, f64)> {
        let groups = std::mem::take(&mut self.groups);
        let samples = f64::from(stratum.samples);
        let all: f64 = groups.values().map(|group| total_weight(group)).sum();
        let natural = f64::max(
            stakes.faults_per_s * samples / stratum.incidents,
            f64::from(std::mem::take(&mut self.discarded)) / all,
        );
        let samples = samples.max(MIN_SAMPLES);
        let with_count = |(open_faults, group): (usize, Vec<Opportunity>)| {
            let weight = total_weight(&group);
            let density = self.densities.entry(open_faults);
            let density = density.or_insert_with(|| samples * stakes.share(&group) / weight);
            let count = (weight * density.max(natural)).min(2.0 * samples);
            (open_faults, group, rounded(count))
        };
        groups.into_iter().map(with_count).collect()
    }
}
