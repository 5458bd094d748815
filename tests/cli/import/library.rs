//! `import` and `audit` through the library.

use super::cluster;
use crate::support::program::{folder, succeeds};
use quorate::api::{
    self, AuditOptions, ConfigurationFiles, Design, Diagnostic, Error, FindingSeverity,
    ImportOptions, NoProgress,
};
use serde_json::{Value, json};

fn files(name: &str) -> ConfigurationFiles {
    ConfigurationFiles::from_path(cluster(name))
}

fn options(options: Value) -> AuditOptions {
    serde_json::from_value(options).unwrap()
}

fn codes(diagnostics: &[Diagnostic]) -> Vec<&str> {
    diagnostics
        .iter()
        .map(|diagnostic| diagnostic.code.as_str())
        .collect()
}

#[track_caller]
fn invalid_option<T: std::fmt::Debug>(result: Result<T, Error>) -> String {
    match result {
        Err(Error::InvalidOption(diagnostic)) => diagnostic.code,
        other => panic!("{other:?}"),
    }
}

#[track_caller]
fn assert_program_prints(result: &impl serde::Serialize, arguments: &[&str]) {
    let printed = succeeds(&[arguments, &["--format", "json"]].concat());
    let both = [serde_json::from_str(&printed).unwrap(), json!(result)];
    let [printed, returned] = both.map(|mut result: Value| {
        assert!(result["settings"].take().is_object());
        result
    });
    assert_eq!(printed, returned);
}

#[test]
fn an_import_is_a_design_and_equals_what_the_program_prints() {
    let import = api::import(
        &files("web-pair"),
        &ImportOptions::default(),
        &NoProgress::default(),
    )
    .unwrap();
    let design = import.design().unwrap();
    assert_eq!(design.name(), "web-pair");
    assert!(design.services().contains(&"pages"));
    assert!(import.notes.iter().any(|note| note.starts_with("lb1: ")));
    assert_program_prints(&import, &["import", &cluster("web-pair")]);
}

#[test]
fn an_audit_has_costs_and_equals_what_the_program_prints() {
    let asked = options(json!({
        "profile": "commodity-server",
        "simulation": { "replications": 20, "horizon": "1y" },
    }));
    let audit = api::audit(&files("database"), &asked, &NoProgress::default()).unwrap();
    let single_proxy = audit
        .report
        .findings
        .iter()
        .find(|finding| finding.code == "Q0209");
    let cost = single_proxy.unwrap().cost.as_ref().unwrap();
    assert_eq!(cost.service, "orders");
    assert!(cost.minutes_per_year.estimate > 0.0);
    assert_eq!(codes(&audit.diagnostics), ["audit-costs-of-import"]);
    let path = cluster("database");
    assert_program_prints(
        &audit,
        &[
            "audit",
            &path,
            "--replications=20",
            "--horizon=1y",
            "--profile=commodity-server",
        ],
    );
}

#[test]
fn an_audit_fails_from_the_given_severity_on() {
    for (least, fails) in [
        (FindingSeverity::Warning, true),
        (FindingSeverity::Error, false),
    ] {
        let mut asked = options(json!({ "no_cost": true }));
        asked.fail_on = Some(least);
        let audit = api::audit(&files("database"), &asked, &NoProgress::default()).unwrap();
        assert_eq!(audit.failed, fails, "{least:?}");
    }
}

#[test]
fn an_audit_is_the_same_for_a_loaded_design_and_for_its_path() {
    let (path, asked) = (
        "@galera-3/with-haproxy",
        options(json!({ "no_cost": true })),
    );
    let by_value = api::audit(
        &Design::from_path(path).unwrap(),
        &asked,
        &NoProgress::default(),
    )
    .unwrap();
    let by_path = api::audit(
        &ConfigurationFiles::from_path(path),
        &asked,
        &NoProgress::default(),
    )
    .unwrap();
    assert!(!by_value.report.findings.is_empty());
    assert_eq!(json!(by_value), json!(by_path));
}

#[test]
fn an_option_without_effect_is_a_diagnostic_that_names_no_flag() {
    let asked = options(json!({ "no_cost": true, "simulation": { "rel_err": "1%" } }));
    let audit = api::audit(&files("database"), &asked, &NoProgress::default()).unwrap();
    let [unused] = audit.diagnostics.as_slice() else {
        panic!("{:?}", audit.diagnostics);
    };
    assert_eq!(
        unused.to_string(),
        "`rel_err` has no effect: no fix is simulated"
    );
    assert!(audit.report.notes.is_empty());
}

#[test]
fn skipped_files_and_a_missing_scenario_are_diagnostics() {
    let place = folder("import-library");
    std::fs::write(
        place.join("prometheus.yml"),
        "scrape_configs:\n- job_name: a\n",
    )
    .unwrap();
    for number in 0..7 {
        std::fs::write(
            place.join(format!("{number}.bin")),
            [0, 1, 2, 255, 254, 0, 7],
        )
        .unwrap();
    }
    let files = ConfigurationFiles::from_path(&place);
    let import = api::import(&files, &ImportOptions::default(), &NoProgress::default()).unwrap();
    let found = codes(&import.diagnostics);
    assert_eq!(found[..5], ["import-file-skipped"; 5]);
    assert_eq!(import.diagnostics[5].values["files"], 2);
    assert_eq!(found.last(), Some(&"import-no-scenario"));
    assert_eq!(
        [import.scenario().unwrap_err().to_string()],
        import.warnings[..]
    );
}

#[test]
fn invalid_requests_are_errors_with_a_code() {
    let import = |files: &_, options: &_| api::import(files, options, &NoProgress::default());
    let (mut given, mut asked) = (ConfigurationFiles::default(), ImportOptions::default());
    assert_eq!(invalid_option(import(&given, &asked)), "import-no-paths");
    given
        .hosts
        .push((String::new(), cluster("database").into()));
    assert_eq!(
        invalid_option(import(&given, &asked)),
        "import-host-is-empty"
    );
    assert!(matches!(
        import(&files("absent"), &asked),
        Err(Error::File { .. })
    ));
    asked.profile = Some("nonsense".to_owned());
    assert_eq!(
        invalid_option(import(&files("database"), &asked)),
        "import-unknown-profile"
    );
    let none = options(json!({ "simulation": { "replications": 0 } }));
    let audit = api::audit(&files("database"), &none, &NoProgress::default());
    assert_eq!(invalid_option(audit), "option-out-of-range");
    assert_eq!(
        invalid_option(api::audit_rule("Q9999")),
        "audit-unknown-rule"
    );
}
