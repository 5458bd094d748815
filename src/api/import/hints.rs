//! The options that replace the importer's guesses with facts, and their validation.

use crate::api::{Diagnostic, Error};
use quorate_import::configuration::hints::{Hint, Hints, MAX_MEMBERS, parse_members};
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use std::path::PathBuf;

/// What the containers of a Compose file stand for.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
#[non_exhaustive]
pub enum Containers {
    /// Each is a machine of its own, as in a demonstration of a real cluster.
    Machines,
    /// All run on one host and fail with it.
    OneHost,
}

/// Facts about a cluster that its files do not state.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default, deny_unknown_fields)]
#[non_exhaustive]
pub struct ClusterFacts {
    /// What containers stand for (default: one host, as a guess).
    pub containers: Option<Containers>,
    /// A system, and its machines as names with commas between them or as a number.
    pub members: Vec<(String, String)>,
    /// A machine, and an address or another name of it.
    pub address: Vec<(String, String)>,
    /// Variables of Compose files, with their values.
    pub env: Vec<(String, String)>,
    /// Files and folders that are not part of the cluster.
    pub exclude: Vec<PathBuf>,
    /// The keys of guesses that are right.
    pub accept: Vec<String>,
    /// Fail if a guess remains.
    pub strict: bool,
}

impl ClusterFacts {
    /// The names of the fields.
    pub(crate) const OPTIONS: [&str; 7] = [
        "containers",
        "members",
        "address",
        "env",
        "exclude",
        "accept",
        "strict",
    ];

    pub(super) fn hints(&self, named_hosts: Vec<String>) -> Result<Hints, Error> {
        let mut members = BTreeMap::new();
        for (system, list) in &self.members {
            let hint = parse_members(list).map(Hint::from);
            if hint.is_none_or(|hint| members.insert(system.to_lowercase(), hint).is_some()) {
                let error = Diagnostic::error("import-members-invalid").value("system", system);
                return Err(Error::invalid(error.value("most", MAX_MEMBERS)));
            }
        }
        let variables = self.env.iter().cloned();
        Ok(Hints {
            containers_are_machines: self
                .containers
                .map(|kind| (kind == Containers::Machines).into()),
            members,
            addresses: self.address.iter().cloned().map(Hint::from).collect(),
            variables: variables
                .map(|(name, value)| (name, value.into()))
                .collect(),
            excluded: self.exclude.iter().cloned().map(Hint::from).collect(),
            accepted: self.accept.iter().cloned().map(Hint::from).collect(),
            named_hosts,
        })
    }

    /// The options as they are typed, by name. The values of variables may be secrets.
    pub(crate) fn arguments(&self) -> [(&'static str, Vec<String>); 5] {
        let pairs = |all: &[(String, String)]| {
            Vec::from_iter(all.iter().map(|(name, value)| format!("{name}={value}")))
        };
        let variables = self.env.iter().map(|(name, _)| format!("{name}=VALUE"));
        let excluded = self.exclude.iter().map(|path| path.display().to_string());
        [
            ("members", pairs(&self.members)),
            ("address", pairs(&self.address)),
            ("env", variables.collect()),
            ("exclude", excluded.collect()),
            ("accept", self.accept.clone()),
        ]
    }
}
