//! A sample of the *harm* to one service, its downtime or its failed or slow requests, incident by
//! incident. The harm as a function of the uncertain inputs, its [`difference`] from another design,
//! and the effect of a changed rate all follow from this one sample.
//!
//! - An *incident* lasts from a fault until the cluster is healthy again. It is sampled in a *stratum*,
//!   which stands for one kind of cause. Requests that fail in a healthy cluster lie *outside*
//!   incidents.
//! - Each incident draws its own values of the inputs. A *score* is such a value on the standard normal
//!   scale, where 0 is the central value.
//! - A *scaling* is the factor that the inputs put on a rate or a duration; it is 1 at the central
//!   values. The `causes` of an incident are the scalings of the rates of its faults, beginning with
//!   the first fault.
//!
//! The harm of incidents with the same causes is close to a power law in the inputs. The *response*,
//! the harm as a function of the inputs, is therefore fitted as a sum of one law for each class of
//! incidents.

mod difference;

use super::points::Measure;
use quorate_core::automaton::special::normal_below;
use quorate_engine::engine::incidents::{Incident, Scaling, ScalingId};
use quorate_engine::estimate::surface::{Contribution, Group, PowerLaws, Prior};
use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

/// A class is too small for a law of its own if it has less than this share of the harm, both of the
/// mean and at the central values. This heuristic trades noisy fits against laws that mix causes.
const MIN_SHARE: f64 = 0.005;
/// The bounds of the scores between which the power laws are checked: the outer tenths of the
/// probability, and three bins between them.
const BINS: [f64; 6] = [f64::NEG_INFINITY, -1.28, -0.45, 0.45, 1.28, f64::INFINITY];
/// The laws fail if they miss a bin by this fraction plus [`STANDARD_ERRORS`]. The fraction tolerates a
/// slight bend, and the standard errors tolerate noise.
const MAX_MISS: f64 = 0.15;
const STANDARD_ERRORS: f64 = 3.0;
/// A rare fault is taken to stay rare, so that its harm is proportional to its rate, at up to this
/// multiple of the rate.
const MAX_FACTOR: f64 = 2.0;

/// The incidents of one replication.
#[derive(Clone, Default)]
pub(crate) struct Replication {
    /// What a second of harm in it adds to its estimate: the likelihood ratio of the inputs that its
    /// model has drawn, divided by the horizon.
    pub weight: f64,
    pub incidents: Arc<[Incident]>,
    /// The part of its estimate that lies outside incidents.
    pub outside: f64,
}

#[derive(Clone)]
pub(crate) struct HarmSample {
    /// In the order of their random numbers, so that they pair with those of another design.
    pub replications: Vec<Replication>,
    pub scalings: Arc<[Scaling]>,
    /// For each scaling, the factor on its rate in this design over that in the simulated one.
    pub factors: Vec<f64>,
    /// The rates of faults that seldom meet another fault. Only their factors may differ from 1.
    pub rare_rates: Vec<ScalingId>,
    /// The service's index in the model.
    pub service: usize,
    pub measure: Measure,
}

/// An incident, and what it adds to the mean.
#[derive(Clone, Copy)]
struct Weighted<'a> {
    incident: &'a Incident,
    replication: usize,
    value: f64,
}

/// Incidents that share a power law.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
struct IncidentClass<'a> {
    causes: &'a [ScalingId],
    /// None for a pool of small classes, whose `causes` is only their common first cause.
    stratum: Option<u64>,
}

/// The harm of one class of incidents.
struct ClassSize {
    /// Its mean over the inputs.
    mean: f64,
    /// Its approximate value with all inputs at their central values.
    central: f64,
}

impl HarmSample {
    /// The harmful incidents of the first `replications`, each with what it adds to their mean. The
    /// harm is proportional to the rate of each cause, so the factors on those rates multiply.
    fn weighted(&self, replications: usize) -> impl Iterator<Item = Weighted<'_>> {
        let first = self.replications[..replications].iter().enumerate();
        let all = first.flat_map(move |(replication, run)| {
            run.incidents.iter().map(move |incident| {
                let causes = incident.inputs.causes.iter();
                let factor: f64 = causes.map(|id| self.factors[id.index()]).product();
                let seconds = self.measure.of(&incident.harm[self.service]);
                Weighted {
                    incident,
                    replication,
                    value: run.weight * incident.weight * factor * seconds / replications as f64,
                }
            })
        });
        all.filter(|sample| sample.value > 0.0)
    }

    fn all(&self) -> impl Iterator<Item = Weighted<'_>> {
        self.weighted(self.replications.len())
    }

    /// The same incidents, in a design whose scalings differ by these factors. None if that takes
    /// more than other weights: for a duration, a frequent fault, or a rate that grows much.
    pub fn rescaled(&self, factors: &[f64]) -> Option<HarmSample> {
        let is_allowed = |(id, factor): (u16, &f64)| {
            *factor == 1.0 || *factor <= MAX_FACTOR && self.rare_rates.contains(&ScalingId(id))
        };
        (0..).zip(factors).all(is_allowed).then(|| HarmSample {
            factors: factors.to_vec(),
            ..self.clone()
        })
    }

    /// The estimate of each replication.
    pub fn values(&self) -> Vec<f64> {
        let mut values = Vec::from_iter(self.replications.iter().map(|run| run.outside));
        for sample in self.all() {
            values[sample.replication] += sample.value * self.replications.len() as f64;
        }
        values
    }

    /// The mean of a property of the incidents, weighted by their harm. Zero without any harm.
    pub fn mean_of(&self, property: impl Fn(&Incident) -> f64) -> f64 {
        let (mut sum, mut total) = (0.0, f64::MIN_POSITIVE);
        for sample in self.all() {
            sum += sample.value * property(sample.incident);
            total += sample.value;
        }
        sum / total
    }

    /// The share of the time in which the cluster is in an incident, averaged over the drawn inputs
    /// with the harm as weight. Incidents may draw their own inputs only where this is small.
    pub fn unhealthy_share(&self) -> f64 {
        // It is one minus an approximate healthy share, so the floor keeps it a valid share.
        self.mean_of(|incident| incident.inputs.unhealthy_share)
            .max(0.0)
    }

    /// The whole measure as a function of the inputs that incidents draw.
    pub fn response(&self) -> PowerLaws {
        self.fit(self.all().collect(), true)
    }

    /// The part of that function that belongs to some strata.
    pub fn response_of(&self, strata: &BTreeSet<u64>) -> PowerLaws {
        let samples = self
            .all()
            .filter(|each| strata.contains(&each.incident.stratum));
        self.fit(samples.collect(), strata.contains(&Measure::OUTSIDE))
    }

    /// Fits one power law to each class of these samples. `with_outside` adds the harm outside
    /// incidents.
    fn fit(&self, samples: Vec<Weighted<'_>>, with_outside: bool) -> PowerLaws {
        let mut groups = self.groups(samples);
        if with_outside {
            groups.push(self.outside(self.replications.len()));
        }
        PowerLaws::fit(&groups, self.replications.len())
    }

    /// What lies outside incidents does not depend on their inputs.
    fn outside(&self, replications: usize) -> Group<'static> {
        let contribution = |replication: usize| Contribution {
            replication,
            value: self.replications[replication].outside / replications as f64,
            scores: &[],
        };
        Group {
            priors: Vec::new(),
            contributions: (0..replications).map(contribution).collect(),
        }
    }

    /// Divides the samples into the groups that each get a power law: by their causes and stratum, with
    /// the small classes pooled by their first cause.
    fn groups<'a>(&self, samples: Vec<Weighted<'a>>) -> Vec<Group<'a>> {
        let mut classes: BTreeMap<IncidentClass<'a>, Vec<Weighted<'a>>> = BTreeMap::new();
        for sample in samples {
            let class = IncidentClass {
                causes: &sample.incident.inputs.causes,
                stratum: Some(sample.incident.stratum),
            };
            classes.entry(class).or_default().push(sample);
        }
        let sizes = Vec::from_iter(
            classes
                .iter()
                .map(|(class, samples)| self.size(class, samples)),
        );
        let mean: f64 = sizes.iter().map(|size| size.mean).sum();
        let central: f64 = sizes.iter().map(|size| size.central).sum();
        let mut pooled: BTreeMap<IncidentClass<'a>, Vec<Weighted<'a>>> = BTreeMap::new();
        for ((mut class, samples), size) in classes.into_iter().zip(sizes) {
            // A class that is small in the mean may still matter at the central values, and vice versa.
            if size.mean < MIN_SHARE * mean && size.central < MIN_SHARE * central {
                class.causes = class.causes.get(..1).unwrap_or_default();
                class.stratum = None;
            }
            pooled.entry(class).or_default().extend(samples);
        }
        let group = |(class, samples): (&IncidentClass<'_>, &Vec<Weighted<'a>>)| Group {
            priors: self.priors(class, samples),
            contributions: Vec::from_iter(samples.iter().map(|sample| Contribution {
                replication: sample.replication,
                value: sample.value,
                scores: &sample.incident.inputs.scores,
            })),
        };
        pooled.iter().map(group).collect()
    }

    fn size(&self, class: &IncidentClass<'_>, samples: &[Weighted<'_>]) -> ClassSize {
        let mean: f64 = samples.iter().map(|sample| sample.value).sum();
        // The harm is proportional to the factor of each cause, which is 1 at the central values.
        let mean_factors = class.causes.iter().map(|id| self.scalings[id.index()].mean);
        ClassSize {
            mean,
            central: mean / mean_factors.product::<f64>(),
        }
    }

    /// What is known in advance about the exponent of each input in the law of a class. The harm is
    /// proportional to the rates of its causes, so their exponents (`slopes`) add up. Its durations, and
    /// the further causes in a pool, may have any effect, so their inputs are left open to the fit.
    fn priors(&self, class: &IncidentClass<'_>, samples: &[Weighted<'_>]) -> Vec<Prior> {
        let mut priors = vec![Prior::default(); samples[0].incident.inputs.scores.len()];
        let slopes = |id: &ScalingId| &self.scalings[id.index()].slopes;
        for (input, slope) in class.causes.iter().flat_map(slopes) {
            priors[*input].slope += slope;
        }
        for inputs in samples.iter().map(|sample| &sample.incident.inputs) {
            let further = &inputs.causes[class.causes.len()..];
            for (input, _) in inputs.durations.iter().chain(further).flat_map(slopes) {
                priors[*input].is_open = true;
            }
        }
        priors
    }

    /// The inputs on which the measure does not depend as a sum of power laws does, as when a duration
    /// has to outlast a timeout. `laws` is its [`Self::response`].
    pub fn inputs_with_thresholds(&self, laws: &PowerLaws) -> Vec<usize> {
        let samples = Vec::from_iter(self.all());
        let slopes = self.scalings.iter().flat_map(|scaling| &scaling.slopes);
        let inputs = BTreeSet::from_iter(slopes.map(|(input, _)| *input));
        let outside = self.outside(self.replications.len()).contributions;
        let outside: f64 = outside.iter().map(|each| each.value).sum();
        let has_threshold = |input: &usize| {
            let mut bins = vec![Bin::new(self.replications.len()); BINS.len() - 1];
            for sample in &samples {
                let score = f64::from(sample.incident.inputs.scores[*input]);
                bins[BINS[1..].partition_point(|bound| *bound < score)].add(sample);
            }
            let largest = samples.iter().fold(0.0, |max, each| each.value.max(max));
            bins.iter().zip(BINS.windows(2)).any(|(bin, bounds)| {
                let predicted = laws.mean_between(*input, bounds[0], bounds[1]);
                let share = normal_below(bounds[1]) - normal_below(bounds[0]);
                // The laws include the harm outside incidents, of which a bin has its probability's
                // share.
                let observed = bin.sums.iter().sum::<f64>() + share * outside;
                // A bin may lack a rare incident of the largest size.
                let lacking = if observed < predicted { largest } else { 0.0 };
                let error = libm::hypot(bin.standard_error(), lacking);
                (observed - predicted).abs()
                    > MAX_MISS * observed.max(predicted) + STANDARD_ERRORS * error
            })
        };
        inputs.into_iter().filter(has_threshold).collect()
    }
}

/// The incidents whose score of one input lies between two bounds.
#[derive(Clone)]
struct Bin {
    /// By replication.
    sums: Vec<f64>,
    squares: f64,
}

impl Bin {
    fn new(replications: usize) -> Bin {
        Bin {
            sums: vec![0.0; replications],
            squares: 0.0,
        }
    }

    fn add(&mut self, sample: &Weighted<'_>) {
        self.sums[sample.replication] += sample.value;
        self.squares += sample.value * sample.value;
    }

    /// The standard error of its sum: as for independent incidents, or from the spread between
    /// replications if that is larger, because the incidents of one replication may be dependent.
    fn standard_error(&self) -> f64 {
        let between =
            quorate_engine::estimate::Moments::from_iter(self.sums.iter().copied()).variance();
        self.squares.max(between * self.sums.len() as f64).sqrt()
    }
}
