//! What `gluster volume info` prints.

use super::{Format, Looks, Reading};
use crate::configuration::amount::Unit;
use crate::configuration::item::Item;
use crate::configuration::source::{Place, Problem, Source};
use std::sync::Arc;

pub const FORMAT: Format = Format {
    name: "gluster",
    says: "gluster volume info",
    is: |looks: &Looks<'_>| looks.any(&["Volume"]) && looks.text.contains("Volume Name:"),
    read,
    apart: true,
    times: &[
        ("network.ping-timeout", Unit::Seconds),
        ("cluster.heal-timeout", Unit::Seconds),
    ],
};

fn read(source: &Arc<Source>) -> Reading {
    let (mut volumes, mut problems): (Vec<Item>, Vec<Problem>) = (Vec::new(), Vec::new());
    let mut at = 0;
    for line in source.text.split_inclusive('\n') {
        let from = at + line.len() - line.trim_start().len();
        at += line.len();
        let line = line.trim();
        // Who copies from a terminal copies the command, too.
        let Some((key, value)) = line
            .split_once(':')
            .filter(|_| !line.starts_with(['#', '[']))
        else {
            continue;
        };
        let (key, value, span) = (key.trim(), value.trim(), from..from + line.len());
        if key == "Volume Name" {
            volumes.push(Item::new("volume", value, source, span).named(value));
            continue;
        }
        let Some(volume) = volumes.last_mut() else {
            let place = Place::new(source, span);
            problems.push(Problem::new(place, "this line is outside any volume"));
            continue;
        };
        match key.strip_prefix("Brick").or(key.strip_prefix("brick")) {
            Some("s") => {}
            Some(number) if !number.contains(' ') => {
                let (value, arbiter) = match value.strip_suffix("(arbiter)") {
                    Some(value) => (value.trim(), true),
                    None => (value, false),
                };
                let key = if arbiter { "arbiter" } else { "brick" };
                let brick = Item::new(key, value, source, span);
                volume
                    .items
                    .push(brick.named(number.trim_start_matches('-')));
            }
            _ => {
                volume
                    .items
                    .push(Item::new(key, value, source, span.clone()));
                if key == "Number of Bricks" {
                    let is_dispersed = volume
                        .text("Type")
                        .is_some_and(|kind| kind.contains("isperse"));
                    volume
                        .items
                        .extend(copies(value, is_dispersed, source, span));
                }
            }
        }
    }
    (volumes, problems)
}

/// `2 x (2 + 1) = 6`: three bricks have the same files, of which one has their names only.
fn copies(
    value: &str,
    is_dispersed: bool,
    source: &Arc<Source>,
    span: std::ops::Range<usize>,
) -> Option<Item> {
    let value = value.split('=').next()?.to_lowercase();
    let (_, each) = value.split_once('x')?;
    let numbers = each.split(|c: char| !c.is_ascii_digit());
    let sum: u32 = numbers
        .filter_map(|number| number.parse::<u32>().ok())
        .sum();
    if is_dispersed {
        // `4 + 2`: any four of six bricks will do.
        return Some(Item::new(
            "disperse",
            each.trim_matches([' ', '(', ')']),
            source,
            span,
        ));
    }
    Some(Item::new("replica", &sum.to_string(), source, span))
}
