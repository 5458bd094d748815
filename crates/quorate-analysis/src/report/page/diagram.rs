//! The diagram of a design as SVG: a column for each server, and a bar for each system that runs on it.
//!
//! It needs no font, so that the lab's reports have it too.

use super::sheet::Words;
use crate::report::escape;
use quorate_core::diagnostic::message;
use quorate_core::grouping::{distinct, group_entry};
use quorate_runner::design::description::Nodes;
use std::ops::Range;

/// With more servers, a column stands for all of a kind.
const MAX_SERVERS: u64 = 6;
const MAX_COLUMNS: usize = 8;
const MAX_BARS: usize = 7;
/// Sizes in pixels.
const ROW: usize = 18;
const GAP: usize = 10;
const COLUMN_WIDTHS: Range<usize> = 84..150;

const STYLE: &str = "text{font:12px 'Segoe UI','Noto Sans','Helvetica Neue',Arial,sans-serif;\
    text-anchor:middle;fill:#1b2230}.paper{fill:#fff}.server,.witness{fill:#f4f6f9;stroke:#566072}\
    .witness{fill:#fff;stroke-dasharray:4 2}.site{fill:none;stroke:#2457c5}.system{fill:#cfdcf7}\
    .process{fill:#dfe3ea}path{fill:none;stroke:#566072}";

/// A system or a process, and whether each column has it.
struct Bar {
    name: String,
    class: &'static str,
    is_on: Vec<bool>,
}

/// `shared` names the components that all servers share, and may be empty.
pub fn svg(title: &str, nodes: &[Nodes], shared: &str, words: Words) -> String {
    let mut columns = columns(nodes);
    let hidden = columns.split_off(columns.len().min(MAX_COLUMNS));
    let hidden_servers: u64 = hidden.iter().map(|kind| kind.count).sum();
    let mut bars = bars(&columns, words);
    let hidden_bars = bars.split_off(bars.len().min(MAX_BARS)).len() as u64;
    let mut notes = Vec::from_iter((!shared.is_empty()).then(|| shared.to_owned()));
    for (note, count) in [
        (message("diagram-more-servers"), hidden_servers),
        (message("diagram-more-systems"), hidden_bars),
    ] {
        notes.extend((count > 0).then(|| words.text(note.value("count", count))));
    }

    let names = Vec::from_iter(columns.iter().map(|column| column_name(column, words)));
    let sites = runs(&Vec::from_iter(columns.iter().map(|it| it.site.as_deref())));
    let bar_labels = bars
        .iter()
        .map(|bar| text_width(&bar.name) / bar.longest_run().len().max(1));
    let site_labels = (sites.iter()).map(|(site, run)| text_width(site.unwrap_or("")) / run.len());
    let labels = names
        .iter()
        .map(|name| text_width(name))
        .chain(bar_labels)
        .chain(site_labels);
    let pitch = (labels.max().unwrap_or(0) + 2 * GAP).clamp(COLUMN_WIDTHS.start, COLUMN_WIDTHS.end);
    let widest_note = notes.iter().map(|note| text_width(note) + GAP).max();
    let width = (pitch * columns.len()).max(widest_note.unwrap_or(0).min(4 * COLUMN_WIDTHS.end));
    let left = (width - pitch * columns.len()) / 2;
    let span = |run: &Range<usize>, inset| {
        left + run.start * pitch + inset..left + run.end * pitch - inset
    };
    let has_sites = sites.iter().any(|(site, _)| site.is_some());
    let top = if has_sites { ROW + 2 } else { 1 };
    let bars_top = top + ROW + 4;
    let bottom = bars_top + ROW * bars.len() + 2;

    let mut body = String::new();
    for (site, run) in &sites {
        if let Some(site) = site {
            body += &rectangle("site", span(run, 2), 1..bottom + 4);
            body += &label(site, span(run, 2), 1);
        }
    }
    for (index, (column, name)) in columns.iter().zip(&names).enumerate() {
        let across = span(&(index..index + 1), GAP / 2);
        if !shared.is_empty() {
            let middle = across.start.midpoint(across.end);
            body += &format!("<path d=\"M{middle} {bottom}v{GAP}H{}\"/>\n", width / 2);
        }
        let class = if column.witness { "witness" } else { "server" };
        body += &rectangle(class, across.clone(), top..bottom);
        body += &label(name, across, top + 2);
    }
    for (index, bar) in bars.iter().enumerate() {
        let y = bars_top + index * ROW;
        for (_, run) in runs(&bar.is_on).iter().filter(|(is_on, _)| *is_on) {
            body += &rectangle(bar.class, span(run, GAP - 2), y..y + ROW - 2);
        }
        body += &label(&bar.name, span(&bar.longest_run(), GAP - 2), y - 1);
    }
    let notes_top = bottom + if shared.is_empty() { GAP / 2 } else { GAP };
    for (index, note) in notes.iter().enumerate() {
        body += &label(note, 0..width, notes_top + index * ROW);
    }
    let (title, height) = (escape::svg(title), notes_top + notes.len() * ROW + 1);
    format!(
        "<svg xmlns=\"http://www.w3.org/2000/svg\" width=\"{width}\" height=\"{height}\" \
         viewBox=\"0 0 {width} {height}\" role=\"img\" aria-label=\"{title}\">\n<style>{STYLE}</style>\n\
         {}{body}</svg>\n",
        rectangle("paper", 0..width, 0..height)
    )
}

/// The servers by site: each on its own, or in a large design each kind.
fn columns(nodes: &[Nodes]) -> Vec<Nodes> {
    let sites = distinct(nodes.iter().map(|kind| &kind.site));
    let in_site = |site| nodes.iter().filter(move |kind| kind.site == site);
    let by_site = sites.into_iter().cloned().flat_map(in_site);
    if nodes.iter().map(|kind| kind.count).sum::<u64>() > MAX_SERVERS {
        return by_site.cloned().collect();
    }
    let one_by_one = |kind: &Nodes| {
        vec![
            Nodes {
                count: 1,
                ..kind.clone()
            };
            kind.count as usize
        ]
    };
    by_site.flat_map(one_by_one).collect()
}

fn column_name(column: &Nodes, words: Words) -> String {
    let name = match column.group.as_str() {
        _ if column.witness => words.text(message("diagram-witness")),
        "server" => words.text(message("diagram-server")),
        group => group.to_owned(),
    };
    match column.count {
        1 => name,
        count => format!("{name} ×{count}"),
    }
}

/// The systems, then the other processes. Where there are too many, processes on the same servers share a bar.
fn bars(columns: &[Nodes], words: Words) -> Vec<Bar> {
    let of = |class, names: fn(&Nodes) -> &Vec<String>| {
        let bar = |name: &String| Bar {
            name: name.clone(),
            class,
            is_on: columns.iter().map(|it| names(it).contains(name)).collect(),
        };
        Vec::from_iter(
            distinct(columns.iter().flat_map(names))
                .into_iter()
                .map(bar),
        )
    };
    let mut bars = of("system", |column| &column.systems);
    let processes = of("process", |column| &column.processes);
    if bars.len() + processes.len() <= MAX_BARS {
        bars.extend(processes);
        return bars;
    }
    let mut by_servers: Vec<(Vec<bool>, Vec<String>)> = Vec::new();
    for process in processes {
        group_entry(&mut by_servers, process.is_on).push(process.name);
    }
    for (is_on, names) in by_servers {
        let shortest = names.iter().min_by_key(|name| name.len());
        let name = match names.len() - 1 {
            0 => names.concat(),
            more => words.text(
                message("diagram-and-more")
                    .value("name", shortest)
                    .value("count", more),
            ),
        };
        bars.push(Bar {
            name,
            class: "process",
            is_on,
        });
    }
    bars
}

impl Bar {
    fn longest_run(&self) -> Range<usize> {
        let runs = runs(&self.is_on).into_iter().filter(|(is_on, _)| *is_on);
        runs.map(|(_, run)| run)
            .rev()
            .max_by_key(Range::len)
            .unwrap_or(0..1)
    }
}

/// The runs of equal neighbours, with their indices.
fn runs<T: Copy + PartialEq>(values: &[T]) -> Vec<(T, Range<usize>)> {
    let mut end = 0;
    let run = |chunk: &[T]| {
        end += chunk.len();
        (chunk[0], end - chunk.len()..end)
    };
    values.chunk_by(|a, b| a == b).map(run).collect()
}

/// An estimate in pixels. Characters from Hangul on are full-width.
fn text_width(text: &str) -> usize {
    text.chars()
        .map(|it| if it >= '\u{1100}' { 12 } else { 7 })
        .sum()
}

fn rectangle(class: &str, across: Range<usize>, down: Range<usize>) -> String {
    let (x, y, width, height) = (across.start, down.start, across.len(), down.len());
    format!(
        "<rect class=\"{class}\" x=\"{x}\" y=\"{y}\" width=\"{width}\" height=\"{height}\" rx=\"3\"/>\n"
    )
}

/// A centred text in the row from `top`, shortened to its room.
fn label(text: &str, across: Range<usize>, top: usize) -> String {
    let mut shown = text.to_owned();
    if text_width(text) > across.len() {
        while text_width(&shown) + text_width("…") > across.len() && shown.pop().is_some() {}
        shown.push('…');
    }
    let (x, y) = (across.start.midpoint(across.end), top + ROW - 5);
    format!("<text x=\"{x}\" y=\"{y}\">{}</text>\n", escape::svg(&shown))
}

#[cfg(test)]
mod tests {
    use super::*;
    use quorate_core::diagnostic::Wording;

    fn drawn(group: &str, count: u64) -> String {
        let nodes = Nodes {
            group: group.to_owned(),
            count,
            systems: vec!["etcd".to_owned()],
            ..Nodes::default()
        };
        svg("\">", &[nodes], "", Words(Wording::NEUTRAL))
    }

    #[test]
    fn a_few_servers_have_a_column_each_and_many_share_one() {
        assert_eq!(drawn("db", 3).matches("class=\"server\"").count(), 3);
        let large = drawn("db", 1000);
        assert_eq!(large.matches("class=\"server\"").count(), 1);
        assert!(large.contains(">db ×1000<") && large.contains(">etcd<"));
    }

    #[test]
    fn names_stay_text() {
        let svg = drawn("<a>&", 1);
        assert!(svg.contains(">&lt;a&gt;&amp;<"), "{svg}");
        assert!(svg.contains("aria-label=\"&quot;&gt;\""), "{svg}");
    }
}
