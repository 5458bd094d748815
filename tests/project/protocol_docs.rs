//! `quorate protocols` describes every model.

use crate::support::program::{run, succeeds};
use quorate::protocol::CATALOGUE;
use quorate::report::text::protocols;

#[test]
fn the_command_explains_every_kind() {
    let list = succeeds(&["protocols"]);
    for (kind, _) in CATALOGUE {
        assert!(
            list.contains(&format!("\n{kind} ")) || list.starts_with(kind),
            "{kind}"
        );
    }
    let galera = succeeds(&["protocols", "galera"]);
    for text in [
        "  galera.evs.suspect_timeout",
        "NAME.primary: ",
        "bootstrap: ",
    ] {
        let text = text.replace("  galera.", "  ");
        assert!(galera.contains(&text), "no `{text}` in {galera}");
    }
    let json = succeeds(&["protocols", "raft", "--format", "json"]);
    let json: serde_json::Value = serde_json::from_str(&json).expect("JSON");
    let first = &json["protocols"][0];
    assert_eq!(first["signals"][0]["name"], "NAME.leader");
    assert_eq!(first["parameters"][1]["default"], "\"1s\"");
    let wrong = run(&["protocols", "galerra"]);
    assert_eq!(wrong.code, Some(2));
    assert!(
        wrong.stderr.contains("did you mean `galera`?"),
        "{}",
        wrong.stderr
    );
}

#[test]
fn parameters_are_shown_with_values_descriptions_and_readable_sources() {
    let all = protocols::all().expect("sound models");
    let parameter = |kind: &str, name: &str| {
        let protocol = all
            .iter()
            .find(|protocol| protocol.kind == kind)
            .expect(kind);
        let found = protocol
            .parameters
            .iter()
            .find(|parameter| parameter.name == name);
        found.expect(name)
    };
    let convert = &parameter("redis_sentinel", "convert.time").default;
    assert!(convert.starts_with("{ dist = \"mixture\", "), "{convert}");
    let fencing = parameter("pacemaker", "stonith.NAME.targets");
    assert!(fencing.says.contains("can fence"), "{}", fencing.says);
    assert_eq!(fencing.source, "all members by default");
    assert_eq!(
        parameter("drbd", "protocol").source,
        "drbd.conf-9.0(5) protocol"
    );
    for documented in all.iter().flat_map(|protocol| &protocol.parameters) {
        let line = format!("value = {}", documented.default);
        assert!(
            line.parse::<toml::Table>().is_ok(),
            "{}: {line}",
            documented.name
        );
    }
}

/// A text whose key matches nothing would silently never be shown.
#[test]
fn every_metadata_key_matches_a_parameter_preset_or_source() {
    for (described, (kind, model)) in protocols::all()
        .expect("sound models")
        .iter()
        .zip(CATALOGUE)
    {
        let path = format!("{}/models/{kind}/metadata.toml", env!("CARGO_MANIFEST_DIR"));
        let text = std::fs::read_to_string(path).unwrap_or_default();
        let file: toml::Table = text.parse().expect("TOML");
        let keys = |table: &str| {
            let table = file.get(table).and_then(toml::Value::as_table);
            table.into_iter().flat_map(toml::Table::keys)
        };
        for name in keys("descriptions") {
            let is_known = described.parameters.iter().any(|known| known.name == *name);
            assert!(is_known, "{kind} has no parameter `{name}`");
        }
        for name in keys("presets") {
            assert!(
                described.kinds().any(|known| known == name),
                "{kind}: {name}"
            );
        }
        for source in keys("sources") {
            let written = format!("source = {source:?}");
            assert!(model.contains(&written), "{kind} has no {written}");
        }
    }
}

#[test]
fn presets_have_names_of_their_own_and_explain_the_parameters_that_they_add() {
    use quorate::scenario::{defaults, document, parameters::Parameters};
    let catalogue = quorate::protocol::CATALOGUE;
    let mut kinds: Vec<&str> = catalogue.iter().map(|(kind, _)| *kind).collect();
    for (kind, model) in catalogue {
        let [file, nothing] = [model, ""].map(|text| document::parse(kind, text).unwrap());
        let paths = |preset| -> Vec<String> {
            let all = Parameters::of_preset(kind, &file, preset, &nothing).unwrap();
            all.iter().map(|(path, _)| path.to_owned()).collect()
        };
        for preset in defaults::presets(model) {
            assert!(!kinds.contains(&preset), "{preset}");
            kinds.push(preset);
            // A misspelt default would otherwise pass for a new parameter.
            let (shared, described) = (paths(""), protocols::named(preset).unwrap().unwrap());
            for path in paths(preset).iter().filter(|path| !shared.contains(path)) {
                let mut all = described.parameters.iter();
                let is_explained =
                    all.any(|parameter| parameter.name == *path && !parameter.says.is_empty());
                assert!(is_explained, "{preset} adds `{path}` without a comment");
            }
        }
    }
    assert!(kinds.contains(&"consul"));
}
