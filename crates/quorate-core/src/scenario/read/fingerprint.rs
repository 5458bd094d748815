//! The fingerprint of a scenario, and the inputs that it was read from.

use super::ReadContext;
use super::profile::Profile;
use crate::data::parameters;
use crate::data::revision;
use crate::scenario::document::Item;
use crate::scenario::error::Result;
use crate::scenario::meaning::Meaning;
use crate::scenario::overrides::Applied;
use crate::scenario::series::{SeriesAnswer, SeriesRequest};
use crate::scenario::{Files, ProtocolSpec, Scenario, encoding};
use std::cell::RefCell;

/// No text contains this byte, so two lists of texts never look the same.
const SEPARATOR: &[u8] = &[0xff];

/// Hashes what a scenario means, however its files are worded and laid out.
pub(super) fn fingerprint(
    scenario: &Scenario,
    merged: &Item,
    profile: &Profile,
    context: &ReadContext<'_>,
) -> Result<u64> {
    let mut meaning = Meaning::with_files(context.files);
    meaning.document(merged.entries(), &["protocol"]);
    scenario
        .protocols
        .iter()
        .for_each(|spec| meaning.protocol(spec));
    for (path, value) in context.overrides {
        meaning.argument(path, value);
    }
    for range in scenario.ranges() {
        meaning.word(&format!("{} {}", range.name, range.sigma()));
    }
    meaning.word(profile.name.as_deref().unwrap_or_default());
    if let Some(profile) = profile.reader()? {
        meaning.document(profile.entries().map(|(key, _, item)| (key, item)), &[]);
    }
    if let Some(revision) = recorded_revision(scenario) {
        meaning.word(&revision);
    }
    Ok(meaning.hash())
}

impl Scenario {
    /// The last revision of its systems, and of the estimators that it takes.
    #[doc(hidden)]
    pub fn revision(&self) -> u32 {
        let is_estimated = !self.ranges().is_empty() || !self.environment.applied.is_empty();
        let has_tight_timeout = self
            .services
            .iter()
            .any(|service| self.service_time_near_timeout(service).is_some());
        let has_replicated_data = !self.data_sets.is_empty() && !self.protocols.is_empty();
        let features = [
            (is_estimated, revision::OF_ESTIMATORS),
            (!self.vms.is_empty(), revision::OF_VMS),
            (has_replicated_data, revision::OF_RECOVERY),
            (has_tight_timeout, revision::OF_TIMEOUTS),
        ];
        let of_features = features
            .into_iter()
            .filter_map(|(is_used, revision)| is_used.then_some(revision));
        let of_systems = self
            .protocols
            .iter()
            .map(|protocol| parameters::of(&protocol.kind).revision);
        of_systems.chain(of_features).max().unwrap_or(0)
    }
}

/// A correction of a model or an estimator changes no input, so its revision counts as one.
pub(super) fn recorded_revision(scenario: &Scenario) -> Option<String> {
    revision::recorded(scenario.revision()).map(|revision| format!("revision {revision}"))
}

/// Reads each file once, and keeps it.
pub(super) struct RecordingFiles<'a> {
    files: &'a dyn Files,
    seen: RefCell<Vec<FileRead>>,
}

/// A file that was read.
struct FileRead {
    path: String,
    typed: bool,
    bytes: Vec<u8>,
}

impl<'a> RecordingFiles<'a> {
    pub fn new(files: &'a dyn Files) -> Self {
        RecordingFiles {
            files,
            seen: RefCell::default(),
        }
    }

    /// See [`super::scenario_and_inputs`]. Stored sweeps depend on the order.
    pub fn inputs(
        &self,
        text: &str,
        context: &ReadContext<'_>,
        profile: &Profile,
        protocols: &[ProtocolSpec],
        applied: &Applied,
    ) -> Vec<Vec<u8>> {
        let mut parts = vec![text.as_bytes(), SEPARATOR];
        parts.extend(profile.texts.iter().map(String::as_bytes));
        parts.push(SEPARATOR);
        for (path, value) in context.overrides {
            parts.extend([path.as_bytes(), SEPARATOR, value.as_bytes(), SEPARATOR]);
        }
        // Stored rows from builds that did not rewrite these values describe another design.
        for path in applied.resizes.iter().flat_map(|resize| &resize.rewritten) {
            parts.extend([path.as_bytes(), SEPARATOR]);
        }
        for (kind, parameters) in context.catalogue {
            if protocols.iter().any(|protocol| protocol.kind == *kind) {
                parts.extend([kind.as_bytes(), SEPARATOR, parameters.as_bytes(), SEPARATOR]);
            }
        }
        let seen = self.seen.borrow();
        for file in seen.iter() {
            parts.extend([file.path.as_bytes(), SEPARATOR, &file.bytes, SEPARATOR]);
        }
        parts.into_iter().map(<[u8]>::to_vec).collect()
    }

    fn once(
        &self,
        path: &str,
        typed: bool,
        read: impl Fn() -> std::result::Result<Vec<u8>, String>,
    ) -> std::result::Result<Vec<u8>, String> {
        let mut seen = self.seen.borrow_mut();
        let cached = seen
            .iter()
            .find(|file| file.path == path && file.typed == typed);
        if let Some(cached) = cached {
            return Ok(cached.bytes.clone());
        }
        let bytes = read()?;
        seen.push(FileRead {
            path: path.to_owned(),
            typed,
            bytes: bytes.clone(),
        });
        Ok(bytes)
    }
}

impl Files for RecordingFiles<'_> {
    fn read(&self, path: &str) -> std::result::Result<String, String> {
        let read = || self.files.read(path).map(String::into_bytes);
        let bytes = self.once(path, false, read)?;
        encoding::text_of(path, bytes)
    }

    fn bytes(&self, path: &str, typed: bool) -> std::result::Result<Vec<u8>, String> {
        self.once(path, typed, || self.files.bytes(path, typed))
    }

    fn series(&self, request: &SeriesRequest) -> SeriesAnswer {
        let fit = self.files.series(request)?;
        self.seen.borrow_mut().push(FileRead {
            path: format!("the fit of {}", request.path),
            typed: request.typed,
            bytes: [&fit.digest.to_le_bytes(), fit.text.as_bytes()].concat(),
        });
        Ok(fit)
    }
}
