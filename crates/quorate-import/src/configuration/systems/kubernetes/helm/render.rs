//! Runs Go templates. The crate `gotmpl` bounds neither the size of values nor all work, and gives no source lines.

use super::functions::{self, is_true};
use super::parse::{MAX_DEPTH, Node, TOO_DEEP, operands, parse};
use super::print::shown;
use super::{Declined, Result, is_opaque};
use crate::configuration::syntax::data::entries;
use serde_json::Value;
use std::collections::BTreeMap;
use std::ops::ControlFlow;
use std::rc::Rc;

const MAX_VARIABLES: usize = 256;
/// What a step or a value costs, in bytes.
const STEP: usize = 32;
/// How Go prints nil. Helm removes it from the output of a file and of `tpl`, but not of `include`.
pub(super) const NO_VALUE: &str = "<no value>";

/// Pieces of at most one line, each with its line in the template.
pub(super) type Output = Vec<(usize, String)>;
/// The variables, the innermost last. `.` is one of them.
type Scope<'t> = Vec<(&'t str, Rc<Value>)>;
/// Breaks with the keyword `break` or `continue`.
type Flow<'t> = ControlFlow<&'t str>;

pub(super) struct Renderer<'a> {
    /// The files and the definitions in them by name, each with the name of its file.
    pub templates: BTreeMap<&'a str, (&'a str, &'a [Node<'a>])>,
    /// The bytes that may still be produced.
    pub fuel: &'a mut usize,
}

impl Renderer<'_> {
    pub fn template(&mut self, name: &str, dot: &Rc<Value>, depth: usize) -> Result<Output> {
        self.spend(name.len(), depth)?;
        let (file, nodes) = *self.templates.get(name).ok_or("define")?;
        self.render(nodes, dot, depth).map_err(|why| why.of(file))
    }

    fn render(&mut self, nodes: &[Node<'_>], dot: &Rc<Value>, depth: usize) -> Result<Output> {
        let mut scope = vec![("$", Rc::clone(dot)), (".", Rc::clone(dot))];
        let mut output = Vec::new();
        match self.run(nodes, &mut scope, &mut output, depth)? {
            Flow::Break(keyword) => Err(keyword.into()),
            Flow::Continue(()) => Ok(output),
        }
    }

    fn spend(&mut self, bytes: usize, depth: usize) -> Result<()> {
        *self.fuel = self.fuel.saturating_sub(bytes.saturating_add(STEP));
        match (*self.fuel, depth) {
            (0, _) => Err("work > 32 MiB".into()),
            (_, ..=MAX_DEPTH) => Ok(()),
            _ => Err(TOO_DEEP.into()),
        }
    }

    pub fn pay_for(&mut self, value: &Value, depth: usize) -> Result<()> {
        self.spend(value.as_str().map_or(0, str::len), depth)?;
        for (key, inner) in entries(value) {
            self.spend(key.len(), depth)?;
            self.pay_for(inner, depth + 1)?;
        }
        let mut members = value.as_array().into_iter().flatten();
        members.try_for_each(|inner| self.pay_for(inner, depth + 1))
    }

    fn run<'t>(
        &mut self,
        nodes: &[Node<'t>],
        scope: &mut Scope<'t>,
        output: &mut Output,
        depth: usize,
    ) -> Result<Flow<'t>> {
        let (outer, mut flow) = (scope.len(), Flow::Continue(()));
        for node in nodes {
            flow = (self.step(node, scope, output, depth)).map_err(|why| why.at(node.line))?;
            if flow.is_break() {
                break;
            }
        }
        scope.truncate(outer);
        Ok(flow)
    }

    fn step<'t>(
        &mut self,
        node: &Node<'t>,
        scope: &mut Scope<'t>,
        output: &mut Output,
        depth: usize,
    ) -> Result<Flow<'t>> {
        self.spend(node.tokens.iter().map(|token| token.len()).sum(), depth)?;
        let mut printed = node.text.to_owned();
        match node.tokens[..] {
            _ if scope.len() > MAX_VARIABLES => return Err("variables > 256".into()),
            [] | ["define", _] => {}
            [keyword @ ("break" | "continue")] => return Ok(Flow::Break(keyword)),
            ["if" | "with" | "range", ..] => return self.block(node, scope, output, depth + 1),
            ["template", name, ref rest @ ..] => {
                let dot =
                    self.pipeline(if rest.is_empty() { &["nil"] } else { rest }, scope, depth)?;
                printed = whole(self.template(name.trim_matches(['"', '`']), &dot, depth + 1)?);
            }
            [name, ":=", ref rest @ ..] if name.starts_with('$') => {
                scope.push((name, self.pipeline(rest, scope, depth)?));
            }
            [name, "=", ref rest @ ..] if name.starts_with('$') => {
                let value = self.pipeline(rest, scope, depth)?;
                let variable = scope.iter_mut().rfind(|(known, _)| *known == name);
                variable.ok_or(name)?.1 = value;
            }
            _ => {
                printed = match &*self.pipeline(&node.tokens, scope, depth)? {
                    Value::Null => NO_VALUE.to_owned(),
                    value => shown(value).ok_or(node.tokens[0])?,
                }
            }
        }
        for (index, piece) in printed.split_inclusive('\n').enumerate() {
            self.spend(piece.len(), depth)?;
            let line = node.line + if node.tokens.is_empty() { index } else { 0 };
            output.push((line, piece.to_owned()));
        }
        Ok(Flow::Continue(()))
    }

    fn block<'t>(
        &mut self,
        node: &Node<'t>,
        scope: &mut Scope<'t>,
        output: &mut Output,
        depth: usize,
    ) -> Result<Flow<'t>> {
        let (keyword, outer) = (node.tokens[0], scope.len());
        let (key_name, name, rest) = match node.tokens[1..] {
            [key, ",", name, ":=", ref rest @ ..] if keyword == "range" => (key, name, rest),
            [name, ":=", ref rest @ ..] => ("", name, rest),
            ref rest => ("", "", rest),
        };
        let mut value = self.pipeline(rest, scope, depth)?;
        scope.extend([(key_name, Rc::clone(&value)), (name, Rc::clone(&value))]);
        if keyword == "range" && key_name.is_empty() && value.as_i64() > Some(0) {
            value = self.call("until", &[value], depth)?;
        }
        let mut flow = Flow::Continue(());
        if !is_true(&value) {
            flow = self.run(&node.otherwise, scope, output, depth)?;
        } else if keyword != "range" {
            scope.extend((keyword == "with").then_some((".", value)));
            flow = self.run(&node.body, scope, output, depth)?;
        } else {
            self.pay_for(&value, 0)?;
            let turns: Vec<(Value, &Value)> = match &*value {
                Value::Array(all) => (0..).map(Value::from).zip(all).collect(),
                Value::Object(all) if !is_opaque(&value) => Vec::from_iter(
                    all.iter()
                        .map(|(key, member)| (key.as_str().into(), member)),
                ),
                _ => return Err(node.declined()),
            };
            for (key, member) in turns {
                let member = Rc::new(member.clone());
                scope.truncate(outer);
                scope.extend([
                    (key_name, Rc::new(key)),
                    (name, Rc::clone(&member)),
                    (".", member),
                ]);
                if self.run(&node.body, scope, output, depth)? == Flow::Break("break") {
                    break;
                }
            }
        }
        scope.truncate(outer);
        Ok(flow)
    }

    fn pipeline(&mut self, tokens: &[&str], scope: &Scope<'_>, depth: usize) -> Result<Rc<Value>> {
        self.spend(tokens.len(), depth)?;
        let all = operands(tokens.strip_suffix(&["|"]).unwrap_or(tokens)).ok_or("(")?;
        // A checksum is a placeholder, so its input, which is often a file, is not needed.
        let checksum = all
            .windows(2)
            .rposition(|pair| pair == [["|"], ["sha256sum"]]);
        let mut piped = checksum.map(|_| Rc::new("".into()));
        for command in all[checksum.map_or(0, |at| at + 1)..].split(|operand| *operand == ["|"]) {
            piped = Some(self.command(command, piped, scope, depth)?);
        }
        Ok(piped.unwrap_or_default())
    }

    fn command(
        &mut self,
        command: &[&[&str]],
        piped: Option<Rc<Value>>,
        scope: &Scope<'_>,
        depth: usize,
    ) -> Result<Rc<Value>> {
        let (first, rest) = command.split_first().ok_or("|")?;
        if rest.is_empty() && piped.is_none() {
            return self.operand(first, scope, depth);
        }
        let (mut name, mut arguments) = (first[0], Vec::new());
        if let Some(receiver) = name.strip_suffix(".Has") {
            arguments.push(self.operand(&[receiver], scope, depth)?);
            name = "Has";
        } else if name.starts_with(['.', '$', '(']) {
            return Err(name.into());
        }
        for operand in rest {
            let value = self.operand(operand, scope, depth)?;
            if name == if is_true(&value) { "or" } else { "and" } {
                return Ok(value);
            }
            arguments.push(value);
        }
        arguments.extend(piped);
        self.call(name, &arguments, depth)
    }

    fn operand(&mut self, tokens: &[&str], scope: &Scope<'_>, depth: usize) -> Result<Rc<Value>> {
        let token = *tokens.last().ok_or("(")?;
        self.spend(token.len(), depth)?;
        let (start, path) = if let ["(", inner @ .., _] = tokens {
            (self.pipeline(inner, scope, depth + 1)?, &token[1..])
        } else if token.starts_with(['.', '$']) {
            let (name, path) = token.split_at(token.find('.').unwrap_or(token.len()).max(1));
            let variable = scope.iter().rfind(|(known, _)| *known == name);
            (Rc::clone(&variable.ok_or(name)?.1), path)
        } else if let Some(value) = literal(token) {
            return Ok(Rc::new(value));
        } else {
            return self.call(token, &[], depth);
        };
        // A path may start at nil, but not pass through it.
        if path.is_empty() || start.is_null() {
            return Ok(start);
        }
        let mut value = &*start;
        for key in path.trim_start_matches('.').split('.') {
            let is_absent = value.is_object() && !is_opaque(value);
            let is_name = key.starts_with(|c: char| !c.is_ascii_digit());
            let field = value.get(key).or(is_absent.then_some(&Value::Null));
            value = field.filter(|_| is_name).ok_or(token)?;
        }
        self.pay_for(value, 0)?;
        Ok(Rc::new(value.clone()))
    }

    fn call(&mut self, name: &str, arguments: &[Rc<Value>], depth: usize) -> Result<Rc<Value>> {
        let value = match (name, arguments) {
            ("include", [template, dot]) => {
                whole(self.template(template.as_str().ok_or(name)?, dot, depth + 1)?).into()
            }
            ("tpl", [template, dot]) => {
                let text = template.as_str().ok_or(name)?;
                self.spend(text.len().saturating_mul(STEP), depth)?;
                let nodes = parse(text).map_err(Declined::without_line)?;
                if nodes
                    .iter()
                    .any(|node| node.tokens.starts_with(&["define"]))
                {
                    return Err(name.into());
                }
                let output = self.render(&nodes, dot, depth + 1);
                whole(output.map_err(Declined::without_line)?)
                    .replace(NO_VALUE, "")
                    .into()
            }
            _ => {
                let arguments = Vec::from_iter(arguments.iter().map(|argument| &**argument));
                (arguments.iter()).try_for_each(|argument| self.pay_for(argument, 0))?;
                functions::call(name, &arguments).ok_or(name)?
            }
        };
        self.pay_for(&value, 0)?;
        Ok(Rc::new(value))
    }
}

fn whole(output: Output) -> String {
    output.into_iter().map(|(_, piece)| piece).collect()
}

fn literal(token: &str) -> Option<Value> {
    match token {
        "nil" => Some(Value::Null),
        "null" => None,
        _ if token.starts_with('`') => Some(token.trim_matches('`').replace('\r', "").into()),
        _ => serde_json::from_str(&token.replace('\t', "\\t")).ok(),
    }
}
