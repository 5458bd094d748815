//! How scripts and READMEs start the Compose files, and build their images.

use crate::configuration::intake::{Tree, folder, is_in_etc, joined};
use crate::configuration::limits;
use crate::configuration::source::{Source, file_name};
use crate::configuration::syntax::shape::{Shape, is_among};
use crate::configuration::syntax::shell;
use std::collections::BTreeMap;
use std::sync::Arc;

/// The files that Compose looks for, in its order.
pub const DEFAULTS: [&str; 4] = [
    "compose.yaml",
    "compose.yml",
    "docker-compose.yml",
    "docker-compose.yaml",
];
/// Commands that are kept. Each is compared with all services.
const MAX_STARTS: usize = 200;

/// One `docker compose up` or `scale`.
pub struct Start {
    /// The path of the script or README.
    pub origin: String,
    /// Its Compose files, in the order in which they are merged.
    pub files: Vec<String>,
    pub scales: BTreeMap<String, usize>,
}

#[derive(Default)]
pub struct Usage {
    starts: Vec<Start>,
    /// The context and Dockerfile of each image.
    builds: BTreeMap<String, (String, String)>,
    /// The original of each missing file that a command copies, and whether its script also edits files.
    pub copies: BTreeMap<String, (String, bool)>,
}

impl Usage {
    pub fn read(tree: &Tree<'_>) -> Usage {
        let mut usage = Usage::default();
        for (source, shape) in tree.sources().filter(|(one, _)| !is_in_etc(&one.path)) {
            let home = folder(&source.path);
            let edits = source.text.contains("sed ") || source.text.contains(">>");
            let mut current = home.to_owned();
            for line in commands(&source, shape) {
                let words = line.iter().map(|word| word.trim_start_matches(['@', '$']));
                let is_tool = |word: &str| {
                    is_among(word, "cd cp docker podman docker-compose podman-compose")
                };
                match &Vec::from_iter(words.skip_while(|word| !is_tool(word)))[..] {
                    ["cd", target, ..] => current = entered(tree, [&current, home], target),
                    ["cp", .., from, to] => {
                        let [from, to] = [from, to].map(|path| joined(&current, path));
                        if tree.hosts.contains_key(&from)
                            && tree.starting_with(&to).next().is_none()
                            && file_name(&to).contains('.')
                        {
                            usage.copies.insert(to, (from, edits));
                        }
                    }
                    ["docker" | "podman", "build", rest @ ..] => usage.builds.extend(
                        [&current, home]
                            .into_iter()
                            .find_map(|at| build(tree, at, rest)),
                    ),
                    [_, "compose", rest @ ..]
                    | ["docker-compose" | "podman-compose", rest @ ..] => usage.starts.extend(
                        [&current, home]
                            .into_iter()
                            .find_map(|at| start(tree, &source, at, rest)),
                    ),
                    _ => {}
                }
                if usage.starts.len() > MAX_STARTS {
                    limits::exceeded(MAX_STARTS, "Compose commands");
                    usage.starts.truncate(MAX_STARTS);
                }
            }
        }
        usage
    }

    /// The commands whose first file is this one.
    pub fn starts(&self, path: &str) -> Vec<&Start> {
        Vec::from_iter(self.starts.iter().filter(|one| one.files[0] == path))
    }

    pub fn build(&self, image: &str) -> Option<&(String, String)> {
        self.builds.get(image.trim_end_matches(":latest"))
    }
}

/// The words of each command. A README also has commands inside its sentences.
fn commands(source: &Arc<Source>, shape: Shape) -> Vec<Vec<String>> {
    if !source.text.contains("docker") && !source.text.contains("podman") {
        Vec::new()
    } else if shape == Shape::Script {
        let lines = shell::of(source).into_iter();
        lines
            .map(|line| line.into_iter().map(|word| word.text).collect())
            .collect()
    } else if source.name().to_lowercase().starts_with("readme") {
        let words = |line: &str| line.split_whitespace().map(str::to_owned).collect();
        source
            .text
            .replace("\\\n", " ")
            .split(['\n', '`', '&', ';', '#'])
            .map(words)
            .collect()
    } else {
        Vec::new()
    }
}

/// The folder after `cd`. Its argument may begin with the place of the author's checkout.
fn entered(tree: &Tree<'_>, from: [&str; 2], target: &str) -> String {
    const MAX_DEPTH: usize = 16;
    let ends = std::iter::successors(Some(target), |rest| Some(rest.split_once('/')?.1));
    ends.take(MAX_DEPTH)
        .flat_map(|end| from.map(|base| joined(base, end)))
        .find(|path| tree.starting_with(&format!("{path}/")).next().is_some())
        .unwrap_or_else(|| from[1].to_owned())
}

/// The values of an option that has these names.
fn values<'a>(words: &[&'a str], names: &str) -> Vec<&'a str> {
    let value = |at: usize| match words[at].split_once('=') {
        Some((name, value)) => is_among(name, names).then_some(value),
        None => words
            .get(at + 1)
            .copied()
            .filter(|_| is_among(words[at], names)),
    };
    (0..words.len()).filter_map(value).collect()
}

fn build(tree: &Tree<'_>, current: &str, words: &[&str]) -> Option<(String, (String, String))> {
    let tag = values(words, "-t --tag").pop()?.trim_end_matches(":latest");
    let context = words
        .first()
        .filter(|word| !word.starts_with('-'))
        .or(words.last())?;
    let context = joined(current, context);
    let file = match values(words, "-f --file").pop() {
        Some(file) => joined(current, file),
        None => joined(&context, "Dockerfile"),
    };
    tree.hosts
        .contains_key(&file)
        .then(|| (tag.to_owned(), (context, file)))
}

fn start(tree: &Tree<'_>, source: &Source, current: &str, words: &[&str]) -> Option<Start> {
    let (options, rest) = words.split_at(words.iter().position(|word| is_among(word, "up scale"))?);
    let mut files = Vec::from_iter(
        values(options, "-f --file")
            .into_iter()
            .map(|file| joined(current, file)),
    );
    if files.is_empty() {
        let mut defaults = DEFAULTS.iter().map(|name| joined(current, name));
        files.push(defaults.find(|path| tree.hosts.contains_key(path))?);
    }
    let scales = rest.iter().filter_map(|word| {
        let (service, count) = word.trim_start_matches("--scale=").split_once('=')?;
        Some((
            service.to_owned(),
            count.parse().ok().filter(|count| *count > 1)?,
        ))
    });
    // A script that tests or resizes the cluster does not show its usual size.
    let is_usual = !["test", "scale"]
        .iter()
        .any(|word| file_name(&source.path).contains(word));
    (is_usual && files.iter().all(|path| tree.hosts.contains_key(path))).then(|| Start {
        origin: source.path.clone(),
        files,
        scales: scales.collect(),
    })
}
