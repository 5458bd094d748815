//! The story of a run: parse the command line, carry out the command, say how it
//! ended. A command reads a scenario (`scenario/`), makes a model of it (`model/`,
//! from the parts of `world/` and `protocol/`), lets an engine play it (`engine/`,
//! in parallel by `runner/`), and shows what was found (`report/`).
//!
//! Where does something new go? A protocol into `src/protocol/` (its `mod.rs` says
//! how), a distribution into `src/automaton/distribution.rs`, a plot into
//! `src/report/plot/`, a command into `src/cli/` and the list below.

use clap::Parser;
use quorate::cli::{self, Arguments, Command};
use std::process::ExitCode;
use std::time::Instant;

fn main() -> ExitCode {
    let arguments = Arguments::parse();
    cli::say::set(arguments.quiet, arguments.verbose);
    cli::progress::catch_interrupt();
    let begun = Instant::now();
    let outcome = match &arguments.command {
        Command::New(arguments) => cli::new::new(arguments),
        Command::Import(arguments) => cli::import::import(arguments),
        Command::Audit(arguments) => cli::audit::audit(arguments),
        Command::Exercise(arguments) => cli::exercise::exercise(arguments),
        Command::Lab(arguments) => cli::lab::lab(arguments),
        Command::Run(arguments) => cli::run::run(arguments),
        Command::Compare(arguments) => cli::compare::compare(arguments),
        Command::Sweep(arguments) => cli::sweep::sweep(arguments),
        Command::Study(arguments) => cli::study::study(arguments),
        Command::Merge(arguments) => cli::study::merge(arguments),
        Command::Reproduce(arguments) => cli::study::reproduce(arguments),
        Command::Slo(arguments) => cli::slo::slo(arguments),
        Command::Load(arguments) => cli::load::load(arguments),
        Command::Verify(arguments) => cli::verify::verify(arguments),
        Command::Advise(arguments) => cli::advise::advise(arguments),
        Command::Plan(arguments) => cli::plan::plan(arguments),
        Command::SolveFor(arguments) => cli::solve_for::solve_for(arguments),
        Command::Claims(arguments) => cli::claims::claims(arguments),
        Command::Explore(arguments) => cli::explore::explore(arguments),
        Command::Explain(arguments) => cli::explain::explain(arguments),
        Command::Replay(arguments) => cli::replay::replay(arguments),
        Command::Report(arguments) => cli::report::report(arguments),
        Command::Protocols(arguments) => cli::protocols::protocols(arguments),
        Command::Schema => cli::setup::schema(),
        Command::Completions(arguments) => cli::setup::completions(arguments),
        Command::Man(arguments) => cli::setup::man(arguments),
        Command::Check(arguments) => cli::check::check(arguments),
    };
    cli::say::detail(|| format!("done after {:.2} s", begun.elapsed().as_secs_f64()));
    cli::end(outcome)
}
