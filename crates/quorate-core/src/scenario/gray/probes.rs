//! The gray failures that `explore` and `claims` inject of their own accord.

use super::read::Place;
use super::script::{Change, Injection};
use super::{Disk, Effect};
use crate::scenario::error::Origin;
use crate::scenario::faults::{Action, Names};

/// Slower than most heartbeats, and faster than the default client timeout.
pub const SLOW_DISK: Disk = Disk::Slow { latency_s: 2.0 };

/// Begins a fault of nodes, or of a link, that lasts until it is undone.
pub fn begin(effect: Effect, names: Names, is_link: bool, origin: &Origin) -> Action {
    let lasts_s = None;
    Action::from(Injection {
        change: Change::Begin { effect, lasts_s },
        place: Place { names, is_link },
        origin: origin.clone(),
    })
}

/// Undoes a disk or network fault of these nodes.
pub fn end(effect: &Effect, names: Names, origin: &Origin) -> Action {
    if effect.is_of_network() {
        return Action::Heal(names);
    }
    let is_link = false;
    Action::from(Injection {
        change: Change::DiskOk,
        place: Place { names, is_link },
        origin: origin.clone(),
    })
}
