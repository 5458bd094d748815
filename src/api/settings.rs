//! The record in a result of the inputs and options that produced it.

use super::{Design, DesignOptions, Settings};
use quorate_analysis::report::files::json::{FILES, record_revision};
use quorate_core::scenario::advice::assignments;
use serde::Serialize;
use serde_json::Value;

/// Options that only say where and how a result is stored.
const WITHOUT_EFFECT: [&str; 3] = ["command", "out", "parquet"];

/// The settings of a result about one design.
pub(crate) fn of<O: Serialize + Default>(design: &Design, options: &O) -> Settings {
    of_sources(&[design.source().name()], design.options(), options)
}

/// The settings of a result about files or folders that take no overrides.
#[cfg(any(feature = "files", feature = "studies"))]
pub(crate) fn of_paths<O: Serialize + Default>(
    paths: &[impl AsRef<std::path::Path>],
    options: &O,
) -> Settings {
    let names = Vec::from_iter(paths.iter().map(|path| path.as_ref().to_string_lossy()));
    let names: Vec<&str> = names.iter().map(AsRef::as_ref).collect();
    of_sources(&names, &DesignOptions::default(), options)
}

/// The sources, the overrides, and each option that differs from its default. Keys are spelled as
/// in the command line's record, so that a report page can show the command for either.
pub(crate) fn of_sources<O: Serialize + Default>(
    sources: &[&str],
    design: &DesignOptions,
    options: &O,
) -> Settings {
    let mut settings = Settings::new();
    settings.insert(FILES.to_owned(), sources.into());
    if let Some(profile) = &design.profile {
        settings.insert("profile".to_owned(), profile.as_str().into());
    }
    if !design.set.is_empty() {
        settings.insert("set".to_owned(), assignments(&design.set).into());
    }
    settings.extend(changed(options));
    // The command line has one option for both.
    if let Some(Value::String(currency)) = settings.remove("currency")
        && let Some(Value::String(price)) = settings.get_mut("downtime-cost")
    {
        *price = format!("{currency} {price}");
    }
    record_revision(&mut settings);
    settings
}

/// The options that differ from their defaults, by the names of their flags.
pub(crate) fn changed<O: Serialize + Default>(options: &O) -> Settings {
    let json = |options: &O| serde_json::to_value(options).unwrap_or_default();
    let mut settings = Settings::new();
    add_changed(&mut settings, &json(options), &json(&O::default()));
    settings
}

/// Groups of options, such as `simulation`, are flattened.
fn add_changed(settings: &mut Settings, given: &Value, defaults: &Value) {
    for (name, value) in given.as_object().into_iter().flatten() {
        if defaults[name].is_object() {
            add_changed(settings, value, &defaults[name]);
        } else if *value != defaults[name] && !WITHOUT_EFFECT.contains(&name.as_str()) {
            settings.insert(name.replace('_', "-"), value.clone());
        }
    }
}
