//! Finds the script that a setting runs, among files, templates and here-documents.

use super::intake::folder;
use super::source::{Source, file_name};
use super::syntax::redirects;
use super::syntax::shape::Shape;
use std::collections::BTreeMap;
use std::sync::Arc;

/// Scripts of one name that are kept, because each lookup compares them all.
const MAX_NAMESAKES: usize = 64;

/// Scripts by the name under which they are installed.
pub(crate) struct ScriptIndex(BTreeMap<String, Vec<Arc<Source>>>);

impl ScriptIndex {
    pub fn new(sources: impl Iterator<Item = (Arc<Source>, Shape)>) -> ScriptIndex {
        let mut index: BTreeMap<String, Vec<Arc<Source>>> = BTreeMap::new();
        for (source, shape) in sources {
            if shape != Shape::Script && !source.text.starts_with("#!") {
                continue;
            }
            let written = redirects::written(&source).into_iter();
            let written = written.map(|one| one.into_source(&source.host, &source.path));
            let written = written.filter(|one| one.text.starts_with("#!"));
            for script in written.chain([Arc::clone(&source)]) {
                let name = script.name().trim_end_matches(".j2");
                let namesakes = index.entry(name.to_owned()).or_default();
                if namesakes.len() < MAX_NAMESAKES {
                    namesakes.push(script);
                }
            }
        }
        ScriptIndex(index)
    }

    /// The script that a command in the file at `path` runs: the one in that folder, else below it, else
    /// anywhere. None if several differ.
    pub fn find(&self, command: &str, path: &str) -> Option<&Arc<Source>> {
        let all = command
            .split([' ', '"', '\''])
            .filter(|word| word.contains('/'))
            .find_map(|word| self.0.get(file_name(word)))?;
        let below = format!("{}/", folder(path));
        let nearness = |one: &Arc<Source>| {
            (
                one.path == path,
                folder(&one.path) == folder(path),
                one.path.starts_with(&below),
            )
        };
        let best = all.iter().max_by_key(|one| nearness(one))?;
        all.iter()
            .all(|one| nearness(one) < nearness(best) || one.text == best.text)
            .then_some(best)
    }
}
