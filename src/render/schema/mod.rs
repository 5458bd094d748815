//! A JSON schema of scenario files, for editors that complete and check TOML: the names and kinds
//! of all fields, with their descriptions, and every protocol's parameters.

mod descriptions;
mod distribution;
mod protocol;

use descriptions::Descriptions;
use quorate_core::scenario::error::Result;
use quorate_core::scenario::library;
use serde_json::{Map, Value, json};

/// What a field can hold.
enum Kind {
    /// A text, also a condition or another expression.
    Text,
    /// One of these words.
    Word(&'static [&'static str]),
    Flag,
    /// A whole number within limits.
    Whole(i64, i64),
    /// A number or a percentage.
    Share,
    /// A duration such as `"4h"`.
    Time,
    /// A duration, or a distribution of them.
    Distribution,
    /// The name of a node, group or process, or a list of them.
    Names,
    /// A value with several forms, which is not checked.
    Any,
    /// A table with fields of its own, by its name below.
    Table(&'static str),
}

use Kind::{Any, Distribution, Flag, Names, Share, Table, Text, Time, Whole, Word};

type Fields = &'static [(&'static str, Kind)];

/// How a table appears in the file: once, as a list, or under names that the scenario gives.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Form {
    Once,
    List,
    Named,
    /// Nested in another table.
    Within,
}

const AGES: Kind = Word(&["mixed", "new"]);

/// The fields at the top.
const TOP: Fields = &[
    ("schema", Whole(1, 1)),
    ("name", Text),
    ("description", Text),
    ("profile", Text),
    ("extends", Text),
    ("arithmetic", Flag),
    ("downtime_cost", Text),
    ("server_cost", Text),
    ("failover", Text),
    ("lost", Any),
    ("recovery_deadline", Text),
    ("environment", Any),
    ("clients", Any),
    ("client_timeout", Time),
    ("lease_ttl", Time),
    ("commit_rate", Any),
    ("ages", AGES),
    ("zones", Any),
    ("regions", Any),
];

/// The fields of parts that fail as a whole. `price` must stay first and `replaces` last: a
/// dependency has no `replaces`, a zone no `price`, and a region neither.
const FAILING: Fields = &[
    ("price", Text),
    ("availability", Share),
    ("mtbf", Time),
    ("mttr", Time),
    ("failure", Distribution),
    ("repair", Distribution),
    ("replaces", Flag),
];
const DEPENDENCY: Fields = FAILING.split_at(FAILING.len() - 1).0;
const ZONE: Fields = FAILING.split_at(1).1;
const REGION: Fields = DEPENDENCY.split_at(1).1;

/// Every table: its name, its form and its fields.
const TABLES: &[(&str, Form, Fields)] = &[
    (
        "run",
        Form::Once,
        &[
            ("horizon", Time),
            ("warm_up", Time),
            ("replications", Whole(1, 1_000_000_000)),
            ("seed", Whole(0, i64::MAX)),
            ("confidence", Share),
            ("max_events", Whole(1, 1_000_000_000_000)),
        ],
    ),
    (
        "guess",
        Form::List,
        &[
            ("key", Text),
            ("text", Text),
            ("text_ko", Text),
            ("settle", Text),
        ],
    ),
    (
        "crew",
        Form::List,
        &[
            ("name", Text),
            ("size", Whole(1, 1000)),
            ("order", Word(&["first_come", "listed"])),
        ],
    ),
    (
        "node",
        Form::List,
        &[
            ("name", Text),
            ("count", Whole(1, 1024)),
            ("size", Any),
            ("zones", Any),
            ("regions", Any),
            ("mtbf", Time),
            ("mttr", Time),
            ("failure", Distribution),
            ("availability", Share),
            ("ages", AGES),
            ("repair", Distribution),
            ("boot", Distribution),
            ("repair_hours", Text),
            ("crew", Text),
            ("beta", Share),
            ("failure_pace", Any),
            ("repair_pace", Any),
            ("votes", Whole(0, 1000)),
            ("hosts", Names),
            ("memory", Any),
            ("cores", Any),
            ("overcommit", Any),
            ("priority", Whole(-1000, 1000)),
            ("anti_affinity", Word(&["none", "soft", "hard"])),
            ("restart_after", Distribution),
            ("manager", Text),
            ("migrate", Flag),
            ("failback", Distribution),
            ("storage", Text),
            ("storage_timeout", Time),
            ("replicate_every", Time),
        ],
    ),
    (
        "component",
        Form::List,
        &[
            ("name", Text),
            ("kind", Word(&["power", "switch", "site", "storage"])),
            ("nodes", Names),
            ("mtbf", Time),
            ("mttr", Time),
            ("failure", Distribution),
            ("availability", Share),
            ("repair", Distribution),
            ("ages", AGES),
            ("battery", Any),
            ("redundancy", Text),
            ("price", Text),
            ("replaces", Flag),
        ],
    ),
    ("zone", Form::Named, ZONE),
    ("region", Form::Named, REGION),
    ("dependency", Form::Named, DEPENDENCY),
    (
        "data",
        Form::Named,
        &[
            ("on", Names),
            ("system", Text),
            ("copies", Whole(1, 1024)),
            ("size", Any),
            ("fallback", Flag),
            ("adds_downtime", Flag),
            ("services", Names),
            ("rpo", Time),
            ("rto", Time),
            ("destroyed", Share),
            ("mistakes", Time),
            ("site_loss", Time),
            ("rebuild", Time),
            ("replace_site", Time),
            ("start_over", Time),
            ("backup", Any),
        ],
    ),
    (
        "shock",
        Form::List,
        &[
            ("name", Text),
            ("every", Distribution),
            ("rate_per_node", Any),
            ("nodes", Names),
            ("hits", Share),
            ("sizes", Any),
            ("replaces", Flag),
        ],
    ),
    (
        "partition",
        Form::List,
        &[
            ("name", Text),
            ("every", Distribution),
            ("lasts", Distribution),
            ("split", Any),
            ("groups", Any),
            ("replaces", Flag),
        ],
    ),
    (
        "gray_failure",
        Form::Named,
        &[
            (
                "do",
                Word(&[
                    "cut",
                    "degrade",
                    "flap",
                    "disk",
                    "pause",
                    "fail_start",
                    "crash_loop",
                    "refuse",
                    "expire",
                    "misconfigure",
                ]),
            ),
            ("nodes", Names),
            ("link", Names),
            ("mtbf", Time),
            ("every", Distribution),
            ("mttr", Time),
            ("lasts", Distribution),
            ("length", Distribution),
            ("together", Flag),
            ("one_way", Flag),
            (
                "direction",
                Word(&["incoming", "outgoing", "both", "in", "out"]),
            ),
            ("loss", Share),
            ("delay", Time),
            ("up", Time),
            ("down", Time),
            ("carrier", Flag),
            ("state", Word(&["slow", "stalled", "full"])),
            ("latency", Time),
            ("process", Text),
            ("stagger", Time),
            ("replaces", Flag),
        ],
    ),
    (
        "process",
        Form::Named,
        &[
            ("on", Names),
            ("requires", Names),
            ("after", Names),
            ("binds_to", Names),
            ("start", Distribution),
            ("stop", Distribution),
            (
                "restart",
                Word(&["no", "on-failure", "on-abnormal", "always"]),
            ),
            ("restart_delay", Time),
            ("start_limit_burst", Whole(0, 10_000)),
            ("start_limit_interval", Time),
            ("start_timeout", Time),
            ("stop_timeout", Time),
            ("watchdog", Time),
            ("enabled", Flag),
            ("mtbf", Time),
            ("failure", Distribution),
            ("ages", AGES),
            ("failure_pace", Any),
            ("ready", Text),
            ("heeds_stop", Text),
            (
                "role",
                Word(&["auto", "application", "database", "cluster", "none"]),
            ),
        ],
    ),
    (
        "maintenance",
        Form::Named,
        &[
            ("every", Distribution),
            ("first", Distribution),
            ("nodes", Names),
            ("mode", Word(&["rolling", "parallel"])),
            ("batch", Whole(1, 1024)),
            ("do", Word(&["restart", "reboot"])),
            ("processes", Names),
            ("takes", Distribution),
            ("pause", Distribution),
            ("check", Text),
            ("drain", Text),
            ("procedure", Word(&["runbook", "in-order"])),
            ("gives_up", Distribution),
            ("begins_if", Text),
            ("postponed_for", Distribution),
            ("bad", Any),
            ("wrong_node", Share),
            ("replaces", Flag),
        ],
    ),
    (
        "coverage",
        Form::Named,
        &[
            ("of", Text),
            ("works", Share),
            ("healthy", Text),
            ("switching", Distribution),
            ("intervenes", Distribution),
            ("ends", Word(&["return", "intervention"])),
        ],
    ),
    (
        "counter",
        Form::Named,
        &[("limit", Whole(1, 100_000)), ("start", Whole(0, 100_000))],
    ),
    (
        "transition",
        Form::Named,
        &[
            ("after", Distribution),
            ("changes", Any),
            ("outcomes", Any),
            ("if", Text),
            ("pace", Any),
            ("keeps_age", Flag),
        ],
    ),
    (
        "operator",
        Form::Named,
        &[
            ("when", Text),
            ("notices", Distribution),
            ("looks", Distribution),
            ("acts", Distribution),
            ("protocol", Text),
            ("process", Text),
            ("action", Text),
        ],
    ),
    (
        "human_error",
        Form::Named,
        &[
            ("probability", Share),
            ("hits", Word(&["other", "same"])),
            ("nodes", Names),
            ("after", Distribution),
            ("lasts", Distribution),
            ("replaces", Flag),
        ],
    ),
    (
        "service",
        Form::Named,
        &[
            ("label", Any),
            ("path", Names),
            ("up", Text),
            ("needs", Text),
            ("clients", Any),
            ("read_only", Text),
            ("success", Any),
            ("demand", Table("demand")),
            ("claimed", Share),
            ("target", Share),
            ("rpo", Time),
            ("main", Flag),
        ],
    ),
    (
        "demand",
        Form::Within,
        &[
            ("rate", Text),
            ("peak", Text),
            ("per_server", Text),
            ("busy", Any),
            ("time", Any),
            ("variability", Any),
            ("workers", Whole(1, 4096)),
            ("balance", Text),
            ("weights", Word(&["size", "equal"])),
            ("calls", Any),
            ("writes", Share),
            ("memory", Any),
            ("on", Text),
            ("each", Any),
            ("tiers", Any),
            ("timeout", Time),
            ("queue", Whole(0, 10_000)),
            ("latency", Any),
            ("retry", Any),
            ("cancels", Flag),
            ("shed", Any),
            ("operator", Any),
            ("cold", Any),
            ("autoscale", Any),
            ("series", Any),
        ],
    ),
    (
        "load",
        Form::Once,
        &[
            ("limit", Share),
            ("scale", Share),
            ("cores", Whole(1, 4096)),
            ("discipline", Word(&["fcfs", "processor_sharing"])),
            ("slow", Time),
            ("base", Any),
            ("day", Any),
            ("week", Any),
            ("peaks", Any),
            ("growth", Text),
            ("after", Time),
            ("unresponsive", Time),
            ("levels", Any),
            ("documented", Any),
        ],
    ),
    ("tally", Form::Named, &[("of", Text), ("flow", Any)]),
    ("claim", Form::List, &[("id", Text), ("text", Text)]),
];

/// The whole schema.
pub fn schema() -> Result<Value> {
    let descriptions = Descriptions::built_in();
    let mut properties = table("top", TOP, &descriptions);
    if let Some(profile) = properties.get_mut("profile") {
        let names: Vec<&str> = library::profile_names().collect();
        profile["examples"] = json!(names);
    }
    let mut definitions = Map::new();
    definitions.insert("distribution".to_owned(), distribution::schema());
    let mut complete = Map::new();
    for (name, form, fields) in TABLES {
        complete.insert((*name).to_owned(), complete_table(*form, fields));
        let fields = table(name, fields, &descriptions);
        let body = json!({ "type": "object", "properties": fields, "additionalProperties": false });
        definitions.insert((*name).to_owned(), body);
        let item = reference(name);
        let holds = match form {
            Form::Once => item,
            // A single table may be written for a list of one.
            Form::List => json!({ "anyOf": [{ "type": "array", "items": item }, item] }),
            Form::Named => json!({ "type": "object", "additionalProperties": item }),
            Form::Within => continue,
        };
        properties.insert((*name).to_owned(), holds);
    }
    let signals = json!({ "type": "object", "additionalProperties": { "type": "string" } });
    properties.insert("signals".to_owned(), signals);
    let named = |each: Value| json!({ "type": "object", "additionalProperties": each });
    properties.insert("protocol".to_owned(), named(reference("protocol")));
    complete.insert(
        "protocol".to_owned(),
        named(protocol::define(&mut definitions)?),
    );
    Ok(json!({
        "$schema": "http://json-schema.org/draft-07/schema#",
        "title": "Quorate scenario",
        "type": "object",
        "properties": properties,
        "additionalProperties": false,
        // A scenario that extends another one may leave out whatever it inherits.
        "if": { "not": { "required": ["extends"] } },
        "then": { "required": ["schema", "name"], "properties": complete },
        "definitions": definitions,
    }))
}

/// The constraints on a table in a scenario without `extends`.
fn complete_table(form: Form, fields: Fields) -> Value {
    let distributions = fields
        .iter()
        .filter(|(_, kind)| matches!(kind, Distribution));
    let needs = distributions.map(|(name, _)| ((*name).to_owned(), distribution::complete()));
    let properties: Map<String, Value> = needs.collect();
    match form {
        Form::Once | Form::Within => json!({ "properties": properties }),
        Form::List => json!({ "items": { "properties": properties }, "properties": properties }),
        Form::Named => json!({ "additionalProperties": { "properties": properties } }),
    }
}

fn reference(name: &str) -> Value {
    json!({ "$ref": format!("#/definitions/{name}") })
}

fn table(name: &str, fields: Fields, descriptions: &Descriptions) -> Map<String, Value> {
    let field = |(key, kind): &(&str, Kind)| {
        let mut schema = values(kind);
        if let Some(description) = descriptions.of(name, key) {
            schema["description"] = json!(description);
        }
        ((*key).to_owned(), schema)
    };
    fields.iter().map(field).collect()
}

fn values(kind: &Kind) -> Value {
    match kind {
        Text => json!({ "type": "string" }),
        Time => or_range(json!({ "type": ["string", "object"] })),
        Word(words) => json!({ "enum": words }),
        Flag => json!({ "type": "boolean" }),
        Whole(min, max) => json!({ "type": "integer", "minimum": min, "maximum": max }),
        Share => or_range(json!({ "type": ["number", "string", "object"] })),
        // Draft 7 ignores keywords beside `$ref`, so wrap it to allow a description.
        Distribution => json!({ "allOf": [reference("distribution")] }),
        Names => json!({
            "anyOf": [{ "type": "string" }, { "type": "array", "items": { "type": "string" } }]
        }),
        Any => json!({}),
        Table(name) => json!({ "allOf": [reference(name)] }),
    }
}

/// The fields of `{ between = [low, high] }`.
fn range_fields() -> Value {
    json!({
        "between": {
            "type": "array",
            "items": { "type": ["number", "string"] },
            "minItems": 2,
            "maxItems": 2,
            "description": "a range: the 5th and 95th percentile of an uncertain value",
        },
        "name": { "type": "string", "description": "ranges of the same name move together" },
    })
}

/// The schema of a value, in which a table must be a range.
fn or_range(mut value: Value) -> Value {
    value["properties"] = range_fields();
    value["required"] = json!(["between"]);
    value["additionalProperties"] = false.into();
    value
}
