//! Gray failures: when they are in effect (`faults`), and what they do to the network (`paths`) and
//! to nodes and processes (`symptoms`). A model without them has none of these automata.

pub mod faults;
pub mod paths;
pub(crate) mod per_path;
pub(crate) mod symptoms;
