//! What the real software refuses: the limits that stand beside a parameter in its model file.

use super::document::{Item, Value};
use super::error::Result;
use super::reader::{self, Reader};
use super::release::Release;
use super::units;
use std::fmt;

/// One limit of a value.
#[derive(Clone, Debug)]
pub struct Limit {
    least: Option<Bound>,
    most: Option<Bound>,
    /// Like `most`, but the bound itself is refused too.
    below: Option<Bound>,
    /// A special value that is also accepted, usually 0 for "never".
    or: Option<f64>,
    /// Only whole multiples of it.
    step: Option<Bound>,
    /// Whether it limits the sum over all members.
    pub(crate) is_total: bool,
    /// From this release on, and until that one.
    since: Option<Release>,
    before: Option<Release>,
    /// What the software does with a value beyond the limit.
    pub says: String,
    /// The source of this rule.
    pub source: String,
}

/// A value of its own, or that of another parameter times a factor.
#[derive(Clone, Debug)]
struct Bound {
    written: String,
    value: Quantity,
    other: Option<String>,
}

/// A time in seconds, or a bare number.
#[derive(Clone, Copy, Debug)]
pub struct Quantity {
    /// Seconds, or as written.
    amount: f64,
    is_time: bool,
}

impl fmt::Display for Quantity {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        if self.is_time {
            // Round, because a bound such as `timeout / 3` may be a repeating decimal.
            let digits = format!("{:.2e}", self.amount).parse();
            f.write_str(&units::written(digits.unwrap_or(self.amount)))
        } else {
            write!(f, "{}", self.amount)
        }
    }
}

fn quantity(item: &Item) -> Option<Quantity> {
    let of = |amount, is_time| Some(Quantity { amount, is_time });
    match &item.value {
        Value::Text(text) => of(units::duration_s(text).ok()?, true),
        Value::Integer(number) => of(*number as f64, false),
        Value::Float(number) => of(*number, false),
        _ => None,
    }
}

/// One value, or those of all members.
pub fn quantities(item: &Item) -> Vec<Quantity> {
    match &item.value {
        Value::Array(list) => list.iter().filter_map(quantity).collect(),
        Value::Table(table) => {
            let entries = table.entries.iter();
            entries.filter_map(|entry| quantity(&entry.item)).collect()
        }
        _ => quantity(item).into_iter().collect(),
    }
}

/// The sum over so many members. One that a table leaves out counts 1.
pub(crate) fn total(item: &Item, members: usize) -> Quantity {
    let written = quantities(item);
    let sum: f64 = written.iter().map(|value| value.amount).sum();
    let amount = match item.value {
        Value::Array(_) | Value::Table(_) => sum + members.saturating_sub(written.len()) as f64,
        _ => sum * members as f64,
    };
    Quantity {
        amount,
        is_time: false,
    }
}

impl Limit {
    /// Reads `{ least = ..., most = ..., says = "...", source = "..." }`.
    pub fn read(item: &Item) -> Result<Limit> {
        let table = Reader::new(item, "a limit")?;
        let bound = |key| table.item(key).map(Bound::read).transpose();
        let limit = Limit {
            least: bound("least")?,
            most: bound("most")?,
            below: bound("below")?,
            or: table.item("or").map(reader::number).transpose()?,
            step: bound("step")?,
            is_total: table.flag_if_any("total")?.unwrap_or(false),
            since: table.item("since").map(Release::read).transpose()?,
            before: table.item("before").map(Release::read).transpose()?,
            says: table.text("says")?.to_owned(),
            source: table.text("source")?.to_owned(),
        };
        table.finish()?;
        Ok(limit)
    }

    fn holds_for(&self, release: Option<&Release>) -> bool {
        let has = |other: &Release| release.is_some_and(|release| release.has(other));
        self.since.as_ref().is_none_or(has) && !self.before.as_ref().is_some_and(has)
    }

    /// Describes how a value of `path` violates the limit, and names the parameter that the bound
    /// refers to, if any. `look_up` finds that parameter.
    pub fn broken<'a>(
        &self,
        path: &str,
        value: Quantity,
        release: Option<&Release>,
        look_up: &dyn Fn(&str) -> Option<&'a Item>,
    ) -> Option<(String, Option<String>)> {
        if !self.holds_for(release) || self.or == Some(value.amount) {
            return None;
        }
        let beyond = |bound: &Option<Bound>, word: &str, sign: f64, margin: f64| {
            let bound = bound.as_ref()?;
            let other = bound
                .other
                .as_ref()
                .map(|other| full_path(other, path, look_up));
            let limit = bound.value(other.as_deref(), look_up)?;
            // The margin absorbs rounding in bounds such as `timeout / 3`.
            let excess = (value.amount - limit.amount) * sign;
            (excess > margin * limit.amount.abs()).then(|| {
                let name = match other {
                    Some(_) => format!("{} = ", bound.written),
                    None => String::new(),
                };
                (format!("{word} {name}{limit}"), other)
            })
        };
        beyond(&self.least, "less than", -1.0, 1e-9)
            .or_else(|| beyond(&self.most, "more than", 1.0, 1e-9))
            .or_else(|| beyond(&self.below, "not less than", 1.0, -1e-9))
            .or_else(|| {
                let step = self.step.as_ref()?.value;
                let times = value.amount / step.amount;
                ((times - times.round()).abs() > 1e-9)
                    .then(|| (format!("not a multiple of {step}"), None))
            })
    }
}

impl fmt::Display for Limit {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let bound = |bound: &Option<Bound>, word: &str| {
            let bound = bound.as_ref()?;
            Some(format!("{word} {}", bound.written))
        };
        let bounds = [
            bound(&self.least, "at least"),
            bound(&self.most, "at most"),
            bound(&self.below, "less than"),
            bound(&self.step, "a multiple of"),
        ];
        let bounds: Vec<String> = bounds.into_iter().flatten().collect();
        write!(f, "{}", bounds.join(", "))?;
        if self.is_total {
            write!(f, " in total")?;
        }
        if let Some(or) = self.or {
            write!(f, ", or {or}")?;
        }
        if let Some(since) = &self.since {
            write!(f, ", since {since}")?;
        }
        if let Some(before) = &self.before {
            write!(f, ", before {before}")?;
        }
        write!(f, ": {} ({})", self.says, self.source)
    }
}

impl Bound {
    /// `"3s"`, `254`, `"evs.suspect_timeout"`, `"token * 2"` or `"evs.suspect_timeout / 3"`.
    fn read(item: &Item) -> Result<Bound> {
        if let Some(value) = quantity(item) {
            let written = value.to_string();
            return Ok(Bound {
                written,
                value,
                other: None,
            });
        }
        let text = reader::text(item)?;
        let invalid = || item.error("a bound is a value or PARAMETER / 3", "here");
        let (other, factor) = match text.split_once(['/', '*']) {
            None => (text, 1.0),
            Some((other, number)) => {
                let number: f64 = number.trim().parse().map_err(|_| invalid())?;
                let inverse = text.contains('/');
                (other, if inverse { 1.0 / number } else { number })
            }
        };
        Ok(Bound {
            written: text.to_owned(),
            value: Quantity {
                amount: factor,
                is_time: false,
            },
            other: Some(other.trim().to_owned()),
        })
    }

    /// Its value, where the parameter that it names has one.
    fn value<'a>(
        &self,
        other: Option<&str>,
        look_up: &dyn Fn(&str) -> Option<&'a Item>,
    ) -> Option<Quantity> {
        let Some(other) = other else {
            return Some(self.value);
        };
        let base = quantity(look_up(other)?)?;
        Some(Quantity {
            amount: base.amount * self.value.amount,
            ..base
        })
    }
}

/// The full name of another parameter: it stands beside `path`, or is named from the top.
fn full_path<'a>(other: &str, path: &str, look_up: &dyn Fn(&str) -> Option<&'a Item>) -> String {
    let beside = path
        .rsplit_once('.')
        .map(|(family, _)| format!("{family}.{other}"));
    let beside = beside.filter(|name| look_up(name).is_some());
    beside.unwrap_or_else(|| other.to_owned())
}
