//! Claims under gray failures: those of their own scripts, and those that `claims` injects.

use super::{NODES, judged, text};
use crate::support::program::run;
use quorate::scenario::claims::written;
use quorate::scenario::faults;

const FULL_DISK: &str = "do = 'disk'\nnodes = ['n1']\nstate = 'full'";

fn serving(up: &str) -> String {
    format!("{NODES}[service.web]\nup = '{up}'\n")
}

#[test]
fn a_script_may_have_gray_failures() {
    let scenario = serving("any(node.disk_ok & node.up)");
    let holds = "holds = \"interruption('it', web) <= 1 s\"";
    let claim = judged("gray-script", &scenario, FULL_DISK, holds);
    assert_eq!(text(&claim, "/verdict"), "supported");
    assert_eq!(text(&claim, "/nearest_change/if"), "n2 also loses power");
    assert!(text(&claim, "/nearest_change/counterexample/script").contains("state = \"full\""));
    assert!(!claim["withstands"].to_string().contains("operator"));
}

#[test]
fn a_fault_with_an_unmodelled_reaction_leaves_the_claim_undecided() {
    for not in ["", "not "] {
        let holds = format!("holds = \"{not}always('it', 'all(node.up)')\"");
        let claim = judged("gray-unknown", &serving("any(node.up)"), FULL_DISK, &holds);
        assert_eq!(text(&claim, "/verdict"), "undecided");
        assert_eq!(text(&claim, "/diagnostics/0/code"), "gray-disk-unread");
        assert!(text(&claim, "/decided_by").contains("real system"));
    }
}

#[test]
fn a_virtual_ip_survives_a_crash_but_not_a_deaf_master() {
    let scenario = serving("any(vip & net.clients)")
        + "[process.keepalived]\n[protocol.vip]\nkind = 'keepalived'\n";
    let holds = "holds = 'survives(web, any 1 at once)'";
    let claim = judged("gray-deaf", &scenario, FULL_DISK, holds);
    assert_eq!(text(&claim, "/verdict"), "supported");
    assert!(
        text(&claim, "/gray_failure/if").contains("incoming packets"),
        "{claim}"
    );
    let command = text(&claim, "/gray_failure/counterexample/command");
    let replay = run(&Vec::from_iter(command.split(' ').skip(1))).stdout;
    assert!(replay.contains("Still down"), "{replay}");
}

#[test]
fn a_fault_without_a_modelled_effect_is_not_withstood() {
    let holds = "holds = 'survives(web, any 1 at once)'";
    let claim = judged("gray-ignored", &serving("any(node.up)"), FULL_DISK, holds);
    assert!(claim["unknown_if"].to_string().contains("stalled disk"));
    assert!(!claim["withstands"].to_string().contains("disk"));
}

#[test]
fn every_gray_failure_is_written_as_it_was_read() {
    for fault in [
        "'cut', link = ['a', 'b'], one_way = true",
        "'cut', nodes = ['a'], direction = 'incoming', lasts = '4s'",
        "'cut', nodes = ['a'], direction = 'both'",
        "'degrade', nodes = ['a'], loss = '20%', direction = 'outgoing'",
        "'degrade', link = ['a', 'clients'], delay = '2s'",
        "'flap', nodes = ['a'], up = '8s', down = '2s', carrier = true",
        "'flap', link = ['a', 'b'], up = '8s', down = '2s'",
        "'disk', nodes = ['a'], state = 'slow', latency = '1s'",
        "'disk', nodes = ['a'], state = 'ok'",
        "'pause', nodes = ['a'], length = '2s'",
        "'pause', process = 'p', length = '2s', every = '8s', lasts = '64s'",
        "'misconfigure', process = 'p', stagger = '8s'",
        "'fix'",
    ] {
        let read = |text: &str| faults::script("a.toml", text).expect("valid");
        let once = read(&format!("fault = [{{ at = '1s', do = {fault} }}]"));
        let again = read(&written::script(&once));
        assert_eq!(format!("{once:?}"), format!("{again:?}"));
    }
}
