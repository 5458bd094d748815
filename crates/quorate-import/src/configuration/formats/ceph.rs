//! ceph.conf.

use super::{Format, Looks, Reading};
use crate::configuration::amount::Unit;
use crate::configuration::item::Item;
use crate::configuration::source::Source;
use crate::configuration::syntax::options;
use std::sync::Arc;

/// Has one section `ceph`, with the settings of the daemons and each `monitor` and `osd`.
pub const FORMAT: Format = Format {
    is,
    read,
    times: &[
        ("osd_heartbeat_grace", Unit::Seconds),
        ("osd_beacon_report_interval", Unit::Seconds),
        ("mon_osd_report_timeout", Unit::Seconds),
        ("mon_osd_down_out_interval", Unit::Seconds),
    ],
    ..Format::named("ceph", "ceph.conf")
};

const DIALECT: options::Dialect = options::Dialect {
    comments: &['#', ';'],
    inline_comments: true,
    separators: &['='],
    quotes: true,
    joins: true,
};

fn is(looks: &Looks<'_>) -> bool {
    let names_monitors = looks.any(&["mon_host", "mon_initial_members", "mon_addr", "mon"]);
    looks.any(&["[global]"]) && (looks.name == "ceph.conf" || names_monitors)
}

pub(super) fn read(source: &Arc<Source>) -> Reading {
    let (sections, problems) = options::read(source, &DIALECT);
    let settings = |section: &Item| {
        let setting = |item: &Item| Item::at(&item.key.replace(' ', "_"), &item.value, &item.place);
        Vec::from_iter(section.items.iter().map(setting))
    };
    let mut ceph = Item::new("ceph", "", source, 0..0);
    // The monitors create pools and mark OSDs down, and do not read [osd].
    for name in ["global", "mon"] {
        ceph.items.extend(
            sections
                .iter()
                .filter(|section| section.is(name))
                .flat_map(settings),
        );
    }
    for section in &sections {
        let (key, id) = match section.key.split_once('.') {
            Some(("mon", id)) => ("monitor", id),
            Some(("osd", id)) => ("osd", id),
            _ => continue,
        };
        ceph.items
            .push(Item::at(key, id, &section.place).with(settings(section)));
    }
    (vec![ceph], problems)
}
