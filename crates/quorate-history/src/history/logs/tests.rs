use crate::diagnostic::Diagnostic;
use crate::history::time::Zone;
use crate::history::{History, ReadOptions, files};
use proptest::prelude::*;
use serde_json::json;

macro_rules! sample {
    ($name:literal) => {
        include_str!(concat!("../../../../../tests/data/history-logs/", $name))
    };
}

const LAST: [&str; 4] = [
    sample!("last.txt"),
    sample!("last-full.txt"),
    sample!("last-iso.txt"),
    sample!("last-reboot.txt"),
];
const WTMPDB: &str = "\
reboot   system boot  6.12.48+deb13-am Tue Jun  4 11:04 - still running
reboot   system boot  6.12.48+deb13-am Thu Feb 29 20:40 - 11:00 (95+14:20)
shutdown system down  6.12.48+deb13-am Tue Jun  4 11:00 - 11:04  (00:04)
alice    pts/0        192.0.2.1        Thu Feb 29 18:00 - crash
reboot   system boot  6.12.48+deb13-am Mon Jan  1 09:03 - crash
reboot   system boot  6.12.48+deb13-am Mon Nov 20 17:00 - 08:58 (41+15:58)
shutdown system down  6.12.48+deb13-am Mon Jan  1 08:58 - 09:03  (00:05)

wtmpdb begins Mon Nov 20 17:00:00 2023
";
const SLURM: &str = "\
Cluster|NodeName|TimeStart|TimeEnd|State|Reason|User
hpc||2024-01-01T00:00:00|Unknown||Cluster Registered TRES|
hpc|n1|2024-02-01T10:00:00|2024-02-01T12:00:00|DOWN*|Not responding|slurm(64030)
hpc|n2|2024-03-01T10:00:00|2024-03-01T10:30:00|DRAIN|new BIOS|root(0)
hpc|n2|2024-04-01T10:00:00|2024-04-01T11:00:00|DRAIN|Kill task failed|root(0)
hpc|n3|2024-05-01T00:00:00|2024-05-02T00:00:00|MAINT||root(0)
hpc|n3|2024-06-01T00:00:00|2024-06-02T00:00:00|IDLE~|Powered down|root(0)
hpc|n1|2024-12-31T00:00:00|Unknown|DOWN|the power supply of the chassis burned|root(0)
";
const EVENTS: &str = r#"[
{"node_id": "a", "event_time": 1.0, "event_type": "fault_start", "fault_type": {"Level": "Hardware", "Class": "GPU"}},
{"node_id": "a", "event_time": 1.5, "event_type": "fault_start", "fault_type": {"Level": "Software", "Class": "OS"}},
{"node_id": "a", "event_time": 2.0, "event_type": "fault_end", "fault_type": {"Level": "Software", "Class": "OS"}},
{"node_id": "b", "event_time": 2.5, "event_type": "fault_start", "fault_type": {"Level": "Software", "Class": "OS"}},
{"node_id": "a", "event_time": 3.0, "event_type": "fault_end", "fault_type": {"Level": "Hardware", "Class": "GPU"}},
{"node_id": "b", "event_time": 3.5, "event_type": "fault_end", "fault_type": {"Level": "Software", "Class": "OS"}}
]"#;
/// 2024-01-01 00:00 UTC.
const NEW_YEAR_S: f64 = 1_704_067_200.0;

fn year() -> ReadOptions {
    ReadOptions {
        nodes: Some(4),
        from_s: Some(NEW_YEAR_S),
        to_s: Some(NEW_YEAR_S + 366.0 * 86_400.0),
        ..ReadOptions::default()
    }
}

fn in_seoul() -> ReadOptions {
    ReadOptions {
        zone: Zone::named("Asia/Seoul").expect("a zone"),
        ..ReadOptions::default()
    }
}

fn of_files(files: &[(&str, &str)], options: &ReadOptions) -> Result<History, Diagnostic> {
    let files = files.iter().map(|(name, text)| (*name, text.as_bytes()));
    files::history(files, options)
}

#[track_caller]
fn history(text: &str, options: &ReadOptions) -> History {
    of_files(&[("db1.txt", text)], options).unwrap_or_else(|error| panic!("{error}\n{text}"))
}

#[track_caller]
fn refusal(text: &str, options: &ReadOptions) -> String {
    let error = of_files(&[("db1.txt", text)], options).expect_err(text);
    error.to_string()
}

/// Each outage as its node, start in UTC, minutes, and what else is known.
fn listed(history: &History) -> Vec<String> {
    let lines = history.outages.iter().map(|outage| {
        let node = &history.nodes[outage.node as usize];
        let start = Zone::default().date_and_time(outage.start_s);
        let minutes = ((outage.end_s - outage.start_s) / 60.0).round();
        let mut words = vec![node.clone(), start, minutes.to_string()];
        words.extend(outage.is_open.then(|| "open".to_owned()));
        words.extend(outage.is_planned.then(|| "planned".to_owned()));
        words.extend(
            outage
                .cause
                .map(|cause| history.causes[cause as usize].clone()),
        );
        words.join(" ")
    });
    lines.collect()
}

fn says(history: &History, code: &str) -> bool {
    history.diagnostics.iter().any(|note| note.is(code))
}

#[test]
fn all_layouts_of_last_give_the_same_reboots_and_crash() {
    for text in LAST.into_iter().chain([WTMPDB]) {
        let parsed = history(text, &in_seoul());
        let expected = [
            "db1 2023-12-31 23:58 5 planned",
            "db1 2024-02-29 11:40 0 open",
            "db1 2024-06-04 02:00 4 planned",
        ];
        assert_eq!(listed(&parsed), expected, "{text}");
        assert!(
            parsed.fleet == 1 && says(&parsed, "last-crashes") && says(&parsed, "last-end-unknown")
        );
    }
}

#[test]
fn last_output_needs_a_year_and_a_single_host_per_file() {
    let (without_year, _) = LAST[0].split_once("wtmp begins").expect("a last line");
    assert!(refusal(without_year, &in_seoul()).contains("last -x -F"));
    let parsed = history(without_year, &year());
    assert!(says(&parsed, "last-year-assumed"));
    assert_eq!(listed(&parsed)[1], "db1 2024-02-29 20:40 0 open");
    assert!(refusal(&LAST[0].repeat(2), &in_seoul()).contains("second host"));
}

#[test]
fn hosts_are_named_after_their_files_and_observed_from_their_first_entry() {
    let quiet = "reboot   system boot  6.1  Wed Mar 20 17:00:00 2024   still running\n\n\
        wtmp begins Wed Mar 20 17:00:00 2024\n";
    let files = [
        ("logs/last-db1.txt", LAST[0]),
        ("db2/last.txt", quiet),
        ("node-f.log", LAST[1]),
    ];
    let parsed = of_files(&files, &in_seoul()).expect("a history");
    assert_eq!(parsed.nodes, ["db1", "db2", "node-f"]);
    assert_eq!((parsed.fleet, parsed.unobserved_s()), (3, 121.0 * 86_400.0));
}

#[test]
fn all_layouts_of_the_journal_give_the_same_outages() {
    let new = sample!("boots.txt");
    let (_, rows) = new.split_once('\n').expect("a header");
    let old = |dash: &str| rows.replace("CET ", &format!("CET{dash}"));
    for text in [new, sample!("boots.json"), &old("—"), &old("-")] {
        let parsed = history(text, &ReadOptions::default());
        assert_eq!(
            listed(&parsed),
            ["db1 2023-12-31 23:58 5", "db1 2024-02-29 09:00 160"]
        );
        assert!(says(&parsed, "journal-reboots") && parsed.unobserved.is_empty());
    }
    assert!(refusal(&new.replace("CET", "CST"), &year()).contains("time_zone"));
    assert!(says(&history(new, &year()), "record-unobserved"));
}

/// As sacctmgr prints without `-P`.
fn in_columns(parsable: &str) -> String {
    let widths = [10, 15, 19, 19, 6, 30, 10];
    let cell = |(text, width): (&str, usize)| {
        if text.len() > width {
            format!("{}+ ", &text[..width - 1])
        } else {
            format!("{text:>width$} ")
        }
    };
    let line = |line: &str| line.split('|').zip(widths).map(cell).collect();
    let mut lines: Vec<String> = parsable.lines().map(line).collect();
    lines.insert(1, widths.map(|width| "-".repeat(width) + " ").concat());
    lines.join("\n")
}

#[test]
fn all_layouts_of_slurm_give_the_same_outages() {
    let (_, no_header) = SLURM.split_once('\n').expect("a header");
    for text in [
        SLURM,
        &SLURM.replace('\n', "|\n"),
        &in_columns(SLURM),
        no_header,
    ] {
        let parsed = history(text, &year());
        let expected = [
            "n1 2024-02-01 10:00 120 Not responding",
            "n2 2024-03-01 10:00 30 planned new BIOS",
            "n2 2024-04-01 10:00 60 Kill task failed",
            "n3 2024-05-01 00:00 1440 planned",
        ];
        let outages = listed(&parsed);
        assert_eq!(outages[..4], expected, "{text}");
        assert!(outages[4].starts_with("n1 2024-12-31 00:00 1440 open the power supply"));
        assert_eq!(parsed.unobserved_s(), 86_400.0);
    }
    let long = in_columns(&SLURM.replace("n2", "compute-gpu-rack7-n2"));
    assert!(refusal(&long, &year()).contains("line 5"));
}

#[test]
fn events_are_paired_in_every_json_layout() {
    assert!(refusal(EVENTS, &year()).contains("time_unit"));
    let options = ReadOptions {
        time_unit_s: Some(86_400.0),
        ..year()
    };
    let lines = EVENTS.trim_matches(['[', ']']).replace("},\n", "}\n");
    let newest_first = lines.lines().rev().collect::<Vec<_>>().join("\n");
    let wrapped = format!(
        r#"{{"start": "2024-01-01", "hosts": [{{"id": 1}}], "data": {{"events": {EVENTS}}}}}"#
    );
    for text in [EVENTS, &lines, &newest_first, &wrapped] {
        let expected = [
            "a 2024-01-02 00:00 2880 Hardware",
            "b 2024-01-03 12:00 1440 Software",
        ];
        assert_eq!(listed(&history(text, &options)), expected, "{text}");
    }
    assert!(refusal(&EVENTS[..200], &options).contains("line 3"));
}

#[test]
fn repeated_events_do_not_leave_an_outage_open() {
    let outages = |key: &str, values: &str| {
        let event = |(hour, value): (usize, &str)| {
            format!(r#"{{"host": "a", "ts": "2024-01-01T{hour:02}:00:00Z", "{key}": {value}}}"#)
        };
        let lines: Vec<String> = values.split(' ').enumerate().map(event).collect();
        listed(&history(&lines.join("\n"), &year()))
    };
    let expected = ["a 2024-01-01 01:00 120", "a 2024-01-01 05:00 60"];
    assert_eq!(
        outages("state", r#""up" "down" "down" "up" "up" "down" "up""#),
        expected
    );
    assert_eq!(outages("up", "1 0 0 1 1 0 1"), expected);
    let alerts = r#""ack" "firing" "firing" "resolved" "ack" "firing" "resolved""#;
    assert_eq!(outages("status", alerts), expected);
    let overlapping = r#""ack" "start" "start" "end" "start" "end" "end""#;
    assert_eq!(outages("event", overlapping), ["a 2024-01-01 01:00 300"]);
}

#[test]
fn objects_with_a_start_and_an_end_are_rows() {
    let alerts = json!([
        {"labels": {"instance": "a"}, "status": "resolved", "startsAt": "2024-03-01T10:00:00Z", "endsAt": "2024-03-01T11:00:00Z"},
        {"labels": {"instance": "b"}, "status": "firing", "startsAt": "2024-12-31T23:00:00Z", "endsAt": "0001-01-01T00:00:00Z"},
    ]);
    let by_host = json!({
        "a": [{"start": 1_709_287_200, "end": 1_709_290_800}],
        "b": [{"start": 1_735_686_000, "end": null}],
    });
    let unknown = json!({"rows": [
        {"x": {"box": "a"}, "t0": "2024-03-01 10:00", "t1": "2024-03-01 11:00"},
        {"x": {"box": "b"}, "t0": "2024-12-31 23:00"},
    ]});
    assert!(refusal(&unknown.to_string(), &year()).contains("start_column"));
    let mut named = year();
    let columns = &mut named.columns;
    [columns.node, columns.start, columns.end] =
        ["x.box", "t0", "t1"].map(|key| Some(key.to_owned()));
    for (value, options) in [(alerts, year()), (by_host, year()), (unknown, named)] {
        let parsed = history(&format!("{value:#}"), &options);
        assert_eq!(
            listed(&parsed),
            ["a 2024-03-01 10:00 60", "b 2024-12-31 23:00 60 open"]
        );
    }
}

/// A reply with a sample a minute from `first`, for each job, instance and values (`.`: none).
fn reply(first: usize, series: &[(&str, &str, &str)]) -> String {
    let outage = |(job, instance, values): &(&str, &str, &str)| {
        let samples = (first..)
            .zip(values.chars())
            .filter(|(_, value)| *value != '.');
        let samples =
            samples.map(|(minute, value)| json!([NEW_YEAR_S + 60.0 * minute as f64, value]));
        let metric = json!({"__name__": "up", "job": job, "instance": instance});
        json!({"metric": metric, "values": samples.collect::<Vec<_>>()})
    };
    let result: Vec<_> = series.iter().map(outage).collect();
    json!({"status": "success", "data": {"resultType": "matrix", "result": result}}).to_string()
}

#[test]
fn a_node_is_down_when_all_its_targets_are_and_gaps_are_unknown() {
    let series = [
        ("node", "a:9100", "1100111111"),
        ("mysql", "a:9104", "1000011011"),
        ("node", "b:9100", "...0011..1"),
        ("node", "c:9100", "10.0110..1"),
        ("prometheus", "localhost:9090", "1111111111"),
    ];
    let parsed = history(&reply(0, &series), &ReadOptions::default());
    let expected = [
        "c 2024-01-01 00:01 3",
        "a 2024-01-01 00:02 2",
        "c 2024-01-01 00:06 1 open",
    ];
    assert_eq!(listed(&parsed), expected);
    assert_eq!((parsed.fleet, parsed.to_s - parsed.from_s), (3, 600.0));
    assert_eq!(parsed.unobserved_s(), (5.0 + 2.0 + 2.0) * 60.0);
    assert!(says(&parsed, "prometheus-partly-down") && says(&parsed, "prometheus-step"));

    let ports = ["h:1", "h:2", "h:3"].map(|instance| ("app", instance, "11011..11"));
    let parsed = history(&reply(0, &ports), &ReadOptions::default());
    assert_eq!((parsed.fleet, parsed.outages.len()), (3, 3));
    assert!(says(&parsed, "prometheus-all-down") && says(&parsed, "prometheus-all-missing"));
}

#[test]
fn a_series_split_across_responses_gives_the_same_outages() {
    let (a, b) = ("0011100001111001", "1111111111110111");
    let part =
        |from: usize, to: usize| reply(from, &[("n", "a", &a[from..to]), ("n", "b", &b[from..to])]);
    let whole = history(&part(0, 16), &ReadOptions::default());
    assert!(whole.outages[0].start_s < whole.from_s);
    for (end, start) in [(7, 7), (8, 7), (9, 9), (10, 6)] {
        let (first, second) = (part(0, end), part(start, 16));
        let files = [("2.json", &*second), ("1.json", &*first)];
        let parsed = of_files(&files, &ReadOptions::default()).expect("a history");
        assert_eq!(
            (&parsed.outages, parsed.unobserved_s()),
            (&whole.outages, 0.0)
        );
    }
    let parsed = history(&(part(0, 4) + &part(10, 16)), &ReadOptions::default());
    assert_eq!(parsed.unobserved_s(), 2.0 * 6.0 * 60.0);
}

#[test]
fn other_replies_are_refused_with_the_right_query() {
    let good = reply(0, &[("n", "a", "1101")]);
    let others = [
        r#"{"status":"error","errorType":"bad_data","error":"exceeded maximum resolution"}"#
            .to_owned(),
        good.replace("matrix", "vector"),
        good.replace("\"up\"", "\"node_load1\""),
        reply(0, &[("n", "a", "1131")]),
        reply(0, &[("n", "a", "00..0")]),
        reply(0, &[]),
    ];
    for text in others {
        assert!(refusal(&text, &ReadOptions::default()).contains("/api/v1/query_range"));
    }
}

#[test]
fn a_table_is_not_taken_for_a_log() {
    let table =
        "[Outages of 2024]\nhost,start,end,cause\na,2024-03-01 10:00,2024-03-01 11:00,reboot\n";
    assert!(super::read("x.csv", table, &year()).is_none());
}

const SPLICES: [&str; 20] = [
    "\n",
    " ",
    "|",
    "\"",
    "{",
    "}",
    "[",
    "]",
    ",",
    "-",
    ":",
    "é",
    "—",
    "0",
    "9",
    "1e308",
    "-1",
    "null",
    "Unknown",
    "99999999999999999999",
];

/// Each edit has a relative position, the number of characters to remove, and one of `SPLICES`.
fn damaged(text: &str, edits: Vec<(f64, usize, usize)>) -> String {
    let mut text: Vec<char> = text.chars().collect();
    for (position, removed, splice) in edits {
        let at = (position * text.len() as f64) as usize;
        text.splice(at..text.len().min(at + removed), SPLICES[splice].chars());
    }
    String::from_iter(text)
}

proptest! {
    #![proptest_config(ProptestConfig::with_cases(600))]

    #[test]
    fn a_damaged_reply_of_cloudwatch_gives_an_error_or_sound_samples(
        has_datapoints: bool,
        edits in prop::collection::vec((0.0..1.0f64, 0..6usize, 0..SPLICES.len()), 1..4),
    ) {
        let text = if has_datapoints {
            r#"{"Label": "RequestCount", "Datapoints": [{"Timestamp": "2024-03-04T00:00:00Z", "Sum": 12, "Unit": "Count"}]}"#
        } else {
            r#"{"MetricDataResults": [{"Label": "Requests", "Timestamps": ["2024-03-04T01:00:00Z", "2024-03-04T00:00:00Z"], "Values": [7, 1.5]}]}"#
        };
        if let Some(Ok(parsed)) = super::read_samples("a", &damaged(text, edits), &Default::default()) {
            let mut points = parsed.series.iter().flat_map(|series| &series.points);
            prop_assert!(points.all(|(time_s, value)| time_s.is_finite() && value.is_finite() && *value >= 0.0));
        }
    }

    #[test]
    fn a_damaged_log_gives_an_error_or_a_sound_history(
        which in 0..13usize,
        edits in prop::collection::vec((0.0..1.0f64, 0..6usize, 0..SPLICES.len()), 1..4),
        has_period: bool,
    ) {
        let up = reply(0, &[("n", "a:1", "0110.0111"), ("m", "a:2", "..100111."), ("n", "b", "11100")]);
        let rows = r#"{"a": [{"start": 1709287200, "end": 1709290800, "why": {"type": "disk"}}]}"#;
        let others = [WTMPDB, SLURM, &in_columns(SLURM), EVENTS, &up, &up, rows, sample!("boots.txt"), sample!("boots.json")];
        let text = damaged([&LAST[..], &others].concat()[which], edits);
        let options = if has_period {
            ReadOptions { time_unit_s: Some(86_400.0), ..year() }
        } else {
            ReadOptions { nodes: Some(9), ..in_seoul() }
        };
        if let Ok(parsed) = of_files(&[("a", &text)], &options) {
            let outages = parsed.outages.iter().map(|outage| (outage.node, outage.start_s, outage.end_s));
            let gaps = parsed.unobserved.iter().map(|gap| (gap.node, gap.from_s, gap.to_s));
            let mut spans: Vec<_> = outages.chain(gaps).collect();
            spans.sort_by(|a, b| a.0.cmp(&b.0).then(a.1.total_cmp(&b.1)));
            for (node, from_s, to_s) in &spans {
                prop_assert!((*node as usize) < parsed.nodes.len() && from_s.is_finite());
                prop_assert!(from_s < to_s && *to_s <= parsed.to_s && parsed.to_s.is_finite());
            }
            prop_assert!(spans.windows(2).all(|pair| pair[0].0 != pair[1].0 || pair[0].2 <= pair[1].1));
        }
    }
}
