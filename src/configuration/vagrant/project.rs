//! The machines of a Vagrantfile, and the text of their provisioners.

use super::ruby::{MAX_DEPTH, MAX_VALUES, Scope, entries, pair, split, unquoted};
use crate::configuration::syntax::shape::is_among;
use serde_json::Value;
use std::collections::BTreeMap;
use std::net::IpAddr;

#[derive(Default)]
pub struct Guest {
    pub hostname: Option<String>,
    pub addresses: Vec<String>,
    pub provisioners: String,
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
    scope: Scope,
}

#[derive(Default)]
struct Statement {
    code: String,
    here_document: String,
    block: Vec<Statement>,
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

/// The statements up to the end of a block.
fn statements(lines: &mut std::str::Lines<'_>, depth: usize) -> Option<Vec<Statement>> {
    let (mut all, mut next, mut open) = (Vec::new(), Statement::default(), 0);
    while let Some(line) = lines.next() {
        if line.starts_with("=begin") {
            lines.find(|line| line.starts_with("=end"))?;
            continue;
        }
        let comment = unquoted(line).find(|(_, c, _)| *c == '#');
        let line = line[..comment.map_or(line.len(), |(at, ..)| at)].trim();
        next.code += line.trim_end_matches('\\');
        let marker = split(line, "<<")
            .map(|(_, rest)| keyword(rest.trim_start_matches(['-', '~', '"', '\''])));
        if let Some(marker) = marker.filter(|marker| !marker.is_empty() && !line.contains("<< ")) {
            let body = lines.by_ref().take_while(|line| line.trim() != marker);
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
            next.block = statements(lines, Some(depth + 1).filter(|depth| *depth < MAX_DEPTH)?)?;
        }
        all.push(std::mem::take(&mut next));
        open = 0;
    }
    (depth == 0).then_some(all)
}

/// The arguments of a call of this method.
fn arguments<'a>(code: &'a str, method: &str) -> Option<Vec<&'a str>> {
    let rest = split(code, method)?.1;
    let inside = rest
        .strip_prefix('(')
        .and_then(|rest| rest.strip_suffix(')'));
    Some(entries(inside.unwrap_or(rest)))
}

fn is_host_name(name: &str) -> bool {
    (1..=253).contains(&name.len())
        && name
            .chars()
            .all(|c| c.is_ascii_alphanumeric() || "-_.".contains(c))
}

impl Project {
    /// None if the machines cannot be determined.
    pub fn read(text: &str) -> Option<Project> {
        let mut project = Project::default();
        project.run(&statements(&mut text.lines(), 0)?, None, true)?;
        if project.guests.is_empty() {
            let only = std::mem::take(&mut project.shared);
            project.guests.insert("vagrant".to_owned(), only);
        }
        Some(project)
    }

    fn run(&mut self, block: &[Statement], guest: Option<&str>, is_certain: bool) -> Option<()> {
        for one in block {
            self.scope.spend(one.code.len() + one.here_document.len())?;
            let (code, parameters) = block_call(&one.code).unwrap_or((&one.code, ""));
            let is_certain =
                is_certain && split(code, " if ").or(split(code, " unless ")).is_none();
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
                self.guests.entry(name.clone()).or_default();
                self.run(&one.block, Some(&name), true)?;
            } else if keyword(code) == "if" {
                let has_more = one.block.iter().any(|one| keyword(&one.code) == "elsif");
                let mut branches = one.block.split(|one| one.code == "else");
                match self.scope.value(&code[2..]) {
                    Some(Value::Bool(holds)) if !has_more => self.run(
                        branches.nth(usize::from(!holds)).unwrap_or_default(),
                        guest,
                        is_certain,
                    )?,
                    _ => self.run(&one.block, guest, false)?,
                }
            } else if one.block.is_empty() {
                self.apply(one, guest, is_certain);
            } else if let Some(Value::Array(values)) = self.scope.value(code) {
                for value in values {
                    self.bind(parameters, Some(value));
                    self.run(&one.block, guest, is_certain)?;
                }
            } else {
                self.bind(parameters, None);
                if code.contains(".vm.provision") && code.contains("ansible") {
                    self.playbooks.push(Playbook {
                        guest: guest.filter(|_| is_certain).map(str::to_owned),
                        ..Playbook::default()
                    });
                }
                let runs_once = code.contains(".vm.") || keyword(code) == "Vagrant";
                self.run(&one.block, guest, is_certain && runs_once)?;
            }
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

    fn apply(&mut self, statement: &Statement, guest: Option<&str>, is_certain: bool) {
        let (code, scope) = (statement.code.as_str(), &mut self.scope);
        let guest = guest
            .and_then(|name| self.guests.get_mut(name))
            .unwrap_or(&mut self.shared);
        let (target, expression) = code.split_once('=').unwrap_or_default();
        let property = target.trim().rsplit_once('.').unwrap_or_default().1;
        let variable = keyword(code);
        let rest = code[variable.len()..].trim_start();
        if let Some(given) = arguments(code, ".vm.network") {
            let address = given
                .into_iter()
                .filter_map(pair)
                .find(|(key, _)| *key == "ip");
            let address = address.and_then(|(_, value)| scope.text(value));
            guest
                .addresses
                .extend(address.filter(|one| is_certain && one.parse::<IpAddr>().is_ok()));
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
        } else if code.contains(".vm.provision") || is_among(property, "path inline args source") {
            self.has_open_provisioner |= !is_certain || code.contains("never");
            guest.provisioners +=
                &scope.interpolate(&format!("{code}\n{}", statement.here_document));
            for entry in entries(code) {
                let text = entry
                    .rsplit([' ', '>'])
                    .next()
                    .and_then(|last| scope.text(last));
                guest.provisioners.extend(text.map(|text| text + "\n"));
            }
        } else if rest.starts_with('=') {
            let value = match statement.here_document.as_str() {
                "" => scope.value(expression),
                text => Some(scope.interpolate(text).into()),
            };
            self.bind(variable, value.filter(|_| is_certain));
        } else if let Some(added) = rest.strip_prefix(".push").or(rest.strip_prefix("<<")) {
            let value = scope.value(&format!("{variable} + [{added}]"));
            self.bind(variable, value.filter(|_| is_certain));
        } else {
            // Any other statement may change the variable that it begins with.
            scope.variables.remove(variable);
        }
    }
}
