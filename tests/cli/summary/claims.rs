//! The summary of `claims`, and the plain reasons for its verdicts.

use super::*;
use serde_json::Value;

/// A claims file about two servers that share a demand of half a server.
fn book(name: &str, statements: &[&str]) -> String {
    let design = format!("{name}-design.toml");
    file(
        &design,
        "schema = 1\nname = 'pair'\nnode = [{ name = 'n', count = 2, mtbf = '990h', mttr = '10h' }]\n\
         service.web = { up = 'any(node.up)', demand = { rate = '5/s', busy = 0.5 } }\n",
    );
    let claim = |(id, holds): (usize, &&str)| {
        format!(
            "[[claim]]\nid = 'c{id}'\ntext = '{}'\nholds = '{holds}'\n",
            "long ".repeat(30)
        )
    };
    let claims: String = statements.iter().enumerate().map(claim).collect();
    file(
        &format!("{name}.toml"),
        &format!("design.pair = '{design}'\n{claims}"),
    )
}

#[test]
fn refuted_claims_are_counted_named_and_listed_first() {
    let mut statements = vec!["cpu(0 lost) == 25%"; 40];
    statements[38] = "survives(web, any 2 at once)";
    let place = book("claims-many", &statements);
    let asked = ["claims", &place, "--plays=1"];
    let text = summary(&asked, 30);
    assert!(
        text.starts_with("1 of 40 claims is refuted: c38.\nThe others: 39 supported."),
        "{text}"
    );
    assert!(text.contains("\nc38   refuted"), "{text}");
    let ran = run(&Vec::from_iter(
        next_command(&text).iter().map(String::as_str),
    ));
    assert_eq!(ran.code, Some(1));
    assert!(ran.stdout.contains("=> web: down"), "{}", ran.stdout);
    assert!(korean(&asked, 30).contains("web 서비스는 중단됩니다"));
}

#[test]
fn reasons_name_quantities_and_requirements_in_words() {
    let cases = [
        (
            "cpu(1 lost) == mean_cpu(0 lost) +- 1%",
            "The peak CPU utilisation of the busiest node with 1 node lost is 50%, and the mean CPU \
             utilisation with all nodes up is 25%; the claim requires the first value to be equal to \
             the second value ± 1%.",
        ),
        (
            "not capacity(1 lost) > 1.5",
            "The capacity with 1 node lost is 1.6 times the current demand; the claim requires it to \
             be at most 1.5 times the current demand.",
        ),
        (
            "survives(web, any 2 at once)",
            "After a simultaneous power loss of n1 + n2, the web service does not recover by itself in time.",
        ),
    ];
    let place = book("claims-reasons", &cases.map(|(statement, _)| statement));
    let report = run(&["claims", &place, "--plays=1", "--format=json"]).stdout;
    let report: Value = serde_json::from_str(&report).expect("JSON");
    for (place, (_, expected)) in cases.iter().enumerate() {
        let reason = &report["claims"][place]["reason"];
        assert_eq!(reason["en"], *expected);
        let korean = reason["ko"].as_str().expect("text");
        assert!(
            korean.ends_with("니다.") && !korean.contains('?'),
            "{korean}"
        );
    }
}
