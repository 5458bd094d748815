//! What `quorate explore` found, as text.

use crate::analysis::explore::Exploration;
use crate::engine::explore::survive::LossOrder;
use crate::experiment::choices::binomial;
use crate::experiment::explore::{AfterReturn, CutSequence, DeadEnd, FurtherCut, Return, Survival};
use crate::model::measure::Condition;
use crate::report::escape::table_row;
use crate::report::text::layout;
use crate::report::text::layout::{folded_to, plain_table};
use crate::report::text::numbers::counted;
use crate::sort::Sort;
use std::collections::BTreeMap;
use std::fmt::{self, Write};

/// The widest line.
const WIDTH: u16 = 80;
/// Marks lines of the table whose cluster has a history.
const AFTER_RETURN: &str = "*";
/// Exceptions that are named one by one.
const NAMED: usize = 3;
/// Kinds of sequences that are shown for each service beyond those of the fresh cluster.
const FURTHER: usize = 4;

/// Tables and sentences for people.
pub fn human(found: &Exploration) -> String {
    human_with_hint(found, "see `further_cut_sequences`")
}

/// [`human`], where `hint` tells the reader how to get the sequences that the table omits.
pub fn human_with_hint(found: &Exploration, hint: &str) -> String {
    let mut text = fold(&format!(
        "{}: service states after the loss of up to {} of {} nodes, once the cluster has settled, \
         without repairs or operators",
        found.scenario,
        found.lost,
        found.nodes.len()
    ));
    let mut table = plain_table();
    let ways = ways(found);
    let titles = ways
        .iter()
        .map(|how| title(how).replace(" with ", "\nwith "));
    table.set_header(
        ["service", "lost"]
            .map(str::to_owned)
            .into_iter()
            .chain(titles),
    );
    for line in lines(found, &ways) {
        table.add_row(line);
    }
    narrow(&mut table);
    let _ = writeln!(text, "{table}");
    text.push_str(
        "(numbers: sets of lost nodes with that worst-case state;\n \
         ?: depends on timing, chance or the order of the losses",
    );
    text.push_str(match found.after_return.is_empty() {
        true => ")\n",
        false => ";\n *: after another node has failed and returned)\n",
    });
    text.push_str(&sequences(found, hint));
    text.push_str(&fold(&remarks(found)));
    text
}

impl fmt::Display for Exploration {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&human(self))?;
        write!(f, "{}", self.assumed)
    }
}

/// The nodes of each loss from which a service recovers too late, or only in a new cluster.
pub(super) fn late_losses<'a>(
    found: &'a Exploration,
    service: &'a str,
) -> impl Iterator<Item = &'a Vec<serde_json::Value>> {
    let warnings = found.diagnostics.iter().filter(|warning| {
        (warning.is("explore-slow-recovery") || warning.is("loss-fatal-after-maintenance"))
            && warning.concerns(service)
    });
    warnings.filter_map(|warning| warning.values.get("nodes")?.as_array())
}

pub(super) fn fold(text: &str) -> String {
    folded_to(WIDTH.into(), text)
}

/// Little space between columns, and cells that are folded where all is too wide.
fn narrow(table: &mut comfy_table::Table) {
    for column in table.column_iter_mut() {
        column.set_padding((0, 1));
    }
    layout::fit(table, WIDTH);
}

/// The ways of losing nodes that were tried, in their order.
fn ways(found: &Exploration) -> Vec<&'static str> {
    let tried = |how: &&str| found.survivability.iter().any(|row| row.how == *how);
    LossOrder::ALL
        .into_iter()
        .map(LossOrder::words)
        .filter(tried)
        .collect()
}

/// A way of losing nodes as the text calls it.
fn title(how: &str) -> &str {
    match how {
        how if how == LossOrder::Stopped.words() => "shut down",
        how if how == LossOrder::CutOff.words() => "isolated",
        how if how == LossOrder::WithUsers.words() => "isolated with clients",
        how => how,
    }
}

fn state(condition: Condition) -> String {
    condition.word().replace('_', "-")
}

fn services(found: &Exploration) -> impl Iterator<Item = &str> {
    found.start.iter().map(|(name, _)| name.as_str())
}

/// A line for each service and number of lost nodes.
fn lines(found: &Exploration, ways: &[&'static str]) -> Vec<Vec<String>> {
    let mut lines = Vec::new();
    for service in services(found) {
        for lost in 1..=found.lost {
            let name = if lost == 1 { service } else { "" };
            let mut line = vec![name.to_owned(), lost.to_string()];
            line.extend(ways.iter().map(|how| {
                let rows = select(found, how, lost);
                match (rows.len(), sets(found, how, lost)) {
                    (tried, all) if tried == 0 || tried == all => cell(&rows, service),
                    (tried, all) => format!("{}\n({tried} of {all})", cell(&rows, service)),
                }
            }));
            lines.push(line);
            lines.extend(line_after_return(found, ways, service, lost));
        }
    }
    lines
}

/// The same sets in a cluster that has lost one node before and has it back: the worst that
/// any such history leads to, where it is worse than without one.
fn line_after_return(
    found: &Exploration,
    ways: &[&'static str],
    service: &str,
    lost: usize,
) -> Option<Vec<String>> {
    let worse: Vec<&AfterReturn> = (found.after_return.iter())
        .filter(|row| row.service == service && row.lost.len() == lost)
        .collect();
    let line = ways.iter().map(|how| {
        let mut rows: Vec<Survival> = select(found, how, lost).into_iter().cloned().collect();
        for row in &mut rows {
            let here = worse.iter().filter(|w| w.how == *how && w.lost == row.lost);
            let own = row.services.iter_mut().find(|(name, _)| name == service);
            if let (Some(worst), Some((_, own))) = (here.map(|w| w.ends).max(), own) {
                *own = worst;
            }
        }
        cell(&rows.iter().collect::<Vec<_>>(), service)
    });
    let title = [String::new(), format!("{lost}{AFTER_RETURN}")];
    (!worse.is_empty()).then(|| title.into_iter().chain(line).collect())
}

pub(super) fn select<'f>(found: &'f Exploration, how: &str, lost: usize) -> Vec<&'f Survival> {
    found
        .survivability
        .iter()
        .filter(|row| row.how == how && row.lost.len() == lost)
        .collect()
}

/// How many sets of so many nodes can be lost in this way.
pub(super) fn sets(found: &Exploration, how: &str, lost: usize) -> usize {
    let is_cut = [LossOrder::CutOff, LossOrder::WithUsers].map(LossOrder::words);
    match lost == found.nodes.len() && is_cut.contains(&how) {
        true => 0,
        false => binomial(found.nodes.len(), lost).round() as usize,
    }
}

/// Whether every loss of up to so many nodes was tried, in every way.
fn is_complete_to(found: &Exploration, most: usize) -> bool {
    let mut ways = LossOrder::ALL.into_iter().map(LossOrder::words);
    ways.all(|how| (1..=most).all(|lost| select(found, how, lost).len() == sets(found, how, lost)))
}

/// `up`, or `up 5, down 1`.
fn cell(rows: &[&Survival], service: &str) -> String {
    let mut parts = Vec::new();
    for condition in [
        Condition::Up,
        Condition::Degraded,
        Condition::ReadOnly,
        Condition::Down,
    ] {
        let count = rows
            .iter()
            .filter(|row| row.worst(service) == Some(condition))
            .count();
        if count > 0 {
            parts.push((state(condition), count));
        }
    }
    let depends = rows
        .iter()
        .any(|row| row.alternatives.iter().any(|(name, _)| name == service));
    let mark = if depends { "?" } else { "" };
    let text = match &parts[..] {
        [] => "-".to_owned(),
        [(word, _)] => word.clone(),
        several => several
            .iter()
            .map(|(word, count)| format!("{word} {count}"))
            .collect::<Vec<_>>()
            .join(", "),
    };
    text + mark
}

/// Sentences about each service, then the notes.
fn remarks(found: &Exploration) -> String {
    let mut text = String::new();
    for (service, condition) in &found.start {
        if *condition > Condition::Degraded {
            let _ = writeln!(
                text,
                "{service}: {} before any node is lost",
                state(*condition)
            );
            continue;
        }
        let _ = writeln!(text, "{}", survives(found, service));
        if let Some(history) = after_return(found, service) {
            let _ = writeln!(text, "{history}");
        }
        if let Some(window) = window(found, service) {
            let _ = writeln!(text, "{window}");
        }
        let is_dead_end = found.dead_ends.iter().any(|end| end.service == *service);
        if let Some(stays) = stays(found, service).filter(|_| !is_dead_end) {
            let _ = writeln!(text, "{stays}");
        }
    }
    for sentence in DeadEnd::sentences(&found.dead_ends) {
        let _ = writeln!(text, "{sentence}");
    }
    if found.interrupted {
        text.push_str("interrupted: the search is incomplete\n");
    }
    for note in &found.notes {
        let _ = writeln!(text, "note: {note}");
    }
    text
}

fn is_served(row: &Survival, service: &str) -> bool {
    row.worst(service).is_some_and(|c| c <= Condition::Degraded)
}

/// E.g. "login: survives every loss of 1 node; losses of 2 nodes survived: none (at once), all but
/// {a, b} (shut down)". What clients on the side of the lost nodes see is left to the table.
fn survives(found: &Exploration, service: &str) -> String {
    let ways: Vec<&str> = (ways(found).into_iter())
        .filter(|how| *how != LossOrder::WithUsers.words())
        .collect();
    if found.survivability.is_empty() {
        return format!("{service}: no loss was tried");
    }
    let every = (1..=found.lost)
        .take_while(|lost| {
            let mut rows = ways.iter().flat_map(|how| select(found, how, *lost));
            rows.all(|row| is_served(row, service))
        })
        .count();
    if let Some(lost) = late_losses(found, service)
        .map(Vec::len)
        .min()
        .filter(|lost| *lost <= every)
    {
        return format!(
            "{service}: does not survive every loss of {}; the table is for a new cluster, without a deadline",
            counted(lost, "node")
        );
    }
    let mut text = match every {
        0 => format!("{service}: does not survive every loss of 1 node"),
        n if is_complete_to(found, n) => format!("{service}: survives every loss of {}", up_to(n)),
        n => format!(
            "{service}: survives the losses of {} that were tried",
            up_to(n)
        ),
    };
    if every == found.lost {
        return text;
    }
    let mut parts: Vec<(String, Vec<&str>)> = Vec::new();
    for how in ways {
        let rows = select(found, how, every + 1);
        if rows.is_empty() {
            continue;
        }
        let mut survived = survived(&rows, service);
        if rows.len() < sets(found, how, every + 1) {
            survived += " of those tried";
        }
        match parts.iter_mut().find(|(known, _)| *known == survived) {
            Some((_, ways)) => ways.push(title(how)),
            None => parts.push((survived, vec![title(how)])),
        }
    }
    let parts: Vec<String> = parts
        .into_iter()
        .map(|(survived, ways)| format!("{survived} ({})", ways.join(", ")))
        .collect();
    let nodes = counted(every + 1, "node");
    let _ = write!(text, "; losses of {nodes} survived: {}", parts.join(", "));
    text
}

fn survived(rows: &[&Survival], service: &str) -> String {
    let lost: Vec<&&Survival> = rows.iter().filter(|row| !is_served(row, service)).collect();
    match lost.len() {
        0 => "all".to_owned(),
        n if n == rows.len() => "none".to_owned(),
        n if n <= NAMED => {
            let sets: Vec<String> = lost.iter().map(|row| braces(&row.lost)).collect();
            format!("all but {}", sets.join(" and "))
        }
        n => format!("{} of {}", rows.len() - n, rows.len()),
    }
}

/// What a loss and return has taken from a service: "after n1 has failed and returned, the loss of
/// n2 is enough to stop login".
fn after_return(found: &Exploration, service: &str) -> Option<String> {
    let stops = |row: &&AfterReturn| row.service == service && row.ends > Condition::Degraded;
    let rows = || found.after_return.iter().filter(stops);
    let fewest = rows().map(|row| row.lost.len()).min()?;
    let mut alike: Vec<&AfterReturn> = Vec::new();
    for row in rows().filter(|row| row.lost.len() == fewest) {
        if !alike
            .iter()
            .any(|other| other.after == row.after && other.lost == row.lost)
        {
            alike.push(row);
        }
    }
    let (first, others) = alike.split_first()?;
    let how = match first.how {
        how if how == LossOrder::AtOnce.words() => String::new(),
        how => format!(" ({})", title(how)),
    };
    let others = match others.len() {
        0 => String::new(),
        n => format!(" (and {})", counted(n, "similar case")),
    };
    Some(format!(
        "after {}, the loss of {}{how} is enough to stop {service}{others}",
        history(&first.after),
        first.lost.join(" and "),
    ))
}

/// `n1 has failed and returned`.
fn history(after: &Return) -> String {
    let what = match after.how {
        how if how == LossOrder::AtOnce.words() => "has failed and".to_owned(),
        how => format!("was {} and has", title(how)),
    };
    format!("{} {what} returned", after.lost)
}

fn up_to(nodes: usize) -> String {
    match nodes {
        1 => "1 node".to_owned(),
        n => format!("up to {n} nodes"),
    }
}

fn braces(names: &[String]) -> String {
    format!("{{{}}}", names.join(", "))
}

/// What "at once" means for a service.
fn window(found: &Exploration, service: &str) -> Option<String> {
    let windows = || found.windows.iter().filter(|w| w.service == service);
    let first = windows().next()?;
    let shortest = windows()
        .map(|w| w.shortest_s)
        .fold(f64::INFINITY, f64::min);
    let longest = windows().map(|w| w.longest_s).fold(0.0, f64::max);
    let others = match windows().count() - 1 {
        0 => String::new(),
        1 => " (and one more pair)".to_owned(),
        n => format!(" (and {n} more pairs)"),
    };
    Some(format!(
        "{service}: stopped by {}{others} if the second node fails within {shortest:.1} to \
         {longest:.1} s of the first",
        braces(&first.lost)
    ))
}

/// Where a service does not come back with the nodes.
fn stays(found: &Exploration, service: &str) -> Option<String> {
    let mut parts = Vec::new();
    for how in ways(found) {
        for lost in 1..=found.lost {
            let rows = select(found, how, lost);
            let stays = rows
                .iter()
                .filter(|row| {
                    let mut left = row.stays_after_repair.iter();
                    left.any(|(name, c)| name == service && *c > Condition::Degraded)
                })
                .count();
            if stays > 0 {
                parts.push(format!("{lost} {} ({stays} of {})", title(how), rows.len()));
            }
        }
    }
    (!parts.is_empty()).then(|| {
        format!(
            "{service}: may stay down after all nodes have returned, until an operator acts: {}",
            parts.join(", ")
        )
    })
}

/// One kind of sequence, and how many are alike.
struct Row<'f> {
    cut: &'f CutSequence,
    /// What has happened before it.
    before: Option<String>,
    /// Does it begin with a process that is killed?
    is_killed: bool,
    count: usize,
}

/// The shortest sequences of each service; of those that are alike the first.
fn sequences(found: &Exploration, hint: &str) -> String {
    let mut rows: Vec<Row<'_>> = Vec::new();
    for cut in &found.minimal_cut_sequences {
        let known = rows.iter_mut().find(|row| {
            let first = row.cut;
            first.service == cut.service && first.shape() == cut.shape() && first.ends == cut.ends
        });
        match known {
            Some(row) => row.count += 1,
            None => rows.push(Row {
                cut,
                before: None,
                is_killed: false,
                count: 1,
            }),
        }
    }
    let mut left_out = 0;
    for service in services(found) {
        let mut further = further_rows(found, service);
        left_out += further.len().saturating_sub(FURTHER);
        further.truncate(FURTHER);
        let place = rows.iter().rposition(|row| row.cut.service == service);
        let place = place.map_or(rows.len(), |last| last + 1);
        rows.splice(place..place, further);
    }
    if rows.is_empty() {
        return String::new();
    }
    let mut text = String::from(
        "minimal cut sequences: the fewest faults that stop a service, without repairs:\n",
    );
    let mut table = plain_table();
    table.set_header([
        "service",
        "faults",
        "example (+: at the same time)",
        "state",
        "similar",
        "reason",
    ]);
    let mut reasons: Vec<String> = Vec::new();
    let mut last = "";
    for row in &rows {
        let cut = row.cut;
        let name = if cut.service == last {
            ""
        } else {
            &cut.service
        };
        last = &cut.service;
        let mut stages: Vec<String> = cut.stages.iter().map(|stage| stage.join(" + ")).collect();
        if row.is_killed {
            stages[0] += " is killed";
        }
        stages.splice(0..0, row.before.clone());
        let depends = if cut.depends_on_chance() { "?" } else { "" };
        let reason = cut.reason.as_ref().map(|reason| {
            let text = reason.rule.to_string();
            let known = reasons.iter().position(|known| *known == text);
            let place = known.unwrap_or(reasons.len());
            reasons.extend(known.is_none().then_some(text));
            format!("[{}]", place + 1)
        });
        table.add_row([
            name.to_owned(),
            cut.order.to_string(),
            stages.join(", then "),
            state(cut.ends) + depends,
            row.count.to_string(),
            reason.unwrap_or_else(|| "-".to_owned()),
        ]);
    }
    narrow(&mut table);
    let _ = writeln!(text, "{table}");
    for (place, reason) in reasons.iter().enumerate() {
        text.push_str(&fold(&format!("[{}] {reason}", place + 1)));
    }
    if left_out > 0 {
        let kinds = if left_out == 1 { "kind" } else { "kinds" };
        let _ = writeln!(text, "({left_out} more {kinds}: {hint})");
    }
    text
}

/// Sequences that begin after a loss and return, or with a process that is killed although it
/// never fails by itself; those with the fewest faults first.
fn further_rows<'f>(found: &'f Exploration, service: &str) -> Vec<Row<'f>> {
    let mut kinds: Vec<(&FurtherCut, Row<'f>)> = Vec::new();
    let of_service = |further: &&FurtherCut| further.cut.service == service;
    for further in found.further_cut_sequences.iter().filter(of_service) {
        let key = |further: &FurtherCut| {
            let how = further.after.as_ref().map(|after| after.how);
            (how, further.cut.shape(), further.cut.ends)
        };
        if let Some((_, row)) = kinds
            .iter_mut()
            .find(|(first, _)| key(first) == key(further))
        {
            row.count += 1;
            continue;
        }
        let before = further.after.as_ref().map(history);
        kinds.push((
            further,
            Row {
                cut: &further.cut,
                before,
                is_killed: further.killed.is_some(),
                count: 1,
            },
        ));
    }
    let mut rows: Vec<Row<'f>> = kinds.into_iter().map(|(_, row)| row).collect();
    rows.order_by_key(|row| row.cut.order);
    rows
}

/// A file name and a fault script for each cut sequence.
pub fn scripts(found: &Exploration) -> impl Iterator<Item = (String, &str)> {
    let minimal = found.minimal_cut_sequences.iter().map(|cut| ("", cut));
    let further = found.further_cut_sequences.iter().map(|further| {
        let kind = match further.after {
            Some(_) => "-after-return",
            None => "-killed",
        };
        (kind, &further.cut)
    });
    let cuts = minimal.chain(further);
    let cuts = cuts.map(|(kind, cut)| (format!("cut-{}{kind}", cut.service), &cut.script));
    // A node that fails is a fault of the sequences as well.
    let is_told = |row: &&AfterReturn| {
        let fails = [LossOrder::AtOnce, LossOrder::InSequence].map(LossOrder::words);
        found.further_cut_sequences.is_empty() || !fails.contains(&row.how)
    };
    let losses = smallest(&found.after_return).into_iter().filter(is_told);
    let losses = losses.map(|row| (format!("loss-{}-after-return", row.service), &row.script));
    let dead_ends = found.dead_ends.iter();
    let dead_ends = dead_ends.map(|end| (format!("dead-end-{}", end.service), &end.script));
    let mut numbers: BTreeMap<String, usize> = BTreeMap::new();
    let all = cuts.chain(losses).chain(dead_ends);
    all.map(move |(name, script)| {
        let number = numbers.entry(name.clone()).or_default();
        *number += 1;
        (format!("{name}-{number}.toml"), script.as_str())
    })
}

/// The losses of which no part does as much harm after the same history.
fn smallest(rows: &[AfterReturn]) -> Vec<&AfterReturn> {
    let is_part = |part: &AfterReturn, whole: &AfterReturn| {
        part.lost.len() < whole.lost.len()
            && part.lost.iter().all(|node| whole.lost.contains(node))
            && (&part.after, part.how, &part.service) == (&whole.after, whole.how, &whole.service)
            && part.ends >= whole.ends
    };
    let is_smallest = |row: &&AfterReturn| !rows.iter().any(|other| is_part(other, row));
    rows.iter().filter(is_smallest).collect()
}

/// One row for each loss and service.
pub fn csv(found: &Exploration) -> String {
    let mut text = String::from("lost,how,service,worst,possible,after_repair,exhaustive\n");
    for row in &found.survivability {
        for (service, worst) in &row.services {
            let mut possible = row.possible(service);
            possible.order();
            possible.dedup();
            let possible: Vec<&str> = possible.iter().map(|c| c.word()).collect();
            let repaired = row
                .stays_after_repair
                .iter()
                .find(|(name, _)| name == service)
                .map_or("up", |(_, condition)| condition.word());
            let _ = writeln!(
                text,
                "{},{},{service},{},{},{repaired},{}",
                row.lost.join(" "),
                row.how,
                worst.word(),
                possible.join(" "),
                row.exhaustive
            );
        }
    }
    text
}

/// The table of [`human`] for documents.
pub fn markdown(found: &Exploration) -> String {
    let ways = ways(found);
    let mut text = format!(
        "| service | lost | {} |\n",
        Vec::from_iter(ways.iter().map(|how| title(how))).join(" | ")
    );
    let _ = writeln!(text, "|{}", " --- |".repeat(ways.len() + 2));
    for line in lines(found, &ways) {
        text += &table_row(line);
    }
    text
}
