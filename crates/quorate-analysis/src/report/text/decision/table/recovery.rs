//! The rows of a decision on RPO, RTO and permanent loss, and what they leave out.

use super::super::Weight::{self, Decisive};
use super::super::name;
use super::{FigureRows, both};
use crate::analysis::decision::{Decision, DesignFigures};
use crate::report::text::disaster;
use crate::report::text::layout::listed;
use quorate_core::diagnostic::{Diagnostic, Wording, message};
use quorate_core::grouping::distinct;
use quorate_runner::record::recovery::{DisasterRecovery, Objective};
use std::collections::BTreeSet;

/// The data sets, or the services without one, that share their rows.
struct Subject<'a> {
    names: BTreeSet<&'a String>,
    is_service: bool,
}

impl Subject<'_> {
    fn includes(&self, recovery: &DisasterRecovery) -> bool {
        self.names.contains(&recovery.data) && recovery.is_of_service() == self.is_service
    }
}

fn recoveries(decision: &Decision) -> impl Iterator<Item = &DisasterRecovery> {
    let designs = decision.designs.iter();
    designs.flat_map(|design| &design.disaster_recovery)
}

/// One for each name. Technologies that call their only data set differently share one.
fn subjects(decision: &Decision) -> Vec<Subject<'_>> {
    let mut designs = decision.designs.iter();
    let has_one_each = designs.all(|design| design.disaster_recovery.len() <= 1);
    let of_kind = |is_service: bool| {
        let all = recoveries(decision).filter(|recovery| recovery.is_of_service() == is_service);
        let names = BTreeSet::from_iter(all.map(|recovery| &recovery.data));
        let groups = if has_one_each && !names.is_empty() {
            vec![names]
        } else {
            Vec::from_iter(names.into_iter().map(|name| BTreeSet::from([name])))
        };
        groups
            .into_iter()
            .map(move |names| Subject { names, is_service })
    };
    of_kind(false).chain(of_kind(true)).collect()
}

impl FigureRows<'_> {
    pub(super) fn add_disaster_recovery(&mut self) {
        let (decision, wording) = (self.decision, self.wording);
        let subjects = subjects(decision);
        for subject in &subjects {
            let own = || recoveries(decision).filter(|recovery| subject.includes(recovery));
            if subject.is_service {
                self.add_of(
                    subject,
                    Decisive,
                    both(message("decision-rpo")),
                    &|recovery| disaster::worst(recovery, Objective::Rpo, wording),
                );
                continue;
            }
            if own().any(|recovery| !recovery.is_only_about_servers()) {
                let mut titles = both(message("decision-recovery"));
                if subjects.len() == 1 {
                    let has_rto = own().any(|recovery| rto(recovery).is_some());
                    titles[1] = message("decision-recovery-brief").value("has_rto", has_rto);
                }
                self.add_of(subject, Decisive, titles, &|recovery| {
                    objectives(recovery, wording)
                });
            }
            let mut titles = both(message("decision-permanent-loss"));
            if subjects.len() == 1 {
                titles[1] = message("decision-permanent-loss-brief");
            }
            self.add_of(subject, Decisive, titles, &|recovery| {
                disaster::probability(recovery.judged().permanent_loss_per_year)
            });
            if own().any(|recovery| recovery.share_lost().is_some()) {
                self.add_of(
                    subject,
                    Decisive,
                    both(message("decision-share-lost")),
                    &disaster::share_lost,
                );
            }
        }
    }

    fn add_of(
        &mut self,
        subject: &Subject<'_>,
        weight: Weight,
        titles: [Diagnostic; 2],
        cell: &dyn Fn(&DisasterRecovery) -> String,
    ) {
        let names = Vec::from_iter(subject.names.iter().map(|name| name.as_str())).join("/");
        self.add(
            weight,
            titles.map(|title| title.value("data", &names)),
            |design| {
                let mut all = design.disaster_recovery.iter();
                all.find(|recovery| subject.includes(recovery)).map(cell)
            },
        );
    }
}

/// The RPO, and the RTO if some cause has one.
fn objectives(recovery: &DisasterRecovery, wording: Wording) -> String {
    let [rpo, rto] = Objective::BOTH.map(|kind| disaster::worst(recovery, kind, wording));
    match self::rto(recovery) {
        Some(_) => format!("{rpo} / {rto}"),
        None => rpo,
    }
}

fn rto(recovery: &DisasterRecovery) -> Option<f64> {
    (recovery.worst(Objective::Rto)).and(recovery.value_s(Objective::Rto))
}

fn designs_with(decision: &Decision, test: &dyn Fn(&DisasterRecovery) -> bool) -> Vec<Diagnostic> {
    let has_it = |design: &&DesignFigures| design.disaster_recovery.iter().any(test);
    decision.designs.iter().filter(has_it).map(name).collect()
}

/// The designs that miss their RPO for lack of a backup.
pub(super) fn missing_backups(decision: &Decision) -> Vec<Diagnostic> {
    let mut legend = Vec::new();
    for (sentence, is_single) in [
        (message("decision-single-copy"), true),
        (message("decision-few-copies"), false),
    ] {
        let designs = designs_with(decision, &|recovery| {
            !recovery.is_only_about_servers()
                && recovery.lack_of_backup().is_some()
                && recovery.has_single_copy() == is_single
        });
        legend.extend((!designs.is_empty()).then(|| sentence.value("designs", listed(&designs))));
    }
    legend
}

/// What the figures on lost data leave out.
pub(in crate::report::text::decision) fn scope(decision: &Decision) -> Vec<Diagnostic> {
    let mut legend = Vec::new();
    let with_data = designs_with(decision, &|recovery| !recovery.is_of_service());
    for scope in distinct(recoveries(decision).filter_map(disaster::scope)) {
        let designs = designs_with(decision, &|recovery| {
            disaster::scope(recovery).as_ref() == Some(&scope)
        });
        legend.push(if designs == with_data {
            scope
        } else {
            message("decision-scope-of")
                .value("designs", listed(&designs))
                .value("text", scope)
        });
    }
    legend.extend(partial_loss(decision));
    legend
}

/// Why more hosts lose data more often, where a loss takes only a part of it.
pub(crate) fn partial_loss(decision: &Decision) -> Option<Diagnostic> {
    let partial = || recoveries(decision).filter(|recovery| recovery.share_lost().is_some());
    partial().next()?;
    let is_together = partial().all(DisasterRecovery::is_lost_together);
    Some(message("decision-share-lost-legend").value("is_together", is_together))
}
