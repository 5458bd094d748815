//! `redis-cli --cluster create` and `redis-cli REPLICAOF` in scripts.

use crate::configuration::formats::redis::SETUP;
use crate::configuration::item::Item;
use crate::configuration::site::File;
use crate::configuration::source::{Place, Source};
use crate::configuration::syntax::shape::contains_any;
use crate::configuration::syntax::tokens::{self, Token, after, target};
use std::sync::Arc;

const CLIENTS: [&str; 3] = ["redis-cli", "valkey-cli", "redis-trib"];

pub fn is_relevant(source: &Source) -> bool {
    contains_any(&source.text, &CLIENTS)
}

pub fn read(source: &Arc<Source>) -> Vec<File> {
    if !is_relevant(source) {
        return Vec::new();
    }
    let items = facts(&tokens::of_setup(source, &|_| None));
    Vec::from_iter(
        (!items.is_empty()).then(|| File::derived(&SETUP, &Place::new(source, 0..0), items)),
    )
}

pub fn facts(tokens: &[Token]) -> Vec<Item> {
    let commands = tokens.split(|token| token.is(&["\n", ";", "&", "|", ">", "<"]));
    let is_client = |token: &Token| contains_any(&token.text, &CLIENTS);
    let calls = commands.filter(|command| command.iter().any(is_client));
    calls
        .filter_map(|command| {
            create(command)
                .or_else(|| add_node(command))
                .or_else(|| replica_of(command))
        })
        .collect()
}

fn create(command: &[Token]) -> Option<Item> {
    let start = command.iter().position(|token| token.is(&["create"]))?;
    let options = [
        "--cluster-replicas",
        "--replicas",
        "-a",
        "--pass",
        "--user",
        "-h",
        "-p",
        "--cert",
        "--key",
        "--cacert",
    ];
    let is_node = |pair: &&[Token]| !pair[0].is(&options) && pair[1].text.contains([':', '$', '{']);
    let mut items: Vec<Item> = command[start..]
        .windows(2)
        .filter(is_node)
        .map(|pair| pair[1].item("node"))
        .collect();
    let place = items.first()?.place.clone();
    let replicas = after(command, &options[..2]).map(|token| token.item("replicas"));
    // A command with unknown parts may get the option from one of them.
    let is_complete = items.len() >= 3 && items.iter().all(|node| tokens::is_host(&node.value));
    items.extend(replicas.or_else(|| is_complete.then(|| Item::at("replicas", "0", &place))));
    Some(Item::at("create", "", &place).with(items))
}

fn add_node(command: &[Token]) -> Option<Item> {
    let start = command.iter().position(|token| token.is(&["add-node"]))?;
    let is_node = |pair: &&[Token]| !pair[0].is(&["-a", "--pass"]) && pair[1].text.contains(':');
    let node = &command[start..].windows(2).find(is_node)?[1];
    let flag = command
        .iter()
        .find(|token| token.is(&["--cluster-slave", "--cluster-replica", "--slave"]));
    let role = flag.map(|flag| Item::at("replica", "true", &flag.place));
    tokens::is_host(&node.text).then(|| node.item("add-node").with(Vec::from_iter(role)))
}

fn replica_of(command: &[Token]) -> Option<Item> {
    let words = command
        .windows(3)
        .find(|words| words[0].is(&["replicaof", "slaveof"]))?;
    let master = format!("{} {}", words[1].text, words[2].text.parse::<u16>().ok()?);
    let port = after(command, &["-p"]).map_or("6379", |token| &token.text);
    let on = Item::at(
        "on",
        &format!("{} {port}", target(command).unwrap_or("localhost")),
        &words[0].place,
    );
    Some(Item::at("replicaof", &master, &words[0].place).with(vec![on]))
}
