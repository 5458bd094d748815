//! The command line, the top layer.
//!
//! stdout is the result, stderr is progress and warnings.

pub mod advise;
pub mod audit;
pub mod backtest;
pub mod capacity;
pub mod check;
pub mod claims;
mod cluster_facts;
mod common_inputs;
pub mod compare;
mod decision_record;
mod designs;
mod downtime_cost;
pub mod exercise;
pub mod explain;
pub mod explore;
mod figure_size;
pub mod fit;
mod fit_demand;
pub mod gate;
mod help;
pub mod import;
mod inputs_as_read;
mod interrupted;
mod invocation;
pub mod lab;
pub mod level;
pub mod load;
pub mod new;
mod next;
pub mod options;
pub mod output;
mod overwrite;
pub mod plan;
mod presentation;
pub mod progress;
pub mod protocols;
mod record_files;
pub mod record_options;
pub mod replay;
pub mod report;
mod retention;
mod rows;
pub mod run;
pub mod say;
pub mod setup;
pub mod slo;
pub mod solve_for;
pub mod study;
mod study_plan;
mod submit;
pub mod sweep;
mod sweep_json;
mod targets;
mod terminal;
mod threads;
pub mod verify;

use crate::api;
use clap::error::ErrorKind::DisplayHelpOnMissingArgumentOrSubcommand;
use clap::{Parser, Subcommand};
use invocation::Invocation;
pub use quorate_runner::execution::Failure;
use std::ffi::OsString;
use std::io::Write;
use std::time::Instant;

#[cfg(not(test))]
mod compat;
#[cfg(not(test))]
pub use crate::scenario::disk as files;
#[cfg(not(test))]
pub use compat::end;

/// How many nines does this cluster really have, and why not more?
#[derive(Debug, Parser)]
#[command(version, about, long_about = None, max_term_width = 100, arg_required_else_help = true)]
#[command(
    after_help = "Exit codes: 0 ok, 1 a claim is refuted or a gate fails, 2 usage or scenario error, \
3 precision not reached or gate undecided, 4 engines disagree, 130 interrupted (partial results are printed and marked)."
)]
#[command(mut_subcommands = common_inputs::add)]
pub struct Arguments {
    /// Print only warnings and errors on stderr
    #[arg(short, long, global = true, conflicts_with = "verbose")]
    pub quiet: bool,
    /// Print inputs, steps and timings on stderr
    #[arg(short, long, global = true)]
    pub verbose: bool,
    /// What is to be done.
    #[command(subcommand)]
    pub command: Command,
}

/// The commands, one file each.
#[derive(Debug, Subcommand)]
pub enum Command {
    /// Write a commented scenario from a template
    New(new::NewArguments),
    /// Build a scenario from the configuration files of a cluster
    Import(import::ImportArguments),
    /// Find risky settings in configuration files, and the downtime that each causes
    Audit(audit::AuditArguments),
    /// Estimate failure and repair rates from an outage record, and write them as a profile
    Fit(fit::FitArguments),
    /// Answer exercises on quorum and failover, or grade a class
    Exercise(exercise::ExerciseArguments),
    /// Open an interactive lab in the browser: fail nodes and links, and see the effect
    Lab(lab::LabArguments),
    /// Estimate the availability of one design
    #[command(args = figure_size::options())]
    Run(run::RunArguments),
    /// Compare designs or sizes, and recommend one
    #[command(args = figure_size::options())]
    Compare(compare::CompareArguments),
    /// Run a scenario for every combination of parameter values
    #[command(args = figure_size::options())]
    Sweep(sweep::SweepArguments),
    /// Run a batch of designs from a study file, locally or on Slurm
    #[command(args = figure_size::options())]
    Study(study::StudyArguments),
    /// Merge the shards of a study
    #[command(args = figure_size::options())]
    Merge(study::MergeArguments),
    /// Recompute one point of a study and check it against the stored result
    Reproduce(study::ReproduceArguments),
    /// Estimate the probability of breaching an SLO or SLA, and the error budget consumed
    Slo(slo::SloArguments),
    /// Check utilisation and headroom after node failures (N+1, N+2)
    #[command(args = figure_size::options())]
    Load(load::LoadArguments),
    /// Find when a growing demand exceeds the capacity, and which servers to buy when
    #[command(args = figure_size::options())]
    Capacity(capacity::CapacityArguments),
    /// Cross-check the results of all engines
    Verify(verify::VerifyArguments),
    /// Find single points of failure and the smallest sets of failures that cause an outage
    Explore(explore::ExploreArguments),
    /// Rank changes to a design by downtime saved and by cost
    Advise(advise::AdviseArguments),
    /// Find the cheapest design that meets your targets
    #[command(args = figure_size::options())]
    Plan(plan::PlanArguments),
    /// Find the MTBF, MTTR, timeout or node count that a target requires
    SolveFor(solve_for::SolveForArguments),
    /// Check availability claims, such as those of a vendor, against a design
    Claims(claims::ClaimsArguments),
    /// Fail a CI job if a design misses its targets or is worse than a baseline
    Gate(gate::GateArguments),
    /// Show the root causes of downtime, or the timeline of one outage
    Explain(explain::ExplainArguments),
    /// Simulate a fault script and print its timeline
    #[command(args = figure_size::options())]
    Replay(replay::ReplayArguments),
    /// Replay recorded outages through a design, and test its forecast against them
    #[command(args = figure_size::options())]
    Backtest(backtest::BacktestArguments),
    /// Build an HTML report from saved results
    Report(report::ReportArguments),
    /// List the supported systems, or the signals, actions and parameters of one
    Protocols(protocols::ProtocolsArguments),
    /// Validate scenarios and exercise files
    Check(check::CheckArguments),
    /// Print the JSON schema of scenario files, for editors
    Schema,
    /// Print a shell completion script
    Completions(setup::CompletionsArguments),
    /// Write manual pages to a folder
    Man(setup::ManArguments),
}

/// How a command ends when it does not fail.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Ending {
    /// The command succeeded.
    Ok,
    /// The result is less precise than requested.
    Imprecise,
    /// A claim is refuted.
    Refuted,
    /// Engines disagree beyond their intervals.
    Disagree,
    /// The run was stopped, and the result is partial.
    Interrupted,
}

impl Ending {
    fn ok_unless_interrupted(is_interrupted: bool) -> Ending {
        if is_interrupted {
            Ending::Interrupted
        } else {
            Ending::Ok
        }
    }
}

/// What every command returns.
pub type Outcome = Result<Ending, Failure>;

impl From<api::Error> for Failure {
    fn from(error: api::Error) -> Failure {
        match error {
            api::Error::Scenario(error) => Failure::Scenario(error),
            api::Error::File { path, message } if path.starts_with('@') => Failure::Other(format!(
                "{message}; quorate new --list shows the shipped designs"
            )),
            api::Error::File { message, .. } | api::Error::Failed(message) => {
                Failure::Other(message)
            }
            api::Error::InvalidOption(diagnostic) => Failure::Other(diagnostic.text(say::FLAGS)),
            api::Error::Interrupted => Failure::Interrupted,
        }
    }
}

/// The whole program: parses `words`, the first of which is the program's name, carries out the
/// command, and returns the exit code. Call it once in a process.
///
/// `launcher` is the command by which job scripts start the program, such as `python -m quorate`;
/// by default it is the running executable.
pub fn main(words: Vec<OsString>, launcher: Option<Vec<OsString>>) -> u8 {
    let code = parse_and_run(words, launcher);
    // A host such as Python does not flush Rust's buffer when it exits.
    let _ = std::io::stdout().flush();
    code
}

fn parse_and_run(words: Vec<OsString>, launcher: Option<Vec<OsString>>) -> u8 {
    let (arguments, mut invocation) = match Invocation::parse(words.clone()) {
        Ok(parsed) => parsed,
        Err(error)
            if error.kind() == DisplayHelpOnMissingArgumentOrSubcommand && words.len() == 1 =>
        {
            say::unterminated(help::first_screen(terminal::stderr()));
            return 2;
        }
        // Help and the version also come this way, with the code 0.
        Err(error) => {
            match invocation::translated(&error, &words) {
                Some(text) => say::always(text),
                None => drop(error.print()),
            }
            return u8::try_from(error.exit_code()).unwrap_or(2);
        }
    };
    invocation.launcher = launcher;
    say::set(arguments.quiet, arguments.verbose);
    say::set_language(invocation.language);
    invocation.warn_of_unused_details(match &arguments.command {
        Command::Explain(arguments) => arguments.asks_for_timeline(),
        command => matches!(command, Command::Replay(_)),
    });
    invocation.warn_of_inputs();
    progress::catch_interrupt();
    let start = Instant::now();
    let outcome = dispatch(&arguments.command, &invocation);
    say::detail(|| format!("done after {:.2} s", start.elapsed().as_secs_f64()));
    exit_code(outcome, &invocation)
}

fn dispatch(command: &Command, invocation: &Invocation) -> Outcome {
    // Refuse an impossible size before anything is simulated.
    invocation.figures.size(invocation.wording())?;
    if !invocation.is_typed("out") {
        invocation.figures.warn_unused();
    }
    match command {
        Command::New(arguments) => new::execute(arguments, invocation),
        Command::Import(arguments) => import::execute(arguments, invocation),
        Command::Audit(arguments) => audit::execute(arguments, invocation),
        Command::Fit(arguments) => fit::execute(arguments, invocation),
        Command::Exercise(arguments) => exercise::exercise(arguments),
        Command::Lab(arguments) => lab::lab(arguments),
        Command::Run(arguments) => run::execute(arguments, invocation),
        Command::Compare(arguments) => compare::execute(arguments, invocation),
        Command::Sweep(arguments) => sweep::execute(arguments, invocation),
        Command::Study(arguments) => study::execute(arguments, invocation),
        Command::Merge(arguments) => study::execute_merge(arguments, invocation),
        Command::Reproduce(arguments) => study::execute_reproduce(arguments, invocation),
        Command::Slo(arguments) => slo::execute(arguments, invocation),
        Command::Load(arguments) => load::execute(arguments, invocation),
        Command::Capacity(arguments) => capacity::execute(arguments, invocation),
        Command::Verify(arguments) => verify::execute(arguments, invocation),
        Command::Advise(arguments) => advise::execute(arguments, invocation),
        Command::Plan(arguments) => plan::execute(arguments, invocation),
        Command::SolveFor(arguments) => solve_for::execute(arguments, invocation),
        Command::Claims(arguments) => claims::execute(arguments, invocation),
        Command::Gate(arguments) => gate::execute(arguments, invocation),
        Command::Explore(arguments) => explore::execute(arguments, invocation),
        Command::Explain(arguments) => explain::execute(arguments, invocation),
        Command::Replay(arguments) => replay::execute(arguments, invocation),
        Command::Backtest(arguments) => backtest::execute(arguments, invocation),
        Command::Report(arguments) => report::execute(arguments, invocation),
        Command::Protocols(arguments) => protocols::protocols(arguments),
        Command::Schema => setup::schema(),
        Command::Completions(arguments) => setup::completions(arguments),
        Command::Man(arguments) => setup::man(arguments),
        Command::Check(arguments) => check::execute(arguments, invocation),
    }
}

/// Turns the outcome of a command into an exit code; failures go to stderr.
fn exit_code(outcome: Outcome, invocation: &Invocation) -> u8 {
    match outcome {
        // A signal outranks every other ending, whichever phase it has reached.
        Ok(_) if progress::is_signalled() => {
            interrupted::close(invocation);
            130
        }
        Ok(Ending::Ok) => 0,
        Ok(Ending::Refuted) => 1,
        Ok(Ending::Imprecise) => 3,
        Ok(Ending::Disagree) => 4,
        Ok(Ending::Interrupted) => 130,
        Err(failure) => {
            let code = match failure {
                Failure::Interrupted => 130,
                // Stopping a command can make it fail in other ways.
                _ if progress::is_stopped() => 130,
                Failure::Scenario(_) | Failure::Other(_) => 2,
            };
            print_failure(failure);
            code
        }
    }
}

fn print_failure(failure: Failure) {
    match failure {
        Failure::Scenario(error) => {
            let error = error.worded(say::FLAGS);
            let screen = terminal::stderr();
            let theme = if screen.has_colour {
                miette::GraphicalTheme::unicode()
            } else {
                miette::GraphicalTheme::unicode_nocolor()
            };
            let handler =
                miette::GraphicalReportHandler::new_themed(theme).with_width(screen.width.into());
            let mut text = String::new();
            match handler.render_report(&mut text, error.as_ref()) {
                Ok(()) => say::unterminated(text),
                Err(_) => say::always(format_args!("error: {error}")),
            }
        }
        Failure::Other(message) => say::always(format_args!("error: {message}")),
        Failure::Interrupted => say::always(failure),
    }
}
