//! Charts of a study, as SVG (plotters) and PNG (tiny-skia, with text shaped by harfrust).
//!
//! Each chart is a plain struct of data with a `chart` method that lays it out;
//! `None` means that there is nothing to draw. A [`Chart`] gives SVG text or PNG
//! bytes, or writes both files. Layout and SVG do not depend on installed fonts, the platform or the
//! time. A chart can be laid out again for another page, down to the width of a journal column.
//!
//! Text is drawn in the embedded DejaVu Sans. Letters that it lacks, such as Korean ones, the SVG
//! leaves to the reader's fonts, and the PNG takes from those of this machine.

mod attribution;
mod availability;
mod bands;
mod caption;
mod cause_bars;
mod chart;
mod claim_steps;
mod decision_map;
mod designs;
mod distribution;
mod duration;
mod error;
mod failover;
mod font;
mod frame;
mod front;
mod grid;
mod heat;
mod installed;
mod key;
mod lines;
mod load;
mod names;
mod nines;
#[cfg(feature = "terminal")]
mod outlook;
mod palette;
mod panels;
mod phases;
mod planned;
mod raster;
mod regions;
mod rows;
mod scale;
mod scene;
#[cfg(feature = "terminal")]
mod series;
#[cfg(feature = "terminal")]
mod side_by_side;
mod size;
#[cfg(feature = "terminal")]
mod stacked;
mod step_panels;
mod style;
mod svg;
mod swept;
mod text;
mod time_axis;
mod tornado;
mod window;
mod yearly;

#[cfg(test)]
mod tests;

pub(crate) use attribution::Basis;
pub use attribution::{Attribution, AttributionRow, Cause};
pub(crate) use availability::RowMeaning;
pub use availability::{Availability, AvailabilityRow, Claim};
pub use caption::Caption;
pub(crate) use caption::{Runs, confidence_interval};
pub(crate) use cause_bars::CauseBars;
pub use chart::{Chart, Written};
pub(crate) use claim_steps::{ClaimStep, ClaimSteps, StepKind};
pub(crate) use decision_map::{DecisionMap, MapPanel, Winner};
pub use designs::Designs;
pub use distribution::Distribution;
pub use duration::SECONDS_PER_YEAR;
pub use error::PlotError;
pub use failover::{DurationsOf, Failover, FailoverLatency};
pub use front::{Front, FrontPoint};
pub use heat::Heat;
pub use lines::{LinePoint, Lines, ServiceLine};
pub use load::{Load, LoadPanel, LoadPoint};
#[cfg(feature = "terminal")]
pub(crate) use outlook::{Delivery, Outlook, Rate};
pub(crate) use panels::PanelOptions;
pub use panels::{Dot, Panels};
pub(crate) use phases::{Phases, PhasesRow};
pub use planned::{Downtime, Planned, PlannedRow};
pub use scale::{Scale, Unit};
#[cfg(feature = "terminal")]
pub(crate) use series::{Series, SeriesChart, Shape};
#[cfg(feature = "terminal")]
pub(crate) use side_by_side::{Panel, Reading, SideBySide};
#[cfg(feature = "terminal")]
pub use size::{Length, Size};
#[cfg(feature = "terminal")]
pub(crate) use stacked::Stacked;
pub use swept::Swept;
pub use tornado::{Swing, Tornado};
pub use yearly::{YearlyDowntime, YearlyDowntimes};
