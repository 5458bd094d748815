//! The downtime that more nodes do not remove, as the summary and the figure of causes state it.

use crate::analysis::decision::Decision;
use quorate_runner::record::risks::Risk;
use quorate_runner::record::{RunOutcome, ServiceOutcome};

/// The seconds a year of the design with this index. `records` are in the order of the decision.
pub(crate) fn seconds(decision: &Decision, records: &[RunOutcome], index: usize) -> Option<f64> {
    let subject = &decision.designs[index];
    // These risks strike all nodes, but a larger design may shorten them, or spread over more zones.
    let designs = decision.designs.iter().zip(records);
    let not_smaller = designs
        .filter(|(design, _)| design.is_ranked && design.cost_per_year >= subject.cost_per_year);
    let sums = not_smaller.map(|(_, record)| {
        let risks = common_risks(record, &decision.service);
        risks
            .map(|risk| risk.downtime_s_per_year.estimate)
            .sum::<f64>()
    });
    Some(sums.fold(subject.downtime_s_per_year?.estimate, f64::min))
}

/// The risks that strike all nodes at once, the largest first.
pub(crate) fn common_risks<'a>(
    record: &'a RunOutcome,
    service: &str,
) -> impl Iterator<Item = &'a Risk> {
    let risks = record.service(service).map(ServiceOutcome::expected_risks);
    let risks = risks.unwrap_or_default().iter();
    risks.filter(|risk| risk.is_common_to_all_nodes)
}
