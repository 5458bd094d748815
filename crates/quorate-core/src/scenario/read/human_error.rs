//! `[human_error.NAME]`: errors during repair.

use super::ReadContext;
use super::names::{NodeNames, named_tables};
use super::overlap::REPLACES;
use crate::scenario::delay;
use crate::scenario::error::Result;
use crate::scenario::human_error::{HumanErrorSpec, Victim};
use crate::scenario::reader::{self, Reader};

const VICTIMS: [(&str, Victim); 2] = [("other", Victim::Other), ("same", Victim::Same)];

/// Reads all `[human_error.NAME]` tables.
pub fn human_errors(
    reader: &Reader<'_>,
    resolver: &NodeNames<'_>,
    context: &ReadContext<'_>,
) -> Result<Vec<HumanErrorSpec>> {
    let mut specs = Vec::new();
    for (name, _, item) in named_tables(reader, "human_error")? {
        let table = Reader::new(item, "a human error")?;
        let hits = reader::word(table.required("hits")?, &VICTIMS)?;
        for key in ["after", "lasts"] {
            if let (Victim::Same, Some(item)) = (hits, table.item(key)) {
                return Err(item.error("`after` and `lasts` do not apply to an error on the same node, which just needs a second repair",
                    "does not apply",
                )
                .help("remove it, or write hits = \"other\""));
            }
        }
        specs.push(HumanErrorSpec {
            name: name.to_owned(),
            nodes: resolver.resolve(table.item("nodes"))?,
            probability: reader::share(table.required("probability")?)?,
            hits,
            after: delay::or_now(&table, "after", context.files)?,
            lasts: match table.item("lasts") {
                Some(item) => Some(delay::distribution(item, context.files)?),
                None => None,
            },
        });
        table.flag_if_any(REPLACES)?;
        table.finish()?;
    }
    Ok(specs)
}
