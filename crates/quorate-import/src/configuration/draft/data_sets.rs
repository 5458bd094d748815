//! The data of imported databases, so that results have the chance of losing all its copies, as templates do.

use super::{Draft, Part, Table, quoted};
use crate::data::import;

impl Draft<'_> {
    /// Adds a data set for each database on machines of its own.
    pub(super) fn write_data_sets(&mut self) {
        let tables = || self.tables.iter().map(|(_, table)| table);
        // The files do not tell whether the copies in containers or instances share a disk.
        let hosted = tables().filter(|table| table.value("failure") == "never");
        let hosted = Vec::from_iter(hosted.map(|node| quoted(node.value("name"))));
        let is_database = |table: &&Table| {
            import::is_database(table.value("kind"))
                && !hosted.iter().any(|node| table.value("on").contains(node))
        };
        let systems = tables().filter(is_database);
        let systems = systems.filter_map(|table| table.header.strip_prefix("protocol."));
        for system in Vec::from_iter(systems.map(str::to_owned)) {
            let name = self.name(&format!("{system}_data"));
            let mut table = Table::new(format!("data.{name}"));
            table
                .remark("Only failed servers count here. Fire and mistakes need backups.")
                .put("system", quoted(&system), "")
                .put(
                    "fallback",
                    "true",
                    "a [data] table of your own replaces this one",
                )
                .put(
                    "destroyed",
                    quoted("5%"),
                    "assumed: of the failures of a node",
                )
                .put("mistakes", quoted("never"), "")
                .put("site_loss", quoted("never"), "")
                .put("adds_downtime", "false", "");
            self.add(Part::Protocols, table);
        }
    }
}
