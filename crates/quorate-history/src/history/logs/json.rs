//! Walks JSON one object at a time: a tree of a whole file takes ten times its size.

use crate::diagnostic::Diagnostic;
use serde::Deserialize;
use serde::de::IgnoredAny;
use serde_json::{Deserializer, Value};

/// A larger object is not one event.
pub(super) const MAX_OBJECT_BYTES: usize = 1 << 20;

/// A text with one or more JSON values. Positions are byte offsets into it.
#[derive(Clone, Copy)]
pub(super) struct Json<'a> {
    pub file: &'a str,
    pub text: &'a str,
}

/// The objects of one array, or of JSON Lines.
pub(super) struct List {
    /// The key of the array.
    pub name: String,
    pub starts: Vec<usize>,
}

pub(super) fn object(json: Json<'_>, at: usize) -> Result<Value, Diagnostic> {
    if json.byte_at(at) != Some(b'{') || !json.is_within(at, MAX_OBJECT_BYTES) {
        let error = Diagnostic::error("json-not-an-event").value("file", json.file);
        return Err(error.value("line", json.line(at)));
    }
    Ok(json.value(at)?.0)
}

/// Checks two characters, because the title of a table may begin with a bracket too.
pub(super) fn is_json(text: &str) -> bool {
    let mut symbols = text.bytes().filter(|byte| !byte.is_ascii_whitespace());
    matches!(
        (symbols.next(), symbols.next()),
        (Some(b'{'), Some(b'"' | b'}')) | (Some(b'['), Some(b'{' | b'[' | b']'))
    )
}

impl<'a> Json<'a> {
    /// The first position from `at` that is neither space nor one of `symbols`.
    fn skip(self, at: usize, symbols: &[u8]) -> usize {
        let is_skipped = |byte: &&u8| byte.is_ascii_whitespace() || symbols.contains(byte);
        at + self.text.as_bytes()[at..]
            .iter()
            .take_while(is_skipped)
            .count()
    }

    pub fn byte_at(self, at: usize) -> Option<u8> {
        self.text.as_bytes().get(at).copied()
    }

    pub fn line(self, at: usize) -> usize {
        1 + self
            .text
            .bytes()
            .take(at)
            .filter(|byte| *byte == b'\n')
            .count()
    }

    /// The value at a position, and where it ends.
    pub fn value<T: Deserialize<'a>>(self, at: usize) -> Result<(T, usize), Diagnostic> {
        let mut values = Deserializer::from_str(&self.text[at..]).into_iter();
        let (line, why) = match values.next() {
            Some(Ok(value)) => return Ok((value, at + values.byte_offset())),
            Some(Err(error)) => (error.line().max(1), error.to_string()),
            None => (1, "EOF".to_owned()),
        };
        let why = why.rsplit_once(" at line ").map_or(&*why, |(why, _)| why);
        Err(Diagnostic::error("json-invalid")
            .value("file", self.file)
            .value("line", self.line(at) + line - 1)
            .value("why", crate::history::read::excerpt(why)))
    }

    /// Where each top-level value begins. Checks the syntax, on which the other methods rely.
    pub fn documents(self) -> Result<Vec<usize>, Diagnostic> {
        let mut starts = Vec::new();
        let mut at = self.skip(0, b"");
        while at < self.text.len() {
            starts.push(at);
            at = self.skip(self.value::<IgnoredAny>(at)?.1, b",");
        }
        Ok(starts)
    }

    fn end(self, at: usize) -> Option<usize> {
        Some(self.value::<IgnoredAny>(at).ok()?.1)
    }

    /// Where each element of the array at a position begins.
    pub fn elements(self, at: usize) -> impl Iterator<Item = usize> {
        let next = move |at| Some(self.skip(at, b",")).filter(|at| self.byte_at(*at) != Some(b']'));
        std::iter::successors(next(at + 1), move |at| next(self.end(*at)?))
    }

    /// The keys of the object at a position, and where their values begin. None for other values.
    pub fn members(self, at: usize) -> impl Iterator<Item = (String, usize)> {
        let member = move |at| {
            let at = Some(self.skip(at, b",")).filter(|at| self.byte_at(*at) == Some(b'"'))?;
            let (key, end) = self.value::<String>(at).ok()?;
            Some((key, self.skip(end, b":")))
        };
        let first = (self.byte_at(at) == Some(b'{')).then(|| member(at + 1));
        std::iter::successors(first.flatten(), move |(_, at)| member(self.end(*at)?))
    }

    pub fn member(self, at: usize, key: &str) -> Option<usize> {
        Some(self.members(at).find(|(name, _)| name == key)?.1)
    }

    /// Whether the value at a position has at most this many bytes, without reading more.
    pub fn is_within(self, at: usize, bytes: usize) -> bool {
        let rest = &self.text.as_bytes()[at..];
        let mut values = Deserializer::from_slice(&rest[..rest.len().min(bytes)]).into_iter();
        rest.len() <= bytes || matches!(values.next(), Some(Ok(IgnoredAny)))
    }
}
