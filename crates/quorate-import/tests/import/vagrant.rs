//! The machines of a Vagrantfile, and the files that they are given.

use super::case::Case;

fn project(name: &str, replicas: &str) -> Case {
    let vagrantfile = format!(
        r#"NET = "192.0.2."
Vagrant.configure("2") do |config|
  config.vm.define :ash do |one|
    one.vm.network "private_network", ip: NET + "10"
    one.vm.provision "shell", inline: <<-SHELL
      cp /vagrant/master.conf /etc/redis/redis.conf
    SHELL
  end
  {replicas}
      one.vm.provision :shell,
        :path => "follow.sh"
    end
  end
end
"#
    );
    let files = [
        ("Vagrantfile", vagrantfile.as_str()),
        (
            "follow.sh",
            "cp /vagrant/slave.conf /etc/redis/redis.conf\n",
        ),
        (
            "master.conf",
            "port 6379\nappendonly yes\ndbfilename a.rdb\n",
        ),
        (
            "slave.conf",
            "port 6379\nappendonly yes\nreplicaof 192.0.2.10 6379\n",
        ),
    ];
    Case::of(&format!("vagrant-{name}"), &files)
}

#[test]
fn each_machine_of_a_loop_runs_the_file_that_its_script_copies() {
    let loops = [
        ("(1..2).each do |i|", "\"elm#{i}\""),
        ("2.times do |i|", "\"elm%d\" % (i + 1)"),
        ("%w[elm1 elm2].each do |name|", "name"),
        (
            "for i in 1..(ENV['N'] || 2).to_i",
            "i > 1 ? 'elm2' : 'elm1'",
        ),
        (
            "all = (1..2).map { |i| \"elm#{i}\" }\nall.each do |name|",
            "name",
        ),
        (
            "all = [\n{ :id => 'elm1' },\n{ id: 'elm2' },\n]\nall.each do |n|",
            "n[:id]",
        ),
    ];
    for (index, (head, name)) in loops.into_iter().enumerate() {
        let case = project(
            &index.to_string(),
            &format!("{head}\nconfig.vm.define {name} do |one|"),
        );
        assert_eq!(
            case.running("redis_server"),
            ["ash", "elm1", "elm2"],
            "{head}"
        );
        assert_eq!(case.guesses(), ["vagrant-shared"], "{head}");
    }
}

#[test]
fn machines_that_are_unknown_or_not_modelled_are_a_guess() {
    for (name, head, guess) in [
        ("unknown", "ENV['N'].to_i.times", "vagrant-unread"),
        ("huge", "999999999.times", "vagrant-unread"),
        (
            "spare",
            "config.vm.define 'oak'\n1.times",
            "vagrant-machines",
        ),
    ] {
        let case = project(
            name,
            &format!("{head} do |i|\nconfig.vm.define \"elm#{{i}}\" do |one|"),
        );
        assert!(case.guesses().contains(&guess), "{name}");
    }
}

#[test]
fn a_script_takes_the_branch_of_each_machines_arguments() {
    let case = Case::stored("vagrant-arguments");
    assert_eq!(case.running("keepalived"), ["lb1", "lb2"]);
    assert_eq!(
        super::recognition::settings(&case, "priority"),
        ["setup.sh:12=150", "setup.sh:12=90"]
    );
    assert_eq!(case.guesses(), ["vagrant-machines"]);
}

#[test]
fn each_of_several_vagrantfiles_edits_its_own_copy() {
    let machine = |rank: u8| {
        format!(
            "Vagrant.configure('2') do |c|\nc.vm.network 'private_network', ip: '192.0.2.{rank}'\nc.vm.provision 'shell', args: '{rank}', inline: 'sed s/RANK/$1/ ../keepalived.conf > /etc/keepalived/keepalived.conf'\nend\n"
        )
    };
    let case = Case::of(
        "vagrant-edits",
        &[
            ("ash/Vagrantfile", machine(7)),
            ("elm/Vagrantfile", machine(8)),
            ("keepalived.conf", super::recognition::router("RANK")),
        ],
    );
    assert!(case.text().contains("elm = 8, ash = 7"), "{}", case.text());
}

#[test]
fn edits_of_packages_and_drop_in_files_give_one_daemon_on_each_machine() {
    for (process, script) in [
        (
            "zookeeper",
            "sed -i 's,^dataDir.*,dataDir=/zk,;s/^clientPort.*/clientPort=2181/;s/^.server.1.*/server.1=db1:2888:3888/;s/^.server.2.*/server.2=db2:2888:3888/' /etc/zoo.cfg",
        ),
        (
            "mariadb",
            "printf '[mysqld]\\nserver-id=#{i}' > /etc/my.cnf.d/a.cnf\nprintf '[mysqld]\\nwsrep_on=ON\\nwsrep_node_name=db#{i}\\nwsrep_cluster_address=gcomm://db1,db2' > /etc/my.cnf.d/b.cnf",
        ),
    ] {
        let text = format!(
            "Vagrant.configure('2') do |c|\n(1..2).each do |i|\nc.vm.define \"db#{{i}}\" do |m|\nm.vm.provision 'shell', inline: <<-S\n{script}\nS\nend\nend\nend\n"
        );
        assert_eq!(
            Case::of(&format!("vagrant-{process}"), &[("Vagrantfile", text)]).running(process),
            ["db1", "db2"]
        );
    }
}

#[test]
fn machines_that_share_an_address_stay_apart_and_append_to_their_copies() {
    let text = "Vagrant.configure('2') do |c|\n(1..2).each do |i|\nc.vm.define \"db#{i}\" do |m|\nm.vm.network 'private_network', ip: '192.0.2.9'\nm.vm.provision 'shell', inline: <<-S\ncp /vagrant/redis.conf /etc/redis.conf\n[ #{i} = 2 ] || echo 'replicaof db2 6379' | tee -a /etc/redis.conf\nS\nend\nend\nend\n";
    let case = Case::of(
        "vagrant-conflict",
        &[
            ("Vagrantfile", text),
            ("redis.conf", "port 6379\nappendonly yes\n"),
        ],
    );
    assert_eq!(case.machines().len(), 2);
    assert!(case.guesses().contains(&"vagrant-address-conflict"));
    assert_eq!(super::recognition::settings(&case, "replicaof").len(), 1);
}

#[test]
fn a_machine_that_does_not_start_by_default_is_a_guess() {
    for last in [1, 2] {
        let head = format!(
            "(1..2).each do |i|\nconfig.vm.define \"elm#{{i}}\", autostart: i <= {last} do |one|"
        );
        let case = project(&format!("autostart-{last}"), &head);
        assert_eq!(case.guesses().contains(&"vagrant-autostart"), last == 1);
    }
}

/// The machines `db1` and `db2`, which `body` configures as `m` with the number `i`.
fn pair(name: &str, body: &str, files: &[(&str, &str)]) -> Case {
    let text = format!(
        "DB_PASSWORD = 'opensesame'\nVagrant.configure('2') do |c|\n2.downto(1) do |i|\nc.vm.define \"db#{{i}}\" do |m|\nnet = {{ ip: \"192.0.2.#{{i}}\" }}\nm.vm.network 'private_network', **net\n{body}\nend\nend\nend\n"
    );
    Case::of(
        &format!("vagrant-{name}"),
        &[&[("Vagrantfile", text.as_str())], files].concat(),
    )
}

fn role<'a>(case: &'a Case, machine: &str) -> &'a serde_json::Value {
    let at = case.machines().iter().position(|name| *name == machine);
    &case.json["cluster"][at.expect("a machine")]["systems"][0]["role"]
}

#[test]
fn the_machine_that_runs_a_replication_command_is_the_replica() {
    for (name, setup, command) in [
        (
            "sql",
            "",
            "mysql <<E\nCHANGE MASTER TO\nMASTER_HOST='$2',\nMASTER_USER='copy';\nE",
        ),
        (
            "cli",
            "echo 'port 6379' > /etc/redis.conf",
            "redis-cli replicaof $2 6379",
        ),
    ] {
        let script = format!("{setup}\nif [ $1 = 1 ]; then\n{command}\nfi\n");
        let case = pair(
            name,
            "m.vm.provision 'shell', path: 'a.sh', args: [i, '192.0.2.2']",
            &[("a.sh", &script)],
        );
        assert_eq!(case.machines().len(), 2, "{name}");
        assert_eq!(role(&case, "db1"), "replica", "{name}");
    }
}

#[test]
fn files_are_followed_through_synced_and_copied_folders() {
    let body = "m.vm.synced_folder 'sets', '/mnt/sets'\nm.vm.provision 'shell', args: [i], inline: '\nif true; then\ncp -r /mnt/sets/x$1/* /etc/redis\nfi\n'";
    let case = pair(
        "folders",
        body,
        &[
            (
                "sets/x1/redis.conf",
                "port 6379\nreplicaof 192.0.2.2 6379\n",
            ),
            ("sets/x2/redis.conf", "port 6379\n"),
        ],
    );
    assert_eq!(case.running("redis_server"), ["db1", "db2"]);
    assert_eq!(role(&case, "db2"), "master");
}

#[test]
fn a_password_in_place_of_a_host_is_not_printed() {
    for (name, argument, script) in [
        (
            "literal",
            "'opensesame'",
            "echo \"replicaof $1 6379\" > /etc/redis.conf",
        ),
        (
            "listed",
            "'opensesame'",
            "printf \"[mysqld]\\nwsrep_on=ON\\nwsrep_cluster_address=gcomm://db1,db2,$1:4567\" > /etc/my.cnf",
        ),
        (
            "named",
            "DB_PASSWORD",
            "printf \"[mysqld]\\nwsrep_on=ON\\nwsrep_cluster_address=gcomm://db1,db2,$1\" > /etc/my.cnf",
        ),
    ] {
        let case = pair(
            name,
            &format!("m.vm.provision 'shell', path: 'a.sh', args: [{argument}]"),
            &[("a.sh", script)],
        );
        assert!(case.machines().contains(&"db1"));
        assert!(!case.json.to_string().contains("opensesame"), "{name}");
    }
}

#[test]
fn a_provisioner_gets_the_variables_that_it_sources() {
    for (name, line, path) in [
        ("sourced-beside", ". \"$HERE/values\"", "bin/values"),
        ("sourced-above", "source /vagrant/values", "values"),
    ] {
        let script = format!(
            "{line}\nprintf \"[mysqld]\\nwsrep_on=ON\\nwsrep_cluster_address=gcomm://db1,db2,$THIRD\" > /etc/my.cnf\n"
        );
        let case = pair(
            name,
            "m.vm.provision 'shell', path: 'bin/a.sh'",
            &[
                ("bin/a.sh", &script),
                (path, "export THIRD=db3\nunused() {\n  THIRD=db4\n}\n"),
            ],
        );
        let mut machines = case.machines();
        machines.sort_unstable();
        assert_eq!(machines, ["db1", "db2", "db3"], "{name}");
    }
}

#[test]
fn a_block_parameter_leaves_the_outer_variable_alone() {
    let body = "[7].each do |i|\nend\nm.vm.provision 'shell', path: 'a.sh' if i == 2";
    let case = pair(
        "hidden",
        body,
        &[(
            "a.sh",
            "echo \"replicaof 192.0.2.1 6379\" > /etc/redis.conf",
        )],
    );
    assert_eq!(case.machines(), ["db2", "db1"]);
}
