//! The released paths below `quorate::configuration`.

pub use quorate_import::configuration::{Imported, import};
pub mod standby_names {
    pub use quorate_core::scenario::standby_names::StandbyNames;
}
pub mod amount {
    pub use quorate_import::configuration::amount::{
        Unit, is_on, number_and_unit, seconds, written,
    };
}
pub mod audit {
    pub use quorate_import::configuration::audit::{
        Finding, Mended, Rule, Rules, Severity, Story, findings,
    };
}
pub mod draft {
    pub use quorate_import::configuration::draft::{
        Address, Backend, Catalogue, Draft, Part, Process, Protocol, Proxy, Table, list, quoted,
    };
}
pub mod formats {
    pub use quorate_import::configuration::formats::{
        FORMATS, Format, Looks, Reading, SERVER_GROUPS, hosts_of_slurm, inherited, recognise,
    };
}
pub mod item {
    pub use quorate_import::configuration::item::{Item, is_alike};
}
pub mod listing {
    pub use quorate_import::configuration::listing::{Setting, settings};
}
pub mod machines {
    pub use quorate_import::configuration::machines::{
        Machine, Machines, bare, free_name, is_of_world, is_self,
    };
}
pub mod secret {
    pub use quorate_import::configuration::secret::{has_secret, is_secret};
}
pub mod site {
    pub use quorate_import::configuration::site::{ClusterConfig as Site, File, Host};
}
pub mod source {
    pub use quorate_import::configuration::source::{Place, Problem, Source};
}
