//! Is a memory worth its price? Counted in work and not in seconds, so that it is the same on every
//! machine. The unit is one call of a step to its timers with the code around it, about 25 ns.

/// To learn a step costs so much, and one more for so many bytes of a state.
const PRICE: f64 = 20.0;
const BYTES: f64 = 256.0;
/// At first everything is new: a memory may cost as much as so many steps before it saves any,
/// for each call of a step up to so many: the more systems, the longer until they repeat themselves.
const ADVANCE: f64 = 10_000.0;
const MOST_CALLS: f64 = 12.0;

pub struct Worth {
    price: f64,
    /// Steps that were learnt, and their calls.
    learnt: u64,
    calls: u64,
    /// All events when the last one was learnt.
    events: u64,
    /// What learning has cost more than known steps have saved since.
    debt: f64,
}

impl Worth {
    pub fn new(state_bytes: usize) -> Worth {
        Worth {
            price: PRICE + state_bytes as f64 / BYTES,
            learnt: 0,
            calls: 0,
            events: 0,
            debt: 0.0,
        }
    }

    /// A step with so many calls was learnt at this event: should the memory be kept?
    pub fn after(&mut self, calls: u64, events: u64) -> bool {
        self.learnt += 1;
        self.calls += calls;
        let work = (self.calls as f64 / self.learnt as f64).max(1.0);
        let known = events.saturating_sub(self.events + 1);
        self.events = events;
        self.debt = (self.debt - known as f64 * work).max(0.0) + self.price;
        self.debt <= ADVANCE * work.min(MOST_CALLS).powi(2)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn dear_steps_are_worth_remembering_sooner_than_cheap_ones() {
        let is_kept = |calls, one_new_in: u64| {
            let mut worth = Worth::new(4096);
            (1..100_000).all(|step| worth.after(calls, step * one_new_in))
        };
        assert!(is_kept(40, 4) && !is_kept(40, 1));
        assert!(is_kept(1, 100) && !is_kept(1, 4));
    }
}
