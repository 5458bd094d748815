//! The configuration of Pacemaker, of which there are four spellings: the CIB itself, what `pcs
//! config` prints, the shell commands of pcs, and the language of crm. All become the same items:
//!
//! | key | name | value | inside |
//! | --- | --- | --- | --- |
//! | `node` | its name | its id, if stated | `attributes` with their names |
//! | `property`, `rsc_defaults`, `op_defaults` | which | its value | |
//! | `primitive` | its id | the agent | `params` and `meta` with their names; `op` with the name of the operation, and its settings inside |
//! | `group` | its id | the members | `meta` |
//! | `clone`, `ms` (promotable) | its id | what is cloned | `meta` |
//! | `location` | its id | as written | `rsc`, `node`, `score` |
//! | `order` | its id | as written | `member` for each, perhaps with `:promote`; `kind`, `score` |
//! | `colocation` | its id | as written | `member` for each, perhaps with `:Promoted`; `score` |

mod cib;
mod commands;
mod config;
mod crm;
mod status;

use super::{Format, Looks};
use crate::configuration::amount::Unit;
use crate::configuration::item::Item;
use crate::configuration::source::Source;
use crate::configuration::syntax::shape::{Shape, contains_any, is_among};
use crate::configuration::syntax::statements::Word;
use std::collections::BTreeSet;
use std::sync::Arc;

const TIMES: &[(&str, Unit)] = &[
    ("interval", Unit::Seconds),
    ("timeout", Unit::Seconds),
    ("start-delay", Unit::Seconds),
    ("token", Unit::Milliseconds),
    ("consensus", Unit::Milliseconds),
    ("cluster-recheck-interval", Unit::Seconds),
    ("dc-deadtime", Unit::Seconds),
    ("stonith-timeout", Unit::Seconds),
    ("stonith-watchdog-timeout", Unit::Seconds),
    ("priority-fencing-delay", Unit::Seconds),
    ("failure-timeout", Unit::Seconds),
    ("pcmk_delay_max", Unit::Seconds),
    ("pcmk_delay_base", Unit::Seconds),
];

pub const CIB: Format = Format {
    is: |looks: &Looks<'_>| {
        let text = looks
            .text
            .trim_start_matches(|c: char| c.is_whitespace() || c == '\u{feff}');
        text.starts_with('<') && contains_any(text, &["<cib", "<crm_config", "<primitive"])
    },
    read: cib::read,
    times: TIMES,
    ..Format::named("pacemaker", "CIB of Pacemaker")
};

pub const PCS_CONFIG: Format = Format {
    is: |looks: &Looks<'_>| {
        let sections = [
            "Corosync Nodes:",
            "Pacemaker Nodes:",
            "Cluster Properties:",
            "Stonith Devices:",
        ];
        let resource = looks.text.contains("Resource: ") && looks.text.contains("(class=");
        let mut lines = looks.text.lines();
        !matches!(looks.shape, Shape::Manifest | Shape::Compose)
            && (resource || lines.any(|line| sections.contains(&line.trim())))
    },
    read: config::read,
    times: TIMES,
    ..Format::named("pacemaker", "pcs config")
};

/// A format of its own, because the audit must not miss settings that a status never shows.
pub const STATUS: Format = Format {
    is: |looks: &Looks<'_>| {
        let has = |part: &str| looks.text.contains(part) || looks.commands.contains(part);
        let configures = [" create ", "primitive ", "cluster setup", "stonith-enabled"];
        has("Current DC:") && has("Last updated:") && !configures.into_iter().any(has)
    },
    read: status::read,
    ..Format::named("pacemaker-status", "pcs status or crm_mon")
};

pub const PCS_COMMANDS: Format = Format {
    is: |looks: &Looks<'_>| {
        let commands = [
            "pcs resource",
            "pcs property",
            "pcs cluster setup",
            "pcs constraint",
            "pcs stonith",
            "crm conf",
            "crm -F conf",
            "crm -w conf",
            "crm --force conf",
            "crm(live)",
            "pcs quorum device add",
            "pcs --force ",
            "pcs -f ",
        ];
        let mut lines = looks
            .commands
            .lines()
            .filter(|line| !line.trim_start().starts_with('#'));
        lines.any(|line| {
            commands.iter().any(|command| line.contains(command))
                || line.contains(" resource create ") && line.contains(" ocf:")
                || line.contains("crm_attribute ") && line.contains("stonith-enabled")
        })
    },
    read: commands::read,
    times: TIMES,
    ..Format::named("pacemaker", "pcs or crm commands")
};

pub const CRM: Format = Format {
    is: |looks: &Looks<'_>| {
        let has_agent = |text: &str| {
            contains_any(
                text,
                &["ocf:", "lsb:", "systemd:", "stonith:", " op monitor"],
            )
        };
        looks.directive(&["primitive"]) && has_agent(looks.text)
            || looks.directive(&["property"]) && looks.text.contains("cib-bootstrap-options")
            || looks.name.ends_with(".crm")
                && looks.any(&["primitive", "property", "group", "ms", "order"])
    },
    read: crm::read,
    times: TIMES,
    ..Format::named("pacemaker", "crm configure show")
};

/// Whether these meta attributes make a clone promotable.
fn is_promotable(settings: &[Item]) -> bool {
    settings
        .iter()
        .any(|item| item.name == "promotable" && item.is_on())
}

/// Sets parameters, meta attributes or operations of a resource that exists.
fn amend(items: &mut [Item], id: &str, settings: Vec<Item>) {
    let is_it =
        |item: &&mut Item| item.name == id && is_among(&item.key, "primitive group clone ms");
    let Some(resource) = items.iter_mut().rfind(is_it) else {
        return;
    };
    let identity = |item: &Item| {
        [
            item.key.as_str(),
            &item.name,
            item.text("role").unwrap_or_default(),
        ]
        .join(" ")
    };
    let replaced = BTreeSet::from_iter(settings.iter().map(identity));
    resource
        .items
        .retain(|old| !replaced.contains(&identity(old)));
    resource.items.extend(settings);
}

/// `timeout=60s`, or a word that continues the value before it.
fn pair(word: &Word, into: &mut Vec<Item>, key: &str, source: &Arc<Source>) {
    match word.text.split_once('=') {
        Some((name, value)) if !name.is_empty() => {
            let item = match key {
                "" => Item::new(name, value, source, word.span.clone()),
                key => Item::new(key, value, source, word.span.clone()).named(name),
            };
            into.push(item);
        }
        _ => into.last_mut().into_iter().for_each(|item| {
            item.value = format!("{} {}", item.value, word.text);
        }),
    }
}

/// What follows the agent of a resource: `params a=b op monitor interval=10s meta c=d`. The rest
/// is what belongs to no resource.
fn definition<'a>(words: &'a [Word], source: &Arc<Source>) -> (Vec<Item>, Vec<&'a Word>) {
    let (mut found, mut rest): (Vec<Item>, Vec<&Word>) = (Vec::new(), Vec::new());
    let mut part = "params";
    let mut words = words.iter().peekable();
    while let Some(word) = words.next() {
        match word.text.as_str() {
            // How pcs says what a resource is part of; a name may follow.
            "--group" | "group" | "--before" | "--after" => {
                rest.push(word);
                rest.extend(words.next_if(|next| !next.text.contains('=')));
            }
            // What follows is about the clone.
            "clone" | "--clone" | "master" | "--master" | "promotable" | "--promotable" => {
                rest.push(word);
                part = "meta";
            }
            "params" | "meta" | "utilization" | "operations" => part = &word.text,
            "op" | "add" if part != "op" || word.text == "op" => {
                part = "op";
                // `op monitor interval=10s start timeout=90`: pcs needs one `op` for several.
                if let Some(name) = words.next_if(|next| !next.text.contains('=')) {
                    let span = word.span.start..name.span.end;
                    found.push(Item::new("op", "", source, span).named(&name.text));
                }
            }
            text if part == "op" && !text.contains('=') && !text.starts_with('-') => {
                let known = [
                    "monitor",
                    "start",
                    "stop",
                    "promote",
                    "demote",
                    "notify",
                    "reload",
                    "migrate_to",
                    "migrate_from",
                ];
                if known.contains(&text) {
                    found.push(Item::new("op", "", source, word.span.clone()).named(text));
                } else {
                    rest.push(word);
                }
            }
            text if !text.contains('=')
                && (text.starts_with("--") || !found.iter().any(|item| item.key == part)) =>
            {
                rest.push(word);
            }
            _ if part == "op" => {
                if let Some(operation) = found.last_mut() {
                    pair(word, &mut operation.items, "", source);
                }
            }
            _ => pair(word, &mut found, part, source),
        }
    }
    (found, rest)
}
