//! corosync.conf: `key: value` in blocks.

use super::{Format, Looks, Reading};
use crate::configuration::amount::Unit;
use crate::configuration::item::Item;
use crate::configuration::source::{Place, Problem, Source};
use crate::configuration::syntax::statements::{Dialect, Statement, statements};
use std::sync::Arc;

pub const FORMAT: Format = Format {
    is,
    read,
    times: &[
        ("token", Unit::Milliseconds),
        ("token_retransmit", Unit::Milliseconds),
        ("token_coefficient", Unit::Milliseconds),
        ("hold", Unit::Milliseconds),
        ("join", Unit::Milliseconds),
        ("consensus", Unit::Milliseconds),
        ("merge", Unit::Milliseconds),
        ("timeout", Unit::Milliseconds),
        ("sync_timeout", Unit::Milliseconds),
        ("last_man_standing_window", Unit::Milliseconds),
        ("knet_ping_interval", Unit::Milliseconds),
        ("knet_ping_timeout", Unit::Milliseconds),
    ],
    ..Format::named("corosync", "corosync.conf")
};

const DIALECT: Dialect = Dialect {
    line_comments: &['#'],
    blocks: true,
    ..Dialect::PLAIN
};

fn is(looks: &Looks<'_>) -> bool {
    let settings = [
        "ring0_addr",
        "nodeid",
        "bindnetaddr",
        "expected_votes",
        "provider",
        "secauth",
    ];
    looks.directive(&["totem", "nodelist", "quorum"])
        && (looks.directive(&settings) || looks.name.contains("corosync"))
}

fn read(source: &Arc<Source>) -> Reading {
    let (found, mut problems) = statements(source, &DIALECT);
    let items = items(&found, source, &mut problems);
    (items, problems)
}

fn items(statements: &[Statement], source: &Arc<Source>, problems: &mut Vec<Problem>) -> Vec<Item> {
    let mut one = |statement: &Statement| {
        if let Some(block) = &statement.block {
            let inside = items(block, source, problems);
            return Item::new(statement.word(0), "", source, statement.span()).with(inside);
        }
        let written = statement.rest(0, source);
        if !written.contains(':') {
            let place = Place::new(source, statement.span());
            problems.push(Problem::new(place, "expected a section or `key: value`"));
        }
        let (key, value) = written.split_once(':').unwrap_or((written, ""));
        Item::new(key.trim(), value.trim(), source, statement.span())
    };
    statements.iter().map(&mut one).collect()
}
