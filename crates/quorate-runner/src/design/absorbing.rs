//! An analytic bound for an absorbing failure state: the loss of a whole cluster that no operator
//! bootstraps again.
//!
//! Such a loss may occur once in millions of years and then lasts to the end of the horizon, so it
//! can be half of the downtime and still be missing from every sample. Its rate is the failure
//! frequency of a parallel system of independent repairable components.
//!
//! Reference: Rausand and Høyland, System Reliability Theory, 2nd edition, 2004.

use crate::execution::RunConfig;
use quorate_core::automaton::NodeSet;
use quorate_core::grouping::distinct;
use quorate_core::scenario::Scenario;
use quorate_engine::engine::loss::services_left_down;
use quorate_model::model::Model;
use std::sync::OnceLock;

/// Larger clusters are ignored: their total loss is too unlikely to matter.
const MAX_MEMBERS: usize = 9;

/// Finds the clusters of a design whose total loss leaves some service down.
pub(crate) struct LastingLosses<'m, const W: usize> {
    model: &'m Model<W>,
    clusters: Vec<ClusterLoss>,
    seed: u64,
    horizon_s: f64,
}

/// The event that all nodes of one cluster are down together.
struct ClusterLoss {
    nodes: Vec<usize>,
    per_s: f64,
    /// The indices of the services that stay down. Finding them takes a simulation, so it is done once, and
    /// only if a question needs it.
    services: OnceLock<Vec<usize>>,
}

impl<'m, const W: usize> LastingLosses<'m, W> {
    /// Lists the clusters that can be lost. It simulates nothing yet.
    pub fn of(scenario: &Scenario, model: &'m Model<W>, config: &RunConfig) -> Self {
        let clusters = distinct(scenario.protocols.iter().map(|spec| &spec.nodes[..]));
        let clusters = clusters
            .into_iter()
            .filter(|nodes| (1..=MAX_MEMBERS).contains(&nodes.len()))
            .map(|nodes| ClusterLoss {
                nodes: nodes.to_vec(),
                per_s: all_down_per_s(scenario, nodes),
                services: OnceLock::new(),
            })
            .filter(|loss| loss.per_s > 0.0);
        LastingLosses {
            model,
            clusters: clusters.collect(),
            seed: config.seed,
            horizon_s: config.horizon.seconds(),
        }
    }

    /// Whether any service can stay down in this way.
    pub fn are_possible(&self) -> bool {
        let is_lasting = |loss| !self.left_down(loss).is_empty();
        self.clusters.iter().any(is_lasting)
    }

    /// Upper bound on the unavailability of a service from these losses. Counts only clusters of more
    /// than `order` members; the cut-set search, which tries all combinations of up to `order` failures,
    /// covers smaller ones.
    ///
    /// The rates of all such clusters are added (the union bound). A loss of clusters that share nodes
    /// may then count twice, which only loosens the bound.
    pub fn unavailability_bound(&self, service: usize, order: usize) -> f64 {
        // On average the loss happens in the middle of the horizon.
        let outage_s = 0.5 * self.horizon_s;
        let losses_per_s = self
            .clusters
            .iter()
            .filter(|loss| loss.nodes.len() > order && self.left_down(loss).contains(&service))
            // `sum` would give -0.0 for no losses.
            .fold(0.0, |sum, loss| sum + loss.per_s);
        (losses_per_s * outage_s).min(1.0)
    }

    /// The services that neither software nor operators bring back after all nodes of the cluster were lost
    /// and have returned.
    fn left_down<'l>(&self, loss: &'l ClusterLoss) -> &'l [usize] {
        loss.services.get_or_init(|| {
            let nodes = NodeSet::of_indices(&loss.nodes);
            // An experiment that fails, e.g. at its limit of events, has shown no absorbing state.
            services_left_down(self.model, nodes, self.seed).unwrap_or_default()
        })
    }
}

/// The rate at which all these nodes become down together, if they fail independently.
fn all_down_per_s(scenario: &Scenario, nodes: &[usize]) -> f64 {
    let times = |index: &usize| {
        let node = &scenario.nodes[*index];
        (node.failure.mean(), node.repair.mean() + node.boot.mean())
    };
    // The rate at which one node fails while all others are down.
    let rate_as_last = |last: &usize| {
        let others = nodes.iter().filter(|index| *index != last).map(times);
        let down: f64 = others
            .map(|(time_to_failure, repair)| repair / (time_to_failure + repair))
            .product();
        down / times(last).0
    };
    let per_s: f64 = nodes.iter().map(rate_as_last).sum();
    // Nodes that are never repaired have no such rate.
    if per_s.is_finite() { per_s } else { 0.0 }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::testing;
    use quorate_core::automaton::Nanos;
    use quorate_core::scenario::NoFiles;
    use quorate_model::model::build;

    const THREE: &str = r#"
schema = 1
name = "nobody wakes it"
[[node]]
name = "db"
count = 3
failure = { dist = "exponential", mean = "1000h" }
repair = { dist = "exponential", mean = "10h" }
[process.mariadb]
ready = "galera.ready"
restart = "on-abnormal"
[protocol.galera]
kind = "galera"
[service.write]
up = "any(galera.writable)"
"#;

    fn share_of(text: &str, order: usize) -> f64 {
        let scenario = testing::scenario(text);
        let model: Model<1> = build::model(&scenario, &NoFiles).expect("a model");
        let config = testing::effort(1, Nanos::from_seconds(1000.0 * 3600.0));
        LastingLosses::of(&scenario, &model, &config).unavailability_bound(0, order)
    }

    #[test]
    fn the_bound_covers_total_galera_loss_unless_an_operator_bootstraps() {
        let bound = share_of(THREE, 2);
        // Any of the three can fail last, on average with half of the horizon left.
        let expected = 3.0 * (10.0f64 / 1010.0).powi(2) / 1000.0 * 500.0;
        assert!((bound / expected - 1.0).abs() < 0.1, "{bound} {expected}");
        assert_eq!(share_of(THREE, 3), 0.0, "three at a time are looked for");
        let woken = format!(
            "{THREE}\n[operator.dba]\nwhen = \"any(node.up) and not any(galera.primary)\"\n\
             notices = \"30min\"\nacts = \"30min\"\nprotocol = \"galera\"\naction = \"bootstrap\"\n"
        );
        assert_eq!(share_of(&woken, 2), 0.0);
    }

    #[test]
    fn only_an_operator_who_brings_the_service_back_removes_the_bound() {
        let with_operator = |when: &str, notices: &str, task: &str| {
            let operator = format!("when = '{when}'\n{notices}\nacts = '30min'\n{task}");
            share_of(
                &format!("{THREE}[process.exporter]\n[operator.dba]\n{operator}"),
                2,
            )
        };
        let (soon, no_primary) = ("notices = '30min'", "not any(galera.primary)");
        let bootstraps = "protocol = 'galera'\naction = 'bootstrap'";
        let restarts = "process = 'exporter'\naction = 'restart'";
        let unattended = share_of(THREE, 2);
        let watches_elsewhere = with_operator("any(node.up - proc.exporter)", soon, restarts);
        assert_eq!(watches_elsewhere, unattended);
        assert_eq!(with_operator(no_primary, soon, restarts), unattended);
        assert_eq!(
            with_operator(no_primary, "notices = '10d'", bootstraps),
            0.0
        );
    }

    #[test]
    fn the_bounds_of_two_clusters_add_up() {
        let cluster = |name: &str| {
            format!(
                "[[node]]\nname = '{name}'\ncount = 3\nmtbf = '1000h'\nmttr = '10h'\n\
                 [process.{name}_server]\non = '{name}'\nready = '{name}_galera.ready'\nrestart = 'on-abnormal'\n\
                 [protocol.{name}_galera]\nkind = 'galera'\non = '{name}'\nprocess = '{name}_server'\n"
            )
        };
        let bound = |up: &str| {
            let clusters = cluster("users") + &cluster("orders");
            share_of(
                &format!("schema = 1\nname = 'two'\n{clusters}[service.write]\nup = '{up}'"),
                2,
            )
        };
        let one = bound("any(users_galera.writable)");
        let both = bound("any(users_galera.writable) and any(orders_galera.writable)");
        assert!((both / one - 2.0).abs() < 1e-9, "{both} {one}");
    }

    #[test]
    fn self_restarting_servers_have_no_absorbing_failure_state() {
        let plain = THREE.replace("any(galera.writable)", "any(node.up)");
        assert_eq!(share_of(&plain, 2), 0.0);
    }
}
