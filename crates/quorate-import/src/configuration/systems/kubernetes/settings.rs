//! What a pod tells its daemon. Pods usually assemble their configuration in a start script, so
//! variables, arguments, ConfigMaps and scripts are all searched alike, as lines of words.

use super::objects::{Fields, Objects, as_written, line_at};
use crate::configuration::item::Item;
use crate::configuration::source::Place;

/// The bytes that are searched for one workload.
const MAX_BYTES: usize = 256 << 10;

/// A name up to this length is too common as the end of another one: `ttl` and `member_slots_ttl`.
const SHORT_NAME: usize = 8;

struct Line {
    /// Words in lower case with `_` for `-` and `.`, between single spaces.
    words: String,
    /// The first word of the line that this one is indented below.
    section: String,
    place: Place,
}

#[derive(Default)]
pub(super) struct Settings {
    /// Later lines override.
    lines: Vec<Line>,
    size: usize,
    /// Whether the pod also has settings that the manifests do not show.
    pub is_partial: bool,
}

impl Settings {
    /// Adds the ConfigMaps, variables and commands of a pod.
    pub fn add_pod(&mut self, pod: &Item, owner: &Item, objects: &Objects<'_>) {
        let maps = [
            "volumes.configMap",
            "volumes.projected.sources.configMap",
            "containers.envFrom.configMapRef",
        ];
        for reference in maps.iter().flat_map(|path| pod.each(path)) {
            let map = objects.named("ConfigMap", reference.word("name"), owner);
            self.is_partial |= map.is_none() && reference.word("name") != "kube-root-ca.crt";
            self.add_all(map.and_then(|map| map.get("data")));
        }
        let secrets = pod.each("volumes.secret.secretName");
        self.is_partial |= secrets.iter().any(|name| name.value.contains("conf"));
        for container in pod.all("initContainers").chain(pod.all("containers")) {
            for variable in container.all("env") {
                let mapped = variable
                    .field("valueFrom.configMapKeyRef")
                    .and_then(|reference| {
                        let map = objects.named("ConfigMap", reference.word("name"), owner)?;
                        map.below(&["data", reference.word("key")])
                    });
                match variable.get("value").or(mapped) {
                    Some(item) if item.value.is_empty() => {}
                    Some(item) => self.add(variable.word("name"), &item.value, &item.place),
                    None => self.add(variable.word("name"), "?", &variable.place),
                }
            }
            let command = ["command", "args", "lifecycle.postStart.exec.command"]
                .map(|path| container.each(path))
                .concat();
            let is_operand =
                |word: &Item| !word.value.starts_with('-') && !as_written(word).contains('\n');
            for option in command.chunk_by(|_, next| is_operand(next)) {
                let words = Vec::from_iter(option.iter().map(|word| as_written(word)));
                self.add("", &words.join(" "), &option[0].place);
            }
        }
    }

    /// Adds a field and everything in it.
    pub fn add_all(&mut self, field: Option<&Item>) {
        if let Some(field) = field {
            self.add_below("", field);
        }
    }

    fn add_below(&mut self, section: &str, field: &Item) {
        if self.size <= MAX_BYTES {
            self.add_lines(section, &field.key, &field.value, &field.place);
            for item in &field.items {
                self.add_below(&field.key, item);
            }
        }
    }

    pub fn add(&mut self, key: &str, text: &str, place: &Place) {
        self.add_lines("", key, text, place);
    }

    fn add_lines(&mut self, section: &str, key: &str, text: &str, place: &Place) {
        // The lines that the present one may be below, with their indentation.
        let mut above: Vec<(usize, String)> = Vec::new();
        for (index, line) in text.lines().enumerate() {
            self.size += line.len() + 1;
            if self.size > MAX_BYTES {
                self.is_partial = true;
                return;
            }
            if line.trim().is_empty() && index > 0 || line.trim_start().starts_with(['#', ';', '%'])
            {
                continue;
            }
            let parts = line.split(|c: char| c.is_whitespace() || "=:,;\"'(){}[]\\".contains(c));
            let own = Vec::from_iter(parts.filter(|word| !word.is_empty()).map(normalised));
            let key = (index == 0 && !key.is_empty()).then(|| normalised(key));
            let words = String::from_iter(key.iter().chain(&own).flat_map(|word| [word, " "]));
            let indentation = line.len() - line.trim_start().len();
            above.truncate(above.partition_point(|(outer, _)| *outer < indentation));
            self.lines.push(Line {
                words: format!(" {words}"),
                section: above.last().map_or(section, |(_, name)| name).to_owned(),
                place: line_at(place, index),
            });
            above.extend(own.into_iter().next().map(|first| (indentation, first)));
        }
    }

    pub fn mentions(&self, parts: &[&str]) -> bool {
        let mut lines = self.lines.iter();
        lines.any(|line| parts.iter().any(|part| line.words.contains(part)))
    }

    /// What follows each occurrence of a key, the last first. A prefix such as `KAFKA_CFG_` is allowed.
    pub fn after(&self, key: &str) -> Vec<(&str, &Place)> {
        self.find(key, |_, before| before.ends_with([' ', '_']))
    }

    /// The same for a name in the tables `[settings]`. A short one is a whole word in its section.
    pub fn uses(&self, name: &str) -> Vec<(&str, &Place)> {
        let mut path = name.rsplit('/');
        let (key, section) = (path.next().unwrap_or_default(), path.next());
        if key.len() > SHORT_NAME || !key.chars().all(|c| c.is_ascii_lowercase()) {
            return self.after(&normalised(key));
        }
        self.find(key, |line, before| {
            let is_inside = |section: &str| line.section == section || before.contains(section);
            // `redis-cli save` is a command.
            before.ends_with(' ') && !before.ends_with("_cli ") && section.is_none_or(is_inside)
        })
    }

    /// `fits` is given the line and its words before the key.
    fn find(&self, key: &str, fits: impl Fn(&Line, &str) -> bool) -> Vec<(&str, &Place)> {
        let mut found = Vec::new();
        for line in self.lines.iter().rev() {
            for (at, _) in line.words.rmatch_indices(key) {
                if let Some(rest) = line.words[at + key.len()..].strip_prefix(' ')
                    && fits(line, &line.words[..at])
                {
                    found.push((rest, &line.place));
                }
            }
        }
        found
    }

    /// The word after a key; empty if there is none.
    pub fn value(&self, key: &str) -> &str {
        let mut values = self
            .after(key)
            .into_iter()
            .filter_map(|(rest, _)| rest.split_whitespace().next());
        values.next().unwrap_or_default()
    }

    pub fn words(&self) -> impl Iterator<Item = &str> {
        self.lines
            .iter()
            .flat_map(|line| line.words.split_whitespace())
    }
}

fn normalised(word: &str) -> String {
    let word = word.trim_start_matches("--").to_ascii_lowercase();
    let digits = word.trim_start_matches("pt").trim_start_matches('-');
    if digits.starts_with(|c: char| c.is_ascii_digit()) {
        word
    } else {
        word.replace(['-', '.'], "_")
    }
}
