//! Failover time and tolerated losses.

use super::*;

#[test]
fn all_commands_apply_the_same_recovery_deadline_to_a_slow_failover() {
    let design = std::fs::read_to_string(repository(DESIGNS).join("slow.toml")).unwrap();
    for (takeover, deadline, survives) in [
        ("30min", "", true),
        ("2h", "", false),
        ("6h", "recovery_deadline = '8h'", true),
        ("5min", "recovery_deadline = '1min'", false),
    ] {
        let path = folder(&format!("agreement-{takeover}")).join("slow.toml");
        std::fs::write(
            &path,
            format!("{deadline}\n{}", design.replace("2h", takeover)),
        )
        .unwrap();
        let says = |line: &str, part: &str| run_with(line, Some(&path)).stdout.contains(part);
        let found = [
            says(
                "compare --set nodes=1,2 --replications 8 --format json",
                "\"failures_tolerated\": 1",
            ),
            claim(path.to_str().unwrap(), &[], "survives(site, any 1 at once)")["verdict"]
                == "supported",
            !says("audit --no-cost", "Q9001"),
            !says("explore", "Single point of failure: server1"),
            !says("load", "recovery_deadline"),
        ];
        assert_eq!(found, [survives; 5], "{takeover}");
    }
}

#[test]
fn a_tier_without_failover_is_not_hidden_by_another() {
    let sizes = "tiers.toml --set node.db.count=2,3";
    let decision = &json(&format!("compare {sizes}"))["decision"];
    let [two, three] = [0, 1].map(|index| &decision["designs"][index]);
    assert_eq!(
        [
            &two["failover_tier"],
            &two["weakest_tier"],
            &three["failover_tier"],
            &three["busiest_tier"]
        ],
        ["db", "db", "web", "web"]
    );
    let times = [None, Some(3.0)];
    assert_eq!(
        [two, three].map(|design| design["failover_s"]["p50"].as_f64()),
        times
    );
    assert_eq!(column(sizes, "failover_time_p50_s"), times);
    let verdicts = ["node.db.count=2", "node.db.count=3"]
        .map(|size| claim("tiers.toml", &[size], "failover(s).p50 <= 4s")["verdict"].clone());
    assert_eq!(verdicts, ["refuted", "supported"]);
}

#[test]
fn hosts_are_lost_and_resized_but_not_their_vms() {
    // Three outages, each 2 min until the restart and 30 s of booting.
    assert_says(
        "backtest vms.toml host-outages.csv --nodes 3 --from 2024-01-01 --to 2025-01-01",
        "down for 7.5 min",
    );
    assert_says(
        "solve-for nodes vms.toml --target 99.99% --effort quick",
        "with number of host nodes = 3 (unchanged).",
    );
    assert_eq!(
        claim("vms.toml", &[], "survives(vms, any 1 at once)")["verdict"],
        "supported"
    );
    assert!(!text("audit vms.toml --no-cost").contains("vm1"));
}

#[test]
fn an_audit_finds_shared_storage_and_a_site_with_the_majority() {
    assert_says("audit vms.toml --no-cost", "shared storage san stops");
    assert_says("audit sites.toml --no-cost", "the site a stops");
}

/// Patching drains each node, and leaves both pods on one. Without it, etcd has no quorum to move them.
#[test]
fn two_kubernetes_nodes_tolerate_no_loss_after_patching() {
    let file = folder("agreement-patched").join("pair.toml");
    run_with("new kubernetes --nodes 2 -o", Some(&file));
    for command in [
        "compare --set nodes=1,2 --replications 2 --horizon 1d --details",
        "explore --lost 1 --order 0 --service web --details",
    ] {
        let said = run_with(command, Some(&file)).stdout;
        assert!(
            Vec::from_iter(said.split_whitespace())
                .join(" ")
                .contains("but not once maintenance"),
            "{said}"
        );
        assert!(!said.contains("web: survives every loss"), "{said}");
    }
    assert_eq!(
        claim(file.to_str().unwrap(), &[], "survives(web, any 1 down)")["verdict"],
        "refuted"
    );
}
