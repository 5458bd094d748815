//! Faulty and random input: error messages and fuzzing.

#[path = "../support/mod.rs"]
mod support;

mod fuzz_scenario;
mod history_logs;
mod mean_times;
mod scenario_errors;
