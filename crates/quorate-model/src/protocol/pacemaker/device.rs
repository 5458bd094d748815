//! One fence device, as the scenario describes it.

use crate::automaton::{Delay, Nanos, NodeSet, Registry};
use crate::protocol::ProtocolContext;
use crate::protocol::optional_set::OptionalSet;
use crate::scenario::error::Result;

/// How a device fences its target.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Agent {
    /// Cuts the power.
    Power,
    /// Writes a message to a shared disk (SBD). A target that cannot read it has lost the disk, and
    /// its watchdog resets it.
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
    pub fn read(name: &str, ctx: &ProtocolContext<'_>, registry: &mut Registry<W>) -> Result<Self> {
        let params = ctx.parameters;
        let path = |what: &str| format!("stonith.{name}.{what}");
        let members = ctx.members();
        let targets = ctx.nodes_or(&path("targets"), members, registry)?;
        let (base, max) = (
            params.duration(&path("pcmk_delay_base"))?,
            params.duration(&path("pcmk_delay_max"))?,
        );
        if max > Nanos::ZERO && max < base {
            let message = "the longest delay is shorter than its base";
            return Err(params.error(&path("pcmk_delay_max"), message));
        }
        // Newer versions can also draw the maximum itself.
        let steps = [("below", 0), ("up_to", 1)];
        let more = params.word(&path("delay_steps"), &steps)?;
        let choices = max.since(base).0 / Nanos::SECOND.0 + more * u64::from(max > base);
        let failing = params.duration(&path("failing"))?;
        let pause = params.duration(&path("retry"))?;
        Ok(Device {
            agent: params.word(
                &path("agent"),
                &[("power", Agent::Power), ("sbd", Agent::Disk)],
            )?,
            targets,
            power_off: ctx.delay(&path("power_off"), registry)?,
            report: ctx.delay(&path("report"), registry)?,
            failure: params.share(&path("failure"))?,
            shared_power: params.flag(&path("shared_power"))?,
            works: OptionalSet::read(ctx, &path("works"), members)?,
            delay_base: base,
            delay_choices: choices.clamp(1, 3600) as usize,
            tries: params.integer(&path("pcmk_reboot_retries"), 1, 1000)? as u64,
            retry: Delay::Fixed(Nanos(failing.0 + pause.0)),
        })
    }
}
