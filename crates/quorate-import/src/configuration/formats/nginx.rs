//! The files of nginx that define upstreams or pass requests on.

use super::{Format, Looks, Reading};
use crate::configuration::item::Item;
use crate::configuration::source::Source;
use crate::configuration::syntax::shape::is_among;
use crate::configuration::syntax::statements::{Dialect, Statement, statements};
use std::sync::Arc;

pub const FORMAT: Format = Format {
    is: |looks: &Looks<'_>| {
        looks.directive(&["upstream", "proxy_pass"])
            && ["{", ";", "server"]
                .iter()
                .all(|part| looks.text.contains(part))
    },
    read,
    ..Format::named("nginx", "nginx.conf")
};

const DIALECT: Dialect = Dialect {
    comments: &['#'],
    quotes: &['"', '\''],
    escapes: true,
    blocks: true,
    semicolons: true,
    long_quotes: true,
    ..Dialect::PLAIN
};

/// Blocks that hold directives. Others, such as `map`, hold data or code, which may be secret.
const CONTEXTS: &str = "events http stream server location if";

/// The format of a proxy's file, which is audited even if no host runs it.
pub fn proxy_format(source: &Source) -> Option<&'static Format> {
    let looks = Looks::new(&source.path, &source.text);
    match looks.directive(&["upstream", "proxy_pass"]) {
        true => Some(&FORMAT),
        false => (super::envoy::FORMAT.is)(&looks).then_some(&super::envoy::FORMAT),
    }
}

fn read(source: &Arc<Source>) -> Reading {
    let (found, mut problems) = statements(source, &DIALECT);
    // Embedded code and `${name}` have braces that are no blocks.
    if source.text.contains("_by_lua") || source.text.contains("${") {
        problems.clear();
    }
    (items(&found, source), problems)
}

fn items(statements: &[Statement], source: &Arc<Source>) -> Vec<Item> {
    let item = |statement: &Statement| {
        let (key, rest) = (statement.word(0), statement.rest(1, source));
        let new = |value| Item::new(key, value, source, statement.span());
        // Findings about the scenario point here, and the line may go on with any directive.
        let unquoted = || source.unquoted(new("").place.line());
        match &statement.block {
            Some(block) if key == "upstream" => Item::at(key, "", &unquoted())
                .named(rest)
                .with(items(block, source)),
            Some(block) if is_among(key, CONTEXTS) => new("").with(items(block, source)),
            // A URL may hold credentials.
            _ if key.ends_with("_pass") => Item::at(key, rest, &unquoted()),
            _ => new(rest),
        }
    };
    statements.iter().map(item).collect()
}
