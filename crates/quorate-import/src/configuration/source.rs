//! A file of a host, and places in it.

use std::fmt;
use std::ops::Range;
use std::sync::Arc;

/// The text of one file.
#[derive(Clone)]
pub struct Source {
    /// The host that it comes from.
    pub host: String,
    /// Where it is, as it was found.
    pub path: String,
    /// What it says.
    pub text: String,
    /// Where each line begins.
    lines: Vec<usize>,
    /// Set if its text is the output of the script or template at `path`.
    generated: Option<Generated>,
}

/// A file that a script or template produces.
#[derive(Clone)]
pub(crate) struct Generated {
    /// The path to which it is written.
    target: String,
    text: String,
    /// For each line, the line of the script or template that produces it.
    origins: Vec<usize>,
    /// Whether the real file may have other settings too.
    pub is_partial: bool,
    /// Whether the text only stands for its origin, as a command does for a playbook module.
    pub is_paraphrase: bool,
}

impl Generated {
    pub fn new(target: &str, is_partial: bool) -> Generated {
        Generated {
            target: target.to_owned(),
            text: String::new(),
            origins: Vec::new(),
            is_partial,
            is_paraphrase: false,
        }
    }

    pub fn text(&self) -> &str {
        &self.text
    }

    /// Appends the lines that line `origin` produces.
    pub fn push(&mut self, lines: &str, origin: usize) {
        self.text.extend([lines, "\n"]);
        self.origins.extend(lines.split('\n').map(|_| origin));
    }

    /// A copy with another text for each line, which `edit` gets with its index.
    pub fn map_lines(&self, edit: impl Fn(usize, &str) -> String) -> Generated {
        let mut copy = Generated::new(&self.target, self.is_partial);
        for (index, (line, origin)) in self.text.lines().zip(&self.origins).enumerate() {
            copy.push(&edit(index, line), *origin);
        }
        copy
    }

    /// The file on `host`, whose places point into the script or template at `path`.
    pub fn into_source(mut self, host: &str, path: &str) -> Arc<Source> {
        let mut source = Source::new(host, path, std::mem::take(&mut self.text));
        Arc::make_mut(&mut source).generated = Some(self);
        source
    }
}

impl Source {
    pub(crate) fn is_readme(&self) -> bool {
        self.name().to_lowercase().starts_with("readme")
    }

    /// A file with this text.
    pub fn new(host: &str, path: &str, text: String) -> Arc<Source> {
        let breaks = text.match_indices('\n').map(|(at, _)| at + 1);
        let lines = std::iter::once(0).chain(breaks).collect();
        let (host, path) = (host.to_owned(), path.to_owned());
        Arc::new(Source {
            host,
            path,
            text,
            lines,
            generated: None,
        })
    }

    /// A copy that belongs to another host.
    pub(crate) fn on_host(&self, host: &str) -> Arc<Source> {
        Arc::new(Source {
            host: host.to_owned(),
            ..self.clone()
        })
    }

    /// Its path, or the one to which a script or playbook writes it.
    pub(crate) fn installed_path(&self) -> &str {
        self.generated
            .as_ref()
            .map_or(&self.path, |one| &one.target)
    }

    /// Whether a script, playbook or provisioner produces its text.
    pub(crate) fn is_generated(&self) -> bool {
        self.generated.is_some()
    }

    /// Whether the real file may have other settings too.
    pub(crate) fn is_partial(&self) -> bool {
        self.generated.as_ref().is_some_and(|one| one.is_partial)
    }

    /// The place of its whole text.
    pub(crate) fn whole(self: &Arc<Self>) -> Place {
        Place::new(self, 0..self.text.len())
    }

    /// The place of a line without its text, which a finding therefore does not quote.
    pub(crate) fn unquoted(&self, line: usize) -> Place {
        let mut blank = Generated::new(&self.path, false);
        blank.push("", line);
        blank.into_source(&self.host, &self.path).whole()
    }

    /// The name under which its daemon finds it.
    pub fn name(&self) -> &str {
        file_name(self.installed_path())
    }

    /// The byte at which a line begins, counted from 1, and so many characters further.
    pub fn at(&self, line: usize, characters: usize) -> usize {
        let place = line.saturating_sub(1).min(self.lines.len() - 1);
        let start = self.lines[place];
        let mut rest = self.text[start..].char_indices().skip(characters);
        rest.next().map_or(self.text.len(), |(at, _)| start + at)
    }

    fn line(&self, byte: usize) -> usize {
        self.lines.partition_point(|start| *start <= byte)
    }
}

/// The last part of a path.
pub(crate) fn file_name(path: &str) -> &str {
    path.rsplit('/').next().unwrap_or(path)
}

/// Some bytes of a file.
#[derive(Clone)]
pub struct Place {
    /// The file.
    pub source: Arc<Source>,
    /// From where to where.
    pub span: Range<usize>,
}

impl Place {
    /// The same line, without its text if that is in no file.
    pub(crate) fn as_written(&self) -> Place {
        match &self.source.generated {
            Some(one) if one.is_paraphrase => self.source.unquoted(self.line()),
            _ => self.clone(),
        }
    }

    /// These bytes of a file.
    pub fn new(source: &Arc<Source>, span: Range<usize>) -> Place {
        let source = Arc::clone(source);
        Place { source, span }
    }

    /// The number of its line, from 1.
    pub fn line(&self) -> usize {
        let line = self.source.line(self.span.start);
        let origins = self.source.generated.as_ref().map(|one| &one.origins);
        origins
            .and_then(|all| all.get(line - 1).or(all.last()))
            .map_or(line, |origin| *origin)
    }

    /// The number of its first character in the line, from 1.
    pub fn column(&self) -> usize {
        let start = self.source.lines[self.source.line(self.span.start) - 1];
        1 + self.source.text[start..self.span.start].chars().count()
    }

    /// What stands there.
    pub fn text(&self) -> &str {
        &self.source.text[self.span.clone()]
    }
}

/// `haproxy.cfg:41`: without the folders, which may have names that are nobody's business.
impl fmt::Display for Place {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let name = file_name(&self.source.path);
        write!(f, "{name}:{}", self.line())
    }
}

impl fmt::Debug for Place {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{self}")
    }
}

/// What is wrong in a file. The rest of it is read all the same.
#[derive(Clone, Debug)]
pub struct Problem {
    /// Where.
    pub place: Place,
    /// What, in a sentence.
    pub message: String,
}

impl Problem {
    /// Something that is wrong at a place.
    pub fn new(place: Place, message: impl Into<String>) -> Problem {
        let message = message.into();
        Problem { place, message }
    }
}
