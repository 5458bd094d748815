//! Finds the choice at one value of an input, from as few simulations as will do.
//!
//! The *winner* is the design that the comparison recommends, and the others are its [`rivals`]. The lowest total
//! cost wins among the designs that meet the goals and can carry the peak demand. Each rival has a *floor*, a lower
//! bound on its total at the value. The winner is simulated first, and a rival follows only if its floor gives it a
//! chance.

use super::rivals::{self, Rival};
use super::trial::{Entry, Trial};
use super::{MAX_DIGITS, Varied};
use crate::analysis::decision::Decision;
use quorate_core::scenario::question::knowable::Knowable;

/// Evaluates the compared designs at other values of one input, all on the same random numbers.
pub trait Simulator {
    type Error;

    /// Whether a design carries its peak at this value. That takes no simulation.
    fn carries_peak(&mut self, value: f64, design: usize) -> Result<bool, Self::Error>;

    /// Simulates the designs with these indices at this value, and chooses among them.
    fn trial(&mut self, value: f64, designs: &[usize]) -> Result<Trial, Self::Error>;
}

/// The choice at one value.
#[derive(Clone)]
pub(super) struct Probe {
    pub value: f64,
    pub trial: Trial,
}

/// Two probes with a boundary between them: the winner is chosen at `holding`, and not at `losing`.
#[derive(Clone)]
pub(super) struct Bracket {
    pub holding: Probe,
    pub losing: Probe,
}

impl Bracket {
    /// The two values, the lower one first.
    pub fn ends(&self) -> [f64; 2] {
        let (first, second) = (self.holding.value, self.losing.value);
        [first.min(second), first.max(second)]
    }

    /// The geometric mean of the two values. Inputs are positive and uncertain by factors, so they are bisected on
    /// a logarithmic scale.
    pub fn middle(&self) -> f64 {
        (self.holding.value * self.losing.value).sqrt()
    }
}

/// The winner and one rival at the same value. Each is None if it does not carry its peak there.
pub(super) struct WinnerAndRival {
    pub winner: Option<Entry>,
    pub rival: Option<Entry>,
}

pub(super) struct Prober<'a, S> {
    pub decision: &'a Decision,
    pub winner: usize,
    pub varied: &'a Varied,
    pub simulator: S,
}

impl<S: Simulator> Prober<'_, S> {
    /// Whether the winner is still chosen at a probe.
    pub fn holds(&self, probe: &Probe) -> bool {
        probe.trial.choice == Some(self.winner)
    }

    /// The choice among all designs. The value is rounded first, so that a report can give exactly what was
    /// simulated.
    pub fn probe(&mut self, value: f64) -> Result<Probe, S::Error> {
        let value = self.varied.input.rounded(value, MAX_DIGITS);
        let rivals = rivals::at(value, self.varied, self.decision, self.winner);
        if self.holds_without_simulation(value, &rivals) {
            let trial = Trial {
                choice: Some(self.winner),
                ..Trial::default()
            };
            return Ok(Probe { value, trial });
        }
        // The winner comes first, with a floor that never skips it. Simulations are cached, so each further trial
        // simulates only the design that it adds.
        let winner = Rival {
            design: self.winner,
            floor: 0.0,
        };
        let (mut designs, mut trial) = (Vec::new(), Trial::default());
        for Rival { design, floor } in [winner].into_iter().chain(rivals) {
            if floor < self.total_to_beat(&trial, design) && self.carries_peak(value, design)? {
                designs.push(design);
                trial = self.simulator.trial(value, &designs)?;
            }
        }
        Ok(Probe { value, trial })
    }

    /// The choice among these designs, which all carry their peak.
    pub fn probe_among(&mut self, value: f64, designs: &[usize]) -> Result<Probe, S::Error> {
        let value = self.varied.input.rounded(value, MAX_DIGITS);
        let trial = self.simulator.trial(value, designs)?;
        Ok(Probe { value, trial })
    }

    /// The figures of the winner and of a rival at the value of a probe. They are simulated unless the probe has
    /// both.
    pub fn pair(&mut self, probe: &Probe, rival: usize) -> Result<WinnerAndRival, S::Error> {
        let winner = self.winner;
        let mut designs = Vec::new();
        for design in [winner, rival] {
            if self.carries_peak(probe.value, design)? {
                designs.push(design);
            }
        }
        let has_all = designs.iter().all(|one| probe.trial.entry(*one).is_some());
        let trial = if has_all {
            &probe.trial
        } else {
            &self.simulator.trial(probe.value, &designs)?
        };
        Ok(WinnerAndRival {
            winner: trial.entry(winner).cloned(),
            rival: trial.entry(rival).cloned(),
        })
    }

    /// Whether the figures of the comparison already show that the winner is chosen at this value.
    fn holds_without_simulation(&self, value: f64, rivals: &[Rival]) -> bool {
        // A mild value causes fewer outages or less load than the assumed one. The winner then still meets its goals
        // and carries its peak, and its total is at most that in the comparison, which is the ceiling.
        if self.varied.is_mild(value) {
            let ceiling = rivals::ceiling_if_mild(self.decision, self.winner);
            return rivals.iter().all(|rival| rival.floor >= ceiling);
        }
        // At a harsher value its total has no such bound, so any rival may win. Without a rival, only a goal or
        // the peak can rule the winner out.
        let has_goals = self.decision.designs[self.winner].targets.is_some();
        rivals.is_empty() && !has_goals && self.varied.input != Knowable::Peak
    }

    fn carries_peak(&mut self, value: f64, design: usize) -> Result<bool, S::Error> {
        match self.varied.input {
            Knowable::Peak => self.simulator.carries_peak(value, design),
            // No other input changes the capacity, and designs that lack it are no rivals.
            _ => Ok(true),
        }
    }

    /// The total that a rival must be able to undercut to be worth a simulation, given the `trial` of the designs
    /// that were simulated so far.
    ///
    /// That is usually the best total so far. But the search wants the first design that takes over as the input
    /// moves away from its assumed value, and designs tend to take over in the order of their cost: 3 nodes yield
    /// to 4, and those to 5. So a rival whose machines cost between those of the winner and of the best design so
    /// far only has to beat the winner.
    fn total_to_beat(&self, trial: &Trial, rival: usize) -> f64 {
        let Some(best) = trial.choice.and_then(|chosen| trial.entry(chosen)) else {
            return f64::INFINITY;
        };
        let rival_cost = self.decision.designs[rival]
            .cost_per_year
            .unwrap_or_default();
        // A value lies between two others if its differences from them have opposite signs.
        let is_rival_between = |winner: &Entry| {
            (winner.machine_cost - rival_cost) * (best.machine_cost - rival_cost) <= 0.0
        };
        match trial.entry(self.winner) {
            Some(winner) if winner.is_eligible && is_rival_between(winner) => winner.total,
            _ => best.total,
        }
    }
}
