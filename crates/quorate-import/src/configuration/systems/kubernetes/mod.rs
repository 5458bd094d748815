//! Kubernetes. [`summary`] reduces all manifests to items about nodes, workloads and the replicated
//! systems that run in pods. [`scenario`] reads only these, and no finding quotes what [`inspection`]
//! gives to the audit, so the rest of a
//! manifest, with its secrets, never reaches an output.

mod adoption;
mod balancers;
mod clusters;
mod control_plane;
mod daemons;
mod helm;
mod inspection;
mod kustomize;
mod nodes;
mod objects;
mod operators;
mod parameters;
mod pods;
mod policies;
mod protocols;
mod provisioning;
mod references;
mod risks;
mod scenario;
mod scheduling;
mod schema;
mod settings;
mod static_pods;
mod summary;
mod volumes;
mod workloads;

use super::descriptor::{Program, System};

pub const SYSTEM: System = System {
    write: scenario::write,
    hide: helm::hide_charts,
    site_wide: summary::take,
    refine: balancers::read_init,
    evidence: summary::without_manifests,
    own_names: nodes::own_names,
    instance: nodes::instance,
    programs: &[
        Program {
            restart: "always",
            restart_delay: "10s",
            start: "2s",
            ..Program::named("kube_vip")
        },
        Program {
            units: &["kubelet"],
            restart: "always",
            restart_delay: "10s",
            start: "2s",
            ..Program::named("kubelet")
        },
        Program {
            units: &["kube-apiserver", "apiserver"],
            restart: "always",
            start: "10s",
            port: Some(nodes::API_PORT),
            ..Program::named("kube_apiserver")
        },
        Program {
            units: &["kube-controller-manager"],
            restart: "always",
            start: "5s",
            ..Program::named("kube_controller")
        },
    ],
    ..System::named("kubernetes")
};
