//! YAML: what stands in a mapping is an item with its key, what stands in a list several items with
//! the key of the list.

use crate::configuration::item::Item;
use crate::configuration::source::{Place, Problem, Source};
use saphyr_parser::{Event, Parser, Span};
use std::borrow::Cow;
use std::collections::{HashMap, HashSet};
use std::ops::Range;
use std::sync::Arc;

/// Begins the message of a problem after which nothing is read.
pub const INVALID: &str = "invalid YAML";

/// Levels at most, and values with all that anchors repeat.
const MAX_DEPTH: usize = 64;
const MAX_VALUES: usize = 200_000;
/// Bytes of all values, each with the keys that lead to it, and with all that anchors repeat.
const MAX_BYTES: usize = 16 << 20;

/// The items of all documents of a file.
pub fn read(source: &Arc<Source>) -> (Vec<Item>, Vec<Problem>) {
    let mut reader = Reader {
        source,
        open: Vec::new(),
        found: Vec::new(),
        anchors: HashMap::new(),
        values: 0,
        size: 0,
        cursor: (0, 0, 0),
        twice: Vec::new(),
    };
    let mut problems = Vec::new();
    let text = lenient(&source.text);
    for event in Parser::new_from_str(&text) {
        let taken = match event {
            Ok((event, span)) => {
                let span = reader.bytes(span);
                let start = span.start;
                reader.take(event, span).map_err(|why| (start, why))
            }
            Err(error) => {
                let at = source.at(error.marker().line(), error.marker().col());
                Err((at, error.info().to_owned()))
            }
        };
        if let Err((at, why)) = taken {
            let at = at.min(source.text.trim_end().len());
            let place = Place::new(source, at..at);
            problems.push(Problem::new(place, format!("{INVALID}: {why}")));
            break;
        }
    }
    while !reader.open.is_empty() {
        reader.close();
    }
    problems.extend(reader.twice);
    (reader.found, problems)
}

/// The parsers of Go and Python accept a closing bracket in the column of its key, and a comment
/// directly after a quote; ours does not.
pub(crate) fn lenient(text: &str) -> Cow<'_, str> {
    let is_bracket = |line: &str| ["]", "}"].contains(&line.trim());
    let is_suspect = text.lines().any(is_bracket) || text.contains("\"# ") || text.contains("'# ");
    if !is_suspect || Parser::new_from_str(text).all(|event| event.is_ok()) {
        return text.into();
    }
    let text = text.replace("\"# ", "\" #").replace("'# ", "' #");
    let lines = text.split_inclusive('\n');
    lines
        .flat_map(|line| [if is_bracket(line) { "    " } else { "" }, line])
        .collect::<String>()
        .into()
}

/// A mapping or a list that is not yet over.
struct Open {
    /// Of a list: the key of its members. Of a mapping: that of the next value.
    key: Option<(String, Range<usize>)>,
    is_list: bool,
    /// The keys of a mapping so far.
    keys: HashSet<String>,
    item: Item,
    anchor: usize,
}

struct Reader<'a> {
    source: &'a Arc<Source>,
    open: Vec<Open>,
    found: Vec<Item>,
    anchors: HashMap<usize, Copied>,
    values: usize,
    size: usize,
    /// The line, column and byte of the last event, so that a long line is scanned once.
    cursor: (usize, usize, usize),
    /// Keys that stand twice in one mapping.
    twice: Vec<Problem>,
}

/// What an anchor names: a scalar, or the items of a mapping or list.
struct Copied {
    is_list: bool,
    key: String,
    value: String,
    span: Range<usize>,
    items: Vec<Copied>,
}

impl Copied {
    fn of(item: &Item, is_list: bool) -> Copied {
        let inside = item.items.iter().map(|item| Copied::of(item, false));
        Copied {
            is_list,
            key: item.key.clone(),
            value: item.value.clone(),
            span: item.place.span.clone(),
            items: inside.collect(),
        }
    }

    fn count(&self) -> usize {
        1 + self.items.iter().map(Copied::count).sum::<usize>()
    }

    /// Its bytes below keys that have `above` bytes.
    fn size(&self, above: usize) -> usize {
        let path = above + self.key.len();
        path + self.value.len() + self.items.iter().map(|item| item.size(path)).sum::<usize>()
    }

    fn item(&self, source: &Arc<Source>) -> Item {
        let items = self.items.iter().map(|item| item.item(source)).collect();
        Item::new(&self.key, &self.value, source, self.span.clone()).with(items)
    }
}

impl Reader<'_> {
    fn bytes(&mut self, span: Span) -> Range<usize> {
        let [start, end] = [span.start, span.end].map(|m| self.byte(m.line(), m.col()));
        start..end.max(start)
    }

    fn byte(&mut self, line: usize, column: usize) -> usize {
        let (text, (last_line, last_column, last)) = (&self.source.text, self.cursor);
        let near = match column.checked_sub(last_column) {
            _ if line != last_line => None,
            Some(ahead) => text[last..]
                .char_indices()
                .nth(ahead)
                .map(|(at, _)| last + at),
            None => text[..last]
                .char_indices()
                .nth_back(last_column - column - 1)
                .map(|(at, _)| at),
        };
        let byte = near.unwrap_or_else(|| self.source.at(line, column));
        // Past the end of the text a column says nothing about its byte.
        if byte < text.len() {
            self.cursor = (line, column, byte);
        }
        byte
    }

    fn take(&mut self, event: Event<'_>, span: Range<usize>) -> Result<(), String> {
        match event {
            Event::Scalar(text, _, anchor, _) => self.scalar(&text, span, anchor),
            Event::Alias(anchor) => self.alias(anchor, span),
            Event::MappingStart(anchor, _) => self.begin(false, span, anchor),
            Event::SequenceStart(anchor, _) => self.begin(true, span, anchor),
            Event::MappingEnd | Event::SequenceEnd => {
                self.close();
                Ok(())
            }
            _ => Ok(()),
        }
    }

    /// The bytes of the keys that lead to the next value.
    fn path(&self) -> usize {
        let keys = self.open.iter().map(|open| open.item.key.len());
        let next = self.open.last().and_then(|open| open.key.as_ref());
        keys.sum::<usize>() + next.map_or(0, |(key, _)| key.len())
    }

    fn count(&mut self, values: usize, bytes: usize) -> Result<(), String> {
        self.values += values;
        self.size += bytes;
        if self.values > MAX_VALUES {
            return Err(format!("more than {MAX_VALUES} values"));
        }
        match self.size > MAX_BYTES {
            true => Err(format!(
                "more than {} MiB after expanding aliases",
                MAX_BYTES >> 20
            )),
            false => Ok(()),
        }
    }

    fn scalar(&mut self, text: &str, span: Range<usize>, anchor: usize) -> Result<(), String> {
        self.count(1, self.path() + text.len())?;
        let awaits_key = |open: &Open| !open.is_list && open.key.is_none();
        if let Some(open) = self.open.last_mut().filter(|open| awaits_key(open)) {
            // JSON has no comments, so people repeat a key for them.
            let is_comment = ["#", "//"].contains(&text) || text.starts_with("_comment");
            if text != "<<" && !is_comment && !open.keys.insert(text.to_owned()) {
                let place = Place::new(self.source, span.clone());
                let why = format!(
                    "duplicate key `{text}`: either the last one wins or the file is rejected"
                );
                self.twice.push(Problem::new(place, why));
            }
            open.key = Some((text.to_owned(), span));
            return Ok(());
        }
        let (key, from) = self.key(&span);
        let item = Item::new(&key, text.trim_end(), self.source, from);
        self.remember(anchor, &item, false);
        self.put(item);
        Ok(())
    }

    /// The key of the next value, and where it stands: that of a member of a list is where the
    /// member is.
    fn key(&mut self, span: &Range<usize>) -> (String, Range<usize>) {
        match self.open.last_mut() {
            Some(open) if open.is_list => {
                let key = open
                    .key
                    .as_ref()
                    .map_or(String::new(), |(key, _)| key.clone());
                (key, span.clone())
            }
            Some(open) => open.key.take().unwrap_or_default(),
            None => (String::new(), span.clone()),
        }
    }

    fn begin(&mut self, is_list: bool, span: Range<usize>, anchor: usize) -> Result<(), String> {
        self.count(1, self.path())?;
        if self.open.len() >= MAX_DEPTH {
            return Err("nested too deeply".to_owned());
        }
        let (key, from) = self.key(&span);
        let item = Item::new(&key, "", self.source, from.clone());
        let key = is_list.then_some((key, from));
        self.open.push(Open {
            key,
            is_list,
            keys: HashSet::new(),
            item,
            anchor,
        });
        Ok(())
    }

    fn close(&mut self) {
        let Some(mut open) = self.open.pop() else {
            return;
        };
        if !open.is_list {
            // `<<: *anchor` adds the keys that neither the mapping nor an earlier anchor has.
            let mut merged = Vec::new();
            for mut anchor in open.item.items.extract_if(.., |item| item.key == "<<") {
                anchor.items.retain(|item| !open.keys.contains(&item.key));
                open.keys
                    .extend(anchor.items.iter().map(|item| item.key.clone()));
                merged.extend(anchor.items);
            }
            open.item.items.splice(0..0, merged);
        }
        self.remember(open.anchor, &open.item, open.is_list);
        match open.is_list {
            // The members of a list stand where the list does.
            true => open.item.items.into_iter().for_each(|item| self.put(item)),
            false => self.put(open.item),
        }
    }

    fn remember(&mut self, anchor: usize, item: &Item, is_list: bool) {
        if anchor > 0 {
            let copied = Copied::of(item, is_list);
            self.size += copied.size(0);
            self.anchors.insert(anchor, copied);
        }
    }

    fn alias(&mut self, anchor: usize, span: Range<usize>) -> Result<(), String> {
        let path = self.path();
        let (key, _) = self.key(&span);
        let Some(copied) = self.anchors.get(&anchor) else {
            return Ok(());
        };
        let (many, size, is_list) = (copied.count(), copied.size(path), copied.is_list);
        self.count(many, size)?;
        let mut item = self.anchors[&anchor].item(self.source);
        if is_list {
            for mut one in item.items {
                key.clone_into(&mut one.key);
                self.put(one);
            }
        } else {
            item.key = key;
            self.put(item);
        }
        Ok(())
    }

    fn put(&mut self, item: Item) {
        match self.open.last_mut() {
            Some(open) => open.item.items.push(item),
            // A document is what it contains.
            None => self.found.extend(item.items),
        }
    }
}
