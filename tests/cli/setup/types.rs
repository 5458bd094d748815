//! The types of the JSON schema are those that the program accepts.

use super::valid;
use crate::support::catalogue;
use quorate::report::files::schema;
use quorate::report::text::protocols;
use quorate::scenario::error::ScenarioError;
use quorate::scenario::{NoFiles, read};
use serde_json::Value;

const EXPONENTIAL: &str = "{ dist = 'exponential', mean = '5s' }";

fn validator() -> jsonschema::Validator {
    jsonschema::validator_for(&schema::schema().unwrap()).expect("a schema")
}

fn built(
    text: &str,
    overrides: &[(String, String)],
) -> Result<quorate::scenario::Scenario, Box<ScenarioError>> {
    let around = read::Surroundings {
        files: &NoFiles,
        catalogue: quorate::protocol::CATALOGUE,
        profile: None,
        overrides,
    };
    let scenario = read::scenario("x.toml", text, &around)?;
    quorate::model::build::model::<1>(&scenario, &NoFiles)?;
    Ok(scenario)
}

#[test]
fn every_parameter_has_the_type_that_its_protocol_reads() {
    let (schema, validator) = (schema::schema().unwrap(), validator());
    let mut compared = 0;
    for case in catalogue::cases() {
        let text = case.scenario();
        let scenario = built(&text, &[]).expect("sound");
        let instance = scenario
            .protocols
            .iter()
            .find(|protocol| protocol.kind == case.kind)
            .unwrap();
        // The cluster may use a preset, which has names and units of its own.
        let written: toml::Table = toml::from_str(&text).unwrap();
        let kind = written["protocol"][&instance.name]["kind"]
            .as_str()
            .unwrap();
        for parameter in protocols::named(kind).unwrap().unwrap().parameters {
            let name = &parameter.name;
            let fits = |value: &str| {
                let file =
                    format!("extends = 'x'\n[protocol.p]\nkind = '{kind}'\n{name} = {value}");
                valid(&validator, &file).is_empty()
            };
            let default = parameter.default.as_str();
            assert!(fits(default) && !fits("[[true]]"), "{kind} {name}");
            let family = name.split_once(".NAME").map(|(family, _)| family);
            let member = family.and_then(|family| instance.parameters.names(family).first());
            let path = name.replace("NAME", member.map_or("NAME", String::as_str));
            let path = format!("protocol.{}.{path}", instance.name);
            let read = |value: &str| built(&text, &[(path.clone(), value.to_owned())]);
            // Some parameters are read only where another one switches them on.
            if read(default).is_err() || read("[[true]]").is_ok() {
                continue;
            }
            compared += 1;
            for value in ["true", "2", "0.5", "'5s'", "[1, 1, 1]", EXPONENTIAL] {
                assert!(
                    fits(value) || read(value).is_err(),
                    "{kind} {name} = {value}"
                );
            }
            if let Err(error) = read("'qqqqqq'")
                && !error.choices().is_empty()
                // A number among the choices is an example, so the list is not complete.
                && error.choices().iter().all(|word| word.parse::<f64>().is_err())
            {
                let quoted = error.choices().iter().map(|word| format!("'{word}'"));
                assert!(quoted.into_iter().all(|word| fits(&word)), "{kind} {name}");
                assert!(!fits("'qqqqqq'"), "{kind} {name}");
            }
        }
    }
    assert!(compared > 400, "{compared}");
    let fields = schema["definitions"]["transition"]["properties"].as_object();
    assert!(
        fields
            .unwrap()
            .values()
            .all(|field: &Value| field["description"].is_string())
    );
}

#[test]
fn a_distribution_has_typed_fields_and_may_be_partial_under_extends() {
    let validator = validator();
    let whole = "schema = 1\nname = 'x'\n";
    for table in [
        "[[node]]\nname = 'a'\nfailure",
        "[process.p]\nstart",
        "[protocol.p]\nkind = 'galera'\njoin.stall",
    ] {
        let fits = |head: &str, value: &str| {
            valid(&validator, &format!("{head}{table} = {value}")).is_empty()
        };
        assert!(fits(whole, EXPONENTIAL) && fits("extends = 'x'\n", "{ mean = '2y' }"));
        assert!(fits(
            whole,
            "{ dist = 'exponential', mean = { between = ['1h', '5h'] } }"
        ));
        for wrong in [
            "{ dist = 'exponential', mean = { between = ['1h'] } }",
            "{ mean = '2y' }",
            "{ dist = 'exponential', maen = '1y' }",
            "{ dist = 'exponential', mean = 5 }",
            "{ dist = 'exponential', mean = '1y', sigma = 1 }",
            "{ dist = 'scaled', factor = 2, of = { dist = 'weibull', shape = 'x' } }",
        ] {
            assert!(!fits(whole, wrong), "{table} = {wrong}");
        }
    }
    assert!(!valid(&validator, "name = 'x'").is_empty());
}
