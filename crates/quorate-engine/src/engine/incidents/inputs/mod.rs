//! Uncertain inputs that each incident draws for itself, so that one model serves all their values.
//!
//! An input is a standard normal *score*. A [`Scaling`] turns scores into a factor on some rates,
//! durations or probabilities of the model. The engine applies that factor when the model arms a timer
//! or makes a choice, so memoised calls stay valid.
//!
//! 1. The plain simulation that supplies start states runs at the mean factors.
//! 2. An incident begins by drawing all rates, with a [`tilt`] towards the values at which its
//!    initiator matters most. The running times to failure change their speed to match.
//! 3. It draws a duration or probability when it first needs it, and keeps it through its deviations.
//! 4. At its end it draws the others, and is weighted by the [`health`] of the cluster at these inputs.
//!
//! Only the start states and the healthy share are approximate. See `docs/contributing/algorithms.md`.

mod draws;
pub(super) mod exposure;
pub(super) mod health;
mod scaling;
pub(super) mod tilt;

use crate::scenario::quantities::Quantity;
pub(super) use draws::Draws;
pub use scaling::{Base, Power, Scaling, ScalingId};

/// The inputs that the incidents of one model draw.
#[derive(Clone, Debug, Default)]
pub struct IncidentInputs {
    /// For each input of the design, the key of its random numbers; none if it is fixed in this model.
    pub keys: Vec<Option<u64>>,
    pub scalings: Vec<Scaling>,
    /// The values that identify the uncertain quantities in the model's registry.
    pub marks: Vec<(Quantity, ScalingId)>,
}
