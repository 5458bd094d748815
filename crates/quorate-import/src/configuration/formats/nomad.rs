//! The configuration of a Nomad agent, in HCL or JSON.

use super::{Format, Looks};
use crate::configuration::item::Item;
use crate::configuration::source::Source;

pub const FORMAT: Format = Format {
    is,
    read: super::plain::document,
    ..Format::named("nomad", "Nomad agent configuration")
};

fn is(looks: &Looks<'_>) -> bool {
    let is_role = |item: &Item| {
        (item.is("server") || item.is("client")) && item.get("enabled").is_some_and(Item::is_on)
    };
    let is_marked = looks.path.contains("nomad") || looks.text.contains("bootstrap_expect");
    (looks.name.ends_with(".hcl") || looks.name.ends_with(".json") && is_marked)
        && (FORMAT.read)(&Source::new("", looks.path, looks.text.to_owned()))
            .0
            .iter()
            .any(is_role)
}
