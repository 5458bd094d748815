//! maxscale.cnf. A section is known by its `type`, and keeps its heading as its name.

use super::{Format, Looks, Reading};
use crate::configuration::amount::Unit;
use crate::configuration::source::Source;
use crate::configuration::syntax::options::{self, Dialect};
use std::sync::Arc;

pub const FORMAT: Format = Format {
    is: |looks: &Looks<'_>| {
        let is_object = |line: &str| {
            [
                "type=server",
                "type=monitor",
                "type=service",
                "type=listener",
            ]
            .contains(&line.replace([' ', '\t'], "").as_str())
        };
        looks.directive(&["type"])
            && looks.directive(&["address", "module", "router", "service"])
            && looks.text.lines().any(is_object)
    },
    read,
    times: &[
        ("monitor_interval", Unit::Milliseconds),
        ("backend_connect_timeout", Unit::Seconds),
        ("master_failure_timeout", Unit::Seconds),
    ],
    ..Format::named("maxscale", "MaxScale configuration")
};

const DIALECT: Dialect = Dialect {
    comments: &['#', ';'],
    inline_comments: false,
    separators: &['='],
    quotes: true,
    joins: false,
};

fn read(source: &Arc<Source>) -> Reading {
    let (mut sections, problems) = options::read(source, &DIALECT);
    for section in &mut sections {
        if let Some(kind) = section.text("type").map(str::to_owned) {
            section.name = std::mem::replace(&mut section.key, kind);
        }
        // A list goes on in the next lines.
        section.items.dedup_by(|next, list| {
            let goes_on = list.value.ends_with(',') && next.value.is_empty();
            if goes_on {
                list.value.push_str(&next.key);
            }
            goes_on
        });
    }
    (sections, problems)
}
