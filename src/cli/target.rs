//! The service that a target is about.

use super::Failure;
use crate::scenario::Scenario;
use crate::scenario::nearest::suggestion;

/// The service that `--service` names, or else the last one of the scenario.
pub(super) fn named_or_last(wanted: Option<&str>, scenario: &Scenario) -> Result<String, Failure> {
    let mut names = scenario.services.iter().map(|service| &service.name);
    let message = match wanted {
        Some(wanted) if names.clone().any(|name| name == wanted) => return Ok(wanted.to_owned()),
        Some(wanted) => {
            let help = suggestion(wanted, names).unwrap_or_default();
            format!("there is no service `{wanted}` here; {help}")
        }
        None => match names.next_back() {
            Some(last) => return Ok(last.clone()),
            None => "the scenario has no service, so there is no target to reach".to_owned(),
        },
    };
    Err(Failure::Other(message))
}
