//! Bad releases: installed versions of a process that do not work.

use crate::automaton::{NodeSet, ProcessCommand, SetId, Step};

/// Nodes with a version of a process that does not work; only scenarios in which
/// such versions are rolled out pay for it.
#[derive(Clone, Copy)]
pub(crate) struct Defects {
    /// It runs and does nothing useful.
    pub useless: SetId,
    /// It ends as soon as it has started.
    pub crashes: SetId,
}

/// Installs or removes a bad release on these nodes, whether they are up or not.
pub(super) fn install<const W: usize>(
    order: ProcessCommand,
    bad: Defects,
    nodes: NodeSet<W>,
    step: &mut Step<'_, W>,
) {
    let (useless, crashes) = (step.get(bad.useless), step.get(bad.crashes));
    match order {
        ProcessCommand::Spoil => step.put_private(bad.useless, useless | nodes),
        ProcessCommand::SpoilStart => step.put_private(bad.crashes, crashes | nodes),
        ProcessCommand::Mend => {
            step.put_private(bad.useless, useless - nodes);
            step.put_private(bad.crashes, crashes - nodes);
        }
        _ => {}
    }
}
