//! JUnit XML, the format in which CI systems read test results.

use crate::report::escape;

/// How a test case has ended. A problem has the name of its type.
pub(crate) enum Outcome {
    Passed,
    Failure(String),
    Error(String),
}

pub(crate) struct Case {
    pub class: String,
    pub name: String,
    pub outcome: Outcome,
    /// What was found. The first line is the message.
    pub lines: Vec<String>,
}

/// A document with one test suite. It has no times, so the same result gives the same bytes.
pub(crate) fn suite(name: &str, cases: &[Case], output: &[String]) -> String {
    let count = |is: fn(&Outcome) -> bool| cases.iter().filter(|case| is(&case.outcome)).count();
    let attributes = format!(
        r#"name="{}" tests="{}" failures="{}" errors="{}""#,
        text(name),
        cases.len(),
        count(|outcome| matches!(outcome, Outcome::Failure(_))),
        count(|outcome| matches!(outcome, Outcome::Error(_))),
    );
    let cases: String = cases.iter().map(case).collect();
    format!(
        "<?xml version=\"1.0\" encoding=\"UTF-8\"?>\n<testsuites {attributes}>\n  \
         <testsuite {attributes} skipped=\"0\" time=\"0\">\n{cases}    \
         <system-out>{}</system-out>\n  </testsuite>\n</testsuites>\n",
        lines(output)
    )
}

fn case(case: &Case) -> String {
    let body = lines(&case.lines);
    let problem = |element: &str, kind: &str| {
        let (kind, message) = (text(kind), lines(case.lines.get(..1).unwrap_or_default()));
        format!(r#"<{element} type="{kind}" message="{message}">{body}</{element}>"#)
    };
    let content = match &case.outcome {
        Outcome::Passed => format!("<system-out>{body}</system-out>"),
        Outcome::Failure(kind) => problem("failure", kind),
        Outcome::Error(kind) => problem("error", kind),
    };
    format!(
        "    <testcase classname=\"{}\" name=\"{}\" time=\"0\">\n      {content}\n    </testcase>\n",
        text(&case.class),
        text(&case.name)
    )
}

fn lines(all: &[String]) -> String {
    Vec::from_iter(all.iter().map(|line| text(line))).join("\n")
}

/// One line for an element or an attribute. Characters that XML 1.0 forbids are spelled out.
fn text(line: &str) -> String {
    let mut text = String::with_capacity(line.len());
    for c in escape::terminal(line).chars() {
        match c {
            '&' => text.push_str("&amp;"),
            '<' => text.push_str("&lt;"),
            '>' => text.push_str("&gt;"),
            '"' => text.push_str("&quot;"),
            '\u{fffe}' | '\u{ffff}' => text.extend(c.escape_unicode()),
            c => text.push(c),
        }
    }
    text
}
