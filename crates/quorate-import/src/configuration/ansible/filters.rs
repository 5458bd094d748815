//! The filters of Ansible and the methods of Python that templates of clusters commonly use.

use crate::configuration::intake::folder;
use minijinja::syntax::SyntaxConfig;
use minijinja::value::{Enumerator, Object, ObjectRepr, Rest, Serde, ValueKind, ValueOrKwargs};
use minijinja::{Environment, Error, ErrorKind, State, UndefinedBehavior, Value, context};
use regex::{Regex, RegexBuilder};
use std::io::{self, Write};
use std::sync::{Arc, Mutex};

/// The fuel of one template, which bounds its time and memory, and the bytes that it may print.
const MAX_FUEL: u64 = 50_000;
const MAX_BYTES: usize = 256 << 10;
const MAX_PAIRS: usize = 1000;
const MAX_RECURSION: usize = 40;
/// Is printed for a value that no file has. Readers take it for an unexpanded variable.
pub const UNKNOWN: &str = "$UNKNOWN";

/// A buffer that refuses to grow beyond the limit.
#[derive(Default)]
pub struct Bounded(pub Vec<u8>);

impl Write for Bounded {
    fn write(&mut self, bytes: &[u8]) -> io::Result<usize> {
        match self.0.len() + bytes.len() > MAX_BYTES {
            true => Err(io::ErrorKind::FileTooLarge.into()),
            false => self.0.write(bytes),
        }
    }

    fn flush(&mut self) -> io::Result<()> {
        Ok(())
    }
}

fn unsupported() -> Error {
    ErrorKind::InvalidOperation.into()
}

/// A value as JSON, which is also YAML, if it is within the limit.
pub fn json(value: &Value) -> Result<String, Error> {
    let mut buffer = Bounded::default();
    serde_json::to_writer(&mut buffer, value).map_err(|_| unsupported())?;
    String::from_utf8(buffer.0).map_err(|_| unsupported())
}

pub fn environment() -> Environment<'static> {
    let mut jinja = Environment::new();
    jinja.set_undefined_behavior(UndefinedBehavior::Chainable);
    jinja.set_fuel(Some(MAX_FUEL));
    jinja.set_recursion_limit(MAX_RECURSION);
    let syntax = SyntaxConfig::builder().trim_blocks(true).build();
    jinja.set_syntax(syntax.expect("the default delimiters are valid"));
    jinja.set_formatter(|out, _, value| {
        match value.kind() {
            ValueKind::Undefined => out.write_str(UNKNOWN),
            ValueKind::None => Ok(()),
            _ => write!(out, "{value}"),
        }
        .map_err(Error::from)
    });
    jinja.set_unknown_method_callback(method);
    jinja.add_function("lookup", |_: Rest<ValueOrKwargs>| Value::UNDEFINED);
    for name in [
        "tojson",
        "to_json",
        "to_nice_json",
        "to_yaml",
        "to_nice_yaml",
    ] {
        jinja.add_filter(name, |value: Value, _: Rest<ValueOrKwargs>| json(&value));
    }
    for name in ["mandatory", "quote", "ipwrap"] {
        jinja.add_filter(name, |value: Value| value);
    }
    for name in [
        "b64encode",
        "b64decode",
        "hash",
        "password_hash",
        "random",
        "to_uuid",
        "urlencode",
        "ipaddr",
    ] {
        jinja.add_filter(name, |_: Rest<ValueOrKwargs>| Value::UNDEFINED);
    }
    jinja.add_filter("comment", |_: Rest<ValueOrKwargs>| "#");
    jinja.add_filter("bool", |value: Value| {
        ["true", "yes", "on", "1"].contains(&value.to_string().to_lowercase().as_str())
    });
    jinja.add_filter(
        "ternary",
        |test: Value, yes: Value, no: Value| if test.is_true() { yes } else { no },
    );
    jinja.add_filter("basename", |path: String| {
        path.rsplit('/').next().map(str::to_owned)
    });
    jinja.add_filter("difference", |mut all: Vec<Value>, others: Vec<Value>| {
        all.retain(|one| !others.contains(one));
        all
    });
    jinja.add_filter("union", |all: Vec<Value>, mut others: Vec<Value>| {
        others.retain(|one| !all.contains(one));
        [all, others].concat()
    });
    jinja.add_filter("intersect", |mut all: Vec<Value>, others: Vec<Value>| {
        all.retain(|one| others.contains(one));
        all
    });
    jinja.add_filter("regex_search", |text: &str, pattern: &str| {
        compiled(pattern).map(|regex| regex.find(text).map(|found| found.as_str().to_owned()))
    });
    jinja.add_test("search", |text: &str, pattern: &str| {
        compiled(pattern).map(|regex| regex.is_match(text))
    });
    jinja.add_test("match", |text: &str, pattern: &str| {
        compiled(&format!("^(?:{pattern})")).map(|regex| regex.is_match(text))
    });
    jinja.add_function(
        "growing_list",
        || Value::from_object(GrowingList::default()),
    );
    jinja.add_filter("version_compare", version);
    jinja.add_test("version_compare", version);
    jinja.add_test("version", version);
    jinja.add_filter("dirname", |path: &str| folder(path).to_owned());
    jinja.add_filter("product", product);
    jinja.add_filter("dict2items", dict2items);
    jinja.add_filter("combine", combine);
    jinja.add_filter("with_entry", |table: Value, key: String, value: Value| {
        combine(table, Value::from_pairs([(key, value)]))
    });
    jinja.add_filter("extract", extract);
    jinja.add_filter("replace", replace);
    jinja.add_filter("regex_replace", regex_replace);
    jinja
}

/// A list to which a template appends, and the bytes of its values.
#[derive(Debug, Default)]
struct GrowingList(Mutex<(Vec<Value>, usize)>);

impl GrowingList {
    /// Appends a copy, so that the list cannot contain itself.
    fn append(&self, value: &Value) -> Option<Value> {
        let text = json(value).ok().filter(|_| !value.is_undefined())?;
        let copy: serde_json::Value = serde_json::from_str(&text).ok()?;
        let (values, bytes) = &mut *self.0.lock().ok()?;
        *bytes = Some(*bytes + text.len()).filter(|bytes| *bytes <= MAX_BYTES)?;
        values.push(Value::from(Serde(&copy)));
        Some(Value::from(()))
    }
}

impl Object for GrowingList {
    fn repr(self: &Arc<Self>) -> ObjectRepr {
        ObjectRepr::Seq
    }

    fn get_value(self: &Arc<Self>, key: &Value) -> Option<Value> {
        self.0.lock().ok()?.0.get(key.as_usize()?).cloned()
    }

    fn enumerate(self: &Arc<Self>) -> Enumerator {
        Enumerator::Seq(self.0.lock().map_or(0, |list| list.0.len()))
    }
}

/// Ansible takes a rendered variable that looks like a list for one.
pub fn list_or_text(text: String) -> Value {
    let list = serde_json::from_str::<Vec<serde_json::Value>>(&text.replace('\'', "\""));
    list.map_or_else(|_| text.into(), |all| Value::from(Serde(&all)))
}

fn version(own: Value, other: Value, operator: &str) -> Result<bool, Error> {
    let numbers = |version: Value| -> Result<Vec<u32>, Error> {
        version
            .to_string()
            .split('.')
            .map(|part| part.parse().map_err(|_| unsupported()))
            .collect()
    };
    let order = numbers(own)?.cmp(&numbers(other)?);
    Ok(match operator {
        "<" | "lt" => order.is_lt(),
        "<=" | "le" => order.is_le(),
        ">" | "gt" => order.is_gt(),
        ">=" | "ge" => order.is_ge(),
        "!=" | "<>" | "ne" => order.is_ne(),
        _ => order.is_eq(),
    })
}

fn extract(key: Value, container: Value, path: Option<Value>) -> Result<Value, Error> {
    let keys: Vec<Value> = match path {
        Some(path) if path.kind() == ValueKind::Seq => path.try_iter()?.collect(),
        path => Vec::from_iter(path),
    };
    keys.iter()
        .try_fold(container.get_item(&key)?, |value, key| value.get_item(key))
}

fn replace(text: String, from: String, to: String) -> Result<String, Error> {
    match text.len() + text.matches(&from).count().saturating_mul(to.len()) > MAX_BYTES {
        true => Err(unsupported()),
        false => Ok(text.replace(&from, &to)),
    }
}

pub fn compiled(pattern: &str) -> Result<Regex, Error> {
    let regex = RegexBuilder::new(pattern).size_limit(MAX_BYTES).build();
    regex.map_err(|_| unsupported())
}

fn regex_replace(text: String, pattern: &str, to: Option<String>) -> Result<String, Error> {
    let mut to = to.unwrap_or_default().replace('$', "$$");
    let regex = compiled(pattern)?;
    // Matches do not overlap, so each reference to a group adds the text at most once.
    let copies = 1 + to.matches(|c: char| c == '\\' || c.is_control()).count();
    let matches = regex.find_iter(&text).take(MAX_PAIRS).count();
    let size = text
        .len()
        .saturating_mul(copies)
        .saturating_add(matches.saturating_mul(to.len()));
    if text.is_empty() || matches == MAX_PAIRS || size > MAX_BYTES {
        return Err(unsupported());
    }
    // In a string literal, `\1` has already become the character with that code.
    for group in 1..=7u8 {
        let reference = format!("${{{group}}}");
        to = to
            .replace(&format!("\\{group}"), &reference)
            .replace(char::from(group), &reference);
    }
    Ok(regex.replace_all(&text, to).into_owned())
}

fn product(first: Vec<Value>, second: Vec<Value>) -> Result<Value, Error> {
    if first.len().saturating_mul(second.len()) > MAX_PAIRS {
        return Err(unsupported());
    }
    let pairs = first
        .iter()
        .flat_map(|a| second.iter().map(|b| vec![a.clone(), b.clone()]));
    Ok(pairs.collect())
}

/// The entries of two mappings; those of the second win.
fn combine(first: Value, second: Value) -> Result<Value, Error> {
    let mut all = serde_json::Map::new();
    for table in [first, second] {
        all.append(&mut serde_json::from_str(&json(&table)?).map_err(|_| unsupported())?);
    }
    Ok(Value::from(Serde(&all)))
}

fn dict2items(table: Value) -> Result<Value, Error> {
    let item = |key: Value| Ok(context! { value => table.get_item(&key)?, key => key });
    table.try_iter()?.map(item).collect()
}

fn method(
    state: &mut State<'_, '_>,
    value: &Value,
    name: &str,
    arguments: &[Value],
) -> Result<Value, Error> {
    let all = [std::slice::from_ref(value), arguments].concat();
    match (name, arguments) {
        ("items" | "iteritems", []) => state.apply_filter("items", &all),
        ("append", [added]) => value
            .downcast_object_ref::<GrowingList>()
            .and_then(|list| list.append(added))
            .ok_or_else(unsupported),
        ("find", [part]) if !value.is_undefined() => Ok(value
            .to_string()
            .find(&part.to_string())
            .map_or(Value::from(-1), Value::from)),
        ("keys", []) => state.apply_filter("list", &all),
        ("values", []) => value.try_iter()?.map(|key| value.get_item(&key)).collect(),
        ("lower" | "upper" | "replace", _) => state.apply_filter(name, &all),
        ("split", _) => Ok(state.apply_filter(name, &all)?.try_iter()?.collect()),
        ("strip", _) => state.apply_filter("trim", &all),
        ("join", [list]) => state.apply_filter(name, &[list.clone(), value.clone()]),
        ("startswith", [part]) => Ok(value.to_string().starts_with(&part.to_string()).into()),
        ("endswith", [part]) => Ok(value.to_string().ends_with(&part.to_string()).into()),
        ("index", [wanted]) => (value.try_iter()?.position(|one| one == *wanted))
            .map(Value::from)
            .ok_or_else(unsupported),
        ("get", [key, default @ ..]) => {
            let found = value
                .get_item(key)
                .ok()
                .filter(|found| !found.is_undefined());
            Ok(found.or_else(|| default.first().cloned()).into())
        }
        _ => Err(ErrorKind::UnknownMethod.into()),
    }
}
