//! The tokeniser and the recursive-descent toolkit that expressions and claims share.

use super::expression::SyntaxError;
use std::marker::PhantomData;
use std::ops::Range;

/// Longer texts than this (in bytes) are refused.
const MAX_LENGTH: usize = 4096;

pub(super) type Parsed<T> = Result<T, SyntaxError>;

#[derive(Clone, Debug, PartialEq)]
pub(super) enum Token {
    /// A name or keyword.
    Word(String),
    /// A number, and the count of its decimal places.
    Number(f64, usize),
    /// The text between quotation marks.
    Quoted(String),
    /// An operator or punctuation.
    Symbol(&'static str),
    /// The end of the input.
    End,
}

/// The tokens, limits and messages of one language. Its rules are methods of its [`Parser`].
pub(super) trait Grammar: Sized {
    /// What messages call a text in this language.
    const NOUN: &str;
    /// Deeper nesting than this is refused.
    const MAX_DEPTH: usize;
    /// Longer symbols come before their prefixes.
    const SYMBOLS: &[&str];
    /// The characters of a word besides letters and digits.
    const IN_WORDS: &[char];
    /// The quotation marks.
    const QUOTES: &[char] = &[];
    /// The advice for a text that is too long or too deeply nested.
    const SPLIT_HELP: &str;
    /// The advice for a text that ends inside brackets.
    const UNCLOSED_HELP: Option<&str> = None;

    /// The advice for an invalid token that begins with this character.
    fn help_for_character(first: char) -> Option<&'static str>;

    /// The advice for a valid token in the wrong place.
    fn help_for_token(_token: &Token) -> Option<&'static str> {
        None
    }
}

/// The tokens of a text, each with the bytes that it covers.
fn tokens<G: Grammar>(text: &str) -> Parsed<Vec<(Token, Range<usize>)>> {
    if text.len() > MAX_LENGTH {
        let message = format!("the {} is longer than {MAX_LENGTH} bytes", G::NOUN);
        return Err(SyntaxError::new(0..0, message, Some(G::SPLIT_HELP)));
    }
    let mut tokens = Vec::new();
    let mut at = 0;
    while let Some(first) = text[at..].chars().next() {
        if first.is_whitespace() {
            at += first.len_utf8();
            continue;
        }
        let (token, length) = token_at::<G>(&text[at..], first).map_err(|(message, length)| {
            SyntaxError::new(at..at + length, message, G::help_for_character(first))
        })?;
        tokens.push((token, at..at + length));
        at += length;
    }
    tokens.push((Token::End, text.len()..text.len()));
    Ok(tokens)
}

/// The token at the start of `rest`, or an error message, with its length in bytes.
fn token_at<G: Grammar>(rest: &str, first: char) -> Result<(Token, usize), (String, usize)> {
    let until = |is_end: &dyn Fn(char) -> bool| rest.find(is_end).unwrap_or(rest.len());
    if first.is_ascii_alphabetic() || first == '_' {
        let length = until(&|c| !(c.is_ascii_alphanumeric() || G::IN_WORDS.contains(&c)));
        return Ok((Token::Word(rest[..length].to_owned()), length));
    }
    if first.is_ascii_digit() {
        let length = until(&|c| !(c.is_ascii_digit() || c == '.'));
        let digits = &rest[..length];
        let decimals = digits.split_once('.').map_or(0, |(_, tail)| tail.len());
        return match digits.parse() {
            Ok(value) => Ok((Token::Number(value, decimals), length)),
            Err(_) => Err((format!("`{digits}` is not a number"), length)),
        };
    }
    if G::QUOTES.contains(&first) {
        let Some(length) = rest[1..].find(first) else {
            return Err(("unclosed quotation mark".to_owned(), 1));
        };
        return Ok((Token::Quoted(rest[1..=length].to_owned()), length + 2));
    }
    let Some(symbol) = G::SYMBOLS.iter().find(|symbol| rest.starts_with(**symbol)) else {
        let message = format!("unexpected `{first}` in the {}", G::NOUN);
        return Err((message, first.len_utf8()));
    };
    Ok((Token::Symbol(symbol), symbol.len()))
}

/// A cursor in the tokens of a text.
pub(super) struct Parser<'a, G> {
    pub text: &'a str,
    tokens: Vec<(Token, Range<usize>)>,
    /// The index of the next token.
    pub at: usize,
    depth: usize,
    grammar: PhantomData<G>,
}

impl<'a, G: Grammar> Parser<'a, G> {
    /// Parses the whole text by one rule. `end` describes what may follow a complete text.
    pub fn parse<T>(text: &'a str, end: &str, rule: fn(&mut Self) -> Parsed<T>) -> Parsed<T> {
        let mut parser = Parser {
            text,
            tokens: tokens::<G>(text)?,
            at: 0,
            depth: 0,
            grammar: PhantomData,
        };
        let result = rule(&mut parser)?;
        match parser.peek() {
            Token::End => Ok(result),
            _ => Err(parser.unexpected(end)),
        }
    }

    pub fn peek(&self) -> &Token {
        &self.tokens[self.at].0
    }

    /// The bytes of the next token.
    pub fn span(&self) -> Range<usize> {
        self.tokens[self.at].1.clone()
    }

    /// The bytes from `start` to the end of the last consumed token.
    pub fn since(&self, start: usize) -> Range<usize> {
        let end = self.tokens[self.at.saturating_sub(1)].1.end;
        start..end.max(start)
    }

    pub fn advance(&mut self) {
        if self.at + 1 < self.tokens.len() {
            self.at += 1;
        }
    }

    /// Consumes the next token if it is this symbol or keyword.
    pub fn accept(&mut self, text: &str) -> bool {
        let is_next = match self.peek() {
            Token::Symbol(symbol) => *symbol == text,
            Token::Word(word) => word == text,
            _ => false,
        };
        if is_next {
            self.advance();
        }
        is_next
    }

    /// Consumes this symbol or keyword.
    pub fn expect(&mut self, text: &str) -> Parsed<()> {
        if self.accept(text) {
            return Ok(());
        }
        let mut error = self.unexpected(&format!("`{text}`"));
        if *self.peek() == Token::End && text != "(" {
            error.help = G::UNCLOSED_HELP.map(str::to_owned);
        }
        Err(error)
    }

    pub fn unexpected(&self, wanted: &str) -> SyntaxError {
        let actual = match self.peek() {
            Token::End => format!("the {} ends here", G::NOUN),
            _ => format!("found `{}`", &self.text[self.span()]),
        };
        let message = format!("expected {wanted}, but {actual}");
        SyntaxError::new(self.span(), message, G::help_for_token(self.peek()))
    }

    /// Applies a rule one level deeper.
    pub fn nested<T>(&mut self, rule: impl FnOnce(&mut Self) -> Parsed<T>) -> Parsed<T> {
        self.depth += 1;
        if self.depth > G::MAX_DEPTH {
            let message = format!("the {} is nested more than {} deep", G::NOUN, G::MAX_DEPTH);
            return Err(SyntaxError::new(self.span(), message, Some(G::SPLIT_HELP)));
        }
        let result = rule(self);
        self.depth -= 1;
        result
    }

    /// `item { separator item }`.
    pub fn separated<T>(
        &mut self,
        separator: &str,
        item: impl Fn(&mut Self) -> Parsed<T>,
    ) -> Parsed<Vec<T>> {
        let mut items = vec![item(self)?];
        while self.accept(separator) {
            items.push(item(self)?);
        }
        Ok(items)
    }
}

/// The only part, or the combination of several.
pub(super) fn single_or<T>(mut parts: Vec<T>, combine: fn(Vec<T>) -> T) -> T {
    if parts.len() == 1 {
        parts.remove(0)
    } else {
        combine(parts)
    }
}
