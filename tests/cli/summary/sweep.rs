//! The summaries of `sweep`, `study`, `merge` and `reproduce`.

use super::run::servers;
use super::*;
use crate::support::program::folder;

const ANY: &str = "[service.web]\nup = \"any(node.up)\"\n";

fn study(name: &str, rest: &str) -> String {
    servers(name, 2, ANY);
    let text = format!("schema = 1\nname = \"{name}\"\nscenarios = [\"{name}.toml\"]\n{rest}");
    file(&format!("{name}-study.toml"), &text)
}

fn out(name: &str) -> String {
    folder(name).join("out").to_string_lossy().into_owned()
}

#[test]
fn a_sweep_names_its_best_point() {
    let design = servers("swept", 2, ANY);
    let arguments = ["sweep", &design, "--set", "nodes=1..3", "--engine", "solve"];
    let text = summary(&arguments, 30);
    assert!(
        unwrapped(&text).contains("of the web service is lowest with nodes=3: 31.6 s"),
        "{text}"
    );
    assert!(follow(&text, &[]).stdout.contains("31.6 s"));
    korean(&arguments, 30);
    assert_colour(&arguments);
    let part = summary(&[&arguments[..], &["--points", "1"]].concat(), 30);
    assert!(part.starts_with("Only 1 of 3 points"), "{part}");
}

#[test]
fn a_sweep_says_when_services_disagree_or_nothing_differs() {
    let services = format!("{ANY}[service.cache]\nup = \"all(node.up)\"\n");
    let design = servers("swept-both", 2, &services);
    let text = summary(
        &["sweep", &design, "--set", "nodes=1,2", "--engine", "solve"],
        30,
    );
    assert!(
        text.contains("No point is best for every service"),
        "{text}"
    );
    let alike = "node.server.mtbf=990h,991h";
    let text = summary(
        &["sweep", &design, "--set", alike, "--replications", "10"],
        30,
    );
    assert!(text.contains("no point is clearly the best"), "{text}");
}

#[test]
fn an_overloaded_point_is_not_the_best() {
    let design = "tests/data/overload/capacity.toml";
    let text = summary(
        &[
            "sweep",
            design,
            "--set",
            "load.scale=1.96,1",
            "--replications",
            "10",
        ],
        30,
    );
    assert!(
        unwrapped(&text).contains("is lowest with load.scale=1:"),
        "{text}"
    );
    assert!(text.contains("ranked by failed requests"), "{text}");
}

#[test]
fn a_study_with_costs_shows_its_frontier() {
    let study = study(
        "priced",
        "engine = \"solve\"\n[vary]\nnodes = [1, 2, 3]\n\
         \"node.server.mttr\" = { from = \"1h\", to = \"8h\", steps = 8 }\n\
         [[figure]]\nkind = \"pareto\"\ncost = \"1000 * nodes\"\nunit = \"EUR\"\n",
    );
    let text = summary(&["study", &study, "--out", &out("summary-priced")], 30);
    assert!(text.contains("The best point costs 3,000 EUR"), "{text}");
    assert!(text.contains("cost frontier (3 points)"), "{text}");
    let again = follow(&text, &[]).stdout;
    assert!(again.starts_with("Point 17 was reproduced"), "{again}");
}

#[test]
fn a_setting_is_judged_by_its_worst_fault() {
    for (name, nodes) in [("one", "'server1'"), ("two", "'server1', 'server2'")] {
        let script =
            format!("until = '100s'\n[[fault]]\nat = '10s'\ndo = 'power_off'\nnodes = [{nodes}]\n");
        file(&format!("{name}-off.toml"), &script);
    }
    let rest =
        "faults = ['one-off.toml', 'two-off.toml']\nreplications = 5\n[vary]\nnodes = [2, 3]\n";
    let text = summary(&["study", &study("faulty", rest)], 30);
    assert!(
        unwrapped(&text).contains("is lowest with nodes=3"),
        "{text}"
    );
    assert!(
        text.contains("worst case over all values of faults"),
        "{text}"
    );
    assert!(next_command(&text).contains(&"--out".to_owned()), "{text}");
}

#[test]
fn a_merge_is_partial_until_it_has_all_parts() {
    let study = study(
        "parted",
        "engine = \"solve\"\n[vary]\nnodes = [1, 2, 3, 4]\n",
    );
    let [one, two, merged] = ["summary-part-1", "summary-part-2", "summary-merged"].map(out);
    for (shard, part) in [("1/2", &one), ("2/2", &two)] {
        let text = summary(&["study", &study, "--shard", shard, "--out", part], 30);
        assert!(text.contains("this result is partial"), "{text}");
    }
    assert!(summary(&["merge", &one], 30).contains("this result is partial"));
    let text = summary(&["merge", &one, &two, "--out", &merged], 30);
    assert!(
        text.starts_with("In “parted”, ") && text.contains("nodes=4"),
        "{text}"
    );
    follow(&text, &[]);
    korean(&["reproduce", &merged, "1"], 30);
}
