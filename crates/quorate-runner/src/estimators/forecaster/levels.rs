//! Decides at which *level* each uncertain input of a forecast is drawn.
//!
//! - *Per model*: one draw, called a *point*, gets a model of its own. That works for any input, but is
//!   slow.
//! - *Per incident*: each incident, the period from a fault until the cluster is healthy again, draws
//!   the input anew in a shared model. The input may then only multiply *quantities*: rates, durations
//!   and probabilities.
//!
//! An input's value is given by a standard normal *score*. The factor on a quantity is a product of
//! [`Power`]s of the inputs. Quantities with the same powers and the same *role* (rate, duration or
//! probability) share one [`Scaling`].
//!
//! Incidents begin in *start states*, which come from one plain simulation. A scaling's `start` is its
//! factor in that simulation. It is usually its mean factor, and the incidents' weights make up for any
//! difference.

use super::dependence::Dependence;
use super::evaluator::PointEvaluator;
use super::level_test::Rejection;
use crate::forecast::{DrawLevel, LevelReason};
use quorate_core::automaton::fnv::fnv1a;
use quorate_core::scenario::quantities::{self, RATIO_TOLERANCE};
use quorate_core::scenario::{Files, Scenario};
use quorate_engine::engine::incidents::{IncidentInputs, Power, Scaling, ScalingId};
use std::sync::Arc;

/// The quantities of scaling k are changed by k + 1 times this fraction, so that they can be told apart
/// in the built model. It is too small to affect a result.
const MARK: f64 = 1e-8;
/// A variant shares the start states of its design if no quantity differs by more than this factor. The
/// limit is a heuristic: the further apart they are, the worse those states represent the variant.
const MAX_SHARED_FACTOR: f64 = 4.0;

/// The `starts` with which every scaling starts at its mean factor.
const MEAN_STARTS: Option<&[f64]> = None;
/// Two scores at which powers are compared. Powers that agree on both sides of the centre are taken as equal.
const COMPARED_SCORES: [f64; 2] = [-1.0, 1.0];

/// The level of each input of one design.
#[derive(Clone)]
pub(super) struct Levels {
    /// For each input, the key of its random numbers if incidents draw it; none if it is drawn per model.
    keys: Vec<Option<u64>>,
    pub scalings: Arc<[Scaling]>,
    /// For each quantity of the scenario, its scaling; none if incidents leave it as it is.
    scaling_of: Vec<Option<ScalingId>>,
    /// Why some inputs are drawn per model; none if incidents draw them all.
    pub reason: Option<LevelReason>,
    /// How the quantities depend on the inputs; none if all inputs are drawn per model.
    dependence: Option<Arc<Dependence>>,
}

impl Levels {
    pub fn all_per_model(inputs: usize, reason: LevelReason) -> Levels {
        Levels {
            keys: vec![None; inputs],
            scalings: Arc::default(),
            scaling_of: Vec::new(),
            reason: Some(reason),
            dependence: None,
        }
    }

    /// Leaves to the incidents all inputs that only multiply rates, durations and probabilities.
    pub fn by_structure(evaluator: &PointEvaluator<'_>) -> Levels {
        let ranges = evaluator.scenario.ranges();
        let Some(dependence) = Dependence::of(evaluator) else {
            return Levels::all_per_model(ranges.len(), LevelReason::ChangesModel);
        };
        // Keyed by name, so that designs draw the same value in the same incident.
        let keys = ranges.iter().zip(&dependence.only_scales);
        let keys = keys.map(|(range, only_scales)| only_scales.then(|| fnv1a(range.name.bytes())));
        let mut keys = Vec::from_iter(keys);
        // If a duration races with an uncertain timeout, the downtime depends on their ratio. The percentiles of a
        // forecast come from a regression of the downtime on the inputs, which can follow that ratio only if both are
        // drawn at the same level. The timeout is drawn per model, so it also supplies the `reason` below.
        for input in dependence.racing_with_timeouts(ranges) {
            keys[input] = None;
        }
        let reason = (dependence.only_scales.contains(&false)).then_some(LevelReason::ChangesModel);
        Levels::new(keys, Arc::new(dependence), reason, MEAN_STARTS)
    }

    /// Groups the quantities into scalings, by the powers of the inputs that have a key. `starts` has
    /// the start factor of each quantity, if that is not its mean factor.
    fn new(
        keys: Vec<Option<u64>>,
        dependence: Arc<Dependence>,
        reason: Option<LevelReason>,
        starts: Option<&[f64]>,
    ) -> Levels {
        let (mut scalings, mut scaling_of) = (Vec::<Scaling>::new(), Vec::new());
        for (quantity, powers) in dependence.central.quantities.iter().zip(&dependence.powers) {
            let drawn = powers.iter().filter(|power| keys[power.input].is_some());
            let (role, powers) = (quantity.role(), Vec::from_iter(drawn.copied()));
            let start = starts.map(|starts| starts[scaling_of.len()]);
            // A quantity without drawn inputs still needs a scaling if the start states have it at
            // another value.
            if powers.is_empty() && start.is_none_or(|start| start == 1.0) {
                scaling_of.push(None);
                continue;
            }
            let is_same = |other: &Scaling| {
                other.role == role
                    && other.powers == powers
                    && start.is_none_or(|start| start == other.start)
            };
            let index = scalings.iter().position(is_same).unwrap_or_else(|| {
                let mut scaling = Scaling::new(role, powers);
                scaling.start = start.unwrap_or(scaling.mean);
                scalings.push(scaling);
                scalings.len() - 1
            });
            scaling_of.push(Some(ScalingId(index as u16)));
        }
        // If the incidents have nothing to scale, and some inputs need a model per point anyway, all
        // are drawn there.
        if let Some(reason) = reason.filter(|_| scalings.is_empty()) {
            return Levels::all_per_model(keys.len(), reason);
        }
        Levels {
            keys,
            scalings: scalings.into(),
            scaling_of,
            reason,
            dependence: Some(dependence),
        }
    }

    /// These levels, with the given inputs drawn per model too.
    #[must_use]
    pub fn moving(&self, inputs: &[usize], reason: LevelReason) -> Levels {
        let mut keys = self.keys.clone();
        inputs.iter().for_each(|input| keys[*input] = None);
        match &self.dependence {
            Some(dependence) => Levels::new(keys, dependence.clone(), Some(reason), MEAN_STARTS),
            None => self.clone(),
        }
    }

    /// The levels to try next, after a sample has shown that incidents cannot draw some inputs well.
    #[must_use]
    pub fn after(&self, Rejection { inputs, reason }: &Rejection) -> Levels {
        match inputs {
            Some(inputs) => self.moving(inputs, *reason),
            None => Levels::all_per_model(self.keys.len(), *reason),
        }
    }

    pub fn level(&self) -> DrawLevel {
        match (&self.dependence, self.reason) {
            (None, _) => DrawLevel::Model,
            (Some(_), None) => DrawLevel::Incident,
            (Some(_), Some(_)) => DrawLevel::Both,
        }
    }

    pub fn is_per_model(&self, input: usize) -> bool {
        self.keys[input].is_none()
    }

    /// Marks the quantities that incidents rescale by a tiny change of their values. `part` is the scenario of one
    /// point, cut down to the forecast services in the same way as when the quantities were listed. The result pairs
    /// each marked value with its scaling, so that the sampler can find it in the model. None if the point's inputs
    /// have added or removed quantities.
    pub fn mark(&self, part: &mut Scenario, files: &dyn Files) -> Option<IncidentInputs> {
        let Some(dependence) = &self.dependence else {
            return Some(IncidentInputs::default());
        };
        let fields = quantities::fields(part, files);
        let roles = dependence.central.quantities.iter().map(|each| each.role());
        if !roles.eq(fields.iter().map(|field| field.value().role())) {
            return None;
        }
        let mut marks = Vec::new();
        for (field, scaling) in fields.into_iter().zip(&self.scaling_of) {
            let Some(scaling) = *scaling else { continue };
            let mark = (field.mark(1.0 + MARK * f64::from(scaling.0 + 1)), scaling);
            if !marks.contains(&mark) {
                marks.push(mark);
            }
        }
        Some(IncidentInputs {
            keys: self.keys.clone(),
            scalings: self.scalings.to_vec(),
            marks,
        })
    }

    /// These levels of a variant, with the start states of its `base` design if it only rescales that
    /// design's quantities. The incidents that the change does not affect are then the same in both,
    /// and cancel exactly in their difference.
    #[must_use]
    pub fn starting_like(self, base: &Levels) -> Levels {
        let is_moderate = |factor: &f64| factor.max(1.0 / factor) <= MAX_SHARED_FACTOR;
        let factors = self.quantities_over(base);
        let factors = factors.filter(|factors| factors.iter().all(is_moderate));
        let Some((factors, dependence)) = factors.zip(self.dependence.clone()) else {
            return self;
        };
        // The variant's quantity is `factor` times the base's. Dividing its start factor by that gives
        // the plain simulation the very values that it has in the base.
        let start = |(scaling, factor): (&Option<ScalingId>, f64)| {
            scaling.map_or(1.0, |id| base.scalings[id.index()].start) / factor
        };
        let starts = Vec::from_iter(base.scaling_of.iter().zip(factors).map(start));
        // There are `factors` only if incidents draw all inputs.
        let reason = None;
        Levels::new(self.keys, dependence, reason, Some(&starts))
    }

    /// The factor of each quantity over that of `base`, at the central values. None if the designs differ
    /// in anything else, or if some inputs are drawn per model.
    fn quantities_over(&self, base: &Levels) -> Option<Vec<f64>> {
        let (this, other) = self.dependence.as_ref().zip(base.dependence.as_ref())?;
        let is_per_incident = self.reason.is_none() && base.reason.is_none();
        is_per_incident.then(|| this.central.factors_over(&other.central))?
    }

    /// The factor of each scaling by which this design differs from `base`. With these, the base's
    /// incidents can be reweighted in place of a new simulation. None if the designs differ in anything
    /// else, or if some inputs are drawn per model.
    pub fn factors_over(&self, base: &Levels) -> Option<Vec<f64>> {
        let is_close = |a: f64, b: f64| (a - b).abs() <= RATIO_TOLERANCE * a.abs();
        let is_same = |(a, b): (&Power, &Power)| {
            a.input == b.input
                && COMPARED_SCORES
                    .iter()
                    .all(|score| is_close(a.log_at(*score), b.log_at(*score)))
        };
        let has_same_shape = |(a, b): (&Scaling, &Scaling)| {
            a.powers.len() == b.powers.len() && a.powers.iter().zip(&b.powers).all(is_same)
        };
        let mut pairs = self.scalings.iter().zip(&*base.scalings);
        let is_alike = (&self.keys, &self.scaling_of) == (&base.keys, &base.scaling_of)
            && pairs.all(has_same_shape);
        let of_quantities = self.quantities_over(base).filter(|_| is_alike)?;
        let mut factors = vec![None; self.scalings.len()];
        for (factor, scaling) in of_quantities.iter().zip(&self.scaling_of) {
            // All quantities of a scaling must have the same factor, and those without a scaling must
            // be unchanged.
            let common = scaling.map_or(1.0, |id| *factors[id.index()].get_or_insert(*factor));
            if !is_close(common, *factor) {
                return None;
            }
        }
        factors.into_iter().collect()
    }
}
