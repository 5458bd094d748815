//! Sweeps and studies over sizes recommend one, and draw where each wins.

use super::workspace::{Row, Workspace, number, rows};
use rand::SeedableRng;
use rand::seq::IndexedRandom;
use rand_xoshiro::Xoshiro256PlusPlus;

const WEB: &str = "downtime_cost = '5000/h'
node = [{ name = 'web', count = 2, mtbf = '990h', mttr = '10h' }]
service.site.up = 'any(node.up)'";
const MAP: &str = "sweep web.toml --nodes 1..4 --mtbf 190h,990h --downtime-cost 1/h,5000/h,1M/h";

fn winners(rows: &[Row]) -> Vec<&str> {
    rows.iter()
        .filter(|row| row["recommended"] == "true")
        .map(|row| row["nodes"].as_str())
        .collect()
}

#[test]
fn boundaries_are_those_of_the_closed_form_although_few_prices_are_listed() {
    let place = Workspace::new("boundaries", &[("web", WEB)]);
    // With a share q of downtime, server n + 1 pays off from 3500 / (8766 q^n (1 - q)) an hour.
    place.says(
        &format!("{MAP} --out map"),
        &[
            "1 node, 2 nodes, 3 nodes or 4 nodes",
            "With 1 node, one node failure",
            "190h 1.0 8.4 170 3,400",
            "990h 1.0 40 4,000 400,000",
        ],
    );
    let map = place.read("map/decision-map.svg");
    assert!(
        ["1 node", "4 nodes", "price of downtime, EUR/h"]
            .iter()
            .all(|text| map.contains(text))
    );
    assert!(place.0.join("map/decision-map.png").exists());
    assert_eq!(
        winners(&rows(&place.read("map/sweep.csv"))),
        ["1", "4", "4", "1", "3", "4"]
    );
}

#[test]
fn a_recommendation_states_its_rule_and_a_lack_of_spare_capacity() {
    let place = Workspace::new(
        "spare-capacity",
        &[("web", WEB.split_once('\n').unwrap().1)],
    );
    place.says(
        "sweep web.toml --nodes 2,3 --peak 800/s,2800/s --per-server 1000/s --replications 20",
        &[
            "does not carry the peak after a loss within its limit of utilisation, 80%",
            "2800/s none will do",
            "the lowest total cost, at an example price of 5,000 EUR",
            "Request availability",
        ],
    );
}

#[test]
fn total_costs_cross_between_simulated_values_as_in_the_closed_form() {
    let place = Workspace::new("crossing", &[("web", WEB)]);
    let found = place.rows("sweep web.toml --nodes 2,3 --mtbf 490h,1990h --out costs");
    assert!(
        (number(&found[0], "total_cost_per_year") / (7000.0 + 5000.0 * 8766.0 * 0.0004) - 1.0)
            .abs()
            < 0.02
    );
    place.says(
        "sweep web.toml --nodes 2,3 --mtbf 490h,1990h --out costs",
        &["490h 3 nodes", "1990h 2 nodes"],
    );
    // q^2 (1 - q) = 3500 / (5000 * 8766) at an MTBF of 1104 h.
    assert!(
        place
            .read("costs/total-cost.svg")
            .contains("2 nodes from 46 d")
    );
}

#[test]
fn a_target_map_has_exact_boundaries_and_an_infeasible_region() {
    let place = Workspace::new(
        "targets",
        &[("web", &WEB.replace("downtime_cost", "description"))],
    );
    let line = "sweep web.toml --nodes 1,2 --target 95%,99.9%,99.999% --engine solve";
    place.says(line, &["none will do 95.0% 99.00% 99.9900%"]);
    assert_eq!(winners(&place.rows(line)), ["1", "2"]);
    assert_eq!(place.json(line)["recommended"], serde_json::json!([1, 5]));
}

#[test]
fn a_new_price_reuses_the_stored_simulation() {
    let place = Workspace::new("twins", &[("web", WEB)]);
    let line = "sweep web.toml --nodes 1,2 --replications 4 --downtime-cost 1/h,2/h";
    let first = place.rows(&format!("{line} --out map"));
    let events = format!(",{},site,", first[0]["events"]);
    std::fs::write(
        place.0.join("map/sweep.csv"),
        place.read("map/sweep.csv").replace(&events, ",7,site,"),
    )
    .unwrap();
    let mut copied = place.rows(&format!("{line},3/h --out map")).remove(2);
    assert_eq!(
        copied
            .insert("events".into(), first[0]["events"].clone())
            .unwrap(),
        "7"
    );
    assert_eq!(copied, place.rows(&format!("{line},3/h"))[2]);
}

#[test]
fn a_second_rpo_is_judged_as_if_it_were_simulated() {
    let place = Workspace::new("rpo-twins", &[]);
    let line = "sweep redis-sentinel --profile none --nodes 1,3 --replications 4 --rpo";
    let (both, reversed) = (format!("{line} 1us,30d"), format!("{line} 30d,1us"));
    let rows = place.rows(&both);
    assert_eq!(
        Vec::from_iter(
            rows.iter()
                .filter(|row| row["nodes"] == "3" && row["service"] == "write")
                .map(|row| &row["targets_met"])
        ),
        ["0", "1"]
    );
    assert!(place.rows(&reversed).iter().all(|row| rows.contains(row)));
    assert_eq!(
        place.json(&both)["points"][3].get("run"),
        Some(&place.json(&reversed)["points"][2]["run"])
    );
}

#[test]
fn shards_and_resumed_runs_give_the_same_rows_and_map() {
    let place = Workspace::new("map-shards", &[("web", WEB)]);
    place.write("study", "schema = 1\nscenarios = ['web.toml']\nreplications = 4\n[vary]
        downtime_cost = { from = '1/h', to = '1M/h', steps = 4, scale = 'log' }\nnodes = [1, 2, 3]\nmtbf = ['10d', '100d']");
    for part in 1..=4 {
        place.run(&format!(
            "study study.toml --shard {part}/4 --out part-{part}"
        ));
        place.run(&format!(
            "{MAP} --replications 4 --shard {part}/4 --out resumed"
        ));
    }
    let part = rows(&place.read("part-1/sweep.csv"));
    assert!(part.len().is_multiple_of(4) && part.iter().all(|row| row["recommended"].is_empty()));
    place.run("merge part-1 part-2 part-3 part-4 --out merged");
    place.run("study study.toml --out study");
    place.run(&format!("{MAP} --replications 4 --out sweep"));
    for file in ["sweep.csv", "decision-map.svg"] {
        let read = |folder| place.read(&format!("{folder}/{file}"));
        assert!(
            read("merged") == read("study") && read("resumed") == read("sweep"),
            "{file}"
        );
    }
    // It simulates a point that the study has copied from its twin.
    assert_eq!(place.run("reproduce study 23").code, Some(0));
}

#[test]
fn unsafe_and_overloaded_sizes_do_not_win() {
    let place = Workspace::new("map-faults", &[("web", WEB)]);
    let line = "sweep web.toml --nodes 1,2 --peak 500/s,1500/s,2500/s --per-server 1000/s --downtime-cost 0/h --replications 4";
    assert_eq!(
        winners(&place.rows(&format!("{line} --lost 0"))),
        ["1", "2"]
    );
    assert_eq!(winners(&place.rows(line)), ["2"]);
    let line = "sweep ceph --profile none --nodes 3,4 --set ceph.min_size=1 --replications 4";
    place.says(
        line,
        &["No size will do", "puts data at risk, as 3 nodes can"],
    );
    let ceph = place.rows(line);
    assert!(ceph.iter().all(|row| row["recommended"] == "false"));
}

#[test]
fn demands_are_not_interpolated_and_the_lowest_is_not_called_the_best_design() {
    let place = Workspace::new("map-demand", &[("web", WEB)]);
    place.write("study", "schema = 1\nscenarios = ['web.toml']\nreplications = 20\nvary = { nodes = [2, 3], per_server = '1000/s', peak = ['700/s', '1500/s'], downtime_cost = ['10/h', '1k/h'] }");
    let answer = "the recommended size is 2 nodes or 3 nodes, depending on peak and downtime_cost";
    place.says("study study.toml --out map", &[answer]);
    let [map, page] =
        ["decision-map.svg", "study.html"].map(|file| place.read(&format!("map/{file}")));
    assert!(
        map.contains("1500/s") && !map.contains("interpolated") && map.contains("Only machines")
    );
    assert!(page.contains(answer) && !page.contains("tied for best"));
    place.run("sweep web.toml --nodes 2,3 --sites 1,2 --replications 4 --out sites");
    assert!(!place.read("sites/total-cost.svg").contains("Only machines"));
}

fn random_cells_agree_with_compare(options: &str, count: usize) {
    let place = Workspace::new(&format!("cells-{count}"), &[]);
    let design = format!("galera --nodes 1,2,2+witness,3 {options}");
    let mut cells = place.rows(&format!(
        "sweep {design} --mtbf 90d,1y,4y --downtime-cost 30/h,300/h,1k/h,3k/h,10k/h,100k/h"
    ));
    cells.retain(|row| row["recommended"] == "true" && row["service"] == "write");
    let mut clear = 0;
    for cell in cells.sample(&mut Xoshiro256PlusPlus::seed_from_u64(1), count) {
        let decision = place.decision(&format!(
            "{design} --mtbf {} --downtime-cost {}",
            cell["mtbf"], cell["downtime_cost"]
        ));
        let agrees = decision["recommended"] == format!("nodes={}", cell["nodes"]);
        assert!(agrees || cell["close_call"] == "true", "{cell:?}");
        clear += usize::from(cell["close_call"] == "false");
    }
    assert!(clear > count / 2);
}

#[test]
fn a_map_agrees_with_compare() {
    random_cells_agree_with_compare("--profile none --replications 40", 4);
}

#[test]
#[ignore = "52 forecasts"]
fn ten_cells_of_a_map_agree_with_compare() {
    random_cells_agree_with_compare("", 10);
}

#[test]
fn a_choice_of_an_earlier_rule_is_kept_with_a_note() {
    let place = Workspace::new("earlier-rule", &[("web", WEB)]);
    let line = "sweep web.toml --nodes 1,3 --replications 4 --out stored";
    place.run(line);
    assert_eq!(winners(&rows(&place.read("stored/sweep.csv"))), ["3"]);
    // Earlier releases wrote no price of downtime, and this one chose the other size.
    let stored = place.read("stored/sweep.csv");
    let mut reader = csv::Reader::from_reader(stored.as_bytes());
    let header = reader.headers().unwrap().clone();
    let column = |name| header.iter().position(|other| other == name).unwrap();
    let (choice, end) = (column("recommended"), column("downtime_price_per_hour"));
    let mut writer = csv::Writer::from_path(place.0.join("stored/sweep.csv")).unwrap();
    writer.write_record(header.iter().take(end)).unwrap();
    for (row, is_chosen) in reader.records().flatten().zip(["true", "false"]) {
        let mut cells = Vec::from_iter(row.iter().take(end));
        cells[choice] = is_chosen;
        writer.write_record(cells).unwrap();
    }
    writer.flush().unwrap();
    assert!(place.run(line).stderr.contains("`recommended` is kept"));
    assert_eq!(winners(&rows(&place.read("stored/sweep.csv"))), ["1"]);
}
