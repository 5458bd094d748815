//! The software of pods, guests, clustered roles and Pacemaker resources.
//!
//! Each becomes a process `PROTOCOL.PART` on all nodes of its protocol, so that it crashes, hangs
//! and is released like any other. The protocol counts it only where the part runs.

use super::Expansion;
use crate::automaton::{Distribution, Nanos};
use crate::data::operations::{self, Hosts};
use crate::diagnostic::Diagnostic;
use crate::scenario::environment::Role;
use crate::scenario::error::Result;
use crate::scenario::expression::words;
use crate::scenario::{Files, ProcessSpec, ProtocolSpec, RestartRule};

/// Each needs an operator, and a model has a limited number of those.
const MAX_HOSTED: usize = 40;
/// With such a name, the part's signal would be that of a process named like the protocol.
const RESERVED: [&str; 5] = ["present", "active", "frozen", "stopped", "accepting"];

impl Expansion<'_> {
    /// Adds a process for each hosted part that has a role, and returns a warning if it cannot.
    pub(super) fn add_hosted(&mut self) -> Result<Option<Diagnostic>> {
        let (mut added, mut left_out) = (Vec::new(), Vec::new());
        for protocol in &self.scenario.protocols {
            let Some(hosts) = &operations::of(&protocol.kind).hosts else {
                continue;
            };
            for (name, prefix) in protocol.hosted_parts() {
                let role = self.usage.software.get(&name);
                if role.is_none_or(|role| *role == Role::None) || has_process(protocol, &prefix) {
                    continue;
                }
                let mut reserved = RESERVED.iter();
                if added.len() == MAX_HOSTED
                    || reserved.any(|suffix| name.ends_with(&format!(".{suffix}")))
                {
                    left_out.push(name);
                    continue;
                }
                if protocol.parameters.is_own(&format!("{prefix}failure")) {
                    self.with_own_crashes.push(name.clone());
                }
                added.push(process(name, protocol, &prefix, hosts, self.files)?);
            }
        }
        self.scenario.processes.extend(added);
        let warning = Diagnostic::warning("design-hosted-left-out").value("limit", MAX_HOSTED);
        Ok((!left_out.is_empty()).then(|| warning.value("names", left_out)))
    }
}

/// Whether a process of the scenario already stands for the software of a part, as one that its
/// readiness probe checks.
fn has_process(protocol: &ProtocolSpec, prefix: &str) -> bool {
    let parameters = &protocol.parameters;
    let backends = operations::of(&protocol.kind).backends.iter();
    let mut texts = backends.filter_map(|key| {
        let path = format!("{prefix}{key}");
        parameters
            .get(&path)
            .and_then(|_| parameters.text(&path).ok())
    });
    texts.any(|text| words(text).any(|span| text[span].starts_with("proc.")))
}

fn process(
    name: String,
    protocol: &ProtocolSpec,
    prefix: &str,
    hosts: &Hosts,
    files: &dyn Files,
) -> Result<ProcessSpec> {
    const SYSTEMD_DELAY: Nanos = Nanos(100_000_000);
    let parameters = &protocol.parameters;
    let has_value = |(key, value): (&String, &toml::Value)| {
        parameters.item(&format!("{prefix}{key}")).toml() == value.to_string()
    };
    let is_in_place = hosts
        .in_place
        .as_ref()
        .is_some_and(|all| all.iter().all(has_value));
    let start = parameters.distribution(&format!("{prefix}start"), files)?;
    let start_s = Some(start.mean()).filter(|mean| mean.is_finite());
    let start_s = start_s.unwrap_or(0.0);
    let fixed = |value| Distribution::Deterministic { value };
    Ok(ProcessSpec {
        name,
        nodes: protocol.nodes.clone(),
        requires: Vec::new(),
        after: Vec::new(),
        start: fixed(if is_in_place { 0.0 } else { start_s }),
        origin: parameters.origin().clone(),
        stop: fixed(0.0),
        restart: if hosts.monitors && !is_in_place {
            RestartRule::No
        } else {
            RestartRule::Always
        },
        restart_delay: if is_in_place {
            Nanos::from_seconds(start_s)
        } else {
            SYSTEMD_DELAY
        },
        start_limit_burst: 0,
        start_limit_interval: Nanos::ZERO,
        enabled: true,
        failure: Distribution::Never,
        ages: None,
        failure_pace: Vec::new(),
        start_timeout: None,
        stop_timeout: None,
        watchdog: None,
        binds_to: Vec::new(),
        ready: None,
        heeds_stop: None,
    })
}
