//! Technologies meet the same faults and operators, or a comparison says that they do not.

use super::*;

fn cautions(line: &str) -> String {
    let options = "--engine simulate --replications 2 --horizon 30d";
    let result = json(&format!("compare {line} {options}"));
    let designs = result["designs"].as_array().unwrap().iter();
    let notes = designs.flat_map(|design| design["diagnostics"].as_array().unwrap());
    let codes = notes.map(|note| note["code"].as_str().unwrap());
    Vec::from_iter(codes.filter(|code| code.starts_with("compare-"))).join(" ")
}

#[test]
fn a_comparison_names_missing_operators_and_rules() {
    let unequal = cautions("galera kafka");
    assert!(
        unequal.contains("compare-missing-operator") && unequal.contains("compare-missing-rules")
    );
    assert!(!cautions("galera mongodb").contains("compare-missing-operator"));
    assert!(cautions("galera mongodb --profile none").contains("compare-missing-operator"));
    assert_eq!(cautions("kafka --nodes 3,5"), "");
}

#[test]
fn a_rival_that_never_meets_a_gray_failure_is_not_said_to_have_a_rule_for_it() {
    let place = crate::support::program::folder("rival-without-the-fault");
    let design = |template: &str, fault: &str| {
        let path = place.join(format!("{template}.toml"));
        let text = format!(
            "extends = '{template}'\nname = '{template}'\nenvironment = false\n\
             gray_failure.only = {{ {fault}, mtbf = '1y', mttr = '1h' }}"
        );
        std::fs::write(&path, text).unwrap();
        path.display().to_string()
    };
    let loss = "do = 'degrade', loss = '20%'";
    let kafka = design("kafka", loss);
    let is_warned = |fault| {
        cautions(&format!("{kafka} {}", design("galera", fault))).contains("compare-missing-rules")
    };
    assert!(is_warned(loss));
    assert!(!is_warned("do = 'disk', state = 'stalled'"));
}

#[test]
fn a_managed_service_is_compared_with_a_caution_about_its_sla_and_the_staff() {
    let summary = text("compare managed patroni --engine simulate --replications 2 --horizon 30d");
    assert!(summary.contains("an SLA is a threshold"), "{summary}");
    assert!(
        summary.contains("one on call costs 20,000 EUR a year"),
        "{summary}"
    );
}

#[test]
fn the_operator_on_call_restores_a_lost_quorum() {
    let nodes = "--nodes 3 --profile none --mtbf 10d --mttr 1d --engine simulate --replications 8 --horizon 2y";
    let on_call = "--set environment.on_call.notices=5min --set environment.on_call.acts=10min";
    for name in ["mongodb", "etcd", "pacemaker-drbd"] {
        let unavailability = |options: &str| {
            let result = json(&format!("run {name} {nodes} {options}"));
            number(&members(&result["services"]).next().unwrap()["unavailability"]["estimate"])
        };
        // Two of three nodes are down for 2.3% of the time.
        let (alone, attended) = (unavailability(""), unavailability(on_call));
        assert!(
            alone > 0.015 && attended < alone / 2.0,
            "{name}: {alone} {attended}"
        );
    }
}

#[test]
fn a_summary_says_that_the_packaged_garbd_needs_an_operator() {
    // The summary of a comparison has no room for it.
    for command in [
        "run --nodes 2+witness",
        "compare --nodes 2+witness,3 --details",
    ] {
        let line = format!("{command} galera --engine simulate --replications 2 --horizon 30d");
        assert!(text(&line).contains("s packaged, garbd has no WORK_DIR"));
        let with_folder = format!("{line} --set galera.garbd.work_dir=/var/lib/garb");
        assert!(!text(&with_folder).contains("garbd has no WORK_DIR"));
    }
}

#[test]
fn a_mongodb_driver_leaves_a_dead_primary_without_a_read_timeout() {
    let design = template("driver", "mongodb");
    let down_s = replay(&design, "mongodb-primary-off", "clients.read_timeout=0s").down_s();
    assert!((20.0..=31.0).contains(&down_s), "{down_s}");
}

#[test]
fn mongodb_without_a_release_says_so_and_starts_without_a_chain() {
    let design = folder("drills-no-release").join("design");
    let stated =
        std::fs::read_to_string(format!("{}.toml", template("no-release", "mongodb"))).unwrap();
    std::fs::write(
        design.with_extension("toml"),
        stated.replace("release = \"8.0\"\n", ""),
    )
    .unwrap();
    let design = design.display().to_string();
    assert_agrees(replay(&design, "mongodb-primary-off", "").down_s(), 42.0);
    let summary = text(&format!(
        "replay {design}.toml faults/mongodb-primary-off.toml"
    ));
    assert!(
        summary.contains("without `release`, MongoDB behaves as 5.0.3"),
        "{summary}"
    );
}

#[test]
fn the_elections_of_patronis_etcd_are_no_flapping_primary() {
    let options = "--set nodes=2 --effort quick --format json";
    assert!(!text(&format!("run patroni {options}")).contains("primary-keeps-moving"));
}
