//! nutcracker.yml: a `pool` for each top-level key, with its `servers` as `HOST:PORT`.

use super::{Format, Reading};
use crate::configuration::source::Source;
use crate::configuration::syntax::yaml;
use std::sync::Arc;

/// Files with pools of memcached alone are not read.
pub const FORMAT: Format = Format {
    is: |looks| looks.all(&["listen", "servers"]) && looks.text.contains(" redis: true"),
    read,
    apart: true,
    ..Format::named("twemproxy", "nutcracker.yml")
};

/// The address in `HOST:PORT:WEIGHT NAME`.
pub fn address(server: &str) -> &str {
    let word = server.split_whitespace().next().unwrap_or_default();
    word.rsplit_once(':')
        .filter(|(address, _)| address.contains(':'))
        .map_or(word, |(address, _)| address)
}

fn read(source: &Arc<Source>) -> Reading {
    let (mut pools, problems) = yaml::read(source);
    for pool in &mut pools {
        pool.name = std::mem::replace(&mut pool.key, "pool".to_owned());
        for server in pool.items.iter_mut().filter(|item| item.is("servers")) {
            server.value = address(&server.value).to_owned();
        }
    }
    (pools, problems)
}
