//! Words in lines and blocks: keepalived, HAProxy, Redis, Corosync, DRBD, crm, shells.
//!
//! Every byte of a text belongs to one token, so that nothing is lost and everything has its place.

use crate::configuration::source::{Place, Problem, Source};
use std::ops::Range;
use std::sync::Arc;
use winnow::combinator::{alt, eof, repeat};
use winnow::prelude::*;
use winnow::stream::LocatingSlice;
use winnow::token::{any, none_of, one_of, take, take_till, take_while};

/// What is missing behind this place nobody knows.
pub const CUT_OFF: &str = "this block is not closed: is the file truncated?";

/// Blocks inside blocks at most.
const MAX_DEPTH: usize = 64;

/// What is special to a daemon.
#[derive(Clone, Copy)]
pub struct Dialect {
    /// Begin a comment where a line begins.
    pub line_comments: &'static [char],
    /// Begin a comment where a word begins.
    pub comments: &'static [char],
    /// Keep blanks together.
    pub quotes: &'static [char],
    /// Does a backslash take the character behind it as it is?
    pub escapes: bool,
    /// Does a backslash at the end of a line join it with the next one?
    pub joins: bool,
    /// Are there blocks in `{ }`?
    pub blocks: bool,
    /// Does a `;` end a statement, and not the end of a line?
    pub semicolons: bool,
    /// May what is in quotes go on over several lines, as in a shell?
    pub long_quotes: bool,
}

impl Dialect {
    /// Words in lines, and nothing special.
    pub const PLAIN: Dialect = Dialect {
        line_comments: &[],
        comments: &[],
        quotes: &[],
        escapes: false,
        joins: false,
        blocks: false,
        semicolons: false,
        long_quotes: false,
    };
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Kind {
    Blank,
    Comment,
    /// A backslash, a comment, the end of the line: strict readers do not join here.
    JoinedOver,
    End,
    Open,
    Close,
    Word,
    /// A word with a quote that is not closed in its line.
    Unclosed,
}

/// A word without its quotes, and where it stands.
#[derive(Clone, Debug)]
pub struct Word {
    pub text: String,
    pub span: Range<usize>,
}

/// Some words, and perhaps a block behind them.
#[derive(Debug, Clone)]
pub struct Statement {
    pub words: Vec<Word>,
    pub block: Option<Vec<Statement>>,
}

impl Statement {
    /// From the first word to the last.
    pub fn span(&self) -> Range<usize> {
        let start = self.words.first().map_or(0, |word| word.span.start);
        start..self.words.last().map_or(start, |word| word.span.end)
    }

    /// A word, or nothing.
    pub fn word(&self, place: usize) -> &str {
        self.words.get(place).map_or("", |word| &word.text)
    }

    /// The words from here on as they are written.
    pub fn rest<'a>(&self, from: usize, source: &'a Source) -> &'a str {
        let Some(first) = self.words.get(from) else {
            return "";
        };
        let written = &source.text[first.span.start..self.span().end];
        let is_one = self.words.len() == from + 1;
        let quoted = written.len() >= 2 && written.starts_with(['"', '\'']);
        match written.chars().next_back() {
            Some(last) if is_one && quoted && written.starts_with(last) => {
                &written[1..written.len() - 1]
            }
            _ => written,
        }
    }
}

type Input<'a> = LocatingSlice<&'a str>;

fn is_blank(c: char) -> bool {
    c != '\n' && (c.is_whitespace() || c == '\0' || c == '\u{feff}')
}

fn token(input: &mut Input<'_>, dialect: &Dialect, begins_line: bool) -> winnow::Result<Kind> {
    let is_mark = |c: char| dialect.blocks && "{}".contains(c) || dialect.semicolons && c == ';';
    let is_comment = |c: char| {
        dialect.comments.contains(&c) || begins_line && dialect.line_comments.contains(&c)
    };
    let joined = |input: &mut Input<'_>| -> winnow::Result<Kind> {
        if !dialect.joins {
            return Err(Default::default());
        }
        let over = |input: &mut Input<'_>| -> winnow::Result<Kind> {
            ('#', take_till(0.., '\n'), '\n')
                .value(Kind::JoinedOver)
                .parse_next(input)
        };
        let end = alt(('\n'.void(), eof.void())).value(Kind::Blank);
        ('\\', take_while(0.., is_blank), alt((end, over)))
            .map(|(_, _, kind)| kind)
            .parse_next(input)
    };
    let end = if dialect.semicolons {
        Kind::Blank
    } else {
        Kind::End
    };
    let long = |input: &mut Input<'_>| -> winnow::Result<bool> {
        let text: &str = input.as_ref();
        let quote = text
            .chars()
            .next()
            .filter(|c| dialect.long_quotes && dialect.quotes.contains(c));
        let inside = quote.and_then(|quote| {
            let mut is_escaped = false;
            let end = text[1..].find(|c: char| {
                let is_end = c == quote && !is_escaped;
                is_escaped = quote == '"' && c == '\\' && !is_escaped;
                is_end
            })?;
            Some(&text[1..=end])
        });
        // An apostrophe in a text would otherwise swallow commands up to the next one.
        match inside.filter(|inside| inside.contains('\n') && !inside.contains("pcs ")) {
            Some(inside) => take(inside.chars().count() + 2)
                .value(false)
                .parse_next(input),
            None => Err(Default::default()),
        }
    };
    // What is in quotes ends with its line at the latest.
    let quoted = |input: &mut Input<'_>| -> winnow::Result<bool> {
        let mut quote: char = one_of(|c: char| dialect.quotes.contains(&c)).parse_next(input)?;
        let escaped = ('\\', none_of('\n')).void();
        let inside = alt((escaped, none_of(['\n', quote]).void()));
        let _: () = repeat(0.., inside).parse_next(input)?;
        let closed: winnow::Result<char> = quote.parse_next(input);
        Ok(closed.is_err())
    };
    let escaped = |input: &mut Input<'_>| -> winnow::Result<bool> {
        if !dialect.escapes {
            return Err(Default::default());
        }
        ('\\', none_of('\n')).value(false).parse_next(input)
    };
    let plain = none_of(move |c: char| {
        c == '\n' || is_blank(c) || is_mark(c) || dialect.quotes.contains(&c)
    })
    .value(false);
    let word = repeat(1.., alt((long, quoted, escaped, plain)))
        .fold(|| false, |any, one| any || one)
        .map(|unclosed| if unclosed { Kind::Unclosed } else { Kind::Word });
    let comment = (one_of(is_comment), take_till(0.., '\n')).value(Kind::Comment);
    alt((
        take_while(1.., is_blank).value(Kind::Blank),
        joined,
        '\n'.value(end),
        comment,
        one_of(is_mark).map(|mark| match mark {
            '{' => Kind::Open,
            '}' => Kind::Close,
            _ => Kind::End,
        }),
        word,
        any.value(Kind::Word),
    ))
    .parse_next(input)
}

/// What a word says without its quotes and escapes.
fn unquoted(written: &str, dialect: &Dialect) -> String {
    let mut text = String::with_capacity(written.len());
    let (mut quote, mut letters) = (None, written.chars());
    while let Some(c) = letters.next() {
        match quote {
            _ if c == '\\' && (dialect.escapes || quote.is_some()) => match letters.next() {
                // What is no quote or blank keeps its backslash: `\r\n` belongs to the daemon.
                Some(next) if "\"'\\ #".contains(next) => text.push(next),
                Some(next) => text.extend(['\\', next]),
                None => text.push(c),
            },
            None if dialect.quotes.contains(&c) => quote = Some(c),
            Some(open) if c == open => quote = None,
            _ => text.push(c),
        }
    }
    text
}

/// The statements of a text, and what is wrong with it.
pub fn statements(source: &Arc<Source>, dialect: &Dialect) -> (Vec<Statement>, Vec<Problem>) {
    let mut reader = Reader {
        source,
        problems: Vec::new(),
        words: Vec::new(),
        open: Vec::new(),
        found: Vec::new(),
    };
    let mut input = LocatingSlice::new(source.text.as_str());
    let mut begins_line = true;
    let step = |input: &mut Input<'_>, begins_line: bool| {
        let one = |input: &mut Input<'_>| token(input, dialect, begins_line);
        one.with_span().parse_next(input).ok()
    };
    while let Some((kind, span)) = step(&mut input, begins_line).filter(|(_, s)| !s.is_empty()) {
        begins_line = match kind {
            Kind::Blank => begins_line || source.text[span.clone()].ends_with('\n'),
            Kind::End | Kind::JoinedOver => true,
            _ => false,
        };
        reader.take(kind, span, dialect);
    }
    reader.finish()
}

struct Reader<'a> {
    source: &'a Arc<Source>,
    problems: Vec<Problem>,
    words: Vec<Word>,
    /// Blocks that are not closed: what stands before each, and what came before that.
    open: Vec<(Vec<Word>, Vec<Statement>, usize)>,
    found: Vec<Statement>,
}

impl Reader<'_> {
    fn wrong(&mut self, span: Range<usize>, message: &str) {
        let place = Place::new(self.source, span);
        self.problems.push(Problem::new(place, message));
    }

    fn take(&mut self, kind: Kind, span: Range<usize>, dialect: &Dialect) {
        match kind {
            Kind::Blank | Kind::Comment => {}
            Kind::JoinedOver => {
                self.wrong(
                    span,
                    "a comment after the backslash prevents the line continuation",
                );
            }
            Kind::End => self.end(),
            Kind::Open => self.open(span),
            Kind::Close => {
                if let Some(last) = self.words.last().filter(|_| dialect.semicolons) {
                    self.wrong(last.span.clone(), "missing `;`");
                }
                self.end();
                match self.open.pop() {
                    Some((words, before, _)) => {
                        let block = std::mem::replace(&mut self.found, before);
                        let block = Some(block);
                        self.found.push(Statement { words, block });
                    }
                    None => self.wrong(span, "unmatched `}`"),
                }
            }
            Kind::Word | Kind::Unclosed => {
                if kind == Kind::Unclosed {
                    self.wrong(span.clone(), "a quote that is not closed");
                }
                let text = unquoted(&self.source.text[span.clone()], dialect);
                self.words.push(Word { text, span });
            }
        }
    }

    fn end(&mut self) {
        if !self.words.is_empty() {
            let words = std::mem::take(&mut self.words);
            self.found.push(Statement { words, block: None });
        }
    }

    fn open(&mut self, span: Range<usize>) {
        if self.open.len() >= MAX_DEPTH {
            // Its statements are taken for those of the block around it.
            self.wrong(span, "blocks are nested too deeply");
            return self.end();
        }
        let mut words = std::mem::take(&mut self.words);
        if words.is_empty() && self.found.last().is_some_and(|last| last.block.is_none()) {
            // The brace stands on a line of its own.
            words = self.found.pop().map_or(Vec::new(), |last| last.words);
        }
        let before = std::mem::take(&mut self.found);
        self.open.push((words, before, span.start));
    }

    fn finish(mut self) -> (Vec<Statement>, Vec<Problem>) {
        self.end();
        while let Some((words, before, at)) = self.open.pop() {
            self.wrong(at..at + 1, CUT_OFF);
            let block = Some(std::mem::replace(&mut self.found, before));
            self.found.push(Statement { words, block });
        }
        (self.found, self.problems)
    }
}
