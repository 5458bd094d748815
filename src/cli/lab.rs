//! `quorate lab`: serves the interactive teaching page on the loopback interface.

mod http;
mod jobs;
mod start;

use super::threads::ThreadOptions;
use super::{Ending, Failure, Outcome, output, progress, say};
use crate::api::Progress;
use crate::lab::request;
use clap::Args;
use http::{Request, Response};
use jobs::Jobs;
use quorate_core::scenario::disk::read_text;
use start::Start;
use std::net::TcpListener;
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::sync::atomic::{AtomicUsize, Ordering};
use std::time::Duration;

/// The content security policy: inline resources, and requests to this server only.
const POLICY: &str = "default-src 'none'; script-src 'unsafe-inline'; style-src 'unsafe-inline'; \
                      img-src data: blob:; connect-src 'self'; base-uri 'none'; form-action 'none'; \
                      frame-ancestors 'none'";
const HEADERS: [(&str, &str); 4] = [
    ("Content-Security-Policy", POLICY),
    ("X-Content-Type-Options", "nosniff"),
    ("Referrer-Policy", "no-referrer"),
    ("Cache-Control", "no-store"),
];
/// Connections that are served at once: a study or an idle connection must not hold up the rest.
const THREADS: usize = 32;
/// How often the main thread checks for a stop signal.
const POLL_INTERVAL: Duration = Duration::from_millis(200);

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

/// Serves the page until the program is interrupted.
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
    let start = Start::with(arguments.scenario.as_deref())?;
    let stop = progress::catch_interrupt();
    let server = TcpListener::bind(("127.0.0.1", arguments.port))
        .map_err(|error| format!("cannot serve on port {}: {error}", arguments.port))?;
    let port = server.local_addr().map_or(0, |address| address.port());
    let address = format!("http://127.0.0.1:{port}/{}", start.hash);
    output::print(&format!("{address}\n"))?;
    say::note("the lab is open at this address, on this machine only; Ctrl-C closes it");
    if !arguments.no_open && open::that_detached(&address).is_err() {
        say::note("no browser could be opened: open the address in one");
    }
    let hosts = [format!("127.0.0.1:{port}"), format!("localhost:{port}")];
    let busy = Arc::new(AtomicUsize::new(0));
    let shared = Arc::new((server, hosts, start, Jobs::default()));
    // The workers are not joined: a study that is being computed must not delay the end.
    for _ in 0..THREADS {
        let (shared, busy) = (shared.clone(), busy.clone());
        std::thread::spawn(move || {
            let (server, hosts, start, jobs) = &*shared;
            for stream in server.incoming().flatten() {
                // The client may have disconnected.
                let _ = http::exchange(&stream, &HEADERS, |request, progress| {
                    busy.fetch_add(1, Ordering::Relaxed);
                    let response = answer(request, hosts, start, jobs, progress);
                    busy.fetch_sub(1, Ordering::Relaxed);
                    response
                });
            }
        });
    }
    while !stop.load(Ordering::Acquire) {
        std::thread::sleep(POLL_INTERVAL);
    }
    if busy.load(Ordering::Relaxed) > 0 {
        return Err(Failure::Interrupted);
    }
    progress::accept_signal();
    Ok(Ending::Ok)
}

/// Answers a request. Refuses other origins, and other host names to prevent DNS rebinding.
fn answer(
    request: Request,
    hosts: &[String],
    start: &Start,
    jobs: &Jobs,
    progress: &dyn Progress,
) -> Response {
    let is_host = |host: &str| hosts.iter().any(|allowed| allowed == host);
    let is_ours = request.header("Host").is_some_and(is_host)
        && request
            .header("Origin")
            .is_none_or(|from| from.strip_prefix("http://").is_some_and(is_host));
    let job = request.header("Quorate-Job").unwrap_or_default();
    let (content_type, text) = match (&*request.method, &*request.path) {
        _ if !is_ours => return Response::refusal("403 Forbidden", "this page may not ask here"),
        ("GET", "/") => ("text/html; charset=utf-8", start.page.to_string()),
        ("GET", "/progress") => ("text/plain", jobs.done(job).to_string()),
        ("POST", "/ask") => match std::str::from_utf8(&request.body) {
            Ok(question) => (
                "application/json",
                jobs.run(job, progress, |progress| {
                    request::answer_with(question, start.opened.as_ref(), progress)
                }),
            ),
            Err(error) => return Response::refusal("400 Bad Request", &error.to_string()),
        },
        _ => return Response::refusal("404 Not Found", "there is nothing here"),
    };
    Response {
        status: "200 OK",
        content_type,
        body: text.into_bytes(),
    }
}
