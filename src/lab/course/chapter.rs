//! The files in `course/`; docs/contributing/front-ends.md#changing-a-chapter describes their keys.

use super::{budget, faults};
use crate::lab::failed::Failed;
use crate::lab::loaded::{LoadedCluster, Subject};
use include_dir::{Dir, include_dir};
use minijinja::Environment;
use minijinja::value::Serde;
use quorate_core::diagnostic::Language;
use quorate_core::sort::Sort;
use serde::{Deserialize, Serialize};
use serde_json::{Map, Value};

static CHAPTERS: Dir<'_> = include_dir!("$CARGO_MANIFEST_DIR/course");

/// A chapter in one language.
#[derive(Deserialize, Serialize)]
#[serde(deny_unknown_fields)]
pub(super) struct Chapter {
    pub title: String,
    goals: Vec<String>,
    summary: Vec<String>,
    pub exercises: Vec<String>,
    pub further: Vec<String>,
    #[serde(skip_serializing)]
    scenarios: Map<String, Value>,
    #[serde(rename(deserialize = "step"))]
    pub steps: Vec<Step>,
    pub challenge: Challenge,
}

#[derive(Deserialize, Serialize)]
pub(super) struct Step {
    pub cluster: Cluster,
    #[serde(default)]
    pub estimates: Vec<Row>,
    /// What the page interprets.
    #[serde(flatten)]
    pub narration: Map<String, Value>,
}

/// A design in a table of availabilities.
#[derive(Deserialize, Serialize)]
#[serde(deny_unknown_fields)]
pub(super) struct Row {
    label: String,
    pub cluster: Cluster,
}

/// One of the chapter's scenarios, with values for its variables.
#[derive(Clone, Deserialize, Serialize)]
pub(super) struct Cluster {
    #[serde(skip_serializing)]
    scenario: String,
    #[serde(flatten, skip_serializing)]
    pub with: Map<String, Value>,
    #[serde(skip_deserializing)]
    subject: Option<Rendered>,
}

#[derive(Clone, PartialEq, Serialize)]
pub(super) struct Rendered {
    name: String,
    text: String,
}

#[derive(Deserialize, Serialize)]
pub(super) struct Challenge {
    title: String,
    pub task: String,
    hint: String,
    #[serde(skip_serializing)]
    pub solution: String,
    pub cluster: Cluster,
    pub rules: Rules,
    /// Solutions and failed attempts, which the tests judge and a packed course offers.
    #[cfg(feature = "terminal")]
    #[serde(skip_serializing)]
    pub attempts: Vec<KnownAttempt>,
}

#[cfg(feature = "terminal")]
#[derive(Deserialize)]
pub(super) struct KnownAttempt {
    #[serde(default)]
    pub faults: Vec<faults::Fault>,
}

#[derive(Deserialize, Serialize)]
#[serde(rename_all = "kebab-case")]
pub(super) enum Rules {
    Faults(faults::Rules),
    Budget(budget::Rules),
}

/// The names of the chapters, in order.
pub(super) fn names() -> Vec<&'static str> {
    let files = CHAPTERS.files();
    let names = files.filter_map(|file| file.path().to_str()?.strip_suffix(".toml"));
    let mut names: Vec<&str> = names.collect();
    names.order();
    names
}

impl Chapter {
    pub fn read(name: &str, language: Language) -> Result<Chapter, String> {
        let file = CHAPTERS.get_file(format!("{name}.toml"));
        let text = file.and_then(|file| file.contents_utf8()).ok_or_else(|| {
            let chapters = names().join(", ");
            format!("there is no chapter {name}; the chapters are {chapters}")
        })?;
        let mut value: Value =
            toml::from_str(text).map_err(|error| format!("course/{name}.toml: {error}"))?;
        translate(&mut value, language.code());
        serde_json::from_value(value).map_err(|error| format!("course/{name}.toml: {error}"))
    }

    pub fn subject(&self, cluster: &Cluster) -> Result<Rendered, String> {
        cluster.render(&self.scenarios)
    }

    /// Gives every cluster the `subject` that opens it.
    pub fn with_subjects(mut self) -> Result<Chapter, String> {
        let mut clusters = vec![&mut self.challenge.cluster];
        for step in &mut self.steps {
            clusters.push(&mut step.cluster);
            clusters.extend(step.estimates.iter_mut().map(|row| &mut row.cluster));
        }
        for cluster in clusters {
            cluster.subject = Some(cluster.render(&self.scenarios)?);
        }
        Ok(self)
    }
}

impl Cluster {
    fn render(&self, scenarios: &Map<String, Value>) -> Result<Rendered, String> {
        let name = self.scenario.clone();
        let template = scenarios.get(&name).and_then(Value::as_str);
        let template = template.ok_or_else(|| format!("[scenarios] has no text `{name}`"))?;
        let variables = minijinja::Value::from(Serde(&self.with));
        let body = Environment::new().render_str(template, variables);
        let body = body.map_err(|error| format!("scenario `{name}`: {error:#}"))?;
        let text = format!("schema = 1\nname = \"{name}\"\n{body}\n");
        Ok(Rendered { name, text })
    }
}

impl Rendered {
    pub fn open(self) -> Result<LoadedCluster, Failed> {
        let Rendered { name, text } = self;
        LoadedCluster::open(&Subject::Text { text, name })
    }
}

/// Replaces every `{ en, ko }` by its text in one language.
fn translate(value: &mut Value, code: &str) {
    if let Some(text) = value.get_mut(code) {
        *value = text.take();
    } else if let Value::Object(table) = value {
        table.values_mut().for_each(|item| translate(item, code));
    } else if let Value::Array(items) = value {
        items.iter_mut().for_each(|item| translate(item, code));
    }
}
