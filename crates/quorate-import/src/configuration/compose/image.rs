//! What a Dockerfile puts into an image.

use super::project::path_in;
use super::usage::Usage;
use crate::configuration::container::{split, words_of};
use crate::configuration::formats::compose;
use crate::configuration::intake::{Tree, folder, joined};
use crate::configuration::item::Item;
use crate::configuration::source::{Place, Source, file_name};
use crate::configuration::syntax::variables::Substitution;
use crate::data::import;
use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

/// The stages that are copied for later ones. Further ones are moved, which keeps the time linear.
const MAX_SHARED: usize = 32;

#[derive(Clone, Default)]
pub struct Image {
    /// The image that it is built on.
    pub base: String,
    pub dockerfile: Option<Arc<Source>>,
    /// Paths or patterns in the tree, each with its path in the image.
    pub copies: Vec<(String, String)>,
    pub variables: Vec<Item>,
    /// `entrypoint` and `command`, as a Compose file would have them.
    pub start: Vec<Item>,
    /// The paths of `VOLUME`.
    pub volumes: Vec<String>,
    /// The last `WORKDIR`.
    pub directory: Option<String>,
}

/// The image of a service, if a service, script or README builds it, or a folder with its name has a Dockerfile.
pub fn of(
    tree: &Tree<'_>,
    usage: &Usage,
    dockerfiles: &[&str],
    service: &Item,
    all: &[Item],
) -> Image {
    let name = service.text("image");
    let builders = all
        .iter()
        .filter(|one| name.is_some() && one.text("image") == name);
    let build = [service]
        .into_iter()
        .chain(builders)
        .find_map(|one| one.get("build"));
    if let Some((context, path)) = name
        .filter(|_| build.is_none())
        .and_then(|name| usage.build(name))
        && let Some(source) = tree.read(&service.place.source.host, path)
    {
        return read(&source, context, None);
    }
    let (context, file) = match build {
        Some(build) => (
            path_in(build, build.text("context").unwrap_or(&build.value)),
            build.text("dockerfile").or(service.text("dockerfile")),
        ),
        None => match name.and_then(|name| local_folder(dockerfiles, service, name)) {
            Some(context) => (context.to_owned(), None),
            None => return Image::default(),
        },
    };
    let default = dockerfiles.iter().find(|path| folder(path) == context);
    let path = joined(
        &context,
        file.unwrap_or(default.map_or("Dockerfile", |path| file_name(path))),
    );
    match tree.read(&service.place.source.host, &path) {
        Some(source) => read(&source, &context, build),
        None => Image {
            copies: vec![(context, "/".to_owned())],
            ..Image::default()
        },
    }
}

/// The folder `db/primary` for the image `db-primary`. A name with a release is taken to be pulled.
fn local_folder<'a>(dockerfiles: &[&'a str], service: &Item, image: &str) -> Option<&'a str> {
    let last = image.rsplit('/').next()?;
    let (name, tag) = last.split_once(':').unwrap_or((last, ""));
    if image.contains('/') && tag.contains('.') || import::lists(|lists| &lists.official, name) {
        return None;
    }
    let wanted: BTreeSet<&str> = words_of(name).collect();
    let own = folder(&service.place.source.path);
    let mut folders = dockerfiles.iter().map(|path| folder(path));
    let beside = folders
        .clone()
        .find(|one| *one == own && tag.trim_end_matches("latest").is_empty());
    let named = folders.find(|one| {
        one.strip_prefix(own)
            .is_some_and(|rest| words_of(rest).collect::<BTreeSet<_>>() == wanted)
    });
    // The Dockerfile beside the Compose file builds an image that no registry has.
    let is_local = !image.contains('/') && compose::system(service).is_some();
    named.or(beside.filter(|_| is_local))
}

/// The instructions as items, with continued lines joined.
fn instructions(source: &Arc<Source>) -> Vec<Item> {
    let (mut found, mut end, mut continues) = (Vec::<Item>::new(), 0, false);
    for line in source.text.split_inclusive('\n') {
        let span = end..end + line.trim_end().len();
        end += line.len();
        let text = line.trim().trim_end_matches('\\');
        if text.is_empty() || text.starts_with('#') {
            continue;
        }
        match found.last_mut().filter(|_| continues) {
            Some(last) => last.value.extend([" ", text]),
            None => {
                let (key, value) = text.split_once([' ', '\t']).unwrap_or((text, ""));
                found.push(Item::new(
                    &key.to_ascii_uppercase(),
                    value.trim(),
                    source,
                    span,
                ));
            }
        }
        continues = line.trim_end().ends_with('\\');
    }
    found
}

fn read(source: &Arc<Source>, context: &str, build: Option<&Item>) -> Image {
    let arguments = build.into_iter().flat_map(|build| build.all("args"));
    let mut values: BTreeMap<String, String> = (arguments.flat_map(|list| &list.items))
        .map(|item| (item.key.clone(), item.value.clone()))
        .collect();
    let target = build.and_then(|build| build.text("target"));
    let mut stages: BTreeMap<String, Image> = BTreeMap::new();
    let (mut image, mut stage) = (Image::default(), String::new());
    let mut count = 0;
    let mut substitution = Substitution::new();
    for line in instructions(source) {
        if ["CMD", "ENTRYPOINT"].contains(&line.key.as_str()) {
            let key = if line.key == "CMD" {
                "command"
            } else {
                "entrypoint"
            };
            let shell_form = |_| vec!["sh".to_owned(), "-c".to_owned(), line.value.clone()];
            let words = serde_json::from_str(&line.value).unwrap_or_else(shell_form);
            image.start.retain(|item| item.key != key);
            image
                .start
                .extend(words.iter().map(|word| Item::at(key, word, &line.place)));
            continue;
        }
        let text = substitution.text(&line.value, &|name| values.get(name).cloned());
        let mut words: Vec<String> =
            serde_json::from_str(&text).unwrap_or_else(|_| split(&text).concat());
        words.retain(|word| !word.starts_with("--"));
        match (line.key.as_str(), words.as_slice()) {
            ("FROM", _) if target == Some(stage.as_str()) => break,
            ("FROM", [base, rest @ ..]) => {
                stages.insert(stage, image);
                count += 1;
                let earlier = match count <= MAX_SHARED {
                    true => stages.get(base).cloned(),
                    false => stages.remove(base),
                };
                image = earlier.unwrap_or_else(|| Image {
                    base: base.clone(),
                    ..Image::default()
                });
                stage = rest.last().cloned().unwrap_or_default();
            }
            ("ARG", _) => {
                for item in assignments(&words, &line.place) {
                    values.entry(item.key).or_insert(item.value);
                }
            }
            ("ENV", _) => {
                for item in assignments(&words, &line.place) {
                    values.insert(item.key.clone(), item.value.clone());
                    image.variables.push(item);
                }
            }
            ("WORKDIR", [path]) => image.directory = Some(path.clone()),
            ("VOLUME", paths) => image.volumes.extend_from_slice(paths),
            ("COPY" | "ADD", [sources @ .., to]) if !text.contains("--from") => {
                let slash = if to.ends_with(['/', '.']) { "/" } else { "" };
                let directory = image.directory.as_deref().filter(|_| !to.starts_with('/'));
                let to = joined(directory.unwrap_or("/"), to) + slash;
                image.copies.extend(
                    sources
                        .iter()
                        .map(|from| (joined(context, from), to.clone())),
                );
            }
            _ => {}
        }
    }
    image.dockerfile = Some(Arc::clone(source));
    image
}

/// `A=1 B=2`, or the old form `A 1`.
fn assignments(words: &[String], place: &Place) -> Vec<Item> {
    match words {
        [name, value @ ..] if !name.contains('=') && !value.is_empty() => {
            vec![Item::at(name, &value.join(" "), place)]
        }
        _ => (words.iter().filter_map(|word| word.split_once('=')))
            .map(|(name, value)| Item::at(name, value, place))
            .collect(),
    }
}
