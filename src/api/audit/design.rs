//! The findings in a scenario that was not imported: rules whose fix is a change of the advice
//! catalogue that applies to it.

use super::costs::{instances, proposals};
use crate::api::{Design, Error};
use crate::configuration::audit::{Finding, Mended, Rules};
use crate::configuration::source::{Place, Source};
use crate::data::import::scenario_table;
use crate::scenario::advice::Proposal;
use std::sync::Arc;

/// Each finding with the proposal that fixes it.
pub(super) fn findings(design: &Design, rules: &Rules) -> Result<Vec<(Finding, Proposal)>, Error> {
    let source = Source::new("", design.source().name(), design.text().to_owned());
    let proposals = proposals(design)?;
    let mut all: Vec<(Finding, Proposal)> = Vec::new();
    for rule in rules.all() {
        let Some(Mended::Change(change)) = &rule.mended_by else {
            continue;
        };
        for proposal in instances(&proposals, change) {
            if all.iter().any(|(one, _)| one.write == proposal.text) {
                continue;
            }
            let finding = Finding {
                code: rule.code.clone(),
                severity: rule.severity,
                place: table_of(&source, &rule.format),
                message: format!("possible improvement: {}", proposal.text),
                write: proposal.text.clone(),
                mended_by: Some(Mended::Change(proposal.id.clone())),
                about_data: rule.about_data,
            };
            all.push((finding, proposal.clone()));
        }
    }
    Ok(all)
}

/// The line that begins the table of the daemon with this file format, or else the first line.
fn table_of(source: &Arc<Source>, format: &str) -> Place {
    let kind = scenario_table(format);
    let at = source
        .text
        .find(&format!("kind = \"{kind}\""))
        .or_else(|| source.text.find(&format!("[{kind}")));
    let at = at.unwrap_or(0);
    let end = source.text[at..]
        .find('\n')
        .map_or(source.text.len(), |end| at + end);
    Place::new(source, at..end)
}
