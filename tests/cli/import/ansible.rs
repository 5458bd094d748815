//! Inventories, playbooks and templates.

use super::case::Case;
use super::recognition::{router, settings};

const INVENTORY: &str = "all:\n  children:\n    lb:\n      hosts:\n        lb[1:2]:\n";

fn with_template(name: &str, template: &str) -> Case {
    Case::of(
        name,
        &[
            ("inventory.yml", INVENTORY),
            (
                "site.yml",
                "- hosts: lb\n  vars:\n    circle: '{{ circle }}{{ circle }}'\n  tasks:\n    - template: src=vip.j2 dest=/etc/keepalived/keepalived.conf\n",
            ),
            ("vip.j2", template),
            (
                "haproxy.cfg",
                "listen web\n  bind :80\n  server a 192.0.2.1:80 check\n",
            ),
        ],
    )
}

#[test]
fn templates_are_rendered_for_the_hosts_of_their_plays() {
    let case = Case::stored("ansible");
    assert_eq!(case.running("keepalived"), ["lb_a", "lb_b"]);
    assert_eq!(case.running("mariadb"), ["db01", "db02", "db03"]);
    assert_eq!(case.machines().len(), 5);
    assert_eq!(
        settings(&case, "priority"),
        ["keepalived.conf.j2:5=150", "keepalived.conf.j2:7=100"]
    );
    assert_eq!(case.guesses(), [""; 0]);
    assert!(!case.json.to_string().contains("hunter22"));
}

#[test]
fn a_group_says_where_a_plain_file_is() {
    let case = with_template(
        "ansible-group",
        &router("{{ 100 + groups.lb.index(inventory_hostname) }}"),
    );
    assert_eq!(case.running("haproxy"), ["lb1", "lb2"]);
    assert_eq!(
        settings(&case, "priority"),
        ["vip.j2:4=100", "vip.j2:4=101"]
    );
    assert!(case.guesses().contains(&"file-on-group"));
}

#[test]
fn templates_that_lack_values_or_exceed_limits_are_guesses() {
    let doubling = "{% set n = namespace(a='x') %}{% for i in range(99) %}{% set n.a = n.a ~ n.a %}{% endfor %}1";
    for (name, priority, guess) in [
        ("unset", "{{ unset }}", "template-incomplete"),
        ("branch", "{{ 1 if unset else 2 }}", "template-incomplete"),
        ("circle", "{{ circle }}", "template-incomplete"),
        ("filter", "{{ 1 | own_filter }}", "unread-template"),
        ("doubling", doubling, "unread-template"),
    ] {
        let case = with_template(&format!("ansible-{name}"), &router(priority));
        assert!(
            case.guesses().contains(&guess),
            "{name}: {:?}",
            case.guesses()
        );
    }
}

#[test]
fn a_module_counts_as_its_command() {
    let play =
        "- hosts: lb[0]\n  tasks:\n    - mongodb_replicaset:\n        members: [lb1, lb2, third]\n";
    let case = Case::of(
        "ansible-module",
        &[("inventory.yml", INVENTORY), ("site.yml", play)],
    );
    assert_eq!(case.machines(), ["lb1", "lb2", "third"]);
}

#[test]
fn an_unknown_condition_is_a_guess_unless_it_is_routine() {
    for (name, condition, is_guess) in [
        ("unset", "with_vip", true),
        ("mixed", "with_vip and package.changed", true),
        ("routine", "ansible_os_family == 'Debian'", false),
    ] {
        let play = format!(
            "- hosts: lb\n  tasks:\n    - template: src=vip.j2 dest=/etc/keepalived/keepalived.conf\n      when: {condition}\n"
        );
        let case = Case::of(
            &format!("ansible-when-{name}"),
            &[
                ("inventory.yml", INVENTORY),
                ("site.yml", &play),
                ("vip.j2", &router("100")),
            ],
        );
        assert_eq!(case.running("keepalived"), ["lb1", "lb2"]);
        assert_eq!(
            case.guesses().contains(&"task-condition"),
            is_guess,
            "{name}"
        );
    }
}

#[test]
fn a_condition_may_quote_a_template() {
    let play = "- hosts: lb\n  vars:\n    chosen: lb2\n  tasks:\n    - template: src=front.j2 dest=/etc/haproxy/haproxy.cfg\n      when: inventory_hostname == '{{ chosen }}'\n";
    let front = "listen web\n  bind :80\n  server a 192.0.2.1:80 check\n";
    let case = Case::of(
        "quoted-condition",
        &[
            ("inventory.yml", INVENTORY),
            ("site.yml", play),
            ("front.j2", front),
        ],
    );
    assert_eq!(case.running("haproxy"), ["lb2"]);
}
