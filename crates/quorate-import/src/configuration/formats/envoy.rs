//! The static configuration of Envoy.

use super::{Format, Looks};
use crate::configuration::syntax::yaml;

pub const FORMAT: Format = Format {
    is: |looks: &Looks<'_>| looks.key(&["static_resources"]),
    read: yaml::read,
    apart: true,
    ..Format::named("envoy", "envoy.yaml")
};
