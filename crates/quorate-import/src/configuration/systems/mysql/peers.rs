//! Lists of addresses in one setting.

use crate::configuration::item::Item;
use crate::configuration::limits::Limited;

/// The limit on the addresses that are read from one list.
pub const MAX_PEERS: usize = 256;

/// The addresses in `gcomm://a,b?options` or `a:1,b:1`.
pub fn peers(item: &Item) -> Vec<&str> {
    let list = item
        .value
        .trim_start_matches("gcomm://")
        .split('?')
        .next()
        .unwrap_or_default();
    list.split(',')
        .map(|who| who.trim().trim_start_matches("mysql://"))
        .filter(|who| !who.is_empty())
        .at_most(MAX_PEERS, "MySQL servers")
        .collect()
}
