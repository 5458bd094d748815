//! Single incidents, kept for the figures that are no sums: distributions, and the response to the inputs.

use super::inputs::ScalingId;
use super::losses::Losses;
use crate::automaton::Nanos;

/// A simulated incident that did some harm.
#[derive(Clone, Debug)]
pub struct Incident {
    /// Its cause: a hash of the name of its stratum.
    pub stratum: u64,
    /// The number of incidents over the horizon that it stands for.
    pub weight: f64,
    pub duration: Nanos,
    /// Whether it lasted to the end of the horizon.
    pub is_cut_off: bool,
    /// None if it has a further fault, whose samples do not pair with those of another design.
    pub position: Option<Position>,
    /// For each service.
    pub harm: Box<[Harm]>,
    /// For each replicated system.
    pub losses: Box<[Losses]>,
    pub inputs: DrawnInputs,
}

/// The place of an incident among the samples of its stratum in a replication.
#[derive(Clone, Copy, Debug)]
pub struct Position {
    pub index: u32,
    pub samples: u32,
}

/// What one incident did to one service, in seconds.
#[derive(Clone, Copy, Debug, Default, PartialEq)]
pub struct Harm {
    pub down_s: f64,
    /// Bad requests, in seconds of the mean rate.
    pub failed_s: f64,
    pub missed_s: f64,
}

/// The inputs that an incident drew for itself. Empty if its model has fixed them all.
#[derive(Clone, Debug, Default)]
pub struct DrawnInputs {
    /// For each input of the design; zero for those that the model has fixed.
    pub scores: Box<[f32]>,
    /// The rates and probabilities to which its frequency is proportional, in the order of its events.
    pub causes: Box<[ScalingId]>,
    /// The durations that it used.
    pub durations: Box<[ScalingId]>,
    /// The share of the time in which the cluster is not healthy at these inputs.
    pub unhealthy_share: f64,
}
