//! /etc/sysconfig/sbd or /etc/default/sbd: fencing by a watchdog, with or without a shared disk.

use super::{Format, plain};
use crate::configuration::amount::Unit;

pub const FORMAT: Format = Format {
    is: |looks| {
        looks.directive(&[
            "SBD_DEVICE",
            "SBD_WATCHDOG_DEV",
            "SBD_WATCHDOG_TIMEOUT",
            "SBD_PACEMAKER",
        ])
    },
    read: plain::environment,
    times: &[("SBD_WATCHDOG_TIMEOUT", Unit::Seconds)],
    ..Format::named("sbd", "SBD settings")
};
