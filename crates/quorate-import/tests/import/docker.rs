//! Containers that scripts start, Swarm stacks, and a Compose file that is named alone.

use super::case::Case;
use super::fixtures::GALERA;

#[test]
fn a_persistent_docker_run_takes_precedence_over_a_one_off_run() {
    let mount = "-v $(pwd)/g.cnf:/etc/mysql/conf.d/g.cnf mariadb";
    let case = Case::of(
        "docker-twice",
        &[
            ("g.cnf", GALERA.to_owned()),
            (
                "first.sh",
                format!("docker run --rm --name a {mount} --wsrep-new-cluster\n"),
            ),
            (
                "up.sh",
                format!(
                    "for n in a b c; do\ndocker run -d --restart=always --name=$n {mount}\ndone\n"
                ),
            ),
        ],
    );
    assert_eq!(case.running("mariadb"), ["a", "b", "c"]);
    assert!(case.guesses().contains(&"docker-run"));
    assert!(!case.findings().contains(&"Q1203"));
}

#[test]
fn a_volume_must_hold_the_data_directory() {
    for (target, is_lost) in [("/var/lib/mysql", true), ("/bitnami/mariadb", false)] {
        let text = format!("services:\n  a: {{image: bitnami/mariadb, volumes: ['v:{target}']}}\n");
        let case = Case::of(
            &format!("docker-volume-{is_lost}"),
            &[("compose.yml", text)],
        );
        assert_eq!(case.findings().contains(&"Q1216"), is_lost);
    }
}

#[test]
fn projects_with_addresses_in_an_external_network_share_a_host() {
    let files = [1, 2, 3].map(|n| {
        let text = format!(
            "services:\n  db{n}:\n    image: mariadb\n    command: [\n      '--wsrep-on=ON',\n      \
            '--wsrep-provider=/usr/lib/galera/libgalera_smm.so',\n      \
            '--wsrep-cluster-address=gcomm://192.0.2.1,192.0.2.2,192.0.2.3'\n    ]\n    \
            networks: {{lan: {{ipv4_address: 192.0.2.{n}}}}}\nnetworks:\n  lan: {{external: true}}\n"
        );
        (format!("compose-{n}.yml"), text)
    });
    let case = Case::of("docker-subnet", &files);
    assert_eq!(case.running("mariadb"), ["db1", "db2", "db3"]);
    assert_eq!(case.guesses(), ["containers-share-host"]);
}

#[test]
fn hosts_whose_members_share_an_address_are_a_guess() {
    for (second, is_guess) in [("10.0.0.1", true), ("10.0.0.2", false)] {
        let list = format!("server.1=10.0.0.1:2888:3888 server.2={second}:2889:3889");
        let script = |id: u8| {
            format!(
                "docker run -d --name zk --net host -e ZOO_MY_ID={id} -e 'ZOO_SERVERS={list}' zookeeper\n"
            )
        };
        let files = [("zk-a.sh", script(1)), ("zk-b.sh", script(2))];
        let case = Case::of(&format!("docker-address-{is_guess}"), &files);
        assert_eq!(case.guesses().contains(&"compose-hosts"), is_guess);
    }
}
