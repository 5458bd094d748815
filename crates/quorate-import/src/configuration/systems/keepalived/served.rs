//! What runs behind a virtual IP if neither a daemon's file nor a health check says so.

use crate::configuration::draft::Draft;
use crate::configuration::intake::{Intake, is_in_etc};
use crate::configuration::item::Item;
use crate::configuration::source::Source;
use crate::configuration::syntax::shape::{Shape, is_among};
use crate::configuration::systems::descriptor::Role;
use crate::configuration::systems::{has_role, pools, processes};
use std::collections::{BTreeMap, BTreeSet};

/// The key under which a `vrrp_instance` holds the program that is installed beside it.
const INSTALLED: &str = "installed_beside";

/// Commands that serve an application without a web server.
const APPLICATION_SERVERS: &str = "http.server SimpleHTTPServer gunicorn uvicorn flask tomcat";

/// Adds [`INSTALLED`] where the other files show one balancer, or else one web server or an application.
pub fn attach(intake: &mut Intake<'_>) {
    let tree = intake.tree;
    let has_balancer = intake.has("haproxy");
    let files = Vec::from_iter(
        intake
            .files
            .iter_mut()
            .filter(|file| file.format.name == "keepalived"),
    );
    if files.is_empty() {
        return;
    }
    // A copy of /etc speaks only for its host.
    let scope = |source: &Source| is_in_etc(&source.path).then(|| source.host.clone());
    let mut programs: BTreeMap<Option<String>, BTreeSet<&str>> = BTreeMap::new();
    for (source, shape) in tree.sources() {
        programs
            .entry(scope(&source))
            .or_default()
            .extend(installed(&source, shape));
    }
    for file in files {
        let found = programs.get(&scope(&file.root.place.source));
        let program = [Role::Balancer, Role::WebServer]
            .into_iter()
            .find_map(|role| {
                let mut all = found?.iter().filter(|name| has_role(name, role));
                all.next().filter(|_| all.next().is_none())
            })
            .or_else(|| found?.get(pools::ANYTHING));
        // Beside the file of a balancer, a web server is one of its backends.
        let is_backend = has_balancer && !is_in_etc(file.path());
        let program = program.filter(|name| !(is_backend && has_role(name, Role::WebServer)));
        for section in file
            .root
            .items
            .iter_mut()
            .filter(|one| one.is("vrrp_instance"))
        {
            section
                .items
                .extend(program.map(|name| Item::at(INSTALLED, name, &section.place)));
        }
    }
}

/// The known programs that a file configures, installs or starts.
fn installed(source: &Source, shape: Shape) -> impl Iterator<Item = &'static str> {
    let has_commands = matches!(
        shape,
        Shape::Script | Shape::Playbook | Shape::Compose | Shape::Document
    ) && !is_in_etc(&source.path);
    let lines = source.text.lines().filter(move |line| {
        let marks = [
            "install ",
            "apk add",
            "systemctl ",
            "FROM ",
            "image:",
            "command:",
            "CMD ",
            "python",
            "name:",
            "name=",
        ];
        has_commands
            && !line.trim_start().starts_with('#')
            && marks.iter().any(|mark| line.contains(mark))
    });
    let words = lines.flat_map(|line| line.split([' ', ':', '=', '"', '\'', ',']));
    words
        .chain(source.name().strip_suffix(".conf"))
        .filter_map(|word| {
            processes::named(word)
                .or(is_among(word, APPLICATION_SERVERS).then_some(pools::ANYTHING))
        })
}

/// Runs the installed program on routers that would otherwise serve nothing.
pub fn write(draft: &mut Draft<'_>, section: &Item, machines: &[usize]) {
    let is_explained = !draft.proxies.is_empty()
        || draft.processes.iter().any(|one| {
            !has_role(&one.name, Role::ClusterManager)
                && machines.iter().any(|at| one.machines.contains(at))
        });
    if let Some(program) = section.text(INSTALLED).filter(|_| !is_explained) {
        draft.process(program, machines);
        if !is_in_etc(&section.place.source.path) {
            draft.assume_about("keepalived-serves-installed", program);
            draft.mark_guessed(machines, program);
        }
    }
}
