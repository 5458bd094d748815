//! The extension module of the Python package.
//!
//! `ask` passes JSON to a function of `quorate::api` and returns JSON, from which the package builds
//! its objects. Defaults, limits and results are therefore those of the command line.

mod answer;
mod arrow;
mod error;
#[path = "../../src/glibc.rs"]
mod glibc;
mod input;
mod job;
mod progress;
mod question;

use pyo3::exceptions::PyValueError;
use pyo3::prelude::*;
use pyo3::types::PyCapsule;
use quorate::api::{self, Diagnostic, Language, Wording};
use std::ffi::OsString;

/// Answers a question. `tick(done, of, about)` is called a few times a second.
#[pyfunction]
#[pyo3(signature = (question, tick=None))]
fn ask(py: Python<'_>, question: &str, tick: Option<Py<PyAny>>) -> PyResult<String> {
    let question = question.to_owned();
    job::run(py, tick, move |progress| {
        answer::answer(&question, progress)
    })
}

/// Runs the command line and returns its exit code. `launcher` is the command that starts it in a
/// Slurm job. It takes over the signal handlers, so a process may call it only once.
#[pyfunction]
#[pyo3(name = "main")]
fn command_line(py: Python<'_>, words: Vec<OsString>, launcher: Vec<OsString>) -> u8 {
    py.detach(|| quorate::cli::main(words, Some(launcher)))
}

/// The English and the Korean text of a diagnostic that is given as JSON.
#[pyfunction]
fn diagnostic_texts(diagnostic: &str) -> PyResult<(String, String)> {
    let diagnostic: Diagnostic = serde_json::from_str(diagnostic)
        .map_err(|error| PyValueError::new_err(error.to_string()))?;
    let text = |language| diagnostic.text(Wording::neutral(language));
    Ok((text(Language::English), text(Language::Korean)))
}

/// The designs that come with Quorate: name and description.
#[pyfunction]
fn designs() -> Vec<(String, &'static str)> {
    api::designs()
}

/// The names of the built-in failure profiles.
#[pyfunction]
fn profiles() -> Vec<&'static str> {
    api::profiles()
}

/// Columns as an Arrow stream, in the capsule of the Arrow PyCapsule interface.
#[pyfunction]
fn arrow_stream<'py>(
    py: Python<'py>,
    columns: Vec<arrow::Column<'py>>,
) -> PyResult<Bound<'py, PyCapsule>> {
    arrow::stream(py, columns)
}

#[pymodule]
fn _engine(module: &Bound<'_, PyModule>) -> PyResult<()> {
    module.add("version", env!("CARGO_PKG_VERSION"))?;
    module.add_function(wrap_pyfunction!(ask, module)?)?;
    module.add_function(wrap_pyfunction!(command_line, module)?)?;
    module.add_function(wrap_pyfunction!(diagnostic_texts, module)?)?;
    module.add_function(wrap_pyfunction!(designs, module)?)?;
    module.add_function(wrap_pyfunction!(profiles, module)?)?;
    module.add_function(wrap_pyfunction!(arrow_stream, module)?)
}
