//! Filters that compare names and addresses by the machine that they mean.

use super::language::texts;
use crate::configuration::hints::Hints;
use crate::configuration::machines::{Machines, bare, is_address, is_self, port_of, whole};
use crate::configuration::site::ClusterConfig;
use crate::configuration::syntax::placeholders::is_placeholder;
use minijinja::{Environment, Value};
use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

struct Identity {
    machines: Machines,
    /// The machine of each host, by its name.
    hosts: BTreeMap<String, usize>,
}

/// Adds `machine`, `among`, `absent_from`, `endpoints`, `port` and the tests `local` and `address`.
pub(super) fn add_filters(
    environment: &mut Environment<'static>,
    site: &ClusterConfig,
    hints: &Hints,
) {
    let machines = Machines::with_hints(site, hints);
    let hosts = (site.hosts.iter().enumerate())
        .map(|(index, host)| (host.name.clone(), machines.of_host(index)))
        .collect();
    let shared = Arc::new(Identity { machines, hosts });
    let identity = Arc::clone(&shared);
    environment.add_filter("machine", move |who: Value| identity.key(&who.to_string()));
    let identity = Arc::clone(&shared);
    environment.add_filter("among", move |names: Value, list: Value| {
        identity.partition(texts(&names), &texts(&list)).0
    });
    environment.add_filter("absent_from", move |names: Value, list: Value| {
        shared.absent(texts(&names), &texts(&list))
    });
    environment.add_filter("endpoints", |lists: Value| endpoints(&texts(&lists)));
    environment.add_filter("port", |who: Value| {
        port_of(&who.to_string()).map_or(Value::UNDEFINED, Value::from)
    });
    environment.add_test("local", |who: Value| {
        who.is_true() && is_self(&who.to_string())
    });
    environment.add_test("address", |who: Value| is_address(&who.to_string()));
}

impl Identity {
    fn find(&self, who: &str) -> Option<usize> {
        let of_host = self.hosts.get(who).copied();
        of_host.or_else(|| self.machines.find(who))
    }

    /// A text that is equal for all names of a machine and of the instances on it.
    fn key(&self, who: &str) -> String {
        match self.find(who) {
            Some(machine) => format!("#{}", self.machines.physical(machine)),
            None => whole(who),
        }
    }

    fn has_files(&self, who: &str) -> bool {
        self.find(who)
            .is_some_and(|machine| self.machines.get(machine).host.is_some())
    }

    /// The names that mean a machine of the list, and the others.
    fn partition(&self, names: Vec<String>, list: &[String]) -> (Vec<String>, Vec<String>) {
        let listed = BTreeSet::from_iter(list.iter().map(|who| self.key(who)));
        let names = names.into_iter().filter(|who| !is_self(who));
        names.partition(|who| listed.contains(&self.key(who)))
    }

    /// The members that a list certainly omits. A list with none of them is about another cluster.
    fn absent(&self, members: Vec<String>, list: &[String]) -> Vec<String> {
        let all = || members.iter().chain(list);
        if all().any(|who| is_self(who) || is_placeholder(who) || who.starts_with('(')) {
            return Vec::new();
        }
        // A label beside a mistyped address makes it an alias, so addresses are compared as written.
        if all().all(|who| is_address(who)) {
            let listed = BTreeSet::from_iter(list.iter().map(|who| bare(who)));
            let members = BTreeSet::from_iter(members.iter().map(|who| bare(who)));
            if !listed.is_disjoint(&members) {
                return members.difference(&listed).cloned().collect();
            }
        }
        // An entry that cannot be identified may be another name of any member.
        let (_, unmatched) = self.partition(list.to_vec(), &members);
        let (present, absent) = self.partition(members, list);
        if present.is_empty() || !unmatched.iter().all(|who| self.has_files(who)) {
            return Vec::new();
        }
        Vec::from_iter(BTreeSet::from_iter(absent.iter().map(|who| bare(who))))
    }
}

/// The `HOST:PORT` entries of lists such as `a=http://a:2380,b=http://b:2380` or `scheme://a,b?option`.
fn endpoints(lists: &[String]) -> Vec<String> {
    let lists = lists.iter().filter_map(|list| list.split('?').next());
    let entries = lists.flat_map(|list| list.split([',', ' ', '\n', '\'', '"']));
    entries
        .filter_map(|entry| entry.rsplit("://").next()?.rsplit(['=', '@']).next())
        .filter(|entry| entry.contains(char::is_alphanumeric) || is_placeholder(entry))
        .map(str::to_owned)
        .collect()
}
