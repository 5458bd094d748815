//! Labels of services: they are distinct, summaries use them, and options take names.

use super::run::servers;
use super::*;
use crate::support::program::folder;

fn pair(name: &str, first: &str, second: &str) -> String {
    let services = format!(
        "[service.site]\nup = 'any(node.up)'\n{first}\n[service.pay]\nup = 'any(node.up)'\n{second}\n"
    );
    servers(name, 2, &services)
}

#[test]
fn a_label_must_tell_its_service_apart() {
    for (first, second, wanted) in [
        (
            "label = 'API'",
            "label = 'API'",
            "already the label of the service `site`",
        ),
        (
            "label = { en = 'A', ko = '주문' }",
            "label = { en = 'B', ko = '주문' }",
            "`주문` is already",
        ),
        ("label = 'pay'", "", "`pay` is the name of another service"),
    ] {
        let ran = run(&["check", &pair("twin-labels", first, second)]);
        assert_ne!(ran.code, Some(0), "{}", ran.stdout);
        assert!((ran.stdout + &ran.stderr).contains(wanted), "{wanted}");
    }
    let own = run(&["check", &pair("own-label", "label = 'site'", "")]);
    assert_eq!(own.code, Some(0), "{}", own.stderr);
}

#[test]
fn a_label_in_place_of_a_name_gets_a_hint() {
    let design = pair("hinted", "", "label = { en = 'Checkout', ko = '결제' }");
    for (command, label) in [("run", "Checkout"), ("explain", "결제")] {
        let error = run(&[command, &design, "--service", label]).stderr;
        assert!(error.contains("use the service's name: `pay`"), "{error}");
    }
}

#[test]
fn batches_use_labels_and_count_requests_only_where_there_is_a_demand() {
    let site = "label = 'Catalogue'\n\
        demand = { rate = '300/s', busy = '220% of one node', on = 'node.up', timeout = '2s' }";
    let design = pair("busy-shop", site, "label = 'Checkout'");
    let study =
        "schema = 1\nname = 'shop'\nscenarios = ['busy-shop.toml']\n[vary]\nnodes = [2, 3]\n";
    let study = file("busy-shop-study.toml", study);
    let out = folder("busy-shop").join("out");
    let out = out.to_string_lossy();
    let short = ["--replications", "10", "--horizon", "1y"];
    let sweep = [&["sweep", &design, "--set", "nodes=2,3"], &short[..]].concat();
    let study = [&["study", &study, "--out", &out], &short[..]].concat();
    for arguments in [&sweep[..], &study, &["reproduce", &out, "1"]] {
        let text = summary(arguments, 30);
        assert!(text.contains("Catalogue"), "{text}");
        assert!(
            text.contains("\nCheckout has no demand, so its figures are unavailability"),
            "{text}"
        );
    }
    assert!(korean(&sweep, 30).contains("Checkout 서비스는 요청 부하"));
}
