//! Why there is no answer, in the words of the command line.

use miette::{GraphicalReportHandler, GraphicalTheme};
use quorate::runner::{Failure, RunError};
use quorate::scenario::error::ScenarioError;
use serde_json::{Value, json};

/// What becomes an exception in Python.
#[derive(Debug)]
pub enum Failed {
    /// A scenario, a fault script or a value in it is wrong.
    Scenario(Box<ScenarioError>),
    /// A file cannot be read: which, and why.
    File(String, String),
    /// The question makes no sense, in one sentence.
    Question(String),
    /// The question is sound and has no answer.
    Run(String),
}

impl From<Box<ScenarioError>> for Failed {
    fn from(error: Box<ScenarioError>) -> Failed {
        Failed::Scenario(error)
    }
}

impl From<RunError> for Failed {
    fn from(error: RunError) -> Failed {
        match error {
            RunError::Scenario(error) => Failed::Scenario(error),
            RunError::Effort(message) => Failed::Question(message),
            other => Failed::Run(other.to_string()),
        }
    }
}

impl From<Failure> for Failed {
    fn from(failure: Failure) -> Failed {
        match failure {
            Failure::Scenario(error) => Failed::Scenario(error),
            other => Failed::Run(other.to_string()),
        }
    }
}

impl Failed {
    /// As the Python package reads it.
    pub fn told(&self) -> Value {
        match self {
            Failed::Scenario(error) => json!({
                "kind": "scenario",
                "message": error.to_string(),
                "text": shown(error),
                "place": error.place(),
                "choices": error.choices(),
            }),
            Failed::File(file, message) => {
                json!({ "kind": "file", "message": message, "file": file })
            }
            Failed::Question(message) => json!({ "kind": "question", "message": message }),
            Failed::Run(message) => json!({ "kind": "run", "message": message }),
        }
    }
}

/// The text that the command line prints.
fn shown(error: &ScenarioError) -> String {
    let theme = GraphicalTheme::unicode_nocolor();
    let handler = GraphicalReportHandler::new_themed(theme).with_width(100);
    let mut text = String::new();
    match handler.render_report(&mut text, error) {
        Ok(()) => text,
        Err(_) => format!("error: {error}"),
    }
}
