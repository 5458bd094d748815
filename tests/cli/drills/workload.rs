//! The amount of data and the write rate, and the times that follow from them.

use super::*;

fn down_s(name: &str, script: &str, settings: &str) -> f64 {
    replay(&template(script, name), script, settings).down_s()
}

fn codes(result: &Value, list: &str) -> Vec<String> {
    let entries = result[list].as_array().unwrap().iter();
    Vec::from_iter(entries.map(|entry| entry["code"].as_str().unwrap().to_owned()))
}

#[test]
fn the_only_donor_is_blocked_for_the_size_over_the_copy_rate() {
    let blocked_s = |settings: &str| {
        let settings = format!("nodes=2 witness=true galera.sst.rate=100MB {settings}");
        down_s("galera", "long-absence", &settings)
    };
    let small = blocked_s("data_size=10GB write_rate=1MB/s");
    let large = blocked_s("data_size=200GB write_rate=1MB/s");
    assert!((large - small - 1900.0).abs() < 5.0, "{small} {large}");
    // The write-set cache covers an hour of these writes.
    assert!(blocked_s("data_size=200GB write_rate=2kB/s") < 60.0);
}

/// With the donor always at the head of the list, every further node would add its full copies.
#[test]
fn a_host_list_meets_a_blocked_donor_no_more_often_with_more_nodes() {
    let design = folder("drills-donors").join("design.toml");
    let hours = |nodes: u32| {
        let scenario = format!(
            "schema = 1\nname = 'donors'\n\
             node = [{{ name = 'db', count = {nodes}, mtbf = '1y', repair = '2h' }}]\n\
             process.mariadb = {{}}\nclients = {{ connections = 'new', connect_timeout = '1s' }}\n\
             protocol.galera = {{ kind = 'galera', data_size = '360GB', sst.rate = '100MB', write_rate = '1MB' }}\n\
             operator.dba = {{ when = 'not any(galera.primary)', notices = '1s', acts = '1s', protocol = 'galera', action = 'bootstrap' }}\n\
             service.write.path = ['hosts', 'galera.writable']\n"
        );
        std::fs::write(&design, scenario).unwrap();
        let options = "--engine simulate --replications 100 --horizon 10y";
        let result = json(&format!("run {} {options}", design.display()));
        number(&result["services"]["write"]["unavailability"]["estimate"]) * 8766.0
    };
    // Each of n nodes needs a copy of 1 h a year. The clients use one of its n - 1 possible donors.
    for nodes in [3, 5] {
        let (found, expected) = (hours(nodes), f64::from(nodes) / f64::from(nodes - 1));
        assert!((found / expected - 1.0).abs() < 0.1, "{nodes}: {found}");
    }
}

#[test]
fn a_replica_catches_up_for_its_absence_times_the_write_rate_over_the_catch_up_rate() {
    // The script's member is away for an hour. Another fails when it returns, so writes wait for it.
    for (name, settings) in [
        ("mongodb", "mongo.catch_up_rate=10MB/s mongo.oplog_size=1TB"),
        ("kafka", "topic.catch_up_rate=10MB/s"),
    ] {
        let script = format!("absence-then-loss-{name}");
        let waited_s = down_s(name, &script, &format!("write_rate=5MB/s {settings}"));
        assert!(agrees(waited_s, 1800.0), "{name}: {waited_s}");
        let idle_s = down_s(name, &script, &format!("write_rate=0B/s {settings}"));
        assert!(idle_s < 120.0, "{name}: {idle_s}");
    }
}

#[test]
fn a_redis_master_that_needs_a_replica_waits_for_the_copy() {
    let down_s = |size: &str| {
        let settings =
            format!("sentinel.min_replicas_to_write=1 sentinel.appendonly=true data_size={size}");
        down_s("redis-sentinel", "redis-long-kill", &settings)
    };
    assert!((down_s("11GB") - down_s("1GB") - 100.0).abs() < 3.0);
}

#[test]
fn every_template_that_copies_data_takes_the_flags_and_the_others_warn() {
    let is_unused = |name: &str, flag: &str| {
        let ran = run(&format!("check {name} {flag}"));
        assert_eq!(ran.code, Some(0), "{}", ran.stderr);
        ran.stderr.contains("has no effect")
    };
    for name in [
        "galera",
        "patroni",
        "mongodb",
        "redis-sentinel",
        "redis-cluster",
        "pacemaker-drbd",
    ] {
        assert!(
            !is_unused(name, "--data-size 1TB --write-rate 1GB/h"),
            "{name}"
        );
    }
    assert!(!is_unused("kafka", "--write-rate 5MB/s") && !is_unused("ceph", "--data-size 1TB"));
    assert!(is_unused("dns+app", "--data-size 1TB"));
}

#[test]
fn a_list_with_one_unit_is_not_read_as_one_large_size() {
    let ran = run("compare galera --data-size 100,200GB");
    assert_eq!(ran.code, Some(2));
    assert!(ran.stderr.contains("100GB,200GB"), "{}", ran.stderr);
}

#[test]
fn the_list_of_parameters_has_the_derived_times() {
    let listed = text("check mongodb --data-size 1800GB --parameters");
    assert!(
        listed.contains("mongo.rebuild = \"5h\" # assumed: data_size / copy_rate"),
        "{listed}"
    );
}

#[test]
fn a_result_names_the_data_size_unless_the_user_gave_it() {
    let summary = |line: &str| {
        text(&format!(
            "run {line} --replications 2 --horizon 30d --engine simulate"
        ))
    };
    assert!(summary("galera").contains("5GB to 500GB of data, written at 2kB/s to 200kB/s"));
    assert!(!summary("galera --data-size 1TB --write-rate 1MB/s").contains("of data, written at"));
    let stored = "@galera-3/with-operator --nodes 2+witness";
    assert!(summary(stored).contains("283 MB of test data"));
    assert!(!summary(&format!("{stored} --data-size 1TB")).contains("283"));
}

#[test]
fn a_result_lists_the_settings_that_differ_from_the_packaged_defaults() {
    let listed = |line: &str| {
        let result = json(&format!("replay {line} faults/patch.toml"));
        assert!(codes(&result, "assumptions").contains(&"assumed-setting".to_owned()));
        result["assumptions"].to_string()
    };
    let patroni = listed("patroni");
    assert!(patroni.contains("postgresql.use_pg_rewind: true (patroni.yml)"));
    assert!(patroni.contains("the old primary cannot rejoin"));
    assert!(!listed("patroni --set pg.use_pg_rewind=false").contains("use_pg_rewind"));
    assert!(listed("redis-sentinel").contains("down-after-milliseconds mymaster 5000 "));
    // Its driver has the vendor's timeouts.
    assert!(!listed("mongodb").contains("connectTimeout"));
}
