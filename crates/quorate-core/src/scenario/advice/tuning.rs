//! The settings that shorten a timer, and the values to try (`[tuning]` in `models/*/advice.toml`).

use super::Overrides;
use crate::scenario::defaults::matches_pattern;
use crate::scenario::document::Item;
use crate::scenario::error::Result;
use crate::scenario::read::settings::Setting;
use crate::scenario::reader::{self, Reader};
use crate::scenario::{ProtocolSpec, Scenario, units};
use std::collections::BTreeMap;

/// Factors for a setting, in the order in which they are tried until the software accepts one.
const FACTORS: [f64; 3] = [0.25, 0.5, 2.0 / 3.0];
/// Timeouts below this are at most halved, because a design may not model false failovers.
const LONG_S: f64 = 60.0;

/// A timer of the model, as `explain` names it.
#[derive(Clone, Copy)]
pub struct Timer<'a> {
    /// The kind of part that owns it, e.g. `keepalived` or `proc`.
    pub kind: &'a str,
    /// The name of that part in the scenario.
    pub part: &'a str,
    /// The process or resource that it belongs to.
    pub about: &'a str,
    pub name: &'a str,
}

/// One way to shorten or lengthen a timer.
pub struct Tuning {
    /// The main setting, and its present value (empty where it has none).
    pub path: String,
    pub now: String,
    /// Alternatives, the preferred one first.
    pub attempts: Vec<Overrides>,
    /// The work that it takes.
    pub days: f64,
}

/// Entries by kind of part and timer; each is a list of terms.
#[derive(Default)]
struct Entries {
    days: f64,
    by_timer: BTreeMap<(String, String), Vec<String>>,
}

/// What shortens which timer.
#[derive(Default)]
pub struct Tunings {
    /// Lines of configuration files.
    settings: Entries,
    /// Durations of work, such as a start, which only engineering shortens.
    durations: Entries,
    /// For each kind of protocol, the entries for the timeout of its failure detector.
    detectors: BTreeMap<String, Vec<String>>,
}

impl Entries {
    fn read(item: &Item) -> Result<Entries> {
        let reader = Reader::new(item, "a table of timers")?;
        let mut entries = Entries {
            days: super::cost::number(reader.required("days")?)?,
            ..Entries::default()
        };
        entries.extend(&reader)?;
        Ok(entries)
    }

    fn extend(&mut self, reader: &Reader<'_>) -> Result<()> {
        for (kind, _, timers) in reader.entries().filter(|(key, ..)| *key != "days") {
            for (timer, _, list) in Reader::new(timers, kind)?.entries() {
                let texts = reader::list(list)?.iter();
                let texts = texts.map(|text| reader::text(text).map(str::to_owned));
                let key = (kind.to_owned(), timer.to_owned());
                self.by_timer.insert(key, texts.collect::<Result<_>>()?);
            }
        }
        Ok(())
    }

    fn of(&self, timer: Timer<'_>) -> impl Iterator<Item = (String, f64)> {
        let key = (timer.kind.to_owned(), timer.name.to_owned());
        let entries = self.by_timer.get(&key).into_iter().flatten();
        entries.map(move |entry| (entry.replace("{about}", timer.about), self.days))
    }
}

impl Tunings {
    pub fn read(item: &Item) -> Result<Tunings> {
        let reader = Reader::new(item, "[tuning]")?;
        let tunings = Tunings {
            settings: Entries::read(reader.required("settings")?)?,
            durations: Entries::read(reader.required("durations")?)?,
            detectors: BTreeMap::new(),
        };
        reader.finish()?;
        Ok(tunings)
    }

    /// Adds the entries of one system. The days of work are those of the common file.
    pub fn extend(&mut self, item: &Item) -> Result<()> {
        let reader = Reader::new(item, "[tuning]")?;
        for (key, entries) in [
            ("settings", &mut self.settings),
            ("durations", &mut self.durations),
        ] {
            if let Some(item) = reader.item(key) {
                entries.extend(&Reader::new(item, "a table of timers")?)?;
            }
        }
        if let Some(item) = reader.item("detectors") {
            for (kind, _, list) in Reader::new(item, "[tuning.detectors]")?.entries() {
                let entries = reader::texts(list)?.into_iter();
                let entries = entries.map(|(entry, _)| entry.to_owned());
                self.detectors.insert(kind.to_owned(), entries.collect());
            }
        }
        reader.finish()
    }

    /// The timeout of a system's failure detector, with an attempt for each factor.
    pub fn of_detector(
        &self,
        protocol: &ProtocolSpec,
        settings: &[Setting],
        factors: &[f64],
    ) -> Option<Tuning> {
        let scope = Scope {
            settings,
            protocol: Some(&protocol.name),
        };
        let mut entries = self.detectors.get(&*protocol.kind)?.iter();
        entries.find_map(|entry| scope.scaled_together(entry, factors, self.settings.days))
    }

    /// Whether a path, which begins with the name of an instance, is such a timeout.
    pub fn is_detector(&self, path: &str) -> bool {
        let key = path.trim_start_matches("protocol.").split_once('.');
        let mut entries = self.detectors.values().flatten();
        key.is_some_and(|(_, key)| entries.any(|entry| entry.split(' ').next() == Some(key)))
    }

    /// The ways to shorten a timer in a scenario with these settings. A protocol timer without an
    /// entry follows the parameters of its name that the scenario sets itself.
    pub fn of(&self, timer: Timer<'_>, scenario: &Scenario, settings: &[Setting]) -> Vec<Tuning> {
        let mut entries: Vec<(String, f64)> = self.settings.of(timer).collect();
        entries.extend(self.durations.of(timer));
        let protocol = scenario
            .protocols
            .iter()
            .find(|spec| spec.name == timer.part);
        if let Some(protocol) = protocol.filter(|_| entries.is_empty()) {
            let stated = protocol.parameters.iter().filter(|(path, parameter)| {
                parameter.overridden && path.split('.').any(|key| key == timer.name)
            });
            entries.extend(stated.map(|(path, _)| (path.to_string(), self.durations.days)));
        }
        let scope = Scope {
            settings,
            protocol: protocol.map(|protocol| protocol.name.as_str()),
        };
        let tunings = entries.iter();
        tunings
            .filter_map(|(entry, days)| scope.tuning(entry, *days))
            .collect()
    }
}

/// The settings that the terms of an entry refer to.
struct Scope<'a> {
    settings: &'a [Setting],
    /// Terms of a protocol's timers are relative to it.
    protocol: Option<&'a str>,
}

/// A term of an entry: `path`, `path=value` or `path+`.
struct Term<'t> {
    pattern: &'t str,
    /// The value for a setting that is unset or off.
    if_unset: Option<&'t str>,
    /// A rate, which has to grow.
    grows: bool,
}

impl<'t> Term<'t> {
    fn parse(text: &'t str) -> Term<'t> {
        let (pattern, if_unset) = match text.split_once('=') {
            Some((pattern, value)) => (pattern, Some(value)),
            None => (text, None),
        };
        Term {
            pattern: pattern.trim_end_matches('+'),
            if_unset,
            grows: pattern.ends_with('+'),
        }
    }

    fn matches(&self, path: &str) -> bool {
        matches_pattern(self.pattern, path)
    }

    fn value(&self, setting: &Setting, factor: f64) -> Option<String> {
        if let Some(scaled) = setting.scaled_ranges(if self.grows { 1.0 / factor } else { factor })
        {
            return Some(scaled);
        }
        let value = match setting.count() {
            Some(count) if count > 0 => (count as f64 * factor).ceil().to_string(),
            _ if !setting.is_continuous() => self.if_unset?.to_owned(),
            _ if self.grows => setting.written(1.0 / factor)?,
            _ => match units::duration_s(&setting.value).map(|seconds| seconds * factor) {
                // Many daemons read whole seconds.
                Ok(seconds) if seconds >= 1.0 => format!("{}s", seconds.floor()),
                _ => setting.written(factor)?,
            },
        };
        (value != setting.value).then_some(value)
    }
}

impl Scope<'_> {
    fn find<'s>(&'s self, term: &'s Term<'_>) -> impl Iterator<Item = &'s Setting> {
        self.settings.iter().filter(move |setting| {
            let path = setting.path.trim_start_matches("protocol.");
            let path = match self.protocol {
                Some(_) => path
                    .split_once(".clients.")
                    .or(path.split_once('.'))
                    .map_or(path, |(_, rest)| rest),
                None => path,
            };
            setting.protocol.as_deref() == self.protocol && term.matches(path)
        })
    }

    fn overrides(&self, term: &Term<'_>, factor: f64) -> Overrides {
        if let (None, None, Some(value)) = (self.protocol, self.find(term).next(), term.if_unset) {
            return vec![(term.pattern.to_owned(), value.to_owned())];
        }
        self.find(term)
            .filter_map(|setting| Some((setting.path.clone(), term.value(setting, factor)?)))
            .collect()
    }

    /// Scales all terms of an entry alike. None if the first one has no value.
    fn scaled_together(&self, entry: &str, factors: &[f64], days: f64) -> Option<Tuning> {
        let terms: Vec<Term<'_>> = entry.split_whitespace().map(Term::parse).collect();
        let main = self
            .find(terms.first()?)
            .find(|setting| setting.is_continuous() || setting.count().is_some())?;
        let mut attempts: Vec<Overrides> = Vec::new();
        for factor in factors {
            let set = Vec::from_iter(terms.iter().flat_map(|term| self.overrides(term, *factor)));
            if set.first().is_some_and(|(path, _)| *path == main.path) && !attempts.contains(&set) {
                attempts.push(set);
            }
        }
        Some(Tuning {
            path: main.path.clone(),
            now: main.value.clone(),
            attempts,
            days,
        })
    }

    /// The first term is the setting itself; the others follow it where it cannot change alone.
    fn tuning(&self, entry: &str, days: f64) -> Option<Tuning> {
        let terms: Vec<Term<'_>> = entry.split_whitespace().map(Term::parse).collect();
        let main = terms.first()?;
        let (path, _) = self.overrides(main, FACTORS[1]).into_iter().next()?;
        let setting = self.settings.iter().find(|setting| setting.path == path);
        let now = setting.map_or(String::new(), |setting| setting.value.clone());
        let is_long = units::duration_s(&now).is_ok_and(|seconds| seconds >= LONG_S);
        let mut attempts = Vec::new();
        for factor in FACTORS.into_iter().skip(usize::from(!is_long)) {
            let all = terms.iter().flat_map(|term| self.overrides(term, factor));
            for attempt in [self.overrides(main, factor), all.collect()] {
                if !attempt.is_empty() && !attempts.contains(&attempt) {
                    attempts.push(attempt);
                }
            }
        }
        Some(Tuning {
            path,
            now,
            attempts,
            days,
        })
    }
}

#[cfg(test)]
mod tests {
    use super::super::Catalogue;
    use super::*;
    use crate::scenario::defaults::presets;
    use crate::scenario::document;
    use crate::scenario::parameters::Parameters;
    use crate::scenario::waits::WaitWords;

    /// The paths of a model file; none for the parts that are no protocol.
    fn parameters(kind: &str) -> Option<Vec<String>> {
        let file = format!(
            "{}/../../models/{kind}/parameters.toml",
            env!("CARGO_MANIFEST_DIR")
        );
        let text = std::fs::read_to_string(file).ok()?;
        let defaults = document::parse(kind, &text).expect("TOML");
        let stated = document::parse("own", "").expect("TOML");
        let mut paths = Vec::new();
        for preset in presets(&text).chain([""]) {
            let parameters = Parameters::of_preset(kind, &defaults, preset, &stated).ok()?;
            let all = parameters.iter().chain(parameters.templates());
            paths.extend(all.map(|(path, _)| path.to_string()));
        }
        Some(paths)
    }

    #[test]
    fn detectors_name_parameters_that_exist() {
        for (kind, entries) in Catalogue::built_in().expect("sound").tunings.detectors {
            let paths = parameters(&kind).expect("a protocol");
            for term in entries.iter().flat_map(|entry| entry.split_whitespace()) {
                assert!(paths.iter().any(|path| path == term), "{kind}: {term}");
            }
        }
    }

    #[test]
    fn entries_name_timers_and_parameters_that_exist() {
        let words = WaitWords::built_in().expect("sound");
        let tunings = Catalogue::built_in().expect("sound").tunings;
        let all = tunings.settings.by_timer.iter();
        for ((kind, timer), entries) in all.chain(&tunings.durations.by_timer) {
            assert!(words.of(kind, timer, "").is_some(), "{kind}.{timer}");
            let Some(paths) = parameters(kind) else {
                continue;
            };
            for text in entries.iter().flat_map(|entry| entry.split_whitespace()) {
                let text = text.replace("{about}", "*");
                let term = Term::parse(&text);
                assert!(
                    paths.iter().any(|path| term.matches(path)),
                    "{kind}: {text}"
                );
            }
        }
    }
}
