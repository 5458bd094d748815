//! A date with an optional time of day and zone, read in one pass and without a list of formats.

use super::zone::{self, Zone};
use super::{DAY_S, DateOrder, civil_s, folded, leading};

/// In English, German and French. Any beginning of three letters or more stands for the name.
const MONTHS: [&str; 12] = [
    "january januar janvier janner",
    "february februar fevrier",
    "march marz maerz mrz mars",
    "april avril",
    "may mai",
    "june juni juin",
    "july juli juillet",
    "august aout",
    "september septembre",
    "october oktober octobre",
    "november novembre",
    "december dezember decembre",
];

const WEEKDAYS: &str = "monday tuesday wednesday thursday friday saturday sunday montag dienstag \
    mittwoch donnerstag freitag samstag sonntag lundi mardi mercredi jeudi vendredi samedi dimanche \
    월요일 화요일 수요일 목요일 금요일 토요일 일요일";

/// What a text says about a point in time.
#[derive(Clone, Debug)]
pub(crate) struct Stamp<'a> {
    /// The wall time of the day's beginning in each [`DateOrder`] in which the date exists.
    days_s: [Option<f64>; 3],
    /// Whether the date is written as `05.03.2024`. No locale puts the month first in this form.
    pub is_dotted: bool,
    pub time_of_day_s: Option<f64>,
    zone: Option<Zone>,
    abbreviation: Option<&'a str>,
}

impl<'a> Stamp<'a> {
    pub fn parse(text: &'a str) -> Option<Stamp<'a>> {
        let parts = Parts::of(text)?;
        let days_s = parts.days_s()?;
        let stamp = Stamp {
            days_s,
            is_dotted: parts.is_dotted,
            time_of_day_s: parts.time_of_day_s()?,
            zone: parts.zone,
            abbreviation: parts.abbreviation,
        };
        days_s.iter().any(Option::is_some).then_some(stamp)
    }

    /// The wall time, if the date exists in this order.
    pub fn wall_s(&self, order: DateOrder) -> Option<f64> {
        Some(self.days_s[order as usize]? + self.time_of_day_s.unwrap_or(0.0))
    }

    /// Whether the order of day, month and year is beyond question, as in ISO dates.
    pub fn is_ordered(&self) -> bool {
        self.days_s.iter().all(|day| *day == self.days_s[0])
    }

    /// The wall time, if there is only one that the text can mean.
    pub fn only_wall_s(&self) -> Option<f64> {
        let is_usual = |order: &DateOrder| !self.is_dotted || *order != DateOrder::Mdy;
        let orders = DateOrder::ALL.into_iter().filter(is_usual);
        let mut readings = orders.filter_map(|order| self.wall_s(order));
        let first = readings.next()?;
        readings.all(|other| other == first).then_some(first)
    }

    pub fn states_zone(&self) -> bool {
        self.zone.is_some() || self.abbreviation.is_some()
    }

    /// The zone that it states, or else `local`. The error is an abbreviation of unknown meaning.
    pub fn zone(&self, local: &Zone, wall_s: f64) -> Result<Zone, &'a str> {
        match (&self.zone, self.abbreviation) {
            (Some(zone), _) => Ok(zone.clone()),
            (None, Some(word)) => local.meaning_of(word, wall_s).ok_or(word),
            (None, None) => Ok(local.clone()),
        }
    }
}

/// The seconds since midnight of a text that is only a time of day: `2:30 PM`.
pub(crate) fn time_of_day_s(text: &str) -> Option<f64> {
    let parts = Parts::of(text).filter(|parts| parts.count == 0 && parts.month.is_none())?;
    parts.time_of_day_s()?
}

/// A number of a date, and how many digits it is written with.
#[derive(Clone, Copy, Default)]
struct Field {
    value: u32,
    digits: usize,
}

impl Field {
    fn of(digits: &str) -> Option<Field> {
        Some(Field {
            value: digits.parse().ok()?,
            digits: digits.len(),
        })
    }

    fn day_s(year: Field, month: Field, day: Field) -> Option<f64> {
        let year = match (year.digits, year.value) {
            (4, year) => year,
            (2, year @ 69..) => 1900 + year,
            (2, year) => 2000 + year,
            _ => return None,
        };
        let are_short = month.digits <= 2 && day.digits <= 2;
        civil_s(year as i32, month.value, day.value, 0, 0, 0.0).filter(|_| are_short)
    }
}

#[derive(Default)]
struct Parts<'a> {
    fields: [Field; 3],
    count: usize,
    /// The month, if it is given by name.
    month: Option<u32>,
    is_year_first: bool,
    is_dotted: bool,
    /// The hour, and the seconds after it.
    clock: Option<(u32, f64)>,
    is_afternoon: Option<bool>,
    zone: Option<Zone>,
    abbreviation: Option<&'a str>,
}

impl<'a> Parts<'a> {
    fn of(text: &'a str) -> Option<Parts<'a>> {
        let mut parts = Parts::default();
        let mut rest = (text.len() <= 100).then_some(text)?;
        let mut follows_space = false;
        while let Some(next) = rest.chars().next() {
            let may_be_offset = parts.clock.is_some() && (parts.has_date() || follows_space);
            rest = match next {
                '0'..='9' => parts.number(rest)?,
                '+' | '-' | '−' if next == '+' || may_be_offset => {
                    let (offset_s, rest) = zone::offset(rest)?;
                    parts.zone = Some(Zone::Fixed(offset_s));
                    rest
                }
                // The name of the zone after its offset.
                '(' | '[' if parts.zone.is_some() && parts.has_date() => break,
                '-' | '/' | '.' | ',' | ':' | '_' | '(' | ')' | '[' | ']' | '@' | '\'' | '–'
                | '\u{200e}' | '\u{200f}' => &rest[next.len_utf8()..],
                _ if next.is_whitespace() => &rest[next.len_utf8()..],
                _ if next.is_alphabetic() => parts.word(rest)?,
                _ => return None,
            };
            follows_space = next.is_whitespace();
        }
        Some(parts)
    }

    fn has_date(&self) -> bool {
        self.count + usize::from(self.month.is_some()) >= 3
    }

    fn number(&mut self, text: &'a str) -> Option<&'a str> {
        let (digits, rest) = leading(text, |c| c.is_ascii_digit());
        let is_hour = digits.len() <= 2 && rest.starts_with([':', 'h', '시', '時']);
        if self.clock.is_none() && (is_hour || self.has_date()) {
            return self.read_clock(digits, rest);
        }
        if self.count == 0 && matches!(digits.len(), 8 | 12 | 14) {
            let field = |from, to| Field::of(&digits[from..to]);
            (self.fields, self.count) = ([field(0, 4)?, field(4, 6)?, field(6, 8)?], 3);
            return Some(&text[8..]);
        }
        if self.has_date() || digits.len() > 4 {
            return None;
        }
        self.is_dotted |= self.count == 0 && rest.starts_with('.');
        self.fields[self.count] = Field::of(digits)?;
        self.count += 1;
        Some(rest)
    }

    /// `14:30:00.5`, `14.30`, `14h30`, `14시 30분`, `143000`, or the hour of `2 PM`.
    fn read_clock(&mut self, digits: &str, mut rest: &'a str) -> Option<&'a str> {
        let mut values = [0; 3];
        let mut count = digits.len().div_ceil(2);
        if !matches!(digits.len(), 1 | 2 | 4 | 6) {
            return None;
        }
        for (index, value) in values.iter_mut().enumerate().take(count) {
            *value = digits[2 * index..digits.len().min(2 * index + 2)]
                .parse()
                .ok()?;
        }
        let is_bare_hour = count == 1 && !rest.starts_with([':', '.', 'h', '시', '時']);
        if is_bare_hour
            && !rest
                .trim_start()
                .starts_with(['a', 'A', 'p', 'P', 'U', 'h'])
        {
            return None;
        }
        let mark = if rest.starts_with('.') { '.' } else { ':' };
        while count < 3 {
            let labelled = rest
                .trim_start()
                .strip_prefix(['h', '시', '時', '분', '分']);
            let Some(after) = rest.strip_prefix(mark).or(labelled.map(str::trim_start)) else {
                break;
            };
            let (digits, after_digits) = leading(after, |c| c.is_ascii_digit());
            if digits.is_empty() && labelled.is_some() {
                rest = after;
                break;
            }
            values[count] = digits.parse().ok().filter(|_| digits.len() <= 2)?;
            (count, rest) = (count + 1, after_digits);
        }
        let mut fraction = 0.0;
        if let Some(after) = rest.strip_prefix(['.', ',']).filter(|_| count == 3) {
            let (digits, after) = leading(after, |c| c.is_ascii_digit());
            let shifted = |sum: f64, digit: u8| (sum + f64::from(digit - b'0')) / 10.0;
            (fraction, rest) = (digits.bytes().rev().fold(0.0, shifted), after);
        }
        let [hour, minute, second]: [u32; 3] = values;
        self.clock = Some((hour, f64::from(minute * 60 + second) + fraction));
        (minute < 60 && second <= 60).then_some(rest)
    }

    fn word(&mut self, text: &'a str) -> Option<&'a str> {
        let (word, rest) = leading(text, char::is_alphabetic);
        match word {
            "T" => return Some(rest),
            "Z" => {
                self.zone = Some(Zone::Fixed(0));
                return Some(rest);
            }
            _ => {}
        }
        let mut buffer = [0; 40];
        let mut length = 0;
        for letter in folded(word) {
            length += letter
                .encode_utf8(buffer.get_mut(length..length + 4)?)
                .len();
        }
        let lowercase = std::str::from_utf8(&buffer[..length]).ok()?;
        let begins = |names: &str| names.split(' ').any(|name| name.starts_with(lowercase));
        let dotted = rest.strip_prefix(".m").or(rest.strip_prefix(".M"));
        match lowercase {
            "am" | "오전" | "午前" => self.is_afternoon = Some(false),
            "pm" | "오후" | "午後" => self.is_afternoon = Some(true),
            "a" | "p" if dotted.is_some() => {
                self.is_afternoon = Some(lowercase == "p");
                return dotted;
            }
            "년" | "年" => self.is_year_first = self.count == 1,
            "월" | "일" | "분" | "초" | "月" | "日" | "分" | "秒" | "t" | "at" | "of" | "st"
            | "nd" | "rd" | "th" | "um" | "uhr" | "le" | "er" | "a" | "h" | "hrs" => {}
            _ if rest.starts_with('/') && self.clock.is_some() && self.has_date() => {
                let is_of_name = |c: char| c.is_ascii_alphanumeric() || "/_+-".contains(c);
                let (name, rest) = leading(text, is_of_name);
                self.zone = Some(Zone::region(name)?);
                return Some(rest);
            }
            _ => {
                let month = MONTHS.iter().position(|names| length >= 3 && begins(names));
                if let Some(month) = month.filter(|_| lowercase != "jui" && self.count < 3) {
                    // The later one wins: `mar.` is also Tuesday in French.
                    self.month = Some(month as u32 + 1);
                } else if length < 2 || !begins(WEEKDAYS) {
                    let is_capital = word.bytes().all(|letter| letter.is_ascii_uppercase());
                    let is_zone = is_capital && (3..=5).contains(&length) && self.clock.is_some();
                    let is_zone = is_zone || Zone::abbreviated(word).is_some();
                    self.abbreviation = Some(is_zone.then_some(word)?);
                }
            }
        }
        Some(rest)
    }

    fn days_s(&self) -> Option<[Option<f64>; 3]> {
        let [first, second, third] = self.fields;
        let is_year_first = self.is_year_first || first.digits == 4;
        Some(match (self.month, self.count) {
            (Some(value), 2) => {
                let month = Field { value, digits: 2 };
                if is_year_first {
                    [Field::day_s(first, month, second); 3]
                } else {
                    [Field::day_s(second, month, first); 3]
                }
            }
            (None, 3) if is_year_first => [Field::day_s(first, second, third); 3],
            (None, 3) => [
                Field::day_s(third, second, first),
                Field::day_s(third, first, second),
                Field::day_s(first, second, third),
            ],
            _ => return None,
        })
    }

    /// None if the time of day does not exist; `Some(None)` if there is none.
    fn time_of_day_s(&self) -> Option<Option<f64>> {
        let Some((hour, after_s)) = self.clock else {
            return self.is_afternoon.is_none().then_some(None);
        };
        let hour = match (self.is_afternoon, hour) {
            (Some(false), 12) => 0,
            (Some(false), 13..) => return None,
            (Some(true), ..12) => hour + 12,
            _ => hour,
        };
        let seconds = f64::from(hour * 3600) + after_s;
        (seconds <= DAY_S).then_some(Some(seconds))
    }
}
