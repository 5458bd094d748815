//! Whole commands about a cluster and one with ten times the nodes, and so ten times the events.

use std::io::Write;
use std::process::{Command, Stdio};
use std::time::Instant;

/// A protocol, its process, the signal of its service, and the smaller size.
const CLUSTERS: [(&str, &str, &str, u32); 2] = [
    ("galera", "mariadb", "writable", 10),
    ("raft", "etcd", "leader", 100),
];

pub fn print() {
    println!(
        "{:8} {:>6} {:>6} {:>9} {:>13} {:>6}",
        "cluster", "nodes", "years", "s", "10 x nodes, s", "ratio"
    );
    for (kind, process, signal, nodes) in CLUSTERS {
        for years in [10, 100] {
            let [small_s, large_s] = [nodes, 10 * nodes].map(|count| {
                let text = format!(
                    "schema = 1\nname = 'sizes'\nprofile = 'textbook-99'\n\
                     [[node]]\nname = 'n'\ncount = {count}\n\
                     [process.{process}]\nrestart = 'on-abnormal'\n\
                     [protocol.p]\nkind = '{kind}'\n[service.s]\nup = 'any(p.{signal})'\n"
                );
                (0..3)
                    .map(|_| seconds(&text, years))
                    .fold(f64::INFINITY, f64::min)
            });
            let ratio = large_s / small_s;
            println!("{kind:8} {nodes:6} {years:6} {small_s:9.3} {large_s:13.3} {ratio:6.1}");
        }
    }
}

fn seconds(scenario: &str, years: u32) -> f64 {
    let arguments =
        format!("run - --engine simulate --threads 1 --horizon 1y --replications {years}");
    let began = Instant::now();
    let mut run = Command::new(env!("CARGO_BIN_EXE_quorate"))
        .args(arguments.split(' '))
        .stdin(Stdio::piped())
        .stdout(Stdio::piped())
        .stderr(Stdio::piped())
        .spawn()
        .expect("the program is built with its benchmarks");
    let input = run.stdin.as_mut().expect("it is piped");
    input.write_all(scenario.as_bytes()).expect("it reads");
    let answer = run.wait_with_output().expect("it ends");
    assert!(answer.status.success(), "{answer:?}");
    began.elapsed().as_secs_f64()
}
