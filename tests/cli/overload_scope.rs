//! Results say where they leave out overload, and demand affects downtime only through it.

use crate::support::program::{folder, succeeds};
use serde_json::Value;

const API: &str = r#"
schema = 1
name = "api"
node = [{ name = "web", count = 4, mtbf = "30d", mttr = "1d" }]
[service.api]
up = "any(node.up)"
[service.api.demand]
per_server = "1000/s"
time = "20ms"
timeout = "1s"
"#;
const STORM: &str = "rate = '3200/s'\nretry = { attempts = 3 }\ncancels = false";

fn file(name: &str, text: &str) -> String {
    let path = folder(&format!("overload-scope-{name}")).join("input.toml");
    std::fs::write(&path, text).expect("written");
    path.display().to_string()
}

#[test]
fn explore_does_not_call_an_overloaded_design_safe() {
    let storm = file("storm", &format!("{API}{STORM}"));
    let text = succeeds(&["explore", &storm]);
    for part in [
        "No single point of failure was found, if overload is ignored",
        "Not modelled: overload",
        "Next:    quorate load",
    ] {
        assert!(text.contains(part), "{part}: {text}");
    }
    assert!(!succeeds(&["explore", &storm, "--details"]).contains("attempts"));
    assert!(succeeds(&["check", &storm]).contains("overload of api is not checked"));
    let script = "until = '10min'\nfault = [{ at = '1min', do = 'power_off', nodes = ['web1'] }]";
    let text = succeeds(&["replay", &storm, &file("script", script)]);
    assert!(text.contains("Next:    quorate load"), "{text}");

    let plain = file("plain", &format!("{API}rate = '3200/s'"));
    let text = succeeds(&["explore", &plain]);
    assert!(text.contains("can carry the demand of api"), "{text}");
}

#[test]
fn an_uncertain_demand_widens_only_the_forecast_of_requests() {
    let design = API.replace("count = 4", "count = 2").replace(
        r#"mttr = "1d""#,
        r#"repair = { dist = "lognormal", mean = "1d", sigma = 1 }"#,
    );
    let design = file("range", &(design + "rate.between = ['900/s', '1800/s']"));
    let size = ["--replications=10", "--horizon=1y", "--format=json"];
    let text = succeeds(&[&["run", design.as_str()][..], &size].concat());
    let result: Value = serde_json::from_str(&text).expect("JSON");
    let width = |key: &str| {
        let end = |end: &str| result["services"]["api"][key][end].as_f64().expect(key);
        end("high") / end("low")
    };
    assert_eq!(width("forecast"), 1.0);
    assert!(width("request_forecast") > 2.0);
}
