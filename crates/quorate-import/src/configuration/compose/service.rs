//! From a service of a Compose file to its containers.

use super::mounts::Mounts;
use super::project::{Project, add_defaults, size};
use crate::configuration::container::{Container, embedded, programs_in, split, words_of};
use crate::configuration::file::File;
use crate::configuration::formats::compose::{self, AUXILIARY, BASE_IMAGE, SERVICE};
use crate::configuration::item::Item;
use crate::configuration::limits::Limited;
use crate::configuration::source::{Source, file_name};
use crate::configuration::{scripts, systems};
use crate::data::import::{self, Containers};
use std::collections::BTreeSet;
use std::sync::Arc;

/// The containers of one service.
pub const MAX_REPLICAS: usize = 64;
/// The variables of one container. Each lookup compares all of them.
const MAX_VARIABLES: usize = 2000;

/// The services among which the owner of shared variables is sought.
const MAX_OWNERS: usize = 64;

/// One container: its settings in the Compose file, and the files of its daemons.
pub struct Member {
    pub item: Item,
    pub files: Vec<File>,
    /// A start script whose settings may be misread.
    pub unevaluated: Option<String>,
}

impl Member {
    pub fn is_auxiliary(&self) -> bool {
        self.item.get(AUXILIARY).is_some()
    }

    /// Gives it another name than that of its service.
    pub fn rename(item: &mut Item, name: String) {
        let service = std::mem::replace(&mut item.name, name);
        if item.get(SERVICE).is_none() {
            item.items.push(Item::at(SERVICE, &service, &item.place));
        }
    }
}

/// The setting with the number of containers of a service.
pub fn replicas(service: &Item) -> Option<&Item> {
    service
        .below(&["deploy", "replicas"])
        .or(service.get("scale"))
}

/// The containers of a service; `is_job` if another waits for it to finish.
pub fn members(
    mounts: &mut Mounts<'_>,
    project: &Project,
    service: &Item,
    is_job: bool,
) -> Vec<Member> {
    let image = mounts.image(service, &project.services);
    let mut service = service.clone();
    add_defaults(&mut service, image.variables.clone());
    // An entrypoint of the service discards the image's command too.
    let is_inherited = |item: &&Item| {
        service
            .get("entrypoint")
            .or(service.get(&item.key))
            .is_none()
    };
    let inherited: Vec<Item> = image.start.iter().filter(is_inherited).cloned().collect();
    service.items.extend(inherited);
    if !image.base.is_empty() {
        service
            .items
            .push(Item::at(BASE_IMAGE, &image.base, &service.place));
    }
    let count = replicas(&service)
        .and_then(|item| item.value.parse().ok())
        .unwrap_or(1);
    let mut found = Vec::new();
    for slot in 1..=MAX_REPLICAS.min(count) {
        if !mounts.fits(size(&service)) {
            break;
        }
        let mut item = service.clone();
        if count > 1 {
            Member::rename(&mut item, format!("{}-{slot}", service.name));
        }
        fill_slot(&mut item, &slot.to_string());
        let mut container = container(&item);
        mounts.fill(&mut container, project, &item, &image);
        let mut derived = derive(&mut container);
        derived.retain(|file| {
            !only_shares_variables(&container, &item, file.format.name, &project.services)
        });
        if is_job || is_auxiliary(&container, &item) {
            item.items.push(Item::at(AUXILIARY, "true", &item.place));
            // What it does to the cluster counts, but not what its image would otherwise run.
            (container.command, container.files, container.scripts) = Default::default();
            let idle = systems::from_container(&container);
            derived.retain(|file| idle.iter().all(|one| one.format.name != file.format.name));
        }
        if container.files.is_empty() && derived.is_empty() && compose::proxy(&item).is_some() {
            item.items.extend(upstreams(&container, &project.services));
        }
        let mut files = std::mem::take(&mut container.files);
        for mut file in derived {
            mark_as_variables(&mut file.root);
            add_derived(&mut files, file);
        }
        let storage = super::storage::describe(&container, &item, &image, &files);
        item.items.extend(storage);
        // Each file gets its own copy of the text that it points into.
        files.retain(|file| mounts.fits(size(&file.root) + project.source.text.len()));
        let script = (!files.is_empty())
            .then(|| super::entrypoints::unevaluated(&container))
            .flatten();
        found.push(Member {
            item,
            files,
            unevaluated: script,
        });
    }
    found
}

/// Whether anything but its variables suggests that a container runs a daemon.
fn mentions(container: &Container, daemon: &str) -> bool {
    let system = import::system_in(&[daemon]);
    let names = [container.image_name(), &container.name]
        .into_iter()
        .chain(container.programs());
    let mut words = names.flat_map(|name| name.split(|c: char| !c.is_alphabetic()));
    words.any(|word| word.contains(daemon) || import::system_in(&[word]) == system)
        || container.has_file(daemon)
        || container
            .scripts
            .iter()
            .any(|one| one.text.contains(daemon))
}

/// Whether a container has the variables of a daemon that it does not run, as from a common `.env`:
/// its image is that of another system, or a server with another image has all of them too.
fn only_shares_variables(own: &Container, service: &Item, daemon: &str, all: &[Item]) -> bool {
    let prefix = format!("{}_", daemon.to_uppercase());
    let variables = |one: &Container| -> BTreeSet<(String, String)> {
        let items = one
            .environment
            .iter()
            .filter(|item| item.key.starts_with(&prefix));
        items
            .map(|item| (item.key.clone(), item.value.clone()))
            .collect()
    };
    let shared = variables(own);
    if shared.is_empty() || mentions(own, daemon) {
        return false;
    }
    let is_other_system = service.get("build").or(service.get(BASE_IMAGE)).is_none()
        && import::system_in(&[own.image_name().trim_start_matches("cp-")]).is_some()
        && !import::lists(|lists| &lists.companions, daemon);
    let is_owner = |other: &Item| {
        let server = container(other);
        ["image", "build"]
            .iter()
            .any(|key| other.text(key) != service.text(key))
            && mentions(&server, daemon)
            && !is_auxiliary(&server, other)
            && shared.is_subset(&variables(&server))
    };
    is_other_system || all.iter().take(MAX_OWNERS).any(is_owner)
}

/// The files of the daemons of a service that mounts these files, and its scripts.
pub fn daemon_files(service: &Item, mounted: &[Arc<Source>]) -> (Vec<File>, Vec<Arc<Source>>) {
    let mut container = container(service);
    container.locate_words();
    for source in mounted {
        match File::read(source) {
            Some(file) => container.files.push(file),
            None => {
                // Readers of scripts count lines from the start of the text.
                let padding = "\n".repeat(source.whole().line().saturating_sub(1));
                container
                    .scripts
                    .push(Source::new("", &source.path, padding + &source.text));
            }
        }
    }
    if is_auxiliary(&container, service) {
        container.files = container
            .expanded_scripts()
            .flat_map(|one| systems::from_script(&one))
            .collect();
    } else {
        for file in derive(&mut container) {
            add_derived(&mut container.files, file);
        }
    }
    (container.files, container.scripts)
}

/// The files that would say the same as the variables, command and scripts of a container.
fn derive(container: &mut Container) -> Vec<File> {
    let derived = systems::from_container(container);
    match add_written(container, &derived) {
        true => systems::from_container(container),
        false => derived,
    }
}

/// Adds the files that its scripts write with its own variables, unless a system has read them there.
/// They replace what the same scripts write without variables. Returns whether there are any.
fn add_written(container: &mut Container, derived: &[File]) -> bool {
    let mut written: Vec<File> = container
        .expanded_scripts()
        .flat_map(|script| scripts::written(&script))
        .collect();
    written.retain(|file| {
        let is_alike = |one: &&File| one.format.name == file.format.name;
        let known: BTreeSet<&String> = derived
            .iter()
            .filter(is_alike)
            .flat_map(|one| &one.root.items)
            .map(|item| &item.key)
            .collect();
        container
            .files
            .iter()
            .filter(is_alike)
            .all(|one| one.path() == file.path())
            && !container.is_other_than(file.format.name)
            && file
                .root
                .items
                .iter()
                .any(|item| !known.contains(&item.key))
    });
    written
        .iter_mut()
        .flat_map(|file| &mut file.root.items)
        .for_each(mark_as_variables);
    container.files.retain(|one| {
        written
            .iter()
            .all(|file| file.format.name != one.format.name)
    });
    let is_changed = !written.is_empty();
    container.files.extend(written);
    is_changed
}

/// Swarm's template for the number of a replica.
fn fill_slot(item: &mut Item, slot: &str) {
    item.value = item.value.replace("{{.Task.Slot}}", slot);
    item.items.iter_mut().for_each(|item| fill_slot(item, slot));
}

fn mark_as_variables(item: &mut Item) {
    item.is_from_variable = true;
    item.items.iter_mut().for_each(mark_as_variables);
}

/// Where each file is an instance, variables and flags become part of the container's file.
fn add_derived(files: &mut Vec<File>, derived: File) {
    let mut same = files
        .iter_mut()
        .filter(|file| file.format.name == derived.format.name);
    match (same.next(), same.next()) {
        (Some(file), None) if derived.format.apart => file.root.overlay(derived.root.items),
        _ => files.push(derived),
    }
}

fn container(service: &Item) -> Container {
    let image = service.text(BASE_IMAGE).or(service.text("image"));
    let hostname = service.text("hostname").unwrap_or(&service.name);
    let mut environment = vec![Item::at("HOSTNAME", hostname, &service.place)];
    let variables = service.all("environment").flat_map(|item| &item.items);
    environment.extend(
        variables
            .at_most(MAX_VARIABLES, "variables of a container")
            .cloned(),
    );
    let mut container = Container {
        name: service.name.clone(),
        image: image.unwrap_or_default().to_lowercase(),
        place: service.place.clone(),
        environment,
        command: Vec::new(),
        files: Vec::new(),
        scripts: Vec::new(),
    };
    let (mut has_shell, mut is_script) = (false, false);
    for word in ["entrypoint", "command"]
        .into_iter()
        .flat_map(|key| arguments(service, key))
    {
        if std::mem::take(&mut is_script) {
            let lines = split(&container.expand(&word.value)).join(&";".to_owned());
            let words = lines.iter().flat_map(|text| match text.strip_suffix(';') {
                Some(rest) if !rest.is_empty() && !rest.contains(' ') => vec![rest, ";"],
                _ => vec![text.as_str()],
            });
            container
                .command
                .extend(words.map(|text| Item::at("", text, &word.place)));
            container.scripts.push(embedded(&word));
            has_shell = false;
            continue;
        }
        has_shell |= ["sh", "bash", "ash", "dash"].contains(&file_name(&word.value));
        is_script = has_shell
            && word.value.starts_with('-')
            && !word.value.starts_with("--")
            && word.value.contains('c');
        container.command.push(word);
    }
    // Some clusters are initialised by their health check.
    let check = service.below(&["healthcheck", "test"]);
    container.scripts.extend(check.map(embedded));
    container
}

/// The words of a command, which is a list or a string.
fn arguments(service: &Item, key: &str) -> Vec<Item> {
    let word = |text: &str, item: &Item| Item::at("", text, &item.place);
    match service.get(key) {
        // The place of a string is its key, that of a member of a list is the member.
        Some(item) if item.place.source.text[item.place.span.end..].starts_with(':') => {
            split(&item.value)
                .concat()
                .iter()
                .map(|text| word(text, item))
                .collect()
        }
        _ => service
            .all(key)
            .map(|item| word(&item.value, item))
            .collect(),
    }
}

/// Whether a container sets the cluster up, uses it or watches it, without being a member.
fn is_auxiliary(container: &Container, service: &Item) -> bool {
    let has = |text: &str, list: fn(&Containers) -> &str| {
        words_of(text).any(|word| import::lists(list, word))
    };
    if has(container.image_name(), |lists| &lists.tools) && container.files.is_empty() {
        return true;
    }
    // A script may be mounted under another name.
    let original = |program: &str| {
        let mut volumes = service.all("volumes");
        volumes.find_map(|volume| {
            let mut names = volume.value.split(':').map(file_name);
            let name = names.next().filter(|_| names.next() == Some(program))?;
            container
                .scripts
                .iter()
                .map(|one| one.name())
                .find(|one| *one == name)
        })
    };
    let own = BTreeSet::from_iter(container.programs().map(|one| original(one).unwrap_or(one)));
    let scripts: Vec<_> = (container.scripts.iter())
        .filter(|one| own.contains(one.name()))
        .collect();
    let lines: Vec<Vec<String>> = scripts.iter().flat_map(|one| split(&one.text)).collect();
    let called = lines
        .iter()
        .flat_map(|line| programs_in(line.iter().map(String::as_str)));
    let programs: BTreeSet<&str> = called.chain(own.iter().copied()).collect();
    let is_known = |name: &str| scripts.iter().any(|one| one.name() == name);
    let is_client =
        |name: &&str| import::lists(|lists| &lists.clients, name.trim_end_matches(".sh"));
    let may_serve = |name: &&str| {
        import::lists(|lists| &lists.servers, name.trim_end_matches(".sh"))
            || name.contains("entrypoint") && !is_known(name)
    };
    let has_only_flags = container
        .command
        .first()
        .is_none_or(|word| word.value.starts_with('-'));
    let is_job = has(&container.name.to_lowercase(), |lists| &lists.jobs);
    let listens = service.get("ports").is_some() && !(is_job && own.iter().any(is_client));
    if has_only_flags || listens || programs.iter().any(may_serve) {
        return false;
    }
    let is_opaque = |name: &&str| {
        (name.ends_with(".sh") || name.starts_with('$')) && !is_known(name) && !is_client(name)
    };
    is_job || programs.iter().any(is_client) && !programs.iter().any(is_opaque)
}

/// The services that the files, variables and command of a proxy name, whatever their syntax.
fn upstreams(container: &Container, all: &[Item]) -> Vec<Item> {
    let others = all.iter().filter(|one| one.name != container.name);
    let names = BTreeSet::from_iter(others.flat_map(compose::names));
    let values = container
        .environment
        .iter()
        .chain(&container.command)
        .map(|item| item.value.as_str());
    let lines = container
        .scripts
        .iter()
        .flat_map(|one| one.text.lines())
        .chain(values);
    let words: Vec<&str> = lines
        .filter(|line| !line.trim_start().starts_with(['#', ';']))
        .flat_map(|line| line.split(|c: char| !c.is_alphanumeric() && !"._-".contains(c)))
        .filter(|word| !word.is_empty() && !["port", "port_value"].contains(word))
        .chain([""])
        .collect();
    let named = words.windows(2).filter(|pair| names.contains(pair[0]));
    let found = BTreeSet::from_iter(named.map(|pair| match pair[1].parse::<u16>() {
        Ok(port) => format!("{}:{port}", pair[0]),
        Err(_) => pair[0].to_owned(),
    }));
    found
        .iter()
        .at_most(compose::MAX_SERVICES, "servers of a proxy")
        .map(|one| Item::at(compose::UPSTREAM, one, &container.place))
        .collect()
}
