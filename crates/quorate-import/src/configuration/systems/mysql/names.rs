//! What the names of machines suggest, where no setting decides.

use super::peers::MAX_PEERS;
use crate::configuration::limits::Limited;
use crate::configuration::site::ClusterConfig;
use crate::configuration::syntax::shape::{contains_any, is_among};

/// Whether a name has one of these words. Digits separate words.
pub fn has_word(name: &str, words: &str) -> bool {
    name.split(|c: char| !c.is_alphabetic())
        .any(|word| is_among(word, words))
}

pub fn is_replica(name: &str) -> bool {
    let name = name.to_lowercase().replace("replication", "");
    contains_any(&name, &["slave", "replica", "secondary", "standby"])
        || has_word(&name, "read reader follower")
}

pub fn is_primary(name: &str) -> bool {
    !is_replica(name)
        && (name.contains("master") || has_word(name, "master primary source write writer leader"))
}

/// The names in hosts files, inventories and the Vagrantfile that pass a test.
pub fn in_host_lists(site: &ClusterConfig, test: impl Fn(&str) -> bool) -> Vec<&str> {
    let entries = site.items("hosts");
    entries
        .filter_map(|one| one.words().chain([one.name.as_str()]).find(|who| test(who)))
        .at_most(MAX_PEERS, "MySQL servers")
        .collect()
}
