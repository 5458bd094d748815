//! Maps a part of the model back to the input line that defines it.

use quorate_import::configuration::item::Item;
use quorate_import::configuration::site::ClusterConfig;
use quorate_import::configuration::source::{Place, Source};
use std::sync::Arc;

/// The user's input.
pub(super) enum Lines<'a> {
    Files(&'a ClusterConfig),
    Scenario(Arc<Source>),
}

impl Lines<'_> {
    /// The line behind the first of these tables, such as `protocol.galera`, that has one.
    pub fn of(&self, tables: &[String]) -> Option<Place> {
        match self {
            Lines::Files(site) => in_files(site, tables),
            Lines::Scenario(source) => {
                let header = |table: &String| {
                    [
                        format!("[{table}]"),
                        format!("{table}."),
                        format!("{table} ="),
                    ]
                    .iter()
                    .find_map(|text| source.text.find(text).map(|at| at..at + text.len()))
                };
                Some(Place::new(
                    source,
                    tables.iter().find_map(header).unwrap_or(0..0),
                ))
            }
        }
    }
}

/// Prefers the line that defines a node, then one that places a service, then any setting of a table.
/// The last resort is the first setting that was imported, or the first file.
fn in_files(site: &ClusterConfig, tables: &[String]) -> Option<Place> {
    // Each imported item, with the scenario path that it became.
    let mut used: Vec<(&str, &Item)> = Vec::new();
    for file in site.files() {
        file.root
            .walk(&mut |_, item| used.extend(item.used_as().map(|path| (path, item))));
    }
    let of_table = |table: &String| {
        let prefix = format!("{table}.");
        let settings = used
            .iter()
            .filter(|(path, _)| path == table || path.starts_with(&prefix));
        // Prefer the setting that lists the members.
        let setting =
            settings.min_by_key(|(path, _)| (!path.ends_with(".on"), !path.ends_with(".servers")));
        let (_, name) = table.split_once('.')?;
        let daemon = name.split('_').next()?;
        let file = || site.files().find(|file| file.format.name == daemon);
        setting
            .map(|(_, item)| *item)
            .or_else(|| file()?.root.items.first())
    };
    // A line that places just this service is more specific than those of a protocol.
    let of_service = |table: &String| {
        let end = format!(".{}.on", table.strip_prefix("service.")?);
        let places_service = |path: &str| {
            path.strip_suffix(&end)
                .is_some_and(|above| above == "service" || above.contains('.'))
        };
        used.iter()
            .find(|(path, _)| places_service(path))
            .map(|(_, item)| *item)
    };
    let container = |table: &String| {
        let name = table.strip_prefix("node.")?;
        let mut services = site.started().map(|(_, service)| service);
        let named = used.iter().find(|(path, _)| path == table);
        services
            .find(|service| service.name.replace('-', "_") == name)
            .or(named.map(|(_, item)| *item))
    };
    let item = tables
        .iter()
        .find_map(container)
        .or_else(|| tables.iter().find_map(of_service))
        .or_else(|| tables.iter().find_map(of_table))
        .or_else(|| used.first().map(|(_, item)| *item))
        .or_else(|| site.files().next().map(|file| &file.root));
    item.map(|item| item.place.clone())
}
