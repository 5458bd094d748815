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

/// What one store loses, as a clause. None if its losses are too rare to estimate.
pub(crate) fn clause(store: &StoreLosses) -> Option<Diagnostic> {
    is_known(&store.usual).then(|| full_clause(store))
}

/// The clauses of those `stores` whose losses can be estimated. If a store's usual loss equals that of the
/// first, its clause does not describe that loss again.
pub(crate) fn clauses<'a>(stores: impl Iterator<Item = &'a StoreLosses>) -> Vec<Diagnostic> {
    let mut known = stores.filter(|store| is_known(&store.usual));
    let Some(first) = known.next() else {
        return Vec::new();
    };
    let usual_loss = |store: &StoreLosses| (size(&store.usual), store.is_lag_assumed);
    let mut clauses = vec![full_clause(first)];
    clauses.extend(known.map(|store| {
        if usual_loss(store) == usual_loss(first) {
            clause_with(message("loss-usual-same"), store)
        } else {
            full_clause(store)
        }
    }));
    clauses
}

fn full_clause(store: &StoreLosses) -> Diagnostic {
    let usual = message("loss-usual").value("is_lag", store.is_lag_assumed);
    clause_with(usual, store)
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
