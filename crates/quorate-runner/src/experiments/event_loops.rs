//! The two kinds of event loop that experiments use. Each fails a run that exceeds `max_events`.

use quorate_engine::engine::EventLoop;
use quorate_model::model::Model;

/// An event loop in which failures, repairs and operators act at random times, as in a plain simulation.
pub(crate) fn with_random_faults<const W: usize>(
    model: &Model<W>,
    max_events: u64,
) -> EventLoop<'_, W> {
    EventLoop::new(model, true, max_events)
}

/// An event loop in which only injected faults occur. The software still reacts with its timeouts.
pub(crate) fn without_random_faults<const W: usize>(
    model: &Model<W>,
    max_events: u64,
) -> EventLoop<'_, W> {
    EventLoop::new(model, false, max_events)
}
