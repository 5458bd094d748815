//! The edits of the drawing board. Each gives a valid scenario or is refused.

use super::amounts::{self, Amount};
use super::layout::{Layout, merged};
use super::{Refusable, fields, localise, machines, sites, sliders, tiers, witness};
use crate::api::draft::Draft;
use crate::api::{Design, StackLayout};
use crate::lab::failed::Failed;
use crate::lab::language::Language;
use quorate_core::data::parts::Tier;
use quorate_core::diagnostic::{Diagnostic, message};
use quorate_core::scenario::error::ScenarioError;
use quorate_core::scenario::refused;
use quorate_runner::experiments::inspect;
use serde::{Deserialize, Serialize};

/// One change to a design. Machines, groups and sites are given by name.
#[derive(Clone, Debug, Deserialize, Serialize)]
#[serde(tag = "do", rename_all = "kebab-case", deny_unknown_fields)]
pub(crate) enum Edit {
    AddMachine {
        group: Option<String>,
        #[serde(skip_serializing_if = "Option::is_none")]
        site: Option<String>,
    },
    RemoveMachine {
        machine: String,
    },
    AddWitness {
        #[serde(skip_serializing_if = "Option::is_none")]
        site: Option<String>,
    },
    RemoveWitness,
    AddSite,
    RemoveSite {
        site: String,
    },
    Move {
        machine: String,
        site: String,
    },
    Set {
        slider: String,
        value: f64,
    },
    SetAmount {
        amount: Amount,
        value: f64,
    },
    /// Adds, swaps or, without a part, removes a tier.
    SetPart {
        tier: Tier,
        part: Option<String>,
    },
    SetLayout {
        layout: StackLayout,
    },
    SetProfile {
        profile: String,
    },
    Write {
        field: String,
        value: String,
    },
}

impl Edit {
    /// The edited design, and what changed besides the edit itself.
    pub(super) fn apply(
        &self,
        design: &Design,
        language: &Language,
    ) -> Result<(Design, Vec<Diagnostic>), Failed> {
        let layout = Layout::of(design)?;
        let moves_voters = match self {
            Edit::SetPart { tier, .. } => *tier > Tier::Application,
            other => matches!(other, Edit::SetLayout { .. }),
        };
        let Some(witness) = witness::all(&layout).pop().filter(|_| moves_voters) else {
            return self.apply_alone(design, language);
        };
        // A witness is of the kind that the parts need, so it is made again for the new ones.
        let (bare, _) = Edit::RemoveWitness.apply_alone(design, language)?;
        let (edited, mut changes) = self.apply_alone(&bare, language)?;
        let site = layout.site_of(&witness);
        let has_own_site = site.is_some_and(|site| site.machines.len() == 1);
        let site = site.filter(|_| !has_own_site).map(|site| site.name.clone());
        let Ok((mut edited, added)) = Edit::AddWitness { site }.apply_alone(&edited, language)
        else {
            changes.push(message("board-witness-unfit"));
            return Ok((edited, changes));
        };
        changes.extend(added);
        if has_own_site {
            edited = Edit::AddSite.apply_alone(&edited, language)?.0;
        }
        let mut draft = Draft::new(edited.text())?;
        let group = layout
            .group_of(&witness)
            .map_or(&witness, |group| &group.name);
        draft.copy_group(&mut Draft::new(design.text())?, group, witness::NAME);
        Ok((edited.with_text(draft.text())?, changes))
    }

    /// Applies and validates the edit. A witness that no longer fits is dropped, not rebuilt.
    fn apply_alone(
        &self,
        design: &Design,
        language: &Language,
    ) -> Result<(Design, Vec<Diagnostic>), Failed> {
        let refuse = |why: Box<Diagnostic>| Failed::says(localise(&why, language));
        let invalid = |why: String| {
            let refusal = match self {
                Edit::Write { .. } => message("board-invalid-value"),
                _ => message("board-invalid"),
            };
            refuse(refusal.value("why", why).into())
        };
        let read = |draft: &Draft| {
            let edited = design.with_text(draft.text());
            edited.map_err(|error| invalid(error.to_string()))
        };
        let mut draft = Draft::new(design.text())?;
        let layout = Layout::of(design)?;
        self.write(&layout, &mut draft).map_err(refuse)?;
        let mut edited = read(&draft)?;
        if witness::is_misfit(&Layout::of(&edited)?) && !witness::is_misfit(&layout) {
            draft.report(message("board-witness-dropped"));
            Edit::RemoveWitness
                .write(&Layout::of(&edited)?, &mut draft)
                .map_err(refuse)?;
            edited = read(&draft)?;
        }
        check(&edited).map_err(|error| invalid(error.to_string()))?;
        // A design that the real software would reject is not worth estimating.
        if refused::all(design.scenario()).is_empty()
            && let Some(first) = refused::all(edited.scenario()).first()
        {
            return Err(invalid(format!("{}: {}", first.message, first.says)));
        }
        draft
            .changes
            .extend(sites::shifted(&layout, &Layout::of(&edited)?));
        Ok((edited, draft.changes))
    }

    /// Writes the edit into a draft, without reading the result as a scenario.
    pub(super) fn write(&self, layout: &Layout, draft: &mut Draft) -> Refusable {
        let witnesses = witness::all(layout);
        match self {
            Edit::AddMachine { group, site } => {
                machines::add(layout, group.as_deref(), site.as_deref(), draft)
            }
            Edit::RemoveMachine { machine } if witnesses.contains(machine) => {
                witness::remove(layout, machine, draft)
            }
            Edit::RemoveMachine { machine } => machines::remove(layout, machine, draft),
            Edit::AddWitness { site } => witness::add(layout, site.as_deref(), draft),
            Edit::RemoveWitness => {
                let machine = witnesses
                    .last()
                    .ok_or_else(|| message("board-no-witness"))?;
                witness::remove(layout, machine, draft)
            }
            Edit::AddSite => sites::add(layout, &witnesses, draft),
            Edit::RemoveSite { site } => sites::remove(layout, site, draft),
            Edit::Move { machine, site } => sites::move_machine(layout, machine, site, draft),
            Edit::Set { slider, value } => sliders::set(layout, slider, *value, draft),
            Edit::SetAmount { amount, value } => amounts::set(layout, *amount, *value, draft),
            Edit::SetPart { tier, part } => tiers::set_part(layout, *tier, part.as_deref(), draft),
            Edit::SetLayout { layout: wanted } => {
                tiers::set_shared(layout, *wanted == StackLayout::Shared, draft)
            }
            Edit::SetProfile { profile } => fields::set_profile(layout, profile, draft),
            Edit::Write { field, value } => fields::write(layout, field, value, draft),
        }?;
        if !draft.removed.is_empty()
            && let Ok(after) = merged(layout.design, &draft.text())
            && let Some(path) = draft.removed.iter().find(|path| after.at(path).is_some())
        {
            return Err(message("board-inherited").value("path", path).into());
        }
        Ok(())
    }
}

/// Some errors, such as an unknown signal, appear only when the model is built.
pub(super) fn check(design: &Design) -> Result<(), Box<ScenarioError>> {
    let scenario = design.scenario();
    inspect::check(scenario, design.files())
}
