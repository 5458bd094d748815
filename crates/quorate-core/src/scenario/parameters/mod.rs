//! The parameters of a protocol: defaults from its file in `models/`, where every
//! number has a source, with the scenario's own values laid over them.

mod overlay;
mod releases;
mod workload;

use super::Files;
use super::defaults::{self, ANY_NAME, Annotations, DefaultBasis};
use super::delay;
use super::document::{Item, Value};
use super::error::{Origin, Result, ScenarioError};
use super::expression::{self, SetExpression};
use super::reader;
use super::release::Release;
use super::syntax::Parsed;
use crate::automaton::{Distribution, Nanos};
use crate::data::parameters::{Description, Workload};
use releases::Releases;
use std::collections::BTreeMap;

pub use super::defaults::Parameter;

/// The parameter that says which release of the software is meant.
pub(crate) const RELEASE: &str = "release";

/// The key of the time between random failures of a part, such as a disk.
const FAILURE: &str = "failure";
const NEVER: &str = "never";

/// All parameters of one protocol instance by their path, e.g. `evs.suspect_timeout`.
#[derive(Clone, Debug)]
pub struct Parameters {
    /// The name of the instance, for messages.
    pub instance: String,
    /// The `kind` as the scenario writes it, which may be a preset.
    preset: String,
    values: BTreeMap<String, Parameter>,
    /// Defaults of what the scenario names itself, e.g. `resource.*.start`.
    templates: BTreeMap<String, Parameter>,
    annotations: Annotations,
    /// The names that the scenario has given, in its order, e.g. under `resource`.
    named: BTreeMap<String, Vec<String>>,
    /// The release of the real software whose behaviour is followed, where the model knows several.
    release: Option<Release>,
    releases: Releases,
    /// The times between failures that the scenario has given, where the default is never.
    failures: Vec<String>,
    workload: Option<&'static Workload>,
    /// The times that follow from the workload, and those that [`Parameters::take_time`] has taken out
    /// of `values`.
    times: BTreeMap<String, Distribution>,
    /// Whether the scenario sets `on`.
    has_nodes: bool,
    pub(super) is_new_cluster: bool,
    origin: Origin,
}

/// A set expression in a scenario, with its place in the file.
#[derive(Clone, Debug)]
pub struct LocatedSet {
    /// The parsed expression.
    pub expression: SetExpression,
    /// Where its text was written.
    pub origin: Origin,
}

impl Parameters {
    /// Lays the scenario's table over the defaults of the model file.
    pub fn new(instance: &str, defaults: &Item, stated: &Item) -> Result<Parameters> {
        Parameters::of_preset(instance, defaults, "", stated)
    }

    /// Like [`Self::new`], with the defaults of a preset if the model file has one of this name.
    pub fn of_preset(
        instance: &str,
        defaults: &Item,
        preset: &str,
        stated: &Item,
    ) -> Result<Parameters> {
        Parameters::described(instance, defaults, preset, stated, None)
    }

    /// Like [`Self::of_preset`], with the release data of a built-in kind's `metadata.toml`.
    #[doc(hidden)]
    pub fn described(
        instance: &str,
        defaults: &Item,
        preset: &str,
        stated: &Item,
        description: Option<&'static Description>,
    ) -> Result<Parameters> {
        let (all, mut annotations) = defaults::read_annotated(defaults)?;
        let (mut values, mut chosen) = (BTreeMap::new(), Vec::new());
        for (full_path, parameter) in all {
            match full_path
                .strip_prefix(defaults::PRESET)
                .and_then(|rest| rest.split_once('.'))
            {
                Some((name, path)) if name == preset => {
                    let annotation = annotations.remove(&full_path);
                    annotations.extend(annotation.map(|own| (path.to_owned(), own)));
                    chosen.push((path.to_owned(), parameter));
                }
                Some(_) => {
                    annotations.remove(&full_path);
                }
                None => {
                    values.insert(full_path, parameter);
                }
            }
        }
        values.extend(chosen);
        let any = |path: &str| path.split('.').any(|part| part == ANY_NAME);
        let (templates, values) = values.into_iter().partition(|(path, _)| any(path));
        let mut parameters = Parameters {
            instance: instance.to_owned(),
            preset: preset.to_owned(),
            workload: description.and_then(|all| all.workload.as_ref()),
            times: BTreeMap::new(),
            values,
            templates,
            annotations,
            named: BTreeMap::new(),
            release: None,
            releases: Releases::new(description, preset),
            failures: Vec::new(),
            has_nodes: stated.child("on").is_some(),
            is_new_cluster: false,
            origin: stated.origin.clone(),
        };
        parameters.add_release()?;
        let defaults = parameters.defaults_of_options();
        if let Value::Table(table) = &stated.value {
            parameters.apply_overrides("", table)?;
        }
        parameters.follow_release(&defaults)?;
        parameters.derive_times()?;
        Ok(parameters)
    }

    /// Stops the random failures of its parts, and returns their paths.
    #[doc(hidden)]
    pub fn disable_failures(&mut self) -> Vec<String> {
        let paths = std::mem::take(&mut self.failures);
        for (_, parameter) in self
            .values
            .iter_mut()
            .filter(|entry| paths.contains(entry.0))
        {
            parameter.item.value = Value::Text(NEVER.to_owned());
        }
        paths
    }

    /// Replaces a default. Returns false if there is no such parameter, or the scenario sets it.
    pub(super) fn set_default(&mut self, path: &str, item: &Item) -> bool {
        let parameter = self.values.get_mut(path).filter(|param| !param.overridden);
        parameter.map(|param| param.item = item.clone()).is_some()
    }

    /// The names that the scenario has given under a path, e.g. under `resource`, in its
    /// order. The parameters of each are found under `resource.NAME.`.
    pub fn names(&self, path: &str) -> &[String] {
        self.named.get(path).map_or(&[], Vec::as_slice)
    }

    /// The defaults of whatever the scenario may name, e.g. `resource.*.start`.
    pub fn templates(&self) -> impl Iterator<Item = (&str, &Parameter)> {
        self.templates
            .iter()
            .map(|(path, value)| (path.as_str(), value))
    }

    /// All parameters in the order of their paths.
    pub fn iter(&self) -> impl Iterator<Item = (&str, &Parameter)> {
        self.values
            .iter()
            .map(|(path, value)| (path.as_str(), value))
    }

    /// The parameter under a path, if there is one.
    pub fn get(&self, path: &str) -> Option<&Parameter> {
        self.values.get(path)
    }

    /// Whether the scenario sets the parameter.
    pub fn is_own(&self, path: &str) -> bool {
        self.get(path).is_some_and(|parameter| parameter.overridden)
    }

    /// Whether the scenario lists the nodes on which the protocol runs.
    #[doc(hidden)]
    pub fn names_its_nodes(&self) -> bool {
        self.has_nodes
    }

    /// The `kind` as the scenario writes it, which may be a preset.
    #[doc(hidden)]
    pub fn preset(&self) -> &str {
        &self.preset
    }

    /// The unit of a bare number, where the daemon's own files give the parameter as one.
    #[doc(hidden)]
    pub fn unit(&self, path: &str) -> Option<&str> {
        self.annotations.get(path)?.unit.as_deref()
    }

    /// What the default of a parameter rests on in a release, whether or not the scenario sets it.
    #[doc(hidden)]
    pub fn default_basis(&self, path: &str, release: Option<&Release>) -> DefaultBasis {
        let annotation = self.annotations.get(path);
        annotation.map_or(DefaultBasis::Assumed, |stated| stated.basis_in(release))
    }

    /// Whether the cluster has just been set up, as under a fault script, and so has no history.
    #[doc(hidden)]
    pub fn is_new_cluster(&self) -> bool {
        self.is_new_cluster
    }

    /// The release of the software that is followed, where the model knows several.
    pub fn release(&self) -> Option<&Release> {
        self.release.as_ref()
    }

    /// Where the protocol's table stands in the scenario.
    pub fn origin(&self) -> &Origin {
        &self.origin
    }

    /// The item under a path.
    ///
    /// # Panics
    /// If the model file lacks the parameter that its protocol asks for: a bug,
    /// which the test of every model file would find.
    pub fn item(&self, path: &str) -> &Item {
        &self
            .values
            .get(path)
            .unwrap_or_else(|| panic!("the model file of `{}` has no `{path}`", self.instance))
            .item
    }

    /// A duration.
    pub fn duration(&self, path: &str) -> Result<Nanos> {
        reader::duration(self.item(path))
    }

    /// A duration that must be longer than zero.
    pub fn positive_duration(&self, path: &str) -> Result<Nanos> {
        let item = self.item(path);
        let value = reader::duration(item)?;
        if value > Nanos::ZERO {
            return Ok(value);
        }
        Err(item.error(format!("`{path}` must be longer than zero"), "zero"))
    }

    /// A duration; none where the text is empty.
    pub fn duration_if_any(&self, path: &str) -> Result<Option<Nanos>> {
        match self.text_if_any(path) {
            Some("") => Ok(None),
            _ => self.duration(path).map(Some),
        }
    }

    /// A whole number within limits.
    pub fn integer(&self, path: &str, low: i64, high: i64) -> Result<i64> {
        reader::integer(self.item(path), low, high)
    }

    /// True or false.
    pub fn flag(&self, path: &str) -> Result<bool> {
        reader::flag(self.item(path))
    }

    /// A text.
    pub fn text(&self, path: &str) -> Result<&str> {
        reader::text(self.item(path))
    }

    /// A text, where the model has such a parameter.
    pub fn text_if_any(&self, path: &str) -> Option<&str> {
        reader::text(&self.get(path)?.item).ok()
    }

    /// One of several words.
    pub fn word<T: Copy>(&self, path: &str, words: &[(&str, T)]) -> Result<T> {
        reader::word(self.item(path), words)
    }

    /// A probability or share.
    pub fn share(&self, path: &str) -> Result<f64> {
        reader::share(self.item(path))
    }

    /// A finite number.
    pub fn number(&self, path: &str) -> Result<f64> {
        reader::number(self.item(path))
    }

    /// A rate in events per second.
    pub fn rate(&self, path: &str) -> Result<f64> {
        reader::rate(self.item(path))
    }

    /// An amount of data in bytes.
    pub fn bytes(&self, path: &str) -> Result<f64> {
        reader::bytes(self.item(path))
    }

    /// A data rate in bytes per second, written with or without `/s`.
    #[doc(hidden)]
    pub fn bytes_per_second(&self, path: &str) -> Result<f64> {
        reader::bytes_per_second(self.item(path))
    }

    /// A list of probabilities that sum to 1, e.g. of 0, 1, 2 extra rounds.
    pub fn weights(&self, path: &str) -> Result<Vec<f64>> {
        let item = self.item(path);
        let weights = reader::list(item)?
            .iter()
            .map(reader::share)
            .collect::<Result<Vec<_>>>()?;
        let total: f64 = weights.iter().sum();
        if (total - 1.0).abs() < 1e-6 {
            return Ok(weights);
        }
        let message = format!("these probabilities must sum to 1, not to {total}");
        Err(item.error(message, format!("`{path}` of `{}`", self.instance)))
    }

    /// A distribution of times.
    pub fn distribution(&self, path: &str, files: &dyn Files) -> Result<Distribution> {
        match self.times.get(path) {
            Some(time) => Ok(time.clone()),
            None => delay::distribution(self.item(path), files),
        }
    }

    /// Moves a time to those that can be edited, if the protocol has it. Afterwards only
    /// [`Self::distribution`] can read it.
    pub(super) fn take_time(&mut self, path: &str, files: &dyn Files) {
        if self.values.contains_key(path)
            && let Ok(time) = self.distribution(path, files)
            && let Some(parameter) = self.values.get_mut(path)
        {
            parameter.item.value = Value::Text(String::new());
            self.times.insert(path.to_owned(), time);
        }
    }

    /// A set expression; `None` where the text is empty.
    pub fn set(&self, path: &str) -> Result<Option<LocatedSet>> {
        let item = self.item(path);
        let text = reader::text(item)?;
        if text.trim().is_empty() {
            return Ok(None);
        }
        located_set(item).map(Some)
    }

    /// An error that points at the value of a parameter; where it is the default,
    /// at the protocol in the scenario, because the model file is not at fault.
    pub fn error(&self, path: &str, message: impl Into<String>) -> Box<ScenarioError> {
        let label = match self.values.get(path) {
            Some(parameter) if parameter.overridden => format!("`{path}` of `{}`", self.instance),
            _ => format!("`{path}` is at its default"),
        };
        ScenarioError::at(self.place(path), message, label)
    }

    /// Where the scenario sets a parameter; for a default, the location of its protocol.
    pub fn place(&self, path: &str) -> &Origin {
        let stated = self.values.get(path).filter(|param| param.overridden);
        stated.map_or(&self.origin, |param| &param.item.origin)
    }
}

/// Parses the text of an item; an error points into that text.
pub(super) fn parsed<T>(item: &Item, parse: fn(&str) -> Parsed<T>) -> Result<T> {
    parse(reader::text(item)?)
        .map_err(|error| in_expression(&item.origin, &error.span, error.message, error.help))
}

/// Parses the set expression that an item holds.
pub fn located_set(item: &Item) -> Result<LocatedSet> {
    Ok(LocatedSet {
        expression: parsed(item, expression::parse_set)?,
        origin: item.origin.clone(),
    })
}

/// An error inside an expression: the caret goes under the part of the string
/// that is wrong.
pub fn in_expression(
    origin: &Origin,
    span: &std::ops::Range<usize>,
    message: String,
    help: Option<String>,
) -> Box<ScenarioError> {
    let written = origin.written();
    // The span of a string in the file includes its opening quotes; with escapes
    // in it the places would not agree, and the whole string is shown instead.
    let quotes = if written.starts_with("\"\"\"") || written.starts_with("'''") {
        3
    } else {
        usize::from(written.starts_with(['"', '\'']))
    };
    let range = if written.contains('\\') || quotes == 3 && written[3..].starts_with(['\n', '\r']) {
        origin.span.clone()
    } else {
        let start = origin.span.start + quotes;
        start + span.start..start + span.end.max(span.start + 1)
    };
    let at = Origin::new(&origin.source, range);
    ScenarioError::at(&at, message, "in this expression").maybe_help(help)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::scenario::document;

    const MODEL: &str = r#"
        quick = { value = "1s", source = "test", also = ["tickTime", "quick.time.ms"], unit = "ms" }
        [resource."*"]
        start = { value = "2s", source = "test", also = ["start_delay"], unit = "s" }
        on = { value = true, source = "test" }
        [resource."*".monitor]
        interval = { value = "10s", source = "test" }
    "#;

    fn parameters(stated: &str) -> Result<Parameters> {
        let parse = |name: &str, text: &str| document::parse(name, text).expect("valid");
        Parameters::new("crm", &parse("model", MODEL), &parse("own", stated))
    }

    #[test]
    fn named_members_inherit_the_defaults_of_their_family() {
        let params = parameters(
            "[resource.web]\nstart = \"3s\"\n[resource.db]\nmonitor.interval = \"5s\"\non = false",
        )
        .expect("valid");
        assert_eq!(params.names("resource"), ["web", "db"]);
        let seconds = |path: &str| params.duration(path).expect("a duration").seconds();
        assert_eq!(seconds("resource.web.start"), 3.0);
        assert_eq!(seconds("resource.web.monitor.interval"), 10.0);
        assert_eq!(seconds("resource.db.start"), 2.0);
        assert_eq!(seconds("resource.db.monitor.interval"), 5.0);
        assert!(params.flag("resource.web.on").expect("a flag"));
        assert!(!params.flag("resource.db.on").expect("a flag"));
        assert!(params.iter().all(|(path, _)| !path.contains('*')));
        assert_eq!(params.templates().count(), 3);
    }

    #[test]
    fn the_daemons_own_names_and_units_are_accepted() {
        for stated in [
            "quick = \"250ms\"",
            "quick = 250",
            "Tick-Time = 250",
            "tick.time = 250",
            "quick.time.ms = 250",
            "\"quick.time.ms\" = 250.0",
        ] {
            let quick = parameters(stated).and_then(|params| params.duration("quick"));
            assert_eq!(quick.expect(stated).seconds(), 0.25, "{stated}");
        }
        let params = parameters("resource.web.startDelay = 3").expect("valid");
        let start = params.duration("resource.web.start").expect("a duration");
        assert_eq!(start.seconds(), 3.0);
        assert!(parameters("tick.tmie = 250").is_err());
    }

    #[test]
    fn invalid_family_members_are_refused() {
        for stated in [
            "[resource.web]\nstrat = \"3s\"",
            "[resource.\"a b\"]",
            "resource.web = 3",
        ] {
            assert!(parameters(stated).is_err(), "{stated}");
        }
    }
}
