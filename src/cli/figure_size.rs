//! `--figure-width`, `--figure-height` and `--dpi` of the commands that write figures.

use super::{Failure, invocation, presentation, say};
use clap::Arg;
use quorate_analysis::report::pictures::plot::{Length, Size};
use quorate_core::diagnostic::Diagnostic;

const WIDTH: &str = "figure-width";
const HEIGHT: &str = "figure-height";
const DPI: &str = "dpi";

/// The options, for `#[command(args = ...)]`. They are not fields, because programs fill in the
/// structs of arguments.
pub(super) fn options() -> [Arg; 3] {
    let option = |name: &'static str| {
        Arg::new(name)
            .long(name)
            .help_heading("Figures (with --out)")
    };
    [
        option(WIDTH)
            .value_name("LENGTH")
            .value_parser(length)
            .help("Width in pixels, or on paper, e.g. 1600, 85mm or 7in [default: 1200]"),
        option(HEIGHT)
            .value_name("LENGTH")
            .value_parser(length)
            .help("Height in the same units [default: as the data need]"),
        option(DPI)
            .value_name("N")
            .value_parser(clap::value_parser!(u16).range(72..=2400))
            .help("Resolution of PNG files [default: 300 for a size on paper, else 96]"),
    ]
}

fn length(text: &str) -> Result<Length, &'static str> {
    Length::parse(text).ok_or("expected whole pixels, or a length in mm, cm, in or pt, e.g. 85mm")
}

/// The size that the options ask for.
pub(super) fn chosen() -> Result<Size, Failure> {
    let [width, height] =
        [WIDTH, HEIGHT].map(|name| invocation::value(name).and_then(Length::parse));
    let dpi = invocation::value(DPI).and_then(|dpi| dpi.parse().ok());
    Size::new(width, height, dpi).map_err(|refusal| refusal.text(presentation::wording()).into())
}

/// Refuses an impossible size before anything is simulated.
pub(super) fn check() -> Result<(), Failure> {
    chosen()?;
    if let Some(option) = [WIDTH, HEIGHT, DPI]
        .into_iter()
        .find(|name| invocation::is_typed(name))
        && !invocation::is_typed("out")
    {
        say::diagnostic(&Diagnostic::warning("figure-option-unused").value("name", option));
    }
    Ok(())
}
