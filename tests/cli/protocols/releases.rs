//! Every kind and preset has a release and states its evidence, and options follow the release.

use crate::support::catalogue::{self, Case};
use quorate::api::{self, Design, DesignOptions, Evidence, ProtocolsOptions, Source};

fn design(kind: &'static str, set: &[(&str, &str)]) -> Design {
    let text = Case { kind }.scenario();
    let before = text
        .split(&format!("\nkind = \"{kind}\""))
        .next()
        .expect("a text");
    let table = before.rsplit("[protocol.").next().expect("a table");
    let name = table.split(']').next().expect("a name");
    let mut with = DesignOptions::default();
    let own =
        |(path, value): &(&str, &str)| (format!("protocol.{name}.{path}"), (*value).to_owned());
    with.set = set.iter().map(own).collect();
    Design::load(Source::from_text("cluster.toml", text), &with)
        .unwrap_or_else(|e| panic!("{kind}: {e}"))
}

fn remarks(design: &Design) -> Vec<&str> {
    let codes = design
        .diagnostics()
        .iter()
        .map(|diagnostic| diagnostic.code.as_str());
    codes
        .filter(|code| code.starts_with("design-release") || code.starts_with("design-option"))
        .collect()
}

#[test]
fn every_kind_and_preset_has_evidence_and_a_checked_default_release() {
    for case in catalogue::cases() {
        for kind in case.presets().into_iter().chain([case.kind]) {
            let mut options = ProtocolsOptions::default();
            options.kind = Some(kind.to_owned());
            let described = api::protocols(&options)
                .expect("a kind")
                .protocols
                .remove(0);
            let basis = described.basis.iter().find(|basis| basis.kind == kind);
            let basis = basis.unwrap_or_else(|| panic!("{kind} has no [basis]"));
            let release = described
                .parameters
                .iter()
                .find(|parameter| parameter.name == "release");
            let release = &release.expect("a release").default;
            assert_eq!(
                release == "\"\"",
                basis.releases.is_empty(),
                "{kind}: {release}"
            );
            if basis.evidence == Evidence::Literature {
                assert!(basis.releases.is_empty(), "{kind}");
            }
            if kind == case.kind && !basis.releases.is_empty() {
                let default = design(case.kind, &[("kind", case.kind), ("release", release)]);
                assert_eq!(remarks(&default), [""; 0], "{kind}");
            }
        }
    }
}

#[test]
fn an_unmodelled_release_gets_a_diagnostic() {
    for case in catalogue::cases() {
        let future = design(case.kind, &[("release", "\"9999.1\"")]);
        let is_remarked = remarks(&future)
            .iter()
            .any(|code| code.starts_with("design-release-un"));
        assert!(is_remarked, "{}", case.kind);
    }
}

#[test]
fn options_name_parameters_and_presets_that_exist() {
    for case in catalogue::cases() {
        let mut options = ProtocolsOptions::default();
        options.kind = Some(case.kind.to_owned());
        let described = api::protocols(&options)
            .expect("a kind")
            .protocols
            .remove(0);
        let data = case.data("metadata.toml");
        for option in data
            .get("option")
            .and_then(toml::Value::as_array)
            .into_iter()
            .flatten()
        {
            let name = option["parameter"]
                .as_str()
                .expect("a path")
                .replace('*', "NAME");
            // A preset may add parameters of its own.
            let has_it = |kind: &str| {
                let mut options = ProtocolsOptions::default();
                options.kind = Some(kind.to_owned());
                let all = api::protocols(&options).expect("a kind").protocols;
                all[0]
                    .parameters
                    .iter()
                    .any(|parameter| parameter.name == name)
            };
            assert!(described.kinds().any(has_it), "{option}");
            let presets = option.get("presets").and_then(toml::Value::as_array);
            for preset in presets.into_iter().flatten() {
                assert!(
                    described.kinds().any(|kind| preset.as_str() == Some(kind)),
                    "{option}"
                );
            }
        }
    }
}

#[test]
fn an_option_newer_than_the_release_gets_a_diagnostic() {
    let quorum = ("synchronous_mode", "quorum");
    let old = design("patroni", &[quorum, ("release", "\"3.0.2\"")]);
    assert_eq!(remarks(&old), ["design-option-lacking"]);
    let text = old.diagnostics()[0].to_string();
    assert!(
        text.contains("needs release 4.0") && text.contains("uses false"),
        "{text}"
    );
    assert_eq!(
        remarks(&design("patroni", &[quorum])),
        ["design-release-implied"]
    );
    let new = design("patroni", &[quorum, ("release", "\"4.0\"")]);
    assert_eq!(remarks(&new), [""; 0]);
}
