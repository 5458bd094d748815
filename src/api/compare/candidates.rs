//! What the decision needs to know of each design besides its figures: its price, its size and its settings.
//!
//! A design is a scenario with overrides (`PATH=VALUE`). Its *varied* or compared overrides are those for which the
//! user listed several values. Each is a condition, a goal or a *choice*, and a choice is a size or a *setting*.

use super::is_one_scenario;
use crate::api::{Design, Diagnostic, Error};
use quorate_analysis::analysis::decision::{ComparedDesign, Remedy};
use quorate_core::scenario::advice::{Costs, Overrides};
use quorate_core::scenario::question::knowable::Knowable;
use quorate_core::scenario::question::{self, NODES, Role};
use quorate_core::scenario::size::Size;
use quorate_core::scenario::study::axis;
use quorate_core::scenario::{Scenario, refused};
use quorate_runner::design::description::Description;
use quorate_runner::design::inventory::Inventory;
use quorate_runner::design::part::told as canonical_form;
use quorate_runner::experiments::inspect;

/// A design that takes part, under the name that it has in the comparison.
#[derive(Clone)]
pub(super) struct Entrant {
    pub design: Design,
    /// The design's scenario with two changes by the comparison: a distinct name, and the RPO targets of its rivals
    /// where it states none.
    pub scenario: Scenario,
    /// The change, such as synchronous commits, that the comparison made so that it meets its RPO.
    pub needed_change: Option<Remedy>,
}

impl Entrant {
    /// The design in the form that the simulation takes.
    pub fn for_runner(&self) -> quorate_runner::design::Design<'_> {
        quorate_runner::design::Design::new(&self.scenario, self.design.files())
    }

    /// The same entrant, read again with `set` as all its overrides. `derived` marks those of them that the
    /// comparison is adding, so that results can tell them from the user's.
    pub fn with_overrides(&self, set: Overrides, derived: Overrides) -> Result<Entrant, Error> {
        let design = (self.design.with_overrides(set)?)
            .varying(self.design.varied().to_vec())
            .deriving([self.design.derived(), &derived].concat());
        Ok(Entrant {
            // Reading the design again would lose the two changes that the comparison made.
            scenario: Scenario {
                name: self.scenario.name.clone(),
                rpo_targets_s: self.scenario.rpo_targets_s.clone(),
                ..design.scenario().clone()
            },
            design,
            needed_change: self.needed_change.clone(),
        })
    }

    /// Its overrides, without those that set `input`: a condition that users can find out, such as the MTBF. The search
    /// for a value at which another design wins then adds its own override. `variant` is the design as a text with
    /// overrides.
    pub fn overrides_without(&self, input: Knowable) -> Overrides {
        input.without_overrides(&self.design.variant(), &self.design.options().set)
    }

    /// Its compared values that are no conditions or goals.
    fn choices(&self) -> Vec<&(String, String)> {
        let varied = self.design.varied().iter();
        varied
            .filter(|(path, _)| question::role(path) == Role::Choice)
            .collect()
    }

    /// Those of its choices that are no sizes.
    fn settings(&self) -> Vec<&(String, String)> {
        let mut settings = self.choices();
        settings.retain(|(path, _)| !axis::is_size(path));
        settings
    }

    /// The *plain* design: this one without its compared settings, so that it has their defaults. None if it has no
    /// such settings, or is invalid without them.
    fn without_settings(&self) -> Option<Design> {
        let (settings, mut set) = (self.settings(), self.design.options().set.clone());
        set.retain(|setting| !settings.contains(&setting));
        (!settings.is_empty()).then(|| self.design.with_overrides(set).ok())?
    }

    /// Whether each compared setting has the value that it has in the `plain` design.
    fn has_settings_of(&self, plain: &Design) -> bool {
        let values = plain
            .variant()
            .settings(plain.scenario())
            .unwrap_or_default();
        let is_unchanged = |(path, value): &&(String, String)| {
            let before = values
                .iter()
                .find(|setting| is_same_path(&setting.path, path));
            before.is_some_and(|before| is_same_value(&before.value, value))
        };
        // `values` lists only the keys that can be tuned. Any other setting is at its default if the scenarios have
        // the same canonical form, which holds all that is simulated.
        self.settings().iter().all(is_unchanged)
            || canonical_form(plain.scenario()) == canonical_form(self.design.scenario())
    }

    /// The software systems that none of the `services` depends on, but another service does. Their settings must
    /// not rule the design out. An empty list of services stands for all, so no system is unused then.
    fn unused_systems(&self, services: &[String]) -> Vec<String> {
        if services.is_empty() {
            return Vec::new();
        }
        let files = self.design.files();
        let counts = |name: &str| services.iter().any(|service| service == name);
        let used = inspect::parts_read_by(&self.scenario, files, &counts);
        // The design may lack these services, or its model may not build. Then nothing is known to be unused.
        if used.is_empty() {
            return Vec::new();
        }
        let mut of_others = inspect::parts_read_by(&self.scenario, files, &|name| !counts(name));
        of_others.retain(|system| !used.contains(system));
        of_others
    }

    /// The path and the value of its only choice, if that is a number of nodes with or without a witness. The value
    /// of a numeric setting also passes, so callers check the path.
    fn only_count(&self) -> Option<(&str, Size)> {
        let [(path, value)] = self.choices()[..] else {
            return None;
        };
        Some((path, Size::parse(value)?))
    }
}

/// Whether two paths name the same setting. That of a software system may leave out `protocol.`.
pub(super) fn is_same_path(first: &str, second: &str) -> bool {
    first.trim_start_matches("protocol.") == second.trim_start_matches("protocol.")
}

/// Whether two values are the same text, or the same number in different units, such as `60s` and `1min`.
fn is_same_value(first: &str, second: &str) -> bool {
    let [first, second] = [first, second].map(axis::unquoted);
    let number = |value| axis::number_in(axis::unit_of(first), value);
    first == second || number(first).is_some_and(|first| Some(first) == number(second))
}

/// Describes each entrant for the decision. `descriptions` has their structure, and `services` are the ones that
/// count. Fails if the price list cannot price a design.
pub(super) fn of<'a>(
    entrants: &[&'a Entrant],
    descriptions: &[&'a Description],
    services: &[String],
    costs: &Costs,
) -> Result<Vec<ComparedDesign<'a>>, Error> {
    let tier = resized_tier(descriptions);
    let has_one_source = is_one_scenario(entrants.iter().map(|entrant| &entrant.design));
    let mut candidates = Vec::new();
    for (entrant, described) in entrants.iter().zip(descriptions) {
        let scenario = &entrant.scenario;
        let cost = Inventory::from(*described).cost(costs).map_err(|reason| {
            let error = Diagnostic::error("decision-price-missing").value("design", &scenario.name);
            Error::invalid(error.value("reason", reason))
        })?;
        // Reports call a design by its size, such as "3 nodes", if nothing else sets it apart. Only the path `nodes`
        // or `node.GROUP.count` gives such a name.
        let size = entrant.only_count().filter(|_| has_one_source);
        let count = size.map(|(path, size)| (path, u64::from(size.nodes)));
        let group_size = count.and_then(|(path, count)| {
            let group = match path {
                NODES => tier.as_deref()?,
                _ => path.strip_prefix("node.")?.strip_suffix(".count")?,
            };
            Some((group.to_owned(), count))
        });
        let plain = entrant.without_settings();
        candidates.push(ComparedDesign {
            scenario,
            description: described,
            size: count.and_then(|(path, count)| (path == NODES).then_some(count)),
            group_size,
            has_witness: size.is_some_and(|(_, size)| size.has_witness),
            cost,
            is_default: plain
                .as_ref()
                .is_some_and(|plain| entrant.has_settings_of(plain)),
            // Why the real software would refuse or replace a compared setting, if it accepts the plain design. The
            // simulated value would then not be in force, so the design cannot be recommended.
            overridden: plain.and_then(|plain| refused::newly(plain.scenario(), scenario)),
            needed_change: entrant.needed_change.clone(),
            unused_systems: entrant.unused_systems(services),
        });
    }
    Ok(candidates)
}

/// The group of nodes that the short path `nodes` resizes in designs with several tiers: the only one whose size
/// differs between them. None without tiers, or unless exactly one differs.
fn resized_tier(descriptions: &[&Description]) -> Option<String> {
    let inventories = Vec::from_iter(descriptions.iter().copied().map(Inventory::from));
    let mut groups = inventories
        .iter()
        .find(|design| design.has_tiers())?
        .sizes();
    groups.retain(|group| {
        inventories
            .iter()
            .any(|design| !design.sizes().contains(group))
    });
    let (name, _) = groups.pop()?;
    groups.is_empty().then_some(name)
}
