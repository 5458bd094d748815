//! The calls that the Python package makes: the inputs and options of each `quorate::api` function.

use crate::input::{DesignInput, Document, RecordInput};
use quorate::api::{
    AdviseOptions, AuditOptions, BacktestOptions, CapacityOptions, ClaimsOptions, CompareOptions,
    ConfigurationFiles, DemandOptions, ExplainOptions, ExploreOptions, FitOptions, GateOptions,
    ImportOptions, LoadOptions, MeasuredOptions, MergeOptions, OutageOptions, PlanOptions,
    ReplayOptions, RunOptions, SloOptions, SolveForOptions, StudyOptions, SweepOptions,
    VerifyOptions,
};
use serde::Deserialize;
use std::path::PathBuf;

#[derive(Debug, Deserialize)]
#[serde(tag = "ask", rename_all = "snake_case", deny_unknown_fields)]
pub enum Question {
    Run(OfDesign<RunOptions>),
    Explain(OfDesign<ExplainOptions>),
    Outage(OfDesign<OutageOptions>),
    Explore(OfDesign<ExploreOptions>),
    Verify(OfDesign<VerifyOptions>),
    Slo(OfDesign<SloOptions>),
    Load(OfDesign<LoadOptions>),
    Capacity(OfDesign<CapacityOptions>),
    Advise(OfDesign<AdviseOptions>),
    Plan(OfDesign<PlanOptions>),
    SolveFor(OfDesign<SolveForOptions>),
    Replay {
        design: DesignInput,
        faults: Document,
        options: ReplayOptions,
    },
    ReplayMeasured {
        design: DesignInput,
        faults: Document,
        log: RecordInput,
        options: MeasuredOptions,
    },
    Compare {
        designs: Vec<DesignInput>,
        options: CompareOptions,
    },
    CompareValues {
        scenario: Document,
        profile: Option<String>,
        set: Vec<(String, quorate::api::SweepValues)>,
        options: CompareOptions,
    },
    Gate {
        design: DesignInput,
        baseline: Option<DesignInput>,
        options: GateOptions,
    },
    Sweep {
        scenario: Document,
        options: SweepOptions,
    },
    Study {
        study: Document,
        options: StudyOptions,
    },
    Manifest {
        study: Document,
        options: StudyOptions,
    },
    Shard {
        manifest: String,
        shard: (usize, usize),
        out: PathBuf,
    },
    Merge {
        parts: Vec<PathBuf>,
        options: MergeOptions,
    },
    Claims {
        places: Vec<PathBuf>,
        options: ClaimsOptions,
    },
    Fit {
        records: Vec<RecordInput>,
        options: FitOptions,
    },
    FitDemand {
        records: Vec<RecordInput>,
        options: DemandOptions,
    },
    Backtest {
        design: DesignInput,
        records: Vec<RecordInput>,
        options: BacktestOptions,
    },
    Import {
        files: ConfigurationFiles,
        options: ImportOptions,
    },
    Audit {
        files: ConfigurationFiles,
        options: AuditOptions,
    },
}

/// A question about one design.
#[derive(Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct OfDesign<Options> {
    pub design: DesignInput,
    pub options: Options,
}
