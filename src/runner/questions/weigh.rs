//! What a change of a design is worth for one service: few replications first, and twice as many as long as
//! those leave it open.

use crate::estimate::Estimate;
use crate::runner::downtime::{self, Budget};
use crate::runner::{Begun, Effort, Looks, RunError, RunOutcome, Watcher, paired};
use crate::scenario::{Files, Scenario};

/// A service of a design beside which changes are laid.
pub struct Scales<'a> {
    /// Its name.
    pub service: &'a str,
    /// The design itself: its replications, and the best that is known of the service.
    pub before: &'a RunOutcome,
    /// Where scenarios find their files.
    pub files: &'a dyn Files,
    /// How much is played of a change that stays open.
    pub effort: &'a Effort,
}

/// A changed design with the best that is known of the service, and the share of time that the change
/// saves; none where the design does not have the service.
pub struct Weighed {
    pub run: RunOutcome,
    pub saved: Option<Estimate>,
}

impl Scales<'_> {
    /// Weighs a changed design, of which the `first` replications may have been played; they are enough
    /// where they show what the change is worth, and `decides` says so of the downtime that is left.
    pub(super) fn weigh(
        &self,
        changed: &Scenario,
        first: Option<Begun>,
        decides: &dyn Fn(&Estimate) -> bool,
        watcher: &dyn Watcher,
    ) -> Result<Weighed, RunError> {
        let Some(first) = first else {
            return self.weigh_all(changed, watcher);
        };
        let mut run = first.so_far();
        let is_all = run.replications >= self.effort.replications;
        if !is_all && let Some(seen) = paired::first_look(self.before, &run, self.service) {
            return match seen.is_clear && decides(&seen.down) {
                true => Ok(self.as_seen(run, &seen)),
                false => {
                    self.weigh_from(Some(first), 2 * run.replications, changed, decides, watcher)
                }
            };
        }
        // Outages that are too rare for replications are known by other engines.
        self.settle(&mut run, changed, watcher)?;
        let weighed = self.weighed(run);
        if is_all || self.is_enough(&weighed, decides) {
            return Ok(weighed);
        }
        self.weigh_all(changed, watcher)
    }

    /// The same where replications show the outages, with a look after the `first` ones.
    pub(super) fn weigh_from(
        &self,
        begun: Option<Begun>,
        first: u64,
        changed: &Scenario,
        decides: &dyn Fn(&Estimate) -> bool,
        watcher: &dyn Watcher,
    ) -> Result<Weighed, RunError> {
        let clear = |run: &RunOutcome| {
            let seen = paired::first_look(self.before, run, self.service)?;
            (run.replications < self.effort.replications && seen.is_clear && decides(&seen.down))
                .then_some(seen)
        };
        let looks = Looks {
            begun,
            first,
            is_enough: &|run| clear(run).is_some(),
        };
        let mut run =
            crate::runner::run_until(changed, self.files, self.effort, Some(looks), watcher)?
                .finish();
        if let Some(seen) = clear(&run) {
            return Ok(self.as_seen(run, &seen));
        }
        // Who asks for so few does not want to wait for other engines where these decide.
        if run.replications < paired::FEWEST {
            let weighed = self.weighed(run);
            if self.is_enough(&weighed, decides) {
                return Ok(weighed);
            }
            run = weighed.run;
        }
        self.settle(&mut run, changed, watcher)?;
        Ok(self.weighed(run))
    }

    fn as_seen(&self, mut run: RunOutcome, seen: &paired::Seen) -> Weighed {
        let mut services = run.services.iter_mut();
        if let Some((_, found)) = services.find(|(name, _)| name == self.service) {
            found.put_downtime(seen.down);
        }
        let saved = Some(seen.saved);
        Weighed { run, saved }
    }

    fn is_enough(&self, weighed: &Weighed, decides: &dyn Fn(&Estimate) -> bool) -> bool {
        let of = |run: &RunOutcome| Some(run.service(self.service)?.unavailability);
        let both = of(self.before).zip(of(&weighed.run)).zip(weighed.saved);
        both.is_some_and(|((before, down), saved)| {
            paired::is_clear(&saved, before.estimate) && decides(&down)
        })
    }

    fn weigh_all(&self, changed: &Scenario, watcher: &dyn Watcher) -> Result<Weighed, RunError> {
        let mut run = crate::runner::run(changed, self.files, self.effort, watcher)?;
        self.settle(&mut run, changed, watcher)?;
        Ok(self.weighed(run))
    }

    fn settle(
        &self,
        run: &mut RunOutcome,
        changed: &Scenario,
        watcher: &dyn Watcher,
    ) -> Result<(), RunError> {
        let (budget, asked) = (&Budget::AMONG_MANY, &|name: &str| name == self.service);
        downtime::settle(
            run,
            changed,
            self.files,
            self.effort,
            asked,
            budget,
            watcher,
        )
    }

    fn weighed(&self, run: RunOutcome) -> Weighed {
        let saved = paired::unavailability(self.before, &run, self.service);
        Weighed { run, saved }
    }
}
