//! The `rare` engine: rare-event simulation by importance splitting or importance sampling.
//!
//! **Importance splitting** ([`Splitter`]) works under any distribution. It is RESTART with forced
//! transitions. If repairs are 100 times faster than failures, plain RESTART makes about 100 clones
//! for each one that progresses. Here every clone does:
//!
//! 1. The importance function is the failure distance ([`Distance`](super::branch::Distance)).
//!    Events that would reduce it are awaited in a *window*, which ends at the next other random
//!    event or sooner.
//! 2. The probability that one occurs in the window follows from the timers' ages and hazard
//!    functions. Clones are drawn conditional on that and share this probability as their weight.
//!    Their other random timers are resampled from their ages, to decorrelate them.
//! 3. The original continues unchanged. If such an event does occur in it, its weight is zero until
//!    it returns, because the clones represent that case. A clone ends when it is back at its
//!    starting distance, the service is up and no timeout is pending.
//! 4. Clones are split recursively. A pilot run sets the splitting factor of each level.
//!
//! The weighted downtime of a replication is therefore unbiased for any choice of levels, and
//! replications are independent. A timer that is suspended during a window keeps the lower bound on
//! its lifetime that the window implies.
//!
//! **Failure biasing** ([`biasing`]) is importance sampling. It needs a CTMC with a regeneration
//! state, and is faster where it applies.
//!
//! Reference: M. and J. Villén-Altamirano, "RESTART: a method for accelerating rare event
//! simulations" (1991). See also `docs/contributing/algorithms.md`.

pub mod biasing;
mod forced;
mod levels;
mod pilot;
mod timers;
mod transient;
mod tree;
mod variates;

pub use super::observation::{ServiceTotals, Totals};
pub use levels::Levels;
pub use tree::{Splitter, TreeError};
