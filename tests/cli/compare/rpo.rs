//! Lost writes have a price, and count against an RPO.

use super::workspace::Workspace;

/// The uplink causes nearly all downtime. The primary fails once a year, and its replicas are 5 s behind.
const PATRONI: &str = "node = [{ name = 'db', count = 3, mtbf = '1y', mttr = '1h' }]
dependency.uplink = { availability = '99.9%', mttr = '1h' }
process = { etcd.restart = 'always', patroni.restart = 'always', postgres = {} }
protocol.etcd.kind = 'etcd'
protocol.pg = { kind = 'patroni', store = 'etcd.writable', lag = '5s', use_pg_rewind = true }
service.write.up = 'any(pg.writable & dependency.uplink)'
run.replications = 100";
const MODES: &str = "pg.toml --set pg.synchronous_mode=false,true";

#[test]
fn lost_writes_are_weighed_against_downtime_unless_an_rpo_forbids_them() {
    let place = Workspace::new("equal", &[("pg", PATRONI)]);
    // Synchronous commits keep 5 s of writes a year, and add half a minute of downtime.
    place.says(
        &format!("compare {MODES}"),
        &[
            "Choose pg.synchronous_mode=false",
            "pg loses 5 s of",
            "against pg.synchronous_mode=true",
        ],
    );
    place.says(&format!("compare {MODES} --details"), &["loses fewer, but"]);
    place.says(
        &format!("compare {MODES} --rpo 0"),
        &["Choose pg.synchronous_mode=true", "not modelled"],
    );
    place.says(
        "compare pg.toml --set nodes=3,4",
        &["pg.synchronous_mode=true loses fewer, but adds latency"],
    );
    let allowed = place.decision(&format!("{MODES} --set service.write.rpo=1min"));
    assert_eq!(allowed["designs"][0]["loses_by_lost_writes"], false);
    assert_eq!(allowed["designs"][0]["targets"], "met");
}

#[test]
fn a_failover_counts_against_an_rpo() {
    let place = Workspace::new("rpo", &[("pg", PATRONI)]);
    let data = "data.rows={on='db',rpo='1s',mistakes='never',site_loss='never'}";
    for stated in ["service.write.rpo=1s", data] {
        let check =
            |more| place.json(&format!("gate pg.toml --set {stated} {more}"))["checks"][0].take();
        let missed = check("");
        assert_eq!(missed["verdict"], "fail");
        assert_eq!(missed["value"]["estimate"], 5.0);
        assert_eq!(check("--set pg.synchronous_mode=true")["verdict"], "pass");
    }
    let strict = "pg.toml --set service.write.rpo=1s";
    place.says(
        &format!("plan {strict}"),
        &["with change A (Commit synchronously)"],
    );
    place.says(
        &format!("run {strict} --out saved"),
        &["RPO of write: 5.0 s"],
    );
    assert!(
        !place
            .says(&format!("gate {strict}"), &[])
            .contains("not checked")
    );
    place.says(
        &format!("sweep {strict} --set pg.synchronous_mode=false,true"),
        &["lowest with pg.synchronous_mode=true"],
    );
    place.run("report saved -o page.html");
    assert!(place.read("page.html").contains("misses its RPO target"));
}

#[test]
fn an_rpo_is_undecided_if_no_protocol_tracks_writes() {
    let place = Workspace::new(
        "unknown",
        &[(
            "plain",
            "node = [{ name = 'n' }]\nservice.s = { up = 'any(node.up)', rpo = '1h' }",
        )],
    );
    assert_eq!(place.json("gate plain.toml")["verdict"], "undecided");
}

#[test]
fn asynchronous_replication_and_an_assumed_lag_are_reported() {
    let place = Workspace::new("open", &[("pg", &PATRONI.replace("lag = '5s', ", ""))]);
    let plan = "plan pg.toml --nodes 3 --target 99% --replications 16";
    place.says(plan, &["replicates asynchronously"]);
    assert!(
        !place
            .says(&format!("{plan} --set pg.synchronous_mode=true"), &[])
            .contains("asynchronously")
    );
    for command in ["run", "gate"] {
        let line = format!("{command} pg.toml --set service.write.rpo=1s");
        place.says(&line, &["assumed replication lag of 10ms"]);
        assert!(
            !place
                .says(&format!("{line} --set pg.lag=20ms"), &[])
                .contains("assumed replication lag")
        );
    }
}

#[test]
fn advice_keeps_the_rpo() {
    let safe = PATRONI.replace("lag =", "synchronous_mode = true, lag =");
    let place = Workspace::new(
        "advice",
        &[
            ("safe", &safe),
            ("fast", &PATRONI.replace("99.9%", "99.99%")),
        ],
    );
    let line = "advise safe.toml --designs fast.toml --change start-by-hand";
    assert_eq!(place.json(line)["recommended"], "fast");
    place.says(
        &format!("{line} --set service.write.rpo=1s"),
        &["no change that was tried pays for itself", "misses the RPO"],
    );
}

#[test]
fn a_study_of_profiles_leads_with_a_point_that_meets_the_rpo() {
    let design = format!("{PATRONI}\nservice.write.rpo = '1s'");
    let place = Workspace::new("profiles", &[("pg", &design)]);
    let line = "sweep pg.toml --set profile=commodity-server,textbook-99 --set pg.synchronous_mode=false,true --replications 16 ";
    let said = place.says(line, &["RPO"]);
    assert!(
        said.split("compared with")
            .next()
            .unwrap()
            .contains("synchronous_mode=true"),
        "{said}"
    );
}

#[test]
fn drbd_with_protocol_a_loses_its_lag_in_crashes_and_nothing_in_patching() {
    let place = Workspace::new("protocol-a", &[]);
    place.run("new pacemaker-drbd --profile none -o pair.toml");
    let patching = "--set environment.patching={every='30d',takes='2min'}";
    let found = place.json(&format!("run pair.toml --replications 8 --set drbd.protocol=A --set node.node.mtbf=2y {patching} --set service.db.rpo=1s"));
    let failovers = &found["disaster_recovery"][0]["causes"][0];
    assert_eq!(failovers["rpo_s"], 0.01);
    assert!(
        (0.4..0.6).contains(&failovers["per_year"].as_f64().unwrap()),
        "{failovers}"
    );
}

#[test]
fn a_plan_for_redis_warns_of_lost_writes() {
    let place = Workspace::new("redis-plan", &[]);
    place.run("new redis-sentinel --profile none -o redis.toml");
    place.says(
        "plan redis.toml --nodes 3 --target 99% --replications 16",
        &["replicates asynchronously"],
    );
}

#[test]
fn a_design_of_unknown_cost_is_given_the_price_that_it_may_have() {
    let other = PATRONI
        .replace("99.9%", "99.99%")
        .replace("uplink", "leased_line");
    let place = Workspace::new("advice-unpriced", &[("now", PATRONI), ("other", &other)]);
    let line = "advise now.toml --designs other.toml --change start-by-hand";
    // It saves 0.09% of a year, which is 7.9 h at 5,000 EUR.
    let text = place.says(
        line,
        &[
            "pays off if it adds less than",
            "Switch to the design other",
        ],
    );
    assert!(
        ["39,000 EUR", "40,000 EUR"]
            .iter()
            .any(|worth| text.contains(worth)),
        "{text}"
    );
}

#[test]
fn an_rpo_of_zero_gets_strict_mode_and_a_replica_to_spare() {
    let place = Workspace::new("strict", &[]);
    let text = place.says(
        "compare patroni --rpo 0 --nodes 2+witness,3 --effort quick",
        &["Choose 3 nodes", "pg.synchronous_mode_strict=true"],
    );
    assert!(!text.contains("etcd loses"), "{text}");
}

#[test]
fn the_operator_forces_no_failover_in_strict_mode() {
    let on_call = "environment.on_call = { notices = '5min', acts = '10min' }";
    let often_down = PATRONI.replace("mtbf = '1y', mttr = '1h'", "mtbf = '5d', mttr = '1d'");
    let place = Workspace::new("no-force", &[("pg", &format!("{often_down}\n{on_call}"))]);
    let losses = |is_strict: bool| {
        let line = "run pg.toml --engine simulate --replications 8 --set pg.synchronous_mode=true";
        let result = place.json(&format!(
            "{line} --set pg.synchronous_mode_strict={is_strict}"
        ));
        let of = |part: &serde_json::Value| part["data_loss_events"]["estimate"].as_f64().unwrap();
        [&result["services"]["write"], &result["data_loss"]["etcd"]].map(of)
    };
    let ([lenient, _], [strict, of_etcd]) = (losses(false), losses(true));
    assert!(lenient > 0.0 && strict == 0.0, "{lenient} and {strict}");
    // The operator also forces etcd, whose writes are not those of the service.
    assert!(of_etcd > 0.0);
}

#[test]
fn new_warns_that_an_rpo_may_need_other_settings() {
    let place = Workspace::new("new-rpo", &[]);
    let warns = |line: &str| {
        place
            .run(&format!("new {line} -o -"))
            .stderr
            .contains("keeps settings")
    };
    assert!(warns("patroni --rpo 0"));
    assert!(!warns("patroni --target 99.9%") && !warns("galera --rpo 0"));
}
