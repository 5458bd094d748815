//! The reference of all protocols: `quorate protocols`, and the tables of docs/reference/protocols.md.

use crate::automaton::variables::full_name;
use crate::data::parameters::{self, Description, Evidence, ReleaseOption};
use crate::protocol::{self, About, CATALOGUE};
use crate::report::escape::{csv_cell, markdown_cell};
use crate::report::files::csv::Rows;
use crate::report::text::layout;
use crate::scenario::defaults::{PRESET, on_one_line, presets};
use crate::scenario::document;
use crate::scenario::error::Result;
use crate::scenario::parameters::{Parameter, Parameters};
use crate::scenario::release::Release;
use crate::sort::Sort;
use serde::Serialize;
use std::collections::BTreeMap;
use std::fmt::Write;

/// A signal, action or preset, with its description.
#[derive(Clone, Debug, Serialize)]
pub struct Entry {
    /// As scenarios write it; NAME is that of the instance.
    pub name: String,
    /// Its description.
    pub says: String,
}

/// A parameter with its default.
#[derive(Clone, Debug, Serialize)]
pub struct Default {
    /// As scenarios write it below `[protocol.NAME]`.
    pub name: String,
    /// Its aliases.
    pub also: Vec<String>,
    /// As TOML.
    pub default: String,
    /// A description, if its name and source are not enough.
    pub says: String,
    /// Where the default comes from.
    pub source: String,
    /// The unit of a bare number, where the daemon's own files give it as one.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub unit: Option<String>,
    /// What the real software refuses.
    pub limits: Vec<String>,
    /// Other defaults of later releases.
    pub later: Vec<Later>,
}

/// What a release of the software changed.
#[derive(Clone, Debug, Serialize)]
pub struct Later {
    /// The first release that has it.
    pub since: Release,
    /// As TOML.
    pub default: String,
    /// The source of the new default.
    pub source: String,
}

/// One kind of protocol.
#[derive(Clone, Debug, Serialize)]
pub struct Protocol {
    /// `kind` in a scenario.
    pub kind: &'static str,
    /// The real system.
    pub system: &'static str,
    /// The version that the model was checked against.
    pub version: &'static str,
    /// What is modelled.
    pub models: &'static str,
    /// What is not modelled.
    pub leaves_out: &'static str,
    /// Where the facts come from.
    pub evidence: &'static str,
    /// The faults that it understands.
    pub faults: &'static str,
    /// Node sets, and levels, for expressions.
    pub signals: Vec<Entry>,
    /// What operators and fault scripts can do.
    pub actions: Vec<Entry>,
    /// Every parameter, with its default.
    pub parameters: Vec<Default>,
    /// Other kinds with these rules and defaults of their own.
    pub presets: Vec<Entry>,
    /// The evidence for the kind, then for each of its presets.
    pub basis: Vec<Basis>,
}

/// What the model of a kind or preset rests on.
#[derive(Clone, Debug, Serialize)]
#[non_exhaustive]
pub struct Basis {
    /// `kind` in a scenario.
    pub kind: String,
    /// Whether it was measured, or read from source code, a manual or the literature.
    pub evidence: Evidence,
    /// What was measured or read.
    pub of: String,
    /// Where the evidence is weaker; may be empty.
    pub caveat: String,
    /// The releases whose behaviour is modelled, each range as `first to last`.
    pub releases: Vec<String>,
}

impl Basis {
    fn of(kind: &str, texts: &Description) -> Option<Basis> {
        let basis = texts.basis.get(kind)?;
        let range = |pair: &[String]| match pair[0] == pair[1] {
            true => pair[0].clone(),
            false => pair.join(" to "),
        };
        Some(Basis {
            kind: kind.to_owned(),
            evidence: basis.evidence,
            of: basis.of.clone(),
            caveat: (basis.caveat.as_ref()).map_or(String::new(), |text| text.en.clone()),
            releases: basis.checked.chunks_exact(2).map(range).collect(),
        })
    }

    fn word(&self) -> &'static str {
        match self.evidence {
            Evidence::Measured => "measured",
            Evidence::Source => "read from source",
            Evidence::Manual => "from the manual",
            _ => "from the literature",
        }
    }

    fn sentence(&self) -> String {
        let text = format!("{}: {}", self.word(), self.of);
        match self.caveat.is_empty() {
            true => text,
            false => format!("{text} ({})", self.caveat),
        }
    }
}

/// Every kind, in the order of the catalogue.
pub fn all() -> Result<Vec<Protocol>> {
    let described = CATALOGUE.iter().filter_map(|(kind, model)| {
        let about = protocol::about(kind)?;
        Some(describe(kind, kind, about, model))
    });
    described.collect()
}

/// The kind of this name, which may be a preset of another one.
pub fn named(name: &str) -> Result<Option<Protocol>> {
    let described = CATALOGUE.iter().find_map(|(rules, model)| {
        let kind = presets(model).chain([*rules]).find(|kind| *kind == name)?;
        let about = protocol::about(rules)?;
        Some(describe(kind, rules, about, model))
    });
    described.transpose()
}

impl Protocol {
    fn basis_of(&self, kind: &str) -> Option<&Basis> {
        self.basis.iter().find(|basis| basis.kind == kind)
    }

    /// Its kind, and those of its presets.
    pub fn kinds(&self) -> impl Iterator<Item = &str> {
        [self.kind]
            .into_iter()
            .chain(self.presets.iter().map(|preset| preset.name.as_str()))
    }
}

fn describe(
    kind: &'static str,
    rules: &'static str,
    about: &About,
    model: &str,
) -> Result<Protocol> {
    let texts = parameters::of(rules);
    let defaults = document::parse(&format!("models/{kind}/parameters.toml"), model)?;
    let nothing = document::parse(kind, "")?;
    let parameters = Parameters::described(kind, &defaults, rules, &nothing, Some(texts))?;
    let in_force = Parameters::described(kind, &defaults, kind, &nothing, Some(texts))?;
    let preset = |name: &str| {
        let heading = model.find(&format!("[{PRESET}{name}]")).unwrap_or(0);
        let comment = comment_before(model, heading + 1);
        entry(name, &comment)
    };
    let signals = about.signals.iter().flat_map(|(before, signals)| {
        let entry = |(name, says)| entry(&full_name(before, name), says);
        signals.iter().copied().map(entry)
    });
    let declared: BTreeMap<_, _> = parameters.templates().chain(parameters.iter()).collect();
    let described = |(path, param)| {
        let (offset, mut default) = default(path, declared.get(path).unwrap_or(&param), param);
        default.unit = in_force.unit(path).map(str::to_owned);
        let options = texts.option.iter();
        let options = options.filter(|option| option.parameter == path && option.concerns(kind));
        default
            .limits
            .extend(options.map(|option| availability(option, kind)));
        (offset, default)
    };
    let all = in_force.templates().chain(in_force.iter());
    let mut ordered: Vec<(usize, Default)> = all.map(described).collect();
    // The order of the file groups related parameters.
    ordered.order_by_key(|(offset, _)| *offset);
    Ok(Protocol {
        kind,
        system: about.system,
        version: about.version,
        models: about.models,
        leaves_out: about.leaves_out,
        evidence: about.evidence,
        faults: about.faults,
        signals: signals.collect(),
        presets: presets(model).map(preset).collect(),
        basis: ([rules].into_iter().chain(presets(model)))
            .filter_map(|kind| Basis::of(kind, texts))
            .collect(),
        actions: about
            .actions
            .iter()
            .map(|(name, says)| entry(name, says))
            .collect(),
        parameters: ordered
            .into_iter()
            .map(|(_, parameter)| parameter)
            .collect(),
    })
}

/// The releases that have an option.
fn availability(option: &ReleaseOption, kind: &str) -> String {
    let releases = match (&option.since, &option.removed) {
        (Some(since), Some(removed)) => {
            format!("exists from release {since}, and was removed in {removed}")
        }
        (Some(since), None) => format!("needs release {since}"),
        (None, Some(removed)) => format!("was removed in release {removed}"),
        (None, None) => format!("does not exist in {kind}"),
    };
    let value = (option.value.as_ref()).map_or(String::new(), |value| format!("{value} "));
    format!("{value}{releases} ({})", option.source)
}

/// Doc comments begin with a space and have one for each line.
fn entry(name: &str, says: &str) -> Entry {
    Entry {
        name: name.to_owned(),
        says: says.trim().to_owned(),
    }
}

/// A parameter with its byte offset in the model file, whose comments describe it.
fn default(path: &str, declared: &Parameter, parameter: &Parameter) -> (usize, Default) {
    let origin = &declared.item.origin;
    let text = &origin.source.text;
    let later = parameter.later.iter().map(|later| Later {
        since: later.since.clone(),
        default: on_one_line(&later.item),
        source: later.source.clone(),
    });
    let name = path.replace('*', "NAME");
    let limits = parameter.limits.iter();
    let default = Default {
        name,
        also: Vec::from_iter(parameter.also.iter().map(|name| name.replace('*', "NAME"))),
        unit: None,
        default: on_one_line(&parameter.item),
        says: comment_before(text, origin.span.start),
        source: parameter.source.clone(),
        limits: limits.map(ToString::to_string).collect(),
        later: later.collect(),
    };
    (origin.span.start, default)
}

/// The lines of comment directly above the parameter whose value begins here.
fn comment_before(text: &str, value: usize) -> String {
    let mut above = text[..value].lines().rev().skip(1).peekable();
    // `value = ...` below a heading of its own.
    above.next_if(|line| line.starts_with('['));
    let mut lines: Vec<&str> = above
        .map_while(|line| line.strip_prefix('#'))
        .map(str::trim)
        .collect();
    lines.reverse();
    lines.join(" ")
}

/// The kinds, one line or two each.
pub fn list(protocols: &[Protocol]) -> String {
    let mut text = String::new();
    for model in protocols {
        let tag = |kind| {
            (model.basis_of(kind)).map_or(String::new(), |basis| format!("[{}] ", basis.word()))
        };
        let about = format!("{}{}: {}", tag(model.kind), full(model), model.models);
        let _ = writeln!(
            text,
            "{:20} {}",
            model.kind,
            layout::wrapped(&about, 21, 21)
        );
        for preset in &model.presets {
            let _ = writeln!(
                text,
                "  {:18} {}",
                preset.name,
                layout::wrapped(&(tag(&preset.name) + &preset.says), 21, 21)
            );
        }
    }
    if let Some(model) = protocols.first() {
        let _ = writeln!(
            text,
            "For signals, actions and parameters, run quorate protocols KIND, e.g. quorate protocols {}",
            model.kind
        );
    }
    text
}

fn full(model: &Protocol) -> String {
    format!("{} {}", model.system, model.version)
        .trim()
        .to_owned()
}

/// The full reference of one kind.
pub fn detail(model: &Protocol) -> String {
    let mut text = String::new();
    let mut line = |indent: usize, line: &str| {
        let line = layout::wrapped(line, indent, indent + 4);
        let _ = writeln!(text, "{:indent$}{line}", "");
    };
    match (
        model
            .presets
            .iter()
            .find(|preset| preset.name == model.kind),
        model.basis.first(),
    ) {
        (Some(preset), Some(rules)) => {
            line(0, &format!("{}: {}", model.kind, preset.says));
            line(2, &format!("a preset of the kind {}", rules.kind));
        }
        _ => line(0, &format!("{}: {}", model.kind, full(model))),
    }
    line(2, &format!("modelled: {}", model.models));
    line(2, &format!("not modelled: {}", model.leaves_out));
    if let Some(basis) = model.basis_of(model.kind) {
        line(2, &format!("evidence: {}", basis.sentence()));
        if !basis.releases.is_empty() {
            line(2, &format!("releases: {}", basis.releases.join(", ")));
        }
    }
    line(2, &format!("supported faults: {}", model.faults));
    let mut part = |title: &str, entries: &[(String, Vec<String>)]| {
        if !entries.is_empty() {
            line(0, "");
            line(0, title);
        }
        for (entry, more) in entries {
            line(2, entry);
            more.iter().for_each(|more| line(4, more));
        }
    };
    let named = |entries: &[Entry]| -> Vec<(String, Vec<String>)> {
        let line = |entry: &Entry| (format!("{}: {}", entry.name, entry.says), Vec::new());
        entries.iter().map(line).collect()
    };
    part(
        "Presets: kinds that use this model with other defaults",
        &named(&model.presets),
    );
    part(
        "Signals, for expressions such as any(NAME.SIGNAL); NAME comes from [protocol.NAME]",
        &named(&model.signals),
    );
    part(
        "Actions for operators and fault scripts",
        &named(&model.actions),
    );
    let parameters = model.parameters.iter().map(|param| {
        let more = [param.says.clone(), format!("source: {}", param.source)].into_iter();
        let later = (param.later.iter()).map(|later| {
            format!(
                "since {}: {} ({})",
                later.since, later.default, later.source
            )
        });
        let also = param.also.iter().map(|name| format!("alias: {name}"));
        let more = more
            .chain(also)
            .chain(
                param
                    .unit
                    .iter()
                    .map(|unit| format!("a bare number is in {unit}")),
            )
            .chain(later)
            .chain(param.limits.iter().cloned());
        let more = more.filter(|text| !text.is_empty());
        (
            format!("{} = {}", param.name, param.default),
            more.collect(),
        )
    });
    part(
        "Parameters and their defaults (lab: measured by this project on the real software)",
        &parameters.collect::<Vec<_>>(),
    );
    text
}

/// One row for each signal, action and parameter.
pub fn csv(protocols: &[Protocol]) -> String {
    let mut rows = Rows::new(["kind", "what", "name", "default", "says", "source"]);
    let mut write = |row: [&str; 6]| rows.add(row.map(csv_cell));
    for model in protocols {
        for signal in &model.signals {
            write([model.kind, "signal", &signal.name, "", &signal.says, ""]);
        }
        for action in &model.actions {
            write([model.kind, "action", &action.name, "", &action.says, ""]);
        }
        for param in &model.parameters {
            let (says, source) = (&param.says, &param.source);
            write([
                model.kind,
                "parameter",
                &param.name,
                &param.default,
                says,
                source,
            ]);
        }
    }
    rows.text()
}

/// All signals and actions as tables of Markdown.
pub fn markdown(protocols: &[Protocol]) -> String {
    let cell = markdown_cell;
    let mut text =
        "| kind | system | modelled | not modelled |\n| --- | --- | --- | --- |\n".to_owned();
    for model in protocols {
        let cells = [model.system, model.models, model.leaves_out];
        let cells = cells.map(cell).join(" | ");
        let _ = writeln!(text, "| [`{0}`](#{0}) | {cells} |", model.kind);
    }
    text += "\n| kind or preset | evidence | releases |\n| --- | --- | --- |\n";
    for basis in protocols.iter().flat_map(|model| &model.basis) {
        let (evidence, releases) = (cell(&basis.sentence()), basis.releases.join(", "));
        let _ = writeln!(text, "| `{}` | {evidence} | {releases} |", basis.kind);
    }
    for model in protocols {
        let _ = write!(text, "\n### {}\n\n{}.\n\n", model.kind, full(model));
        let _ = write!(text, "Supported faults: {}\n\n", model.faults);
        text += "| signal | meaning |\n| --- | --- |\n";
        for signal in &model.signals {
            let _ = writeln!(text, "| `{}` | {} |", signal.name, cell(&signal.says));
        }
        if !model.actions.is_empty() {
            text += "\n| action | effect |\n| --- | --- |\n";
            for action in &model.actions {
                let _ = writeln!(text, "| `{}` | {} |", action.name, cell(&action.says));
            }
        }
        if !model.presets.is_empty() {
            text += "\n| preset (`kind`) | has the defaults of |\n| --- | --- |\n";
            for preset in &model.presets {
                let _ = writeln!(text, "| `{}` | {} |", preset.name, cell(&preset.says));
            }
        }
        text += &releases(model);
    }
    text
}

/// What `release = "..."` changes, if anything.
fn releases(model: &Protocol) -> String {
    let mut changes: Vec<(&Later, &Default)> = (model.parameters.iter())
        .flat_map(|parameter| parameter.later.iter().map(move |later| (later, parameter)))
        .collect();
    if changes.is_empty() {
        return String::new();
    }
    changes.order_by_key(|(later, _)| later.since.order());
    let mut text = "\n| since release | parameter | old default | new default | source |\n\
                    | --- | --- | --- | --- | --- |\n"
        .to_owned();
    for (later, parameter) in changes {
        let cells = [&later.default, &later.source].map(|text| markdown_cell(text));
        let before = markdown_cell(&parameter.default);
        let (since, name) = (&later.since, &parameter.name);
        let _ = writeln!(
            text,
            "| {since} | `{name}` | {before} | {} | {} |",
            cells[0], cells[1]
        );
    }
    text
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_comment_above_a_parameter_says_what_it_is() {
        let text = "# The model.\n\n# How long,\n# and why.\na = { value = 1 }\nb = { value = 2 }\n# Third.\n[c]\nvalue = 3\n";
        let at = |value: &str| comment_before(text, text.find(value).expect("there"));
        assert_eq!(at("1 }"), "How long, and why.");
        assert_eq!(at("2 }"), "");
        assert_eq!(at("3\n"), "Third.");
    }

    #[test]
    fn every_protocol_says_what_its_signals_and_actions_are() {
        let all = all().expect("sound models");
        assert_eq!(all.len(), CATALOGUE.len());
        for model in all {
            assert!(
                !model.signals.is_empty() && !model.parameters.is_empty(),
                "{}",
                model.kind
            );
            for entry in model.signals.iter().chain(&model.actions) {
                let sentence = entry.says.ends_with('.') && !entry.says.contains("  ");
                assert!(sentence, "{} {}: {}", model.kind, entry.name, entry.says);
            }
        }
    }
}
