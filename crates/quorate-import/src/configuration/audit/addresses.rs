//! IPv4 addresses that are mistyped, in any format, or outside a network.

use super::keywords::UNFIT;
use super::{Finding, Severity};
use crate::configuration::secret::is_secret_key;
use crate::configuration::site::ClusterConfig;
use crate::configuration::syntax::shape::contains_any;
use std::collections::BTreeSet;
use std::net::Ipv4Addr;

pub(super) const MALFORMED: &str =
    "malformed IPv4 address: it is rejected, or does not reach the intended host";

/// One finding for each mistyped address of a file. The message does not repeat the value.
pub(super) fn findings(site: &ClusterConfig) -> Vec<Finding> {
    let (mut found, mut seen) = (Vec::new(), BTreeSet::new());
    for file in site.files() {
        file.root.walk(&mut |_, item| {
            if let Some(address) = mistyped(&item.value).or_else(|| mistyped(&item.name))
                && !is_secret_key(&item.key)
                && !contains_any(&item.key.to_lowercase(), &["image", "version", "tag"])
                && seen.insert((&item.place.source.path, address))
            {
                found.push(Finding {
                    code: UNFIT.to_owned(),
                    severity: Severity::Warning,
                    place: item.place.clone(),
                    message: MALFORMED.to_owned(),
                    write: "four numbers from 0 to 255".to_owned(),
                    mended_by: None,
                    about_data: false,
                });
            }
        });
    }
    found
}

/// The IPv4 addresses that are in none of the networks. Empty if a network is not `ADDRESS/BITS`.
pub(super) fn outside(mut addresses: Vec<String>, networks: Vec<String>) -> Vec<String> {
    let number = |text: &str| text.parse::<Ipv4Addr>().ok().map(u32::from);
    let excludes = |network: &str, address: &str| {
        let (base, bits) = network.split_once('/')?;
        Some((number(base)? ^ number(address)?).leading_zeros() < bits.parse::<u32>().ok()?)
    };
    addresses.retain(|one| {
        networks
            .iter()
            .all(|network| excludes(network, one) == Some(true))
    });
    addresses
}

/// Only private ranges count: other numbers may be versions, or addresses that were disguised.
fn mistyped(text: &str) -> Option<&str> {
    let mut words = text.split([' ', '\n', ',', ';', '=', '@', '/', '"', '\'']);
    let is_list = text
        .split(',')
        .any(|word| word.trim().parse::<Ipv4Addr>().is_ok());
    words.find_map(|word| {
        let (host, port) = word.split_once(':').unwrap_or((word, ""));
        let numbers = host.split('.').map(|part| part.parse().ok());
        let numbers: Vec<u16> = numbers.collect::<Option<_>>()?;
        let is_private = matches!(numbers[..], [10, ..] | [172, 16..=31, ..] | [192, 168, ..]);
        let is_wrong = match numbers.len() {
            3 => port.starts_with(|c: char| c.is_ascii_digit()) || is_list && text.contains("://"),
            4 => numbers.iter().any(|number| *number > 255),
            5 => true,
            _ => false,
        };
        (is_private && is_wrong).then_some(host)
    })
}

/// Those of `PROTOCOL` or `PORT/PROTOCOL` that the rules of a firewall drop, from each of `peers` or,
/// without any, from everywhere.
pub(super) fn blocked(
    mut traffic: Vec<String>,
    rules: Vec<String>,
    peers: Vec<String>,
) -> Vec<String> {
    const MAX_CHECKED: usize = 64;
    traffic.truncate(MAX_CHECKED);
    traffic.retain(|one| {
        let first = rules
            .iter()
            .find(|rule| *rule != "default" && applies(rule, one, &peers));
        first.map_or_else(
            || rules.iter().any(|rule| rule == "default"),
            |rule| rule.starts_with("drop"),
        )
    });
    traffic
}

fn applies(rule: &str, traffic: &str, peers: &[String]) -> bool {
    let (port, protocol) = traffic.split_once('/').unwrap_or(("", traffic));
    let mut lists = rule.split(' ').skip(1);
    let mut next_has = |fits: &dyn Fn(&str) -> bool| {
        lists
            .next()
            .is_none_or(|list| list.is_empty() || list.split(',').any(fits))
    };
    let number = |text: &str| text.parse::<u16>().ok();
    next_has(&|one| one == protocol)
        && next_has(&|range| {
            let (low, high) = range.split_once([':', '-']).unwrap_or((range, range));
            (number(low)..=number(high)).contains(&number(port))
        })
        && next_has(&|source| {
            let length = if source.contains('/') { "" } else { "/32" };
            peers.is_empty()
                || outside(peers.to_vec(), vec![format!("{source}{length}")]).len() < peers.len()
        })
}
