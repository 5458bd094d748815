//! Searches the cheapest design that meets targets: numbers of nodes, and changes laid over
//! each.
//!
//! For each number of nodes the design itself is run, then each change by itself. Changes
//! that certainly help are put together, the cheapest minute first, until the targets are
//! met or nothing is left. All run on the same random numbers. What is not tried is said.

use super::part::{Read, told};
use super::weigh::{Scales, Weighed};
use crate::engine::loss::Loss;
use crate::estimate::{Estimate, Quantiles};
use crate::runner::downtime::{self, Budget};
use crate::runner::load::{self, Question};
use crate::runner::share::Shares;
use crate::runner::{Effort, Looks, RunError, RunOutcome, Watcher, paired, run_until};
use crate::scenario::{Files, Scenario};
use crate::sort::OrderBy;
use std::sync::atomic::Ordering;

/// The first look at a design has this part of the replications.
const PART: u64 = 4;
/// Changes that are put together at most.
const MOST_CHANGES: usize = 4;

/// What a design has to reach.
#[derive(Clone, Debug)]
pub struct Targets {
    /// The service.
    pub service: String,
    /// Its availability, by the low end of the interval.
    pub availability: f64,
    /// The 99th percentile of failovers in seconds, by the high end of its interval.
    pub failover_s: Option<f64>,
    /// The busiest node after the loss of so many, 1 is all that it has.
    pub utilisation: Option<(f64, usize)>,
}

/// A change that may be laid over a design.
#[derive(Clone, Debug)]
pub struct Change {
    /// A short name.
    pub id: String,
    /// What is different, in words.
    pub text: String,
    /// What it costs in a year.
    pub cost_per_year: f64,
}

/// The scenario with some of the changes, by their places, or why there is none.
pub type Changed<'a> = dyn Fn(&[usize]) -> Result<Scenario, String> + 'a;

/// One number of nodes, and what may be changed.
pub struct Size<'a> {
    /// Nodes of the group that is resized.
    pub nodes: u64,
    /// What so many cost in a year.
    pub cost_per_year: f64,
    /// The changes that suit it.
    pub changes: Vec<Change>,
    /// The scenario with some of the changes, by their places, or why there is none.
    pub scenario: Box<Changed<'a>>,
}

/// What was found about one design.
#[derive(Clone, Debug)]
pub struct Assessed {
    /// Nodes of the group that is resized.
    pub nodes: u64,
    /// The changes that it has.
    pub changes: Vec<Change>,
    /// What it costs in a year.
    pub cost_per_year: f64,
    /// What was found, or why it could not be run.
    pub found: Result<Measured, String>,
}

/// The numbers that targets are about.
#[derive(Clone, Debug)]
pub struct Measured {
    /// Share of time in which the service is not up.
    pub unavailability: Estimate,
    /// The 99th percentile of failovers in seconds with its high end, where there were any.
    pub failover_s: Option<(f64, f64)>,
    /// What a reader should know about these numbers.
    pub remarks: Vec<String>,
    /// The busiest node after the losses; none where no service has a demand, or nobody
    /// is left.
    pub utilisation: Option<f64>,
    /// The targets that it misses, in words.
    pub misses: Vec<String>,
}

/// Everything that was tried.
pub struct Planned {
    /// The designs, in the order in which they were tried.
    pub tried: Vec<Assessed>,
    /// Was it stopped before it was complete?
    pub interrupted: bool,
}

/// Searches.
pub fn plan(
    sizes: &[Size<'_>],
    files: &dyn Files,
    targets: &Targets,
    effort: &Effort,
    watcher: &dyn Watcher,
) -> Result<Planned, RunError> {
    search(sizes, files, targets, effort, false, watcher)
}

/// The same; with `soon` no more replications of a change than it takes to see what it is worth.
pub fn search(
    sizes: &[Size<'_>],
    files: &dyn Files,
    targets: &Targets,
    effort: &Effort,
    soon: bool,
    watcher: &dyn Watcher,
) -> Result<Planned, RunError> {
    let mut search = Search {
        files,
        targets,
        effort,
        soon,
        watcher,
        most: sizes.iter().map(|s| s.changes.len() + MOST_CHANGES).sum(),
        tried: Vec::new(),
    };
    for size in sizes {
        search.size(size)?;
    }
    let interrupted = watcher.stop().load(Ordering::Relaxed);
    if interrupted && search.tried.is_empty() {
        return Err(RunError::Interrupted);
    }
    Ok(Planned {
        tried: search.tried,
        interrupted,
    })
}

/// What was played of a design.
struct Played {
    /// The part that the service depends on, in words.
    part: String,
    run: RunOutcome,
    /// What the change saves.
    saved: Option<Estimate>,
}

struct Search<'a> {
    files: &'a dyn Files,
    targets: &'a Targets,
    effort: &'a Effort,
    soon: bool,
    watcher: &'a dyn Watcher,
    /// Designs that are tried at most.
    most: usize,
    tried: Vec<Assessed>,
}

impl Search<'_> {
    fn size(&mut self, size: &Size<'_>) -> Result<(), RunError> {
        let Some(base) = self.assess(size, &[], None)? else {
            return Ok(());
        };
        let mut helpful: Vec<(usize, f64)> = Vec::new();
        for index in 0..size.changes.len() {
            let Some(one) = self.assess(size, &[index], Some(&base))? else {
                continue;
            };
            if let Some(saved) = one.saved.filter(|saved| saved.low > 0.0) {
                let cost = size.changes[index].cost_per_year.max(1.0);
                helpful.push((index, saved.estimate / cost));
            }
        }
        helpful.order_by(|(_, a), (_, b)| b.total_cmp(a));
        // Changes that are worth most for their price together, one more each time.
        for count in 2..=helpful.len().min(MOST_CHANGES) {
            let mut chosen: Vec<usize> = helpful[..count].iter().map(|(index, _)| *index).collect();
            chosen.sort_unstable();
            self.assess(size, &chosen, Some(&base))?;
            let is_met = self.tried.last().is_some_and(|tried| {
                tried
                    .found
                    .as_ref()
                    .is_ok_and(|found| found.misses.is_empty())
            });
            if is_met {
                break;
            }
        }
        Ok(())
    }

    /// Runs one design; none where it could not be, or somebody stopped.
    fn assess(
        &mut self,
        size: &Size<'_>,
        chosen: &[usize],
        base: Option<&Played>,
    ) -> Result<Option<Played>, RunError> {
        if self.watcher.stop().load(Ordering::Relaxed) {
            return Ok(None);
        }
        let changes: Vec<Change> = chosen.iter().map(|i| size.changes[*i].clone()).collect();
        let ids: Vec<&str> = changes.iter().map(|change| change.id.as_str()).collect();
        let what = format!("{} nodes {}", size.nodes, ids.join(" "));
        let shares = Shares::new(self.watcher, self.tried.len(), self.most);
        let watcher = shares.begin(what.trim_end());
        let mut assessed = Assessed {
            nodes: size.nodes,
            cost_per_year: size.cost_per_year
                + changes
                    .iter()
                    .map(|change| change.cost_per_year)
                    .sum::<f64>(),
            changes,
            found: Err(String::new()),
        };
        let tried = (size.scenario)(chosen).and_then(|scenario| {
            let part = Read::downtime_of(&self.targets.service).of(&scenario, self.files);
            let part_in_words = told(&part);
            // What the service does not depend on changes nothing.
            let run = match base.filter(|base| base.part == part_in_words) {
                Some(base) => Ok(Weighed {
                    run: base.run.clone(),
                    saved: None,
                }),
                None => self.play(&part, base.map(|base| &base.run), &watcher),
            };
            let played = |Weighed { run, saved }| {
                let part = part_in_words;
                (scenario, Played { part, run, saved })
            };
            run.map(played).map_err(|error| error.to_string())
        });
        let run = match tried {
            // What was stopped half-way is no design that cannot be run.
            _ if self.watcher.stop().load(Ordering::Relaxed) => return Ok(None),
            Err(reason) => {
                assessed.found = Err(reason);
                None
            }
            Ok((scenario, played)) => {
                assessed.found = self.measure(&scenario, &played.run);
                if self.watcher.stop().load(Ordering::Relaxed) {
                    return Ok(None);
                }
                Some(played)
            }
        };
        self.tried.push(assessed);
        Ok(run)
    }

    /// Plays a design, at first with few replications: they mostly show that the target is missed or met, and
    /// what a change of `base` saves.
    fn play(
        &self,
        part: &Scenario,
        base: Option<&RunOutcome>,
        watcher: &dyn Watcher,
    ) -> Result<Weighed, RunError> {
        let (service, files, effort) = (&self.targets.service, self.files, self.effort);
        // The tail of failovers needs them all.
        let soon = self.soon && self.targets.failover_s.is_none();
        let few = effort.replications / PART;
        let first = (soon && few >= paired::FEWEST).then_some(few);
        let allowed = 1.0 - self.targets.availability;
        let decides = |down: &Estimate| down.high <= allowed || down.low > allowed;
        let Some(before) = base else {
            let is_enough = &|run: &RunOutcome| {
                let down = run.service(service).map(|found| found.unavailability);
                paired::is_even(run, service) && down.as_ref().is_some_and(decides)
            };
            let looks = first.map(|first| Looks {
                begun: None,
                first,
                is_enough,
            });
            let mut run = run_until(part, files, effort, looks, watcher)?.finish();
            let (budget, asked) = (&Budget::AMONG_MANY, &|name: &str| name == service);
            downtime::settle(&mut run, part, files, effort, asked, budget, watcher)?;
            return Ok(Weighed { run, saved: None });
        };
        let first = match soon && paired::is_even(before, service) {
            true => Some((few / PART).max(paired::GLANCE)),
            false => first,
        };
        let scales = Scales {
            service,
            before,
            files,
            effort,
        };
        scales.weigh(part, None, first, &decides, watcher)
    }

    fn measure(&self, scenario: &Scenario, run: &RunOutcome) -> Result<Measured, String> {
        let targets = self.targets;
        let mut services = run.services.iter();
        let Some((_, service)) = services.find(|(name, _)| *name == targets.service) else {
            return Err(format!("it has no service `{}`", targets.service));
        };
        let failover = service.failover_s.as_ref();
        let mut found = Measured {
            unavailability: service.unavailability,
            failover_s: failover.map(|q| (q.p99, q.intervals.p99[1])),
            remarks: downtime::remarks(run, &targets.service),
            utilisation: None,
            misses: Vec::new(),
        };
        let allowed = 1.0 - targets.availability;
        found
            .misses
            .extend(availability(&service.unavailability, allowed));
        if let Some(limit_s) = targets.failover_s {
            let outages = service.outage_s.as_ref();
            let is_ever_down = service.outages_per_year.estimate > 0.0;
            let missed = match (service.failover_s.as_ref(), outages) {
                (Some(failovers), _) => late(failovers, limit_s, run.confidence),
                (None, Some(outages)) => not_among(outages, limit_s, run.confidence),
                (None, None) => is_ever_down.then_some(UNKNOWN),
            };
            found.misses.extend(missed.map(str::to_owned));
        }
        if let Some((limit, lost)) = targets.utilisation {
            found.utilisation = self.busiest(scenario, lost);
            if found.utilisation.is_some_and(|busiest| busiest > limit) {
                found.misses.push(format!("utilisation with {lost} lost"));
            }
        }
        Ok(found)
    }

    /// The busiest node after the loss of so many, of processors and memory.
    fn busiest(&self, scenario: &Scenario, lost: usize) -> Option<f64> {
        let question = Question {
            most: lost,
            how: Loss::InSequence,
            limit: None,
            seed: self.effort.seed,
        };
        let stop = self.watcher.stop();
        let survey = load::survey_unless(scenario, self.files, &question, stop).ok()?;
        let row = survey.rows.iter().find(|row| row.lost == lost)?;
        Some(row.cpu.worst.max(row.memory.worst))
    }
}

/// Nobody knows how long failovers take.
const UNKNOWN: &str = "failover is not known (none seen, but there are outages)";

/// Why an availability is not reached, if it is not. It is where the interval ends within what
/// is allowed: an estimate alone certifies nothing.
fn availability(down: &Estimate, allowed: f64) -> Option<String> {
    let missed = match () {
        () if down.high <= allowed => return None,
        () if down.estimate <= allowed => "availability is not certain (too little was seen)",
        () => "availability",
    };
    Some(missed.to_owned())
}

/// Why failovers are not over in time, if they are not.
fn late(failovers: &Quantiles, limit_s: f64, confidence: f64) -> Option<&'static str> {
    match () {
        () if failovers.intervals.p99[1] > limit_s => Some("failover"),
        () if failovers.encloses_p99(confidence) => None,
        () => Some("failover is not certain (too few were seen)"),
    }
}

/// The same where there are outages and no failover was among them. That proves nothing; but if
/// 99 of 100 outages are over in time, so are the failovers that may come.
fn not_among(outages: &Quantiles, limit_s: f64, confidence: f64) -> Option<&'static str> {
    late(outages, limit_s, confidence).map(|_| UNKNOWN)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::estimate::Durations;

    fn lengths(count: u64, longest_s: u64) -> Quantiles {
        let mut durations = Durations::new();
        (0..count).for_each(|i| durations.record((1 + i % longest_s) * 1_000_000_000));
        durations.quantiles(0.95).expect("some")
    }

    #[test]
    fn only_an_interval_within_the_target_meets_it() {
        let down = |estimate, high| Estimate {
            estimate,
            low: 0.0,
            high,
            confidence: 0.95,
        };
        assert_eq!(availability(&down(1e-5, 9e-5), 1e-4), None);
        let uncertain = availability(&down(1e-5, 2e-4), 1e-4).expect("missed");
        assert!(uncertain.contains("not certain"));
        let missed = availability(&down(2e-4, 3e-4), 1e-4);
        assert_eq!(missed.as_deref(), Some("availability"));
    }

    #[test]
    fn failovers_are_in_time_where_enough_of_them_were() {
        assert_eq!(late(&lengths(1000, 7), 5.0, 0.95), Some("failover"));
        assert_eq!(late(&lengths(1000, 4), 5.0, 0.95), None);
        let few = late(&lengths(20, 4), 5.0, 0.95).expect("missed");
        assert!(few.contains("not certain"));
        assert_eq!(not_among(&lengths(1000, 17), 5.0, 0.95), Some(UNKNOWN));
        assert_eq!(not_among(&lengths(1000, 4), 5.0, 0.95), None);
    }
}
