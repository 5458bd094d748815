//! From recognised files to a site.

use super::assumption::Assumption;
use super::compose;
use super::declared::Declared;
use super::hints::Hints;
use super::intake::{Intake, Tree};
use super::placement;
use super::site::{ClusterConfig, File};
use super::{ansible, documents, includes, scripts, templates, unread, vagrant};
use std::collections::BTreeMap;
use std::sync::Arc;

/// Decides whose each file is, and what had to be assumed for that.
pub(crate) fn site(
    mut files: Vec<File>,
    with_charts: &Tree<'_>,
    hints: &Hints,
) -> (ClusterConfig, Vec<Assumption>, ansible::Runs, Declared) {
    let tree = &super::systems::without_private(with_charts, &mut files);
    let vagrant = vagrant::Vagrant::read(tree);
    let mut intake = Intake {
        guests: vagrant.names(),
        inventory: Vec::new(),
        tree,
        with_charts,
        hints,
        files,
        left_out: Vec::new(),
        assumptions: Vec::new(),
        declared: Declared::default(),
    };

    let deployment = ansible::deploy(&mut intake, &vagrant);

    includes::follow(&mut intake);
    scripts::read(&mut intake, &deployment.paths);
    let site_wide = super::systems::site_wide(&mut intake);
    compose::assign(&mut intake);
    includes::remove_mounted_parts(&mut intake);
    let (declared, guests) = vagrant::assign(&mut intake, &vagrant).unzip();
    scripts::report_unassigned(&mut intake);
    templates::fill(&mut intake);
    if site_wide.iter().all(|file| file.root.items.is_empty()) {
        templates::read_samples(&mut intake);
        documents::read_quoted(&mut intake);
        scripts::read_documents(&mut intake);
        super::systems::refine(&mut intake);
    }
    placement::assign(&mut intake, &declared.unwrap_or_default());
    if let (Some(guests), Some(first)) = (guests, intake.files.first()) {
        // On a host of its own, the list would count as one more machine.
        let guests = guests.on_host(&first.root.place.source.host);
        intake.files.push(guests);
    }
    intake.files.extend(site_wide);
    includes::report_missing(&mut intake);
    unread::report(&mut intake, &deployment.names);
    super::systems::add_evidence(&mut intake);
    let site = ClusterConfig::by_host(intake.files, intake.left_out);
    (site, intake.assumptions, deployment.runs, intake.declared)
}

impl ClusterConfig {
    /// Sorts files by their hosts.
    pub fn new(files: Vec<File>) -> ClusterConfig {
        let sources: BTreeMap<_, _> = (files.iter())
            .map(|file| (file.path().to_owned(), Arc::clone(&file.root.place.source)))
            .collect();
        let tree = Tree {
            hosts: (sources.iter())
                .map(|(path, source)| (path.clone(), source.host.clone()))
                .collect(),
            unreadable: Vec::new(),
            shapes: Default::default(),
            load: &|path| Some(sources.get(path)?.text.clone()),
        };
        let hosts = files.iter().map(|file| file.root.place.source.host.clone());
        let hints = Hints {
            named_hosts: hosts.filter(|host| !host.is_empty()).collect(),
            ..Hints::default()
        };
        site(files, &tree, &hints).0
    }
}
