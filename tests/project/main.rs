//! The project itself: architecture, compatibility, and the examples in the docs.

#[path = "../support/mod.rs"]
mod support;

mod architecture;
mod protocol_docs;
mod published;
mod readme;
mod scenario_docs;
mod systems;
mod wording;
