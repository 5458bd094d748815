//! Pacemaker's commands in the forms that scripts use, SBD, and what a Slurm scenario leaves out.

use super::case::Case;
use super::fixtures::{condition, script};

#[test]
fn pacemaker_commands_are_read_in_any_invocation_but_not_from_echo() {
    for (name, command, counts) in [
        (
            "path",
            "/usr/sbin/pcs property set stonith-enabled=false",
            true,
        ),
        (
            "quoted",
            "ssh a \"pcs status; pcs property set stonith-enabled=false\"",
            true,
        ),
        (
            "remote",
            "ssh a <<E\ncrm configure property stonith-enabled=false\nE",
            true,
        ),
        (
            "attribute",
            "crm_attribute --name=stonith-enabled -v false",
            true,
        ),
        (
            "message",
            "echo \"pcs property set stonith-enabled=false\"",
            false,
        ),
        ("other", "crm status\ncat <<E\nnode c\nE", false),
    ] {
        let case = script(name, command);
        assert_eq!(case.machines(), ["a", "b"], "{name}");
        assert_eq!(case.findings().contains(&"Q0602"), counts, "{name}");
    }
}

#[test]
fn later_commands_change_the_cluster() {
    let case = script(
        "later",
        "pcs resource op add ip monitor interval=7s\npcs resource meta ip migration-threshold=4\n\
        crm configure primitive web lsb:web\ncrm configure monitor web 9s:20s\n\
        pcs constraint colocation set ip web\npcs quorum device add model net host=judge",
    );
    let protocols = &case.scenario()["protocol"];
    let resources = &protocols["pacemaker"]["resource"];
    assert_eq!(resources["ip"]["monitor"], "7s");
    assert_eq!(resources["ip"]["migration_threshold"], 4);
    assert_eq!(resources["web"]["monitor"], "9s");
    assert_eq!(
        protocols["pacemaker"]["colocation"][0],
        "web with ip INFINITY"
    );
    assert_eq!(protocols["corosync"]["qdevice"]["host"], "judge");
}

#[test]
fn a_quorum_device_on_a_member_is_lost_with_it() {
    let text = "totem {\nversion: 2\n}\nnodelist {\nnode {\nring0_addr: a\n}\nnode {\nring0_addr: b\n}\n}\n\
        quorum {\nprovider: corosync_votequorum\ndevice {\nmodel: net\nnet {\nhost: a\n}\n}\n}\n";
    let case = super::case::Case::of("qdevice-on-member", &[("corosync.conf", text)]);
    assert_eq!(
        case.scenario()["protocol"]["corosync"]["qdevice"]["host"],
        "a"
    );
}

#[test]
fn sbd_is_simulated_or_reported() {
    for (wait, is_used) in [(0, false), (14, true)] {
        let cib = format!(
            "node a\nnode b\nnode c\nprimitive web lsb:web\nproperty stonith-watchdog-timeout={wait}\n"
        );
        let case = Case::of(
            &format!("managers-sbd-{wait}"),
            &[
                ("c.crm", cib.as_str()),
                ("default/sbd", "SBD_WATCHDOG_TIMEOUT=7\n"),
            ],
        );
        assert_eq!(case.machines(), ["a", "b", "c"]);
        assert_eq!(case.guesses().contains(&"sbd-unused"), !is_used);
        assert_eq!(
            case.scenario()["protocol"]["pacemaker"]["sbd_watchdog_timeout"] == "7s",
            is_used
        );
    }
}

#[test]
fn slurm_machines_that_are_left_out_are_guesses() {
    for (name, line, guesses) in [
        ("range", "NodeName=n[1-9000]", &["slurm-compute-nodes"][..]),
        (
            "accounts",
            "AccountingStorageHost=10.0.0.7",
            &["slurm-accounting-host"],
        ),
        ("alone", "NodeName=head", &[]),
    ] {
        let text = format!("SlurmctldHost=head\n{line}\n");
        let case = Case::of(&format!("managers-{name}"), &[("slurm.conf", text)]);
        assert_eq!(case.guesses(), guesses);
    }
}

#[test]
fn constraints_relate_resources_through_groups_and_chains() {
    let resources =
        "node a\nnode b\nprimitive ip IPaddr2\nprimitive fs Filesystem\nprimitive db lsb:mysql\n";
    for (name, constraints, expected) in [
        ("group", "group g fs ip db", &[][..]),
        (
            "chain",
            "group g fs ip\ncolocation c inf: db g\norder o inf: g db",
            &[],
        ),
        (
            "stop",
            "group g ip db\ncolocation c inf: g fs\norder o inf: g:stop fs:stop",
            &[],
        ),
        (
            "unordered",
            "group g ip db\ncolocation c inf: g fs",
            &["Q0633"],
        ),
        (
            "apart",
            "group g fs db\ncolocation c -inf: ip g",
            &["Q0623"],
        ),
    ] {
        let case = Case::of(
            &format!("managers-{name}"),
            &[("c.crm", format!("{resources}{constraints}\n"))],
        );
        let mut found = case.findings();
        found.retain(|code| ["Q0623", "Q0633", "Q3603"].contains(code));
        assert_eq!(found, expected, "{name}");
    }
}

#[test]
fn a_gluster_module_is_read_and_an_article_is_not() {
    let play = "-\n  hosts: all\n  tasks:\n    - gluster_volume: state=present name=v brick=/b replicas=2 cluster=a,b\n";
    let article = "The next step of this guide is to write the following file:\n".repeat(5)
        + "resource r0 {\n  on x { node-id 0; }\n}\n";
    let case = Case::of(
        "managers-gluster",
        &[
            ("inventory", "[files]\na\nb\n"),
            ("site.yml", play),
            ("guide.txt", &article),
        ],
    );
    assert_eq!(case.machines(), ["a", "b"]);
    assert_eq!(case.findings(), ["Q0802", "Q0803"]);
}

#[test]
fn a_shared_alias_does_not_merge_nodes() {
    let case = Case::of(
        "managers-alias",
        &[
            ("hosts", "10.0.0.1 a box\n10.0.0.2 b box\n"),
            ("c.crm", "node a\nnode b\nprimitive web lsb:web\n"),
        ],
    );
    assert_eq!(case.machines(), ["a", "b"]);
}

#[test]
fn slurm_keywords_are_checked_in_any_case() {
    for (key, is_wrong) in [("SlurmdTimout", true), ("SLURMDTimeOut", false)] {
        let case = Case::of(
            &format!("managers-{key}"),
            &[("slurm.conf", format!("SlurmctldHost=a\n{key}=60\n"))],
        );
        assert_eq!(case.findings().contains(&"Q0002"), is_wrong);
    }
}

#[test]
fn the_slurm_conf_of_a_controller_counts() {
    let stale = "ClusterName=x\nSlurmctldHost=head1\n";
    let current = format!("{stale}SlurmctldHost=head2\n");
    let case = Case::of(
        "managers-stale",
        &[
            ("cn1/etc/slurm/slurm.conf", stale),
            ("head1/etc/slurm/slurm.conf", &current),
        ],
    );
    assert_eq!(case.running("slurmctld"), ["head1", "head2"]);
    assert!(case.findings().contains(&"Q0991") && !case.findings().contains(&"Q0901"));
}

#[test]
fn a_replication_job_protects_only_the_disks_that_it_copies() {
    for (name, disk, job, is_lost) in [
        ("copied", "tank:d", "", false),
        ("disabled", "tank:d", " disable\n", true),
        ("skipped", "tank:d,replicate=0", "", true),
        ("lvm", "thin:d", "", true),
    ] {
        let files = [
            ("ha/resources.cfg", "vm: 100\n"),
            (
                "storage.cfg",
                "lvmthin: thin\n content images\n\nzfspool: tank\n content images\n",
            ),
            (
                "replication.cfg",
                &format!("local: 100-0\n target b\n{job}"),
            ),
            (
                "nodes/a/qemu-server/100.conf",
                &format!("ostype: l26\nscsi0: {disk}\n"),
            ),
        ];
        let case = Case::of(
            &format!("managers-job-{name}"),
            &files.map(|(path, text)| (format!("a/etc/pve/{path}"), text)),
        );
        assert_eq!(case.findings().contains(&"Q2853"), is_lost, "{name}");
    }
}

#[test]
fn corosync_nodes_keep_their_votes() {
    let text = "totem {\n version: 2\n}\nnodelist {\n node {\n name: a\n quorum_votes: 2\n }\n node {\n name: b\n }\n}\nquorum {\n provider: corosync_votequorum\n}\n";
    let scenario = Case::of("unequal-votes", &[("corosync.conf", text)]).scenario();
    assert_eq!(
        scenario["protocol"]["corosync"]["quorum"]["votes"],
        serde_json::json!({"a": 2, "b": 1})
    );
}

#[test]
fn the_advised_ttl_leaves_patroni_time_to_retry() {
    let text = "scope: db\nbootstrap:\n  dcs:\n    ttl: 10\n    loop_wait: 5\npostgresql:\n  listen: 0.0.0.0:5432\n";
    let case = Case::of("advised-ttl", &[("patroni.yml", text)]);
    assert!(case.json["findings"].to_string().contains("ttl: 25 "));
}

#[test]
fn slurm_has_compute_nodes_accounting_and_shared_files() {
    let case = Case::of(
        "managers-tiers",
        &[
            (
                "slurm.conf",
                "ClusterName=c\nSlurmctldHost=head\nAccountingStorageHost=db\nNodeName=n[1-3]\nPartitionName=p Nodes=n[1-2]\n",
            ),
            ("gres.conf", "NodeName=old Name=gpu\n"),
            (
                "setup.sh",
                "mount files:/home /home\nmount -t nfs vault:/b /backup\n",
            ),
        ],
    );
    assert_eq!(case.running("slurmd"), ["n1", "n2", "n3"]);
    assert_eq!(case.running("slurmdbd"), ["db"]);
    assert_eq!(case.running("nfs"), ["files"]);
    let jobs = condition(&case, "jobs");
    assert!(jobs.contains("{n1, n2}") && jobs.contains("{files}") && !jobs.contains("db"));
}

#[test]
fn members_option_resolves_slurm_controller_and_nfs_guesses() {
    let case = Case::of(
        "managers-external",
        &[
            ("n1/etc/slurm.conf", "ClusterName=c\nNodeName=n[1-40]\n"),
            ("n1/etc/fstab", "filer:/home /home nfs hard 0 0\n"),
        ],
    );
    let settled = case.with(&[
        "--members=slurmctld=h",
        "--members=nfs=filer",
        "--members=slurmd=n1",
    ]);
    for key in ["slurm-controller", "nfs-external", "slurm-compute-limit"] {
        assert!(
            case.guesses().contains(&key) && !settled.guesses().contains(&key),
            "{key}"
        );
    }
    assert_eq!(settled.running("nfs"), ["filer"]);
}

#[test]
fn the_drbd_primary_follows_its_cluster_manager() {
    let disk = "resource r {\n device /dev/drbd0;\n on a { address 10.0.0.1:7788; }\n on b { address 10.0.0.2:7788; }\n}\n";
    let router = "vrrp_instance v {\n virtual_router_id 1\n notify_master /up.sh\n virtual_ipaddress {\n 10.0.0.9\n }\n}\n";
    let plain = router.replace("notify_master", "#");
    for (index, (path, text, primary)) in [
        ("keepalived.conf", router, "vip"),
        ("keepalived.conf", &plain, "{a}"),
        ("haresources", "a drbddisk::r\n", "floating"),
        ("c.crm", "node a\nnode b\nnode c\nprimitive fs ocf:heartbeat:Filesystem params device=/dev/drbd0\n", "pacemaker.fs"),
    ].into_iter().enumerate() {
        let files = ["a", "b"].map(|host| [(format!("{host}/etc/r.res"), disk), (format!("{host}/etc/{path}"), text)]);
        let case = Case::of(&format!("managers-promoter-{index}"), &files.concat());
        assert_eq!(case.running("drbd"), ["a", "b"]);
        assert_eq!(case.scenario()["protocol"]["r"]["primary"], primary);
        assert!(case.scenario()["service"].to_string().contains("r.writable"));
    }
}

#[test]
fn a_saved_status_gives_nodes_and_resources() {
    let case = Case::stored("pacemaker-status");
    assert_eq!(case.running("pacemaker"), ["a", "b", "c"]);
    assert_eq!(case.guesses(), ["pacemaker-status"]);
    assert!(condition(&case, "db").contains("pacemaker.ip"));
    assert!(case.findings().is_empty());
}

#[test]
fn a_resource_that_a_status_repeats_counts_once() {
    let status = include_str!("../../../../tests/data/clusters/pacemaker-status/status.txt");
    let line = status
        .lines()
        .find(|line| line.contains("IPaddr2"))
        .unwrap();
    let text = status.replace(line, &format!("{line}\n{line}"));
    let case = Case::of("status-repeated", &[("status.txt", text)]);
    assert_eq!(
        case.scenario()["protocol"],
        Case::stored("pacemaker-status").scenario()["protocol"]
    );
}

#[test]
fn a_readme_may_have_bare_commands_and_a_folder_any_name() {
    let case = Case::of(
        "managers-readme",
        &[
            (
                "project/etc/corosync.conf",
                "totem {\n version: 2\n}\nnodelist {\n node {\n name: a\n }\n node {\n name: b\n }\n}\n",
            ),
            (
                "README.md",
                "Run this:\npcs resource create fs Filesystem device=files:/www fstype=nfs\n",
            ),
        ],
    );
    assert_eq!(case.running("pacemaker"), ["a", "b"]);
    assert!(condition(&case, "fs").contains("{files}"));
}

#[test]
fn mounts_of_a_playbook_add_servers_and_clients() {
    let play = "- hosts: web\n  tasks:\n    - mount: src=files:/w path=/www fstype=nfs state=mounted\n    \
        - mount: src=g1:/v path=/data fstype=glusterfs state=mounted\n    \
        - command: gluster volume create v replica 2 g1:/b g2:/b\n    - command: pcs resource create web lsb:web\n    \
        - command: pcs cluster setup c a b\n";
    let case = Case::of(
        "managers-mounts",
        &[("inventory", "[web]\na\nb\n"), ("site.yml", play)],
    );
    assert_eq!(case.running("glusterfs"), ["a", "b"]);
    let web = condition(&case, "web");
    assert!(
        web.contains("{files}") && web.contains("v.writable"),
        "{web}"
    );
}

#[test]
fn a_readme_completes_a_script_but_does_not_replace_its_nodes() {
    let readme = "pcs cluster setup c x y\npcs resource create web lsb:web\npcs resource create is the command\n";
    let case = Case::of(
        "managers-completed",
        &[
            ("setup.sh", "pcs cluster setup c a b\n"),
            ("README.md", readme),
        ],
    );
    assert_eq!(case.running("pacemaker"), ["a", "b"]);
    assert!(!case.text().contains("resource.is"));
    assert!(
        script("two", "pcs cluster setup d x y")
            .guesses()
            .contains(&"corosync-several")
    );
}

#[test]
fn heartbeat_moves_a_database_with_its_disk() {
    let case = Case::of(
        "managers-moved",
        &[
            ("ha.cf", "deadtime 10\nnode a b\n"),
            ("haresources", "a 10.0.0.9 drbddisk::r mysql\n"),
            ("my.cnf", "[mysqld]\ndatadir=/data\n"),
            (
                "r.res",
                "resource r {\n on a { node-id 0; }\n on b { node-id 1; }\n}\n",
            ),
            (
                "common.conf",
                "common {\n disk { fencing resource-only; }\n}\n",
            ),
        ],
    );
    assert_eq!(case.running("mariadb"), ["a", "b"]);
    assert!(condition(&case, "address_floating").contains("r.writable & proc.mariadb & net"));
    assert!(case.text().contains("resource-only"));
}

#[test]
fn down_drained_and_unpartitioned_slurm_nodes_take_no_jobs() {
    for (index, lines) in [
        "PartitionName=p Nodes=n1\nPartitionName=q Nodes=ALL State=DOWN",
        "NodeSet=s Nodes=n1\nPartitionName=p Nodes=s",
        "DownNodes=n2 State=DOWN\nReturnToService=2",
    ]
    .into_iter()
    .enumerate()
    {
        let text = format!("SlurmctldHost=h\nNodeName=n[1-2]\nNodeName=n3 State=DRAIN\n{lines}\n");
        let case = Case::of(&format!("managers-open-{index}"), &[("slurm.conf", text)]);
        assert!(condition(&case, "jobs").contains("{n1}"), "{lines}");
        assert_eq!(
            case.text().contains("operator.resume"),
            !lines.contains("ReturnToService")
        );
    }
}

#[test]
fn a_wrong_mount_does_not_remove_the_server() {
    let slurm = "SlurmctldHost=a\nSlurmctldHost=b\nStateSaveLocation=/var/s\n";
    for (code, mount) in [
        ("Q0934", "/dev/sda / xfs rw 0 0\n"),
        ("Q3666", "g:/s /var/s nfs hard 0 0\n"),
    ] {
        let case = Case::of(
            &format!("managers-mount-{code}"),
            &[
                ("a/etc/slurm.conf", slurm),
                ("b/etc/slurm.conf", slurm),
                ("a/etc/fstab", "f:/s /var/s nfs hard 0 0\n"),
                ("b/etc/fstab", mount),
                ("f/etc/exports", "/s *(rw)\n"),
                ("g/etc/exports", "/s *(rw)\n"),
            ],
        );
        assert!(condition(&case, "jobs").contains("{f}"));
        assert!(case.guesses().contains(&"mounts-differ"));
        assert!(case.findings().contains(&code), "{code}");
    }
}

#[test]
fn a_change_that_is_not_undone_is_a_guess() {
    for (index, (change, undo)) in [
        ("node standby b", "node unstandby --all"),
        ("resource ban ip b", "resource clear ip"),
        ("resource disable ip", "resource enable ip"),
        (
            "property set maintenance-mode=true",
            "property set maintenance-mode=false",
        ),
    ]
    .into_iter()
    .enumerate()
    {
        let left = script(&format!("left-{index}"), &format!("pcs {change}"));
        let undone = script(
            &format!("undone-{index}"),
            &format!("pcs {change}\npcs {undo}"),
        );
        assert!(left.guesses().contains(&"change-not-applied"), "{change}");
        assert!(!undone.guesses().contains(&"change-not-applied"), "{undo}");
    }
}

#[test]
fn an_added_brick_is_a_replica_and_a_removed_one_a_guess() {
    let text = "gluster volume create v replica 2 a:/b b:/b\ngluster volume add-brick v replica 3 c:/b\n\
        gluster volume remove-brick v replica 2 a:/b force\n";
    let case = Case::of("managers-bricks", &[("setup.sh", text)]);
    assert_eq!(case.running("glusterfsd"), ["a", "b", "c"]);
    assert!(case.text().contains("The change at setup.sh:3"));
}

#[test]
fn ceph_has_named_monitors_or_is_external() {
    let files = [
        ("ha/groups.cfg", "group: g\n nodes a,b,c\n"),
        ("ha/resources.cfg", "vm: 100\n"),
        (
            "storage.cfg",
            "rbd: own\n content images\n\nrbd: far\n monhost m\n",
        ),
        (
            "ceph.conf",
            "[global]\nmon_host = 10.9.0.3\n[mon.c]\npublic_addr = 10.9.0.3\n",
        ),
        (
            "nodes/a/qemu-server/100.conf",
            "scsi0: own:d\nscsi1: far:d\n",
        ),
    ];
    let case = Case::of(
        "managers-monitors",
        &files.map(|(path, text)| (format!("a/etc/pve/{path}"), text)),
    );
    assert!(condition(&case, "vm100").contains("{c}"));
    assert!(case.guesses().contains(&"storage-external"));
}
