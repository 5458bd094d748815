//! keepalived.conf.

use super::{Format, Looks, Reading};
use crate::configuration::amount::Unit;
use crate::configuration::item::Item;
use crate::configuration::limits::Limited;
use crate::configuration::source::Source;
use crate::configuration::syntax::statements::{Dialect, Statement, statements};
use std::sync::Arc;

pub const FORMAT: Format = Format {
    is,
    read,
    times: &[
        ("advert_int", Unit::Seconds),
        ("interval", Unit::Seconds),
        ("timeout", Unit::Seconds),
        ("preempt_delay", Unit::Seconds),
        ("garp_master_delay", Unit::Seconds),
        ("garp_master_refresh", Unit::Seconds),
        ("delay_loop", Unit::Seconds),
        ("connect_timeout", Unit::Seconds),
        ("delay_before_retry", Unit::Seconds),
        ("persistence_timeout", Unit::Seconds),
    ],
    ..Format::named("keepalived", "keepalived.conf")
};

const DIALECT: Dialect = Dialect {
    comments: &['#', '!'],
    quotes: &['"'],
    blocks: true,
    ..Dialect::PLAIN
};

fn is(looks: &Looks<'_>) -> bool {
    let sure = [
        "vrrp_instance",
        "vrrp_sync_group",
        "vrrp_script",
        "virtual_server",
    ];
    looks.directive(&sure)
        || looks.name.contains("keepalived") && looks.directive(&["global_defs", "include"])
}

fn read(source: &Arc<Source>) -> Reading {
    let (found, problems) = statements(source, &DIALECT);
    let mut items = items(&found, "", source);
    // `$PRIORITY=120`, and `priority $PRIORITY` after that.
    let variables: Vec<(String, String)> = (items.iter())
        .filter_map(|item| item.key.strip_prefix('$')?.split_once('='))
        .map(|(name, value)| (name.to_owned(), value.to_owned()))
        .collect();
    items.iter_mut().for_each(|item| fill(item, &variables));
    (items, problems)
}

/// Variables that are expanded, and the bytes to which they may grow a value.
const MAX_VARIABLES: usize = 200;
const MAX_VALUE: usize = 1024;

/// Puts values in place of variables.
fn fill(item: &mut Item, variables: &[(String, String)]) {
    for (name, value) in variables
        .iter()
        .at_most(MAX_VARIABLES, "Keepalived variables")
    {
        if !item.value.contains('$') {
            break;
        }
        for written in [format!("${{{name}}}"), format!("${name}")] {
            if item.value.len() + item.value.matches(&written).count() * value.len() <= MAX_VALUE {
                item.value = item.value.replace(&written, value);
            }
        }
    }
    item.items.iter_mut().for_each(|item| fill(item, variables));
}

/// Blocks whose lines are members and no settings.
const LISTS: [&str; 11] = [
    "virtual_ipaddress",
    "virtual_ipaddress_excluded",
    "virtual_routes",
    "virtual_rules",
    "track_interface",
    "track_script",
    "track_process",
    "track_file",
    "unicast_peer",
    "group",
    "notification_email",
];

fn items(statements: &[Statement], around: &str, source: &Arc<Source>) -> Vec<Item> {
    let one = |statement: &Statement| item(statement, around, source);
    statements.iter().filter_map(one).collect()
}

fn item(statement: &Statement, around: &str, source: &Arc<Source>) -> Option<Item> {
    // `@host` in front of a line: it holds on that host only.
    let only = statement
        .word(0)
        .strip_prefix('@')
        .filter(|word| !word.is_empty());
    let first = usize::from(only.is_some());
    let key = statement.word(first);
    if key.is_empty() {
        return None;
    }
    let mut item = if LISTS.contains(&around) {
        let value = statement.rest(first, source);
        let options = pairs(statement, first + 1, source);
        Item::new("", value, source, statement.span()).with(options)
    } else if let Some(block) = &statement.block {
        let inside = items(block, key, source);
        let name = statement.rest(first + 1, source);
        Item::new(key, "", source, statement.span())
            .named(name)
            .with(inside)
    } else {
        let value = statement.rest(first + 1, source);
        Item::new(key, value, source, statement.span())
    };
    item.only = only.map(str::to_owned);
    Some(item)
}

/// `chk_haproxy weight 2`: what follows a member.
fn pairs(statement: &Statement, from: usize, source: &Arc<Source>) -> Vec<Item> {
    let is_weight = |place: &usize| statement.word(*place) == "weight";
    let weights = (from..statement.words.len()).filter(is_weight);
    weights
        .map(|place| {
            let span = statement.words[place].span.clone();
            Item::new("weight", statement.word(place + 1), source, span)
        })
        .collect()
}
