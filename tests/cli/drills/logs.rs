//! Logs as load generators write them.

use super::*;

#[test]
fn each_tool_shows_its_outage_of_ten_seconds() {
    let folder = folder("drills-logs");
    let write = |name: &str, head: &str, line: fn(u32, u32) -> String| {
        let lines = (1..=60).map(|second| {
            line(
                second,
                if (21..30).contains(&second) {
                    0
                } else {
                    390 + second
                },
            )
        });
        std::fs::write(
            folder.join(name),
            head.to_owned() + &String::from_iter(lines),
        )
        .unwrap();
        folder.join(name).display().to_string()
    };
    let written = [
        write("sysbench", "", |second, rate| {
            format!("[ {second}s ] thds: 4 tps: {rate}.00 qps: 1.00\n")
        }),
        write("rates", "time,tps\n", |second, rate| {
            format!("{second},{rate}\n")
        }),
        write("labels", "time,label,ok\n", |second, rate| {
            format!("{second},read,1\n{second},write,{}\n", rate.min(1))
        }),
        "pgbench.log".to_owned(),
    ];
    let dated = ["jmeter-threads.csv", "jmeter-stall.csv", "ping.log"]
        .map(|log| format!("{log} --first-fault 1767261620"));
    for log in written.iter().chain(&dated) {
        let found = json(&format!(
            "replay drill.toml faults/power.toml --measured {log}"
        ));
        assert_eq!(
            (
                number(&found["measured_s"]).round(),
                found["verdict"].as_str()
            ),
            (10.0, Some("agrees")),
            "{log}"
        );
    }
}

#[test]
fn slow_successes_are_no_outage() {
    let design = template("slow", "redis-sentinel");
    let found = json(&format!(
        "replay {design}.toml faults/redis-power.toml --set clients.connections=new --measured slow.csv"
    ));
    assert_agrees(number(&found["measured_s"]), 7.0);
    assert_eq!(found["verdict"], "agrees");
}

#[test]
fn failed_requests_are_part_of_the_verdict() {
    let verdict = |options| {
        json(&format!(
            "replay load.toml faults/load-power.toml {options}"
        ))["verdict"]
            .clone()
    };
    assert_eq!(verdict("--set nodes=4 --measured abort.csv"), "disagrees");
    assert_eq!(verdict("--set nodes=2 --measured abort.csv"), "agrees");
    assert_eq!(
        verdict("--set nodes=2 --set service.site.demand.cancels=false --measured plain.csv"),
        "agrees"
    );
}
