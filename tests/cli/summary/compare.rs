//! The summary of `compare`.

use super::run::servers;
use super::*;

const ANY: &str = "[service.web]\nup = \"any(node.up)\"\n";
const ALL: &str = "[service.cache]\nup = \"all(node.up)\"\n";

fn compared(designs: &[String], more: &[&str]) -> String {
    let designs: Vec<&str> = designs.iter().map(String::as_str).collect();
    let size = ["--replications", "20", "--horizon", "5y"];
    summary(&[&["compare"], &designs[..], &size, more].concat(), 40)
}

fn row<'a>(text: &'a str, first: &str) -> &'a str {
    let found = text
        .lines()
        .find(|line| line.starts_with(&format!("{first}  ")));
    found.unwrap_or_else(|| panic!("no row {first} in {text}"))
}

#[test]
fn the_reference_designs_fit_on_one_screen() {
    let names = ["1-node", "2-node", "3-node", "4-node", "textbook"];
    let designs = names.map(|name| format!("scenarios/full-copy/{name}.toml"));
    let text = compared(&designs, &[]);
    assert!(
        text.starts_with("The claim of 99.999999% for 4-node does not hold"),
        "{text}"
    );
    for part in [
        "None of these designs will do",
        "so it is not ranked",
        "In 4-node: ",
    ] {
        assert!(text.contains(part), "{part}: {text}");
    }
    assert!(
        !text.contains("more rows") && !text.contains("redis.whole"),
        "{text}"
    );
    assert_eq!(next_command(&text)[..2], ["advise", &designs[3]]);
    let text = compared(&designs, &["--service", "sessions", "--lang", "ko"]);
    assert!(text.contains("가장 가까운 설계는 1-node"), "{text}");
}

#[test]
fn the_least_available_service_decides() {
    let designs =
        [1, 2].map(|count| servers(&format!("both-{count}"), count, &format!("{ANY}{ALL}")));
    let text = compared(&designs, &[]);
    let expected = "No design is best for every service: both-1 is best for cache, both-2 for web.";
    assert!(
        text.starts_with(&format!("Choose both-1 for cache.\n{expected}")),
        "{text}"
    );
    assert!(
        row(&text, "Example cost a year, EUR").ends_with("7,000"),
        "{text}"
    );
    follow(&text, &["--effort", "quick"]);
    let web = compared(&designs, &["--service", "web"]);
    assert!(web.starts_with("Choose both-2.\n"), "{web}");
    let both = compared(&designs, &["--service", "web,cache"]);
    assert!(
        both.starts_with("Choose both-1 for cache.\nNo design is best"),
        "{both}"
    );
    korean(
        &["compare", &designs[0], &designs[1], "--replications", "20"],
        40,
    );
    assert_colour(&["compare", &designs[0], &designs[1], "--replications", "20"]);
}

#[test]
fn equal_designs_have_no_winner() {
    let design = servers("twin", 1, ANY);
    let text = summary(
        &[
            "compare",
            &design,
            &design,
            "--effort",
            "quick",
            "--horizon",
            "30d",
        ],
        40,
    );
    let expected = "Choose twin (1).\nIt is the best buy at any price of downtime.";
    let reason = "Why:     The price and the downtime of twin (2) are the same.";
    assert!(text.contains(reason), "{text}");
    assert!(text.starts_with(expected), "{text}");
    follow(&text, &[]);
}

#[test]
fn designs_without_a_common_service_are_ranked_by_their_main_services() {
    let text = compared(
        &[servers("only-web", 2, ANY), servers("only-cache", 2, ALL)],
        &[],
    );
    assert!(text.starts_with("Choose only-web."), "{text}");
    assert!(
        text.replace("\n        ", "")
            .contains("The main service is web in only-web, cache in only-cache."),
        "{text}"
    );
}

#[test]
fn failed_requests_decide_where_downtime_hides_them() {
    let designs = ["capacity", "overloaded"].map(|name| format!("tests/data/overload/{name}.toml"));
    let text = compared(&designs, &["--set", "arithmetic=false", "--lost", "0"]);
    assert!(text.starts_with("Choose capacity."), "{text}");
    assert!(row(&text, "Failed requests").ends_with("25%"), "{text}");
}

#[test]
fn thirty_two_designs_with_long_names_fit() {
    let services: String = (0..12)
        .map(|index| ALL.replace("cache", &format!("service_{index}")))
        .collect();
    let name = |count| format!("서울 데이터센터의 주문 데이터베이스 이중화 설계안 {count}번");
    let designs: Vec<String> = (1..=32)
        .rev()
        .map(|count| servers(&name(count), count, &services))
        .collect();
    let mut arguments = vec!["compare", "--replications", "20", "--horizon", "1y"];
    arguments.push("--no-reversals");
    arguments.extend(designs.iter().map(String::as_str));
    let text = summary(&arguments, 40);
    let words = unwrapped(&text);
    assert!(words.starts_with(&format!("Choose {}.", name(1))), "{text}");
    assert!(words.contains("and 25 more would cost more"), "{text}");
    assert!(compared(&designs[..1], &[]).starts_with("The least available service"));
}
