//! `quorate study`: many designs out of one file, in parts, put together, and computed again.

use crate::support::program;
mod spelling;
#[cfg(unix)]
mod submit;
mod versions;

use crate::support::program::{folder, run, succeeds};
use std::path::Path;

const STUDY: &str = r#"
schema = 1
name = "servers"
scenarios = ["two.toml", "@textbook/one-server"]
services = ["web"]
replications = 20
where = "nodes < 4 or node.server.repair < 7200"

[vary]
nodes = [1, 2, 4]
"node.server.repair" = { from = "1h", to = "4h", steps = 3, scale = "log" }

[[figure]]
x = "node.server.repair"
by = "nodes"
"#;

const TWO: &str = r#"
schema = 1
name = "two"

[[node]]
name = "server"
count = 2
failure = { dist = "exponential", mean = "1000h" }
repair = { dist = "exponential", mean = "10h" }

[service.web]
up = "any(node.up)"

[service.both]
up = "all(node.up)"
"#;

/// A study of one scenario in a folder.
fn study(name: &str) -> (std::path::PathBuf, String) {
    let place = folder(name);
    let text = STUDY.replace(", \"@textbook/one-server\"", "");
    std::fs::write(place.join("study.toml"), text).expect("written");
    std::fs::write(place.join("two.toml"), TWO).expect("written");
    let path = place.join("study.toml").to_str().expect("UTF-8").to_owned();
    (place, path)
}

fn text(path: &Path) -> String {
    std::fs::read_to_string(path).unwrap_or_else(|error| panic!("{}: {error}", path.display()))
}

fn inside(place: &Path, name: &str) -> String {
    place.join(name).to_str().expect("UTF-8").to_owned()
}

#[test]
fn merged_shards_equal_the_output_of_an_unsharded_study() {
    let (place, study) = study("study-parts");
    let whole = inside(&place, "whole");
    let table = succeeds(&["study", &study, "--out", &whole, "--details"]);
    assert!(table.contains("web") && !table.contains("both"), "{table}");
    let rows = text(&place.join("whole/sweep.csv"));
    // Three repair times for one and two nodes; for four only the shortest.
    assert_eq!(rows.lines().count(), 1 + 7, "{rows}");
    assert!(place.join("whole/study-1-web.svg").exists());
    let parts: Vec<String> = (1..=3)
        .map(|part| inside(&place, &format!("part-{part}")))
        .collect();
    for (index, part) in parts.iter().enumerate() {
        let shard = format!("{}/3", index + 1);
        succeeds(&[
            "study",
            &study,
            "--shard",
            &shard,
            "--out",
            part,
            "--threads",
            "1",
        ]);
    }
    let merged = inside(&place, "merged");
    // The files of the study are not needed any more.
    std::fs::remove_file(place.join("two.toml")).expect("removed");
    let two = run(&["merge", &parts[0], &parts[2], "--out", &merged]);
    assert_eq!(two.code, Some(3));
    assert!(
        two.stderr.contains("points are missing") || two.stderr.contains("are missing"),
        "{}",
        two.stderr
    );
    assert!(two.stderr.contains("(nodes="), "{}", two.stderr);
    succeeds(&["merge", &parts[0], &parts[1], &parts[2], "--out", &merged]);
    assert_eq!(text(&place.join("merged/sweep.csv")), rows);
}

#[test]
fn a_point_is_reproduced_after_its_input_files_are_deleted() {
    let (place, study) = study("study-again");
    let out = inside(&place, "out");
    succeeds(&[
        "study",
        &study,
        "--out",
        &out,
        "--replications",
        "12",
        "--seed",
        "5",
    ]);
    std::fs::remove_file(place.join("two.toml")).expect("removed");
    std::fs::remove_file(&study).expect("removed");
    let again = run(&["reproduce", &out, "3", "--details"]);
    assert_eq!(again.code, Some(0), "{}", again.stderr);
    assert!(
        again.stderr.contains("the same numbers"),
        "{}",
        again.stderr
    );
    let rows = place.join("out/sweep.csv");
    let changed = text(&rows).replace(",web,", ",web,1");
    std::fs::write(&rows, changed).expect("written");
    assert_eq!(run(&["reproduce", &out, "3"]).code, Some(4));
    assert_eq!(run(&["reproduce", &out, "99"]).code, Some(2));
}

#[test]
fn shards_of_different_studies_are_not_merged() {
    let (place, study) = study("study-mixed");
    let (one, two) = (inside(&place, "one"), inside(&place, "two"));
    succeeds(&["study", &study, "--shard", "1/2", "--out", &one]);
    std::fs::write(place.join("two.toml"), TWO.replace("10h", "11h")).expect("written");
    succeeds(&["study", &study, "--shard", "2/2", "--out", &two]);
    let mixed = run(&["merge", &one, &two]);
    assert_eq!(mixed.code, Some(2));
    assert!(
        mixed.stderr.contains("a scenario differs"),
        "{}",
        mixed.stderr
    );
}

#[test]
fn study_plan_and_dry_run_preview_the_work_and_the_slurm_jobs() {
    let (place, study) = study("study-plan");
    let plan = succeeds(&["study", "plan", &study]);
    assert!(plan.starts_with("servers: 7 points, 7 rows"), "{plan}");
    assert!(
        plan.contains("nodes: 3 values") && plan.contains("about "),
        "{plan}"
    );
    let out = inside(&place, "it's here");
    let jobs = succeeds(&[
        "study",
        "submit",
        &study,
        "--out",
        &out,
        "--tasks",
        "4",
        "--dry-run",
        "--slurm",
        "--max-array-size=1001",
        "--sbatch=--partition=long",
    ]);
    assert!(
        jobs.contains("#SBATCH --array=1-4\n") && jobs.contains("#SBATCH --requeue\n"),
        "{jobs}"
    );
    assert_eq!(
        jobs.matches("#SBATCH --partition=long\n").count(),
        2,
        "{jobs}"
    );
    assert!(
        jobs.contains("--shard \"$SLURM_ARRAY_TASK_ID/4\""),
        "{jobs}"
    );
    assert!(!place.join("it's here").exists());
    // What is submitted is a script that a shell can read.
    let script = jobs.split("# when all parts").next().expect("the array");
    let checked = std::process::Command::new("bash")
        .args(["-n", "-c", script])
        .status();
    assert!(checked.expect("bash").success(), "{script}");
}

#[test]
fn an_invalid_study_is_refused_with_the_reason() {
    let (_, study) = study("study-wrong");
    let right = text(Path::new(&study));
    for (from, to, says) in [
        (
            "nodes < 4",
            "nods < 4",
            "the study varies: nodes, node.server.repair",
        ),
        ("steps = 3", "steps = 1", "steps"),
        (
            "nodes < 4",
            &"nodes < 4 or ".repeat(800),
            "the limit is 10000",
        ),
        ("by = \"nodes\"", "by = \"node\"", "does not vary `node`"),
        ("two.toml", "three.toml", "three.toml"),
    ] {
        std::fs::write(&study, right.replace(from, to)).expect("written");
        let wrong = run(&["study", &study]);
        assert_eq!(wrong.code, Some(2), "{to}");
        assert!(wrong.stderr.contains(says), "{to}: {}", wrong.stderr);
    }
}

/// Edits the file of a study.
fn change(study: &str, from: &str, to: &str) {
    let old = text(Path::new(study));
    assert!(old.contains(from), "{from}");
    std::fs::write(study, old.replace(from, to)).expect("written");
}

/// Computes a study in two parts and puts them together in `merged`.
fn in_two_parts(place: &Path, study: &str, more: &[&str]) -> String {
    let [one, two, merged] = ["one", "two", "merged"].map(|name| inside(place, name));
    for (shard, out) in [("1/2", &one), ("2/2", &two)] {
        succeeds(&[&["study", study, "--shard", shard, "--out", out], more].concat());
    }
    succeeds(&["merge", &one, &two, "--out", &merged]);
    text(&place.join("merged/sweep.csv"))
}

fn column(rows: &str, name: &str) -> Vec<String> {
    let mut reader = csv::Reader::from_reader(rows.as_bytes());
    let place = reader
        .headers()
        .unwrap()
        .iter()
        .position(|header| header == name)
        .expect(name);
    reader
        .records()
        .map(|row| row.unwrap()[place].to_owned())
        .collect()
}

#[test]
fn studies_merge_and_resume_with_the_solve_and_rare_engines() {
    for engine in [
        "solve",
        "solve --states 50",
        "rare",
        "rare --method biasing",
    ] {
        let (place, study) = study("study-engines");
        change(&study, "server.repair", "server.repair.mean");
        let more: Vec<&str> = ["--engine"].into_iter().chain(engine.split(' ')).collect();
        let whole = [&["study", &study, "--format", "csv"], &more[..]].concat();
        assert_eq!(
            in_two_parts(&place, &study, &more),
            succeeds(&whole),
            "{engine}"
        );
        let again = run(&[&whole[..], &["--out", &inside(&place, "merged")]].concat());
        assert!(
            again.stderr.contains("7 of 7 points were already computed"),
            "{engine}: {}",
            again.stderr
        );
    }
}

#[test]
fn fault_scripts_are_a_dimension() {
    let (place, study) = study("study-faults");
    let stop = "until = '100s'\n[[fault]]\nat = '10s'\ndo = 'power_off'\nnodes = ['server1']\n";
    let back = "[[fault]]\nat = '40s'\ndo = 'start'\nnodes = ['server1']\n";
    std::fs::write(place.join("gone.toml"), stop).unwrap();
    std::fs::write(place.join("back.toml"), [stop, back].concat()).unwrap();
    let head = "schema = 1\nscenarios = ['two.toml']\nfaults = ['gone.toml', 'back.toml']\n";
    std::fs::write(&study, head).unwrap();
    let rows = in_two_parts(&place, &study, &["--replications", "20"]);
    assert_eq!(column(&rows, "service"), ["web", "both", "web", "both"]);
    assert_eq!(column(&rows, "interruption_s"), ["0", "90", "0", "30"]);
    assert_eq!(column(&rows, "recovery_s"), ["0", "", "0", "30"]);
    assert_eq!(column(&rows, "up_at_end"), ["1", "0", "1", "1"]);
    assert_eq!(run(&["study", &study, "--engine", "solve"]).code, Some(2));
    std::fs::remove_file(place.join("back.toml")).unwrap();
    let again = succeeds(&[
        "reproduce",
        &inside(&place, "merged"),
        "--row",
        "3",
        "--format",
        "csv",
    ]);
    assert_eq!(column(&again, "interruption_s"), ["0", "30"]);
}

#[test]
fn only_the_measures_that_are_named_are_kept() {
    let (place, study) = study("study-measures");
    let all = succeeds(&["study", &study, "--format", "csv"]);
    change(
        &study,
        "services",
        "measures = ['outages_per_year']\nservices",
    );
    let one = in_two_parts(&place, &study, &[]);
    assert!(!one.contains("unavailability"));
    assert_eq!(
        column(&one, "outages_per_year_high"),
        column(&all, "outages_per_year_high")
    );
    assert!(text(&place.join("merged/study-1-web.svg")).contains("outages per year"));
}

#[test]
fn tornado_and_pareto_figures_are_drawn_and_stale_ones_removed() {
    let (place, study) = study("study-figures");
    // Solving takes time in proportion to the horizon.
    std::fs::write(
        place.join("two.toml"),
        format!("{TWO}[run]\nhorizon = '30d'\n"),
    )
    .unwrap();
    let more =
        "\n[[figure]]\nkind = 'tornado'\n[[figure]]\nkind = 'pareto'\ncost = '100 * nodes'\n";
    std::fs::write(&study, text(Path::new(&study)) + more).unwrap();
    change(
        &study,
        "name = \"servers\"",
        "name = '<b>서버'\nengine = 'solve'",
    );
    let out = place.join("out");
    succeeds(&["study", &study, "--out", &inside(&place, "out")]);
    let tornado = text(&out.join("study-2-web.svg"));
    assert!(tornado.find("nodes").unwrap() < tornado.find("MTTR of server").unwrap());
    // Of each number of nodes the quickest repair, which costs nothing here.
    let front = text(&out.join("study-3-web.svg"));
    let named: Vec<usize> = (1..=7)
        .filter(|n| front.contains(&format!("point {n}: ")))
        .collect();
    assert_eq!(named, [1, 4, 7]);
    let page = text(&out.join("study.html"));
    assert_eq!(page.matches("<svg").count(), 3);
    assert!(page.contains("&lt;b&gt;서버") && !page.contains("<b>"));
    let summary = &crate::report_page::data(&page)["summary"];
    let points = |table: &serde_json::Value| -> Vec<String> {
        let rows = table["rows"].as_array().expect("rows").iter();
        rows.map(|row| row[0]["text"].as_str().unwrap().to_owned())
            .collect()
    };
    assert_eq!(points(&summary["en"]["appendix"][0])[0], "7");
    let front = summary["en"]["tables"].as_array().unwrap().last().unwrap();
    assert_eq!(points(front), ["1", "4", "7"]);
    assert!(front["header"].to_string().contains("Cost"), "{front}");
    for (language, words) in [("en", "The cheapest design"), ("ko", "가장 저렴한 설계")] {
        let headline = summary[language]["answers"][0]["text"].as_str().unwrap();
        assert!(headline.contains(words), "{headline}");
    }
    assert!(
        !page.contains("data-date"),
        "the bytes would depend on the day"
    );
    change(&study, more, "");
    std::fs::write(out.join("study-2-mine.png"), "").unwrap();
    succeeds(&["study", &study, "--out", &inside(&place, "out")]);
    assert!(!out.join("study-2-web.png").exists() && out.join("study-2-mine.png").exists());
}

#[test]
fn merge_reports_a_missing_shard_and_a_seed_or_version_mismatch() {
    let (place, study) = study("study-trouble");
    let [one, two] = ["one", "two"].map(|name| inside(&place, name));
    let says = |code, words: &str| {
        let merged = run(&["merge", &one, &two]);
        assert!(
            merged.code == Some(code) && merged.stderr.contains(words),
            "{}",
            merged.stderr
        );
    };
    succeeds(&["study", &study, "--shard", "1/2", "--out", &one]);
    says(3, "two has no finished point");
    succeeds(&[
        "study", &study, "--shard", "2/2", "--out", &two, "--seed", "9",
    ]);
    says(2, "the seeds differ (1 and 9)");
    change(
        &inside(&place, "two/study.json"),
        env!("CARGO_PKG_VERSION"),
        "0.0.1",
    );
    says(2, "the version of the program differs");
}

#[test]
fn sharding_preserves_duplicate_scenarios_formula_escapes_and_windows_csv() {
    let (place, study) = study("study-files");
    let recorded = "{ dist = 'empirical', file = 'r.csv', column = 'Größe', unit = 'h' }";
    let scenario = TWO
        .replace("{ dist = \"exponential\", mean = \"10h\" }", recorded)
        .replace("\"two\"", "'=1+1'");
    std::fs::write(
        place.join("r.csv"),
        b"Nr;Gr\xf6\xdfe\r\n1;1,5\r\n2;7,25\r\n",
    )
    .unwrap();
    for name in ["a.toml", "b.toml"] {
        std::fs::write(place.join(name), &scenario).unwrap();
    }
    std::fs::write(
        &study,
        "schema = 1\nscenarios = ['a.toml', 'b.toml']\nreplications = 5\n",
    )
    .unwrap();
    let rows = in_two_parts(&place, &study, &[]);
    assert_eq!(column(&rows, "scenario"), ["'=1+1"; 4]);
    assert_eq!(rows, succeeds(&["study", &study, "--format", "csv"]));
    succeeds(&["reproduce", &inside(&place, "merged"), "2"]);
}

#[test]
fn a_manifest_of_version_1_is_read() {
    let again = run(&["reproduce", "tests/data/study-1", "2", "--details"]);
    assert!(
        again.stderr.contains("the same numbers"),
        "{}",
        again.stderr
    );
}

#[cfg(unix)]
#[test]
fn a_full_disk_and_concurrent_runs_in_one_folder_lose_no_rows() {
    let (place, study) = study("study-full");
    let whole = succeeds(&["study", &study, "--format", "csv"]);
    let arguments = [
        "study",
        &study,
        "--out",
        &inside(&place, "out"),
        "--threads",
        "1",
    ];
    // Room for the manifest and for some rows.
    let full = std::process::Command::new("bash")
        .args([
            "-c",
            "trap '' XFSZ; ulimit -f 2; exec \"$@\"",
            "-",
            env!("CARGO_BIN_EXE_quorate"),
        ])
        .args(arguments)
        .output();
    let full = program::Ran::from(full.unwrap());
    assert!(
        full.code == Some(2) && full.stderr.contains("resumes from them"),
        "{}",
        full.stderr
    );
    let saved = text(&place.join("out/sweep.csv"));
    assert!(
        saved.lines().count() > 1
            && saved.ends_with('\n')
            && without_choice(&whole).starts_with(&without_choice(&saved))
    );
    std::thread::scope(|both| {
        both.spawn(|| succeeds(&arguments));
        both.spawn(|| succeeds(&arguments));
    });
    assert_eq!(text(&place.join("out/sweep.csv")), whole);
}

#[test]
fn parquet_is_written_or_refused_before_any_work() {
    let (place, study) = study("study-parquet");
    let ran = run(&[
        "study",
        &study,
        "--format",
        "parquet",
        "--out",
        &inside(&place, "out"),
    ]);
    if cfg!(feature = "parquet") {
        assert!(
            std::fs::read(place.join("out/sweep.parquet"))
                .unwrap()
                .ends_with(b"PAR1")
        );
    } else {
        assert!(ran.stderr.contains("--features parquet") && !place.join("out").exists());
    }
}

#[test]
fn the_example_studies_load_and_compute_their_last_point() {
    for (name, points) in [
        ("shop", 1000),
        ("timers", 36),
        ("w5", 1000),
        ("full-copy", 10_000),
    ] {
        let path = format!("studies/{name}.toml");
        let opened =
            quorate::study::opened::Opened::read(path.as_ref(), Default::default()).unwrap();
        assert_eq!(opened.study.count(), points);
        let mut batch = opened.batch();
        batch.request.replications = Some(1);
        assert!(
            !batch
                .point(points - 1, &quorate::runner::NoProgress::default())
                .unwrap()
                .rows
                .is_empty()
        );
    }
}

#[test]
fn markup_in_values_and_names_stays_text_in_markdown() {
    let (place, study) = study("study-markup");
    let values = "[vary]\ndescription = [\"<b>a|b</b>\", \"two\\nlines\"]\n";
    change(&study, "[vary]\n", values);
    let table = succeeds(&["study", &study, "--format", "md"]);
    assert_eq!(table.matches("\n|").count(), 2 + 14, "{table}");
    assert!(table.contains(r"| \<b>a\|b\</b> |") && table.contains("| two lines |"));
    let script = "name = '<b> ```'\n[[fault]]\nat = '1s'\ndo = 'crash'\nnodes = ['server1']\n";
    std::fs::write(place.join("script.toml"), script).unwrap();
    let files = ["two.toml", "script.toml"].map(|name| inside(&place, name));
    let timeline = succeeds(&["replay", &files[0], &files[1], "--format", "md"]);
    assert!(
        timeline.starts_with(r"### \<b> \`\`\` on ")
            && timeline.contains("\n```\n\n### Assumptions"),
        "{timeline}"
    );
}

/// Rows without `recommended` and `close_call`, which stay empty until all sizes are there, and
/// without the columns after them.
pub fn without_choice(csv: &str) -> String {
    let header = csv.lines().next().unwrap();
    let (_, later) = header.split_once(",recommended,close_call").unwrap();
    let parts = 3 + later.matches(',').count();
    csv.lines()
        .flat_map(|line| [line.rsplitn(parts, ',').last().unwrap(), "\n"])
        .collect()
}

#[test]
fn a_file_name_that_means_two_files_is_refused() {
    let place = folder("study-two-files-of-one-name");
    std::fs::create_dir(place.join("designs")).unwrap();
    let repair = "{ dist = 'empirical', file = 'repairs.csv', column = 'hours', unit = 'h' }";
    let scenario = format!(
        "schema = 1\nname = 'two'\nservice.web.up = 'all(node.up)'\n\
         node = [{{ name = 'a', mtbf = '1y', repair = {repair} }}, {{ name = 'b', mtbf = '1y', mttr = '1h' }}]"
    );
    let study = format!(
        "schema = 1\nscenarios = ['designs/two.toml']\nreplications = 4\nvary.'node.b.repair' = [{repair}]"
    );
    let write = |name: &str, text: &str| std::fs::write(place.join(name), text).unwrap();
    write("designs/two.toml", &scenario);
    write("study.toml", &study);
    write("designs/repairs.csv", "hours\n1\n2\n");
    let ran_with = |beside_study| {
        write("repairs.csv", beside_study);
        run(&["study", &inside(&place, "study.toml")])
    };
    assert_eq!(ran_with("hours\n1\n2\n").code, Some(0));
    let refused = ran_with("hours\n100\n200\n");
    assert_eq!(refused.code, Some(2));
    assert!(
        program::unwrapped(&refused.stderr).contains("rename one"),
        "{}",
        refused.stderr
    );
}

#[test]
fn a_partial_merge_says_that_its_recommendation_leaves_cases_out() {
    let place = folder("study-partial-recommendation");
    let (study, part) = (inside(&place, "study.toml"), inside(&place, "part"));
    let text = "schema = 1\nscenarios = ['@textbook/one-server']\nreplications = 20\n\
                vary = { nodes = [1, 2], mttr = ['1h', '2h', '4h', '8h'], downtime_cost = '5000/h' }";
    std::fs::write(&study, text).unwrap();
    let mut parts = Vec::new();
    for shard in ["1/8", "2/8", "3/8", "4/8", "5/8", "6/8", "7/8"] {
        parts.push(format!("{part}-{}", &shard[..1]));
        succeeds(&[
            "study",
            &study,
            "--shard",
            shard,
            "--out",
            parts.last().unwrap(),
        ]);
    }
    let merged = run(&Vec::from_iter(
        ["merge"]
            .into_iter()
            .chain(parts.iter().map(String::as_str)),
    ));
    assert_eq!(merged.code, Some(3), "{}", merged.stderr);
    let summary = program::unwrapped(&merged.stdout);
    assert!(
        summary.contains("1 case lacks the results of some sizes"),
        "{summary}"
    );
}
