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
fn a_plain_file_is_assigned_to_the_hosts_of_its_inventory_group() {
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
        ("filter", "{{ 1 | own_filter }}", "template-incomplete"),
        (
            "statement",
            "{% if 1 | own_filter %}1{% endif %}",
            "template-incomplete",
        ),
        (
            "loop",
            "{% for i in 1 | own_filter %}1{% endfor %}",
            "unread-template",
        ),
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
fn an_unknown_task_condition_is_a_guess_unless_it_is_an_os_check() {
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

#[test]
fn a_value_that_cannot_be_computed_hides_no_other_setting() {
    let case = with_template("ansible-fact", &router("{{ ansible_memtotal_mb // 1024 }}"));
    assert_eq!(case.running("keepalived"), ["lb1", "lb2"]);
    assert!(case.guesses().contains(&"template-incomplete"));
    assert!(case.findings().contains(&"Q0103"));
}

#[test]
fn filters_compute_what_ansible_does() {
    for (name, expression) in [
        (
            "replace",
            r"'lb7' | regex_replace('^[a-z]+([0-9])$', '1\\1')",
        ),
        ("search", "'node17' | regex_search('[0-9]+')"),
        ("match", "['217', '17'] | select('match', '1') | first"),
        ("product", "[1] | product([7]) | map('join') | first"),
        ("items", "({'a': 17} | dict2items)[0].value"),
        ("intersect", "[3, 17] | intersect([17, 4]) | first"),
    ] {
        let template = router(&format!("{{{{ {expression} }}}}"));
        let case = with_template(&format!("ansible-{name}"), &template);
        assert_eq!(settings(&case, "priority")[0], "vip.j2:4=17", "{name}");
    }
}

const PLAY: &str = "- hosts: lb
  vars:
    vrrp: {base: 100, own: '{{ vrrp.base + rank }}'}
  tasks:
    - template: src=vip.j2 dest=/etc/keepalived/keepalived.conf
      notify: Restart
  handlers:
    - name: Restart
      service: name=keepalived state=restarted
";
const RANKED: &str = "[lb]\nlb1 rank=1\nlb2 rank=2\n";

fn with_hosts(name: &str, hosts: (&str, &str), play: &str) -> Case {
    Case::of(
        name,
        &[
            hosts,
            ("site.yml", play),
            ("vip.j2", &router("{{ vrrp.own }}")),
        ],
    )
}

#[test]
fn a_vagrantfile_or_a_readme_stands_in_for_the_inventory() {
    let vagrantfile = "Vagrant.configure('2') do |config|
  config.vm.define 'lb1'
  config.vm.define 'lb2'
  config.vm.provision 'ansible' do |ansible|
    ansible.playbook = 'site.yml'
    ansible.groups = { 'lb' => ['lb[1:2]'] }
    ansible.host_vars = { 'lb1' => { rank: 1 }, 'lb2' => { rank: 2 } }
  end
end
";
    let readme = format!("For example:\n```ini\n{RANKED}```\n");
    for (hosts, is_guess) in [
        (("Vagrantfile", vagrantfile), false),
        (("README.md", &readme), true),
    ] {
        let case = with_hosts(&format!("ansible-implied-{is_guess}"), hosts, PLAY);
        assert_eq!(case.running("keepalived"), ["lb1", "lb2"]);
        assert_eq!(
            settings(&case, "priority"),
            ["vip.j2:4=101", "vip.j2:4=102"]
        );
        assert_eq!(case.guesses().contains(&"inventory-in-document"), is_guess);
    }
}

#[test]
fn a_restart_is_reported_only_if_several_hosts_run_it_at_once() {
    for (name, hosts, is_reported) in [
        ("all", "lb", true),
        ("one", "lb1", false),
        ("serial", "lb\n  serial: 1", false),
    ] {
        let play = PLAY.replacen("lb", hosts, 1);
        let case = with_hosts(
            &format!("ansible-restart-{name}"),
            ("inventory", RANKED),
            &play,
        );
        assert_eq!(case.findings().contains(&"Q3701"), is_reported, "{name}");
    }
}

#[test]
fn roles_and_templates_are_found_despite_different_names_and_paths() {
    let task = "- template: src=/srv/project/vip.j2 dest=/etc/keepalived/keepalived.conf\n  name: Install\n";
    let case = Case::of(
        "ansible-moved",
        &[
            ("inventory", RANKED),
            ("site.yml", "- hosts: lb\n  roles: [example.vip]\n"),
            ("roles/ansible-role-vip/tasks/main.yml", task),
            ("templates/vip.j2", &router("{{ rank }}")),
        ],
    );
    assert_eq!(settings(&case, "priority"), ["vip.j2:4=1", "vip.j2:4=2"]);
}

#[test]
fn a_playbook_for_all_hosts_runs_where_vagrant_provisions_it() {
    let machine = |(name, playbook, rank)| {
        format!(
            "config.vm.define '{name}' do |m|\nm.vm.provision 'ansible' do |a|\na.playbook = '{playbook}.yml'\na.extra_vars = {{ rank: {rank} }}\nend\nend\n"
        )
    };
    let machines = [("lb1", "lb", 5), ("lb2", "lb", 6), ("web", "web", 0)]
        .map(machine)
        .concat();
    let files = [
        (
            "Vagrantfile",
            format!("Vagrant.configure('2') do |config|\n{machines}end\n"),
        ),
        ("inventory", format!("{RANKED}[app]\nweb rank=0\n")),
        ("lb.yml", PLAY.replacen("lb", "all", 1)),
        ("web.yml", "- hosts: all\n  tasks: []\n".to_owned()),
        ("vip.j2", router("{{ rank }}")),
    ];
    let case = Case::of("ansible-per-machine", &files);
    assert_eq!(case.running("keepalived"), ["lb1", "lb2"]);
    assert_eq!(settings(&case, "priority"), ["vip.j2:4=5", "vip.j2:4=6"]);
    assert!(!case.guesses().contains(&"playbooks-for-all"));
    let case = Case::of("ansible-unlimited", &files[1..]);
    assert!(case.guesses().contains(&"playbooks-for-all"));
}

#[test]
fn variables_come_from_the_groups_and_provisioners_of_vagrant() {
    let case = Case::stored("vagrant-ansible");
    assert_eq!(
        settings(&case, "priority"),
        ["vip.j2:5=110", "vip.j2:5=120"]
    );
}

#[test]
fn templates_build_lists_compare_versions_and_edit_long_texts() {
    for (index, priority) in [
  "{% set all = [] %}{% for one in [4, 2] %}{% set _ = all.append(one) %}{% endfor %}{{ all | join }}",
  "{{ 42 if '10.2' is version('9.6', '>=') else 1 }}",
  "{{ ('x' * 900) | regex_replace('x+', '42') }}",
 ].into_iter().enumerate() {
  let case = with_template(&format!("ansible-idiom-{index}"), &router(priority));
  assert_eq!(settings(&case, "priority")[0], "vip.j2:4=42", "{priority}");
 }
}

#[test]
fn a_role_without_an_inventory_gets_typical_groups() {
    let case = Case::of(
        "ansible-role",
        &[
            (
                "tasks/main.yml",
                "- name: configure\n  template: src=redis.j2 dest=/etc/redis/redis.conf\n",
            ),
            (
                "templates/redis.j2",
                "port 6379\nappendonly yes\n{% if inventory_hostname in groups['replica'] %}\nreplicaof {{ groups.master[0] }} 6379\n{% endif %}\n",
            ),
        ],
    );
    assert_eq!(
        case.running("redis_server"),
        ["master_1", "replica_1", "replica_2"]
    );
    assert!(case.guesses().contains(&"inventory-assumed"));
}

#[test]
fn a_template_is_included_and_edited_and_an_unused_one_adds_no_machine() {
    let play = "- hosts: lb\n  tasks:\n  - template: src=vip.j2 dest=/etc/keepalived.conf\n  - replace: {path: /etc/keepalived.conf, regexp: RANK, replace: '7{{ inventory_hostname[-1] }}'}\n";
    let case = Case::of(
        "ansible-edits",
        &[
            ("inventory.yml", INVENTORY),
            ("site.yml", play),
            ("templates/vip.j2", "{% include 'part.j2' %}\n"),
            ("templates/part.j2", &router("{{ 'RANK' }}")),
            ("templates/keepalived.conf", &router("5")),
        ],
    );
    assert_eq!(settings(&case, "priority"), ["vip.j2:1=71", "vip.j2:1=72"]);
}

#[test]
fn a_template_that_is_only_copied_is_read_as_a_guess() {
    let play = "- hosts: lb\n  tasks:\n  - copy: src=vip.conf dest=/etc/keepalived.conf\n";
    let case = Case::of(
        "ansible-copied",
        &[
            ("inventory.yml", INVENTORY),
            ("site.yml", play),
            ("files/vip.conf", &router("{{ ansible_rank }}")),
        ],
    );
    assert_eq!(case.running("keepalived").len(), 2);
    assert!(case.guesses().contains(&"template-incomplete"));
}

#[test]
fn a_host_that_leaves_the_play_gets_no_later_file() {
    let play = "- hosts: lb\n  tasks:\n  - meta: end_host\n    when: inventory_hostname == 'lb3'\n  - template: src=vip.j2 dest=/etc/keepalived.conf\n";
    let case = Case::of(
        "ansible-ended",
        &[
            ("hosts", "[lb]\nlb1\nlb2\nlb3\n"),
            ("site.yml", play),
            ("templates/vip.j2", &router("{{ 7 }}")),
        ],
    );
    assert_eq!(case.running("keepalived"), ["lb1", "lb2"]);
}

#[test]
fn false_in_an_ini_inventory_skips_a_task() {
    let play = "- hosts: all\n  tasks:\n  - template: src=vip.j2 dest=/etc/keepalived.conf\n    when: routes\n";
    let hosts = "[lb]\nlb1\nlb2\n[web]\nweb1\n[lb:vars]\nroutes=true\n[web:vars]\nroutes=false\n";
    let case = Case::of(
        "ansible-false-text",
        &[
            ("hosts", hosts),
            ("site.yml", play),
            ("templates/vip.j2", &router("{{ 7 }}")),
        ],
    );
    assert_eq!(case.running("keepalived"), ["lb1", "lb2"]);
}
