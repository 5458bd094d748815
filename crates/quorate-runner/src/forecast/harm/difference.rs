//! The difference between two designs as a function of the uncertain inputs, from the incidents of
//! both.
//!
//! An *incident* lasts from a fault until the cluster is healthy again. Incidents are sampled in
//! *strata*, one for each kind of cause, and two designs use the same random numbers in the same
//! stratum. Requests that fail while the cluster is healthy lie outside all incidents, and count as one
//! more stratum, [`Measure::OUTSIDE`].
//!
//! Each stratum adds its paired difference, which has little noise. Its *shape*, the way in which it
//! varies with the inputs, is a sum of power laws. The shape is taken from the design that has more
//! harm in the stratum, because that harm makes the difference. Where the designs give one of its
//! inputs different ranges, the stratum also adds the change of shape, so that the better design can
//! depend on that input.

use super::{HarmSample, Weighted};
use crate::forecast::points::Measure;
use quorate_engine::estimate::surface::PowerLaws;
use std::collections::BTreeMap;

/// Two designs are compared at their common incidents of a stratum if its means differ by less than
/// this fraction. Otherwise little noise would cancel, and the whole samples tell more. The value is a
/// heuristic.
const SIMILAR: f64 = 0.25;

/// The estimate of one stratum, and its number of samples in each replication.
struct StratumSample {
    mean: f64,
    samples: Vec<Option<u32>>,
}

/// The incidents of one design by their stratum.
struct Strata<'a> {
    harm: &'a HarmSample,
    incidents: BTreeMap<u64, Vec<Weighted<'a>>>,
}

impl<'a> Strata<'a> {
    fn of(harm: &'a HarmSample) -> Strata<'a> {
        let mut incidents: BTreeMap<u64, Vec<_>> = BTreeMap::new();
        for sample in harm.all() {
            let stratum = incidents.entry(sample.incident.stratum);
            stratum.or_default().push(sample);
        }
        Strata { harm, incidents }
    }

    /// The harm of one stratum as a function of the inputs.
    fn response(&self, stratum: u64) -> PowerLaws {
        let incidents = self.incidents.get(&stratum).cloned().unwrap_or_default();
        // The harm outside incidents is in no list of incidents, so the fit has to add it.
        let with_outside = stratum == Measure::OUTSIDE;
        self.harm.fit(incidents, with_outside)
    }
}

impl HarmSample {
    /// This design's harm minus the other's, as a function of the inputs of both.
    ///
    /// The joint list of inputs begins with the other's, which therefore keep their indices.
    /// `positions` has the index in that list of each input of this design. The `changed` inputs have a
    /// range of another width in each design, or exist in only one.
    pub fn minus(&self, other: &HarmSample, positions: &[usize], changed: &[usize]) -> PowerLaws {
        let (these, others) = (Strata::of(self), Strata::of(other));
        let own_response = |stratum: u64| these.response(stratum).at_positions(positions);
        let (strata, differences): (Vec<u64>, Vec<Vec<f64>>) =
            self.paired_differences(other).into_iter().unzip();
        let mut difference = PowerLaws::of_differences(&differences, &|index| {
            if differences[index].iter().sum::<f64>() > 0.0 {
                own_response(strata[index])
            } else {
                others.response(strata[index])
            }
        });
        if !changed.is_empty() {
            for stratum in strata {
                let responses = [own_response(stratum), others.response(stratum)];
                if responses.iter().any(|laws| laws.depends_on_any(changed)) {
                    difference.add_change_of_shape(responses, changed);
                }
            }
        }
        difference
    }

    /// For each stratum, what each common replication adds to its mean minus the other's.
    fn paired_differences(&self, other: &HarmSample) -> BTreeMap<u64, Vec<f64>> {
        let replications = self.replications.len().min(other.replications.len());
        let mut by_stratum: BTreeMap<u64, Vec<f64>> = BTreeMap::new();
        let mut add = |stratum: u64, replication: usize, value: f64| {
            let values = by_stratum.entry(stratum);
            values.or_insert_with(|| vec![0.0; replications])[replication] += value;
        };
        for (harm, rival, sign) in [(self, other, 1.0), (other, self, -1.0)] {
            for each in harm.common_incidents(rival, replications) {
                add(each.incident.stratum, each.replication, sign * each.value);
            }
            for each in harm.outside(replications).contributions {
                add(Measure::OUTSIDE, each.replication, sign * each.value);
            }
        }
        by_stratum
    }

    /// The incidents of the first `replications`, cut down to those that `other` has sampled too, so
    /// that the causes which both share cancel with their noise.
    ///
    /// A stratum stays whole if the other design lacks it or has a dissimilar mean. An incident without
    /// a `position`, its index in the sample of its stratum, cannot be paired and stays too.
    fn common_incidents(&self, other: &HarmSample, replications: usize) -> Vec<Weighted<'_>> {
        let [these, others] = [self, other].map(|sample| sample.strata_samples(replications));
        let shared = self.weighted(replications).filter_map(|mut sample| {
            let stratum = sample.incident.stratum;
            let rival = others
                .get(&stratum)
                .filter(|rival| (rival.mean - these[&stratum].mean).abs() < SIMILAR * rival.mean);
            let limit = rival.and_then(|rival| rival.samples[sample.replication]);
            if let Some((position, limit)) = sample.incident.position.zip(limit) {
                if position.index >= limit {
                    return None;
                }
                // The incidents that remain also stand for those that were dropped.
                sample.value *=
                    f64::from(position.samples) / f64::from(limit.min(position.samples));
            }
            Some(sample)
        });
        shared.collect()
    }

    /// The mean and the sample sizes of each stratum, which decide where two designs can be paired.
    fn strata_samples(&self, replications: usize) -> BTreeMap<u64, StratumSample> {
        let mut strata = BTreeMap::new();
        for sample in self.weighted(replications) {
            let stratum = strata.entry(sample.incident.stratum);
            let stratum = stratum.or_insert_with(|| StratumSample {
                mean: 0.0,
                samples: vec![None; replications],
            });
            stratum.mean += sample.value;
            if let Some(position) = sample.incident.position {
                stratum.samples[sample.replication] = Some(position.samples);
            }
        }
        strata
    }
}
