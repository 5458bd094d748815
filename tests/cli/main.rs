//! The commands and the library, as users call them.

#[path = "../support/mod.rs"]
mod support;

#[macro_use]
#[path = "../support/each_kind.rs"]
mod each_kind;

mod advise;
mod agreement;
mod assumptions;
mod backtest;
mod claims;
mod clients;
mod compare;
mod course;
mod decision_figures;
mod decision_record;
mod decisions;
mod demand_keys;
mod drawing_board;
mod drills;
mod engines;
mod every_input;
mod exercise_facts;
mod exercise_grading;
mod exercises;
mod explain;
mod failover_time;
mod figure_data;
mod figures;
mod fit;
mod fit_demand;
mod gate;
mod general;
mod guards;
mod import;
mod interruption;
mod judgements;
mod lab;
mod lab_votes;
mod lab_writes;
mod library;
mod library_analyses;
mod measure;
mod measured;
mod new;
mod oracle;
mod overload_scope;
mod plan;
mod planning_library;
mod pools;
mod protocols;
mod refused;
mod report_page;
mod setup;
mod slo;
mod solve_for;
mod storage;
mod study;
mod summary;
mod sweep;
mod teaching;
mod verify;
