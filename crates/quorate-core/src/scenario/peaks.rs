//! Dated peaks of demand, and the planning year in which they count. Every simulated year is a
//! sample of that year. See docs/reference/load.md#the-planning-year.

use super::traffic::Traffic;
use crate::automaton::Nanos;

const YEAR: Nanos = Nanos((Nanos::SECONDS_PER_YEAR * 1e9) as u64);
const WEEK: Nanos = Nanos(7 * 86_400_000_000_000);

/// A time of higher demand.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Peak {
    pub factor: f64,
    /// From day 0, which is the start of a simulation run.
    pub at: Nanos,
    pub lasts: Nanos,
    pub returns: Returns,
}

/// When a peak comes again.
#[derive(Clone, Copy, Debug, PartialEq)]
pub enum Returns {
    Never,
    Every(Nanos),
    /// Once in each simulated year, at the same time of the week.
    Yearly,
}

impl Peak {
    /// Whether it is under way at `now`, and when that changes.
    pub fn phase(&self, now: Nanos) -> (bool, Nanos) {
        if now < self.at {
            return (false, self.at);
        }
        let (began, next) = match self.returns {
            Returns::Never => (self.at, Nanos::NEVER),
            Returns::Every(period) => {
                let began = self.at + period.times((now - self.at).0 / period.0);
                (began, began + period)
            }
            Returns::Yearly => {
                let year = now.0 / YEAR.0;
                let year = year - u64::from(now < self.start_in(year));
                (self.start_in(year), self.start_in(year + 1))
            }
        };
        match now < began + self.lasts {
            true => (true, began + self.lasts),
            false => (false, next),
        }
    }

    /// Its start in a simulated year: the nearest whole number of weeks later that lies in that year.
    fn start_in(&self, year: u64) -> Nanos {
        let first_day = YEAR.times(year);
        let start = self.at + WEEK.times((first_day + Nanos(WEEK.0 / 2)).0 / WEEK.0);
        match start {
            _ if year == 0 => start,
            _ if start < first_day => start + WEEK,
            _ if start >= first_day + YEAR => start - WEEK,
            _ => start,
        }
    }

    /// The same peak for a day 0 that is so much later. None if it is over by then.
    pub(super) fn seen_from(self, day: Nanos) -> Option<Peak> {
        let (is_under_way, change) = self.phase(day);
        match (is_under_way, self.returns) {
            (true, Returns::Never) => Some(Peak {
                at: Nanos::ZERO,
                lasts: change - day,
                ..self
            }),
            (true, _) if day == self.at => Some(Peak {
                at: Nanos::ZERO,
                ..self
            }),
            (true, _) => self.seen_from(change).map(|next| Peak {
                at: next.at + (change - day),
                ..next
            }),
            (false, _) => (change != Nanos::NEVER).then(|| Peak {
                at: change - day,
                ..self
            }),
        }
    }
}

impl Traffic {
    /// The factor by which demand grows during the planning year. `after` fixes the demand.
    pub fn growth_in_planning_year(&self) -> f64 {
        self.growth.filter(|_| !self.states_after).unwrap_or(1.0)
    }

    /// The peaks that begin after the planning year.
    pub fn later_peaks(&self) -> impl Iterator<Item = &Peak> {
        self.peaks.iter().filter(|peak| peak.at >= YEAR)
    }

    /// The peaks of the planning year as simulations see them, each with the growth until its date.
    pub fn simulated_peaks(&self) -> Vec<Peak> {
        let growth = self.growth_in_planning_year();
        let mut all = Vec::new();
        for peak in self.peaks.iter().filter(|peak| peak.at < YEAR) {
            let period = match peak.returns {
                Returns::Every(period) if period <= WEEK || (period < YEAR && growth == 1.0) => {
                    all.push(*peak);
                    continue;
                }
                Returns::Every(period) => period,
                Returns::Never | Returns::Yearly => YEAR,
            };
            let starts = (0..).map(|round| peak.at + period.times(round));
            all.extend(starts.take_while(|at| *at < YEAR).map(|at| Peak {
                factor: peak.factor * libm::pow(growth, at.years()),
                at,
                lasts: peak.lasts.min(YEAR - at),
                returns: Returns::Yearly,
            }));
        }
        all
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const DAY: Nanos = Nanos(WEEK.0 / 7);

    fn peak(at: Nanos, lasts: Nanos, returns: Returns) -> Peak {
        Peak {
            factor: 2.0,
            at,
            lasts,
            returns,
        }
    }

    #[test]
    fn a_peak_returns_only_if_it_has_a_period() {
        let once = peak(Nanos(10), Nanos(5), Returns::Never);
        assert_eq!(once.phase(Nanos(9)), (false, Nanos(10)));
        assert_eq!(once.phase(Nanos(10)), (true, Nanos(15)));
        assert_eq!(once.phase(Nanos(15)), (false, Nanos::NEVER));
        let often = peak(Nanos(10), Nanos(5), Returns::Every(Nanos(100)));
        assert_eq!(often.phase(Nanos(15)), (false, Nanos(110)));
        assert_eq!(often.phase(Nanos(214)), (true, Nanos(215)));
    }

    #[test]
    fn a_dated_peak_begins_once_in_each_year_at_the_same_time_of_the_week() {
        for at in [Nanos(600), DAY.times(330), DAY.times(365)] {
            let dated = peak(at, Nanos(1000), Returns::Yearly);
            let mut now = Nanos::ZERO;
            for year in 0..200 {
                let (is_under_way, start) = dated.phase(now);
                assert!(!is_under_way);
                assert_eq!((start.0 / YEAR.0, start.0 % WEEK.0), (year, at.0 % WEEK.0));
                now = dated.phase(start).1;
                assert_eq!(now, start + dated.lasts);
            }
        }
    }

    #[test]
    fn a_later_day_0_keeps_the_dates() {
        let at = |peak: Peak, day| Some(peak.seen_from(DAY.times(day))?.at.0 / DAY.0);
        let once = peak(DAY.times(500), DAY.times(2), Returns::Never);
        assert_eq!(
            [0, 365, 501, 502].map(|day| at(once, day)),
            [Some(500), Some(135), Some(0), None]
        );
        let monthly = peak(Nanos::ZERO, DAY.times(2), Returns::Every(DAY.times(30)));
        assert_eq!(
            [0, 31, 45].map(|day| at(monthly, day)),
            [0, 29, 15].map(Some)
        );
    }

    #[test]
    fn only_the_peaks_of_the_planning_year_are_simulated_and_they_grow_until_their_date() {
        let half = Nanos(YEAR.0 / 2);
        let mut traffic = Traffic {
            growth: Some(4.0),
            peaks: Vec::from([half, YEAR].map(|at| peak(at, DAY, Returns::Never))),
            ..Traffic::default()
        };
        let factors = |traffic: &Traffic| {
            Vec::from_iter(traffic.simulated_peaks().iter().map(|peak| peak.factor))
        };
        assert_eq!(factors(&traffic), [4.0]);
        traffic.states_after = true;
        assert_eq!(factors(&traffic), [2.0]);
    }
}
