//! What is unreadable or ambiguous is an error that says where it is and what to do.

use super::*;
use crate::history::time::DateOrder;

#[track_caller]
fn assert_refused(text: impl AsRef<[u8]>, options: &ReadOptions, parts: &[&str]) {
    let error = match try_read(text, options) {
        Ok(history) => panic!("{parts:?}: read as {:?}", listed(&history)),
        Err(error) => error.to_string(),
    };
    assert!(
        parts.iter().all(|part| error.contains(part)),
        "{parts:?}: {error}"
    );
}

#[test]
fn a_missing_or_ambiguous_column_names_the_option() {
    for (header, parts) in [
        (
            "node,a,end,cause",
            ["`start_column`", "`node`, `a`, `end` and `cause`"],
        ),
        ("node,start,b,cause", ["`end_column`", "`duration_column`"]),
        ("box,start,end,cause", ["`node_column`", "`whole_service`"]),
        (
            "host,start,end,server",
            ["`node_column`", "`host` and `server`"],
        ),
        ("", ["t.csv", "no header row"]),
    ] {
        assert_refused(
            CLEAN.replace("node,start,end,cause", header),
            &options(),
            &parts,
        );
    }
    let named = with(|o| o.columns.cause = Some("why".into()));
    assert_refused(CLEAN, &named, &["no column `why`", "`cause_column`"]);
    let text = "host,date,start time,recovery time\na,2024-03-05,01:00,02:00";
    assert_refused(text, &options(), &["time of day or a duration"]);
}

#[test]
fn an_unreadable_cell_has_its_line() {
    for (row, part) in [
        (
            "db3,yesterday,2024-03-05 10:00,disk",
            "`yesterday` in `start`",
        ),
        (
            "db3,2024-02-30 09:00,2024-03-05 10:00,disk",
            "is not a date",
        ),
        ("db3,2024-03-05 09:00,2024-03-05 25:00,disk", "in `end`"),
        ("db3,,2024-03-05 10:00,disk", "`start` is empty"),
        ("db3;2024-03-05 09:00;2024-03-05 10:00;disk", "in one cell"),
        (",2024-03-05 09:00,2024-03-05 10:00,disk", "which node"),
        ("all,2024-03-05 09:00,2024-03-05 10:00,disk", "which node"),
        ("db3,2024-03-05 09:00 IST,,disk", "`time_zone`"),
        ("db3,db4,2024-03-05 09:00,2024-03-05 10:00,disk", "5 cells"),
        (
            "db3,2024-03-05 09:00,,\"disk\ndb4,2024-03-06 09:00,,disk",
            "never closed",
        ),
    ] {
        let text = format!("Title\n\n{CLEAN}\n{row}\n").replace('\n', "\r\n");
        assert_refused(text, &options(), &["t.csv, line 8", part]);
    }
}

#[test]
fn an_ambiguous_date_or_number_is_not_guessed() {
    let text = "node,start,end\na,03/04/2024 10:00,03/04/2024 11:00\n";
    let choices = "`date_order=dmy` for 2024-04-03 or `date_order=mdy` for 2024-03-04";
    assert_refused(text, &options(), &["line 2", choices]);
    let mixed = format!("{text}a,13/04/2024 10:00,\na,04/14/2024 10:00,");
    assert_refused(&mixed, &options(), &["(line 3)", "(line 4)"]);
    let stated = with(|o| o.date_order = Some(DateOrder::Dmy));
    assert_refused(&mixed, &stated, &["line 4", "`date_order`"]);
    assert_refused(
        "node;start;hours\na;2024-03-05 10:00;1,250",
        &options(),
        &["`decimal=comma`"],
    );
    assert_refused(
        "node,start,duration\na,2024-03-05 10:00,5",
        &options(),
        &["`duration_unit=min`"],
    );
    assert_refused("node,start,end\na,5,7", &options(), &["`time_unit=h`"]);
}

#[test]
fn the_fleet_and_the_period_must_be_known() {
    assert_refused(CLEAN, &with(|o| o.nodes = None), &["`nodes`", "2 nodes"]);
    assert_refused(
        CLEAN,
        &with(|o| o.nodes = Some(1)),
        &["`nodes` is 1", "`db1`, `db2`"],
    );
    assert_refused(
        "node,start,end",
        &with(|o| o.to_s = None),
        &["`from` and `to`"],
    );
}

#[test]
fn an_unreadable_file_is_rejected_rather_than_read_as_no_outages() {
    assert_refused(
        CLEAN.replace("start,end", "end,start"),
        &options(),
        &["no outage ends after"],
    );
    assert_refused("", &options(), &["is empty"]);
    assert_refused(b"\x1f\x8b\x08\0\0\0", &options(), &["compressed"]);
    assert_refused(b"PK\x03\x04 and so on", &options(), &["as a workbook"]);
}

#[test]
fn too_many_outages_are_refused() {
    let row = "n[1-50000],2024-03-05 10:00,2024-03-05 11:00\n";
    assert_refused(
        format!("node,start,end\n{}", row.repeat(41)),
        &options(),
        &["2,000,000"],
    );
}
