//! The items of a task's loop.

use super::data;
use super::scope::Scope;
use serde_json::{Value, json};

/// None without a loop, or if its items are unknown.
pub(super) fn items(task: &Value, scope: &Scope) -> Option<Vec<Value>> {
    let (kind, given) =
        data::entries(task).find(|(key, _)| *key == "loop" || key.starts_with("with_"))?;
    let given = scope.data(given)?;
    let all = data::list(&given).iter();
    Some(match kind.as_str() {
        "loop" | "with_list" => all.cloned().collect(),
        "with_items" | "with_flattened" => all.flat_map(data::list).cloned().collect(),
        "with_indexed_items" => all
            .flat_map(data::list)
            .enumerate()
            .map(|pair| json!(pair))
            .collect(),
        "with_dict" => data::entries(&given)
            .map(|(key, value)| json!({ "key": key, "value": value }))
            .collect(),
        _ => return None,
    })
}
