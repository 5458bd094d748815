//! One-at-a-time sensitivity analysis of a service's downtime.
//!
//! Each continuous parameter is scaled up and down, which gives its elasticity by a central finite difference. Each
//! count is changed by one, and each option is set to its other values (a *flip*). Only statistically significant
//! effects are reported.
//!
//! A *variant* is the design with one such change, and the *baseline* is the unchanged design. Both are cut down to
//! the *slice* that the service depends on, and use common random numbers. Where a variant shifts all replications
//! alike, only a sample of them is simulated and the others are extrapolated. The `margin_s` of its downtimes is
//! the error of that, which their variance does not show. The baseline's is zero.
//!
//! Reference: S. Asmussen and P. W. Glynn, *Stochastic Simulation: Algorithms and Analysis*, 2007, chapter VII
//! (derivative estimation).

use super::baseline::{BaselineSample, ReplicationDowntimes, ServiceModel};
use super::incident_baseline::IncidentBaseline;
use crate::design::part::{Read, told as canonical_form};
use crate::execution::{ProgressObserver, RunConfig, RunError, parallel};
use crate::record::incident_sample::IncidentSample;
use quorate_core::diagnostic::{Diagnosed, Diagnostic, diagnosed};
use quorate_core::scenario::Scenario;
use quorate_core::scenario::error::Result as ScenarioResult;
use quorate_core::scenario::read::settings::{Setting, Settings, settings};
use quorate_core::scenario::read::{self, ReadContext};
use quorate_core::sort::Sort;
use quorate_engine::estimate::{Estimate, Joint, open_difference};
use quorate_model::model::{Model, build, with_width};
use serde::{Deserialize, Serialize};
use std::sync::atomic::Ordering;

/// The factor by which a continuous parameter is scaled up and down. A smaller one would hide effects in the
/// sampling error, and a larger one would blur the derivative.
const FACTOR: f64 = 1.25;
/// The factor for a parameter to which [`FACTOR`] gives no valid value, as with whole seconds.
const COARSE_FACTOR: f64 = 2.0;
/// Maximum number of variants. Further settings are skipped. Enough for 300 continuous ones.
const MAX_RUNS: usize = 600;
/// Settings per thread whose models are in memory at the same time. With fewer, threads would wait more
/// often for the slowest variant of a batch.
const BATCH: usize = 16;

/// The source of the scenario, which is read again for each variant.
pub struct ScenarioSource<'a> {
    /// The file name, for error messages.
    pub name: &'a str,
    /// The scenario as TOML.
    pub text: &'a str,
    /// Its files, profile and overrides.
    pub around: ReadContext<'a>,
}

impl ScenarioSource<'_> {
    /// Reads the scenario with one more override.
    fn read(&self, path: &str, value: &str) -> ScenarioResult<Scenario> {
        let mut overrides = self.around.overrides.to_vec();
        overrides.push((path.to_owned(), value.to_owned()));
        let context = ReadContext {
            overrides: &overrides,
            ..self.around
        };
        read::scenario(self.name, self.text, &context)
    }
}

/// The replications are representative if they show at least this fraction of the estimated
/// downtime.
const REPRESENTATIVE: f64 = 0.8;

/// An invalid value for every option. The resulting error lists the valid ones.
const INVALID_CHOICE: &str = "?";

/// The elasticity of the downtime with respect to one continuous parameter.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct Sensitivity {
    /// The path of the parameter, as an override names it.
    pub parameter: String,
    /// Its value in the design.
    pub value: String,
    /// d ln(unavailability) / d ln(parameter): with 1 the downtime grows as the value does.
    pub elasticity: Estimate,
}

impl Sensitivity {
    /// Whether it is about an MTBF or an MTTR, which a design takes as given.
    #[doc(hidden)]
    pub fn is_assumption(&self) -> bool {
        matches!(
            self.parameter.rsplit('.').next(),
            Some("failure" | "repair" | "mtbf" | "mttr")
        )
    }
}

/// The effect of another value of an option or a count, or of a time or quantity at which all downtime begins or ends.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct Flip {
    /// The path of the parameter, as an override names it.
    pub parameter: String,
    /// Its value in the design.
    pub value: String,
    /// The value that was tried.
    pub to: String,
    /// Change of the downtime in minutes per year.
    pub minutes_per_year: Estimate,
}

/// The statistically significant effects on one service.
#[derive(Clone, Debug, Default)]
pub struct ServiceSensitivity {
    /// Times and quantities, the strongest first.
    pub sensitivity: Vec<Sensitivity>,
    /// Options and counts, the largest difference first.
    pub flips: Vec<Flip>,
    /// The number of settings without a significant effect.
    pub without_effect: usize,
    /// The English texts of `diagnostics`.
    pub notes: Vec<String>,
    /// Notes on the method and on skipped settings.
    pub diagnostics: Vec<Diagnostic>,
    /// Downtime in the baseline replications, in seconds per year.
    pub seen_s_per_year: f64,
}

diagnosed!(ServiceSensitivity, notes);

impl ServiceSensitivity {
    /// Adds a note if the replications show only a fraction of the estimated downtime
    /// `down_s_per_year`: effects and shares then describe that fraction only.
    pub fn tell_of(&mut self, down_s_per_year: f64) {
        let seen = self.seen_s_per_year;
        if seen < REPRESENTATIVE * down_s_per_year {
            let note = Diagnostic::note("downtime-partly-observed")
                .value("downtime_s", down_s_per_year)
                .value("observed_s", seen);
            self.edit_diagnostics(|all| all.insert(0, note));
        }
    }
}

/// Perturbs every setting that `service` depends on. If interrupted, returns the effects found so
/// far.
pub fn run(
    scenario: &Scenario,
    source: &ScenarioSource<'_>,
    service: &str,
    config: &RunConfig,
    progress: &dyn ProgressObserver,
) -> Result<ServiceSensitivity, RunError> {
    run_from(None, scenario, source, service, config, progress)
}

/// [`run`] by incident sampling, if the service's downtime was estimated from this `sample` of incidents (periods
/// from a fault to the recovery). Without one it uses plain simulation.
pub fn run_from(
    sample: Option<&IncidentSample>,
    scenario: &Scenario,
    source: &ScenarioSource<'_>,
    service: &str,
    config: &RunConfig,
    progress: &dyn ProgressObserver,
) -> Result<ServiceSensitivity, RunError> {
    let index = scenario.service_index(service);
    let Some(service) = index else {
        return Err(RunError::Effort(format!("there is no service `{service}`")));
    };
    with_width!(scenario, W => perturb::<W>(sample, scenario, source, service, config, progress))
}

/// The unchanged design, with which variants share their random numbers.
enum Reference<'a> {
    Plain(BaselineSample<'a>),
    Incidents(IncidentBaseline<'a>),
}

impl Reference<'_> {
    fn down(&self) -> &ReplicationDowntimes {
        match self {
            Reference::Plain(base) => &base.down,
            Reference::Incidents(base) => &base.down,
        }
    }

    fn of_variant<const W: usize>(
        &self,
        part: &ServiceModel<W>,
    ) -> Result<ReplicationDowntimes, RunError> {
        match self {
            Reference::Plain(base) => base.of_variant(part),
            Reference::Incidents(base) => base.of_variant(part),
        }
    }

    /// The code of the note on the method.
    fn method(&self) -> &'static str {
        match self {
            // A baseline with very many events saves work by extrapolating, as the header says. Only such a baseline
            // has a tolerance (`negligible_s`) for changes of downtime that it ignores.
            Reference::Plain(base) if base.negligible_s > 0.0 => "sensitivity-method-sampled",
            Reference::Plain(_) => "sensitivity-method",
            Reference::Incidents(_) => "sensitivity-method-incidents",
        }
    }
}

/// Lists the settings, simulates the baseline, and then compares the variants with it, batch by batch.
fn perturb<const W: usize>(
    sample: Option<&IncidentSample>,
    scenario: &Scenario,
    source: &ScenarioSource<'_>,
    service: usize,
    config: &RunConfig,
    progress: &dyn ProgressObserver,
) -> Result<ServiceSensitivity, RunError> {
    let files = source.around.files;
    let settings = settings(source.name, source.text, &source.around, scenario)?;
    let model = build::model::<W>(scenario, files)?;
    let mut runner = VariantRunner {
        source,
        service,
        slicer: Read::downtime_of(&scenario.services[service].name),
        baseline_form: String::new(),
        config,
        progress,
        unobserved_s: model
            .slowest_repair()
            .seconds()
            .min(config.horizon.seconds()),
        invalid: Vec::new(),
        effects: ServiceSensitivity::default(),
    };
    let (candidates, unrelated_protocols) = runner.choose(&model, &settings);
    let candidates = runner.within_limit(candidates);
    let slice = runner.slicer.of(scenario, files);
    runner.baseline_form = canonical_form(&slice);
    // The incident baseline measures the first service of the slice, so it needs a slice without others.
    let sample = sample.filter(|_| slice.services.len() == 1);
    let part = ServiceModel::<W>::of(&slice, files, service)?;
    let base = match sample {
        Some(sample) => {
            runner.unobserved_s = sample.unobserved_s();
            IncidentBaseline::sample(&part, sample, config, progress).map(Reference::Incidents)
        }
        None => BaselineSample::simulate(&part, config, progress).map(Reference::Plain),
    };
    let base = match base {
        // Without a baseline there is nothing to compare with.
        Err(RunError::Interrupted) => return Ok(runner.effects),
        simulated => simulated?,
    };
    let seen_s: f64 = base.down().each_s.iter().sum();
    runner.effects.seen_s_per_year =
        seen_s / base.down().each_s.len() as f64 / config.horizon.years();
    let size = BATCH * parallel::current_num_threads();
    for (number, batch) in candidates.chunks(size).enumerate() {
        progress.progress((number * size) as u64, candidates.len() as u64);
        runner.run_batch::<W>(batch, &base);
    }
    Ok(runner.finish(&settings, &unrelated_protocols, &base))
}

/// A setting to perturb, with its alternative values if it is discrete.
struct PerturbedSetting<'s> {
    setting: &'s Setting,
    others: Vec<String>,
}

impl PerturbedSetting<'_> {
    fn runs(&self) -> usize {
        if self.setting.is_continuous() {
            2
        } else {
            self.others.len()
        }
    }
}

/// One perturbation: two variants for a continuous setting, one for a discrete setting.
struct SettingTrial<'s, const W: usize> {
    setting: &'s Setting,
    perturbation: Perturbation<'s>,
    /// For a continuous setting, the larger value and then the smaller one.
    variants: Vec<Variant<W>>,
}

#[derive(Clone, Copy)]
enum Perturbation<'s> {
    By(f64),
    To(&'s str),
}

/// The service's model under a perturbation.
enum Variant<const W: usize> {
    /// The value is invalid.
    Invalid,
    /// The change lies outside the slice, so the downtimes are those of the baseline.
    Same,
    Other(Box<ServiceModel<W>>),
}

struct VariantRunner<'a> {
    source: &'a ScenarioSource<'a>,
    service: usize,
    /// Cuts a scenario down to the slice of the service.
    slicer: Read,
    /// The canonical form of the baseline's slice. A variant with the same form needs no simulation.
    baseline_form: String,
    config: &'a RunConfig,
    progress: &'a dyn ProgressObserver,
    /// Assumed length of an unobserved outage in seconds, which widens the interval of a
    /// difference.
    unobserved_s: f64,
    /// The settings whose variants could not be built or simulated.
    invalid: Vec<String>,
    effects: ServiceSensitivity,
}

impl VariantRunner<'_> {
    fn is_stopped(&self) -> bool {
        self.progress.stop().load(Ordering::Relaxed)
    }

    /// The settings to perturb, and the protocols that are skipped because the service does not
    /// depend on them.
    fn choose<'s, const W: usize>(
        &self,
        model: &Model<W>,
        settings: &'s Settings,
    ) -> (Vec<PerturbedSetting<'s>>, Vec<String>) {
        let needed = model.needed_by(self.service);
        let names: Vec<&str> = model.names_in(needed).collect();
        let mut others: Vec<String> = Vec::new();
        let mut candidates = Vec::new();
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
                _ => candidates.push(PerturbedSetting {
                    setting,
                    others: setting.others(|| self.choices_of::<W>(setting)),
                }),
            }
        }
        (candidates, others)
    }

    /// The valid values of an enumerated setting; empty for free text.
    fn choices_of<const W: usize>(&self, setting: &Setting) -> Vec<String> {
        let files = self.source.around.files;
        let read = self.source.read(&setting.path, INVALID_CHOICE);
        // The scenario reader checks some options; the model builder checks those of protocols.
        let built = read.and_then(|scenario| build::model::<W>(&scenario, files));
        built
            .err()
            .map_or(Vec::new(), |error| error.choices().to_vec())
    }

    /// Drops the settings that exceed [`MAX_RUNS`].
    fn within_limit<'s>(
        &mut self,
        candidates: Vec<PerturbedSetting<'s>>,
    ) -> Vec<PerturbedSetting<'s>> {
        let mut runs = 0;
        let (within, beyond): (Vec<_>, Vec<_>) = candidates.into_iter().partition(|candidate| {
            runs += candidate.runs();
            runs <= MAX_RUNS
        });
        if !beyond.is_empty() {
            let note = Diagnostic::note("sensitivity-run-limit").value("runs", MAX_RUNS);
            self.effects
                .diagnose([note.value("settings", beyond.len())]);
        }
        within
    }

    /// Simulates the variants of these settings in parallel, and records their effects.
    fn run_batch<const W: usize>(&mut self, batch: &[PerturbedSetting<'_>], base: &Reference<'_>) {
        let trials: Vec<SettingTrial<'_, W>> = batch
            .iter()
            .flat_map(|candidate| self.trials(candidate))
            .collect();
        let stop = self.progress.stop();
        // One thread per variant, not per replication, so that each variant fills its memoisation
        // cache once.
        let simulated = parallel::map(&trials, |trial| {
            let downtimes = parallel::map(&trial.variants, |variant| match variant {
                Variant::Invalid => None,
                Variant::Same => Some(base.down().clone()),
                // A variant that cannot be simulated is reported with the invalid ones.
                Variant::Other(part) => base.of_variant(part).ok(),
            });
            // After an interruption a missing value does not mean that the variant is invalid.
            (!stop.load(Ordering::Relaxed)).then_some(downtimes)
        });
        for (trial, downtimes) in trials.iter().zip(simulated) {
            match (trial.perturbation, downtimes) {
                (_, None) => {}
                (Perturbation::By(factor), Some(downtimes)) => {
                    self.record_elasticity(trial.setting, factor, &downtimes, base.down())
                }
                (Perturbation::To(to), Some(downtimes)) => {
                    self.record_flip(trial.setting, to, downtimes[0].as_ref(), base.down())
                }
            }
        }
    }

    /// Builds the variants of one setting: a pair if it is continuous, and one for each other value.
    fn trials<'s, const W: usize>(
        &self,
        candidate: &'s PerturbedSetting<'_>,
    ) -> Vec<SettingTrial<'s, W>> {
        let setting = candidate.setting;
        let with = |value: Option<&str>| {
            value
                .and_then(|value| self.with(setting, value))
                .unwrap_or(Variant::Invalid)
        };
        let by = |factor: f64| SettingTrial {
            setting,
            perturbation: Perturbation::By(factor),
            variants: [factor, 1.0 / factor]
                .map(|by| with(setting.scaled(by).as_deref()))
                .into(),
        };
        let mut trials = Vec::new();
        if setting.is_continuous() {
            // `step` keeps a probability below 1, by scaling the complement of a high one.
            let near = by(setting.step(FACTOR));
            let is_invalid = |variant: &Variant<W>| matches!(variant, Variant::Invalid);
            trials.push(if near.variants.iter().all(is_invalid) {
                by(COARSE_FACTOR)
            } else {
                near
            });
        }
        for to in &candidate.others {
            trials.push(SettingTrial {
                setting,
                perturbation: Perturbation::To(to),
                variants: vec![with(Some(to))],
            });
        }
        trials
    }

    /// The variant with this value. None if it is invalid, or the analysis was stopped.
    fn with<const W: usize>(&self, setting: &Setting, value: &str) -> Option<Variant<W>> {
        if self.is_stopped() {
            return None;
        }
        let scenario = self.source.read(&setting.path, value).ok()?;
        let files = self.source.around.files;
        // The whole model is built only to validate the value, which the slice might not check.
        build::model::<W>(&scenario, files).ok()?;
        let part = self.slicer.of(&scenario, files);
        if canonical_form(&part) == self.baseline_form {
            return Some(Variant::Same);
        }
        Some(Variant::Other(Box::new(
            ServiceModel::of(&part, files, self.service).ok()?,
        )))
    }

    /// Records the elasticity, if it is significant. `downtimes` are those at the larger and at the smaller value.
    fn record_elasticity(
        &mut self,
        setting: &Setting,
        factor: f64,
        downtimes: &[Option<ReplicationDowntimes>],
        base: &ReplicationDowntimes,
    ) {
        // Use a one-sided difference if one value is invalid, such as a probability above 1.
        let (larger, smaller, ratio) = match (downtimes[0].as_ref(), downtimes[1].as_ref()) {
            (Some(larger), Some(smaller)) => (larger, smaller, factor * factor),
            (Some(larger), None) => (larger, base, factor),
            (None, Some(smaller)) => (base, smaller, factor),
            (None, None) => return self.invalid.push(setting.path.clone()),
        };
        let mut joint = Joint::<2>::default();
        for (larger, smaller) in larger.each_s.iter().zip(&smaller.each_s) {
            joint.push([*larger, *smaller]);
        }
        let [longer, shorter] = joint.means();
        // Downtime on one side only has no logarithm, and so no elasticity. The effect is then reported as a flip
        // to the value on the other side of that threshold from the baseline.
        if (longer > 0.0) != (shorter > 0.0) {
            let base_is_down = base.each_s.iter().any(|down_s| *down_s > 0.0);
            let (by, other) = if (longer > 0.0) == base_is_down {
                (1.0 / factor, smaller)
            } else {
                (factor, larger)
            };
            let to = setting.scaled(by).expect("the variant has this value");
            return self.record_flip(setting, &to, Some(other), base);
        }
        // Carry the extrapolation errors of both means over to the logarithm of their ratio.
        let margin = (larger.margin_s / longer + smaller.margin_s / shorter) / ratio.ln();
        let elasticity = widened(elasticity(&joint, ratio, self.config.confidence), margin);
        if !excludes_zero(&elasticity) {
            self.effects.without_effect += 1;
            return;
        }
        self.effects.sensitivity.push(Sensitivity {
            parameter: setting.path.clone(),
            value: setting.value.clone(),
            elasticity,
        });
    }

    /// Records the paired difference to the baseline, if it is significant.
    fn record_flip(
        &mut self,
        setting: &Setting,
        to: &str,
        other: Option<&ReplicationDowntimes>,
        base: &ReplicationDowntimes,
    ) {
        let Some(other) = other else {
            return self.invalid.push(format!("{}={to}", setting.path));
        };
        let paired = other
            .each_s
            .iter()
            .zip(&base.each_s)
            .map(|(other, base)| other - base);
        let years = self.config.horizon.years();
        // The interval allows for one more outage that the sample lacks.
        let seconds = open_difference(paired, self.unobserved_s, self.config.confidence);
        let minutes = widened(seconds, other.margin_s).scaled(1.0 / 60.0 / years);
        if !excludes_zero(&minutes) {
            self.effects.without_effect += 1;
            return;
        }
        self.effects.flips.push(Flip {
            parameter: setting.path.clone(),
            value: setting.value.clone(),
            to: to.to_owned(),
            minutes_per_year: minutes,
        });
    }

    /// Sorts the effects by strength, and adds notes on what was skipped and on the method.
    fn finish(
        mut self,
        settings: &Settings,
        unrelated_protocols: &[String],
        base: &Reference<'_>,
    ) -> ServiceSensitivity {
        let strength = |estimate: &Estimate| estimate.estimate.abs();
        self.effects
            .sensitivity
            .order_by(|a, b| strength(&b.elasticity).total_cmp(&strength(&a.elasticity)));
        self.effects.flips.order_by(|a, b| {
            strength(&b.minutes_per_year).total_cmp(&strength(&a.minutes_per_year))
        });
        let mut notes = Vec::new();
        if !unrelated_protocols.is_empty() {
            notes.push(
                Diagnostic::note("sensitivity-unrelated-protocols")
                    .value("protocols", unrelated_protocols),
            );
        }
        if !settings.left_out.is_empty() {
            let note = Diagnostic::note("sensitivity-unreachable-settings");
            notes.push(note.value("settings", &settings.left_out));
        }
        if !self.invalid.is_empty() {
            let note = Diagnostic::note("sensitivity-invalid-values");
            notes.push(note.value("settings", &self.invalid));
        }
        let method =
            Diagnostic::note(base.method()).value("replications", self.config.replications);
        notes.push(method.value("factor", FACTOR));
        self.effects.diagnose(notes);
        self.effects
    }
}

/// d ln(downtime) / d ln(parameter) from the mean downtimes at two values, the first of
/// which is `ratio` times the second.
fn elasticity(joint: &Joint<2>, ratio: f64, confidence: f64) -> Estimate {
    let [longer, shorter] = joint.means();
    if longer <= 0.0 || shorter <= 0.0 {
        // Without downtime the elasticity is undefined.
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

/// Widens an interval by an independent error, added in quadrature.
fn widened(mut value: Estimate, margin: f64) -> Estimate {
    if margin > 0.0 {
        value.low = value.estimate - libm::hypot(value.estimate - value.low, margin);
        value.high = value.estimate + libm::hypot(value.high - value.estimate, margin);
    }
    value
}

fn excludes_zero(estimate: &Estimate) -> bool {
    estimate.low > 0.0 || estimate.high < 0.0
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn proportional_downtime_has_an_elasticity_of_one() {
        let mut joint = Joint::<2>::default();
        for downtime in [1.0, 5.0, 3.0] {
            joint.push([1.5 * downtime, downtime]);
        }
        let slope = elasticity(&joint, 1.5, 0.95);
        assert!((slope.estimate - 1.0).abs() < 1e-12);
        assert!(slope.half_width() < 1e-6 && excludes_zero(&slope));
    }

    #[test]
    fn elasticity_is_undefined_without_downtime() {
        let mut joint = Joint::<2>::default();
        joint.push([0.0, 0.0]);
        let slope = elasticity(&joint, 1.5, 0.95);
        assert!(slope.estimate.is_nan() && !excludes_zero(&slope));
    }
}
