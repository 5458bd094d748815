//! Resolves every name in a claim before anything runs, so that a typo fails at once. See
//! `docs/reference/claims.md` for the language and `docs/contributing/algorithms.md` for the methods.

use super::Judge;
use quorate_core::scenario::claims::language::{CourseTime, Quantity, Statement, Who, Word};
use quorate_core::scenario::claims::{Binding, Case, ClaimSpec};
use quorate_core::scenario::nearest::suggestion;
use quorate_runner::execution::RunError;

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
                let message = || format!("there is no fault script `{}`", script.text);
                resolve(case, script, self.scripts.keys(), message)?;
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
                let message = || format!("`{}` has no tally `{}`", self.names[index], name.text);
                resolve(case, name, tallies.iter().map(|tally| &tally.name), message).map(drop)
            }
            Quantity::Load(..) | Quantity::Course(..) => Ok(()),
        }
    }

    fn check_node(&self, case: &Case, index: usize, node: &Word) -> Result<(), RunError> {
        let message = || format!("`{}` has no node `{}`", self.names[index], node.text);
        resolve(case, node, self.designs[index].nodes().iter(), message).map(drop)
    }

    pub(super) fn service(
        &self,
        case: &Case,
        index: usize,
        word: &Word,
    ) -> Result<usize, RunError> {
        let services = self.designs[index].scenario.services.iter();
        let message = || format!("`{}` has no service `{}`", self.names[index], word.text);
        resolve(case, word, services.map(|service| &service.name), message)
    }
}

/// The index of a word among `names`, or an error that suggests the nearest name.
fn resolve<'n>(
    case: &Case,
    word: &Word,
    names: impl Iterator<Item = &'n String> + Clone,
    message: impl Fn() -> String,
) -> Result<usize, RunError> {
    let index = names.clone().position(|name| *name == word.text);
    index.ok_or_else(|| {
        let help = suggestion(&word.text, names);
        RunError::Scenario(case.wrong(&word.span, message(), help))
    })
}
