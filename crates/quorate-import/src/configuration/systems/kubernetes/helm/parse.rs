//! The syntax of Go templates.

use super::{Declined, Result};
use regex::Regex;
use std::sync::LazyLock;

pub(super) const MAX_DEPTH: usize = 48;
pub(super) const TOO_DEEP: &str = "depth > 48";
const BLANKS: [char; 4] = [' ', '\t', '\r', '\n'];

/// A text, or an action with its tokens. The first token of a block is its keyword.
#[derive(Default)]
pub(super) struct Node<'t> {
    pub line: usize,
    pub text: &'t str,
    pub tokens: Vec<&'t str>,
    pub body: Vec<Node<'t>>,
    pub otherwise: Vec<Node<'t>>,
}

static TOKEN: LazyLock<Regex> = LazyLock::new(|| {
    let pattern = r#"^[ \t\r\n]*?([ \t\r\n]-\}\}|\}\}|"(?:\\.|[^"\\\n])*"|`[^`]*`|:?=|[(|,]|[A-Za-z_][0-9A-Za-z_]*|[-)$.0-9][.0-9A-Za-z_]*)"#;
    Regex::new(pattern).expect("a valid pattern")
});

pub(super) fn parse(mut rest: &str) -> Result<Vec<Node<'_>>> {
    let (mut flat, mut line) = (Vec::new(), 1);
    let node = |line, text, tokens| Node {
        line,
        text,
        tokens,
        ..Node::default()
    };
    while let Some((mut text, mut after)) = rest.split_once("{{") {
        let start = line + text.matches('\n').count();
        if after.starts_with('-') && after[1..].starts_with(BLANKS) {
            (text, after) = (text.trim_end_matches(BLANKS), &after[2..]);
        }
        let tokens = action(&mut after).ok_or_else(|| Declined::from("{{").at(start))?;
        flat.extend([node(line, text, Vec::new()), node(start, "", tokens)]);
        line += rest[..rest.len() - after.len()].matches('\n').count();
        rest = after;
    }
    flat.push(node(line, rest, Vec::new()));
    match sequence(&mut flat.into_iter(), 0)? {
        (nodes, None) => Ok(nodes),
        (_, Some(end)) => Err(end.declined()),
    }
}

/// Takes the rest of an action. A comment has no tokens.
fn action<'t>(rest: &mut &'t str) -> Option<Vec<&'t str>> {
    if let Some(comment) = rest.strip_prefix("/*") {
        *rest = comment.split_once("*/")?.1;
    }
    let mut tokens = Vec::new();
    loop {
        let found = TOKEN.find(rest)?;
        *rest = &rest[found.end()..];
        match found.as_str().trim_start() {
            "}}" => return Some(tokens),
            "-}}" => {
                *rest = rest.trim_start_matches(BLANKS);
                return Some(tokens);
            }
            token => tokens.push(token),
        }
    }
}

impl Node<'_> {
    /// Blames its keyword.
    pub fn declined(&self) -> Declined {
        Declined::from(self.tokens[0]).at(self.line)
    }
}

type Flat<'t> = std::vec::IntoIter<Node<'t>>;

/// The nodes up to the next `else` or `end`, and that one.
fn sequence<'t>(flat: &mut Flat<'t>, depth: usize) -> Result<(Vec<Node<'t>>, Option<Node<'t>>)> {
    let mut nodes = Vec::new();
    while let Some(node) = flat.next() {
        match node.tokens[..] {
            ["else" | "end", ..] => return Ok((nodes, Some(node))),
            ["define", _] if depth == 0 => nodes.push(block(node, flat, 1)?),
            ["define" | "block", ..] => return Err(node.declined()),
            ["if" | "with" | "range", ..] => nodes.push(block(node, flat, depth + 1)?),
            _ => nodes.push(node),
        }
    }
    Ok((nodes, None))
}

fn block<'t>(mut node: Node<'t>, flat: &mut Flat<'t>, depth: usize) -> Result<Node<'t>> {
    if depth > MAX_DEPTH {
        return Err(Declined::from(TOO_DEEP).at(node.line));
    }
    let (body, end) = sequence(flat, depth)?;
    let mut end = end.ok_or_else(|| node.declined())?;
    node.body = body;
    node.otherwise = match end.tokens[..] {
        ["end"] => Vec::new(),
        ["else"] => match sequence(flat, depth)? {
            (nodes, Some(last)) if last.tokens == ["end"] => nodes,
            _ => return Err(end.declined()),
        },
        ["else", keyword @ ("if" | "with"), ..] if keyword == node.tokens[0] => {
            end.tokens.remove(0);
            vec![block(end, flat, depth + 1)?]
        }
        _ => return Err(end.declined()),
    };
    Ok(node)
}

/// Groups the tokens of a pipeline: each stands alone, except between parentheses.
pub(super) fn operands<'a, 't>(tokens: &'a [&'t str]) -> Option<Vec<&'a [&'t str]>> {
    let (mut found, mut start, mut open) = (Vec::new(), 0, 0_usize);
    for (at, token) in tokens.iter().enumerate() {
        open = (open + usize::from(*token == "(")).checked_sub(token.starts_with(')').into())?;
        if open == 0 {
            found.push(&tokens[start..=at]);
            start = at + 1;
        }
    }
    (open == 0).then_some(found)
}
