//! Environment files, /etc/hosts, /etc/fstab, exports, network interfaces and settings of the kernel.

use super::{Format, Looks, Reading};
use crate::configuration::item::Item;
use crate::configuration::source::Source;
use crate::configuration::syntax::options::{self, Dialect};
use crate::configuration::syntax::{literals, statements};
use std::sync::Arc;

/// Reads HCL or JSON.
pub(super) fn document(source: &Arc<Source>) -> Reading {
    let items = literals::document(&source.text, &source.whole());
    (items, Vec::new())
}

const ENVIRONMENT: Dialect = Dialect {
    comments: &['#', ';'],
    inline_comments: false,
    separators: &['='],
    quotes: true,
    joins: true,
};

/// systemd warns of `[sections]` in an environment file and reads what is in them.
pub fn environment(source: &Arc<Source>) -> Reading {
    let (items, problems) = options::read(source, &ENVIRONMENT);
    let flat = items.into_iter().flat_map(|mut item| {
        let is_section = item.place.text().starts_with('[');
        let inside = std::mem::take(&mut item.items);
        (!is_section).then_some(item).into_iter().chain(inside)
    });
    (flat.collect(), problems)
}

/// The key of an entry of a hosts file that comes from an inventory.
pub(crate) const IN_INVENTORY: &str = "node";

pub const HOSTS: Format = Format {
    is: |looks: &Looks<'_>| looks.name == "hosts" && has_addresses(looks.text),
    read: hosts,
    ..Format::named("hosts", "hosts file")
};

/// Does a line begin with an address? An inventory of Ansible has the same name and sections.
fn has_addresses(text: &str) -> bool {
    let mut words = text
        .lines()
        .filter_map(|line| line.split_whitespace().next());
    !text.contains("ansible_") && words.any(|word| word.parse::<std::net::IpAddr>().is_ok())
}

const LINES: statements::Dialect = statements::Dialect {
    comments: &['#'],
    ..statements::Dialect::PLAIN
};

/// `10.0.0.1 db1.example.org db1`
fn hosts(source: &Arc<Source>) -> Reading {
    let (found, problems) = statements::statements(source, &LINES);
    let item = |line: &statements::Statement| {
        Item::new("host", line.rest(1, source), source, line.span()).named(line.word(0))
    };
    (found.iter().map(item).collect(), problems)
}

pub const FSTAB: Format = Format {
    is: |looks: &Looks<'_>| looks.name == "fstab",
    read: mounts,
    ..Format::named("fstab", "fstab")
};

/// `files:/export /srv nfs defaults 0 0`
fn mounts(source: &Arc<Source>) -> Reading {
    let (found, problems) = statements::statements(source, &LINES);
    let item = |line: &statements::Statement| {
        let part = |key, place| Item::new(key, line.word(place), source, line.span());
        let parts = vec![
            part("what", 0),
            part("where", 1),
            part("type", 2),
            part("options", 3),
        ];
        Item::new("mount", "", source, line.span()).with(parts)
    };
    (found.iter().map(item).collect(), problems)
}

pub const EXPORTS: Format = Format {
    is: |looks: &Looks<'_>| {
        looks.path.ends_with("etc/exports") || looks.path.contains("etc/exports.d/")
    },
    read: exports,
    ..Format::named("exports", "NFS exports")
};

/// `/srv 10.0.0.0/24(rw,fsid=1)`, with its clients and the options of them all.
fn exports(source: &Arc<Source>) -> Reading {
    let item = |line: &statements::Statement| {
        let lists = line
            .words
            .iter()
            .filter_map(|word| word.text.split(['(', ')']).nth(1));
        let options = lists.flat_map(|list| list.split(',')).map(|option| {
            let (key, value) = option.split_once('=').unwrap_or((option, "yes"));
            Item::new(key, value, source, line.span())
        });
        let clients = line
            .words
            .iter()
            .skip(1)
            .filter_map(|word| word.text.split('(').next());
        let clients = clients.map(|client| Item::new("client", client, source, line.span()));
        Item::new("export", "", source, line.span())
            .named(line.word(0))
            .with(options.chain(clients).collect())
    };
    let lines = statements::statements(
        source,
        &statements::Dialect {
            joins: true,
            ..LINES
        },
    )
    .0;
    (lines.iter().map(item).collect(), Vec::new())
}

pub const INTERFACES: Format = Format {
    is: |looks: &Looks<'_>| looks.path.contains("etc/network/interfaces") && looks.any(&["iface"]),
    read: interfaces,
    ..Format::named("interfaces", "network interfaces")
};

/// Each `iface` with its addresses and MTU. Other options may hold commands or keys.
fn interfaces(source: &Arc<Source>) -> Reading {
    let mut found: Vec<Item> = Vec::new();
    for line in statements::statements(source, &LINES).0 {
        let item = |value: &str| Item::new(line.word(0), value, source, line.span());
        match (line.word(0), found.last_mut()) {
            ("iface", _) => found.push(item("").named(line.word(1))),
            ("address" | "mtu", Some(interface)) => interface.items.push(item(line.word(1))),
            _ => {}
        }
    }
    (found, Vec::new())
}

pub const SYSCTL: Format = Format {
    // One without settings tells something, too: that the defaults hold.
    is: |looks: &Looks<'_>| {
        looks.name == "sysctl.conf"
            || looks.path.contains("sysctl.d/")
            || looks.directive(&["net.ipv4.ip_nonlocal_bind", "net.ipv4.ip_forward"])
    },
    read: |source| options::read(source, &ENVIRONMENT),
    ..Format::named("sysctl", "sysctl settings")
};
