//! The released paths below `quorate::world`.

pub use quorate_model::world::WorldSignals;
pub mod calendar {
    pub use quorate_model::world::calendar::Calendars;
}
pub mod component {
    pub use quorate_model::world::component::Components;
}
pub mod coverage {
    pub use quorate_model::world::coverage::{Coverage, CoverageSignals};
}
pub mod human_error {
    pub use quorate_model::world::human_error::HumanError;
}
pub mod load {
    pub use quorate_model::world::load::{Load, NodeUsage as Burden, PlacedDemand, Resource};
}
pub mod maintenance {
    pub use quorate_model::world::maintenance::{
        Maintenance, MaintenanceContext as Surroundings, RoundCounters,
    };
}
pub mod network {
    pub use quorate_model::world::network::{Network, apart};
}
pub mod node {
    pub use quorate_model::world::node::{Nodes, Paces};
}
pub mod operator {
    pub use quorate_model::world::operator::{Operator, Task};
}
pub mod overload {
    pub use quorate_model::world::overload::Overload;
}
pub mod pace {
    pub use quorate_model::world::pace::{Applies, Factor, Factor as Times, Pace};
}
pub mod planned {
    pub use quorate_model::world::planned::{
        FaultSigns, FaultSigns as Trouble, MaintenanceSignals, Watch,
    };
}
pub mod process {
    pub use quorate_model::world::process::{ProcessSignals, Processes};
}
pub mod shock {
    pub use quorate_model::world::shock::{Partitions, Shocks};
}
pub mod transition {
    pub use quorate_model::world::transition::{Place, Transitions};
}
