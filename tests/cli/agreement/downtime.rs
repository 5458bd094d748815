//! Expected downtime, failed requests and RPO.

use super::*;
use ::quorate::report::page;

#[test]
fn the_headline_is_the_same_to_the_last_digit() {
    let mean = number(&json("run ranges.toml")["services"]["s"]["forecast"]["mean"]);
    assert!((mean / 1.427e-3 - 1.0).abs() < 0.05, "{mean}");
    let sizes = "ranges.toml --set nodes=1,2";
    assert_eq!(
        json(&format!("compare {sizes}"))["designs"][0]["services"]["s"]["forecast"]["mean"],
        mean
    );
    assert_eq!(column(sizes, "expected_unavailability")[0], Some(mean));
    assert_says(
        &format!("sweep {sizes}"),
        &format!(" {:.0} h", mean * 8766.0),
    );
    let claimed = claim("ranges.toml", &[], "unavailability(s) < 1%").to_string();
    assert!(claimed.contains(&mean.to_string()), "{claimed}");
}

#[test]
fn a_target_that_only_the_central_values_meet_is_missed_everywhere() {
    assert_eq!(
        claim("ranges.toml", &[], "availability(s) >= 99.88%")["verdict"],
        "refuted"
    );
    assert_eq!(
        run_with("gate ranges.toml --target 99.88%", None).code,
        Some(1)
    );
    let factor = number(&json("solve-for mttr ranges.toml --target 99.88%")["at"]["estimate"]);
    assert!((factor * 1.427 / 1.2 - 1.0).abs() < 0.1, "{factor}");
}

#[test]
fn an_unused_limit_does_not_change_the_engine() {
    let design =
        ::quorate::api::Design::from_path(repository("tests/data/agreement/sites.toml")).unwrap();
    let mut options = ::quorate::api::RunOptions::default();
    options.simulation.effort = ::quorate::api::Preset::Quick;
    let [free, limited] = [None, Some(1000)].map(|limit| {
        options.simulation.max_replications = limit;
        let run = ::quorate::api::run(&design, &options, &crate::support::cases::alone()).unwrap();
        run.outcome.services[0].1.unavailability
    });
    assert_eq!(free, limited);
}

#[test]
fn the_page_of_a_study_offers_no_overloaded_design() {
    let out = folder("agreement-study");
    run_with("study buy.toml --effort quick --out", Some(&out));
    let page = std::fs::read_to_string(out.join("study.html")).unwrap();
    // Four servers fail a quarter of the requests while two are down: 6 × (8 h / 1 y)² / 4 = 1.2e-6.
    assert!(page.contains("confirmed to reach 99.999% for"));
}

#[test]
fn batches_and_searches_see_the_rpo() {
    let intervals = "backups.toml --set data.orders.backup.nightly.every=30min,24h --effort quick";
    assert_eq!(column(intervals, "rpo_s"), [Some(1800.0), Some(86_400.0)]);
    assert_says(&format!("sweep {intervals}"), "not met at 1 of 2");
    assert!(!text(&format!("sweep {intervals}")).contains("no effect"));
    assert_says(
        "solve-for every backups.toml --target 99.9% --effort quick",
        "= 1 h (now 24 h)",
    );
}

#[test]
fn the_settings_of_clients_can_be_varied() {
    assert_says("advise dns.toml --effort quick", "ttl of s to 75 s");
    assert_says(
        "solve-for ttl dns.toml --target 99.9997% --effort quick",
        "--set service.s.clients.dns.ttl=2.",
    );
}

#[test]
fn verbose_names_each_stage() {
    let said = text("compare ranges.toml --set nodes=1,2 --verbose");
    for stage in [
        "nodes=2, central values",
        "nodes=2, forecast",
        "nodes=2, failover time",
        "node losses",
    ] {
        assert!(said.contains(stage), "{said}");
    }
}

#[test]
fn a_quick_search_says_that_it_was_cut_short() {
    let file = folder("agreement-quick").join("stack.toml");
    run_with(
        "new keepalived+haproxy+app+galera --layout tiered --profile none -o",
        Some(&file),
    );
    let said = run_with(
        "plan --target 99.99999% --effort quick --format json",
        Some(&file),
    )
    .stdout;
    assert!(said.contains("search-cut-short"));
}

#[test]
fn a_report_shows_a_design_once_if_it_was_run_and_compared() {
    let out = folder("agreement-once");
    run_with("run sites.toml --replications 4 --out", Some(&out));
    run_with(
        "compare sites.toml --set nodes=2,3 --replications 4 --out",
        Some(&out),
    );
    let mut results = page::Results::default();
    for kind in ["run", "compare"] {
        results
            .add(
                kind,
                &std::fs::read_to_string(out.join(format!("{kind}.json"))).unwrap(),
            )
            .unwrap();
    }
    let settings = page::Settings {
        title: None,
        language: "en",
        service: None,
    };
    assert_eq!(
        page::data(&results, None, &settings)["designs"]
            .as_array()
            .unwrap()
            .len(),
        2
    );
}

#[test]
fn a_large_design_gets_a_few_runs_at_quick_effort() {
    let run = json("run profile.toml --set nodes=60 --set run.horizon=100y --effort quick");
    assert!(run.to_string().contains("forecast-beyond-quick"));
    assert!(number(&run["replications"]) < 32.0);
}
