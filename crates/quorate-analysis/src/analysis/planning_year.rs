//! The planning year, for which every command judges targets and limits: the year from day 0, with
//! its growth and its dated peaks. See docs/reference/scenario/load.md#the-planning-year.

use crate::analysis::capacity::trend::{DAYS_PER_YEAR, Trend, surges};
use quorate_core::scenario::Scenario;
use serde::{Deserialize, Serialize};

/// The busiest day of the planning year.
#[derive(Clone, Copy, Debug, PartialEq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct BusiestDay {
    /// Days from day 0.
    pub day: f64,
    /// Its demand as a multiple of that of day 0 without peaks.
    pub factor: f64,
}

impl BusiestDay {
    /// None if no day is busier than day 0.
    #[doc(hidden)]
    pub fn of(scenario: &Scenario) -> Option<BusiestDay> {
        let traffic = &scenario.traffic;
        let trend = Trend::new(traffic.growth_in_planning_year(), &surges(traffic));
        let (day, factor) = trend.busiest_before(DAYS_PER_YEAR);
        // A growing demand is highest at the very end of a day.
        let day = if trend.grows() {
            day.ceil() - 1.0
        } else {
            day.floor()
        };
        (factor > 1.0 && scenario.behaviours().next().is_some())
            .then_some(BusiestDay { day, factor })
    }
}

/// The highest demand of the planning year, as a multiple of that of day 0.
pub fn surge(scenario: &Scenario) -> f64 {
    BusiestDay::of(scenario).map_or(1.0, |busiest| busiest.factor)
}

/// The utilisation limit, if the scenario states one. It is then a target, with all nodes up.
pub fn stated_limit(scenario: &Scenario) -> Option<f64> {
    (scenario.has_demand() && scenario.traffic.states_limit).then_some(scenario.load.limit)
}
