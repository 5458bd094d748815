//! The released paths below `quorate::model`.

pub use quorate_model::model::{
    Cause, MAX_AUTOMATA, MAX_MEASURES, MAX_REACTIONS, MAX_TALLY, MAX_TIMERS, Model, Runaway,
};
pub mod build {
    pub use quorate_model::model::build::{model, set_width, set_width as words};
}
pub mod demand {
    pub use quorate_model::model::demand::load;
}
pub mod derived {
    pub use quorate_model::model::derived::DerivedSignal;
}
pub mod measure {
    pub use quorate_model::model::measure::{
        Blame, Condition, EVERY_NODE_DOWN, Reading, Replicated, Service, Tally, describe,
    };
}
pub mod reasons {}
pub mod slice {}
