//! One fence device, as the scenario describes it.

use crate::automaton::{Blueprint, Delay, Nanos, NodeSet};
use crate::protocol::Site;
use crate::protocol::optional_set::OptionalSet;
use crate::scenario::error::Result;

/// How a device gets at its target.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Agent {
    /// It takes the power away.
    Power,
    /// A message on a disk that all share, which the target reads (SBD). Who does not read it has
    /// lost the disk, and its watchdog ends it.
    Disk,
}

/// One fence device.
pub struct Device<const W: usize> {
    pub agent: Agent,
    pub targets: NodeSet<W>,
    pub power_off: Delay,
    pub report: Delay,
    pub failure: f64,
    pub shared_power: bool,
    pub works: OptionalSet<W>,
    pub delay_base: Nanos,
    /// Whole seconds of random delay: one of 0, 1, ... less than this many.
    pub delay_choices: usize,
    pub tries: u64,
    pub retry: Delay,
}

impl<const W: usize> Device<W> {
    pub fn read(name: &str, site: &Site<'_>, blueprint: &mut Blueprint<W>) -> Result<Self> {
        let p = site.parameters;
        let path = |what: &str| format!("stonith.{name}.{what}");
        let members = site.members();
        let targets = site.nodes_or(&path("targets"), members, blueprint)?;
        let (base, max) = (
            p.duration(&path("pcmk_delay_base"))?,
            p.duration(&path("pcmk_delay_max"))?,
        );
        if max > Nanos::ZERO && max < base {
            let message = "the longest delay is shorter than its base";
            return Err(p.error(&path("pcmk_delay_max"), message));
        }
        // Newer ones also draw the maximum itself.
        let steps = [("below", 0), ("up_to", 1)];
        let more = p.word(&path("delay_steps"), &steps)?;
        let choices = max.since(base).0 / Nanos::SECOND.0 + more * u64::from(max > base);
        let failing = p.duration(&path("failing"))?;
        let pause = p.duration(&path("retry"))?;
        Ok(Device {
            agent: p.word(
                &path("agent"),
                &[("power", Agent::Power), ("sbd", Agent::Disk)],
            )?,
            targets,
            power_off: blueprint.delay(&p.distribution(&path("power_off"), site.files)?),
            report: blueprint.delay(&p.distribution(&path("report"), site.files)?),
            failure: p.share(&path("failure"))?,
            shared_power: p.flag(&path("shared_power"))?,
            works: OptionalSet::read(site, &path("works"), members)?,
            delay_base: base,
            delay_choices: choices.clamp(1, 3600) as usize,
            tries: p.integer(&path("pcmk_reboot_retries"), 1, 1000)? as u64,
            retry: Delay::Fixed(Nanos(failing.0 + pause.0)),
        })
    }
}
