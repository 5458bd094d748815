//! A result says what its figures refer to, and why they are as they are.

use crate::support::program::{folder, run};

const WEB: &str = r#"
schema = 1
name = "web"
node = [{ name = "web", count = 4, mtbf = "1y", mttr = "8h" }]
load.growth = "50%/y"
service.api.up = "any(node.up)"
service.api.demand = { peak = "400/s", per_server = "200/s", time = "40ms", latency = "99% under 210ms" }
"#;

fn file(test: &str, text: &str) -> String {
    let path = folder(test).join("input.toml");
    std::fs::write(&path, text).unwrap();
    path.display().to_string()
}

#[track_caller]
fn assert_says(arguments: &[&str], phrase: &str, times: usize) {
    let ran = run(arguments);
    let text = ran.stdout + &ran.stderr;
    let unwrapped = Vec::from_iter(text.split_whitespace()).join(" ");
    assert_eq!(unwrapped.matches(phrase).count(), times, "{text}");
}

#[test]
fn an_objective_below_the_service_time_is_no_lack_of_capacity() {
    let web = file("objective-below-service-time", WEB);
    // An idle server has a p99 of 40 ms x ln 100 = 184 ms.
    for (limit, times) in [(180, 1), (186, 0)] {
        let objective = format!("--set=service.api.demand.latency=99% under {limit}ms");
        assert_says(
            &["capacity", &web, &objective],
            "even when its servers are idle",
            times,
        );
    }
}

#[test]
fn the_table_of_a_growing_load_has_a_date() {
    assert_says(
        &["load", &file("dated-load", WEB)],
        "peak demand on day 0",
        1,
    );
}

#[test]
fn a_choice_among_static_models_has_a_caution() {
    let design = file(
        "static-choice",
        "schema = 1\nname = 'vote'\nprofile = 'textbook-99'\nnode = [{ name = 's', count = 3 }]\nservice.vote.up = 'majority(node.up)'",
    );
    for command in ["compare", "sweep"] {
        assert_says(
            &[command, &design, "--nodes=3,5", "--effort=quick"],
            "this is a static k-of-n model",
            1,
        );
    }
}

#[test]
fn clients_on_the_minority_side_are_the_reason_for_an_outage() {
    let script = r#"
until = "5min"
fault = [
  { at = "1min", do = "partition", groups = [["etcd1", "clients"], ["etcd2", "etcd3"]] },
  { at = "3min", do = "heal" },
]"#;
    let script = file("minority-clients", script);
    assert_says(
        &["replay", "etcd", &script, "--nodes=3"],
        "clients cannot reach a working server",
        1,
    );
}

#[test]
fn an_invalid_answer_is_refused_in_the_language_of_the_exercise() {
    assert_says(
        &["exercise", "fourth-server", "--lang=ko", "--answer=2대"],
        "올바른 형식의 답이 아닙니다",
        1,
    );
}

#[test]
fn busy_hours_from_midnight_to_midnight_cover_the_day_or_are_refused() {
    let web = file("busy-hours", WEB);
    for (from, to, times) in [(24, 0, 1), (9, 9, 1), (0, 24, 0), (24, 6, 0)] {
        let day = format!(
            "--set=load.day={{ shape = 'hours', peak = 1, from = '{from}h', to = '{to}h' }}"
        );
        assert_says(&["check", &web, &day], "at different times", times);
    }
}

#[test]
fn a_swept_range_is_written_in_the_chosen_language() {
    let web = file(
        "swept-range",
        "schema = 1\nname = 'web'\nnode = [{ name = 'web', mtbf = '1y', mttr = '8h' }]\nservice.api.up = 'any(node.up)'",
    );
    let ranges = "--set=node.web.mttr={ between = ['1h', '2h'] },{ between = ['4h', '8h'] }";
    for (language, range) in [("--lang=en", "4h to 8h"), ("--lang=ko", "4h~8h")] {
        assert_says(
            &["sweep", &web, ranges, language, "--format=human"],
            range,
            1,
        );
    }
}
