//! haproxy.cfg. What `defaults` say is left where it stands; [`inherited`] finds what holds for a
//! section.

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
        ("timeout", Unit::Milliseconds),
        ("inter", Unit::Milliseconds),
        ("fastinter", Unit::Milliseconds),
        ("downinter", Unit::Milliseconds),
        ("slowstart", Unit::Milliseconds),
        ("hard-stop-after", Unit::Milliseconds),
    ],
    ..Format::named("haproxy", "haproxy.cfg")
};

const DIALECT: Dialect = Dialect {
    comments: &['#'],
    quotes: &['"', '\''],
    escapes: true,
    ..Dialect::PLAIN
};

const SECTIONS: [&str; 20] = [
    "global",
    "defaults",
    "frontend",
    "backend",
    "listen",
    "peers",
    "resolvers",
    "userlist",
    "mailers",
    "cache",
    "program",
    "http-errors",
    "ring",
    "fcgi-app",
    "log-forward",
    "crt-store",
    "log-profile",
    "traces",
    "acme",
    "namespace_list",
];

/// Servers of one template at most.
const MOST_OF_TEMPLATE: u32 = 100;

/// What `timeout` was before HAProxy 1.5: it still stands in files that have been copied since.
const OLD_TIMEOUTS: [(&str, &str); 3] = [
    ("contimeout", "connect"),
    ("clitimeout", "client"),
    ("srvtimeout", "server"),
];

/// Words of a `server` line that have no value behind them.
const FLAGS: [&str; 26] = [
    "agent-check",
    "allow-0rtt",
    "backup",
    "check",
    "check-send-proxy",
    "check-ssl",
    "check-via-socks4",
    "disabled",
    "enabled",
    "no-agent-check",
    "no-backup",
    "no-check",
    "no-check-ssl",
    "no-send-proxy",
    "no-send-proxy-v2",
    "no-ssl",
    "no-sslv3",
    "no-tls-tickets",
    "no-verifyhost",
    "non-stick",
    "send-proxy",
    "send-proxy-v2",
    "send-proxy-v2-ssl",
    "ssl",
    "stick",
    "tfo",
];

fn is(looks: &Looks<'_>) -> bool {
    // nginx has `listen` and `server` too, and blocks, of which HAProxy has none.
    if looks
        .text
        .lines()
        .any(|line| line.trim_end().ends_with('{'))
    {
        return false;
    }
    let settings = [
        "server",
        "bind",
        "mode",
        "timeout",
        "balance",
        "default_backend",
    ];
    looks.directive(&["listen", "backend", "frontend", "defaults"]) && looks.directive(&settings)
        || looks.name.contains("haproxy") && looks.directive(&SECTIONS)
}

fn read(source: &Arc<Source>) -> Reading {
    let (found, problems) = statements(source, &DIALECT);
    let mut sections: Vec<Item> = Vec::new();
    // As many servers as a template says.
    let many = |statement: &Statement, source: &Arc<Source>| -> Vec<Item> {
        let numbers = statement
            .word(2)
            .split_once('-')
            .unwrap_or(("1", statement.word(2)));
        let numbers: (u32, u32) = (
            numbers.0.parse().unwrap_or(1),
            numbers.1.parse().unwrap_or(1),
        );
        let last = numbers.1.min(numbers.0.saturating_add(MOST_OF_TEMPLATE));
        (numbers.0..=last)
            .map(|number: u32| {
                let name = format!("{}{number}", statement.word(1));
                Item::new("server", "", source, statement.span())
                    .named(&name)
                    .with(options(statement, 4, source))
            })
            .collect()
    };
    for statement in &found {
        let key = statement.word(0);
        if SECTIONS.contains(&key) {
            let section = Item::new(key, "", source, statement.span());
            let mut section = section.named(statement.word(1));
            if let Some(from) = (1..statement.words.len()).find(|i| statement.word(*i) == "from") {
                let span = statement.words[from].span.clone();
                let base = Item::new("from", statement.word(from + 1), source, span);
                section.items.push(base);
            }
            // Old releases take the address after the name.
            if ["frontend", "listen"].contains(&key) && statement.word(2).contains(':') {
                section.items.push(Item::new(
                    "bind",
                    statement.word(2),
                    source,
                    statement.span(),
                ));
            }
            sections.push(section);
        } else if let Some(section) = sections.last_mut() {
            match key {
                "server-template" => section.items.extend(many(statement, source)),
                _ => section.items.push(setting(statement, source)),
            }
        }
    }
    (sections, problems)
}

fn setting(statement: &Statement, source: &Arc<Source>) -> Item {
    let span = statement.span();
    let old = OLD_TIMEOUTS
        .iter()
        .find(|(old, _)| *old == statement.word(0));
    if let Some((_, name)) = old {
        return Item::new("timeout", statement.word(1), source, span).named(name);
    }
    match statement.word(0) {
        "server" => Item::new("server", statement.word(2), source, span)
            .named(statement.word(1))
            .with(options(statement, 3, source)),
        "default-server" => {
            Item::new("default-server", "", source, span).with(options(statement, 1, source))
        }
        "bind" | "use_backend" => Item::new(statement.word(0), statement.word(1), source, span),
        "timeout" | "stats" => {
            let value = statement.rest(2, source);
            Item::new(statement.word(0), value, source, span).named(statement.word(1))
        }
        "no" => {
            let key = format!("no {}", statement.word(1));
            Item::new(&key, statement.rest(2, source), source, span)
        }
        key => Item::new(key, statement.rest(1, source), source, span),
    }
}

/// The words behind a server: `check inter 2000 backup`.
fn options(statement: &Statement, from: usize, source: &Arc<Source>) -> Vec<Item> {
    let mut found = Vec::new();
    let mut words = statement.words.iter().skip(from);
    while let Some(word) = words.next() {
        let value = match FLAGS.contains(&word.text.as_str()) {
            true => None,
            false => words.next(),
        };
        let end = value.map_or(word.span.end, |value| value.span.end);
        let value = value.map_or("", |value| value.text.as_str());
        found.push(Item::new(&word.text, value, source, word.span.start..end));
    }
    found
}

/// Where settings of a section are looked for: in itself, then in the `defaults` before it, or in
/// those that it names.
pub fn inherited<'a>(sections: &'a [Item], section: &'a Item) -> Vec<&'a Item> {
    let mut places = vec![section];
    let place = sections.iter().position(|one| std::ptr::eq(one, section));
    let before = &sections[..place.unwrap_or(0)];
    let named = section.text("from");
    let defaults = before.iter().rev().filter(|one| one.key == "defaults");
    let mut defaults = defaults.filter(|one| named.is_none_or(|name| one.name == name));
    if let Some(first) = defaults.next() {
        places.push(first);
        // Defaults may have defaults of their own, which they name.
        let base = first.text("from").and_then(|name| {
            let mut all = sections.iter();
            all.find(|one| one.key == "defaults" && one.name == name && !std::ptr::eq(*one, first))
        });
        places.extend(base);
    }
    places
}
