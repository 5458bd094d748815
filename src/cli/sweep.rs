//! `quorate sweep`: one scenario at every combination of values.
//!
//! Each point is what `quorate run` would compute with the same `--set` arguments,
//! whatever was computed before it or beside it. So points can be kept from an
//! earlier run, and several machines can share a sweep.

use super::files::{DiskFiles, read_text};
use super::grid::{self, Grid};
use super::options::{self, EffortOptions, Format, OutputOptions, ScenarioOptions};
use super::output;
use super::points::Points;
use super::progress::{self, Progress};
use super::sweep_file::{Plan, SweepFile};
use super::sweep_json::Points as PointsInJson;
use super::{Ending, Failure, Outcome, say};
use crate::automaton::Nanos;
use crate::engine::streams;
use crate::model::build;
use crate::protocol::CATALOGUE;
use crate::report::sweep::{Columns, Making, Row, remembered};
use crate::report::{pictures, text};
use crate::runner::parallel;
use crate::runner::{self, RunOutcome, Watcher};
use crate::scenario::study::FigureSpec;
use crate::scenario::{Files, Scenario, read};
use clap::Args;
use serde_json::{Value, json};
use std::collections::BTreeSet;
use std::path::{Path, PathBuf};
use std::sync::atomic::Ordering;

/// Arguments of `quorate sweep`.
#[derive(Clone, Debug, Args)]
#[command(
    after_help = "A --set with a list (2s,5s,10s) or a range of whole numbers (2..5) is swept; every \
combination is a point, the last path fastest. With --out, finished points in DIR/sweep.csv are \
not computed again."
)]
pub struct SweepArguments {
    /// The scenario (TOML)
    scenario: PathBuf,
    #[command(flatten)]
    change: ScenarioOptions,
    #[command(flatten)]
    effort: EffortOptions,
    #[command(flatten)]
    output: OutputOptions,
    /// Compute only these points, counted from 1, e.g. 3,7 or 10..19
    #[arg(long, value_name = "LIST", conflicts_with = "shard")]
    points: Option<String>,
    /// Compute only part K of N, so that N machines can share a sweep
    #[arg(long, value_name = "K/N", value_parser = shard)]
    shard: Option<(usize, usize)>,
    /// Stop after so long, e.g. 8h; with --out the same command goes on from there
    #[arg(long, value_name = "TIME", value_parser = options::duration)]
    time_limit: Option<Nanos>,
}

/// A sweep that is ready to be computed.
pub(super) struct Sweep<'a> {
    /// What is computed.
    pub points: &'a dyn Points,
    /// The scenarios, as points count them.
    pub sources: &'a [Source],
    /// The profile, where a point does not say it.
    pub profile: Option<&'a str>,
    /// How much is simulated.
    pub effort: &'a EffortOptions,
    /// How it is shown.
    pub output: &'a OutputOptions,
    /// The services that are kept; none: all.
    pub services: &'a [String],
}

/// A scenario before anything is set in it.
pub(super) struct Source {
    /// What errors call it.
    pub name: String,
    /// Its text.
    pub text: String,
    /// The files that it names.
    pub files: Box<dyn Files + Sync>,
}

impl Source {
    /// Reads a scenario file, or a shipped design.
    pub fn read(path: &Path) -> Result<Source, String> {
        Ok(Source {
            name: path.display().to_string(),
            text: read_text(path)?,
            files: Box::new(DiskFiles::around(path)),
        })
    }
}

/// Why a sweep stopped before its end.
enum Stop {
    Interrupted,
    Failed(Failure),
}

/// Computes the points that are missing and prints all that were asked for.
pub fn sweep(arguments: &SweepArguments) -> Outcome {
    progress::catch_interrupt();
    progress::stop_after(arguments.time_limit);
    arguments.effort.start_threads()?;
    let grid = Grid::new(&arguments.change.set)?;
    let chosen = match (&arguments.points, arguments.shard) {
        (Some(list), _) => numbers(list, grid.count())?,
        (None, shard) => {
            let (part, parts) = shard.unwrap_or((1, 1));
            (0..grid.count())
                .filter(|index| index % parts == part - 1)
                .collect()
        }
    };
    let sweep = Sweep {
        points: &grid,
        sources: &[Source::read(&arguments.scenario)?],
        profile: arguments.change.profile.as_deref(),
        effort: &arguments.effort,
        output: &arguments.output,
        services: &[],
    };
    let plans = sweep.check()?;
    sweep.go(&chosen, &plans, &[])
}

impl Sweep<'_> {
    /// Computes these points, as far as they are not there yet, and shows them.
    pub fn go(&self, chosen: &[usize], plans: &[Plan], figures: &[FigureSpec]) -> Outcome {
        let columns = Columns::new(self.points.paths());
        let folder = self.output.out.as_deref();
        let mut file = SweepFile::open(folder, columns.clone(), plans)?;
        let stop = self.compute(chosen, plans, &columns, &mut file);
        file.write()?;
        self.print(chosen, &columns, &file)?;
        match stop {
            Err(Stop::Failed(failure)) => return Err(failure),
            Err(Stop::Interrupted) => return Ok(Ending::Interrupted),
            Ok(()) => self.draw(&file, figures)?,
        }
        Ok(self.ending(chosen, &file))
    }

    /// Takes the rows of these points from other folders, and shows them; the names of those that are
    /// missing.
    pub fn gather(
        &self,
        plans: &[Plan],
        folders: &[PathBuf],
        figures: &[FigureSpec],
    ) -> Result<Vec<String>, Failure> {
        let columns = Columns::new(self.points.paths());
        let mut file = SweepFile::open(self.output.out.as_deref(), columns.clone(), plans)?;
        file.add_from(folders, plans)?;
        file.write()?;
        let all: Vec<usize> = (0..plans.len()).collect();
        match self.output.format {
            Format::Csv => output::print_with(|stdout| columns.write(stdout, file.all()))?,
            _ => self.print(&all, &columns, &file)?,
        }
        self.draw(&file, figures)?;
        let missing = all.into_iter().filter(|index| !file.has(*index));
        Ok(missing.map(|index| self.points.name(index)).collect())
    }

    /// Computes a point again and prints it. Has the folder the same numbers? None: not yet.
    pub fn again(
        &self,
        index: usize,
        plans: &[Plan],
        folder: &Path,
    ) -> Result<Option<bool>, Failure> {
        let columns = Columns::new(self.points.paths());
        let mut run = match self.run(index) {
            Ok(run) => run,
            Err(Stop::Interrupted) => return Err(Failure::Interrupted),
            Err(Stop::Failed(failure)) => return Err(failure),
        };
        run.services.retain(|(name, _)| self.keeps(name));
        let rows = columns.rows(&self.points.point(index), &plans[index].making, &run);
        let mut file = SweepFile::open(None, columns.clone(), plans)?;
        file.add_from(&[folder.to_owned()], plans)?;
        let same = file.has(index).then(|| file.rows(index) == rows.as_slice());
        if self.output.format == Format::Json {
            let point = self.json(index, &columns, json!(run));
            output::print(&crate::report::json::pretty(&point))?;
        } else {
            file.put(index, rows);
            self.print(&[index], &columns, &file)?;
        }
        Ok(same)
    }

    /// Reads the scenario at every point before anything is computed.
    pub fn check(&self) -> Result<Vec<Plan>, Failure> {
        parallel::try_count(self.points.count(), &|index| self.plan(index))
    }

    fn plan(&self, index: usize) -> Result<Plan, Failure> {
        let scenario = self.scenario(index)?;
        let files = self.files(index);
        let built = match build::set_width(&scenario) {
            1 => build::model::<1>(&scenario, files).map(|_| ()),
            _ => build::model::<16>(&scenario, files).map(|_| ()),
        };
        built.map_err(|error| error.at_point(&self.points.name(index)))?;
        let services = scenario.services.iter().map(|s| &s.name);
        // Copied: the names would keep the memory of all that is said of the services.
        let services: Vec<String> = services.filter(|name| self.keeps(name)).cloned().collect();
        if services.is_empty() {
            return Err(Failure::Other(format!(
                "{}: the scenario has no such service; a sweep is about services",
                self.points.name(index)
            )));
        }
        Ok(Plan {
            making: self.making(&scenario),
            services,
        })
    }

    fn keeps(&self, service: &str) -> bool {
        self.services.is_empty() || self.services.iter().any(|name| name == service)
    }

    /// The files that the scenario at a point can name.
    pub fn files(&self, index: usize) -> &dyn Files {
        self.sources[self.points.scenario(index)].files.as_ref()
    }

    /// The scenario at a point, as `quorate run --set ...` would read it.
    pub fn scenario(&self, index: usize) -> Result<Scenario, Failure> {
        let source = &self.sources[self.points.scenario(index)];
        let around = read::Surroundings {
            files: self.files(index),
            catalogue: CATALOGUE,
            profile: self.points.profile(index).or(self.profile),
            overrides: &self.points.overrides(index),
        };
        read::scenario(&source.name, &source.text, &around)
            .map_err(|error| Failure::Scenario(error.at_point(&self.points.name(index))))
    }

    fn making(&self, scenario: &Scenario) -> Making {
        let effort = self.effort.effort(scenario);
        Making {
            fingerprint: format!("{:016x}", scenario.fingerprint),
            engine: self.effort.engine_name(),
            generator: streams::GENERATOR,
            seed: effort.seed,
            horizon_years: effort.horizon.years(),
            warm_up_s: effort.warm_up.seconds(),
            rel_err: effort.relative_error,
            replications: effort.replications,
            confidence: effort.confidence,
        }
    }

    /// Computes the chosen points that are not there yet; for programs they are printed as they come.
    /// What stops it does not keep back what is there.
    fn compute(
        &self,
        chosen: &[usize],
        plans: &[Plan],
        columns: &Columns,
        file: &mut SweepFile,
    ) -> Result<(), Stop> {
        let kept = chosen.iter().filter(|index| file.has(**index)).count();
        if kept > 0 {
            say::note(&format!(
                "{kept} of {} points were there already",
                chosen.len()
            ));
        }
        let format = self.output.format;
        let mut points = (format == Format::Json).then(PointsInJson::default);
        let mut has_header = format != Format::Csv;
        let mut stop = Ok(());
        for &index in chosen {
            let run = if file.has(index) {
                None
            } else if stop.is_err() {
                continue;
            } else {
                match self.add(index, &plans[index].making, columns, file) {
                    Ok(run) => Some(run),
                    Err(reason) => {
                        stop = Err(reason);
                        continue;
                    }
                }
            };
            if let Some(points) = &mut points {
                let run = run.map_or_else(|| remembered(file.rows(index)), |run| json!(run));
                let point = self.json(index, columns, run);
                points.add(&point).map_err(Stop::Failed)?;
            }
            if format == Format::Csv {
                let rows = file.rows(index).iter();
                output::print_with(|stdout| match std::mem::replace(&mut has_header, true) {
                    true => columns.write_on(stdout, rows),
                    false => columns.write(stdout, rows),
                })
                .map_err(Stop::Failed)?;
            }
            if matches!(format, Format::Csv | Format::Json) {
                file.let_go(index);
            }
        }
        if let Some(points) = points {
            points.end().map_err(Stop::Failed)?;
        }
        if !has_header {
            let nothing = std::iter::empty();
            output::print_with(|stdout| columns.write(stdout, nothing)).map_err(Stop::Failed)?;
        }
        stop
    }

    /// Computes a point and adds it to the file.
    fn add(
        &self,
        index: usize,
        making: &Making,
        columns: &Columns,
        file: &mut SweepFile,
    ) -> Result<RunOutcome, Stop> {
        let mut run = self.run(index)?;
        run.services.retain(|(name, _)| self.keeps(name));
        let rows = columns.rows(&self.points.point(index), making, &run);
        file.add(index, rows).map_err(Stop::Failed)?;
        Ok(run)
    }

    fn run(&self, index: usize) -> Result<RunOutcome, Stop> {
        let name = self.points.name(index);
        let progress = Progress::new(&name, self.output.no_progress).reading_rows(false);
        if progress.stop().load(Ordering::Relaxed) {
            return Err(Stop::Interrupted);
        }
        let scenario = self.scenario(index).map_err(Stop::Failed)?;
        let effort = self.effort.effort(&scenario);
        let run = self
            .effort
            .run(&scenario, self.files(index), &effort, &progress);
        progress.clear();
        match run {
            Ok(run) if run.interrupted => Err(Stop::Interrupted),
            Ok(run) => Ok(run),
            Err(runner::RunError::Interrupted) => Err(Stop::Interrupted),
            Err(runner::RunError::Scenario(error)) => Err(Stop::Failed(error.into())),
            Err(error) => Err(Stop::Failed(Failure::Other(format!("{name}: {error}")))),
        }
    }

    fn print(&self, chosen: &[usize], columns: &Columns, file: &SweepFile) -> Result<(), Failure> {
        let rows = || chosen.iter().flat_map(|i| file.rows(*i));
        let all = || rows().collect::<Vec<&Row>>();
        match self.output.format {
            Format::Human => {
                let title = self.title(chosen, file);
                output::print(&text::sweep::human(&title, columns, &all()))
            }
            Format::Md => output::print(&text::sweep::markdown(columns, &all())),
            // Their points are printed as they come.
            Format::Csv | Format::Json => Ok(()),
        }
    }

    fn json(&self, index: usize, columns: &Columns, run: Value) -> Value {
        let set: serde_json::Map<String, Value> = columns
            .paths()
            .iter()
            .cloned()
            .zip(self.points.point(index).into_iter().map(Value::String))
            .collect();
        json!({ "point": index + 1, "set": set, "run": run })
    }

    fn title(&self, chosen: &[usize], file: &SweepFile) -> String {
        let done = chosen.iter().filter(|index| file.has(**index)).count();
        let first = chosen.iter().flat_map(|index| file.rows(*index)).next();
        match first {
            Some(row) => text::sweep::title(row, done, self.points.count()),
            None => format!("no point of {} is finished", self.points.count()),
        }
    }

    /// Figures of all points in the file, also those of other runs.
    fn draw(&self, file: &SweepFile, specs: &[FigureSpec]) -> Result<(), Failure> {
        let Some(folder) = &self.output.out else {
            return Ok(());
        };
        let rows: Vec<&Row> = file.all().collect();
        let (paths, values) = (self.points.paths(), self.points.values());
        let figures = match specs {
            [] => pictures::sweep::all(&paths, &values, &rows),
            specs => pictures::sweep::drawn(specs, &paths, &values, &rows),
        };
        if figures.is_empty() {
            say::note("note: no figure: only one or two paths with not too many values are drawn");
        }
        // Those of another sweep would lie beside them as if they belonged to this one.
        let services = rows.iter().map(|row| row.service().to_owned());
        let mut others: BTreeSet<String> = services.map(|name| format!("sweep-{name}")).collect();
        others.extend(file.strangers().iter().map(|name| format!("sweep-{name}")));
        others.insert("sweep".to_owned());
        for (name, _) in &figures {
            others.remove(name);
        }
        for name in others {
            output::forget_figure(folder, &name)?;
        }
        for (name, chart) in figures {
            chart
                .write(folder, &name)
                .map_err(|error| format!("cannot draw {name}: {error}"))?;
        }
        say::note(&format!("results are in {}", folder.display()));
        Ok(())
    }

    fn ending(&self, chosen: &[usize], file: &SweepFile) -> Ending {
        match self.effort.rel_err {
            Some(limit) if file.is_wider_than(limit, chosen) => {
                eprintln!("warning: the asked precision was not reached; see the intervals");
                Ending::Imprecise
            }
            _ => Ending::Ok,
        }
    }
}

/// `3,7` or `10..19`, counted from 1, as ascending indices counted from 0.
fn numbers(list: &str, count: usize) -> Result<Vec<usize>, String> {
    let wrong = || format!("--points {list}: write numbers from 1 to {count}, e.g. 3,7 or 10..19");
    let mut indices = Vec::new();
    for part in grid::parts(list) {
        let range = match grid::range(part)? {
            Some(range) => range,
            None => {
                let number = part.parse::<i64>().map_err(|_| wrong())?;
                number..=number
            }
        };
        if *range.start() < 1 || *range.end() > count as i64 {
            return Err(wrong());
        }
        indices.extend(range.map(|number| number as usize - 1));
    }
    indices.sort_unstable();
    indices.dedup();
    Ok(indices)
}

pub(super) fn shard(text: &str) -> Result<(usize, usize), String> {
    let parsed = text.split_once('/').and_then(|(part, parts)| {
        let part: usize = part.trim().parse().ok()?;
        let parts: usize = parts.trim().parse().ok()?;
        (1..=parts).contains(&part).then_some((part, parts))
    });
    parsed.ok_or_else(|| "write K/N with K from 1 to N, e.g. 2/8".to_owned())
}
