//! Heartbeat, before Corosync took its place: ha.cf, and haresources with who has what.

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
        ("keepalive", Unit::Seconds),
        ("deadtime", Unit::Seconds),
        ("warntime", Unit::Seconds),
        ("initdead", Unit::Seconds),
        ("deadping", Unit::Seconds),
    ],
    ..Format::named("heartbeat", "Heartbeat ha.cf and haresources")
};

const DIALECT: Dialect = Dialect {
    comments: &['#'],
    joins: true,
    ..Dialect::PLAIN
};

/// Lines of ha.cf that name several things, each of which is one more.
const LISTS: [&str; 4] = ["node", "bcast", "serial", "ping"];

fn is(looks: &Looks<'_>) -> bool {
    let sure = ["deadtime", "initdead", "auto_failback"];
    let settings = ["keepalive", "node", "logfacility", "bcast", "ucast"];
    looks.directive(&sure) && looks.directive(&settings) || looks.name == "haresources"
}

fn read(source: &Arc<Source>) -> Reading {
    let (found, problems) = statements(source, &DIALECT);
    let is_list = source.name().ends_with("haresources");
    let items = found.iter().flat_map(|line| match is_list {
        true => vec![group(line, source)],
        false => settings(line, source),
    });
    (items.collect(), problems)
}

fn settings(line: &Statement, source: &Arc<Source>) -> Vec<Item> {
    let key = line.word(0);
    if !LISTS.contains(&key) {
        return vec![Item::new(key, line.rest(1, source), source, line.span())];
    }
    let words = line.words.iter().skip(1);
    let one = |word| Item::new(key, word, source, line.span());
    words.map(|word| one(&word.text)).collect()
}

/// `alpha IPaddr::10.0.0.9/24 apache2`: what belongs together, and the node that it prefers.
fn group(line: &Statement, source: &Arc<Source>) -> Item {
    let resources = line.words.iter().skip(1);
    let resources = resources.map(|word| {
        let (kind, values) = word.text.split_once("::").unwrap_or(("", &word.text));
        Item::new("resource", values, source, word.span.clone()).named(kind)
    });
    Item::new("haresources", "", source, line.span())
        .named(line.word(0))
        .with(resources.collect())
}
