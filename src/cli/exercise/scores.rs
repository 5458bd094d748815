//! How a class did, by student and by exercise, within 80 columns.

use crate::lab::exercise;
use crate::lab::results::Results;
use quorate_analysis::report::escape::{table_row, terminal};
use quorate_analysis::report::text::layout::display_width;
use serde::Serialize;
use std::fmt::Write;

const WIDTH: usize = 80;
/// A longer name gets a line of its own.
const NAME_WIDTH: usize = 23;
/// Marks between two spaces.
const GROUP: usize = 5;
/// Marks in one row; further exercises continue in another grid.
const ROW: usize = 40;
const LEGEND: &str = "Only the first answer counts: + correct, x incorrect, . none, ? not graded.\n\
                      A digit: incorrect, with the number of attempts (9: nine or more).\n";

/// The first answers to one exercise.
#[derive(Serialize)]
pub(super) struct Score<'a> {
    exercise: &'a str,
    answered: usize,
    /// `None` if the exercise could not be graded.
    correct: Option<usize>,
}

impl<'a> Score<'a> {
    pub fn of(exercise: &'a str, class: &[Results], is_graded: bool) -> Score<'a> {
        let answers = class
            .iter()
            .filter_map(|results| results.of_exercise(exercise));
        Score {
            exercise,
            answered: answers.clone().count(),
            correct: is_graded.then(|| answers.filter(|(first, _)| first.correct).count()),
        }
    }

    fn in_words(&self) -> String {
        match self.correct {
            Some(correct) => format!("{correct} of {}", self.answered),
            None => "not graded".to_owned(),
        }
    }

    fn mark(&self, student: &Results) -> char {
        match student.of_exercise(self.exercise) {
            None => '.',
            Some(_) if self.correct.is_none() => '?',
            Some((first, _)) if first.correct => '+',
            Some((_, 1)) => 'x',
            Some((_, attempts)) => char::from(b'0' + attempts.min(9) as u8),
        }
    }
}

/// The last row of the Markdown table.
pub(super) fn markdown_row(scores: &[Score<'_>]) -> String {
    let cells =
        std::iter::once("correct answers".to_owned()).chain(scores.iter().map(Score::in_words));
    table_row(cells.chain([String::new()]))
}

/// The numbered exercises in the order of the course, then a row of marks for each student.
pub(super) fn human(class: &[Results], mut scores: Vec<Score<'_>>) -> String {
    if scores.is_empty() {
        return "The files have no answers yet.\n".to_owned();
    }
    scores.sort_by_cached_key(|score| {
        exercise::named(score.exercise).map_or(u32::MAX, |spec| spec.lesson)
    });
    let mut text = "no.     correct  share  exercise\n".to_owned();
    for (index, score) in scores.iter().enumerate() {
        let share = score
            .correct
            .map(|correct| format!("{:.0}%", 100.0 * correct as f64 / score.answered as f64));
        let start = format!(
            "{:>3}  {:>10}  {:>5}  ",
            index + 1,
            score.in_words(),
            share.unwrap_or_default()
        );
        let _ = writeln!(text, "{start}{}", tail(score.exercise, WIDTH - start.len()));
    }
    let names: Vec<String> = class
        .iter()
        .map(|results| tail(&results.student, WIDTH))
        .collect();
    let widths = names.iter().map(|name| display_width(name));
    let width = widths.fold("student".len(), usize::max).min(NAME_WIDTH);
    for (index, row) in scores.chunks(ROW).enumerate() {
        let numbers = (1..=row.len())
            .step_by(GROUP)
            .map(|at| format!("{:<GROUP$}", index * ROW + at));
        let _ = writeln!(
            text,
            "\n{:width$}  points  {}",
            "student",
            Vec::from_iter(numbers).join(" ").trim_end()
        );
        for (student, name) in class.iter().zip(&names) {
            let padding = match width.checked_sub(display_width(name)) {
                Some(rest) => " ".repeat(rest),
                None => format!("\n{:width$}", ""),
            };
            let points = scores
                .iter()
                .filter(|score| score.mark(student) == '+')
                .count();
            let marks =
                |group: &[Score<'_>]| group.iter().map(|score| score.mark(student)).collect();
            let marks: Vec<String> = row.chunks(GROUP).map(marks).collect();
            let _ = writeln!(text, "{name}{padding}  {points:>6}  {}", marks.join(" "));
        }
    }
    text + "\n" + LEGEND
}

/// A name within `width` columns. Its end is kept, because paths differ there.
fn tail(name: &str, width: usize) -> String {
    let name = terminal(name.trim());
    if display_width(&name) <= width {
        return name.into_owned();
    }
    let ends = name
        .char_indices()
        .rev()
        .take(width)
        .map(|(at, _)| &name[at..]);
    let end = ends
        .take_while(|end| display_width(end) + 3 <= width)
        .last();
    format!("...{}", end.unwrap_or_default())
}
