//! Each design's downtime by a few groups of causes, for the figure of a comparison and for the lab.

use crate::analysis::decision::Decision;
use crate::report::text::decision::{DecisionText, floor};
use crate::report::text::{forecast, numbers};
use quorate_core::diagnostic::{Language, Wording};
use quorate_core::grouping::distinct;
use quorate_core::sort::Sort;
use quorate_engine::estimate::{Estimate, FEWEST};
use quorate_runner::record::{RunOutcome, ServiceOutcome};
use serde::Serialize;
use std::collections::BTreeMap;

/// Groups with a colour of their own. Smaller ones count as "other".
const MAX_GROUPS: usize = 5;
/// So does a group below this share in every design.
const NEGLIGIBLE: f64 = 0.01;
/// Causes that the key names for the common group.
const MAX_NAMED: usize = 3;
/// The title compares two designs if one has this many times the downtime of the other.
const CONTRAST: f64 = 2.0;
/// It names the common causes first if they have this share of the downtime.
const NOTABLE_COMMON: f64 = 0.25;

/// What the figure shows.
#[derive(Debug, Serialize)]
pub struct ByCause {
    /// The finding, if there is one.
    pub title: String,
    pub subtitle: String,
    /// With their names.
    pub groups: Vec<(CauseGroup, String)>,
    pub bars: Vec<CauseBar>,
    /// What the bars leave out.
    pub note: Option<String>,
}

/// A group of causes. Each has the same colour in every figure.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize)]
#[serde(rename_all = "kebab-case")]
pub enum CauseGroup {
    /// It strikes all nodes alike. It comes first, so that it lines up from bar to bar.
    Common,
    Infrastructure,
    Maintenance,
    Gray,
    Overload,
    FailedFailover,
    Overlapping,
    OneServer,
    Other,
}

#[derive(Clone, Debug, Serialize)]
pub struct CauseBar {
    pub design: String,
    /// The sum in words.
    pub total: String,
    pub is_recommended: bool,
    /// Seconds a year, for each of [`ByCause::groups`].
    pub seconds: Vec<f64>,
}

/// The downtime of one design, as its table has it.
struct Downtime<'a> {
    design: String,
    service: &'a ServiceOutcome,
    total_s: Estimate,
    /// They add up to the total, or to its upper limit if only that is known.
    by_group_s: BTreeMap<CauseGroup, f64>,
    /// The part of the total that more nodes do not remove.
    floor_s: f64,
    is_recommended: bool,
}

impl Downtime<'_> {
    fn of_group(&self, group: CauseGroup) -> f64 {
        self.by_group_s.get(&group).copied().unwrap_or_default()
    }

    fn length_s(&self) -> f64 {
        numbers::shown_value(&self.total_s)
    }

    fn text(&self, language: Language) -> String {
        language.times(&numbers::duration(&self.total_s))
    }
}

/// `runs` are the results of the designs of the decision, in its order. None if no design has a downtime.
pub fn of(runs: &[RunOutcome], decision: &Decision, language: Language) -> Option<ByCause> {
    let text = DecisionText::of(decision, Wording::neutral(language));
    let mut designs = downtimes(runs, decision, &text.designs);
    designs.first()?;
    let groups = fold_small_groups(&mut designs);
    let names = groups.iter().map(|it| name(*it, &designs, language));
    let bar = |design: &Downtime<'_>| CauseBar {
        design: design.design.clone(),
        total: design.text(language),
        is_recommended: design.is_recommended,
        seconds: groups.iter().map(|it| design.of_group(*it)).collect(),
    };
    // Designs under different conditions do not compete, and a partial result has no finding.
    let has_finding = decision.cases.is_empty() && !decision.interrupted;
    let finding = finding(&designs, language).filter(|_| has_finding);
    Some(ByCause {
        title: finding.unwrap_or_else(|| text!("figure-causes-title", language)),
        subtitle: text!("figure-causes-subtitle", language, service = text.service),
        groups: groups.iter().copied().zip(names).collect(),
        bars: designs.iter().map(bar).collect(),
        note: (decision.is_by_requests).then(|| text!("figure-causes-without-requests", language)),
    })
}

fn downtimes<'a>(
    runs: &'a [RunOutcome],
    decision: &Decision,
    names: &[String],
) -> Vec<Downtime<'a>> {
    let times = decision
        .designs
        .iter()
        .filter_map(|it| it.downtime_s_per_year);
    let times = Vec::from_iter(times);
    let decisions = || {
        decision
            .cases
            .iter()
            .map(|case| &case.decision)
            .chain([decision])
    };
    let designs = decision.designs.iter().zip(runs).zip(names).enumerate();
    let ranked = designs.filter(|(_, ((figures, _), _))| figures.is_ranked);
    let downtimes = ranked.filter_map(|(index, ((figures, run), name))| {
        let service = run.service(&decision.service)?;
        let total_s = numbers::among(figures.downtime_s_per_year?, &times);
        let length_s = numbers::shown_value(&total_s);
        let by_group_s = if numbers::is_bound(&total_s) || has_few_outages(run, service) {
            BTreeMap::from([(CauseGroup::Other, length_s)])
        } else {
            divided(service, length_s)
        };
        let downtime = Downtime {
            design: name.clone(),
            service,
            total_s,
            by_group_s,
            floor_s: floor::seconds(decision, runs, index)?,
            is_recommended: decisions().any(|it| it.recommended.as_ref() == Some(&figures.name)),
        };
        length_s.is_finite().then_some(downtime)
    });
    downtimes.collect()
}

/// Whether a plain simulation saw too few outages to divide them among causes.
fn has_few_outages(run: &RunOutcome, service: &ServiceOutcome) -> bool {
    run.engine == "simulate"
        && service.expected.is_none()
        && service.outages_after_fault.is_some()
        && service
            .outage_s
            .is_none_or(|lengths| lengths.count < FEWEST)
}

/// Divides a downtime by the risk table, or else by the root causes.
fn divided(service: &ServiceOutcome, total_s: f64) -> BTreeMap<CauseGroup, f64> {
    let mut weights = BTreeMap::<CauseGroup, f64>::new();
    for risk in service.expected_risks() {
        let group = if risk.is_common_to_all_nodes {
            CauseGroup::Common
        } else if risk.with_second_fault {
            CauseGroup::Overlapping
        } else {
            group_of(risk.kind)
        };
        *weights.entry(group).or_default() += risk.downtime_s_per_year.estimate;
    }
    if weights.is_empty() {
        for root in &service.expected_causes().root_causes {
            *weights.entry(group_of(root.kind)).or_default() += root.share;
        }
    }
    weights.retain(|_, weight| *weight > 0.0);
    if weights.is_empty() {
        weights.insert(CauseGroup::Other, 1.0);
    }
    let factor = total_s / weights.values().sum::<f64>();
    weights.values_mut().for_each(|weight| *weight *= factor);
    weights
}

fn group_of(kind: &str) -> CauseGroup {
    match kind {
        "server_crash" | "primary_crash" | "active_crash" | "server_return" | "process_crash"
        | "process_hang" | "protocol_fault" => CauseGroup::OneServer,
        "overlapping_crashes" | "shock" => CauseGroup::Overlapping,
        "failed_failover" => CauseGroup::FailedFailover,
        "maintenance" | "bad_release" | "failed_maintenance" | "wrong_node" | "human_error" => {
            CauseGroup::Maintenance
        }
        "component" | "partition" | "dependency" => CauseGroup::Infrastructure,
        "gray_failure" => CauseGroup::Gray,
        "load" => CauseGroup::Overload,
        _ => CauseGroup::Other,
    }
}

/// Moves the groups that matter least in any design into "other", and returns those that remain.
fn fold_small_groups(designs: &mut [Downtime<'_>]) -> Vec<CauseGroup> {
    let present = |designs: &[Downtime<'_>]| {
        let mut groups = distinct(designs.iter().flat_map(|it| it.by_group_s.keys().copied()));
        groups.order();
        groups
    };
    let importance = |group: CauseGroup| match group {
        CauseGroup::Common => f64::INFINITY,
        CauseGroup::Other => 0.0,
        _ => (designs.iter().map(|it| it.of_group(group) / it.length_s())).fold(0.0, f64::max),
    };
    let mut kept = present(designs);
    kept.retain(|group| importance(*group) >= NEGLIGIBLE);
    kept.order_by(|a, b| importance(*b).total_cmp(&importance(*a)));
    kept.truncate(MAX_GROUPS);
    for design in designs.iter_mut() {
        for (group, seconds) in std::mem::take(&mut design.by_group_s) {
            let group = if kept.contains(&group) {
                group
            } else {
                CauseGroup::Other
            };
            *design.by_group_s.entry(group).or_default() += seconds;
        }
    }
    present(designs)
}

fn name(group: CauseGroup, designs: &[Downtime<'_>], language: Language) -> String {
    match group {
        CauseGroup::Common => {
            text!(
                "figure-group-common",
                language,
                names = common_causes(designs, language)
            )
        }
        CauseGroup::Infrastructure => text!("figure-group-infrastructure", language),
        CauseGroup::Maintenance => text!("figure-group-maintenance", language),
        CauseGroup::Gray => text!("figure-group-gray", language),
        CauseGroup::Overload => text!("figure-group-overload", language),
        CauseGroup::FailedFailover => text!("figure-group-failover", language),
        CauseGroup::Overlapping => text!("figure-group-several", language),
        CauseGroup::OneServer => text!("figure-group-one-server", language),
        CauseGroup::Other => text!("figure-group-other", language),
    }
}

/// What strikes all nodes, the largest first.
fn common_causes(designs: &[Downtime<'_>], language: Language) -> Vec<String> {
    let risks = designs.iter().flat_map(|it| it.service.expected_risks());
    let mut risks = Vec::from_iter(risks.filter(|risk| risk.is_common_to_all_nodes));
    risks.order_by(|a, b| {
        (b.downtime_s_per_year.estimate).total_cmp(&a.downtime_s_per_year.estimate)
    });
    let mut names = distinct(risks.iter().map(|risk| language.part(&risk.subject)));
    if names.len() > MAX_NAMED {
        names.splice(MAX_NAMED.., ["…".to_owned()]);
    }
    names
}

/// What the bars show about the recommended design, or else about the one with the least downtime.
fn finding(designs: &[Downtime<'_>], language: Language) -> Option<String> {
    let by_length = |a: &&Downtime<'_>, b: &&Downtime<'_>| a.length_s().total_cmp(&b.length_s());
    let (best, worst) = (
        designs.iter().min_by(by_length)?,
        designs.iter().max_by(by_length)?,
    );
    let subject = designs.iter().find(|it| it.is_recommended).unwrap_or(best);
    let (design, total) = (&subject.design, subject.text(language));
    let common_s = subject.floor_s;
    // Only what the confidence intervals separate is a contrast.
    let exceeds = |more: &Downtime<'_>, less: &Downtime<'_>| {
        more.length_s() >= CONTRAST * less.length_s() && more.total_s.low > less.total_s.high
    };
    let contrast = |other: &Downtime<'_>| {
        let (other_total, other) = (other.text(language), &other.design);
        text!(
            "figure-causes-contrast",
            language,
            design,
            total,
            other,
            other_total
        )
    };
    let groups = subject.by_group_s.iter();
    let (largest, _) = groups.max_by(|a, b| a.1.total_cmp(b.1))?;
    if common_s > 0.95 * subject.length_s() {
        Some(text!("figure-causes-all-common", language, design, total))
    } else if common_s > NOTABLE_COMMON * subject.length_s() {
        let common = language.times(&forecast::duration(common_s));
        Some(text!(
            "figure-causes-common",
            language,
            design,
            common,
            total
        ))
    } else if exceeds(subject, best) {
        Some(contrast(best))
    } else if exceeds(worst, subject) {
        Some(contrast(worst))
    } else {
        let cause = name(*largest, designs, language);
        (*largest != CauseGroup::Other)
            .then(|| text!("figure-causes-largest", language, design, total, cause))
    }
}
