//! The text of `quorate protocols`, and the tables of docs/generated/protocols.md.

use crate::analysis::protocols::{Basis, Default as Parameter, Entry, Protocol};
use crate::report::document::{Cell, Document, cells, headings};
use quorate_core::data::parameters::Evidence;
use quorate_core::diagnostic::{Diagnostic, Wording, message};
use quorate_core::scenario::defaults::DefaultBasis;
use quorate_core::sort::Sort;

/// The kinds, each followed by its presets.
pub fn list(protocols: &[Protocol]) -> String {
    let mut rows = Vec::new();
    for model in protocols {
        let evidence = |kind| model.basis_of(kind).map(evidence_level);
        rows.push(cells![
            model.kind,
            evidence(model.kind),
            format!("{}: {}", product(model), model.models)
        ]);
        for preset in &model.presets {
            rows.push(cells![
                format!("  {}", preset.name),
                evidence(&preset.name),
                &preset.says
            ]);
        }
    }
    let mut document = Document::new(Wording::NEUTRAL);
    let header = headings(["protocols-kind", "protocols-evidence", "protocols-modelled"]);
    document.table(header, rows);
    if let Some(model) = protocols.first() {
        document.line(message("protocols-next").value("kind", model.kind));
    }
    document.terminal()
}

/// The full reference of one kind.
pub fn detail(model: &Protocol) -> String {
    let mut document = Document::new(Wording::NEUTRAL);
    add_scope(&mut document, model);
    for (title, entries) in [
        (message("protocols-presets"), &model.presets),
        (message("protocols-signals"), &model.signals),
        (message("protocols-actions"), &model.actions),
    ] {
        if !entries.is_empty() {
            document.heading(title);
        }
        for entry in entries {
            document.indented(1, format!("{}: {}", entry.name, entry.says));
        }
    }
    document.heading(message("protocols-parameters"));
    for parameter in &model.parameters {
        add_parameter(&mut document, parameter);
    }
    document.terminal()
}

/// What is modelled, and on which evidence.
fn add_scope(document: &mut Document, model: &Protocol) {
    let preset = model
        .presets
        .iter()
        .find(|preset| preset.name == model.kind);
    if let Some((preset, base)) = preset.zip(model.basis.first()) {
        document.heading(format!("{}: {}", model.kind, preset.says));
        document.indented(1, message("protocols-preset-of").value("kind", &base.kind));
    } else {
        document.heading(format!("{}: {}", model.kind, product(model)));
    }
    document.indented(1, labelled(message("protocols-modelled"), model.models));
    document.indented(
        1,
        labelled(message("protocols-not-modelled"), model.leaves_out),
    );
    if let Some(basis) = model.basis_of(model.kind) {
        document.indented(1, labelled(message("protocols-evidence"), &evidence(basis)));
        if !basis.releases.is_empty() {
            document.indented(
                1,
                labelled(message("protocols-releases"), &basis.releases.join(", ")),
            );
        }
    }
    document.indented(1, labelled(message("protocols-faults"), model.faults));
}

/// The label of the source of a default.
fn basis(basis: DefaultBasis) -> Diagnostic {
    message(match basis {
        DefaultBasis::Vendor => "protocols-basis-vendor",
        DefaultBasis::Measured => "protocols-basis-measured",
        DefaultBasis::Cited => "protocols-basis-cited",
        _ => "protocols-basis-assumed",
    })
}

fn add_parameter(document: &mut Document, parameter: &Parameter) {
    document.indented(1, format!("{} = {}", parameter.name, parameter.default));
    document.indented(2, &parameter.says);
    // The source of an assumed default often begins with that word, which the label already has.
    let label = basis(parameter.basis);
    match parameter.source.as_str() {
        "assumed" => document.indented(2, label),
        source => document.indented(2, labelled(label, source.trim_start_matches("assumed: "))),
    };
    for alias in &parameter.also {
        document.indented(2, labelled(message("protocols-alias"), alias));
    }
    if let Some(unit) = &parameter.unit {
        document.indented(2, message("protocols-unit").value("unit", unit));
    }
    for later in &parameter.later {
        let since = message("protocols-since").value("release", later.since.to_string());
        document.indented(
            2,
            labelled(since, &format!("{} ({})", later.default, later.source)),
        );
    }
    for limit in &parameter.limits {
        document.indented(2, limit);
    }
}

/// All signals and actions as tables of Markdown.
pub fn markdown(protocols: &[Protocol]) -> String {
    let mut document = Document::new(Wording::NEUTRAL);
    document.table(
        headings([
            "protocols-kind",
            "protocols-system",
            "protocols-modelled",
            "protocols-not-modelled",
        ]),
        protocols.iter().map(|model| {
            cells![
                code(model.kind),
                model.system,
                model.models,
                model.leaves_out
            ]
        }),
    );
    let header = headings(["protocols-kind", "protocols-evidence", "protocols-releases"]);
    let rows = protocols
        .iter()
        .flat_map(|model| &model.basis)
        .map(|basis| {
            cells![
                code(&basis.kind),
                evidence(basis),
                basis.releases.join(", ")
            ]
        });
    document.table(header, rows);
    let row = |entry: &Entry| cells![code(&entry.name), &entry.says];
    for model in protocols {
        document.heading(model.kind);
        document.line(format!(
            "{}; {}",
            product(model),
            labelled(message("protocols-faults"), model.faults)
        ));
        for (title, entries) in [
            (message("protocols-signal"), &model.signals),
            (message("protocols-action"), &model.actions),
            (message("protocols-preset"), &model.presets),
        ] {
            document.table(
                [title, message("protocols-meaning")],
                entries.iter().map(row),
            );
        }
        add_release_changes(&mut document, model);
    }
    document.markdown()
}

/// The defaults that `release = "..."` changes.
fn add_release_changes(document: &mut Document, model: &Protocol) {
    let mut changes = Vec::new();
    for parameter in &model.parameters {
        changes.extend(parameter.later.iter().map(|later| (later, parameter)));
    }
    changes.order_by_key(|(later, _)| later.since.order());
    let header = headings([
        "protocols-since-release",
        "heading-setting",
        "protocols-old-default",
        "protocols-new-default",
        "heading-source",
    ]);
    let rows = changes.iter().map(|(later, parameter)| {
        cells![
            later.since.to_string(),
            code(&parameter.name),
            &parameter.default,
            &later.default,
            &later.source
        ]
    });
    document.table(header, rows);
}

fn evidence_level(basis: &Basis) -> Diagnostic {
    match basis.evidence {
        Evidence::Measured => message("protocols-measured"),
        Evidence::Source => message("protocols-from-source"),
        Evidence::Manual => message("protocols-from-manual"),
        _ => message("protocols-from-literature"),
    }
}

fn evidence(basis: &Basis) -> String {
    let text = labelled(evidence_level(basis), &basis.of);
    if basis.caveat.is_empty() {
        text
    } else {
        format!("{text} ({})", basis.caveat)
    }
}

fn product(model: &Protocol) -> String {
    format!("{} {}", model.system, model.version)
        .trim()
        .to_owned()
}

fn labelled(label: Diagnostic, text: &str) -> String {
    format!("{label}: {text}")
}

fn code(name: &str) -> Cell {
    format!("`{name}`").into()
}
