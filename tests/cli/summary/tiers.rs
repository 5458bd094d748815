//! Statements about a design with a load balancer in front of web servers that serve the demand.

use super::*;

const PLACED: &str = ", on = 'proc.nginx', timeout = '2s'";
const SMALL: [&str; 2] = ["--replications=20", "--horizon=5y"];

/// Three web servers carry `busy` nodes of work. `demand` and `service` are further keys.
fn shop(name: &str, busy: f64, demand: &str, service: &str) -> String {
    let text = format!(
        "schema = 1\nname = '{name}'\n\
         node = [{{ name = 'lb', mtbf = '10y', mttr = '1h' }}, \
         {{ name = 'web', count = 3, mtbf = '1y', mttr = '8h' }}]\n\
         process.nginx = {{ on = 'web' }}\n\
         [service.site]\nup = 'any(lb & node.up) and any(proc.nginx)'\nclaimed = '99.99%'\n\
         demand = {{ rate = '300/s', busy = {busy}{demand} }}\n{service}\n"
    );
    file(&format!("{name}.toml"), &text)
}

fn one_line(text: &str) -> String {
    Vec::from_iter(text.split_whitespace()).join(" ")
}

fn simulated(arguments: &[&str]) -> String {
    // `explain` takes no horizon.
    let size = if arguments[0] == "explain" {
        &SMALL[..1]
    } else {
        &SMALL[..]
    };
    one_line(&summary(&[arguments, size].concat(), 40))
}

/// The report of what a command saves.
fn report(design: &str, arguments: &[&str]) -> String {
    let folder = format!("{design}.{}", arguments[0]);
    let page = format!("{folder}.html");
    run(&[arguments, &["--out", &folder]].concat());
    let ran = run(&["report", &folder, "--output", &page]);
    assert_eq!(ran.code, Some(0), "{}", ran.stderr);
    std::fs::read_to_string(page).expect("a report")
}

#[test]
fn spare_capacity_names_the_nodes_that_were_lost() {
    let design = shop("tiers-spare", 1.5, PLACED, "");
    let load = ["load", &design];
    let plan = [
        "plan",
        &design,
        "--target=99%",
        "--utilisation=80%",
        "--nodes=1",
        "--nodes=web=3",
        "--replications=4",
        "--horizon=1y",
    ];
    for asked in [&load[..], &plan] {
        let text = one_line(&summary(asked, 30));
        assert!(text.contains("with one web node lost"), "{text}");
        assert!(
            text.contains("did not test losing lb") && text.contains("quorate explore"),
            "{text}"
        );
        let page = report(&design, asked);
        assert!(page.contains("with one web node lost") && page.contains("did not test losing lb"));
    }
    assert!(korean(&load, 30).contains("web 노드 1대"));
}

#[test]
fn a_demand_without_on_is_a_caution_and_no_error() {
    const WARNING: &str = "site: the demand has no `on`, so it is spread over all node groups";
    let design = shop("tiers-unplaced", 2.2, "", "");
    let checked = run(&["check", &design, "--strict"]);
    assert_eq!(checked.code, Some(0));
    assert!(checked.stdout.contains(WARNING), "{}", checked.stdout);
    for text in [
        summary(&["load", &design], 30),
        simulated(&["run", &design]),
        simulated(&["explain", &design]),
    ] {
        assert!(text.contains(&format!("Caution: {WARNING}")), "{text}");
    }
    assert!(report(&design, &["load", &design]).contains("spread over all node groups"));
    let placed = shop("tiers-placed", 2.2, PLACED, "");
    for quiet in [&placed, "tests/data/plan/capacity.toml"] {
        assert!(!run(&["check", quiet]).stdout.contains("no `on`"));
    }
}

#[test]
fn overload_is_named_before_the_cause_of_downtime() {
    let design = shop("tiers-overloaded", 2.8, PLACED, "");
    let other = shop("tiers-idle", 0.5, PLACED, "");
    for asked in [
        &["run", &design][..],
        &["compare", &design, &other],
        &["advise", &design],
        &["explain", &design],
    ] {
        let text = simulated(asked);
        let overload = text.find("Overload causes about 9").expect(&text);
        assert!(!text[..overload].contains("of the downtime"), "{text}");
    }
}

#[test]
fn other_failed_requests_are_not_called_overload() {
    let full_queue = shop("tiers-queue", 2.1, ", on = 'proc.nginx', queue = 0", "");
    let errors = shop("tiers-errors", 2.1, PLACED, "success = '0.999'");
    for design in [full_queue, errors] {
        let text = simulated(&["run", &design]);
        assert!(text.contains("Downtime does not explain"), "{text}");
    }
}

#[test]
fn the_suggested_plan_aims_at_the_claim() {
    let text = summary(&["load", &shop("tiers-claim", 2.2, PLACED, "")], 30);
    assert!(text.contains("--service site --target 99.99% "), "{text}");
}

#[test]
fn the_solve_for_answer_row_shows_the_matching_multiplier() {
    let design = shop("tiers-solve", 2.2, PLACED, "");
    let text = summary(
        &[
            &["solve-for", "mttr", &design, "--target=99.99%"][..],
            &SMALL,
        ]
        .concat(),
        30,
    );
    let number = |text: &str| -> f64 {
        let first = text.split_whitespace().next().expect(text);
        first.parse().expect(text)
    };
    let hours = number(one_line(&text).split("MTTR of web = ").nth(1).expect(&text));
    let row = text
        .lines()
        .find(|line| line.contains("(the answer)"))
        .expect(&text);
    let (factors, _) = row.split_once(" × current").expect(row);
    assert!(
        factors
            .split(" to ")
            .any(|factor| (number(factor) - hours / 8.0).abs() < 0.001),
        "{text}"
    );
}
