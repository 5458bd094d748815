//! Which keys and values may be printed. A text is printed only if a `models/*/import.toml` lists its
//! setting, because a list of secret names always misses some.

use super::amount::{self, Unit};
use super::audit::keywords;
use super::item::Item;
use super::secret::{is_secret, is_secret_key};
use crate::configuration::syntax::shape::contains_any;
use crate::data::import::{self, Printable};
use std::collections::HashSet;
use std::sync::LazyLock;

/// Stands in a key for a part that may be data.
const REDACTED: &str = "<redacted>";
/// Values that tell nothing about a password.
const SWITCHES: [&str; 7] = ["true", "false", "yes", "no", "on", "off", "none"];
/// An unknown setting with one of these in its name is not printed even if it is a number.
const CREDENTIAL: [&str; 7] = ["key", "pass", "auth", "cookie", "community", "salt", "_kg"];
/// A check with more words than `httpchk GET /path HTTP/1.1` has headers or a body.
const CHECK_WORDS: usize = 4;
/// A longer key is more likely data than the name of a setting.
const MAX_KEY: usize = 80;

static LISTS: LazyLock<Lists> = LazyLock::new(|| {
    let join = |list: fn(&Printable) -> &str| {
        let names = import::all().flat_map(|data| list(&data.printable).split_whitespace());
        Names(names.map(normal).collect())
    };
    let mut flags = join(|one| &one.flags);
    flags
        .0
        .extend(keywords::all_words().split_whitespace().map(normal));
    Lists {
        opaque: join(|one| &one.opaque),
        prefixes: join(|one| &one.prefixes),
        variables: join(|one| &one.variables),
        quantities: join(|one| &one.quantities),
        checks: join(|one| &one.checks),
        known: join(|one| &one.known),
        flags,
    }
});

/// `[printable]` of all systems; see `models/common/import.toml`.
struct Lists {
    opaque: Names,
    prefixes: Names,
    variables: Names,
    quantities: Names,
    checks: Names,
    known: Names,
    flags: Names,
}

struct Names(HashSet<String>);

impl Names {
    fn has(&self, name: &str) -> bool {
        self.0.contains(&normal(name))
    }
}

fn normal(name: &str) -> String {
    name.to_ascii_lowercase().replace(['-', ' '], "_")
}

/// What an item stands in, from the most to the least trusted.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Context {
    Settings,
    /// A command line, whose options may be known settings.
    Command,
    /// Environment variables, labels and other free-form data.
    Opaque,
    /// A section with a secret's name.
    Secret,
}

/// Calls `visit` for each item with its printable path, and whether its value may be printed.
pub(crate) fn walk<'a>(root: &'a Item, visit: &mut dyn FnMut(&str, &'a Item, bool)) {
    walk_below(root, "", Context::Settings, visit);
}

fn walk_below<'a>(
    section: &'a Item,
    above: &str,
    context: Context,
    visit: &mut dyn FnMut(&str, &'a Item, bool),
) {
    for item in &section.items {
        let context = match item.is_from_variable {
            true => context.max(Context::Command),
            false => context,
        };
        let (key, name) = (key(item), name(item));
        let parts = [above, key, name].into_iter();
        let parts: Vec<&str> = parts.filter(|part| !part.is_empty()).collect();
        let path = parts.join(".");
        let is_whole = key == item.key && name == item.name;
        visit(&path, item, is_whole && is_public(section, item, context));
        walk_below(item, &path, context.max(inside(item)), visit);
    }
}

fn inside(item: &Item) -> Context {
    let key = normal(&item.key);
    if is_secret_key(&key) {
        Context::Secret
    } else if !LISTS.opaque.has(&key) {
        Context::Settings
    } else if key.starts_with("exec") || ["command", "entrypoint"].contains(&key.as_str()) {
        Context::Command
    } else {
        Context::Opaque
    }
}

/// A word alone in its line may be the rest of a value. So may one before the padding of Base64.
fn stands_alone(item: &Item) -> bool {
    let (text, after) = (
        item.place.text(),
        &item.place.source.text[item.place.span.end..],
    );
    let may_be_base64 =
        item.key.contains(char::is_uppercase) && !item.key.contains(['_', '-', '.']);
    let is_set_to_nothing = text.ends_with(['"', '\''])
        || after.starts_with(':')
        || text.ends_with('=') && !may_be_base64;
    item.items.is_empty() && item.value.trim_matches('=').is_empty() && !is_set_to_nothing
}

fn is_listed(word: &str) -> bool {
    let word = word.trim_start_matches("no ");
    let Lists { known, flags, .. } = &*LISTS;
    known.has(word) || flags.has(word) || LISTS.checks.has(word) || LISTS.opaque.has(word)
}

fn is_identifier(word: &str, signs: &str) -> bool {
    word.len() <= MAX_KEY
        && word
            .chars()
            .all(|c| c.is_alphanumeric() || signs.contains(c))
}

fn key(item: &Item) -> &str {
    let is_known = is_listed(&item.key) || item.unit.is_some() || item.used_as().is_some();
    let is_a_name = !stands_alone(item) || !item.name.is_empty();
    match is_known || is_a_name && is_identifier(&item.key, "_-./!") {
        true => &item.key,
        false => REDACTED,
    }
}

fn name(item: &Item) -> &str {
    let is_declared = is_listed(&item.key) || item.used_as().is_some();
    let is_a_name = !stands_alone(item) || is_declared || is_listed(&item.name);
    let fits = is_identifier(&item.name, "_-.:/*[]${} ") && item.name.split(' ').count() <= 2;
    match item.name.is_empty() || is_a_name && fits {
        true => &item.name,
        false => REDACTED,
    }
}

fn is_public(section: &Item, item: &Item, context: Context) -> bool {
    if context == Context::Secret || is_secret(&item.key, item) {
        return false;
    }
    let setting = match LISTS.prefixes.has(&item.key) && !item.name.is_empty() {
        true => normal(&item.name),
        // The members of a list have no keys.
        false if item.key.is_empty() => normal(&section.key),
        false => normal(&item.key),
    };
    let mut variables = LISTS.variables.0.iter();
    let is_variable = variables.any(|prefix| {
        let rest = setting.strip_prefix(prefix.as_str());
        rest.is_some_and(|rest| LISTS.known.has(rest))
    });
    let is_known = is_variable
        || item.unit.is_some()
        || context < Context::Opaque && LISTS.known.has(&setting);
    let value = item.value.trim();
    if value.is_empty() || SWITCHES.iter().any(|one| one.eq_ignore_ascii_case(value)) {
        true
    } else if is_known {
        // A list of options is printed only if each of them is.
        let is_list = value.contains('=') && !item.items.is_empty();
        is_plain(value) && (!is_list || item.items.iter().all(|one| is_public(item, one, context)))
    } else if LISTS.opaque.has(&setting) {
        false
    } else if is_quantity(value) {
        let last = setting.rsplit('_').next().unwrap_or_default();
        let may_be_credential = contains_any(&setting, &CREDENTIAL);
        !may_be_credential && (context == Context::Settings || LISTS.quantities.has(last))
    } else {
        context == Context::Settings && LISTS.checks.has(&setting) && is_plain_check(value)
    }
}

/// A number, a time or a size.
fn is_quantity(value: &str) -> bool {
    let number = value.trim_end_matches(['K', 'M', 'G', 'k', '%']);
    let is_number = |text: &str| text.parse::<f64>().is_ok_and(f64::is_finite);
    value.len() < 16 && (is_number(number) || amount::seconds(value, Unit::Seconds).is_some())
}

/// Without the places where a known setting can carry a credential: the user, path and query of a
/// URL, quoted text, and the default of a variable.
fn is_plain(value: &str) -> bool {
    let has_path = |url: &str| {
        let rest = url.split([',', ' ']).next().unwrap_or_default();
        rest.trim_end_matches('/').contains('/')
    };
    !value.contains(['@', '?', '\n', '\''])
        && !value.contains(":-")
        && !value.split("://").skip(1).any(has_path)
}

fn is_plain_check(value: &str) -> bool {
    let is_plain = |word: &str| is_identifier(word, "_-./") && !word.starts_with("send");
    value.split(' ').count() <= CHECK_WORDS && value.split(' ').all(is_plain)
}
