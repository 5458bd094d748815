//! Rough figures of all designs, which a front end can show while the comparison runs.
//!
//! They come from an evaluator of their own, so the result does not depend on whether anyone looks.
//!
//! A scenario may state its inputs as uncertain ranges. Its *record*, the result of a simulation, then first has
//! the downtime at the centres of those ranges, and later a *forecast* of the mean over them. Only that mean is
//! shown: it is much higher, because bad cases weigh more.

use super::candidates::{self, Entrant};
use crate::api::observer::Silent;
use crate::api::{Error, Progress, RunOutcome};
use quorate_analysis::analysis::decision::ComparedDesign;
use quorate_analysis::report::text::summary::compare::rough::Sampled;
use quorate_core::scenario::advice::Costs;
use quorate_engine::estimate::Estimate;
use quorate_runner::design::description::Description;
use quorate_runner::evaluation::Evaluator;

/// A callback that gets all designs with their figures, whenever one has changed.
pub(crate) type Viewer<'a> = &'a dyn Fn(&[ComparedDesign<'_>], &[Sampled]);

/// The size of the sample behind a record.
#[derive(PartialEq)]
enum PreviewSample {
    Small,
    Full,
}

pub(super) struct Preview<'a> {
    viewer: Viewer<'a>,
    entrants: Vec<&'a Entrant>,
    descriptions: Vec<Description>,
    services: &'a [String],
    costs: &'a Costs,
    figures: Vec<Sampled>,
}

impl<'a> Preview<'a> {
    pub fn new(
        viewer: Viewer<'a>,
        entrants: &'a [Entrant],
        services: &'a [String],
        costs: &'a Costs,
    ) -> Preview<'a> {
        let describe = |entrant: &Entrant| Description::of(&entrant.scenario);
        Preview {
            viewer,
            entrants: entrants.iter().collect(),
            descriptions: entrants.iter().map(describe).collect(),
            services,
            costs,
            figures: vec![Sampled::default(); entrants.len()],
        }
    }

    /// Estimates every design from a small sample, unless the full one is hardly larger.
    pub fn sample_all(&mut self, full: &Evaluator, progress: &dyn Progress) -> Result<(), Error> {
        let Some(evaluator) = full.preview() else {
            return Ok(());
        };
        progress.about("rough figures");
        for index in 0..self.entrants.len() {
            let design = self.entrants[index].for_runner();
            // The full evaluation reports any error. `Silent` keeps this side computation out of the progress bar.
            let Ok(record) = evaluator.availability(design, &Silent(progress)) else {
                break;
            };
            self.show(index, &record, PreviewSample::Small)?;
        }
        Ok(())
    }

    /// Replaces the rough figures of a design by those of its full evaluation.
    pub fn show_refined(&mut self, index: usize, record: &RunOutcome) -> Result<(), Error> {
        self.show(index, record, PreviewSample::Full)
    }

    /// Replaces the figures of a design by those of its record, and calls the viewer.
    fn show(
        &mut self,
        index: usize,
        record: &RunOutcome,
        sample: PreviewSample,
    ) -> Result<(), Error> {
        // An unfinished record may lack its forecast.
        if record.interrupted {
            return Ok(());
        }
        self.figures[index] = Sampled {
            downtime_s_per_year: self.downtime(index, record),
            is_refined: sample == PreviewSample::Full,
        };
        let descriptions = Vec::from_iter(&self.descriptions);
        let designs = candidates::of(&self.entrants, &descriptions, self.services, self.costs)?;
        (self.viewer)(&designs, &self.figures);
        Ok(())
    }

    /// The yearly downtime that stands for a design: that of its main service if it is among the `services` (all,
    /// if none is named), or else of the least available of those. Services that lack their forecast are left out.
    fn downtime(&self, index: usize, record: &RunOutcome) -> Option<Estimate> {
        let mut counted = Vec::from_iter(&record.services);
        counted.retain(|(name, _)| self.services.is_empty() || self.services.contains(name));
        let main = self.descriptions[index].main_service.as_ref();
        if counted.iter().any(|(name, _)| Some(name) == main) {
            counted.retain(|(name, _)| Some(name) == main);
        }
        counted.retain(|(_, service)| !service.lacks_forecast());
        let downtimes = counted
            .iter()
            .map(|(_, service)| service.expected_s_per_year());
        downtimes.max_by(|a, b| a.estimate.total_cmp(&b.estimate))
    }
}
