//! The rows of a decision on the load of the busiest server.

use super::{Decisive, Digest, FigureRows, Plain, both};
use crate::analysis::decision::{DesignFigures, TargetStatus};
use crate::report::text::numbers;
use quorate_core::diagnostic::{Diagnostic, message};
use quorate_core::grouping::distinct;

impl FigureRows<'_> {
    pub(super) fn add_load(&mut self) {
        self.add_load_digest();
        let (wording, brief) = (self.wording, message("decision-load-brief"));
        self.add_by_tier(
            [message("decision-utilisation"), brief],
            |design| &design.busiest_tier,
            |design| {
                design.utilisation?;
                let share = design
                    .utilisation_one_lost
                    .map(|share| with_resource(share, design).text(wording));
                Some(share.unwrap_or_else(|| message("decision-down").text(wording)))
            },
        );
        let decides = |design: &DesignFigures| {
            let is_in_doubt = design.is_overloaded() || design.targets > Some(TargetStatus::Met);
            is_in_doubt && design.utilisation_in_planning_year > design.utilisation
        };
        let is_shown = self.decision.designs.iter().any(decides);
        let titles = [
            message("decision-year-utilisation"),
            message("decision-year-brief"),
        ];
        self.add(Decisive, titles, |design| {
            design
                .utilisation_in_planning_year
                .filter(|_| is_shown)
                .map(numbers::utilisation)
        });
        let titles = [
            message("decision-load-factor"),
            message("decision-load-factor-brief"),
        ];
        self.add(Plain, titles, |design| {
            surviving_load_factor(design).map(numbers::factor)
        });
    }

    /// The busiest server at the peak, before and after a loss. The title has the resource if all share it.
    fn add_load_digest(&mut self) {
        let (designs, wording) = (&self.decision.designs, self.wording);
        let loaded = designs.iter().filter(|design| design.utilisation.is_some());
        let resources = distinct(loaded.map(|design| design.busiest_resource.as_deref()));
        let title = match resources[..] {
            [Some(resource)] => message("decision-peak-of").value("memory", resource == "memory"),
            _ => message("decision-peak"),
        };
        self.add(Digest, both(title), |design| {
            design.utilisation.map(numbers::utilisation)
        });
        self.add(Digest, both(message("decision-peak-one-lost")), |design| {
            design.utilisation?;
            let share = design.utilisation_one_lost.map(numbers::utilisation);
            Some(share.unwrap_or_else(|| message("decision-down").text(wording)))
        });
    }
}

/// The load factor of the survivors, unless the loss of a node stops the service.
pub(crate) fn surviving_load_factor(design: &DesignFigures) -> Option<f64> {
    let is_down = design.failures_tolerated == Some(0) && design.failover_s.p50.is_none();
    design.load_factor_one_lost.filter(|_| !is_down)
}

/// A utilisation with its resource, where a design has more than its processors to run out of.
fn with_resource(share: f64, design: &DesignFigures) -> Diagnostic {
    match design.busiest_resource.as_deref() {
        Some(resource) => message("decision-of-resource")
            .value("memory", resource == "memory")
            .value("share", numbers::utilisation(share)),
        None => message("decision-named").value("name", numbers::utilisation(share)),
    }
}
