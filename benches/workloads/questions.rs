//! Whole commands about the largest shipped design on one thread, beside 1e8 events of the quickest
//! loop by hand, which runs before and after each.

use super::by_hand;
use std::process::Command;
use std::time::Instant;

/// Each with the number of such loops that it should take at most.
const QUESTIONS: [(&str, u32); 7] = [
    ("run 4-node.toml", 2),
    ("compare 1-node.toml 2-node.toml 3-node.toml 4-node.toml", 6),
    ("claims .", 10),
    ("advise 4-node.toml --service database_write", 10),
    ("explain 4-node.toml --service database_write", 10),
    ("plan 4-node.toml --target 99.99%", 15),
    ("explore 4-node.toml --service database_write", 10),
];

pub fn print() {
    let loop_s = || 1e8 / by_hand::w1_in_an_array(30_000_000);
    println!(
        "{:56} {:>7} {:>7} {:>7}",
        "question", "s", "loops", "target"
    );
    for (question, target) in QUESTIONS {
        let (before_s, began) = (loop_s(), Instant::now());
        let answer = Command::new(env!("CARGO_BIN_EXE_quorate"))
            .args(question.split(' '))
            .current_dir(concat!(env!("CARGO_MANIFEST_DIR"), "/scenarios/full-copy"))
            .env("RAYON_NUM_THREADS", "1")
            .output()
            .expect("the program is built with its benchmarks");
        let took_s = began.elapsed().as_secs_f64();
        assert!(!answer.stdout.is_empty(), "{question}: {answer:?}");
        let loops = 2.0 * took_s / (before_s + loop_s());
        println!("{question:56} {took_s:7.1} {loops:7.1} {target:7}");
    }
}
