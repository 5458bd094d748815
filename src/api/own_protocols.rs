//! Protocols of your own: model a system in your program, and use it in scenarios.
//!
//! 1. Write an [`Automaton`](crate::automaton::Automaton), and mark it as a [`Protocol`].
//! 2. Give it a name and parameters with [`ProtocolKind`].
//! 3. Call [`register`] before you load a [`Design`](super::Design) that uses it.
//!
//! `examples/own_protocol.rs` is a whole program. Sweeps and studies know only the built-in kinds:
//! they reuse stored rows, and could not tell that your code has changed since.

use super::{Diagnostic, Error};
use quorate_model::protocol::registered;

pub use quorate_model::protocol::registered::ProtocolKind;
pub use quorate_model::protocol::{Protocol, ProtocolContext};
pub use quorate_model::world::process::ProcessSignals;

/// Makes a kind of protocol known to every design that this process loads from now on.
/// Registering the same kind again has no effect.
///
/// It fails if another kind has the same name.
pub fn register<K: ProtocolKind>() -> Result<(), Error> {
    registered::register::<K>().map_err(|registered::NameTaken| {
        Error::invalid(Diagnostic::error("protocol-name-taken").value("name", K::NAME))
    })
}
