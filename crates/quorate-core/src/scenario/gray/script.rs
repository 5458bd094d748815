//! Gray failures in fault scripts.

use super::read::{Kind, Place, seconds};
use super::{Cycle, Effect, GrayFault};
use crate::automaton::{Distribution, Nanos};
use crate::scenario::Scenario;
use crate::scenario::error::{Origin, Result};
use crate::scenario::reader::Reader;
use serde::{Deserialize, Serialize};

/// What a script does.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub enum Change {
    Begin {
        effect: Effect,
        lasts_s: Option<f64>,
    },
    DiskOk,
    /// Ends the pauses and faults of one process, or of all.
    Fix(Option<String>),
}

/// One gray fault of a script, or its end.
#[derive(Clone, Debug)]
pub struct Injection {
    pub change: Change,
    pub place: Place,
    /// Where its process is named, or else where the fault is written.
    pub origin: Origin,
}

impl Injection {
    pub fn read(kind: Kind, reader: &Reader<'_>) -> Result<Injection> {
        let target = Place::read(reader, kind.allows_link())?;
        if kind == Kind::Disk && reader.text("state")? == "ok" {
            return Ok(Injection::new(Change::DiskOk, target, reader));
        }
        let mut effect = kind.effect(reader, &target)?;
        if target.names.is_empty() && effect.process().is_none() {
            if kind.allows_link() {
                return Err(reader.missing_both("nodes", "link"));
            }
            reader.required("nodes")?;
        }
        let lasts = || reader.item("lasts").map(seconds).transpose();
        let lasts_s = match &mut effect {
            Effect::Pause { cycle, .. } => {
                let on_s = seconds(reader.required("length")?)?;
                *cycle = reader
                    .item("every")
                    .map(|every| {
                        let off_s = seconds(every)? - on_s;
                        let message = "`every` must be longer than the `length` of a pause";
                        if off_s > 0.0 {
                            Ok(Cycle { on_s, off_s })
                        } else {
                            Err(every.error(message, "too short"))
                        }
                    })
                    .transpose()?;
                if cycle.is_some() {
                    lasts()?
                } else {
                    Some(on_s)
                }
            }
            _ => lasts()?,
        };
        Ok(Injection::new(
            Change::Begin { effect, lasts_s },
            target,
            reader,
        ))
    }

    pub fn read_fix(reader: &Reader<'_>) -> Result<Injection> {
        let process = reader.text_if_any("process")?.map(str::to_owned);
        Ok(Injection::new(
            Change::Fix(process),
            Place::read(reader, false)?,
            reader,
        ))
    }

    fn new(change: Change, target: Place, reader: &Reader<'_>) -> Injection {
        let process = change.process().and_then(|_| reader.item("process"));
        Injection {
            origin: process.map_or(reader.origin(), |item| &item.origin).clone(),
            change,
            place: target,
        }
    }

    /// The fault that it begins, if any.
    pub fn fault(&self, scenario: &Scenario) -> Result<Option<GrayFault>> {
        let Change::Begin { effect, lasts_s } = &self.change else {
            return Ok(None);
        };
        Ok(Some(GrayFault {
            lasts: lasts_s.map_or(Distribution::Never, |value| Distribution::Deterministic {
                value,
            }),
            ..self.place.fault(effect.clone(), scenario, &self.origin)?
        }))
    }
}

impl Change {
    /// None unless it begins a fault that ends by itself.
    pub fn lasts(&self) -> Option<Nanos> {
        match self {
            Change::Begin { lasts_s, .. } => lasts_s.map(Nanos::from_seconds),
            _ => None,
        }
    }

    pub fn process(&self) -> Option<&str> {
        match self {
            Change::Begin { effect, .. } => effect.process(),
            Change::DiskOk => None,
            Change::Fix(process) => process.as_deref(),
        }
    }

    /// Whether it ends a fault with this effect.
    pub fn ends(&self, effect: &Effect) -> bool {
        match (self, effect) {
            (Change::DiskOk, Effect::Disk(_)) => true,
            (Change::Fix(process), Effect::Pause { .. } | Effect::Process { .. }) => {
                process.is_none() || process.as_deref() == effect.process()
            }
            _ => false,
        }
    }
}
