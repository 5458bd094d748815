//! `--figure-width`, `--figure-height`, `--dpi` and `--no-subtitle` of the commands that write figures.

use super::{Failure, say};
use clap::{Arg, ArgAction, ArgMatches};
use quorate_analysis::report::pictures::plot::{Length, Size};
use quorate_core::diagnostic::{Diagnostic, Wording};

const WIDTH: &str = "figure-width";
const HEIGHT: &str = "figure-height";
const DPI: &str = "dpi";
const NO_SUBTITLE: &str = "no-subtitle";

/// The options, for `#[command(args = ...)]`. They are not fields, because programs fill in the
/// structs of arguments.
pub(super) fn options() -> [Arg; 4] {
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
        option(NO_SUBTITLE)
            .action(ArgAction::SetTrue)
            .help("Leave out the line below the title, which has the method and its cautions"),
    ]
}

fn length(text: &str) -> Result<Length, &'static str> {
    Length::parse(text).ok_or("expected whole pixels, or a length in mm, cm, in or pt, e.g. 85mm")
}

/// The values of [`options`].
#[derive(Clone, Copy, Default)]
pub(super) struct FigureOptions {
    width: Option<Length>,
    height: Option<Length>,
    dpi: Option<u16>,
    omits_subtitle: bool,
}

impl FigureOptions {
    /// Reads the options of a command, which need not have them.
    pub fn from_matches(given: &ArgMatches) -> FigureOptions {
        FigureOptions {
            width: given.try_get_one(WIDTH).ok().flatten().copied(),
            height: given.try_get_one(HEIGHT).ok().flatten().copied(),
            dpi: given.try_get_one(DPI).ok().flatten().copied(),
            omits_subtitle: given.try_get_one(NO_SUBTITLE).ok().flatten() == Some(&true),
        }
    }

    /// The size that the options ask for.
    pub fn size(self, wording: Wording) -> Result<Size, Failure> {
        Size::new(self.width, self.height, self.dpi.map(f64::from))
            .map(|size| size.with_subtitle(!self.omits_subtitle))
            .map_err(|refusal| refusal.text(wording).into())
    }

    /// Warns of the first option that was given, for a command line that writes no figure.
    pub fn warn_unused(self) {
        let given = [
            self.width.map(|_| WIDTH),
            self.height.map(|_| HEIGHT),
            self.dpi.map(|_| DPI),
            self.omits_subtitle.then_some(NO_SUBTITLE),
        ];
        if let Some(option) = given.into_iter().flatten().next() {
            say::diagnostic(&Diagnostic::warning("figure-option-unused").value("name", option));
        }
    }
}
