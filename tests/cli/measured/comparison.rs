//! The comparison of lists of intervals, without a log or a simulation.

use quorate::api::Agreement::{self, Agrees, Disagrees, InRange, Undecided};
use quorate::api::{ComparedOutage, MeasuredOutages, OutageSpan, PredictedRun, compare_outages};

const UNTIL_S: f64 = 200.0;

fn spans(outages: &[(f64, f64)]) -> Vec<OutageSpan> {
    let span = |&(start_s, end_s): &(f64, f64)| OutageSpan {
        start_s,
        end_s,
        recovered: end_s < UNTIL_S,
    };
    outages.iter().map(span).collect()
}

/// A run with a crash at 20 s and a repair at 100 s.
fn run(outages: &[(f64, f64)]) -> PredictedRun {
    PredictedRun {
        faults: vec![(20.0, "crash".to_owned()), (100.0, "start".to_owned())],
        outages: spans(outages),
        until_s: UNTIL_S,
    }
}

fn log(outages: &[(f64, f64)]) -> MeasuredOutages {
    MeasuredOutages {
        outages: spans(outages),
        from_s: 0.0,
        to_s: UNTIL_S,
        probe_interval_s: 0.2,
        threshold_s: 0.75,
    }
}

fn verdict(measured: &[(f64, f64)], predicted: &[(f64, f64)]) -> Agreement {
    compare_outages(&log(measured), &[run(predicted)]).verdict
}

#[test]
fn downtime_agrees_within_a_quarter_or_one_and_a_half_seconds() {
    assert_eq!(verdict(&[(19.8, 44.8)], &[(20.0, 40.0)]), Agrees);
    assert_eq!(verdict(&[(19.8, 45.0)], &[(20.0, 40.0)]), Disagrees);
    assert_eq!(verdict(&[(20.0, 23.5)], &[(20.0, 22.0)]), Agrees);
    assert_eq!(verdict(&[(20.0, 23.6)], &[(20.0, 22.0)]), Disagrees);
    assert_eq!(
        verdict(&[(20.0, 24.0), (30.0, 36.0)], &[(20.0, 30.0)]),
        Agrees
    );
}

#[test]
fn the_outcome_must_be_the_same() {
    assert_eq!(verdict(&[(20.0, UNTIL_S)], &[(20.0, 190.0)]), Disagrees);
    assert_eq!(verdict(&[(20.0, UNTIL_S)], &[(21.0, UNTIL_S)]), Agrees);
}

#[test]
fn unpredicted_and_unobserved_outages_have_rows_of_their_own() {
    let result = compare_outages(&log(&[(5.0, 8.0), (100.0, 110.0)]), &[run(&[(20.0, 33.0)])]);
    let figures = |row: &ComparedOutage| (row.step.at_s, row.measured_s, row.predicted.median_s);
    let rows = Vec::from_iter(result.rows.iter().map(figures));
    assert_eq!(
        rows,
        [(0.0, 3.0, 0.0), (20.0, 0.0, 13.0), (100.0, 10.0, 0.0)]
    );
    assert_eq!(
        (result.measured_s, result.verdict),
        (result.predicted.median_s, Disagrees)
    );
}

#[test]
fn an_outage_far_from_the_median_can_be_in_the_predicted_range() {
    let runs = Vec::from_iter((0..=100).map(|n| run(&[(20.0, 21.0 + f64::from(n) / 2.0)])));
    let result = compare_outages(&log(&[(20.0, 60.0)]), &runs);
    let range = result.rows[0].predicted;
    assert_eq!(
        (range.low_s, range.median_s, range.high_s),
        (3.5, 26.0, 48.5)
    );
    assert_eq!(result.verdict, InRange);
    assert_eq!(
        compare_outages(&log(&[(20.0, 70.0)]), &runs).verdict,
        Disagrees
    );
}

#[test]
fn an_outage_is_in_range_only_near_a_simulated_duration() {
    let lengths = [6.0, 6.0, 50.0];
    let runs = lengths.map(|length_s| run(&[(20.0, 20.0 + length_s)]));
    for (measured_s, verdict) in [(50.3, InRange), (28.0, Disagrees), (51.0, Disagrees)] {
        let found = compare_outages(&log(&[(20.0, 20.0 + measured_s)]), &runs);
        assert_eq!(found.verdict, verdict, "{measured_s}");
    }
}

#[test]
fn predicted_outages_are_measured_like_the_log() {
    assert!(
        compare_outages(&log(&[]), &[run(&[(20.0, 20.6)])])
            .rows
            .is_empty()
    );
    let joined = compare_outages(&log(&[]), &[run(&[(20.0, 20.6), (20.65, 21.0)])]);
    assert_eq!(joined.predicted.median_s, 1.0);
}

#[test]
fn a_coarse_log_widens_the_tolerance_and_leaves_short_outages_undecided() {
    let coarse = |measured, predicted| {
        let mut log = log(measured);
        (log.probe_interval_s, log.threshold_s) = (5.0, 15.0);
        compare_outages(&log, &[run(predicted)]).verdict
    };
    assert_eq!(coarse(&[(16.0, 41.0)], &[(20.0, 37.0)]), Agrees);
    assert_eq!(coarse(&[(16.0, 36.0)], &[(20.0, 34.0)]), Undecided);
    assert_eq!(coarse(&[(16.0, 61.0)], &[(20.0, 37.0)]), Disagrees);
    assert_eq!(coarse(&[], &[(20.0, 28.0)]), Undecided);
}

#[test]
fn a_log_must_cover_every_fault_and_its_aftermath() {
    let covering = |from_s, to_s| {
        let mut log = log(&[(20.0, 30.0)]);
        (log.from_s, log.to_s) = (from_s, to_s);
        compare_outages(&log, &[run(&[(20.0, 30.0)])]).verdict
    };
    assert_eq!(covering(15.0, 130.0), Agrees);
    assert_eq!(covering(-50.0, 500.0), Agrees);
    for (from_s, to_s) in [(25.0, 200.0), (0.0, 90.0), (0.0, 102.0), (300.0, 400.0)] {
        assert_eq!(covering(from_s, to_s), Undecided, "{from_s} to {to_s}");
    }
    assert_eq!(compare_outages(&log(&[]), &[]).verdict, Undecided);
}

#[test]
fn each_run_is_grouped_by_its_own_fault_times() {
    let runs = [20.0, 60.0, 110.0].map(|at_s| PredictedRun {
        faults: [at_s, at_s, at_s + 30.0]
            .map(|at_s| (at_s, "crash".to_owned()))
            .into(),
        ..run(&[(at_s, at_s + 10.0)])
    });
    let result = compare_outages(&log(&[(60.0, 70.0)]), &runs);
    let [row] = &result.rows[..] else {
        panic!("{result:?}");
    };
    assert_eq!((row.step.at_s, row.step.faults.len()), (60.0, 2));
    assert_eq!((row.predicted.low_s, result.verdict), (10.0, Agrees));
}
