//! Dated peaks of demand, and the planning year in which they count. Every simulated year is a
//! sample of that year. See docs/reference/scenario/load.md#the-planning-year.

use crate::automaton::Nanos;

pub(super) const YEAR: Nanos = Nanos((Nanos::SECONDS_PER_YEAR * 1e9) as u64);
pub(super) const WEEK: Nanos = Nanos(7 * 86_400_000_000_000);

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
        if now < began + self.lasts {
            (true, began + self.lasts)
        } else {
            (false, next)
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

    /// The peak relative to a day 0 that is later by `day`. `None` if it is over by then.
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
    fn shifting_the_start_day_keeps_peak_dates() {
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
}
