//! What the downtime of a service follows: every time and every other quantity of the scenario
//! a little larger and a little smaller, every count one more and one less, every option
//! another way, all on the same random numbers.

use crate::automaton::Nanos;
use crate::engine::simulate::Simulator;
use crate::estimate::{Estimate, Joint, open_difference};
use crate::model::{Model, build};
use crate::runner::idle::Idle;
use crate::runner::parallel;
use crate::runner::questions::part::{Read, told};
use crate::runner::{Effort, RunError, Watcher};
use crate::scenario::error::Result as ScenarioResult;
use crate::scenario::read::settings::{Setting, Settings, settings};
use crate::scenario::read::{self, Surroundings};
use crate::scenario::{Files, Scenario};
use crate::sort::OrderBy;
use serde::Serialize;
use std::sync::atomic::Ordering;

/// Times and quantities are made so many times larger, and so many times smaller; by the
/// second factor where the first gives nothing that fits, such as whole seconds.
const FACTORS: [f64; 2] = [1.25, 2.0];
/// Runs at most; what comes after them is left out.
const MAX_RUNS: usize = 600;
/// What changes nothing in so large a part of the replications, those with most downtime, is not
/// played further.
const WORST: usize = 5;
const FEWEST: usize = 5;

/// The text that the scenario was read from.
pub struct Source<'a> {
    /// The name of its file.
    pub name: &'a str,
    /// The text.
    pub text: &'a str,
    /// What surrounds it.
    pub around: Surroundings<'a>,
}

impl Source<'_> {
    /// Reads it again with another value.
    fn read(&self, path: &str, value: &str) -> ScenarioResult<Scenario> {
        let mut overrides = self.around.overrides.to_vec();
        overrides.push((path.to_owned(), value.to_owned()));
        let around = Surroundings {
            overrides: &overrides,
            ..self.around
        };
        read::scenario(self.name, self.text, &around)
    }
}

/// What was seen is all of it if it is more than this part.
const NEARLY_ALL: f64 = 0.8;

/// No word of any option; its reader then says which there are.
const NO_WORD: &str = "?";

/// How much the downtime follows one time or quantity.
#[derive(Clone, Debug, Serialize)]
pub struct Sensitivity {
    /// Its path, as `--set` takes it.
    pub parameter: String,
    /// Its value.
    pub value: String,
    /// d ln(unavailability) / d ln(parameter): with 1 the downtime grows as the value does.
    pub elasticity: Estimate,
}

/// What another setting of an option or a count does.
#[derive(Clone, Debug, Serialize)]
pub struct Flip {
    /// Its path, as `--set` takes it.
    pub parameter: String,
    /// As it is.
    pub value: String,
    /// As it was tried.
    pub to: String,
    /// Minutes of downtime per year more (or fewer).
    pub minutes_per_year: Estimate,
}

/// What was found: only what could be told from chance.
#[derive(Clone, Debug, Default)]
pub struct ServiceSensitivity {
    /// Times and quantities, the strongest first.
    pub sensitivity: Vec<Sensitivity>,
    /// Options and counts, the largest difference first.
    pub flips: Vec<Flip>,
    /// Settings without an effect that could be told from chance.
    pub without_effect: usize,
    /// What was left out, and why.
    pub notes: Vec<String>,
    /// Seconds of downtime a year in the replications with which all this was found.
    pub seen_s_per_year: f64,
}

impl ServiceSensitivity {
    /// Says so where these replications have seen only a part of the downtime, which is
    /// `down_s_per_year`: then effects and shares are those of that part.
    pub fn tell_of(&mut self, down_s_per_year: f64) {
        let seen = self.seen_s_per_year;
        if seen < NEARLY_ALL * down_s_per_year {
            self.notes.insert(
                0,
                format!(
                    "the downtime is {down_s_per_year:.2} s a year, of which the replications for \
                     what it waits for, for components and for settings have seen {seen:.2} s: \
                     these tell of what was seen, and nothing of the rest; more --replications do"
                ),
            );
        }
    }
}

/// Turns every setting that a service depends on. Stopped meanwhile, it has what was found.
pub fn run(
    scenario: &Scenario,
    source: &Source<'_>,
    service: &str,
    effort: &Effort,
    watcher: &dyn Watcher,
) -> Result<ServiceSensitivity, RunError> {
    let found = scenario
        .services
        .iter()
        .position(|known| known.name == service);
    let Some(service) = found else {
        return Err(RunError::Effort(format!("there is no service `{service}`")));
    };
    match build::set_width(scenario) {
        1 => turn::<1>(scenario, source, service, effort, watcher),
        _ => turn::<16>(scenario, source, service, effort, watcher),
    }
}

fn turn<const W: usize>(
    scenario: &Scenario,
    source: &Source<'_>,
    service: usize,
    effort: &Effort,
    watcher: &dyn Watcher,
) -> Result<ServiceSensitivity, RunError> {
    let files = source.around.files;
    let settings =
        settings(source.name, source.text, &source.around, scenario).map_err(RunError::Scenario)?;
    let model = build::model::<W>(scenario, files).map_err(RunError::Scenario)?;
    let mut lab = Lab {
        source,
        service,
        read: Read::downtime_of(&scenario.services[service].name),
        part: String::new(),
        effort,
        watcher,
        unseen_s: model
            .slowest_repair()
            .seconds()
            .min(effort.horizon.seconds()),
        base: Vec::new(),
        order: [Vec::new(), Vec::new()],
        refused: Vec::new(),
        found: ServiceSensitivity::default(),
    };
    let (tried, others) = lab.choose(&model, &settings);
    let tried = lab.within_limit(tried);
    let all: Vec<u64> = (0..effort.replications).collect();
    let part = lab.read.of(scenario, files);
    lab.part = told(&part);
    let part = Part::<W>::of(&part, files, service).map_err(RunError::Scenario)?;
    match part.downtimes(&all, effort, watcher) {
        Ok(base) => {
            lab.order = worst_first(&base);
            lab.base = base;
        }
        // Without it there is nothing to compare with.
        Err(RunError::Interrupted) => return Ok(lab.found),
        Err(other) => return Err(other),
    }
    let seen_s: f64 = lab.base.iter().sum();
    lab.found.seen_s_per_year = seen_s / lab.base.len() as f64 / effort.horizon.years();
    for (index, one) in tried.iter().enumerate() {
        watcher.progress(index as u64, tried.len() as u64);
        if one.setting.is_continuous() && !lab.is_stopped() {
            lab.stretch::<W>(one.setting);
        }
        for to in &one.others {
            if lab.is_stopped() {
                break;
            }
            lab.flip::<W>(one.setting, to);
        }
    }
    Ok(lab.finish(&settings, &others))
}

/// A setting that is tried, and its other values if it is no continuous one.
struct Tried<'s> {
    setting: &'s Setting,
    others: Vec<String>,
}

impl Tried<'_> {
    fn runs(&self) -> usize {
        match self.setting.is_continuous() {
            true => 2,
            false => self.others.len(),
        }
    }
}

struct Lab<'a> {
    source: &'a Source<'a>,
    service: usize,
    /// What is read of each run, and the part of the scenario for that, in words.
    read: Read,
    part: String,
    effort: &'a Effort,
    watcher: &'a dyn Watcher,
    /// How long an outage is that nobody has seen.
    unseen_s: f64,
    /// Seconds of downtime of each replication as things are.
    base: Vec<f64>,
    /// The replications with most downtime, and the others.
    order: [Vec<u64>; 2],
    refused: Vec<String>,
    found: ServiceSensitivity,
}

impl Lab<'_> {
    fn is_stopped(&self) -> bool {
        self.watcher.stop().load(Ordering::Relaxed)
    }

    /// The settings that are tried, and the protocols whose settings are not because the
    /// service does not depend on them.
    fn choose<'s, const W: usize>(
        &self,
        model: &Model<W>,
        settings: &'s Settings,
    ) -> (Vec<Tried<'s>>, Vec<String>) {
        let needed = model.needed_by(self.service);
        let names: Vec<&str> = (model.automata().enumerate())
            .filter(|(index, _)| needed >> index & 1 != 0)
            .map(|(_, automaton)| automaton.name())
            .collect();
        let mut others: Vec<String> = Vec::new();
        let mut tried = Vec::new();
        for setting in &settings.list {
            if self.is_stopped() {
                break;
            }
            match &setting.protocol {
                Some(name) if !names.contains(&name.as_str()) => {
                    if !others.contains(name) {
                        others.push(name.clone());
                    }
                }
                _ => tried.push(Tried {
                    setting,
                    others: setting.others(|| self.words::<W>(setting)),
                }),
            }
        }
        (tried, others)
    }

    /// The words that would fit in place of a text; none where it is not one of a few.
    fn words<const W: usize>(&self, setting: &Setting) -> Vec<String> {
        let files = self.source.around.files;
        let read = self.source.read(&setting.path, NO_WORD);
        // Some words are read with the scenario, those of protocols with the model.
        let built = read.and_then(|scenario| build::model::<W>(&scenario, files));
        built
            .err()
            .map_or(Vec::new(), |error| error.choices().to_vec())
    }

    /// As many settings as there may be runs.
    fn within_limit<'s>(&mut self, tried: Vec<Tried<'s>>) -> Vec<Tried<'s>> {
        let mut runs = 0;
        let (within, beyond): (Vec<_>, Vec<_>) = tried.into_iter().partition(|one| {
            runs += one.runs();
            runs <= MAX_RUNS
        });
        if !beyond.is_empty() {
            self.found.notes.push(format!(
                "sensitivity: {} settings were left out after {MAX_RUNS} runs",
                beyond.len()
            ));
        }
        within
    }

    /// Notes a value that the scenario does not take; after a stop nothing is known of it.
    fn refuse(&mut self, what: String) {
        if !self.is_stopped() {
            self.refused.push(what);
        }
    }

    /// The downtime with another value; none where the scenario does not take it.
    fn with<const W: usize>(&self, setting: &Setting, value: &str) -> Option<Vec<f64>> {
        let scenario = self.source.read(&setting.path, value).ok()?;
        let files = self.source.around.files;
        build::model::<W>(&scenario, files).ok()?;
        let part = self.read.of(&scenario, files);
        if told(&part) == self.part {
            return Some(self.base.clone());
        }
        let part = Part::<W>::of(&part, files, self.service).ok()?;
        self.played(&part).ok()
    }

    /// The downtimes with another model. One that changes nothing where there was most downtime
    /// changes nothing: the others are not played.
    fn played<const W: usize>(&self, part: &Part<W>) -> Result<Vec<f64>, RunError> {
        let mut found = self.base.clone();
        for some in &self.order {
            let mut has_changed = false;
            let times = part.downtimes(some, self.effort, self.watcher)?;
            for (replication, time) in some.iter().zip(times) {
                let place = &mut found[*replication as usize];
                has_changed |= *place != time;
                *place = time;
            }
            if !has_changed {
                break;
            }
        }
        Ok(found)
    }

    /// The downtimes with a larger and a smaller value, and how many times larger the one is
    /// than the other.
    fn around<const W: usize>(&self, setting: &Setting) -> Option<(Vec<f64>, Vec<f64>, f64)> {
        let at = |factor: f64| self.with::<W>(setting, &setting.scaled(factor)?);
        FACTORS.into_iter().find_map(|factor| {
            // A probability cannot be more than 1: then it is compared with what it is.
            match (at(factor), at(1.0 / factor)) {
                (Some(larger), Some(smaller)) => Some((larger, smaller, factor * factor)),
                (Some(larger), None) => Some((larger, self.base.clone(), factor)),
                (None, Some(smaller)) => Some((self.base.clone(), smaller, factor)),
                (None, None) => None,
            }
        })
    }

    fn stretch<const W: usize>(&mut self, setting: &Setting) {
        let Some((larger, smaller, ratio)) = self.around::<W>(setting) else {
            self.refuse(setting.path.clone());
            return;
        };
        if self.is_stopped() {
            // One of the two may be missing for that reason alone.
            return;
        }
        let mut joint = Joint::<2>::default();
        for (larger, smaller) in larger.iter().zip(&smaller) {
            joint.push([*larger, *smaller]);
        }
        let elasticity = elasticity(&joint, ratio, self.effort.confidence);
        if !leaves_out_zero(&elasticity) {
            self.found.without_effect += 1;
            return;
        }
        self.found.sensitivity.push(Sensitivity {
            parameter: setting.path.clone(),
            value: setting.value.clone(),
            elasticity,
        });
    }

    fn flip<const W: usize>(&mut self, setting: &Setting, to: &str) {
        let Some(other) = self.with::<W>(setting, to) else {
            self.refuse(format!("{}={to}", setting.path));
            return;
        };
        let paired = other
            .iter()
            .zip(&self.base)
            .map(|(other, base)| other - base);
        let years = self.effort.horizon.years();
        let minutes = open_difference(paired, self.unseen_s, self.effort.confidence)
            .scaled(1.0 / 60.0 / years);
        if !leaves_out_zero(&minutes) {
            self.found.without_effect += 1;
            return;
        }
        self.found.flips.push(Flip {
            parameter: setting.path.clone(),
            value: setting.value.clone(),
            to: to.to_owned(),
            minutes_per_year: minutes,
        });
    }

    fn finish(mut self, settings: &Settings, others: &[String]) -> ServiceSensitivity {
        let strength = |estimate: &Estimate| estimate.estimate.abs();
        self.found
            .sensitivity
            .order_by(|a, b| strength(&b.elasticity).total_cmp(&strength(&a.elasticity)));
        self.found.flips.order_by(|a, b| {
            strength(&b.minutes_per_year).total_cmp(&strength(&a.minutes_per_year))
        });
        let notes = &mut self.found.notes;
        if !others.is_empty() {
            notes.push(format!(
                "sensitivity: the service does not depend on {}",
                others.join(", ")
            ));
        }
        if !settings.left_out.is_empty() {
            notes.push(format!(
                "sensitivity: no --set reaches {}",
                settings.left_out.join(", ")
            ));
        }
        if !self.refused.is_empty() {
            notes.push(format!(
                "sensitivity: left out because the scenario takes no such value: {}",
                self.refused.join(", ")
            ));
        }
        notes.push(format!(
            "sensitivity: {} replications; times and quantities {} times larger and smaller, \
             counts one more and one less; lists are not turned; what changes nothing in the \
             fifth with most downtime is not played further",
            self.effort.replications, FACTORS[0]
        ));
        self.found
    }
}

/// The replications that decide whether the others have to be played, and the others. All decide
/// where there was no downtime.
fn worst_first(base: &[f64]) -> [Vec<u64>; 2] {
    let mut order: Vec<u64> = (0..base.len() as u64).collect();
    order.order_by(|a, b| base[*b as usize].total_cmp(&base[*a as usize]));
    let few = match base.iter().any(|time| *time > 0.0) {
        true => (order.len() / WORST).max(FEWEST).min(order.len()),
        false => order.len(),
    };
    let others = order.split_off(few);
    [order, others]
}

/// What a service depends on.
struct Part<const W: usize> {
    model: Model<W>,
    service: usize,
}

impl<const W: usize> Part<W> {
    /// The model of a part of a scenario, in which the service may stand alone.
    fn of(part: &Scenario, files: &dyn Files, service: usize) -> ScenarioResult<Self> {
        let model = build::model::<W>(part, files)?;
        let service = if part.services.len() == 1 { 0 } else { service };
        let needed = model.needed_by(service);
        let model = model.restricted_to(needed);
        Ok(Part { model, service })
    }

    /// The downtime of the service in some replications, in seconds, on the same random numbers
    /// as ever.
    fn downtimes(
        &self,
        replications: &[u64],
        effort: &Effort,
        watcher: &dyn Watcher,
    ) -> Result<Vec<f64>, RunError> {
        let simulator = || {
            let (warm_up, horizon) = (effort.warm_up, effort.horizon);
            let (seed, max_events) = (effort.seed, effort.max_events);
            Simulator::new(&self.model, seed, warm_up, horizon, max_events).heeding(watcher.stop())
        };
        let idle = Idle::new(simulator);
        parallel::try_map(replications, |&replication| {
            if watcher.stop().load(Ordering::Relaxed) {
                return Err(RunError::Interrupted);
            }
            let record = idle.with(|simulator| simulator.replicate(replication));
            let record = record.map_err(|error| RunError::of_replication(replication, error))?;
            Ok(Nanos(record.services[self.service].down_ns).seconds())
        })
    }
}

/// d ln(downtime) / d ln(parameter) from the mean downtimes at two values, the first of
/// which is `ratio` times the second.
fn elasticity(joint: &Joint<2>, ratio: f64, confidence: f64) -> Estimate {
    let [longer, shorter] = joint.means();
    if longer <= 0.0 || shorter <= 0.0 {
        // Never down: nothing is known of it.
        return Estimate {
            estimate: f64::NAN,
            low: f64::NEG_INFINITY,
            high: f64::INFINITY,
            confidence,
        };
    }
    let scale = 1.0 / ratio.ln();
    let gradient = [scale / longer, -scale / shorter];
    joint.smooth((longer / shorter).ln() * scale, gradient, confidence)
}

fn leaves_out_zero(estimate: &Estimate) -> bool {
    estimate.low > 0.0 || estimate.high < 0.0
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_downtime_in_proportion_has_an_elasticity_of_one() {
        let mut joint = Joint::<2>::default();
        for downtime in [1.0, 5.0, 3.0] {
            joint.push([1.5 * downtime, downtime]);
        }
        let found = elasticity(&joint, 1.5, 0.95);
        assert!((found.estimate - 1.0).abs() < 1e-12);
        assert!(found.half_width() < 1e-6 && leaves_out_zero(&found));
    }

    #[test]
    fn what_never_fails_has_no_elasticity() {
        let mut joint = Joint::<2>::default();
        joint.push([0.0, 0.0]);
        let found = elasticity(&joint, 1.5, 0.95);
        assert!(found.estimate.is_nan() && !leaves_out_zero(&found));
    }
}
