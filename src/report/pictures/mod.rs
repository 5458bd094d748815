//! Figures: what each command draws, and how anything is drawn (`plot`).

pub mod designs;
pub mod load;
pub mod plan;
pub mod plot;
pub mod study;
pub mod sweep;
