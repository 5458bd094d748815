//! `quorate exercise pack`: one page with the course or a teacher's exercises. It has either the
//! engine of the single-file lab, or results that were computed in advance.

use super::check::check;
use super::file::ExerciseFile;
use crate::api::{CheckOptions, Language};
use crate::cli::output::{as_file, print};
use crate::cli::{Ending, Failure, Outcome, say};
use crate::lab::packed::{self, Named};
use crate::lab::{answer, exercise};
use clap::Args;
use data_encoding::BASE64;
use miniz_oxide::deflate::{CompressionLevel, compress_to_vec};
use quorate_analysis::report::escape::{inside_script, terminal};
use quorate_core::scenario::Files;
use quorate_core::scenario::disk::read_text;
use quorate_core::scenario::library::ShippedFiles;
use serde_json::{Value, json};
use std::path::{Path, PathBuf};

/// The page without an engine, made by `lab/build`.
pub(in crate::cli) const PAGE: &str = include_str!("../../../assets/lab/page.html");
const COURSE: &str = "course.html";
const LAB: &str = "quorate-lab.html";
/// The element in which the page looks for exercises.
const START: &str = r#"<script type="application/json" id="quorate-exercises">"#;
/// The element with the results, as deflated JSON in base64.
const RECORDED: &str = r#"<script type="application/octet-stream" id="quorate-recorded""#;
const END: &str = "</script>";
/// Only the single-file lab has this element.
const ENGINE: &str = r#" id="engine""#;

/// Arguments of `quorate exercise pack`.
#[derive(Clone, Debug, Args)]
pub(super) struct PackArguments {
    /// Exercise files or built-in exercises, in the order in which the page lists them
    #[arg(required_unless_present = "course", value_name = "FILE")]
    exercises: Vec<String>,
    /// Pack the course and its exercises, simulated in advance
    #[arg(long, conflicts_with = "lab")]
    course: bool,
    /// The HTML file to write; - prints it [default with --course: course.html]
    #[arg(short, long, value_name = "FILE", required_unless_present = "course")]
    output: Option<PathBuf>,
    /// The single-file lab, or a packed page whose exercises are replaced [default:
    /// quorate-lab.html beside the program; without one, the page has only these exercises]
    #[arg(long, value_name = "FILE")]
    lab: Option<PathBuf>,
}

/// Checks the exercises and writes the page.
pub(super) fn pack(arguments: &PackArguments) -> Outcome {
    let file = as_file(arguments.output.as_deref().unwrap_or(Path::new(COURSE)));
    let output = file.unwrap_or(Path::new("stdout")).display();
    // `-o *.toml` would otherwise overwrite the first exercise.
    if file
        .and_then(Path::extension)
        .is_some_and(|end| end.eq_ignore_ascii_case("toml"))
    {
        return Err(
            format!("--output {output} names a TOML file; name the page, e.g. class.html").into(),
        );
    }
    let lab = (arguments.lab.clone()).or_else(|| beside_program().filter(|_| !arguments.course));
    let text = lab.as_deref().map_or(Ok(PAGE.to_owned()), read_text)?;
    let lab_name = lab.as_deref().unwrap_or(Path::new(LAB)).display();
    let page = Page::read(&text)
        .filter(|_| lab.is_none() || text.contains(ENGINE))
        .ok_or_else(|| {
            format!("{lab_name} is not a complete single-file lab; give --lab the {LAB} that docs/install.md describes, or leave it out")
        })?;
    let files = checked_exercises(&arguments.exercises, lab.is_some() || arguments.course)?;
    if arguments.course {
        say::note("simulating the course, which may take a minute");
    }
    let results = (lab.is_none().then(|| results(&files, arguments.course))).transpose()?;
    let packed = page.with(&files, &results.unwrap_or_default());
    match file {
        Some(file) => crate::cli::overwrite::write(file, packed.as_bytes())?,
        None => print(&packed)?,
    }
    let names: Vec<&str> = files.iter().map(ExerciseFile::name).collect();
    let earlier = page
        .exercises
        .iter()
        .filter_map(|entry| entry["name"].as_str());
    for name in earlier.filter(|name| !names.contains(name)) {
        say::warning(format_args!(
            "{} was in {lab_name} and is left out; name its file to keep it",
            terminal(name)
        ));
    }
    let names = names.join(", ");
    say::note(&match lab {
        Some(_) if files.is_empty() => format!("wrote {output}: the lab"),
        Some(_) => format!("wrote {output}: the lab with {names}"),
        None if arguments.course && files.is_empty() => {
            format!("wrote {output}: the course, simulated in advance")
        }
        None if arguments.course => {
            format!("wrote {output}: the course and {names}, simulated in advance")
        }
        None => format!("wrote {output}: {names}, simulated in advance. --course adds the course"),
    });
    Ok(Ending::Ok)
}

/// Reads and checks the exercises, except the built-in ones if the page has them already.
fn checked_exercises(paths: &[String], has_built_in: bool) -> Result<Vec<ExerciseFile>, Failure> {
    let mut files: Vec<ExerciseFile> = Vec::new();
    for path in paths {
        let file = ExerciseFile::find(path)?;
        let name = file.name();
        if has_built_in && exercise::shipped_text(name).is_some() {
            say::note(&format!("{name} is built in, so the page has it already"));
            continue;
        }
        if let Some(other) = files.iter().find(|other| other.name() == name) {
            return Err(format!(
                "{} and {path} have the same file name, which identifies an exercise in links and answers; rename one",
                other.path()
            ).into());
        }
        check(&file, &CheckOptions::default(), Language::English)?;
        for variation in file.variations() {
            let design = answer::design(&file.exercise.task(variation, "en")?, &OnlyShipped);
            design.map_err(|error| file.locate(error.into(), variation))?;
        }
        files.push(file);
    }
    Ok(files)
}

fn beside_program() -> Option<PathBuf> {
    let program = std::env::current_exe()
        .and_then(std::fs::canonicalize)
        .ok()?;
    Some(program.with_file_name(LAB)).filter(|lab| lab.is_file())
}

/// The element that takes the place of the engine.
fn results(files: &[ExerciseFile], has_course: bool) -> Result<String, Failure> {
    let own = Vec::from_iter(files.iter().map(|file| Named {
        name: file.name(),
        text: file.text(),
    }));
    let recorded = packed::recorded(&own, has_course).map_err(|failed| {
        failed.told()["message"]
            .as_str()
            .unwrap_or_default()
            .to_owned()
    })?;
    let level = CompressionLevel::DefaultLevel as u8;
    let deflated = BASE64.encode(&compress_to_vec(recorded.to_string().as_bytes(), level));
    // The page lays itself out before it has inflated the results.
    let course = if has_course { " data-course" } else { "" };
    Ok(format!("{RECORDED}{course}>{deflated}{END}"))
}

/// The files that a packed page has.
struct OnlyShipped;

impl Files for OnlyShipped {
    fn read(&self, path: &str) -> Result<String, String> {
        ShippedFiles(String::new()).read(path).map_err(|_| {
            format!("a packed page cannot read {path}; write its contents into the exercise")
        })
    }
}

/// A page of the lab, cut at the end of its head, where the exercises stand.
pub(in crate::cli) struct Page<'a> {
    before: &'a str,
    exercises: Vec<Value>,
    after: &'a str,
}

impl Page<'_> {
    /// `None` if the text is no HTML page, or is cut short.
    pub fn read(text: &str) -> Option<Page<'_>> {
        let (head, after) = text.split_at(text.find("</head>")?);
        let (before, exercises) = match head.split_once(START) {
            Some((before, rest)) => (
                before,
                serde_json::from_str(rest.trim_end().strip_suffix(END)?).ok()?,
            ),
            None => (head, Vec::new()),
        };
        after.contains("</html>").then_some(Page {
            before,
            exercises,
            after,
        })
    }

    /// The page with these exercises instead of its own, after further markup.
    pub fn with(&self, files: &[ExerciseFile], markup: &str) -> String {
        let list = files
            .iter()
            .map(|file| json!({ "name": file.name(), "text": file.text() }));
        [
            self.before,
            markup,
            START,
            &inside_script(&list.collect()),
            END,
            self.after,
        ]
        .concat()
    }
}
