//! The same outages, written in other ways.

use super::*;
use crate::history::time::{DateOrder, duration, number::DecimalMark};

const TIMES: [&str; 6] = [
    "2024-03-05 14:30",
    "2024-03-05 17:27",
    "2024-03-25 23:15",
    "2024-03-26 00:45",
    "2024-11-02 00:05",
    "2024-11-03 12:05",
];

fn with_header(header: &str) -> String {
    CLEAN.replace("node,start,end,cause", header)
}

fn with_times(write: impl Fn(f64) -> String) -> String {
    let replace = |text: String, time: &&str| text.replace(time, &write(at(time)));
    TIMES.iter().fold(CLEAN.replace(',', "\t"), replace)
}

fn formatted(format: &str, offset_h: f64) -> String {
    with_times(|time_s| {
        let time = jiff::Timestamp::from_second((time_s + offset_h * 3600.0) as i64);
        time.expect("a time").strftime(format).to_string()
    })
}

fn with_durations(header: &str, [a, b, c]: [&str; 3]) -> String {
    format!(
        "node;start;{header};cause\ndb1;2024-03-05 14:30;{a};disk\n\
         db2;2024-03-25 23:15;{b};power\ndb1;2024-11-02 00:05;{c};disk\n"
    )
}

#[test]
fn the_clean_file_is_read_as_it_is() {
    let clean = history(CLEAN, &options());
    let expected = [
        "db1 03-05 14:30 177 disk",
        "db2 03-25 23:15 90 power",
        "db1 11-02 00:05 2160 disk",
    ];
    assert_eq!(listed(&clean), expected);
    assert_eq!(
        (clean.fleet, clean.outages[0].start_s),
        (4, 1_709_649_000.0)
    );
    assert_eq!(clean.diagnostics.len(), 1);
}

#[test]
fn separators_titles_and_totals_change_nothing() {
    let quoted = CLEAN
        .lines()
        .map(|line| format!("\"{}\"\r\n", line.replace(',', "\", \"")));
    for text in [
        CLEAN.replace(',', ";"),
        CLEAN.replace(',', "\t"),
        CLEAN.replace(',', " | "),
        CLEAN.replace('\n', "\r"),
        CLEAN.replace('\n', ",,\r\n,,,,,\r\n"),
        quoted.collect(),
        format!("\u{feff}sep=^\n{}", CLEAN.replace(',', "^")),
        format!("Outages; all, 2024\nFrom:,2024-01-01,To:,2025-01-01\n\n{CLEAN}"),
        format!("{CLEAN}Total,,,3\n\nExported on 2025-01-02 by ops\n"),
        format!("{CLEAN}{CLEAN}"),
        CLEAN
            .replace("cause", "cause,notes")
            .replace("disk", "disk,\"a, \"\"b\"\"\nc\""),
        CLEAN
            .replacen("db1", "DB1.example.com", 1)
            .replacen("disk", "Disk", 1),
    ] {
        assert_is_clean(text, &options());
    }
}

#[test]
fn encodings_change_nothing() {
    let korean = with_header("서버명,장애 발생 일시,복구일시,원인");
    let french = with_header("Hôte,Début,Résolu le,Catégorie");
    let wide = format!("\u{feff}{korean}");
    let wide: Vec<u8> = wide.encode_utf16().flat_map(u16::to_le_bytes).collect();
    assert_is_clean(&wide, &options());
    assert_is_clean(encoding_rs::EUC_KR.encode(&korean).0, &options());
    assert_is_clean(encoding_rs::WINDOWS_1252.encode(&french).0, &options());
}

#[test]
fn columns_are_found_by_their_names() {
    for header in [
        "nodenum,Prob Started,Prob Fixed,Root Cause",
        "cmdb_ci,opened_at,resolved_at,category",
        "Configuration item,Begin,End,Type",
        "Custom field (Host),Created,Resolved,Issue Type",
        "Host,Time,Recovery time,Reason",
        "hostName,startsAt,endsAt,failureType",
        "Affected host,downtime_start,downtime_end,cause",
        "Server,Down time,Up time,Cause",
        "Rechner,Störungsbeginn,Störungsende,Ursache",
        "Serveur,Date de début,Date de fin,Cause",
        "장비명,시작 시간,종료 시간,장애 유형",
    ] {
        assert_is_clean(with_header(header), &options());
    }
    let ticket = CLEAN.replace("\ndb", "\n2024-01-01 00:00,2024-12-31 00:00,db");
    assert_is_clean(format!("Created,Closed,{ticket}"), &options());
    let named = with(|o| {
        let names = ["A", "b", "c", "d"].map(|name| Some(name.to_owned()));
        [
            o.columns.node,
            o.columns.start,
            o.columns.end,
            o.columns.cause,
        ] = names;
    });
    assert_is_clean(format!("A title\n{}", with_header("a,b,c,d")), &named);
}

#[test]
fn dates_are_read_in_all_their_formats() {
    for (format, offset_h) in [
        ("%Y-%m-%dT%H:%M:%S.000Z", 0.0),
        ("%Y-%m-%dT%H:%M:%S+09:00[Asia/Seoul]", 9.0),
        ("%Y-%m-%d %H:%M -0530", -5.5),
        ("%Y/%m/%d %H:%M KST", 9.0),
        ("%Y-%m-%d %H:%M Asia/Seoul", 9.0),
        ("%Y%m%dT%H%M%SZ", 0.0),
        ("%Y%m%d%H%M", 0.0),
        ("%-m/%-d/%Y %-I:%M %p", 0.0),
        ("%-m/%-d/%y %H:%M", 0.0),
        ("%d/%m/%Y %H:%M:%S", 0.0),
        ("%d.%m.%Y, %H.%M Uhr", 0.0),
        ("%d/%b/%y %-I:%M %p", 0.0),
        ("%B %-d, %Y at %-I:%M%P", 0.0),
        ("%a %b %e %H:%M:%S UTC %Y", 0.0),
        ("%a, %d %b %Y %H:%M:%S +0100", 1.0),
        ("%a %b %d %Y %H:%M:%S GMT+0900 (Korean Standard Time)", 9.0),
        ("%Y년 %-m월 %-d일 %p %-I:%M", 0.0),
        ("%Y년 %-m월 %-d일 (화) %-H시 %-M분", 0.0),
        ("%Y. %-m. %-d. %p %-I:%M:%S", 0.0),
        ("%s", 0.0),
        ("%s000", 0.0),
    ] {
        let text = formatted(format, offset_h);
        assert_is_clean(&text, &options());
        assert_is_clean(text.replace("AM", "오전").replace("PM", "오후"), &options());
    }
    let foreign = formatted("%-d %b %Y à %Hh%M", 0.0);
    assert_is_clean(foreign.replace("Mar", "mars"), &options());
    assert_is_clean(foreign.replace("Mar", "März"), &options());
    let serial = with_times(|time_s| format!("{:.8}", time_s / 86_400.0 + 25_569.0));
    assert_is_clean(serial.replace('.', ","), &options());
    let minutes = with_times(|time_s| ((time_s - at("2024-01-01")) / 60.0).to_string());
    assert_is_clean(minutes, &with(|o| o.time_unit_s = Some(60.0)));
    let short = formatted("%y.%m.%d %H:%M", 0.0);
    assert_is_clean(short, &with(|o| o.date_order = Some(DateOrder::Ymd)));
    let local = formatted("%Y-%m-%d %H:%M", 9.0);
    assert_is_clean(&local, &in_zone("Asia/Seoul"));
    assert_is_clean(
        local
            .replace("start", "Start (KST)")
            .replace("end", "end_kst"),
        &options(),
    );
    assert_is_clean(formatted("%F %R CST", 8.0), &in_zone("Asia/Shanghai"));
}

#[test]
fn a_date_and_its_time_may_be_in_two_columns() {
    let apart = formatted("%d.%m.%Y\t%-I:%M %p", 0.0);
    for header in [
        "Start Date\tStart Time\tEnd Date\tEnd Time",
        "Start\tTime\tEnd\tTime",
        "발생일\t발생시간\t복구일\t복구시간",
        "Date de début\tHeure de début\tDate de fin\tHeure de fin",
    ] {
        assert_is_clean(apart.replace("start\tend", header), &options());
    }
    let overnight = history("Date,Host,From,To\n2024-03-25,db2,23:15,00:45", &options());
    assert_eq!(listed(&overnight), ["db2 03-25 23:15 90"]);
}

#[test]
fn a_duration_column_can_replace_the_end_column() {
    for (header, cells) in [
        ("duration", ["2:57:00", "1:30:00", "36:00:00"]),
        ("Downtime", ["2:57", "01:30", "1 day, 12:00:00"]),
        ("Duration", ["2h 57m", "1h30", "1d 12h"]),
        ("Duration", ["2 Hours 57 Minutes", "PT1H30M", "P1DT12H"]),
        ("Dauer", ["2,95 Std.", "1,5 h", "1.12:00:00"]),
        ("장애시간", ["2시간 57분", "90분", "1일 12시간"]),
        ("Downtime (min)", ["177", "90.0", "2,160"]),
        ("hours", ["2,95", "1,5", "36"]),
        ("seconds_to_resolve", ["10620", "5400", "129600"]),
        ("Duration (mm:ss)", ["177:00", "90:00", "2160:00"]),
    ] {
        assert_is_clean(with_durations(header, cells), &options());
    }
    let stated = with(|o| (o.duration_unit_s, o.decimal) = (Some(60.0), Some(DecimalMark::Comma)));
    assert_is_clean(with_durations("duration", ["177", "90", "2.160"]), &stated);
    assert_eq!(duration::seconds("1M 2d"), Some(32.0 * 86_400.0));
    for text in ["", "5M", "1h 2d", "2:61", "h", "1.2.3h"] {
        assert_eq!(duration::seconds(text), None, "{text}");
    }
}

#[test]
fn each_cause_may_have_a_column() {
    let text = CLEAN
        .replace("cause", "Hardware,Power")
        .replace("power", ",UPS");
    assert_eq!(history(text, &options()).causes, ["power", "hardware"]);
}

#[test]
fn daylight_saving_time_is_allowed_for() {
    let text =
        "node,start,end\na,2024-03-31 01:30,2024-03-31 03:30\nb,2024-10-27 02:50,2024-10-27 02:10";
    let berlin = history(text, &in_zone("Europe/Berlin"));
    assert_eq!(listed(&berlin), ["a 03-31 00:30 60", "b 10-27 00:50 20"]);
    assert_says(&berlin, "record-clock-change");
}
