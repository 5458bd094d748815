//! One broken path: Corosync alone, under Pacemaker and under Proxmox VE.

use super::{REPLICATIONS, design, lab, names};
use crate::support::{Lab, Timeline, agree, measured, median, within};
use quorate_core::automaton::{Command, Node, State};
use quorate_core::scenario::NoFiles;
use quorate_engine::engine::branch::{CutLimits, cuts, searcher};
use quorate_engine::engine::explore::{Act, Explorer, Limits};
use quorate_model::model::{Model, build};

const MEASURED: &str = include_str!("../../../../quorate-analysis/tests/measure/gray/paths.csv");
/// The number of nodes and the path of each experiment that breaks the ring.
const PATHS: [(usize, &str); 5] = [(3, "1-2"), (3, "1-3"), (3, "2-3"), (4, "1-2"), (4, "3-4")];
const CUT_S: f64 = 60.0;
const HEAL_S: f64 = 180.0;

fn script(path: &str) -> String {
    let link = format!("link = ['n{}']", path.replace('-', "', 'n"));
    format!(
        "until = '4min'\nfault = [{{ at = '{CUT_S}s', do = 'cut', {link} }}, {{ at = '{HEAL_S}s', do = 'heal' }}]"
    )
}

/// A node at neither end of the path, which is always in the majority.
fn bystander(path: &str) -> usize {
    (1..)
        .find(|node| !path.contains(&node.to_string()))
        .unwrap()
}

/// A column of the bystander in the trials without fencing.
fn in_lab(nodes: usize, path: &str, column: &str) -> Vec<f64> {
    let found = std::cell::RefCell::new(Vec::new());
    measured(MEASURED, "trial", |cell| {
        if cell("system") == "corosync"
            && cell("nodes") == nodes.to_string()
            && cell("path") == path
        {
            let value = cell(column)
                .split('|')
                .nth(bystander(path) - 1)
                .map(str::parse::<f64>);
            found.borrow_mut().push(value.unwrap().unwrap());
        }
        false
    });
    found.into_inner()
}

/// The lengths of the bystander's stalls during the fault.
fn stalls(run: &Timeline<'_>, path: &str) -> Vec<f64> {
    let node = format!("n{}", bystander(path));
    let next = |from, forming| {
        let at = run.first_where("corosync.forming", from, |now| {
            now.contains(&node) == forming
        });
        at.map_or(HEAL_S, |at| at.min(HEAL_S))
    };
    let (mut found, mut from) = (Vec::new(), next(CUT_S, true));
    while from < HEAL_S {
        let to = next(from, false);
        found.push(to - from);
        from = next(to, true);
    }
    found
}

#[test]
fn the_majority_keeps_quorum_and_stalls_as_measured() {
    for (nodes, path) in PATHS {
        let lab = lab(nodes, "");
        let runs = lab.replay(&script(path), REPLICATIONS);
        let stalls = Vec::from_iter(runs.iter().map(|run| stalls(run, path)));
        let total = Vec::from_iter(stalls.iter().map(|all| all.iter().sum::<f64>()));
        let longest = Vec::from_iter(
            stalls
                .iter()
                .map(|all| all.iter().copied().fold(0.0, f64::max)),
        );
        for (column, model) in [("cpg_down_s", total), ("cpg_gap_s", longest)] {
            let (what, real) = (
                format!("{nodes} nodes, {path}, {column}"),
                in_lab(nodes, path, column),
            );
            println!(
                "{what}: {:.1} s, model {:.1} s",
                median(&real),
                median(&model)
            );
            if path.starts_with('1') {
                agree(&what, &real, &model);
            } else {
                // The model's cycle is fixed here, and the real one jitters.
                within(&model, 0.9 * median(&real), 1.1 * median(&real));
            }
        }
        for run in runs {
            let quorate = run.changes("corosync.quorate");
            assert!(quorate.iter().all(|(_, now)| now.len() >= nodes - 1));
            assert_eq!(run.members("corosync.complete", HEAL_S + 7.0).len(), nodes);
            assert!(run.members("corosync.forming", HEAL_S + 7.0).is_empty());
        }
    }
}

#[test]
fn the_lower_id_of_a_cut_link_is_excluded_but_node_1_not_always() {
    for (nodes, path) in PATHS {
        let lab = lab(nodes, "");
        let runs = lab.replay(&script(path), REPLICATIONS);
        let alone = |id: &str| {
            let is_alone = |run: &&Timeline<'_>| {
                run.members("corosync.alone", HEAL_S - 1.0) == [format!("n{id}")]
            };
            runs.iter().filter(is_alone).count()
        };
        let (lower, upper) = (alone(&path[..1]), alone(&path[2..]));
        assert_eq!(lower + upper, runs.len());
        let (least, most) = if path.starts_with('1') {
            (0.55, 0.7)
        } else {
            (1.0, 1.0)
        };
        within(&[lower as f64 / runs.len() as f64], least, most);
    }
}

#[test]
fn a_cut_link_between_non_adjacent_ring_members_has_no_effect() {
    assert_eq!(in_lab(4, "1-3", "rings"), [0.0; 5]);
    for run in lab(4, "").replay(&script("1-3"), 5) {
        assert!(stalls(&run, "1-3").is_empty());
        assert_eq!(
            run.members("corosync.complete", HEAL_S - 1.0),
            names(&[1, 2, 3, 4])
        );
    }
}

#[test]
fn searches_terminate_although_the_ring_never_stabilises() {
    let cut = "[gray_failure.path]\ndo = 'cut'\nlink = ['n1', 'n3']\nmtbf = '1y'\nmttr = '4h'";
    let model: Model<1> = build::model(lab(3, cut).scenario(), &NoFiles).unwrap();
    let never = |_: &State<1>| false;
    let found = cuts(
        &mut searcher(&model),
        &never,
        CutLimits::default(),
        &false.into(),
    );
    assert!(!found.unwrap().over_budget);
    let mut explorer = Explorer::new(&model, &[0], Limits::default());
    let start = explorer.start().unwrap();
    let cut = Act::Order(Command::CutLink(Some(Node(0)), Some(Node(2))));
    assert!(!explorer.after(&start, &[cut]).unwrap().list.is_empty());
}

#[test]
fn pacemaker_fences_the_excluded_node_and_the_ring_stabilises() {
    let pacemaker = "[process.pacemaker]\n[protocol.pacemaker]\nkind = 'pacemaker'\nstonith_action = 'off'\nresource.web = {}\nstonith.ipmi = {}";
    let lab = Lab::new(&design(3, pacemaker));
    let mut model = Vec::new();
    for path in ["1-2", "1-3", "2-3"] {
        for run in lab.replay(&script(path), 100) {
            // The real trials lasted 60 s.
            let fenced = run.first_where("node.up", CUT_S, |now| now.len() < 3);
            if let Some(at) = fenced.filter(|at| *at < CUT_S + 60.0) {
                model.push(at - CUT_S);
                let up = run.members("node.up", HEAL_S - 1.0);
                assert_eq!(up.len(), 2);
                assert_eq!(run.members("corosync.quorate", HEAL_S - 1.0), up);
                assert_eq!(
                    run.first_where("corosync.forming", at + 10.0, |now| !now.is_empty()),
                    None
                );
            }
        }
    }
    let rows = MEASURED.lines().filter(|row| row.starts_with("pacemaker"));
    let real = Vec::from_iter(
        rows.filter_map(|row| row.split_once('@')?.1.split(',').next()?.parse().ok()),
    );
    println!(
        "fenced: {:.1} s, model {:.1} s in {} of 300",
        median(&real),
        median(&model),
        model.len()
    );
    agree("fencing", &real, &model);
}

#[test]
fn proxmox_resets_the_excluded_node_and_sometimes_others() {
    let proxmox = "[process.pve_ha_crm]\n[process.pve_ha_lrm]\n[protocol.ha]\nkind = 'proxmox'\nguest = { a.node = 'n1', b.node = 'n2', c.node = 'n3' }";
    // As in the real trials, a node that is reset stays away.
    let lab = Lab::new(&design(3, proxmox).replace("count = 3", "count = 3, boot = '1h'"));
    // Four of 30 real trials on paths that end at the lowest id had a stall of over 60 s from the start.
    for (path, least, most) in [("1-3", 0.05, 0.3), ("2-3", 0.0, 0.0)] {
        let runs = lab.replay(&script(path), REPLICATIONS);
        let members = |run: &Timeline<'_>| run.members("corosync.member", HEAL_S - 1.0).len();
        assert!(runs.iter().all(|run| members(run) < 3));
        let share = runs.iter().filter(|run| members(run) < 2).count() as f64 / runs.len() as f64;
        println!("{path}: more than the outsider is reset in {share:.2}");
        within(&[share], least, most);
    }
}
