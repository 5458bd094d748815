//! Reads the configuration files of a cluster and drafts its scenario.

use super::audit::{Rules, doubts};
use super::discovery::{Gathered, Skipped, gather};
use super::draft::Catalogue;
use super::draft::guesses::Guesses;
use super::draft::overview::ImportedMachine;
use super::hints::Hints;
use super::import::{Imported, import_with};
use super::limits::recording;
use super::site::ClusterConfig;
use crate::diagnostic::Diagnostic;
use crate::scenario::guess;
use quorate_core::data::words::Text;
use std::collections::{BTreeMap, BTreeSet};
use std::path::{Path, PathBuf};

/// Of the files that are skipped for one reason, this many are named and the others counted.
const MAX_NAMED: usize = 5;
/// Hosts with files of one format. Rules compare each of them with all others.
const MAX_HOSTS: usize = 300;
/// Settings in one file. Importers and rules relate its sections to each other.
const MAX_SETTINGS: usize = 50_000;

/// The files of a cluster, and the scenario that follows from them.
pub struct Cluster {
    pub gathered: Gathered,
    pub imported: Imported,
    pub guesses: Guesses,
    pub machines: Vec<ImportedMachine>,
    pub rules: Rules,
    pub hints: Hints,
    /// Remarks about the input. The observer has already received them.
    pub diagnostics: Vec<Diagnostic>,
}

/// Why a cluster cannot be read.
pub enum ReadError {
    /// The search found no supported file.
    NothingFound(Box<Gathered>),
    /// There are too many hosts or settings.
    TooLarge(Diagnostic),
    /// An audit rule cannot be loaded or evaluated.
    Rules(String),
}

/// The files to read, and the settings of their scenario.
pub struct Reader<'a> {
    pub paths: &'a [PathBuf],
    /// Files or folders that belong to one host, with its name.
    pub hosts: &'a [(String, PathBuf)],
    /// The name of the design, instead of the default.
    pub name: Option<&'a str>,
    /// The name and the text of the failure profile.
    pub profile: (&'a str, &'a str),
    pub catalogue: Catalogue<'a>,
}

impl Reader<'_> {
    /// Reads the files. `refused_line` gives the number of the line that makes a scenario invalid.
    pub fn read(
        &self,
        hints: Hints,
        refused_line: &dyn Fn(&str) -> Option<usize>,
        observer: &dyn Fn(&Diagnostic),
    ) -> Result<Cluster, ReadError> {
        let (mut gathered, cuts) = recording(|| gather(self.paths, self.hosts, &hints));
        gathered.assumptions.extend(cuts);
        let mut diagnostics = skipped_files(&gathered.skipped);
        diagnostics.extend(syntax_errors(&gathered.site));
        // Reported now, because they explain the error below.
        diagnostics.iter().for_each(observer);
        if gathered.site.hosts.is_empty() {
            return Err(ReadError::NothingFound(Box::new(gathered)));
        }
        check_size(&gathered.site)?;
        let rules = Rules::built_in().map_err(ReadError::Rules)?;
        let (doubts, cuts) = recording(|| doubts(&gathered.site, &rules, &hints, &gathered.setup));
        gathered
            .assumptions
            .extend(doubts.map_err(ReadError::Rules)?);
        gathered.assumptions.extend(cuts);
        let title = self.name.map_or_else(
            || title(self.paths, self.hosts, &gathered.site),
            str::to_owned,
        );
        let (imported, guesses, machines) = import_with(
            &gathered.site,
            &gathered.assumptions,
            &hints,
            &title,
            self.profile,
            self.catalogue,
            refused_line,
        );
        let warnings = [unused_hints(&hints), warnings_about(&guesses)].concat();
        warnings.iter().for_each(observer);
        diagnostics.extend(warnings);
        Ok(Cluster {
            gathered,
            imported,
            guesses,
            machines,
            rules,
            hints,
            diagnostics,
        })
    }
}

/// The default name of the design: that of the host for a single /etc, else that of the folder.
pub fn title(paths: &[PathBuf], hosts: &[(String, PathBuf)], site: &ClusterConfig) -> String {
    let is_etc = |path: &PathBuf| path.canonicalize().is_ok_and(|path| path.ends_with("etc"));
    if let [host] = site.hosts.as_slice()
        && !host.name.is_empty()
        && paths.iter().any(is_etc)
    {
        return host.name.clone();
    }
    let of_host = hosts.first().map(|(_, path)| path);
    let first = paths.first().or(of_host).cloned().unwrap_or_default();
    let first = first.canonicalize().unwrap_or(first);
    let mut names = first.ancestors().filter_map(Path::file_stem);
    let name = names.find(|name| *name != "etc");
    name.map_or("my cluster".into(), |name| name.to_string_lossy().into())
}

fn check_size(site: &ClusterConfig) -> Result<(), ReadError> {
    if let Some(file) = site
        .files()
        .find(|file| file.has_more_settings_than(MAX_SETTINGS))
    {
        return Err(ReadError::TooLarge(
            Diagnostic::error("import-too-many-settings")
                .value("file", &file.root.place.source.path)
                .value("limit", MAX_SETTINGS),
        ));
    }
    for format in BTreeSet::from_iter(site.files().map(|file| file.format.name)) {
        let hosts = site.with(format).count();
        if hosts > MAX_HOSTS {
            return Err(ReadError::TooLarge(
                Diagnostic::error("import-too-many-hosts")
                    .value("hosts", hosts)
                    .value("format", format)
                    .value("limit", MAX_HOSTS),
            ));
        }
    }
    Ok(())
}

fn warnings_about(guesses: &Guesses) -> Vec<Diagnostic> {
    let open = guesses.open.iter().map(|one| {
        let (en, ko) = (one.text.clone(), one.text_ko.clone());
        guess::warning(&one.key, &Text { en, ko }, Some(&one.settle))
    });
    let repair_hours = (guesses.assumptions.iter())
        .filter(|one| one.key == "shared-host-repair-hours")
        .map(|_| Diagnostic::warning("import-repair-hours-unused"));
    open.chain(repair_hours).collect()
}

fn skipped_files(skipped: &[Skipped]) -> Vec<Diagnostic> {
    let mut by_reason: BTreeMap<&str, Vec<&Skipped>> = BTreeMap::new();
    for one in skipped {
        by_reason.entry(&one.why.code).or_default().push(one);
    }
    let mut notes = Vec::new();
    for files in by_reason.values() {
        let (named, counted) = files.split_at(files.len().min(MAX_NAMED));
        notes.extend(named.iter().map(|one| {
            Diagnostic::note("import-file-skipped")
                .value("file", &one.file)
                .value("reason", &one.why)
        }));
        notes.extend(counted.first().map(|one| {
            Diagnostic::note("import-more-files-skipped")
                .value("files", counted.len())
                .value("reason", &one.why)
        }));
    }
    notes
}

fn syntax_errors(site: &ClusterConfig) -> impl Iterator<Item = Diagnostic> {
    site.files().flat_map(|file| &file.problems).map(|problem| {
        Diagnostic::warning("import-syntax-error")
            .value("file", &problem.place.source.path)
            .value("line", problem.place.line())
            .value("column", problem.place.column())
            .value("message", &problem.message)
    })
}

/// A warning for each hint that the import did not read.
fn unused_hints(hints: &Hints) -> Vec<Diagnostic> {
    let mut warnings = Vec::new();
    let mut check = |is_used: bool, option: &str, reason: Diagnostic| {
        let warning = Diagnostic::warning("import-option-unused").value("option", option);
        warnings.extend((!is_used).then(|| warning.value("reason", reason)));
    };
    if let Some(hint) = &hints.containers_are_machines {
        check(
            hint.is_used(),
            "containers",
            Diagnostic::note("import-no-containers"),
        );
    }
    for (system, hint) in &hints.members {
        let reason = Diagnostic::note("import-no-such-system").value("name", system);
        check(hint.is_used(), "members", reason);
    }
    let absent = |name: &str| Diagnostic::note("import-no-such-name").value("name", name);
    for hint in &hints.addresses {
        check(hint.is_used(), "address", absent(&hint.value.1));
    }
    for (name, hint) in &hints.variables {
        check(hint.is_used(), "env", absent(name));
    }
    for hint in &hints.excluded {
        check(
            hint.is_used(),
            "exclude",
            absent(&hint.value.to_string_lossy()),
        );
    }
    for hint in &hints.accepted {
        let reason = Diagnostic::note("import-no-such-guess").value("name", &hint.value);
        check(hint.is_used(), "accept", reason);
    }
    warnings
}
