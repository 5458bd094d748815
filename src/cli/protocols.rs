//! `quorate protocols`: the supported systems, with their signals, actions and parameters.

use super::options::Format;
use super::{Ending, Outcome, output};
use crate::api::{self, ProtocolsOptions};
use clap::Args;
use quorate_analysis::report::files::json;
use quorate_analysis::report::text::details::protocols as details;
use quorate_analysis::report::text::protocols::csv;

/// Arguments of `quorate protocols`.
#[derive(Clone, Debug, Args)]
pub struct ProtocolsArguments {
    /// Show the signals, actions and parameters of this protocol, e.g. galera [default: list all]
    #[arg(value_name = "KIND")]
    kind: Option<String>,
    /// Output format
    #[arg(long, value_enum, default_value = "human")]
    format: Format,
}

/// Prints the kinds, or one of them.
pub fn protocols(arguments: &ProtocolsArguments) -> Outcome {
    let result = api::protocols(&ProtocolsOptions {
        kind: arguments.kind.clone(),
    })?;
    let kinds = &result.protocols;
    output::print(&match arguments.format {
        Format::Json => json::indented(&result),
        Format::Md => details::markdown(kinds),
        Format::Csv => csv(kinds),
        Format::Human => match (&arguments.kind, kinds.first()) {
            (Some(_), Some(kind)) => details::detail(kind),
            _ => details::list(kinds),
        },
    })?;
    Ok(Ending::Ok)
}
