//! What a pod tells its daemon. Pods usually assemble their configuration in a start script, so
//! variables, arguments, ConfigMaps and scripts are all searched alike, as lines of words.

use super::objects::{Fields, Objects, as_written, line_at};
use crate::configuration::item::Item;
use crate::configuration::source::Place;

/// The bytes that are searched for one workload.
const MAX_BYTES: usize = 256 << 10;

#[derive(Default)]
pub(super) struct Settings {
    /// Words in lower case with `_` for `-` and `.`, between single spaces. Later lines override.
    lines: Vec<(String, Place)>,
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
    pub fn add_all(&mut self, section: Option<&Item>) {
        if let Some(section) = section.filter(|_| self.size <= MAX_BYTES) {
            self.add(&section.key, &section.value, &section.place);
            section
                .items
                .iter()
                .for_each(|item| self.add_all(Some(item)));
        }
    }

    pub fn add(&mut self, key: &str, text: &str, place: &Place) {
        for (index, line) in text.lines().enumerate() {
            self.size += line.len() + 1;
            if self.size > MAX_BYTES {
                self.is_partial = true;
                return;
            }
            if line.trim_start().starts_with(['#', ';', '%']) {
                continue;
            }
            let mut plain = String::from(" ");
            let words = line.split(|c: char| c.is_whitespace() || "=:,;\"'(){}[]\\".contains(c));
            for word in (index == 0)
                .then_some(key)
                .into_iter()
                .chain(words)
                .filter(|word| !word.is_empty())
            {
                let word = word.trim_start_matches("--").to_ascii_lowercase();
                let is_number = word
                    .trim_start_matches("pt")
                    .starts_with(|c: char| c.is_ascii_digit());
                plain += &if is_number {
                    word
                } else {
                    word.replace(['-', '.'], "_")
                };
                plain.push(' ');
            }
            self.lines.push((plain, line_at(place, index)));
        }
    }

    pub fn mentions(&self, parts: &[&str]) -> bool {
        self.lines
            .iter()
            .any(|(line, _)| parts.iter().any(|part| line.contains(part)))
    }

    /// What follows each occurrence of a key, the last first. A prefix such as `KAFKA_CFG_` is allowed.
    pub fn after(&self, key: &str) -> Vec<(&str, &Place)> {
        let mut found = Vec::new();
        for (line, place) in self.lines.iter().rev() {
            for (at, _) in line.rmatch_indices(key) {
                if line[..at].ends_with([' ', '_']) {
                    found.extend(
                        line[at + key.len()..]
                            .strip_prefix(' ')
                            .map(|rest| (rest, place)),
                    );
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
            .flat_map(|(line, _)| line.split_whitespace())
    }
}
