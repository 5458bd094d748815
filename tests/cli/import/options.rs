//! An option of `import` and `audit` has an effect, or a warning.

use super::cluster;
use super::program::{folder, run, succeeds};
use serde_json::Value;

#[test]
fn the_host_of_containers_fails_as_the_profile_says() {
    let place = folder("import-profile");
    let member = |name: &str| {
        format!(
            "  {name}:\n    image: etcd\n    restart: always\n    command: etcd --name {name} \
             --initial-cluster a=http://a:2380,b=http://b:2380,c=http://c:2380\n"
        )
    };
    let path = |name: &str| place.join(name).to_string_lossy().into_owned();
    let compose = format!("services:\n{}", ["a", "b", "c"].map(member).concat());
    std::fs::write(path("compose.yaml"), compose).unwrap();
    std::fs::write(
        path("own.toml"),
        "name = 'own'\n[node]\navailability = '95%'\nrepair = '10h'\n",
    )
    .unwrap();
    // All containers go down with their host: for 10 h in 1000 h, or 5% of the time.
    for (number, (profile, down)) in [("textbook-99".to_owned(), 0.01), (path("own.toml"), 0.05)]
        .iter()
        .enumerate()
    {
        let scenario = path(&format!("{number}.toml"));
        succeeds(&[
            "import",
            &path("compose.yaml"),
            "--profile",
            profile,
            "-o",
            &scenario,
        ]);
        let ran = succeeds(&["run", &scenario, "--replications", "40", "--format", "json"]);
        let ran: Value = serde_json::from_str(&ran).unwrap();
        let found = ran["services"]["etcd"]["unavailability"]["estimate"].as_f64();
        assert!((found.unwrap() / down - 1.0).abs() < 0.1, "{found:?}");
    }
    for command in ["import", "audit"] {
        let unknown = run(&[command, &path("compose.yaml"), "--profile", "nonsense"]);
        assert_eq!(unknown.code, Some(2));
        assert!(unknown.stderr.contains("no failure profile `nonsense`"));
    }
}

#[test]
fn an_option_without_effect_gets_a_warning() {
    let web = cluster("web-pair");
    for (command, option) in [
        (format!("import {web} --format json"), "--output=x.toml"),
        (format!("audit {web} --no-cost"), "--profile=data-centre"),
        (format!("audit {web} --no-cost"), "--seed=3"),
        ("audit --explain Q0101".to_owned(), "--format=json"),
        (
            "audit @galera-3/with-operator --no-cost".to_owned(),
            "--host=a=b",
        ),
        (
            "audit @textbook/two-of-three --replications 2".to_owned(),
            "--engine=solve",
        ),
    ] {
        let words: Vec<&str> = command.split(' ').collect();
        assert!(!run(&words).stderr.contains("no effect"), "{command}");
        let stderr = run(&[&words[..], &[option]].concat()).stderr;
        let (name, _) = option.split_once('=').unwrap();
        assert!(
            stderr.contains(&format!("{name} has no effect")),
            "{command}: {stderr}"
        );
    }
}
