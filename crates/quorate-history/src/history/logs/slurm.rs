//! The output of `sacctmgr show event`: in fixed columns, or separated by `|`.

use crate::diagnostic::Diagnostic;
use crate::history::read::{MAX_ROWS, Names, examples, excerpt, too_many_rows};
use crate::history::time::{DAY_S, duration};
use crate::history::{Outage, ReadOptions, Record, Unobserved};
use std::borrow::Cow;
use std::collections::BTreeSet;
use std::ops::Range;

/// The columns that are printed by default, and their widths.
const DEFAULT: [(&str, usize); 7] = [
    ("cluster", 10),
    ("nodename", 15),
    ("start", TIMESTAMP_LEN),
    ("end", TIMESTAMP_LEN),
    ("state", 6),
    ("reason", 30),
    ("user", 10),
];
/// Parts of the reasons with which Slurm, health checks and operators drain a faulty node. Slurm's
/// are those of the callers of `drain_nodes`, `set_node_down` and `stepd_drain_node` in its source.
/// Each matches at the start of a word; a trailing space keeps `low ` from matching `lower`.
const FAULTS: &[&str] = &[
    "not responding",
    "unexpected",
    "fail",
    "error",
    "fault",
    "nhc",
    "health",
    "low ",
    "bad ",
    "broken",
    "dead",
    "crash",
    "panic",
    "hung",
    "ecc",
    "xid",
    "reported lower",
    "too low",
    "duplicate jobid",
    "is full",
    "timed out",
    "resumetimeout",
    "corespec differ",
    "could not unpack",
    "not a superset",
    "restrictedcorespergpu",
];
/// Lines at the start of a file that are searched for the header.
const MAX_HEADER_LINES: usize = 10;
const DATE_LEN: usize = "YYYY-MM-DD".len();
const TIMESTAMP_LEN: usize = "YYYY-MM-DDThh:mm:ss".len();

enum Meaning {
    Failure,
    Planned,
    /// Planned, unless the reason names a fault.
    Drained,
    /// Powered off to save energy, or not installed yet.
    Absent,
    InService,
}

pub(super) struct Layout {
    /// In small letters, without spaces and the prefix `time`.
    names: Vec<String>,
    /// The bytes of each column; none if `|` separates them.
    columns: Option<Vec<Range<usize>>>,
    header_lines: usize,
}

impl Layout {
    pub fn of(text: &str) -> Option<Layout> {
        let lines: Vec<&str> = text.lines().take(MAX_HEADER_LINES).collect();
        let with_header = (0..lines.len()).find_map(|at| Layout::with_header(&lines, at));
        with_header.or_else(|| Layout::without_header(lines.first()?))
    }

    fn with_header(lines: &[&str], at: usize) -> Option<Layout> {
        let is_ruler =
            |line: &&&str| line.contains('-') && line.trim_matches(['-', ' ']).is_empty();
        let ruler = lines.get(at + 1).filter(is_ruler);
        let mut layout = Layout {
            names: Vec::new(),
            columns: ruler.map(|ruler| columns(ruler.split(' ').map(str::len))),
            header_lines: at + 1 + usize::from(ruler.is_some()),
        };
        let plain = |name: &Cow<str>| name.replace(' ', "").to_lowercase().replace("time", "");
        layout.names = layout.cells(lines[at]).iter().map(plain).collect();
        let has = |name| layout.column(name).is_some();
        let is_slurm = has("state") || lines[at].replace(' ', "").contains("TimeStart");
        (has("nodename") && has("start") && is_slurm).then_some(layout)
    }

    /// With `-n`, only the default columns can be known.
    fn without_header(line: &str) -> Option<Layout> {
        let is_time = |cell: &str| cell.len() == TIMESTAMP_LEN && cell.as_bytes()[DATE_LEN] == b'T';
        let fixed = columns(DEFAULT.iter().map(|(_, width)| *width));
        let layouts = [None, Some(fixed)].map(|columns| Layout {
            names: DEFAULT.iter().map(|(name, _)| (*name).to_owned()).collect(),
            columns,
            header_lines: 0,
        });
        layouts
            .into_iter()
            .find(|layout| match &layout.cells(line)[..] {
                [_, node, start, end, state, _, _, ..] => {
                    let has_state = node.is_empty() || state.starts_with(char::is_uppercase);
                    is_time(start) && (is_time(end) || end == "Unknown") && has_state
                }
                _ => false,
            })
    }

    fn column(&self, name: &str) -> Option<usize> {
        self.names.iter().position(|header| header == name)
    }

    fn cells<'a>(&self, line: &'a str) -> Vec<Cow<'a, str>> {
        let Some(columns) = &self.columns else {
            let mut cells: Vec<_> = line.split('|').map(|cell| Cow::from(cell.trim())).collect();
            // A reason may contain the separator, which is not escaped.
            let surplus = cells.len().saturating_sub(self.names.len());
            if let Some(at) = self
                .column("reason")
                .filter(|_| surplus > 0 && self.header_lines > 0)
            {
                let reason = cells[at..=at + surplus].join("|");
                cells.splice(at..=at + surplus, [Cow::Owned(reason)]);
            }
            return cells;
        };
        let cell = |column: &Range<usize>| {
            let bytes = line
                .as_bytes()
                .get(column.start..column.end.min(line.len()));
            String::from_utf8_lossy(bytes.unwrap_or_default().trim_ascii())
        };
        columns.iter().map(cell).collect()
    }
}

/// Columns of these widths, with a space between them.
fn columns(widths: impl Iterator<Item = usize>) -> Vec<Range<usize>> {
    let mut next = 0;
    let column = |width| {
        let start = next;
        next += width + 1;
        start..start + width
    };
    widths
        .map(column)
        .filter(|range| !range.is_empty())
        .collect()
}

/// A state is a word and a flag: `*` not responding, `$` in a maintenance reservation, `@` and `^`
/// rebooting, `~`, `%`, `!` and `#` power saving.
fn meaning(state: &str) -> Meaning {
    let state = state.to_ascii_uppercase();
    let is = |words: &[&str]| words.iter().any(|word| state.starts_with(word));
    if is(&["MAINT", "BOOT", "REBOOT"]) || state.ends_with(['$', '@', '^']) {
        Meaning::Planned
    } else if is(&["DRAIN", "DRNG"]) {
        Meaning::Drained
    } else if is(&["DOWN", "FAIL", "ERR", "INVAL"]) {
        Meaning::Failure
    } else if is(&["FUT", "POW"]) || state.ends_with(['~', '%', '!', '#']) {
        Meaning::Absent
    } else if state.ends_with('*') {
        Meaning::Failure
    } else {
        Meaning::InService
    }
}

fn names_fault(reason: &str) -> bool {
    let reason = reason.to_lowercase();
    let begins_word = |(at, _): (usize, &str)| !reason[..at].ends_with(char::is_alphabetic);
    FAULTS
        .iter()
        .any(|fault| reason.match_indices(fault).any(begins_word))
}

pub(super) fn read(
    file: &str,
    text: &str,
    layout: &Layout,
    options: &ReadOptions,
) -> Result<Record, Diagnostic> {
    let at = [
        "cluster", "nodename", "start", "end", "duration", "state", "reason",
    ];
    let at = at.map(|name| layout.column(name));
    let [_, _, _, end_at, duration_at, state_at, _] = at;
    if end_at.or(duration_at).is_none() {
        return Err(Diagnostic::error("slurm-without-end").value("file", file));
    }
    let mut record = Record::default();
    let (mut nodes, mut causes) = (Names::default(), Names::default());
    let (mut clusters, mut ignored) = (BTreeSet::new(), BTreeSet::new());
    let (mut drained, mut faulty) = (0, 0);
    for (line, content) in (1..).zip(text.lines()).skip(layout.header_lines) {
        if line > MAX_ROWS {
            return Err(too_many_rows(file));
        }
        let cells = layout.cells(content);
        let cell = |at: Option<usize>| at.and_then(|at| cells.get(at)).map_or("", |cell| &**cell);
        let [cluster, node, start, end, length, state, reason] = at.map(cell);
        // Events of the cluster have no node. Joined outputs repeat the header.
        if node.trim_matches('-').is_empty() || start.ends_with("Start") {
            continue;
        }
        let error = |error: Diagnostic, text: &str| {
            let error = error.value("file", file).value("line", line);
            error.value("text", excerpt(text))
        };
        if node.ends_with('+') {
            return Err(error(Diagnostic::error("slurm-name-cut"), node));
        }
        let bad_time = |text| error(Diagnostic::error("slurm-bad-time"), text);
        let time = |text| options.time(text).ok_or_else(|| bad_time(text));
        let start_s = time(start)?;
        let end_s = match end {
            _ if end_at.is_none() => start_s + length_s(length).ok_or_else(|| bad_time(length))?,
            "Unknown" | "None" | "" => f64::INFINITY,
            _ => time(end)?,
        };
        let is_planned = match state_at.map_or(Meaning::Failure, |_| meaning(state)) {
            Meaning::Failure => Some(false),
            Meaning::Planned => Some(true),
            Meaning::Drained => {
                let is_faulty = names_fault(reason);
                drained += 1;
                faulty += usize::from(is_faulty);
                Some(!is_faulty)
            }
            Meaning::Absent => None,
            Meaning::InService => {
                ignored.insert(state.to_owned());
                continue;
            }
        };
        if !clusters.contains(cluster) {
            clusters.insert(cluster.to_owned());
        }
        let node = nodes.index(&format!("{cluster}/{node}"));
        let Some(is_planned) = is_planned else {
            let (from_s, to_s) = (start_s, end_s);
            record.unobserved.push(Unobserved { node, from_s, to_s });
            continue;
        };
        let reason = reason.trim_end_matches(['+', '|', '\u{fffd}']).trim_end();
        record.outages.push(Outage {
            cause: (!reason.is_empty()).then(|| causes.index(reason)),
            is_planned,
            ..Outage::failure(node, start_s, end_s)
        });
    }
    (record.nodes, record.causes) = (nodes.into_vec(), causes.into_vec());
    if let (1, Some(cluster)) = (clusters.len(), clusters.first()) {
        for node in &mut record.nodes {
            node.drain(..=cluster.len());
        }
    }
    let notes = [
        (drained > 0).then(|| {
            let note = Diagnostic::note("slurm-drained").value("count", drained);
            note.value("faulty", faulty)
        }),
        state_at
            .is_none()
            .then(|| Diagnostic::warning("slurm-without-state")),
        (!ignored.is_empty()).then(|| {
            let states = examples(ignored.iter().map(String::as_str));
            Diagnostic::note("slurm-states-ignored").value("states", states)
        }),
        is_recent_only(&record, options).then(|| Diagnostic::warning("slurm-recent-only")),
    ];
    let notes = notes.into_iter().flatten();
    record
        .diagnostics
        .extend(notes.map(|note| note.value("file", file)));
    Ok(record)
}

/// From `02:57:00` or `3-02:57:00`.
fn length_s(text: &str) -> Option<f64> {
    let (days, rest) = text.split_once('-').unwrap_or(("0", text));
    Some(f64::from(days.parse::<u16>().ok()?) * DAY_S + duration::seconds(rest)?)
}

/// Whether it looks like the default query, which lists the events that lasted until yesterday.
fn is_recent_only(record: &Record, options: &ReadOptions) -> bool {
    let ends = || {
        record
            .outages
            .iter()
            .map(|outage| outage.end_s)
            .filter(|end_s| end_s.is_finite())
    };
    let first_s = ends().fold(f64::INFINITY, f64::min);
    let last_s = options.to_s.unwrap_or_else(|| ends().fold(0.0, f64::max));
    let is_long = options
        .from_s
        .is_some_and(|from_s| first_s - from_s > 7.0 * DAY_S);
    is_long && last_s - first_s < 3.0 * DAY_S
}
