//! The tokeniser for claim statements.

use crate::scenario::expression::SyntaxError;
use std::ops::Range;

/// Longer statements than this (in bytes) are refused.
const MAX_LENGTH: usize = 4096;

/// One token.
#[derive(Clone, Debug, PartialEq)]
pub enum Token {
    /// A name or keyword; names of services may have hyphens when they are quoted.
    Word(String),
    /// Digits, with how many of them stand behind the point.
    Number(f64, usize),
    /// What stands between quotation marks.
    Quoted(String),
    /// A sign.
    Sign(&'static str),
    /// The end of the input.
    End,
}

const SIGNS: [&str; 17] = [
    ">=", "<=", "==", "+-", ">", "<", "(", ")", "{", "}", ",", ".", "%", "+", "-", "*", "/",
];

/// The tokens of a text, each with the bytes that it covers.
pub fn tokens(text: &str) -> Result<Vec<(Token, Range<usize>)>, SyntaxError> {
    if text.len() > MAX_LENGTH {
        return Err(SyntaxError {
            message: format!("the statement is longer than {MAX_LENGTH} bytes"),
            span: 0..0,
            help: Some("split it into two claims, or use named cases".to_owned()),
        });
    }
    let mut tokens = Vec::new();
    let mut at = 0;
    while let Some(first) = text[at..].chars().next() {
        if first.is_whitespace() {
            at += first.len_utf8();
            continue;
        }
        let (token, length) = token_at(&text[at..], first).map_err(|(message, length)| {
            let help = "put script names and conditions in ' or \" quotes";
            SyntaxError {
                message,
                span: at..at + length,
                help: Some(help.to_owned()),
            }
        })?;
        tokens.push((token, at..at + length));
        at += length;
    }
    tokens.push((Token::End, text.len()..text.len()));
    Ok(tokens)
}

fn token_at(rest: &str, first: char) -> Result<(Token, usize), (String, usize)> {
    let until = |is_end: &dyn Fn(char) -> bool| rest.find(is_end).unwrap_or(rest.len());
    if first.is_ascii_alphabetic() || first == '_' {
        let length = until(&|c| !(c.is_ascii_alphanumeric() || c == '_'));
        return Ok((Token::Word(rest[..length].to_owned()), length));
    }
    if first.is_ascii_digit() {
        let length = until(&|c| !(c.is_ascii_digit() || c == '.'));
        let digits = &rest[..length];
        let decimals = digits.split_once('.').map_or(0, |(_, tail)| tail.len());
        let value = digits.parse();
        return match value {
            Ok(value) => Ok((Token::Number(value, decimals), length)),
            Err(_) => Err((format!("`{digits}` is not a number"), length)),
        };
    }
    if first == '"' || first == '\'' {
        let Some(length) = rest[1..].find(first) else {
            return Err(("unclosed quotation mark".to_owned(), 1));
        };
        return Ok((Token::Quoted(rest[1..=length].to_owned()), length + 2));
    }
    let sign = SIGNS.iter().find(|sign| rest.starts_with(**sign));
    let unknown = || {
        let message = format!("unexpected `{first}` in the statement");
        (message, first.len_utf8())
    };
    sign.map(|sign| (Token::Sign(sign), sign.len()))
        .ok_or_else(unknown)
}
