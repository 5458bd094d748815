//! The filters of Ansible and the methods of Python that templates of clusters commonly use.

use minijinja::syntax::SyntaxConfig;
use minijinja::value::{Rest, ValueKind, ValueOrKwargs};
use minijinja::{Environment, Error, ErrorKind, State, UndefinedBehavior, Value, context};
use regex::{Regex, RegexBuilder};
use std::io::{self, Write};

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
    jinja.add_filter("product", product);
    jinja.add_filter("dict2items", dict2items);
    jinja.add_filter("extract", extract);
    jinja.add_filter("replace", replace);
    jinja.add_filter("regex_replace", regex_replace);
    jinja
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

fn compiled(pattern: &str) -> Result<Regex, Error> {
    let regex = RegexBuilder::new(pattern).size_limit(MAX_BYTES).build();
    regex.map_err(|_| unsupported())
}

fn regex_replace(text: String, pattern: &str, to: Option<String>) -> Result<String, Error> {
    let mut to = to.unwrap_or_default().replace('$', "$$");
    if text.is_empty() || text.len().saturating_mul(to.len() + text.len()) > MAX_BYTES {
        return Err(unsupported());
    }
    // In a string literal, `\1` has already become the character with that code.
    for group in 1..=7u8 {
        let reference = format!("${{{group}}}");
        to = to
            .replace(&format!("\\{group}"), &reference)
            .replace(char::from(group), &reference);
    }
    Ok(compiled(pattern)?.replace_all(&text, to).into_owned())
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
