//! Chooses the width of node sets, and builds a model of that width.

use super::assemble;
use crate::model::Model;
use crate::scenario::error::Result;
use crate::scenario::{Files, Scenario};
use std::any::Any;

/// How many words a node set needs for this scenario: 1 for up to 64 nodes,
/// 16 for more.
pub fn set_width(scenario: &Scenario) -> usize {
    if scenario.nodes.len() <= 64 { 1 } else { 16 }
}

/// Evaluates an expression with the node-set width that a scenario needs.
///
/// `with_width!(scenario, W => run::<W>(scenario))` binds the constant `W`. Where the two widths
/// need different code, write `with_width!(scenario, narrow => a, wide => b)`.
#[macro_export]
macro_rules! with_width {
    ($scenario:expr, narrow => $narrow:expr, wide => $wide:expr $(,)?) => {
        match $crate::model::build::set_width($scenario) {
            1 => $narrow,
            _ => $wide,
        }
    };
    ($scenario:expr, $width:ident => $body:expr $(,)?) => {
        $crate::model::with_width!(
            $scenario,
            narrow => {
                const $width: usize = 1;
                $body
            },
            wide => {
                const $width: usize = 16;
                $body
            },
        )
    };
}
pub use with_width;

/// Builds the model of a scenario. Unknown names are reported here.
pub fn model<const W: usize>(scenario: &Scenario, files: &dyn Files) -> Result<Model<W>> {
    // Generic code is compiled in the crate that calls it. Going through two plain functions
    // compiles the protocols here, once, for the widths that `with_width!` chooses.
    if const { W == 1 || W == 16 } {
        type Build<const W: usize> = fn(&Scenario, &dyn Files) -> Result<Model<W>>;
        let builds: [&dyn Any; 2] = [&(narrow as Build<1>), &(wide as Build<16>)];
        let build = builds
            .iter()
            .find_map(|build| build.downcast_ref::<Build<W>>());
        build.expect("both widths are listed")(scenario, files)
    } else {
        assemble(scenario, files)
    }
}

#[inline(never)]
fn narrow(scenario: &Scenario, files: &dyn Files) -> Result<Model<1>> {
    assemble(scenario, files)
}

#[inline(never)]
fn wide(scenario: &Scenario, files: &dyn Files) -> Result<Model<16>> {
    assemble(scenario, files)
}
