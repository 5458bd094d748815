//! Options that several commands share, and what they mean together.

use super::level::LevelOptions;
use super::threads::ThreadOptions;
use super::{Failure, common_inputs, say};
use crate::api::options::{MAX_DURATION_YEARS, MAX_YEARS, REPLICATIONS, STATES};
use crate::api::quantity::with_help;
use crate::api::{self, Design, DesignOptions, Severity, SimulationOptions, Source};
use clap::{ArgMatches, Args, Command, FromArgMatches, ValueEnum};
use quorate_analysis::report::text::numbers::counted;
use quorate_core::automaton::Nanos;
use quorate_core::data::words::Text;
use quorate_core::scenario::template::{self, Template};
use quorate_core::scenario::{Scenario, units};
pub use quorate_runner::plan::request::{EngineName as Engine, RareMethod};
use quorate_runner::record::RunOutcome;
use std::path::{Path, PathBuf};

#[cfg(not(test))]
pub use super::compat::options::*;

/// How a result is printed.
#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
pub enum Format {
    /// Text for a terminal
    Human,
    /// All results, with stable keys
    Json,
    /// The main table, for a spreadsheet
    Csv,
    /// The details as Markdown; of `compare`, its decision record
    Md,
}

/// What is changed in a scenario before it is used.
#[derive(Clone, Debug)]
pub struct ScenarioOptions {
    /// A failure profile instead of the scenario's.
    pub profile: Option<String>,
    /// The overrides: those of the common inputs, such as `--mtbf`, and then those of `--set`.
    pub set: Vec<(String, String)>,
}

impl Args for ScenarioOptions {
    fn augment_args(command: Command) -> Command {
        ScenarioFlags::augment_args(command)
    }

    fn augment_args_for_update(command: Command) -> Command {
        ScenarioFlags::augment_args_for_update(command)
    }

    fn group_id() -> Option<clap::Id> {
        ScenarioFlags::group_id()
    }
}

impl FromArgMatches for ScenarioOptions {
    fn from_arg_matches(matches: &ArgMatches) -> Result<Self, clap::Error> {
        let ScenarioFlags { profile, set } = ScenarioFlags::from_arg_matches(matches)?;
        Ok(ScenarioOptions {
            profile,
            set: [common_inputs::overrides(matches), set].concat(),
        })
    }

    fn update_from_arg_matches(&mut self, matches: &ArgMatches) -> Result<(), clap::Error> {
        let given = ScenarioOptions::from_arg_matches(matches)?;
        self.profile = given.profile.or(self.profile.take());
        if !given.set.is_empty() {
            self.set = given.set;
        }
        Ok(())
    }
}

#[derive(Args)]
struct ScenarioFlags {
    /// Use this failure profile instead of the scenario's: a built-in name or a TOML file
    #[arg(long, value_name = "NAME|FILE")]
    profile: Option<String>,
    /// Override one setting, e.g. galera.evs.suspect_timeout=3s or nodes=3 (repeatable)
    #[arg(long = "set", value_name = "PATH=VALUE", value_parser = path_and_value)]
    set: Vec<(String, String)>,
}

/// How much is simulated, and how.
#[derive(Clone, Debug, Args)]
pub struct EffortOptions {
    /// Random seed [default: the scenario's, or 1]
    #[arg(long)]
    pub seed: Option<u64>,
    /// Number of simulation runs [default: the scenario's, or 1000]
    #[arg(long, value_name = "N", value_parser = clap::value_parser!(u64).range(REPLICATIONS))]
    pub replications: Option<u64>,
    #[command(flatten)]
    pub level: LevelOptions,
    /// Total simulated years over all runs (instead of --replications)
    #[arg(long, value_name = "Y", conflicts_with = "replications", value_parser = positive)]
    pub years: Option<f64>,
    /// Simulated time of one run, e.g. 10y [default: the scenario's, or 10y]
    #[arg(long, value_name = "TIME", value_parser = duration)]
    pub horizon: Option<Nanos>,
    /// Simulate until every confidence interval is within this relative error, e.g. 1%;
    /// --replications is then the minimum
    #[arg(long, value_name = "SHARE", value_parser = relative_error)]
    pub rel_err: Option<f64>,
    /// With --rel-err: maximum number of simulation runs [default: 10000000]
    #[arg(long, value_name = "N", requires = "rel_err", value_parser = clap::value_parser!(u64).range(REPLICATIONS))]
    pub max_replications: Option<u64>,
    /// Worker threads; the result is the same for any number [default: one per core]
    #[arg(long, value_name = "N", value_parser = clap::value_parser!(u16).range(1..=1024))]
    pub threads: Option<u16>,
    /// How the result is computed
    #[arg(long, value_enum, default_value = "auto")]
    pub engine: Engine,
    /// With --engine rare: the rare-event sampling method [default: splitting]
    #[arg(long, value_enum)]
    pub method: Option<RareMethod>,
    /// With --engine solve: maximum number of states; omitted states widen the interval
    #[arg(long, value_name = "N", default_value_t = SimulationOptions::default_states(), value_parser = states)]
    pub states: usize,
}

/// How results are shown.
#[derive(Clone, Debug, Args)]
pub struct OutputOptions {
    /// Output format
    #[arg(long, value_enum, default_value = "human")]
    pub format: Format,
    /// Folder for the result as JSON, CSV and figures (created if missing)
    #[arg(long, value_name = "DIR")]
    pub out: Option<PathBuf>,
    /// Hide the progress bar (shown only if stderr is a terminal)
    #[arg(long)]
    pub no_progress: bool,
}

/// Which services are shown.
#[derive(Clone, Debug, Default, Args)]
pub struct ServiceOptions {
    /// Show only these services in text and figures; JSON and CSV keep all
    #[arg(long = "service", value_name = "NAME,...", value_delimiter = ',')]
    pub only: Vec<String>,
}

impl ServiceOptions {
    /// Refuses a name that none of the scenarios has.
    pub fn check<'a>(
        &self,
        scenarios: impl Iterator<Item = &'a Scenario> + Clone,
    ) -> Result<(), Failure> {
        let scenarios = Vec::from_iter(scenarios);
        for name in &self.only {
            api::find_service(name, &scenarios)?;
        }
        Ok(())
    }

    /// Refuses a name that none of the designs has.
    pub(super) fn check_designs(&self, designs: &[&Design]) -> Result<(), Failure> {
        self.check(designs.iter().map(|design| design.scenario()))
    }

    /// A copy with the services that are to be shown.
    pub fn shown(&self, outcome: &RunOutcome) -> RunOutcome {
        let mut shown = outcome.clone();
        if !self.only.is_empty() {
            shown.services.retain(|(name, _)| self.only.contains(name));
        }
        shown
    }
}

impl ScenarioOptions {
    /// Converts the flags to the library's options.
    pub(super) fn design_options(&self) -> DesignOptions {
        DesignOptions {
            profile: self.profile.clone(),
            set: self.set.clone(),
        }
    }

    /// Reads a design and prints its diagnostics.
    pub(crate) fn load(&self, path: &Path) -> Result<Design, Failure> {
        self.load_source(Source::from_path(path)?)
    }

    /// [`Self::load`] for a source that has been read already; a pipe can be read only once.
    pub(super) fn load_source(&self, source: Source) -> Result<Design, Failure> {
        let design = Design::load(source, &self.design_options())?;
        announce(Path::new(design.source().name()), &design);
        let diagnostics = design.diagnostics().iter();
        diagnostics
            .filter(|note| note.severity == Severity::Note)
            .for_each(say::diagnostic);
        Ok(design)
    }

    /// Reads a design and prints only its warnings, for a command whose result repeats the notes.
    pub(super) fn load_without_notes(&self, path: &Path) -> Result<Design, Failure> {
        let design = Design::load(Source::from_path(path)?, &self.design_options())?;
        announce(path, &design);
        Ok(design)
    }
}

/// Prints the warnings of a design that has just been read.
fn announce(path: &Path, design: &Design) {
    announce_after(path, design, &[]);
}

/// Prints the warnings of a design, except those of `earlier` designs from the same source.
pub(super) fn announce_after(path: &Path, design: &Design, earlier: &[Design]) {
    let earlier = Vec::from_iter(
        earlier
            .iter()
            .filter(|other| other.source().name() == design.source().name()),
    );
    say::detail(|| described(path, design.scenario()));
    let namesake = [path.to_owned(), path.with_extension("toml")]
        .into_iter()
        .find(|other| other.exists());
    if let Some(other) = namesake.filter(|_| design.source().is_template() && earlier.is_empty()) {
        say::diagnostic(
            &api::Diagnostic::note("template-has-namesake")
                .value("path", other.display().to_string()),
        );
    }
    if design.source().is_template() && earlier.is_empty() {
        announce_products(design.source().name());
    }
    let diagnostics = design.diagnostics().iter().filter(|remark| {
        earlier
            .iter()
            .all(|other| !other.diagnostics().contains(remark))
    });
    for warning in diagnostics.filter(|note| note.severity != Severity::Note) {
        warn_of_design(warning, design);
    }
}

/// Says which template stands for each product in the name of a template or a stack.
pub(super) fn announce_products(name: &str) {
    for product in name.split('+') {
        if let Some(template) = template::of_product(product).and_then(Template::named) {
            let about = Text {
                en: template.about.to_owned(),
                ko: template.about_korean.to_owned(),
            };
            let note = api::Diagnostic::note("template-of-product").value("product", product);
            say::diagnostic(&note.value("template", template.name).value("about", about));
        }
    }
}

/// Prints a warning with the name of its design, unless it has a file position.
pub(super) fn warn_of_design(warning: &api::Diagnostic, design: &Design) {
    if warning.values.contains_key("place") {
        say::diagnostic(warning);
    } else {
        say::diagnostic(&warning.clone().value("design", design.name()));
    }
}

/// A one-line description of the scenario, for `--verbose`.
fn described(path: &Path, scenario: &Scenario) -> String {
    let services = scenario
        .services
        .iter()
        .map(|service| service.name.as_str());
    format!(
        "{}: {}, {}, services {}",
        path.display(),
        counted(scenario.nodes.len(), "node"),
        counted(scenario.protocols.len(), "protocol"),
        services.collect::<Vec<_>>().join(", "),
    )
}

impl EffortOptions {
    /// With `--verbose`, says how much of a design is simulated.
    pub(super) fn describe(&self, design: &Design) {
        say::detail(|| {
            let config = self
                .simulation()
                .request()
                .effort(design.scenario(), u64::MAX);
            let (name, years) = (design.name(), config.horizon.years());
            format!(
                "{name}: {} x {years} years, seed {}",
                config.replications, config.seed
            )
        });
    }

    /// Converts the flags to the library's options.
    pub(crate) fn simulation(&self) -> SimulationOptions {
        SimulationOptions {
            seed: self.seed,
            replications: self.replications,
            effort: self.level.preset(),
            years: self.years,
            horizon: self.horizon,
            rel_err: self.rel_err,
            max_replications: self.max_replications,
            engine: self.engine,
            method: self.method,
            states: Some(self.states).filter(|n| *n != SimulationOptions::default_states()),
        }
    }

    /// The `--effort` option, if it determines the number of replications.
    pub fn level_in_force(&self) -> Option<LevelOptions> {
        self.simulation().is_sized_by_effort().then_some(self.level)
    }

    /// Sets up the worker threads.
    pub fn start_threads(&self) -> Result<(), Failure> {
        let threads = self.threads;
        ThreadOptions { threads }.start()
    }
}

fn path_and_value(text: &str) -> Result<(String, String), String> {
    match text.split_once('=') {
        Some((path, value)) if !path.trim().is_empty() && !value.trim().is_empty() => {
            Ok((path.trim().to_owned(), value.trim().to_owned()))
        }
        _ => Err("write PATH=VALUE, e.g. galera.evs.suspect_timeout=3s".to_owned()),
    }
}

/// Parses a duration argument.
pub fn duration(text: &str) -> Result<Nanos, String> {
    let seconds = units::duration_s(text).map_err(with_help)?;
    if seconds <= 0.0 || seconds > MAX_DURATION_YEARS * Nanos::SECONDS_PER_YEAR {
        return Err("write a duration longer than zero and at most 200 years".to_owned());
    }
    Ok(Nanos::from_seconds(seconds))
}

/// Parses the size of a state space.
pub fn states(text: &str) -> Result<usize, String> {
    match text.parse() {
        Ok(states) if STATES.contains(&states) => Ok(states),
        _ => Err(format!(
            "write a number of states from 1 to {}",
            STATES.end()
        )),
    }
}

fn positive(text: &str) -> Result<f64, String> {
    match text.parse::<f64>() {
        Ok(value) if value > 0.0 && value <= MAX_YEARS => Ok(value),
        _ => Err("write a number of years greater than zero, e.g. 100000".to_owned()),
    }
}

fn relative_error(text: &str) -> Result<f64, String> {
    match units::share(text) {
        Ok(value) if value > 0.0 && value < 1.0 => Ok(value),
        _ => Err("write a share between 0 and 1, e.g. 1% or 0.01".to_owned()),
    }
}

/// Parses a fraction or a percentage. A bare number above 1 is taken as a percentage.
pub fn share(text: &str) -> Result<f64, String> {
    let invalid = || "write a share between 0 and 100%, e.g. 99.99%".to_owned();
    let text = api::new::availability(text).map_err(|_| invalid())?;
    units::share(&text).map_err(|_| invalid())
}
