//! A folder in which a test writes designs and runs command lines.

use crate::support::program::{Ran, folder, quorate};
use serde_json::Value;
use std::collections::BTreeMap;
use std::path::PathBuf;

pub type Row = BTreeMap<String, String>;

pub fn rows(csv: &str) -> Vec<Row> {
    csv::Reader::from_reader(csv.as_bytes())
        .deserialize()
        .map(Result::unwrap)
        .collect()
}

#[track_caller]
pub fn number(row: &Row, column: &str) -> f64 {
    row[column].parse().expect(column)
}

pub struct Workspace(pub PathBuf);

impl Workspace {
    /// `designs` are the names of scenarios and their text after the header.
    pub fn new(test: &str, designs: &[(&str, &str)]) -> Workspace {
        let place = Workspace(folder(&format!("recommendation-{test}")));
        for (name, body) in designs {
            place.write(name, &format!("schema = 1\nname = '{name}'\n{body}"));
        }
        place
    }

    pub fn write(&self, name: &str, text: &str) {
        std::fs::write(self.0.join(format!("{name}.toml")), text).unwrap();
    }

    pub fn read(&self, path: &str) -> String {
        std::fs::read_to_string(self.0.join(path)).unwrap()
    }

    pub fn run(&self, line: &str) -> Ran {
        let mut command = quorate(&Vec::from_iter(line.split_whitespace()));
        let ran = Ran::from(command.current_dir(&self.0).output().unwrap());
        assert_ne!(ran.code, Some(2), "{line}: {}", ran.stderr);
        ran
    }

    /// Checks that the output has these phrases, and returns it on one line.
    #[track_caller]
    pub fn says(&self, line: &str, phrases: &[&str]) -> String {
        let output = self.run(line).stdout;
        let text = Vec::from_iter(output.split_whitespace()).join(" ");
        for phrase in phrases {
            assert!(text.contains(phrase), "no `{phrase}` in {line}:\n{output}");
        }
        text
    }

    pub fn rows(&self, line: &str) -> Vec<Row> {
        rows(&self.run(&format!("{line} --format csv")).stdout)
    }

    pub fn json(&self, line: &str) -> Value {
        serde_json::from_str(&self.run(&format!("{line} --format json")).stdout).unwrap()
    }

    pub fn decision(&self, arguments: &str) -> Value {
        self.json(&format!("compare {arguments}"))["decision"].take()
    }
}
