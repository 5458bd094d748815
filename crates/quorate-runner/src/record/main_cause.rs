//! The sentence that says why a service is down: its largest root cause, the condition that fails,
//! and what the service waits for.
//!
//! A *root cause* is the event that begins an outage. A *condition* is a part of the expression that says
//! when the service is up, often a *signal* of a protocol, such as `db.writable`. A *wait* is a delay that
//! prolongs the outage. The phrases are looked up by key, in English (`en`) and Korean (`ko`).
//!
//! The share that it quotes is that of the root cause, which does not depend on how the service's
//! expression is written.

use super::causes::CauseShare;
use super::causes::{self, Causes, RootCause, UNKNOWN};
use super::run::RunOutcome;
use crate::design::conditions;
use quorate_core::data::words::{self, SinglePoint, Text, phrase};
use quorate_core::scenario::dependency::DEPENDENCY;
use quorate_core::scenario::document::Value;
use quorate_core::scenario::{ComponentKind, ProtocolSpec, Scenario};

/// Columns of the sentence: two lines of 100 with a short introduction.
const MAX_COLUMNS: usize = 175;

/// Root causes that are the loss of one server.
const ONE_SERVER: [&str; 3] = ["server_crash", "primary_crash", "active_crash"];

/// Root causes after which a wait for the repair is obvious, so that the condition says more.
const AWAIT_REPAIR: [&str; 3] = ["overlapping_crashes", "component", "shock"];

/// What a result says about the largest root cause of a service. Shares are of all its downtime.
pub struct Evidence<'a> {
    /// The display name of the service.
    pub service: Text,
    pub kind: &'a str,
    pub subject: &'a str,
    pub share: f64,
    /// What the outages of this root cause wait for longest.
    pub wait: Option<(Text, f64)>,
    /// The condition that is false longest, over all root causes.
    pub condition: Option<(Text, f64)>,
}

impl Evidence<'_> {
    /// The fullest sentence that fits two lines; none if the root cause is not known.
    pub fn sentence(&self) -> Option<Text> {
        let root = words::common().subjects.get(self.kind)?;
        let root = causes::with_subject(root, self.subject);
        // A wait is named only if it makes up most of this root cause's downtime.
        let dominates = |(_, share): &&(Text, f64)| *share > 0.5 * self.share;
        let wait = self.wait.as_ref().filter(dominates).map(|(text, _)| text);
        let short_wait = wait.map(without_settings);
        // The condition and the wait would only repeat that the dependency is down.
        if self.kind == DEPENDENCY {
            return Some(self.phrase("main", &[("root", &root)]));
        }
        let (condition, short_wait) = (self.certain_condition(), short_wait.as_ref());
        let compose = |condition: Option<&Text>, wait: Option<&Text>| {
            let key = match (condition, wait) {
                (Some(_), Some(_)) => "main_condition_wait",
                (Some(_), None) => "main_condition",
                (None, Some(_)) => "main_wait",
                (None, None) => "main",
            };
            let mut values = vec![("root", &root)];
            values.extend(condition.map(|text| ("condition", text)));
            values.extend(wait.map(|text| ("wait", text)));
            self.phrase(key, &values)
        };
        // From the fullest to the shortest. If the condition and the wait do not fit together, the
        // condition is kept, unless the wait says more: it names its settings or its operator in
        // parentheses, and so differs from `short_wait`, and it is not the obvious wait for a repair.
        let choices = [
            (condition, wait),
            (condition, short_wait),
            if condition.is_some() && (AWAIT_REPAIR.contains(&self.kind) || wait == short_wait) {
                (condition, None)
            } else {
                (None, wait)
            },
            (None, short_wait),
        ];
        let mut sentences = choices.into_iter().map(|(a, b)| compose(a, b));
        let fits = |text: &Text| columns(&text.en).max(columns(&text.ko)) <= MAX_COLUMNS;
        Some(sentences.find(fits).unwrap_or_else(|| compose(None, None)))
    }

    /// The condition, if it is false during most of this root cause's downtime. The two are recorded
    /// separately, so only the Fréchet bound on their overlap is known.
    fn certain_condition(&self) -> Option<&Text> {
        let (text, share) = self.condition.as_ref()?;
        (self.share + share - 1.0 > 0.5 * self.share).then_some(text)
    }

    /// The sentence for a design in which one lost server is enough. `cause` is the failed signal.
    fn single_point(&self, scenario: &Scenario, cause: &str) -> Option<Text> {
        if !ONE_SERVER.contains(&self.kind) {
            return None;
        }
        if scenario.nodes.len() == 1 {
            return Some(self.phrase("main_only_server", &[]));
        }
        // The signal explains these outages only if it is false during most of them.
        self.certain_condition()?;
        let direct = weakness(scenario, cause);
        // A weakness further upstream is the reason only if every server is part of it.
        let inherited = || {
            let (protocol, _) = protocol_of(scenario, cause)?;
            let paths = words::of(&protocol.kind).depends_on.iter();
            let signals = paths.filter_map(|path| protocol.parameters.text_if_any(path));
            let mut upstream = signals.filter_map(|signal| weakness(scenario, signal.trim()));
            upstream.find(|(_, is_any)| *is_any)
        };
        let (weakness, is_any) = direct.or_else(inherited)?;
        let key = if is_any {
            "main_any_server"
        } else {
            "main_one_server"
        };
        Some(self.phrase(key, &[("weakness", &weakness)]))
    }

    /// The sentence for overlapping crashes that also names the outages of sites, if those add over
    /// half as much downtime. An outage counts for the failure that came last, so overlapping crashes
    /// include those during a site outage. Each site is a separate root cause, so together they can
    /// matter although none is the largest.
    fn with_sites(&self, scenario: &Scenario, roots: &[RootCause]) -> Option<Text> {
        let is_site = |root: &&RootCause| {
            root.kind == "component"
                && scenario
                    .components
                    .iter()
                    .any(|spec| spec.kind == ComponentKind::Site && spec.name == root.subject)
        };
        let share: f64 = roots.iter().filter(is_site).map(|root| root.share).sum();
        let largest = Text::of_part(&roots.iter().find(is_site)?.subject);
        let sites = Text::same(&whole_percent(share));
        (self.kind == "overlapping_crashes" && share > 0.5 * self.share).then(|| {
            self.phrase(
                "main_with_sites",
                &[("sites", &sites), ("largest", &largest)],
            )
        })
    }

    fn phrase(&self, key: &str, values: &[(&str, &Text)]) -> Text {
        let share = Text::same(&whole_percent(self.share));
        let common = [("service", &self.service), ("share", &share)];
        let mut text = phrase(key, &[values, &common].concat());
        text.en = without_repeated_noun(&text.en, &self.service.en, "service");
        text.ko = without_repeated_noun(&text.ko, &self.service.ko, "서비스");
        text
    }
}

/// Drops the noun after a name that already ends with it, such as "Mail service".
fn without_repeated_noun(sentence: &str, name: &str, noun: &str) -> String {
    let (start, last) = name.split_at(name.rfind(' ').map_or(0, |at| at + 1));
    if last.eq_ignore_ascii_case(noun) {
        sentence.replace(&format!("{name} {noun}"), &format!("{start}{noun}"))
    } else {
        sentence.to_owned()
    }
}

/// The protocol that has a signal, and the signal's name within it.
fn protocol_of<'a>(scenario: &'a Scenario, signal: &'a str) -> Option<(&'a ProtocolSpec, &'a str)> {
    let (instance, name) = signal.split_once('.')?;
    let protocol = scenario
        .protocols
        .iter()
        .find(|spec| spec.name == instance)?;
    Some((protocol, name))
}

/// Why one lost server stops a signal, and whether that is true of every server of the scenario.
fn weakness(scenario: &Scenario, signal: &str) -> Option<(Text, bool)> {
    let (protocol, signal) = protocol_of(scenario, signal)?;
    let words = words::of(&protocol.kind);
    let point = words
        .single_points
        .iter()
        .find(|point| applies(point, protocol, signal))?;
    // Only a parameter that the scenario sets itself counts, not a default.
    let is_set = |path: &String| protocol.parameters.is_own(path);
    // Every server is a single point of failure if the protocol runs on all of them, and no parameter
    // in `limited_by` is set. Those confine the weakness to some members.
    let is_any =
        protocol.nodes.len() == scenario.nodes.len() && !point.limited_by.iter().any(is_set);
    let system = words.names.get(conditions::system_of(protocol));
    let values = Vec::from_iter(system.map(|name| ("system", name)));
    Some((point.text.with(&values), is_any))
}

/// Whether a protocol has this single point of failure from its catalogue. The entry lists the signals
/// that it stops, and may require a number of nodes, and parameters that are empty or not set.
fn applies(point: &SinglePoint, protocol: &ProtocolSpec, signal: &str) -> bool {
    let parameters = &protocol.parameters;
    let is_empty = |path: &String| match parameters.get(path).map(|entry| &entry.item.value) {
        Some(Value::Table(table)) => table.entries.is_empty(),
        Some(Value::Array(items)) => items.is_empty(),
        _ => false,
    };
    point.signals.iter().any(|name| name == signal)
        && point
            .nodes
            .is_none_or(|count| count == protocol.nodes.len())
        && point.empty.iter().all(is_empty)
        && !point.unset.iter().any(|path| parameters.is_own(path))
}

/// A share as a whole percentage, which is 0% or 100% only if the share is.
pub fn whole_percent(share: f64) -> String {
    match 100.0 * share {
        percent if percent > 100.0 - 1e-9 => "100%".to_owned(),
        percent if percent > 0.0 && percent < 0.5 => "<1%".to_owned(),
        percent => format!("{:.0}%", percent.min(99.0)),
    }
}

/// A wait without the settings that follow it in parentheses.
fn without_settings(wait: &Text) -> Text {
    let cut = |text: &str| match text.rsplit_once('(').filter(|_| text.ends_with(')')) {
        Some((before, _)) => before.trim_end().to_owned(),
        None => text.to_owned(),
    };
    Text {
        en: cut(&wait.en),
        ko: cut(&wait.ko),
    }
}

/// An upper bound on the width in a terminal.
fn columns(text: &str) -> usize {
    text.chars().map(|c| 1 + usize::from(!c.is_ascii())).sum()
}

impl RunOutcome {
    /// This record with what reports need from the scenario to describe each service: its label,
    /// whether load is the only reason for requests to fail while it is up, the text of each failed
    /// condition, and the main cause.
    #[must_use]
    pub(crate) fn in_words(mut self, scenario: &Scenario) -> RunOutcome {
        for (name, service) in &mut self.services {
            service.label = scenario.labels.get(name).cloned();
            // `success` is an optional share of requests that succeed. It fails the others at any load,
            // so a report must not blame them on overload.
            service.fails_only_by_load = scenario
                .services
                .iter()
                .any(|spec| spec.name == *name && spec.success.is_none());
            describe(
                scenario,
                name,
                &mut service.causes,
                &mut service.attribution,
            );
        }
        self
    }
}

/// Adds the text of each failed condition of a service, and its main cause.
pub(crate) fn describe(
    scenario: &Scenario,
    name: &str,
    causes: &mut Causes,
    attribution: &mut [CauseShare],
) {
    for share in attribution.iter_mut() {
        share.text = Some(conditions::describe(scenario, name, &share.cause));
    }
    causes.main_cause = main_cause(scenario, name, causes, attribution.first());
}

/// The most specific sentence that applies. `failed` is the condition that is false longest.
fn main_cause(
    scenario: &Scenario,
    name: &str,
    causes: &Causes,
    failed: Option<&CauseShare>,
) -> Option<Text> {
    let root = causes.root_causes.first()?;
    let wait = root.mechanisms.first().filter(|wait| wait.kind != UNKNOWN);
    let evidence = Evidence {
        service: scenario
            .labels
            .get(name)
            .cloned()
            .unwrap_or_else(|| Text::same(name)),
        kind: root.kind,
        subject: &root.subject,
        share: root.share,
        wait: wait.map(|wait| (wait.text(), wait.share)),
        condition: failed.and_then(|cause| Some((cause.text.clone()?, cause.share))),
    };
    let cause = failed.map_or("", |cause| &cause.cause);
    evidence
        .single_point(scenario, cause)
        .or_else(|| evidence.with_sites(scenario, &causes.root_causes))
        .or_else(|| evidence.sentence())
}

#[cfg(test)]
mod tests {
    use super::*;

    fn evidence(share: f64, condition: f64, wait: &str) -> Evidence<'static> {
        Evidence {
            service: Text::same("shop {share}"),
            kind: "component",
            subject: "rack1",
            share,
            wait: Some((Text::same(wait), 0.9 * share)),
            condition: Some((Text::same("no primary"), condition)),
        }
    }

    #[test]
    fn a_condition_is_named_only_if_it_must_overlap_the_root_cause() {
        let english = |evidence: Evidence<'_>| evidence.sentence().expect("a known kind").en;
        assert_eq!(
            english(evidence(0.8, 0.9, "a repair")),
            "Failure of rack1 causes about 80% of the shop {share} service's downtime. In these \
             outages, no primary, mostly while waiting for a repair"
        );
        assert!(!english(evidence(0.4, 0.6, "a repair")).contains("no primary"));
    }

    #[test]
    fn settings_are_dropped_first_from_a_long_sentence() {
        let wait = format!("a timeout ({})", "x".repeat(100));
        let sentence = evidence(1.0, 1.0, &wait).sentence().expect("a known kind");
        assert!(
            sentence
                .en
                .ends_with("no primary, mostly while waiting for a timeout")
        );
    }

    #[test]
    fn shares_are_never_rounded_to_all_or_nothing() {
        let texts = [0.0, 0.001, 0.346, 0.9999, 1.0].map(whole_percent);
        assert_eq!(texts, ["0%", "<1%", "35%", "99%", "100%"]);
    }
}
