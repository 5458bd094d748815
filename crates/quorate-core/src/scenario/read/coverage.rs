//! `[coverage.NAME]`: take-overs that may not work.

use super::names::{Names, named_tables};
use super::profile::Profile;
use super::{ReadContext, environment};
use crate::scenario::coverage::{CoverageSpec, Ends};
use crate::scenario::delay;
use crate::scenario::document::Item;
use crate::scenario::error::Result;
use crate::scenario::parameters::located_set;
use crate::scenario::reader::{self, Reader};

/// Reads all `[coverage.NAME]` tables. Where one does not say how often a take-over
/// works, the failure profile does.
pub fn coverages(
    reader: &Reader<'_>,
    profile: &Profile,
    names: &mut Names,
    context: &ReadContext<'_>,
) -> Result<Vec<CoverageSpec>> {
    let mut specs = Vec::new();
    let environment = reader.item(environment::KEY);
    let default = profile
        .top("coverage")
        .or(environment.and_then(|env| env.at("failover.works")));
    for (name, origin, item) in named_tables(reader, "coverage")? {
        names.claim(name, origin, "a coverage")?;
        let table = Reader::new(item, "a coverage")?;
        specs.push(CoverageSpec {
            name: name.to_owned(),
            of: located_set(table.required("of")?)?,
            healthy: table.item("healthy").map(located_set).transpose()?,
            works: works(&table, default)?,
            switching: delay::or_now(&table, "switching", context.files)?,
            intervenes: delay::distribution(table.required("intervenes")?, context.files)?,
            ends: table.word_if_any("ends", &ENDS)?.unwrap_or(Ends::Return),
            origin: origin.clone(),
        });
        table.finish()?;
    }
    Ok(specs)
}

const ENDS: [(&str, Ends); 2] = [
    ("return", Ends::Return),
    ("intervention", Ends::Intervention),
];

fn works(table: &Reader<'_>, default: Option<&Item>) -> Result<f64> {
    if let Some(item) = table.item("works").or(default) {
        return reader::share(item);
    }
    let message = "a coverage needs the probability that a failover succeeds";
    let label = "`works` is missing here, and no failure profile has a `coverage`";
    Err(table
        .error(message, label)
        .help("write works = 0.95, or use a profile that has a `coverage`"))
}
