//! Lists the assumed defaults of a design, each with its lowest and its highest plausible value.

use crate::api::compare::candidates::Entrant;
use quorate_core::scenario::defaults::DefaultBasis;
use quorate_core::scenario::question::knowable::Knowable;
use quorate_core::scenario::range::{Range, UPPER_SCORE, rounded};
use quorate_core::scenario::read::settings::Setting;
use quorate_core::scenario::{Scenario, refused};

/// The factors for an exact value. The second applies where the software refuses the first.
pub const FACTORS: [f64; 2] = [10.0, 3.0];

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Extreme {
    Low,
    High,
}

impl Extreme {
    /// Most defaults are times that do harm when they are long, so a group fails soonest in this order.
    pub const BOTH: [Extreme; 2] = [Extreme::High, Extreme::Low];

    /// The factor, or its reciprocal.
    pub fn factor(self, factor: f64) -> f64 {
        match self {
            Extreme::Low => factor.recip(),
            Extreme::High => factor,
        }
    }
}

/// A time, rate, amount or probability that neither a vendor nor a measurement supplies.
pub struct AssumedDefault {
    pub path: String,
    pub assumed: String,
    /// The label of its range, if it has one.
    pub range: Option<String>,
    /// None where the design refuses every value that was tried.
    low: Option<String>,
    high: Option<String>,
}

impl AssumedDefault {
    pub fn at(&self, end: Extreme) -> Option<&String> {
        match end {
            Extreme::Low => self.low.as_ref(),
            Extreme::High => self.high.as_ref(),
        }
    }
}

/// Leaves out the `searched` inputs, because `compare` itself names their reversals.
pub fn of(entrant: &Entrant, searched: &[Knowable]) -> Vec<AssumedDefault> {
    let (design, scenario) = (&entrant.design, entrant.design.scenario());
    let variant = design.variant();
    let is_searched = |setting: &Setting| {
        let alone = [(setting.path.clone(), String::new())];
        let mut inputs = searched.iter();
        inputs.any(|input| input.without_overrides(&variant, &alone).is_empty())
    };
    let mut settings = variant.settings(scenario).unwrap();
    settings.retain(|one| one.is_continuous() && is_assumed(one, scenario) && !is_searched(one));
    let with_ends = |setting: Setting| {
        let mut ranges = scenario.ranges().iter();
        let range = ranges.find(|range| setting.has_range(&range.label()));
        let is_accepted = |value: &String| {
            let changed = design.with(&setting.path, value);
            changed.is_ok_and(|changed| {
                changed.builds() && refused::newly(scenario, changed.scenario()).is_none()
            })
        };
        let [high, low] = Extreme::BOTH.map(|end| match range {
            Some(range) => end_of_range(&setting, range, end).filter(is_accepted),
            None => (FACTORS.iter())
                .filter_map(|factor| scaled(&setting, end.factor(*factor)))
                .find(is_accepted),
        });
        AssumedDefault {
            range: range.map(Range::label),
            path: setting.path,
            assumed: setting.value,
            low,
            high,
        }
    };
    settings.into_iter().map(with_ends).collect()
}

/// Only the parameters of software state a basis. All that a profile or a template adds counts as assumed.
fn is_assumed(setting: &Setting, scenario: &Scenario) -> bool {
    let mut protocols = scenario.protocols.iter();
    let Some(protocol) = protocols.find(|one| Some(&one.name) == setting.protocol.as_ref()) else {
        return true;
    };
    let all = &protocol.parameters;
    let keys = all.iter().map(|(key, _)| key);
    let matching = keys.filter(|key| setting.path.ends_with(&format!(".{key}")));
    let key = matching.max_by_key(|key| key.len());
    key.is_none_or(|key| all.default_basis(key, all.release()) == DefaultBasis::Assumed)
}

fn end_of_range(setting: &Setting, range: &Range, end: Extreme) -> Option<String> {
    let score = match end {
        Extreme::Low => -UPPER_SCORE,
        Extreme::High => UPPER_SCORE,
    };
    if setting.value.starts_with('{') {
        // The range is the mean of a distribution, whose shape stays.
        setting.written(range.value(score) / range.value(0.0))
    } else {
        Some(range.text(score))
    }
}

/// A probability changes its odds by the factor, and so stays below 1.
fn scaled(setting: &Setting, factor: f64) -> Option<String> {
    let Some(probability) = setting.probability() else {
        return setting.written(factor);
    };
    let odds = factor * probability / (1.0 - probability);
    let changed = odds / (1.0 + odds);
    let percent = rounded(100.0 * changed, if changed > 0.9 { 4 } else { 2 });
    Some(if setting.value.ends_with('%') {
        format!("{percent}%")
    } else {
        rounded(percent / 100.0, 4).to_string()
    })
}
