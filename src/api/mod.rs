//! The library: one function for each command of the program.
//!
//! A function takes a [`Design`], its options and a [`Progress`] observer, and returns plain data
//! whose JSON is what the command prints with `--format json`. It prints nothing, and writes files
//! only into the folder of a sweep or study. `docs/reference/library.md` has more examples and the stability
//! rule.
//!
//! ```
//! use quorate::api::{self, Design, NoProgress, RunOptions};
//!
//! let design = Design::from_path("@full-copy/textbook")?.with("nodes", 3)?;
//! let mut options = RunOptions::default();
//! options.simulation.replications = Some(20);
//! let run = api::run(&design, &options, &NoProgress::default())?;
//! for (name, service) in &run.outcome.services {
//!     println!("{name}: {:.6}", service.availability.estimate);
//! }
//! # Ok::<(), api::Error>(())
//! ```

// Shared by all commands.
mod design;
pub(crate) mod draft;
mod error;
mod implied_demand;
mod ineffective;
pub(crate) mod observer;
pub(crate) mod options;
pub(crate) mod quantity;
pub(crate) mod settings;
mod source;

#[cfg(feature = "terminal")]
pub(crate) use design::find_service;
pub use design::{Design, DesignOptions, designs, profiles};
pub use error::Error;
pub use options::SimulationOptions;
pub use quorate_analysis::analysis::assumptions::Assumed;
pub use quorate_analysis::report::files::json::Settings;
pub use quorate_core::automaton::Nanos;
pub use quorate_core::diagnostic::{Diagnostic, Language, Severity, Wording};
pub use quorate_core::scenario::Files;
pub use quorate_core::scenario::error::ScenarioError;
pub use quorate_engine::estimate::Estimate;
pub use quorate_runner::execution::{NoProgress, ProgressObserver as Progress};
pub use quorate_runner::plan::request::{EngineName, Preset, RareMethod};
pub use source::Source;

// Configuration files: import, audit.
#[cfg(feature = "files")]
pub(crate) mod audit;
#[cfg(feature = "files")]
pub(crate) mod import;

pub use crate::render::audit::{AuditReport, Cost as FindingCost, FindingReport, ImportReport};
#[cfg(feature = "files")]
pub use audit::{Audit, AuditInput, AuditOptions, audit, audit_rule};
#[cfg(feature = "files")]
pub use import::{
    Import, ImportOptions,
    hints::{ClusterFacts, Containers},
    import,
    sources::ConfigurationFiles,
};
pub use quorate_import::configuration::audit::Severity as FindingSeverity;
pub use quorate_import::configuration::listing::Setting as ImportedSetting;
#[cfg(feature = "files")]
pub use quorate_import::configuration::{
    assumption::Guess,
    draft::overview::{ImportedMachine, ImportedSystem},
};

// Simulation: run, compare, sweep, study, merge, reproduce, check.
mod check;
mod compare;
#[cfg(feature = "studies")]
mod merge;
#[cfg(feature = "studies")]
mod points;
#[cfg(feature = "studies")]
mod reproduce;
mod run;
#[cfg(feature = "studies")]
mod study;
#[cfg(feature = "studies")]
mod study_cost;
#[cfg(feature = "studies")]
mod sweep;

pub use crate::render::check::{Check, CheckedParameter, CheckedProtocol};
pub use check::{CheckOptions, check};
#[cfg(feature = "terminal")]
pub(crate) use compare::compare_before_search;
pub(crate) use compare::compare_roughly;
pub use compare::{CompareOptions, Compared, compare};
pub use quorate_analysis::analysis::comparison::{Comparison, Difference};
pub use quorate_analysis::analysis::decision::{
    Decision as CompareDecision, DecisionCase, DecisionRule, DesignFigures, FailoverTime,
    OtherService, PriceBand, PriceBoundary, Prices, Remedy, ServersNeeded, Step as DecisionStep,
    TargetStatus,
};
pub use quorate_analysis::analysis::slo::Months;
pub use quorate_analysis::analysis::stated_goals::PeakAfterLoss;
pub use quorate_core::scenario::rate_sources::RateBasis;
pub use quorate_engine::engine::load::latency::Percentiles;
pub use quorate_engine::estimate::{QuantileIntervals, Quantiles};
pub use quorate_runner::experiments::load_latency::LatencyAfterLoss;
pub use quorate_runner::record::causes::{Causes, MechanismShare, RootCause};
pub use quorate_runner::record::crash_outages::FailoverFigures;
pub use quorate_runner::record::data_loss::{DataLossOutcome, LostWrites};
pub use quorate_runner::record::failover::FailoverPhases;
pub use quorate_runner::record::latency::{
    LatencyDistribution, LatencyIntervals, LatencyObjectiveOutcome, LatencyQuantiles,
};
pub use quorate_runner::record::loss_sizes::{LossCause, LossClass, StoreLosses};
pub use quorate_runner::record::risks::Risk;
pub use quorate_runner::record::{
    CauseShare, DemandOutcome, NodeLoad, NodesDown, NodesOutcome, PlannedOutcome, ReplicationRow,
    RoundsOutcome, RunOutcome, ServiceOutcome, TallyLevel, TallyMean, Utilisation, YearOutcome,
};
#[cfg(feature = "terminal")]
pub(crate) use run::precision_not_reached;
pub use run::{Run, RunOptions, run};
#[cfg(feature = "studies")]
pub use {
    crate::render::{study_cost::StudyCost, sweep_table::SweepTable},
    crate::study::{grid::SweepValues, manifest::Manifest},
    merge::{MergeOptions, merge, merge_into},
    points::{FinishedRows, PointSink, Sweep, SweepPoint},
    quorate_analysis::report::files::sweep::{Columns, Row},
    reproduce::{ReproduceOptions, Reproduction, reproduce},
    study::{StudyOptions, study, study_into, study_manifest, study_shard},
    study_cost::study_cost,
    sweep::{SweepOptions, sweep, sweep_into},
};

pub use quorate_runner::forecast::{
    BreakEven, DrawLevel, Forecast, ForecastBasis, InputLevel, InputShare, LevelReason,
};

// Analysis: explain, outage, replay, explore, verify, slo, load.
mod explain;
mod explore;
mod load;
mod outage;
mod replay;
mod slo;
mod verify;

pub use explain::{ExplainOptions, explain};
pub use explore::{ExploreOptions, explore, explore_with_harm};
#[cfg(feature = "terminal")]
pub(crate) use load::side_by_side as load_side_by_side;
pub use load::{LoadOptions, LossOrder, load};
pub use outage::{OutageOptions, outage};
pub use quorate_analysis::analysis::explain::Explanation;
pub use quorate_analysis::analysis::explain::outage::OutageReport;
pub use quorate_analysis::analysis::explain::uncertainty::{
    Alternative as ResizedDesign, Decision, TargetSource, Uncertainty,
};
pub use quorate_analysis::analysis::explore::Exploration;
pub use quorate_analysis::analysis::explore::harm::{
    FaultCoverage, FaultKind, FullExploration, HarmFinding, HarmKind, HarmSearch,
};
pub use quorate_analysis::analysis::load::{CapacityAnalysis, PlanningYear};
pub use quorate_analysis::analysis::planning_year::BusiestDay;
pub use quorate_analysis::analysis::replay::Replay;
pub use quorate_analysis::analysis::slo::{
    BreachRisk, Counts as OutageCounts, LatencyBudget, Objective, ObjectiveForecast, Period,
    SloReport,
};
pub use quorate_analysis::analysis::uncertain::{DesignForecast, LatencyForecast, TargetForecast};
pub use quorate_analysis::analysis::verify::{
    Comparison as EngineComparison, EngineReport, Finding as EngineEstimate, Verification,
};
pub use quorate_model::model::measure::Condition;
pub use quorate_runner::design::waits::TimerRule as WaitRule;
pub use quorate_runner::experiments::explain::importance::{Cut, Importance, Waited};
pub use quorate_runner::experiments::explain::loss_script::LossScript;
pub use quorate_runner::experiments::explain::lost_writes::ExplainedLosses;
pub use quorate_runner::experiments::explain::outage::{OutageDetails, OutageWait, RootEvent};
pub use quorate_runner::experiments::explain::sensitivity::{Flip, Sensitivity};
pub use quorate_runner::experiments::explore::{
    AfterReturn, CutSequence, DeadEnd, FurtherCut, Possible, Return, ReturnedState, Survival,
    Window,
};
pub use quorate_runner::experiments::load::{
    Busy, Capacity, Row as LoadRow, ServiceRow as ServiceLoadRow,
};
pub use quorate_runner::experiments::replay::{Event as TimelineEvent, RuleLine, Timeline};
pub use replay::{ReplayOptions, replay};
pub use slo::{SloOptions, slo};
pub use verify::{VerifyOptions, verify};

// Growth and purchases: capacity.
mod capacity;

pub use capacity::{CapacityOptions, capacity};
pub use quorate_analysis::analysis::capacity::result::{
    Bottleneck, CapacityPlan, DayRange, Expansion, ExpansionKind, Headroom, LatencyHeadroom,
    LimitedResource, Purchase, RatePoint, RetryStorm, ShortfallInput, ShortfallReason,
    TierHeadroom,
};
pub use quorate_core::scenario::question::Lost;

// Recorded outages through a design: backtest.
#[cfg(feature = "history")]
mod backtest;

#[cfg(feature = "history")]
pub use backtest::{BacktestOptions, backtest};
#[cfg(feature = "history")]
pub use quorate_analysis::analysis::backtest::{
    Backtest, BacktestMethod, BacktestNode, BacktestOutage, BacktestRun, BacktestService,
    BacktestSplit, BacktestVerdict, NodeSource, RecordedOutage,
};

// A replay against a client's log: replay_measured.
#[cfg(feature = "history")]
mod measured;

#[cfg(feature = "terminal")]
pub(crate) use measured::needs_one_service;
#[cfg(feature = "history")]
pub use measured::{MeasuredOptions, replay_measured};
#[cfg(feature = "history")]
pub use quorate_analysis::analysis::measured::{
    Agreement, ComparedOutage, MeasuredOutages, MeasuredReplay, OutageComparison, OutageSpan,
    PredictedDowntime, PredictedRun, ScriptStep, compare_outages,
};

// Planning: advise, plan, solve_for, claims.
mod advise;
#[cfg(feature = "files")]
mod claims;
mod goal;
mod plan;
mod solve_for;
pub(crate) mod variants;

pub use advise::{AdviseOptions, advise};
#[cfg(feature = "files")]
pub use claims::{ClaimsOptions, claims};
pub use plan::{PlanOptions, plan};
pub use quorate_analysis::analysis::advise::over_ranges::{ChangeForecast, Helps, SavingRange};
pub use quorate_analysis::analysis::advise::result::{
    AdviceReport, BaselineService, ChangeReport, ServiceChange,
};
pub use quorate_analysis::analysis::claims::Verdict as ClaimVerdict;
pub use quorate_analysis::analysis::claims::result::{
    CaseReport, ClaimReport, ClaimsReport, ExampleReport, MeasuredReport, NearestReport,
    VariantReport,
};
pub use quorate_analysis::analysis::latency_target::LatencyGoal;
pub use quorate_analysis::analysis::latency_target::LatencyTarget;
pub use quorate_analysis::analysis::meaning::Meaning as TargetMeaning;
pub use quorate_analysis::analysis::plan::BusiestHour;
pub use quorate_analysis::analysis::plan::result::{
    DesignReport, PlanReport, TargetReport, Verdict as DesignVerdict,
};
pub use quorate_analysis::analysis::plan::{TargetKind, Unknown as UnknownTarget};
pub use quorate_analysis::analysis::solve_for::demand::HighestDemand;
pub use quorate_analysis::analysis::solve_for::result::{
    SolveForReport, TriedReport, VariedSetting,
};
pub use quorate_core::scenario::safety::DataRisk;
pub use quorate_runner::record::recovery::{DisasterCause, DisasterKind, DisasterRecovery};
pub use solve_for::{SolveForOptions, solve_for};

// Continuous integration: gate.
mod gate;

pub use gate::{GateInput, GateOptions, gate};
pub use quorate_analysis::analysis::gate::result::{
    GateCheck, GateCheckKind, GateMeasure, GateMethod, GateReport, GateTolerance, GateVerdict,
};

// Outage records, and measured series of demand.
#[cfg(feature = "history")]
pub(crate) mod fit;
#[cfg(feature = "history")]
mod fit_demand;
#[cfg(feature = "history")]
pub(crate) mod records;

#[cfg(feature = "history")]
pub use fit::{FitOptions, fit};
#[cfg(feature = "history")]
pub use fit_demand::{DemandOptions, SeriesFile, fit_demand};
#[cfg(feature = "history")]
pub use quorate_analysis::analysis::fit::{
    Bounds, CauseFit, Checks as FitChecks, CorrelatedFit, Drift, EventSize, Fit, Fitted, Ranged,
    RecordPeriod, RecurringFit, RepairFit, RepairPart, Series as FitSeries, SurvivalPoint,
    Together as GroupDowntime,
};
#[cfg(feature = "history")]
pub use quorate_analysis::analysis::fit_demand::{DemandDay, DemandFit, DemandGrowth, OneOffPeak};
#[cfg(feature = "history")]
pub use quorate_history::history::time::DateOrder;
#[cfg(feature = "history")]
pub use quorate_history::history::time::number::DecimalMark;
#[cfg(feature = "history")]
pub use records::{OutageRecord, RecordOptions};

// The catalogue: protocols, templates, new.
pub(crate) mod new;
pub mod own_protocols;
mod protocols;

pub use new::{
    NewOptions, NewScenario, PartSummary, StackLayout, TemplateSummary, Templates, new, templates,
};
pub use protocols::{Protocols, ProtocolsOptions, protocols};
pub use quorate_analysis::analysis::protocols::{
    Basis as ProtocolBasis, Default as ProtocolParameter, Entry as ProtocolEntry,
    Later as LaterDefault, Protocol as ProtocolSummary,
};
pub use quorate_core::data::parameters::Evidence;
pub use quorate_core::scenario::release::Release;
