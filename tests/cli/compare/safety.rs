//! No command recommends a setting of which an audit rule says that it puts data at risk.

use super::workspace::Workspace;
use crate::support::catalogue::Case;
use quorate::api::{self, CompareOptions, Design, DesignOptions, NoProgress, Source};

test_each_kind!(no_unsafe_example_is_recommended);

/// The unsafe design gets a far better uplink, so that only safety speaks against it.
fn with_uplink(kind: &Case, name: &str, availability: &str) -> String {
    let mut design: toml::Table = kind.scenario().parse().unwrap();
    let more = format!(
        "name = '{name}'
        run = {{ replications = 8, horizon = '10d' }}
        dependency.uplink = {{ availability = '{availability}', mttr = '10min' }}
        service.work.up = 'any(dependency.uplink)'"
    );
    design.extend(more.parse::<toml::Table>().unwrap());
    design.to_string()
}

fn no_unsafe_example_is_recommended(kind: &Case) {
    let metadata = kind.data("metadata.toml");
    let traps = metadata
        .get("trap")
        .and_then(toml::Value::as_array)
        .into_iter()
        .flatten();
    for trap in
        traps.filter(|trap| trap.get("data").is_some() && trap["severity"].as_str() != Some("note"))
    {
        let code = trap["code"].as_str().unwrap();
        let example = Vec::from_iter(
            trap["example"]
                .as_array()
                .unwrap()
                .iter()
                .filter_map(toml::Value::as_str),
        );
        let (plain, risky) = (
            with_uplink(kind, "plain", "90%"),
            with_uplink(kind, "risky", "99%"),
        );
        let mut options = CompareOptions::default();
        for price in [None, Some(1e6)] {
            options.downtime_cost = price;
            let compared = api::compare(
                &[load(&risky, &example), load(&plain, &[])],
                &options,
                &NoProgress::default(),
            );
            let decision = compared.unwrap().decision.unwrap();
            assert!(
                decision.designs[0]
                    .data_risks
                    .iter()
                    .any(|risk| risk.code == code)
            );
            assert_eq!(decision.recommended.as_deref(), Some("plain"), "{code}");
        }
        // With the setting as a given, a command removes it or warns of it.
        let place = Workspace::new(code, &[]);
        place.write("risky", &risky);
        let set = String::from_iter(example.iter().flat_map(|setting| [" --set ", setting]));
        let design = format!("risky.toml {set} --replications 8");
        place.says(
            &format!("sweep {design} --set dependency.uplink.mttr=9min,10min"),
            &["puts data at risk"],
        );
        assert!(
            place.json(&format!("advise {design} --change service-contract"))["diagnostics"]
                .to_string()
                .contains(code),
            "{code}"
        );
        let plan = place.json(&format!("plan {design} --target 50%"));
        let is_refused = plan["designs"]
            .to_string()
            .contains(&format!("data safety ({code})"));
        assert!(
            is_refused || plan["diagnostics"].to_string().contains(code),
            "{code}"
        );
    }
}

fn load(text: &str, settings: &[&str]) -> Design {
    let mut options = DesignOptions::default();
    let pairs = settings
        .iter()
        .filter_map(|setting| setting.split_once('='));
    options.set = pairs
        .map(|(path, value)| (path.to_owned(), value.to_owned()))
        .collect();
    Design::load(Source::from_text("design.toml", text.to_owned()), &options).unwrap()
}

const CEPH: &str = "node = [{ name = 'n', count = 3, mtbf = '20d', mttr = '1d' }]
process = { ceph_osd.restart = 'always', ceph_mon.restart = 'always' }
protocol.ceph = { kind = 'ceph', size = 2, min_size = 2 }
service.work.up = 'any(ceph.available)'
run = { replications = 20, horizon = '1y' }";

#[test]
fn no_command_recommends_an_unsafe_setting_with_less_downtime() {
    let risky = CEPH.replace("min_size = 2", "min_size = 1");
    let place = Workspace::new("tempting", &[("safe", CEPH), ("risky", &risky)]);
    place.says(
        "compare safe.toml risky.toml",
        &[
            "Choose safe",
            "Ruled out: risky saves about",
            "at risk no yes",
        ],
    );
    place.says("compare safe.toml risky.toml --details", &["Q3902"]);
    place.says(
        "compare risky.toml --set nodes=3,4",
        &["None of these designs will do", "min_size = 2"],
    );
    place.says(
        "sweep safe.toml --set ceph.min_size=1,2",
        &["ceph.min_size=2", "leaves out 1 point"],
    );
    let advice = place.json("advise safe.toml --designs risky.toml --change one-more-node");
    assert!(advice["recommended"].is_null(), "{advice}");
    place.says(
        "plan risky.toml --nodes 3 --target 50%",
        &["with change A (Require two copies"],
    );
}
