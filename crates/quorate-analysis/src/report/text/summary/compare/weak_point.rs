//! A server whose loss alone stops the featured design. Nobody should take that for a cluster that survives
//! any one failure.

use super::Compared;
use crate::analysis::decision::Decision;
use crate::report::document::Cell;
use crate::report::text::decision::name;
use crate::report::text::forecast;
use crate::report::text::layout::NONE;
use quorate_core::diagnostic::{Diagnostic, Language, message};
use quorate_runner::record::RunOutcome;
use quorate_runner::record::risks::Risk;

const SERVER_CRASH: &str = "server_crash";

/// The only server of its tier.
pub(super) struct LoneServer<'a> {
    name: &'a str,
    service: &'a str,
    /// The mean outage after its crash in the featured design.
    outage_s: f64,
}

impl<'a> LoneServer<'a> {
    pub fn of(compared: &Compared<'_>, decision: &'a Decision) -> Option<LoneServer<'a>> {
        let (index, subject) = decision.featured()?;
        let tier = subject.weakest_tier.as_deref();
        let name = tier.filter(|_| subject.failures_tolerated == Some(0))?;
        Some(LoneServer {
            name,
            service: &decision.service,
            outage_s: outage_s(&compared.designs[index], &decision.service, name)?,
        })
    }

    /// The row that follows the usual outage.
    pub fn row<'r>(
        &self,
        runs: impl Iterator<Item = &'r RunOutcome>,
        language: Language,
    ) -> Vec<Cell> {
        let cell = |run| match outage_s(run, self.service, self.name) {
            Some(seconds) => Cell::new(language.times(&forecast::duration(seconds))),
            None => Cell::new(NONE),
        };
        let title = message("compare-row-lone-server").value("server", self.name);
        [title.into()].into_iter().chain(runs.map(cell)).collect()
    }
}

/// A tier has the name of its server only if that is its only one.
fn outage_s(run: &RunOutcome, service: &str, tier: &str) -> Option<f64> {
    let is_its_crash =
        |risk: &&Risk| risk.kind == SERVER_CRASH && risk.subject == tier && !risk.with_second_fault;
    let crash = run
        .service(service)?
        .expected_risks()
        .iter()
        .find(is_its_crash)?;
    Some(crash.downtime_s_each)
}

pub(super) fn sentence(compared: &Compared<'_>, decision: &Decision) -> Option<Diagnostic> {
    let (_, subject) = decision.featured()?;
    if subject.size <= Some(1) || subject.failures_tolerated != Some(0) {
        return None;
    }
    Some(
        match (LoneServer::of(compared, decision), &subject.weakest_tier) {
            (Some(server), _) => message("compare-single-server")
                .value("server", server.name)
                .value("time", forecast::duration(server.outage_s)),
            (None, Some(tier)) => message("compare-weak-tier").value("tier", tier),
            (None, None) => message("decision-needs-operator").value("design", name(subject)),
        },
    )
}
