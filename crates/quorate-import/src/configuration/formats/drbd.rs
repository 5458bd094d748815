//! drbd.conf and its resources, of DRBD 8.3 to 9.

use super::{Format, Looks, Reading};
use crate::configuration::amount::Unit;
use crate::configuration::item::Item;
use crate::configuration::source::Source;
use crate::configuration::syntax::statements::{Dialect, Statement, statements};
use std::sync::Arc;

pub const FORMAT: Format = Format {
    is,
    read,
    times: &[
        ("timeout", Unit::Tenths),
        ("ping-timeout", Unit::Tenths),
        ("disk-timeout", Unit::Tenths),
        ("ping-int", Unit::Seconds),
        ("connect-int", Unit::Seconds),
        ("wfc-timeout", Unit::Seconds),
        ("degr-wfc-timeout", Unit::Seconds),
        ("outdated-wfc-timeout", Unit::Seconds),
    ],
    ..Format::named("drbd", "DRBD resources")
};

const DIALECT: Dialect = Dialect {
    comments: &['#'],
    quotes: &['"'],
    blocks: true,
    semicolons: true,
    ..Dialect::PLAIN
};

fn is(looks: &Looks<'_>) -> bool {
    looks.directive(&["resource", "common"])
        && looks.directive(&[
            "on",
            "net",
            "device",
            "volume",
            "meta-disk",
            "connection",
            "floating",
        ])
        || looks.directive(&["common"])
            && looks.directive(&["handlers", "startup", "disk", "syncer"])
        || looks.text.contains("drbd.d/") && looks.directive(&["include"])
}

fn read(source: &Arc<Source>) -> Reading {
    let (found, problems) = statements(source, &DIALECT);
    (items(&found, source), problems)
}

fn items(statements: &[Statement], source: &Arc<Source>) -> Vec<Item> {
    statements.iter().map(|one| item(one, source)).collect()
}

fn item(statement: &Statement, source: &Arc<Source>) -> Item {
    let (key, span) = (statement.word(0), statement.span());
    if let Some(block) = &statement.block {
        let inside = items(block, source);
        let name = statement.words.get(1).map_or("", |word| &word.text);
        return Item::new(key, "", source, span).named(name).with(inside);
    }
    let last = statement.words.last().map_or("", |word| &word.text);
    match key {
        // `address ipv4 10.0.0.1:7789`
        "address" => Item::new(key, last, source, span),
        // `host alpha address 10.0.0.1:7789`
        "host" => Item::new(key, last, source, span).named(statement.word(1)),
        _ => Item::new(key, statement.rest(1, source), source, span),
    }
}
