//! What the loss of nodes does to a design. Only some commands run these experiments, so
//! the results stand beside the record.

use quorate_core::diagnostic::Diagnostic;

/// A figure if the design has it, or the warnings of the experiment that failed.
pub type Examined<T> = Result<Option<T>, Vec<Diagnostic>>;

/// How many nodes a service may lose and still recover by itself. The experiment cuts their power.
#[derive(Clone, Debug)]
pub struct Tolerance {
    /// The number of nodes that may be lost at the same moment.
    pub at_once: u64,
    /// The number that may be lost one after another, with time to react in between.
    pub in_sequence: u64,
    /// Whether the search stopped at its limit of combinations, so that the counts are lower bounds.
    pub may_tolerate_more: bool,
    /// Whether the counts are 0 although the service survives the crash of any one node. A loss of
    /// power can be worse than a crash, for example if it also stops the node's fence device.
    pub tolerates_only_crashes: bool,
    /// Whether it survives the loss of any one site. None with a single site.
    pub survives_site_loss: Option<bool>,
    /// The tier, such as the database, of the smallest simultaneous loss that stops the service.
    pub tier: Option<String>,
    /// A warning if that loss is fatal only after maintenance, which can move roles to other nodes.
    pub warning: Option<Diagnostic>,
}

/// Utilisation of the busiest node at the daily peak. It is unknown in a state that leaves some
/// requests without any server.
#[derive(Clone, Debug)]
pub struct PeakUtilisation {
    /// The utilisation with all nodes up.
    pub intact: Option<f64>,
    /// The utilisation after the worst loss of one node.
    pub one_lost: Option<f64>,
    /// The tier of the busiest node after the loss.
    pub tier: Option<String>,
    /// Which resource of that node is the fuller one after the loss, `cpu` or `memory`. None if
    /// requests use no memory: the figures are then always about the CPU, and reports need not say
    /// so.
    pub resource: Option<String>,
}
