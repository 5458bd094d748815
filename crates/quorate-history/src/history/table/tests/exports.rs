//! The layouts of ticket systems and monitors. The rows are made up, and describe the same two outages.

use super::*;
use crate::history::Condition;

const OF_NODES: [&str; 2] = ["db1 03-15 14:00 120", "db2 06-20 08:00 30"];

/// The outages without their causes.
fn times(history: &History) -> Vec<String> {
    let first = |line: String| Vec::from_iter(line.split(' ').take(4)).join(" ");
    listed(history).into_iter().map(first).collect()
}

fn selecting(conditions: &[&str]) -> ReadOptions {
    let texts = Vec::from_iter(conditions.iter().map(ToString::to_string));
    with(|o| o.select = Condition::parse_all(&texts).expect("valid"))
}

const JIRA: &str = "Issue key,Issue Type,Priority,Status,Host,Created,Updated,Resolved
OPS-1,Incident,High,Done,db1,15/Mar/24 2:00 PM,22/Mar/24 9:00 AM,15/Mar/24 4:00 PM
OPS-2,Incident,Highest,Done,db2,20/Jun/24 8:00 AM,27/Jun/24 9:00 AM,20/Jun/24 8:30 AM
";
pub(super) const STATES: &str = "time,host,status
2024-03-15 14:00,db1,down
2024-03-15 14:10,db2,up
2024-03-15 16:00,db1,up
2024-06-20 08:00,db2,DOWN
2024-06-20 08:30,db2,UP
";
pub(super) const NAGIOS: &str = "[1710511000] LOG ROTATION: DAILY
[1710511100] HOST ALERT: db2;DOWN;SOFT;1;no reply
[1710511150] HOST ALERT: db2;UP;SOFT;2;PING OK
[1710511200] HOST ALERT: db1;DOWN;HARD;3;no reply
[1710511300] SERVICE ALERT: db2;Disk;CRITICAL;HARD;3;full
[1710518400] HOST ALERT: db1;UP;HARD;1;PING OK
[1718870400] HOST ALERT: db2;UNREACHABLE;HARD;3;no route
[1718872200] HOST ALERT: db2;UP;HARD;1;PING OK
";

#[test]
fn every_export_of_nodes_gives_the_same_outages() {
    let service_now = "number,cmdb_ci,opened_at,sys_updated_on,resolved_at,closed_at,state
INC1,db1,2024-03-15 14:00:00,2024-03-22 09:00:00,2024-03-15 16:00:00,2024-03-22 09:00:00,Closed
INC2,db2,2024-06-20 08:00:00,2024-06-27 09:00:00,2024-06-20 08:30:00,2024-06-27 09:00:00,Closed";
    let zabbix = "Severity,Time,Recovery time,Status,Host,Problem,Duration
High,2024-03-15 02:00:00 PM,2024-03-15 04:00:00 PM,RESOLVED,db1,Unavailable by ICMP ping,2h
Warning,2024-04-15 02:00:00 PM,,PROBLEM,db1,Disk space is low,9d
High,2024-06-20 08:00:00 AM,2024-06-20 08:30:00 AM,OK,db2,Unavailable by ICMP ping,30m";
    let periods = "Host,Event Start Time,Event End Time,Event/State Type
db1,2024-03-15 14:00,2024-03-15 16:00,HOST DOWN (HARD)
db1,2024-03-15 16:00,2024-12-31 00:00,HOST UP (HARD)
db2,2024-06-20 08:00,2024-06-20 08:30,HOST DOWN (HARD)";
    let (header, rows) = STATES.split_once('\n').expect("rows");
    let newest_first = Vec::from_iter([header].into_iter().chain(rows.lines().rev())).join("\n");
    let coded = |name: &str, up: &str, down: &str| {
        let text = STATES
            .to_lowercase()
            .replace("up", up)
            .replace("down", down);
        text.replace("status", name)
    };
    let (flags, codes) = (coded("up", "1", "0"), coded("status_code", "200", "503"));
    let monitored = STATES.replacen('\n', "\n2024-03-11 09:00,db1,Started\n", 1);
    let restarted = STATES.replace("db1,up", "db1,started");
    let objects = monitored.lines().skip(1).map(|line| {
        let cells = Vec::from_iter(line.split(','));
        serde_json::json!({"time": cells[0], "host": cells[1], "status": cells[2]})
    });
    let in_json = serde_json::Value::from_iter(objects).to_string();
    let incidents = STATES
        .to_lowercase()
        .replace("down", "started")
        .replace("2024-03-15 14:10,db2,up\n", "")
        .replace("up", "resolved");
    let texts = [
        &monitored,
        &restarted,
        &in_json,
        &incidents,
        JIRA,
        service_now,
        zabbix,
        periods,
        STATES,
        &newest_first,
        &flags,
        &codes,
        NAGIOS,
    ];
    for text in texts {
        assert_eq!(times(&history(text, &options())), OF_NODES, "{text}");
    }
}

#[test]
fn every_export_of_a_service_gives_the_same_outages() {
    let uptime_robot = "Event,Monitor,Date-Time,Reason,Duration,Duration (in mins.)
Up,shop,2024-06-20 08:30:00,OK,\"900 hrs, 0 mins\",54000
Down,shop,2024-06-20 08:00:00,Timeout,\"0 hrs, 30 mins\",30
Paused,shop,2024-05-01 16:00:00,Paused,\"10 hrs, 0 mins\",600
Up,shop,2024-03-15 16:00:00,OK,\"1128 hrs, 0 mins\",67680
Down,shop,2024-03-15 14:00:00,Timeout,\"2 hrs, 0 mins\",120";
    let pager_duty =
        "incident_number,urgency,status,service_name,created_on,resolved_on,seconds_to_resolve
1,high,resolved,shop,2024-03-15T10:00:00-04:00,2024-03-15T12:00:00-04:00,7200
2,high,resolved,shop,2024-06-20T04:00:00-04:00,2024-06-20T04:30:00-04:00,1800";
    let statuspage = r#"{"incidents": [
        {"status": "resolved", "impact": "critical", "created_at": "2024-03-15T14:00:00Z",
         "updated_at": "2024-03-25T16:00:00Z", "resolved_at": "2024-03-15T16:00:00Z"},
        {"status": "resolved", "impact": "critical", "created_at": "2024-06-20T08:00:00Z",
         "updated_at": "2024-06-30T08:00:00Z", "resolved_at": "2024-06-20T08:30:00Z"}]}"#;
    // The return of one monitor does not end the outage of another.
    let monitors = STATES.replace("host", "monitor");
    for text in [uptime_robot, pager_duty, statuspage, &monitors] {
        let read = history(text, &with(|o| o.nodes = None));
        assert_eq!(
            times(&read),
            ["service 03-15 14:00 120", "service 06-20 08:00 30"],
            "{text}"
        );
    }
}

#[test]
fn a_probe_log_gives_the_observation_period_and_its_gaps() {
    let minutes = (0..200).chain(1000..1200);
    let row = |minute: u32| {
        let state = if (190..200).contains(&minute) {
            "down"
        } else {
            "up"
        };
        format!("{},{state}\n", 1_710_511_200 + 60 * minute)
    };
    let text = format!("timestamp,state\n{}", String::from_iter(minutes.map(row)));
    let read = history(text, &ReadOptions::default());
    assert_eq!(times(&read), ["service 03-15 17:10 10"]);
    assert_eq!(
        [read.to_s - read.from_s, read.unobserved_s()],
        [1199.0 * 60.0, 800.0 * 60.0]
    );
}

#[test]
fn a_duration_beside_states_may_be_a_response_time() {
    let with_column = |name: &str, cell: &str| {
        let (header, rows) = STATES.split_once('\n').expect("rows");
        format!(
            "{header},{name}\n{}",
            rows.replace('\n', &format!(",{cell}\n"))
        )
    };
    let renamed = with_column("status", "up").replacen("status", "new status", 1);
    for text in [
        with_column("duration_ms", "120"),
        with_column("duration", "60"),
        renamed,
    ] {
        assert_eq!(times(&history(&text, &options())), OF_NODES, "{text}");
    }
}

#[test]
fn totals_and_unknown_states_are_refused() {
    let totals = "HOST_NAME, TOTAL_TIME_UP, PERCENT_TOTAL_TIME_UP, TOTAL_TIME_DOWN\ndb1, 15706800, 99.9%, 18000";
    assert_eq!(
        try_read(totals, &options()).expect_err("totals").code,
        "record-only-totals"
    );
    let named = with(|o| o.columns.state = Some("status".to_owned()));
    let colours = STATES
        .to_lowercase()
        .replace("up", "green")
        .replace("down", "red");
    assert_eq!(
        try_read(colours, &named).expect_err("colours").code,
        "record-states-unknown"
    );
}

#[test]
fn tickets_without_an_end_column_are_rejected() {
    let text = JIRA
        .replace("Resolved", "Last Viewed")
        .replace("Done", "Closed");
    let error = try_read(text, &options()).expect_err("no end");
    assert_eq!(error.code, "record-no-end-column");
}

#[test]
fn a_column_that_could_change_the_result_gets_a_warning() {
    let warned = |text: &str, options: &ReadOptions, code: &str| {
        let all = history(text, options).diagnostics;
        all.iter().any(|note| note.is(code))
    };
    assert!(warned(JIRA, &options(), "record-classes-all-count"));
    assert!(!warned(
        JIRA,
        &selecting(&["priority=High*"]),
        "record-classes-all-count"
    ));
    let tasks = JIRA
        .replace("Highest", "High")
        .replacen("Incident", "Task", 1);
    assert!(warned(&tasks, &options(), "record-classes-all-count"));
    let duplicates = tasks
        .replace("Issue Type", "Resolution")
        .replace("Task", "Duplicate");
    assert!(warned(&duplicates, &options(), "record-classes-all-count"));
    let closed = JIRA.replace("Updated,Resolved", "Closed,Back in service");
    assert!(warned(&closed, &options(), "record-other-time"));
    assert!(!warned(JIRA, &options(), "record-other-time"));
    let long = "host,start,end\ndb1,2024-01-01 00:10,2024-12-01 00:10";
    assert!(warned(long, &options(), "record-often-down"));
    assert!(!warned(JIRA, &options(), "record-often-down"));
}

#[test]
fn rows_are_selected_by_any_column() {
    let selected = |text, condition| times(&history(text, &selecting(&[condition])));
    for condition in [
        "priority=high",
        "Priority!=Highest",
        "issue key=*-1",
        "Host=db1,db9",
    ] {
        assert_eq!(selected(JIRA, condition), OF_NODES[..1], "{condition}");
    }
    let events = r#"{"host": "db1", "time": "2024-03-15T14:00Z", "event": "down"}
        {"host": "db2", "time": "2024-03-15T15:00Z", "event": "down"}
        {"host": "db1", "time": "2024-03-15T16:00Z", "event": "up"}"#;
    assert_eq!(selected(events, "host=db1"), OF_NODES[..1]);
    assert!(selected(NAGIOS, "service=disk")[0].starts_with("db2 03-15 14:01"));
    assert_says(
        &history(JIRA, &selecting(&["host=db1,db9"])),
        "record-select-unmatched",
    );
    for (condition, code) in [
        ("priority=low", "record-select-none"),
        ("team=a", "record-no-such-column"),
    ] {
        assert_eq!(
            try_read(JIRA, &selecting(&[condition]))
                .expect_err(code)
                .code,
            code
        );
    }
}

#[test]
fn a_wrong_clock_at_boot_does_not_lengthen_a_reboot() {
    for boot in ["05:04:00", "15:04:00"] {
        let text = format!(
            "runlevel (to lvl 5)   6.1.0  Mon Mar  4 10:04:00 2024   still running
reboot   system boot  6.1.0  Mon Mar  4 {boot} 2024   still running
shutdown system down  6.1.0  Mon Mar  4 10:00:00 2024 - Mon Mar  4 {boot} 2024 (-4:56)
runlevel (to lvl 5)   6.1.0  Thu Jan  4 10:04:20 2024 - Mon Mar  4 10:00:00 2024 (59+23:55)
reboot   system boot  6.1.0  Thu Jan  4 10:04:00 2024 - Mon Mar  4 10:00:00 2024 (59+23:56)

wtmp begins Thu Jan  4 10:04:00 2024"
        );
        let read = history(text, &options());
        assert_eq!(listed(&read), ["t.csv 03-04 10:00 4 planned"]);
        assert_says(&read, "last-clock-wrong");
    }
}

#[test]
fn a_latest_status_column_does_not_discard_resolved_incidents() {
    let text = "host,begin,end,latest status
db1,2024-03-15 14:00,2024-03-15 16:00,AVAILABLE
db2,2024-06-20 08:00,2024-06-20 08:30,AVAILABLE";
    assert_eq!(times(&history(text, &options())), OF_NODES);
    let objects = text.lines().skip(1).map(|line| {
        let cells = Vec::from_iter(line.split(','));
        serde_json::json!({"host": cells[0], "begin": cells[1], "end": cells[2], "most_recent_update": {"status": cells[3]}})
    });
    let nested = serde_json::Value::from_iter(objects).to_string();
    assert_eq!(times(&history(nested, &options())), OF_NODES);
    let plain = text.replace("latest ", "");
    let is_caution = |note: &Diagnostic| {
        note.is("record-up-rows") && note.severity == crate::diagnostic::Severity::Warning
    };
    assert!(
        history(&plain, &options())
            .diagnostics
            .iter()
            .any(is_caution)
    );
    let stateless = with(|o| o.columns.state = Some("none".to_owned()));
    assert_eq!(times(&history(&plain, &stateless)), OF_NODES);
}

#[test]
fn rotated_logs_of_nagios_are_one_record() {
    let first = "[1710511200] HOST ALERT: db1;DOWN;HARD;3;no reply\n";
    let second = "[1710514800] CURRENT HOST STATE: db1;DOWN;HARD;3;no reply
[1710518400] HOST ALERT: db1;UP;HARD;1;PING OK
[1718870400] HOST ALERT: db2;DOWN;HARD;3;no reply";
    // db2 is no longer monitored.
    let third = "[1718872200] CURRENT HOST STATE: db1;UP;HARD;1;PING OK\n";
    let logs =
        [("c", third), ("a", first), ("b", second)].map(|(name, text)| (name, text.as_bytes()));
    let history = files::history(logs, &options()).expect("read");
    assert_eq!(times(&history), OF_NODES);
    assert!(
        history
            .diagnostics
            .iter()
            .any(|note| note.is("nagios-removed"))
    );
}

#[test]
fn a_listing_of_another_nagios_server_ends_no_outage() {
    let first = "[1710511200] CURRENT HOST STATE: localhost;UP;HARD;1;PING OK
[1710511200] CURRENT HOST STATE: db1;DOWN;HARD;3;no reply
[1710518400] HOST ALERT: db2;UP;HARD;1;PING OK";
    let other = "[1710514800] CURRENT HOST STATE: localhost;UP;HARD;1;PING OK
[1710514800] CURRENT HOST STATE: web1;UP;HARD;1;PING OK";
    let read = |logs: &[(&'static str, &'static str)]| {
        let logs = logs.iter().map(|(name, text)| (*name, text.as_bytes()));
        times(&files::history(logs, &options()).expect("read"))
    };
    let alone = read(&[("a", first)]);
    assert!(alone[0].starts_with("db1 03-15 14:00"), "{alone:?}");
    assert_eq!(read(&[("a", first), ("b", other)]), alone);
}
