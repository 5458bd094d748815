//! The syntax of Go templates.

use regex::Regex;
use std::sync::LazyLock;

pub(super) const MAX_DEPTH: usize = 48;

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
    Regex::new(r#"(?s)^\s*(-?\}\}|/\*.*?(?:\*/|$)|"(?:\\.|[^"\\])*"|`[^`]*`|:?=|[(|,]|[-)$.0-9A-Za-z_][.0-9A-Za-z_]*)"#).expect("a valid pattern")
});

pub(super) fn parse(mut rest: &str) -> Option<Vec<Node<'_>>> {
    let (mut flat, mut line) = (Vec::new(), 1);
    while let Some((mut text, mut after)) = rest.split_once("{{") {
        let start = line + text.matches('\n').count();
        if let Some(trimmed) = after.strip_prefix('-') {
            (text, after) = (text.trim_end(), trimmed);
        }
        let mut tokens = Vec::new();
        loop {
            let found = TOKEN.find(after)?;
            after = &after[found.end()..];
            match found.as_str().trim_start() {
                "}}" => break,
                "-}}" => {
                    after = after.trim_start();
                    break;
                }
                comment if comment.starts_with('/') => {}
                token => tokens.push(token),
            }
        }
        flat.push(Node {
            line,
            text,
            ..Node::default()
        });
        flat.push(Node {
            line: start,
            tokens,
            ..Node::default()
        });
        line += rest[..rest.len() - after.len()].matches('\n').count();
        rest = after;
    }
    flat.push(Node {
        line,
        text: rest,
        ..Node::default()
    });
    let (nodes, end) = sequence(&mut flat.into_iter(), 0)?;
    end.is_none().then_some(nodes)
}

type Flat<'t> = std::vec::IntoIter<Node<'t>>;

/// The nodes up to the next `else` or `end`, and that one.
fn sequence<'t>(flat: &mut Flat<'t>, depth: usize) -> Option<(Vec<Node<'t>>, Option<Node<'t>>)> {
    let mut nodes = Vec::new();
    while let Some(node) = flat.next() {
        match node.tokens[..] {
            ["else" | "end", ..] => return Some((nodes, Some(node))),
            ["if" | "with" | "range" | "define", ..] => nodes.push(block(node, flat, depth + 1)?),
            _ => nodes.push(node),
        }
    }
    Some((nodes, None))
}

fn block<'t>(mut node: Node<'t>, flat: &mut Flat<'t>, depth: usize) -> Option<Node<'t>> {
    if depth > MAX_DEPTH {
        return None;
    }
    let (body, end) = sequence(flat, depth)?;
    let mut end = end?;
    node.body = body;
    node.otherwise = match end.tokens.remove(0) {
        "end" => Vec::new(),
        _ if end.tokens.is_empty() => {
            sequence(flat, depth)
                .filter(|(_, last)| last.as_ref().is_some_and(|one| one.tokens == ["end"]))?
                .0
        }
        _ => vec![block(end, flat, depth + 1)?],
    };
    Some(node)
}
