//! Finds configuration files on disk and assigns each to its host. The input may be a copy of each
//! host's /etc, one host's own, an unpacked support report, or single files.

use super::assumption::Assumption;
use super::audit::Setup;
use super::audit::key_files::KeyFiles;
use super::hints::{Hint, Hints};
use super::intake::{Tree, folder, is_in_etc, joined};
use super::site::{ClusterConfig, File};
use super::source::Source;
use super::syntax::shape::{extension, is_among, is_backup};
use super::{assemble, formats};
use crate::diagnostic::Diagnostic;
use crate::scenario::encoding;
use encoding_rs::EUC_KR;
use glob::Pattern;
use std::collections::{BTreeMap, BTreeSet};
use std::io::{self, ErrorKind, Read};
use std::path::{Component, Path, PathBuf};
use walkdir::WalkDir;

/// Larger files are skipped.
const MAX_BYTES: u64 = 8 << 20;
/// The format of a file is recognised from this many bytes at its start.
const HEAD: usize = 64 << 10;
/// Folders whose parent is the root of a host.
const ROOTS: [&str; 12] = [
    "etc",
    "sos_commands",
    "usr",
    "lib",
    "var",
    "run",
    "opt",
    "srv",
    "root",
    "home",
    "boot",
    "proc",
];

/// Folders of tools, dependencies and caches. `alternatives` has thousands of links to programs.
const FOREIGN_FOLDERS: &str = ".git .hg .svn .github .circleci .idea .vscode .gradle .terraform .vagrant .tox .venv \
    node_modules site-packages __pycache__ __MACOSX ansible_collections alternatives";
/// Files that nobody expects to be read, and that are skipped without a note.
const MEDIA: &str = "png jpg jpeg gif svg webp bmp ico drawio excalidraw pdf doc docx ppt pptx xls xlsx mp4 mov \
    ttf otf eot woff woff2 class jar pyc so dll exe deb rpm jks p12 gpg lock DS_Store";
const SAMPLES: &str = "sample example dist template";
const CONFIGURATIONS: &str = "conf cnf cfg res ini yml yaml json hcl properties service";

/// Whether the name of a file shows that no daemon reads it.
fn is_left_over(path: &Path) -> bool {
    let whole = path.to_string_lossy();
    let name = path.file_name().unwrap_or_default().to_string_lossy();
    let is_drop_in = folder(&whole).ends_with(".d");
    if is_among(extension(&name), CONFIGURATIONS) {
        // A daemon reads `x-old.conf` too, if it reads the whole folder.
        return !is_drop_in
            && name
                .rsplit_once('.')
                .is_some_and(|(stem, _)| is_backup(stem));
    }
    // In a repository `x.conf.backup` may be the file of the backup node.
    let is_variant = name.match_indices(['.', '-', '_']).any(|(at, _)| {
        let (base, suffix) = name.split_at(at);
        let is_dated =
            suffix.matches(char::is_numeric).count() >= 6 && suffix[1..].starts_with("20");
        is_among(extension(base), CONFIGURATIONS)
            && (is_drop_in
                || (is_in_etc(&whole) || is_dated || suffix == ".default")
                    && path.with_file_name(base).exists())
    });
    is_variant
        || is_backup(&name)
        || is_among(extension(&name), SAMPLES)
        || name.contains(".dpkg-")
        || name.contains(".ucf-")
}

/// Whether the user excludes a path. A pattern is relative to the working directory, or to any folder
/// from `root` down.
fn is_excluded(path: &Path, root: &Path, hints: &Hints) -> bool {
    let names = |excluded: &Path| {
        let pattern = Pattern::new(
            excluded
                .to_string_lossy()
                .trim_start_matches("./")
                .trim_end_matches('/'),
        );
        let bases = path
            .ancestors()
            .skip(1)
            .take_while(|base| base.starts_with(root));
        let mut ends = bases
            .filter_map(|base| path.strip_prefix(base).ok())
            .chain([path]);
        pattern.is_ok_and(|pattern| ends.any(|end| pattern.matches_path(end)))
            || excluded
                .canonicalize()
                .is_ok_and(|one| path.canonicalize().is_ok_and(|other| one == other))
    };
    hints
        .excluded
        .iter()
        .find(|hint| names(&hint.value))
        .map(Hint::used)
        .is_some()
}

/// A file that was not read, and why.
#[derive(Debug)]
pub struct Skipped {
    /// The path.
    pub file: String,
    /// The reason.
    pub why: Diagnostic,
}

/// The result of a search.
pub struct Gathered {
    /// The scripts beside the files, for the audit.
    #[doc(hidden)]
    pub setup: Setup,
    /// The recognised files, by host.
    pub site: ClusterConfig,
    /// What was assumed to assign them.
    #[doc(hidden)]
    pub assumptions: Vec<Assumption>,
    /// Files that could not be read.
    pub skipped: Vec<Skipped>,
    /// The number of files in no known format.
    pub others: usize,
}

/// A file below one of the given paths.
struct Candidate {
    path: PathBuf,
    /// The components of its path below the given one.
    inside: Vec<String>,
    /// The host, if the caller named it.
    host: Option<String>,
}

/// Reads all configuration files below `paths`, and below the paths of named `hosts`.
pub fn gather(paths: &[PathBuf], hosts: &[(String, PathBuf)], hints: &Hints) -> Gathered {
    let mut tree = Tree {
        hosts: BTreeMap::new(),
        unreadable: Vec::new(),
        shapes: Default::default(),
        load: &|path| Some(text(&std::fs::read(path).ok()?)),
    };
    let mut skipped = Vec::new();
    let mut others = 0;
    let mut key_files = KeyFiles::default();
    let mut files = Vec::new();
    let mut unread = Vec::new();
    let mut left_over = BTreeSet::new();
    let hosts = Vec::from_iter(
        hosts
            .iter()
            .map(|(host, path)| (host, spelt_as_below(paths, path))),
    );
    let given = paths.iter().chain(hosts.iter().map(|(_, path)| path));
    let roots = Vec::from_iter(given.filter_map(|path| path.canonicalize().ok()));
    let named = hosts.iter().map(|(host, path)| (Some(host.as_str()), path));
    for (host, path) in paths.iter().map(|path| (None, path)).chain(named) {
        let found = walk((path, &roots), host, hints, &mut skipped);
        let owners = owners(path, &found);
        for (one, owner) in found.iter().zip(owners) {
            // A file that the user assigns to a host must not add a second machine.
            if host.is_none() && hosts.iter().any(|(_, named)| one.path.starts_with(named)) {
                continue;
            }
            key_files.add(&owner, &one.path);
            let file = read(&one.path, &owner);
            if file.is_ok() {
                (tree.hosts).insert(one.path.to_string_lossy().into_owned(), owner);
            }
            match file {
                Ok(Some(file)) if !one.inside.is_empty() && is_left_over(&one.path) => {
                    left_over.insert(file.path().to_owned());
                    others += 1;
                }
                Ok(Some(file)) => files.push(file),
                Ok(None) => others += 1,
                Err(why) => {
                    let file = one.path.display().to_string();
                    unread.extend(formats::recognise(&file, "").map(|format| format.name));
                    skipped.push(Skipped { file, why });
                }
            }
        }
    }
    for path in paths.iter().chain(hosts.iter().map(|(_, path)| path)) {
        add_referenced(&path.to_string_lossy(), hints, &mut tree, &mut files);
    }
    tree.unreadable = Vec::from_iter(skipped.iter().map(|skip| skip.file.clone()));
    let (mut site, assumptions, runs, declared) = assemble::site(files, &tree, hints);
    site.unread = unread;
    // A container may mount any name, and a file may include it.
    for file in site.files() {
        file.root
            .walk(&mut |_, item| _ = left_over.remove(&item.place.source.path));
    }
    skipped.extend(left_over.into_iter().map(|file| Skipped {
        file,
        why: Diagnostic::note("skip-left-over"),
    }));
    Gathered {
        setup: Setup::of(&tree, runs, declared, key_files),
        site,
        assumptions,
        skipped,
        others,
    }
}

/// If `path` is a Compose file, adds what it refers to within its own folder.
fn add_referenced(path: &str, hints: &Hints, tree: &mut Tree<'_>, files: &mut Vec<File>) {
    let is_compose = |file: &File| file.format.name == "compose";
    let references = |file: &File| {
        let all = formats::compose::references(&file.root).into_iter();
        Vec::from_iter(all.map(|one| joined(folder(file.path()), &one)))
    };
    let real = |path: &str| Path::new(".").join(path).canonicalize().ok();
    let named = files
        .iter()
        .find(|file| is_compose(file) && file.path() == path);
    let Some((named, root)) = named.zip(real(folder(path))) else {
        return;
    };
    let is_inside = |path: &str| real(path).is_some_and(|path| path.starts_with(&root));
    let host = named.root.place.source.host.clone();
    let (mut pending, mut seen) = (references(named), BTreeSet::new());
    while let Some(start) = pending.pop() {
        if !is_inside(&start) || !seen.insert(real(&start)) {
            continue;
        }
        // A mounted data directory is full of files that nobody expects to be read.
        let place = (&*Path::new(".").join(&start), std::slice::from_ref(&root));
        for one in walk(place, None, hints, &mut Vec::new()) {
            let path = joined(&start, &one.inside.join("/"));
            if !tree.hosts.contains_key(&path)
                && is_inside(&path)
                && let Ok(file) = read(Path::new(&path), &host)
            {
                tree.hosts.insert(path, host.clone());
                match file {
                    Some(file) if is_compose(&file) => pending.extend(references(&file)),
                    file => files.extend(file.filter(|_| !is_left_over(&one.path))),
                }
            }
        }
    }
}

/// A path as a search of `roots` would spell it, if it lies below one of them.
fn spelt_as_below(roots: &[PathBuf], path: &Path) -> PathBuf {
    let below = |root: &PathBuf| {
        let whole = path.canonicalize().ok()?;
        let mut spelt = root.clone();
        spelt.extend(whole.strip_prefix(root.canonicalize().ok()?).ok()?);
        Some(spelt)
    };
    roots
        .iter()
        .find_map(below)
        .unwrap_or_else(|| path.to_owned())
}

/// The files below `path`. Links are followed only to places below `roots`, which are canonical.
fn walk(
    (path, roots): (&Path, &[PathBuf]),
    host: Option<&str>,
    hints: &Hints,
    skipped: &mut Vec<Skipped>,
) -> Vec<Candidate> {
    let mut found = Vec::new();
    let start = path.canonicalize().unwrap_or(path.to_owned());
    let leads_back = |entry: &walkdir::DirEntry| {
        let target = entry.path_is_symlink().then(|| entry.path().canonicalize());
        target.is_some_and(|target| target.is_ok_and(|target| start.starts_with(target)))
    };
    let leads_out = |entry: &walkdir::DirEntry| {
        let is_inside = |target: PathBuf| roots.iter().any(|root| target.starts_with(root));
        entry.path_is_symlink() && !entry.path().canonicalize().is_ok_and(is_inside)
    };
    let mut entries = WalkDir::new(path)
        .follow_links(true)
        .sort_by_file_name()
        .into_iter()
        .filter_entry(|entry| {
            let name = entry.file_name().to_string_lossy();
            let is_foreign = match entry.file_type().is_dir() {
                true => is_among(&name, FOREIGN_FOLDERS),
                false => is_among(extension(&name), MEDIA),
            };
            (entry.depth() == 0 || !is_foreign) && !is_excluded(entry.path(), path, hints)
        });
    while let Some(entry) = entries.next() {
        let mut skip = |file: &Path, why: Diagnostic| {
            skipped.push(Skipped {
                file: file.display().to_string(),
                why,
            });
        };
        let entry = match entry {
            Ok(entry) => entry,
            Err(error) => {
                let file = error.path().unwrap_or(path).to_path_buf();
                match error.io_error() {
                    // The only error that is not one of I/O.
                    None => skip(&file, Diagnostic::note("skip-link-cycle")),
                    // Units are enabled by links into packages, which a copy of /etc lacks.
                    Some(error) if error.kind() == ErrorKind::NotFound => {
                        let format = formats::recognise(&file.to_string_lossy(), "");
                        if format.is_some_and(|format| format.name != "systemd") {
                            skip(&file, Diagnostic::note("skip-broken-link"));
                        }
                    }
                    Some(error) => skip(&file, unreadable(error)),
                }
                continue;
            }
        };
        let is_cycle = entry.depth() > 0 && entry.file_type().is_dir() && leads_back(&entry);
        if is_cycle || leads_out(&entry) {
            let why = match is_cycle {
                true => Diagnostic::note("skip-link-cycle"),
                false => Diagnostic::note("skip-link-outside"),
            };
            skip(entry.path(), why);
            if entry.file_type().is_dir() {
                entries.skip_current_dir();
            }
            continue;
        }
        if entry.file_type().is_dir() {
            continue;
        }
        if !entry.file_type().is_file() {
            skip(entry.path(), Diagnostic::note("skip-special-file"));
            continue;
        }
        let inside = entry.path().strip_prefix(path).unwrap_or(entry.path());
        let names = inside.components().filter_map(|part| match part {
            Component::Normal(name) => Some(name.to_string_lossy().into_owned()),
            _ => None,
        });
        found.push(Candidate {
            inside: names.collect(),
            path: entry.into_path(),
            host: host.map(str::to_owned),
        });
    }
    found
}

/// The host of each file.
fn owners(path: &Path, found: &[Candidate]) -> Vec<String> {
    let whole = path.canonicalize().unwrap_or(path.to_owned());
    let name = |path: &Path| {
        path.file_name()
            .map_or(String::new(), |name| name.to_string_lossy().into_owned())
    };
    let own = name(&whole);
    if path.is_file() {
        return found
            .iter()
            .map(|one| one.host.clone().unwrap_or_default())
            .collect();
    }
    // `/etc`, or `web1/etc`: all files are of one host.
    let is_etc = own == "etc";
    let itself = match is_etc {
        true => hostname(&whole).unwrap_or_else(|| name(whole.parent().unwrap_or(&whole))),
        false => own.clone(),
    };
    // Folders with an `etc` in them are hosts.
    let mut hosts: BTreeSet<&[String]> = BTreeSet::new();
    for one in found {
        let folders = &one.inside[..one.inside.len().saturating_sub(1)];
        let root = folders
            .iter()
            .position(|folder| ROOTS.contains(&folder.as_str()));
        hosts.extend(root.map(|at| &folders[..at]));
    }
    // A support report wraps everything in one folder.
    let first = found.first().and_then(|one| one.inside.first());
    let is_wrapped = found
        .iter()
        .all(|one| one.inside.len() > 2 && one.inside.first() == first);
    let depth = usize::from(is_wrapped && hosts.is_empty());
    let owner = |one: &Candidate| {
        if let Some(host) = &one.host {
            return host.clone();
        }
        if is_etc {
            return itself.clone();
        }
        let host = hosts
            .iter()
            .filter(|host| one.inside.starts_with(host))
            .max_by_key(|host| host.len());
        match host {
            Some([]) => itself.clone(),
            Some(host) => {
                let folder = host
                    .iter()
                    .fold(path.to_owned(), |path, name| path.join(name));
                let last = host.last().cloned().unwrap_or_default();
                match last.starts_with("sosreport") {
                    true => hostname(&folder.join("etc")).unwrap_or(last),
                    false => last,
                }
            }
            None if one.inside.len() > depth + 1 => one.inside[depth].clone(),
            None => String::new(),
        }
    };
    found.iter().map(owner).collect()
}

fn hostname(etc: &Path) -> Option<String> {
    let file = Some(etc.join("hostname")).filter(|file| !file.is_symlink())?;
    let text = std::fs::read_to_string(file).ok()?;
    let name = text
        .lines()
        .map(str::trim)
        .find(|line| !line.is_empty() && !line.starts_with('#'))?;
    Some(name.split('.').next().unwrap_or(name).to_owned())
}

fn unreadable(error: &io::Error) -> Diagnostic {
    match error.kind() {
        ErrorKind::PermissionDenied => Diagnostic::note("skip-no-permission"),
        _ => Diagnostic::note("skip-read-error").value("error", error.to_string()),
    }
}

/// Reads a file if its format is known. The error is the reason for skipping it.
fn read(path: &Path, host: &str) -> Result<Option<File>, Diagnostic> {
    let failed = |error: io::Error| unreadable(&error);
    let mut file = std::fs::File::open(path).map_err(failed)?;
    let length = file.metadata().map_err(failed)?.len();
    if length > MAX_BYTES {
        return Err(Diagnostic::note("skip-too-large").value("mebibytes", MAX_BYTES >> 20));
    }
    let mut bytes = Vec::with_capacity(HEAD.min(length as usize + 1));
    (&mut file)
        .take(HEAD as u64)
        .read_to_end(&mut bytes)
        .map_err(failed)?;
    let shown = path.to_string_lossy();
    let head = text(&bytes);
    if head.contains('\0') {
        return Err(Diagnostic::note("skip-binary-file"));
    }
    if formats::recognise(&shown, &head).is_none() {
        return Ok(None);
    }
    file.read_to_end(&mut bytes).map_err(failed)?;
    Ok(File::read(&Source::new(host, &shown, text(&bytes))))
}

/// Decodes a file, and converts line ends if they are bare carriage returns.
fn text(bytes: &[u8]) -> String {
    let text = decoded(bytes);
    match text.contains('\r') && !text.contains('\n') {
        true => text.replace('\r', "\n"),
        false => text,
    }
}

/// Tries UTF-8 and UTF-16, then EUC-KR, then Windows-1252. A wrong guess only affects comments.
fn decoded(bytes: &[u8]) -> String {
    if let Ok(text) = encoding::text(bytes.to_vec()) {
        return text;
    }
    let korean = EUC_KR.decode_without_bom_handling_and_without_replacement(bytes);
    match korean {
        Some(text) => text.into_owned(),
        None => encoding_rs::WINDOWS_1252
            .decode_without_bom_handling(bytes)
            .0
            .into_owned(),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn owners_of(root: &str, files: &[&str]) -> Vec<String> {
        let found: Vec<Candidate> = (files.iter())
            .map(|file| Candidate {
                path: Path::new(root).join(file),
                inside: file.split('/').map(str::to_owned).collect(),
                host: None,
            })
            .collect();
        owners(Path::new(root), &found)
    }

    #[test]
    fn hosts_are_the_folders_that_have_an_etc() {
        let files = [
            "db1/etc/mysql/my.cnf",
            "db1/pcs-config.txt",
            "db2/etc/mysql/my.cnf",
        ];
        assert_eq!(owners_of("copies", &files), ["db1", "db1", "db2"]);
        assert_eq!(owners_of("copies/db1", &["etc/mysql/my.cnf"]), ["db1"]);
        assert_eq!(owners_of("copies/db1/etc", &["mysql/my.cnf"]), ["db1"]);
    }

    #[test]
    fn without_one_the_first_folders_are_hosts() {
        let files = ["report/db1/cib.xml", "report/db2/cib.xml"];
        assert_eq!(owners_of("unpacked", &files), ["db1", "db2"]);
        assert_eq!(owners_of("x", &["db1/cib.xml", "pcs.txt"]), ["db1", ""]);
    }
}
