//! The cluster that an import found: machines, systems and roles.

use super::Draft;
use serde::Serialize;

/// One node of an imported scenario.
#[derive(Clone, Debug, Serialize)]
#[non_exhaustive]
pub struct ImportedMachine {
    /// Its name in the scenario.
    pub name: String,
    /// The physical host, if it is a container or one of several instances.
    pub runs_on: Option<String>,
    /// Whether no file shows that it exists.
    pub guessed: bool,
    /// What runs on it.
    pub systems: Vec<ImportedSystem>,
}

/// A daemon on an imported machine.
#[derive(Clone, Debug, Serialize)]
#[non_exhaustive]
pub struct ImportedSystem {
    /// The name of its process.
    pub name: String,
    /// Its role in the daemon's own word, if the files fix one.
    pub role: Option<String>,
    /// Whether its presence or its role is a guess.
    pub guessed: bool,
}

impl Draft<'_> {
    /// Names the role of a process on a machine, in the daemon's own word: `primary`, `arbiter`.
    pub(crate) fn role(&mut self, machine: usize, process: &str, role: &str) {
        (self.roles).insert((machine, process.to_owned()), role.to_owned());
    }

    /// Gives all these machines the same role.
    pub(crate) fn roles(&mut self, machines: &[usize], process: &str, role: &str) {
        for machine in machines {
            self.role(*machine, process, role);
        }
    }

    /// Gives the first `leaders` machines the first role, and the others the second.
    pub(crate) fn ranks(
        &mut self,
        machines: &[usize],
        process: &str,
        leaders: usize,
        roles: [&str; 2],
    ) {
        for (index, machine) in machines.iter().enumerate() {
            self.role(*machine, process, roles[usize::from(index >= leaders)]);
        }
    }

    /// Whether a process has a role on any machine.
    pub(crate) fn has_roles(&self, process: &str) -> bool {
        self.roles.keys().any(|(_, name)| name == process)
    }

    /// Marks it as a guess that a process runs on these machines, or has its role there.
    pub(crate) fn mark_guessed(&mut self, machines: &[usize], process: &str) {
        self.guessed.extend(
            machines
                .iter()
                .map(|machine| (*machine, process.to_owned())),
        );
    }

    pub(in crate::configuration) fn overview(&self) -> Vec<ImportedMachine> {
        let name = |machine: usize| self.machines.get(machine).name.clone();
        let row = |&machine: &usize| {
            let systems = self.systems_on(machine);
            let host = self.inside.iter().find(|(inner, _)| *inner == machine);
            ImportedMachine {
                name: name(machine),
                runs_on: host.map(|(_, outer)| name(*outer)),
                guessed: self.machines.get(machine).host.is_none()
                    && !systems.is_empty()
                    && systems.iter().all(|one| one.guessed),
                systems,
            }
        };
        self.used.iter().map(row).collect()
    }

    /// Its processes, then the systems that are modelled without one.
    fn systems_on(&self, machine: usize) -> Vec<ImportedSystem> {
        let processes = (self.processes.iter()).filter(|one| one.machines.contains(&machine));
        let mut names = Vec::from_iter(processes.map(|one| &one.name));
        for (place, name) in self.roles.keys().chain(&self.guessed) {
            if *place == machine && !names.contains(&name) {
                names.push(name);
            }
        }
        let system = |name: &String| {
            let key = (machine, name.clone());
            ImportedSystem {
                name: name.clone(),
                role: self.roles.get(&key).cloned(),
                guessed: self.guessed.contains(&key),
            }
        };
        names.into_iter().map(system).collect()
    }
}
