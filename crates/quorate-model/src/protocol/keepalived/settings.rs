//! The validated parameters of a Keepalived VRRP instance: its configuration, and measured delays.

use crate::automaton::{Delay, Nanos, Node, Registry};
use crate::protocol::ProtocolContext;
use crate::protocol::phases::smaller_of_two;
use crate::scenario::document::{Item, Value};
use crate::scenario::error::{Result, ScenarioError};
use crate::scenario::nearest::suggestion;
use crate::scenario::parameters::Parameters;
use crate::scenario::reader;

/// The priorities of ordinary routers. In VRRP, 0 means that a master resigns, and 255 marks the
/// owner of the address.
const PRIORITIES: std::ops::RangeInclusive<i64> = 1..=254;

/// What the configuration file of the daemons says, by node index where they differ.
pub struct Settings {
    pub advert_int: Nanos,
    /// The master-down interval without the skew: `down_timer_adverts` times `advert_int`.
    pub master_down: Nanos,
    pub version: Version,
    /// The configured priority of each node.
    base_priority: Vec<i64>,
    /// What the check script adds to the priority while it passes: its weight, if positive.
    weight_if_passing: i64,
    /// What it adds while it fails: its weight, if negative.
    weight_if_failing: i64,
    /// The index among the members. It stands for the IP address, which breaks ties of priority.
    pub position: Vec<u16>,
    pub nopreempt: Vec<bool>,
    /// Zero where there is none.
    pub preempt_delay: Vec<Nanos>,
    /// The time from becoming master until the virtual IP is on the interface.
    pub add_address: Delay,
    /// The further time that a `notify_master` script needs to move it, e.g. by a cloud's API.
    pub notify: Option<Delay>,
    /// The time from the loss of carrier to the FAULT state.
    pub carrier_loss: Delay,
    /// The time from the end of a freeze until a master has met the one that replaced it.
    pub thaw: Delay,
    /// The time until the parent process has replaced a killed child.
    pub respawn: Delay,
    /// The time from the start of a daemon until it has removed left-over addresses.
    pub start_flush: Delay,
    /// The time from then until it enters its first state.
    pub start_after_flush: Delay,
    /// The time until the first advertisement of two masters whose schedules are independent.
    pub first_advert: Delay,
}

#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Version {
    V2,
    V3,
}

impl Settings {
    pub fn read<const W: usize>(
        ctx: &ProtocolContext<'_>,
        registry: &mut Registry<W>,
    ) -> Result<Settings> {
        let params = ctx.parameters;
        let version = params.integer("version", 2, 3)?;
        let advert_int = params.positive_duration("advert_int")?;
        if version == 2 && !advert_int.0.is_multiple_of(Nanos::SECOND.0) {
            let message = "VRRP version 2 needs an interval in whole seconds";
            return Err(params
                .error("advert_int", message)
                .help("use version = 3 for shorter intervals"));
        }
        let adverts = params.integer("down_timer_adverts", 1, 100)? as u64;
        let base_priority = priorities(ctx, registry)?;
        // The limits are keepalived's own.
        let weight = params.integer("track_script.weight", -253, 253)?;
        let mut position = vec![0; registry.nodes()];
        for (index, node) in ctx.nodes.iter().enumerate() {
            position[node.index()] = index as u16;
        }
        let mut delay = |path: &str| ctx.delay(path, registry);
        let (nopreempt, preempt_delay) = preemption(ctx, position.len())?;
        Ok(Settings {
            advert_int,
            master_down: advert_int.times(adverts),
            version: if version == 2 {
                Version::V2
            } else {
                Version::V3
            },
            base_priority,
            weight_if_passing: weight.max(0),
            weight_if_failing: weight.min(0),
            position,
            nopreempt,
            preempt_delay,
            add_address: delay("overhead.take")?,
            notify: match params.text("notify") {
                Ok("") => None,
                _ => Some(delay("notify")?),
            },
            carrier_loss: delay("overhead.carrier_loss")?,
            thaw: delay("overhead.thaw")?,
            respawn: delay("respawn")?,
            start_flush: delay("start.flush")?,
            start_after_flush: delay("start.settle")?,
            first_advert: registry.delay(&smaller_of_two(advert_int.seconds())),
        })
    }

    /// The effective priority of a node; `change` is what other checks add.
    #[inline]
    pub fn priority(&self, node: Node, script_fails: bool, change: i64) -> u16 {
        let script = if script_fails {
            self.weight_if_failing
        } else {
            self.weight_if_passing
        };
        let sum = self.base_priority[node.index()] + script + change;
        sum.clamp(*PRIORITIES.start(), *PRIORITIES.end()) as u16
    }

    /// VRRP's skew time, which a backup waits on top of `master_down`. It is shorter for a higher
    /// priority, so that the highest backup takes over first.
    pub fn skew(&self, priority: u16) -> Nanos {
        let scale = match self.version {
            Version::V2 => Nanos::SECOND,
            Version::V3 => self.advert_int,
        };
        Nanos((u128::from(scale.0) * u128::from(256 - priority) / 256) as u64)
    }
}

/// `nopreempt` and `preempt_delay` hold only where the initial state is BACKUP.
fn preemption(ctx: &ProtocolContext<'_>, nodes: usize) -> Result<(Vec<bool>, Vec<Nanos>)> {
    const STATES: [(&str, bool); 2] = [("MASTER", true), ("BACKUP", false)];
    let params = ctx.parameters;
    let first = params.word("state.first", &STATES)?;
    let others = params.word("state.others", &STATES)?;
    let (flag, delay) = (params.flag("nopreempt")?, params.duration("preempt_delay")?);
    let (mut nopreempt, mut preempt_delay) = (vec![false; nodes], vec![Nanos::ZERO; nodes]);
    for (index, node) in ctx.nodes.iter().enumerate() {
        let state_master = if index == 0 { first } else { others };
        if !state_master {
            nopreempt[node.index()] = flag;
            preempt_delay[node.index()] = delay;
        }
    }
    Ok((nopreempt, preempt_delay))
}

/// Base priorities by node index: a list in the order of the members, a first
/// value with a step, or a table by node name.
fn priorities<const W: usize>(
    ctx: &ProtocolContext<'_>,
    registry: &Registry<W>,
) -> Result<Vec<i64>> {
    let params = ctx.parameters;
    let item = params.item("priority");
    let mut priorities = vec![*PRIORITIES.start(); registry.nodes()];
    let parse = |item: &Item| reader::integer(item, *PRIORITIES.start(), *PRIORITIES.end());
    match &item.value {
        Value::Array(list) => {
            if list.len() != ctx.nodes.len() {
                let message = format!("{} priorities for {} members", list.len(), ctx.nodes.len());
                return Err(params.error("priority", message));
            }
            for (node, item) in ctx.nodes.iter().zip(list) {
                priorities[node.index()] = parse(item)?;
            }
        }
        Value::Table(table) if table.get("first").is_some() => {
            let fields = reader::Reader::new(item, "`priority`")?;
            let first = parse(fields.required("first")?)?;
            let step = fields.integer_if_any("step", -254, 254)?.unwrap_or(0);
            fields.finish()?;
            for (index, node) in ctx.nodes.iter().enumerate() {
                let priority = first + step * index as i64;
                if !PRIORITIES.contains(&priority) {
                    let name = registry.node_name(*node);
                    let message = format!("the priority of `{name}` would be {priority}");
                    return Err(params
                        .error("priority", message)
                        .help("priorities must be between 1 and 254"));
                }
                priorities[node.index()] = priority;
            }
        }
        Value::Table(table) => {
            for node in &ctx.nodes {
                let name = registry.node_name(*node);
                let Some(item) = table.get(name) else {
                    return Err(params.error("priority", format!("`{name}` has no priority")));
                };
                priorities[node.index()] = parse(item)?;
            }
            let members = ctx.member_names(registry);
            let is_member = |name: &str| members.contains(&name);
            if let Some(entry) = table.entries.iter().find(|entry| !is_member(&entry.key)) {
                let message = format!("`{}` is not a member of `{}`", entry.key, ctx.name);
                return Err(ScenarioError::at(&entry.key_origin, message, "here")
                    .maybe_help(suggestion(&entry.key, members)));
            }
        }
        _ => {
            return Err(params
                .error("priority", "priorities must be a list or a table")
                .help("write [100, 99, 98, 97] or { first = 100, step = -1 }"));
        }
    }
    Ok(priorities)
}

/// The name of the signal of the address: a plain name that nobody else has.
pub fn address_name<const W: usize>(
    ctx: &ProtocolContext<'_>,
    registry: &Registry<W>,
) -> Result<String> {
    let params: &Parameters = ctx.parameters;
    let name = params.text("address")?;
    let plain = name.starts_with(|c: char| c.is_ascii_alphabetic())
        && name.len() <= 64
        && name.chars().all(|c| c.is_ascii_alphanumeric() || c == '_')
        && !crate::scenario::expression::RESERVED.contains(&name);
    if !plain {
        return Err(params
            .error("address", format!("`{name}` cannot be used as a name"))
            .help(
                "use a letter, then letters, digits and _; the clients' virtual IP may be called vip",
            ));
    }
    let group = ctx.groups.iter().any(|group| group.name == name);
    if group || registry.signal_named(name).is_some() || registry.node_named(name).is_some() {
        return Err(params
            .error("address", format!("the name `{name}` is taken"))
            .help("give each virtual IP its own name, e.g. address = \"vip2\""));
    }
    Ok(name.to_owned())
}
