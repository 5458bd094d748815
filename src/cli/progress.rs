//! Progress on stderr; Ctrl-C, and SIGTERM as Slurm, `timeout` and Kubernetes send it.
//!
//! The first signal sets a flag that every run polls, so that it ends soon and shows its partial
//! result. If there is no result yet, the program exits without waiting for steps that poll rarely,
//! such as reading from a slow disk or building a large model.

use super::level::LevelOptions;
use super::say;
use crate::api::{Diagnostic, Language};
use indicatif::{MultiProgress, ProgressBar, ProgressDrawTarget, ProgressStyle};
use quorate_analysis::report::escape;
use quorate_core::automaton::Nanos;
use quorate_runner::execution::{ProgressObserver, RunError};
use std::io::IsTerminal;
use std::sync::atomic::{AtomicBool, AtomicU8, Ordering};
use std::sync::{Arc, OnceLock};
use std::time::{Duration, Instant};

/// Set by the first signal; the second one ends the program at once.
static STOP: OnceLock<Arc<AtomicBool>> = OnceLock::new();

/// Whether [`STOP`] was set by a signal rather than a time limit.
static SIGNALLED: AtomicBool = AtomicBool::new(false);

/// Whether there are results that an exit would lose, or the exit has already begun.
static RESULT_STATE: AtomicU8 = AtomicU8::new(NO_RESULTS);
const NO_RESULTS: u8 = 0;
const HAS_RESULTS: u8 = 1;
const EXITING: u8 = 2;

/// After a signal, a command without results has this long to end by itself.
const GRACE: Duration = Duration::from_millis(500);

/// A bar with the time left, if stderr is a terminal.
pub struct Progress {
    began: Instant,
    what: String,
    /// A bar without a bar: the text that stands above the real one.
    above: ProgressBar,
    bar: ProgressBar,
    stop: Arc<AtomicBool>,
    reads_rows: bool,
    reads_load: bool,
    language: Language,
}

impl Progress {
    /// A bar for one run; `quiet` hides it.
    pub(super) fn start(what: &str, quiet: bool) -> Progress {
        let target = if quiet || say::is_quiet() || !std::io::stderr().is_terminal() {
            ProgressDrawTarget::hidden()
        } else {
            ProgressDrawTarget::stderr()
        };
        let lines = MultiProgress::with_draw_target(target);
        let line = |template| {
            let style = ProgressStyle::with_template(template).expect("a constant");
            lines.add(ProgressBar::new(1).with_style(style.progress_chars("=> ")))
        };
        Progress {
            began: Instant::now(),
            what: what.to_owned(),
            above: line("{msg}"),
            // The message is cut at the edge of the terminal, so it comes last.
            bar: line("[{bar:12}] {percent}%, {eta} left (Ctrl-C keeps results) {wide_msg}")
                .with_message(what.to_owned()),
            stop: catch_interrupt(),
            reads_rows: true,
            reads_load: true,
            language: Language::default(),
        }
    }

    /// Sets whether the command needs the rows of single replications.
    pub fn reading_rows(mut self, reads_rows: bool) -> Progress {
        self.reads_rows = reads_rows;
        self
    }

    /// Sets whether the command needs request counts and node utilisation.
    pub fn reading_load(mut self, reads_load: bool) -> Progress {
        self.reads_load = reads_load;
        self
    }

    /// Sets the language of the figures that a study draws.
    pub(super) fn in_language(mut self, language: Language) -> Progress {
        self.language = language;
        self
    }

    /// Sets the start time, for a run that is part of a longer computation.
    pub fn since(mut self, began: Instant) -> Progress {
        self.began = began;
        self
    }

    pub(super) fn is_visible(&self) -> bool {
        !self.bar.is_hidden()
    }

    /// Shows a text above the bar, in place of the last.
    pub(super) fn show_above(&self, text: &str) {
        self.above.set_message(text.to_owned());
        // Frequent updates of the bar may have used up the rate of redraws.
        self.above.force_draw();
    }

    /// Removes the bar, and the text above it. After an interruption that text stays, because it may say
    /// more than the partial result.
    pub fn clear(&self) {
        self.bar.finish_and_clear();
        let text = self.above.message();
        self.above.finish_and_clear();
        if is_stopped() && !text.is_empty() {
            say::always(text);
        }
    }

    /// Removes the bar. If it was visible and `--effort` determined the run time, prints what more
    /// effort would gain.
    pub fn finish(&self, level: Option<LevelOptions>) {
        let is_visible = self.is_visible();
        self.clear();
        if let Some(level) = level.filter(|_| is_visible && !is_stopped()) {
            level.tell(self.began.elapsed());
        }
    }
}

impl ProgressObserver for Progress {
    fn progress(&self, done: u64, of: u64) {
        if done > 0 {
            hold();
        }
        self.bar.set_length(of);
        self.bar.set_position(done);
    }

    fn about(&self, what: &str) {
        let what = escape::terminal(what);
        self.bar.set_message(format!("{}: {what}", self.what));
        if say::is_verbose() {
            let seconds = self.began.elapsed().as_secs_f64();
            self.bar
                .suspend(|| say::always(format_args!("{seconds:.1} s: {what}")));
        }
    }

    fn stop(&self) -> &AtomicBool {
        &self.stop
    }

    fn reads_rows(&self) -> bool {
        self.reads_rows
    }

    fn reads_load(&self) -> bool {
        self.reads_load
    }

    fn keep(&self) {
        hold();
    }

    fn language(&self) -> Language {
        self.language
    }

    fn diagnostic(&self, diagnostic: &Diagnostic) {
        self.bar.suspend(|| say::diagnostic(diagnostic));
    }
}

impl crate::study::Host for Progress {
    fn note(&self, text: &str) {
        self.bar.suspend(|| say::note(text));
    }

    fn warn(&self, text: &str) {
        self.bar.suspend(|| say::warning(text));
    }
}

/// Marks that there are results to lose. A signal then no longer exits at once: the command prints
/// its partial result first.
pub fn hold() {
    if RESULT_STATE.load(Ordering::Acquire) == HAS_RESULTS {
        return;
    }
    let held =
        RESULT_STATE.compare_exchange(NO_RESULTS, HAS_RESULTS, Ordering::AcqRel, Ordering::Acquire);
    if held == Err(EXITING) {
        // Another thread is exiting. Block, because truncated output is worse than none.
        loop {
            std::thread::park();
        }
    }
}

/// Undoes [`hold`] before a prompt: a signal ends the program while it waits for input.
pub(super) fn release() {
    let _ =
        RESULT_STATE.compare_exchange(HAS_RESULTS, NO_RESULTS, Ordering::AcqRel, Ordering::Acquire);
    if is_signalled() {
        end_if_nothing_is_lost();
    }
}

/// Whether the process has received Ctrl-C or SIGTERM.
pub(super) fn is_signalled() -> bool {
    SIGNALLED.load(Ordering::Relaxed)
}

/// Treats the signal as the normal end of a server that had nothing to do.
pub(super) fn accept_signal() {
    SIGNALLED.store(false, Ordering::Relaxed);
}

/// Whether a signal or a time limit has stopped the program.
pub fn is_stopped() -> bool {
    STOP.get().is_some_and(|stop| stop.load(Ordering::Relaxed))
}

/// Sets the stop flag after `limit`, if there is one.
pub fn stop_after(limit: Option<Nanos>) {
    let Some(limit) = limit else {
        return;
    };
    let stop = catch_interrupt();
    std::thread::spawn(move || {
        std::thread::sleep(Duration::from_secs_f64(limit.seconds()));
        if !stop.swap(true, Ordering::Relaxed) {
            say::always("time limit reached: run the same command again to resume");
        }
    });
}

/// The flag that the first signal sets.
pub fn catch_interrupt() -> Arc<AtomicBool> {
    STOP.get_or_init(|| {
        let flag = Arc::new(AtomicBool::new(false));
        let handler_flag = flag.clone();
        // Without a handler Ctrl-C simply ends the program, which is no worse.
        let _ = ctrlc::set_handler(move || {
            SIGNALLED.store(true, Ordering::Relaxed);
            if handler_flag.swap(true, Ordering::Release) {
                std::process::exit(130);
            }
            // Wait on another thread, so that the handler is free for a second signal.
            std::thread::spawn(end_if_nothing_is_lost);
        });
        flag
    })
    .clone()
}

fn end_if_nothing_is_lost() {
    std::thread::sleep(GRACE);
    let ends =
        RESULT_STATE.compare_exchange(NO_RESULTS, EXITING, Ordering::AcqRel, Ordering::Acquire);
    if ends.is_ok() {
        say::always(RunError::Interrupted);
        std::process::exit(130);
    }
}
