//! A corrected model makes no stored row vanish, and lets none pass as current.

use super::data;
use super::stored::{copy, rows, succeeds};
use crate::support::program::folder;
use quorate::api::{self, MergeOptions, NoProgress, Source, StudyOptions, Sweep};
use quorate_core::data::{parameters, revision};
use serde_json::{Value, json};
use std::collections::BTreeSet;
use std::fs;
use std::path::{Path, PathBuf};

const EARLIER: &str = "study-rows-of-earlier-models";
const STUDY: &str = "release-13ca2ad4/study";

fn try_merge(parts: &[&Path], out: Option<&Path>) -> Result<Sweep, api::Error> {
    let mut options = MergeOptions::default();
    options.out = out.map(Path::to_owned);
    let parts = Vec::from_iter(parts.iter().map(PathBuf::from));
    api::merge(&parts, &options, &NoProgress::default())
}

fn merge(parts: &[&Path], out: Option<&Path>) -> Sweep {
    try_merge(parts, out).expect("a merge")
}

/// Runs a study as a single shard, which draws no figures.
fn resume(study: &Path, out: &Path) -> Sweep {
    let mut options = StudyOptions::default();
    (options.out, options.shard) = (Some(out.to_owned()), Some((1, 1)));
    let source = Source::from_path(study).expect("a study");
    api::study(&source, &options, &NoProgress::default()).expect("a result")
}

/// The points that a diagnostic names, or null without it.
fn named(sweep: &Sweep, code: &str) -> Value {
    let found = sweep.diagnostics.iter().find(|remark| remark.is(code));
    found.map_or(Value::Null, |remark| remark.values["points"].clone())
}

fn edit_json(file: &Path, change: impl Fn(&mut Value)) {
    let mut value = serde_json::from_slice(&fs::read(file).expect("a file")).expect("JSON");
    change(&mut value);
    fs::write(file, value.to_string()).expect("a writable file");
}

fn write_rows(folder: &Path, rows: &str) {
    fs::write(folder.join("sweep.csv"), rows).expect("a writable folder");
}

fn previous_rows(folder: &Path) -> String {
    fs::read_to_string(folder.join("sweep.previous.csv")).expect("the old rows")
}

/// Makes a folder look as if a model had been corrected since, without a new revision.
fn outdate(folder: &Path) {
    let mut text = rows(folder);
    for point in merge(&[folder], None).points {
        text = text.replace(
            point.rows[0].fingerprint(),
            &format!("{:016x}", point.point),
        );
    }
    write_rows(folder, &text);
    edit_json(&folder.join("study.json"), |manifest| {
        manifest["hash"] = json!("0")
    });
}

fn keep_first_row(folder: &Path) {
    write_rows(
        folder,
        &String::from_iter(rows(folder).split_inclusive('\n').take(2)),
    );
}

#[test]
fn shards_of_3dfc9b9_merge_whole_and_are_marked_in_both_languages() {
    let out = folder("earlier-galera");
    let line = "quorate merge tests/data/study-5/part-1 tests/data/study-5/part-2 --out $OUT";
    let ran = succeeds(&format!("{line} --lang ko"), &out);
    let korean = "조합 6개(1..6)는 이전 모델로";
    assert!(ran.stderr.contains(korean), "{}", ran.stderr);
    assert!(ran.stdout.contains(korean), "{}", ran.stdout);
    let parts = rows(&data("study-5/part-1")) + &rows(&data("study-5/part-2"));
    assert_eq!(
        BTreeSet::from_iter(rows(&out).lines()),
        BTreeSet::from_iter(parts.lines())
    );
    let page = fs::read_to_string(out.join("study.html")).expect("a page");
    assert!(page.contains("earlier model computed 6 points (1..6)") && page.contains(korean));
}

#[test]
fn the_library_reads_every_row_of_every_format() {
    for name in [
        "study-1",
        "study-2/part-1",
        "study-3/part-1",
        "study-4",
        "release-4abdff47/study-shipped",
        "release-13ca2ad4/study-galera",
    ] {
        let merged = merge(&[&data(name)], None);
        let count: usize = merged.points.iter().map(|point| point.rows.len()).sum();
        assert_eq!(count + 1, rows(&data(name)).lines().count(), "{name}");
    }
}

#[test]
fn rows_stay_marked_through_merges_until_they_are_computed_again() {
    let (old, out) = (copy(&data(STUDY), "remerged"), folder("earlier-remerged"));
    outdate(&old);
    for part in [&old, &old, &out] {
        assert_eq!(named(&merge(&[part], Some(&out)), EARLIER), json!([1, 2]));
        assert_eq!(rows(&out), rows(&old));
        assert!(!out.join("sweep.previous.csv").exists());
    }
    let resumed = resume(&data(STUDY).with_extension("toml"), &out);
    assert!(resumed.points.iter().all(|point| point.run.is_some()));
    assert!((resumed.diagnostics.iter()).any(|note| note.is("study-models-corrected")));
    assert_eq!(previous_rows(&out), rows(&old));
    let manifest = fs::read_to_string(out.join("study.previous.json")).expect("the old manifest");
    assert!(manifest.contains("earlier_fingerprints"));
    assert_eq!(named(&merge(&[&out], None), EARLIER), Value::Null);
}

#[test]
fn the_present_model_wins_where_shards_overlap() {
    let [old, new] = ["old", "new"].map(|test| copy(&data(STUDY), test));
    outdate(&old);
    keep_first_row(&new);
    let before = rows(&old);
    for (parts, out) in [
        ([&*old, &*new], None),
        ([&*new, &*old], None),
        ([&*new, &*old], Some(&*old)),
    ] {
        let merged = merge(&parts, out);
        assert_eq!(named(&merged, EARLIER), json!([2]));
        assert_eq!(named(&merged, "study-rows-superseded"), json!([1]));
    }
    assert!(rows(&old).starts_with(&rows(&new)));
    assert_eq!(previous_rows(&old), before);
    let resumed = resume(&data(STUDY).with_extension("toml"), &old);
    assert!(resumed.points[0].run.is_none() && resumed.points[1].run.is_some());
}

#[test]
fn rows_of_another_design_are_refused_and_not_treated_as_outdated() {
    let part = copy(&data(STUDY), "foreign");
    outdate(&part);
    fs::copy(data(STUDY).join("study.json"), part.join("study.json")).expect("a copy");
    let error = try_merge(&[&part], None)
        .expect_err("foreign rows")
        .to_string();
    assert!(
        error.contains("2 of 2 rows belong to other points"),
        "{error}"
    );
}

#[test]
fn rows_survive_a_profile_that_gains_or_loses_its_ranges() {
    let gained = copy(&data("study-4"), "ranges");
    let text = rows(&gained);
    let lines = text.lines().filter_map(|line| line.rsplitn(7, ',').last());
    let narrow = Vec::from_iter(lines);
    assert!(narrow[0].ends_with(",warnings"));
    write_rows(&gained, &narrow.join("\n"));
    let merged = merge(&[&gained], None);
    assert_eq!(named(&merged, EARLIER), json!([1, 2]));
    let padded = merged.columns.csv(merged.points[0].rows.iter());
    assert!(padded.ends_with(&format!("{},,,,,,\n", narrow[1])));

    let lost = copy(&data("study-4"), "ranges");
    edit_json(&lost.join("study.json"), |manifest| {
        let scenario = &mut manifest["scenarios"][0]["text"];
        *scenario = json!(
            scenario
                .as_str()
                .expect("a text")
                .replace("cloud-region", "textbook-99")
        );
    });
    let merged = merge(&[&lost], None);
    assert_eq!(
        merged
            .columns
            .csv(merged.points.iter().flat_map(|point| &point.rows)),
        text
    );
}

/// Computes a study of two points in a new folder, which also has its file `study.toml`.
fn computed(name: &str, scenario: &str) -> PathBuf {
    let out = folder(name);
    let study = format!(
        "schema = 1\nscenarios = ['{scenario}']\nreplications = 2\nengine = 'simulate'\n\
         [vary]\n'run.horizon' = ['1d', '2d']\n"
    );
    fs::write(out.join("study.toml"), study).expect("a writable folder");
    resume(&out.join("study.toml"), &out);
    out
}

#[test]
fn shards_merge_across_a_revision_of_their_shipped_scenario() {
    let new = computed("earlier-shipped", "@textbook/two-of-three");
    let old = copy(&new, "old");
    outdate(&old);
    for file in ["study.json", "sweep.csv"].map(|name| old.join(name)) {
        let text = fs::read_to_string(&file).expect("a file");
        fs::write(file, text.replace("quorum", "former_service")).expect("a writable file");
    }
    keep_first_row(&new);
    let merged = merge(&[&old, &new], Some(&new));
    assert_eq!(named(&merged, EARLIER), json!([2]));
    assert_eq!(merged.points[1].rows[0].service(), "former_service");
}

#[test]
fn a_revision_marks_rows_even_if_their_fingerprints_stay() {
    let scenario = data("study-3/store.toml");
    let out = computed("earlier-revision", scenario.to_str().expect("UTF-8"));
    edit_json(&out.join("study.json"), |manifest| {
        manifest["revision"] = json!(0)
    });
    assert_eq!(
        named(&resume(&out.join("study.toml"), &out), EARLIER),
        json!([1, 2])
    );
    assert_eq!(named(&merge(&[&out], None), EARLIER), json!([1, 2]));
}

#[test]
fn no_system_is_ahead_of_the_latest_revision() {
    for (kind, _) in quorate::protocol::CATALOGUE {
        assert!(parameters::of(kind).revision <= revision::LATEST, "{kind}");
    }
}

#[test]
fn a_report_names_the_results_of_earlier_models() {
    let present = copy(&data("release-13ca2ad4/run"), "report");
    edit_json(&present.join("run.json"), |run| {
        run["settings"]["model-revision"] = json!(revision::LATEST)
    });
    let line = "quorate report $DATA/run tests/data/release-c0baf6f/claims $OUT --format json";
    let ran = succeeds(line, &present);
    let report: Value = serde_json::from_str(&ran.stdout).expect("JSON");
    let caution = |language: &str| report["summary"][language]["cautions"][0].to_string();
    for text in [ran.stderr.clone(), caution("en"), caution("ko")] {
        assert!(
            text.contains(": own-cluster (run.json); claims.json."),
            "{text}"
        );
    }
    assert!(!report["commands"].to_string().contains("revision"));
}
