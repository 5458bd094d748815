//! `quorate new --list`: what a scenario can begin with.

use crate::api;
use crate::cli::say;
use quorate_analysis::report::document::{Details, Document};
use quorate_core::diagnostic::{Diagnostic, message};
use quorate_core::scenario::library;

/// The designs of one family, or else the templates, parts and families.
pub(super) struct Listing<'a> {
    pub family: Option<&'a str>,
}

impl Details for Listing<'_> {
    fn add_to(&self, document: &mut Document) {
        let designs = self.family.map(designs_of).unwrap_or_default();
        if designs.is_empty() {
            add_overview(document);
        }
        for name in designs {
            document.line(name);
            document.indented(1, library::description(name).unwrap_or_default());
        }
    }
}

/// Warns if there is no such family.
fn designs_of(family: &str) -> Vec<&'static str> {
    let family = family.trim_start_matches('@').trim_end_matches('/');
    let mut designs = library::shipped_names();
    designs.retain(|name| name.split('/').next() == Some(family));
    if designs.is_empty() {
        say::diagnostic(&Diagnostic::warning("unknown-family").value("name", family));
    }
    designs
}

fn add_overview(document: &mut Document) {
    let catalogue = api::templates();
    let label = |name: &str| format!("{name:18} ");
    let example = "quorate new galera --nodes 3 --mtbf 2y --mttr 4h";
    document.heading(message("listing-templates").value("example", example));
    for template in &catalogue.templates {
        document.labelled(label(template.name), template.about);
    }
    document.heading(message("listing-parts"));
    for tier in catalogue.parts.chunk_by(|a, b| a.tier == b.tier) {
        let names = Vec::from_iter(tier.iter().map(|part| part.name));
        document.labelled(label(&tier[0].tier), names.join(", "));
    }
    document.heading(message("listing-families"));
    for (family, title) in library::families() {
        document.labelled(label(family), *title);
    }
    document.line(message("listing-family"));
}
