//! What is generated from the list of figures: the manual's page, and the fields of Python's
//! `DesignFigures`.

use super::{Row, check_or_write, check_page, table};
use crate::support::paths::repository;
use quorate_core::figures::{self, ColumnGroup, Figure, InJson, Interval, Unit, optional_measures};

const START: &str = "# generated from figures.toml: ";
const END: &str = "# end of generated code";
/// The room for a docstring within ruff's line length.
const DOCSTRING_WIDTH: usize = 90;

#[test]
fn the_page_of_figures_is_current() {
    let of_group = |group| columns("measure", |figure| figure.columns == group);
    let decision = decision_table();
    let sweep = columns("column", |figure| {
        figure.columns == ColumnGroup::Usual || figure.has_optional_columns()
    });
    let optional = optional_measures().join("`, `");
    let central_losses = of_group(ColumnGroup::CentralLosses);
    let script = of_group(ColumnGroup::Script);
    let text = format!(
        "# Figures and measures · 수치와 측정 항목

## Figures of a decision

Each of `decision.designs` in the JSON of `compare` has these figures of the deciding service. Lost writes are those
of the service that loses them most often. `E` marks an estimate with its confidence interval.
{decision}
## Columns of a sweep

A column marked † has its confidence interval in two more columns, whose names end in `_low` and `_high`.
{sweep}
## Measures of a study

Measures are columns of a sweep. By default a study keeps those from `unavailability` to `failover_p99_s`.
It computes the following only if `measures` or a figure names them:

`{optional}`.

`measures` may also name the lost writes at the central values:
{central_losses}
A study with `faults` has no random failures. It has these measures instead, counted from the first fault:
{script}"
    );
    check_page("figures", "crates/quorate-core/assets/figures.toml", &text);
}

fn columns(heading: &str, is_shown: impl Fn(&Figure) -> bool) -> String {
    let row = |figure: &Figure| {
        let is_marked = heading == "column" && figure.interval == Interval::Confidence;
        let mark = if is_marked { " †" } else { "" };
        Row {
            name: format!("`{}`{mark}", figure.key),
            meaning: figure.about.clone(),
        }
    };
    let shown = figures::all().iter().filter(|figure| is_shown(figure));
    table(&format!("{heading} | meaning"), shown.map(row))
}

fn decision_table() -> String {
    let rows = figures::all().iter().filter_map(|figure| {
        let path = json_path(figure)?;
        let mark = if is_estimate(figure) { " (`E`)" } else { "" };
        Some(Row {
            name: format!("`{}`{mark}", path.replace(".0.", "[].")),
            meaning: figure.about.clone(),
        })
    });
    table("key | meaning", rows)
}

fn json_path(figure: &Figure) -> Option<&str> {
    match &figure.json {
        InJson::Field | InJson::Key => Some(&figure.key),
        InJson::At(path) => Some(path),
        InJson::None => None,
    }
}

/// Whether the JSON of a decision has its interval. Amounts of money and the parts of other
/// objects were released as plain numbers.
fn is_estimate(figure: &Figure) -> bool {
    let is_plain = match &figure.json {
        InJson::Field => figure.unit == Unit::Money,
        InJson::At(path) => path.contains('.'),
        InJson::Key | InJson::None => false,
    };
    figure.interval == Interval::Confidence && !is_plain
}

/// A field of Python's `DesignFigures`.
struct PythonField {
    /// Its type and default.
    annotation: &'static str,
    /// The expression that reads it from `raw`.
    reader: String,
}

impl PythonField {
    fn of(figure: &Figure, name: &str) -> PythonField {
        let get = format!("raw.get(\"{name}\")");
        let (annotation, reader) = match (figure.interval, figure.unit) {
            _ if is_estimate(figure) => ("Estimate | None = None", format!("optional({get})")),
            (Interval::Range, _) => ("tuple[float, float] | None = None", format!("_pair({get})")),
            (_, Unit::List) => (
                "list[dict[str, Any]] = field(default_factory=list, hash=False)",
                format!("raw.get(\"{name}\", [])"),
            ),
            (_, Unit::Count) => ("int | None = None", get),
            (_, Unit::Flag) => ("bool | None = None", get),
            _ => ("float | None = None", get),
        };
        PythonField { annotation, reader }
    }
}

/// The description as a docstring: without the targets of its links, and wrapped.
fn docstring(about: &str) -> String {
    let mut plain = String::new();
    for (index, part) in about.split("](").enumerate() {
        let text = if index == 0 {
            part
        } else {
            part.split_once(')').unwrap().1
        };
        plain += &text.replace('[', "");
    }
    let mut lines: Vec<String> = Vec::new();
    for word in plain.split(' ') {
        match lines.last_mut() {
            Some(line) if line.len() + word.len() < DOCSTRING_WIDTH => line.extend([" ", word]),
            _ => lines.push(word.to_owned()),
        }
    }
    format!("    \"\"\"{}\"\"\"\n", lines.join("\n    "))
}

/// Replaces the lines between the markers of a block.
fn with_block(source: &str, block: &str, lines: &str) -> String {
    let start = format!("{START}{block}\n");
    let (before, rest) = source.split_once(&start).unwrap();
    let end_line = rest[..rest.find(END).unwrap()].trim_end_matches(' ').len();
    format!("{before}{start}{lines}{}", &rest[end_line..])
}

#[test]
fn python_has_a_typed_field_for_each_figure_of_a_design() {
    let path = repository("python/quorate/_decision.py");
    let source = std::fs::read_to_string(&path).unwrap();
    let (_, class) = source.split_once("class DesignFigures:").unwrap();
    // Programs may pass the released fields by position, so those stay where they are.
    let (released, _) = class.split_once(START).unwrap();
    let (mut fields, mut readers) = (String::new(), String::new());
    for figure in figures::all() {
        let name = json_path(figure).filter(|path| !path.contains('.'));
        let Some(name) = name.filter(|name| !released.contains(&format!("\n    {name}: "))) else {
            continue;
        };
        let PythonField { annotation, reader } = PythonField::of(figure, name);
        fields += &format!("    {name}: {annotation}\n{}", docstring(&figure.about));
        readers += &format!("            {name}={reader},\n");
    }
    let source = with_block(&source, "fields", &fields);
    check_or_write(&path, &with_block(&source, "readers", &readers));
}
