//! Vulnerability window: the longest interval at which two node losses still act as simultaneous.
//!
//! It exists if a service survives two losses in sequence but not at once, and is found by
//! bisection over simulations with fixed timer offsets. See `docs/contributing/algorithms.md`.

use crate::automaton::{Command, Nanos, Node, NodeCommand, NodeSet};
use crate::engine::event_loop::{EventLoop, SimulationError};
use crate::engine::loss::{FIRST_LOSS, MAX_EVENTS, MAX_REACTION_TIME};
use crate::model::Model;
use crate::model::measure::Condition;
use std::sync::atomic::{AtomicBool, Ordering};

/// Tolerance of the bisection: 10 ms. A bracket of a minute then takes 13 steps.
const PRECISION: Nanos = Nanos(10_000_000);

/// Longest delay after the loss of `first` at which the loss of `second` still stops the service.
/// `phases` is the seed and replication that fix the timer offsets. Returns `None` if a delay of
/// `rest` stops it too, or a delay of zero does not.
pub fn longest<const W: usize>(
    model: &Model<W>,
    service: usize,
    (first, second): (Node, Node),
    rest: Nanos,
    phases: (u64, u64),
) -> Result<Option<Nanos>, SimulationError> {
    longest_until(
        model,
        service,
        (first, second),
        rest,
        phases,
        &AtomicBool::new(false),
    )
}

/// Like [`longest`], but returns `None` soon after `stop` is set.
pub fn longest_until<const W: usize>(
    model: &Model<W>,
    service: usize,
    (first, second): (Node, Node),
    rest: Nanos,
    (seed, replication): (u64, u64),
    stop: &AtomicBool,
) -> Result<Option<Nanos>, SimulationError> {
    let stopped = || stop.load(Ordering::Relaxed);
    // Returns false if cancelled.
    let run_until = |event_loop: &mut EventLoop<'_, W>, end: Nanos| {
        while !stopped() && event_loop.advance(end).is_some() {}
        event_loop.failure().map(|()| !stopped())
    };
    let mut event_loop = EventLoop::new(model, false, MAX_EVENTS).remembering();
    let mut stops = |gap: Nanos| -> Result<bool, SimulationError> {
        event_loop.begin(seed, replication)?;
        let at = FIRST_LOSS + gap;
        for (node, at) in [(first, FIRST_LOSS), (second, at)] {
            if !run_until(&mut event_loop, at)? {
                return Ok(false);
            }
            event_loop.obey(at, &power_off(node))?;
        }
        run_until(&mut event_loop, at + MAX_REACTION_TIME)?;
        let reading = model.services()[service].read(event_loop.state());
        Ok(reading.condition > Condition::Degraded)
    };
    let (mut low, mut high) = (Nanos::ZERO, rest);
    if !stops(low)? || stops(high)? {
        return Ok(None);
    }
    while high.since(low) > PRECISION && !stopped() {
        let middle = Nanos(low.0 + (high.0 - low.0) / 2);
        if stops(middle)? {
            low = middle;
        } else {
            high = middle;
        }
    }
    Ok((!stopped()).then_some(low))
}

fn power_off<const W: usize>(node: Node) -> Command<W> {
    Command::Nodes(NodeCommand::PowerOff, NodeSet::single(node))
}
