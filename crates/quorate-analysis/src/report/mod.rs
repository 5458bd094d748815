//! Presents results to people and to scripts, independently of how they were computed.
//!
//! `text` has the wording, `document` its layout, `files` the machine-readable formats, `pictures`
//! the figures, and `page` the self-contained HTML report.

/// A message in a language: `text!("figure-seed", language, seed = 1)`. As in `format!`, a variable
/// gives its own name.
macro_rules! text {
    (@value $name:ident) => { &$name };
    (@value $name:ident $value:expr) => { &$value };
    ($code:expr, $language:expr $(, $name:ident $(= $value:expr)?)*) => {
        quorate_core::diagnostic::message($code)
            $(.value(stringify!($name), text!(@value $name $($value)?)))*
            .text(quorate_core::diagnostic::Wording::neutral($language))
    };
}

pub mod cause_groups;
pub mod causes;
pub mod changes;
pub mod command_line;
pub mod document;
pub mod escape;
pub mod failovers;
pub mod files;
pub mod page;
#[cfg(feature = "pictures")]
pub mod pictures;
#[cfg_attr(not(feature = "terminal"), allow(dead_code))]
pub(crate) mod ranking;
mod series_styles;
pub mod settings;
pub mod text;
