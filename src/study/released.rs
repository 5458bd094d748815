//! The *shipped* files (those built into the program) as commit 4abdff47 worded them.
//!
//! Sweeps up to that commit identify their rows by a hash of the bytes of their inputs. To resume
//! them after a shipped file was reworded, the hash must be computed from the old bytes. The
//! archive is frozen. It is `git archive` of that commit's parameter files, profiles, scenarios and
//! fault scripts.

use quorate_core::data;
use quorate_core::scenario::{library, meaning};
use std::io::{Cursor, read_to_string};
use std::sync::{LazyLock, OnceLock};
use zip::ZipArchive;

static ARCHIVE: LazyLock<ZipArchive<Cursor<&[u8]>>> = LazyLock::new(|| {
    let bytes = include_bytes!("released-4abdff47.zip");
    ZipArchive::new(Cursor::new(&bytes[..])).expect("a test reads the archive")
});

static FILES: LazyLock<Vec<Shipped>> = LazyLock::new(|| {
    let paths = ARCHIVE.file_names().flatten();
    paths.filter_map(|path| Shipped::at(&path)).collect()
});

/// The released wording of an input, if it is a shipped file that has only been reworded since.
/// Otherwise the input itself, so that rows of a corrected file are computed again.
pub(super) fn wording(input: &[u8]) -> &[u8] {
    let file = FILES.iter().find(|file| file.current.as_bytes() == input);
    file.and_then(Shipped::released)
        .map_or(input, str::as_bytes)
}

struct Shipped {
    /// The path in the archive.
    path: String,
    current: &'static str,
    /// The protocol, if this is its parameter file.
    kind: Option<String>,
    released: OnceLock<Option<String>>,
}

impl Shipped {
    fn at(path: &str) -> Option<Shipped> {
        let (folder, name) = path.strip_suffix(".toml")?.rsplit_once('/')?;
        let current = match folder {
            "models" => data::file(name, "parameters.toml")?.text,
            "models/profiles" => library::profile(name)?,
            _ => library::shipped(path.strip_prefix("scenarios/")?)?,
        };
        Some(Shipped {
            path: path.to_owned(),
            current,
            kind: (folder == "models").then(|| name.to_owned()),
            released: OnceLock::new(),
        })
    }

    /// The archived text, if the current file gives the same results. It is read and compared once.
    fn released(&self) -> Option<&str> {
        let read = || {
            let text = read_to_string(ARCHIVE.clone().by_name(&self.path).ok()?).ok()?;
            let is_same = if let Some(kind) = &self.kind {
                let mut current = toml::from_str(self.current).ok()?;
                // `added` lists parameters that were introduced since, and whose defaults do not
                // change the downtime. Stored rows stay valid, so these count as rewording.
                for path in &data::parameters::of(kind).added {
                    remove(&mut current, path);
                }
                without_sources(toml::from_str(&text).ok()?) == without_sources(current)
            } else {
                meaning::of_text(&text) == meaning::of_text(self.current)
            };
            is_same.then_some(text)
        };
        self.released.get_or_init(read).as_deref()
    }
}

/// Removes the value at a dotted path.
fn remove(value: &mut toml::Value, path: &str) -> Option<toml::Value> {
    match path.split_once('.') {
        Some((first, rest)) => remove(value.get_mut(first)?, rest),
        None => value.as_table_mut()?.remove(path),
    }
}

/// A parameter file without its prose.
fn without_sources(value: toml::Value) -> toml::Value {
    match value {
        toml::Value::Table(mut table) => {
            table.retain(|key, value| {
                !(value.is_str() && ["basis", "source", "says"].contains(&key))
            });
            let entries = table.into_iter();
            toml::Value::Table(
                entries
                    .map(|(key, value)| (key, without_sources(value)))
                    .collect(),
            )
        }
        toml::Value::Array(items) => {
            toml::Value::Array(items.into_iter().map(without_sources).collect())
        }
        other => other,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Files whose meaning was changed on purpose. Stored sweeps that use them are computed again.
    const CORRECTED: [&str; 27] = [
        "models/corosync.toml",
        "models/galera.toml",
        "models/profiles/data-centre.toml",
        "models/profiles/on-premises.toml",
        "models/redis_sentinel.toml",
        "scenarios/full-copy/2-node.toml",
        "scenarios/full-copy/3-node-with-replicas.toml",
        "scenarios/full-copy/3-node.toml",
        "scenarios/full-copy/4-node-haproxy-pair.toml",
        "scenarios/full-copy/4-node-haproxy.toml",
        "scenarios/full-copy/4-node-repaired.toml",
        "scenarios/full-copy/4-node.toml",
        "scenarios/galera-3/with-haproxy.toml",
        "scenarios/incidents/github-2012-fencing.toml",
        "scenarios/openstack-campus/as-described.toml",
        "scenarios/openstack-campus/with-fencing.toml",
        "scenarios/overload/github-2012.toml",
        "scenarios/pacemaker-drbd/as-printed.toml",
        "scenarios/pacemaker-drbd/three-nodes.toml",
        "scenarios/pacemaker-drbd/with-fencing-delay.toml",
        "scenarios/pacemaker-drbd/with-fencing.toml",
        "scenarios/pacemaker-drbd/with-qdevice.toml",
        "scenarios/pacemaker-drbd/without-avoids.toml",
        "scenarios/patroni/with-haproxy.toml",
        "scenarios/patroni/with-keepalived.toml",
        "scenarios/stores/mongodb.toml",
        "scenarios/three-servers/drbd.toml",
    ];

    #[test]
    fn shipped_files_have_only_been_reworded() {
        let paths = ARCHIVE.file_names().flatten();
        assert_eq!(
            FILES.len(),
            paths.filter(|path| path.ends_with(".toml")).count()
        );
        let changed = FILES.iter().filter(|file| file.released().is_none());
        assert_eq!(
            changed.map(|file| &file.path).collect::<Vec<_>>(),
            CORRECTED
        );
    }

    #[test]
    fn files_with_equal_content_have_the_same_released_wording() {
        for file in FILES.iter() {
            let expected = file.released().unwrap_or(file.current);
            assert!(
                wording(file.current.as_bytes()) == expected.as_bytes(),
                "{}",
                file.path
            );
        }
    }

    #[test]
    fn a_changed_value_is_not_a_rewording() {
        for (path, from, to) in [
            ("models/mongodb.toml", "\"10s\"", "\"11s\""),
            ("models/profiles/cloud-region.toml", "\"180d\"", "\"90d\""),
            (
                "scenarios/textbook/two-of-three.toml",
                "schema = 1",
                "schema = 2",
            ),
        ] {
            assert!(!CORRECTED.contains(&path), "{path}");
            let mut file = Shipped::at(path).expect("a shipped file");
            file.current = file.current.replace(from, to).leak();
            assert_eq!(file.released(), None, "{path}");
        }
    }
}
