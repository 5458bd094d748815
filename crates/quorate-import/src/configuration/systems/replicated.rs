//! What a primary with replicas needs, whoever promotes them.

use crate::configuration::draft::{Backend, Draft};

/// Adds an operator who promotes a replica while there is no primary.
pub(super) fn promoter(draft: &mut Draft<'_>, name: &str) {
    let when = format!("not any({name}.primary) and any({name}.readable)");
    draft.person(&when, name, "promote");
}

/// Adds the people who look after the protocol `name`, and offers it to balancers as `backend`.
pub fn offer(draft: &mut Draft<'_>, name: &str, is_managed: bool, backend: Backend) -> Backend {
    if !is_managed {
        draft.assume_that("manual-promotion");
        promoter(draft, name);
    }
    draft.person(
        &format!("any({name}.astray) and any({name}.primary)"),
        name,
        "rejoin",
    );
    let backend = Backend {
        reads: Some(format!("{name}.readable")),
        healthy: format!("{name}.primary"),
        ..backend
    };
    draft.backends.push(backend.clone());
    backend
}
