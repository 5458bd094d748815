//! Completes a record that was read from a saved result. Earlier releases wrote fewer keys, and kept
//! some figures only in their diagnostics; nothing else reads a figure from those.
//!
//! A *record* is the result of one design. A *static k-of-n model*, also called "arithmetic", has nodes
//! that fail and are repaired, and no software that reacts. Comparisons show it but do not rank it, so
//! it must be recognised in old results too.

use super::causes::CauseShare;
use super::causes::{Causes, UNKNOWN};
use super::incident_means::INCIDENTS_NOTE;
use super::main_cause::{Evidence, whole_percent};
use super::main_service::MAIN_SERVICE_NOTE;
use super::run::RunOutcome;
use crate::design::conditions;
use quorate_core::data::words::{Text, phrase};
use quorate_core::diagnostic::Diagnostic;
use serde_json::Value;

/// What a saved result says outside its record.
pub struct StoredContext {
    pub diagnostics: Vec<Diagnostic>,
    /// Whether the design has uncertain inputs.
    pub has_ranges: bool,
    /// Whether its release marked static k-of-n models.
    pub marks_static_models: bool,
}

impl RunOutcome {
    /// This record as it was read, with all that follows from the rest of its file.
    #[doc(hidden)]
    #[must_use]
    pub fn restored(mut self, context: StoredContext) -> RunOutcome {
        self.diagnostics = context.diagnostics;
        for (name, service) in &mut self.services {
            service.has_ranges = context.has_ranges;
            let label = service.label.clone().unwrap_or_else(|| Text::same(name));
            add_main_cause(&mut service.causes, &service.attribution, label);
        }
        if !context.marks_static_models && !self.is_arithmetic() && looks_arithmetic(&self) {
            self.diagnostics.push(Diagnostic::note("static-model"));
        }
        let incidents = self
            .noted(INCIDENTS_NOTE, "incidents")
            .and_then(Value::as_u64);
        // A comparison may add a copy of one service under the name `main`. Its note names the
        // service that is *repeated*.
        let repeated = self
            .noted(MAIN_SERVICE_NOTE, "name")
            .and_then(Value::as_str);
        let repeated = repeated.map(str::to_owned);
        RunOutcome {
            incident_count: self.incident_count.or(incidents),
            repeated_service: self.repeated_service.or(repeated),
            ..self
        }
    }

    /// This record with another mean in a service's forecast over the uncertain inputs: that of the
    /// failed requests if `by_requests`, and else that of the downtime.
    ///
    /// A saved comparison has a record of each design, and a section with the choice among them.
    /// Earlier releases chose by means that they had adjusted for pairing, and saved those only in that
    /// section. Putting them back lets the same choice follow from the records.
    #[doc(hidden)]
    #[must_use]
    pub fn with_stored_mean(mut self, service: &str, by_requests: bool, mean: f64) -> RunOutcome {
        let forecast = self.service_mut(service).and_then(|service| {
            if by_requests {
                service.request_forecast.as_mut()
            } else {
                service.forecast.as_mut()
            }
        });
        if let Some(forecast) = forecast {
            forecast.mean = mean;
        }
        self
    }

    /// The value with this key in the first diagnostic with this code.
    fn noted(&self, code: &str, key: &str) -> Option<&Value> {
        let note = self.diagnostics.iter().find(|note| note.is(code))?;
        note.values.get(key)
    }
}

/// Derives the sentence on the main cause of downtime, unless it was stored. It names the largest root
/// cause, the event that begins the outages. If that is unknown, it names only the first of
/// `attribution`, the part of the service's up-condition that was false longest.
pub fn add_main_cause(causes: &mut Causes, attribution: &[CauseShare], service: Text) {
    if causes.main_cause.is_some() {
        return;
    }
    let condition = attribution.first().map(|top| {
        (
            top.text
                .clone()
                .unwrap_or_else(|| conditions::infer(&top.cause)),
            top.share,
        )
    });
    let Some(root) = causes
        .root_causes
        .first()
        .filter(|root| root.kind != UNKNOWN)
    else {
        causes.main_cause = condition.map(|(condition, share)| {
            let share = Text::same(&whole_percent(share));
            let values = [
                ("service", &service),
                ("share", &share),
                ("condition", &condition),
            ];
            phrase("main_without_root", &values)
        });
        return;
    };
    // The `mechanisms` are what those outages wait for, such as a timeout or a repair, with the
    // longest first.
    let wait = root.mechanisms.first().filter(|wait| wait.kind != UNKNOWN);
    let evidence = Evidence {
        service,
        kind: root.kind,
        subject: &root.subject,
        share: root.share,
        wait: wait.map(|wait| (wait.text(), wait.share)),
        condition,
    };
    causes.main_cause = evidence.sentence();
}

/// Whether an unmarked result seems to be a static model: all its downtime is attributed to nodes, and
/// it has no failover.
fn looks_arithmetic(outcome: &RunOutcome) -> bool {
    let mut services = outcome.services.iter().map(|(_, service)| service);
    !outcome.services.is_empty()
        && services.all(|service| {
            service.failover_s.is_none()
                && service
                    .attribution
                    .iter()
                    .all(|share| names_only_nodes(&share.cause))
        })
}

/// Whether the text of a condition, which is all that a saved result has of it, refers to nodes alone.
fn names_only_nodes(cause: &str) -> bool {
    const WORDS: [&str; 6] = ["any", "all", "count", "majority", "and", "or"];
    let is_part = |c: char| c.is_alphanumeric() || c == '_' || c == '.';
    cause == "every node down"
        || cause
            .split(|c| !is_part(c))
            .filter(|word| word.starts_with(char::is_alphabetic))
            .all(|word| word.starts_with("node.") || WORDS.contains(&word))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::record::EngineKind;
    use crate::testing;
    use quorate_core::automaton::Nanos;

    #[test]
    fn figures_that_earlier_releases_kept_in_notes_are_restored() {
        let scenario = testing::scenario("schema = 1\nname = 't'\nnode = [{ name = 'n' }]");
        let config = testing::effort(1, Nanos::SECOND);
        let stored = RunOutcome::empty(&scenario, &config, EngineKind::Simulate);
        let restored = stored.restored(StoredContext {
            diagnostics: vec![
                Diagnostic::note(INCIDENTS_NOTE).value("incidents", 120),
                Diagnostic::note(MAIN_SERVICE_NOTE).value("name", "write"),
            ],
            has_ranges: false,
            marks_static_models: true,
        });
        assert_eq!(restored.incidents(), Some(120));
        assert_eq!(restored.repeated_service(), Some("write"));
    }
}
