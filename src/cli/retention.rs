//! Decides where a new result is saved, so that it never overwrites a more valuable one.

use super::progress;
use serde_json::Value;
use std::fs::{self, File};
use std::io::BufReader;
use std::path::{Path, PathBuf};

/// A run of this many events may have taken hours, so only a better result may overwrite it.
const LONG_RUN_EVENTS: u64 = 100_000_000;

/// The properties by which two saved results are ranked.
#[derive(Clone, Debug, PartialEq)]
struct Rating {
    interrupted: bool,
    events: u64,
    /// The inputs that identify each run. With equal inputs, more events give a better result.
    inputs: Vec<[Value; 4]>,
}

/// Where a result goes.
#[derive(Debug, PartialEq)]
pub enum Destination {
    /// The requested folder, replacing any old result.
    Replace,
    /// The requested folder, after the old result has been moved into this one.
    MoveOldTo(PathBuf),
    /// This folder, because the old result stays.
    WriteNewTo(PathBuf),
}

impl Rating {
    fn of(result: &Value) -> Rating {
        // A comparison sums the events of its designs, and is interrupted if any of them is.
        let designs = result["designs"].as_array();
        let runs = || std::iter::once(result).chain(designs.into_iter().flatten());
        let mut stopped = runs().filter_map(|run| run["interrupted"].as_bool());
        let keys = ["fingerprint", "engine", "seed", "horizon_years"];
        Rating {
            inputs: runs()
                .map(|run| keys.map(|name| run[name].clone()))
                .collect(),
            interrupted: stopped.any(|stopped| stopped),
            events: runs().filter_map(|run| run["events"].as_u64()).sum(),
        }
    }
}

/// The result that is in a file, if there is one.
pub fn read(path: &Path) -> Option<Value> {
    let file = File::open(path).ok()?;
    serde_json::from_reader(BufReader::new(file)).ok()
}

/// Chooses the destination of a JSON result that is meant for `folder/name`.
pub fn destination(folder: &Path, name: &str, text: &str) -> Destination {
    let (Some(old), Ok(new)) = (read(&folder.join(name)), serde_json::from_str(text)) else {
        return Destination::Replace;
    };
    let (old, new) = (Rating::of(&old), rate_new(&new));
    let is_less = new.events < old.events;
    let is_better = !is_less && new.inputs == old.inputs;
    if new.interrupted && (is_less || !old.interrupted) {
        Destination::WriteNewTo(partial_folder(folder, name, &new))
    } else if old.events >= LONG_RUN_EVENTS && !is_better {
        Destination::MoveOldTo(unused_folder(folder, "earlier"))
    } else {
        Destination::Replace
    }
}

/// Rates a new result. If its JSON cannot record an interruption, the stop flag decides.
fn rate_new(new: &Value) -> Rating {
    let rating = Rating::of(new);
    let has_flag = new.get("interrupted").or(new.get("designs")).is_some();
    Rating {
        interrupted: rating.interrupted || !has_flag && progress::is_stopped(),
        ..rating
    }
}

fn numbered(folder: &Path, name: &str) -> impl Iterator<Item = PathBuf> {
    let first = std::iter::once(folder.join(name));
    let folder = folder.to_owned();
    let name = name.to_owned();
    first.chain((2u64..).map(move |number| folder.join(format!("{name}-{number}"))))
}

/// The first folder in which an interrupted result overwrites no longer run.
fn partial_folder(folder: &Path, name: &str, new: &Rating) -> PathBuf {
    let is_replaceable = |path: &PathBuf| {
        read(&path.join(name)).is_none_or(|old| Rating::of(&old).events <= new.events)
    };
    let mut folders = numbered(folder, "interrupted");
    folders
        .find(is_replaceable)
        .expect("there is no last number")
}

/// The first folder of that name that is not there yet.
fn unused_folder(folder: &Path, name: &str) -> PathBuf {
    let mut folders = numbered(folder, name);
    folders
        .find(|path| !path.exists())
        .expect("there is no last number")
}

/// Removes the fault scripts of a replaced result, except those that the user has edited.
pub fn remove_scripts(folder: &Path, old: &Value) {
    let mut scripts = Vec::new();
    collect(old, &mut scripts);
    if scripts.is_empty() {
        return;
    }
    let entries = fs::read_dir(folder).into_iter().flatten();
    let paths = entries.filter_map(|entry| Some(entry.ok()?.path()));
    for path in paths.filter(|path| path.extension().is_some_and(|kind| kind == "toml")) {
        if fs::read_to_string(&path).is_ok_and(|text| scripts.contains(&text.as_str())) {
            // A failed removal is no reason to lose the new result.
            let _ = fs::remove_file(path);
        }
    }
}

/// All texts under the name `script`, at any depth.
fn collect<'v>(value: &'v Value, scripts: &mut Vec<&'v str>) {
    match value {
        Value::Object(fields) => {
            scripts.extend(fields.get("script").and_then(Value::as_str));
            fields.values().for_each(|field| collect(field, scripts));
        }
        Value::Array(items) => items.iter().for_each(|item| collect(item, scripts)),
        _ => {}
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn partial_or_short_runs_do_not_overwrite_long_ones() {
        let folder = std::env::temp_dir().join(format!("quorate-place-{}", std::process::id()));
        fs::create_dir_all(&folder).expect("a folder");
        let run = |interrupted, events| {
            format!(r#"{{"seed": 1, "interrupted": {interrupted}, "events": {events}}}"#)
        };
        let put = |path: &Path, text: String| {
            fs::create_dir_all(path).expect("a folder");
            fs::write(path.join("run.json"), text).expect("written");
        };
        let choose = |text: String| destination(&folder, "run.json", &text);
        assert_eq!(choose(run(true, 5)), Destination::Replace);
        put(&folder, run(false, 1000));
        assert_eq!(
            choose(run(false, 10)),
            Destination::Replace,
            "quick runs follow each other"
        );
        let beside = folder.join("interrupted");
        assert_eq!(
            choose(run(true, 5000)),
            Destination::WriteNewTo(beside.clone())
        );
        put(&beside, run(true, 5000));
        let second = Destination::WriteNewTo(folder.join("interrupted-2"));
        assert_eq!(choose(run(true, 4000)), second);
        assert_eq!(choose(run(true, 6000)), Destination::WriteNewTo(beside));
        put(&folder, run(true, 1000));
        assert_eq!(choose(run(true, 2000)), Destination::Replace);
        put(&folder, run(false, 2 * LONG_RUN_EVENTS));
        let earlier = Destination::MoveOldTo(folder.join("earlier"));
        assert_eq!(choose(run(false, 10)), earlier);
        assert_eq!(
            choose(run(false, 3 * LONG_RUN_EVENTS)),
            Destination::Replace,
            "the same, but better"
        );
        let other = run(false, 3 * LONG_RUN_EVENTS).replace("\"seed\": 1", "\"seed\": 2");
        assert_eq!(choose(other), earlier);
        let two = r#"{"designs": [{"interrupted": false, "events": 7}, {"interrupted": true}]}"#;
        let rating = Rating::of(&serde_json::from_str(two).expect("JSON"));
        assert_eq!((rating.interrupted, rating.events), (true, 7));
        fs::remove_dir_all(&folder).expect("it was ours");
    }
}
