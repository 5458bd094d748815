//! The comparison of sizes that follows the sliders.

use super::{ask, contains, edit, list, ok, subject, template, text, written};
use serde_json::{Value, json};

/// A small design with a range, so that the mean downtime is not that of the central values.
const WEB: &str = "schema = 1\nname = 'web'\nservice.web.up = 'any(node.up)'\n\
    node = [{ name = 'web', count = 2, mtbf = '90d', repair = { dist = 'exponential', mean = { between = ['1h', '3d'] } } }]\n";

fn sizes(drawing: &Value, mut fields: Value) -> Value {
    fields["ask"] = "compare".into();
    fields["designs"] = json!([{ "subject": subject(drawing) }]);
    fields["vary"] = json!(["nodes", [1, 2, 3]]);
    ok(ask(fields))
}

fn with_amount(drawing: &Value, amount: &str, value: f64) -> Value {
    ok(edit(
        drawing,
        json!({ "do": "set-amount", "amount": amount, "value": value }),
    ))
}

fn number(value: &Value) -> f64 {
    value.as_f64().expect("a number")
}

#[test]
fn the_rough_table_and_the_causes_have_the_downtimes_of_the_answer() {
    let drawing = written(WEB);
    let (rough, refined) = (
        sizes(&drawing, json!({ "rough": true })),
        sizes(&drawing, json!({})),
    );
    assert_eq!(list(&rough["summary"]["table"]["rows"]).len(), 3);
    for size in 0..3 {
        let downtime = number(&refined["downtime_s_per_year"][size][0]);
        let [low, high] = [1, 2].map(|end| number(&rough["downtime_s_per_year"][size][end]));
        assert!((low..=high).contains(&downtime), "{low} {high} {downtime}");
        let parts = list(&refined["causes"]["bars"][size]["seconds"]);
        let sum: f64 = parts.iter().map(number).sum();
        assert!((sum / downtime - 1.0).abs() < 1e-3, "{sum} {downtime}");
    }
}

#[test]
fn the_choice_at_another_price_is_that_of_a_new_comparison() {
    let (drawing, prices) = (written(WEB), [10.0, 200.0, 1e6]);
    let compared = sizes(&drawing, json!({ "prices": prices }));
    for (size, price) in prices.into_iter().enumerate() {
        let priced = with_amount(&drawing, "price", price);
        assert_eq!(priced["unpriced"], drawing["unpriced"]);
        let (choice, again) = (&compared["choices"][size], sizes(&priced, json!({})));
        assert_eq!(choice["recommended"], compared["names"][size]);
        assert_eq!(choice["verdict"], again["summary"]["verdict"]);
        assert_eq!(choice["table"], again["summary"]["table"]);
    }
}

#[test]
fn the_size_of_the_data_is_set_where_the_design_has_one() {
    let galera = template("galera", 3);
    let larger = with_amount(&galera, "data-size", 2e12);
    assert!(text(&larger).contains("\"2TB\""), "{}", text(&larger));
    assert_eq!(
        larger["amounts"][1],
        json!({ "amount": "data-size", "value": 2e12, "is_assumed": false })
    );
    assert_ne!(larger["unpriced"], galera["unpriced"]);

    let web = written(WEB);
    assert_eq!(list(&web["amounts"]).len(), 1);
    let refused = edit(
        &web,
        json!({ "do": "set-amount", "amount": "data-size", "value": 2e12 }),
    );
    contains(&refused["error"]["message"], "data_size");
    let negative = edit(
        &web,
        json!({ "do": "set-amount", "amount": "price", "value": -1 }),
    );
    assert!(negative["error"].is_object(), "{negative}");
}
