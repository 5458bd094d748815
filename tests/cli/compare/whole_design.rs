//! A verdict is about all services of a design, and about whether any design will do.

use super::workspace::Workspace;

/// Two services, each with its own dependency.
fn design(db: &str, sessions: &str) -> String {
    format!(
        "node = [{{ name = 'n' }}]
        dependency.store = {{ availability = '{db}', mttr = '1h' }}
        dependency.cache = {{ availability = '{sessions}', mttr = '1h' }}
        service.db.up = 'any(dependency.store)'
        service.sessions.up = 'any(dependency.cache)'
        run.replications = 20"
    )
}

#[test]
fn each_design_is_judged_by_its_least_available_service() {
    let (lopsided, even) = (design("99.95%", "96%"), design("99.9%", "99.99%"));
    let place = Workspace::new(
        "worst",
        &[("lopsided", &lopsided), ("even", &even), ("twin", &even)],
    );
    for designs in [
        "lopsided.toml even.toml twin.toml",
        "twin.toml even.toml lopsided.toml",
    ] {
        let choice =
            |options| place.decision(&format!("{designs} {options}"))["recommended"].take();
        for options in ["", "--service db,sessions", "--service sessions,db"] {
            assert_eq!(choice(options), "even");
        }
        assert_eq!(choice("--service db"), "lopsided");
        assert_eq!(
            choice("--service sessions,db --set service.db.main=true"),
            "lopsided"
        );
    }
}

#[test]
fn no_overloaded_design_is_recommended() {
    let place = Workspace::new("overloaded", &[]);
    place.write("web", &super::WEB.replace("150/s", "450/s"));
    place.write(
        "web",
        &place
            .read("web.toml")
            .replace(", latency = \"99% under 500ms\"", ""),
    );
    place.says(
        "compare web.toml --set nodes=2,3",
        &[
            "None of these designs will do",
            // 4.5 servers of work at a limit of 80%, and a spare.
            "That takes 7 nodes",
        ],
    );
    let found = place.decision("web.toml --set nodes=2,3");
    assert!(found["recommended"].is_null() && found["closest"] == "nodes=3");
}

#[test]
fn shortened_design_names_keep_the_part_that_differs() {
    let names = [
        "the-primary-cluster-in-paris-with-the-usual-settings",
        "the-primary-cluster-in-seoul-with-the-usual-settings",
    ];
    let place = Workspace::new(
        "names",
        &[
            (names[0], &design("99.9%", "99.99%")),
            (names[1], &design("99%", "99.99%")),
        ],
    );
    let output = place
        .run(&format!("compare {}.toml {}.toml", names[0], names[1]))
        .stdout;
    let table = output
        .split("\n\n")
        .filter(|part| part.starts_with("Service: "));
    let table = String::from_iter(table);
    for text in ["paris", "seoul", "Availability"] {
        assert!(table.contains(text), "{table}");
    }
}

#[test]
fn of_equal_designs_the_one_that_tolerates_more_wins() {
    let design = |needed| {
        format!(
            "node = [{{ name = 'n', count = 2 }}]
            dependency.uplink = {{ availability = '99%', mttr = '1h' }}
            service.s.up = 'count(node.up & dependency.uplink) >= {needed}'
            run.replications = 20"
        )
    };
    let place = Workspace::new("tie", &[("both", &design(2)), ("either", &design(1))]);
    assert_eq!(
        place.decision("both.toml either.toml")["recommended"],
        "either"
    );
}
