//! The commands and the library, as users call them.

#[path = "../support/mod.rs"]
mod support;

mod advise;
mod assumptions;
mod backtest;
mod claims;
mod compare;
mod course;
mod decisions;
mod demand_keys;
mod drawing_board;
mod engines;
mod exercise_facts;
mod exercise_grading;
mod exercises;
mod explain;
mod figures;
mod fit;
mod fit_demand;
mod gate;
mod general;
mod import;
mod interruption;
mod lab;
mod lab_votes;
mod library;
mod library_analyses;
mod measure;
mod new;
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
