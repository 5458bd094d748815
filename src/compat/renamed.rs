//! Items that were renamed or replaced. Each module is merged into the path that it is named after.

pub mod configuration {
    pub mod standby_names {
        pub use quorate_core::scenario::standby_names::StandbyNames;
    }
}

pub mod engine {
    pub use crate::engine::{
        EventLoop as Player, SimulationError as PlayError, event_loop as play,
        event_queue as agenda, memo as memory, outage_timeline as story, replication_lag as ledger,
    };
}

pub mod engine_branch {
    pub use crate::engine::branch::{
        SuccessorGenerator as Brancher, Symmetry as Exchange, TimedState as Situation,
    };
}

pub mod engine_changes {
    pub use crate::engine::changes::Happening as What;
}

pub mod engine_critical_path {
    pub use crate::engine::critical_path::CausalTrace as Trail;
}

pub mod engine_event_loop {
    pub use crate::engine::event_loop::{EventLoop as Player, SimulationError as PlayError};
}

pub mod engine_event_queue {
    pub use crate::engine::event_queue::EventQueue as Agenda;
}

pub mod engine_explore {
    pub use crate::engine::explore::{
        QuiescentConditions as RestConditions, QuiescentConditions as Seen, QuiescentState as Rest,
        QuiescentStates as Rests, quiescent as rest,
    };
}

pub mod engine_explore_quiescent {
    pub use crate::engine::explore::quiescent::{
        QuiescentConditions as RestConditions, QuiescentConditions as Seen, QuiescentState as Rest,
        QuiescentStates as Rests,
    };
}

pub mod engine_explore_survive {
    pub use crate::engine::explore::survive::LossOrder as How;
}

pub mod engine_importance {
    pub use crate::engine::importance::ComponentTimes as Times;
}

pub mod engine_load_record {
    pub use crate::engine::load::record::Disruption as Trouble;
    pub use crate::engine::load::recorder::LoadRecorder;
}

pub mod engine_memo {
    pub use crate::engine::memo::{StepCache as Memory, StepRecorder as Learner};
}

pub mod engine_rare_biasing {
    pub use crate::engine::rare::biasing::ImportanceSampler as Biaser;
}

pub mod engine_replay {
    pub use crate::engine::replay::Happening as What;
}

pub mod engine_replication_lag {
    pub use crate::engine::replication_lag::{LagRecord as LedgerRecord, LagTracker as Ledger};
}

pub mod engine_solve {
    pub use crate::engine::solve::{lumping as merge, mixing as forget};
    use crate::model::Model;
    use quorate_engine::engine::solve::{GenerateError, Limits, check_exact, exceeds_limits};
    use std::sync::atomic::AtomicBool;

    pub fn refuse_inexact<const W: usize>(
        model: &Model<W>,
        limits: &Limits,
        stop: &AtomicBool,
    ) -> Result<(), GenerateError> {
        Ok(check_exact(model, limits, stop)?)
    }

    pub fn has_too_many_states<const W: usize>(
        model: &Model<W>,
        limits: &Limits,
        stop: &AtomicBool,
    ) -> Result<bool, GenerateError> {
        Ok(exceeds_limits(model, limits, stop)?)
    }
}

pub mod engine_solve_chain {
    pub use crate::engine::solve::chain::ServiceState as Look;
}

pub mod engine_solve_generate {
    pub const RACE: &str = "uniform timer offsets that race each other or a timeout are approximated by a few values each";
}

pub mod engine_solve_mixing {
    pub use crate::engine::solve::mixing::Mixing as Forgetting;
}

pub mod engine_solve_stationary {
    pub use crate::engine::solve::stationary::{
        SteadyState as LongRun, TransientOccupancy as OnTheWay,
    };
}

pub mod engine_solve_stop {
    pub use crate::engine::solve::stop::NEVER_CANCELLED as NOBODY;
}

pub mod model_build {
    pub use crate::model::build::set_width as words;
}

pub mod report {
    #[cfg(feature = "files")]
    pub use crate::report::files::replace;
    pub use crate::report::files::{csv, json, markdown, sweep, trace};
    #[cfg(feature = "pictures")]
    pub use crate::report::pictures::{
        designs as figures, load as load_figure, plan as front, plot, sweep as sweep_figures,
    };
    pub use crate::report::text::explain::story;
    pub use crate::report::text::{
        advise, audit, claims, comparison, explain, explain as reasons, explore,
        explore as survivability, load, load as load_table, numbers, plan, planned, protocols,
        replay, replay as timeline, sentence, slo, solve_for, sweep as sweep_table, table,
        verify as verification, verify,
    };
}

pub mod report_page {
    pub use crate::report::page::Results as Found;
}

#[cfg(feature = "pictures")]
pub mod report_pictures_plot {
    pub use crate::report::pictures::plot::LinePoint as Found;
}

pub mod report_text_audit {
    pub use crate::render::sarif::sarif;
}

pub mod report_text_explain {
    pub use crate::runner::analysis::explain::Explanation as Reasons;

    pub mod story {
        use crate::runner::analysis::replay::Timeline;
        pub use quorate_analysis::analysis::explain::outage::OutageReport as Story;
        pub use quorate_runner::experiment::explain::outage::{
            OutageDetails as OutageStory, OutageWait as WaitStory,
        };

        pub fn human(story: &Story, timeline: &Timeline, signals: &[String]) -> String {
            quorate_analysis::report::text::explain::outage::human(&Story {
                timeline: timeline.clone(),
                signals: signals.to_vec(),
                ..story.clone()
            })
        }
    }
}

pub mod report_text_replay {
    pub use crate::runner::analysis::replay::{Event, RuleLine, Timeline, signals_of_services};

    pub fn json(timelines: &[Timeline]) -> String {
        let json = quorate_runner::experiment::replay::one_or_many(
            timelines,
            serde_json::value::Serializer,
        );
        crate::report::files::json::pretty(&json.expect("timelines have text keys"))
    }
}

pub mod runner {
    pub use crate::runner::analysis::explain::{importance, sensitivity, waits};
    pub use crate::runner::analysis::{
        advise, claims, explain, explore, load, load as survey, plan, slo, solve_for, verify,
    };
    pub use crate::runner::{
        NoProgress as Alone, ProgressObserver as Watcher, RunConfig as Effort,
        accumulator as gather, analysis as questions,
    };

    pub mod auto {
        pub use crate::runner::select::{auto as run, auto_refined as settled};

        pub const TOOK_SIMULATE: &str = "`engine=auto` chose simulate: ";
    }

    pub mod downtime {
        pub use crate::runner::select::{Budget, refine as settle, simulate_refined as run};

        pub fn remarks(outcome: &crate::runner::RunOutcome, service: &str) -> Vec<String> {
            let remarks = outcome.remarks_on(service);
            remarks.iter().map(ToString::to_string).collect()
        }
    }

    pub mod engine {
        pub use crate::runner::select::{
            Engine, EngineChoice as Asked, PRECISION_LIMIT, RARE_REPLICATIONS,
        };
    }
}

pub mod runner_accumulator {
    pub use crate::runner::accumulator::Accumulator as Gatherer;
}

pub mod runner_analysis_explain_importance {
    pub use crate::runner::analysis::explain::importance::ServiceImportance as Found;
}

pub mod runner_analysis_explain_sensitivity {
    pub use crate::runner::analysis::explain::sensitivity::ServiceSensitivity as Found;
}

pub mod runner_analysis_explore {
    use crate::runner::{ProgressObserver, RunError};
    use crate::scenario::{Files, Scenario};
    use quorate_analysis::analysis::explore::run_error;
    use quorate_runner::experiment::explore::short_cuts;

    pub fn cut_sequences(
        scenario: &Scenario,
        files: &dyn Files,
        service: &str,
        seed: u64,
        watcher: &dyn ProgressObserver,
    ) -> Result<Vec<Vec<Vec<String>>>, RunError> {
        let cuts = short_cuts(scenario, files, service, seed, watcher);
        Ok(cuts.map_err(run_error)?.sequences)
    }
}

pub mod runner_analysis_load {
    pub use crate::runner::analysis::load::CapacityAnalysis as Survey;
}

pub mod runner_outcome {
    pub const ARITHMETIC: &str =
        "this is a static k-of-n model: only nodes fail, and failover takes no time";
    pub const REPEATED: &str = "this scenario is marked as a static k-of-n model, not a design";

    pub fn is_of_arithmetic(note: &str) -> bool {
        [ARITHMETIC, REPEATED].contains(&note)
            || quorate_core::diagnostic::saved::of_note(note).is_some()
    }
}

pub mod runner_request {
    pub use crate::runner::request::Preset as Level;
}

pub mod runner_solve {
    pub fn leaves_out(scenario: &crate::scenario::Scenario) -> Option<&'static str> {
        let omission = quorate_runner::runner::solve::omission(scenario)?;
        Some(match omission.is("solve-omits-load") {
            true => "how busy nodes are",
            false => "planned and unplanned downtime apart",
        })
    }
}

pub mod scenario_claims_language {
    pub use crate::scenario::claims::language::LossOrder as How;
}

pub mod scenario_pace {
    pub use crate::scenario::pace::FactorSpec as Times;
}

pub mod world_pace {
    pub use crate::world::pace::Factor as Times;
}

pub mod world_planned {
    pub use crate::world::planned::FaultSigns as Trouble;
}
