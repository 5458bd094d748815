//! Seeded random input: no panic, and what is read keeps the promises of a [`History`].

use super::*;
use crate::history::Condition;
use crate::history::time::{Stamp, duration, number, time_of_day_s};
use rand::{Rng, SeedableRng};
use rand_xoshiro::Xoshiro256PlusPlus;

const PIECES: &str = "0|9|12|31|2024|99999999999|1e308|-|+|−|:|.|,|;|/|\"|\n|\t| |[|]|(|T|Z|P|M|h|d|pm|a.m|\
    Mar|märz|오후|년|시|분|CST|Asia/Seoul|NaN|inf|total|start|duration|impact|maintenance|\u{feff}|İ|\0";

struct Random(Xoshiro256PlusPlus);

impl Random {
    fn seeded(seed: u64) -> Random {
        Random(Xoshiro256PlusPlus::seed_from_u64(seed))
    }

    fn below(&mut self, bound: usize) -> usize {
        (self.0.next_u64() % bound as u64) as usize
    }

    fn mangled(&mut self, text: &str) -> String {
        let pieces: Vec<&str> = PIECES.split('|').collect();
        let mut letters: Vec<char> = text.chars().collect();
        for _ in 0..=self.below(3) {
            let from = self.below(letters.len() + 1);
            let to = letters.len().min(from + self.below(4));
            letters.splice(from..to, pieces[self.below(pieces.len())].chars());
        }
        String::from_iter(letters)
    }
}

#[track_caller]
fn assert_is_sound(history: &History, text: &str) {
    assert!(
        history.from_s < history.to_s && history.nodes.len() <= history.fleet,
        "{text}"
    );
    assert!(
        history.outages.is_sorted_by(|a, b| a.start_s <= b.start_s),
        "{text}"
    );
    let mut up_from_s = vec![f64::NEG_INFINITY; history.nodes.len()];
    for outage in &history.outages {
        assert!(up_from_s[outage.node as usize] <= outage.start_s, "{text}");
        assert!(
            outage.start_s.max(history.from_s) < outage.end_s && outage.end_s <= history.to_s,
            "{text}"
        );
        assert!(outage.severity > 0.0 && outage.severity <= 1.0, "{text}");
        up_from_s[outage.node as usize] = outage.end_s;
    }
}

#[test]
fn no_cell_makes_a_parser_panic() {
    let cells = [
        "2024-03-05T14:30:00.5+09:00",
        "2024년 3월 5일 오후 2시 30분",
        "3/5/24 2 PM",
        "1d 2:57:00",
        "1.234,5",
    ];
    let mut random = Random::seeded(1);
    for round in 0..20_000 {
        let cell = random.mangled(cells[round % cells.len()]);
        let wall_s = Stamp::parse(&cell).and_then(|stamp| stamp.only_wall_s());
        let values = [
            wall_s,
            time_of_day_s(&cell),
            duration::seconds(&cell),
            number::any(&cell),
        ];
        assert!(
            values.iter().flatten().all(|value| value.is_finite()),
            "{cell}"
        );
    }
}

#[test]
fn a_mangled_table_gives_an_error_or_a_sound_history() {
    let tables = [
        CLEAN,
        "Date;Time;Host;Downtime (h)\n25.03.24;14:30;db[1-2];1,5\n26.03.24;2:30 PM;db1;2:57",
        "start,end,status\n0,600,0.5\n300,2000000,0.25\n500,,1",
        super::exports::STATES,
        super::exports::NAGIOS,
    ];
    let choices = [options(), in_zone("Europe/Berlin"), ReadOptions::default()];
    for seed in 0..1500 {
        let mut random = Random::seeded(seed);
        let text = random.mangled(tables[seed as usize % tables.len()]);
        match try_read(&text, &choices[seed as usize % 3]) {
            Ok(history) => assert_is_sound(&history, &text),
            Err(error) => assert!(!error.to_string().starts_with("record-"), "{text}"),
        }
    }
}

#[test]
fn a_condition_and_its_negation_partition_the_rows() {
    let mut random = Random::seeded(2);
    for round in 0..600 {
        let pattern = random.mangled(["d*k", "*", "power,*s*"][round % 3]);
        let count = |relation: &str| {
            let conditions = Condition::parse_all(&[format!("cause{relation}{pattern}")]);
            let options = with(|o| o.select = conditions.expect("a column and a value"));
            // A condition that leaves no row is an error.
            try_read(CLEAN, &options).map_or(0, |history| history.outages.len())
        };
        assert_eq!(count("=") + count("!="), 3, "{pattern}");
    }
}

#[test]
fn merging_keeps_every_hour_of_downtime_and_its_kind() {
    let hours = with(|o| o.time_unit_s = Some(3600.0));
    for seed in 0..100 {
        let mut random = Random::seeded(seed);
        let mut text = "node,start,end,cause\n".to_owned();
        // For each node and hour: up, planned or failed.
        let (mut expected, mut actual) = ([[0; 60]; 2], [[0; 60]; 2]);
        for _ in 0..12 {
            let (node, start, kind) = (random.below(2), random.below(50), 1 + random.below(2));
            let end = start + 1 + random.below(9);
            text += &format!(
                "{node},{start},{end},{}\n",
                ["", "maintenance", "disk"][kind]
            );
            for state in &mut expected[node][start..end] {
                *state = kind.max(*state);
            }
        }
        let read = history(&text, &hours);
        assert_is_sound(&read, &text);
        for outage in &read.outages {
            let [start, end] =
                [outage.start_s, outage.end_s].map(|s| (s - read.from_s) as usize / 3600);
            let node: usize = read.nodes[outage.node as usize].parse().expect("a number");
            actual[node][start..end].fill(if outage.is_planned { 1 } else { 2 });
        }
        assert_eq!(actual, expected, "{text}");
    }
}
