//! Measured time series as the readers give them, and what their names say about their unit.

use super::ReadOptions;
use super::table::header::words;
use super::time::{Zone, duration};
use crate::diagnostic::Diagnostic;

/// The most series of all files together.
pub const MAX_SERIES: usize = 10_000;

/// Series with these words describe the same requests, and must not be added up.
pub(super) const STATISTICS: &str = "min minimum max maximum peak avg average mean median total sum \
    last count previous yesterday baseline forecast trend p50 p75 p90 p95 p99 최대 최소 평균 합계";

/// What the values of a series are.
#[derive(Clone, Copy, Debug, PartialEq)]
pub enum Measure {
    /// Requests per period, which is given in seconds.
    Rate(f64),
    /// Requests between one sample and the next.
    Count,
    /// Requests since the counter was last reset.
    Counter,
}

/// The options of reading a series.
#[derive(Clone, Debug, Default)]
pub struct SampleOptions {
    pub read: ReadOptions,
    pub time_column: Option<String>,
    pub value_column: Option<String>,
    pub measure: Option<Measure>,
}

/// One series.
pub struct Samples {
    pub name: String,
    /// The measure that its name or cells imply.
    pub measure: Option<Measure>,
    /// Instants and values, in any order.
    pub points: Vec<(f64, f64)>,
}

/// The series of a file.
#[derive(Default)]
pub struct Measured {
    pub series: Vec<Samples>,
    /// The zone that its times state.
    pub zone: Option<Zone>,
    /// Whether a value describes the time before it, as in Prometheus, and not the time after.
    pub looks_back: bool,
    /// Cells without a value.
    pub missing: usize,
    pub diagnostics: Vec<Diagnostic>,
}

pub fn too_many_series(file: &str) -> Diagnostic {
    let error = Diagnostic::error("series-too-many").value("file", file);
    error.value("limit", MAX_SERIES)
}

/// Whether a name has one of some words.
pub fn has_word(name: &str, list: &str) -> bool {
    let is_listed = |word: &String| list.split_whitespace().any(|listed| listed == word);
    words(name).iter().any(is_listed)
}

/// Whether a name is that of another quantity than requests.
pub(super) fn is_other_quantity(name: &str) -> bool {
    const OTHERS: &str = "latency duration ms millis milliseconds p50 p75 p90 p95 p99 p999 cpu \
        memory mem bytes kb mb gb bps percent pct ratio utilisation utilization temperature 지연 \
        응답시간 사용률";
    let name = name.split('{').next().unwrap_or(name);
    has_word(name, OTHERS) || name.contains('%')
}

/// The factor that a header or a unit states, as in `kreq/s` or `Requests (millions)`.
pub(super) fn multiplier(name: &str) -> f64 {
    const UNITS: &str = "req reqs request requests rps qps tps rpm ops hits calls queries";
    let name = name.split('{').next().unwrap_or(name);
    let powers = [("10^3 10³ 1e3", 1e3), ("10^6 10⁶ 1e6", 1e6)];
    let has_power = |entry: &&(&str, f64)| {
        let parts = || name.split(|c: char| " ()[]x×*".contains(c));
        entry
            .0
            .split(' ')
            .any(|power| parts().any(|part| part == power))
    };
    if let Some((_, factor)) = powers.iter().find(has_power) {
        return *factor;
    }
    let words = words(name);
    let is_unit = |word: &str| UNITS.split(' ').any(|unit| unit == word);
    let factor = |(at, word): (usize, &String)| {
        // In `req/m` and `per 1000` it is no factor, and in `web-k` a name.
        let is_period = at > 0 && words[at - 1] == "per";
        let is_alone = name.to_lowercase().contains(&format!("({word})"));
        let is_prefix = is_alone || words.get(at + 1).is_some_and(|next| is_unit(next));
        let prefixed = |prefix| word.strip_prefix(prefix).is_some_and(is_unit);
        match word.as_str() {
            _ if is_period => None,
            "thousand" | "thousands" | "x1000" | "1000s" | "000s" | "tsd" | "tausend"
            | "milliers" | "천" | "천건" => Some(1e3),
            "만" | "만건" => Some(1e4),
            "million" | "millions" | "mio" | "millionen" | "백만" | "백만건" => Some(1e6),
            "k" | "1000" if is_prefix || name.contains("×1000") => Some(1e3),
            "m" if is_prefix && name.contains('M') => Some(1e6),
            _ if prefixed('k') => Some(1e3),
            _ => (prefixed('m') && name.contains('M')).then_some(1e6),
        }
    };
    words.iter().enumerate().find_map(factor).unwrap_or(1.0)
}

/// The words in the name of a series that say which statistic it is.
pub fn statistics(name: &str) -> Vec<String> {
    let (name, labels) = name.split_once('{').unwrap_or((name, ""));
    // A part of a label's value, as in a path, says nothing.
    let values = labels
        .split([',', '}'])
        .filter_map(|label| label.split_once('='));
    let mut terms = words(name);
    terms.extend(values.map(|(_, value)| value.trim_matches(['"', ' ']).to_lowercase()));
    terms.retain(|word| STATISTICS.split_whitespace().any(|listed| listed == word));
    terms
}

impl Measure {
    /// From the value of an option: `/s`, `/5min`, `count` or `counter`.
    pub fn named(text: &str) -> Option<Measure> {
        match text.trim().to_lowercase().as_str() {
            "count" => Some(Measure::Count),
            "counter" => Some(Measure::Counter),
            "rate" => Some(Measure::Rate(1.0)),
            other => Measure::in_name(other).filter(|unit| matches!(unit, Measure::Rate(_))),
        }
    }

    /// What the name of a column, a query or the unit in a cell says.
    pub fn in_name(name: &str) -> Option<Measure> {
        // Labels may hold anything.
        let parts = name.split(['{', '}']).step_by(2);
        let name = parts.collect::<String>();
        if name.contains("rate(") || name.contains("increase(") {
            let window = name.split(['[', ']']).nth(1).and_then(duration::seconds);
            return match window.filter(|seconds| *seconds > 0.0) {
                _ if name.contains(['*', '/']) => None,
                _ if name.contains("rate(") => Some(Measure::Rate(1.0)),
                window => Some(window.map_or(Measure::Count, Measure::Rate)),
            };
        }
        let words = words(&name.replace('/', " per "));
        let period = |at: usize| {
            let (first, second) = (words.get(at + 1)?, words.get(at + 2));
            let both = || duration::seconds(&format!("{first}{}", second?));
            let seconds = duration::unit_s(first).or_else(|| duration::seconds(first));
            seconds.or_else(both).filter(|seconds| *seconds >= 1.0)
        };
        let is_per = |at: &usize| ["per", "pro", "par"].contains(&words[*at].as_str());
        if let Some(seconds) = (0..words.len()).filter(is_per).find_map(period) {
            return Some(Measure::Rate(seconds));
        }
        let korean = [("초당", 1.0), ("분당", 60.0), ("시간당", 3600.0)];
        if let Some((_, seconds)) = korean.iter().find(|(word, _)| name.contains(word)) {
            return Some(Measure::Rate(*seconds));
        }
        let by_word = [
            (
                "rps qps tps reqps krps kqps ktps mrps mqps",
                Measure::Rate(1.0),
            ),
            ("rpm qpm tpm krpm", Measure::Rate(60.0)),
            ("rph qph", Measure::Rate(3600.0)),
            ("counter cumulative 누적", Measure::Counter),
            ("count hits pageviews anzahl 건수 요청수", Measure::Count),
        ];
        let entry = by_word.iter().find(|(list, _)| has_word(&name, list));
        entry.map(|(_, measure)| *measure)
    }
}
