//! `quorate lab`: the page comes from the program, and nobody else's page may ask it.

use crate::support::program::{folder, succeeds};
use crate::teaching::EXERCISE;
use serde_json::{Value, json};
use std::fs;
use std::io::{BufRead, BufReader, Read, Write};
use std::net::TcpStream;
use std::process::{Child, Command, Stdio};

/// The program while it serves the page.
struct Lab {
    program: Child,
    port: u16,
}

impl Lab {
    fn open(arguments: &[&str]) -> (Lab, String) {
        let mut program = Command::new(env!("CARGO_BIN_EXE_quorate"))
            .args(["lab", "--no-open"])
            .args(arguments)
            .stdout(Stdio::piped())
            .stderr(Stdio::null())
            .spawn()
            .expect("starts");
        let mut address = String::new();
        let stdout = program.stdout.take().expect("stdout");
        BufReader::new(stdout)
            .read_line(&mut address)
            .expect("an address");
        let port = address
            .trim_start_matches("http://127.0.0.1:")
            .split('/')
            .next();
        let port = port.and_then(|port| port.parse().ok()).expect("a port");
        (Lab { program, port }, address)
    }

    /// A request as the page sends it.
    fn post(&self, request: &Value) -> Value {
        let host = format!("Host: 127.0.0.1:{}\r\n", self.port);
        let response = self.ask("POST /ask", &host, &request.to_string());
        serde_json::from_str(response.split_once("\r\n\r\n").expect("a body").1).expect("JSON")
    }

    /// The answer to a request with these headers.
    fn ask(&self, request: &str, headers: &str, body: &str) -> String {
        let mut stream = TcpStream::connect(("127.0.0.1", self.port)).expect("somebody is there");
        let length = body.len();
        write!(
            stream,
            "{request} HTTP/1.1\r\n{headers}TE: identity\r\nConnection: close\r\nContent-Length: {length}\r\n\r\n{body}"
        )
        .expect("sent");
        let mut answer = String::new();
        stream.read_to_string(&mut answer).expect("an answer");
        answer
    }
}

impl Drop for Lab {
    fn drop(&mut self) {
        let _ = self.program.kill();
        let _ = self.program.wait();
    }
}

#[test]
fn it_refuses_oversized_requests_and_keeps_running() {
    let (lab, _) = Lab::open(&[]);
    let host = format!("Host: 127.0.0.1:{}\r\n", lab.port);
    let long = "x".repeat(5 << 20);
    for (headers, body, status) in [
        (
            format!("{host}Content-Length: 100000000000000\r\n"),
            "{}",
            "413",
        ),
        (host.clone(), long.as_str(), "413"),
        (format!("{host}Cookie: {long}\r\n"), "{}", "431"),
        (host.repeat(200), "{}", "431"),
        (host.clone(), "{\"ask\":\"menu\"}", "200"),
    ] {
        let answer = lab.ask("POST /ask", &headers, body);
        assert_eq!(answer.split(' ').nth(1), Some(status), "{answer}");
    }
}

#[test]
fn the_lab_serves_its_page_and_rejects_foreign_hosts_and_origins() {
    let (lab, address) = Lab::open(&[]);
    assert_eq!(address.trim(), format!("http://127.0.0.1:{}/", lab.port));
    let host = format!("Host: 127.0.0.1:{}\r\n", lab.port);
    let page = lab.ask("GET /", &host, "");
    assert!(page.starts_with("HTTP/1.1 200"), "{page}");
    assert!(page.contains("Content-Security-Policy: default-src 'none'"));
    assert!(page.contains("<title>Quorate lab</title>"));
    let menu = lab.ask("POST /ask", &host, "{\"ask\":\"menu\"}");
    assert!(menu.contains("\"templates\""), "{menu}");
    for (headers, status) in [
        ("Host: lab.example.org\r\n".to_owned(), "403"),
        (format!("{host}Origin: http://example.org\r\n"), "403"),
        (format!("{host}Origin: null\r\n"), "403"),
        (
            format!("{host}Origin: http://127.0.0.1:{}\r\n", lab.port),
            "200",
        ),
        (format!("Host: localhost:{}\r\n", lab.port), "200"),
    ] {
        let answer = lab.ask("POST /ask", &headers, "{\"ask\":\"menu\"}");
        assert!(
            answer.starts_with(&format!("HTTP/1.1 {status}")),
            "{headers}: {answer}"
        );
    }
    assert!(
        lab.ask("GET /etc/passwd", &host, "")
            .starts_with("HTTP/1.1 404")
    );
}

#[test]
fn the_lab_url_names_the_scenario_given_on_the_command_line() {
    let (_lab, address) = Lab::open(&["@galera-3/with-haproxy"]);
    assert!(
        address.contains("#%7B%22subject%22%3A%7B%22design%22"),
        "{address}"
    );
    let (_lab, address) = Lab::open(&["scenarios/full-copy/2-node.toml"]);
    assert!(address.contains("%3A%222-node%22"), "{address}");
}

#[test]
fn lab_ask_answers_a_page_request_on_the_command_line() {
    let answer = succeeds(&[
        "lab",
        "--ask",
        "{\"ask\":\"open\",\"subject\":{\"template\":\"etcd\"}}",
    ]);
    let answer: Value = serde_json::from_str(&answer).expect("JSON");
    assert_eq!(answer["nodes"], json!(["etcd1", "etcd2", "etcd3"]));
}

#[test]
fn the_lab_caches_a_scenarios_files_and_refuses_to_read_others() {
    let folder = folder("lab-files");
    let base = "schema = 1\nname = 'base'\nprofile = 'site.toml'\n[[node]]\nname = 's'\ncount = 2\n\
                repair = { dist = 'empirical', file = 'repairs.csv', column = 'hours', unit = 'h' }\n\
                [service.data]\nup = 'any(node.up)'\n";
    let mine = format!("extends = 'base.toml'\n{}", "# a long file\n".repeat(500));
    fs::copy("models/profiles/textbook-99.toml", folder.join("site.toml")).unwrap();
    for (name, text) in [
        ("base.toml", base),
        ("other.toml", base),
        ("mine.toml", &mine),
        ("repairs.csv", "hours\n1\n2\n4\n"),
    ] {
        fs::write(folder.join(name), text).unwrap();
    }
    let (lab, address) = Lab::open(&[folder.join("mine.toml").to_str().unwrap()]);
    assert!(
        address.len() < 100 && address.contains("design%22%3A%22mine"),
        "{address}"
    );
    fs::remove_file(folder.join("repairs.csv")).unwrap();
    let opened = lab.post(&json!({ "ask": "open", "subject": { "design": "mine" } }));
    assert_eq!(opened["text"], mine, "{opened}");

    let edited = json!({ "name": "mine", "text": mine + "[[node]]\nname = 's'\ncount = 3\n" });
    let opened = lab.post(&json!({ "ask": "open", "subject": edited }));
    assert_eq!(opened["nodes"], json!(["s1", "s2", "s3"]));
    for request in [
        json!({ "ask": "play", "subject": edited }),
        json!({ "ask": "study", "subject": edited, "replications": 2 }),
        json!({ "ask": "edit", "subject": edited, "edit": { "do": "add-machine" } }),
    ] {
        assert_eq!(lab.post(&request)["error"], Value::Null);
    }
    let absolute = folder.join("other.toml");
    for (name, path) in [
        ("mine", "other.toml"),
        ("mine", absolute.to_str().unwrap()),
        ("theirs", "base.toml"),
    ] {
        let subject = json!({ "name": name, "text": format!("extends = '{path}'") });
        let refused = lab.post(&json!({ "ask": "open", "subject": subject }));
        assert!(
            refused["error"]
                .to_string()
                .contains(&format!("the page cannot read {path}")),
            "{refused}"
        );
    }
}

#[test]
fn an_exercise_opens_with_the_files_of_every_variation() {
    let folder = folder("lab-exercise");
    let text = EXERCISE.replace("profile = \"textbook-99\"", "extends = '{{ k }}.toml'");
    let base = "profile = 'textbook-99'";
    for (name, text) in [("1.toml", base), ("2.toml", base), ("my own.toml", &text)] {
        fs::write(folder.join(name), text).unwrap();
    }
    let (lab, address) = Lab::open(&[folder.join("my own.toml").to_str().unwrap()]);
    assert!(address.ends_with("#exercise=my%20own.toml\n"), "{address}");
    let page = lab.ask("GET /", &format!("Host: localhost:{}\r\n", lab.port), "");
    assert!(page.contains("[{\"name\":\"my own.toml\""));
    let said = json!({ "ask": "answer", "name": "my own.toml", "text": text, "variation": 2, "said": "down" });
    assert_eq!(lab.post(&said)["correct"], true);
}
