//! A chart with its subcharts: which files count, and the values that their templates see.

use super::print::shown;
use super::versions::{API_VERSIONS, KUBERNETES, satisfies};
use super::{Declined, Result, UNKNOWN, yaml};
use crate::configuration::intake::Tree;
use crate::configuration::source::{Source, file_name};
use crate::configuration::syntax::data::{entries, list, text};
use glob::{MatchOptions, Pattern};
use serde_json::{Value, json};
use std::sync::Arc;

pub(super) struct Chart {
    /// Its name or alias.
    pub name: String,
    /// Its folder, with the last slash.
    folder: String,
    about: Value,
    values: Value,
    pub templates: Vec<(String, Arc<Source>)>,
    pub subcharts: Vec<Chart>,
}

/// The files of one installed chart.
pub(super) struct Loader<'a> {
    tree: &'a Tree<'a>,
    root: &'a str,
    ignored: Vec<&'a str>,
    /// The charts that may still be loaded.
    charts: &'a mut usize,
    /// The bytes read so far.
    bytes: usize,
    /// The top-level values `tags`, which hold for all subcharts.
    tags: Option<Value>,
}

impl Loader<'_> {
    pub fn load(tree: &Tree<'_>, root: &str, charts: &mut usize) -> Result<Chart> {
        let file = tree.read("", &format!("{root}.helmignore"));
        let rules = file
            .iter()
            .flat_map(|file| file.text.lines().map(str::trim));
        let rules = rules.filter(|rule| !rule.is_empty() && !rule.starts_with('#'));
        let ignored = Vec::from_iter(rules.chain(["templates/.?*"]));
        // Helm refuses `**`, and `!` leaves out all that does not match.
        let is_odd = |rule: &&str| rule.starts_with('!') || rule.contains("**");
        if ignored.concat().len() > 4096 || ignored.iter().any(is_odd) {
            return Err(".helmignore".into());
        }
        let mut loader = Loader {
            tree,
            root,
            ignored,
            charts,
            bytes: 0,
            tags: None,
        };
        let chart = loader.chart(root, &json!({}), &Value::Null)?;
        let range = text(&chart.about["kubeVersion"]);
        if !range.is_empty() && satisfies(KUBERNETES, &range) != Some(true) {
            return Err("kubeVersion".into());
        } else if chart.about["type"] == "library" {
            return Err("type: library".into());
        }
        Ok(chart)
    }

    fn is_ignored(&self, path: &str) -> bool {
        let path = &path[self.root.len()..];
        let options = MatchOptions {
            require_literal_separator: true,
            ..MatchOptions::new()
        };
        self.ignored.iter().any(|rule| {
            let pattern =
                Pattern::new(&rule.trim_matches('/').replace("[^", "[!")).unwrap_or_default();
            let folders = path.match_indices('/').map(|(at, _)| &path[..at]);
            let is_path = rule.trim_end_matches('/').contains('/');
            (folders.chain((!rule.ends_with('/')).then_some(path))).any(|part| {
                pattern.matches_with(if is_path { part } else { file_name(part) }, options)
            })
        })
    }

    fn read(&mut self, path: &str) -> Result<Option<Arc<Source>>> {
        let source = self.tree.read("", path).filter(|_| !self.is_ignored(path));
        self.bytes += source.as_ref().map_or(0, |file| file.text.len());
        if self.bytes > 2 << 20 {
            return Err("size > 2 MiB".into());
        }
        Ok(source)
    }

    /// An absent file is an empty map.
    fn data(&mut self, folder: &str, name: &str) -> Result<Value> {
        match self
            .read(&format!("{folder}{name}"))?
            .map(|file| yaml::read(&file))
        {
            None | Some(Some(Value::Null)) => Ok(json!({})),
            Some(value) => value.filter(Value::is_object).ok_or(name.into()),
        }
    }

    /// Loads a chart with the values that its parent has for it, and the parent's global values.
    fn chart(&mut self, folder: &str, given: &Value, global: &Value) -> Result<Chart> {
        *self.charts = self.charts.checked_sub(1).ok_or("charts > 16")?;
        let about = self.data(folder, "Chart.yaml")?;
        let name = about["name"].as_str();
        let mut chart = Chart {
            name: name.ok_or("Chart.yaml")?.to_owned(),
            folder: folder.to_owned(),
            values: self.values(folder, given, global)?,
            about,
            templates: Vec::new(),
            subcharts: Vec::new(),
        };
        self.tags
            .get_or_insert_with(|| chart.values["tags"].clone());
        let is_library = chart.about["type"] == "library";
        for path in self.tree.starting_with(&format!("{folder}templates/")) {
            let source = self
                .read(path)?
                .filter(|file| !is_library || file.name().starts_with('_'));
            chart
                .templates
                .extend(source.map(|file| (path[folder.len()..].to_owned(), file)));
        }
        let mut dependencies = self.data(folder, "requirements.yaml")?["dependencies"].take();
        if dependencies.is_null() {
            dependencies = chart.about["dependencies"].clone();
        }
        self.add_subcharts(&mut chart, list(&dependencies))?;
        // A packed subchart is binary, and so among the files that cannot be read.
        for path in self
            .tree
            .unreadable
            .iter()
            .filter(|path| path.starts_with(folder))
        {
            let inside = &path[folder.len()..];
            let is_packed = |dependency: &Value| {
                inside.starts_with(&format!("charts/{}-", text(&dependency["name"])))
            };
            let is_subchart = inside
                .strip_prefix("charts/")
                .is_some_and(|name| !name.contains('/'));
            let is_needed =
                inside.starts_with("templates") || inside == "values.yaml" || is_subchart;
            if is_needed && !list(&dependencies).iter().any(is_packed) && !self.is_ignored(path) {
                return Err(if is_subchart { "charts/" } else { inside }.into());
            }
        }
        Ok(chart)
    }

    fn values(&mut self, folder: &str, given: &Value, global: &Value) -> Result<Value> {
        let mut values = self.data(folder, "values.yaml")?;
        merge(&mut values, given)?;
        // With these, Helm drops the parent's value, or changes it for the parent too.
        let clashes = |(key, own): (&String, &Value)| {
            let is_nested = entries(own).any(|(_, inner)| inner.is_object());
            !global[key].is_null()
                && (is_nested || own.is_object() != global[key].is_object())
                && *own != global[key]
        };
        if entries(&values["global"]).any(clashes) {
            return Err("global".into());
        } else if folder != self.root {
            merge(
                &mut values,
                &json!({ "global": global.as_object().cloned().unwrap_or_default() }),
            )?;
        }
        Ok(values)
    }

    fn add_subcharts(&mut self, parent: &mut Chart, dependencies: &[Value]) -> Result<()> {
        let (prefix, mut found) = (format!("{}charts/", parent.folder), Vec::new());
        for path in self.tree.starting_with(&prefix) {
            if let Some((name, "Chart.yaml")) = path[prefix.len()..].split_once('/')
                && !name.starts_with(['_', '.'])
                && !self.is_ignored(path)
            {
                let folder = format!("{prefix}{name}/");
                found.push((self.data(&folder, "Chart.yaml")?, folder));
            }
        }
        let is_listed = |name: &Value| {
            dependencies
                .iter()
                .any(|dependency| dependency["name"] == *name)
        };
        let unlisted = Vec::from_iter(
            found
                .iter()
                .map(|(about, _)| json!({ "name": about["name"] }))
                .filter(|about| !is_listed(&about["name"])),
        );
        let mut enabled = Vec::new();
        // A condition sees the values of all subcharts, also of those that are then left out.
        let mut all_values = parent.values.clone();
        for dependency in dependencies.iter().chain(&unlisted) {
            let name = (dependency["alias"].as_str())
                .map_or_else(|| text(&dependency["name"]), str::to_owned);
            let condition = text(&dependency["condition"]);
            if setting(
                &parent.values,
                condition.split(',').next().unwrap_or_default(),
            ) == Some(false)
            {
                continue;
            }
            let declined =
                || Declined::from(&*format!("dependencies: {}", text(&dependency["name"])));
            let (about, folder) = (found
                .iter()
                .find(|(about, _)| about["name"] == dependency["name"]))
            .ok_or_else(declined)?;
            let fits =
                || satisfies(&text(&about["version"]), &text(&dependency["version"])) == Some(true);
            let given = parent.values.get(&name).filter(|given| !given.is_null());
            if dependency.get("import-values").is_some() {
                return Err("import-values".into());
            } else if about["name"] != name && !fits()
                || given.is_some_and(|given| !given.is_object())
            {
                return Err(declined());
            }
            let mut chart = self.chart(
                folder,
                given.unwrap_or(&json!({})),
                &parent.values["global"],
            )?;
            all_values[&name] = chart.values.clone();
            chart.name = name;
            enabled.push((dependency, condition, chart));
        }
        for (dependency, condition, chart) in enabled {
            let tag = |name: &Value| self.tags.as_ref()?.get(name.as_str()?)?.as_bool();
            let by_tags = list(&dependency["tags"]).iter().filter_map(tag).max();
            let by_condition = condition
                .trim()
                .split(',')
                .find_map(|path| setting(&all_values, path));
            if by_condition.or(by_tags) != Some(false) {
                parent.values[&chart.name] = chart.values.clone();
                parent.subcharts.push(chart);
            }
        }
        Ok(())
    }
}

fn setting(values: &Value, path: &str) -> Option<bool> {
    path.split('.')
        .fold(values, |value, key| &value[key])
        .as_bool()
}

fn merge(base: &mut Value, over: &Value) -> Result<()> {
    match (&mut *base, over) {
        (Value::Object(own), Value::Object(all)) => {
            for (key, inner) in all {
                merge(own.entry(key).or_insert(Value::Null), inner)?;
            }
        }
        // Releases of Helm disagree on whether this removes the default of a subchart.
        (default, Value::Null) if !default.is_null() => return Err("values.yaml: null".into()),
        _ => *base = over.clone(),
    }
    Ok(())
}

/// Values as templates see them: numbers are floats, keys are sorted, and outside lists null is absent.
fn typed(values: &Value) -> Value {
    fn convert(value: &Value, is_in_list: bool) -> Value {
        match value {
            Value::Number(number) => number.as_f64().into(),
            Value::Array(all) => all.iter().map(|inner| convert(inner, true)).collect(),
            Value::Object(all) => {
                let kept = all
                    .iter()
                    .filter(|(_, inner)| is_in_list || !inner.is_null());
                kept.map(|(key, inner)| (key, convert(inner, is_in_list)))
                    .collect()
            }
            _ => value.clone(),
        }
    }
    let mut values = convert(values, false);
    values.sort_all_objects();
    values
}

impl Chart {
    /// The value of `.` in its templates, but for `.Template`.
    pub fn context(&self, release: &str) -> Value {
        let field = |key: &str| {
            self.about
                .get(key)
                .filter(|value| !value.is_null())
                .and_then(shown)
                .unwrap_or_default()
        };
        let minor = KUBERNETES.split('.').nth(1);
        json!({
            "Capabilities": {
                UNKNOWN: null,
                "APIVersions": { UNKNOWN: API_VERSIONS },
                "KubeVersion": { UNKNOWN: null, "Version": KUBERNETES, "GitVersion": KUBERNETES, "Major": "1", "Minor": minor },
            },
            "Chart": {
                UNKNOWN: null, "Name": self.name, "Version": field("version"),
                "AppVersion": field("appVersion"), "Description": field("description"),
            },
            "Files": { UNKNOWN: null },
            "Release": {
                "IsInstall": true, "IsUpgrade": false, "Name": release, "Namespace": "default", "Revision": 1, "Service": "Helm",
            },
            "Subcharts": { UNKNOWN: null },
            "Template": null,
            "Values": typed(&self.values),
        })
    }
}
