//! `db.properties` of CloudStack.

use super::Format;
use crate::configuration::amount::Unit;
use crate::configuration::syntax::options::{self, PROPERTIES};

pub const FORMAT: Format = Format {
    name: "cloudstack",
    says: "CloudStack db.properties",
    is: |looks| looks.any(&["db.cloud.host", "cluster.node.IP", "db.cloud.username"]),
    read: |source| options::read(source, &PROPERTIES),
    apart: true,
    times: &[
        ("db.cloud.maxWait", Unit::Milliseconds),
        ("db.cloud.secondsBeforeRetryMaster", Unit::Seconds),
        ("db.cloud.secondsBeforeRetrySource", Unit::Seconds),
        ("db.usage.maxWait", Unit::Milliseconds),
    ],
};
