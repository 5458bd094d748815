//! Objects and lists in JSON, HCL and JavaScript, read leniently. As in YAML, a list gives several
//! items with its key.

use crate::configuration::item::Item;
use crate::configuration::source::Place;
use std::ops::Range;

const MAX_DEPTH: usize = 16;
const MAX_VALUES: usize = 200_000;
/// Characters kept of a key, which each element of a list repeats.
const MAX_KEY: usize = 80;

/// The place of a range of `text`: exact if `text` is what stands at `whole`, otherwise `whole`.
pub(crate) fn place_in(whole: &Place, text: &str, range: Range<usize>) -> Place {
    let span = whole.span.start + range.start..whole.span.start + range.end;
    match whole.span.len() == text.len() && whole.source.text.get(span.clone()).is_some() {
        true => Place::new(&whole.source, span),
        false => whole.clone(),
    }
}

/// A text with blanks in place of the lines that begin with a comment sign.
pub(crate) fn without_comments(text: &str, signs: &[&str]) -> String {
    let line = |line: &str| match signs.iter().any(|sign| line.trim_start().starts_with(sign)) {
        true => " ".repeat(line.len() - 1) + "\n",
        false => line.to_owned(),
    };
    text.split_inclusive('\n').map(line).collect()
}

/// The fields of a JSON or HCL document.
pub(crate) fn document(text: &str, place: &Place) -> Vec<Item> {
    let mut reader = Reader::new(text, place);
    reader.has_strings = true;
    reader.eat('{');
    reader.fields(0)
}

pub(crate) struct Reader<'a> {
    text: &'a str,
    place: &'a Place,
    /// The next byte to read.
    pub at: usize,
    has_strings: bool,
    values: usize,
}

impl<'a> Reader<'a> {
    /// A reader that ignores quotes, for code under any layers of shell quoting.
    pub fn new(text: &'a str, place: &'a Place) -> Reader<'a> {
        Reader {
            text,
            place,
            at: 0,
            has_strings: false,
            values: 0,
        }
    }

    pub fn rest(&self) -> &'a str {
        &self.text[self.at..]
    }

    fn advance(&mut self) -> Option<char> {
        let next = self.rest().chars().next()?;
        self.at += next.len_utf8();
        Some(next)
    }

    /// Moves behind the next `end`, or to the end of the text.
    pub fn skip_past(&mut self, end: &str) {
        self.at += self
            .rest()
            .find(end)
            .map_or(self.rest().len(), |at| at + end.len());
    }

    fn skip_blanks(&mut self) {
        loop {
            let rest = self.rest();
            if rest.starts_with('#') || rest.starts_with("//") {
                self.skip_past("\n");
            } else if rest.starts_with("/*") {
                self.skip_past("*/");
            } else if rest.starts_with(|c: char| c.is_whitespace() || ",\\\u{feff}".contains(c)) {
                self.advance();
            } else {
                return;
            }
        }
    }

    fn eat(&mut self, sign: char) -> bool {
        self.skip_blanks();
        self.rest().starts_with(sign) && !self.rest().starts_with("{{") && self.advance().is_some()
    }

    fn is_closed(&mut self) -> bool {
        self.values += 1;
        ['}', ']', ')'].into_iter().any(|sign| self.eat(sign))
            || self.rest().is_empty()
            || self.values > MAX_VALUES
    }

    fn fields(&mut self, depth: usize) -> Vec<Item> {
        let mut fields = Vec::new();
        while !self.is_closed() {
            let start = self.at;
            let key: String = self.scalar(":={").chars().take(MAX_KEY).collect();
            let place = place_in(self.place, self.text, start..self.at);
            if self.eat(':') || self.eat('=') || self.rest().starts_with('{') {
                fields.extend(self.value(&key, &place, depth + 1));
            }
        }
        fields
    }

    /// The next value, as items with this key.
    pub fn value(&mut self, key: &str, place: &Place, depth: usize) -> Vec<Item> {
        if depth < MAX_DEPTH && self.eat('{') {
            return vec![Item::at(key, "", place).with(self.fields(depth))];
        }
        if depth >= MAX_DEPTH || !self.eat('[') {
            return vec![Item::at(key, &self.scalar(""), place)];
        }
        let mut elements = Vec::new();
        while !self.is_closed() {
            let width = self.rest().chars().next().map_or(0, char::len_utf8);
            let place = place_in(self.place, self.text, self.at..self.at + width);
            elements.extend(self.value(key, &place, depth + 1));
        }
        elements
    }

    fn scalar(&mut self, stops: &str) -> String {
        let (mut text, mut open) = (String::new(), 0_usize);
        while let Some(c) = self.rest().chars().next() {
            let is_comment = [" #", " //", " /*"]
                .iter()
                .any(|sign| self.rest().starts_with(sign));
            if c == '\n' || is_comment || open == 0 && (",}])".contains(c) || stops.contains(c)) {
                break;
            }
            self.advance();
            match c {
                '"' if self.has_strings => {
                    while let Some(c) = self.advance().filter(|c| !"\"\n".contains(*c)) {
                        text.extend(if c == '\\' { self.advance() } else { Some(c) });
                    }
                }
                '"' | '\'' | '`' | '\\' => {}
                c => {
                    open = open + usize::from("{[(".contains(c)) - usize::from("}])".contains(c));
                    text.push(c);
                }
            }
        }
        text.trim().to_owned()
    }
}
