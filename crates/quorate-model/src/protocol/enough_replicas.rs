//! `min-replicas-to-write` of Redis: a master without enough replicas that have answered lately
//! takes no writes. So a master that is cut off stops by itself what would be lost.

use super::Site;
use crate::automaton::{Delay, Nanos, Node, SetId, Step, Timer};
use crate::scenario::error::Result;

/// How many replicas a master needs, and how long a silent one counts.
pub struct EnoughReplicas {
    wanted: usize,
    lag: Delay,
}

/// The replicas of a master.
#[derive(Clone, Copy)]
pub struct Connected {
    /// Those that answer.
    pub linked: usize,
    /// Those that are gone without a word: they count until their last answer is too old.
    pub silent: usize,
}

impl EnoughReplicas {
    pub fn read(site: &Site<'_>) -> Result<Self> {
        let p = site.parameters;
        let lag = p.duration("min_replicas_max_lag")?;
        Ok(EnoughReplicas {
            wanted: p.integer("min_replicas_to_write", 0, 1024)? as usize,
            // Replicas answer every second, and whole seconds are compared.
            lag: Delay::Uniform {
                low: lag,
                high: lag + Nanos::SECOND,
            },
        })
    }

    /// Does any master have to ask?
    pub fn matter(&self) -> bool {
        self.wanted > 0
    }

    /// Puts a master among those that refuse writes, or takes it out.
    pub fn tend<const W: usize>(
        &self,
        master: Node,
        replicas: Connected,
        (refusing, timer): (SetId, Timer),
        step: &mut Step<'_, W>,
    ) {
        if replicas.linked >= self.wanted {
            step.cancel(timer);
            step.remove(refusing, master);
        } else if replicas.linked + replicas.silent < self.wanted {
            step.cancel(timer);
            step.insert(refusing, master);
        } else if !step.has(refusing, master) && !step.is_armed(timer) {
            step.arm(timer, self.lag);
        }
    }
}
