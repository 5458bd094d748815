//! The summary of `slo`.

use super::*;

fn design(name: &str) -> String {
    file(
        name,
        "schema = 1\nname = 'pair'\nnode = [{ name = 'n', count = 2, mtbf = '990h', mttr = '10h' }]\n\
         service.one = { up = 'any(node.up)' }\nservice.both = { up = 'all(node.up)', label = 'Shards' }\n",
    )
}

#[test]
fn the_service_most_at_risk_comes_first() {
    let design = design("slo-pair.toml");
    let asked = ["slo", &design, "--replications=40"];
    let text = summary(&asked, 30);
    assert!(
        text.starts_with("The Shards service breaches its SLO of 99.9% availability in 7"),
        "{text}"
    );
    // 1 - 0.99^2 against 0.001.
    assert!(text.contains("20 times its error budget"), "{text}");
    assert!(
        text.contains("43.8 min") && text.contains("Without --target"),
        "{text}"
    );
    assert_eq!(
        next_command(&text),
        ["advise", &design, "--service", "both"]
    );
    assert!(korean(&asked, 30).contains("에러 버짓"));
}

#[test]
fn no_observed_breach_gives_an_upper_bound_and_a_short_horizon_is_undecided() {
    let design = design("slo-bounds.toml");
    let asked = ["slo", &design, "--target=50%", "--replications=10"];
    let text = summary(&asked, 30);
    assert!(text.contains("availability in < "), "{text}");
    let text = summary(&[&asked[..], &["--horizon=7d"]].concat(), 30);
    assert!(text.starts_with("It is unknown how often"), "{text}");
    assert!(text.contains("shorter than a month"), "{text}");
}
