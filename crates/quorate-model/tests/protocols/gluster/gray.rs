//! A brick with a stalled or slow disk.

use super::{DESIGN, SERVERS, SURVIVORS};
use crate::support::{Lab, measured, within};

const MEASURED: &str = include_str!("../../../../quorate-analysis/tests/measure/gray/gluster.csv");

fn script(disk: &str, more: &str) -> String {
    format!(
        "until = '1h'\nfault = [{{ at = '60s', do = 'disk', nodes = 'server4', {disk} }}, {more}]"
    )
}

#[test]
fn all_writes_hang_until_the_repair() {
    let lab = Lab::new(DESIGN);
    for lasts in ["150", "1850"] {
        let column = |name| measured(MEASURED, name, |cell| cell("fault_s") == lasts);
        let resumed = column("write_resumed_s");
        assert!(!resumed.is_empty());
        for run in lab.replay(
            &script(&format!("state = 'stalled', lasts = '{lasts}s'"), ""),
            3,
        ) {
            let from = run.first("gluster.writable", &[], 60.0).unwrap() - 60.0;
            let to = run
                .first_where("gluster.writable", 60.0, |now| !now.is_empty())
                .unwrap()
                - 60.0;
            within(&column("write_stopped_s"), from, from + 0.25);
            within(&resumed, to, to + 0.25);
            assert!(run.members("gluster.readable", 200.0).is_empty());
            assert_eq!(run.members("gluster.open_reads", 200.0), SERVERS);
        }
    }
}

#[test]
fn killing_the_brick_ends_the_hang() {
    let kill = "{ at = '100s', do = 'kill', process = 'glusterfsd', nodes = 'server4' }";
    for run in Lab::new(DESIGN).replay(&script("state = 'stalled'", kill), 3) {
        assert!(run.members("gluster.writable", 99.0).is_empty());
        assert_eq!(run.members("gluster.writable", 100.0)[..3], SURVIVORS);
    }
}

#[test]
fn a_slow_disk_counts_above_the_client_timeout() {
    let lab = Lab::new(DESIGN);
    for (latency, writers) in [("4s", 4), ("6s", 0)] {
        let runs = lab.replay(
            &script(&format!("state = 'slow', latency = '{latency}'"), ""),
            1,
        );
        assert_eq!(runs[0].members("gluster.writable", 100.0).len(), writers);
    }
}
