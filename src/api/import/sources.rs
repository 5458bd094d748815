//! Reads the configuration files of a cluster and drafts its scenario: the first step of both
//! `import` and `audit`.

use super::hints::{self, ClusterFacts};
use crate::api::{Design, Diagnostic, Error, Progress, Settings, Source, settings};
use quorate_analysis::report::text::numbers::counted;
use quorate_core::data::words::Text;
use quorate_core::diagnostic::Language;
use quorate_core::scenario::nearest::suggestion;
use quorate_core::scenario::{document, guess, library};
use quorate_import::configuration::audit::{Rules, doubts};
use quorate_import::configuration::discovery::{Gathered, Skipped, gather};
use quorate_import::configuration::draft::guesses::Guesses;
use quorate_import::configuration::draft::overview::ImportedMachine;
use quorate_import::configuration::hints::Hints;
use quorate_import::configuration::site::Site;
use quorate_import::configuration::{Imported, import_with};
use quorate_import::data::import::missing_fact;
use quorate_model::model::{build, with_width};
use quorate_model::protocol::CATALOGUE;
use serde::{Deserialize, Serialize};
use std::collections::{BTreeMap, BTreeSet};
use std::path::{Path, PathBuf};

/// The failure profile of an imported scenario unless the caller names another.
pub(crate) use library::DEFAULT_PROFILE;
/// The name of an imported scenario in error messages.
pub(crate) const IMPORTED: &str = "imported.toml";
/// Of the files that are skipped for one reason, this many are named and the others counted.
const MAX_NAMED: usize = 5;
/// Hosts with files of one format. Rules compare each of them with all others.
const MAX_HOSTS: usize = 300;
/// Settings in one file. Importers and rules relate its sections to each other.
const MAX_SETTINGS: usize = 50_000;

/// Where the configuration files of a cluster are.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default, deny_unknown_fields)]
#[non_exhaustive]
pub struct ConfigurationFiles {
    /// Folders with a copy of each host's /etc, one host's own /etc, or single files.
    pub paths: Vec<PathBuf>,
    /// Files or folders that belong to one host, with its name.
    pub hosts: Vec<(String, PathBuf)>,
    /// What the files do not state.
    pub facts: ClusterFacts,
}

impl ConfigurationFiles {
    /// The files below one path.
    pub fn from_path(path: impl Into<PathBuf>) -> ConfigurationFiles {
        ConfigurationFiles {
            paths: vec![path.into()],
            ..ConfigurationFiles::default()
        }
    }

    /// Requires at least one path, and a name and a path for each host.
    pub fn validate(&self) -> Result<(), Error> {
        if self.all_paths().next().is_none() {
            return Err(Error::invalid(Diagnostic::error("import-no-paths")));
        }
        let is_empty = |(name, path): &(String, PathBuf)| name.is_empty() || path == Path::new("");
        match self.hosts.iter().any(is_empty) {
            true => Err(Error::invalid(Diagnostic::error("import-host-is-empty"))),
            false => Ok(()),
        }
    }

    fn all_paths(&self) -> impl Iterator<Item = &PathBuf> {
        let of_hosts = self.hosts.iter().map(|(_, path)| path);
        self.paths.iter().chain(of_hosts)
    }

    /// The record of these files and of the options in a result.
    pub(crate) fn settings<O: Serialize + Default>(&self, options: &O) -> Settings {
        let paths: Vec<_> = self.paths.iter().map(|p| p.to_string_lossy()).collect();
        let paths: Vec<&str> = paths.iter().map(AsRef::as_ref).collect();
        let mut settings = settings::of_sources(&paths, &Default::default(), options);
        if !self.hosts.is_empty() {
            let hosts = self.hosts.iter();
            let hosts = hosts.map(|(name, path)| format!("{name}={}", path.display()));
            settings.insert("host".to_owned(), hosts.collect());
        }
        let lists = self.facts.arguments().into_iter();
        for (name, values) in lists.filter(|(_, values)| !values.is_empty()) {
            settings.insert(name.to_owned(), values.into());
        }
        if let Some(containers) = self.facts.containers {
            settings.insert("containers".to_owned(), serde_json::json!(containers));
        }
        if self.facts.strict {
            settings.insert("strict".to_owned(), true.into());
        }
        settings
    }

    /// The default name of the design: that of the host for a single /etc, else that of the folder.
    pub(crate) fn title(&self, site: &Site) -> String {
        let is_etc = |path: &PathBuf| path.canonicalize().is_ok_and(|path| path.ends_with("etc"));
        if let [host] = site.hosts.as_slice()
            && !host.name.is_empty()
            && self.paths.iter().any(is_etc)
        {
            return host.name.clone();
        }
        let first = self.all_paths().next().cloned().unwrap_or_default();
        let first = first.canonicalize().unwrap_or(first);
        let mut names = first.ancestors().filter_map(Path::file_stem);
        let name = names.find(|name| *name != "etc");
        name.map_or("my cluster".into(), |name| name.to_string_lossy().into())
    }

    /// The error for a search that found no configuration file, with what the files look like.
    fn nothing_found(&self, gathered: &Gathered) -> Error {
        let others = gathered.others;
        let archive = self.paths.iter().find(|path| is_archive(path));
        Error::Failed(match archive {
            Some(path) => format!("{} is an archive: unpack it first", path.display()),
            None if others == 0 => {
                "no readable file was found; name a folder with a copy of /etc".to_owned()
            }
            None => {
                let signs = gathered
                    .assumptions
                    .iter()
                    .map(|one| format!("\n- {}", one.text(Language::English)));
                format!(
                    "no supported configuration file was found in {}{}\ndocs/import-formats.md lists the supported files. \
                     To describe the cluster yourself, start from a template of `quorate new`",
                    counted(others, "file"),
                    String::from_iter(signs)
                )
            }
        })
    }
}

/// The files of a cluster, and the scenario that follows from them.
pub(crate) struct Cluster {
    pub gathered: Gathered,
    pub imported: Imported,
    pub guesses: Guesses,
    pub machines: Vec<ImportedMachine>,
    pub rules: Rules,
    pub hints: Hints,
    /// Remarks about the input. The observer has already received them.
    pub diagnostics: Vec<Diagnostic>,
}

impl Cluster {
    pub(crate) fn read(
        files: &ConfigurationFiles,
        profile: Option<&str>,
        name: Option<&str>,
        progress: &dyn Progress,
    ) -> Result<Cluster, Error> {
        files.validate()?;
        let profile = profile.unwrap_or(DEFAULT_PROFILE);
        let profile_text = profile_text(profile)?;
        if let Some(path) = files.all_paths().find(|path| !path.exists()) {
            let path = path.display().to_string();
            let message = format!("{path} does not exist");
            return Err(Error::File { path, message });
        }
        let named = files.hosts.iter().map(|(name, _)| name.clone());
        let hints = files.facts.hints(named.collect())?;
        let mut gathered = gather(&files.paths, &files.hosts, &hints);
        let mut diagnostics = skipped_files(&gathered.skipped);
        diagnostics.extend(syntax_errors(&gathered.site));
        // Reported now, because they explain the error below.
        diagnostics.iter().for_each(|one| progress.diagnostic(one));
        if gathered.site.hosts.is_empty() {
            return Err(files.nothing_found(&gathered));
        }
        check_size(&gathered.site)?;
        let rules = Rules::built_in()?;
        let doubts = doubts(&gathered.site, &rules, &hints, &gathered.setup)?;
        gathered.assumptions.extend(doubts);
        let title = name.map_or_else(|| files.title(&gathered.site), str::to_owned);
        let (imported, guesses, machines) = import_with(
            &gathered.site,
            &gathered.assumptions,
            &hints,
            &title,
            (profile, &profile_text),
            CATALOGUE,
            &|text| match checked_design(text) {
                Err(Error::Scenario(error)) if error.place().file == IMPORTED => {
                    Some(error.place().line)
                }
                _ => None,
            },
        );
        let warnings = [hints::unused(&hints), warnings_about(&guesses)].concat();
        warnings.iter().for_each(|one| progress.diagnostic(one));
        diagnostics.extend(warnings);
        if files.facts.strict && !guesses.open.is_empty() {
            let keys = Vec::from_iter(guesses.open.iter().map(|one| &one.key));
            return Err(Error::invalid(
                Diagnostic::error("import-strict").value("keys", keys),
            ));
        }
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

fn check_size(site: &Site) -> Result<(), Error> {
    if let Some(file) = site
        .files()
        .find(|file| file.has_more_settings_than(MAX_SETTINGS))
    {
        return Err(Error::invalid(
            Diagnostic::error("import-too-many-settings")
                .value("file", &file.root.place.source.path)
                .value("limit", MAX_SETTINGS),
        ));
    }
    for format in BTreeSet::from_iter(site.files().map(|file| file.format.name)) {
        let hosts = site.with(format).count();
        if hosts > MAX_HOSTS {
            return Err(Error::invalid(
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

/// Checks an option that names a failure profile.
pub(crate) fn check_profile(name: Option<&str>) -> Result<(), Error> {
    name.map_or(Ok(()), |name| profile_text(name).map(drop))
}

/// The text of a built-in failure profile, or of a file that parses as TOML.
fn profile_text(name: &str) -> Result<String, Error> {
    if let Some(text) = library::profile(name) {
        return Ok(text.to_owned());
    }
    let source = Source::from_path(name).map_err(|error| {
        let help = suggestion(name, library::profile_names()).unwrap_or_default();
        Error::invalid(
            Diagnostic::error("import-unknown-profile")
                .value("name", name)
                .value("reason", error.to_string())
                .value("help", help),
        )
    })?;
    document::parse(name, source.text())?;
    Ok(source.text().to_owned())
}

fn is_archive(path: &Path) -> bool {
    let name = path.to_string_lossy().to_lowercase();
    let suffixes = [".tar", ".tgz", ".gz", ".xz", ".bz2", ".zst", ".zip"];
    path.is_file() && suffixes.iter().any(|suffix| name.ends_with(suffix))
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

fn syntax_errors(site: &Site) -> impl Iterator<Item = Diagnostic> {
    site.files().flat_map(|file| &file.problems).map(|problem| {
        Diagnostic::warning("import-syntax-error")
            .value("file", &problem.place.source.path)
            .value("line", problem.place.line())
            .value("column", problem.place.column())
            .value("message", &problem.message)
    })
}

/// Why these files do not make a scenario.
pub(crate) fn no_scenario(site: &Site) -> Diagnostic {
    let formats: BTreeSet<&str> = site.files().map(|file| file.format.name).collect();
    let formats = Vec::from_iter(formats);
    let of_system = match formats[..] {
        [format] => missing_fact(format),
        _ => None,
    };
    let warning = Diagnostic::warning("import-no-scenario").value("formats", &formats);
    match (of_system, &formats[..]) {
        (Some(fact), _) => warning.value("fact", fact),
        (None, ["hosts"] | ["systemd"] | ["hosts", "systemd"]) => {
            warning.value("fact", Diagnostic::note("import-lacks-daemons"))
        }
        _ => warning.value("fact", Diagnostic::note("import-lacks-peers")),
    }
}

/// Reads an imported scenario, and checks that its model can be built.
pub(crate) fn checked_design(text: &str) -> Result<Design, Error> {
    let design = Design::from_text(IMPORTED, text)?;
    let scenario = design.scenario();
    with_width!(scenario, W => build::model::<W>(scenario, design.files()).map(drop))?;
    Ok(design)
}

/// Warns of each of these `options` that is among the `settings`, and so not at its default.
pub(crate) fn unused_options(
    settings: &Settings,
    options: &[&str],
    reason: &Diagnostic,
    progress: &dyn Progress,
) -> Vec<Diagnostic> {
    let given = (options.iter()).filter(|name| settings.contains_key(&name.replace('_', "-")));
    let warning = |name| {
        Diagnostic::warning("import-option-unused")
            .value("option", name)
            .value("reason", reason)
    };
    let warnings = given.map(warning);
    warnings.inspect(|one| progress.diagnostic(one)).collect()
}
