//! Warnings about columns that are not read, but could change the result.

use super::cells::{Column, Kind, SAMPLE, Table};
use super::conventions::Conventions;
use super::header::Role;
use super::layout::{Layout, TimeColumns};
use super::severities::{Counts, listed};
use super::words;
use crate::diagnostic::Diagnostic;
use crate::history::ReadOptions;
use crate::history::read::excerpt;
use crate::history::samples::has_word;
use crate::history::time::Stamp;

/// Words in the names of times that are about the ticket, and do not begin or end its outage.
const OF_TICKET: &str = "update updated updates modified changed change viewed ack acked \
    acknowledged acknowledge assigned response responded due reopened identified monitoring sla \
    comment deadline activity edited 수정 변경 수정일 수정일시 접수";
/// Another start or end matters if it changes the total length by this factor.
const MATERIAL: f64 = 1.25;

/// Warns of unused columns that classify the counted `rows`, as all classes count equally.
pub(super) fn of_classes(table: &Table, layout: &Layout, rows: &[usize]) -> Vec<Diagnostic> {
    let used = [
        layout.node,
        layout.state,
        layout.severity,
        layout.alert_level,
    ];
    let is_used = |column: &Column| {
        used.iter().flatten().any(|used| used.index == column.index)
            || table
                .selection
                .columns()
                .any(|index| *index == column.index)
    };
    let caution = |column: &Column| {
        let has = |role| column.header.rank(role).is_some();
        let is_level = (has(Role::Class) || has(Role::Severity)) && !has(Role::Status);
        let is_service = has(Role::Service) && (layout.is_service || layout.state.is_some());
        let is_kind = has(Role::Cause) || (has(Role::End) && column.kind == Kind::Text);
        if !(is_level || is_service || is_kind) {
            return None;
        }
        let mut counts = Counts::new();
        for row in rows {
            *counts.entry(column.cell(*row)).or_default() += 1;
        }
        // A row without a service is about its host.
        let values = || {
            counts
                .keys()
                .filter(|cell| is_service || !words::is_missing(cell))
        };
        let warning = match values().count() {
            0 | 1 => return None,
            _ if is_service => Diagnostic::warning("record-several-services"),
            _ if is_level || values().any(|cell| words::is_other_work(cell)) => {
                Diagnostic::warning("record-classes-all-count")
            }
            _ => return None,
        };
        let warning = table.about(warning).value("values", listed(&counts));
        Some(warning.value("column", excerpt(&column.header.name)))
    };
    let unused = table.columns.iter().filter(|column| !is_used(column));
    unused.filter_map(caution).collect()
}

/// Columns of times that would be an earlier start or an earlier end.
pub(super) fn of_times(
    table: &Table,
    layout: &Layout,
    conventions: &Conventions,
    options: &ReadOptions,
) -> Vec<Diagnostic> {
    let is_whole = |when: &TimeColumns| when.main.kind == Kind::DateAndTime;
    let Some(end) = layout
        .end
        .filter(|end| is_whole(end) && is_whole(&layout.start))
    else {
        return Vec::new();
    };
    let (start, end) = (layout.start.main, end.main);
    let time = |column: &Column, row| Stamp::parse(column.cell(row))?.wall_s(conventions.order);
    let caution = |other: &Column| {
        // The total length as read, with the other time as the start, and with it as the end.
        let (mut read_s, mut as_start_s, mut as_end_s) = (0.0, 0.0, 0.0);
        for (row, _) in other.filled().take(SAMPLE) {
            if let [Some(start_s), Some(end_s), Some(other_s)] =
                [start, end, other].map(|column| time(column, row))
            {
                read_s = read_s + end_s - start_s;
                as_start_s = as_start_s + end_s - other_s;
                as_end_s = as_end_s + other_s - start_s;
            }
        }
        let may_be = |role: Role, opposite| {
            role.option(options).1.is_none() && other.header.rank(opposite).is_none()
        };
        let (role, factor) = if as_start_s > MATERIAL * read_s && may_be(Role::Start, Role::End) {
            (Role::Start, as_start_s / read_s)
        } else if as_end_s > 0.0 && MATERIAL * as_end_s < read_s && may_be(Role::End, Role::Start) {
            (Role::End, as_end_s / read_s)
        } else {
            return None;
        };
        let warning = table.about(Diagnostic::warning("record-other-time"));
        let warning = warning.value("column", excerpt(&other.header.name));
        let warning = warning.value("option", role.option(options).0);
        factor.is_finite().then(|| {
            warning
                .value("factor", factor)
                .value("is_start", role == Role::Start)
        })
    };
    let is_other = |column: &&Column| {
        column.kind == Kind::DateAndTime
            && ![start.index, end.index].contains(&column.index)
            && !has_word(&column.header.name, OF_TICKET)
    };
    table
        .columns
        .iter()
        .filter(is_other)
        .filter_map(caution)
        .collect()
}
