//! What becomes of duplicates, open tickets, planned work and status pages.

use super::*;

/// Rows of March 2024, whose times begin with the day: `a,@5 10:00,@5 11:00,disk`.
fn march(rows: &str) -> String {
    format!("node,start,end,cause\n{}", rows.replace('@', "2024-03-"))
}

#[test]
fn overlaps_are_merged_and_a_failure_keeps_its_time() {
    let rows = "a,@5 10:00,@5 11:00,disk\na,@5 10:30,@5 12:00,power\nb,@5 10:30,@5 10:40,disk
        a,@6 10:00,@6 20:00,Maintenance\na,@6 12:00,@6 12:10,failed upgrade";
    let merged = history(march(rows), &options());
    let expected = [
        "a 03-05 10:00 120 disk",
        "b 03-05 10:30 10 disk",
        "a 03-06 10:00 120 Maintenance planned",
        "a 03-06 12:00 10 failed upgrade",
        "a 03-06 12:10 470 Maintenance planned",
    ];
    assert_eq!(listed(&merged), expected);
    assert_says(&merged, "record-overlaps-merged");
    assert_says(&merged, "record-planned-values");
    let custom = history(march(rows), &with(|o| o.planned = vec!["DISK".into()]));
    assert!(listed(&custom).contains(&"b 03-05 10:30 10 disk planned".to_owned()));
    assert!(listed(&custom).contains(&"a 03-06 10:00 600 Maintenance".to_owned()));
}

#[test]
fn a_planned_or_unplanned_column_classifies_outages() {
    let text = march("a,@5 10:00,@5 11:00,maintenance,no\nb,@5 10:00,@5 11:00,disk,Yes");
    for (name, expected) in [("Planned?", [false, true]), ("unplanned", [true, false])] {
        let read = history(text.replace("cause", &format!("cause,{name}")), &options());
        assert_eq!([0, 1].map(|at| read.outages[at].is_planned), expected);
    }
}

#[test]
fn an_open_ticket_does_not_swallow_later_outages() {
    let rows = "a,@5 10:00,\na,@7 10:00,@7 11:00\nb,@8 10:00,@8 11:00\nb,@8 10:00,\nc,2024-12-31 12:00,n/a";
    let read = history(march(rows), &options());
    let expected = [
        "a 03-05 10:00 0 open",
        "a 03-07 10:00 60",
        "b 03-08 10:00 60",
        "c 12-31 12:00 720 open",
    ];
    assert_eq!(listed(&read), expected);
    assert_says(&read, "record-open-superseded");
    assert_says(&read, "record-open-longest");
}

#[test]
fn ticket_status_determines_whether_an_outage_has_ended() {
    let text = "Host,Time,Recovery time,Duration,Status\na,2024-12-31 12:00,,5m,PROBLEM
        b,2024-03-05 10:00,,5m,RESOLVED\nc,2024-03-06 10:00,,,Closed\nd,2024-03-07 10:00,,,Cancelled";
    let expected = [
        "b 03-05 10:00 5",
        "c 03-06 10:00 0 open",
        "a 12-31 12:00 720 open",
    ];
    assert_eq!(listed(&history(text, &options())), expected);
}

#[test]
fn skipped_rows_are_reported() {
    let rows = "a,@5 10:00,@5 10:00\na,@6 10:00,@6 09:00\nold,2023-01-01 10:00,2023-01-01 11:00
        b,2023-12-31 23:00,2024-01-01 01:00\nb,2025-01-01 10:00,2025-01-01 11:00\nc,,";
    let read = history(march(rows), &with(|o| o.nodes = Some(1)));
    assert_eq!(listed(&read), ["b 12-31 23:00 120"]);
    for code in [
        "zero-length",
        "end-before-start",
        "before-period",
        "after-period",
        "rows-without-times",
    ] {
        assert_says(&read, &format!("record-{code}"));
    }
}

#[test]
fn a_cell_may_name_several_hosts() {
    for (cell, nodes) in [
        ("\"db1, db2;db3\"", vec!["db1", "db2", "db3"]),
        ("db1 db2", vec!["db1", "db2"]),
        ("\"n[08-09,11]\"", vec!["n08", "n09", "n11"]),
        ("Server 1", vec!["Server 1"]),
        ("db1.east.x;db1.west.x", vec!["db1.east.x", "db1.west.x"]),
        ("10.0.0.1;10.0.0.2", vec!["10.0.0.1", "10.0.0.2"]),
    ] {
        let text = march(&format!("{cell},@5 10:00,@5 11:00"));
        assert_eq!(history(text, &options()).nodes, nodes);
    }
}

#[test]
fn files_are_merged_in_any_order() {
    let other = march("DB2.example.com,@25 23:30,@26 01:15,power\ndb3,@1 10:00,@1 11:00,fan");
    let files = [("a", CLEAN.as_bytes()), ("b", other.as_bytes())];
    let [forward, reversed] =
        [files, [files[1], files[0]]].map(|files| files::history(files, &options()));
    let (forward, reversed) = (forward.expect("a history"), reversed.expect("a history"));
    assert_eq!(
        (&forward.nodes, &forward.outages),
        (&reversed.nodes, &reversed.outages)
    );
    assert_eq!(listed(&forward)[2], "db2 03-25 23:15 120 power");
}

#[test]
fn a_header_alone_is_a_record_of_no_outages() {
    for header in ["host,opened,resolved\n", "host,opened,downtime_hours"] {
        let read = history(header, &options());
        assert_eq!((read.fleet, read.outages.len()), (4, 0));
    }
}

#[test]
fn a_status_page_export_is_read_as_service_outages_with_severity() {
    let text = "start_time,end_time,status\n0.0,600.0,0.0\n3000.0,3600.0,0.25\n3300.0,4200.0,0.5\n2e6,2000060.0,1";
    let read = history(text, &ReadOptions::default());
    assert_eq!(
        (read.is_service, read.fleet, read.from_s, read.to_s),
        (true, 1, 0.0, 2_000_060.0)
    );
    let severities: Vec<f32> = read.outages.iter().map(|outage| outage.severity).collect();
    assert_eq!(severities, [(300.0 * 0.25 + 900.0 * 0.5) / 1200.0, 1.0]);
    assert_says(&read, "record-period-assumed");

    let rows = "@5 10:00,@5 11:00,minor\n@6 10:00,@6 11:00,maintenance\n@7 10:00,@7 11:00,none";
    let text = march(rows).replace("node,start,end,cause", "start,end,impact");
    let read = history(text, &with(|o| o.nodes = None));
    let kinds: Vec<_> = read
        .outages
        .iter()
        .map(|o| (o.severity, o.is_planned))
        .collect();
    assert_eq!(kinds, [(0.1, false), (1.0, true)]);
    assert_says(&read, "record-impact-words");
}

#[test]
fn a_target_that_stays_down_is_not_ended_by_the_failure_of_another() {
    let state = |is_down| if is_down { "DOWN" } else { "UP" };
    let probes = String::from_iter((0..24).map(|hour| {
        let time = format!("2024-03-05 {hour:02}:00");
        format!(
            "{time},a,{}\n{time},b,{}\n",
            state(hour >= 12),
            state(hour == 15)
        )
    }));
    for (column, is_service) in [("url", false), ("host", true)] {
        let options = ReadOptions {
            is_service,
            ..ReadOptions::default()
        };
        let read = history(format!("time,{column},status\n{probes}"), &options);
        assert_eq!(listed(&read), ["service 03-05 12:00 660 open"], "{column}");
    }
}
