//! The known simplifications of each model: `models/*/omissions.toml`.

use super::PerFolder;
use super::words::Text;
use serde::Deserialize;
use std::sync::LazyLock;

static OMISSIONS: LazyLock<PerFolder<File>> = LazyLock::new(|| PerFolder::new("omissions.toml"));

#[derive(Default, Deserialize)]
#[serde(default, deny_unknown_fields)]
struct File {
    omission: Vec<Omission>,
}

/// One simplification; `models/common/omissions.toml` explains the keys.
#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Omission {
    pub id: String,
    pub what: Text,
    pub when: Option<String>,
    pub effect: Option<Text>,
}

/// The simplifications of a kind of protocol.
pub fn of(kind: &str) -> &'static [Omission] {
    &OMISSIONS.get(kind).omission
}
