//! Files that scripts edit, and projects that only have samples or documents.

use super::case::Case;
use serde_json::json;

const ROUTER: &str = "vrrp_instance web {\n state BACKUP\n interface eth0\n virtual_router_id 7\n priority 100\n advert_int 7\n virtual_ipaddress {\n  192.0.2.100\n }\n}\n";

fn container(name: &str, script: &str) -> Case {
    let compose = "services:\n  ash:\n    image: alpine\n    command: /start.sh\n    environment: {N: 4, AUTH_PASSWORD: hunter2}\n    volumes: [./start.sh:/start.sh, ./keepalived.conf:/k/keepalived.conf]\n";
    Case::of(
        &format!("edits-{name}"),
        &[
            ("compose.yml", compose),
            ("start.sh", script),
            ("keepalived.conf", ROUTER),
        ],
    )
}

#[test]
fn each_container_fills_in_a_template_with_its_own_variables() {
    let case = Case::stored("edited-template").with(&["--containers=machines", "--strict"]);
    let router = &case.scenario()["protocol"]["keepalived"];
    assert_eq!(router["priority"], json!({"ash": 150, "elm": 90}));
    assert_eq!(router["advert_int"], "3s");
    assert!(case.text().contains("keepalived.conf.template:5"));
}

#[test]
fn an_edit_is_applied_or_is_a_guess() {
    let sed =
        |value: &str| format!("sed -i \"s/advert_int 7/advert_int {value}/\" /k/keepalived.conf");
    for (name, script, interval, is_guess) in [
        ("known", sed("$N"), "4s", false),
        (
            "skipped",
            format!("if [ $N = 5 ]; then {}; fi", sed("2")),
            "7s",
            false,
        ),
        ("unknown-value", sed("$(cat n)"), "7s", true),
        ("subshell", format!("sh -c '{}'", sed("2")), "7s", true),
        ("secret", sed("$AUTH_PASSWORD"), "7s", true),
        (
            "unknown-condition",
            format!("[ -f x ] && {}", sed("2")),
            "7s",
            true,
        ),
        (
            "unsupported",
            "sed -i '1,3d' /k/keepalived.conf".to_owned(),
            "7s",
            true,
        ),
    ] {
        let case = container(name, &script);
        assert_eq!(
            case.scenario()["protocol"]["keepalived"]["advert_int"],
            interval,
            "{name}"
        );
        assert_eq!(case.guesses().contains(&"file-edited"), is_guess, "{name}");
        assert!(!case.json.to_string().contains("hunter2"), "{name}");
    }
}

#[test]
fn edits_that_multiply_a_file_stop_with_a_guess() {
    let script = "sed -i 's/eth0/&&&&&&&&/g' /k/keepalived.conf\n".repeat(40);
    assert!(
        container("growth", &script)
            .guesses()
            .contains(&"file-edited")
    );
}

#[test]
fn a_script_with_an_unknown_host_does_not_change_a_setting() {
    let script = "sed -i 's/advert_int 7/advert_int 9/' /etc/keepalived/keepalived.conf\n";
    let case = Case::of(
        "edits-loose",
        &[("keepalived.conf", ROUTER), ("slow.sh", script)],
    );
    assert_eq!(
        case.scenario()["protocol"]["keepalived"]["advert_int"],
        "7s"
    );
    assert!(case.guesses().contains(&"file-edited"));
}

#[test]
fn samples_are_read_only_without_real_files() {
    let slow = ROUTER.replace("advert_int 7", "advert_int 9");
    let files = [
        ("keepalived.conf.example", slow.as_str()),
        ("keepalived.conf", ROUTER),
    ];
    for (count, interval) in [(1, "9s"), (2, "7s")] {
        let case = Case::of(&format!("samples-{count}"), &files[..count]);
        assert_eq!(
            case.scenario()["protocol"]["keepalived"]["advert_int"],
            interval
        );
        assert_eq!(case.guesses().contains(&"samples-read"), count == 1);
    }
}

#[test]
fn code_blocks_are_read_only_without_real_files() {
    let block = |priority| {
        format!(
            "```\nvi keepalived.conf\n{}```\n",
            ROUTER.replace("priority 100", priority)
        )
    };
    let notes = format!(
        "First:\n{}Second:\n{}",
        block("priority 150"),
        block("priority 90")
    );
    let files = [("README.md", notes.as_str()), ("keepalived.conf", ROUTER)];
    let case = Case::of("quoted-alone", &files[..1]);
    assert_eq!(case.machines().len(), 2);
    assert!(case.text().contains("= 150") && case.text().contains("= 90"));
    assert!(case.text().contains("README.md:8"));
    assert!(case.guesses().contains(&"files-in-document"));
    assert!(
        !Case::of("quoted-beside", &files)
            .text()
            .contains("README.md")
    );
}

/// The intervals are those that Bash and GNU sed leave; None expects a guess.
#[test]
fn scripts_give_the_result_of_bash_or_a_guess() {
    let cases = [
        ("[ $N = 4 ] && exit 0\nEDIT", Some("7s")),
        ("[ $N = 5 ] && {\nN=2\n}\nEDIT", Some("4s")),
        ("cd /k || exit\nEDIT;echo done", Some("4s")),
        (
            "f() {\nlocal N=2\n[ $N = 3 ] || return\nEDIT\n}\nf\nEDIT",
            Some("4s"),
        ),
        (
            "for N in 2 3; do [ $N = 2 ] && continue; EDIT; done",
            Some("3s"),
        ),
        ("f() {\nshift\nN=$1\n}\nf 2 3\nEDIT", Some("3s")),
        (
            "case $N in 4 | 3) X=$(ls | wc); EDIT;; *) ;; esac",
            Some("4s"),
        ),
        ("echo EDIT\ncat > note <<E\nEDIT\nE", Some("7s")),
        ("cd /k\nEDIT\nsed -i *.conf -e's/int 4/int 5/;'", Some("5s")),
        ("N=$((N + 1))\nEDIT", Some("5s")),
        ("N=$((N + RANDOM))\nEDIT", None),
        ("true || EDIT", None),
        ("perl -pi -e s/7/3/ /k/keepalived.conf", None),
        ("sed -i 's/int \\d/int 3/' /k/keepalived.conf", None),
        ("sed -i s/eth0/__NIC__/ /k/keepalived.conf", None),
    ];
    for (index, (script, expected)) in cases.into_iter().enumerate() {
        let script = script.replace("EDIT", "sed -i \"s/int 7/int $N/\" /k/keepalived.conf");
        let case = container(&format!("bash-{index}"), &script);
        let interval = &case.scenario()["protocol"]["keepalived"]["advert_int"];
        assert_eq!(
            interval
                .as_str()
                .filter(|_| !case.guesses().contains(&"file-edited")),
            expected,
            "{script}"
        );
    }
}
