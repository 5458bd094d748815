//! A scenario text that is being edited. Comments and layout are kept.
//!
//! Paths are those of overrides: `node.db.count` is `count` in the `[[node]]` table named `db`.

use quorate_core::diagnostic::{Diagnostic, message};
use quorate_core::scenario::witness::Edits;
use toml_edit::{ArrayOfTables, DocumentMut, Item, Table, TableLike, Value};

/// A result, or the reason why an edit is refused.
pub(crate) type Refusable<T = ()> = Result<T, Box<Diagnostic>>;

/// The top-level lists whose tables are found by name.
const LISTS: [&str; 4] = ["node", "component", "shock", "partition"];

#[derive(Clone)]
pub(crate) struct Draft {
    pub document: DocumentMut,
    /// Phrases of comments that the edit makes untrue, with their replacements.
    reworded: Vec<(String, String)>,
    /// The paths that must be absent afterwards. With `extends`, they may be in another file.
    pub removed: Vec<String>,
    /// What changed besides the edit itself.
    pub changes: Vec<Diagnostic>,
}

impl Draft {
    pub fn new(text: &str) -> Result<Draft, String> {
        Ok(Draft {
            document: text
                .parse::<DocumentMut>()
                .map_err(|error| error.to_string())?,
            reworded: Vec::new(),
            removed: Vec::new(),
            changes: Vec::new(),
        })
    }

    pub fn text(&self) -> String {
        let text = self.document.to_string();
        self.reworded
            .iter()
            .fold(text, |text, (old, new)| text.replace(old, new))
    }

    pub fn reword(&mut self, old: String, new: String) {
        self.reworded.push((old, new));
    }

    /// Sets a value, and creates the tables that lead to it.
    pub fn set(&mut self, path: &str, mut value: Value) -> Refusable {
        let (table, key) = self.parent(path, true).ok_or_else(|| not_editable(path))?;
        match table.get_mut(key).and_then(Item::as_value_mut) {
            Some(old) => {
                *value.decor_mut() = old.decor().clone();
                *old = value;
            }
            None => {
                table.remove(key);
                table.insert(key, Item::Value(value));
            }
        }
        Ok(())
    }

    /// Sets a value that is given as TOML.
    pub fn set_toml(&mut self, path: &str, toml: &str) -> Refusable {
        self.set(path, toml.parse().map_err(|_| not_editable(path))?)
    }

    pub fn apply(&mut self, edits: Edits) -> Refusable {
        self.changes.extend(edits.remarks);
        for (path, value) in edits.list {
            match value {
                Some(toml) => self.set_toml(&path, &toml)?,
                None => self.remove(&path),
            }
        }
        Ok(())
    }

    /// Sets and reports a value that depends on the edit.
    pub fn adjust(&mut self, path: &str, toml: &str) -> Refusable {
        let change = message("board-adjusted").value("path", path.trim_start_matches("protocol."));
        self.report(change.value("value", toml));
        self.set_toml(path, toml)
    }

    /// Gives a group the settings that another has in an earlier text, with their comments.
    pub fn copy_group(&mut self, earlier: &mut Draft, from: &str, to: &str) {
        let (from, to) = (format!("node.{from}.name"), format!("node.{to}.name"));
        if let Some(((from, _), (to, _))) =
            earlier.parent(&from, false).zip(self.parent(&to, false))
        {
            for (key, item) in from
                .iter()
                .filter(|(key, _)| !["name", "count"].contains(key))
            {
                to.insert(key, item.clone());
            }
        }
    }

    pub fn set_names(&mut self, path: &str, names: &[String]) -> Refusable {
        match names {
            [name] if path.ends_with(".on") => self.set(path, name.into()),
            _ => self.set(path, names.iter().collect()),
        }
    }

    /// Removes a value or table from the design.
    pub fn remove(&mut self, path: &str) {
        self.removed.push(path.to_owned());
        self.unset(path);
    }

    /// Removes a value or table from this text, if it is there.
    pub fn unset(&mut self, path: &str) {
        match path.split_once('.') {
            Some((list, name)) if LISTS.contains(&list) && !name.contains('.') => {
                if let Some(tables) = self.list(list) {
                    tables.retain(|table| !is_named(table, name));
                }
            }
            _ => {
                if let Some((table, key)) = self.parent(path, false) {
                    table.remove(key);
                }
            }
        }
    }

    /// A top-level list as `[[name]]` tables, however it was written.
    pub fn list(&mut self, name: &str) -> Option<&mut ArrayOfTables> {
        if !self.document.contains_array_of_tables(name) {
            let tables = match self.document.remove(name).map(Item::into_table) {
                None => ArrayOfTables::new(),
                Some(Ok(single)) => std::iter::once(single).collect(),
                Some(Err(inline)) => inline.into_array_of_tables().unwrap_or_default(),
            };
            self.document.insert(name, Item::ArrayOfTables(tables));
        }
        self.document.get_mut(name)?.as_array_of_tables_mut()
    }

    /// The table that holds the last key of a path, and that key.
    fn parent<'p>(&mut self, path: &'p str, create: bool) -> Option<(&mut dyn TableLike, &'p str)> {
        let keys: Vec<&str> = path.split('.').collect();
        let (last, keys) = keys.split_last()?;
        let (mut table, start): (&mut dyn TableLike, usize) = match keys {
            [list, name, ..] if LISTS.contains(list) => {
                let tables = self.list(list)?;
                if create && !tables.iter().any(|table| is_named(table, name)) {
                    let mut new = Table::new();
                    new.insert("name", toml_edit::value(*name));
                    tables.push(new);
                }
                (tables.iter_mut().find(|table| is_named(table, name))?, 2)
            }
            _ => (self.document.as_table_mut(), 0),
        };
        for (depth, key) in keys.iter().enumerate().skip(start) {
            if create && !table.contains_key(key) {
                // `[protocol.NAME]` gets a header; below it, keys are dotted.
                let mut new = Table::new();
                new.set_implicit(true);
                new.set_dotted(depth > 1);
                table.insert(key, Item::Table(new));
            }
            table = table.get_mut(key)?.as_table_like_mut()?;
        }
        Some((table, *last))
    }

    /// Records what an edit has changed.
    pub fn report(&mut self, change: Diagnostic) {
        self.changes.push(change);
    }
}

pub(crate) fn is_named(table: &Table, name: &str) -> bool {
    table.get("name").and_then(Item::as_str) == Some(name)
}

pub(crate) fn not_editable(path: &str) -> Diagnostic {
    message("board-not-editable").value("path", path)
}
