//! The machines of a Vagrantfile, and their provisioners.

use super::ruby::{MAX_DEPTH, MAX_VALUES, Scope, entries, pair, split, unescaped, unquoted};
use crate::configuration::syntax::data;
use crate::configuration::syntax::shape::is_among;
use serde_json::Value;
use std::collections::{BTreeMap, BTreeSet};
use std::net::IpAddr;
use std::rc::Rc;

/// The machine of a Vagrantfile that defines none.
pub const UNNAMED: &str = "vagrant";
/// Methods that call methods.
const MAX_CALLS: usize = 4;
const OPTIONS: &str = "path inline args env source destination";

#[derive(Default)]
pub struct Guest {
    pub hostname: Option<String>,
    pub addresses: Vec<String>,
    pub provisioners: Vec<Provisioner>,
    /// By its path on the machine, each synced folder of the project.
    pub folders: BTreeMap<String, String>,
}

/// The options of a shell or file provisioner; null where they could not be evaluated.
#[derive(Default)]
pub struct Provisioner {
    pub options: BTreeMap<String, Value>,
    /// The line in which its inline script begins.
    pub line: usize,
}

/// One Ansible provisioner.
#[derive(Default)]
pub struct Playbook {
    pub path: Option<String>,
    /// The only machine that it runs on, if that is certain.
    pub guest: Option<String>,
    pub variables: Value,
}

#[derive(Default)]
pub struct Project {
    pub guests: BTreeMap<String, Guest>,
    /// What is configured outside every `define`.
    pub shared: Guest,
    /// Whether a provisioner depends on a condition or a loop that could not be evaluated.
    pub has_open_provisioner: bool,
    /// The `groups` and `host_vars` of the Ansible provisioner; null where they could not be evaluated.
    pub ansible: BTreeMap<String, Value>,
    pub playbooks: Vec<Playbook>,
    /// The machines that have the address of another.
    pub conflicting: BTreeSet<String>,
    /// The machines that `vagrant up` may not start.
    pub optional: BTreeSet<String>,
    scope: Scope,
    /// The first line of each here-document and text that was assigned to a variable.
    lines: BTreeMap<String, usize>,
    /// The parameters and the body of each method.
    methods: BTreeMap<String, (String, Rc<[Statement]>)>,
    calls: usize,
}

#[derive(Default)]
struct Statement {
    code: String,
    here_document: String,
    block: Rc<[Statement]>,
    /// Where its here-document begins, or else its last line.
    line: usize,
}

impl Statement {
    /// The value of one of its expressions, which may stand for its here-document.
    fn value(&self, expression: &str, scope: &mut Scope) -> Option<Value> {
        match expression.trim().strip_prefix("<<") {
            Some(marker) if marker.contains('\'') => Some(self.here_document.as_str().into()),
            Some(_) => Some(unescaped(&scope.interpolate(&self.here_document)).into()),
            None => scope.value(expression),
        }
    }
}

fn is_in_name(c: char) -> bool {
    c.is_alphanumeric() || c == '_' || c == '$'
}

fn keyword(code: &str) -> &str {
    code.split(|c| !is_in_name(c)).next().unwrap_or_default()
}

/// The call and the parameters of `call do |parameters|`.
fn block_call(code: &str) -> Option<(&str, &str)> {
    let parameters = code
        .strip_suffix('|')
        .and_then(|rest| rest.rsplit_once('|'));
    let (call, names) = parameters.unwrap_or((code, ""));
    let call = call.trim_end();
    let with_do = call
        .strip_suffix("do")
        .filter(|call| !call.ends_with(is_in_name));
    Some((with_do.or(parameters.and(call.strip_suffix('{')))?, names))
}

/// A line, and the following ones up to the end of a quoted text that it leaves open.
fn with_whole_text<'a>(line: &str, lines: &mut impl Iterator<Item = (&'a str, usize)>) -> String {
    let mut text = line.to_owned();
    if let Some((at, quote @ ('"' | '\''), _)) = unquoted(&format!("{line} ")).last()
        && line[..at].trim_end().ends_with([':', '>', '='])
        && unquoted(line).all(|(_, c, _)| c != '#')
    {
        for (more, _) in lines {
            text.extend(["\n", more]);
            if unquoted(&format!("{quote}{more} ")).count() > 1 {
                break;
            }
        }
    }
    text
}

/// The statements up to the end of a block.
fn statements<'a>(
    lines: &mut impl Iterator<Item = (&'a str, usize)>,
    depth: usize,
) -> Option<Vec<Statement>> {
    let (mut all, mut next, mut open) = (Vec::new(), Statement::default(), 0);
    while let Some((line, number)) = lines.next() {
        if next.here_document.is_empty() {
            next.line = number;
        }
        if line.starts_with("=begin") {
            lines.find(|(line, _)| line.starts_with("=end"))?;
            continue;
        }
        let line = &with_whole_text(line, lines);
        let comment = unquoted(line).find(|(_, c, _)| *c == '#');
        let line = line[..comment.map_or(line.len(), |(at, ..)| at)].trim();
        next.code += line.trim_end_matches('\\');
        let marker = split(line, "<<")
            .map(|(_, rest)| keyword(rest.trim_start_matches(['-', '~', '"', '\''])));
        if let Some(marker) = marker.filter(|marker| !marker.is_empty() && !line.contains("<< ")) {
            next.line = number + 1;
            let body = lines
                .by_ref()
                .map(|(line, _)| line)
                .take_while(|line| line.trim() != marker);
            next.here_document
                .extend(body.flat_map(|line| [line, "\n"]));
        }
        open += unquoted(&format!("{line} "))
            .last()
            .map_or(0, |(.., depth)| depth);
        let has_block = block_call(line).is_some();
        if !has_block && (open > 0 || line.ends_with([',', '\\'])) {
            next.code.push(' ');
            continue;
        }
        if keyword(&next.code) == "end" || next.code == "}" {
            return (depth > 0).then_some(all);
        }
        if has_block
            || is_among(
                keyword(&next.code),
                "if unless case while until for def begin class module",
            ) && !line.ends_with(" end")
        {
            next.block =
                statements(lines, Some(depth + 1).filter(|depth| *depth < MAX_DEPTH)?)?.into();
        }
        all.push(std::mem::take(&mut next));
        open = 0;
    }
    (depth == 0).then_some(all)
}

/// The arguments of a call of this method.
fn arguments<'a>(code: &'a str, method: &str) -> Option<Vec<&'a str>> {
    Some(listed(split(code, method)?.1))
}

/// The entries of a list that may be in parentheses.
fn listed(text: &str) -> Vec<&str> {
    let rest = text.trim();
    let inside = rest
        .strip_prefix('(')
        .and_then(|rest| rest.strip_suffix(')'));
    entries(inside.unwrap_or(rest))
}

/// The address among the arguments of `network`: its option `ip`, also in a hash, or the second argument.
fn address(given: &[&str], scope: &mut Scope) -> Option<String> {
    let named = given
        .iter()
        .copied()
        .filter_map(pair)
        .find(|(key, _)| *key == "ip");
    let expression = named.map(|(_, value)| value).or(given.get(1).copied())?;
    let value = scope.value(expression.trim_start_matches('*'))?;
    value
        .get("ip")
        .unwrap_or(&value)
        .as_str()
        .map(str::to_owned)
}

fn is_host_name(name: &str) -> bool {
    (1..=253).contains(&name.len())
        && name
            .chars()
            .all(|c| c.is_ascii_alphanumeric() || "-_.".contains(c))
}

impl Project {
    /// None if the machines cannot be determined.
    pub fn read(text: &str, scope: Scope) -> Option<Project> {
        let mut project = Project {
            scope,
            ..Project::default()
        };
        project.run(&statements(&mut text.lines().zip(1..), 0)?, None, true)?;
        if project.guests.is_empty() {
            let only = std::mem::take(&mut project.shared);
            project.guests.insert(UNNAMED.to_owned(), only);
        }
        project.drop_shared_addresses();
        Some(project)
    }

    /// An address that several machines have identifies none of them.
    fn drop_shared_addresses(&mut self) {
        let mut counts = BTreeMap::<String, usize>::new();
        for address in self
            .guests
            .values()
            .flat_map(|guest| BTreeSet::from_iter(&guest.addresses))
        {
            *counts.entry(address.clone()).or_default() += 1;
        }
        for (name, guest) in &mut self.guests {
            if guest
                .addresses
                .extract_if(.., |address| counts[address.as_str()] > 1)
                .count()
                > 0
            {
                self.conflicting.insert(name.clone());
            }
        }
    }

    fn run(&mut self, block: &[Statement], guest: Option<&str>, is_certain: bool) -> Option<()> {
        for one in block {
            self.scope.spend(one.code.len() + one.here_document.len())?;
            let (code, parameters) = block_call(&one.code).unwrap_or((&one.code, ""));
            let (code, holds) = self.without_modifier(code);
            if holds == Some(false) {
                continue;
            }
            let is_certain = is_certain && holds.is_some();
            let rest = &code[keyword(code).len()..];
            if is_among(keyword(code), "next break") {
                return None;
            } else if let Some(given) = arguments(code, ".vm.define") {
                let first = *given.first()?;
                let (variable, name) = split(first, "=").unwrap_or(("", first));
                let name = self.scope.text(name)?;
                if !is_certain || !is_host_name(&name) || self.guests.len() >= MAX_VALUES {
                    return None;
                }
                self.bind(variable, Some(name.as_str().into()));
                if given
                    .into_iter()
                    .filter_map(pair)
                    .any(|(key, value)| key == "autostart" && self.scope.holds(value) != Some(true))
                {
                    self.optional.insert(name.clone());
                }
                self.guests.entry(name.clone()).or_default();
                self.run(&one.block, Some(&name), true)?;
            } else if is_among(keyword(code), "if unless case") {
                match self.branch(one) {
                    Some(taken) => self.run(taken, guest, is_certain)?,
                    None => self.run(&one.block, guest, false)?,
                }
            } else if keyword(code) == "def" {
                let (name, parameters) = rest.trim().split_at(keyword(rest.trim()).len());
                self.methods.insert(
                    name.to_owned(),
                    (parameters.to_owned(), Rc::clone(&one.block)),
                );
            } else if let Some((parameters, body)) = self.methods.get(keyword(code)).cloned() {
                self.calls = Some(self.calls + 1).filter(|calls| *calls <= MAX_CALLS)?;
                self.pass(&parameters, rest)?;
                self.run(&body, guest, is_certain)?;
                self.calls -= 1;
            } else if one.block.is_empty() {
                self.apply(code, one, guest, is_certain);
            } else if let Some((parameters, Value::Array(values))) =
                self.iteration(code, parameters)
            {
                // A block's parameter hides a variable of the same name only inside the block.
                let hidden = self.scope.variables.remove_entry(parameters.trim());
                for value in values {
                    self.bind(parameters, Some(value));
                    self.run(&one.block, guest, is_certain)?;
                }
                self.scope
                    .variables
                    .extend(hidden.filter(|_| keyword(code) != "for"));
            } else {
                self.bind(parameters, None);
                if code.contains(".vm.provision") && code.contains("ansible") {
                    self.playbooks.push(Playbook {
                        guest: guest.filter(|_| is_certain).map(str::to_owned),
                        ..Playbook::default()
                    });
                }
                if code.contains(".vm.provision") && !code.contains("ansible") {
                    self.apply(code, one, guest, is_certain);
                }
                let runs_once = code.contains(".vm.") || keyword(code) == "Vagrant";
                self.run(&one.block, guest, is_certain && runs_once)?;
            }
        }
        Some(())
    }

    /// A statement without its trailing `if` or `unless`, and whether it runs.
    fn without_modifier<'a>(&mut self, code: &'a str) -> (&'a str, Option<bool>) {
        match (split(code, " if "), split(code, " unless ")) {
            (Some((code, test)), _) => (code, self.scope.holds(test)),
            (_, Some((code, test))) => (code, self.scope.holds(test).map(|holds| !holds)),
            _ => (code, Some(true)),
        }
    }

    /// The statements that an `if`, `unless` or `case` runs.
    fn branch<'a>(&mut self, choice: &'a Statement) -> Option<&'a [Statement]> {
        self.scope.spend(choice.block.len())?;
        let is_head = |one: &Statement| is_among(keyword(&one.code), "elsif else when");
        let heads = [choice]
            .into_iter()
            .chain(choice.block.iter().filter(|one| is_head(one)));
        for (head, body) in heads.zip(choice.block.split(is_head)) {
            let (word, test) = head
                .code
                .trim_end_matches(" then")
                .split_at_checked(keyword(&head.code).len())?;
            let holds = match word {
                "case" => false,
                "else" => true,
                "when" => {
                    let subject = self.scope.value(choice.code.strip_prefix("case")?)?;
                    let values = self.scope.value(test)?;
                    data::list(&values).contains(&subject)
                }
                _ => self.scope.holds(test)? != (word == "unless"),
            };
            if holds {
                return Some(body);
            }
        }
        Some(&[])
    }

    /// The variables and the values of a loop.
    fn iteration<'a>(&mut self, code: &'a str, parameters: &'a str) -> Option<(&'a str, Value)> {
        let parts = code
            .strip_prefix("for ")
            .and_then(|rest| split(rest, " in "));
        let (names, values) = parts.unwrap_or((parameters, code));
        Some((names, self.scope.value(values)?))
    }

    /// Gives the parameters of a method their arguments or defaults.
    fn pass(&mut self, parameters: &str, given: &str) -> Option<()> {
        self.scope.spend(parameters.len())?;
        let values = Vec::from_iter(listed(given).into_iter().map(|one| self.scope.value(one)));
        let mut values = values.into_iter();
        for parameter in listed(parameters) {
            let (name, default) = split(parameter, "=").unwrap_or((parameter, ""));
            let value = values.next().unwrap_or_else(|| self.scope.value(default));
            self.bind(name, value);
        }
        Some(())
    }

    /// Assigns to `a`, `a, b` or `a, (b, c)`.
    fn bind(&mut self, names: &str, value: Option<Value>) {
        let mut pending = vec![(names, value.unwrap_or_default())];
        while let Some((names, value)) = pending.pop()
            && self.scope.spend(names.len()).is_some()
        {
            match &entries(names)[..] {
                [name] => _ = self.scope.variables.insert((*name).to_owned(), value),
                names => pending.extend(
                    names
                        .iter()
                        .enumerate()
                        .map(|(at, name)| (name.trim_matches(['(', ')']), value[at].clone())),
                ),
            }
        }
    }

    fn apply(&mut self, code: &str, statement: &Statement, guest: Option<&str>, is_certain: bool) {
        let scope = &mut self.scope;
        let guest = guest
            .and_then(|name| self.guests.get_mut(name))
            .unwrap_or(&mut self.shared);
        let (target, expression) = code.split_once('=').unwrap_or_default();
        let property = target.trim().rsplit_once('.').unwrap_or_default().1;
        let variable = keyword(code);
        let rest = code[variable.len()..].trim_start();
        if let Some(given) = arguments(code, ".vm.network") {
            let address = address(&given, scope);
            guest
                .addresses
                .extend(address.filter(|one| is_certain && one.parse::<IpAddr>().is_ok()));
        } else if let Some([from, to, ..]) = arguments(code, ".vm.synced_folder").as_deref() {
            let to = scope
                .text(to)
                .filter(|_| !code.contains("disabled: true") && guest.folders.len() < MAX_VALUES);
            guest.folders.extend(
                to.map(|to| to.trim_end_matches('/').to_owned())
                    .zip(scope.text(from)),
            );
        } else if is_among(property, "hostname host_name") {
            guest.hostname = scope
                .text(expression)
                .filter(|name| is_certain && is_host_name(name));
        } else if is_among(property, "groups host_vars") {
            let value = scope.value(expression).unwrap_or_default();
            self.ansible.insert(property.to_owned(), value);
        } else if is_among(property, "playbook extra_vars limit raw_arguments")
            && let Some(playbook) = self.playbooks.last_mut()
        {
            match property {
                "playbook" if is_certain => playbook.path = scope.text(expression),
                "extra_vars" if is_certain => {
                    playbook.variables = scope.value(expression).unwrap_or_default()
                }
                _ => playbook.guest = None,
            }
        } else if code.contains(".vm.provision") || is_among(property, OPTIONS) {
            self.has_open_provisioner |= !is_certain || code.contains("never");
            let given = arguments(code, ".vm.provision");
            guest
                .provisioners
                .extend(given.is_some().then(Provisioner::default));
            let options = given.map_or(vec![(property, expression)], |all| {
                all.into_iter().filter_map(pair).collect()
            });
            let Some(provisioner) = guest.provisioners.last_mut() else {
                return;
            };
            for (key, expression) in options {
                if key == "inline" {
                    provisioner.line =
                        *self.lines.get(expression.trim()).unwrap_or(&statement.line);
                }
                provisioner.options.insert(
                    key.to_owned(),
                    statement.value(expression, scope).unwrap_or_default(),
                );
            }
        } else if rest.starts_with('=')
            || rest.starts_with("||=") && !scope.variables.contains_key(variable)
        {
            let value = statement.value(expression, scope);
            self.lines.insert(variable.to_owned(), statement.line);
            self.bind(variable, value.filter(|_| is_certain));
        } else if rest.starts_with("+=") {
            let value = scope.value(&format!("{variable} + ({expression})"));
            self.bind(variable, value.filter(|_| is_certain));
        } else if let Some(added) = rest.strip_prefix(".push").or(rest.strip_prefix("<<")) {
            let value = scope.value(&format!("{variable} + [{added}]"));
            self.bind(variable, value.filter(|_| is_certain));
        } else if variable != "ENV" {
            // Any other statement may change the variable that it begins with.
            scope.variables.remove(variable);
        }
    }
}
