//! Warnings about values that are valid, but probably not what was meant. The limits are heuristics, set far from
//! usual values so that a deliberate one rarely gets a warning.

use super::values::unquoted;
use crate::automaton::Nanos;
use crate::diagnostic::Diagnostic;
use crate::scenario::units;

/// No server that is in use fails this often. A lower MTBF is likely `6m`, which is minutes, meant as months.
const MIN_MTBF_S: f64 = 3600.0;
/// Nobody plans for less availability than this. A lower target is likely a number of nines: `5` is read as 5%.
const MIN_TARGET: f64 = 0.8;
/// No real data set is smaller. Such a size has likely the wrong unit.
const MIN_DATA_BYTES: f64 = 1e5;

/// The warnings about `overrides`, which are pairs of a path and a value. Only the short paths that users type,
/// such as `mtbf`, are checked. Of several overrides of one path, the last applies.
pub(in crate::scenario) fn warnings(overrides: &[(String, String)]) -> Vec<Diagnostic> {
    let value = |wanted: &str| {
        let (_, value) = overrides.iter().rfind(|(path, _)| path == wanted)?;
        Some(unquoted(value))
    };
    let seconds = |path| units::mean_s(value(path)?).ok();
    let (mtbf_s, mttr_s) = (seconds("mtbf"), seconds("mttr"));
    let target = value("target").and_then(|text| units::share(text).ok());
    let bytes = value("data_size").and_then(|text| units::bytes(text).ok());

    let mut warnings = Vec::new();
    // A repair that takes longer than the MTBF suggests that the two are swapped. If no MTBF is among the overrides, a
    // year stands in for it as a rough limit.
    let max_mttr_s = mtbf_s.unwrap_or(Nanos::SECONDS_PER_YEAR);
    if let Some(mtbf_s) = mtbf_s.filter(|mtbf_s| *mtbf_s < MIN_MTBF_S) {
        warnings.push(Diagnostic::warning("design-mtbf-implausible").value("mtbf_s", mtbf_s));
    } else if let Some(mttr_s) = mttr_s
        && mttr_s > max_mttr_s
    {
        warnings.push(Diagnostic::warning("design-mttr-implausible").value("mttr_s", mttr_s));
    }
    if let Some(target) = target.filter(|target| *target < MIN_TARGET) {
        warnings.push(Diagnostic::warning("design-target-implausible").value("target", target));
    }
    // A size of zero is deliberate: no mistake in the unit gives it.
    if let Some(bytes) = bytes.filter(|bytes| (1.0..MIN_DATA_BYTES).contains(bytes)) {
        let significant_digits = 3;
        let size = units::bytes_text(bytes, significant_digits);
        warnings.push(Diagnostic::warning("design-data-implausible").value("size", size));
    }
    let commas = overrides
        .iter()
        .filter(|(path, _)| super::Input::named(path).is_some());
    warnings.extend(commas.filter_map(|(_, value)| ambiguous_comma(value)));
    warnings
}

/// The warning for a text such as `500,800/s`. It is read as one number with grouped thousands, but looks like the
/// list `500/s,800/s` with its first unit left out.
pub fn ambiguous_comma(text: &str) -> Option<Diagnostic> {
    let (before, rest) = text.split_once(',')?;
    let (after, unit) = rest.split_at_checked(3)?;
    let [first, second] = [before, after].map(|digits| digits.parse::<u16>().ok());
    // People list values of a like size in rising order, so both parts must have three digits, and rise. That keeps
    // usual numbers such as `1,500/s` and `120,000/s` quiet. Without a unit, none can have been left out.
    let could_be_list = first >= Some(100) && first < second && !unit.is_empty();
    // With further digits or commas, it is not two groups of three digits and a unit.
    let is_one_number = !unit.contains(|c: char| c.is_ascii_digit() || c == ',');
    (could_be_list && is_one_number).then(|| {
        Diagnostic::warning("design-comma-groups-digits")
            .value("one", format!("{before}{after}{unit}"))
            .value("list", format!("{before}{unit},{after}{unit}"))
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    fn codes(overrides: &[(&str, &str)]) -> Vec<String> {
        let owned = |(path, value): &(&str, &str)| ((*path).to_owned(), (*value).to_owned());
        let all = warnings(&Vec::from_iter(overrides.iter().map(owned)));
        all.into_iter().map(|warning| warning.code).collect()
    }

    #[test]
    fn likely_mistakes_get_a_warning() {
        assert_eq!(codes(&[("mtbf", "6m")]), ["design-mtbf-implausible"]);
        assert_eq!(codes(&[("target", "5%")]), ["design-target-implausible"]);
        assert_eq!(
            codes(&[("peak", "500,800/s")]),
            ["design-comma-groups-digits"]
        );
        assert_eq!(
            codes(&[("mtbf", "8h"), ("mttr", "1y")]),
            ["design-mttr-implausible"]
        );
    }

    #[test]
    fn usual_values_get_none() {
        let usual = [
            ("mtbf", "90d"),
            ("mttr", "3d"),
            ("target", "99%"),
            ("peak", "120,000/s"),
            ("per_server", "1,500/s"),
            ("data_size", "200GB"),
        ];
        assert!(codes(&usual).is_empty());
    }
}
