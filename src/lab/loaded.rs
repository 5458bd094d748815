//! A cluster that the lab has loaded: its description for drawing, and its simulation under a fault
//! script.

use super::failed::Failed;
use super::language::Language;
use super::opened::{Opened, Readable, shipped_beside};
use super::{devices, diagnostics, exercise};
use crate::api::new::NO_PROFILE;
use crate::api::{self, Design, DesignOptions, NewOptions, Source};
use quorate_core::automaton::Nanos;
use quorate_core::scenario::library::{self, ShippedFiles};
use quorate_core::scenario::template::Template;
use quorate_core::scenario::{ComponentKind, Scenario, faults};
use quorate_model::protocol;
use quorate_runner::sandbox::{self, gray, load, scene};
use serde::Deserialize;
use serde_json::{Map, Value, json};

/// Where a cluster comes from.
#[derive(Clone, Debug, Deserialize)]
#[serde(untagged, deny_unknown_fields)]
pub enum Subject {
    /// A template or a stack of `quorate new`, with a number of nodes.
    Template {
        template: String,
        nodes: Option<u16>,
    },
    /// A shipped design, e.g. `full-copy/4-node`.
    Design { design: String },
    /// The cluster of an exercise.
    Exercise { exercise: String, variation: usize },
    /// The text of a user's scenario.
    Text { text: String, name: String },
}

/// A cluster that has been read.
pub struct LoadedCluster {
    design: Design,
    files: ShippedFiles,
}

impl LoadedCluster {
    /// Reads the scenario.
    pub fn open(subject: &Subject) -> Result<LoadedCluster, Failed> {
        LoadedCluster::load(subject, Vec::new(), None)
    }

    /// [`LoadedCluster::open`] with overrides, and with the file that the lab was started with.
    pub(super) fn load(
        subject: &Subject,
        set: Vec<(String, String)>,
        opened: Option<&Opened>,
    ) -> Result<LoadedCluster, Failed> {
        let (name, text) = match subject {
            Subject::Template { template, nodes } => {
                (template.clone(), rendered(template, *nodes, NO_PROFILE)?)
            }
            Subject::Design { design } => {
                let user_file = opened.filter(|opened| opened.name == *design);
                let text = user_file
                    .map(|opened| opened.text.as_str())
                    .or(library::shipped(design));
                let text =
                    text.ok_or_else(|| Failed::says(format!("there is no design {design}")))?;
                (design.clone(), text.to_owned())
            }
            Subject::Exercise {
                exercise,
                variation,
            } => {
                let task = exercise::named(exercise)?.task(*variation, "en")?;
                (exercise.clone(), task.scenario)
            }
            Subject::Text { text, name } => (name.clone(), text.clone()),
        };
        let source = Source::from_text(name.as_str(), text).with_files(Readable::by(&name, opened));
        let options = DesignOptions { profile: None, set };
        Ok(LoadedCluster {
            design: Design::load(source, &options)?,
            files: shipped_beside(&name),
        })
    }

    /// Shifts the daily profile to begin at the busiest hour. Also returns the override for that.
    pub(super) fn at_busiest_hour(mut self) -> (LoadedCluster, Option<String>) {
        let shifted = load::busiest_hour_first(self.scenario()).and_then(|(path, weights)| {
            Some((
                self.design.with(path, &weights).ok()?,
                format!("{path}={weights}"),
            ))
        });
        let set = shifted.map(|(design, set)| {
            self.design = design;
            set
        });
        (self, set)
    }

    pub(super) fn design(&self) -> &Design {
        &self.design
    }

    pub(super) fn into_design(self) -> Design {
        self.design
    }

    /// The scenario.
    pub fn scenario(&self) -> &Scenario {
        self.design.scenario()
    }

    /// The shipped files that it may name.
    pub fn files(&self) -> &ShippedFiles {
        &self.files
    }

    /// Simulates a fault script, at least until `until_s` seconds after the beginning.
    pub fn play(
        &self,
        script: &str,
        until_s: Option<f64>,
        language: &Language,
    ) -> Result<Value, Failed> {
        let mut script = match script.trim() {
            "" => faults::calm(),
            _ => faults::script("the fault script", script)?,
        };
        if let Some(until_s) = until_s {
            script.until = script.until.max(Nanos::from_seconds(until_s));
        }
        let mut scenario = self.scenario().for_script(&script)?;
        // As in `quorate replay`.
        scenario.traffic.is_always_followed = true;
        let scenario = &scenario;
        let playback = sandbox::play(
            scenario,
            self.design.files(),
            &script,
            language.of_texts(),
            language.waits(),
        )?;
        let faults = playback.faults.iter().map(|words| language.fault(words));
        let mut response = json!({
            "until_s": playback.until_s,
            "faults": faults.collect::<Vec<_>>(),
        });
        // Moved in afterwards, because `json!` would copy these arrays.
        response["frames"] = Value::Array(playback.frames);
        response["waits"] = Value::Array(playback.waits);
        if !playback.writes.is_empty() {
            response["writes"] = Value::Array(playback.writes);
        }
        if let Some(load) = playback.load {
            response["load"] = load;
        }
        if !scenario.gray.faults.is_empty() {
            response["gray"] = scenario.gray.faults.iter().map(gray::describe).collect();
            response["diagnostics"] = diagnostics::with_texts(&scenario.script_warnings());
        }
        Ok(response)
    }

    /// Everything that is needed to draw the cluster.
    pub fn describe(&self, language: &Language) -> Result<Value, Failed> {
        let scenario = self.scenario();
        let parts = sandbox::parts(scenario, self.design.files(), language.of_texts())?;
        let mut labels = Map::new();
        let mut protocols = Vec::new();
        for (spec, actions) in scenario.protocols.iter().zip(parts.actions) {
            let action =
                |name: &String| json!({ "name": name, "says": language.action(&spec.kind, name) });
            protocols.push(json!({
                "name": spec.name,
                "system": protocol::about(&spec.kind).map(|about| about.system),
                "nodes": spec.nodes,
                "actions": actions.iter().map(action).collect::<Vec<_>>(),
            }));
        }
        for (name, part) in &parts.signals {
            let spec = scenario.protocols.iter().find(|spec| spec.name == *part);
            let label = spec.and_then(|spec| language.label(&spec.kind, part, name));
            if let Some(label) = label {
                let label = json!({ "tone": label.tone, "says": label.says });
                labels.insert(name.to_owned(), label);
            }
        }
        let of_scenario = scenario.declared_processes().iter();
        let of_scenario = of_scenario.map(|spec| json!({ "name": spec.name, "nodes": spec.nodes }));
        let components = scenario.components.iter().map(|part| {
            let kind = match part.kind {
                ComponentKind::Power => "power",
                ComponentKind::Switch => "switch",
                ComponentKind::Site => "site",
            };
            json!({ "name": part.name, "kind": kind, "nodes": part.nodes })
        });
        let services = scenario.services.iter();
        let services = services.map(|spec| {
            json!({
                "name": spec.name, "label": language.service(scenario, &spec.name),
                "needs": spec.up_origin.written().trim_matches('"'),
            })
        });
        let mut notes = self.design.diagnostics().to_vec();
        if !scenario.ranges().is_empty() {
            notes.push(quorate_core::diagnostic::Diagnostic::note(
                "assumed-central-values",
            ));
        }
        Ok(json!({
            "name": scenario.name,
            "about": language.description(&scenario.description),
            "nodes": scenario.nodes.iter().map(|node| &node.name).collect::<Vec<_>>(),
            "components": components.collect::<Vec<_>>(),
            "processes": of_scenario.chain(parts.processes).collect::<Vec<_>>(),
            "protocols": protocols,
            "labels": labels,
            "daemons": parts.daemons,
            "quorums": parts.quorums,
            "domains": scene::domains(scenario),
            "addresses": devices::addresses(scenario),
            "fences": devices::fences(scenario),
            "services": services.collect::<Vec<_>>(),
            "text": self.design.text(),
            "diagnostics": diagnostics::with_texts(&notes),
        }))
    }
}

impl Subject {
    /// A template under a failure profile, as `quorate new` writes it. Other subjects name their own.
    pub(super) fn under(&self, profile: &str) -> Result<Subject, Failed> {
        Ok(match self {
            Subject::Template { template, nodes } => Subject::Text {
                text: rendered(template, *nodes, profile)?,
                name: template.clone(),
            },
            other => other.clone(),
        })
    }
}

fn rendered(name: &str, nodes: Option<u16>, profile: &str) -> Result<String, Failed> {
    let (min, max) = Template::named(name).map_or((1, u16::MAX), |template| template.range);
    // A page must not make the program look for a file.
    if profile != NO_PROFILE && library::profile(profile).is_none() {
        return Err(Failed::says(format!("there is no profile {profile}")));
    }
    let options = NewOptions {
        template: name.to_owned(),
        nodes: nodes.map(|nodes| nodes.clamp(min, max)),
        profile: Some(profile.to_owned()),
        ..NewOptions::default()
    };
    Ok(api::new(&options)?.text)
}
