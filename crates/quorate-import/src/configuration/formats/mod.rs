//! The files of each daemon: how they are recognised, read, and what their times are counted in.
//!
//! A new one is a file here and a line in [`FORMATS`].

pub(super) mod ceph;
pub(super) mod cloudstack;
pub(super) mod compose;
pub(super) mod consul;
pub(super) mod corosync;
pub(super) mod drbd;
pub(super) mod envoy;
pub(super) mod etcd;
pub(super) mod firewall;
pub(super) mod galera;
pub(super) mod gluster;
pub(super) mod haproxy;
pub(super) mod heartbeat;
pub(super) mod kafka;
pub(super) mod keepalived;
pub(super) mod kubeadm;
pub(super) mod kubernetes;
pub(super) mod maxscale;
pub(super) mod mongodb;
pub(super) mod mysql;
pub(super) mod nginx;
pub(super) mod nomad;
pub(super) mod orchestrator;
pub(super) mod pacemaker;
pub(super) mod patroni;
pub(super) mod plain;
pub(super) mod postgresql;
pub(super) mod prometheus;
pub(super) mod proxmox;
pub(super) mod proxysql;
pub(super) mod rabbitmq;
pub(super) mod redis;
pub(super) mod redis_nodes;
pub(super) mod sbd;
pub(super) mod slurm;
pub(super) mod systemd;
pub(super) mod twemproxy;
pub(super) mod vault;
pub(super) mod zookeeper;

use super::amount::Unit;
use super::item::{Item, is_alike};
use super::source::{Problem, Source, file_name};
use super::syntax::shape::{self, Shape};
use crate::data::import;
use std::collections::HashSet;
use std::sync::Arc;

/// What a reader finds: settings, and what is wrong.
pub type Reading = (Vec<Item>, Vec<Problem>);

/// How the files of one daemon look.
pub struct Format {
    /// A short name: `haproxy`.
    pub name: &'static str,
    /// What its files are, in words.
    pub says: &'static str,
    /// Is this one of them? Content decides; names only where content says nothing.
    pub is: fn(&Looks<'_>) -> bool,
    /// Reads one.
    pub read: fn(&Arc<Source>) -> Reading,
    /// Is every file one instance, and not a part of the configuration of its host?
    pub apart: bool,
    /// Settings that are times, and what a plain number there is counted in.
    pub times: &'static [(&'static str, Unit)],
}

/// The first that fits is the one, so those that are sure come first.
pub const FORMATS: [&Format; 60] = [
    &kubeadm::FORMAT,
    &kubernetes::FORMAT,
    &pacemaker::CIB,
    &pacemaker::PCS_CONFIG,
    &firewall::FORMAT,
    &keepalived::FORMAT,
    &redis_nodes::FORMAT,
    &gluster::FORMAT,
    &proxmox::FORMAT,
    &ceph::FORMAT,
    &kafka::FORMAT,
    &kafka::TOPICS,
    &zookeeper::FORMAT,
    &zookeeper::MYID,
    &mongodb::FORMAT,
    &mongodb::REPLICA_SET,
    &twemproxy::FORMAT,
    &rabbitmq::FORMAT,
    &rabbitmq::DEFINITIONS,
    &vault::FORMAT,
    &nomad::FORMAT,
    &consul::FORMAT,
    &corosync::FORMAT,
    &sbd::FORMAT,
    &heartbeat::FORMAT,
    &drbd::FORMAT,
    &proxysql::FORMAT,
    &patroni::FORMAT,
    &maxscale::FORMAT,
    &patroni::VIP_MANAGER,
    &postgresql::PGBOUNCER,
    &postgresql::PGPOOL,
    &postgresql::REPMGR,
    &postgresql::SERVER,
    &pacemaker::STATUS,
    &pacemaker::PCS_COMMANDS,
    &pacemaker::CRM,
    &nginx::FORMAT,
    &envoy::FORMAT,
    &haproxy::FORMAT,
    &redis::SENTINEL,
    &redis::REDIS,
    &mysql::ROUTER,
    &mysql::FORMAT,
    &mysql::SETUP,
    &orchestrator::FORMAT,
    &systemd::FORMAT,
    &slurm::SLURMDBD,
    &slurm::SLURM,
    &cloudstack::FORMAT,
    &compose::FORMAT,
    &etcd::ENVIRONMENT,
    &galera::GARB,
    &prometheus::FORMAT,
    &etcd::YAML,
    &plain::HOSTS,
    &plain::FSTAB,
    &plain::EXPORTS,
    &plain::INTERFACES,
    &plain::SYSCTL,
];

/// A file as it is recognised: its name, and the words with which its lines begin.
pub struct Looks<'a> {
    /// Where it was found.
    pub path: &'a str,
    /// The last part of its path.
    pub name: &'a str,
    /// Its text, or the beginning of it.
    pub text: &'a str,
    pub(crate) shape: Shape,
    /// Its text if it may consist of shell commands, else empty.
    pub(crate) commands: &'a str,
    heads: HashSet<&'a str>,
    /// Its top-level keys, if it is YAML or JSON.
    keys: HashSet<&'a str>,
}

/// Lines that are looked at.
const LINES: usize = 4000;

impl<'a> Looks<'a> {
    /// A file to be recognised. One that only quotes settings, such as a script or a document, shows
    /// neither name nor text, and a manifest or Compose file only the words of its top level.
    pub fn new(path: &'a str, text: &'a str) -> Looks<'a> {
        let (shape, keys) = shape::of(path, text);
        let commands = if matches!(shape, Shape::Script | Shape::Lines) {
            text
        } else {
            ""
        };
        let (path, text) = match shape {
            Shape::Script | Shape::Code | Shape::Document | Shape::Template | Shape::Playbook => {
                ("", "")
            }
            _ => (path, text),
        };
        let ends = |c: char| c.is_whitespace() || "=:{(".contains(c);
        let head = |line: &'a str| {
            let line = line.trim_start_matches(|c: char| c.is_whitespace() || c == '\u{feff}');
            line.split(ends).next().unwrap_or_default()
        };
        let heads = text.lines().take(LINES).map(head);
        Looks {
            path,
            name: file_name(path),
            text,
            shape,
            commands,
            heads: match shape {
                Shape::Manifest | Shape::Compose => keys.clone(),
                _ => heads.filter(|head| !head.is_empty()).collect(),
            },
            keys,
        }
    }

    /// Does a line begin with one of these words?
    pub fn any(&self, words: &[&str]) -> bool {
        words.iter().any(|word| self.heads.contains(word))
    }

    /// The same in a file that is not YAML, JSON or XML.
    pub(crate) fn directive(&self, words: &[&str]) -> bool {
        self.shape == Shape::Lines && self.any(words)
    }

    /// Whether it is YAML or JSON with one of these keys at the top level.
    pub(crate) fn key(&self, keys: &[&str]) -> bool {
        keys.iter().any(|key| self.keys.contains(key))
    }

    /// Whether it holds objects with `apiVersion` and `kind`.
    pub(crate) fn is_manifest(&self) -> bool {
        self.shape == Shape::Manifest
    }

    /// Is there a line for each of these words?
    pub fn all(&self, words: &[&str]) -> bool {
        words.iter().all(|word| self.heads.contains(word))
    }
}

/// The format of a file, if it is one of a daemon that is known here.
pub fn recognise(path: &str, text: &str) -> Option<&'static Format> {
    let looks = Looks::new(path, text);
    FORMATS.into_iter().find(|format| (format.is)(&looks))
}

impl Format {
    /// The defaults of a format. Without `is` and `read`, no file has it: its settings are only
    /// derived from scripts or containers.
    const fn named(name: &'static str, says: &'static str) -> Format {
        Format {
            name,
            says,
            is: |_| false,
            read: |_| Reading::default(),
            apart: false,
            times: &[],
        }
    }

    /// What a file of this format says.
    pub fn items(&self, source: &Arc<Source>) -> Reading {
        let (mut items, problems) = (self.read)(source);
        self.mark_times(&mut items);
        (items, problems)
    }

    /// Gives the settings that are times their unit.
    pub(super) fn mark_times(&self, items: &mut [Item]) {
        let of_others = import::milliseconds(self.name).map(|key| (key, Unit::Milliseconds));
        let times: Vec<_> = self.times.iter().copied().chain(of_others).collect();
        mark_times(items, &times);
    }
}

fn mark_times(items: &mut [Item], times: &[(&str, Unit)]) {
    for item in items {
        // `property name=value`: there the name tells what it is.
        let names = |key: &str| item.is(key) || is_alike(&item.name, key);
        let time = times.iter().find(|(key, _)| names(key));
        item.unit = time.map(|(_, unit)| *unit);
        mark_times(&mut item.items, times);
    }
}

pub use haproxy::inherited;
pub use mysql::SERVER as SERVER_GROUPS;
pub(crate) use nginx::proxy_format;
pub use slurm::hosts as hosts_of_slurm;
