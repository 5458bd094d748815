//! `quorate audit`: the problems in the configuration of a cluster, and the downtime that each causes.

use super::cluster_facts::FactOptions;
use super::import::SourceOptions;
use super::interrupted::marked_json;
use super::next::Next;
use super::options::EffortOptions;
use super::progress::Progress;
use super::{Ending, Invocation, Outcome, output, presentation};
use crate::api::audit::is_scenario;
use crate::api::{self, Audit, AuditOptions, FindingSeverity};
use crate::cli::say;
use crate::render::audit as report;
use crate::render::{audit_details, audit_summary};
use clap::{Args, ValueEnum};

#[cfg(not(test))]
pub use super::compat::commands::audit;

/// How findings are printed.
#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
pub enum AuditFormat {
    /// A summary; with --details, every finding with its source line
    Human,
    /// All findings, with stable keys
    Json,
    /// SARIF 2.1, for code review tools
    Sarif,
    /// One row for each finding
    Csv,
    /// A Markdown table
    Md,
}

/// The least severity of a finding that makes the command exit with code 1.
#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
pub enum Level {
    Error,
    Warning,
    Note,
}

impl Level {
    fn severity(self) -> FindingSeverity {
        match self {
            Level::Error => FindingSeverity::Error,
            Level::Warning => FindingSeverity::Warning,
            Level::Note => FindingSeverity::Note,
        }
    }
}

/// Arguments of `quorate audit`.
#[derive(Clone, Debug, Args)]
#[command(args = presentation::options())]
pub struct AuditArguments {
    #[command(flatten)]
    source: SourceOptions,
    #[command(flatten)]
    facts: FactOptions,
    /// Describe a rule: what it checks, its source, and a fault script that demonstrates it
    #[arg(long, value_name = "CODE", conflicts_with_all = ["paths", "hosts"])]
    explain: Option<String>,
    /// Exit with code 1 if a finding has this severity or a higher one
    #[arg(long, value_enum, value_name = "SEVERITY")]
    fail_on: Option<Level>,
    /// Do not simulate the downtime that each finding causes
    #[arg(long)]
    no_cost: bool,
    #[command(flatten)]
    effort: EffortOptions,
    /// Output format
    #[arg(long, value_enum, default_value = "human")]
    format: AuditFormat,
    /// Hide the progress bar (it is shown only in a terminal)
    #[arg(long)]
    no_progress: bool,
}

/// Audits configuration files or a scenario, and prints the findings.
pub(super) fn execute(arguments: &AuditArguments, invocation: &Invocation) -> Outcome {
    if let Some(code) = &arguments.explain {
        return explain_rule(code, invocation);
    }
    arguments.effort.start_threads()?;
    let options = AuditOptions {
        profile: arguments.source.chosen_profile(invocation),
        fail_on: arguments.fail_on.map(Level::severity),
        no_cost: arguments.no_cost,
        simulation: arguments.effort.simulation(),
    };
    let progress = Progress::start("audit", arguments.no_progress);
    let mut audit = api::audit(
        &arguments.source.files(arguments.facts.facts()),
        &options,
        &progress,
    )?;
    invocation.record(&mut audit.settings);
    let has_costs = audit
        .report
        .findings
        .iter()
        .any(|finding| finding.cost.is_some());
    progress.finish(arguments.effort.level_in_force().filter(|_| has_costs));
    output::print(&match arguments.format {
        AuditFormat::Human => invocation.text(
            super::options::Format::Human,
            &[&audit.report],
            &audit.assumed,
            |wording| audit_summary::of(&audit.report, &audit.diagnostics, wording),
            next(&audit, arguments, invocation),
        ),
        AuditFormat::Json => marked_json(&audit),
        // Without settings: SARIF allows no other key at the top.
        AuditFormat::Sarif => format!("{:#}\n", audit.sarif()?),
        AuditFormat::Csv => report::csv(&audit.report),
        AuditFormat::Md => audit_details::markdown(&audit.report),
    })?;
    Ok(if audit.failed {
        Ending::Refuted
    } else {
        Ending::Ok
    })
}

/// The rule behind the first finding; without findings, the next step towards an availability figure.
fn next(audit: &Audit, arguments: &AuditArguments, invocation: &Invocation) -> Option<Next> {
    let source = &arguments.source;
    if let Some(first) = audit_summary::first_finding(&audit.report) {
        let explain = Next::new("audit", invocation).option("explain", &first.code);
        return Some(explain.without_language());
    }
    let has = |code: &str| audit.diagnostics.iter().any(|note| note.is(code));
    let command = match &source.paths[..] {
        [path] if is_scenario(path) && source.hosts.is_empty() => "advise",
        _ if has("audit-costs-of-import") => "import",
        _ => return None,
    };
    Some(source.command(command, &arguments.facts, invocation))
}

fn explain_rule(code: &str, invocation: &Invocation) -> Outcome {
    let harmless = ["explain", "no-progress", "quiet", "threads", "verbose"];
    for option in invocation
        .typed()
        .filter(|option| !harmless.contains(option))
    {
        say::warning(format_args!(
            "--{option} has no effect: --explain only prints a rule"
        ));
    }
    output::print(&api::audit_rule(code)?)?;
    Ok(Ending::Ok)
}
