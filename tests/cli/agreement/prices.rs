//! What a design costs.

use super::*;

fn decision(line: &str) -> Value {
    json(&format!("compare {line} --effort quick"))["decision"].clone()
}

fn costs(decision: &Value) -> [Option<f64>; 2] {
    [0, 1].map(|index| decision["designs"][index]["cost_per_year"].as_f64())
}

#[test]
fn compare_advise_and_plan_price_sites_consistently() {
    let decision = decision("sites.toml --set node.host.zones=2,3 --downtime-cost 1000/h");
    assert_eq!(costs(&decision), [Some(17_000.0), Some(23_500.0)]);
    assert_eq!(decision["recommended"], "node.host.zones=2");
    // Two days of work, spread over four years, come on top.
    assert_eq!(
        json("advise sites.toml --change third-site --effort quick")["changes"][0]["cost_per_year"],
        6_900.0
    );
    assert_eq!(
        json("plan sites.toml --target 99% --nodes 3 --effort quick")["designs"][0]["cost_per_year"],
        17_000.0
    );
}

#[test]
fn a_missing_price_blocks_a_recommendation_only_if_it_matters() {
    let [cheap, dear] = ["1/h", "100000/h"]
        .map(|price| decision(&format!("managed.toml sites.toml --downtime-cost {price}")));
    assert_eq!(costs(&cheap), [None, Some(17_000.0)]);
    assert_eq!(
        [cheap["recommended"].as_str(), cheap["needs_price"].as_str()],
        [None, Some("managed")]
    );
    assert_eq!(dear["recommended"], "sites");
}

#[test]
fn parts_state_their_prices() {
    assert_eq!(
        costs(&decision(
            "managed.toml --set dependency.db.price=2400/y,1/h"
        )),
        [Some(2400.0), Some(8766.0)]
    );
    assert_eq!(
        costs(&decision(
            "vms.toml --set component.san.price=500/y --set nodes=3,4"
        )),
        [Some(11_000.0), Some(14_500.0)]
    );
    assert!(
        !text("compare vms.toml --set component.san.price=500/y --set nodes=3,4 --effort quick")
            .contains("no effect")
    );
}

#[test]
fn an_arbiter_is_a_witness() {
    assert_eq!(
        costs(&decision("@stores/mongodb @stores/mongodb-arbiter")),
        [Some(10_500.0), Some(7_300.0)]
    );
}

#[test]
fn an_unused_price_list_item_gets_a_spelling_suggestion() {
    assert_says(
        "compare vms.toml --set nodes=3,4 --cost prices.toml --effort quick",
        "`node_hosts` of the price list prices nothing; did you mean `node_host`?",
    );
}

#[test]
fn autoscaled_servers_are_not_free() {
    let compared = text(
        "compare web.toml --set nodes=3,4 --set service.site.demand.autoscale={max=8,delay='5min'} --replications 4",
    );
    assert!(
        compared.contains("Costs leave out autoscaling"),
        "{compared}"
    );
}
