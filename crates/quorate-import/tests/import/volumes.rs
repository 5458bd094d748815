//! Data of containers that does not last is reported once, whatever the image is called.

use super::case::Case;

const CODES: &str = "Q1205 Q1211 Q1216 Q1221 Q1222 Q1224 Q1413 Q2266 Q2378";

#[test]
fn the_effective_data_directory_must_be_on_a_volume() {
    let cases = [
        ("image: acme/store, command: mongod --replSet r", "Q1205"),
        ("image: mongo, command: mongos --configdb r/b", ""),
        ("image: mongo, volumes: ['v:/data']", "Q1222"),
        (
            "image: mysql, volumes: [/var/lib/mysql, './i:/init']",
            "Q1205",
        ),
        (
            "image: mysql, volumes: [{source: v, target: /var/lib/mysql}]",
            "",
        ),
        ("image: docker.io/library/mysql, volumes: []", "Q1205"),
        (
            "image: docker.io/library/mysql, volumes: ['./my.cnf:/etc/mysql/my.cnf']",
            "Q1205",
        ),
        (
            "image: docker.io/library/mysql, volumes: ['./init:/docker-entrypoint-initdb.d:ro']",
            "Q1205",
        ),
        (
            "image: docker.io/library/mysql, volumes: ['v:/var/lib/mysql']",
            "",
        ),
        (
            "image: docker.io/library/mysql, volumes: ['v:/etcd-data']",
            "Q1221",
        ),
        (
            "image: docker.io/library/mysql, volumes: [{type: volume, target: /var/lib/mysql}]",
            "Q1205",
        ),
        ("image: mysql, volumes_from: [b]", ""),
        (
            "image: postgres, environment: [PGDATA=/pg], volumes: ['v:/var/lib/postgresql']",
            "Q1221",
        ),
        (
            "image: apache/kafka, volumes: ['v:/var/lib/kafka/data']",
            "Q1221",
        ),
        (
            "image: apache/kafka, environment: [KAFKA_LOG_DIRS=/tmp/k], volumes: ['v:/tmp/k']",
            "",
        ),
        (
            "image: mongo, command: sh -c '/app/run & mongod', volumes: ['v:/app']",
            "Q1221",
        ),
        (
            "image: mongo, command: sh -c 'ln -s /app /data/db; mongod', volumes: ['v:/app']",
            "",
        ),
        ("build: ., volumes: ['v:/srv']", "Q1222"),
        ("build: ., volumes: ['v:/srv/db']", ""),
    ];
    let dockerfile = "FROM debian\nVOLUME /srv/db\nWORKDIR /srv\nCMD mongod --dbpath db\n";
    for (index, (service, expected)) in cases.into_iter().enumerate() {
        let text = format!("services:\n  a: {{{service}}}\n");
        let files = [("compose.yml", text.as_str()), ("Dockerfile", dockerfile)];
        let case = Case::of(&format!("volumes-{index}"), &files);
        let mut found = case.findings();
        found.retain(|code| CODES.contains(code));
        assert_eq!(found.join(" "), expected, "{service}");
    }
}

#[test]
fn config_templates_in_a_folder_added_by_a_dockerfile_are_audited() {
    let files = [
        (
            "compose.yml",
            "services:\n  a: {build: ., command: consul agent}\n",
        ),
        ("Dockerfile", "FROM alpine\nADD files /etc/consul.d/\n"),
        (
            "files/a.json.tpl",
            r#"{"server": true, "bootstrap_expect": 1}"#,
        ),
    ];
    assert!(
        Case::of("volumes-template", &files)
            .findings()
            .contains(&"Q1485")
    );
}

#[test]
fn gluster_clients_are_machines_without_a_brick() {
    let mount = "a:/v /mnt glusterfs _netdev 0 0\n";
    let files = [
        (
            "a/root/setup.sh",
            "gluster volume create v replica 2 a:/x b:/x\n",
        ),
        ("a/etc/fstab", mount),
        ("desk/etc/fstab", mount),
    ];
    let case = Case::of("mounting-clients", &files);
    assert_eq!(case.running("glusterfs"), ["desk"]);
    assert_eq!(case.running("glusterfsd"), ["a", "b"]);
}
