//! PostgreSQL and its stores as playbooks, scripts and saved output show them.

use super::case::Case;

const HOSTS: (&str, &str) = ("hosts", "[db]\na\nb\nc\n");
const ETCD: &str = "{ ETCD_NAME: '{{ inventory_hostname }}', ETCD_ELECTION_TIMEOUT: '3000', \
    ETCD_INITIAL_CLUSTER: 'a=http://a:2380,b=http://b:2380,c=http://c:2380' }";

fn play(name: &str, tasks: &str, template: &str) -> Case {
    let play = format!("- hosts: db\n  tasks:\n{tasks}");
    Case::of(
        name,
        &[HOSTS, ("site.yml", &play), ("templates/it.j2", template)],
    )
}

#[test]
fn containers_of_a_playbook_run_on_each_host() {
    let task = format!(
        "  - docker_container:\n      name: store\n      image: bitnami/etcd\n      env: {ETCD}\n"
    );
    let project =
        format!("services:\n  store:\n    image: bitnami/etcd\n    environment: {ETCD}\n");
    for case in [
        play("pg-module", &task, ""),
        play(
            "pg-project",
            "  - template: src=it.j2 dest=/srv/compose.yml\n",
            &project,
        ),
    ] {
        assert_eq!(case.running("etcd"), ["a", "b", "c"]);
        assert_eq!(case.machines().len(), 3);
    }
}

#[test]
fn a_template_may_set_options_and_change_a_mapping() {
    let template = "#jinja2: trim_blocks:False\n{% set all = {} | combine({'ETCD_NAME': inventory_hostname}) %}\n\
        {% set _ = all.__setitem__('ETCD_INITIAL_CLUSTER', 'a=http://a:2380,b=http://b:2380,c=http://c:2380') %}\n\
        {%- for key in all %}\n{{ key }}={{ all[key] }}\n{%- endfor %}\n";
    let case = play(
        "pg-dialect",
        "  - template: src=it.j2 dest=/etc/default/etcd\n",
        template,
    );
    assert_eq!(case.running("etcd"), ["a", "b", "c"]);
    assert_eq!(case.guesses(), [""; 0]);
}

#[test]
fn a_base_backup_makes_standbys() {
    let tasks = "  - postgresql_set: { name: synchronous_standby_names, value: '*' }\n\
        \x20 - command: pg_basebackup -R -h b -D /data\n    when: inventory_hostname != 'b'\n";
    let case = play("pg-clone", tasks, "");
    assert_eq!(case.running("postgres"), ["a", "b", "c"]);
    assert!(!case.guesses().contains(&"postgresql-first-is-primary"));
    assert!(case.scenario()["protocol"]["postgresql"]["synchronous_standby_names"].is_string());
}

#[test]
fn an_inventory_may_be_a_folder() {
    let play = "- hosts: db\n  tasks:\n  - ini_file: { path: /etc/postgresql.conf, option: '{{ item }}', value: 'off' }\n    with_items: ['{{ disabled }}']\n";
    let variables = "all:\n  vars:\n    disabled: [hot_standby, fsync]\n";
    let case = Case::of(
        "pg-parts",
        &[
            ("inventory/hosts", HOSTS.1),
            ("inventory/vars.yml", variables),
            ("site.yml", play),
        ],
    );
    assert!(case.findings().contains(&"Q1803"));
}

#[test]
fn the_stored_settings_replace_those_for_bootstrap() {
    let member = |name: &str| {
        format!(
            "scope: db\nname: {name}\nrestapi:\n  listen: {name}:8008\nbootstrap:\n  dcs:\n    ttl: 40\n    pause: true\n"
        )
    };
    let case = Case::of(
        "pg-stored",
        &[
            ("a/etc/patroni.yml", member("a")),
            ("b/etc/patroni.yml", member("b")),
            (
                "b/show-config.txt",
                "loop_wait: 10\nretry_timeout: 10\nttl: 50\n".to_owned(),
            ),
        ],
    );
    assert_eq!(case.scenario()["protocol"]["postgresql"]["ttl"], "50s");
    assert!(!case.findings().contains(&"Q3062"));
    assert!(!case.guesses().contains(&"unread-no-reader"));
}

#[test]
fn an_ansible_registered_address_resolves_to_its_host() {
    let tasks = "  - shell: hostname -I\n    register: own\n  - template: src=it.j2 dest=/etc/default/etcd\n";
    let template = "ETCD_NAME={{ inventory_hostname }}\nETCD_INITIAL_CLUSTER=\
        {% for one in groups.db %}{{ one }}=http://{{ hostvars[one].own.stdout }}:2380,{% endfor %}\n";
    let case = play("pg-registered", tasks, template);
    assert_eq!(case.running("etcd"), ["a", "b", "c"]);
    assert_eq!(case.guesses(), [""; 0]);
}

#[test]
fn private_images_are_known_by_name_and_variables() {
    let service =
        |name| format!("  {name}:\n    image: ours/base\n    environment: [POSTGRES_PASSWORD=x]\n");
    let all = ["pg_primary", "pg_replica1", "worker"]
        .map(service)
        .concat();
    let case = Case::of(
        "pg-private",
        &[("compose.yml", format!("services:\n{all}"))],
    );
    assert_eq!(case.running("postgres"), ["pg_primary", "pg_replica1"]);
}

#[test]
fn forwarded_ports_stand_for_the_addresses_in_the_vagrantfile() {
    let guests = "Vagrant.configure('2') do |config|\n  (1..2).each do |i|\n    config.vm.define \"db#{i}\" do |one|\n\
        one.vm.network 'private_network', ip: \"10.0.0.#{i}\"\n    end\n  end\nend\n";
    let play = |hosts, line| {
        format!(
            "- hosts: {hosts}\n  tasks:\n  - copy:\n      dest: /etc/postgresql.conf\n      content: {line}\n"
        )
    };
    let case = Case::of(
        "pg-forwarded",
        &[
            ("Vagrantfile", guests),
            ("hosts", "[db]\ndb[1:2] ansible_host=127.0.0.1\n"),
            (
                "follow.yml",
                &play("db1", "primary_conninfo = 'host=10.0.0.2'"),
            ),
            ("setup.yml", &play("all", "wal_level = replica")),
        ],
    );
    assert_eq!(case.running("postgres"), ["db1", "db2"]);
    assert_eq!(case.guesses(), [""; 0]);
}

#[test]
fn a_lone_script_that_clones_a_server_is_a_guess() {
    let case = Case::of(
        "pg-script",
        &[("standby.sh", "pg_basebackup -R -h $SOURCE -D /data\n")],
    );
    assert_eq!(case.running("postgres").len(), 2);
    assert!(case.guesses().contains(&"script-hosts"));
}

#[test]
fn a_compose_file_for_several_hosts_is_audited() {
    let project =
        format!("services:\n  store:\n    image: bitnami/etcd\n    environment: {ETCD}\n");
    let case = play(
        "pg-audited",
        "  - template: src=it.j2 dest=/srv/compose.yml\n",
        &project,
    );
    let mut codes = case.findings();
    codes.retain(|code| code.starts_with("Q12"));
    codes.sort_unstable();
    assert_eq!(codes, ["Q1201", "Q1205"]);
}

fn lone_member(name: &str, store: &str, readme: &str) -> Case {
    let member = format!(
        "scope: db\nname: db1\nrestapi:\n  connect_address: db1:8008\netcd3:\n  hosts: {store}\n"
    );
    Case::of(
        name,
        &[("patroni.yml", member.as_str()), ("README.md", readme)],
    )
}

#[test]
fn a_witness_of_the_store_is_not_guessed_to_have_a_database() {
    for (name, third, readme, count) in [
        ("pg-voter-named", "witness", "", 2),
        (
            "pg-voter-told",
            "db3",
            "db1 and db2 hold data; db3 is the witness.\n",
            2,
        ),
        ("pg-voter-denied", "db3", "db3 is not a witness.\n", 3),
    ] {
        let case = lone_member(name, &format!("db1:2379,db2:2379,{third}:2379"), readme);
        assert_eq!(case.running("patroni"), ["db1", "db2", "db3"][..count]);
        assert_eq!(case.running("etcd").len(), 3);
    }
}

#[test]
fn a_list_printed_into_a_string_adds_no_machine() {
    let case = lone_member("pg-printed", "\"['db1:2379', 'db2:2379', 'db3:2379']\"", "");
    assert_eq!(case.machines(), ["db1", "db2", "db3"]);
}

#[test]
fn two_stages_may_share_a_base() {
    let case = Case::of(
        "pg-stages",
        &[
            ("compose.yml", "services:\n  a:\n    build: .\n"),
            (
                "Dockerfile",
                "FROM bitnami/etcd AS base\nFROM base AS test\nFROM base\n",
            ),
        ],
    );
    assert_eq!(case.running("etcd").len(), 1);
}

#[test]
fn another_version_of_a_mounted_file_is_no_further_member() {
    let (mut files, mut project) = (Vec::new(), "services:\n".to_owned());
    for name in ["a", "b", "c"] {
        project += &format!(
            "  {name}:\n    image: hashicorp/consul\n    command: agent\n    volumes: ['./{name}.json:/consul/config/{name}.json']\n"
        );
        for folder in ["boxed", "plain"] {
            files.push((format!("{folder}/{name}.json"), format!(r#"{{"node_name": "{name}", "server": true, "bootstrap_expect": 3, "data_dir": "/{folder}", "retry_join": ["a"]}}"#)));
        }
    }
    files.push(("boxed/compose.yml".to_owned(), project));
    assert_eq!(
        Case::of("pg-versions", &files).running("consul"),
        ["a", "b", "c"]
    );
}
