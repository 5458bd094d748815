//! `quorate lab`: the page on which a class takes clusters apart, served from the program itself.

mod start;

use super::threads::ThreadOptions;
use super::{Ending, Failure, Outcome, output, progress, say};
use crate::lab::request;
use clap::Args;
use quorate_core::scenario::disk::read_text;
use start::Start;
use std::io::Read;
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::sync::atomic::{AtomicUsize, Ordering};
use std::time::Duration;
use tiny_http::{Header, Method, Request, Response, Server};

/// What the page may do: only what is in it, and questions to this program.
const POLICY: &str = "default-src 'none'; script-src 'unsafe-inline'; style-src 'unsafe-inline'; \
                      img-src data: blob:; connect-src 'self'; base-uri 'none'; form-action 'none'; \
                      frame-ancestors 'none'";
/// The longest question; a scenario is much shorter.
const MAX_BYTES: u64 = 4 << 20;
/// Questions that are answered at once: a study must not hold up the rest.
const THREADS: usize = 8;
/// How often it is looked whether somebody has stopped the program.
const LOOK: Duration = Duration::from_millis(200);

/// Arguments of `quorate lab`.
#[derive(Clone, Debug, Args)]
pub struct LabArguments {
    /// Open the page with this scenario or exercise (TOML), or a shipped design, e.g. @galera-3/with-haproxy
    scenario: Option<PathBuf>,
    /// The port on 127.0.0.1 [default: one that is free]
    #[arg(long, default_value_t = 0, hide_default_value = true)]
    port: u16,
    /// Print the address and open no browser
    #[arg(long)]
    no_open: bool,
    /// In place of the page: answer one of its questions as JSON, and end; - reads it from a pipe
    #[arg(long, value_name = "JSON", conflicts_with_all = ["scenario", "port", "no_open"])]
    ask: Option<String>,
    #[command(flatten)]
    threads: ThreadOptions,
}

/// Serves the page until somebody stops the program.
pub fn lab(arguments: &LabArguments) -> Outcome {
    arguments.threads.start()?;
    if let Some(question) = &arguments.ask {
        let question = match question.as_str() {
            "-" => read_text(Path::new("-"))?,
            question => question.to_owned(),
        };
        output::print(&format!("{}\n", request::answer(&question)))?;
        return Ok(Ending::Ok);
    }
    let start = Arc::new(Start::with(arguments.scenario.as_deref())?);
    let stop = progress::catch_interrupt();
    let server = Server::http(("127.0.0.1", arguments.port))
        .map_err(|error| format!("cannot serve on port {}: {error}", arguments.port))?;
    let port = server
        .server_addr()
        .to_ip()
        .map_or(0, |address| address.port());
    let address = format!("http://127.0.0.1:{port}/{}", start.hash);
    output::print(&format!("{address}\n"))?;
    say::note("the lab is open at this address, on this machine only; Ctrl-C closes it");
    if !arguments.no_open && open::that_detached(&address).is_err() {
        say::note("no browser could be opened: open the address in one");
    }
    let server = Arc::new(server);
    let hosts = [format!("127.0.0.1:{port}"), format!("localhost:{port}")];
    let busy = Arc::new(AtomicUsize::new(0));
    // The workers are not joined: a study that is being computed must not delay the end.
    for _ in 0..THREADS {
        let (server, hosts, busy) = (server.clone(), hosts.clone(), busy.clone());
        let start = start.clone();
        std::thread::spawn(move || {
            loop {
                if let Ok(request) = server.recv() {
                    busy.fetch_add(1, Ordering::Relaxed);
                    serve(request, &hosts, &start);
                    busy.fetch_sub(1, Ordering::Relaxed);
                }
            }
        });
    }
    while !stop.load(Ordering::Acquire) {
        std::thread::sleep(LOOK);
    }
    if busy.load(Ordering::Relaxed) > 0 {
        return Err(Failure::Interrupted);
    }
    progress::accept_signal();
    Ok(Ending::Ok)
}

/// Answers a request. Pages of other origins, and names that lead here by way of somebody's DNS, get
/// nothing.
fn serve(mut request: Request, hosts: &[String], start: &Start) {
    let header = |name: &'static str| {
        let mut headers = request.headers().iter();
        let found = headers.find(|header| header.field.equiv(name));
        found.map(|header| header.value.as_str().to_owned())
    };
    let is_host = |host: &str| hosts.iter().any(|known| known == host);
    let is_ours = header("Host").is_some_and(|host| is_host(&host))
        && header("Origin").is_none_or(|from| from.strip_prefix("http://").is_some_and(is_host));
    let (status, kind, body) = match (request.method(), request.url()) {
        _ if !is_ours => (403, "text/plain", b"this page may not ask here\n".to_vec()),
        (Method::Get, "/") => (
            200,
            "text/html; charset=utf-8",
            start.page.as_bytes().to_vec(),
        ),
        (Method::Post, "/ask") => {
            let mut question = String::new();
            let read = request
                .as_reader()
                .take(MAX_BYTES)
                .read_to_string(&mut question);
            match read {
                Ok(_) => {
                    let answer =
                        request::answer_with(&question, start.opened.as_ref()).into_bytes();
                    (200, "application/json", answer)
                }
                Err(error) => (400, "text/plain", error.to_string().into_bytes()),
            }
        }
        _ => (404, "text/plain", b"there is nothing here\n".to_vec()),
    };
    let mut response = Response::from_data(body).with_status_code(status);
    let headers = [
        ("Content-Type", kind),
        ("Content-Security-Policy", POLICY),
        ("X-Content-Type-Options", "nosniff"),
        ("Referrer-Policy", "no-referrer"),
        ("Cache-Control", "no-store"),
    ];
    for (name, value) in headers {
        if let Ok(header) = Header::from_bytes(name, value) {
            response.add_header(header);
        }
    }
    // Whoever has asked may be gone.
    let _ = request.respond(response);
}
