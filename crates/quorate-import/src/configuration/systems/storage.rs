//! Network file systems that the machines of a service mount.

use super::descriptor::{Role, System};
use super::{ensemble, has_role};
use crate::configuration::draft::Draft;
use crate::configuration::formats::plain::FSTAB;
use crate::configuration::intake::is_in_etc;
use crate::configuration::item::Item;
use crate::configuration::limits::Limited;
use crate::configuration::machines::{bare, is_address, is_self};
use crate::configuration::site::{File, Host};
use crate::configuration::source::{Place, Source};
use crate::configuration::syntax::shape::{Shape, is_among};
use crate::configuration::syntax::shell;
use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

pub const SYSTEM: System = System {
    from_script,
    ..System::named("fstab")
};

/// The limit on the network mounts of one host.
const MAX_MOUNTS: usize = 16;
/// Words in the paths of mounts that no service waits for.
const INCIDENTAL: &str = "backup backups archive archives dump dumps iso repo log logs";
/// Network file systems whose servers are not simulated.
const UNMODELLED: &str = "lustre beegfs gpfs ceph cifs";

fn part<'a>(mount: &'a Item, key: &str) -> &'a str {
    mount.text(key).unwrap_or_default()
}

/// The network file systems that a host mounts by itself.
pub fn mounts(host: &Host) -> impl Iterator<Item = &Item> {
    let is_remote = |mount: &&Item| {
        let (kind, options) = (part(mount, "type"), part(mount, "options"));
        let is_modelled = is_among(kind, "nfs nfs4 glusterfs") && part(mount, "what").contains(':');
        (is_modelled || is_among(kind, UNMODELLED))
            && (!options.contains("noauto") || options.contains("automount"))
    };
    host.items("fstab")
        .filter(is_remote)
        .at_most(MAX_MOUNTS, "network mounts of a host")
}

/// The condition that a virtual IP of the scenario answers; none if `name` is not one.
pub fn behind_address(draft: &Draft<'_>, name: &str) -> Option<String> {
    let known = draft.machines.find(name);
    let is_it = |one: &String| {
        bare(one) == bare(name) || known.is_some() && draft.machines.find(one) == known
    };
    let offered = draft.offered.iter().find(|(address, _)| is_it(address));
    offered.map(|(_, up)| up.clone()).or_else(|| {
        let address = draft
            .addresses
            .iter()
            .find(|one| one.addresses.iter().any(is_it))?;
        Some(format!(
            "any({} & node.running & net.clients)",
            address.signal
        ))
    })
}

/// The condition that the NFS server in a setting works; none if it is outside the scenario.
pub fn nfs_server(draft: &mut Draft<'_>, setting: &Item) -> Option<String> {
    let name = setting
        .value
        .split(":/")
        .next()
        .filter(|name| !is_self(name))?;
    if let Some(up) = behind_address(draft, name) {
        return Some(up);
    }
    let stated = draft.stated_members("nfs", &[]).unwrap_or_default();
    let is_shown = draft.machines.find(name).is_some_and(|one| {
        draft.takes_part(one) || draft.machines.get(one).host.is_some() || stated.contains(&one)
    });
    // A server that is missing among copies of hosts is often a redundant appliance.
    let path = &setting.place.source.path;
    if !is_shown && (is_in_etc(path) || !ensemble::is_literal(name) || name.contains(".efs.")) {
        ensemble::assume_at_line(draft, "nfs-external", setting);
        return None;
    }
    let is_unknown = is_address(name) && draft.machines.find(name).is_none();
    let machine = draft.machines.meet(name, 0);
    let node = draft.machines.get(machine).name.clone();
    setting.used(format!("node.{node}"));
    if is_unknown {
        draft.assume_about("nfs-address", node);
        draft.mark_guessed(&[machine], "nfs");
    }
    draft.role(machine, "nfs", "server");
    draft.withdraw_unread("NFS server");
    draft.assume_that("nfs-server");
    Some(draft.reachable("node.running", &[machine]))
}

/// The condition that a mounted file system works.
pub fn available(draft: &mut Draft<'_>, mount: &Item) -> Option<String> {
    let source = mount.get("what")?;
    if part(mount, "type").starts_with("nfs") {
        return nfs_server(draft, source);
    }
    if is_among(part(mount, "type"), UNMODELLED) {
        ensemble::assume_at_line(draft, "storage-external", source);
        return None;
    }
    let volume = source
        .value
        .rsplit(':')
        .next()?
        .split('/')
        .find(|one| !one.is_empty())?;
    draft.volumes.get(volume).cloned()
}

/// The conditions of the `wanted` mount points that at least half of these machines have.
/// A host that lacks a mount by mistake must not free the service from its server.
pub fn mounted_by(
    draft: &mut Draft<'_>,
    machines: &[usize],
    wanted: impl Fn(&str) -> bool,
) -> BTreeSet<String> {
    let site = draft.site;
    // A file of no particular host may be that of each.
    let hosts = Vec::from_iter(site.with("fstab").filter(|(place, host)| {
        host.name.is_empty() || machines.contains(&draft.machines.of_host(*place))
    }));
    let mut by_path: BTreeMap<&str, Vec<(usize, &Item)>> = BTreeMap::new();
    for (place, host) in &hosts {
        for mount in mounts(host).filter(|one| wanted(part(one, "where"))) {
            let path = part(mount, "where").trim_end_matches('/');
            by_path.entry(path).or_default().push((*place, mount));
        }
    }
    let mut needed = BTreeSet::new();
    for copies in by_path.values() {
        let (_, first) = copies[0];
        let server = ensemble::known(draft, part(first, "what"));
        let places = BTreeSet::from_iter(copies.iter().map(|(place, _)| *place));
        let lacks = |place: usize| {
            !places.contains(&place) && server != Some(draft.machines.of_host(place))
        };
        let lacking = hosts.iter().filter(|(place, _)| lacks(*place)).count();
        if lacking > places.len() {
            continue;
        }
        let sources = BTreeMap::from_iter(copies.iter().map(|(_, one)| (part(one, "what"), *one)));
        let each = BTreeSet::from_iter(sources.values().filter_map(|one| available(draft, one)));
        if each.len() > 1 || lacking > 0 && !each.is_empty() {
            ensemble::assume_at_line(draft, "mounts-differ", first);
        }
        needed.extend(each);
    }
    needed
}

/// Whether a mount point may hold the data of a service.
pub fn is_essential(path: &str) -> bool {
    !path
        .split(['/', '-', '_'])
        .any(|word| is_among(word, INCIDENTAL))
}

/// What the web servers or managed nodes in the condition of a service mount.
pub fn needed_mounts(draft: &mut Draft<'_>, up: &str) -> Vec<String> {
    let signals = Vec::from_iter(
        up.split([' ', '(', ')'])
            .filter_map(|word| word.split_once('.')),
    );
    let serves = |name: &str| match has_role(name, Role::ClusterManager) {
        true => signals.iter().any(|(owner, _)| *owner == name),
        false => {
            (has_role(name, Role::WebServer) || name.starts_with("application"))
                && signals.contains(&("proc", name))
        }
    };
    let tiers = Vec::from_iter(
        draft
            .processes
            .iter()
            .filter(|one| serves(&one.name))
            .cloned(),
    );
    let mut all: Vec<String> = Vec::new();
    for tier in tiers {
        let machines = Vec::from_iter(tier.machines);
        for needed in mounted_by(draft, &machines, |path| {
            is_essential(path) && path != "/home"
        }) {
            if !up.contains(&needed) && !all.iter().any(|known| known.contains(&needed)) {
                draft.assume_about("mount-needed", &tier.name);
                all.push(needed);
            }
        }
    }
    all
}

/// `mount -t nfs SERVER:/PATH FOLDER`, as a line of fstab.
fn from_script(script: &Arc<Source>) -> Vec<File> {
    if !script.text.contains("mount ") || script.shape() != Shape::Script {
        return Vec::new();
    }
    let mut found = Vec::new();
    for line in shell::of(script) {
        let words = line.iter().map(|word| word.text.as_str());
        let words = Vec::from_iter(words.skip_while(|word| *word == "sudo"));
        let is_other_type = |pair: &[&str]| pair[0] == "-t" && !pair[1].starts_with("nfs");
        if words.first() == Some(&"mount")
            && !words.windows(2).any(is_other_type)
            && let Some(pair) = words.windows(2).find(|pair| pair[0].contains(":/"))
        {
            let place = Place::new(script, line[0].span.clone());
            let parts = [("what", pair[0]), ("where", pair[1]), ("type", "nfs")];
            let parts = parts.map(|(key, value)| Item::at(key, value, &place));
            found.push(Item::at("mount", "", &place).with(parts.into()));
        }
    }
    let place = found.first().map(|mount| mount.place.clone());
    Vec::from_iter(place.map(|place| File::derived(&FSTAB, &place, found)))
}
