//! Models a protocol of your own, and compares it on 2, 3 and 4 nodes.
//!
//! The protocol has one leader, which needs a majority of the members. When the leader fails, the
//! others elect a new one after a timeout. The network is not modelled.
//!
//! Run it with `cargo run --release --example own_protocol`.

use quorate::api::own_protocols::{self, Protocol, ProtocolContext, ProtocolKind};
use quorate::api::{self, Design, Estimate, NoProgress, RunOptions, ScenarioError};
use quorate::automaton::{Automaton, Delay, NodeSet, Registry, SetId, Step, Timer};
use quorate::{signals, variables};

/// Each node is down 1% of the time.
const SCENARIO: &str = r#"
schema = 1
name = "elected-leader"

[[node]]
name = "server"
count = 3
mtbf = "990h"
mttr = "10h"

[process.daemon]

[protocol.cluster]
kind = "elected_leader"
election = "30s"

[service.write]
up = "any(cluster.leader)"
"#;

/// What scenarios call `kind = "elected_leader"`.
struct ElectedLeaderKind;

impl ProtocolKind for ElectedLeaderKind {
    const NAME: &str = "elected_leader";
    const PARAMETERS: &str = r#"
        process = { value = "daemon", basis = "assumed", source = "an example" }
        election = { value = "10s", basis = "assumed", source = "an example" }
    "#;

    fn build<const W: usize>(
        context: &ProtocolContext<'_>,
        registry: &mut Registry<W>,
    ) -> Result<Box<dyn Protocol<W>>, Box<ScenarioError>> {
        let members = context.members();
        Ok(Box::new(ElectedLeader {
            name: context.name.to_owned(),
            members,
            working: context.process("process")?.works,
            election_time: context.delay("election", registry)?,
            signals: Signals::register(context.name, members, registry),
            variables: Variables::register(context.name, registry),
        }))
    }
}

/// One cluster. It holds only settings and handles: the engine owns the state, so that it can
/// simulate many clusters at once, or list all their states.
struct ElectedLeader<const W: usize> {
    name: String,
    members: NodeSet<W>,
    /// The nodes on which the daemon is running and responding.
    working: SetId,
    election_time: Delay,
    signals: Signals,
    variables: Variables,
}

signals! {
    /// The node sets that a scenario can use in the condition of a service.
    struct Signals {
        /// The node that leads, if there is one.
        leader,
    }
}

variables! {
    /// The state that only the protocol sees.
    struct Variables {
        /// Runs while a majority has no leader.
        election: Timer,
    }
}

impl<const W: usize> ElectedLeader<W> {
    /// The working members if they are a majority, and otherwise none.
    fn quorum(&self, step: &Step<'_, W>) -> NodeSet<W> {
        let working = step.get(self.working) & self.members;
        if 2 * working.len() > self.members.len() {
            working
        } else {
            NodeSet::EMPTY
        }
    }

    fn elect(&self, step: &mut Step<'_, W>) {
        let winner = self.quorum(step).first();
        step.put(
            self.signals.leader,
            winner.map_or(NodeSet::EMPTY, NodeSet::single),
        );
    }
}

impl<const W: usize> Protocol<W> for ElectedLeader<W> {}

impl<const W: usize> Automaton<W> for ElectedLeader<W> {
    fn name(&self) -> &str {
        &self.name
    }

    /// The engine calls `react` whenever one of these sets changes.
    fn reads(&self) -> Vec<SetId> {
        vec![self.working]
    }

    /// A simulation starts with a cluster that has long had its leader.
    fn begin(&self, step: &mut Step<'_, W>) {
        self.elect(step);
    }

    fn react(&self, step: &mut Step<'_, W>) {
        // A leader steps down when it fails, and when it loses its majority.
        let quorum = self.quorum(step);
        let leader = step.get(self.signals.leader) & quorum;
        step.put(self.signals.leader, leader);

        let election = self.variables.election;
        if quorum.is_empty() || !leader.is_empty() {
            step.cancel(election);
        } else if !step.is_armed(election) {
            // Arming it again would restart the election whenever another member fails or returns.
            step.arm(election, self.election_time);
        }
    }

    /// The election is the only timer.
    fn fire(&self, _election: Timer, step: &mut Step<'_, W>) {
        self.elect(step);
    }
}

/// The share of time in which a cluster of this size has no leader.
fn unavailability(nodes: u32, options: &RunOptions) -> Result<Estimate, api::Error> {
    own_protocols::register::<ElectedLeaderKind>()?;
    let design = Design::from_text("elected-leader.toml", SCENARIO)?.with("nodes", nodes)?;
    let run = api::run(&design, options, &NoProgress::default())?;
    let write = run.outcome.service("write").expect("the scenario has it");
    Ok(write.unavailability)
}

fn main() -> Result<(), api::Error> {
    for nodes in [2, 3, 4] {
        let percent = unavailability(nodes, &RunOptions::default())?
            .complement()
            .scaled(100.0);
        println!(
            "{nodes} nodes: {:.3}% available ({:.3} to {:.3})",
            percent.estimate, percent.low, percent.high
        );
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_example_runs() {
        main().unwrap();
    }

    #[test]
    fn three_nodes_are_down_without_a_majority_and_during_elections() {
        let down = 0.01_f64;
        let no_majority = 3.0 * down.powi(2) * (1.0 - down) + down.powi(3);
        // The leader fails once in 990 h, and each election takes 30 s.
        let electing = 30.0 / (990.0 * 3600.0);
        // This sample has a standard error of 0.4%.
        let mut options = RunOptions::default();
        options.simulation.replications = Some(25_000);
        let ratio = unavailability(3, &options).unwrap().estimate / (no_majority + electing);
        assert!((ratio - 1.0).abs() < 0.02, "{ratio}");
    }

    #[test]
    fn it_also_builds_for_more_than_64_nodes() {
        own_protocols::register::<ElectedLeaderKind>().unwrap();
        let design = Design::from_text("large.toml", SCENARIO).unwrap();
        let mut options = RunOptions::default();
        options.simulation.replications = Some(2);
        let large = design.with("nodes", 65).unwrap();
        let run = api::run(&large, &options, &NoProgress::default()).unwrap();
        let down = run.outcome.service("write").unwrap().unavailability;
        assert!(0.0 < down.estimate && down.estimate < 2e-5, "{down:?}");
    }

    #[test]
    fn the_name_of_a_built_in_kind_is_refused() {
        struct SecondRaft;
        impl ProtocolKind for SecondRaft {
            const NAME: &str = "raft";
            const PARAMETERS: &str = ElectedLeaderKind::PARAMETERS;
            fn build<const W: usize>(
                context: &ProtocolContext<'_>,
                registry: &mut Registry<W>,
            ) -> Result<Box<dyn Protocol<W>>, Box<ScenarioError>> {
                ElectedLeaderKind::build(context, registry)
            }
        }
        let error = own_protocols::register::<SecondRaft>().unwrap_err();
        assert!(error.to_string().contains("`raft` already"), "{error}");
    }
}
