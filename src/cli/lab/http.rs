//! One HTTP request and its response on a connection. Sizes are checked before anything is read.

use crate::api::{NoProgress, Progress};
use std::io::{self, BufRead, BufReader, Read, Write};
use std::net::{Shutdown, TcpStream};
use std::sync::atomic::Ordering;
use std::sync::mpsc::{self, RecvTimeoutError};
use std::time::Duration;

/// The longest request line with its headers.
const MAX_HEAD_BYTES: u64 = 64 << 10;
const MAX_HEADERS: usize = 100;
/// The longest request body; a scenario is much shorter.
const MAX_BODY_BYTES: u64 = 4 << 20;
/// The read and write timeout of a connection.
const IO_TIMEOUT: Duration = Duration::from_secs(30);
/// How often a long answer checks that the page still waits for it.
const POLL_INTERVAL: Duration = Duration::from_millis(50);

pub(super) struct Request {
    pub method: String,
    pub path: String,
    headers: Vec<(String, String)>,
    pub body: Vec<u8>,
}

pub(super) struct Response {
    /// Such as `200 OK`.
    pub status: &'static str,
    pub content_type: &'static str,
    pub body: Vec<u8>,
}

impl Response {
    pub fn refusal(status: &'static str, why: &str) -> Response {
        Response {
            status,
            content_type: "text/plain",
            body: format!("{why}\n").into_bytes(),
        }
    }
}

impl Request {
    pub fn header(&self, name: &str) -> Option<&str> {
        let header = self
            .headers
            .iter()
            .find(|pair| pair.0.eq_ignore_ascii_case(name));
        header.map(|(_, value)| value.as_str())
    }

    fn read(stream: &mut impl BufRead) -> io::Result<Result<Request, Response>> {
        let refuse = |status, why: &str| Ok(Err(Response::refusal(status, why)));
        let (mut head, mut limited) = (Vec::new(), stream.by_ref().take(MAX_HEAD_BYTES));
        while limited.read_until(b'\n', &mut head)? > "\r\n".len() {}
        let mut headers = [httparse::EMPTY_HEADER; MAX_HEADERS];
        let mut parsed = httparse::Request::new(&mut headers);
        match parsed.parse(&head) {
            Ok(httparse::Status::Complete(_)) => {}
            result if limited.limit() == 0 || result == Err(httparse::Error::TooManyHeaders) => {
                return refuse(
                    "431 Request Header Fields Too Large",
                    "the headers are too long",
                );
            }
            _ => return refuse("400 Bad Request", "this is no HTTP request"),
        }
        let header = |field: &httparse::Header<'_>| {
            (
                field.name.to_owned(),
                String::from_utf8_lossy(field.value).into(),
            )
        };
        let mut request = Request {
            method: parsed.method.unwrap_or_default().to_owned(),
            path: parsed.path.unwrap_or_default().to_owned(),
            headers: parsed.headers.iter().map(header).collect(),
            body: Vec::new(),
        };
        if request.header("Transfer-Encoding").is_some() {
            return refuse(
                "411 Length Required",
                "send the question with a Content-Length",
            );
        }
        let length = request.header("Content-Length").map_or(Ok(0), str::parse);
        let Some(length) = length.ok().filter(|length| *length <= MAX_BODY_BYTES) else {
            let why = format!("a question may have at most {} MiB", MAX_BODY_BYTES >> 20);
            return refuse("413 Content Too Large", &why);
        };
        if stream.take(length).read_to_end(&mut request.body)? as u64 == length {
            Ok(Ok(request))
        } else {
            refuse("400 Bad Request", "the question is incomplete")
        }
    }
}

/// Stops the work when a page closes the connection, which is how it cancels a request. Other
/// clients send no `Origin`, and may close their side once they have asked.
fn until_disconnect(
    stream: &TcpStream,
    request: Request,
    answer: impl FnOnce(Request, &dyn Progress) -> Response,
) -> io::Result<Response> {
    let (progress, is_page) = (&NoProgress::default(), request.header("Origin").is_some());
    stream.set_nonblocking(true)?;
    let (working, finished) = mpsc::channel::<()>();
    let response = std::thread::scope(|scope| {
        scope.spawn(move || {
            while is_page && finished.recv_timeout(POLL_INTERVAL) == Err(RecvTimeoutError::Timeout)
            {
                let is_open = match stream.peek(&mut [0]) {
                    Ok(length) => length > 0,
                    Err(error) => error.kind() == io::ErrorKind::WouldBlock,
                };
                progress.stop().fetch_or(!is_open, Ordering::Relaxed);
            }
        });
        let response = answer(request, progress);
        drop(working);
        response
    });
    stream.set_nonblocking(false)?;
    Ok(response)
}

/// Answers the request on a connection, and closes it. Every response has these `headers`.
pub(super) fn exchange(
    mut stream: &TcpStream,
    headers: &[(&str, &str)],
    answer: impl FnOnce(Request, &dyn Progress) -> Response,
) -> io::Result<()> {
    stream.set_read_timeout(Some(IO_TIMEOUT))?;
    stream.set_write_timeout(Some(IO_TIMEOUT))?;
    let mut reader = BufReader::new(stream);
    // Browsers open connections ahead of time, and may never use them.
    if reader.fill_buf()?.is_empty() {
        return Ok(());
    }
    let Response {
        status,
        content_type,
        body,
    } = match Request::read(&mut reader)? {
        Ok(request) => until_disconnect(stream, request, answer)?,
        Err(refusal) => refusal,
    };
    let length = body.len().to_string();
    let standard = [
        ("Content-Type", content_type),
        ("Content-Length", &length),
        ("Connection", "close"),
    ];
    let lines = standard
        .iter()
        .chain(headers)
        .map(|(name, value)| format!("{name}: {value}\r\n"));
    let head = format!("HTTP/1.1 {status}\r\n{}\r\n", String::from_iter(lines));
    stream.write_all(&[head.as_bytes(), &body].concat())?;
    // Closing with unread input would reset the connection, and the client would lose the response.
    stream.shutdown(Shutdown::Write)?;
    io::copy(&mut reader.take(16 * MAX_BODY_BYTES), &mut io::sink()).map(drop)
}
