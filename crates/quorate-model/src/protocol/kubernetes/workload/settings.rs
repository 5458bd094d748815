//! The parameters of one workload.

use super::super::zones::Zones;
use super::scheduler::{AntiAffinity, Scheduler, Spread, Topology};
use crate::automaton::{Delay, Nanos, NodeSet, Registry};
use crate::protocol::ProtocolContext;
use crate::scenario::error::Result;

#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Kind {
    Deployment,
    StatefulSet,
    DaemonSet,
}

#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Volume {
    None,
    Network,
    Zonal,
    Local,
}

pub struct Settings<const W: usize> {
    pub kind: Kind,
    pub replicas: u64,
    pub is_ordered: bool,
    pub volume: Volume,
    pub scheduler: Scheduler<W>,
    /// Pods that a drain leaves available.
    pub budget: u64,
    pub start: Delay,
    pub toleration: Delay,
    /// None where the forced detach is disabled.
    pub detach: Option<Delay>,
    pub probe_period: Nanos,
    pub failure_threshold: u64,
}

/// Pods are scheduled one by one, and each with an identity adds a counter to the state.
const MAX_REPLICAS: i64 = 10_000;

const KINDS: [(&str, Kind); 3] = [
    ("Deployment", Kind::Deployment),
    ("StatefulSet", Kind::StatefulSet),
    ("DaemonSet", Kind::DaemonSet),
];
const VOLUMES: [(&str, Volume); 4] = [
    ("none", Volume::None),
    ("network", Volume::Network),
    ("zonal", Volume::Zonal),
    ("local", Volume::Local),
];
const ANTI_AFFINITIES: [(&str, AntiAffinity); 3] = [
    ("required", AntiAffinity::Required),
    ("preferred", AntiAffinity::Preferred),
    ("none", AntiAffinity::None),
];
const TOPOLOGIES: [(&str, Topology); 4] = [
    ("hostname", Topology::Hostname),
    ("zone", Topology::Zone),
    ("kubernetes.io/hostname", Topology::Hostname),
    ("topology.kubernetes.io/zone", Topology::Zone),
];

/// Reads the parameters below `workload.NAME`.
struct Reader<'a> {
    ctx: &'a ProtocolContext<'a>,
    name: &'a str,
}

impl Reader<'_> {
    fn path(&self, key: &str) -> String {
        format!("workload.{}.{key}", self.name)
    }

    fn count(&self, key: &str, min: i64) -> Result<u64> {
        let params = self.ctx.parameters;
        Ok(params.integer(&self.path(key), min, MAX_REPLICAS)? as u64)
    }

    fn word<T: Copy>(&self, key: &str, words: &[(&str, T)]) -> Result<T> {
        self.ctx.parameters.word(&self.path(key), words)
    }

    /// A number of pods, or a percentage of `replicas`, which is rounded up.
    fn pods(&self, key: &str, replicas: u64) -> Result<u64> {
        let (params, path) = (self.ctx.parameters, self.path(key));
        match params.text_if_any(&path) {
            Some(text) if text.trim().ends_with('%') => {
                Ok((params.share(&path)? * replicas as f64 - 1e-9).ceil() as u64)
            }
            _ => self.count(key, 0),
        }
    }

    fn budget(&self, replicas: u64) -> Result<u64> {
        let (params, max_path) = (self.ctx.parameters, self.path("max_unavailable"));
        match (
            params.is_own(&max_path),
            params.is_own(&self.path("min_available")),
        ) {
            (true, true) => Err(params.error(
                &max_path,
                "a disruption budget has `min_available` or `max_unavailable`, not both",
            )),
            (true, false) => Ok(replicas.saturating_sub(self.pods("max_unavailable", replicas)?)),
            _ => self.pods("min_available", replicas),
        }
    }

    fn spread(&self) -> Result<Option<Spread>> {
        let spread = Spread {
            max_skew: self.count("topology_spread.max_skew", 0)?,
            topology: self.word("topology_spread.topology_key", &TOPOLOGIES)?,
            is_required: self.word(
                "topology_spread.when_unsatisfiable",
                &[("DoNotSchedule", true), ("ScheduleAnyway", false)],
            )?,
            honors_taints: self.word(
                "topology_spread.node_taints_policy",
                &[("Ignore", false), ("Honor", true)],
            )?,
        };
        Ok((spread.max_skew > 0).then_some(spread))
    }

    /// Refuses a setting that refers to zones where no node of the workload has one.
    fn check_zones<const W: usize>(&self, settings: &Settings<W>) -> Result<()> {
        let scheduler = &settings.scheduler;
        let spreads = |spread: Spread| spread.topology == Topology::Zone;
        let uses = [
            ("volume", settings.volume == Volume::Zonal),
            (
                "anti_affinity_key",
                scheduler.anti_affinity_key == Topology::Zone,
            ),
            (
                "topology_spread.max_skew",
                scheduler.spread.is_some_and(spreads),
            ),
        ];
        match uses.iter().find(|(_, is_used)| *is_used) {
            Some((key, _)) if !scheduler.nodes.intersects(scheduler.zones.labelled) => {
                let (name, params) = (self.name, self.ctx.parameters);
                let message = format!("`{key}` of `{name}` needs zones, but its nodes have none");
                Err(params.error(&self.path(key), message).help(
                    "write zones = 3 in [[node]], or name one group per zone with zones = [\"east\", \"west\"] in this protocol",
                ))
            }
            _ => Ok(()),
        }
    }
}

impl<const W: usize> Settings<W> {
    pub fn read(
        ctx: &ProtocolContext<'_>,
        name: &str,
        workers: NodeSet<W>,
        zones: &Zones<W>,
        registry: &mut Registry<W>,
    ) -> Result<Self> {
        let (params, reader) = (ctx.parameters, Reader { ctx, name });
        let mut scheduler = Scheduler {
            nodes: ctx.nodes_or(&reader.path("on"), workers, registry)?,
            zones: zones.clone(),
            per_node: reader.count("per_node", 1)?,
            anti_affinity: reader.word("anti_affinity", &ANTI_AFFINITIES)?,
            anti_affinity_key: reader.word("anti_affinity_key", &TOPOLOGIES)?,
            spread: reader.spread()?,
        };
        let (kind, mut replicas) = (reader.word("kind", &KINDS)?, reader.count("replicas", 1)?);
        let mut volume = reader.word("volume", &VOLUMES)?;
        if kind == Kind::DaemonSet {
            (replicas, volume) = (scheduler.nodes.len() as u64, Volume::None);
            scheduler.one_per_node();
        }
        let policies = [("OrderedReady", true), ("Parallel", false)];
        let detach = ctx.delay("force_detach", registry)?;
        let settings = Settings {
            kind,
            replicas,
            is_ordered: reader.word("pod_management_policy", &policies)?
                && kind == Kind::StatefulSet,
            volume,
            scheduler,
            budget: reader.budget(replicas)?,
            start: ctx.delay(&reader.path("start"), registry)?,
            toleration: ctx.delay(&reader.path("toleration"), registry)?,
            detach: (!params.flag("disable_force_detach_on_timeout")?).then_some(detach),
            probe_period: params.positive_duration(&reader.path("readiness_probe.period"))?,
            failure_threshold: reader.count("readiness_probe.failure_threshold", 1)?,
        };
        reader.check_zones(&settings)?;
        Ok(settings)
    }

    /// Whether each pod has an ordinal or a volume of its own.
    pub fn has_identities(&self) -> bool {
        self.kind == Kind::StatefulSet || self.volume != Volume::None
    }

    /// Whether the attach/detach controller moves its volumes.
    pub fn attaches(&self) -> bool {
        matches!(self.volume, Volume::Network | Volume::Zonal)
    }
}
