//! Runs Go templates. Anything unknown, and any limit, gives `None`.

use super::functions::{self, is_true};
use super::parse::{MAX_DEPTH, Node, parse};
use crate::configuration::syntax::data::{entries, text};
use serde_json::Value;
use std::collections::BTreeMap;
use std::rc::Rc;

const MAX_VARIABLES: usize = 256;
/// What a step or a value costs, in bytes.
const STEP: usize = 32;

/// Pieces of at most one line, each with its line in the template.
pub(super) type Output = Vec<(usize, String)>;
/// The variables, the innermost last. `.` is one of them.
type Scope<'t> = Vec<(&'t str, Rc<Value>)>;

pub(super) struct Renderer<'a> {
    pub defined: BTreeMap<&'a str, &'a [Node<'a>]>,
    /// The bytes that may still be produced.
    pub fuel: &'a mut usize,
}

impl Renderer<'_> {
    pub fn render(&mut self, nodes: &[Node<'_>], dot: &Rc<Value>, depth: usize) -> Option<Output> {
        let (mut scope, mut output) = (
            vec![("$", Rc::clone(dot)), (".", Rc::clone(dot))],
            Vec::new(),
        );
        self.run(nodes, &mut scope, &mut output, depth)?;
        Some(output)
    }

    fn spend(&mut self, bytes: usize, depth: usize) -> Option<()> {
        *self.fuel = self.fuel.saturating_sub(bytes + STEP);
        (*self.fuel > 0 && depth <= MAX_DEPTH).then_some(())
    }

    fn pay_for(&mut self, value: &Value, depth: usize) -> Option<()> {
        self.spend(value.as_str().map_or(0, str::len), depth)?;
        for (key, inner) in entries(value) {
            self.spend(key.len(), depth)?;
            self.pay_for(inner, depth + 1)?;
        }
        value
            .as_array()
            .into_iter()
            .flatten()
            .try_for_each(|inner| self.pay_for(inner, depth + 1))
    }

    fn run<'t>(
        &mut self,
        nodes: &[Node<'t>],
        scope: &mut Scope<'t>,
        output: &mut Output,
        depth: usize,
    ) -> Option<()> {
        let outer = scope.len();
        for node in nodes {
            self.spend(node.tokens.iter().map(|one| one.len()).sum(), depth)
                .filter(|()| scope.len() < MAX_VARIABLES)?;
            let mut printed = node.text.to_owned();
            match node.tokens[..] {
                [] | ["define", ..] => {}
                ["if" | "with" | "range", ..] => self.block(node, scope, output, depth + 1)?,
                [name, ":=", ref rest @ ..] => {
                    scope.push((name, self.pipeline(&mut &*rest, scope, depth)?))
                }
                [name, "=", ref rest @ ..] => {
                    let value = self.pipeline(&mut &*rest, scope, depth)?;
                    scope.iter_mut().rfind(|one| one.0 == name)?.1 = value;
                }
                // A checksum may be that of a whole file, which `include` does not know.
                [.., "|", "sha256sum"]
                | [.., "|", "sha256sum", "|", _]
                | [.., "|", "sha256sum", "|", "trunc", _] => printed = "redacted".to_owned(),
                _ => printed = text(&*self.pipeline(&mut &node.tokens[..], scope, depth)?),
            }
            for (index, piece) in printed.split_inclusive('\n').enumerate() {
                self.spend(piece.len(), depth)?;
                output.push((
                    node.line + if node.tokens.is_empty() { index } else { 0 },
                    piece.to_owned(),
                ));
            }
        }
        scope.truncate(outer);
        Some(())
    }

    fn block<'t>(
        &mut self,
        node: &Node<'t>,
        scope: &mut Scope<'t>,
        output: &mut Output,
        depth: usize,
    ) -> Option<()> {
        let (key_name, name, mut rest) = match node.tokens[1..] {
            [key, ",", name, ":=", ref rest @ ..] => (key, name, rest),
            [name, ":=", ref rest @ ..] => ("", name, rest),
            ref rest => ("", "", rest),
        };
        let (keyword, value) = (node.tokens[0], self.pipeline(&mut rest, scope, depth)?);
        if !is_true(&value) {
            return self.run(&node.otherwise, scope, output, depth);
        }
        self.pay_for(&value, 0)?;
        let turns: Vec<(Value, &Value)> = match (keyword, &*value) {
            ("range", Value::Object(all)) => BTreeMap::from_iter(all)
                .into_iter()
                .map(|(key, one)| (key.as_str().into(), one))
                .collect(),
            ("range", all) => (0..).map(Value::from).zip(all.as_array()?).collect(),
            (_, one) => vec![(Value::Null, one)],
        };
        for (key, one) in turns {
            let (outer, one) = (scope.len(), Rc::new(one.clone()));
            scope.extend([(key_name, Rc::new(key)), (name, Rc::clone(&one))]);
            scope.extend((keyword != "if").then_some((".", one)));
            self.run(&node.body, scope, output, depth)?;
            scope.truncate(outer);
        }
        Some(())
    }

    /// Evaluates tokens up to their end or a closing parenthesis, which may be followed by fields.
    fn pipeline(
        &mut self,
        tokens: &mut &[&str],
        scope: &Scope<'_>,
        depth: usize,
    ) -> Option<Rc<Value>> {
        let (mut function, mut arguments, mut piped) = (None, Vec::new(), None);
        loop {
            let token = tokens.split_off_first().map_or(")", |token| *token);
            self.spend(token.len(), depth)?;
            if token.starts_with(['|', ')']) {
                arguments.extend(piped.take());
                let value = match function.take() {
                    Some(name) => {
                        Rc::new(self.call(name, &std::mem::take(&mut arguments), depth + 1)?)
                    }
                    None => arguments.pop().filter(|_| arguments.is_empty())?,
                };
                match token.strip_prefix(')') {
                    Some(path) => return self.field(&value, path),
                    None => piped = Some(value),
                }
            } else if token == "(" {
                arguments.push(self.pipeline(tokens, scope, depth + 1)?);
            } else if token.starts_with(['.', '$']) {
                let (name, path) = token.split_at(token.find('.').unwrap_or(token.len()).max(1));
                arguments.push(self.field(&scope.iter().rfind(|one| one.0 == name)?.1, path)?);
            } else if let Some(value) = literal(token) {
                arguments.push(Rc::new(value));
            } else if function.is_none() && arguments.is_empty() {
                function = Some(token);
            } else {
                arguments.push(Rc::new(functions::call(token, &[])?));
            }
            // Methods, such as those of `.Files`, are functions too.
            if token.contains(".Files.") || token.ends_with(".APIVersions.Has") {
                function = token.rsplit('.').next();
            }
        }
    }

    fn field(&mut self, value: &Rc<Value>, path: &str) -> Option<Rc<Value>> {
        if path.is_empty() {
            return Some(Rc::clone(value));
        }
        let inner = path
            .trim_start_matches('.')
            .split('.')
            .fold(&**value, |value, key| &value[key]);
        self.pay_for(inner, 0)?;
        Some(Rc::new(inner.clone()))
    }

    fn call(&mut self, name: &str, arguments: &[Rc<Value>], depth: usize) -> Option<Value> {
        let output = match (name, arguments) {
            ("include" | "template", [name, dot]) => {
                self.pay_for(name, depth)?;
                let nodes = *self.defined.get(name.as_str()?)?;
                self.render(nodes, dot, depth)?
            }
            ("tpl", [template, dot]) => {
                let template = text(template);
                self.spend(template.len().saturating_mul(STEP), depth)?;
                self.render(&parse(&template)?, dot, depth)?
            }
            _ => {
                arguments.iter().try_for_each(|one| self.pay_for(one, 0))?;
                let value =
                    functions::call(name, &Vec::from_iter(arguments.iter().map(|one| &**one)))?;
                return self.pay_for(&value, 0).map(|()| value);
            }
        };
        Some(String::from_iter(output.into_iter().map(|(_, piece)| piece)).into())
    }
}

fn literal(token: &str) -> Option<Value> {
    match token {
        "nil" => Some(Value::Null),
        _ if token.starts_with('`') => Some(token.trim_matches('`').into()),
        _ => serde_json::from_str(token).ok(),
    }
}
