//! Forecasts on the records of real fleets, which are not part of the repository.

use super::forecasts;
use quorate::api::{self, Fit, FitOptions, OutageRecord};
use std::path::PathBuf;

/// Checks docs/explanation/validation.md#four-full-copies. All values are minutes of downtime a year.
fn check_four_copies(name: &str, [before, after]: [f64; 2], [low, high]: [f64; 2]) {
    const EIGHT_NINES: f64 = 0.0053;
    let misses_claim = ["lanl-2", "gpu-400"].contains(&name);
    assert_eq!(before.max(after) > EIGHT_NINES, misses_claim, "{name}");
    // In the other fleets, such outages are too rare for a precise forecast.
    if misses_claim {
        assert!(
            EIGHT_NINES < low && (low..=high).contains(&before),
            "{name}"
        );
        assert!(after <= high, "{name}");
        assert_eq!(after < low, name == "lanl-2", "{name}");
    }
}

/// Prints the tables of README.md. `QUORATE_FLEETS` is a folder with `NAME.csv` for
/// each fleet, and `fleets.json` with its `nodes` and the dates `from`, `middle` and `to`.
#[test]
#[ignore = "needs the records of real fleets in the folder QUORATE_FLEETS"]
fn the_first_half_of_a_real_record_forecasts_the_second() {
    let folder = PathBuf::from(std::env::var_os("QUORATE_FLEETS").expect("QUORATE_FLEETS is set"));
    let index = std::fs::read_to_string(folder.join("fleets.json")).expect("fleets.json");
    let fleets: serde_json::Map<_, _> = serde_json::from_str(&index).expect("a JSON object");
    let mut results = [Vec::new(), Vec::new()];
    for (name, fleet) in &fleets {
        let record = OutageRecord::from_path(folder.join(format!("{name}.csv"))).expect("a record");
        let fit = |from: &str, to: &str| -> Fit {
            let mut options = FitOptions::default();
            options.record.nodes = fleet["nodes"].as_u64().map(|nodes| nodes as usize);
            options.record.from = fleet[from].as_str().map(str::to_owned);
            options.record.to = fleet[to].as_str().map(str::to_owned);
            api::fit(std::slice::from_ref(&record), &options).expect("a valid record")
        };
        let (first, second) = (fit("from", "middle"), fit("middle", "to"));
        for (index, group) in [(1, 1), (2, 3), (4, 4)].into_iter().enumerate() {
            let [before, after] = [&first, &second].map(|half| super::row(half, group).recorded);
            let ([low, median, high], _) = forecasts(&first, name, group, None);
            let is_hit = (low..=high).contains(&after);
            println!(
                "{name}, {group:?} down: first half {before:.2e}, forecast {low:.2e} {median:.2e} \
                 {high:.2e}, second half {after:.2e} min/y, contained: {is_hit}"
            );
            if group == (4, 4) {
                check_four_copies(name, [before, after], [low, high]);
            } else {
                results[index].push((is_hit, high / low));
            }
        }
    }
    for (results, widest) in results.iter_mut().zip([20.0, 300.0]) {
        results.sort_by(|a, b| a.1.total_cmp(&b.1));
        let count = results.len();
        let width = 0.5 * (results[(count - 1) / 2].1 + results[count / 2].1);
        let hits = results.iter().filter(|(is_hit, _)| *is_hit).count();
        println!("{hits} of {count} contained; median of high/low {width:.0}");
        assert!(6 * hits >= 5 * count && width <= widest);
    }
}
