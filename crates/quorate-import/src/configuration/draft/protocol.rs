//! Writes the table of a protocol from the settings of a daemon.

use super::{Draft, Table, quoted};
use crate::configuration::amount;
use crate::configuration::item::Item;

/// The table of a protocol. It only says what differs from the defaults of the model.
pub struct Protocol {
    pub table: Table,
    pub(super) defaults: toml::Table,
    /// Are settings told what became of them? Not by a table that is only tried.
    pub marks: bool,
}

impl Protocol {
    /// One of the many things that a protocol is told of by name, e.g. a resource of Pacemaker.
    pub fn part(draft: &Draft<'_>, kind: &str, header: &str, list: &str) -> Protocol {
        let text = draft.catalogue.iter().find(|(known, _)| *known == kind);
        let defaults: Option<toml::Table> = text.and_then(|(_, text)| toml::from_str(text).ok());
        let one = defaults
            .as_ref()
            .and_then(|all| all.get(list)?.get("*")?.as_table());
        Protocol {
            table: Table::new(header),
            defaults: one.cloned().unwrap_or_default(),
            marks: true,
        }
    }

    /// A value that was made from a setting.
    pub fn from(&mut self, key: &str, value: impl Into<String>, item: &Item) -> &mut Protocol {
        let value = value.into();
        if self.marks {
            item.used(format!("{}.{key}", self.table.header));
        }
        self.put(key, value, &item.place.to_string())
    }

    /// A value that was made out of several settings, or that the daemon takes when none is given.
    pub fn put(&mut self, key: &str, value: impl Into<String>, comment: &str) -> &mut Protocol {
        let value = value.into();
        if !self.is_default(key, &value) {
            self.table.put(key, value, comment);
        }
        self
    }

    /// A time, if the setting is there and says one.
    pub fn time(&mut self, key: &str, item: Option<&Item>) -> &mut Protocol {
        match item.map(|item| (item, item.seconds())) {
            Some((item, Some(seconds))) => self.from(key, quoted(&amount::duration(seconds)), item),
            Some((item, None)) => self.strange(key, item),
            None => self,
        }
    }

    /// A value that is set somewhere else, such as `$TIMEOUT`: the default stays, and is said to.
    pub(crate) fn strange(&mut self, key: &str, item: &Item) -> &mut Protocol {
        let (place, value) = (&item.place, item.value.replace('\n', " "));
        self.table.defaulted.push(place.to_string());
        self.table.remark(format!(
            "{key}: cannot interpret {value} at {place}; the default is used."
        ));
        self
    }

    /// The value as a string, if the setting is there.
    pub(crate) fn text(&mut self, key: &str, item: Option<&Item>) -> &mut Protocol {
        match item {
            Some(item) => self.from(key, quoted(&item.value), item),
            None => self,
        }
    }

    /// A word that is one of a few, and what the model calls it.
    pub fn word(
        &mut self,
        key: &str,
        item: Option<&Item>,
        known: &[(&str, &str)],
    ) -> &mut Protocol {
        let Some(item) = item else {
            return self;
        };
        match known
            .iter()
            .find(|(word, _)| item.value.eq_ignore_ascii_case(word))
        {
            Some((_, word)) => self.from(key, quoted(word), item),
            None => self.strange(key, item),
        }
    }

    /// `true`, if the setting is there: what only stands there is on.
    pub fn flag_if(&mut self, key: &str, item: Option<&Item>) -> &mut Protocol {
        if let Some(item) = item {
            self.from(key, "true", item);
        }
        self
    }

    /// A whole number, if the setting is there and says one.
    pub fn number(&mut self, key: &str, item: Option<&Item>) -> &mut Protocol {
        match item.map(|item| (item, item.number())) {
            Some((item, Some(number))) if number.is_finite() && number.abs() < 1e15 => {
                self.from(key, format!("{}", number.round()), item)
            }
            Some((item, _)) => self.strange(key, item),
            None => self,
        }
    }

    /// `true` or `false`, if the setting is there.
    pub fn flag(&mut self, key: &str, item: Option<&Item>) -> &mut Protocol {
        match item.map(|item| (item, amount::switch(&item.value))) {
            Some((item, Some(is_on))) => self.from(key, is_on.to_string(), item),
            Some((item, None)) => self.strange(key, item),
            None => self,
        }
    }

    /// Is this what the model takes anyway?
    fn is_default(&self, key: &str, value: &str) -> bool {
        let parts = key.split('.').map(|part| part.trim_matches('"'));
        let mut found = None;
        let mut table = &self.defaults;
        for part in parts {
            found = table.get(part).or_else(|| table.get("*"));
            match found.and_then(toml::Value::as_table) {
                Some(inner) => table = inner,
                None => return false,
            }
        }
        let default = found.and_then(|item| item.get("value"));
        let written: Option<toml::Table> = toml::from_str(&format!("x = {value}")).ok();
        let written = written.as_ref().and_then(|table| table.get("x"));
        let seconds = |value: &toml::Value| amount::seconds(value.as_str()?, amount::Unit::Seconds);
        match default.zip(written) {
            Some((a, b)) => a == b || seconds(a).is_some_and(|one| Some(one) == seconds(b)),
            None => false,
        }
    }
}
