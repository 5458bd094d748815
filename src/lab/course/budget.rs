//! Design challenges: reach an availability with priced options and a budget.

use super::{Verdict, feedback};
use crate::api::{self, NoProgress, RunOptions};
use crate::lab::failed::Failed;
use crate::lab::language::Language;
use crate::lab::loaded::LoadedCluster;
use quorate_analysis::report::causes;
use quorate_core::diagnostic::message;
use serde::{Deserialize, Serialize};
use serde_json::{Map, Value};

#[derive(Deserialize, Serialize)]
#[serde(deny_unknown_fields)]
pub(super) struct Rules {
    availability: f64,
    pub limit: u32,
    choices: Vec<Choice>,
}

#[derive(Deserialize, Serialize)]
#[serde(deny_unknown_fields)]
struct Choice {
    label: String,
    variable: String,
    options: Vec<Offer>,
}

#[derive(Deserialize, Serialize)]
#[serde(deny_unknown_fields)]
struct Offer {
    value: u32,
    price: u32,
}

impl Rules {
    /// Sets the scenario's variables to the chosen options, and returns their cost.
    pub fn choose(
        &self,
        chosen: &[usize],
        variables: &mut Map<String, Value>,
    ) -> Result<u32, String> {
        let count = self.choices.len();
        if chosen.len() != count {
            return Err(format!(
                "`choices` needs {count} indices, one for each choice"
            ));
        }
        let mut cost = 0;
        for (choice, index) in self.choices.iter().zip(chosen) {
            let offer = choice.options.get(*index).ok_or_else(|| {
                let (name, count) = (&choice.variable, choice.options.len());
                format!("`choices`: {name} has no option {index}; give an index below {count}")
            })?;
            variables.insert(choice.variable.clone(), offer.value.into());
            cost += offer.price;
        }
        Ok(cost)
    }

    /// Every way to choose, as the index of one option for each choice.
    #[cfg(feature = "terminal")]
    pub fn combinations(&self) -> Vec<Vec<usize>> {
        let mut all = vec![Vec::new()];
        for choice in &self.choices {
            let extended = |chosen: Vec<usize>| {
                (0..choice.options.len()).map(move |option| [&chosen[..], &[option]].concat())
            };
            all = all.into_iter().flat_map(extended).collect();
        }
        all
    }

    pub fn judge(
        &self,
        loaded: &LoadedCluster,
        cost: u32,
        language: &Language,
    ) -> Result<Value, Failed> {
        if cost > self.limit {
            let over = message("course-over-budget")
                .value("cost", cost)
                .value("limit", self.limit);
            return Ok(feedback(Verdict::Refused, &[over], language));
        }
        let run = api::run(
            loaded.design(),
            &RunOptions::default(),
            &NoProgress::default(),
        )?;
        let service = run.outcome.services.first();
        let (_, service) = service.ok_or_else(|| Failed::says("the challenge has no service"))?;
        let down = service.unavailability;
        let verdict = verdict(down.low, down.high, 1.0 - self.availability);
        let result = match verdict {
            Verdict::Met => message("course-target-met"),
            Verdict::Missed => message("course-target-missed"),
            _ => message("course-target-undecided"),
        };
        let mut reasons = vec![result.value("target", self.availability)];
        let cause = causes::main_cause(&service.causes, language.of_texts());
        reasons.extend(cause.map(|cause| message("course-downtime").value("cause", cause)));
        Ok(feedback(verdict, &reasons, language))
    }
}

/// Compares an interval of unavailability with the most that is allowed.
fn verdict(low: f64, high: f64, allowed: f64) -> Verdict {
    if high <= allowed {
        Verdict::Met
    } else if low > allowed {
        Verdict::Missed
    } else {
        Verdict::Undecided
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_target_is_met_only_by_the_whole_interval() {
        assert_eq!(verdict(1e-5, 9e-5, 1e-4), Verdict::Met);
        assert_eq!(verdict(1e-5, 2e-4, 1e-4), Verdict::Undecided);
        assert_eq!(verdict(0.0, f64::NAN, 1e-4), Verdict::Undecided);
        assert_eq!(verdict(2e-4, 3e-4, 1e-4), Verdict::Missed);
    }
}
