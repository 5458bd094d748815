//! Resolves the name that `solve-for` is given to the settings that it varies. See
//! `docs/contributing/algorithms.md` for the search.

use crate::analysis::{modification, objective};
use quorate_core::diagnostic::Diagnostic;
use quorate_core::scenario::advice::Variant;
use quorate_core::scenario::mean_times::{self, MTBF, MTTR};
use quorate_core::scenario::nearest::suggestion;
use quorate_core::scenario::read::settings::{self, LOAD_SCALE, Setting};
use quorate_core::scenario::{Scenario, dependency};
use quorate_runner::experiments::error::AnalysisError;

/// The override path of the number of nodes.
pub(super) const NODES: &str = "nodes";
/// The names of the factor on all demands.
const DEMAND: [&str; 3] = ["demand", "load", LOAD_SCALE];
/// These names mean the settings of nodes, although other components have such settings too.
const OF_NODES: [&str; 3] = ["failure", "repair", "boot"];

/// The unknown of a search.
pub enum Variable {
    /// A whole number, by its path.
    Count { path: String, now: u64 },
    /// The sizes of several node groups.
    Tiers,
    /// Times and quantities, which are all scaled by one factor.
    Values(Vec<Setting>),
    /// The factor on all demands.
    Demand(Setting),
    /// Other numbers of the load, which are all scaled by one factor.
    OfLoad(Vec<Setting>),
}

impl Variable {
    /// The variable that `name` stands for. `scenario` is `design`, already read.
    pub fn named(
        name: &str,
        design: &Variant<'_>,
        scenario: &Scenario,
        service: &str,
    ) -> Result<Variable, AnalysisError> {
        if let Some(size) = Variable::group_size(name, scenario) {
            return Ok(size);
        }
        if dependency::of_signal(name).is_some() {
            let error = Diagnostic::error("solve-for-dependency").value("path", name);
            return Err(AnalysisError::Refused(error));
        }
        let of_load = if objective::has_demand(scenario, service) {
            settings::of_load(&design.document()?, scenario, design.files)
        } else {
            Vec::new()
        };
        if Variable::is_demand(name) {
            let scale = of_load
                .into_iter()
                .find(|setting| setting.path == LOAD_SCALE);
            let error = Diagnostic::error("solve-for-no-demand").service(service);
            return scale
                .map(Variable::Demand)
                .ok_or(AnalysisError::Refused(error));
        }
        let all = design.settings(scenario)?;
        let path = mean_times::expanded_path(name);
        let is_named = |setting: &&Setting| {
            let is_last = setting.path.ends_with(&format!(".{path}"));
            let of_nodes = !OF_NODES.contains(&&*path) || setting.path.starts_with("node.");
            setting.path == path || is_last && of_nodes
        };
        let chosen: Vec<Setting> = all.iter().filter(is_named).cloned().collect();
        match &chosen[..] {
            [] => Variable::of_load(name, service, &of_load)
                .unwrap_or_else(|| Err(unknown(name, &[all, of_load].concat())))
                .map_err(AnalysisError::Refused),
            [only] if only.count().is_some() => Ok(Variable::Count {
                path: only.path.clone(),
                now: only.count().unwrap_or_default(),
            }),
            some if some.iter().all(Setting::is_continuous) => Ok(Variable::Values(chosen)),
            [first, ..] => Err(AnalysisError::Refused(
                Diagnostic::error("solve-for-not-numeric").value("path", &first.path),
            )),
        }
    }

    pub fn is_demand(name: &str) -> bool {
        DEMAND.contains(&name)
    }

    /// A name means the numbers of `service` before those of other services. A table, such as the
    /// percentiles of `time`, is scaled as a whole.
    fn of_load(name: &str, service: &str, all: &[Setting]) -> Option<Result<Variable, Diagnostic>> {
        let (suffix, prefix) = (format!(".{name}"), format!("service.{service}."));
        let is_named = |setting: &&Setting| {
            let path = format!(".{}", setting.path);
            let table = path.rsplit_once('.').map(|(table, _)| table);
            let table = table.filter(|table| table.ends_with(".time"));
            path.ends_with(&suffix) || table.is_some_and(|table| table.ends_with(&suffix))
        };
        let mut chosen: Vec<Setting> = all.iter().filter(is_named).cloned().collect();
        if chosen
            .iter()
            .any(|setting| setting.path.starts_with(&prefix))
        {
            chosen.retain(|setting| setting.path.starts_with(&prefix));
        }
        Some(match &chosen[..] {
            [] => return None,
            [only] if only.path == LOAD_SCALE => Ok(Variable::Demand(only.clone())),
            [only] if only.count().is_some() => Ok(Variable::OfLoad(chosen)),
            some if some.iter().all(Setting::is_continuous) => Ok(Variable::OfLoad(chosen)),
            [first, ..] => {
                Err(Diagnostic::error("solve-for-not-numeric").value("path", &first.path))
            }
        })
    }

    /// Whether it can change the latency of an idle system.
    pub fn may_change_service_time(&self) -> bool {
        match self {
            Variable::Values(settings) => settings
                .iter()
                .any(|setting| setting.path.ends_with(".size")),
            Variable::Count { path, .. } => path.ends_with(".size"),
            Variable::OfLoad(_) => true,
            Variable::Tiers | Variable::Demand(_) => false,
        }
    }

    /// Sizes are looked up separately, because a group without a `count` has no setting.
    fn group_size(name: &str, scenario: &Scenario) -> Option<Variable> {
        if let Some(cluster) = scenario
            .placement
            .cluster
            .as_ref()
            .filter(|_| name == NODES)
        {
            let (path, now) = (name.to_owned(), cluster.members.len() as u64);
            return Some(Variable::Count { path, now });
        }
        let groups = modification::group_sizes(scenario);
        let is_named = |(group, now): &&(String, u64)| modification::resize(group, *now).0 == name;
        let (_, now) = match &groups[..] {
            [only] if name == NODES => only,
            _ if name == NODES => return Some(Variable::Tiers),
            _ => groups.iter().find(is_named)?,
        };
        Some(Variable::Count {
            path: name.to_owned(),
            now: *now,
        })
    }
}

fn unknown(name: &str, all: &[Setting]) -> Diagnostic {
    let continuous = all.iter().filter(|setting| setting.is_continuous());
    let last = |setting: &Setting| setting.path.rsplit('.').next().map(str::to_owned);
    let mut names: Vec<String> = continuous
        .filter_map(last)
        .chain([NODES.to_owned()])
        .collect();
    if all.iter().any(|setting| setting.path == LOAD_SCALE) {
        names.push(DEMAND[0].to_owned());
    }
    for time in [MTBF, MTTR] {
        if names.iter().any(|name| name == time.expands_to) {
            names.push(time.key.to_owned());
        }
    }
    let error = match suggestion(name, names) {
        Some(help) => Diagnostic::error("solve-for-no-such-parameter").value("help", help),
        None => Diagnostic::error("solve-for-parameter-not-set")
            .value("example", format!("{name}=VALUE")),
    };
    error.value("name", name)
}
