//! Figures: what each command draws, and how anything is drawn (`plot`).

#[cfg(feature = "terminal")]
pub mod backtest;
#[cfg(feature = "terminal")]
mod calendar;
#[cfg(feature = "terminal")]
pub mod capacity;
pub(crate) mod causes;
pub(crate) mod claim;
pub mod data;
#[cfg(feature = "terminal")]
pub mod decision;
pub mod designs;
#[cfg(feature = "terminal")]
pub mod fit;
#[cfg(feature = "terminal")]
pub mod fit_demand;
pub mod load;
#[cfg(feature = "terminal")]
pub mod measured;
mod measures;
pub mod plan;
pub mod plot;
#[cfg(feature = "terminal")]
pub mod replay;
pub mod study;
#[cfg(feature = "studies")]
pub mod survey;
pub mod sweep;
