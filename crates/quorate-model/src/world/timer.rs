//! A timer that follows a condition.

use crate::automaton::{Delay, Step, Timer};

/// Keeps a timer running exactly while it is wanted.
pub(crate) fn keep<const W: usize>(
    timer: Timer,
    wanted: bool,
    delay: Delay,
    step: &mut Step<'_, W>,
) {
    if !wanted {
        step.cancel(timer);
    } else if !step.is_armed(timer) {
        step.arm(timer, delay);
    }
}
