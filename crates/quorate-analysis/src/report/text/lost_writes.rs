//! Lost writes in words: the usual loss and the rare large one, each with its frequency.

use super::numbers;
use quorate_core::diagnostic::{Diagnostic, message};
use quorate_runner::record::loss_sizes::{LossClass, RARE_PER_YEAR, StoreLosses};

/// Whether enough losses were seen to say how often they happen and how large they are.
pub(crate) fn is_known(class: &LossClass) -> bool {
    !numbers::is_bound(&class.per_year)
}

/// The median of a class: `10 ms`, or `~8 h` if it is rough.
pub(crate) fn size(class: &LossClass) -> String {
    numbers::rough_duration(class.median_s)
}

/// The large loss, unless it is both uncertain and rarer than once a century.
pub(crate) fn stated_large(store: &StoreLosses) -> Option<&LossClass> {
    let matters = |large: &&LossClass| is_known(large) || large.per_year.high > RARE_PER_YEAR;
    store.large.as_ref().filter(matters)
}

/// What one store loses, as a clause. Its usual loss must be [known](is_known).
pub(crate) fn clause(store: &StoreLosses) -> Diagnostic {
    let usual = message("loss-usual").value("is_lag", store.is_lag_assumed);
    clause_with(usual, store)
}

/// The clause of a store that follows that of `first`. It does not describe the same usual loss again.
pub(crate) fn clause_after(first: &StoreLosses, store: &StoreLosses) -> Diagnostic {
    let usual_loss = |store: &StoreLosses| (size(&store.usual), store.is_lag_assumed);
    if usual_loss(store) == usual_loss(first) {
        clause_with(message("loss-usual-same"), store)
    } else {
        clause(store)
    }
}

/// `usual` is the wording of the usual loss, without its figures.
fn clause_with(usual: Diagnostic, store: &StoreLosses) -> Diagnostic {
    let described = |text: Diagnostic, class: &LossClass| {
        text.value("size", size(class))
            .value("frequency", numbers::frequency(&class.per_year))
    };
    let usual = described(usual, &store.usual);
    let clause = match stated_large(store) {
        Some(large) if is_known(large) => {
            let large = described(message("loss-large"), large);
            message("loss-of-store-with-large").value("large", large)
        }
        Some(large) => {
            let seen = described(message("loss-large-seen"), large);
            message("loss-of-store-with-large").value("large", seen)
        }
        None => message("loss-of-store"),
    };
    clause.value("store", &store.store).value("usual", usual)
}
