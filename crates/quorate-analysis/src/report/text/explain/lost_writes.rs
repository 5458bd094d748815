//! The causes of lost writes in words, and the names of their fault scripts.

use crate::analysis::explain::Explanation;
use quorate_core::diagnostic::{Diagnostic, message};
use quorate_runner::experiments::explain::loss_script::LossScript;
use quorate_runner::experiments::explain::lost_writes::ExplainedLosses;
#[cfg(feature = "terminal")]
use {
    crate::report::text::lost_writes::{clause, is_known, stated_large},
    quorate_runner::record::loss_sizes::LossCause,
    quorate_runner::record::main_cause::whole_percent,
};

/// A summary names this many causes of a loss, and after the first only those with this share.
#[cfg(feature = "terminal")]
const CAUSES: usize = 3;
#[cfg(feature = "terminal")]
const NOTABLE_SHARE: f64 = 0.05;

/// The script of each store that has one, with the name of its file.
pub fn scripts(explanation: &Explanation) -> impl Iterator<Item = (String, &LossScript)> {
    let stores = explanation.lost_writes_by_store.iter();
    stores.filter_map(|store| Some((file_name(store), store.example.as_ref()?)))
}

/// The file of the first script that the summary describes.
#[cfg(feature = "terminal")]
pub fn summarised_script(explanation: &Explanation) -> Option<String> {
    let mut stores = explanation.lost_writes_by_store.iter();
    let store = stores.find(|store| states_large_loss(store) && store.example.is_some());
    store.map(file_name)
}

fn file_name(store: &ExplainedLosses) -> String {
    format!("large-loss-{}.toml", store.losses.store)
}

/// Whether the summary states the loss that a script is sought for.
#[cfg(feature = "terminal")]
fn states_large_loss(store: &ExplainedLosses) -> bool {
    let losses = &store.losses;
    let is_usual = losses.large.is_none() && store.example.is_some();
    is_known(&losses.usual) && (is_usual || stated_large(losses).is_some())
}

/// What the script of a store does, and how to get it.
pub(crate) fn example(store: &ExplainedLosses) -> Option<Diagnostic> {
    let Some(example) = &store.example else {
        return (store.losses.large).map(|_| message("explain-loss-no-script"));
    };
    let sentence = message("explain-loss-example").value("file", file_name(store));
    let sentence = sentence.value("faults", &example.faults);
    Some(sentence.value("reason", &example.reason))
}

/// The losses that `run` states for a store, with their causes. Empty if they are too rare to estimate.
#[cfg(feature = "terminal")]
pub(crate) fn sentences(store: &ExplainedLosses) -> Vec<Diagnostic> {
    let Some(sizes) = clause(&store.losses) else {
        return Vec::new();
    };
    let causes = if stated_large(&store.losses).is_some() {
        message("explain-loss-causes-with-large").value("large", main_causes(&store.large_causes))
    } else {
        message("explain-loss-causes")
    };
    let mut sentences = vec![
        message("run-lost-writes").value("list", sizes),
        causes
            .value("usual", main_causes(&store.usual_causes))
            .value("is_central", store.are_shares_central),
    ];
    sentences.extend(example(store).filter(|_| states_large_loss(store)));
    sentences
}

#[cfg(feature = "terminal")]
fn main_causes(all: &[LossCause]) -> Vec<Diagnostic> {
    let notable = all.partition_point(|cause| cause.share.estimate >= NOTABLE_SHARE);
    let with_share = |cause: &LossCause| {
        let named = message("explain-loss-cause").value("cause", cause.text());
        named.value("share", whole_percent(cause.share.estimate))
    };
    let shown = all.iter().take(notable.clamp(1, CAUSES));
    shown.map(with_share).collect()
}
