//! Finds claims files, and reads the designs and fault scripts that they name.

use crate::api::{Design, DesignOptions, Diagnostic, Error, Source};
use quorate_analysis::analysis::claims::Scripts;
use quorate_core::scenario::advice::Overrides;
use quorate_core::scenario::claims::circumstances::Catalogue;
use quorate_core::scenario::claims::{self, Binding, ClaimBook, DesignSpec};
use quorate_core::scenario::disk::DiskFiles;
use quorate_core::scenario::faults;
use quorate_core::sort::Sort;
use std::path::{Path, PathBuf};

/// The name of a claims file in a folder.
const FILE: &str = "claims.toml";
/// The folder of fault scripts, beside a claims file.
const SCRIPTS: &str = "faults";

/// A parsed claims file.
pub(super) struct Book {
    pub spec: ClaimBook,
    folder: PathBuf,
}

/// The designs and scripts of a book.
pub(super) struct Inputs {
    /// In the order of [`ClaimBook::designs`].
    pub designs: Vec<Design>,
    pub latent_faults: Vec<LatentFault>,
    pub scripts: Scripts,
}

/// A fault that goes unnoticed until the component is needed, such as a dead fence device.
pub(super) struct LatentFault {
    pub words: String,
    /// For each design, the overrides that cause the fault; empty if it does not apply.
    pub set: Vec<Overrides>,
    /// Each design with these overrides.
    designs: Vec<Design>,
}

impl Book {
    /// Reads the claims files at or below these paths.
    pub fn find(paths: &[&Path]) -> Result<Vec<Book>, Error> {
        if paths.is_empty() {
            return Err(Error::invalid(Diagnostic::error("claims-no-paths")));
        }
        let files: Vec<_> = paths
            .iter()
            .map(|path| files_at(path))
            .collect::<Result<_, _>>()?;
        files
            .iter()
            .flatten()
            .map(|path| Book::read(path))
            .collect()
    }

    fn read(path: &Path) -> Result<Book, Error> {
        let source = Source::from_path(path)?;
        Ok(Book {
            spec: claims::book(source.name(), source.text())?,
            folder: source.folder().to_owned(),
        })
    }

    pub fn inputs(&self) -> Result<Inputs, Error> {
        let load = |spec: &DesignSpec| {
            let options = DesignOptions {
                profile: spec.profile.clone(),
                set: spec.set.clone(),
            };
            let source = Source::from_path(self.folder.join(&spec.scenario)).or_else(|error| {
                Source::from_path(&spec.scenario)
                    .ok()
                    .filter(Source::is_template)
                    .ok_or(error)
            })?;
            // These overrides come from a file, so their paths never start at the working folder.
            let files = DiskFiles::in_folder(source.folder(), std::iter::empty());
            Design::load(source.with_files(files), &options)
        };
        let designs = self.spec.designs.iter().map(load);
        let designs: Vec<Design> = designs.collect::<Result<_, _>>()?;
        Ok(Inputs {
            scripts: self.scripts()?,
            latent_faults: latent_faults(&designs)?,
            designs,
        })
    }

    fn scripts(&self) -> Result<Scripts, Error> {
        let mut names = Vec::new();
        for claim in &self.spec.claims {
            if let Binding::Holds(cases) = &claim.binding {
                cases
                    .iter()
                    .for_each(|case| case.statement.scripts(&mut names));
            }
        }
        let mut scripts = Scripts::new();
        for name in names {
            let file = self
                .folder
                .join(SCRIPTS)
                .join(format!("{}.toml", name.text));
            // A missing file is reported later, at the place where the claim names it.
            if !scripts.contains_key(&name.text) && file.is_file() {
                let source = Source::from_path(file)?;
                let script = faults::script(source.name(), source.text())?;
                scripts.insert(name.text.clone(), (source.text().to_owned(), script));
            }
        }
        Ok(scripts)
    }
}

impl Inputs {
    /// A design, optionally with one of the latent faults.
    pub fn design(&self, index: usize, latent_fault: Option<usize>) -> &Design {
        match latent_fault {
            Some(fault) => &self.latent_faults[fault].designs[index],
            None => &self.designs[index],
        }
    }

    /// The diagnostics of all designs, with and without latent faults.
    pub fn diagnostics(&self) -> impl Iterator<Item = &Diagnostic> {
        let faulty = self.latent_faults.iter().flat_map(|fault| &fault.designs);
        self.designs
            .iter()
            .chain(faulty)
            .flat_map(Design::diagnostics)
    }
}

fn files_at(path: &Path) -> Result<Vec<PathBuf>, Error> {
    if !path.is_dir() {
        return Ok(vec![path.to_owned()]);
    }
    if path.join(FILE).is_file() {
        return Ok(vec![path.join(FILE)]);
    }
    let folder = path.display();
    let error = |message| Error::File {
        path: folder.to_string(),
        message,
    };
    let unreadable = |reason| error(format!("cannot read the folder {folder}: {reason}"));
    let mut files = Vec::new();
    for entry in std::fs::read_dir(path).map_err(unreadable)? {
        files.push(entry.map_err(unreadable)?.path().join(FILE));
    }
    files.retain(|file| file.is_file());
    files.order();
    if files.is_empty() {
        Err(error(format!(
            "there is no {FILE} in {folder} or in the folders below it"
        )))
    } else {
        Ok(files)
    }
}

/// The latent faults of the catalogue that apply to at least one of the designs.
fn latent_faults(designs: &[Design]) -> Result<Vec<LatentFault>, Error> {
    let catalogue = Catalogue::built_in()?;
    let mut faults = Vec::new();
    for entry in 0..catalogue.len() {
        let mut fault = None;
        for (index, design) in designs.iter().enumerate() {
            let Some(circumstance) = catalogue.within(entry, design.scenario())? else {
                continue;
            };
            let fault = fault.get_or_insert_with(|| LatentFault {
                words: circumstance.words,
                set: vec![Vec::new(); designs.len()],
                designs: designs.to_vec(),
            });
            let set = [&design.options().set[..], &circumstance.set].concat();
            fault.designs[index] = design.with_overrides(set)?;
            fault.set[index] = circumstance.set;
        }
        faults.extend(fault);
    }
    Ok(faults)
}
