//! Kinds of protocol that a program adds to the built-in ones while it runs.
//!
//! The list belongs to the process, because models are built in many places that have only a
//! scenario, and a scenario names its protocols by their kinds.

use super::{CATALOGUE, Protocol, ProtocolContext};
use crate::automaton::{MAX_NODES, Registry};
use crate::scenario::defaults::presets;
use crate::scenario::error::Result;
use std::any::{Any, TypeId};
use std::sync::{PoisonError, RwLock, RwLockReadGuard};

/// A kind of protocol of your own. Once it is registered, a scenario uses it as it uses a built-in
/// one: `[protocol.NAME]` with `kind = "..."`.
pub trait ProtocolKind: 'static {
    /// The value of `kind` in scenarios.
    const NAME: &'static str;

    /// The parameters with their defaults, as TOML. Each has a `value`, a `source` and a `basis`,
    /// which is `vendor`, `measured`, `cited` or `assumed`.
    const PARAMETERS: &'static str;

    /// Builds one instance: reads its parameters, and registers its signals and timers. `W` is the
    /// number of machine words in a node set.
    fn build<const W: usize>(
        context: &ProtocolContext<'_>,
        registry: &mut Registry<W>,
    ) -> Result<Box<dyn Protocol<W>>>;
}

/// The widths of node sets in machine words, for up to 64 nodes and for the largest scenario.
const NARROW: usize = 1;
const WIDE: usize = MAX_NODES / 64;

type Constructor<const W: usize> =
    fn(&ProtocolContext<'_>, &mut Registry<W>) -> Result<Box<dyn Protocol<W>>>;

/// A registered kind. A generic function cannot be stored, so it has one for each node-set width.
struct RegisteredKind {
    name: &'static str,
    implementation: TypeId,
    narrow: Constructor<NARROW>,
    wide: Constructor<WIDE>,
}

struct Kinds {
    registered: Vec<RegisteredKind>,
    /// The name and the parameter file of each kind, the built-in ones first.
    catalogue: &'static [(&'static str, &'static str)],
}

static KINDS: RwLock<Kinds> = RwLock::new(Kinds {
    registered: Vec::new(),
    catalogue: CATALOGUE,
});

fn kinds() -> RwLockReadGuard<'static, Kinds> {
    KINDS.read().unwrap_or_else(PoisonError::into_inner)
}

/// Another kind, or a preset of one, already has the name.
#[derive(Debug)]
pub struct NameTaken;

/// Adds a kind. Adding the same one again has no effect.
pub fn register<K: ProtocolKind>() -> std::result::Result<(), NameTaken> {
    let mut kinds = KINDS.write().unwrap_or_else(PoisonError::into_inner);
    let implementation = TypeId::of::<K>();
    if (kinds.registered.iter()).any(|kind| kind.implementation == implementation) {
        return Ok(());
    }
    let has_the_name = |(name, parameters): &(&str, &str)| {
        *name == K::NAME || presets(parameters).any(|preset| preset == K::NAME)
    };
    if kinds.catalogue.iter().any(has_the_name) {
        return Err(NameTaken);
    }
    // Readers borrow the catalogue without the lock, so each version of it is kept for good.
    kinds.catalogue = [kinds.catalogue, &[(K::NAME, K::PARAMETERS)]]
        .concat()
        .leak();
    kinds.registered.push(RegisteredKind {
        name: K::NAME,
        implementation,
        narrow: K::build::<NARROW>,
        wide: K::build::<WIDE>,
    });
    Ok(())
}

/// The name and the parameter file of every built-in and registered kind.
pub fn catalogue() -> &'static [(&'static str, &'static str)] {
    kinds().catalogue
}

/// The function that builds a registered kind with node sets of `W` words.
pub(super) fn constructor<const W: usize>(name: &str) -> Option<Constructor<W>> {
    let kinds = kinds();
    let kind = kinds.registered.iter().find(|kind| kind.name == name)?;
    let both: [&dyn Any; 2] = [&kind.narrow, &kind.wide];
    both.iter()
        .find_map(|constructor| constructor.downcast_ref().copied())
}
