//! The YAML file and the environment file of etcd.

use super::plain::environment;
use super::{Format, Looks};
use crate::configuration::amount::Unit;
use crate::configuration::syntax::yaml;

pub const YAML: Format = Format {
    name: "etcd",
    says: "etcd configuration",
    is: |looks: &Looks<'_>| {
        let own = [
            "initial-cluster",
            "listen-peer-urls",
            "initial-advertise-peer-urls",
        ];
        looks.key(&own) && looks.key(&["name", "data-dir"])
    },
    read: yaml::read,
    apart: true,
    times: &[
        ("heartbeat-interval", Unit::Milliseconds),
        ("election-timeout", Unit::Milliseconds),
    ],
};

pub const ENVIRONMENT: Format = Format {
    name: "etcd",
    says: "etcd environment file",
    is: |looks| looks.directive(&["ETCD_NAME", "ETCD_INITIAL_CLUSTER", "ETCD_DATA_DIR"]),
    read: environment,
    apart: true,
    times: &[
        ("ETCD_HEARTBEAT_INTERVAL", Unit::Milliseconds),
        ("ETCD_ELECTION_TIMEOUT", Unit::Milliseconds),
    ],
};
