//! The steps of `advise`: choose the service, list the changes that apply, and evaluate each by the
//! paired comparison of the [parent module](super). See `docs/contributing/algorithms.md`.

use super::over_ranges::{self, OverRanges};
use super::requests::{self, Changed};
use super::{Advice, Candidate, overload, search_from, timeouts, worst};
use crate::analysis::decision::remedy::cause_key;
use crate::analysis::modification::{self, Diagnosis, Modification, Rejected, Rejection, TUNE};
use crate::analysis::objective;
use crate::analysis::uncertain::ServiceForecaster;
use quorate_core::diagnostic::Diagnostic;
use quorate_core::scenario::advice::{Catalogue, Costs, Overrides, Variant};
use quorate_core::scenario::safety::{self, DataRisk};
use quorate_core::scenario::{Files, Scenario};
use quorate_runner::design::Design;
use quorate_runner::design::inventory::Inventory;
use quorate_runner::evaluation::Evaluator;
use quorate_runner::evaluation::variants::Sampling;
use quorate_runner::execution::{ProgressObserver, RunError};
use quorate_runner::experiments::error::AnalysisError;
use quorate_runner::record::RunOutcome;
use quorate_runner::record::requests::ExcessFailures;
use std::collections::BTreeMap;

/// The parameters of `advise`.
pub struct Query<'a> {
    pub design: Variant<'a>,
    /// `design`, already read.
    pub scenario: &'a Scenario,
    /// The files of `design`, for threads.
    pub files: &'a (dyn Files + Sync),
    /// The service to rank by; `None` for the main one.
    pub service: Option<&'a str>,
    /// The ids of the changes to try; empty for all.
    pub only: &'a [String],
    /// Whole designs to rank beside the changes.
    pub others: Vec<&'a Scenario>,
    pub costs: &'a Costs,
    pub evaluator: Evaluator,
    /// See [`super::search`].
    pub adaptive: bool,
}

/// The evaluated alternatives.
pub struct Ranking {
    pub advice: Advice,
    pub service: String,
    pub is_default_service: bool,
    pub excess_failures: Option<ExcessFailures>,
    /// Whether the user listed the changes.
    pub is_selection: bool,
    pub alternatives: Vec<Alternative>,
    pub over_ranges: OverRanges,
    pub diagnostics: Vec<Diagnostic>,
}

impl Ranking {
    /// The valid alternatives, by id.
    pub fn designs(&self) -> BTreeMap<String, Scenario> {
        let valid = |one: &Alternative| Some((one.id.clone(), one.scenario.as_ref().ok()?.clone()));
        self.alternatives.iter().filter_map(valid).collect()
    }
}

/// A changed design, or another design, that is compared with the baseline.
pub struct Alternative {
    pub id: String,
    /// The overrides that produce it from the scenario file.
    pub set: Overrides,
    /// Where nodes were added or removed.
    pub placement: Vec<Diagnostic>,
    /// A risk of data loss that the unchanged design does not have.
    pub data_risk: Option<DataRisk>,
    text: String,
    cost_per_year: Option<f64>,
    /// Whether it may have another number of nodes.
    resizes: bool,
    scenario: Result<Scenario, Rejected>,
}

impl Query<'_> {
    pub fn rank(&self, progress: &dyn ProgressObserver) -> Result<Ranking, AnalysisError> {
        let (scenario, files) = (self.scenario, self.design.files);
        let sampling = Sampling {
            config: self.evaluator.config(),
            adaptive: self.adaptive,
        };
        let design = Design::new(scenario, self.files);
        let record = self.evaluator.availability(design, progress)?;
        let named = self
            .service
            .or(scenario.main_service().map(|main| main.name.as_str()));
        let service = named.map_or_else(|| worst(&record), str::to_owned);
        let changes = if record.interrupted {
            Vec::new()
        } else {
            self.changes(&service, progress)?
        };
        let mut alternatives = Vec::new();
        for change in changes {
            alternatives.push(self.alternative(change)?);
        }
        alternatives.extend(self.others.iter().map(|other| self.other_design(other)));
        let risks = safety::data_risks(scenario);
        for alternative in &mut alternatives {
            alternative.data_risk = alternative
                .changed()
                .scenario
                .and_then(|changed| safety::new_risk(changed, &risks));
        }
        let diagnostics = risks
            .iter()
            .map(DataRisk::warning)
            .chain(no_remedy(scenario, &record, &service))
            .collect();
        let candidates =
            Vec::from_iter(alternatives.iter().map(|change| change.candidate(scenario)));
        let ranked = Some(service.as_str());
        let mut advice = search_from(ranked, design, record, &candidates, sampling, progress)?;
        let mut excess_failures = None;
        if !advice.interrupted && objective::has_demand(scenario, &service) {
            let changed: Vec<_> = alternatives.iter().map(Alternative::changed).collect();
            let designs = (scenario, &changed[..]);
            match requests::add(&mut advice, &service, designs, files, sampling, progress) {
                Err(RunError::Interrupted) => advice.interrupted = true,
                other => excess_failures = other?,
            }
        }
        let changed = Vec::from_iter(alternatives.iter().map(|change| change.changed().scenario));
        let forecaster = ServiceForecaster {
            evaluator: self.evaluator.clone(),
            files: self.files,
            service: &service,
        };
        let over_ranges = over_ranges::forecast(&mut advice, &changed, &forecaster, progress)?;
        Ok(Ranking {
            diagnostics,
            over_ranges,
            excess_failures,
            advice,
            service,
            is_default_service: self.service.is_none(),
            is_selection: !self.only.is_empty(),
            alternatives,
        })
    }

    /// The changes that apply to the design and that `only` selects.
    fn changes(
        &self,
        service: &str,
        progress: &dyn ProgressObserver,
    ) -> Result<Vec<Modification>, AnalysisError> {
        let (design, scenario, only) = (&self.design, self.scenario, self.only);
        let catalogue = Catalogue::built_in()?;
        let mut changes = modification::from_catalogue(&catalogue, design)?;
        let set = |change: &Modification| change.apply(design).ok().map(|variant| variant.set);
        // The catalogue has its own text and price for resizing some groups.
        let existing: Vec<_> = changes
            .iter()
            .filter(|change| change.resizes)
            .map(set)
            .collect();
        let resizes = modification::resizes(scenario, self.costs).into_iter();
        changes.extend(
            resizes.filter(|change| only.contains(&change.id) || !existing.contains(&set(change))),
        );
        let diagnosis = Diagnosis {
            catalogue: &catalogue,
            design,
            scenario,
            service,
            config: self.evaluator.config(),
            progress,
        };
        let wants_diagnosis = only.is_empty() || only.iter().any(|id| id.starts_with(TUNE));
        if wants_diagnosis && !scenario.services.is_empty() {
            modification::add_tuned(&mut changes, &diagnosis)?;
            timeouts::add(&mut changes, &diagnosis)?;
        }
        let is_unknown = |id: &String| changes.iter().all(|change| change.id != *id);
        if only.is_empty() || only.iter().any(is_unknown) {
            changes.extend(overload::remedies(&diagnosis)?);
        }
        let ids: Vec<&str> = changes.iter().map(|change| change.id.as_str()).collect();
        if let Some(id) = only.iter().find(|id| !ids.contains(&id.as_str())) {
            let unknown = Diagnostic::error("advise-no-such-change").value("id", id);
            return Err(AnalysisError::Refused(unknown.value("known", ids)));
        }
        changes.retain(|change| only.is_empty() || only.contains(&change.id));
        Ok(changes)
    }

    /// It costs the difference of the machines, which is unknown if an unpriced part is in only one design.
    fn other_design(&self, other: &Scenario) -> Alternative {
        let [now, then] =
            [self.scenario, other].map(|design| Inventory::of(design).cost(self.costs).ok());
        let costs = now
            .zip(then)
            .filter(|(now, then)| now.unpriced == then.unpriced);
        Alternative {
            id: other.name.clone(),
            text: other.description.clone(),
            cost_per_year: costs.map(|(now, then)| then.per_year - now.per_year),
            resizes: true,
            data_risk: None,
            set: Vec::new(),
            placement: Vec::new(),
            scenario: Ok(other.clone()),
        }
    }

    fn alternative(&self, change: Modification) -> Result<Alternative, RunError> {
        let variant = change.apply(&self.design);
        let set = variant
            .iter()
            .flat_map(|variant| variant.set.clone())
            .collect();
        let scenario = variant.and_then(|variant| modification::accepted(&variant, self.scenario));
        let items = change.items(self.scenario, scenario.as_ref().ok());
        let placement = |after| modification::placement(self.scenario, after);
        Ok(Alternative {
            cost_per_year: Some(self.costs.per_year(&items).map_err(RunError::Effort)?),
            id: change.id,
            text: change.text,
            resizes: change.resizes,
            data_risk: None,
            set,
            placement: scenario.iter().flat_map(placement).collect(),
            scenario,
        })
    }
}

/// A warning if the catalogue has no remedy for the main cause.
fn no_remedy(scenario: &Scenario, record: &RunOutcome, service: &str) -> Option<Diagnostic> {
    let root = record
        .service(service)?
        .expected_causes()
        .root_causes
        .first()?;
    let need = modification::CATALOGUE
        .as_ref()?
        .no_remedy(cause_key(root, scenario))?;
    Some(Diagnostic::warning("advise-no-remedy").value("need", need))
}

impl Alternative {
    /// The design whose downtime is compared with that of `baseline`.
    fn candidate(&self, baseline: &Scenario) -> Candidate {
        let mut scenario = self.scenario.clone().map_err(|rejected| rejected.reason);
        // Overload counts as downtime only where queues are followed. A change that makes them
        // followed, such as autoscaling, must not be blamed for overload that was there before.
        if let Ok(changed) = &mut scenario
            && !self.set.is_empty()
            && changed.follows_queues()
            && !baseline.follows_queues()
        {
            changed
                .traffic
                .demands
                .clone_from(&baseline.traffic.demands);
        }
        Candidate {
            id: self.id.clone(),
            text: self.text.clone(),
            cost_per_year: self.cost_per_year,
            scenario,
        }
    }

    pub fn is_valid(&self) -> bool {
        self.scenario.is_ok()
    }

    /// Why it could not be built, where that names an option.
    pub fn rejection(&self) -> Option<&Diagnostic> {
        self.scenario.as_ref().err()?.diagnostic.as_ref()
    }

    fn changed(&self) -> Changed<'_> {
        Changed {
            scenario: self.scenario.as_ref().ok(),
            resizes: self.resizes,
        }
    }

    /// Whether it is an error if this has no result. An impossible size or a setting that the
    /// software refuses is an answer; an ambiguous resize is an error if the advice depends on it.
    pub fn has_to_run(&self, is_needed: bool) -> bool {
        match self.scenario.as_ref().map_err(|rejected| rejected.kind) {
            Ok(_) => true,
            Err(Rejection::Ambiguous) => is_needed,
            Err(Rejection::Invalid) => !self.resizes,
            Err(Rejection::Refused) => false,
        }
    }
}
