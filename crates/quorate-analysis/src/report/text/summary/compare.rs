//! The summary of `compare`: a claim and the choice, a small table, and the facts that a reader needs to act.

mod cautions;
mod change;
mod facts;
mod larger;
pub mod rough;
mod table;
mod weak_point;

use super::claim::{Claim, to_explain};
use super::{AssumptionStyle, Fact, Shown, Summary, Topic};
use crate::analysis::decision::{Decision, DecisionRule, DesignFigures};
use crate::report::document::Tone;
use crate::report::ranking::ClaimStatus;
use crate::report::text::decision::table::brief_prices_of_data;
use crate::report::text::decision::{Standing, Verdict, name};
use crate::report::text::layout::listed;
use crate::report::text::numbers;
use quorate_core::automaton::Nanos;
use quorate_core::diagnostic::{Diagnostic, Wording, message};
use quorate_core::sort::Sort;
use quorate_runner::record::{RunOutcome, ServiceOutcome};

/// The results of the designs, with the services that are shown, and the decision between them.
pub struct Compared<'a> {
    pub designs: &'a [RunOutcome],
    pub decision: Option<&'a Decision>,
}

impl<'a> Compared<'a> {
    /// The claims of the real designs with their indices, most important first.
    fn claims(&self) -> Vec<(usize, Claim<'a>)> {
        let all = self.designs.iter().enumerate();
        let real = all.filter(|(_, run)| !run.is_claim_among(self.designs));
        let mut claims = Vec::from_iter(real.filter_map(|(at, run)| Some((at, Claim::of(run)?))));
        claims.order_by(|(_, a), (_, b)| b.by_importance(a));
        claims
    }

    /// The design to look at next, with its service: the recommended one, else that of a refuted claim.
    pub fn to_improve(&self) -> Option<(usize, &'a (String, ServiceOutcome))> {
        let has_choice = self.decision.is_some_and(|one| one.recommended.is_some());
        if has_choice {
            self.best()
        } else {
            self.focus()
        }
    }

    /// The design of the most important claim, if that does not hold.
    fn refuted_design(&self) -> Option<usize> {
        let (design, claim) = *self.claims().first()?;
        (claim.status == ClaimStatus::Fails).then_some(design)
    }

    /// The design whose downtime needs explaining: that of a refuted claim, else the best.
    fn focus(&self) -> Option<(usize, &'a (String, ServiceOutcome))> {
        let Some(index) = self.refuted_design() else {
            return self.best();
        };
        let claim = Claim::of(&self.designs[index])?;
        Some((index, to_explain(claim.design, &claim.services())?))
    }

    /// The recommended or closest design, else the most available one.
    fn best(&self) -> Option<(usize, &'a (String, ServiceOutcome))> {
        let decision = self.decision?;
        let featured = self
            .first_case()?
            .featured()
            .map(|(_, design)| &design.name);
        let key = |index: &usize| {
            let design = &decision.designs[*index];
            // The bits of non-negative floats sort like their values.
            let downtime = design
                .downtime_s_per_year
                .map(|time| time.estimate.abs().to_bits());
            (featured != Some(&design.name), !design.is_ranked, downtime)
        };
        let index = (0..decision.designs.len()).min_by_key(key)?;
        let mut services = self.designs[index].services.iter();
        Some((index, services.find(|(name, _)| *name == decision.service)?))
    }

    /// The decision, or with a list of conditions or goals that for their first values.
    pub fn first_case(&self) -> Option<&Decision> {
        let decision = self.decision?;
        Some((decision.cases.first()).map_or(decision, |case| &case.decision))
    }

    /// The name that a service has in the scenario of a design.
    pub fn own_name(&self, design: usize, service: &'a str) -> &'a str {
        self.designs[design].own_name(service)
    }

    /// Whether more simulation could change the choice.
    pub fn is_undecided(&self) -> bool {
        self.decision.is_some_and(|decision| {
            let mut all = decision
                .cases
                .iter()
                .map(|case| &case.decision)
                .chain([decision]);
            all.any(|decision| decision.close_rival.is_some())
        })
    }

    /// Whether a design costs more than the choice even at the ends of their intervals that favour it.
    fn is_far_behind(&self, design: usize) -> bool {
        let is_behind = || {
            let decision = self
                .decision
                .filter(|decision| decision.rule == DecisionRule::TotalCost)?;
            let (figures, (_, chosen)) = (&decision.designs[design], decision.featured()?);
            let error = |design: &DesignFigures| {
                let share = design.downtime_s_per_year?.half_width() / Nanos::SECONDS_PER_YEAR;
                Some(decision.prices?.of_downtime(share))
            };
            Some(
                figures.total_cost_per_year? - error(figures)?
                    > chosen.total_cost_per_year? + error(chosen)?,
            )
        };
        is_behind() == Some(true)
    }

    fn name(&self, design: usize) -> Option<Diagnostic> {
        Some(name(self.decision?.designs.get(design)?))
    }

    fn names(&self, designs: &[usize]) -> Diagnostic {
        listed(&Vec::from_iter(
            designs.iter().map(|index| self.name(*index)),
        ))
    }
}

/// The results with only the `requested` services; without any, all of them, or `main` alone if
/// that is all they share.
pub fn shown(designs: &[RunOutcome], requested: &[String]) -> Vec<RunOutcome> {
    if requested.is_empty() && designs.iter().any(|run| run.repeated_service().is_some()) {
        return designs.iter().map(RunOutcome::only_main).collect();
    }
    let mut shown = designs.to_vec();
    for design in &mut shown {
        design
            .services
            .retain(|(name, _)| requested.is_empty() || requested.contains(name));
    }
    shown
}

/// With the result of the search for reversals, if the decision has one.
pub fn of(compared: &Compared<'_>, wording: Wording) -> Summary {
    let designs = compared.designs;
    let Some(decision) = compared.decision.filter(|_| designs.len() > 1) else {
        return super::run::of(&designs[0], wording);
    };
    let mut summary = Summary::new(wording).with_assumptions(AssumptionStyle::OneLine {
        price: example_price(decision),
        price_of_data: price_of_data(decision),
        design: decision.featured().map(|(_, design)| design.name.clone()),
    });
    let verdict = Verdict::of(decision, wording);
    add_verdict(&mut summary, compared, decision, &verdict);
    let shown = table::shown_designs(compared, decision);
    let in_table = decision.restricted_to(&shown);
    table::add(&mut summary, compared, decision, &in_table, &shown);
    facts::add(&mut summary, compared, decision, &in_table, verdict.facts);
    cautions::add(&mut summary, compared, &in_table);
    summary
}

/// The verdict on the most important claim, and then the choice.
fn add_verdict(
    summary: &mut Summary,
    compared: &Compared<'_>,
    decision: &Decision,
    verdict: &Verdict,
) {
    let claims = compared.claims();
    if let Some((_, claim)) = claims.first().filter(|_| !decision.interrupted) {
        summary.verdict(claim.tone(), &claim.sentence(summary.language()));
    }
    let tone = match verdict.standing {
        Standing::Clear => Tone::Good,
        Standing::Open => Tone::Undecided,
        Standing::Missed => Tone::Bad,
    };
    summary.add_verdicts(tone, &verdict.lead);
    summary.add_verdicts(Tone::Undecided, weak_point::sentence(compared, decision));
    let mut remarks = compared.designs.iter().flat_map(RunOutcome::remarks);
    if remarks.any(|note| note.is("compare-spared-causes")) {
        summary.verdict(tone, &message("compare-unequal-causes"));
    }
    let others = claims.iter().skip(1).map(|(_, claim)| claim);
    let refuted = others.filter(|claim| claim.status == ClaimStatus::Fails);
    let refuted = Vec::from_iter(refuted.map(Claim::brief));
    let also = (!refuted.is_empty())
        .then(|| message("compare-other-claims").value("list", listed(&refuted)));
    summary.add_facts(Topic::Note, Shown::IfRoom, also);
}

/// What lost data is taken to cost. A reader needs it wherever money decides.
fn price_of_data(decision: &Decision) -> Option<Fact> {
    let has_rivals = decision.designs.iter().filter(|it| it.is_sound()).count() > 1;
    let is_by_total = decision.rule == DecisionRule::TotalCost && decision.recommended.is_some();
    let decides =
        is_by_total && has_rivals || decision.designs.iter().any(|it| it.loses_by_lost_writes);
    let shown = Shown::always_if(decides, Shown::IfRoom);
    Some(Topic::Assumed.with(shown, brief_prices_of_data(decision)?))
}

/// The price of an hour of downtime, if the choice rests on one that the user has not stated.
fn example_price(decision: &Decision) -> Option<String> {
    let first = decision.cases.first();
    let decision = first.map_or(decision, |case| &case.decision);
    let price = decision.example_downtime_cost_per_hour?;
    let is_used =
        decision.downtime_cost_per_hour.is_none() && decision.rule == DecisionRule::TotalCost;
    is_used.then(|| numbers::money_in(numbers::rounded(price, 3), &decision.currency))
}
