//! The configuration of a Vault server with Consul or integrated storage, in HCL or JSON.

use super::{Format, Looks};
use crate::configuration::item::Item;
use crate::configuration::source::Source;
use crate::configuration::syntax::shape::{contains_any, extension, is_among};

pub const FORMAT: Format = Format {
    is,
    read: super::plain::document,
    ..Format::named("vault", "Vault server configuration")
};

/// The kind of its storage and the settings, if it is a kind that is modelled.
pub fn storage(items: &[Item]) -> Option<(&'static str, &Item)> {
    ["consul", "raft"].into_iter().find_map(|kind| {
        let block = items.iter().find_map(|item| {
            match item.key.split_once(' ').unwrap_or((&item.key, "")) {
                ("storage" | "backend", "") => item.get(kind),
                ("storage" | "backend", label) => (label.trim() == kind).then_some(item),
                _ => None,
            }
        });
        Some((kind, block?))
    })
}

fn is(looks: &Looks<'_>) -> bool {
    is_among(extension(looks.name), "hcl json conf")
        && contains_any(looks.text, &["listener", "disable_mlock"])
        && storage(&(FORMAT.read)(&Source::new("", looks.path, looks.text.to_owned())).0).is_some()
}
