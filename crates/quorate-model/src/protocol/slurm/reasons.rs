//! Explains why no controller is active, or compute nodes are out of service.

use super::Slurm;
use crate::automaton::{NodeSet, Reason, Step};

impl<const W: usize> Slurm<W> {
    pub(super) fn explain(&self, step: &Step<'_, W>) -> Vec<Reason<'_, W>> {
        let acts = !step.get(self.signals.controller).is_empty();
        let stuck = |set: NodeSet<W>| set.when(!acts);
        let resigned = stuck(step.get(self.vars.waits) & step.get(self.vars.resigned));
        let readable = self.state.value(step);
        let barred = step.get(self.signals.down) & step.get(self.vars.barred);
        let reasons = [
            Reason::keyed("slurm.controller_hangs", stuck(step.get(self.signals.hung)))
                .needs_operator(),
            Reason::keyed("slurm.heartbeat_still_moves", resigned & readable),
            Reason::keyed("slurm.state_unreadable", resigned - readable),
            Reason::keyed("slurm.node_down", barred & self.slurmd_works(step)).needs_operator(),
        ];
        reasons
            .into_iter()
            .filter(|reason| !reason.nodes.is_empty())
            .collect()
    }
}
