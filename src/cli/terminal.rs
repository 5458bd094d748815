//! The width and the colours of the streams that the program prints to.

use anstream::stream::RawStream;
use anstream::{AutoStream, ColorChoice};
use quorate_analysis::report::text::summary::Screen;
use std::io;
use terminal_size::{Height, Width, terminal_size_of};

/// Tables do not fit in fewer columns, and longer lines of prose are hard to read.
const MIN_WIDTH: u16 = 60;
const MAX_WIDTH: u16 = 120;

pub(super) fn stdout() -> Screen {
    screen(&io::stdout(), terminal_size_of(io::stdout()))
}

pub(super) fn stderr() -> Screen {
    screen(&io::stderr(), terminal_size_of(io::stderr()))
}

/// A file or a pipe has no `size`, and gets a fixed width. Only a terminal gets colour, unless `NO_COLOR` is set.
fn screen(stream: &impl RawStream, size: Option<(Width, Height)>) -> Screen {
    let usable = |(Width(columns), _): (Width, Height)| columns.clamp(MIN_WIDTH, MAX_WIDTH);
    Screen {
        width: size.map_or(Screen::PIPE.width, usable),
        has_colour: AutoStream::choice(stream) != ColorChoice::Never,
    }
}
