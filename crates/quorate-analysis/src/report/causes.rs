//! Root causes, failed conditions and mechanisms in words, in English and Korean.

use quorate_core::data::words::{Text, phrase};
use quorate_core::diagnostic::numbers::percent;
use quorate_core::diagnostic::{Diagnostic, Language, message};
use quorate_runner::design::conditions;
use quorate_runner::record::CauseShare;
use quorate_runner::record::causes::{Causes, MechanismShare, RootCause, UNKNOWN};

/// Root causes named in one sentence.
const NAMED: usize = 3;
/// The share of the downtime from which a root cause after the first is named.
const NOTABLE: f64 = 0.1;

/// The sentence that says why a service is down, without a full stop; none without downtime or if
/// the root cause is not known.
pub fn main_cause(causes: &Causes, language: Language) -> Option<String> {
    Some(causes.main_cause.as_ref()?.get(language).to_owned())
}

/// [`main_cause`] for a summary.
pub(crate) fn sentence_of_main_cause(causes: &Causes, language: Language) -> Option<Diagnostic> {
    Some(message("explain-main-cause").value("sentence", main_cause(causes, language)?))
}

/// A root cause in a few words.
pub(crate) fn root(root: &RootCause, language: Language) -> String {
    root.text().get(language).to_owned()
}

/// A mechanism. It completes "waiting for".
pub(crate) fn wait(wait: &MechanismShare, language: Language) -> String {
    wait.text().get(language).to_owned()
}

/// A failed part of a service's expression, as a clause.
pub(crate) fn condition(share: &CauseShare, language: Language) -> String {
    let text = share
        .text
        .clone()
        .unwrap_or_else(|| conditions::infer(&share.cause));
    text.get(language).to_owned()
}

/// A root cause and, if there is one, the mechanism of most of its downtime.
#[cfg(feature = "pictures")]
pub(crate) fn legend(root: &RootCause, language: Language) -> String {
    let dominates = |main: &&MechanismShare| main.kind != UNKNOWN && main.share > 0.5 * root.share;
    let text = match root.mechanisms.first().filter(dominates) {
        Some(main) => phrase("legend", &[("root", &root.text()), ("wait", &main.text())]),
        None => root.text(),
    };
    text.get(language).to_owned()
}

/// A root cause with the share of its largest mechanism.
pub fn with_share_of_wait(root: &RootCause, language: Language) -> String {
    let Some(main) = root.mechanisms.first() else {
        return self::root(root, language);
    };
    let share = Text::same(&percent(main.share / root.share));
    let values = [
        ("root", &root.text()),
        ("share", &share),
        ("wait", &main.text()),
    ];
    phrase("share_waiting", &values).get(language).to_owned()
}

/// The largest root causes with their mechanisms; none without downtime.
pub(crate) fn sentence(causes: &Causes, language: Language) -> Option<Diagnostic> {
    let (first, others) = causes.root_causes.split_first()?;
    if first.kind == UNKNOWN && others.is_empty() {
        return Some(message("details-root-unknown"));
    }
    let notable = others.iter().take_while(|root| root.share >= NOTABLE);
    let roots = std::iter::once(first).chain(notable).take(NAMED);
    let roots: Vec<_> = roots
        .map(|root| {
            format!(
                "{} {}",
                percent(root.share),
                with_share_of_wait(root, language)
            )
        })
        .collect();
    Some(message("details-root-causes").value("roots", roots))
}
