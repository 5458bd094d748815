//! The rows of a decision on the crash of the active node.

use super::{Digest, FigureRows, Plain, both, flag};
use crate::analysis::decision::DesignFigures;
use crate::report::text::{crashes, forecast};
use quorate_core::diagnostic::{Wording, message};
use quorate_engine::estimate::Estimate;

/// From this share of failed failovers, the usual outage alone would mislead.
const OFTEN_MANUAL: f64 = 0.2;

/// The median outage of clients. The results of earlier releases have it only at the central values.
pub(crate) fn clients_s(design: &DesignFigures) -> Option<Estimate> {
    let central = design.failover_s.p50.map(|p50| Estimate::exact(p50, 1.0));
    design.figure("failover_clients_s").or(central)
}

/// The share of the crashes that need an operator, if any was seen.
pub(crate) fn manual_share(design: &DesignFigures) -> Option<Estimate> {
    let share = design.figure("failover_manual_share");
    share.filter(|share| share.estimate > 0.0)
}

/// `32 s`, or why there is no such time.
fn clients_cell(design: &DesignFigures, wording: Wording) -> String {
    let is_examined = design.failures_tolerated.is_some() || manual_share(design).is_some();
    match clients_s(design) {
        Some(seconds) => crashes::time(seconds, wording.language()),
        None if is_examined => message("decision-no-failover").text(wording),
        None => message("decision-unknown").text(wording),
    }
}

/// All that a figure has room for: `32 s; 4% fail`.
#[cfg(feature = "pictures")]
pub(crate) fn failover(design: &DesignFigures, wording: Wording) -> String {
    let (language, cell) = (wording.language(), clients_cell(design, wording));
    let text = match (manual_share(design), clients_s(design)) {
        (None, _) => return cell,
        (Some(share), Some(_)) => message("figure-failover-with-manual")
            .value("time", cell)
            .value("share", crashes::manual_share(share, language)),
        (Some(_), None) => message("figure-failover-none").value(
            "time",
            crashes::manual_time(design.figure("failover_manual_s"), language),
        ),
    };
    text.text(wording)
}

impl FigureRows<'_> {
    /// `has_counts` tells whether the losses of nodes were examined at all.
    pub(super) fn add_failovers(&mut self, has_counts: bool) {
        let (wording, language) = (self.wording, self.wording.language());
        let designs = || self.decision.designs.iter();
        let has_times = has_counts || designs().any(|design| clients_s(design).is_some());
        let cluster_s = |design: &DesignFigures| design.figure("failover_cluster_s");
        let has_slower_clients = designs().any(|design| {
            let both = cluster_s(design).zip(clients_s(design));
            both.is_some_and(|(cluster, clients)| cluster.estimate < clients.estimate)
        });
        // Without a failover the share is 100%, which the first row has said.
        let has_failed =
            designs().any(|design| clients_s(design).and(manual_share(design)).is_some());

        self.add_outage_digest(has_times);
        let brief = message("decision-failover-brief");
        self.add_by_tier(
            [message("decision-failover"), brief.clone()],
            |design| &design.failover_tier,
            |design| (design.is_ranked && has_times).then(|| clients_cell(design, wording)),
        );
        self.narrow(&brief, |design| {
            let has_none = clients_s(design).is_none() && design.failures_tolerated.is_some();
            has_none.then(|| message("decision-none").text(wording))
        });
        self.add(
            Plain,
            both(message("decision-failover-cluster")),
            |design| {
                let seconds = cluster_s(design).filter(|_| has_slower_clients)?;
                Some(crashes::time(seconds, language))
            },
        );
        self.add(Plain, both(message("decision-manual")), |design| {
            let share = design
                .figure("failover_manual_share")
                .filter(|_| has_failed)?;
            Some(crashes::manual_share(share, language))
        });
        let title = if has_failed {
            message("decision-manual-time")
        } else {
            message("decision-dead-server")
        };
        self.add(Plain, both(title), |design| {
            manual_share(design)?;
            Some(crashes::manual_time(
                design.figure("failover_manual_s"),
                language,
            ))
        });
    }

    /// What users see when a server dies, whether or not anything fails over.
    fn add_outage_digest(&mut self, has_times: bool) {
        let (designs, wording) = (&self.decision.designs, self.wording);
        let language = wording.language();
        self.add(Digest, both(message("decision-outage")), |design| {
            let cell = match (clients_s(design), manual_share(design)) {
                // Some server has no substitute, so this time holds only for the others.
                (Some(seconds), _) if design.failures_tolerated == Some(0) => {
                    let time = if seconds.estimate == 0.0 {
                        forecast::duration(0.0)
                    } else {
                        clients_cell(design, wording)
                    };
                    message("decision-or-longer")
                        .value("time", time)
                        .text(wording)
                }
                (Some(seconds), _) if seconds.estimate == 0.0 => {
                    message("decision-none").text(wording)
                }
                (None, Some(_)) => {
                    crashes::manual_time(design.figure("failover_manual_s"), language)
                }
                _ => clients_cell(design, wording),
            };
            (design.is_ranked && has_times).then_some(cell)
        });
        // Two more rows, each only where a short outage would hide that some crashes are much worse.
        let fails_over = || designs.iter().filter(|design| clients_s(design).is_some());
        let is_often_manual = fails_over()
            .any(|design| manual_share(design).is_some_and(|share| share.estimate >= OFTEN_MANUAL));
        self.add(Digest, both(message("decision-manual")), |design| {
            let share = design.figure("failover_manual_share");
            Some(crashes::manual_share(
                share.filter(|_| is_often_manual)?,
                language,
            ))
        });
        let has_weak_server = fails_over().any(|design| design.failures_tolerated == Some(0));
        self.add(Digest, both(message("decision-survives-any")), |design| {
            let count = design.failures_tolerated.filter(|_| has_weak_server)?;
            Some(flag(count > 0, wording))
        });
    }
}
