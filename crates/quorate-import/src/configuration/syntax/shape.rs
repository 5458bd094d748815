//! The kind of text in a file, whichever daemon it mentions.

use crate::configuration::source::{Source, file_name};
use std::collections::HashSet;

/// The structure of a file.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Shape {
    /// Directives or `key = value` lines.
    Lines,
    /// YAML or JSON of none of the kinds below.
    Yaml,
    Xml,
    /// Objects with `apiVersion` and `kind`.
    Manifest,
    Compose,
    /// Ansible plays or tasks.
    Playbook,
    /// Shell commands, also in a Dockerfile, Makefile or Vagrantfile.
    Script,
    /// A program in another language.
    Code,
    /// Prose or a log.
    Document,
    /// Text that a template engine has yet to render.
    Template,
}

impl Source {
    pub(crate) fn shape(&self) -> Shape {
        of(self.installed_path(), &self.text).0
    }
}

const SCRIPTS: &str = "sh bash zsh ksh bats bat cmd ps1 mk";
const SCRIPT_NAMES: [&str; 5] = [
    "dockerfile",
    "containerfile",
    "makefile",
    "vagrantfile",
    "justfile",
];
const CODE: &str = "c cc cpp cs css ex exs go gradle groovy h hpp java js jsx kt lua mjs nix php pl pm pp py \
    rb rs scala sls sql tf tfvars ts tsx vue nomad";
const DOCUMENTS: &str =
    "md markdown mdx rst adoc asciidoc org tex htm html ipynb log diff patch csv";
const TEMPLATES: &str = "j2 jinja jinja2 erb epp tpl tmpl gotmpl ctmpl tftpl template";
/// Commands with which no line of a daemon's file begins.
const COMMANDS: &str = "sudo apt apt-get yum dnf systemctl echo cat mkdir chown chmod wget curl vi vim nano \
    docker kubectl cd fi esac";

/// Whether the text contains one of these parts.
pub(crate) fn contains_any(text: &str, parts: &[&str]) -> bool {
    parts.iter().any(|part| text.contains(part))
}

/// Whether a list of words separated by whitespace has this one.
pub(crate) fn is_among(word: &str, list: &str) -> bool {
    list.split_whitespace()
        .any(|one| one.eq_ignore_ascii_case(word))
}

/// Last words in the names of backups.
const BACKUPS: &str = "bak bk bkp old orig original save swp disabled rpmnew rpmsave rpmorig";

/// Whether a name ends like that of a backup.
pub(crate) fn is_backup(name: &str) -> bool {
    let last = name
        .trim_end_matches(|c: char| !c.is_alphabetic())
        .rsplit_once(['.', '-', '_']);
    last.is_some_and(|(_, word)| is_among(word, BACKUPS)) || name.ends_with('~')
}

/// What follows the last dot in the name of a file.
pub(crate) fn extension(path: &str) -> &str {
    let last = path.rsplit_once('.').map_or("", |(_, last)| last);
    if last.contains('/') { "" } else { last }
}

/// The shape of a file, and its top-level keys if it is YAML or JSON.
pub(crate) fn of<'a>(path: &str, text: &'a str) -> (Shape, HashSet<&'a str>) {
    let text = text.trim_start_matches('\u{feff}');
    if let Some(shape) = declared(path, text) {
        return (shape, HashSet::new());
    }
    let first = content(text).next().unwrap_or_default().trim_start();
    let keys = match first.starts_with('{') && !first.starts_with("{{") {
        true => Some(json_keys(text)),
        false => yaml_keys(text, is_among(extension(path), "yml yaml")),
    };
    let mentions = |words: &[&str]| words.iter().any(|word| text.contains(word));
    let shape = match &keys {
        Some(keys)
            if keys.is_empty()
                && first.starts_with('-')
                && mentions(&["name:", "hosts:", "include", "import_"]) =>
        {
            Shape::Playbook
        }
        _ if is_template(path, text) => Shape::Template,
        Some(keys) if keys.contains("apiVersion") && keys.contains("kind") => Shape::Manifest,
        Some(keys) if keys.contains("services") && mentions(&["image:", "build:", "extends:"]) => {
            Shape::Compose
        }
        // Version 1 has its services at the top level, and a file may only include others.
        Some(keys)
            if path
                .rsplit('/')
                .next()
                .is_some_and(|name| name.contains("compose"))
                && (keys.contains("include")
                    || !keys.contains("jobs") && mentions(&[" image:", " build:"])
                    || keys.contains("services") && mentions(&["\"image\":"])) =>
        {
            Shape::Compose
        }
        Some(_) => Shape::Yaml,
        None if first.starts_with('<') => Shape::Xml,
        // A unit may continue a command over several lines.
        None if !first.starts_with('[')
            && content(text).filter(|line| is_command(line)).count() > 1 =>
        {
            Shape::Script
        }
        None => Shape::Lines,
    };
    (shape, keys.unwrap_or_default())
}

/// Whether a line is a common shell command.
pub(crate) fn is_command(line: &str) -> bool {
    let mut words = line.split_whitespace().skip_while(|word| *word == "$");
    words.next().is_some_and(|word| is_among(word, COMMANDS)) && words.next() != Some("=")
}

/// The shape that the name of a file or its `#!` line states.
fn declared(path: &str, text: &str) -> Option<Shape> {
    let name = file_name(path).to_ascii_lowercase();
    let extension = extension(&name);
    let interpreter =
        (text.lines().next().and_then(|line| line.strip_prefix("#!"))).filter(|line| {
            line.trim_start().starts_with('/') && !is_among(extension, "conf cfg cnf yml yaml")
        });
    if is_among(extension, TEMPLATES) && has_placeholder(text) {
        Some(Shape::Template)
    } else if is_among(extension, DOCUMENTS)
        || name.starts_with("readme")
        || name.contains(".log.")
        || is_article(path, text)
    {
        Some(Shape::Document)
    } else if is_among(extension, CODE) {
        Some(Shape::Code)
    } else if is_among(extension, SCRIPTS) || contains_any(&name, &SCRIPT_NAMES) {
        Some(Shape::Script)
    } else {
        interpreter.map(|line| {
            if line.contains("sh") {
                Shape::Script
            } else {
                Shape::Code
            }
        })
    }
}

/// The lines that are not blank, comments or separators of YAML documents.
fn content(text: &str) -> impl Iterator<Item = &str> {
    text.lines().filter(|line| {
        let line = line.trim();
        !line.is_empty() && !line.starts_with('#') && !line.starts_with("---")
    })
}

/// Whether a text file is an article, which may quote settings but is not a daemon's file.
fn is_article(path: &str, text: &str) -> bool {
    let is_sentence = |line: &&str| {
        line.starts_with(char::is_uppercase)
            && line.trim_end().ends_with(['.', ':'])
            && line.split_whitespace().count() > 10
    };
    extension(path) == "txt" && content(text).filter(is_sentence).count() > 4
}

fn has_placeholder(text: &str) -> bool {
    content(text).any(|line| contains_any(line, &["{{", "{%", "<%"]))
}

/// Some daemons expand `{{ }}` themselves, so a placeholder alone makes no template.
fn is_template(path: &str, text: &str) -> bool {
    let is_certain = |line: &str| {
        ["{%", "{{", "<%"].iter().any(|mark| line.starts_with(mark))
            || has_deployment_variable(line)
    };
    path.contains("templates/") && has_placeholder(text) || content(text).any(is_certain)
}

/// Whether a line uses a variable that Ansible or Helm defines.
pub(crate) fn has_deployment_variable(line: &str) -> bool {
    let variables = [
        ".Values.",
        ".Release.",
        "hostvars[",
        "ansible_",
        "inventory_hostname",
    ];
    line.split_once("{{")
        .is_some_and(|(_, rest)| variables.iter().any(|one| rest.contains(one)))
}

/// The keys of the least indented lines, if nearly all of these are YAML. No parser is used, because a
/// broken or truncated file has to be recognised too.
fn yaml_keys(text: &str, is_declared: bool) -> Option<HashSet<&str>> {
    let indent = |line: &str| line.len() - line.trim_start().len();
    let top = indent(content(text).next()?);
    let (mut keys, mut valid, mut invalid) = (HashSet::new(), 0, 0);
    for line in content(text)
        .filter(|line| indent(line) <= top)
        .map(str::trim)
    {
        let key = (line.split_once(':'))
            .filter(|(_, value)| value.is_empty() || value.starts_with([' ', '\t']))
            .map(|(key, _)| key.trim_end().trim_matches(['"', '\'']))
            .filter(|key| !key.contains([' ', '\t', '=']));
        keys.extend(key);
        match key.is_some() || line == "-" || line.starts_with("- ") {
            true => valid += 1,
            false => invalid += 1,
        }
    }
    (valid > 4 * invalid || is_declared && valid > 0).then_some(keys)
}

fn json_keys(text: &str) -> HashSet<&str> {
    let (mut keys, mut depth, mut start) = (HashSet::new(), 0, 0);
    let mut is_quoted = false;
    let mut letters = text.char_indices();
    while let Some((at, letter)) = letters.next() {
        match letter {
            '\\' => _ = letters.next(),
            '"' => is_quoted = !is_quoted,
            _ if is_quoted => {}
            '{' | '[' => (depth, start) = (depth + 1, at + 1),
            '}' | ']' => depth -= 1,
            ',' => start = at + 1,
            ':' if depth == 1 => {
                keys.insert(text[start..at].trim().trim_matches(['"', '\'']));
                start = at + 1;
            }
            _ => {}
        }
    }
    keys
}
