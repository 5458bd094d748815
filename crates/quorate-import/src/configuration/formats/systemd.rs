//! Units of systemd, and the drop-ins that change them.

use super::{Format, Looks, Reading};
use crate::configuration::amount::Unit;
use crate::configuration::item::Item;
use crate::configuration::source::Source;
use crate::configuration::syntax::flags;
use crate::configuration::syntax::options::{self, Dialect};
use std::sync::Arc;

pub const FORMAT: Format = Format {
    name: "systemd",
    says: "systemd unit",
    is: |looks: &Looks<'_>| {
        let service = ["ExecStart", "Restart", "RestartSec", "ExecStartPre", "Type"];
        looks.directive(&["[Service]"]) || looks.directive(&["[Unit]"]) && looks.directive(&service)
    },
    read,
    apart: true,
    times: &[
        ("RestartSec", Unit::Seconds),
        ("TimeoutSec", Unit::Seconds),
        ("TimeoutStartSec", Unit::Seconds),
        ("TimeoutStopSec", Unit::Seconds),
        ("WatchdogSec", Unit::Seconds),
        ("StartLimitInterval", Unit::Seconds),
        ("StartLimitIntervalSec", Unit::Seconds),
    ],
};

const DIALECT: Dialect = Dialect {
    comments: &['#', ';'],
    inline_comments: false,
    separators: &['='],
    quotes: false,
    joins: true,
};

fn read(source: &Arc<Source>) -> Reading {
    let (mut items, problems) = options::read(source, &DIALECT);
    for section in &mut items {
        for item in section
            .items
            .iter_mut()
            .filter(|item| item.is("Environment"))
        {
            let pairs = item
                .value
                .split(['"', ' '])
                .filter_map(|pair| pair.split_once('='));
            let span = item.place.span.clone();
            let one = |(key, value): (&str, &str)| Item::new(key, value, source, span.clone());
            item.items = pairs.map(one).collect();
        }
        for item in section.items.iter_mut().filter(|item| item.is("ExecStart")) {
            let start = item.place.span.start;
            let flags = flags::of(item.place.text());
            let flag = |flag: flags::Flag<'_>| {
                let span = start + flag.span.start..start + flag.span.end;
                Item::new(flag.key, flag.value, source, span)
            };
            item.items = flags.into_iter().map(flag).collect();
        }
    }
    (items, problems)
}
