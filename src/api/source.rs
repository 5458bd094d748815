//! Where an input comes from: a file, a shipped design or a text in memory.

use super::Error;
#[cfg(feature = "files")]
use quorate_core::scenario::disk::{self, DiskFiles};
use quorate_core::scenario::library::NO_PROFILE;
#[cfg(not(feature = "files"))]
use quorate_core::scenario::library::ShippedFiles;
use quorate_core::scenario::nearest::suggestion;
use quorate_core::scenario::template::TEMPLATES;
use quorate_core::scenario::{Files, stack};
use std::fmt;
use std::path::{Path, PathBuf};
use std::sync::Arc;

/// Files that several threads can read.
pub(crate) type SharedFiles = Arc<dyn Files + Send + Sync>;

/// The text of a scenario, a study or a fault script, and where the files that it names are found.
#[derive(Clone)]
pub struct Source {
    name: String,
    text: Arc<str>,
    folder: PathBuf,
    /// If set, files are looked up here instead of on the disk.
    files: Option<SharedFiles>,
    is_template: bool,
}

impl Source {
    /// A copy with an edited text.
    pub(super) fn with_text(&self, text: String) -> Source {
        Source {
            text: text.into(),
            is_template: false,
            ..self.clone()
        }
    }

    /// Reads a file, or else a shipped design such as `@full-copy/4-node`, a template such as `galera` or a
    /// stack such as `haproxy+app+galera`. Paths in a file are relative to its folder. Without the `files`
    /// feature no file can be read.
    pub fn from_path(path: impl AsRef<Path>) -> Result<Source, Error> {
        let path = path.as_ref();
        let name = path.display().to_string();
        if (!path.exists() || path.is_dir())
            && let Some(text) = stack::scenario(name.trim_start_matches('@'), true)
        {
            let text = text.map_err(|error| Error::invalid(*error))?;
            return Ok(Source {
                is_template: true,
                ..Source::from_text(name, text)
            });
        }
        #[cfg(feature = "files")]
        let text = disk::read_text(path);
        #[cfg(not(feature = "files"))]
        let text = ShippedFiles(String::new()).read(&name);
        match text {
            Ok(text) => Ok(Source::from_text(name, text).in_folder(path.parent().unwrap_or(path))),
            Err(mut message) => {
                if !name.contains(['.', '/', '@'])
                    && !path.exists()
                    && let Some(hint) =
                        suggestion(&name, TEMPLATES.iter().map(|template| template.name))
                {
                    message += &format!("; nor is it a template: {hint}");
                }
                Err(Error::File {
                    path: name,
                    message,
                })
            }
        }
    }

    /// Whether the source is a template or a stack, whose size the user has not chosen.
    pub(crate) fn is_template(&self) -> bool {
        self.is_template
    }

    /// Without a profile, a template states its own failure rates.
    pub(crate) fn for_profile(mut self, profile: Option<&str>) -> Source {
        if self.is_template
            && profile == Some(NO_PROFILE)
            && let Some(Ok(text)) = stack::scenario(self.name.trim_start_matches('@'), false)
        {
            self.text = text.into();
        }
        self
    }

    /// A text in memory. Errors refer to it as `name`, and paths in it are relative to the working
    /// folder.
    pub fn from_text(name: impl Into<String>, text: impl Into<String>) -> Source {
        Source {
            name: name.into(),
            text: text.into().into(),
            folder: PathBuf::new(),
            files: None,
            is_template: false,
        }
    }

    /// Makes the paths in the text relative to `folder`.
    #[must_use]
    pub fn in_folder(mut self, folder: impl Into<PathBuf>) -> Source {
        self.folder = folder.into();
        self
    }

    /// Looks up the files that a scenario names in `files`, and never on the disk.
    #[must_use]
    pub fn with_files(mut self, files: impl Files + Send + Sync + 'static) -> Source {
        self.files = Some(Arc::new(files));
        self
    }

    /// The path, or the name that was given to the text.
    pub fn name(&self) -> &str {
        &self.name
    }

    /// The text.
    pub fn text(&self) -> &str {
        &self.text
    }

    /// The folder in which relative paths start.
    pub(crate) fn folder(&self) -> &Path {
        &self.folder
    }

    /// The files that the text can name. `given` are the caller's profile and override values; a
    /// path among them may also be relative to the working folder.
    pub(crate) fn files<'a>(&self, given: impl Iterator<Item = &'a str>) -> SharedFiles {
        let files = self
            .files
            .clone()
            .unwrap_or_else(|| default_files(self.folder(), given));
        #[cfg(feature = "history")]
        let files = Arc::new(quorate_analysis::analysis::fit_demand::Fitting::new(files));
        files
    }
}

#[cfg(feature = "files")]
fn default_files<'a>(folder: &Path, given: impl Iterator<Item = &'a str>) -> SharedFiles {
    Arc::new(DiskFiles::in_folder(folder, given))
}

#[cfg(not(feature = "files"))]
fn default_files<'a>(folder: &Path, _given: impl Iterator<Item = &'a str>) -> SharedFiles {
    let folder = folder.to_string_lossy();
    Arc::new(ShippedFiles(folder.trim_start_matches('@').to_owned()))
}

impl fmt::Debug for Source {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Source")
            .field("name", &self.name)
            .finish_non_exhaustive()
    }
}
