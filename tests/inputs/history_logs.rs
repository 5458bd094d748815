//! `fit` reads what a real Prometheus recorded of servers that this test stops and starts.
//!
//! The other formats are tested in `src/history/logs/tests.rs`.

use crate::support::program::{folder, run, succeeds};
use crate::support::tools;
use serde_json::Value;
use std::io::{Read, Write};
use std::net::{SocketAddr, TcpListener, TcpStream};
use std::process::{Child, Command, Stdio};
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, AtomicUsize, Ordering::SeqCst};
use std::thread::{sleep, spawn};
use std::time::{Duration, Instant, SystemTime};

/// An exporter without metrics. It keeps its port while it is stopped, and drops connections.
struct Server {
    address: SocketAddr,
    is_stopped: AtomicBool,
    scrapes: AtomicUsize,
}

impl Server {
    fn start() -> Arc<Server> {
        let listener = TcpListener::bind("127.0.0.1:0").expect("a port");
        let server = Arc::new(Server {
            address: listener.local_addr().expect("an address"),
            is_stopped: AtomicBool::new(false),
            scrapes: AtomicUsize::new(0),
        });
        let shared = server.clone();
        spawn(move || {
            for mut stream in listener.incoming().flatten() {
                let has_request = stream.read(&mut [0; 4096]).is_ok_and(|bytes| bytes > 0);
                if has_request && !shared.is_stopped.load(SeqCst) {
                    let reply =
                        "HTTP/1.0 200 OK\r\nContent-Type: text/plain; version=0.0.4\r\n\r\n";
                    let _ = stream.write_all(reply.as_bytes());
                }
                shared.scrapes.fetch_add(1, SeqCst);
            }
        });
        server
    }

    fn await_scrapes(&self, count: usize) {
        let (until, began) = (self.scrapes.load(SeqCst) + count, Instant::now());
        while self.scrapes.load(SeqCst) < until {
            assert!(began.elapsed().as_secs() < 90, "Prometheus does not scrape");
            sleep(Duration::from_millis(10));
        }
    }

    /// Returns for how many seconds it was stopped.
    fn stop_for_a_while(&self) -> f64 {
        let began = Instant::now();
        self.is_stopped.store(true, SeqCst);
        self.await_scrapes(6);
        self.is_stopped.store(false, SeqCst);
        let stopped_s = began.elapsed().as_secs_f64();
        self.await_scrapes(4);
        stopped_s
    }
}

struct Prometheus(Child);

impl Drop for Prometheus {
    fn drop(&mut self) {
        let _ = self.0.kill().and_then(|()| self.0.wait());
    }
}

fn now_s() -> f64 {
    SystemTime::UNIX_EPOCH
        .elapsed()
        .expect("after 1970")
        .as_secs_f64()
}

fn get(address: SocketAddr, path: &str) -> String {
    let mut stream = TcpStream::connect(address).expect("Prometheus listens");
    write!(stream, "GET /api/v1/{path} HTTP/1.0\r\n\r\n").expect("sent");
    let mut reply = String::new();
    stream.read_to_string(&mut reply).expect("a reply");
    reply.split_once("\r\n\r\n").expect("a body").1.to_owned()
}

#[test]
fn fit_finds_the_outages_that_a_real_prometheus_saw() {
    let folder = folder("prometheus");
    let servers = [(); 3].map(|()| Server::start());
    let targets = servers.each_ref().map(|server| server.address.to_string());
    let configuration = format!(
        "scrape_configs:\n- job_name: node\n  scrape_interval: 200ms\n  \
         static_configs:\n  - targets: {targets:?}\n"
    );
    std::fs::write(folder.join("prometheus.yml"), configuration).expect("written");
    let free = TcpListener::bind("127.0.0.1:0").and_then(|listener| listener.local_addr());
    let address = free.expect("a port");
    let started = Command::new("prometheus")
        .args(["--config.file=prometheus.yml", "--storage.tsdb.path=data"])
        .arg(format!("--web.listen-address={address}"))
        .current_dir(&folder)
        .stderr(Stdio::null())
        .spawn();
    let Ok(_prometheus) = started.map(Prometheus) else {
        tools::missing("prometheus", "apt-get install prometheus");
        return;
    };

    servers.iter().for_each(|server| server.await_scrapes(2));
    let from_s = now_s();
    servers[0].await_scrapes(2);
    let stopped_s = servers[0].stop_for_a_while() + servers[1].stop_for_a_while();
    let to_s = now_s();

    let save = |name: &str, query: &str| {
        let path = folder.join(name);
        std::fs::write(&path, get(address, query)).expect("written");
        path.display().to_string()
    };
    let range = |from_s: f64, to_s: f64, step: &str| {
        format!("query_range?query=up&start={from_s:.3}&end={to_s:.3}&step={step}")
    };
    let fit = |files: &[&str]| -> Value {
        let text = succeeds(&[&["fit", "--format", "json"], files].concat());
        serde_json::from_str(&text).expect("JSON")
    };
    let whole = save("whole.json", &range(from_s, to_s, "0.1"));
    // The two files meet during the first outage.
    let first = save("first.json", &range(from_s, from_s + 1.0, "0.1"));
    let second = save("second.json", &range(from_s + 1.0, to_s, "0.1"));
    for found in [fit(&[&whole]), fit(&[&first, &second])] {
        let counts = ["nodes", "failures", "open_outages", "nodes_without_failure"];
        assert_eq!(
            counts.map(|key| found[key].as_u64()),
            [3, 2, 0, 1].map(Some)
        );
        let down_s = 2.0 * 3600.0 * found["mttr_hours"]["observed"].as_f64().expect("a mean");
        assert!(
            (down_s / stopped_s - 1.0).abs() < 0.4,
            "{down_s} s for {stopped_s} s"
        );
    }

    let too_fine = range(from_s - 86_400.0, to_s, "1");
    for (query, why) in [("query?query=up", "instant"), (&too_fine, "11,000 points")] {
        let ran = run(&["fit", &save("wrong.json", query)]);
        let told = ran.stderr.split_whitespace().filter(|word| *word != "│");
        let told = told.collect::<Vec<_>>().join(" ");
        assert!(
            ran.code == Some(2) && told.contains(why) && told.contains("curl"),
            "{told}"
        );
    }
}
