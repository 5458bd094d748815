//! The scripts of one machine as it runs them: with its arguments, variables, name and address.

use super::project::Provisioner;
use super::ruby::{UNKNOWN, printed};
use crate::configuration::edits::{Edited, Editor};
use crate::configuration::intake::{Tree, folder, joined};
use crate::configuration::source::{Generated, Place, Source};
use crate::configuration::sourced;
use crate::configuration::syntax::sed::{Call, Edit};
use crate::configuration::syntax::shape::{Shape, contains_any, is_among};
use crate::configuration::syntax::{data, redirects, shell};
use serde_json::Value;
use std::collections::{BTreeMap, BTreeSet, HashMap};
use std::sync::Arc;

/// The limit on the bytes of scripts and their commands, summed over all machines.
pub const MAX_BYTES: usize = 16 << 20;
/// Scripts that run scripts.
const MAX_DEPTH: usize = 4;
const MAX_PATH: usize = 512;
const HARMLESS: &str = "[ [[ test grep echo exit return sleep mkdir rm chmod chown apt apt-get yum dnf wget curl service systemctl";
/// What each command of `sed` counts as, because its pattern is compiled.
const EDIT_BYTES: usize = 4 << 10;
const OWN_NAME: [&str; 4] = [
    "$(hostname)",
    "`hostname`",
    "$(hostname -s)",
    "`hostname -s`",
];
const OWN_ADDRESS: [&str; 5] = ["ifconfig", "ip a", "ip -4", "ip -o", "hostname -i"];

/// What the provisioners do on a machine.
#[derive(Default)]
pub struct Provisioned {
    /// The paths of the files that they name.
    pub named: BTreeSet<String>,
    /// The paths of the files in folders that they copy.
    pub copied: BTreeSet<String>,
    pub scripts: Vec<Arc<Source>>,
    /// For each script, the commands that are meant for this machine, with their values filled in.
    pub commands: Vec<Arc<Source>>,
    /// The words that scripts are given.
    pub arguments: BTreeSet<String>,
    /// The paths of scripts with a branch that may be meant for other machines.
    pub undecided: BTreeSet<String>,
    /// The files that they change.
    pub edited: Edited,
    /// The settings that `sed` puts into other files, by script and target.
    pub settings: BTreeMap<(String, String), Generated>,
}

pub struct Machine<'a> {
    pub tree: &'a Tree<'a>,
    pub vagrantfile: &'a str,
    pub name: &'a str,
    pub address: Option<&'a String>,
    /// By its path on the machine, each synced folder of the project.
    pub folders: BTreeMap<String, String>,
    pub bytes: &'a mut usize,
    pub done: Provisioned,
}

fn quoted(value: &Value) -> String {
    let text = printed(value).filter(|text| !text.contains(['\'', '\n']));
    format!("'{}'", text.as_deref().unwrap_or(UNKNOWN))
}

/// The commands that give a script its arguments and variables.
fn preamble(arguments: &Value, variables: &Value) -> String {
    let listed = || Vec::from_iter(data::list(arguments).iter().map(quoted)).join(" ");
    let variables =
        data::entries(variables).map(|(name, value)| format!("\n{name}={}", quoted(value)));
    format!(
        "set -- {}{}",
        printed(arguments).unwrap_or_else(listed),
        String::from_iter(variables)
    )
}

/// Whether a command cannot configure a daemon.
fn is_harmless(words: &[String]) -> bool {
    words
        .first()
        .is_none_or(|program| is_among(program, HARMLESS))
        && !words
            .iter()
            .any(|word| word.starts_with('>') && !word.starts_with(">&"))
}

impl Machine<'_> {
    pub fn provision(&mut self, provisioner: &Provisioner) {
        let option = |key: &str| provisioner.options.get(key).unwrap_or(&Value::Null);
        let preamble = preamble(option("args"), option("env"));
        self.done.arguments.extend(
            preamble
                .split([' ', '\n', '=', '\'', '"'])
                .map(str::to_owned),
        );
        if let Some(text) = option("inline").as_str() {
            self.run(self.vagrantfile, text, provisioner.line, &preamble, 0);
        } else if let Some(script) = option("path").as_str().and_then(|path| self.file(path)) {
            self.run(&script.path, &script.text, 1, &preamble, 0);
        } else if option("source").is_string() {
            let [from, to] = ["source", "destination"].map(|key| quoted(option(key)));
            self.run(
                self.vagrantfile,
                &format!("cp {from} {to}"),
                1,
                &preamble,
                0,
            );
        }
    }

    /// Applies the edits of its scripts to the files that they name.
    pub fn finish(mut self, room: &mut usize) -> Provisioned {
        let find = |word: &str| self.tree.read("", self.done.named.get(&self.path(word)?)?);
        let mut editor = Editor::new(&find, room);
        for script in &self.done.scripts {
            editor.run(&script.text, &HashMap::new(), true);
        }
        self.done.edited = editor.finish(self.name);
        self.done
    }

    /// The path in the project that a word may stand for.
    fn path(&self, word: &str) -> Option<String> {
        (word.len() <= MAX_PATH).then_some(())?;
        let synced = word
            .rmatch_indices('/')
            .find_map(|(at, _)| Some(format!("{}{}", self.folders.get(&word[..at])?, &word[at..])));
        let relative = synced
            .as_deref()
            .or(word.strip_prefix("/vagrant/"))
            .unwrap_or(word);
        Some(joined(folder(self.vagrantfile), relative))
            .filter(|path| !relative.starts_with('/') && path != self.vagrantfile)
    }

    fn file(&mut self, word: &str) -> Option<Arc<Source>> {
        let path = self.path(word).filter(|_| *self.bytes <= MAX_BYTES)?;
        self.tree
            .read("", &path)
            .inspect(|file| *self.bytes += file.text.len())
    }

    /// A line with the results of the commands that look up the name or the address of the machine.
    fn identified(&self, line: &str) -> String {
        if let Some(((variable, command), address)) = line.split_once('=').zip(self.address)
            && command.trim_start_matches('"').starts_with(['$', '`'])
            && ["ip", "addr", "address"]
                .iter()
                .any(|end| variable.to_lowercase().ends_with(end))
            && contains_any(&command.to_lowercase(), &OWN_ADDRESS)
        {
            return format!("{variable}={address}");
        }
        OWN_NAME.iter().fold(line.to_owned(), |line, own| {
            line.replace(own, "${HOSTNAME}")
        })
    }

    /// Follows a script that begins in line `first` of the file at `path`.
    fn run(&mut self, path: &str, text: &str, first: usize, preamble: &str, depth: usize) {
        *self.bytes += text.len() + preamble.len();
        if *self.bytes > MAX_BYTES || depth > MAX_DEPTH {
            return;
        }
        let mut script = Generated::new(path, false);
        script.push(&format!("{preamble}\nHOSTNAME={}", self.name), first);
        let whole = sourced::with_variables(self.tree, Source::new("", path, text.to_owned()));
        *self.bytes += whole.text.len().saturating_sub(text.len());
        for (line, number) in whole.text.lines().zip(1..) {
            let start = whole.at(number, 0);
            script.push(
                &self.identified(line),
                first + Place::new(&whole, start..start).line() - 1,
            );
        }
        let script = script.into_source(self.name, path);
        let commands = shell::intended(redirects::with_documents(&script));
        *self.bytes += commands
            .iter()
            .flat_map(|(words, _)| words)
            .map(|word| word.text.len() + size_of_val(word))
            .sum::<usize>();
        self.done.scripts.push(Arc::clone(&script));
        let mut intended = Generated::new(path, false);
        for (command, is_intended) in commands {
            let start = command.first().map_or(0, |word| word.span.start);
            let words = Vec::from_iter(command.into_iter().map(|word| word.text));
            if is_intended {
                self.follow(&words, depth);
                let place = Place::new(&script, start..start);
                self.note_settings(&words, &place);
                self.note_copies(&words);
                intended.push(&words.join(" "), place.line());
            } else if !is_harmless(&words) {
                self.done.undecided.insert(path.to_owned());
            }
        }
        self.done
            .commands
            .push(intended.into_source(self.name, path));
    }

    /// Notes the files that a command copies with their folder or with a wildcard.
    fn note_copies(&mut self, words: &[String]) -> Option<()> {
        let [program, .., from, _] = words else {
            return None;
        };
        let path = self
            .path(from)
            .filter(|_| is_among(program, "cp rsync") && *self.bytes <= MAX_BYTES)?;
        let inside = format!("{path}/");
        let (start, end) = path.split_once('*').unwrap_or((inside.as_str(), ""));
        for path in self.tree.starting_with(start) {
            *self.bytes += path.len();
            self.done
                .copied
                .extend(path.ends_with(end).then(|| path.clone()));
        }
        Some(())
    }

    /// Notes the whole settings that a `sed -i` writes, which are all that is known of a package's file.
    fn note_settings(&mut self, words: &[String], place: &Place) -> Option<()> {
        let words = Vec::from_iter(words.iter().map(String::as_str));
        let call = Call::of(words.strip_prefix(&["sed"])?);
        let target = *call.inputs.first().filter(|_| call.is_in_place)?;
        for expression in &call.expressions {
            *self.bytes += EDIT_BYTES * expression.split([';', '\n']).count();
            (*self.bytes <= MAX_BYTES).then_some(())?;
            let lines = Edit::all(expression, call.is_extended)?
                .into_iter()
                .map(|edit| edit.replacement);
            for line in lines.filter(|line| {
                line.starts_with(char::is_alphabetic)
                    && line.contains(['=', ' '])
                    && !line.contains('$')
            }) {
                let file = self
                    .done
                    .settings
                    .entry((place.source.path.clone(), target.to_owned()));
                file.or_insert_with(|| Generated::new(target, true))
                    .push(&line, place.line());
            }
        }
        Some(())
    }

    /// Notes the files that a command names, and follows the script that it runs.
    fn follow(&mut self, words: &[String], depth: usize) {
        for (at, word) in words.iter().enumerate() {
            let parts = word.split(|c: char| c.is_whitespace() || "\"'=,;()[]<>".contains(c));
            for part in parts.filter(|part| part.contains(['.', '/'])) {
                let Some(file) = self.file(part) else {
                    continue;
                };
                if file.shape() != Shape::Script {
                    self.done.named.insert(file.path.clone());
                } else if !is_among(&words[0], "chmod chown dos2unix sed") {
                    let is_copied = is_among(&words[0], "cp mv install ln");
                    let arguments = words[at + 1..]
                        .iter()
                        .filter(|_| !is_copied)
                        .cloned()
                        .collect();
                    self.run(
                        &file.path,
                        &file.text,
                        1,
                        &preamble(&arguments, &Value::Null),
                        depth + 1,
                    );
                }
            }
        }
    }
}
