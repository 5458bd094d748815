//! Claims files: statements about a design, their sources, and how a model checks them.
//!
//! ```toml
//! schema = 1
//! name = "Full-copy quad redundancy"
//! source = "full-copy-quad-redundancy.md"
//!
//! [design]                    # the first one is meant where a claim names none
//! four = "4-node.toml"
//! five = { scenario = "4-node.toml", set = ["nodes=5"] }
//!
//! [[claim]]
//! id = "0-01"
//! section = "Overview"
//! text = "If one of four dies, the other three do everything"
//! holds = "survives(everything, any 1 down)"
//!
//! [[claim]]
//! id = "0-71"
//! text = "About 15 files change"
//! unbound = "a count of files; no quantity of a model"
//! ```
//!
//! `holds` may also be a table of named cases. If only some hold, the verdict is "depends".

pub mod circumstances;
pub mod language;
mod parser;
pub mod written;

use super::document::{self, Item, Value};
use super::error::{Origin, Result, ScenarioError};
use super::nearest::suggestion;
use super::parameters::{in_expression, parsed};
use super::reader::{self, Reader};
use crate::automaton::Nanos;
use language::{Measure, Quantity, Statement, Value as Term, Word};
use std::ops::Range;

/// The maximum number of claims in one file.
const MAX_CLAIMS: usize = 1_000;
/// The maximum number of designs in one file.
const MAX_DESIGNS: usize = 64;
/// What happens more often than once in this time is ordinary, unless the file says otherwise.
const ORDINARY: Nanos = Nanos(10 * 8_766 * 3_600 * 1_000_000_000);
/// The maximum length of an id or a name, in bytes.
const MAX_NAME: usize = 64;

/// The claims of one document.
#[derive(Clone, Debug)]
pub struct ClaimBook {
    /// What the document is about.
    pub name: String,
    /// The designs that claims speak of; the first one where they name none.
    pub designs: Vec<DesignSpec>,
    /// The claims, in the order of the file.
    pub claims: Vec<ClaimSpec>,
    /// What happens more often than once in this time is ordinary.
    pub ordinary: Nanos,
}

/// A design that claims speak of.
#[derive(Clone, Debug)]
pub struct DesignSpec {
    /// Its name in statements.
    pub name: String,
    /// The file of its scenario, beside the file of claims.
    pub scenario: String,
    /// What is changed in it, as `--set` would.
    pub set: Vec<(String, String)>,
    /// The failure profile instead of the scenario's own.
    pub profile: Option<String>,
    /// Where it is written.
    pub origin: Origin,
}

/// One claim of a document.
#[derive(Clone, Debug)]
pub struct ClaimSpec {
    /// A short name.
    pub id: String,
    /// The document.
    pub source: String,
    /// The place in the document.
    pub section: String,
    /// The claim in words.
    pub text: String,
    /// What it says of a model.
    pub binding: Binding,
    /// Circumstances that its own words exclude.
    pub excludes: Vec<Circumstance>,
}

/// A kind of circumstances that a claim does not speak of, and that may break it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Circumstance {
    /// A crash instead of a graceful stop.
    Crash,
    /// A power loss instead of a crash.
    Power,
    /// A part that is needed only on demand, such as a fence device, does not work.
    Helper,
    /// Something else happens, or is maintained, at the same time.
    SecondCause,
}

impl Circumstance {
    /// The words of the file.
    pub const WORDS: [(&'static str, Circumstance); 4] = [
        ("crash", Circumstance::Crash),
        ("power", Circumstance::Power),
        ("helper", Circumstance::Helper),
        ("second cause", Circumstance::SecondCause),
    ];
}

/// What a claim says of a model.
#[derive(Clone, Debug)]
pub enum Binding {
    /// Nothing that a model could measure, and why.
    Unbound(String),
    /// It holds where all of these do.
    Holds(Vec<Case>),
}

/// One case of a claim.
#[derive(Clone, Debug)]
pub struct Case {
    /// Its name; empty where the claim has no cases.
    pub name: String,
    /// The design that it speaks of.
    pub design: usize,
    /// What is to hold.
    pub statement: Statement,
    /// The source text of the statement.
    pub text: String,
    /// Where that was written.
    pub origin: Origin,
}

/// Reads a file of claims.
pub fn book(name: &str, text: &str) -> Result<ClaimBook> {
    let item = document::parse(name, text)?;
    let reader = Reader::new(&item, "a claims file")?;
    if let Some(schema) = reader.item("schema") {
        reader::integer(schema, 1, 1)?;
    }
    let title = reader.text_if_any("name")?.unwrap_or(name).to_owned();
    let source = reader.text_if_any("source")?.unwrap_or_default().to_owned();
    let designs = designs(reader.required("design")?)?;
    let ordinary = reader.duration_if_any("ordinary")?.unwrap_or(ORDINARY);
    let list = reader.list_if_any("claim")?;
    if let Some(extra) = list.get(MAX_CLAIMS) {
        let message = format!("the file has too many claims: {}", list.len());
        let label = format!("the limit is {MAX_CLAIMS}");
        return Err(extra
            .error(message, label)
            .help("split it into several files"));
    }
    let mut claims: Vec<ClaimSpec> = Vec::new();
    for item in list {
        let claim = claim(item, &source, &designs)?;
        if claims.iter().any(|other| other.id == claim.id) {
            let message = format!("two claims have the id `{}`", claim.id);
            return Err(item.error(message, "duplicate id"));
        }
        claims.push(claim);
    }
    reader.finish()?;
    Ok(ClaimBook {
        name: title,
        designs,
        claims,
        ordinary,
    })
}

fn designs(item: &Item) -> Result<Vec<DesignSpec>> {
    let reader = Reader::new(item, "the table of designs")?;
    let mut designs = Vec::new();
    for (name, origin, item) in reader.entries() {
        designs.push(design(name, origin, item)?);
    }
    reader.finish()?;
    if designs.is_empty() || designs.len() > MAX_DESIGNS {
        let message = format!("{} designs", designs.len());
        let label = format!("from 1 to {MAX_DESIGNS} are needed");
        return Err(item
            .error(message, label)
            .help("name the scenario that the claims refer to, e.g. four = \"4-node.toml\""));
    }
    Ok(designs)
}

fn design(name: &str, origin: &Origin, item: &Item) -> Result<DesignSpec> {
    if let Value::Text(scenario) = &item.value {
        return Ok(DesignSpec {
            name: name.to_owned(),
            scenario: scenario.clone(),
            set: Vec::new(),
            profile: None,
            origin: origin.clone(),
        });
    }
    let reader = Reader::new(item, "a design")?;
    let scenario = reader.text("scenario")?.to_owned();
    let profile = reader.text_if_any("profile")?.map(str::to_owned);
    let set = reader
        .list_if_any("set")?
        .iter()
        .map(change)
        .collect::<Result<_>>()?;
    reader.finish()?;
    Ok(DesignSpec {
        name: name.to_owned(),
        scenario,
        set,
        profile,
        origin: origin.clone(),
    })
}

fn change(item: &Item) -> Result<(String, String)> {
    match reader::text(item)?.split_once('=') {
        Some((path, value)) => Ok((path.trim().to_owned(), value.trim().to_owned())),
        None => {
            let message = "an override must have the form path=value";
            Err(item
                .error(message, "`=` is missing")
                .help("write PATH=VALUE, e.g. \"nodes=5\""))
        }
    }
}

fn claim(item: &Item, source: &str, designs: &[DesignSpec]) -> Result<ClaimSpec> {
    let reader = Reader::new(item, "a claim")?;
    let id = claim_id(reader.required("id")?)?;
    let text = reader.text("text")?.to_owned();
    let source = reader.text_if_any("source")?.unwrap_or(source).to_owned();
    let section = reader
        .text_if_any("section")?
        .unwrap_or_default()
        .to_owned();
    let targets = target_designs(&reader, designs)?;
    let holds = reader.item("holds");
    let unbound = reader.text_if_any("unbound")?;
    let excludes = reader.list_if_any("excludes")?.iter();
    let excludes = excludes.map(|item| reader::word(item, &Circumstance::WORDS));
    let excludes = excludes.collect::<Result<_>>()?;
    reader.finish()?;
    let binding = match (holds, unbound) {
        (Some(holds), None) => Binding::Holds(cases(holds, &targets, designs)?),
        (None, Some(reason)) => Binding::Unbound(reason.to_owned()),
        (Some(_), Some(_)) => {
            let message = format!("claim `{id}` has both `holds` and `unbound`");
            return Err(item
                .error(message, "both")
                .help("keep `holds`, or keep `unbound` with the reason"));
        }
        (None, None) => {
            let message = format!("claim `{id}` needs `holds` or `unbound`");
            return Err(item
                .error(message, "this claim")
                .help("write holds = \"...\", or unbound = \"why it cannot be checked\""));
        }
    };
    Ok(ClaimSpec {
        id,
        source,
        section,
        text,
        binding,
        excludes,
    })
}

fn claim_id(item: &Item) -> Result<String> {
    let text = reader::text(item)?;
    if text.is_empty() || text.len() > MAX_NAME || text.contains(['\n', '/', '\\']) {
        let message = "a claim id must be one short line without slashes";
        return Err(item
            .error(message, "this id")
            .help(format!("at most {MAX_NAME} bytes")));
    }
    Ok(text.to_owned())
}

/// The designs that a claim speaks of.
fn target_designs(reader: &Reader<'_>, designs: &[DesignSpec]) -> Result<Vec<usize>> {
    let single = reader.item("design");
    let several = reader.item("designs");
    let items = match (single, several) {
        (Some(item), _) => std::slice::from_ref(item),
        (None, Some(list)) => reader::list(list)?,
        (None, None) => return Ok(vec![0]),
    };
    let index = |item: &Item| {
        let name = reader::text(item)?;
        let index = designs.iter().position(|design| design.name == name);
        let names = designs.iter().map(|design| &design.name);
        index.ok_or_else(|| ScenarioError::no_such(&item.origin, "design", name, "unknown", names))
    };
    items.iter().map(index).collect()
}

fn cases(item: &Item, targets: &[usize], designs: &[DesignSpec]) -> Result<Vec<Case>> {
    let named: Vec<(&str, &Item)> = match &item.value {
        Value::Table(_) => item.entries().collect(),
        _ => vec![("", item)],
    };
    let mut cases = Vec::new();
    for &design in targets {
        for (name, item) in &named {
            let written = reader::text(item)?;
            let statement = parsed(item, parser::parse)?;
            check_designs(&statement, item, designs)?;
            let of = if targets.len() > 1 {
                designs[design].name.as_str()
            } else {
                ""
            };
            let parts: Vec<&str> = [of, name]
                .into_iter()
                .filter(|part| !part.is_empty())
                .collect();
            cases.push(Case {
                name: parts.join(", "),
                design,
                statement,
                text: written.to_owned(),
                origin: item.origin.clone(),
            });
        }
    }
    Ok(cases)
}

/// Every design that a statement names must be there.
fn check_designs(statement: &Statement, item: &Item, designs: &[DesignSpec]) -> Result<()> {
    let mut named = Vec::new();
    statement.designs(&mut named);
    for word in named {
        if !designs.iter().any(|design| design.name == word.text) {
            let message = format!("there is no design `{}`", word.text);
            let help = suggestion(&word.text, designs.iter().map(|design| &design.name));
            return Err(in_expression(&item.origin, &word.span, message, help));
        }
    }
    Ok(())
}

impl Case {
    /// Where a part of the statement is written.
    pub fn place(&self, span: &Range<usize>) -> Origin {
        let from = self
            .origin
            .written()
            .find(&self.text)
            .map_or(0, |quotes| quotes + span.start);
        let start = self.origin.span.start + from;
        Origin::new(&self.origin.source, start..start + span.len())
    }

    /// An error in a part of the statement.
    pub fn wrong(
        &self,
        span: &Range<usize>,
        message: String,
        help: Option<String>,
    ) -> Box<ScenarioError> {
        in_expression(&self.origin, span, message, help)
    }
}

impl Statement {
    /// Every measure in it.
    pub fn measures<'s>(&'s self, measures: &mut Vec<&'s Measure>) {
        match self {
            Statement::And(parts) | Statement::Or(parts) => {
                parts.iter().for_each(|part| part.measures(measures));
            }
            Statement::Not(inner) => inner.measures(measures),
            Statement::Loss(_) | Statement::Course(_) => {}
            Statement::Compare(compared) => {
                compared.left.measures(measures);
                compared.right.measures(measures);
                if let Some(tolerance) = &compared.tolerance {
                    tolerance.measures(measures);
                }
            }
        }
    }

    /// Every design that it names.
    pub fn designs<'s>(&'s self, designs: &mut Vec<&'s Word>) {
        match self {
            Statement::And(parts) | Statement::Or(parts) => {
                parts.iter().for_each(|part| part.designs(designs));
            }
            Statement::Not(inner) => inner.designs(designs),
            Statement::Loss(test) => designs.extend(&test.design),
            Statement::Course(test) => designs.extend(&test.design),
            Statement::Compare(_) => {
                let mut measures = Vec::new();
                self.measures(&mut measures);
                designs.extend(
                    measures
                        .into_iter()
                        .filter_map(|measure| measure.design.as_ref()),
                );
            }
        }
    }

    /// Adds every fault script that it replays.
    pub fn scripts<'s>(&'s self, scripts: &mut Vec<&'s Word>) {
        match self {
            Statement::And(parts) | Statement::Or(parts) => {
                parts.iter().for_each(|part| part.scripts(scripts));
            }
            Statement::Not(inner) => inner.scripts(scripts),
            Statement::Loss(_) => {}
            Statement::Course(test) => scripts.push(&test.script),
            Statement::Compare(_) => {
                let mut measures = Vec::new();
                self.measures(&mut measures);
                scripts.extend(
                    measures
                        .into_iter()
                        .filter_map(|measure| match &measure.what {
                            Quantity::Course(_, script, ..) => Some(script),
                            _ => None,
                        }),
                );
            }
        }
    }
}

impl Term {
    /// Every measure in it.
    pub fn measures<'s>(&'s self, measures: &mut Vec<&'s Measure>) {
        match self {
            Term::Number(_) => {}
            Term::Measure(measure) => measures.push(measure),
            Term::Sum(a, b) | Term::Difference(a, b) | Term::Product(a, b) | Term::Ratio(a, b) => {
                a.measures(measures);
                b.measures(measures);
            }
        }
    }
}
