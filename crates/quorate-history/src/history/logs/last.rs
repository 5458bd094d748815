//! The output of `last -x`, from util-linux or wtmpdb, in any of its time formats.

use super::boots;
use crate::diagnostic::Diagnostic;
use crate::history::read::excerpt;
use crate::history::time::{DAY_S, civil_s};
use crate::history::{Outage, ReadOptions, Record};
use crate::sort::{Sort, sort_numbers};

/// From the weekday of 1970-01-01.
const WEEKDAYS: [&str; 7] = ["Thu", "Fri", "Sat", "Sun", "Mon", "Tue", "Wed"];
const MONTHS: [&str; 12] = [
    "Jan", "Feb", "Mar", "Apr", "May", "Jun", "Jul", "Aug", "Sep", "Oct", "Nov", "Dec",
];
const YEAR_S: f64 = 365.25 * DAY_S;
/// Before 1990: the host booted without a clock.
const UNSET_CLOCK_S: f64 = 20.0 * YEAR_S;
/// The length of a reboot that begins and ends in the same minute of a log without seconds.
const WITHIN_A_MINUTE_S: f64 = 30.0;
/// A boot that is further from its runlevel had another clock. Zones differ by half an hour or more.
const LONGEST_BOOT_S: f64 = 1500.0;

#[derive(Clone, Copy, PartialEq)]
enum Kind {
    Boot,
    Shutdown,
    Runlevel,
    Login,
    /// The last line: `wtmp begins ...`.
    Begins,
}

enum Time {
    Instant(f64),
    Yearless(Yearless),
}

#[derive(Clone, Copy)]
struct Yearless {
    weekday: usize,
    month: u32,
    day: u32,
    clock_s: f64,
}

struct Entry {
    kind: Kind,
    line: usize,
    start_s: f64,
    end_s: Option<f64>,
}

pub(super) fn is_output(text: &str) -> bool {
    let starts = |line: &&str| line.starts_with(['r', 's', 'w', '/']);
    let mut lines = text.lines().filter(starts);
    lines.any(|line| matches!(kind(line), Kind::Boot | Kind::Shutdown | Kind::Begins))
}

fn kind(line: &str) -> Kind {
    let mut words = line.split_ascii_whitespace();
    match [(); 4].map(|()| words.next().unwrap_or("")) {
        ["reboot" | "s-reboot" | "soft-reboot", "system", "boot", _] => Kind::Boot,
        ["shutdown", "system", "down", _] | ["runlevel", "(to", "lvl", "0)" | "6)"] => {
            Kind::Shutdown
        }
        ["runlevel", ..] => Kind::Runlevel,
        [file, "begins", ..] if file.contains("wtmp") => Kind::Begins,
        _ => Kind::Login,
    }
}

pub(super) fn read(file: &str, text: &str, options: &ReadOptions) -> Result<Record, Diagnostic> {
    let mut diagnostics = Vec::new();
    let entries = entries(file, text, options, &mut diagnostics)?;
    let of_kind = |kind| entries.iter().filter(move |entry| entry.kind == kind);
    let times = |kind| sorted(of_kind(kind).map(|entry| entry.start_s));
    let (mut boots, logins) = (times(Kind::Boot), times(Kind::Login));
    let mut shutdowns = times(Kind::Shutdown);
    let lists_shutdowns = !shutdowns.is_empty() || of_kind(Kind::Runlevel).next().is_some();
    let starts_s = sorted(entries.iter().map(|entry| entry.start_s));
    if starts_s.is_empty() || (boots.is_empty() && !shutdowns.is_empty()) {
        return Err(Diagnostic::error("last-without-boots").value("file", file));
    }
    if !lists_shutdowns {
        // Without `-x`, a boot ends at the next shutdown, even if a crash came first.
        let ends = of_kind(Kind::Boot).filter_map(|entry| entry.end_s);
        shutdowns = sorted(ends.filter(|end_s| Some(end_s) <= boots.last()));
    }

    // `last -n` and `head` leave out the oldest entries, but the last line still has their date.
    let listed = entries.iter().filter(|entry| entry.kind != Kind::Begins);
    let oldest_s = listed
        .map(|entry| entry.start_s)
        .fold(f64::INFINITY, f64::min);
    let is_cut = !logins.is_empty() && oldest_s > starts_s[0] + 30.0 * DAY_S;
    let from_s = if is_cut { oldest_s } else { starts_s[0] };
    let ends = entries.iter().filter_map(|entry| entry.end_s);
    let to_s = ends.fold(starts_s[starts_s.len() - 1], f64::max);
    let mut record = boots::record(file, (from_s, to_s));
    record.diagnostics = diagnostics;

    boots.dedup();
    let (mut crashes, mut at_most_s) = (0, 0.0);
    let mut previous_s = f64::NEG_INFINITY;
    for &boot_s in &boots {
        let latest = |times: &[f64]| {
            let before = &times[..times.partition_point(|time_s| *time_s <= boot_s)];
            before.last().copied().filter(|time_s| *time_s > previous_s)
        };
        // The first boot of a log is no crash unless the host was running before it.
        let was_running = previous_s.is_finite() || (lists_shutdowns && boot_s > from_s + 3600.0);
        if let Some(down_s) = latest(&shutdowns) {
            let is_instant = down_s == boot_s;
            let up_s = boot_s + if is_instant { WITHIN_A_MINUTE_S } else { 0.0 };
            record.outages.push(planned(down_s, up_s));
        } else if was_running {
            let alive_s = starts_s[..starts_s.partition_point(|time_s| *time_s < boot_s)].last();
            record.outages.push(boots::crash(boot_s));
            at_most_s += boot_s - alive_s.unwrap_or(&boot_s);
            crashes += 1;
        }
        previous_s = boot_s;
    }
    if let Some(&down_s) = shutdowns.last().filter(|down_s| **down_s > previous_s) {
        record.outages.push(planned(down_s, f64::INFINITY));
    }

    let reboots = record.outages.len() - crashes;
    let notes = [
        (crashes > 0).then(|| {
            let warning = Diagnostic::warning("last-crashes").value("count", crashes);
            warning.value("at_most", at_most_s)
        }),
        (reboots > 0).then(|| Diagnostic::note("last-shutdowns").value("count", reboots)),
        boots
            .is_empty()
            .then(|| Diagnostic::warning("last-no-reboots")),
        is_cut.then(|| Diagnostic::warning("last-cut").value("from", options.zone.date(from_s))),
        options
            .to_s
            .is_none()
            .then(|| Diagnostic::warning("last-end-unknown")),
    ];
    let notes = notes.into_iter().flatten();
    record
        .diagnostics
        .extend(notes.map(|note| note.value("file", file)));
    Ok(record)
}

fn planned(start_s: f64, end_s: f64) -> Outage {
    Outage {
        is_planned: true,
        ..Outage::failure(0, start_s, end_s)
    }
}

fn sorted(times: impl Iterator<Item = f64>) -> Vec<f64> {
    let mut times: Vec<f64> = times.collect();
    sort_numbers(&mut times);
    times
}

/// Reads from the last line up, which is forward in time: a year follows from the entry before.
fn entries(
    file: &str,
    text: &str,
    options: &ReadOptions,
    diagnostics: &mut Vec<Diagnostic>,
) -> Result<Vec<Entry>, Diagnostic> {
    let mut entries: Vec<Entry> = Vec::new();
    let mut previous_s = None;
    let numbers = (1..=text.lines().count()).rev();
    for (line, content) in numbers.zip(text.lines().rev()) {
        let kind = kind(content);
        let error = |error: Diagnostic| {
            let error = error.value("file", file).value("line", line);
            error.value("text", excerpt(content))
        };
        let words: Vec<&str> = content.split_ascii_whitespace().collect();
        let parsed = (1..words.len()).find_map(|at| time(&words[at..], options));
        let (start_s, end_s) = match parsed {
            None if kind == Kind::Login => continue,
            None => return Err(error(Diagnostic::error("last-bad-time"))),
            Some((Time::Instant(start_s), rest)) => (start_s, full_end(rest, options)),
            Some((Time::Yearless(date), rest)) => {
                let wall_s = match previous_s {
                    Some(previous_s) => date.following(previous_s),
                    None => date.near_period(options),
                };
                let wall_s = wall_s.ok_or_else(|| error(Diagnostic::error("last-year-unknown")))?;
                if previous_s.is_none() {
                    let warning = Diagnostic::warning("last-year-assumed").value("file", file);
                    diagnostics.push(warning.value("date", crate::history::time::date(wall_s)));
                }
                let instant = |wall_s| options.zone.instant(wall_s);
                (instant(wall_s), short_end(wall_s, rest).map(instant))
            }
        };
        let is_set = start_s >= UNSET_CLOCK_S;
        if !is_set && kind != Kind::Boot {
            continue;
        }
        // wtmpdb lists a shutdown below the boot that it ends.
        if is_set && (kind != Kind::Shutdown || previous_s.is_none()) {
            previous_s = Some(start_s);
        }
        entries.push(Entry {
            kind,
            line,
            start_s,
            end_s,
        });
    }
    let corrected = correct_boots(&mut entries);
    let unset_clocks = entries
        .extract_if(.., |entry| entry.start_s < UNSET_CLOCK_S)
        .count();
    if corrected > 0 {
        let warning = Diagnostic::warning("last-clock-wrong").value("file", file);
        diagnostics.push(warning.value("count", corrected));
    }
    if unset_clocks > 0 {
        let warning = Diagnostic::warning("last-clock-unset").value("file", file);
        diagnostics.push(warning.value("count", unset_clocks));
    }
    match overlapping_log(&entries) {
        Some(line) => Err(super::several_hosts(file, line)),
        None => Ok(entries),
    }
}

/// Corrects boot times from the neighbouring entries, because a boot is recorded before the clock
/// is synchronised. Returns the number of corrections.
fn correct_boots(entries: &mut [Entry]) -> usize {
    let mut corrected = 0;
    for at in 0..entries.len() {
        let (before, rest) = entries.split_at_mut(at);
        let Some((boot, after)) = rest
            .split_first_mut()
            .filter(|split| split.0.kind == Kind::Boot)
        else {
            continue;
        };
        let is_no_login = |entry: &&Entry| entry.kind != Kind::Login;
        let next = after.iter().find(is_no_login);
        let runlevel_s = next
            .filter(|entry| entry.kind == Kind::Runlevel)
            .map(|entry| entry.start_s);
        let down_s = before
            .iter()
            .rev()
            .find(is_no_login)
            .and_then(|entry| match entry.kind {
                Kind::Shutdown => Some(entry.start_s),
                Kind::Boot => entry.end_s,
                _ => None,
            });
        // With wtmpdb, or after a crash, that is the end of this boot itself.
        let ends_this_boot = |down_s: &f64| {
            boot.end_s
                .is_some_and(|end_s| (end_s - down_s).abs() <= 60.0)
        };
        let down_s = down_s.filter(|down_s| !ends_this_boot(down_s));
        let time_s = match runlevel_s {
            Some(up_s) => Some(up_s).filter(|up_s| (up_s - boot.start_s).abs() > LONGEST_BOOT_S),
            None => down_s.filter(|down_s| (1.0..DAY_S).contains(&(down_s - boot.start_s))),
        };
        if let Some(time_s) = time_s {
            boot.start_s = time_s;
            corrected += 1;
        }
    }
    corrected
}

/// Finds a line where logs overlap in time. The rotated logs of a single host never do.
fn overlapping_log(entries: &[Entry]) -> Option<usize> {
    let last_s = |log: &[Entry]| log.iter().map(|entry| entry.start_s).fold(0.0, f64::max);
    let mut logs = Vec::from_iter(entries.chunk_by(|_, next| next.kind != Kind::Begins));
    logs.order_by(|a, b| a[0].start_s.total_cmp(&b[0].start_s));
    logs.windows(2).find_map(|pair| {
        let (earlier, later) = (pair[0], pair[1]);
        (later[0].start_s < last_s(earlier)).then(|| earlier[0].line.min(later[0].line))
    })
}

/// The time with which some words begin, and the words after it.
fn time<'a>(words: &'a [&'a str], options: &ReadOptions) -> Option<(Time, &'a [&'a str])> {
    let is_date = |word: &str| {
        matches!(
            word.as_bytes(),
            [b'1' | b'2', _, _, _, b'-', _, _, b'-', ..]
        )
    };
    match words {
        [iso, rest @ ..] if is_date(iso) && iso.contains('T') => {
            Some((Time::Instant(options.time(iso)?), rest))
        }
        [date, clock, rest @ ..] if is_date(date) && clock.contains(':') => {
            let instant_s = options.time(&format!("{date} {clock}"))?;
            Some((Time::Instant(instant_s), rest))
        }
        [weekday, month, day, clock, rest @ ..] => {
            let date = Yearless {
                weekday: WEEKDAYS.iter().position(|name| name == weekday)?,
                month: MONTHS.iter().position(|name| name == month)? as u32 + 1,
                day: day.parse().ok()?,
                clock_s: clock_s(clock)?,
            };
            match rest.first().and_then(|year| year.parse().ok()) {
                Some(year) => {
                    let instant_s = options.zone.instant(date.in_year(year)?);
                    Some((Time::Instant(instant_s), &rest[1..]))
                }
                None => Some((Time::Yearless(date), rest)),
            }
        }
        _ => None,
    }
}

/// From `14:30` or `14:30:05`.
fn clock_s(text: &str) -> Option<f64> {
    let mut parts = text.split(':').map(|part| part.parse::<u8>().ok());
    let (hour, minute) = (parts.next()??, parts.next()??);
    let second = parts.next().unwrap_or(Some(0))?;
    civil_s(1970, 1, 1, hour.into(), minute.into(), second.into())
}

fn full_end(words: &[&str], options: &ReadOptions) -> Option<f64> {
    match time(words.strip_prefix(&["-"])?, options)? {
        (Time::Instant(end_s), _) => Some(end_s),
        (Time::Yearless(_), _) => None,
    }
}

/// From `- 11:00 (95+14:20)`. The length gives the day; it is rounded, and ignores daylight saving.
fn short_end(start_wall_s: f64, words: &[&str]) -> Option<f64> {
    let ["-", clock, length, ..] = words else {
        return None;
    };
    let length = length.strip_prefix('(')?.strip_suffix(')')?;
    let (days, rest) = length.split_once('+').unwrap_or(("0", length));
    let about_s = start_wall_s + f64::from(days.parse::<u16>().ok()?) * DAY_S + clock_s(rest)?;
    let clock_s = clock_s(clock)?;
    Some(((about_s - clock_s) / DAY_S).round() * DAY_S + clock_s)
}

impl Yearless {
    fn in_year(self, year: i32) -> Option<f64> {
        Some(civil_s(year, self.month, self.day, 0, 0, 0.0)? + self.clock_s)
    }

    /// The wall times around an instant at which this date falls on this weekday, rising. They are
    /// at least five years apart.
    fn candidates(self, instant_s: f64) -> impl Iterator<Item = f64> {
        let year = 1970 + (instant_s / YEAR_S) as i16 as i32;
        let dates = (year - 12..=year + 12).filter_map(move |year| self.in_year(year));
        dates.filter(move |wall_s| (wall_s / DAY_S).rem_euclid(7.0) as usize == self.weekday)
    }

    /// A longer silence is likelier a wrong clock, which would shift all later years.
    fn following(self, previous_s: f64) -> Option<f64> {
        let plausible = previous_s - YEAR_S..previous_s + 3.0 * YEAR_S;
        self.candidates(previous_s)
            .find(|wall_s| plausible.contains(wall_s))
    }

    fn near_period(self, options: &ReadOptions) -> Option<f64> {
        let near_s = options
            .from_s
            .or(options.to_s.map(|to_s| to_s - 2.0 * YEAR_S))?;
        let distance = |wall_s: &f64| (wall_s - near_s).abs();
        self.candidates(near_s)
            .min_by(|a, b| distance(a).total_cmp(&distance(b)))
    }
}
