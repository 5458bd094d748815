//! A checked scenario together with everything it was read from.

use super::source::SharedFiles;
use super::{Diagnostic, Error, Source};
#[cfg(feature = "terminal")]
use quorate_core::diagnostic::Language;
use quorate_core::scenario::nearest::no_such_service;
use quorate_core::scenario::{Files, Scenario, library, read};
use quorate_model::protocol::registered;
use serde::{Deserialize, Serialize};
use std::fmt;
use std::path::Path;
use std::sync::Arc;

/// Changes that are applied to a scenario while it is read.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default, deny_unknown_fields)]
#[non_exhaustive]
pub struct DesignOptions {
    /// A failure profile that replaces the scenario's own: a built-in name or a file.
    pub profile: Option<String>,
    /// Overrides as path and value, such as `("nodes", "5")`, applied in this order.
    pub set: Vec<(String, String)>,
}

impl DesignOptions {
    /// Rejects an override with an empty path or value.
    pub fn validate(&self) -> Result<(), Error> {
        let is_blank = |text: &String| text.trim().is_empty();
        match self.set.iter().find(|(a, b)| is_blank(a) || is_blank(b)) {
            Some((path, value)) => Err(Error::invalid(
                Diagnostic::error("override-is-empty")
                    .value("path", path.as_str())
                    .value("value", value.as_str()),
            )),
            None => Ok(()),
        }
    }

    /// The texts in which the caller may have named a file.
    fn values(&self) -> impl Iterator<Item = &str> {
        let overrides = self.set.iter().map(|(_, value)| value.as_str());
        overrides.chain(self.profile.as_deref())
    }
}

/// A cluster design: a scenario that has been read and checked. Cloning it is cheap.
#[derive(Clone)]
pub struct Design(Arc<Loaded>);

struct Loaded {
    source: Source,
    options: DesignOptions,
    files: SharedFiles,
    scenario: Scenario,
    /// The overrides in which it differs from the other designs of [`Design::variants`].
    varied: Vec<(String, String)>,
    /// The overrides that follow from the question, such as a usual size. The user did not give them.
    derived: Vec<(String, String)>,
}

impl Design {
    /// Reads a scenario file, or a shipped design such as `@full-copy/4-node`.
    pub fn from_path(path: impl AsRef<Path>) -> Result<Design, Error> {
        Design::load(Source::from_path(path)?, &DesignOptions::default())
    }

    /// Reads a scenario from a text. Errors refer to it as `name`.
    pub fn from_text(name: impl Into<String>, text: impl Into<String>) -> Result<Design, Error> {
        Design::load(Source::from_text(name, text), &DesignOptions::default())
    }

    /// Reads a scenario with a profile and overrides.
    pub fn load(source: Source, options: &DesignOptions) -> Result<Design, Error> {
        options.validate()?;
        let files = source.files(options.values());
        Design::read(
            source.for_profile(options.profile.as_deref()),
            options.clone(),
            files,
        )
    }

    /// A variant with one more override, such as `design.with("nodes", 5)`.
    pub fn with(&self, path: &str, value: impl ToString) -> Result<Design, Error> {
        let mut options = self.options().clone();
        options.set.push((path.to_owned(), value.to_string()));
        Design::load(self.source().clone(), &options)
    }

    /// Reads the design again with other overrides, which the program has generated.
    pub(crate) fn with_overrides(&self, set: Vec<(String, String)>) -> Result<Design, Error> {
        let profile = self.options().profile.clone();
        let options = DesignOptions { profile, set };
        Design::read(self.source().clone(), options, self.0.files.clone())
    }

    /// Reads an edited text under this design's name, options and files.
    pub(crate) fn with_text(&self, text: String) -> Result<Design, Error> {
        let source = self.source().with_text(text);
        Design::read(source, self.options().clone(), self.0.files.clone())
    }

    fn read(source: Source, options: DesignOptions, files: SharedFiles) -> Result<Design, Error> {
        let context = context(files.as_ref(), &options);
        let scenario = read::scenario(source.name(), source.text(), &context)?;
        Ok(Design(Arc::new(Loaded {
            source,
            options,
            files,
            scenario,
            varied: Vec::new(),
            derived: Vec::new(),
        })))
    }

    /// Marks overrides of a design that has just been read as those that are being compared.
    pub(crate) fn varying(mut self, varied: Vec<(String, String)>) -> Design {
        if let Some(loaded) = Arc::get_mut(&mut self.0) {
            loaded.varied = varied;
        }
        self
    }

    /// The overrides in which it differs from the other designs of [`Design::variants`].
    pub(crate) fn varied(&self) -> &[(String, String)] {
        &self.0.varied
    }

    /// Marks overrides of a design that has just been read as following from the question.
    pub(super) fn deriving(mut self, derived: Vec<(String, String)>) -> Design {
        if let Some(loaded) = Arc::get_mut(&mut self.0) {
            loaded.derived = derived;
        }
        self
    }

    pub(crate) fn derived(&self) -> &[(String, String)] {
        &self.0.derived
    }

    /// The name that the scenario gives itself.
    pub fn name(&self) -> &str {
        &self.scenario().name
    }

    /// The names of the services, in the order of the scenario.
    pub fn services(&self) -> Vec<&str> {
        let services = self.scenario().services.iter();
        services.map(|service| service.name.as_str()).collect()
    }

    /// The display name of a service (`label` in its table), or else its identifier.
    #[cfg(feature = "terminal")]
    pub(crate) fn label<'a>(&'a self, service: &'a str, language: Language) -> &'a str {
        self.scenario().label(service, language)
    }

    /// The position of a service among [`Design::services`]. The error suggests a similar name.
    pub fn service_index(&self, name: &str) -> Result<usize, Error> {
        find_service(name, &[self.scenario()])
    }

    /// Refuses the first name that is not that of a service.
    pub(super) fn check_services(&self, names: &[String]) -> Result<(), Error> {
        for name in names {
            self.service_index(name)?;
        }
        Ok(())
    }

    /// Findings from reading it: values that the real software refuses, inputs without effect, and
    /// the placement of resized groups. Their codes begin with `design-`.
    pub fn diagnostics(&self) -> &[Diagnostic] {
        &self.scenario().diagnostics
    }

    /// The source that the design was read from.
    pub fn source(&self) -> &Source {
        &self.0.source
    }

    /// The profile and overrides that it was read with.
    pub fn options(&self) -> &DesignOptions {
        &self.0.options
    }

    pub(crate) fn scenario(&self) -> &Scenario {
        &self.0.scenario
    }

    /// Refuses a scenario of dependencies alone.
    pub(super) fn needs_nodes(&self) -> Result<(), Error> {
        if self.scenario().has_nodes {
            Ok(())
        } else {
            Err(Error::invalid(Diagnostic::error("plan-without-nodes")))
        }
    }

    pub(crate) fn files(&self) -> &(dyn Files + Send + Sync) {
        self.0.files.as_ref()
    }

    /// The text of the scenario.
    pub fn text(&self) -> &str {
        self.source().text()
    }

    /// The context for reading the text again.
    pub(crate) fn context(&self) -> read::ReadContext<'_> {
        context(self.files(), self.options())
    }
}

impl fmt::Debug for Design {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Design")
            .field("name", &self.name())
            .field("source", self.source())
            .field("options", self.options())
            .finish_non_exhaustive()
    }
}

fn context<'a>(files: &'a dyn Files, options: &'a DesignOptions) -> read::ReadContext<'a> {
    read::ReadContext {
        files,
        catalogue: registered::catalogue(),
        profile: options.profile.as_deref(),
        overrides: &options.set,
    }
}

/// The names of the shipped designs, as [`Design::from_path`] takes them, each with its description.
pub fn designs() -> Vec<(String, &'static str)> {
    let described = |name| {
        (
            format!("@{name}"),
            library::description(name).unwrap_or_default(),
        )
    };
    library::shipped_names()
        .into_iter()
        .map(described)
        .collect()
}

/// The names of the built-in failure profiles.
pub fn profiles() -> Vec<&'static str> {
    library::profile_names().collect()
}

/// The position of `name` among the services of these scenarios.
pub(crate) fn find_service(name: &str, scenarios: &[&Scenario]) -> Result<usize, Error> {
    let services = scenarios.iter().flat_map(|scenario| &scenario.services);
    let names = services.map(|service| service.name.as_str());
    names
        .clone()
        .position(|other| other == name)
        .ok_or_else(|| {
            let labelled = scenarios
                .iter()
                .find_map(|scenario| scenario.service_labelled(name));
            Error::invalid(no_such_service(name, names, labelled))
        })
}
