//! The findings in a scenario that was not imported: the traps in its parameters, and the rules
//! about files whose fix is a change of the advice catalogue that applies to it.

use super::costs::{instances, proposals};
use crate::api::{Design, Error};
use quorate_core::data::parameters::Trap;
use quorate_core::diagnostic::Language;
use quorate_core::scenario::advice::Proposal;
use quorate_core::scenario::{ProtocolSpec, safety};
use quorate_import::configuration::audit::{Finding, Mended, Rules, traps};
use quorate_import::configuration::source::{Place, Source};
use quorate_import::data::import::scenario_table;
use std::sync::Arc;

/// A finding in a scenario.
pub(super) struct DesignFinding {
    pub finding: Finding,
    /// The proposal that fixes it.
    pub fix: Option<Proposal>,
    pub trap: Option<&'static Trap>,
}

pub(super) fn source(design: &Design) -> Arc<Source> {
    Source::new("", design.source().name(), design.text().to_owned())
}

pub(super) fn findings(design: &Design, rules: &Rules) -> Result<Vec<DesignFinding>, Error> {
    let source = source(design);
    let proposals = proposals(design)?;
    let triggered = safety::triggered(design.scenario()).into_iter();
    let of_trap = |(protocol, trap)| in_trap(protocol, trap, &source, &proposals);
    let mut findings: Vec<DesignFinding> = triggered.map(of_trap).collect();
    for rule in rules.all() {
        let Some(Mended::Change(change)) = &rule.mended_by else {
            continue;
        };
        for proposal in instances(&proposals, change) {
            let mut fixes = findings.iter().filter_map(|earlier| earlier.fix.as_ref());
            if fixes.any(|fix| fix.text == proposal.text) {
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
            findings.push(DesignFinding {
                finding,
                fix: Some(proposal.clone()),
                trap: None,
            });
        }
    }
    Ok(findings)
}

fn in_trap(
    protocol: &ProtocolSpec,
    trap: &'static Trap,
    source: &Arc<Source>,
    proposals: &[Proposal],
) -> DesignFinding {
    let fix = trap.change.as_ref().and_then(|change| {
        let instance_id = format!("{change}-{}", protocol.name);
        instances(proposals, change).find(|fix| fix.id == *change || fix.id == instance_id)
    });
    let parameters = &protocol.parameters;
    let origin = parameters.place(trap.parameter.as_deref().unwrap_or_default());
    // A value from an override has no line, so the finding points to the protocol.
    let written = [origin, parameters.origin()]
        .into_iter()
        .find(|origin| !origin.is_typed());
    let place = match written {
        Some(origin) if origin.source.text == source.text => {
            Place::new(source, origin.span.clone())
        }
        Some(origin) => {
            let file = Source::new("", &origin.source.name, origin.source.text.clone());
            Place::new(&file, origin.span.clone())
        }
        None => Place::new(source, 0..0),
    };
    DesignFinding {
        finding: Finding {
            code: trap.code.clone(),
            severity: traps::severity(trap),
            place,
            message: traps::text(trap, Language::English),
            write: trap.write.en.clone(),
            mended_by: fix.map(|fix| Mended::Change(fix.id.clone())),
            about_data: trap.data,
        },
        fix: fix.cloned(),
        trap: Some(trap),
    }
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
