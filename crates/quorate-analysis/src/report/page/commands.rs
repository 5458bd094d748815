//! The command that makes a result again, ready for a shell.

use crate::report::escape::shell_word;
use crate::report::files::json::{FILES, SETTINGS, Settings};
use serde_json::{Value, json};

/// The command behind a result of this kind.
pub fn command(kind: &str, result: &Value) -> String {
    let name = match kind {
        "reasons" => "explain",
        other => other,
    };
    let mut words = vec!["quorate".to_owned(), name.to_owned()];
    let designs = result["designs"].as_array();
    let designs: Vec<&Value> = designs.into_iter().flatten().collect();
    let first = result
        .get(SETTINGS)
        .or(designs.first().and_then(|run| run.get(SETTINGS)));
    match first.and_then(Value::as_object) {
        Some(settings) => {
            let runs = if result.get(SETTINGS).is_some() {
                vec![result]
            } else {
                designs
            };
            let files = runs.iter().flat_map(|run| run[SETTINGS][FILES].as_array());
            words.extend(files.flatten().map(file));
            words.extend(options(settings));
        }
        None => words.extend(guessed(kind, result)),
    }
    let words: Vec<_> = words.iter().map(|word| shell_word(word)).collect();
    words.join(" ")
}

/// The command that looks for improvements of the design of a run.
pub fn advise_command(run: &Value) -> String {
    let mut settings = run[SETTINGS].as_object().cloned().unwrap_or_default();
    settings.retain(|name, _| [FILES, "set", "profile"].contains(&name.as_str()));
    let file = format!("{}.toml", text(&run["scenario"]));
    settings.entry(FILES).or_insert(json!([file]));
    settings.insert("out".to_owned(), json!("advice"));
    command("advise", &json!({ SETTINGS: settings }))
}

fn text(value: &Value) -> String {
    value
        .as_str()
        .map_or_else(|| value.to_string(), str::to_owned)
}

/// A file, which no name makes an option.
fn file(name: &Value) -> String {
    let name = text(name);
    match name.starts_with('-') {
        true => format!("./{name}"),
        false => name,
    }
}

fn options(settings: &Settings) -> Vec<String> {
    let mut words = Vec::new();
    for (name, value) in settings.iter().filter(|(name, _)| *name != FILES) {
        let values = match value {
            Value::Bool(_) => {
                words.push(format!("--{name}"));
                continue;
            }
            Value::Array(values) => values.iter().map(text).collect(),
            one => vec![text(one)],
        };
        for value in values {
            // A value that begins like an option has to hang on its own.
            if value.starts_with('-') {
                words.push(format!("--{name}={value}"));
            } else {
                words.extend([format!("--{name}"), value]);
            }
        }
    }
    words
}

/// For old results, which do not say how they were asked for: names of scenarios stand for
/// their files, and what was changed is not there.
fn guessed(kind: &str, result: &Value) -> Vec<String> {
    let designs = result["designs"].as_array().filter(|_| kind == "compare");
    let runs: Vec<&Value> = designs.map_or(vec![result], |designs| designs.iter().collect());
    let names = runs.iter().filter_map(|run| run["scenario"].as_str());
    let mut words: Vec<String> = names.map(|name| format!("{name}.toml")).collect();
    let mut option = |name: &str, value: &Value| {
        if !value.is_null() {
            words.extend([format!("--{name}"), text(value)]);
        }
    };
    match kind {
        "claims" => return vec![".".to_owned()],
        "reasons" | "explain" => option("service", &result["service"]),
        _ => {}
    }
    option("outage", &result["outage"]["number"]);
    option("replications", &runs[0]["replications"]);
    option("seed", &runs[0]["seed"]);
    words
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_command_is_as_it_was_given_and_safe_in_a_shell() {
        let settings = json!({
            "files": ["my designs/a.toml"], "set": ["nodes=3", "x={ mean = \"2h\" }"],
            "horizon": "5y", "all": true, "rel-err": "-1",
        });
        assert_eq!(
            command("run", &json!({ "settings": settings })),
            "quorate run 'my designs/a.toml' --set nodes=3 --set 'x={ mean = \"2h\" }' \
             --horizon 5y --all --rel-err=-1"
        );
        let design = |name: &str| json!({ "settings": { "files": [name], "seed": "7" } });
        let compared = json!({ "designs": [design("a.toml"), design("-b.toml")] });
        assert_eq!(
            command("compare", &compared),
            "quorate compare a.toml ./-b.toml --seed 7"
        );
    }

    #[test]
    fn old_results_give_what_they_know() {
        let run = json!({ "scenario": "a b", "replications": 12, "seed": 1 });
        assert_eq!(
            command("run", &run),
            "quorate run 'a b.toml' --replications 12 --seed 1"
        );
        let compared = json!({ "designs": [run, { "scenario": "c" }] });
        assert_eq!(
            command("compare", &compared),
            "quorate compare 'a b.toml' c.toml --replications 12 --seed 1"
        );
    }
}
