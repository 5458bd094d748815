//! Studies, into the folders that `quorate study` makes: each goes on where the other has stopped.

use crate::answer::Answer;
use crate::failed::Failed;
use crate::question::How;
use crate::source::Written;
use crate::watch::Watch;
use quorate::study::manifest::Manifest;
use quorate::study::opened::Opened;
use quorate::study::{history, publish, shard};
use serde_json::{Value, json};
use std::path::{Path, PathBuf};

/// Where the rows of a folder come from.
enum Rows<'a> {
    All,
    Shard((usize, usize)),
    Parts(&'a [PathBuf]),
}

pub fn whole(
    study: &Written,
    how: &How,
    out: Option<&Path>,
    watch: &Watch,
    told: &mut Vec<String>,
) -> Result<Answer, Failed> {
    let (name, text) = study.read("study")?;
    let folder = match study {
        Written::Path(path) => Path::new(path).parent(),
        Written::Text(_) | Written::Table(_) => None,
    };
    let opened = Opened::of_text(
        &name,
        &text,
        folder.unwrap_or(Path::new("")),
        how.request()?,
    )?;
    let command = vec!["quorate.study".to_owned(), name];
    match out {
        Some(out) => fill(&opened, command, Rows::All, out, watch, told),
        None => Ok(answer(json!(
            opened.manifest(&opened.batch().check(watch)?, command)
        ))),
    }
}

pub fn shard(
    manifest: &str,
    shard: (usize, usize),
    out: &Path,
    watch: &Watch,
) -> Result<Answer, Failed> {
    let manifest = Manifest::parse(manifest).map_err(Failed::Question)?;
    manifest.is_of_this_version().map_err(Failed::Run)?;
    fill(
        &Opened::again(&manifest)?,
        manifest.command,
        Rows::Shard(shard),
        out,
        watch,
        &mut Vec::new(),
    )
}

pub fn merge(
    parts: &[PathBuf],
    out: &Path,
    watch: &Watch,
    told: &mut Vec<String>,
) -> Result<Answer, Failed> {
    let (manifest, parts) = shard::gather(parts, watch)?;
    fill(
        &Opened::again(&manifest)?,
        manifest.command,
        Rows::Parts(&parts),
        out,
        watch,
        told,
    )
}

fn fill(
    opened: &Opened,
    command: Vec<String>,
    rows: Rows<'_>,
    out: &Path,
    watch: &Watch,
    told: &mut Vec<String>,
) -> Result<Answer, Failed> {
    let batch = opened.batch();
    let plans = batch.check(watch)?;
    let mut store = history::open_store(Some(out), &batch.columns, &plans, watch)?;
    opened.manifest(&plans, command).put(out)?;
    let part = match rows {
        Rows::All => None,
        Rows::Shard(part) => Some(part),
        Rows::Parts(parts) => {
            store.add_from(parts)?;
            None
        }
    };
    let chosen = shard::points(&batch, part, watch)?;
    let computed = batch.compute(&chosen, &mut store, watch, None);
    store.save()?;
    publish::renew(batch.points, &store, part.is_none())?;
    computed?;
    if part.is_some() {
        return Ok(answer(Value::Null));
    }
    if store.is_imprecise(&chosen) {
        told.push("the asked precision was not reached; see the intervals".to_owned());
    }
    let figures = publish::study(&opened.study, &store, watch)?;
    Ok(answer(json!({
        "paths": batch.columns.paths(),
        "measures": batch.columns.measures(),
        "figures": figures,
        "notes": *watch.notes(),
    })))
}

fn answer(found: Value) -> Answer {
    Answer {
        found: found.to_string(),
        text: String::new(),
    }
}
