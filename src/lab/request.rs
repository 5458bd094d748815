//! The lab's stateless entry point: a JSON request in, a JSON response out. A page calls it inside
//! the browser, or over HTTP through `quorate lab`.

use super::context::Context;
use super::exercise::{self, Exercise};
use super::failed::Failed;
use super::language::Language;
use super::loaded::{LoadedCluster, Subject};
use super::opened::Opened;
use super::progress::Reporter;
use super::results::variation_of;
use super::{course, design, quiz, study};
use crate::api::{NoProgress, Progress};
use quorate_analysis::report::page::LANGUAGES;
use quorate_core::scenario::library;
use quorate_core::scenario::template::TEMPLATES;
use quorate_runner::sandbox::year;
use serde::Deserialize;
use serde_json::{Value, json};

/// Version of questions and answers.
pub const SCHEMA: u32 = 1;
/// Shipped designs that measure the program, and say nothing about clusters.
const BENCHMARKS: &str = "benchmarks/";

/// The kinds of request.
#[derive(Debug, Deserialize)]
#[serde(tag = "ask", rename_all = "kebab-case", deny_unknown_fields)]
enum Question {
    /// The templates, designs and exercises. The student's name selects the variations.
    Menu {
        #[serde(default)]
        student: String,
    },
    /// The chapters of the course.
    Course {},
    /// The verdict on an attempt at a chapter's challenge.
    Challenge(course::Attempt),
    /// Everything that is needed to draw a cluster.
    Open { subject: Subject },
    /// The playback of a cluster under a fault script.
    Play {
        subject: Subject,
        #[serde(default)]
        faults: String,
        until_s: Option<f64>,
        /// Begin at the busiest hour instead of midnight.
        #[serde(default)]
        busiest_hour: bool,
    },
    /// The outages of a typical simulated year.
    Year { subject: Subject },
    /// The availability of a cluster.
    Study(study::Request),
    /// A design for the drawing board.
    Design { subject: Subject },
    /// A design for the drawing board, after an edit.
    Edit {
        subject: Subject,
        edit: design::Edit,
    },
    /// The availability and cost of a design.
    Estimate {
        subject: Subject,
        stage: design::Stage,
    },
    /// Which of several designs to choose.
    Compare(design::Comparison),
    /// A fault script that causes an incident of the risk table.
    Incident {
        subject: Subject,
        risk: design::RiskRow,
    },
    /// The question of an exercise.
    Exercise(quiz::Request),
    /// The grade of a student's answer, with the solution.
    Answer(quiz::Request),
}

/// A question in a language.
#[derive(Debug, Deserialize)]
struct Envelope {
    #[serde(default)]
    language: String,
    /// The failure profile of a template whose availability is estimated.
    profile: Option<String>,
    #[serde(flatten)]
    question: Question,
}

/// Answers a request. A failure is returned in the response, as `error`.
pub fn answer(question: &str) -> String {
    answer_with(question, None, &NoProgress::default())
}

/// [`answer`], while `report` receives the fraction of the work that is done.
#[doc(hidden)]
pub fn answer_reporting(question: &str, report: &(dyn Fn(f64) + Sync)) -> String {
    answer_with(question, None, &Reporter::new(report, &false.into()))
}

/// [`answer`] in a lab that was started with a file. `progress` can cancel a simulation.
pub(crate) fn answer_with(
    question: &str,
    opened: Option<&Opened>,
    progress: &dyn Progress,
) -> String {
    let answer = respond(question, opened, progress);
    let mut answer = answer.unwrap_or_else(|failed| json!({ "error": failed.told() }));
    answer["schema"] = SCHEMA.into();
    answer.to_string()
}

/// The response to a request, or its failure.
pub(super) fn respond(
    question: &str,
    opened: Option<&Opened>,
    progress: &dyn Progress,
) -> Result<Value, Failed> {
    let request = serde_json::from_str::<Envelope>(question)
        .map_err(|error| Failed::invalid_question(&error))?;
    let context = Context {
        language: &Language::named(&request.language)?,
        profile: request
            .profile
            .as_deref()
            .unwrap_or(library::DEFAULT_PROFILE),
        opened,
        progress,
    };
    dispatch(&request.question, &context)
}

fn dispatch(question: &Question, context: &Context<'_>) -> Result<Value, Failed> {
    let Context {
        language, opened, ..
    } = *context;
    let open = |subject| LoadedCluster::load(subject, Vec::new(), opened);
    let design = |subject| context.design(subject, Vec::new());
    match question {
        Question::Menu { student } => menu(student, language),
        Question::Course {} => course::chapters(language),
        Question::Challenge(attempt) => course::judge(attempt, language),
        Question::Open { subject } => open(subject)?.describe(language),
        Question::Play {
            subject,
            faults,
            until_s,
            busiest_hour,
        } => {
            let (loaded, set) = match open(subject)? {
                loaded if *busiest_hour => loaded.at_busiest_hour(),
                loaded => (loaded, None),
            };
            let mut response = loaded.play(faults, *until_s, language)?;
            if let Some(set) = set {
                response["set"] = set.into();
            }
            Ok(response)
        }
        Question::Year { subject } => {
            let loaded = design(subject)?;
            Ok(year::typical(loaded.scenario(), loaded.design().files())?)
        }
        Question::Design { subject } => design::describe(&design(subject)?, language),
        Question::Edit { subject, edit } => {
            design::describe_edited(&design(subject)?, edit, language)
        }
        Question::Estimate { subject, stage } => {
            design::estimate(&design(subject)?, *stage, context)
        }
        Question::Compare(request) => design::compare(request, context),
        Question::Incident { subject, risk } => design::incident(&design(subject)?, risk, language),
        Question::Study(request) => study::study(request, context),
        Question::Exercise(request) => quiz::ask(request, language, opened),
        Question::Answer(request) => quiz::judge(request, language, opened),
    }
}

fn menu(student: &str, language: &Language) -> Result<Value, Failed> {
    let templates = TEMPLATES
        .iter()
        .filter(|template| template.has_nodes())
        .map(|template| {
            json!({
                "template": template.name, "about": language.design(template.name, template.about),
                "nodes": template.nodes, "range": [template.range.0, template.range.1],
            })
        });
    let mut designs = Vec::new();
    for name in library::shipped_names() {
        if !name.starts_with(BENCHMARKS) {
            let about = library::description(name).unwrap_or_default();
            designs.push(json!({ "design": name, "about": language.design(name, about) }));
        }
    }
    let exercises = exercise::shipped()?;
    let exercise = |(name, spec): &(&str, Exercise)| {
        let variations = spec.variations();
        json!({
            "name": name, "title": spec.title(language.code()),
            "variations": variations, "own": variation_of(student.trim(), variations),
        })
    };
    let chapters = course::outline(language.of_texts())?;
    let chapters = chapters.iter().map(
        |unit| json!({ "title": unit.title, "exercises": unit.exercises, "further": unit.further }),
    );
    Ok(json!({
        "version": env!("CARGO_PKG_VERSION"),
        "languages": LANGUAGES,
        "templates": templates.collect::<Vec<_>>(),
        "designs": designs,
        "profiles": design::profiles(),
        "default_profile": library::DEFAULT_PROFILE,
        "chapters": chapters.collect::<Vec<_>>(),
        "exercises": exercises.iter().map(exercise).collect::<Vec<_>>(),
    }))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::api;

    fn ask(question: &Value) -> Value {
        serde_json::from_str(&answer(&question.to_string())).expect("JSON")
    }

    #[test]
    fn losing_two_of_three_members_loses_quorum() {
        let faults =
            "[[fault]]\nat = \"10s\"\ndo = \"power_off\"\nnodes = [\"etcd1\", \"etcd2\"]\n";
        let subject = json!({ "template": "etcd" });
        let response = ask(&json!({ "ask": "play", "subject": subject, "faults": faults }));
        let frames = response["frames"].as_array().expect("frames");
        assert_eq!(frames[0]["services"]["write"]["state"], "up");
        assert_eq!(frames[1]["t_s"], 10.0);
        assert_eq!(frames[1]["faults"], json!([0]));
        assert_eq!(frames[1]["signals"]["node.up"], json!([2]));
        assert_eq!(response["faults"][0], "power off etcd1, etcd2");
        let last = frames
            .iter()
            .rev()
            .find_map(|frame| frame["services"].get("write"));
        let last = last.expect("the service");
        assert_eq!(last["state"], "down");
        let why = last["why"]["says"].as_str().expect("a reason");
        assert!(why.starts_with("1 of 3 members is not a majority"), "{why}");
    }

    #[test]
    fn a_restored_majority_does_not_restore_the_galera_primary() {
        let both = "[[fault]]\nat = \"10s\"\ndo = \"power_off\"\nnodes = [\"db1\", \"db2\"]\n";
        let restart = "[[fault]]\nat = \"60s\"\ndo = \"start\"\nnodes = [\"db1\"]\n";
        let subject = json!({ "template": "galera", "nodes": 4 });
        let question =
            json!({ "ask": "play", "subject": subject, "faults": format!("{both}{restart}") });
        let response = ask(&question);
        let frames = response["frames"].as_array().expect("frames").iter();
        let reasons = frames.filter_map(|frame| frame["services"]["write"]["why"]["says"].as_str());
        let reasons: Vec<&str> = reasons.collect();
        assert!(
            reasons.contains(&"2 of 4 votes is not a majority"),
            "{reasons:?}"
        );
        let last = reasons.last().expect("a reason");
        assert!(
            last.starts_with("only 3 of the 4 members of the last Primary"),
            "{reasons:?}"
        );
    }

    #[test]
    fn clients_on_the_minority_side_are_cut_off_from_a_working_cluster() {
        let faults = "[[fault]]\nat = '10s'\ndo = 'partition'\n\
                      groups = [['etcd1', 'etcd2'], ['etcd3', 'clients']]\n";
        let subject = json!({ "template": "etcd" });
        let response = ask(&json!({ "ask": "play", "subject": subject, "faults": faults }));
        let why = &response["frames"][1]["services"]["write"]["why"];
        assert_eq!(why["says"], "clients cannot reach a working server");
    }

    #[test]
    fn a_hung_node_serves_nothing_before_it_is_fenced() {
        let faults = "[[fault]]\nat = '10s'\ndo = 'freeze'\nnodes = ['node1']\n";
        let subject = json!({ "template": "pacemaker-drbd" });
        let response = ask(&json!({ "ask": "play", "subject": subject, "faults": faults }));
        assert_eq!(response["frames"][1]["t_s"], 10.0);
        assert_eq!(response["frames"][1]["services"]["db"]["state"], "down");
    }

    #[test]
    fn a_failover_is_shown_as_a_wait() {
        let subject = json!({ "template": "pair" });
        let faults = "[[fault]]\nat = \"10s\"\ndo = \"power_off\"\nnodes = [\"server1\"]\n";
        let response = ask(&json!({ "ask": "play", "subject": subject, "faults": faults }));
        let frames = response["frames"].as_array().expect("frames");
        let next = frames.iter().map(|frame| frame["t_s"].as_f64());
        let next = next
            .filter(|at| *at > Some(10.0))
            .min_by(|a, b| a.partial_cmp(b).expect("times"));
        let next = next.expect("something more");
        let waits = response["waits"].as_array().expect("waits");
        let until = |wait: &Value| wait["until_s"].as_f64();
        assert!(
            waits.iter().any(|wait| until(wait) == next),
            "{waits:?} {next:?}"
        );
        assert!(waits[0]["from_s"].as_f64() <= Some(10.0), "{waits:?}");
    }

    #[test]
    fn errors_are_returned_in_the_response() {
        let subject =
            json!({ "text": "schema = 1\nname = \"x\"\n[[node]]\nname = 5\n", "name": "mine" });
        let location = &ask(&json!({ "ask": "open", "subject": subject }))["error"]["place"];
        assert_eq!(
            (&location["line"], &location["column"]),
            (&json!(4), &json!(8))
        );
        assert_eq!(location["text"], "name = 5");
        for (question, expected) in [
            ("", "this is no question"),
            ("{\"ask\":\"open\"}", "subject"),
            (
                "{\"ask\":\"open\",\"subject\":{\"design\":\"../x\"}}",
                "there is no design",
            ),
            (
                "{\"ask\":\"answer\",\"name\":\"x\",\"variation\":1,\"said\":\"\"}",
                "no exercise x",
            ),
        ] {
            let response: Value = serde_json::from_str(&answer(question)).expect("JSON");
            let message = response["error"]["message"].as_str().expect("a message");
            assert!(message.contains(expected), "{message}");
        }
    }

    #[test]
    fn a_study_has_the_diagnostics_of_a_run_in_both_languages() {
        let text = "schema = 1\nname = 'pair'\n[[node]]\nname = 'db'\ncount = 2\n\
                    failure = { dist = 'exponential', mean = '990h' }\n\
                    repair = { dist = 'exponential', mean = '10h' }\n[process.mariadb]\n\
                    [protocol.galera]\nkind = 'galera'\nevs.suspect_timeout = '2s'\n\
                    [service.write]\nup = 'any(galera.writable)'\n";
        let subject = json!({ "name": "pair", "text": text });
        let design = api::Design::from_text("pair", text).expect("a design");
        let mut options = api::RunOptions::default();
        options.simulation.replications = Some(3);
        let run = api::run(&design, &options, &NoProgress::default()).expect("a run");
        let study = json!({ "ask": "study", "subject": subject, "replications": 3, "raw": true });
        let study = ask(&study);
        assert_eq!(study["raw"], json!(run));
        assert_eq!(study["warnings"], json!(run.outcome.warnings));

        let opened = ask(&json!({ "ask": "open", "subject": subject }));
        let refused = &opened["diagnostics"][0];
        let text = |language: &str| refused["text"][language].as_str().expect("a text");
        assert!(text("en").contains("suspect_timeout"), "{refused}");
        assert!(
            text("ko").contains(|c| ('가'..='힣').contains(&c)),
            "{refused}"
        );
        let shown = study["diagnostics"].as_array().expect("diagnostics");
        assert!(shown.contains(refused), "{shown:?}");
    }

    #[test]
    fn replications_select_plain_simulation_and_an_override_does_not() {
        let subject = json!({ "design": "textbook/alternating-renewal" });
        let study = |mut question: Value| {
            question["ask"] = "study".into();
            question["subject"] = subject.clone();
            question["raw"] = true.into();
            ask(&question)
        };
        let counted = study(json!({ "replications": 5 }));
        let plain = study(json!({ "replications": 5, "engine": "simulate" }));
        assert_eq!(counted["services"], plain["services"]);
        assert_eq!(counted["notes"], plain["notes"]);
        let chosen = study(json!({ "set": { "run.replications": 5 } }));
        assert_ne!(chosen["notes"], plain["notes"]);
        let misspelt = study(json!({ "replicatoins": 5 }));
        let message = misspelt["error"]["message"].as_str().expect("a message");
        assert!(message.contains("replicatoins"), "{message}");
    }

    #[test]
    fn the_solution_is_hidden_until_the_student_answers() {
        let task =
            json!({ "ask": "exercise", "name": "majority", "variation": 1, "language": "ko" });
        let task = ask(&task);
        assert!(task.get("answer").is_none() && task.get("explanation").is_none());
        let attempt =
            json!({ "ask": "answer", "name": "majority", "variation": 1, "said": "down" });
        let judged = ask(&attempt);
        assert_eq!(
            (&judged["correct"], &judged["answer"]),
            (&json!(false), &json!("up"))
        );
        assert!(judged["rule"].as_str().is_some_and(|rule| !rule.is_empty()));
    }
}
