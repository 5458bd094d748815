//! The tables of a TOML document and their comments. toml_edit attaches every comment to what follows
//! it, so the comments at the end of a table would move or vanish with the next one.

use quorate_core::sort::Sort;
use std::collections::BTreeMap;
use toml_edit::{Item, Table};

pub(super) fn each_table(item: &mut Item, visit: &mut dyn FnMut(&mut Table)) {
    let tables = match item {
        Item::Table(table) => vec![table],
        Item::ArrayOfTables(tables) => tables.iter_mut().collect(),
        _ => Vec::new(),
    };
    for table in tables {
        visit(table);
        table
            .iter_mut()
            .for_each(|(_, inner)| each_table(inner, visit));
    }
}

/// The comments and blank lines above the header of a table.
pub(super) fn comment(table: &Table) -> &str {
    let prefix = table.decor().prefix();
    prefix
        .and_then(|prefix| prefix.as_str())
        .unwrap_or_default()
}

/// Removes the comments up to the first blank line, which belong to the table before.
pub(super) fn take_trailing_comments(table: &mut Table) -> Option<String> {
    let text = comment(table).to_owned();
    let end = text.find("\n\n").filter(|_| text.starts_with('#'))? + 1;
    table.decor_mut().set_prefix(&text[end..]);
    Some(text[..end].to_owned())
}

/// Visits each table that has a header, with the position of the header before it.
fn with_previous(root: &mut Table, visit: &mut dyn FnMut(&mut Table, Option<isize>)) {
    let position = |table: &Table| {
        table
            .position()
            .filter(|_| !table.is_implicit() && !table.is_dotted())
    };
    let mut all = Vec::new();
    for (_, item) in root.iter_mut() {
        each_table(item, &mut |table| all.extend(position(table)));
    }
    all.order();
    for (_, item) in root.iter_mut() {
        each_table(item, &mut |table| {
            if let Some(at) = position(table) {
                visit(
                    table,
                    all[..all.partition_point(|other| *other < at)]
                        .last()
                        .copied(),
                );
            }
        });
    }
}

/// Takes out all trailing comments, by the position of the table that they belong to.
pub(super) fn detach_trailing_comments(root: &mut Table) -> BTreeMap<Option<isize>, String> {
    let mut all = BTreeMap::new();
    with_previous(root, &mut |table, previous| {
        all.extend(take_trailing_comments(table).map(|text| (previous, text)))
    });
    all
}

/// Puts detached comments back at the ends of the tables that remain.
pub(super) fn attach_trailing_comments(
    root: &mut Table,
    comments: &BTreeMap<Option<isize>, String>,
) {
    with_previous(root, &mut |table, previous| {
        if let Some(trailing) = comments.get(&previous) {
            let text = format!("{trailing}{}", comment(table));
            table.decor_mut().set_prefix(text);
        }
    });
}
