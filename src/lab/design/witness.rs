//! Writes the edits of [`quorate_core::scenario::witness`] into a scenario's text.

use super::layout::Layout;
use super::{Refusable, machines, sites};
use crate::api::draft::Draft;
use quorate_core::diagnostic::message;
pub(super) use quorate_core::scenario::witness::NAME;
use quorate_core::scenario::witness::{self};

/// The names of the machines that do nothing but vote.
pub(super) fn all(layout: &Layout) -> Vec<String> {
    witness::all(&layout.document)
        .into_iter()
        .map(|machine| machine.name)
        .collect()
}

pub(super) fn is_misfit(layout: &Layout) -> bool {
    witness::is_misfit(&layout.document)
}

pub(super) fn add(layout: &Layout, site: Option<&str>, draft: &mut Draft) -> Refusable {
    draft.apply(witness::add(&layout.document)?)?;
    layout.check_size_limit()?;
    let peers = witness::peers(&layout.document)[0].name();
    if let Some(group) = layout
        .groups
        .iter()
        .find(|group| Some(group.name.as_str()) == peers)
    {
        layout.write(
            &sites::with_machine(layout, NAME, &group.machines, site)?,
            draft,
        )?;
    }
    layout.follow_quorums(draft)
}

pub(super) fn remove(layout: &Layout, name: &str, draft: &mut Draft) -> Refusable {
    let machine = witness::all(&layout.document)
        .into_iter()
        .find(|machine| machine.name == name);
    draft.apply(witness::dismiss(
        &layout.document,
        &machine.ok_or_else(|| message("board-no-witness"))?,
    ))?;
    machines::remove_group(layout, layout.group_of(name)?, draft)
}
