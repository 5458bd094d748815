//! Compares 1, 3 and 5 members of etcd, as `quorate compare etcd --nodes 1,3,5 --effort quick` does.
//!
//! Run it with `cargo run --release --example compare`.

use quorate::api::{self, CompareDecision, CompareOptions, Design, NoProgress, Preset};

fn decide() -> Result<CompareDecision, api::Error> {
    // A template's name stands where the path of a scenario file could.
    let etcd = Design::from_path("etcd")?;
    let designs = [1, 3, 5]
        .into_iter()
        .map(|nodes| etcd.with("nodes", nodes))
        .collect::<Result<Vec<Design>, _>>()?;

    let mut options = CompareOptions::default();
    options.downtime_cost = Some(5_000.0);
    // The default effort gives narrower intervals, and takes several times as long.
    options.simulation.effort = Preset::Quick;

    let compared = api::compare(&designs, &options, &NoProgress::default())?;
    Ok(compared.decision.expect("the designs have a service"))
}

fn print(decision: &CompareDecision) {
    for design in &decision.designs {
        // A figure that could not be computed is `None`, never zero.
        let (Some(downtime), Some(cost)) = (design.downtime_s_per_year, design.cost_per_year)
        else {
            println!("{}: unknown", design.name);
            continue;
        };
        let minutes = downtime.scaled(1.0 / 60.0);
        println!(
            "{}: down {:.0} min a year ({:.0} to {:.0}), machines {cost:.0} {} a year",
            design.name, minutes.estimate, minutes.low, minutes.high, decision.currency
        );
    }
    match &decision.recommended {
        Some(name) => println!("Choose {name}."),
        None => println!("No design meets the goals."),
    }
    if let Some(rival) = &decision.close_rival {
        println!("It is a close call against {rival}.");
    }
}

fn main() -> Result<(), api::Error> {
    print(&decide()?);
    Ok(())
}

#[test]
fn three_members_are_recommended() {
    let decision = decide().unwrap();
    print(&decision);
    assert_eq!(decision.recommended.as_deref(), Some("etcd (3 nodes)"));
}
