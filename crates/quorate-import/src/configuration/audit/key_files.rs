//! Compares the secret files that hosts must share. Only a hash of each is kept, and rules never see it.

use crate::configuration::source::file_name;
use crate::configuration::syntax::shape::contains_any;
use crate::sort::Sort;
use minijinja::Environment;
use std::collections::BTreeMap;

/// The path and hash of each key file, by host and file name.
#[derive(Clone, Default)]
pub struct KeyFiles(BTreeMap<(String, String), Vec<(String, u64)>>);

impl KeyFiles {
    /// Notes a file if its name and size are those of a key.
    pub fn add(&mut self, host: &str, file: &std::path::Path) {
        use std::hash::{BuildHasher, BuildHasherDefault, DefaultHasher};
        const MAX_BYTES: u64 = 8 << 10;
        let path = format!("/{}", file.display());
        let name = file_name(&path).to_owned();
        if contains_any(&name.to_lowercase(), &["key", "cookie", "secret"])
            && file.metadata().is_ok_and(|one| one.len() <= MAX_BYTES)
            && let Ok(mut bytes) = std::fs::read(file)
        {
            bytes.retain(|byte| !byte.is_ascii_whitespace());
            // Lists of keys differ during a rotation, and a blanked key says nothing.
            let is_unknown = std::str::from_utf8(&bytes).is_ok_and(|text| {
                text.is_empty()
                    || text.starts_with(['-', '[', '#', '<', '{', '$', '*'])
                    || text.to_lowercase().contains("redacted")
            });
            if !is_unknown {
                let hash = BuildHasherDefault::<DefaultHasher>::default().hash_one(bytes);
                self.0
                    .entry((host.to_owned(), name))
                    .or_default()
                    .push((path, hash));
            }
        }
    }

    /// Of several files that end with `path`, the outermost counts: the others are in backups.
    fn hash(&self, host: &str, path: &str) -> Option<u64> {
        let files = self.0.get(&(host.to_owned(), file_name(path).to_owned()))?;
        let fitting = files.iter().filter(|(own, _)| own.ends_with(path));
        fitting
            .min_by_key(|(own, _)| own.len())
            .map(|(_, hash)| *hash)
    }

    /// The members whose file is not that of a majority.
    fn outliers(&self, members: Vec<String>, path: &str) -> Vec<String> {
        let hashes = BTreeMap::from_iter(
            members
                .into_iter()
                .filter_map(|host| self.hash(&host, path).map(|hash| (host, hash))),
        );
        let (total, mut groups) = (hashes.len(), BTreeMap::<_, Vec<_>>::new());
        for (host, hash) in hashes {
            groups.entry(hash).or_default().push(host);
        }
        let mut hosts = Vec::from_iter(
            groups
                .into_values()
                .filter(|group| 2 * group.len() <= total)
                .flatten(),
        );
        hosts.order();
        hosts
    }

    /// Adds `key_outliers`.
    pub(super) fn add_filter(&self, environment: &mut Environment<'static>) {
        let all = self.clone();
        environment.add_filter("key_outliers", move |members: Vec<String>, path: &str| {
            all.outliers(members, path)
        });
    }
}
