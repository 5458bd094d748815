//! The engine of Quorate inside a Python process.
//!
//! One function answers questions: JSON goes in, JSON comes out, and the package around it makes objects
//! of that. So names and numbers are those of `quorate --format json`, and there is one place that
//! holds the interpreter's lock.

mod answer;
mod arrow;
mod explain;
mod failed;
mod job;
mod question;
mod replay;
mod source;
mod study;
mod watch;

use pyo3::prelude::*;
use pyo3::types::PyCapsule;

/// Answers a question. `tick(done, of, about)` is told a few times a second how far it is.
#[pyfunction]
#[pyo3(signature = (question, tick=None))]
fn ask(py: Python<'_>, question: &str, tick: Option<Py<PyAny>>) -> PyResult<String> {
    let question = question.to_owned();
    job::run(py, tick, move |watch| answer::to(&question, watch))
}

/// The designs that come with Quorate: name and description.
#[pyfunction]
fn designs() -> Vec<(&'static str, &'static str)> {
    use quorate::scenario::library;
    let names = library::shipped_names().into_iter();
    names
        .map(|name| (name, library::description(name).unwrap_or_default()))
        .collect()
}

/// The names of the built-in failure profiles.
#[pyfunction]
fn profiles() -> Vec<&'static str> {
    quorate::scenario::library::profile_names().collect()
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
    module.add_function(wrap_pyfunction!(designs, module)?)?;
    module.add_function(wrap_pyfunction!(profiles, module)?)?;
    module.add_function(wrap_pyfunction!(arrow_stream, module)?)
}
