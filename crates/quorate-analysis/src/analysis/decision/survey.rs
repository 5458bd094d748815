//! The recommended size at every combination of a sweep's other inputs, and between them.
//!
//! A sweep simulates a *point* for each combination of the values of some paths of a scenario. The paths that count
//! nodes make up the *sizes*, which compete. The others are *inputs*, such as the MTBF or a price. A *cell* holds
//! all sizes at one combination of the inputs, and its *key* has the index of each input's value. Between cells the
//! figures are interpolated, and the choice is made again.

use super::Prices;
use super::candidate::{Candidate, Choice, Position, Terms, choose};
use crate::analysis::numeric::bisect;
use quorate_core::grouping::distinct;
use quorate_core::scenario::safety::DataRisk;
use quorate_core::scenario::study::axis;
use quorate_core::sort::Sort;
use std::collections::{BTreeMap, HashMap};

/// Whole numbers up to this are taken to count things, such as sites, so there is nothing between them. The value
/// is a heuristic: larger ones are more likely amounts, such as prices.
const MAX_COUNT: u64 = 20;
/// Shares from this one on are availabilities, which are spaced by their nines.
const MIN_AVAILABILITY: f64 = 0.9;
/// Bisections that find a boundary to more digits than any output has.
const BISECTIONS: usize = 40;
/// The most lines of cells along which a summary looks for winners between the listed values: about a second of
/// work.
const MAX_SCANNED: usize = 500;

/// A varied path that is no size.
#[derive(Clone)]
pub struct Input {
    pub path: String,
    pub(crate) values: Vec<String>,
    /// The coordinate of each value: its number, or else its index.
    pub(crate) coordinates: Vec<f64>,
    /// Whether figures may be interpolated between its values.
    pub(crate) is_continuous: bool,
    pub(crate) is_availability: bool,
    /// Whether it changes the utilisation. Failed requests jump where a surviving node becomes overloaded, so
    /// nothing is interpolated along it.
    pub(crate) changes_load: bool,
    /// The indices of the values, by ascending coordinate.
    order: Vec<usize>,
    /// The coordinate of the scenario as it is written, if that is known.
    pub(crate) own: Option<f64>,
}

impl Input {
    fn new(path: &str, values: &[String], changes_load: bool) -> Input {
        let is_count = |value: &String| value.parse::<u64>().is_ok_and(|count| count <= MAX_COUNT);
        let numbers =
            axis::numbers(values).filter(|_| !changes_load && !values.iter().all(is_count));
        let is_continuous = numbers.is_some();
        let coordinates =
            numbers.unwrap_or_else(|| (0..values.len()).map(|index| index as f64).collect());
        let mut order = Vec::from_iter(0..values.len());
        order.order_by(|a, b| coordinates[*a].total_cmp(&coordinates[*b]));
        Input {
            path: path.to_owned(),
            values: values
                .iter()
                .map(|value| axis::unquoted(value).to_owned())
                .collect(),
            is_availability: coordinates
                .iter()
                .all(|share| (MIN_AVAILABILITY..1.0).contains(share)),
            coordinates,
            is_continuous,
            changes_load,
            order,
            own: None,
        }
    }

    pub(crate) fn unit(&self) -> &str {
        axis::unit_of(&self.values[0])
    }

    /// Whether results between its values are exact, because it is a price or a target, which changes the verdict
    /// but nothing that is simulated.
    pub(crate) fn is_exact(&self) -> bool {
        self.is_continuous && axis::only_judges(&self.path)
    }

    /// Records the value that the scenario itself has, so that a picture can mark it. A discrete input must list
    /// that value, perhaps in another unit.
    pub fn set_own(&mut self, value: &str) {
        let number = |value: &str| axis::number_in(self.unit(), value);
        self.own = if self.is_continuous {
            number(value)
        } else {
            self.values
                .iter()
                .position(|listed| {
                    listed == value
                        || number(listed).is_some_and(|listed| Some(listed) == number(value))
                })
                .map(|index| index as f64)
        };
    }

    pub(crate) fn ascending(&self) -> Vec<f64> {
        self.order
            .iter()
            .map(|index| self.coordinates[*index])
            .collect()
    }

    /// The index of the value at or below a coordinate; below all values, that of the lowest. If the coordinate
    /// lies between two values, also the index of the next one, and the position between them.
    fn locate(&self, coordinate: f64) -> (usize, Option<(usize, Position)>) {
        let at = if self.is_continuous {
            coordinate
        } else {
            coordinate.round()
        };
        let rank = self
            .order
            .partition_point(|index| self.coordinates[*index] <= at)
            .max(1);
        let (below, above) = (self.order[rank - 1], self.order.get(rank));
        let from = self.coordinates[below];
        let position = |above: &usize| {
            let to = self.coordinates[*above];
            let log = |number: f64| {
                libm::log(if self.is_availability {
                    1.0 - number
                } else {
                    number
                })
            };
            let linear = (at - from) / (to - from);
            let logarithmic = if from > 0.0 {
                (log(at) - log(from)) / (log(to) - log(from))
            } else {
                linear
            };
            (
                *above,
                Position {
                    linear,
                    logarithmic,
                },
            )
        };
        (below, above.filter(|_| at > from).map(position))
    }
}

/// The points at one combination of the inputs.
#[derive(Clone, Default)]
struct SurveyCell {
    points: Vec<usize>,
    /// The finished points, each with the index of its size.
    candidates: Vec<(usize, Candidate)>,
    choice: Option<Choice>,
}

impl SurveyCell {
    /// The candidates, if all points are finished. A choice among only some sizes could be wrong.
    fn complete(&self) -> Option<&[(usize, Candidate)]> {
        (self.points.len() == self.candidates.len()).then_some(&self.candidates)
    }
}

/// Whether the utilisation of a size differs between two cells that differ only in this input.
fn changes_load(cells: &BTreeMap<Vec<usize>, SurveyCell>, input: usize) -> bool {
    let mut seen = HashMap::new();
    cells.iter().any(|(key, cell)| {
        cell.candidates.iter().any(|(size, candidate)| {
            candidate.utilisation.is_some_and(|load| {
                let other_inputs = (&key[..input], &key[input + 1..]);
                *seen.entry((other_inputs, size)).or_insert(load) != load
            })
        })
    })
}

#[derive(Clone)]
pub struct Survey {
    /// The paths and values of each size.
    pub(crate) sizes: Vec<Vec<(String, String)>>,
    pub inputs: Vec<Input>,
    pub(crate) currency: String,
    /// The cells by their keys.
    cells: BTreeMap<Vec<usize>, SurveyCell>,
}

impl Survey {
    /// Sorts the points into cells, and chooses in each complete one.
    ///
    /// `values` lists the values of each of the `paths`, and `is_size` says whether a path counts nodes. `points`
    /// gives the value of each path at every point, and its figures if it is finished. Paths with a single value
    /// are left out.
    pub fn new(
        paths: &[String],
        values: &[Vec<String>],
        is_size: &dyn Fn(&str) -> bool,
        points: impl Iterator<Item = (Vec<String>, Option<Candidate>)>,
        currency: &str,
    ) -> Survey {
        let varied = (0..paths.len()).filter(|path| values[*path].len() > 1);
        let (of_sizes, of_inputs): (Vec<_>, Vec<_>) =
            varied.partition(|path| is_size(&paths[*path]));
        // For each path, the index of each of its values.
        let indices = Vec::from_iter(
            values
                .iter()
                .map(|values| HashMap::<_, _>::from_iter(values.iter().zip(0..))),
        );
        let (mut sizes, mut cells) = (BTreeMap::new(), BTreeMap::<_, SurveyCell>::new());
        for (index, (point, candidate)) in points.enumerate() {
            let key = |paths: &[usize]| {
                Vec::<usize>::from_iter(paths.iter().map(|path| indices[*path][&point[*path]]))
            };
            // Sizes are numbered in the order of their first appearance.
            let count = sizes.len();
            let size = *sizes.entry(key(&of_sizes)).or_insert(count);
            let cell = cells.entry(key(&of_inputs)).or_default();
            cell.points.push(index);
            cell.candidates
                .extend(candidate.map(|candidate| (size, candidate)));
        }
        for cell in cells.values_mut() {
            cell.choice = cell.complete().and_then(choose);
        }
        let mut sizes = Vec::from_iter(sizes);
        sizes.order_by_key(|(_, size)| *size);
        let named = |(key, _): (Vec<usize>, _)| {
            of_sizes
                .iter()
                .zip(key)
                .map(|(path, value)| (paths[*path].clone(), values[*path][value].clone()))
                .collect()
        };
        Survey {
            sizes: sizes.into_iter().map(named).collect(),
            inputs: of_inputs
                .iter()
                .enumerate()
                .map(|(input, path)| {
                    Input::new(&paths[*path], &values[*path], changes_load(&cells, input))
                })
                .collect(),
            currency: currency.to_owned(),
            cells,
        }
    }

    /// The number of cells in which some size is not computed yet, so that nothing is chosen there.
    pub(crate) fn incomplete_cells(&self) -> usize {
        let cells = self.cells.values();
        cells.filter(|cell| cell.complete().is_none()).count()
    }

    /// The figures of the size that `choice` recommends in the cell with this key.
    pub(crate) fn winner(&self, key: &[usize], choice: Choice) -> Option<&Candidate> {
        let mut candidates = self.cells.get(key)?.candidates.iter();
        Some(&candidates.find(|(size, _)| Some(*size) == choice.design)?.1)
    }

    /// The distinct limits on the utilisation, of the sizes that are not shown to carry their peak. A summary names
    /// them if any size was ruled out by its peak. A size without a verdict (None) counts as not shown.
    pub(crate) fn limits(&self) -> Vec<f64> {
        let all = self.cells.values().flat_map(|cell| &cell.candidates);
        let overloaded = all.filter(|(_, candidate)| candidate.carries_peak != Some(true));
        distinct(overloaded.map(|(_, candidate)| candidate.terms.limit))
    }

    /// The prices and targets that the scenario of the first finished point states. They stand for the whole
    /// survey, which is exact unless they are varied. If they are, the callers still learn whether downtime has a
    /// price.
    fn terms(&self) -> Option<&Terms> {
        let (_, first) = self
            .cells
            .values()
            .find_map(|cell| cell.candidates.first())?;
        Some(&first.terms)
    }

    /// The stated price of an hour of downtime at that point.
    pub(crate) fn price(&self) -> Option<f64> {
        self.terms()?.downtime_cost_per_hour
    }

    /// The stated price, or else the example of the price list. None if an availability target takes its place.
    pub fn price_in_force(&self) -> Option<f64> {
        Prices::in_force(self.price(), self.terms().map(Terms::prices))
    }

    /// Whether the recommendation is the headline, instead of the point with the least downtime: if
    /// downtime has a price, or if targets or demands are varied.
    pub fn leads(&self) -> bool {
        (self.price().is_some()
            || self
                .inputs
                .iter()
                .any(|input| input.is_exact() || input.changes_load))
            && self.choices().next().is_some()
    }

    pub(crate) fn coordinates(&self, key: &[usize]) -> Vec<f64> {
        self.inputs
            .iter()
            .zip(key)
            .map(|(input, value)| input.coordinates[*value])
            .collect()
    }

    /// The choices in all cells, and those that arise only between the listed prices or targets.
    pub(crate) fn all_choices(&self) -> Vec<Choice> {
        let mut all = Vec::from_iter(self.choices().map(|(_, choice)| choice));
        if let Some(along) = self.exact_input() {
            // Each line of cells along that input is scanned once, from its cell with the first value.
            for key in self
                .cells
                .keys()
                .filter(|key| key[along] == 0)
                .take(MAX_SCANNED)
            {
                let mut at = self.coordinates(key);
                for (from, _) in self.boundaries(along, &at) {
                    at[along] = from;
                    all.extend(self.choice_at(&at));
                }
            }
        }
        all
    }

    /// The index of the price or target along which boundaries are given, because they are exact there. Any such
    /// input would serve; of several, the last is taken by convention.
    pub(crate) fn exact_input(&self) -> Option<usize> {
        self.inputs.iter().rposition(Input::is_exact)
    }

    /// Each point whose rivals are finished: its index, whether it is recommended, and whether the
    /// choice among them is close.
    pub fn verdicts(&self) -> impl Iterator<Item = (usize, bool, bool)> {
        let decided = self
            .cells
            .values()
            .filter_map(|cell| Some((cell, cell.choice?)));
        decided.flat_map(|(cell, choice)| {
            cell.points
                .iter()
                .zip(&cell.candidates)
                .map(move |(point, (size, _))| {
                    (*point, choice.design == Some(*size), choice.is_close)
                })
        })
    }

    /// The choice at each combination that has one, with the indices of its values.
    pub(crate) fn choices(&self) -> impl Iterator<Item = (&[usize], Choice)> {
        self.cells
            .iter()
            .filter_map(|(key, cell)| Some((&key[..], cell.choice?)))
    }

    /// The survey with only some cells. `fixed` has pairs of the index of an input and the index of its value.
    pub(crate) fn restricted(&self, fixed: &[(usize, usize)]) -> Survey {
        let kept = self
            .cells
            .iter()
            .filter(|(key, _)| fixed.iter().all(|(input, value)| key[*input] == *value));
        Survey {
            sizes: self.sizes.clone(),
            inputs: self.inputs.clone(),
            currency: self.currency.clone(),
            cells: kept
                .map(|(key, cell)| (key.clone(), cell.clone()))
                .collect(),
        }
    }

    /// The first size that puts data at risk anywhere.
    pub(crate) fn unsafe_size(&self) -> Option<(usize, &DataRisk)> {
        let mut candidates = self.cells.values().flat_map(|cell| &cell.candidates);
        candidates.find_map(|(size, candidate)| Some((*size, candidate.terms.data_risks.first()?)))
    }

    /// The figures of each size where the inputs have the coordinates `at`. None if a cell around there is
    /// incomplete.
    pub(crate) fn candidates_at(&self, at: &[f64]) -> Option<Vec<(usize, Candidate)>> {
        self.interpolate(at, &[])
    }

    /// Interpolates along one input after another, by recursion. `key` has the value indices of the first inputs,
    /// which are already fixed; once it is complete, it names a cell.
    fn interpolate(&self, at: &[f64], key: &[usize]) -> Option<Vec<(usize, Candidate)>> {
        let Some(input) = self.inputs.get(key.len()) else {
            return Some(self.cells.get(key)?.complete()?.to_vec());
        };
        let at_value = |value| self.interpolate(at, &[key, &[value]].concat());
        let (below, above) = input.locate(at[key.len()]);
        let Some((above, position)) = above else {
            return at_value(below);
        };
        let (from, to) = (at_value(below)?, at_value(above)?);
        let between = |(size, from): (usize, Candidate)| {
            let (_, to) = to.iter().find(|(other, _)| *other == size)?;
            Some((size, from.interpolate(to, position)))
        };
        Some(from.into_iter().filter_map(between).collect())
    }

    pub(crate) fn choice_at(&self, at: &[f64]) -> Option<Choice> {
        choose(&self.candidates_at(at)?)
    }

    /// The coordinates of one input from which on each size wins, with the other inputs as in `at`. The size is
    /// None where none will do.
    pub(crate) fn boundaries(&self, input: usize, at: &[f64]) -> Vec<(f64, Option<usize>)> {
        let winner = |coordinate: f64| {
            let mut at = at.to_vec();
            at[input] = coordinate;
            self.choice_at(&at).map(|choice| choice.design)
        };
        let coordinates = self.inputs[input].ascending();
        let (mut low, mut current) = (coordinates[0], winner(coordinates[0]));
        let mut boundaries = Vec::from_iter(current.map(|design| (low, design)));
        for end in coordinates {
            // Several sizes may win in turn between two listed values. Each bisection finds where the current one
            // stops winning, and the search goes on from just beyond that.
            while winner(end) != current {
                (_, low) = bisect((low, end), BISECTIONS, |middle| winner(middle) == current);
                current = winner(low);
                boundaries.extend(current.map(|design| (low, design)));
            }
            low = end;
        }
        boundaries
    }
}
