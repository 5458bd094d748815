//! `quorate replay --measured`: the prediction against a client's log.

mod comparison;

use crate::support::program::{Ran, folder, run};
use serde_json::{Value, json};
use std::fmt::Write;
use std::path::PathBuf;

const SCENARIO: &str = "schema = 1\nname = \"single\"\n[[node]]\nname = \"db\"\nmtbf = \"10d\"\n\
                        mttr = \"1h\"\nboot = \"5s\"\n[service.orders]\nup = \"any(node.up)\"\n";
/// 2026-03-05 14:00 UTC.
const START: f64 = 1_772_719_200.0;

/// A script in which `orders` is down from 20 s to 30 s of each minute.
struct Drill {
    folder: PathBuf,
}

impl Drill {
    fn new(name: &str, minutes: u32) -> Drill {
        let mut script = format!("until = \"{minutes}min\"\n");
        for minute in 0..minutes {
            for (second, verb) in [(20, "power_off"), (25, "start")] {
                let at = 60 * minute + second;
                let _ = writeln!(
                    script,
                    "[[fault]]\nat = \"{at}s\"\ndo = \"{verb}\"\nnodes = [\"db\"]"
                );
            }
        }
        let folder = folder(&format!("measured-{name}"));
        let drill = Drill { folder };
        drill.write("scenario.toml", SCENARIO);
        drill.write("faults.toml", script);
        drill
    }

    fn path(&self, name: &str) -> String {
        self.folder.join(name).display().to_string()
    }

    fn write(&self, name: &str, content: impl AsRef<[u8]>) {
        std::fs::write(self.path(name), content).expect("is written");
    }

    fn run(&self, log: impl AsRef<[u8]>, more: &[&str]) -> Ran {
        self.write("log", log);
        let [scenario, faults, log] = ["scenario.toml", "faults.toml", "log"].map(|n| self.path(n));
        run(&[&["replay", &scenario, &faults, "--measured", &log], more].concat())
    }

    /// The output on one line.
    #[track_caller]
    fn text(&self, log: impl AsRef<[u8]>, more: &[&str]) -> String {
        let ran = self.run(log, more);
        assert_eq!(ran.code, Some(0), "{}", ran.stderr);
        Vec::from_iter(ran.stdout.split_whitespace()).join(" ")
    }

    #[track_caller]
    fn json(&self, log: impl AsRef<[u8]>, more: &[&str]) -> Value {
        let text = self.text(log, &[more, &["--format", "json"]].concat());
        serde_json::from_str(&text).expect("JSON")
    }
}

/// Five rows a second, from their time and success.
fn rows(seconds: u32, is_down: impl Fn(f64) -> bool, row: impl Fn(f64, bool) -> String) -> String {
    let times = (0..5 * seconds).map(|tick| f64::from(tick) / 5.0);
    times.map(|t| row(t, !is_down(t))).collect()
}

fn plain(seconds: u32, is_down: impl Fn(f64) -> bool) -> String {
    "time,ok\n".to_owned() + &rows(seconds, is_down, |t, ok| format!("{t},{}\n", u8::from(ok)))
}

fn as_predicted(t: f64) -> bool {
    (20.0..30.0).contains(&(t % 60.0))
}

/// A log of the predicted outage. `row` gets the time and the word for the outcome.
fn log(header: &str, words: [&str; 2], row: impl Fn(f64, &str) -> String) -> String {
    let row = |t, ok| row(t, words[usize::from(ok)]) + "\n";
    header.to_owned() + &rows(60, as_predicted, row)
}

fn dated() -> String {
    log("timestamp,status\n", ["503", "200"], |t, word| {
        format!("2026-03-05T23:00:{t:04.1}+09:00,{word}")
    })
}

fn query(series: usize) -> String {
    let sample = |t, ok| format!("[{},\"{}\"],", START + t, u8::from(ok));
    let values = rows(60, as_predicted, sample);
    let values: Value =
        serde_json::from_str(&format!("[{}]", values.trim_end_matches(','))).unwrap();
    let one = |n| json!({"metric": {"__name__": "probe_success", "instance": format!("web{n}")}, "values": values});
    let result = Vec::from_iter((0..series).map(one));
    json!({"status": "success", "data": {"resultType": "matrix", "result": result}}).to_string()
}

#[test]
fn ordinary_variants_of_a_log_give_the_same_result() {
    let korean = log("시각\t결과\n", ["실패", "성공"], |t, word| {
        format!("{t}\t{word}")
    });
    let utf16 = "\u{feff}".encode_utf16().chain(korean.encode_utf16());
    // `시각,결과` in CP949.
    let header = b"\xbd\xc3\xb0\xa2,\xb0\xe1\xb0\xfa\n";
    let bare = log("", ["fail", "ok"], |t, word| format!("{t},{word}"));
    let texts = [
        plain(60, as_predicted),
        bare.clone(),
        dated(),
        query(1),
        log(
            "\u{feff}Drill of 5 March\r\n\r\nt_s;up\r\n",
            ["FALSE", "TRUE"],
            |t, word| format!("{t:.3};{word}\r").replace('.', ","),
        ),
        log(
            "timeStamp,elapsed,responseCode,success\n",
            ["500,false", "200,true"],
            |t, word| format!("{:.0},12,{word}", (START + t) * 1e3),
        ),
        log("seq|time|state\n", ["down", "up"], |t, word| {
            format!("{:.0}|{}|{word}", 5.0 * t, START + t)
        }),
        log("time,result\n", ["Connection refused", "OK"], |t, word| {
            format!("14:00:{t:04.1},{word}")
        }),
        // A client that hangs logs nothing.
        "time,ok\n".to_owned()
            + &rows(60, as_predicted, |t, ok| {
                format!("{t},1\n").repeat(ok.into())
            }),
    ];
    let encoded = [
        utf16.flat_map(u16::to_le_bytes).collect(),
        [&header[..], bare.as_bytes()].concat(),
    ];
    let drill = Drill::new("variants", 1);
    let mut wrong = Vec::new();
    for (number, log) in texts
        .map(String::into_bytes)
        .into_iter()
        .chain(encoded)
        .enumerate()
    {
        let ran = drill.run(log, &["--format", "csv"]);
        if ran
            .stdout
            .lines()
            .skip(1)
            .ne(["20,power off db,10.2,true,10,10,10,1,2.5,agrees"])
        {
            wrong.push(format!("{number}: {}{}", ran.stdout, ran.stderr));
        }
    }
    assert!(wrong.is_empty(), "{wrong:#?}");
}

#[test]
fn a_guessed_start_is_stated_and_an_option_replaces_it() {
    let drill = Drill::new("start", 1);
    let text = drill.text(dated(), &[]);
    assert!(text.contains("guessed as 2026-03-05T13:59:59.8Z"), "{text}");
    assert!(text.contains("--script-start"), "{text}");
    assert!(
        drill
            .run(dated(), &["--format", "csv", "-q"])
            .stderr
            .contains("guessed")
    );
    for option in [
        ["--script-start", "2026-03-05T14:00:00Z"],
        ["--script-start", "1772719200"],
        ["--first-fault", "2026-03-05 23:00:20"],
    ] {
        let found = drill.json(dated(), &option);
        assert_eq!(found["script_start"], "2026-03-05T14:00:00Z");
        assert_eq!(found["script_start_guessed"], false);
        assert_eq!(found["verdict"], "agrees");
    }
    let late = plain(70, |t| (30.0..40.0).contains(&t));
    assert_eq!(drill.json(&late, &[])["verdict"], "disagrees");
    assert_eq!(
        drill.json(&late, &["--script-start", "10s"])["verdict"],
        "agrees"
    );
}

#[test]
fn a_log_that_disagrees_with_the_prediction_lists_the_differences() {
    let drill = Drill::new("disagrees", 1);
    let log = plain(60, |t| (20.0..40.0).contains(&t) || t > 50.0);
    let text = drill.text(&log, &[]);
    for part in [
        "disagrees with the prediction for orders in 2 of 2 outages",
        "power off db 20.2 s 10.0 s 10.0 s to 10.0 s longer",
        "start db 9.80 s+",
        "not predicted",
        "30.0 s measured, 10.0 s predicted",
        "101 simulation runs",
        "outages up to 750 ms",
    ] {
        assert!(text.contains(part), "{part}: {text}");
    }
    assert!(
        drill
            .text(&log, &["--lang", "ko"])
            .contains("예측과 다릅니다")
    );
}

#[test]
fn an_inconclusive_log_is_undecided_with_a_reason() {
    let drill = Drill::new("undecided", 1);
    let coarse = "time,ok\n0,1\n15,1\n30,1\n45,1\n60,1\n".to_owned();
    for (log, code) in [
        (plain(60, |_| true), "measured-no-success"),
        (plain(32, as_predicted), "measured-log-too-short"),
        (coarse, "measured-log-too-coarse"),
        (
            plain(60, |t| !as_predicted(t)),
            "measured-fails-before-fault",
        ),
        (
            "time,ok\n0,1\n5,1\n10,1\n15,1\n20,0\n25,0\n30,0\n35,0\n40,1\n45,1\n50,1\n55,1\n60,1\n"
                .to_owned(),
            "measured-near-threshold",
        ),
        (dated().replace(",503", ",200"), "measured-not-aligned"),
    ] {
        let found = drill.json(&log, &[]);
        assert_eq!(found["verdict"], "undecided");
        assert_eq!(found["undecided_because"]["code"], code);
        assert!(drill.text(&log, &[]).starts_with("Undecided"));
    }
}

#[test]
fn an_outage_of_the_right_length_at_another_time_gets_a_caution() {
    let drill = Drill::new("shifted", 1);
    let script = "until = '1min'\nfault = [{ at = '20s', do = 'power_off', nodes = ['db'] }, \
        { at = '21s', do = 'start', nodes = ['db'] }]";
    drill.write("faults.toml", script);
    for (start, is_shifted) in [(20.0, false), (35.0, true)] {
        let text = drill.text(plain(60, |t| (start..start + 6.0).contains(&t)), &[]);
        assert_eq!(
            text.contains("only the lengths agree"),
            is_shifted,
            "{text}"
        );
    }
}

#[test]
fn probes_that_fail_now_and_then_get_a_caution() {
    let drill = Drill::new("partial", 1);
    let is_flaky = |t: f64| t >= 40.0 && (5.0 * t).round() % 2.0 == 1.0;
    let text = drill.text(plain(60, |t| as_predicted(t) || is_flaky(t)), &[]);
    assert!(text.contains("50 probes failed"), "{text}");
    let text = drill.text(plain(60, as_predicted), &[]);
    assert!(!text.contains("probes failed"), "{text}");
}

#[test]
fn errors_say_what_to_do() {
    let drill = Drill::new("errors", 1);
    let good = plain(60, as_predicted);
    let refused = |log: &str, more: &[&str], part: &str| {
        let ran = drill.run(log, more);
        assert_eq!(ran.code, Some(2), "{part}: {}", ran.stdout);
        assert!(ran.stderr.contains(part), "{part}: {}", ran.stderr);
    };
    refused("", &[], "is empty");
    refused("time,ok\n", &[], "is empty");
    refused(
        &good.replace("\n1,1\n", "\n1,maybe\n"),
        &[],
        "line 7: `maybe`",
    );
    refused(&good.replace("ok", "failed"), &[], "--success-column");
    refused(&query(2), &[], "2 series");
    refused(
        &good,
        &["--script-start", "noon"],
        "--script-start is `noon`",
    );
    refused(&good, &["--min-outage", "0.1s"], "give a longer time");
    drill.write(
        "scenario.toml",
        format!("{SCENARIO}[service.cart]\nup = \"all(node.up)\"\n"),
    );
    refused(&good, &[], "--service");
    refused(&good, &["--service", "orders,cart"], "one service");
    assert_eq!(drill.json(&good, &["--service", "cart"])["service"], "cart");
}

#[test]
fn a_long_drill_shows_its_worst_row_first_and_saves_all() {
    let drill = Drill::new("long", 60);
    let log = plain(3600, |t| as_predicted(t) || (3030.0..3050.0).contains(&t));
    let summary = drill.run(&log, &["--out", &drill.path("out")]).stdout;
    assert!(summary.lines().count() <= 30, "{summary}");
    assert!(
        summary.lines().nth(3).unwrap().starts_with("3020.0 s"),
        "{summary}"
    );
    assert_eq!(
        drill
            .text(&log, &["--details"])
            .matches("power off db")
            .count(),
        60
    );
    let saved = |name: &str| std::fs::read_to_string(drill.path(name)).expect(name);
    assert_eq!(saved("out/measured.csv").lines().count(), 61);
    assert!(saved("out/measured.json").contains("\"disagrees\""));
    assert!(saved("out/measured.svg").contains("predicted and measured outages"));
}
