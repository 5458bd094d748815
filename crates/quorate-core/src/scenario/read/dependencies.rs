//! `[dependency.NAME]`: external and managed services.

use super::names::{Names, named_tables};
use super::trouble;
use crate::automaton::Distribution;
use crate::scenario::Files;
use crate::scenario::dependency::{DEPENDENCY, Dependency};
use crate::scenario::error::{Result, ScenarioError};
use crate::scenario::mean_times::MTTR;
use crate::scenario::reader::Reader;
use std::collections::BTreeMap;

pub(super) fn dependencies(
    reader: &Reader<'_>,
    names: &mut Names,
    prices: &mut BTreeMap<String, f64>,
    files: &dyn Files,
) -> Result<Vec<Dependency>> {
    let help = "write a table such as [dependency.payments] with availability = \"99.9%\" and mttr = \"30min\"";
    let mut all = Vec::new();
    for (name, origin, item) in
        named_tables(reader, DEPENDENCY).map_err(|error| error.or_help(help))?
    {
        if all.is_empty() {
            names.claim(DEPENDENCY, origin, "the prefix of dependency signals")?;
        }
        names.claim(name, origin, "a dependency")?;
        let table = Reader::new(item, "a dependency").map_err(|error| error.or_help(help))?;
        prices.extend(trouble::price(&table, name)?);
        let (failure, repair) = trouble::outage_times(&table, files)?;
        let Some(failure) = failure else {
            table.finish()?;
            let message = format!("the dependency `{name}` needs `availability` or `mtbf`");
            return Err(ScenarioError::at(origin, message, "no failure rate").help(help));
        };
        if !failure.is_never() {
            MTTR.required(&table)?;
        }
        table.finish()?;
        all.push(Dependency {
            name: name.to_owned(),
            failure,
            repair: repair.unwrap_or(Distribution::Never),
            ages: None,
            is_component: false,
            is_data: false,
        });
    }
    Ok(all)
}
