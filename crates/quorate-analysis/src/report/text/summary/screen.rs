//! A summary in a terminal: which facts are shown, and their lines at a given width.
//!
//! The facts are chosen for a terminal of 80 by 24, whatever the real one is, so that every reader gets
//! the same answer. Only the line breaks follow the width.

use super::Summary;
use crate::report::document::{Block, Grid, Layout, Line, Role};
use crate::report::text::fact::{Fact, LABEL_WIDTH, SMALL_HEIGHT, SMALL_WIDTH, Shown, Topic};
use crate::report::text::layout::{WIDTH, display_width, if_any};
use quorate_core::diagnostic::{Diagnostic, message};
use quorate_core::sort::Sort;

/// The lines that are kept free for the result of a search.
const SEARCH_LINES: usize = 3;
/// The lines for cautions that are not grave. The first is shown however long it is.
const CAUTION_LINES: usize = 4;
/// A summary with more lines than this at the width of a pipe leaves out its deferrable topics.
const MAX_HEIGHT: usize = 30;
pub(super) const GRID: Grid = Grid::Open;

/// Where a summary is printed.
#[derive(Clone, Copy, Debug)]
pub struct Screen {
    pub width: u16,
    pub has_colour: bool,
}

impl Screen {
    /// For a file or another program, whose width is unknown.
    pub const PIPE: Screen = Screen {
        width: WIDTH,
        has_colour: false,
    };
}

impl Summary {
    /// The whole screen. `next` is a command line, which is never wrapped.
    pub fn render(&self, next: Option<&str>, screen: Screen) -> String {
        self.opening(screen) + &self.closing(&self.found, next, screen)
    }

    /// All but the [`Self::closing`] lines.
    pub fn opening(&self, screen: Screen) -> String {
        let sections = self.sections(&self.without_deferred(self.shown_facts()), screen.width);
        let sections = sections.iter().filter(|lines| !lines.is_empty());
        Vec::from_iter(sections.map(|lines| painted(lines, screen))).join("\n")
    }

    /// The facts that a search has `found` after the opening was printed, and the next command.
    pub fn closing(&self, found: &[Fact], next: Option<&str>, screen: Screen) -> String {
        let mut blocks = self.fact_blocks(found);
        blocks.extend(next.map(|command| Block::Fact {
            label: self.label(Topic::Next),
            text: command.to_owned(),
            role: Role::Command,
        }));
        let follows_table = self.facts.is_empty() && !blocks.is_empty();
        let gap = if follows_table { "\n" } else { "" };
        gap.to_owned() + &painted(&self.layout(screen.width).lines(&blocks), screen)
    }

    /// The facts that must be shown, and as many of the others as fit, in the order of their topics.
    pub(super) fn shown_facts(&self) -> Vec<Fact> {
        let is_caution = |fact: &Fact| fact.topic == Topic::Caution;
        let mut facts = Vec::from_iter(self.facts.iter().filter(|fact| !is_caution(fact)).cloned());
        let cautions = self.shown_cautions().into_iter();
        facts.extend(cautions.map(|caution| Topic::Caution.always(caution)));

        let required = facts.iter().filter(|fact| fact.shown == Shown::Always);
        let mut required = Vec::from_iter(required.cloned());
        required.order_by_key(|fact| fact.topic);
        let of_search = SEARCH_LINES * usize::from(self.has_room_for_search);
        let mut room = SMALL_HEIGHT.saturating_sub(self.height(&required, SMALL_WIDTH) + of_search);
        facts.retain(|fact| {
            let lines = self.lines_of(fact);
            let fits = fact.shown == Shown::IfRoom && lines <= room;
            room -= if fits { lines } else { 0 };
            fits || fact.shown == Shown::Always
        });
        facts.order_by_key(|fact| (fact.topic, fact.shown != Shown::Always));
        facts
    }

    /// Removes deferrable topics while the `facts` make the summary too long.
    fn without_deferred(&self, mut facts: Vec<Fact>) -> Vec<Fact> {
        for topic in self.deferrable {
            if self.height(&facts, WIDTH) > MAX_HEIGHT {
                facts.retain(|fact| fact.topic != *topic);
            }
        }
        facts
    }

    /// The grave cautions, and the first of the others. The last counts those that are left out.
    fn shown_cautions(&self) -> Vec<Diagnostic> {
        let mut shown = Vec::from_iter(self.cautions_shown(Shown::Always).cloned());
        let others = Vec::from_iter(self.cautions_shown(Shown::IfRoom).cloned());
        let mut lines = 0;
        let fitting = others.iter().take_while(|caution| {
            let is_first = lines == 0;
            lines += self.lines_of(&Topic::Caution.always((*caution).clone()));
            is_first || lines <= CAUTION_LINES
        });
        let count = fitting.count();
        shown.extend_from_slice(&others[..count]);
        let more = if_any(message("summary-more-cautions"), others.len() - count);
        if let Some((last, more)) = shown.last_mut().zip(more) {
            *last = more.value("text", self.sentence(last));
        }
        shown
    }

    /// The lines at a `width`, with that of the next command.
    fn height(&self, facts: &[Fact], width: u16) -> usize {
        let sections = self.sections(facts, width);
        // A blank line follows each section, and the next command takes its place after the last.
        let filled = sections.iter().filter(|lines| !lines.is_empty());
        filled.map(|lines| lines.len() + 1).sum()
    }

    fn lines_of(&self, fact: &Fact) -> usize {
        let blocks = self.fact_blocks(std::slice::from_ref(fact));
        self.layout(SMALL_WIDTH).lines(&blocks).len()
    }

    /// The lines of the verdict, the tables and the facts.
    fn sections(&self, facts: &[Fact], width: u16) -> [Vec<Line>; 4] {
        // Only the first sentence stands out: a paragraph in bold is as hard to scan as a plain one.
        let block = |(index, text)| Block::Verdict {
            tone: (index == 0).then(|| self.tone()),
            text,
        };
        let verdict = self.verdict_sentences().into_iter().enumerate().map(block);
        [
            verdict.collect(),
            self.table_blocks(),
            (self.second_table.clone()).map_or(Vec::new(), |table| table.into_blocks(None)),
            self.fact_blocks(facts),
        ]
        .map(|blocks| self.layout(width).lines(&blocks))
    }

    fn table_blocks(&self) -> Vec<Block> {
        let Some(table) = self.table.as_ref().filter(|table| !table.rows.is_empty()) else {
            return Vec::new();
        };
        // A single further row is no longer than its count.
        let count = match table.rows.len() {
            all if all - 1 <= self.max_rows => all,
            _ => self.max_rows,
        };
        let more = if_any(message("summary-more-rows"), table.rows.len() - count);
        let shown = table.first_rows(count, self.kept_row);
        shown.into_blocks(more.map(|more| self.sentence(&more)))
    }

    fn fact_blocks(&self, facts: &[Fact]) -> Vec<Block> {
        let mut before = None;
        let block = |fact: &Fact| {
            let is_repeated = before.replace(fact.topic) == Some(fact.topic);
            let role = match fact.topic {
                Topic::Caution => Role::Caution,
                Topic::Inputs | Topic::Assumed => Role::Aside,
                _ => Role::Plain,
            };
            Block::Fact {
                label: if is_repeated && role != Role::Caution {
                    " ".repeat(LABEL_WIDTH)
                } else {
                    self.label(fact.topic)
                },
                text: self.sentence(&fact.sentence),
                role,
            }
        };
        facts.iter().map(block).collect()
    }

    /// Padded to [`LABEL_WIDTH`].
    fn label(&self, topic: Topic) -> String {
        let label = format!("{}: ", self.text(&topic.label()));
        let padding = LABEL_WIDTH.saturating_sub(display_width(&label));
        label + &" ".repeat(padding)
    }

    fn layout(&self, width: u16) -> Layout {
        Layout {
            width,
            wording: self.wording,
            grid: GRID,
        }
    }
}

fn painted(lines: &[Line], screen: Screen) -> String {
    let paint = if screen.has_colour {
        Line::coloured
    } else {
        Line::plain
    };
    lines.iter().map(paint).collect()
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::report::document::{Table, Tone};
    use quorate_core::diagnostic::{Language, Wording};

    fn plain(width: u16) -> Screen {
        Screen {
            width,
            has_colour: false,
        }
    }

    fn said(text: &str) -> Diagnostic {
        message("decision-named").value("name", text)
    }

    fn summary(language: Language, rows: usize, cautions: u64) -> Summary {
        let interrupted = |n: u64| Diagnostic::warning("run-interrupted").value("replications", n);
        let mut summary = Summary::new(Wording::neutral(language)).with_max_rows(4);
        summary.verdict(Tone::Bad, &interrupted(99));
        summary.table(Table {
            numeric: vec![1],
            ..Table::of_texts(
                vec!["Service".to_owned(), "Downtime".to_owned()],
                (0..rows)
                    .map(|row| vec![format!("주문\u{1b}[2J {row}"), "3 h".to_owned()])
                    .collect(),
            )
        });
        (0..cautions).for_each(|n| summary.caution(&interrupted(n)));
        summary
    }

    #[test]
    fn optional_facts_fill_a_small_terminal_and_are_the_same_at_every_width() {
        let mut summary = summary(Language::English, 4, 1);
        for number in 0..30 {
            summary.fact(Topic::Improve.if_room(said(&format!("optional {number}"))));
        }
        summary.fact(Topic::Data.always(said("required")));
        let text = summary.render(Some("quorate"), plain(SMALL_WIDTH));
        assert_eq!(text.lines().count(), SMALL_HEIGHT, "{text}");
        assert!(text.contains("Data:    required.\nImprove: optional 0.\n         optional 1."));
        for width in [60, 120] {
            let other = summary.render(Some("quorate"), plain(width));
            assert!(other.split_whitespace().eq(text.split_whitespace()));
        }
        summary.has_room_for_search = true;
        let early = summary.opening(plain(SMALL_WIDTH));
        assert_eq!(early.lines().count() + SEARCH_LINES + 1, SMALL_HEIGHT);
    }

    #[test]
    fn a_long_summary_defers_no_more_topics_than_it_must() {
        let with_reasons = |count: usize| {
            let mut summary = summary(Language::English, 4, 0);
            summary.deferrable = &[Topic::Cause, Topic::Improve];
            let topics =
                std::iter::repeat_n(Topic::Why, count).chain([Topic::Cause, Topic::Improve]);
            for (number, topic) in topics.enumerate() {
                summary.fact(topic.always(said(&format!("required {number}"))));
            }
            let text = summary.render(Some("quorate"), Screen::PIPE);
            (
                text.lines().count(),
                text.contains("Cause:"),
                text.contains("Improve:"),
            )
        };
        let fitting = MAX_HEIGHT - with_reasons(0).0;
        assert_eq!(with_reasons(fitting), (MAX_HEIGHT, true, true));
        assert_eq!(with_reasons(fitting + 1), (MAX_HEIGHT, false, true));
        assert_eq!(with_reasons(fitting + 2), (MAX_HEIGHT, false, false));
        assert_eq!(with_reasons(fitting + 3), (MAX_HEIGHT + 1, false, false));
    }

    #[test]
    fn rows_and_cautions_that_do_not_fit_are_counted() {
        let text =
            summary(Language::English, 40, 7).render(Some("quorate advise a.toml"), plain(100));
        assert!(text.contains("36 more rows"), "{text}");
        assert_eq!(text.matches("Caution:").count(), CAUTION_LINES, "{text}");
        assert!(text.contains("3 more cautions"), "{text}");
        assert!(text.ends_with("Next:    quorate advise a.toml\n"), "{text}");
    }

    #[test]
    fn a_summary_that_fits_is_not_truncated() {
        let text = summary(Language::English, 5, 3).render(Some("quorate"), plain(100));
        assert_eq!(text.lines().count(), 13, "{text}");
        assert!(!text.contains("more"), "{text}");
    }

    #[test]
    fn escape_sequences_come_from_colour_only() {
        let summary = summary(Language::Korean, 2, 1);
        assert!(!summary.render(None, plain(100)).contains('\u{1b}'));
        let screen = Screen {
            has_colour: true,
            ..plain(100)
        };
        let coloured = summary.render(None, screen);
        assert!(coloured.contains("\u{1b}[31m") && !coloured.contains("\u{1b}[2J"));
    }

    #[test]
    fn korean_wraps_at_the_given_width() {
        let mut summary = summary(Language::Korean, 2, 1);
        summary.fact(Topic::Assumed.always(said(&"가용성 ".repeat(60))));
        for width in [60, 100] {
            let text = summary.render(None, plain(width));
            let fits = |line| display_width(line) <= width.into();
            assert!(text.lines().all(fits), "{text}");
        }
    }
}
