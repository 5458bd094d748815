//! Time-outs of fixed length (*clocks*) in the transient analysis of a chain.
//!
//! That analysis treats every sojourn time as exponential. A time-out that is not short beside the horizon
//! therefore becomes an Erlang distribution of several phases (`stages`), which has less variance.

use super::SolveError;
use quorate_core::diagnostic::Diagnostic;
use quorate_engine::engine::solve::{Chain, Limits};

/// Time-outs below this fraction of the horizon change no printed digit of an exact result.
const NEGLIGIBLE_IF_EXACT: f64 = 1e-6;
/// The same threshold for a result that is approximate anyway, or that has no room for phases.
const NEGLIGIBLE_IF_APPROXIMATE: f64 = 1e-3;
/// Largest state space in which time-outs are expanded into phases. Each phase multiplies the states,
/// and so the cost of the transient analysis.
const MAX_EXPANDED_STATES: usize = 4000;

/// How the time-outs of a chain are represented.
#[derive(Clone, Copy)]
pub(super) enum Timeouts {
    /// They are so short that their distribution does not matter.
    Negligible,
    InPhases {
        stages: usize,
    },
    /// They are long, but phases would make the chain too large.
    Exponential {
        share_of_horizon: f64,
    },
}

impl Timeouts {
    pub fn of(chain: &Chain, limits: &Limits) -> Timeouts {
        let share_of_horizon = chain.longest_clock_s() / limits.horizon_s;
        // The coarse solution has half the phases, so that the difference shows their error.
        let stages = limits.stages / if limits.coarse { 2 } else { 1 };
        let (timeouts, threshold) = if chain.len() * stages > MAX_EXPANDED_STATES {
            (
                Timeouts::Exponential { share_of_horizon },
                NEGLIGIBLE_IF_APPROXIMATE,
            )
        } else if chain.approximations.is_empty() {
            (Timeouts::InPhases { stages }, NEGLIGIBLE_IF_EXACT)
        } else {
            (Timeouts::InPhases { stages }, NEGLIGIBLE_IF_APPROXIMATE)
        };
        if share_of_horizon > threshold {
            timeouts
        } else {
            Timeouts::Negligible
        }
    }

    /// The chain with such time-outs. If they are an approximation, it is noted or, for an exact result, refused.
    pub fn applied_to(
        self,
        mut chain: Chain,
        limits: &Limits,
        approximations: &mut Vec<Diagnostic>,
    ) -> Result<Chain, SolveError> {
        let phases = match self {
            Timeouts::Negligible => return Ok(chain),
            // The user sees only the note of the full solution, so it has that number of phases.
            Timeouts::InPhases { .. } => limits.stages,
            Timeouts::Exponential { .. } => 1,
        };
        let reason = Diagnostic::note("long-timeouts").value("phases", phases);
        if limits.exact {
            return Err(SolveError::refused(reason));
        }
        if let Timeouts::InPhases { stages } = self {
            chain = chain.with_stages(stages);
        }
        // The chain's list tells later steps, such as the distribution of yearly downtime, that it is not exact.
        // The caller's list becomes the notes of the result.
        chain.approximations.push(reason.to_string());
        approximations.push(reason);
        Ok(chain)
    }

    /// The relative error of a mean over the horizon, where no solution with fewer phases can show it.
    ///
    /// In the long run only the mean of a time-out matters. Its distribution shifts events by about one time-out,
    /// which moves that share of them into the horizon or out of it.
    pub fn error(self) -> f64 {
        match self {
            Timeouts::Exponential { share_of_horizon } => share_of_horizon.min(1.0),
            Timeouts::Negligible | Timeouts::InPhases { .. } => 0.0,
        }
    }
}
