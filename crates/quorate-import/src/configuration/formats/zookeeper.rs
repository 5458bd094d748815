//! zoo.cfg, its dynamic part, and `myid`.

use super::Format;
use crate::configuration::amount::Unit;
use crate::configuration::item::Item;
use crate::configuration::syntax::options::{self, PROPERTIES};

pub const FORMAT: Format = Format {
    name: "zookeeper",
    says: "ZooKeeper configuration",
    is: |looks| {
        let is_server = |line: &str| {
            let id = line
                .trim()
                .strip_prefix("server.")
                .and_then(|rest| rest.split_once('='));
            id.is_some_and(|(id, rest)| {
                id.trim().parse::<u64>().is_ok() && rest.matches(':').count() > 1
            })
        };
        looks.directive(&["dataDir"]) && looks.directive(&["clientPort", "tickTime", "syncLimit"])
            || looks.directive(&["server.1", "server.2"]) && looks.text.lines().any(is_server)
            || looks.name.contains(".cfg.dynamic") && looks.text.lines().any(is_server)
    },
    read: |source| {
        let items = options::read(source, &PROPERTIES).0;
        (items.into_iter().map(numbered).collect(), Vec::new())
    },
    apart: true,
    times: &[("tickTime", Unit::Milliseconds)],
};

pub const MYID: Format = Format {
    is: |looks| looks.name == "myid" && looks.text.trim().parse::<u64>().is_ok(),
    read: |source| {
        let span = 0..source.text.trim_end().len();
        (
            vec![Item::new("myid", source.text.trim(), source, span)],
            Vec::new(),
        )
    },
    apart: true,
    ..Format::named("zookeeper-id", "ZooKeeper myid")
};

/// Turns `server.1` into the key `server` with the name `1`.
pub fn numbered(item: Item) -> Item {
    match item.key.split_once('.') {
        Some((key @ ("server" | "group" | "weight"), id)) => {
            Item::at(key, &item.value, &item.place).named(id)
        }
        _ => item,
    }
}
