//! A server with a stalled disk.

use super::DESIGN;
use crate::support::{Lab, agree, measured};

const MEASURED: &str = include_str!("../../../../quorate-analysis/tests/measure/gray/redis.csv");

/// Seconds from the stall of a node's disk to a promotion, in the replications that have one.
fn promotions(set: &[(&str, &str)], node: &str) -> Vec<f64> {
    let stall = "at = '60s', do = 'disk', state = 'stalled', lasts = '45s'";
    let script = format!("fault = [{{ {stall}, nodes = '{node}' }}]");
    let is_new = |now: &[String]| !now.is_empty() && now != ["n1"];
    (Lab::with(DESIGN, set).replay(&script, 200).iter())
        .filter_map(|run| Some(run.first_where("sentinel.writable", 60.0, is_new)? - 60.0))
        .collect()
}

#[test]
fn only_a_stalled_master_with_an_append_only_file_is_replaced() {
    let append_only = [("sentinel.appendonly", "true")];
    // With `everysec` and a stalled device, the real server hangs 6 s later.
    let lab = measured(MEASURED, "promoted_s", |cell| {
        cell("setup") == "always" || cell("experiment") == "master_disk_stalled"
    });
    let model = promotions(&append_only, "n1");
    let (least, most) = (
        model.iter().copied().fold(f64::MAX, f64::min),
        model.iter().copied().fold(0.0, f64::max),
    );
    println!("promotion: {least:.1} to {most:.1} s");
    agree("promotion", &lab, &model);
    let others = measured(MEASURED, "promoted_s", |cell| {
        cell("setup") == "rdb" || cell("experiment").starts_with("replica")
    });
    assert_eq!(promotions(&[], "n1"), others);
    assert_eq!(promotions(&append_only, "n2"), others);
}
