//! The steady state alone, for callers that solve one design many times. Transient analysis, root
//! causes and the estimate of the approximation error would cost a hundred times as much.

use super::{SolveError, Solver};
use crate::engine::solve::generate::generate_traced;
use crate::engine::solve::lumping::merged_heeding;
use crate::engine::solve::measures::{self, Shares};
use crate::engine::solve::{Limits, stationary};
use crate::model::with_width;
use crate::runner::{ProgressObserver, RunConfig};
use crate::scenario::{Files, Scenario};

/// The steady-state measures of each service by name.
pub(in crate::runner) fn steady_state(
    scenario: &Scenario,
    files: &dyn Files,
    config: &RunConfig,
    limits: &Limits,
    observer: &dyn ProgressObserver,
) -> Result<Vec<(String, Shares)>, SolveError> {
    with_width!(scenario, W => {
        Solver::<W>::new(scenario, files, config, limits, observer)?.steady_state()
    })
}

impl<const W: usize> Solver<'_, W> {
    fn steady_state(&self) -> Result<Vec<(String, Shares)>, SolveError> {
        let (stop, mut all) = (self.observer.stop(), Vec::new());
        for (needed, services) in self.groups() {
            let model = self.model(needed)?;
            let chain = generate_traced(&model, None, self.limits, stop)?.chain;
            let states = chain.len();
            let chain = merged_heeding(chain, stop)?;
            let run = stationary::long_run_heeding(&chain, stop)?;
            let worst = self.worst_truncation(&model, &chain, &run, &services);
            if let Some(known) = worst.filter(|known| known.is_useless()) {
                return Err(self.too_large(needed, &known, states > self.limits.states));
            }
            for service in services {
                let causes = model.services()[service].blame.causes().len();
                let shares = measures::steady(&chain, &run, service, causes);
                all.push((self.name(service).to_owned(), shares));
            }
        }
        Ok(all)
    }
}
