//! proxysql.cnf, in the syntax of libconfig: `name = { ... }`, `name: ( { ... }, { ... } )`.

use super::{Format, Looks, Reading};
use crate::configuration::amount::Unit;
use crate::configuration::item::Item;
use crate::configuration::source::{Place, Problem, Source};
use crate::configuration::syntax::statements::CUT_OFF;
use std::ops::Range;
use std::sync::Arc;
use winnow::combinator::{alt, delimited, repeat};
use winnow::prelude::*;
use winnow::stream::LocatingSlice;
use winnow::token::{any, none_of, one_of, take_till, take_while};

pub const FORMAT: Format = Format {
    name: "proxysql",
    says: "proxysql.cnf",
    is: |looks: &Looks<'_>| {
        looks.directive(&[
            "admin_variables",
            "mysql_variables",
            "mysql_servers",
            "pgsql_servers",
        ])
    },
    read,
    apart: true,
    times: &[
        ("connect_timeout_server", Unit::Milliseconds),
        ("monitor_connect_interval", Unit::Milliseconds),
        ("monitor_connect_timeout", Unit::Milliseconds),
        ("monitor_ping_timeout", Unit::Milliseconds),
        ("monitor_read_only_timeout", Unit::Milliseconds),
        ("monitor_replication_lag_interval", Unit::Milliseconds),
        ("monitor_replication_lag_timeout", Unit::Milliseconds),
        ("monitor_galera_healthcheck_timeout", Unit::Milliseconds),
        (
            "monitor_groupreplication_healthcheck_interval",
            Unit::Milliseconds,
        ),
        (
            "monitor_groupreplication_healthcheck_timeout",
            Unit::Milliseconds,
        ),
        ("monitor_ping_interval", Unit::Milliseconds),
        ("monitor_read_only_interval", Unit::Milliseconds),
        ("monitor_galera_healthcheck_interval", Unit::Milliseconds),
        ("ping_timeout_server", Unit::Milliseconds),
        ("ping_interval_server_msec", Unit::Milliseconds),
        ("default_query_timeout", Unit::Milliseconds),
        ("poll_timeout", Unit::Milliseconds),
        ("refresh_interval", Unit::Milliseconds),
    ],
};

/// Groups and lists inside each other at most.
const MAX_DEPTH: usize = 32;

#[derive(Clone)]
enum Token<'a> {
    Nothing,
    Mark(char),
    Word(&'a str),
}

fn token<'a>(input: &mut LocatingSlice<&'a str>) -> winnow::Result<Token<'a>> {
    let inside = repeat(0.., alt((('\\', any).void(), none_of(['"', '\\']).void())));
    let quoted = delimited('"', inside.fold(|| (), |(), ()| ()).take(), '"');
    let comment = |begin: &'static str| (begin, take_till(0.., '\n')).value(Token::Nothing);
    alt((
        take_while(1.., char::is_whitespace).value(Token::Nothing),
        alt((comment("#"), comment("//"))),
        one_of(['{', '}', '(', ')', '[', ']', '=', ':', ',', ';']).map(Token::Mark),
        quoted.map(Token::Word),
        take_till(1.., |c: char| {
            c.is_whitespace() || "{}()[]=:,;#\"".contains(c)
        })
        .map(Token::Word),
        any.value(Token::Nothing),
    ))
    .parse_next(input)
}

fn read(source: &Arc<Source>) -> Reading {
    let mut input = LocatingSlice::new(source.text.as_str());
    let mut found: Vec<Item> = Vec::new();
    let mut problems = Vec::new();
    // The settings and lists around the place that is read, and a key that waits for its value.
    let mut open: Vec<(Item, char)> = Vec::new();
    let mut key: Option<(&str, Range<usize>)> = None;
    while let Some((token, span)) = token
        .with_span()
        .parse_next(&mut input)
        .ok()
        .filter(|(_, span)| !span.is_empty())
    {
        let around = open.last().map(|(item, _)| item.key.clone());
        let named = |key: &mut Option<(&str, Range<usize>)>| {
            let (name, from) = key
                .take()
                .unwrap_or((around.as_deref().unwrap_or_default(), span.clone()));
            Item::new(name, "", source, from)
        };
        match token {
            Token::Mark(begin @ ('{' | '(' | '[')) if open.len() < MAX_DEPTH => {
                open.push((named(&mut key), begin));
            }
            Token::Mark('}' | ')' | ']') => match open.pop() {
                Some((item, begin)) => {
                    let into = open
                        .last_mut()
                        .map_or(&mut found, |(item, _)| &mut item.items);
                    match begin {
                        '{' => into.push(item),
                        // Members of a list stand where the list does.
                        _ => into.extend(item.items),
                    }
                }
                None => problems.push(Problem::new(
                    Place::new(source, span),
                    "unmatched closing bracket",
                )),
            },
            Token::Word(word) => {
                let is_member = open.last().is_some_and(|(_, begin)| *begin != '{');
                if key.is_none() && !is_member {
                    key = Some((word, span));
                    continue;
                }
                let mut item = named(&mut key);
                word.clone_into(&mut item.value);
                open.last_mut()
                    .map_or(&mut found, |(item, _)| &mut item.items)
                    .push(item);
            }
            Token::Mark(',' | ';') => key = None,
            _ => {}
        }
    }
    while let Some((item, _)) = open.pop() {
        problems.push(Problem::new(item.place.clone(), CUT_OFF));
        open.last_mut()
            .map_or(&mut found, |(item, _)| &mut item.items)
            .push(item);
    }
    (found, problems)
}
