//! The summaries of `run` and `verify`.

use super::*;

const FOUR: &str = "scenarios/full-copy/4-node.toml";
const SHORT: [&str; 4] = ["--replications", "20", "--horizon", "2y"];

/// Servers that are each up 99% of the time, with these services.
pub(super) fn servers(name: &str, count: usize, services: &str) -> String {
    let text = format!(
        "schema = 1\nname = \"{name}\"\n[[node]]\nname = \"server\"\ncount = {count}\n\
         mtbf = \"990h\"\nmttr = \"10h\"\n{services}"
    );
    file(&format!("{name}.toml"), &text)
}

fn claiming(name: &str, claim: &str) -> String {
    servers(
        name,
        2,
        &format!("[service.web]\nup = \"any(node.up)\"\nclaimed = {claim}\n"),
    )
}

#[test]
fn the_reference_design_gets_its_verdict_first() {
    let arguments = [&["run", FOUR][..], &SHORT].concat();
    let text = summary(&arguments, 25);
    assert!(
        text.starts_with("The claim of 99.999999% for 4-node does not hold"),
        "{text}"
    );
    for part in [
        "Cause: ",
        "Redis Cluster",
        "textbook-99",
        "sampling error only",
        "overload",
    ] {
        assert!(unwrapped(&text).contains(part), "{part}: {text}");
    }
    assert!(
        !text.contains("redis.whole") && !text.contains("more rows"),
        "{text}"
    );
    assert_eq!(next_command(&text)[..3], ["explain", FOUR, "--service"]);
    assert!(korean(&arguments, 25).contains("성립하지 않습니다"));
}

#[test]
fn a_claim_is_decided_only_outside_the_interval() {
    let exact = claiming("claim-met", "0.9999");
    let text = summary(&["run", &exact], 25);
    assert!(
        text.starts_with("The claim of 99.99% for claim-met holds"),
        "{text}"
    );
    assert!(text.contains("52.6 min"), "{text}");
    follow(&text, &[]);
    let sampled = summary(&[&["run", &exact][..], &SHORT].concat(), 25);
    assert!(
        sampled.starts_with("The claim of 99.99% for claim-met is undecided"),
        "{sampled}"
    );
    let missed = claiming("claim-missed", "0.99999");
    assert!(
        unwrapped(&summary(&["run", &missed], 25))
            .contains("does not hold: the web service reaches 99.99%")
    );
    assert_colour(&["run", &missed]);
}

#[test]
fn no_observed_outage_is_an_upper_bound() {
    let design = servers("never-down", 6, "[service.web]\nup = \"any(node.up)\"\n");
    let text = summary(&[&["run", &design][..], &SHORT].concat(), 25);
    assert!(
        unwrapped(&text).contains("had no outage in the simulation"),
        "{text}"
    );
    assert!(
        text.contains("> 99.") && text.contains("upper bound"),
        "{text}"
    );
    follow(&text, &[]);
}

#[test]
fn failed_requests_are_in_the_verdict() {
    let text = summary(
        &[
            "run",
            "tests/data/overload/overloaded.toml",
            "--replications",
            "20",
        ],
        25,
    );
    let verdict = unwrapped(text.split("\n\n").next().expect("a verdict"));
    assert!(verdict.contains("fails 25% of its requests"), "{text}");
    assert!(
        text.contains("Failed requests")
            && text.contains("Load:    At least one node is overloaded"),
        "{text}"
    );
    assert_eq!(next_command(&text)[0], "load");
    follow(&text, &[]);
}

#[test]
fn the_largest_uncertainty_is_named_in_korean() {
    let range = "--set=node.server.mtbf={ between = ['1y', '5y'], name = 'node MTBF' }";
    let text = run(&["run", &claiming("korean", "0.99"), range, "--lang=ko"]).stdout;
    assert!(text.contains("가장 큰 불확실성: 노드 MTBF"), "{text}");
}

#[test]
fn lost_writes_are_reported() {
    let text = summary(
        &[&["run", "scenarios/full-copy/2-node.toml"][..], &SHORT].concat(),
        25,
    );
    assert!(
        text.lines()
            .any(|line| line.starts_with("Data: ") && line.contains("gluster")),
        "{text}"
    );
}

#[test]
fn a_truncated_table_keeps_the_worst_service() {
    let service = |index| format!("[service.s{index}]\nup = \"any(node.up)\"\n");
    let services: String = (0..40).map(service).collect();
    let label = "label = \"모든 서버가 있어야 하는 아주 긴 이름의 주문 서비스\"";
    let services = format!("{services}[service.last]\nup = \"all(node.up)\"\n{label}\n");
    let text = summary(&["run", &servers("many-services", 2, &services)], 25);
    assert!(
        text.contains("more rows") && text.contains("98.0"),
        "{text}"
    );
    assert!(next_command(&text).ends_with(&["--service".to_owned(), "last".to_owned()]));
}

#[test]
fn a_list_in_an_override_points_to_sweep() {
    let design = claiming("listed", "0.99");
    let ran = run(&["run", &design, "--set", "nodes=2,3,4"]);
    assert_eq!(ran.code, Some(2));
    assert!(ran.stderr.contains("quorate sweep "), "{}", ran.stderr);
}

#[test]
fn verify_says_whether_the_engines_agree() {
    let arguments = [
        "verify",
        "scenarios/textbook/two-of-three.toml",
        "--replications",
        "20",
        "--set=run.horizon=1y",
    ];
    let text = summary(&arguments, 30);
    assert!(text.starts_with("The engines agree on "), "{text}");
    follow(&text, &[]);
    korean(&arguments, 30);
    let details = run(&[&arguments[..], &["--details"]].concat()).stdout;
    assert!(
        details.contains("unavailability") && details.contains("±"),
        "{details}"
    );
}
