//! The summaries of `plan` and `solve-for`.

use super::*;

const CAPACITY: &str = "tests/data/plan/capacity.toml";
const TIERS: &str = "tests/data/plan/tiers.toml";
const QUICK: [&str; 4] = ["--replications", "8", "--horizon", "1y"];

fn line(text: &str) -> Vec<&str> {
    text.split(' ').chain(QUICK).collect()
}

#[test]
fn plan_lists_every_size_and_marks_the_cheapest_that_meets_the_target() {
    let asked = format!("plan {CAPACITY} --target 99% --nodes 2..7 --utilisation 80% --lost 2");
    let text = summary(&line(&asked), 30);
    let verdict = "The cheapest design that gives the api service 99% request availability and N+2 \
                   capacity at 80% utilisation is 6 nodes.";
    assert!(unwrapped(&text).starts_with(verdict), "{text}");
    for size in 2..=7 {
        let name = match size {
            6 => "[6 nodes]".to_owned(),
            _ => format!("{size} nodes"),
        };
        assert!(text.contains(&format!("\n{name} ")), "{text}");
    }
    assert_eq!(text.matches("met, cheapest").count(), 1, "{text}");
    assert_eq!(
        next_command(&text),
        ["run", CAPACITY, "--set", "node.server.count=6"]
    );
    follow(&text, &QUICK);
    assert!(korean(&line(&asked), 30).contains("6노드"));
}

#[test]
fn without_a_solution_the_closest_design_and_its_changes_are_named() {
    let asked = format!("plan {TIERS} --target 99.99% --nodes db=1");
    let text = summary(&line(&asked), 30);
    assert!(
        text.starts_with("No design that was tried gives the site service 99.99%"),
        "{text}"
    );
    assert!(
        text.contains("The closest is 2 web, 1 db with change A"),
        "{text}"
    );
    assert!(
        text.contains("A: Buy a 4-hour hardware repair contract"),
        "{text}"
    );
    assert_eq!(next_command(&text)[0], "explain");
    follow(&text, &QUICK[..2]);
}

#[test]
fn an_undecided_target_is_not_met_and_no_hidden_design_is_counted() {
    let asked = format!("plan {TIERS} --target 99% --utilisation 80%");
    let text = summary(&line(&asked), 30);
    assert!(text.starts_with("No design is confirmed"), "{text}");
    assert!(
        text.contains("no service has a demand") && !text.contains("cheapest"),
        "{text}"
    );
    let details = run(&[&line(&asked)[..], &["--details"]].concat()).stdout;
    assert!(
        unwrapped(&details).contains("The best candidate is 1 web, 1 db"),
        "{details}"
    );
    assert!(details.contains("\n1 web, 1 db "), "{details}");
}

#[test]
fn a_truncated_table_keeps_the_recommended_design() {
    let design = file(
        "plan-many.toml",
        "schema = 1\nname = 'many'\nnode = [{ name = 'n', count = 30, mtbf = '10h', mttr = '1h' }]\n\
         service.first = { up = 'any(node.up)' }\nservice.site = { up = 'count(node.up) >= 25' }\n",
    );
    let asked = [
        "plan",
        &design,
        "--target=50%",
        "--nodes=1..30",
        "--replications=2",
        "--horizon=20d",
    ];
    let text = summary(&asked, 30);
    assert!(
        text.contains("met, cheapest") && text.contains("more rows"),
        "{text}"
    );
    assert!(
        text.contains("For the site service, the main or least available one"),
        "{text}"
    );
}

const ONE: &str = "schema = 1\nname = 'one'\nnode = [{ name = 'n', mtbf = '4380h', mttr = '2h' }]\n\
                   service.web = { up = 'any(node.up)' }\n";

#[test]
fn the_value_that_reaches_the_target_can_be_run() {
    let design = file("solve-for-one.toml", ONE);
    let asked = ["solve-for", "mttr", &design, "--target=99.99%"];
    let text = summary(&asked, 30);
    // 4380 h / 9999 = 26.28 min.
    let verdict = "web reaches 99.99% availability with MTTR of n = 26.2 min (now 2 h).";
    assert!(text.starts_with(verdict), "{text}");
    assert_eq!(text.matches("the answer").count(), 1, "{text}");
    let ran = follow(&text, &["--format=json"]).stdout;
    let ran: serde_json::Value = serde_json::from_str(&ran).expect("JSON");
    assert!(ran["services"]["web"]["availability"]["estimate"].as_f64() >= Some(0.9999));
    assert!(korean(&asked, 30).contains("26.2분"));
}

#[test]
fn an_unreachable_target_is_reported_with_the_best_result() {
    let design = file("solve-for-every.toml", &ONE.replace("any(", "all("));
    let text = summary(&["solve-for", "nodes", &design, "--target=99.99%"], 30);
    assert!(text.starts_with("web does not reach 99.99%"), "{text}");
    assert!(text.contains("The best result was 99.95"), "{text}");
    assert_eq!(next_command(&text)[0], "explain");
}

#[test]
fn a_limit_on_failovers_needs_no_availability_target() {
    let plan = |limit: &str| {
        let asked = format!("plan @patroni/three-nodes --nodes 3 --failover {limit}");
        unwrapped(&summary(&line(&asked), 30))
    };
    let (met, missed) = (plan("2min"), plan("10ms"));
    assert!(met.starts_with("Of the designs that give"), "{met}");
    assert!(missed.starts_with("No design"), "{missed}");
    assert!(!met.contains(" 0% availability"), "{met}");
}
