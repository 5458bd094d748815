//! Large and deeply nested files are audited in bounded time and memory.

use super::case::Case;
use crate::support::program::{folder, quorate};

#[test]
fn deep_nesting_is_audited() {
    let nested = format!("{}1{}", "{ a: ".repeat(28), " }".repeat(28));
    let path = "tests/data/clusters/envoy/envoy.yaml";
    let text = std::fs::read_to_string(path).expect("read") + &format!("node: {nested}\n");
    let case = Case::of("deep-nesting", &[("envoy.yaml", text)]);
    assert_eq!(case.findings(), Case::stored("envoy").findings());
}

#[test]
fn a_partial_audit_is_a_finding() {
    let backend = |n| format!("backend b{n}\n  server s 10.0.0.1:80 check\n");
    let backends = String::from_iter((0..200).map(backend));
    let has_limit = |name, padding| {
        let text = format!("global\n  daemon\n{backends}#{}\n", "-".repeat(padding));
        Case::of(name, &[("haproxy.cfg", text)])
            .findings()
            .contains(&"Q0005")
    };
    assert!(!has_limit("many-sections", 0));
    assert!(has_limit("many-sections-large", 200_000));
}

#[test]
fn too_many_settings_are_refused() {
    let path = folder("too-many-settings").join("haproxy.cfg");
    let text = "backend b\n  server s 10.0.0.1:80 check\n".repeat(30_000);
    std::fs::write(&path, text).expect("written");
    let output = quorate(&["import", &path.to_string_lossy()])
        .output()
        .expect("ran");
    assert_eq!(output.status.code(), Some(2));
    assert!(String::from_utf8_lossy(&output.stderr).contains("--exclude"));
}
