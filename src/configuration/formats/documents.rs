//! Files in YAML: Compose, Prometheus with its rules and Alertmanager, Patroni, etcd, kubeadm.

use super::{Format, Looks, Reading};
use crate::configuration::amount::Unit;
use crate::configuration::item::Item;
use crate::configuration::source::{Problem, Source};
use crate::configuration::syntax::{flags, yaml};
use std::sync::Arc;

/// Services of one Compose file: as many as a scenario has processes. Each is compared with all others.
const MAX_SERVICES: usize = 1000;

pub const COMPOSE: Format = Format {
    name: "compose",
    says: "Compose file",
    is: |looks: &Looks<'_>| {
        looks.any(&["services"])
            && ["image:", "build:", "extends:"]
                .iter()
                .any(|key| looks.text.contains(key))
    },
    read: compose,
    apart: true,
    times: &[
        ("interval", Unit::Seconds),
        ("timeout", Unit::Seconds),
        ("start_period", Unit::Seconds),
        ("stop_grace_period", Unit::Seconds),
        ("delay", Unit::Seconds),
        ("window", Unit::Seconds),
        ("SENTINEL_DOWN_AFTER", Unit::Milliseconds),
        ("SENTINEL_FAILOVER", Unit::Milliseconds),
        ("heartbeat-interval", Unit::Milliseconds),
        ("election-timeout", Unit::Milliseconds),
        ("ETCD_HEARTBEAT_INTERVAL", Unit::Milliseconds),
        ("ETCD_ELECTION_TIMEOUT", Unit::Milliseconds),
    ],
};

pub const PROMETHEUS: Format = Format {
    name: "prometheus",
    says: "configuration or rules of Prometheus or Alertmanager",
    is: |looks: &Looks<'_>| {
        looks.any(&["scrape_configs", "rule_files"])
            || looks.any(&["groups"]) && looks.text.contains("expr:")
            || looks.all(&["route", "receivers"])
    },
    read: yaml::read,
    apart: true,
    times: &[
        ("scrape_interval", Unit::Seconds),
        ("scrape_timeout", Unit::Seconds),
        ("evaluation_interval", Unit::Seconds),
        ("for", Unit::Seconds),
        ("group_wait", Unit::Seconds),
        ("group_interval", Unit::Seconds),
        ("repeat_interval", Unit::Seconds),
        ("resolve_timeout", Unit::Seconds),
        ("interval", Unit::Seconds),
    ],
};

pub const PATRONI: Format = Format {
    name: "patroni",
    says: "configuration of Patroni",
    is: |looks: &Looks<'_>| {
        looks.any(&["scope", "name"])
            && looks.any(&["postgresql"])
            && looks.any(&["restapi", "bootstrap"])
    },
    read: yaml::read,
    apart: true,
    times: &[
        ("ttl", Unit::Seconds),
        ("loop_wait", Unit::Seconds),
        ("retry_timeout", Unit::Seconds),
        ("master_start_timeout", Unit::Seconds),
        ("primary_start_timeout", Unit::Seconds),
        ("safety_margin", Unit::Seconds),
        ("wal_sender_timeout", Unit::Milliseconds),
    ],
};

pub const ETCD: Format = Format {
    name: "etcd",
    says: "configuration of etcd",
    is: |looks: &Looks<'_>| {
        let own = [
            "initial-cluster",
            "listen-peer-urls",
            "initial-advertise-peer-urls",
        ];
        looks.any(&own) && looks.any(&["name", "data-dir"])
    },
    read: yaml::read,
    apart: true,
    times: &[
        ("heartbeat-interval", Unit::Milliseconds),
        ("election-timeout", Unit::Milliseconds),
    ],
};

pub const KUBEADM: Format = Format {
    name: "kubeadm",
    says: "configuration of kubeadm",
    is: |looks: &Looks<'_>| {
        looks.all(&["apiVersion", "kind"]) && looks.text.contains("kubeadm.k8s.io/")
    },
    read: kubeadm,
    apart: false,
    times: &[
        ("heartbeat-interval", Unit::Milliseconds),
        ("election-timeout", Unit::Milliseconds),
        ("node-monitor-period", Unit::Seconds),
        ("node-monitor-grace-period", Unit::Seconds),
        ("leader-elect-lease-duration", Unit::Seconds),
        ("leader-elect-renew-deadline", Unit::Seconds),
        ("leader-elect-retry-period", Unit::Seconds),
        ("default-unreachable-toleration-seconds", Unit::Seconds),
        ("nodeLeaseDurationSeconds", Unit::Seconds),
    ],
};

fn kubeadm(source: &Arc<Source>) -> Reading {
    let (mut items, problems) = yaml::read(source);
    extra_arguments(&mut items);
    (items, problems)
}

/// Since v1beta4 `extraArgs` is a list of names and values: it becomes the mapping that it was.
fn extra_arguments(items: &mut Vec<Item>) {
    for item in items.iter_mut() {
        match (item.key.as_str(), item.text("name"), item.get("value")) {
            ("extraArgs", Some(name), Some(value)) => {
                item.items = vec![Item::new(
                    name,
                    &value.value,
                    &value.place.source,
                    value.place.span.clone(),
                )];
            }
            _ => extra_arguments(&mut item.items),
        }
    }
    items.dedup_by(|next, first| {
        let both = first.key == "extraArgs" && next.key == first.key;
        if both {
            first.items.append(&mut next.items);
        }
        both
    });
}

/// Each service has its name, and its environment is one of settings, however it is written.
fn compose(source: &Arc<Source>) -> Reading {
    let (mut items, mut problems) = yaml::read(source);
    let mut room = MAX_SERVICES;
    for services in items.iter_mut().filter(|item| item.key == "services") {
        if let Some(first) = services.items.get(room) {
            let why = format!(
                "a Compose file may have {MAX_SERVICES} services; this one and those after it are not read"
            );
            problems.push(Problem::new(first.place.clone(), why));
            services.items.truncate(room);
        }
        room -= services.items.len();
        for service in &mut services.items {
            service.name = std::mem::take(&mut service.key);
            join(&mut service.items, "command");
            join(&mut service.items, "entrypoint");
            for check in service
                .items
                .iter_mut()
                .filter(|item| item.key == "healthcheck")
            {
                join(&mut check.items, "test");
            }
            service.items.iter_mut().for_each(environment);
            service.items.iter_mut().for_each(command);
        }
    }
    (items, problems)
}

/// `["redis-server", "--port", "7000"]` is one command.
fn join(items: &mut Vec<Item>, key: &str) {
    let words = items.iter().filter(|item| item.key == key);
    let words: Vec<&str> = words.map(|item| item.value.as_str()).collect();
    let whole = words.join(" ");
    let mut is_first = true;
    items.retain_mut(|item| {
        let stays = item.key != key || std::mem::take(&mut is_first);
        if stays && item.key == key {
            item.value.clone_from(&whole);
        }
        stays
    });
}

/// What a service is told when it starts.
fn command(item: &mut Item) {
    if ["command", "entrypoint"].contains(&item.key.as_str()) {
        let (source, span) = (Arc::clone(&item.place.source), item.place.span.clone());
        let flags = flags::of(&item.value).into_iter();
        let flags = flags.map(|flag| Item::new(flag.key, flag.value, &source, span.clone()));
        item.items = flags.collect();
    }
}

fn environment(item: &mut Item) {
    if item.key == "environment"
        && let Some((key, value)) = item.value.split_once('=')
    {
        let (key, value) = (key.to_owned(), value.to_owned());
        item.items = vec![Item::new(
            &key,
            &value,
            &item.place.source,
            item.place.span.clone(),
        )];
        item.value.clear();
    }
}
