//! Finds what the mean downtime of a service consists of, from the replications of incident sampling.
//!
//! An *incident* lasts from a fault until the cluster is healthy again. Each replication is a weighted
//! sum over sampled incidents.

use super::replications::Replications;
use super::risks;
use crate::estimators::cause_names::Names;
use crate::estimators::rare::attribution;
use crate::estimators::simulation::loss_sum;
use crate::record::breakdown::Breakdown;
use crate::record::causes::Causes;
use quorate_core::scenario::Scenario;
use quorate_model::model::Model;

impl Breakdown {
    /// The causes, risks, outages and lost writes of the service with this index.
    pub(crate) fn of<const W: usize>(
        runs: Replications<'_>,
        service: usize,
        scenario: &Scenario,
        model: &Model<W>,
        names: &Names,
    ) -> Breakdown {
        let sum = runs.sum(service);
        // The replicated systems that the service depends on, and those of them that store its data. The
        // others only coordinate, as etcd does for Patroni, so their losses are not the service's.
        let systems = loss_sum::systems_of(model, service);
        let stores = loss_sum::stores_of(model, service);
        // The upper end of an interval allows for one more incident as large as the largest weighted one.
        // Seconds are tracked so only for failed requests, which include all downtime and so bound it.
        let most_outages = runs.largest(|totals| totals.outages[service]);
        let largest_s = runs.largest(|totals| totals.failed[service].largest);
        Breakdown {
            // By root cause, the event that began each outage. Downtime without any was not traced.
            causes: if sum.root_causes.0.is_empty() && sum.down_s > 0.0 {
                Causes::unknown()
            } else {
                names.causes(&sum.root_causes)
            },
            // By the part of the service's condition that was false.
            attribution: attribution(model.services()[service].blame.causes(), &sum.cause_s),
            outages_per_year: Some(
                runs.per_year(&|totals| totals.services[service].outages, most_outages),
            ),
            risks: risks::table(runs, service, scenario, names),
            lost_writes: (!stores.is_empty()).then(|| runs.lost_writes(&stores)),
            loss_sizes: runs.loss_sizes(&stores, scenario, model),
            // Each system is also listed by itself, including a coordinator.
            data_loss: systems
                .iter()
                .map(|system| {
                    (
                        model.replicated()[*system].name.clone(),
                        runs.lost_writes(&[*system]),
                    )
                })
                .collect(),
            planned_downtime_s_per_year: (!scenario.maintenances.is_empty())
                .then(|| runs.per_year(&|totals| totals.services[service].planned_s, largest_s)),
        }
    }
}
