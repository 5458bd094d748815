//! The conditions that a user can find out, such as the size of the data, and the values that a scenario assumes
//! for them.
//!
//! Each has an override with a short path, such as `mtbf`, which expands to the full paths of all parts that have
//! the value: its *targets*. A scenario may state a value as a *range*, the central 90% of a distribution. A
//! z-score picks a value from it: 0 the centre, and ±[`UPPER_SCORE`] the ends.

use crate::data::parameters;
use crate::scenario::advice::{Overrides, Variant};
use crate::scenario::document::{self, Item};
use crate::scenario::range::{self, Range, SHOWN_DIGITS, UPPER_SCORE, Unit};
use crate::scenario::{Scenario, library, mean_times, read, reader, short_paths, template, units};

/// An exact value is taken to be right within this factor. The value is a heuristic: a larger one makes the search
/// for other winners report conditions that hardly anyone has, and a smaller one hides likely ones.
const FACTOR_OF_EXACT: f64 = 3.0;
/// Two values are the same if they differ by less than this fraction, which allows for rounding in texts.
const SAME_WITHIN: f64 = 1e-4;

/// A condition that a user can measure or look up, and state with a common input.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Knowable {
    DataSize,
    WriteRate,
    Mtbf,
    Mttr,
    Peak,
}

/// What a scenario assumes of a [`Knowable`], in bytes, seconds, or either of those per second.
#[derive(Clone, Copy, Debug)]
pub struct Assumed {
    pub central: f64,
    /// The ends of its range, the lower one first. None for an exact value.
    pub range: Option<[f64; 2]>,
    /// The lowest and the highest plausible value.
    pub plausible: [f64; 2],
}

/// Why a design has no single value of a [`Knowable`].
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum NoSingleValue {
    Absent,
    /// Its parts have different ones. One override would make those equal, and so change the question.
    Several,
}

impl Assumed {
    pub fn exact(value: f64) -> Assumed {
        Assumed {
            central: value,
            range: None,
            plausible: [value / FACTOR_OF_EXACT, value * FACTOR_OF_EXACT],
        }
    }

    /// Whether both have the same plausible values, so that one search over those serves both.
    pub fn is_same_as(&self, other: &Assumed) -> bool {
        let ([low, high], [other_low, other_high]) = (self.plausible, other.plausible);
        is_same(low, other_low) && is_same(high, other_high)
    }
}

fn is_same(first: f64, second: f64) -> bool {
    (first / second - 1.0).abs() < SAME_WITHIN
}

impl Knowable {
    pub const ALL: [Knowable; 5] = [
        Knowable::DataSize,
        Knowable::WriteRate,
        Knowable::Mtbf,
        Knowable::Mttr,
        Knowable::Peak,
    ];

    /// The path of its override.
    pub fn path(self) -> &'static str {
        match self {
            Knowable::DataSize => "data_size",
            Knowable::WriteRate => "write_rate",
            Knowable::Mtbf => "mtbf",
            Knowable::Mttr => "mttr",
            Knowable::Peak => "peak",
        }
    }

    /// Whether a higher value means more outages.
    pub fn is_worse_if_higher(self) -> bool {
        self != Knowable::Mtbf
    }

    /// A value with so many significant digits, as its override takes it.
    pub fn text(self, value: f64, digits: usize) -> String {
        let unit = match self {
            Knowable::DataSize => Unit::Bytes,
            Knowable::WriteRate => Unit::BytesPerSecond,
            Knowable::Mtbf | Knowable::Mttr => Unit::Time,
            Knowable::Peak => Unit::Rate,
        };
        unit.text(value, digits)
    }

    /// The value that [`Self::text`] stands for.
    pub fn rounded(self, value: f64, digits: usize) -> f64 {
        let text = self.text(value, digits);
        let read = match self {
            Knowable::DataSize | Knowable::WriteRate => units::bytes(text.trim_end_matches("/s")),
            Knowable::Mtbf | Knowable::Mttr => units::mean_s(&text),
            Knowable::Peak => units::rate_per_s(&text),
        };
        read.unwrap_or(value)
    }

    /// The overrides of `set`, without those that the override of this condition would replace in `design`. Callers
    /// append that override at another value. The old ones would conflict with it, and would confuse the command line
    /// that is shown to the user.
    pub fn without_overrides(self, design: &Variant<'_>, set: &[(String, String)]) -> Overrides {
        // A path has several spellings: `protocol.` is optional, and a mean time has a short form.
        let full = |path: &str| mean_times::expanded_path(path.trim_start_matches("protocol."));
        let targets = design.document().map(|document| self.targets(&document));
        let replaced = Vec::from_iter(targets.iter().flatten().map(|target| full(target)));
        let is_kept =
            |(path, _): &&(String, String)| path != self.path() && !replaced.contains(&full(path));
        set.iter().filter(is_kept).cloned().collect()
    }

    /// The value that a design assumes for this condition, with the values that are plausible. `design` is the text
    /// with its overrides, and `scenario` the same design as it was read.
    ///
    /// It reads the value with all ranges at their low ends, their centres and their high ends. If the ends differ,
    /// the value is a range itself, and those are the plausible ends.
    pub fn assumed_by(
        self,
        design: &Variant<'_>,
        scenario: &Scenario,
    ) -> Result<Assumed, NoSingleValue> {
        let document = design.document().map_err(|_| NoSingleValue::Absent)?;
        let targets = self.targets(&document);
        if targets.is_empty() {
            // The override of the peak refuses to choose among several demands.
            let has_demands = self == Knowable::Peak && scenario.has_demand();
            return Err(if has_demands {
                NoSingleValue::Several
            } else {
                NoSingleValue::Absent
            });
        }
        let at = |z_score: f64| {
            // Some targets are read from the document and others from the scenario, so both get fixed ranges.
            let score_of_range = |_name: &str| z_score;
            let (mut document, root_key, mut unused_ranges) = (document.clone(), "", Vec::new());
            let drawn = range::draw(&mut document, root_key, &score_of_range, &mut unused_ranges)
                .and_then(|()| read::drawn(scenario, design.files, &score_of_range));
            let drawn = drawn.map_err(|_| NoSingleValue::Absent)?;
            self.common_value(&targets, &drawn, &document)
        };
        let (low, central, high) = (at(-UPPER_SCORE)?, at(0.0)?, at(UPPER_SCORE)?);
        if !is_same(low, high) {
            let ends = [low.min(high), low.max(high)];
            return Ok(Assumed {
                central,
                range: Some(ends),
                plausible: ends,
            });
        }
        let mut assumed = Assumed::exact(central);
        if let Some([low, high]) = self.usual_if_unstated(&targets, scenario) {
            assumed.plausible = [low.min(central), high.max(central)];
        }
        Ok(assumed)
    }

    /// The ends of the range that the built-in templates assume, if a system's parameter is left at its default.
    /// That default is the size of this project's test data, and says nothing of the user's, so the whole range is
    /// plausible.
    fn usual_if_unstated(self, targets: &[String], scenario: &Scenario) -> Option<[f64; 2]> {
        targets.iter().find_map(|target| {
            let (name, key) = target.strip_prefix("protocol.")?.split_once('.')?;
            let system = scenario.protocols.iter().find(|one| one.name == name)?;
            let mut all = system.parameters.iter();
            all.find(|(path, parameter)| *path == key && !parameter.overridden)?;
            let workload = parameters::of(&system.kind).workload.as_ref()?;
            // Templates state the usual workload as lines of TOML. Drawing from the parsed value collects its
            // range.
            let lines = template::workload(workload, Some(library::DEFAULT_PROFILE));
            let mut usual = document::parse(name, &lines).ok()?.at(key)?.clone();
            let mut ranges = Vec::new();
            range::draw(&mut usual, key, &|_| 0.0, &mut ranges).ok()?;
            let range = ranges.first()?;
            Some([-UPPER_SCORE, UPPER_SCORE].map(|end| range.value(end)))
        })
    }

    /// The label of the range in `scenario` that has the ends of `assumed`, by which forecasts know that input.
    /// None unless there is exactly one. The ends are compared as they are displayed, which allows for rounding.
    pub fn range_label(self, assumed: Assumed, scenario: &Scenario) -> Option<String> {
        let ends = assumed.range?.map(|end| self.text(end, SHOWN_DIGITS));
        let has_ends =
            |range: &&Range| [-UPPER_SCORE, UPPER_SCORE].map(|end| range.text(end)) == ends;
        match Vec::from_iter(scenario.ranges().iter().filter(has_ends))[..] {
            [only] => Some(only.label()),
            _ => None,
        }
    }

    /// The full paths that its override sets.
    pub fn targets(self, document: &Item) -> Vec<String> {
        // Only the paths are wanted, so the override has an empty value and stands alone.
        let (value, is_also_overridden) = ("", |_key: &str| false);
        let expansion = short_paths::expand(document, self.path(), value, &is_also_overridden);
        let overrides = expansion.ok().flatten().unwrap_or_default().overrides;
        overrides.into_iter().map(|(path, _)| path).collect()
    }

    /// The value that all targets share. Targets without a finite, positive value are ignored.
    fn common_value(
        self,
        targets: &[String],
        scenario: &Scenario,
        document: &Item,
    ) -> Result<f64, NoSingleValue> {
        // If a software system (`protocol.`) has the value, only systems count. A data set with a size of its own
        // is then that of a small coordinator beside the database, and not the data that the user means.
        let is_of_system = |target: &String| target.starts_with("protocol.");
        let has_system = targets.iter().any(is_of_system);
        let mut values = targets
            .iter()
            .filter(|target| is_of_system(target) == has_system)
            .filter_map(|target| self.value_at(target, scenario, document))
            .filter(|value| value.is_finite() && *value > 0.0);
        let first = values.next().ok_or(NoSingleValue::Absent)?;
        if values.all(|other| is_same(other, first)) {
            Ok(first)
        } else {
            Err(NoSingleValue::Several)
        }
    }

    /// The value at a full path of the form `TABLE.NAME.KEY`. Each table keeps it in another place.
    fn value_at(self, target: &str, scenario: &Scenario, document: &Item) -> Option<f64> {
        let (table, rest) = target.split_once('.')?;
        let (name, key) = rest.split_once('.')?;
        let (failure, repair) = match table {
            "protocol" => {
                let system = scenario.protocols.iter().find(|one| one.name == name)?;
                // The `/s` is optional for this reader, so it serves for a data size as well as for a write rate.
                return system.parameters.bytes_per_second(key).ok();
            }
            "data" => return reader::bytes(document.at(target)?).ok(),
            "service" => {
                let demand = document.at(target.strip_suffix(".peak")?)?;
                let rate = |key| reader::rate(demand.child(key)?).ok();
                // A demand states either its peak, or its mean rate, which the daily profile raises by a factor.
                return rate("peak").or_else(|| Some(rate("rate")? * scenario.load.peak_factor()));
            }
            "node" => {
                let group = scenario.groups.iter().find(|group| group.name == name)?;
                let node = &scenario.nodes[*group.members.first()?];
                (&node.failure, &node.repair)
            }
            // The remaining table is `component`, for the physical hosts of containers.
            _ => {
                let host = scenario.components.iter().find(|one| one.name == name)?;
                (&host.failure, &host.repair)
            }
        };
        let time = if self == Knowable::Mtbf {
            failure
        } else {
            repair
        };
        // The repair time of a machine that never fails has no effect.
        failure.mean().is_finite().then(|| time.mean())
    }
}
