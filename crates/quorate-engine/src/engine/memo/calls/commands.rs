//! Interned commands, so that the subscribers of each are looked up once.

use super::fingerprint::{Fingerprint, digest};
use crate::automaton::Command;
use crate::engine::memo::FingerprintTable;
use crate::model::Model;
use std::sync::Arc;

/// Number of commands at which the table is cleared: about 1 MiB with wide node sets.
const MAX_COMMANDS: usize = 4096;

/// A command with its fingerprint and subscribers.
pub struct SharedCommand<const W: usize> {
    pub command: Command<W>,
    pub fingerprint: Fingerprint,
    pub subscribers: Vec<usize>,
}

#[derive(Default)]
pub struct Commands<const W: usize> {
    all: Vec<Arc<SharedCommand<W>>>,
    /// Indices into `all`, by fingerprint.
    numbers: FingerprintTable,
}

impl<const W: usize> Commands<W> {
    pub fn intern(&mut self, command: &Command<W>, model: &Model<W>) -> Arc<SharedCommand<W>> {
        let fingerprint = digest(command);
        if let Some(number) = self.numbers.get(fingerprint) {
            return Arc::clone(&self.all[number as usize]);
        }
        if self.all.len() == MAX_COMMANDS {
            *self = Commands::default();
        }
        let automata = model.automata().enumerate();
        let subscribers = automata.filter(|(_, automaton)| automaton.hears(command));
        let shared = Arc::new(SharedCommand {
            command: command.clone(),
            fingerprint,
            subscribers: subscribers.map(|(index, _)| index).collect(),
        });
        self.numbers.insert(fingerprint, self.all.len() as u32);
        self.all.push(Arc::clone(&shared));
        shared
    }
}
