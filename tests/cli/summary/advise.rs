//! The summary of `advise`.

use super::*;

const TIERS: &str = "tests/data/plan/tiers.toml";
const QUICK: [&str; 4] = ["--replications", "20", "--horizon", "2y"];

#[test]
fn the_best_change_comes_with_its_saving_and_its_price() {
    let arguments = [&["advise", TIERS][..], &QUICK].concat();
    let text = summary(&arguments, 30);
    let words = unwrapped(&text);
    assert!(
        words.starts_with("Add one db node (2 in total).") && words.contains("most, by 36,000 EUR"),
        "{text}"
    );
    // 8 h in 8,774 h, and a quarter of 8,000 EUR plus 1,500 EUR.
    assert!(
        words.contains("It saves 8.0 h") && words.contains("costs 3,500 EUR"),
        "{text}"
    );
    assert!(words.contains("static k-of-n model"), "{text}");
    assert_eq!(
        next_command(&text),
        ["plan", TIERS, "--service", "site", "--target", "99.99%"]
    );
    follow(&text, &QUICK);
    assert!(korean(&arguments, 30).contains("db 노드 1대 추가"));
}

#[test]
fn a_harmful_change_is_advised_only_if_it_saves_more_than_its_downtime_costs() {
    // The third web node costs 3,500 EUR a year, and saves 30 s.
    let three = [
        "advise",
        TIERS,
        "--set=node.web.count=3",
        "--change=one-node-fewer",
    ];
    let cheap = unwrapped(&summary(&[&three[..], &QUICK].concat(), 30));
    assert!(
        cheap.starts_with("Remove one web node") && cheap.contains("by 3,500 EUR per year"),
        "{cheap}"
    );
    assert!(cheap.contains("the first change adds downtime"), "{cheap}");
    let fewer = [three[2], three[3], "--downtime-cost=1M/h"];
    let text = summary(&[&["advise", TIERS][..], &fewer, &QUICK].concat(), 30);
    assert!(text.starts_with("None of the evaluated changes"), "{text}");
    assert!(!text.contains("Remove one"), "{text}");
    assert!(text.contains("Changes not listed"), "{text}");
    assert_eq!(next_command(&text)[0], "plan");
}

#[test]
fn added_downtime_of_another_service_gets_a_caution() {
    let design = file(
        "advise-harm.toml",
        "schema = 1\nname = 'pair'\nnode = [{ name = 'n', count = 3, mtbf = '990h', mttr = '10h' }]\n\
         service.every = { up = 'all(node.up)', label = 'Shards' }\n\
         service.one = { up = 'any(node.up)', label = 'Web' }\n",
    );
    let text = summary(&["advise", &design, "--change=one-node-fewer"], 30);
    let words = unwrapped(&text);
    assert!(words.contains("lowers the cost by 3,500 EUR"), "{text}");
    assert!(
        words.contains("Caution: the first change adds downtime to Web"),
        "{text}"
    );
    assert!(
        words.contains("For the Shards service, the main or least available one"),
        "{text}"
    );
}

#[test]
fn a_change_that_can_lose_writes_gets_a_caution() {
    let design = file(
        "advise-risk.toml",
        "schema = 1\nname = 'db'\nnode = [{ name = 'n', count = 2, mtbf = '990h', mttr = '10h' }]\n\
         process.mariadb = { ready = 'galera.ready' }\nprotocol.galera = { kind = 'galera' }\n\
         service.write = { up = 'any(galera.writable)' }\n",
    );
    let text = summary(
        &[&["advise", &design, "--change=bootstrap"][..], &QUICK].concat(),
        30,
    );
    assert!(
        text.contains("Caution: the first change can lose writes"),
        "{text}"
    );
}

#[test]
fn a_resize_that_is_refused_names_the_flag() {
    let design = file(
        "advise-ambiguous.toml",
        "schema = 1\nname = 'feed'\nnode = [{ name = 'n', count = 3, mtbf = '990h', mttr = '10h' }]\n\
         component = [{ name = 'feed', kind = 'power', nodes = ['n1', 'n2'], mtbf = '1y', mttr = '1h' }]\n\
         service.site = { up = 'any(node.up)' }\n",
    );
    let advised = run(&[
        &["advise", &design, "--change=one-more-node", "--details"][..],
        &QUICK,
    ]
    .concat());
    let solved = run(&[
        &["solve-for", "nodes", &design, "--target=99.99999%"][..],
        &QUICK,
    ]
    .concat());
    for text in [&advised.stdout, &advised.stderr, &solved.stderr] {
        let words = unwrapped(text);
        assert!(
            words.contains("--set component.feed.nodes=") && !words.contains("`set="),
            "{text}"
        );
    }
}
