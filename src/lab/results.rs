//! The saved answers of a student, and the variation that each student is assigned.

use serde::{Deserialize, Serialize};

/// Version of the file.
pub const SCHEMA: u32 = 1;

/// The file of one person.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
pub struct Results {
    pub schema: u32,
    pub student: String,
    pub answers: Vec<Given>,
}

/// One answer.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Given {
    /// The name of the exercise.
    pub exercise: String,
    pub variation: usize,
    pub said: String,
    pub correct: bool,
}

impl Results {
    /// Empty results for a student.
    pub fn of(student: &str) -> Results {
        Results {
            schema: SCHEMA,
            student: student.to_owned(),
            answers: Vec::new(),
        }
    }

    /// Reads a file.
    pub fn read(file: &str, text: &str) -> Result<Results, String> {
        let results: Results = serde_json::from_str(text.trim_start_matches('\u{feff}'))
            .map_err(|error| format!("{file} has no results: {error}"))?;
        match results.schema {
            SCHEMA => Ok(results),
            other => Err(format!("{file}: format {other} is newer than this program")),
        }
    }

    /// The first answer to an exercise, and how many there were: the first one counts.
    pub fn of_exercise(&self, name: &str) -> Option<(&Given, usize)> {
        let mut all = self.answers.iter().filter(|given| given.exercise == name);
        let first = all.next()?;
        Some((first, 1 + all.count()))
    }
}

/// Hashes the name to a variation, so that neighbours probably get different ones. An empty name
/// gets the first.
pub fn variation_of(student: &str, variations: usize) -> usize {
    if student.is_empty() {
        return 1;
    }
    let sum = student.bytes().fold(7_u64, |sum, byte| {
        sum.wrapping_mul(31).wrapping_add(u64::from(byte))
    });
    1 + (sum % variations.max(1) as u64) as usize
}
