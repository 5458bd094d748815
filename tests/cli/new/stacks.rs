//! Every combination of parts is refused with a reason, or is a stack that serves and fails over.

use quorate::api::{self, Design, NewOptions, StackLayout};
use quorate::lab::request::answer;
use serde_json::{Value, json};

/// At most one part of each tier.
fn combinations() -> Vec<String> {
    let mut all = vec![Vec::new()];
    for tier in api::templates().parts.chunk_by(|a, b| a.tier == b.tier) {
        let longer = all
            .iter()
            .flat_map(|start| tier.iter().map(|part| [&start[..], &[part.name]].concat()));
        all.extend(Vec::from_iter(longer));
    }
    all.retain(|parts| parts.len() > 1);
    all.iter().map(|parts| parts.join("+")).collect()
}

/// The state of the service ten minutes after the first machine of each group has lost power.
fn after_losses(text: &str) -> Value {
    let scenario: Value = toml::from_str(text).expect("TOML");
    let groups = scenario["node"].as_array().expect("groups").iter();
    let lost = Value::from_iter(
        groups.map(|group| format!("{}1", group["name"].as_str().expect("a name"))),
    );
    let faults =
        format!("until = '10min'\n[[fault]]\nat = '10s'\ndo = 'power_off'\nnodes = {lost}\n");
    let question =
        json!({ "ask": "play", "subject": { "name": "stack", "text": text }, "faults": faults });
    let played: Value = serde_json::from_str(&answer(&question.to_string())).expect("JSON");
    let frames = played["frames"]
        .as_array()
        .unwrap_or_else(|| panic!("{played}"));
    assert_eq!(frames[0]["services"]["site"]["state"], "up", "{text}");
    let mut states = frames
        .iter()
        .filter_map(|frame| frame["services"].get("site"));
    states.next_back().expect("a state")["state"].clone()
}

#[test]
fn every_stack_that_fits_survives_the_loss_of_a_machine_in_each_tier() {
    let (mut made, mut refused) = (0, 0);
    for (index, name) in combinations().into_iter().enumerate() {
        let mut options = NewOptions::default();
        options.template.clone_from(&name);
        options.layout = Some([StackLayout::Shared, StackLayout::Tiered][index % 2]);
        match api::new(&options) {
            Ok(new) => {
                let design = Design::from_text("stack.toml", &new.text).expect(&name);
                let warnings = design
                    .diagnostics()
                    .iter()
                    .filter(|diagnostic| diagnostic.severity == api::Severity::Warning);
                assert_eq!(
                    Vec::from_iter(warnings.map(|diagnostic| &diagnostic.code)),
                    [""; 0],
                    "{name}"
                );
                assert_eq!(after_losses(&new.text), "up", "{}", new.text);
                made += 1;
            }
            Err(error) => {
                let reasons = [
                    "nothing calls both",
                    "cannot stand in front",
                    "answers requests",
                ];
                assert!(
                    reasons.iter().any(|why| error.to_string().contains(why)),
                    "{name}: {error}"
                );
                refused += 1;
            }
        }
    }
    assert_eq!((made, refused), (342, 128));
}
