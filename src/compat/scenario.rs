//! The released paths below `quorate::scenario`.

pub use quorate_core::scenario::{
    Battery, CLIENTS, Claim, Component, ComponentKind, Crew, CrewOrder, Files, Group, Hits,
    NoFiles, NodeSpec, Notice, OperatorSpec, PartitionSpec, ProcessSpec, ProtocolSpec, RestartRule,
    RunSettings, Scenario, ServiceSpec, Shock, SignalSpec, Split, TallySpec, Target, name_apart,
};
pub mod advice {
    pub use quorate_core::scenario::advice::{Catalogue, Costs, Price, Proposal};
}
pub mod ages {
    pub use quorate_core::scenario::ages::Ages;
}
pub mod claims {
    pub use quorate_core::scenario::claims::{
        Binding, Case, Circumstance, ClaimBook, ClaimSpec, DesignSpec, book,
    };
    pub mod circumstances {
        pub use quorate_core::scenario::claims::circumstances::{Catalogue, Circumstance};
    }
    pub mod language {
        pub use quorate_core::scenario::claims::language::{
            Asked, Compared, CourseTest, CourseTime, Dimension, Lengths, LoadQuantity, LossOrder,
            LossOrder as How, LossTest, Measure, Number, OfService, Part, Quantity, Relation,
            Statement, Value, When, Who, Word,
        };
    }
    pub mod written {
        pub use quorate_core::scenario::claims::written::script;
    }
}
pub mod coverage {
    pub use quorate_core::scenario::coverage::{CoverageSpec, Ends};
}
pub mod defaults {
    pub use quorate_core::scenario::defaults::{Later, PRESET, Parameter, join, presets, read};
}
pub mod delay {
    pub use quorate_core::scenario::delay::{distribution, interval};
}
#[cfg(feature = "files")]
pub mod disk {
    pub use quorate_core::scenario::disk::{DiskFiles, read_text};
}
pub mod document {
    pub use quorate_core::scenario::document::{
        Entry, Item, MAX_FILE_BYTES, Table, Value, parse, parse_argument,
    };
}
pub mod encoding {
    pub use quorate_core::scenario::encoding::{no_text, text, texts};
}
pub mod error {
    pub use quorate_core::scenario::error::{
        COMMAND_LINE, Origin, Place, Result, ScenarioError, SourceText,
    };
}
pub mod expression {
    pub use quorate_core::scenario::expression::{
        Comparison, Condition, CountExpression, Name, RESERVED, SetExpression, ShareExpression,
        SyntaxError, parse_condition, parse_count, parse_set, parse_share,
    };
}
pub mod extend {
    pub use quorate_core::scenario::extend::whole;
}
pub mod fault_words {
    pub use quorate_core::scenario::fault_words::FaultWords;
}
pub mod faults {
    pub use quorate_core::scenario::faults::{
        Action, Fault, FaultScript, Names, Verb, When, calm, script,
    };
}
pub mod hours {
    pub use quorate_core::scenario::hours::{Hours, WEEK_S};
}
pub mod human_error {
    pub use quorate_core::scenario::human_error::{HumanErrorSpec, Victim};
}
pub mod library {
    pub use quorate_core::scenario::library::{
        ShippedFiles, description, profile, profile_names, shipped, shipped_names,
    };
}
pub mod limits {
    pub use quorate_core::scenario::limits::{Limit, Quantity, quantities};
}
pub mod load {
    pub use quorate_core::scenario::load::{
        Demand, Discipline, Documented, Level, LoadSettings, MAX_QUEUE, Work,
    };
}
pub mod maintenance {
    pub use quorate_core::scenario::maintenance::{
        BadVersion, LocatedCondition, MaintenanceSpec, Shows, Work,
    };
}
pub mod nearest {
    pub use quorate_core::scenario::nearest::{slip, suggestion};
}
pub mod overrides {
    pub use quorate_core::scenario::overrides::apply;
}
pub mod pace {
    pub use quorate_core::scenario::pace::{Applies, FactorSpec, FactorSpec as Times, PaceRule};
}
pub mod parameters {
    pub use quorate_core::scenario::parameters::{
        LocatedSet, Parameter, Parameters, in_expression, located_set,
    };
}
pub mod read {
    pub use quorate_core::scenario::read::{
        Catalogue, ReadContext as Surroundings, SCHEMA, WORLD, scenario,
    };
    pub mod settings {
        pub use quorate_core::scenario::read::settings::{Setting, Settings, settings};
    }
}
pub mod reader {
    pub use quorate_core::scenario::reader::{
        Reader, bytes, duration, duration_s, flag, integer, list, list_up_to, mean_s, number,
        positive, rate, share, text, texts, word,
    };
}
pub mod recorded {
    pub use quorate_core::scenario::recorded::{Column, Refused};
}
pub mod refused {
    pub use quorate_core::scenario::refused::{Refused, all, refused};
}
pub mod release {
    pub use quorate_core::scenario::release::Release;
}
pub mod shorthand {
    pub use quorate_core::scenario::shorthand::{
        between_failures, displace, lists, profile, scenario,
    };
}
pub mod study {
    pub use quorate_core::scenario::study::{
        FAULTS, FigureKind, FigureSpec, LOSS_MEASURES, MAX_POINTS, MEASURES, PROFILE, SCENARIO,
        SCRIPT_MEASURES, Study, StudyEffort, amount, is_time,
    };
}
pub mod template {
    pub use quorate_core::scenario::template::{Answers, FAILS_EVERY, REPAIR, TEMPLATES, Template};
}
pub mod transition {
    pub use quorate_core::scenario::transition::{CounterSpec, OutcomeSpec, TransitionSpec};
}
pub mod units {
    pub use quorate_core::scenario::units::{
        MAX_DURATION_S, MAX_MEAN_S, UnitError, bytes, checked_share, duration_s, mean_s,
        rate_per_s, share, unit_s, written,
    };
}
pub mod waits {
    pub use quorate_core::scenario::waits::WaitWords;
}
