//! The method behind a mean, which can differ between the services of one result.

use serde::{Deserialize, Serialize};

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum MeanMethod {
    /// Plain Monte Carlo simulation of the whole horizon.
    Simulate,
    /// Stratified sampling of incidents: each kind of fault is injected into a healthy cluster,
    /// simulated until the cluster is healthy again, and weighted by its frequency.
    Incidents,
    /// Rare-event simulation, by importance splitting or importance sampling.
    Rare,
    /// Numerical solution of a Markov chain.
    Solve,
}
