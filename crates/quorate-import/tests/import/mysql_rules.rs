//! The audit of what SQL sets up in MySQL and ProxySQL.

use super::case::Case;
use super::fixtures::{case_of, compose};
use quorate_import::configuration::audit::Rules;

#[test]
fn corrected_examples_are_not_reported() {
    let rules = Rules::built_in().expect("rules");
    for (code, wrong, right) in [
        ("Q3150", "--master-", "--loose-master-"),
        ("Q3150", "8.4", "8.0"),
        ("Q0353", "id=2", "id=2 --relay-log=relay"),
        ("Q0353", "replica:", "replica-demo-primary:"),
        ("Q3154", "= ON", "= OFF"),
        ("Q0359", "--wsrep-new-cluster", "$_WSREP_NEW_CLUSTER"),
        ("Q0363", "weight=2", "weight=1"),
        ("Q1514", "'copy'", "'monitor'"),
        ("Q1519", "LOAD", "SAVE MYSQL SERVERS TO DISK; LOAD"),
        ("Q1918", "CLIENT", "CLIENT, SUPER"),
        (
            "Q1523",
            ";",
            "; GRANT REPLICATION CLIENT ON *.* TO monitor;",
        ),
        ("Q1526", "two", "one"),
        ("Q1921", "24.02", "2.3"),
        ("Q1923", "two", "one"),
        ("Q3103", "two", "one"),
        ("Q3104", "CHANGE", "GRANT ALL ON *.* TO copy;\nCHANGE"),
        ("Q3106", "GLOBAL", "PERSIST"),
        ("Q3107", "TO ", "TO MASTER_SSL=1, "),
    ] {
        let example = rules
            .get(code)
            .expect("a rule")
            .example
            .replace(wrong, right);
        let case = case_of(&format!("corrected-sql-{code}"), &example);
        assert!(!case.findings().contains(&code), "{code}");
    }
}

#[test]
fn a_replica_given_only_by_variables_has_no_failover() {
    let services = [
        "a: image: bitnami/mysql, environment: [MYSQL_REPLICATION_MODE=master]",
        "b: image: bitnami/mysql, environment: [MYSQL_REPLICATION_MODE=slave, MYSQL_MASTER_HOST=a]",
    ];
    assert!(
        compose("replica-by-variables", &services, &[])
            .findings()
            .contains(&"Q0312")
    );
}

#[test]
fn an_id_that_a_script_computes_is_no_duplicate() {
    let script = "if [ -z \"$FROM\" ]; then\nexport ID=1\nelse\nexport ID=`date +%s`\nfi\n\
                  cat >/etc/mysql/conf.d/id.cnf <<EOF\n[mysqld]\nserver-id=$ID\nEOF\nexec mysqld\n";
    let image = "FROM mysql\nCOPY start.sh /\nENTRYPOINT [\"/start.sh\"]\n";
    let files = [("start.sh", script), ("Dockerfile", image)];
    let case = compose(
        "computed-server-id",
        &["a: build: .", "b: build: ., environment: [FROM=a]"],
        &files,
    );
    assert!(!case.findings().contains(&"Q0393"));
}

#[test]
fn a_defaults_file_hides_the_files_that_it_does_not_include() {
    let services = [
        "a: image: mysql, command: --server-id=1",
        "b: image: mysql, command: --defaults-file=/etc/my.cnf, \
         volumes: ['./my.cnf:/etc/my.cnf', './extra.cnf:/etc/mysql/conf.d/extra.cnf']",
    ];
    for (mark, is_read) in [("", true), ("#", false)] {
        let main =
            format!("[mysqld]\nserver_id=2\nread_only=1\n{mark}!includedir /etc/mysql/conf.d\n");
        let files = [
            ("my.cnf", main.as_str()),
            ("extra.cnf", "[mysqld]\nskip_slave_start=1\n"),
        ];
        let case = compose("defaults-file", &services, &files);
        assert_eq!(case.findings().contains(&"Q0333"), is_read);
    }
}

#[test]
fn placeholder_addresses_give_the_number_of_galera_members() {
    let text =
        "[mysqld]\nwsrep_cluster_address=gcomm://10.0.#{N}.1,10.0.#{N}.2,10.0.#{N}.3 # a,b\n";
    let case = Case::of("galera-ruby-blanks", &[("my.cnf", text)]);
    assert_eq!(case.running("mariadb").len(), 3);
    assert!(case.guesses().contains(&"mysql-members"));
}

#[test]
fn a_space_in_a_maxscale_name_is_a_guess() {
    for (name, is_guess) in [("the watch", true), ("the-watch", false)] {
        let text = format!(
            "[a]\ntype=server\naddress=a\n[b]\ntype=server\naddress=b\n\
             [{name}]\ntype=monitor\nmodule=galeramon\nservers=a,b\n"
        );
        let case = Case::of("maxscale-names", &[("maxscale.cnf", text)]);
        assert_eq!(case.guesses().contains(&"maxscale-names"), is_guess);
    }
}
