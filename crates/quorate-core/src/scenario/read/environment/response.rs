//! `on_call`, `failover` and `operator_error`: what follows a failure.

use super::conditions::{of_instance, reachable, running, signal, without};
use super::{Expansion, free_name};
use crate::data::operations;
use crate::scenario::environment::{Failover, RECOVER};
use crate::scenario::error::Result;
use crate::scenario::expression::Condition;
use crate::scenario::human_error::{HumanErrorSpec, Victim};
use crate::scenario::reader::{self, Reader};
use crate::scenario::{Notice, OperatorSpec, Scenario, Target};

/// One thing that the on-call operator watches for.
struct Duty {
    target: Target,
    action: String,
    when: Condition,
}

pub(super) fn on_call(x: &mut Expansion<'_>, t: &Reader<'_>) -> Result<bool> {
    let (notices, acts) = (x.duration(t, "notices")?, x.duration(t, "acts")?);
    let mut duties = process_duties(x.scenario, &x.processes(|_| true));
    duties.extend(protocol_duties(x.scenario)?);
    let is_applied = !duties.is_empty();
    for duty in duties {
        let wanted = match &duty.target {
            Target::Process(name) => format!("on_call_{}", name.replace('.', "_")),
            Target::Protocol(_) => format!("on_call_{}", duty.action),
        };
        let operators = &mut x.scenario.operators;
        let name = free_name(&wanted, |name| operators.iter().any(|one| one.name == name));
        operators.push(OperatorSpec {
            name,
            when: duty.when,
            when_origin: t.origin().clone(),
            notices: Notice::After(notices.clone()),
            acts: acts.clone(),
            target: duty.target,
            action: duty.action,
            action_origin: t.origin().clone(),
        });
    }
    Ok(is_applied)
}

/// Hung processes, and missing ones for which the scenario has no operator.
fn process_duties(scenario: &Scenario, watched: &[String]) -> Vec<Duty> {
    let hangs = scenario.environment.hangs.as_ref();
    let mut duties = Vec::new();
    for process in &scenario.processes {
        let name = &process.name;
        let target = Target::Process(name.clone());
        let mut troubles = Vec::new();
        if hangs.is_some_and(|hangs| hangs.processes.contains(name)) {
            troubles.push(Condition::Any(signal(&format!("proc.{name}.frozen"))));
        }
        if watched.contains(name) && scenario.operators.iter().all(|one| one.target != target) {
            let present = signal(&format!("proc.{name}.present"));
            let missing = without(running(scenario, &process.nodes), present);
            let tasks = scenario.maintenances.iter();
            let at_work = tasks.map(|task| signal(&format!("maintenance.{}", task.name)));
            troubles.push(Condition::Any(at_work.fold(missing, without)));
        }
        if !troubles.is_empty() {
            duties.push(Duty {
                target,
                action: RECOVER.to_owned(),
                when: Condition::Or(troubles),
            });
        }
    }
    duties
}

/// The recoveries of each system for which the scenario has no operator.
fn protocol_duties(scenario: &Scenario) -> Result<Vec<Duty>> {
    let mut duties = Vec::new();
    for protocol in &scenario.protocols {
        for recovery in &operations::of(&protocol.kind).recovery {
            let target = Target::Protocol(protocol.name.clone());
            let is_own = |one: &OperatorSpec| one.target == target && one.action == recovery.action;
            let once = [String::new()];
            let each =
                (recovery.each.as_ref()).map_or(&once[..], |of| protocol.parameters.names(of));
            let has = |(path, value): (&String, &String)| {
                protocol.parameters.text_if_any(path) == Some(value)
            };
            let applies = !each.is_empty() && recovery.values.iter().all(has);
            if !applies || scenario.operators.iter().any(is_own) {
                continue;
            }
            let troubles = (each.iter()).map(|one| of_instance(&recovery.when, protocol, one));
            duties.push(Duty {
                target,
                action: recovery.action.clone(),
                when: Condition::And(vec![
                    Condition::Or(troubles.collect::<Result<_>>()?),
                    Condition::Any(reachable(scenario, &protocol.nodes)),
                ]),
            });
        }
    }
    Ok(duties)
}

pub(super) fn failover(x: &mut Expansion<'_>, t: &Reader<'_>) -> Result<bool> {
    let failover = Failover {
        works: reader::share(t.required("works")?)?,
        intervenes: x.duration(t, "intervenes")?,
    };
    let mut services = x.scenario.services.iter();
    let has_failovers = services.any(|one| !x.scenario.failover_sets(&one.up).is_empty());
    let restarts_vms = x.scenario.vms.groups.iter().any(|one| !one.is_pinned());
    let is_applied = x.nodes.len() > 1 && (has_failovers || restarts_vms);
    if is_applied && failover.works < 1.0 {
        x.scenario.environment.failover = Some(failover);
    }
    Ok(is_applied || x.gives_coverage)
}

pub(super) fn operator_error(x: &mut Expansion<'_>, t: &Reader<'_>) -> Result<bool> {
    let is_taken = |name: &str| x.scenario.human_errors.iter().any(|one| one.name == name);
    let error = HumanErrorSpec {
        name: free_name("wrong_node", is_taken),
        nodes: x.failing_nodes(),
        probability: reader::share(t.required("probability")?)?,
        hits: Victim::Other,
        after: x.duration(t, "after")?,
        lasts: Some(x.duration(t, "lasts")?),
    };
    let own = x.scenario.human_errors.iter().map(|one| &one.name);
    let is_applied =
        error.nodes.len() > 1 && !(x.overlaps).any_replaces("human_error", own, "operator_error");
    x.scenario.human_errors.extend(is_applied.then_some(error));
    Ok(is_applied)
}
