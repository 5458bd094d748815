//! Rules about the scripts and playbooks that set a cluster up. Their text is searched, not run.

use super::key_files::KeyFiles;
use super::{Finding, Rules};
use crate::configuration::ansible::{Run, Runs};
use crate::configuration::declared::Declared;
use crate::configuration::file::File;
use crate::configuration::script_index::ScriptIndex;
use crate::configuration::source::Source;
use crate::configuration::syntax::shape::{Shape, is_backup};
use minijinja::{Environment, Value, context};
use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

/// The most steps on which one rule is tried, because each may search all text.
const MAX_TRIED: usize = 100;
/// The longest value of a variable that is filled in.
const MAX_CONSTANT: usize = 100;

/// The scripts, playbooks, programs and documents among the input.
#[derive(Default)]
pub struct Setup {
    /// None if they are not all known, so that nothing follows from what they omit.
    files: Option<Vec<(Arc<Source>, Shape)>>,
    /// The files from which an application may take the addresses of its servers.
    settings: Vec<(Arc<Source>, Shape)>,
    /// The names of all files.
    names: String,
    runs: Runs,
    pub(super) declared: Declared,
    pub(super) key_files: KeyFiles,
    /// The files of proxies and deployed Compose files, which are audited even if the scenario leaves them out.
    pub(super) unmodelled: Vec<File>,
    /// The variables to which an environment file gives a value.
    pub(super) variables: BTreeSet<String>,
}

impl Setup {
    pub fn of(
        tree: &crate::configuration::intake::Tree<'_>,
        mut runs: Runs,
        declared: Declared,
        key_files: KeyFiles,
    ) -> Setup {
        const MAX_BYTES: usize = 4 << 20;
        let (mut files, mut names, mut size) = (Vec::new(), String::new(), 0);
        let mut variables = BTreeSet::new();
        let mut unmodelled = std::mem::take(&mut runs.projects);
        let (mut settings, mut room) = (Vec::new(), MAX_BYTES);
        for (source, shape) in tree.sources() {
            if matches!(
                shape,
                Shape::Lines | Shape::Yaml | Shape::Compose | Shape::Manifest | Shape::Template
            ) && source.text.len() <= room
            {
                room -= source.text.len();
                settings.push((source.clone(), shape));
            }
            let format = matches!(shape, Shape::Lines | Shape::Yaml)
                .then(|| crate::configuration::formats::proxy_format(&source))
                .flatten();
            unmodelled.extend(format.map(|format| File::read_as(format, &source)));
            if matches!(shape, Shape::Lines | Shape::Template) {
                let pairs = source
                    .text
                    .lines()
                    .filter_map(|line| line.trim().split_once('='));
                let set = pairs.filter(|(name, value)| {
                    name.chars().all(|c| c.is_ascii_uppercase() || c == '_')
                        && !value.trim_matches(['"', '\'']).is_empty()
                });
                variables.extend(set.map(|(name, _)| name.to_owned()));
            }
            let is_script = source.name().contains(".sh.") || source.text.starts_with("#!/bin/");
            let shape = if shape == Shape::Template && is_script {
                Shape::Script
            } else {
                shape
            };
            names.extend([source.name(), "\n"]);
            if matches!(
                shape,
                Shape::Script | Shape::Playbook | Shape::Code | Shape::Document
            ) {
                size += source.text.len();
                if size > MAX_BYTES {
                    return Setup {
                        declared,
                        key_files,
                        ..Setup::default()
                    };
                }
                files.push((source, shape));
            }
        }
        Setup {
            files: Some(files),
            settings,
            names,
            runs,
            declared,
            key_files,
            unmodelled,
            variables,
        }
    }

    /// Its files and the scripts of some pods.
    pub(super) fn with_scripts(&self, scripts: impl Iterator<Item = Arc<Source>>) -> Setup {
        let scripts = scripts.map(|one| (one, Shape::Script));
        Setup {
            files: self
                .files
                .as_ref()
                .map(|own| own.iter().cloned().chain(scripts).collect()),
            names: self.names.clone(),
            ..Setup::default()
        }
    }

    /// All their text, and the names of all files.
    pub(super) fn text(&self) -> Value {
        self.files.as_ref().map_or(Value::UNDEFINED, |files| {
            let all = files
                .iter()
                .flat_map(|(source, shape)| steps(source, *shape));
            Value::from(all.fold(self.names.to_lowercase(), |text, (_, step)| {
                text + &step + "\n"
            }))
        })
    }

    /// The text of all files but documents, which may describe what was never done.
    pub(super) fn all_text(&self) -> Value {
        self.files.as_ref().map_or(Value::UNDEFINED, |files| {
            let all = files.iter().chain(&self.settings);
            let all = all.filter(|(_, shape)| *shape != Shape::Document);
            let lines = all.flat_map(|(source, shape)| steps(source, *shape));
            Value::from(lines.fold(String::new(), |text, (_, line)| text + &line + "\n"))
        })
    }

    /// Adds `script_text`: the text of the script that a command runs, or nothing if it is not known.
    pub(super) fn add_filter(&self, environment: &mut Environment<'static>) {
        let files = self
            .files
            .iter()
            .flatten()
            .filter(|(_, shape)| *shape == Shape::Script);
        let files = Vec::from_iter(files.cloned());
        let index = std::sync::LazyLock::new(move || ScriptIndex::new(files.into_iter()));
        environment.add_filter("script_text", move |command: Value, path: &str| {
            let script = index.find(&command.to_string(), path);
            let lines = script.into_iter().flat_map(|one| steps(one, Shape::Script));
            Vec::from_iter(lines.map(|(_, line)| line)).join("\n")
        });
    }

    /// Applies the rules `in = "step"` and `in = "line"`, each at most once to a file.
    pub(super) fn findings(
        &self,
        rules: &Rules,
        environment: &Environment<'static>,
        cluster: &Value,
    ) -> Result<Vec<Finding>, String> {
        let mut files = Vec::new();
        for (source, shape) in self.files.iter().flatten().chain(&self.settings) {
            // A script without an extension may be called `remove-old`.
            let is_copy = source.name().contains('.') && is_backup(source.name());
            if *shape != Shape::Document && !is_copy {
                let steps = steps(source, *shape);
                let around = context! {
                    script => Vec::from_iter(steps.iter().map(|(_, step)| step.as_str())).join("\n"),
                    playbook => *shape == Shape::Playbook,
                    name => source.name().to_lowercase(),
                    raw => source.text.as_str(),
                    cluster => cluster.clone(),
                };
                let has_steps = matches!(shape, Shape::Script | Shape::Playbook);
                files.push((source, constants(&steps), steps, around, has_steps));
            }
        }
        let mut found = Vec::new();
        for rule in rules
            .all()
            .filter(|rule| ["step", "line"].contains(&rule.format.as_str()))
        {
            let is_candidate = |(_, step): &&(usize, String)| {
                rule.at.iter().any(|part| step.contains(part.as_str()))
            };
            let searched = Vec::from_iter(files.iter().filter(|(_, _, steps, _, has_steps)| {
                (*has_steps || rule.format == "line") && steps.iter().any(|one| is_candidate(&one))
            }));
            if searched.is_empty() {
                continue;
            }
            let when = environment.compile_expression(&rule.when);
            let when = when.map_err(|error| format!("rule {}: {error:#}", rule.code))?;
            let mut room = MAX_TRIED;
            for (source, constants, steps, around, _) in searched {
                let candidates = steps.iter().filter(is_candidate);
                let first = candidates.take(room).find(|(_, step)| {
                    room -= 1;
                    let name = step.strip_prefix("- name:").and_then(|rest| rest.lines().next());
                    let run = name.and_then(|name| self.runs.get(&source.path, name));
                    let arguments = run.iter().flat_map(|run| &run.arguments);
                    let context = context! {
                        it => step.as_str(),
                        filled => arguments.fold(with_constants(step, constants), |text, one| text + "\n" + &normalised(one)),
                        parallel => run.map_or(0, |run| run.parallel),
                        always => is_unconditional(source, step, run),
                        ..around.clone()
                    };
                    when.eval(&context).is_ok_and(|value| value.is_true())
                });
                found
                    .extend(first.map(|(line, _)| {
                        Finding::unquoted(rule, source, *line, rule.text.clone())
                    }));
            }
        }
        Ok(found)
    }
}

/// In lower case, with single spaces, and without quotes.
fn normalised(line: &str) -> String {
    let line = Vec::from_iter(line.split_whitespace()).join(" ");
    line.to_lowercase().replace(['"', '\''], "")
}

/// The lines of a script or the named tasks of a playbook, by line number, without comment lines.
fn steps(source: &Source, shape: Shape) -> Vec<(usize, String)> {
    let mut found: Vec<(usize, String)> = Vec::new();
    for (index, line) in source.text.lines().enumerate() {
        let line = normalised(line);
        // In a document, `#` is also the prompt before a command.
        if line.is_empty() || line.starts_with('#') && shape != Shape::Document {
            continue;
        }
        let is_in_task = shape == Shape::Playbook && !line.starts_with("- name:");
        match found.last_mut() {
            Some((_, step)) if is_in_task || step.ends_with('\\') => step.extend(["\n", &line]),
            _ => found.push((index + 1, line)),
        }
    }
    found
}

/// The variables of a script. One has a value only if it is assigned once, with a plain word.
type Constants = BTreeMap<String, Option<String>>;

fn constants(steps: &[(usize, String)]) -> Constants {
    let mut all = Constants::new();
    for (_, step) in steps {
        if let Some((name, value)) = step.trim_start_matches("export ").split_once('=') {
            let is_constant = value.len() <= MAX_CONSTANT
                && !value.contains(['$', '`', ' '])
                && !all.contains_key(name);
            all.insert(name.to_owned(), is_constant.then(|| value.to_owned()));
        }
    }
    all
}

fn with_constants(step: &str, constants: &Constants) -> String {
    let mut parts = step.split('$');
    let first = parts.next().unwrap_or_default().to_owned();
    parts.fold(first, |text, part| {
        let end = part.find(|c: char| !c.is_alphanumeric() && c != '_');
        let braced = part.strip_prefix('{').and_then(|rest| rest.split_once('}'));
        let (name, rest) = braced.unwrap_or(part.split_at(end.unwrap_or(part.len())));
        match constants.get(name) {
            Some(Some(value)) => text + value + rest,
            _ => text + "$" + part,
        }
    })
}

/// Whether a task runs whatever the state of the cluster, in a playbook that is not meant for repairs.
fn is_unconditional(source: &Source, task: &str, run: Option<&Run>) -> bool {
    let has = |text: &str, parts: &str| parts.split(' ').any(|part| text.contains(part));
    let selects_hosts = |(_, rest): (&str, &str)| {
        let condition = rest.lines().next().unwrap_or_default();
        has(condition, "hostname group_names role") && !condition.contains(" and ")
    };
    let is_reached = match run {
        Some(run) => run.is_unconditional,
        // Another list of tasks may be included under a condition.
        None => {
            (source.text.contains("hosts:")
                || source.name().starts_with("main.") && !source.path.contains("handlers"))
                && !has(&source.text, "block:\n block:\r")
        }
    };
    let repairs =
        "boot clean destroy reset recover remove restore rejoin reinit uninstall purge fail";
    is_reached
        && !has(source.name(), repairs)
        && !has(&source.text, "fail: assert: end_play end_host never prompt")
        && !has(task, "creates removes || then")
        && task.split_once("when:").is_none_or(|split| {
            selects_hosts(split) || run.is_some() && !has(split.1, "default defined")
        })
}
