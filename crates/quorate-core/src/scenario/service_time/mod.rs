//! The distribution of the time that a server works on a call, and how calls are spread over the
//! servers. See docs/reference/scenario/load.md.

mod cautions;
mod hyperexponential;
mod read;
mod shape;

pub use cautions::cautions;
pub use hyperexponential::Phase;
pub use shape::{Ladder, Shape};
use std::sync::Arc;

/// The service time of a tier.
#[derive(Clone, Debug, PartialEq)]
pub struct ServiceTime {
    /// In seconds, if the scenario states it.
    pub mean_s: Option<f64>,
    /// `None` is the exponential distribution.
    pub shape: Option<Arc<Shape>>,
    pub balance: Balance,
    pub basis: Basis,
}

/// Where the mean service time comes from.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Basis {
    Stated,
    /// From a throughput, on the assumption of one worker.
    Guessed,
    NoWork,
}

/// How a load balancer chooses the server of a call.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Balance {
    Random,
    RoundRobin,
    LeastConnections,
    /// Calls wait in the load balancer until any server has a free worker.
    SharedQueue,
}

impl Default for ServiceTime {
    fn default() -> Self {
        ServiceTime::EXPONENTIAL
    }
}

impl ServiceTime {
    pub const EXPONENTIAL: ServiceTime = ServiceTime {
        mean_s: None,
        shape: None,
        balance: Balance::Random,
        basis: Basis::Stated,
    };

    /// The squared coefficient of variation: 1 is exponential.
    pub fn scv(&self) -> f64 {
        self.shape.as_ref().map_or(1.0, |shape| shape.scv)
    }
}
