//! `fit`: a failure profile from an outage record.

use super::fit_demand::or_series;
use super::records::history;
use super::{Design, DesignOptions, Diagnostic, Error, Fit, OutageRecord, RecordOptions, Source};
use quorate_analysis::analysis::fit::{self as estimate, Prior};
use serde::{Deserialize, Serialize};

const DEFAULT_PRIOR: &str = "data-centre";
/// A design whose node takes everything from the profile.
const ONE_NODE: &str = "schema = 1\nname = \"prior\"\n[[node]]\nname = \"server\"\n";

/// Options of [`fit`].
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[serde(default, deny_unknown_fields)]
#[non_exhaustive]
pub struct FitOptions {
    /// How the records are read: the size of the fleet, the period, columns and dates.
    pub record: RecordOptions,
    /// The failure profile whose MTBF and MTTR are the centre of the weak prior: a built-in name or
    /// a file. Default: `data-centre`.
    pub prior: Option<String>,
}

impl FitOptions {
    /// Checks all limits and conflicts.
    pub fn validate(&self) -> Result<(), Error> {
        self.record.validate()
    }
}

/// Estimates failure and repair rates from outage records. [`Fit::profile`] is the text of a failure
/// profile that states them with their ranges.
pub fn fit(records: &[OutageRecord], options: &FitOptions) -> Result<Fit, Error> {
    options.validate()?;
    let prior = prior(options.prior.as_deref())?;
    let history = history(records, &options.record).map_err(|error| or_series(error, records))?;
    Ok(estimate::fit(&history, &prior, &options.record.zone()?))
}

/// The means of a node in a profile, or in the default one.
pub(crate) fn prior(profile: Option<&str>) -> Result<Prior, Error> {
    let name = profile.unwrap_or(DEFAULT_PRIOR).to_owned();
    let options = DesignOptions {
        profile: Some(name.clone()),
        set: Vec::new(),
    };
    let design = Design::load(Source::from_text("prior", ONE_NODE), &options)?;
    let node = &design.scenario().nodes[0];
    let (mtbf_s, mttr_s) = (node.failure.mean(), node.repair.mean() + node.boot.mean());
    let is_usable = |mean_s: f64| mean_s.is_finite() && mean_s > 0.0;
    if !is_usable(mtbf_s) || !is_usable(mttr_s) {
        let error = Diagnostic::error("fit-prior-unusable").value("prior", name);
        return Err(Error::invalid(error));
    }
    Ok(Prior {
        name,
        mtbf_s,
        mttr_s,
    })
}
