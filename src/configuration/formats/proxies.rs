//! nginx and Envoy. They have no model, so their files belong to no host and are only audited.

use super::{Format, Looks, Reading};
use crate::configuration::item::Item;
use crate::configuration::source::Source;
use crate::configuration::syntax::shape::Shape;
use crate::configuration::syntax::statements::{Dialect, Statement, statements};
use crate::configuration::syntax::yaml;
use std::sync::Arc;

const NGINX: Format = Format {
    is: |looks: &Looks<'_>| looks.directive(&["upstream", "proxy_pass"]),
    read,
    ..Format::derived("nginx", "nginx.conf")
};

const ENVOY: Format = Format {
    is: |looks: &Looks<'_>| looks.key(&["static_resources"]),
    read: yaml::read,
    ..Format::derived("envoy", "envoy.yaml")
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

/// The format of a file, if it is one of these.
pub fn recognise(source: &Source, shape: Shape) -> Option<&'static Format> {
    if !matches!(shape, Shape::Lines | Shape::Yaml) {
        return None;
    }
    let looks = Looks::new(&source.path, &source.text);
    [&NGINX, &ENVOY]
        .into_iter()
        .find(|format| (format.is)(&looks))
}

fn read(source: &Arc<Source>) -> Reading {
    let (found, problems) = statements(source, &DIALECT);
    (items(&found, source), problems)
}

fn items(statements: &[Statement], source: &Arc<Source>) -> Vec<Item> {
    let item = |statement: &Statement| {
        let (key, rest) = (statement.word(0), statement.rest(1, source));
        match &statement.block {
            Some(block) => Item::new(key, "", source, statement.span())
                .named(rest)
                .with(items(block, source)),
            None => Item::new(key, rest, source, statement.span()),
        }
    };
    statements.iter().map(item).collect()
}
