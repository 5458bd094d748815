//! Figures: what they say about failovers, their words, and their size.

use crate::support::program::{folder, quorate, run, succeeds};
use serde_json::Value;
use std::path::Path;

const PAIR: &str = "scenarios/textbook/two-of-three.toml";
const QUICK: [&str; 4] = ["--replications", "10", "--horizon", "1y"];

fn with_out(command: &[&str], out: &Path, more: &[&str]) -> String {
    let out = ["--out", out.to_str().expect("a path")];
    succeeds(&[command, &out, more].concat())
}

fn read(path: &Path) -> String {
    std::fs::read_to_string(path).expect("a text file")
}

/// The texts of an SVG file, in order.
fn texts(path: &Path) -> Vec<String> {
    let svg = read(path);
    let document = roxmltree::Document::parse(&svg).expect("XML");
    let texts = document
        .descendants()
        .filter(|node| node.has_tag_name("text"));
    texts
        .map(|node| node.text().unwrap_or_default().trim().to_owned())
        .collect()
}

/// Width and height in pixels, and the resolution in dots per inch.
fn png_size(path: &Path) -> (u32, u32, u32) {
    let file = std::fs::read(path).expect("a PNG file");
    let number = |at: usize| u32::from_be_bytes(file[at..at + 4].try_into().expect("four bytes"));
    assert_eq!(&file[37..41], b"pHYs");
    let dpi = (f64::from(number(41)) * 0.0254).round() as u32;
    (number(16), number(20), dpi)
}

#[test]
fn a_design_that_cannot_fail_over_says_so_beside_the_phases_of_one_that_can() {
    let out = folder("figures-failover");
    let designs = ["compare", "@full-copy/2-node", "@full-copy/3-node"];
    let more = [&QUICK[..], &["--service", "database_write"]].concat();
    with_out(&designs, &out, &more);

    let compared: Value = serde_json::from_str(&read(&out.join("compare.json"))).expect("JSON");
    let service = &compared["designs"][1]["services"]["database_write"];
    let [failovers, faults, outages] = [
        &service["failover_s"]["count"],
        &service["outages_after_fault"],
        &service["outage_s"]["count"],
    ]
    .map(|count| count.as_f64().expect("a count"));
    // A member that rejoins interrupts writes too, but that is no fault.
    assert!(0.9 * faults < failovers && failovers <= faults && 2.0 * faults < outages);

    let texts = texts(&out.join("failover.svg"));
    for words in [
        "no failover",
        "6.2 s / 6.5 s",
        "400/400",
        "D 5.2 s",
        "detection",
        "election",
    ] {
        assert!(texts.iter().any(|text| text == words), "{words}: {texts:?}");
    }
    assert!(!texts.iter().any(|text| text == "fencing"), "{texts:?}");
}

#[test]
fn the_decision_shows_the_total_cost_only_with_a_price() {
    let command = [&["compare", PAIR, "--set=nodes=3,5"][..], &QUICK].concat();
    for price in [&[][..], &["--downtime-cost=900/h"]] {
        let out = folder(&format!("figures-cost-{}", price.len()));
        with_out(&command, &out, price);
        let words = texts(&out.join("decision.svg")).join(" ");
        assert!(
            words.contains("10,500 EUR") && words.contains("17,500 EUR"),
            "{words}"
        );
        let names = texts(&out.join("availability.svg"));
        assert!(names.contains(&"3 nodes".to_owned()), "{names:?}");
        let has_total = words.contains("Total with downtime at 900 EUR/h");
        assert_eq!(has_total, !price.is_empty(), "{words}");
        assert!(!words.contains("lost data"), "{words}");
    }
}

#[test]
fn a_total_that_includes_lost_data_says_so() {
    let out = folder("figures-lost-data");
    let designs = [
        "compare",
        "scenarios/full-copy/2-node.toml",
        "scenarios/full-copy/3-node.toml",
    ];
    with_out(&designs, &out, &["--effort=quick", "--no-reversals"]);
    let words = texts(&out.join("decision.svg")).join(" ");
    let title = "Total with downtime at 5,000 EUR/h and lost data";
    assert!(words.contains(title), "{words}");
}

#[test]
fn a_map_has_its_own_scale_and_shows_the_bounds_of_the_table() {
    let out = folder("figures-bounds");
    let path = folder("figures-bounds-design").join("galera.toml");
    let design = succeeds(&["new", "galera", "--profile=none", "-o", "-"]);
    // Clients that switch at once make outages too rare to be seen.
    let design = design.replace("[\"hosts\", ", "[");
    let design = design.replace("\"pooled\"", "\"new\"");
    std::fs::write(&path, design).expect("written");
    let path = path.to_str().expect("a path");
    let sweep = ["sweep", path, "--set=nodes=3,5", "--set=node.db.mttr=1h,8h"];
    let table = with_out(&sweep, &out, &["--effort=quick", "--engine=simulate"]);
    let [read, write] = ["read", "write"].map(|name| texts(&out.join(format!("sweep-{name}.svg"))));
    let bounds = |texts: &[String]| texts.iter().filter(|text| text.starts_with("> ")).count();
    assert!(bounds(&read) > 0, "{read:?}");
    assert_eq!(
        bounds(&read) + bounds(&write),
        table.matches("  < ").count(),
        "{table}"
    );
    // Writes have about six nines, and reads more than seven.
    let numbers = write.iter().filter_map(|text| text.parse::<f64>().ok());
    assert!(numbers.fold(0.0, f64::max) < 7.0, "{write:?}");
    assert!(write.join(" ").contains("Only machines fail"), "{write:?}");

    let out = folder("figures-profile");
    let more = [&QUICK[..], &["--profile=data-centre", "--engine=simulate"]].concat();
    with_out(&sweep[..3], &out, &more);
    let words = texts(&out.join("sweep.svg")).join(" ");
    assert!(!words.contains("Only machines fail"), "{words}");
}

#[test]
fn a_sweep_names_its_axis_in_words() {
    let out = folder("figures-words");
    let sweep = [
        "sweep",
        "studies/shop-cluster.toml",
        "--set",
        "node.db.repair.mean=2h,44.54h",
    ];
    with_out(
        &sweep,
        &out,
        &[&QUICK[..], &["--figure-width", "800"]].concat(),
    );
    let texts = texts(&out.join("sweep.svg"));
    for words in ["shop: availability by MTTR of db", "2 h", "45 h"] {
        assert!(texts.iter().any(|text| text == words), "{words}: {texts:?}");
    }
    assert_eq!(png_size(&out.join("sweep.png")).0, 800);
}

#[test]
fn size_and_resolution_reach_the_files_but_not_the_result() {
    let [usual, column] = ["figures-usual", "figures-column"].map(folder);
    let command = [&["run", PAIR][..], &QUICK].concat();
    with_out(&command, &usual, &[]);
    let size = [
        "--figure-width",
        "85mm",
        "--figure-height",
        "3in",
        "--dpi",
        "200",
    ];
    with_out(&command, &column, &size);
    let (width, _, dpi) = png_size(&usual.join("availability.png"));
    assert_eq!((width, dpi), (1200, 96));
    assert_eq!(png_size(&column.join("availability.png")), (669, 600, 200));
    let svg = read(&column.join("availability.svg"));
    assert!(
        svg.starts_with("<svg width=\"85mm\" height=\"76.2mm\""),
        "{svg:.80}"
    );
    assert_eq!(
        read(&usual.join("run.json")),
        read(&column.join("run.json"))
    );
}

#[test]
fn a_size_that_cannot_be_met_is_refused_or_reported() {
    let out = folder("figures-refused").join("out");
    let out = out.to_str().expect("a path");
    for (options, code, message) in [
        (
            &["--out", out, "--figure-width", "40mm"][..],
            2,
            "--figure-width 79mm or more",
        ),
        (
            &["--out", out, "--figure-width", "300"],
            2,
            "needs at least 520",
        ),
        (&["--out", out, "--figure-width", "wide"], 2, "e.g. 85mm"),
        (&["--out", out, "--dpi", "2400"], 2, "at most 10,000 pixels"),
        (&["--dpi", "300"], 0, "--dpi has no effect"),
        (
            &["--out", out, "--figure-height", "50"],
            0,
            "does not fit in --figure-height",
        ),
    ] {
        assert!(!Path::new(out).exists());
        let ran = run(&[&["run", PAIR][..], &QUICK, options].concat());
        assert_eq!(ran.code, Some(code), "{options:?}: {}", ran.stderr);
        assert!(ran.stderr.contains(message), "{options:?}: {}", ran.stderr);
    }
}

#[test]
fn korean_figures_have_no_english_words() {
    const KEPT: [&str; 5] = ["CPU", "EUR", "MTTR", "UTC", "toml"];
    let commands = [
        "compare design.toml --set=nodes=2,3 --replications=4 --engine=simulate",
        "load design.toml",
        "capacity design.toml --lead-time=8w --years=2",
        "sweep design.toml --set=nodes=2,3 --set=node.n.mttr=1h,8h --replications=4",
        "study study.toml",
        "replay design.toml f.toml",
        "fit ../release-4abdff47/outages.csv --nodes=4",
    ];
    for (number, command) in commands.into_iter().enumerate() {
        let out = folder(&format!("figures-korean-{number}"));
        let mut program = quorate(&Vec::from_iter(command.split(' ')));
        program.args(["--lang=ko", "--out"]).arg(&out);
        let ran = program.current_dir("tests/data/figures").output();
        let files = out
            .read_dir()
            .expect("a folder")
            .flatten()
            .map(|file| file.path());
        let figures = files.filter(|path| path.extension().is_some_and(|kind| kind == "svg"));
        let mut texts = Vec::from_iter(figures.flat_map(|path| texts(&path)));
        assert!(!texts.is_empty(), "{command}: {ran:?}");
        // Other single letters are names or keys.
        let is_english = |word: &str| match word.len() {
            ..2 => ["s", "h", "d", "y"].contains(&word),
            _ => !KEPT.contains(&word),
        };
        texts.retain(|text| {
            text.split(|c: char| !c.is_ascii_alphabetic())
                .any(is_english)
        });
        assert_eq!(texts, [""; 0], "{command}");
    }
}

#[test]
fn the_figure_of_a_decision_has_the_totals_and_loads_of_its_table() {
    let out = folder("figure-and-table");
    let command = ["compare", "etcd", "--nodes=2,3", "--downtime-cost=5000/h"];
    let text = with_out(&command, &out, &["--effort=quick", "--details"]);
    let cells = |title: &str| {
        let row = text.lines().find(|line| line.starts_with(title)).unwrap();
        Vec::from_iter(
            row.split("  ")
                .map(str::trim)
                .filter(|cell| !cell.is_empty())
                .skip(1),
        )
    };
    let drawn = texts(&out.join("decision.svg"));
    let is_drawn = |cell: &str| drawn.iter().any(|text| text == cell);
    assert_eq!(
        cells("Total")
            .into_iter()
            .filter(|cell| is_drawn(cell))
            .count(),
        2,
        "{text}{drawn:?}"
    );
    // One of two members has no quorum.
    assert_eq!(cells("Load of the busiest node"), ["-", "×1"]);
    assert!(is_drawn("down") && !is_drawn("×2"), "{drawn:?}");
    assert!(text.contains("a year at the central values"), "{text}");
}
