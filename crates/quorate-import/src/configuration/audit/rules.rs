//! The rules, as the files `models/*/audit.toml` have them.

use super::{Evidence, Mended};
use crate::configuration::limits::Limited;
use crate::configuration::site::{self, ClusterConfig};
use crate::data;
use crate::sort::Sort;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use std::sync::LazyLock;

/// The code of what cannot be read.
pub const BROKEN: &str = "Q0001";
/// The code of a file that was audited only in part.
pub(super) const INCOMPLETE: &str = "Q0005";
pub(super) const INCOMPLETE_TEXT: &str = "the configuration is too large to be audited in full";

/// How bad something is.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Deserialize, Serialize)]
#[serde(rename_all = "lowercase")]
pub enum Severity {
    /// Good to know.
    Note,
    /// It costs availability, or data, when something fails.
    Warning,
    /// The daemon refuses the file, or the model shows the harm.
    Error,
}

impl Severity {
    /// As it is printed.
    pub fn name(self) -> &'static str {
        match self {
            Severity::Note => "note",
            Severity::Warning => "warning",
            Severity::Error => "error",
        }
    }
}

/// One rule.
#[derive(Clone, Debug)]
pub struct Rule {
    /// Its code, which never changes: `Q0101`.
    pub code: String,
    /// How bad it is.
    pub severity: Severity,
    /// The files that it is about, by the name of their format.
    pub format: String,
    /// Sections of these kinds are looked at one by one; without any, all files of a host at once.
    pub at: Vec<String>,
    /// A condition (minijinja) on the settings.
    pub when: String,
    /// The settings whose line is shown, the first that is there.
    pub place: Vec<String>,
    /// What it is, and what happens because of it.
    pub text: String,
    /// What to write instead.
    pub write: String,
    /// Who says so.
    pub source: String,
    /// The least that makes it speak.
    pub example: String,
    /// What does away with it in a scenario.
    pub mended_by: Option<Mended>,
    /// Is it about data that are lost, whatever it does to availability?
    pub about_data: bool,
    /// The name of the story that shows it.
    pub shows: Option<String>,
}

/// A fault script, and the design on which it is played.
#[derive(Clone, Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Story {
    /// What `quorate replay` takes as its scenario.
    pub design: String,
    /// What there is to see.
    pub text: String,
    /// The script.
    pub script: String,
}

/// Settings that must be the same on all hosts, or different on each.
#[derive(Clone, Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Agreement {
    pub code: String,
    pub severity: Severity,
    #[serde(rename = "in")]
    pub format: String,
    /// Sections with the same name are held against each other.
    #[serde(default)]
    pub at: String,
    #[serde(default)]
    pub same: Vec<String>,
    #[serde(default)]
    pub different: Vec<String>,
    /// Hosts that have this setting have no part in it.
    pub without: Option<String>,
    pub text: String,
    pub source: String,
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct Written {
    code: String,
    severity: Severity,
    #[serde(rename = "in")]
    format: String,
    #[serde(default)]
    at: Vec<String>,
    when: String,
    #[serde(default)]
    place: Vec<String>,
    text: String,
    #[serde(default)]
    write: String,
    source: String,
    confirmed: Option<String>,
    #[serde(default)]
    example: String,
    change: Option<String>,
    over: Option<String>,
    #[serde(default)]
    data: bool,
    #[serde(default)]
    fatal: bool,
    #[serde(default)]
    unmodelled: bool,
    shows: Option<String>,
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct File {
    /// The position of its rules among all rules.
    order: Option<u32>,
    #[serde(default)]
    rule: Vec<Written>,
    #[serde(default)]
    agreement: Vec<Agreement>,
    #[serde(default)]
    story: BTreeMap<String, Story>,
    /// Expressions that its rules use as `@NAME`.
    #[serde(default)]
    define: BTreeMap<String, String>,
    #[serde(default)]
    format: BTreeMap<String, Daemon>,
    drift: Option<Drift>,
    #[serde(default)]
    retired: BTreeMap<String, String>,
}

/// The code of a setting that one host has differently from its peers.
pub(super) const DRIFT: &str = "Q0004";

/// What is not compared between peers; see `[drift]` in `models/common/audit.toml`.
#[derive(Clone, Default, Deserialize)]
#[serde(deny_unknown_fields)]
pub(super) struct Drift {
    pub ignored_formats: String,
    pub shard_names: String,
    ignored_parts: String,
    ignored_endings: String,
}

impl Drift {
    /// Both are in lower case, with `_` between their words.
    pub fn ignores(&self, path: &str, key: &str) -> bool {
        self.ignored_parts
            .split_whitespace()
            .any(|part| path.contains(part))
            || self
                .ignored_endings
                .split_whitespace()
                .any(|end| key.ends_with(end))
    }
}

/// How a daemon reads the files of a format.
#[derive(Clone, Default, Deserialize)]
#[serde(default, deny_unknown_fields)]
struct Daemon {
    /// The keys of its settings that setup commands can also give, by the format of those commands.
    commands: BTreeMap<String, Vec<String>>,
    /// Sections that it reads as one.
    merges: Vec<String>,
    /// Parts of the messages of the syntax errors that stop it.
    refuses: Vec<String>,
    /// The rules of other formats that hold for the settings in its pods.
    borrows: String,
    /// Those that hold only if all settings of the pods are known.
    borrows_if_complete: String,
    /// The rules that hold even if a file is known only in part.
    despite_gaps: Vec<String>,
    /// The rule that reports its only instance as a single point of failure.
    single_instance: Option<String>,
}

/// How deeply definitions may use each other.
const MAX_NESTING: usize = 5;

/// Replaces each `@NAME` by its definition.
fn expand(text: &str, definitions: &BTreeMap<String, String>, depth: usize) -> String {
    let mut parts = text.split('@');
    let first = parts.next().unwrap_or_default().to_owned();
    parts.fold(first, |text, part| {
        let rest = part.trim_start_matches(|c: char| c.is_ascii_lowercase() || c == '_');
        match definitions.get(&part[..part.len() - rest.len()]) {
            Some(body) if depth < MAX_NESTING => {
                format!("{text}({}){rest}", expand(body, definitions, depth + 1))
            }
            _ => format!("{text}@{part}"),
        }
    })
}

/// All rules.
#[derive(Clone, Default)]
pub struct Rules {
    rules: Vec<Rule>,
    pub agreements: Vec<Agreement>,
    stories: BTreeMap<String, Story>,
    daemons: BTreeMap<String, Daemon>,
    /// The key of the guess that a rule's findings cause, by its code.
    pub(super) guesses: BTreeMap<String, &'static str>,
    pub(super) drift: Drift,
    /// The program and version on which a test confirms a rule, by its code.
    pub(super) confirmed: BTreeMap<String, String>,
    /// Why a code is no longer used.
    pub(super) retired: BTreeMap<String, String>,
}

impl Rules {
    /// Those that come with the program.
    pub fn built_in() -> Result<Rules, String> {
        static PARSED: LazyLock<Result<Rules, String>> = LazyLock::new(Rules::parse_built_in);
        PARSED.clone()
    }

    fn parse_built_in() -> Result<Rules, String> {
        let parse = |file: &data::File| {
            toml::from_str(file.text).map_err(|error| format!("{}: {error}", file.path))
        };
        let mut files = data::files("audit.toml")
            .map(parse)
            .collect::<Result<Vec<File>, _>>()?;
        files.order_by_key(|file| file.order.unwrap_or(u32::MAX));
        Ok(Rules::of_files(files))
    }

    /// Whether a daemon's rule is valid for its settings in pods.
    pub(super) fn holds_in_pods(&self, code: &str, is_partial: bool) -> bool {
        let has = |list: &str| list.split_whitespace().any(|one| one == code);
        self.daemons
            .values()
            .any(|one| has(&one.borrows) || !is_partial && has(&one.borrows_if_complete))
    }

    /// Reads rules.
    pub fn read(text: &str) -> Result<Rules, String> {
        let file = toml::from_str(text).map_err(|error| format!("the rules: {error}"))?;
        Ok(Rules::of_files(vec![file]))
    }

    fn of_files(files: Vec<File>) -> Rules {
        let rule = |written: Written, definitions: &BTreeMap<String, String>| Rule {
            code: written.code,
            severity: written.severity,
            format: written.format,
            at: written.at,
            when: expand(&written.when, definitions, 0),
            place: Vec::from_iter(written.place.iter().map(|key| expand(key, definitions, 0))),
            text: Evidence::of(&written.source, written.confirmed.as_deref()).qualify(&expand(
                &written.text,
                definitions,
                0,
            )),
            write: expand(&written.write, definitions, 0),
            source: written.source,
            example: written.example,
            mended_by: (written.change.map(Mended::Change)).or(written.over.map(Mended::Over)),
            about_data: written.data,
            shows: written.shows,
        };
        let mut all = Rules::default();
        for file in files {
            all.guesses.extend(file.rule.iter().filter_map(|rule| {
                let unmodelled = rule.unmodelled.then_some("risk-not-modelled");
                Some((
                    rule.code.clone(),
                    rule.fatal.then_some("fatal-mistake").or(unmodelled)?,
                ))
            }));
            let confirmed = file
                .rule
                .iter()
                .filter_map(|one| Some((one.code.clone(), one.confirmed.clone()?)));
            all.confirmed.extend(confirmed);
            all.retired.extend(file.retired);
            all.rules
                .extend(file.rule.into_iter().map(|one| rule(one, &file.define)));
            all.drift = file.drift.unwrap_or(all.drift);
            all.daemons.extend(file.format);
            all.agreements
                .extend(file.agreement.into_iter().map(|agreement| Agreement {
                    text: Evidence::of(&agreement.source, None).qualify(&agreement.text),
                    ..agreement
                }));
            all.stories.extend(file.story);
        }
        all
    }

    /// Only the rules whose findings cause a guess.
    pub(super) fn only_with_guess(&self) -> Rules {
        let rules = self
            .all()
            .filter(|rule| self.guesses.contains_key(&rule.code));
        Rules {
            rules: rules.cloned().collect(),
            daemons: self.daemons.clone(),
            ..Rules::of_files(Vec::new())
        }
    }

    /// Whether a rule is tried on files that are known only in part.
    pub(super) fn holds_despite_gaps(&self, rule: &Rule) -> bool {
        let daemon = self.daemons.get(&rule.format);
        daemon.is_some_and(|daemon| daemon.despite_gaps.contains(&rule.code))
    }

    /// Whether a section is one of those that the daemon reads as one.
    pub(super) fn merges(&self, format: &str, section: &str) -> bool {
        self.daemons
            .get(format)
            .is_some_and(|daemon| daemon.merges.iter().any(|one| one == section))
    }

    /// The code of the rule that reports the only instance of a daemon.
    #[doc(hidden)]
    pub fn single_instance(&self, daemon: &str) -> Option<&String> {
        self.daemons.get(daemon)?.single_instance.as_ref()
    }

    /// A reader's complaint is an error only if the daemon is known to share it.
    pub(super) fn severity_of_problem(&self, format: &str, message: &str) -> Severity {
        let mut refused = self
            .daemons
            .get(format)
            .into_iter()
            .flat_map(|daemon| &daemon.refuses);
        match refused.any(|part| message.contains(part.as_str())) {
            true => Severity::Error,
            false => Severity::Warning,
        }
    }

    /// The setup commands that configure a daemon at run time, by the format of its files.
    pub(super) fn commands<'a>(
        &self,
        site: &'a ClusterConfig,
    ) -> BTreeMap<&str, Vec<&'a site::File>> {
        // Each instance of the daemon is checked with all of them.
        const MAX_SCRIPTS: usize = 32;
        let all = self.daemons.iter().map(|(format, daemon)| {
            let files = site.files().filter(|file| {
                let mut keys = daemon.commands.get(file.format.name).into_iter().flatten();
                keys.any(|key| file.root.get(key).is_some())
            });
            (
                format.as_str(),
                files
                    .at_most(MAX_SCRIPTS, "setup scripts of a daemon")
                    .collect(),
            )
        });
        all.collect()
    }

    /// All rules about settings.
    pub fn all(&self) -> impl Iterator<Item = &Rule> {
        self.rules.iter()
    }

    /// The rule with this code.
    pub fn get(&self, code: &str) -> Option<&Rule> {
        self.rules
            .iter()
            .find(|rule| rule.code.eq_ignore_ascii_case(code))
    }

    /// What shows a rule at work.
    pub fn story(&self, rule: &Rule) -> Option<&Story> {
        self.stories.get(rule.shows.as_ref()?)
    }
}
