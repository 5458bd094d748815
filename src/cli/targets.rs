//! `--target` and `--latency` of `slo`, `plan` and `solve-for`.

use super::options;
use crate::api::{Diagnostic, Error};

/// The value of `--target`.
#[derive(Clone, Debug)]
pub(super) enum Target {
    Availability(f64),
    /// An unparsed objective, which the scenario reader validates.
    Latency(String),
}

impl Target {
    pub fn parse(text: &str) -> Result<Target, String> {
        if text.contains("under") {
            Ok(Target::Latency(text.to_owned()))
        } else {
            options::share(text)
                .map(Target::Availability)
                .map_err(|help| format!("{help}, or a latency objective, e.g. \"99% under 300ms\""))
        }
    }
}

/// The availability target and the latency objective, whichever option gave them.
pub(super) fn split(
    target: Option<&Target>,
    latency: Option<&String>,
) -> Result<(Option<f64>, Option<String>), Error> {
    match (target, latency.cloned()) {
        (None, latency) => Ok((None, latency)),
        (Some(Target::Availability(share)), latency) => Ok((Some(*share), latency)),
        (Some(Target::Latency(objective)), None) => Ok((None, Some(objective.clone()))),
        (Some(Target::Latency(_)), Some(_)) => Err(Error::InvalidOption(Diagnostic::error(
            "latency-given-twice",
        ))),
    }
}
