//! Resolves every name in a claim before anything runs, so that a typo fails at once. See
//! `docs/reference/claims.md` for the language and `docs/explanation/methods.md` for the methods.

use super::Judge;
use crate::runner::RunError;
use crate::scenario::claims::language::{CourseTime, Quantity, Statement, Who, Word};
use crate::scenario::claims::{Binding, Case, ClaimSpec};
use crate::scenario::error::ScenarioError;
use crate::scenario::nearest::suggestion;

impl Judge<'_> {
    /// Looks up every name of a claim before anything is run.
    pub(super) fn check(&self, claim: &ClaimSpec) -> Result<(), RunError> {
        let Binding::Holds(cases) = &claim.binding else {
            return Ok(());
        };
        for case in cases {
            self.check_statement(case, &case.statement)?;
            let mut scripts = Vec::new();
            case.statement.scripts(&mut scripts);
            for script in scripts {
                if !self.scripts.contains_key(&script.text) {
                    let message = format!("there is no fault script `{}`", script.text);
                    let help = suggestion(&script.text, self.scripts.keys());
                    return Err(RunError::Scenario(case.wrong(&script.span, message, help)));
                }
            }
        }
        Ok(())
    }

    fn check_statement(&self, case: &Case, statement: &Statement) -> Result<(), RunError> {
        match statement {
            Statement::And(parts) | Statement::Or(parts) => parts
                .iter()
                .try_for_each(|part| self.check_statement(case, part)),
            Statement::Not(inner) => self.check_statement(case, inner),
            Statement::Loss(test) => {
                let index = self.design_of(case, test.design.as_ref());
                self.service(case, index, &test.service)?;
                match &test.who {
                    Who::Any(_) => Ok(()),
                    Who::These(nodes) => nodes
                        .iter()
                        .try_for_each(|node| self.check_node(case, index, node)),
                }
            }
            Statement::Course(_) => Ok(()),
            Statement::Compare(_) => {
                let mut measures = Vec::new();
                statement.measures(&mut measures);
                measures.into_iter().try_for_each(|measure| {
                    let index = self.design_of(case, measure.design.as_ref());
                    self.check_quantity(case, index, &measure.what)
                })
            }
        }
    }

    fn check_quantity(&self, case: &Case, index: usize, what: &Quantity) -> Result<(), RunError> {
        match what {
            Quantity::OfService(_, service)
            | Quantity::Lengths(_, service, _)
            | Quantity::Course(CourseTime::Recovery | CourseTime::Interruption, _, service, _) => {
                self.service(case, index, service).map(|_| ())
            }
            Quantity::Tally(name) => {
                let tallies = &self.designs[index].scenario.tallies;
                if tallies.iter().any(|tally| tally.name == name.text) {
                    return Ok(());
                }
                let message = format!("`{}` has no tally `{}`", self.names[index], name.text);
                let help = suggestion(&name.text, tallies.iter().map(|tally| &tally.name));
                Err(RunError::Scenario(case.wrong(&name.span, message, help)))
            }
            Quantity::Load(..) | Quantity::Course(..) => Ok(()),
        }
    }

    fn check_node(&self, case: &Case, index: usize, node: &Word) -> Result<(), RunError> {
        let nodes = self.designs[index].nodes();
        if nodes.contains(&node.text) {
            return Ok(());
        }
        let message = format!("`{}` has no node `{}`", self.names[index], node.text);
        let help = suggestion(&node.text, &nodes);
        let error: Box<ScenarioError> = case.wrong(&node.span, message, help);
        Err(RunError::Scenario(error))
    }
}
