//! Gray failures: faults between working and dead, in fault scripts and as random events. See
//! docs/reference/scenario/fault-scripts.md#gray-failures.

pub mod probes;
pub(crate) mod read;
pub mod script;
pub mod warnings;
pub(super) mod words;

use crate::automaton::{Distribution, Nanos};
use crate::diagnostic::Diagnostic;
use serde::{Deserialize, Serialize};

/// Gray network faults keep state for each pair of nodes, which limits the size of a design.
pub(crate) const MAX_NETWORK_NODES: usize = 64;
const DEFAULT_CLIENT_TIMEOUT: Nanos = Nanos(5_000_000_000);
const DEFAULT_COMMIT_RATE: f64 = 10.0;
const DEFAULT_LEASE_TTL: Nanos = Nanos(10_000_000_000);

/// The gray failures of a scenario.
#[derive(Clone, Debug)]
pub struct GrayFailures {
    /// A request that takes longer has failed.
    pub client_timeout: Nanos,
    /// How long the lease of a client lasts without a renewal.
    pub lease_ttl: Nanos,
    /// The commits per second that a replica has to write one after another.
    pub commit_rate: f64,
    /// Whether an expression names a signal of gray failures, which must then exist.
    pub has_signals: bool,
    /// Whether one of them is a signal of disks, or `proc.NAME.accepting`.
    pub reads_disks: bool,
    pub reads_refusals: bool,
    /// Whether a script undoes a kind of fault that never begins.
    pub has_idle_repair: bool,
    /// The random faults, then those that scripts may inject.
    pub faults: Vec<GrayFault>,
}

impl GrayFailures {
    /// The faults that occur at random.
    pub fn random(&self) -> impl Iterator<Item = &GrayFault> {
        self.faults.iter().filter(|fault| fault.arrival.is_some())
    }

    /// The random faults whose rate is above zero.
    pub fn occurring(&self) -> impl Iterator<Item = (&GrayFault, &Arrival)> {
        let random = self
            .faults
            .iter()
            .filter_map(|fault| Some((fault, fault.arrival.as_ref()?)));
        random.filter(|(_, arrival)| !arrival.every.is_never())
    }

    /// Whether a timeout can expire at random although the peer is about to answer.
    pub fn fools_detectors(&self) -> bool {
        self.occurring()
            .any(|(fault, _)| fault.effect.races_timeouts() || fault.effect.is_of_network())
    }

    /// A warning if `client_timeout` is changed although no random fault makes a request late.
    pub fn unused_client_timeout(&self) -> Option<Diagnostic> {
        let is_used = self
            .occurring()
            .any(|(fault, _)| fault.effect.delays_requests());
        (!is_used && self.client_timeout != DEFAULT_CLIENT_TIMEOUT)
            .then(|| Diagnostic::warning("design-client-timeout-unused"))
    }

    /// The reason why a Markov chain cannot represent them, if there is one.
    pub fn needs_simulation(&self) -> Option<Diagnostic> {
        let (fault, _) = self
            .occurring()
            .find(|(fault, _)| fault.effect.races_timeouts())?;
        Some(Diagnostic::note("gray-needs-simulation").value("name", &fault.name))
    }
}

/// A gray failure with its nodes resolved.
#[derive(Clone, Debug, PartialEq)]
pub struct GrayFault {
    /// Empty for a scripted one.
    pub name: String,
    pub effect: Effect,
    pub nodes: Vec<usize>,
    /// The other end of the affected paths.
    pub peer: Peer,
    /// None for a scripted one.
    pub arrival: Option<Arrival>,
    /// Until it ends by itself.
    pub lasts: Distribution,
}

/// How a random fault occurs.
#[derive(Clone, Debug, PartialEq)]
pub struct Arrival {
    /// From the end of one to the start of the next.
    pub every: Distribution,
    /// Whether it hits all its nodes at once; otherwise each has its own.
    pub together: bool,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Peer {
    /// All other nodes and the clients.
    All,
    Node(usize),
    Clients,
}

/// The packets that a fault affects, as its nodes see them.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Direction {
    Both,
    Outgoing,
    Incoming,
}

/// What a gray failure does while it lasts.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub enum Effect {
    Cut(Direction),
    Degrade {
        direction: Direction,
        loss: f64,
        delay_s: f64,
    },
    Flap {
        cycle: Cycle,
        /// Whether the network card still sees a link while it is down.
        carrier: bool,
    },
    Disk(Disk),
    /// A pause of one process, or of whole nodes.
    Pause {
        process: Option<String>,
        cycle: Option<Cycle>,
    },
    Process {
        process: String,
        fault: ProcessFault,
        /// The time from one node to the next; without it, all at once.
        stagger_s: Option<f64>,
    },
}

/// A fault that comes and goes, starting with `on_s`.
#[derive(Clone, Copy, Debug, PartialEq, Serialize, Deserialize)]
pub struct Cycle {
    pub on_s: f64,
    pub off_s: f64,
}

#[derive(Clone, Copy, Debug, PartialEq, Serialize, Deserialize)]
pub enum Disk {
    Slow { latency_s: f64 },
    Stalled,
    Full,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum ProcessFault {
    /// It keeps running, but fails at every later start.
    FailsToStart,
    /// It crashes, and fails at every start.
    CrashLoop,
    /// It refuses new connections and keeps the open ones, until it is restarted.
    Refuses,
    /// It runs and fails every request.
    ExpiredCertificate,
    /// It runs and fails every request.
    BadConfiguration,
}

impl Effect {
    pub fn is_of_network(&self) -> bool {
        self.direction().is_some()
    }

    /// Whether the VMs on a node have it too.
    pub fn reaches_guests(&self) -> bool {
        self.is_of_network() || matches!(self, Effect::Pause { process: None, .. })
    }

    /// Whether its outcome depends on `client_timeout`.
    pub fn delays_requests(&self) -> bool {
        matches!(
            self,
            Effect::Degrade { .. } | Effect::Disk(Disk::Slow { .. })
        )
    }

    fn races_timeouts(&self) -> bool {
        self.is_intermittent() || matches!(self, Effect::Pause { .. })
    }

    /// Its class in results, which is also its section of `[environment]` if it has one.
    pub fn class(&self) -> &'static str {
        match self {
            Effect::Cut(Direction::Both) => "cuts",
            Effect::Cut(_) => "one_way_cuts",
            Effect::Degrade { loss: 0.0, .. } => "packet_delay",
            Effect::Degrade { .. } => "packet_loss",
            Effect::Flap { .. } => "flapping_links",
            Effect::Disk(Disk::Slow { .. }) => "slow_disks",
            Effect::Disk(Disk::Stalled) => "stalled_disks",
            Effect::Disk(Disk::Full) => "full_disks",
            Effect::Pause { .. } => "pauses",
            Effect::Process { .. } => "process_faults",
        }
    }

    /// None unless it is a network fault.
    pub fn direction(&self) -> Option<Direction> {
        match self {
            Effect::Cut(direction) | Effect::Degrade { direction, .. } => Some(*direction),
            Effect::Flap { .. } => Some(Direction::Both),
            _ => None,
        }
    }

    /// Whether it keeps causing events while it lasts.
    pub fn is_intermittent(&self) -> bool {
        self.cycle().is_some() || matches!(self, Effect::Degrade { .. })
    }

    pub fn cycle(&self) -> Option<Cycle> {
        match self {
            Effect::Flap { cycle, .. } => Some(*cycle),
            Effect::Pause { cycle, .. } => *cycle,
            _ => None,
        }
    }

    pub fn process(&self) -> Option<&str> {
        match self {
            Effect::Pause { process, .. } => process.as_deref(),
            Effect::Process { process, .. } => Some(process),
            _ => None,
        }
    }

    /// The same fault as the other end of a link sees it.
    fn reversed(mut self) -> Effect {
        if let Effect::Cut(direction) | Effect::Degrade { direction, .. } = &mut self {
            *direction = match direction {
                Direction::Both => Direction::Both,
                Direction::Outgoing => Direction::Incoming,
                Direction::Incoming => Direction::Outgoing,
            };
        }
        self
    }
}
