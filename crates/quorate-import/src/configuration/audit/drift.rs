//! Configuration drift: a setting that one host has differently from all its peers.

use super::rules::DRIFT;
use super::{Finding, Rules, Severity, context};
use crate::configuration::container::words_of;
use crate::configuration::disclosure;
use crate::configuration::intake::{abridged, folder, is_in_etc};
use crate::configuration::item::Item;
use crate::configuration::secret::is_secret;
use crate::configuration::site::{ClusterConfig, File};
use crate::configuration::source::file_name;
use crate::configuration::syntax::shape::{Shape, is_among};
use std::collections::{BTreeMap, BTreeSet};
use std::net::IpAddr;

/// A host with more differences has another role or belongs to another cluster.
const MAX_DIFFERENCES: usize = 4;
/// Files of one name are sorted into at most this many groups of peers.
const MAX_GROUPS: usize = 16;

/// The settings of one file by path, without those that each member has its own value of.
struct Member<'a> {
    file: &'a File,
    settings: BTreeMap<String, Setting<'a>>,
}

/// The items at one path by their masked value, and whether each may be printed.
type Setting<'a> = BTreeMap<String, (&'a Item, bool)>;

/// A setting of `odd` that differs from that of `usual`, with which all other peers agree.
struct Difference<'a> {
    path: &'a str,
    odd: &'a Member<'a>,
    usual: &'a Member<'a>,
}

/// The differences that none of the `known` findings is about.
pub(super) fn findings(site: &ClusterConfig, rules: &Rules, known: &[Finding]) -> Vec<Finding> {
    let hosts = BTreeSet::from_iter(
        site.hosts
            .iter()
            .filter_map(|host| host.name.split(['.', '@']).next()),
    );
    let (mut by_name, mut seen) = (BTreeMap::<_, Vec<Vec<Member<'_>>>>::new(), BTreeSet::new());
    for file in site.files() {
        let source = &file.root.place.source;
        let is_plain = source.installed_path() == source.path
            && matches!(source.shape(), Shape::Lines | Shape::Yaml);
        if !is_plain
            || !file.problems.is_empty()
            || is_among(file.format.name, &rules.drift.ignored_formats)
            || !seen.insert(file.path())
        {
            continue;
        }
        let drop_ins = Some(file_name(folder(file.path()))).filter(|name| name.ends_with(".d"));
        // A repository may name each file after its machine. Instances on one machine differ in their ports.
        let name =
            (is_in_etc(file.path()) || file.format.name == "systemd" || source.host.contains('@'))
                .then(|| source.name());
        let groups = by_name
            .entry((file.format.name, drop_ins, name, shard(file, rules)))
            .or_default();
        let member = Member::of(file, rules, &hosts);
        match groups.iter().position(|group| group[0].resembles(&member)) {
            Some(at) => groups[at].push(member),
            None if groups.len() < MAX_GROUPS => groups.push(vec![member]),
            None => {}
        }
    }
    let mut by_path = BTreeMap::<_, Vec<_>>::new();
    for one in known {
        by_path
            .entry(one.place.source.path.as_str())
            .or_default()
            .push(one);
    }
    let mut found = Vec::new();
    for peers in by_name.values().flatten() {
        let new = differences(peers).filter(|one| !one.is_reported(&by_path));
        found.extend(new.map(|one| one.finding(peers)));
    }
    found
}

/// The name of the shard that a file belongs to, if its system has shards.
fn shard<'a>(file: &'a File, rules: &Rules) -> Option<&'a str> {
    let mut found = None;
    file.root.walk(&mut |_, item| {
        if is_among(&item.key, &rules.drift.shard_names) {
            found = Some(item.value.as_str());
        }
    });
    found
}

impl<'a> Member<'a> {
    fn of(file: &'a File, rules: &Rules, hosts: &BTreeSet<&str>) -> Member<'a> {
        let mut settings = BTreeMap::<_, Setting<'_>>::new();
        disclosure::walk(&file.root, &mut |path, item, is_public| {
            if item.items.is_empty()
                && !is_secret(path, item)
                && !rules
                    .drift
                    .ignores(&context::key(path), &context::key(&item.key))
            {
                let setting = settings.entry(path.to_owned()).or_default();
                setting.insert(masked(&item.value, hosts).to_lowercase(), (item, is_public));
            }
        });
        Member { file, settings }
    }

    fn host(&self) -> &str {
        &self.file.root.place.source.host
    }

    fn values(&self, path: &str) -> Vec<&String> {
        self.settings
            .get(path)
            .into_iter()
            .flat_map(BTreeMap::keys)
            .collect()
    }

    /// Whether they are on different hosts and agree on two thirds of their settings.
    fn resembles(&self, other: &Member<'_>) -> bool {
        let same = other
            .settings
            .keys()
            .filter(|path| self.values(path) == other.values(path));
        self.host() != other.host()
            && 3 * same.count() >= 2 * self.settings.len().max(other.settings.len())
    }

    /// An item at this path whose value the other lacks.
    fn unlike(&self, other: &Member<'_>, path: &str) -> Option<(&'a Item, bool)> {
        let is_shared = |value: &str| {
            other
                .settings
                .get(path)
                .is_some_and(|all| all.contains_key(value))
        };
        self.settings
            .get(path)?
            .iter()
            .find(|(value, _)| !is_shared(value))
            .map(|(_, found)| *found)
    }
}

/// A text with `*` for addresses and host names, in which peers differ by design.
fn masked(text: &str, hosts: &BTreeSet<&str>) -> String {
    let is_in_word = |c: char| c.is_alphanumeric() || "-_.".contains(c);
    let mut result = String::new();
    for part in text.split_inclusive(|c| !is_in_word(c)) {
        let word = part.trim_end_matches(|c| !is_in_word(c));
        let is_own = |name: &str| {
            !name.is_empty() && hosts.contains(name)
                || words_of(name).any(|one| hosts.contains(one))
        };
        let is_masked = match word.parse::<IpAddr>() {
            Ok(address) => !address.is_loopback(),
            Err(_) => word.split('.').any(is_own),
        };
        result.extend([
            if is_masked { "*" } else { word },
            part[word.len()..].trim_matches(['"', '\'']),
        ]);
    }
    Vec::from_iter(result.split_whitespace()).join(" ")
}

fn differences<'a>(peers: &'a [Member<'a>]) -> impl Iterator<Item = Difference<'a>> {
    let mut by_file = BTreeMap::<_, Vec<_>>::new();
    for path in BTreeSet::from_iter(peers.iter().flat_map(|one| one.settings.keys())) {
        let (same, others): (Vec<_>, Vec<_>) = peers
            .iter()
            .partition(|one| one.values(path) == peers[0].values(path));
        let (odd, usual) = match (&same[..], &others[..]) {
            ([usual, ..], [odd]) => (odd, usual),
            ([odd], [usual, rest @ ..])
                if rest
                    .iter()
                    .all(|one| one.values(path) == usual.values(path)) =>
            {
                (odd, usual)
            }
            _ => continue,
        };
        by_file
            .entry(odd.file.path())
            .or_default()
            .push(Difference { path, odd, usual });
    }
    by_file
        .into_values()
        .filter(|all| all.len() <= MAX_DIFFERENCES)
        .flatten()
}

impl Difference<'_> {
    /// What only the odd host has, and what only its peers have.
    fn items(&self) -> [Option<(&Item, bool)>; 2] {
        [
            self.odd.unlike(self.usual, self.path),
            self.usual.unlike(self.odd, self.path),
        ]
    }

    /// Whether a rule that tells the two files apart points at the setting or names it.
    fn is_reported(&self, known: &BTreeMap<&str, Vec<&Finding>>) -> bool {
        let items = Vec::from_iter(self.items().into_iter().flatten().map(|(item, _)| item));
        let about = |member: &Member<'_>| {
            let own = items
                .iter()
                .map(|item| &item.place.source)
                .find(|source| source.host == member.host());
            let all = known.get(own.map_or(member.file.path(), |source| &source.path));
            let all = all
                .into_iter()
                .flatten()
                .filter(|one| items.iter().any(|item| is_about(one, item)));
            BTreeSet::from_iter(all.map(|one| (&one.code, &one.message)))
        };
        about(self.odd) != about(self.usual)
    }

    fn finding(&self, peers: &[Member<'_>]) -> Finding {
        let (host, path, items) = (self.odd.host(), self.path, self.items());
        let others = abridged(
            peers
                .iter()
                .map(Member::host)
                .filter(|name| *name != host)
                .map(str::to_owned)
                .collect(),
        );
        let what = match items {
            [Some((own, true)), Some((usual, true))] => format!(
                "is `{}` on {host}, but `{}` on {others}",
                own.value, usual.value
            ),
            [Some(_), Some(_)] => format!("on {host} differs from that on {others}"),
            [Some(_), None] => format!("is set like this on {host}, but not on {others}"),
            [None, _] => format!("is set like this on {others}, but not on {host}"),
        };
        let item = items[0]
            .or(items[1])
            .map_or(&self.odd.file.root, |(item, _)| item);
        Finding {
            code: DRIFT.to_owned(),
            severity: Severity::Note,
            place: item.place.clone(),
            message: format!("configuration drift: `{path}` {what}"),
            write: "the same on all of these hosts, unless the difference is intended".to_owned(),
            mended_by: None,
            about_data: false,
        }
    }
}

fn is_about(finding: &Finding, item: &Item) -> bool {
    let (place, key) = (&finding.place, context::key(&item.key));
    place.source.path == item.place.source.path && place.line() == item.place.line()
        || [&finding.message, &finding.write]
            .iter()
            .any(|text| context::key(text).contains(&key))
}
