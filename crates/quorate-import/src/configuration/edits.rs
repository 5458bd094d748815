//! The files that scripts make from others with `cp`, `sed` and `envsubst`.

use super::file::File;
use super::intake::{Intake, label};
use super::secret::has_secret;
use super::source::{Generated, Source, file_name};
use super::syntax::placeholders::{as_variables, is_placeholder};
use super::syntax::redirects;
use super::syntax::sed::{Call, Edit};
use super::syntax::shape::{extension, is_among};
use super::syntax::shell::{self, LITERAL_DOLLAR};
use super::syntax::statements::Word;
use std::collections::{BTreeMap, BTreeSet, HashMap};
use std::sync::Arc;

/// The bytes that one step of an import copies and searches for all its scripts.
pub(super) const MAX_BYTES: usize = 64 << 20;
/// What a compiled pattern counts as, and a line besides its text.
const PATTERN_BYTES: usize = 16 << 10;
const LINE_BYTES: usize = 32;
const MAX_FOLDER: usize = 256;
const PROGRAMS: &str = "sed cp mv cat envsubst tee echo printf cd perl crudini";
const BACKUPS: &str = "bak backup bkp old orig";
/// Stands for the `$` of a variable or command whose value is not known.
const UNKNOWN: &str = "\u{4}";

/// A copy of an input file.
#[derive(Clone)]
struct WorkingCopy {
    origin: Arc<Source>,
    /// What has become of each line of the origin.
    lines: Vec<String>,
    is_changed: bool,
    /// Whether an edit may have changed a setting, and was not applied.
    is_doubtful: bool,
    /// Whether lines were added or removed, so that `sed` numbers them differently.
    is_renumbered: bool,
    /// The path from which the script last read it.
    read_from: Option<String>,
}

impl WorkingCopy {
    fn size(&self) -> usize {
        self.lines.iter().map(|line| LINE_BYTES + line.len()).sum()
    }
}

/// Follows the scripts of one machine.
pub(super) struct Editor<'a> {
    /// Finds the input file that a script means by a path.
    find: &'a dyn Fn(&str) -> Option<Arc<Source>>,
    room: &'a mut usize,
    /// The paths of input files that a wildcard may match.
    pub mounted: Vec<String>,
    /// The target of the last `cd`.
    folder: String,
    copies: BTreeMap<String, WorkingCopy>,
    /// The copies from which another was made after their last change.
    intermediate: BTreeSet<String>,
    /// The paths of the input files that have a doubtful copy.
    doubtful: BTreeSet<String>,
}

/// What the scripts of one machine leave behind.
#[derive(Default)]
pub(super) struct Edited {
    /// The changed files, by the path of their origin.
    pub files: BTreeMap<String, Vec<File>>,
    /// The paths of the files whose edits were not all applied.
    pub doubtful: BTreeSet<String>,
}

impl<'a> Editor<'a> {
    pub fn new(find: &'a dyn Fn(&str) -> Option<Arc<Source>>, room: &'a mut usize) -> Editor<'a> {
        Editor {
            find,
            room,
            mounted: Vec::new(),
            folder: String::new(),
            copies: BTreeMap::new(),
            intermediate: BTreeSet::new(),
            doubtful: BTreeSet::new(),
        }
    }

    /// Follows a script. If it may not run at all, it only fills in placeholders.
    pub fn run(&mut self, script: &str, variables: &HashMap<String, String>, runs: bool) {
        let text = script
            .split_inclusive('\n')
            .map(shell::unambiguous)
            .collect();
        let lines = redirects::with_documents(&Source::new("", "", text));
        let (mut piped, mut printed) = (None, None);
        self.folder.clear();
        for (line, is_certain) in shell::reached(&lines, variables.clone()) {
            let words = Vec::from_iter(line.iter().map(|word| word.text.as_str()));
            if let [.., "-c", inner] = words[..]
                && inner.contains("sed ")
            {
                inner.split([' ', ';']).for_each(|path| self.doubt(path));
            }
            let start = words
                .iter()
                .position(|word| is_among(file_name(word), PROGRAMS));
            piped =
                start.and_then(|at| self.command(&words[at..], piped.take(), runs && is_certain));
            printed = redirects::output(&line)
                .map(|(text, ..)| text)
                .or(printed.filter(|_| words.contains(&"tee")));
            self.append(&line, printed.as_deref(), runs && is_certain);
        }
    }

    /// Follows a command that appends to a copy.
    fn append(&mut self, line: &[Word], text: Option<&str>, is_certain: bool) -> Option<()> {
        let (path, appends) = redirects::target(line)?;
        (appends && self.copies.contains_key(&self.key(&path))).then_some(())?;
        let mut copy = self.read(&path)?;
        match text.filter(|_| is_certain) {
            Some(text) => {
                copy.lines.extend(
                    text.split_terminator(['\n', '\r'])
                        .map(|line| line.replace(LITERAL_DOLLAR, "$")),
                );
                copy.is_changed = true;
            }
            None => copy.is_doubtful |= !text.is_some_and(has_secret),
        }
        self.write(&path, copy);
        Some(())
    }

    /// Notes that a file is changed in a way that is not followed.
    fn doubt(&mut self, path: &str) {
        let origin = self.read(path).map(|copy| copy.origin.path.clone());
        self.doubtful.extend(origin);
    }

    /// The path under which a copy is kept.
    fn key(&self, path: &str) -> String {
        match path.starts_with(['/', '$', '~']) {
            true => path.to_owned(),
            false => format!("{}{}", self.folder, path.trim_start_matches("./")),
        }
    }

    /// The paths that a word with at most one `*` stands for.
    fn matching(&mut self, word: &str) -> BTreeSet<String> {
        let pattern = self.key(word);
        let bytes = pattern.len() * (self.copies.len() + self.mounted.len());
        let Some((start, end)) = pattern.split_once('*').filter(|_| self.fits(bytes)) else {
            return [word.to_owned()].into();
        };
        let fits = |path: &&String| {
            path.strip_prefix(start)
                .and_then(|rest| rest.strip_suffix(end))
                .is_some_and(|name| !name.contains('/'))
        };
        self.copies
            .keys()
            .chain(&self.mounted)
            .filter(fits)
            .cloned()
            .collect()
    }

    /// Returns what the command prints.
    fn command(
        &mut self,
        words: &[&str],
        piped: Option<WorkingCopy>,
        is_certain: bool,
    ) -> Option<WorkingCopy> {
        let (arguments, mut target) = without_redirections(&words[1..]);
        let paths = Vec::from_iter(
            arguments
                .iter()
                .copied()
                .filter(|word| !word.starts_with('-')),
        );
        let output = match (file_name(words[0]), &paths[..]) {
            ("cd", [folder]) if folder.starts_with('/') && folder.len() <= MAX_FOLDER => {
                self.folder = format!("{}/", folder.trim_end_matches('/'));
                return None;
            }
            ("perl" | "crudini", _) if !arguments.contains(&"--get") => {
                paths.iter().for_each(|path| self.doubt(path));
                return None;
            }
            ("cp" | "mv", [from, to]) => {
                let Some(copy) = self.read(from) else {
                    self.doubt(to);
                    return None;
                };
                match file_name(to).trim_matches('.').contains('.') {
                    true => self.write(to, copy),
                    false => self.write(
                        &format!("{}/{}", to.trim_end_matches('/'), file_name(from)),
                        copy,
                    ),
                }
                return None;
            }
            ("sed", _) => {
                let call = Call::of(&arguments);
                if call.is_in_place {
                    for word in &call.inputs {
                        for path in self.matching(word) {
                            if let Some(copy) = self.read(&path) {
                                let copy = self.sed(&call, copy, is_certain);
                                self.write(&path, copy);
                            }
                        }
                    }
                    return None;
                }
                let input = call.inputs.first().map_or(piped, |path| self.read(path))?;
                self.sed(&call, input, is_certain)
            }
            ("tee", [path]) if arguments.len() == 1 => {
                target = Some(path);
                piped?
            }
            ("cat", [path]) | ("envsubst", [.., path]) => self.read(path)?,
            ("envsubst", []) => piped?,
            _ => return None,
        };
        let Some(target) = target else {
            return Some(output);
        };
        self.write(target, output);
        None
    }

    /// Counts bytes against the limit; false once it is reached.
    fn fits(&mut self, bytes: usize) -> bool {
        *self.room = self.room.saturating_sub(bytes);
        *self.room > 0
    }

    fn read(&mut self, path: &str) -> Option<WorkingCopy> {
        if *self.room == 0 {
            return None;
        }
        let copy = match self.copies.get(&self.key(path)) {
            Some(copy) => copy.clone(),
            None => {
                let origin = (self.find)(path)?;
                WorkingCopy {
                    lines: origin.text.lines().map(str::to_owned).collect(),
                    origin,
                    is_changed: false,
                    is_doubtful: false,
                    is_renumbered: false,
                    read_from: None,
                }
            }
        };
        if !self.fits(copy.size()) {
            self.doubtful.insert(copy.origin.path.clone());
        }
        Some(WorkingCopy {
            read_from: Some(self.key(path)),
            ..copy
        })
    }

    fn write(&mut self, path: &str, copy: WorkingCopy) {
        if copy.is_doubtful {
            self.doubtful.insert(copy.origin.path.clone());
        }
        let path = self.key(path);
        if !is_among(extension(&path), BACKUPS) {
            self.intermediate.extend(copy.read_from.clone());
        }
        self.intermediate.remove(&path);
        self.copies.insert(path, copy);
    }

    fn sed(&mut self, call: &Call<'_>, mut copy: WorkingCopy, is_certain: bool) -> WorkingCopy {
        for expression in &call.expressions {
            let edits = self
                .fits(PATTERN_BYTES)
                .then(|| Edit::all(&marked(expression), call.is_extended))
                .flatten()
                .filter(|_| !call.is_unsupported);
            copy.is_doubtful |= edits.is_none();
            for edit in edits.iter().flatten() {
                match self.fits(PATTERN_BYTES + copy.size()) {
                    true => self.edit(edit, &mut copy, is_certain),
                    false => copy.is_doubtful = true,
                }
            }
        }
        copy
    }

    fn edit(&mut self, edit: &Edit, copy: &mut WorkingCopy, is_certain: bool) {
        copy.is_doubtful |= edit.number.is_some() && copy.is_renumbered;
        for (index, line) in copy.lines.iter_mut().enumerate() {
            let Some(found) = edit.find(index + 1, line) else {
                continue;
            };
            let (is_blank, is_known) = (is_blank(found), !edit.replacement.contains(UNKNOWN));
            // A placeholder is filled in on every path through the script, or shows that its value is unknown.
            let result = (is_known && (is_certain || is_blank) && self.fits(0))
                .then(|| edit.apply(line))
                .flatten();
            match result {
                Some(result) => {
                    copy.is_doubtful |= !self.fits(result.len()) || !is_certain;
                    copy.is_changed |= result != *line;
                    copy.is_renumbered |= result.is_empty() || result.contains('\n');
                    *line = result;
                }
                None => copy.is_doubtful |= (is_known || !is_blank) && !has_secret(line),
            }
        }
    }

    /// The result, as files of `host`.
    pub fn finish(mut self, host: &str) -> Edited {
        let (mut files, mut seen) = (BTreeMap::<_, Vec<_>>::new(), BTreeSet::new());
        for (path, copy) in &self.copies {
            if copy.is_changed
                && !self.intermediate.contains(path)
                && !is_among(extension(path), BACKUPS)
                && seen.insert(&copy.lines)
                && let Some(file) = filled(&copy.lines, &copy.origin, path, host)
            {
                if copy.lines.iter().any(|line| is_unfilled(line)) {
                    self.doubtful.insert(copy.origin.path.clone());
                }
                files
                    .entry(copy.origin.path.clone())
                    .or_default()
                    .push(file);
            }
        }
        Edited {
            files,
            doubtful: self.doubtful,
        }
    }
}

/// Reads the lines of a template as the file `target`. Appended lines point at its end.
pub(super) fn filled(
    lines: &[impl AsRef<str>],
    origin: &Source,
    target: &str,
    host: &str,
) -> Option<File> {
    let (mut text, last) = (
        Generated::new(target, false),
        origin.text.lines().count().max(1),
    );
    for (index, line) in lines.iter().enumerate() {
        text.push(&as_variables(line.as_ref()), last.min(index + 1));
    }
    let mut file = File::read(&text.into_source(host, &origin.path))?;
    // The daemon may never see this text, so a syntax error is not certain.
    file.problems.clear();
    (file.format.name != "compose").then_some(file)
}

impl Edited {
    /// Replaces files by their edited versions. One with includes stays, as these would be lost.
    pub fn replace(&mut self, files: &mut Vec<File>) {
        for file in files.iter() {
            let has_includes =
                (file.root).any_inside(&|item| item.place.source.path != file.path());
            if has_includes && self.files.remove(file.path()).is_some() {
                self.doubtful.insert(file.path().to_owned());
            }
        }
        files.retain(|file| !self.files.contains_key(file.path()));
        files.extend(std::mem::take(&mut self.files).into_values().flatten());
    }
}

/// Records a guess about those of the doubtful files that are imported.
pub(super) fn report(intake: &mut Intake<'_>, doubtful: &BTreeSet<String>) {
    let paths = intake
        .files
        .iter()
        .map(File::path)
        .filter(|path| doubtful.contains(*path));
    let names = paths.map(label).collect();
    intake.assume_about_all("file-edited", names);
}

/// Whether the text that an edit replaces is a placeholder, such as `NODE_ID`.
fn is_blank(text: &str) -> bool {
    is_placeholder(text) || text.contains('_') && !text.contains(char::is_lowercase)
}

/// Whether a setting still has a placeholder such as `__ID__`.
fn is_unfilled(line: &str) -> bool {
    let setting = line.split('#').next().unwrap_or_default();
    setting
        .split([' ', '=', ':', '"'])
        .any(|word| word.starts_with("__") && word.ends_with("__"))
        && !has_secret(line)
}

/// An expression as `sed` gets it, with [`UNKNOWN`] for what the shell expands first.
fn marked(expression: &str) -> String {
    let mut parts = expression.split('$');
    let mut text = parts.next().unwrap_or_default().to_owned();
    for part in parts {
        let is_expanded = part.starts_with(|c: char| c.is_alphanumeric() || "_{(".contains(c));
        text.extend([if is_expanded { UNKNOWN } else { "$" }, part]);
    }
    text.replace('`', UNKNOWN).replace(LITERAL_DOLLAR, "$")
}

/// The arguments, with a redirected input among them, and the file that the output replaces.
fn without_redirections<'a>(words: &[&'a str]) -> (Vec<&'a str>, Option<&'a str>) {
    let (mut arguments, mut target, mut words) = (Vec::new(), None, words.iter().copied());
    while let Some(word) = words.next() {
        match word.strip_prefix('>') {
            Some("") => target = words.next(),
            Some(">") => _ = words.next(),
            Some(path) => target = Some(path).filter(|path| !path.starts_with(['>', '&'])),
            None if word == "<" || word.starts_with("2>") => {}
            None => arguments.push(word.trim_start_matches('<')),
        }
    }
    (arguments, target.filter(|path| !path.starts_with("/dev/")))
}
