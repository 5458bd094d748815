//! A fault script that reproduces a large loss of writes. `loss_search` proposes scripts, and one is returned only
//! after its text has been replayed as `replay` would.
//!
//! See docs/reference/systems.md#lost-writes.

use super::loss_search::{Search, WantedLoss};
use crate::design::Design;
use crate::design::part::without_requests;
use crate::execution::{ProgressObserver, RunError};
use crate::experiments::replay::{self, ReplayQuery};
use quorate_core::data::words::Text;
use quorate_core::diagnostic::{Diagnostic, Language, Wording, message};
use quorate_core::scenario::claims::written;
use quorate_core::scenario::fault_words::FaultWords;
use quorate_core::scenario::faults::{self, FaultScript, When};
use quorate_model::model::{build, with_width};
use serde::{Deserialize, Serialize};

/// A fault script that was replayed, and lost many writes.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct LossScript {
    /// Its faults in words.
    pub faults: Text,
    /// The seconds of writes in its largest loss.
    pub lost_s: f64,
    /// The sentence of its timeline about that loss.
    pub reason: Text,
    /// The fault script for `replay`.
    pub script: String,
}

/// None if no script was found. It is checked with the scenario's seed, which `replay` takes by default.
pub(super) fn find(
    design: Design<'_>,
    wanted: &WantedLoss<'_>,
    progress: &dyn ProgressObserver,
) -> Result<Option<LossScript>, RunError> {
    // The search simulates many incidents, so it leaves out the requests. `calm` is a script without faults, which
    // prepares the scenario as for any replay.
    let scenario = &without_requests(design.scenario).for_script(&faults::calm())?;
    let scripts = with_width!(scenario, W => {
        let model = build::model::<W>(scenario, design.files)?;
        Search::new(&model, scenario, wanted)?.scripts(progress)?
    });
    for script in scripts {
        if let Some(checked) = checked(design, script, wanted, progress)? {
            return Ok(Some(checked));
        }
    }
    Ok(None)
}

/// Writes a script as text, reads it again and replays it on the whole design, exactly as a user would. None unless
/// the wanted store (replicated system) then loses more than the wanted amount.
fn checked(
    design: Design<'_>,
    script: FaultScript,
    wanted: &WantedLoss<'_>,
    progress: &dyn ProgressObserver,
) -> Result<Option<LossScript>, RunError> {
    let text = written::script(&script);
    let script = faults::script(&script.name, &text)?;
    let mut scenario = design.scenario.for_script(&script)?;
    // The `replay` command always simulates the request queues through time, so the check does too.
    scenario.traffic.is_always_followed = true;
    let query = ReplayQuery {
        seed: scenario.run.seed,
        replications: 0..1,
        services: Vec::new(),
        all_signals: false,
        data_loss: true,
    };
    // A script whose replay fails is of no use to the user, whatever the error. That can happen although the search
    // succeeded, because requests can take the replay beyond its limit of events.
    let Ok((timelines, _)) = replay::play(&scenario, design.files, &script, &query, progress)
    else {
        return Ok(None);
    };
    let incidents = timelines.iter().flat_map(|timeline| timeline.incidents());
    let of_store = incidents.filter(|incident| incident.part == wanted.store);
    let losses = of_store.filter_map(|incident| Some((incident.lost_s?, incident)));
    let largest = losses.max_by(|a, b| a.0.total_cmp(&b.0));
    let large = largest.filter(|(lost_s, _)| *lost_s > wanted.above_s);
    Ok(large.map(|(lost_s, incident)| LossScript {
        faults: in_words(&script, incident.t_s),
        lost_s,
        reason: in_both_languages(&incident.sentence),
        script: text,
    }))
}

/// The faults up to the time of the loss.
fn in_words(script: &FaultScript, loss_at_s: f64) -> Text {
    let (mut parts, mut before) = (Vec::new(), None);
    for fault in &script.faults {
        // The search writes its faults in order, each at one exact time. So `low` is that time, and the first later
        // fault ends the list.
        let at = match fault.when {
            When::At { low, .. } if low.seconds() <= loss_at_s => low,
            _ => break,
        };
        let words = FaultWords::of(&fault.action);
        let words = Text {
            en: words.to_string(),
            ko: words.in_korean(),
        };
        // A fault that comes later than the one before it says by how much.
        parts.push(match before.replace(at).filter(|before| *before < at) {
            None => words,
            Some(before) => {
                let later = message("harm-later").value("gap", at.since(before).seconds());
                in_both_languages(&later.value("fault", words))
            }
        });
    }
    let joined = |language| Vec::from_iter(parts.iter().map(|part| part.get(language))).join(", ");
    Text {
        en: joined(Language::English),
        ko: joined(Language::Korean),
    }
}

fn in_both_languages(sentence: &Diagnostic) -> Text {
    Text {
        en: sentence.text(Wording::neutral(Language::English)),
        ko: sentence.text(Wording::neutral(Language::Korean)),
    }
}
