//! Large and deeply nested files are audited in bounded time and memory.

use super::case::Case;

#[test]
fn deep_nesting_is_audited() {
    let nested = format!("{}1{}", "{ a: ".repeat(28), " }".repeat(28));
    let path = super::cluster("envoy/envoy.yaml");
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
