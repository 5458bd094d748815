//! What a reader must know beside a latency: a guessed service time, or a weak approximation.

use super::{Balance, Basis};
use crate::diagnostic::Diagnostic;
use crate::grouping::group_entry;
use crate::scenario::Scenario;
use crate::scenario::traffic::{Clients, Serving};

/// The approximations are tested up to this squared coefficient of variation.
const TESTED_SCV: f64 = 4.1;
/// Below this one, waits depend on the exact rhythm of the arrivals.
const REGULAR_SCV: f64 = 0.2;

/// The cautions of a demand, given its tiers with their queue limits.
pub fn cautions<'a>(
    tiers: impl Iterator<Item = (&'a Serving, Option<u32>)>,
    clients: &Clients,
) -> Vec<Diagnostic> {
    let tiers: Vec<_> = tiers
        .filter(|(tier, _)| tier.time.basis != Basis::NoWork)
        .collect();
    let mut all = Vec::new();
    if tiers.is_empty() && clients.latency.is_some() {
        all.push(Diagnostic::warning("latency-no-work"));
    }
    if tiers
        .iter()
        .any(|(tier, _)| tier.time.basis == Basis::Guessed)
    {
        all.push(Diagnostic::warning("latency-guessed"));
    }
    let is_chained = tiers.len() > 1 || tiers.iter().any(|(tier, _)| tier.calls > 1.0);
    let weakness = |(tier, queue): &(&Serving, Option<u32>)| {
        let (scv, is_balanced) = (tier.time.scv(), tier.time.balance != Balance::Random);
        let max_calls = if is_balanced { 1.0 } else { 3.0 };
        if scv > TESTED_SCV {
            Some("latency-rough-tail")
        } else if scv < REGULAR_SCV && (is_chained || is_balanced || queue.is_some()) {
            Some("latency-rough-regular")
        } else {
            (scv > 1.0 && tier.calls > max_calls).then_some("latency-rough-calls")
        }
    };
    all.extend(tiers.iter().find_map(weakness).map(Diagnostic::note));
    all
}

impl Scenario {
    /// The cautions of all demands, each with its services. They belong beside any latency.
    #[doc(hidden)]
    pub fn latency_cautions(&self) -> Vec<Diagnostic> {
        let mut all: Vec<(Diagnostic, Vec<&str>)> = Vec::new();
        for service in &self.services {
            let behaviour = self.traffic.demands.get(&service.name);
            let Some((demand, behaviour)) = service.demand.as_ref().zip(behaviour) else {
                continue;
            };
            let further = behaviour.further.iter().map(|tier| tier.places);
            let queues = std::iter::once(demand.places).chain(further);
            for caution in cautions(behaviour.tiers().zip(queues), &behaviour.clients) {
                group_entry(&mut all, caution).push(&service.name);
            }
        }
        let named = |(caution, names): (Diagnostic, Vec<&str>)| caution.services(names);
        all.into_iter().map(named).collect()
    }
}
