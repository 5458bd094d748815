//! The options of `import` and `audit` that replace guesses with facts.

use crate::api::{ClusterFacts, Containers};
use clap::Args;
use clap::builder::{PossibleValuesParser, TypedValueParser};
use std::path::PathBuf;

const HEADING: &str = "What the files do not say";

#[derive(Clone, Debug, Args)]
pub(super) struct FactOptions {
    /// Whether each container stands for a machine, or all share one host
    #[arg(long, value_name = "MODE", value_parser = containers(), help_heading = HEADING)]
    containers: Option<Containers>,
    /// All machines of a system, e.g. etcd=db1,db2,db3 or etcd=3 (repeatable)
    #[arg(long, value_name = "SYSTEM=LIST", value_parser = pair, help_heading = HEADING)]
    members: Vec<(String, String)>,
    /// An address or another name of a machine, e.g. db1=10.0.0.11 (repeatable)
    #[arg(long, value_name = "NAME=ADDRESS", value_parser = pair, help_heading = HEADING)]
    address: Vec<(String, String)>,
    /// A variable of the Compose files (repeatable)
    #[arg(long, value_name = "NAME=VALUE", value_parser = pair, help_heading = HEADING)]
    env: Vec<(String, String)>,
    /// A file or folder that is not part of the cluster (repeatable)
    #[arg(long, value_name = "PATH", help_heading = HEADING)]
    exclude: Vec<PathBuf>,
    /// Confirm the guesses with this key (repeatable)
    #[arg(long, value_name = "KEY", value_delimiter = ',', help_heading = HEADING)]
    accept: Vec<String>,
    /// Fail, instead of warning, on a guess that changes the answer
    #[arg(long, help_heading = HEADING)]
    strict: bool,
}

fn containers() -> impl TypedValueParser<Value = Containers> {
    PossibleValuesParser::new(["machines", "one-host"]).map(|word| match word.as_str() {
        "machines" => Containers::Machines,
        _ => Containers::OneHost,
    })
}

fn pair(text: &str) -> Result<(String, String), &'static str> {
    let pair = text.split_once('=').filter(|(name, _)| !name.is_empty());
    let (name, value) = pair.ok_or("write a name, `=` and a value")?;
    Ok((name.to_owned(), value.to_owned()))
}

impl FactOptions {
    pub fn facts(&self) -> ClusterFacts {
        ClusterFacts {
            containers: self.containers,
            members: self.members.clone(),
            address: self.address.clone(),
            env: self.env.clone(),
            exclude: self.exclude.clone(),
            accept: self.accept.clone(),
            strict: self.strict,
        }
    }
}
