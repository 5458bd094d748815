//! Patroni's settings in the variables of a container: its own, and those of the Spilo image.

use crate::configuration::container::{Container, embedded};
use crate::configuration::formats::patroni::FORMAT;
use crate::configuration::item::Item;
use crate::configuration::site::File;

/// The sections that name a store.
pub const STORES: [&str; 6] = ["etcd3", "etcd", "consul", "zookeeper", "raft", "kubernetes"];
/// Other sections that `PATRONI_SECTION_KEY` sets.
const SECTIONS: [&str; 3] = ["restapi", "postgresql", "citus"];
/// Where the template of Spilo's configure_spilo.py differs from Patroni's defaults.
const SPILO: [(&str, &str); 2] = [
    ("bootstrap.dcs.maximum_lag_on_failover", "33554432"),
    ("bootstrap.dcs.postgresql.use_pg_rewind", "true"),
];

pub fn files(container: &Container) -> Vec<File> {
    let is_spilo = container.image_name().contains("spilo");
    let has_file = container.has_file(FORMAT.name);
    let document = container.first_variable(&["SPILO_CONFIGURATION", "PATRONI_CONFIGURATION"]);
    let is_configured = document
        .or(container.first_variable(&["PATRONI_NAME", "PATRONI_SCOPE"]))
        .is_some();
    let is_other = container.is_other_than("patroni");
    if is_other || !(is_spilo || has_file || is_configured || container.runs("patroni")) {
        return Vec::new();
    }
    let mut root = Item::at("", "", &container.place);
    if is_spilo {
        for (path, value) in SPILO {
            set(&mut root, path, &Item::at("", value, &container.place));
        }
    }
    if let Some(document) = document.filter(|_| !has_file) {
        root.overlay(FORMAT.items(&embedded(document)).0);
    }
    for variable in container
        .environment
        .iter()
        .filter(|one| !one.value.is_empty())
    {
        let name = variable.key.to_lowercase();
        let own = name.strip_prefix("patroni_");
        let name = own.unwrap_or(&name);
        let path = match name.split_once('_') {
            None if own.is_some() && ["name", "scope", "namespace"].contains(&name) => {
                name.to_owned()
            }
            None if is_spilo && name == "scope" => name.to_owned(),
            Some((user @ ("replication" | "superuser"), key @ ("username" | "password")))
                if own.is_some() =>
            {
                format!("postgresql.authentication.{user}.{key}")
            }
            Some((section, key))
                if STORES.contains(&section) && (own.is_some() || is_spilo)
                    || SECTIONS.contains(&section) && own.is_some() =>
            {
                format!("{section}.{key}")
            }
            _ => continue,
        };
        set(&mut root, &path, variable);
    }
    vec![container.file(&FORMAT, root.items)]
}

/// Whether a service starts the official image of PostgreSQL unchanged, which has no Patroni.
pub(super) fn is_plain_postgres(service: &Item) -> bool {
    let image = service.text("image").unwrap_or_default();
    image.split(':').next() == Some("postgres")
        && ["build", "command", "entrypoint"]
            .iter()
            .all(|key| service.get(key).is_none())
}

fn set(root: &mut Item, path: &str, from: &Item) {
    let mut keys = path.splitn(4, '.').collect::<Vec<_>>().into_iter().rev();
    let value = from.value.replace(['\'', '"'], "");
    let leaf = Item::at(keys.next().unwrap_or_default(), &value, &from.place);
    root.overlay(vec![keys.fold(leaf, |inner, key| {
        Item::at(key, "", &from.place).with(vec![inner])
    })]);
}
