//! Turns a daemon's settings into parameters of its model, by the tables `[settings]` of
//! `models/*/import.toml`. Hosts, containers and pods differ only in how they find a setting.

use crate::configuration::amount::{self, Unit};
use crate::configuration::draft::{Protocol, quoted};
use crate::configuration::item::{Item, is_alike};
use crate::configuration::syntax::shape::is_among;
use crate::data::import::{self, Setting, ValueType};
use std::collections::BTreeMap;

/// Writes the parameters of a table. `find` looks up a setting by a name in that table.
pub(super) fn write<'a>(
    protocol: &mut Protocol,
    table: &str,
    find: impl Fn(&str) -> Option<&'a Item>,
) {
    write_values(protocol, table, |setting| {
        let item = setting.names().find_map(&find)?;
        let value = value(setting, &item.value);
        // Tags such as `latest` are usual, and name no release.
        (value.is_some() || !setting.is_release()).then_some((item, value))
    });
}

/// The same for settings that come with their values. A value that is `None` becomes a guess.
pub(super) fn write_values<'a>(
    protocol: &mut Protocol,
    table: &str,
    find: impl Fn(&Setting) -> Option<(&'a Item, Option<String>)>,
) {
    let mut is_on = BTreeMap::new();
    for setting in import::settings(table)
        .iter()
        .filter(|it| !it.indirect && !it.per_member)
    {
        let key = setting.parameter.as_str();
        let holds = |other: &String| is_on.get(other.as_str()) == Some(&true);
        if is_on.contains_key(key)
            || !setting.needs.iter().all(holds)
            || setting.unless.iter().any(holds)
        {
            continue;
        }
        match (find(setting), &setting.absent) {
            (Some((item, Some(value))), _) => {
                if setting.always {
                    protocol.table.from(key, literal(&value), item);
                } else {
                    protocol.from(key, literal(&value), item);
                }
                is_on.insert(key, !is_among(&value, "false 0"));
            }
            (Some((item, None)), _) => _ = protocol.strange(key, item),
            (None, Some(value)) => {
                let name = setting.names().next().unwrap_or(key);
                protocol.put(key, literal(value), &format!("default of {name}"));
            }
            (None, None) => {}
        }
    }
}

/// A value as TOML.
pub(super) fn literal(value: &str) -> String {
    if value.parse::<i64>().is_ok() || value.parse::<bool>().is_ok() {
        value.to_owned()
    } else {
        quoted(value)
    }
}

/// The value of a parameter. It holds only numbers and words of the table, and so no secret.
pub(super) fn value(setting: &Setting, text: &str) -> Option<String> {
    let text = text.trim();
    for word in setting.words.split_whitespace() {
        let (written, meant) = word.split_once('=').unwrap_or((word, word));
        if is_alike(written, text) {
            return Some(meant.to_owned());
        }
    }
    let time = |unit| {
        let upper = text.to_ascii_uppercase();
        let seconds = amount::seconds(text, unit).or_else(|| amount::seconds(&upper, unit))?;
        (seconds > 0.0 || !setting.positive).then(|| amount::duration(seconds))
    };
    match setting.kind {
        ValueType::Word => None,
        ValueType::Present => Some("true".to_owned()),
        ValueType::Flag => Some(amount::switch(text)?.to_string()),
        ValueType::Count => text.parse::<i64>().ok().map(|count| count.to_string()),
        ValueType::Seconds => time(Unit::Seconds),
        ValueType::Milliseconds => time(Unit::Milliseconds),
        ValueType::Bytes => size(text, "B"),
        ValueType::Mebibytes => size(text, "MiB"),
        ValueType::Segments => Some(format!("{}MiB", text.parse::<u32>().ok()?.checked_mul(16)?)),
        ValueType::Release => Some(tag(setting, text)?.join(".")),
        ValueType::Series => Some(tag(setting, text)?[..2].join(".")),
    }
}

/// `300M` or `1GB`, which all these daemons count in powers of two.
fn size(text: &str, plain_unit: &str) -> Option<String> {
    let digits = text.trim_end_matches(|letter: char| !letter.is_ascii_digit());
    let unit = match text[digits.len()..].trim().to_ascii_uppercase().as_str() {
        "" => plain_unit,
        "K" | "KB" => "KiB",
        "M" | "MB" => "MiB",
        "G" | "GB" => "GiB",
        "T" | "TB" => "TiB",
        _ => return None,
    };
    Some(format!("{}{unit}", digits.parse::<u64>().ok()?))
}

/// The release of a daemon, if its table has one and its image names it.
pub(super) fn release(table: &str, image: &str) -> Option<String> {
    let setting = import::settings(table).iter().find(|it| it.is_release())?;
    value(setting, image.rsplit('/').next()?)
}

/// The two or three numbers in the tag of an image.
fn tag<'a>(setting: &Setting, image: &'a str) -> Option<Vec<&'a str>> {
    let mut starts = setting.images.split_whitespace();
    if !setting.images.is_empty() && !starts.any(|start| image.starts_with(start)) {
        return None;
    }
    let (_, tag) = image.split('@').next()?.rsplit_once(':')?;
    let numbers = Vec::from_iter(tag.trim_start_matches('v').split('-').next()?.split('.'));
    let is_release =
        (2..=3).contains(&numbers.len()) && numbers.iter().all(|it| it.parse::<u8>().is_ok());
    is_release.then_some(numbers)
}
