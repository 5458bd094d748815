//! The `s`, `d` and `c` commands of `sed`.

use regex::{Regex, RegexBuilder};

/// The limit on the size of a compiled pattern.
const MAX_PATTERN: usize = 256 << 10;
/// Longer lines and expressions are not evaluated, which bounds the length of a result.
const MAX_LINE: usize = 1024;

/// The arguments of one call.
#[derive(Default)]
pub struct Call<'a> {
    pub expressions: Vec<&'a str>,
    pub inputs: Vec<&'a str>,
    pub is_in_place: bool,
    pub is_extended: bool,
    pub is_unsupported: bool,
}

impl<'a> Call<'a> {
    pub fn of(arguments: &[&'a str]) -> Call<'a> {
        let (mut call, mut words) = (Call::default(), arguments.iter().copied());
        while let Some(word) = words.next() {
            match word.strip_prefix('-') {
                Some("-regexp-extended") => call.is_extended = true,
                Some("-expression") => call.expressions.extend(words.next()),
                Some(long) if long.starts_with('-') => {
                    call.is_in_place |= long.starts_with("-in-place");
                    call.expressions.extend(long.strip_prefix("-expression="));
                }
                Some(letters) => {
                    // What follows `i` is the suffix of a backup, and what follows `e` an expression.
                    let (flags, rest) =
                        letters.split_at(letters.find(['i', 'e']).unwrap_or(letters.len()));
                    call.is_in_place |= rest.starts_with('i');
                    call.is_extended |= flags.contains(['E', 'r']);
                    call.is_unsupported |= flags.contains(['n', 'f', 'z']);
                    match rest.strip_prefix('e') {
                        Some("") => call.expressions.extend(words.next()),
                        attached => call.expressions.extend(attached),
                    }
                }
                None => call.inputs.push(word),
            }
        }
        if call.expressions.is_empty() && !call.inputs.is_empty() {
            call.expressions.push(call.inputs.remove(0));
        }
        call
    }
}

/// One command, as a substitution.
pub struct Edit {
    pub number: Option<usize>,
    address: Option<Regex>,
    pattern: Regex,
    /// In the syntax of [`Regex::replace`].
    pub replacement: String,
    is_global: bool,
}

impl Edit {
    /// The commands of an expression; None if one of them is not supported.
    pub fn all(expression: &str, is_extended: bool) -> Option<Vec<Edit>> {
        let (mut rest, mut all) = (
            Some(expression).filter(|text| text.len() <= MAX_LINE)?,
            Vec::new(),
        );
        loop {
            rest = rest.trim_start_matches([';', ' ', '\t', '\n']);
            if rest.is_empty() {
                return Some(all);
            }
            all.push(Edit::take(&mut rest, is_extended)?);
        }
    }

    fn take(rest: &mut &str, is_extended: bool) -> Option<Edit> {
        let number = take_while(rest, char::is_numeric).parse().ok();
        let address = match take_while(rest, |c| c == '/') {
            "" => None,
            _ => Some(regex(&take_until(rest, '/')?, is_extended, false)?),
        };
        let mut letters = rest.trim_start().chars();
        let command = letters.next()?;
        *rest = letters.as_str();
        let (pattern, text, flags) = match command {
            's' => {
                let delimiter = letters.next()?;
                *rest = letters.as_str();
                (
                    take_until(rest, delimiter)?,
                    take_until(rest, delimiter)?,
                    take_while(rest, |c| "gIi".contains(c)),
                )
            }
            'd' if number.is_none() => (".*".to_owned(), String::new(), ""),
            'c' => (
                ".*".to_owned(),
                std::mem::take(rest)
                    .trim_start()
                    .trim_start_matches('\\')
                    .replace('&', "\\&"),
                "",
            ),
            _ => return None,
        };
        Some(Edit {
            number,
            address,
            pattern: regex(&pattern, is_extended, flags.contains(['I', 'i']))?,
            replacement: replacement(&text),
            is_global: flags.contains('g'),
        })
    }

    /// The first text that it replaces in the line with this number.
    pub fn find<'a>(&self, number: usize, line: &'a str) -> Option<&'a str> {
        let is_selected = self.number.is_none_or(|own| own == number)
            && self.address.as_ref().is_none_or(|one| one.is_match(line));
        is_selected.then(|| Some(self.pattern.find(line)?.as_str()))?
    }

    /// The edited line; None if it is too long.
    pub fn apply(&self, line: &str) -> Option<String> {
        let limit = usize::from(!self.is_global);
        (line.len() <= MAX_LINE).then(|| {
            self.pattern
                .replacen(line, limit, &self.replacement)
                .into_owned()
        })
    }
}

fn take_while<'a>(rest: &mut &'a str, fits: impl Fn(char) -> bool) -> &'a str {
    let taken;
    (taken, *rest) = rest.split_at(rest.find(|c| !fits(c)).unwrap_or(rest.len()));
    taken
}

/// Takes the text before a delimiter that is not escaped, and skips the delimiter.
fn take_until(rest: &mut &str, delimiter: char) -> Option<String> {
    let (mut text, mut letters) = (String::new(), rest.chars());
    loop {
        match letters.next()? {
            letter if letter == delimiter => break,
            '\\' => match letters.next()? {
                letter if letter == delimiter => text.push(letter),
                letter => text.extend(['\\', letter]),
            },
            letter => text.push(letter),
        }
    }
    *rest = letters.as_str();
    Some(text)
}

/// Compiles a POSIX pattern. In a basic one, the operators `(){}+?|` are those with a backslash.
fn regex(pattern: &str, is_extended: bool, ignores_case: bool) -> Option<Regex> {
    let (mut text, mut letters) = (String::new(), pattern.chars());
    let is_swapped = |letter: char| !is_extended && "(){}+?|".contains(letter);
    let mut is_in_class = false;
    while let Some(letter) = letters.next() {
        is_in_class = letter == '[' || is_in_class && letter != ']';
        let is_last = letters.as_str().is_empty() || letters.as_str().starts_with("\\)");
        match letter {
            '\\' => match letters.next()? {
                // In sed, these are not the classes that they are in Perl.
                'd' | 'D' => return None,
                's' | 'S' | 'w' | 'W' if is_in_class => return None,
                next if is_swapped(next) => text.push(next),
                next => text.extend(['\\', next]),
            },
            '$' if !is_extended && !is_last => text.push_str("\\$"),
            _ if is_swapped(letter) => text.extend(['\\', letter]),
            _ => text.push(letter),
        }
    }
    // An empty pattern repeats the previous one.
    let text = Some(text).filter(|text| !text.is_empty())?;
    RegexBuilder::new(&text)
        .multi_line(true)
        .case_insensitive(ignores_case)
        .size_limit(MAX_PATTERN)
        .build()
        .ok()
}

fn replacement(written: &str) -> String {
    let (mut text, mut letters) = (String::new(), written.chars());
    while let Some(letter) = letters.next() {
        let escaped = if letter == '\\' { letters.next() } else { None };
        match (letter, escaped) {
            ('&', _) => text.push_str("${0}"),
            ('$', _) | (_, Some('$')) => text.push_str("$$"),
            (_, Some(group @ '0'..='9')) => text.extend(['$', '{', group, '}']),
            (_, Some('n')) => text.push('\n'),
            (_, Some('t')) => text.push('\t'),
            _ => text.push(escaped.unwrap_or(letter)),
        }
    }
    text
}

#[cfg(test)]
mod tests {
    use super::*;

    /// The expected lines are those of GNU sed.
    #[test]
    fn edits_match_those_of_sed() {
        for (expression, is_extended, line, expected) in [
            ("s/a/b/", false, "a a", "b a"),
            (
                "s|{{ ID }}|7|g; s/x/y/",
                false,
                "x {{ ID }}{{ ID }}",
                "y 77",
            ),
            ("s/$PORT/1$/", false, "port $PORT", "port 1$"),
            (r"s/#*\(ttl\).*$/\1=3/", false, "#ttl=9", "ttl=3"),
            (r"s/(a|b)+/[&]\&/", true, "xab", "x[ab]&"),
            (r"s/\/a/\/b/I", false, "/A", "/b"),
            ("/^bind/s/1/2/", false, "port 1", "port 1"),
            ("2s/1/2/", false, "port 1", "port 1"),
            (r"/port/c\port 2", false, "port 1", "port 2"),
            ("/port/d", false, "port 1", ""),
        ] {
            let mut text = line.to_owned();
            for edit in Edit::all(expression, is_extended).unwrap() {
                if edit.find(1, &text).is_some() {
                    text = edit.apply(&text).unwrap();
                }
            }
            assert_eq!(text, expected, "{expression}");
        }
    }

    #[test]
    fn other_commands_are_not_supported() {
        for expression in [
            "s/a/b",
            "s/a/b/2",
            "s/a/b/p",
            "1,3s/a/b/",
            "/a/a b",
            "/a/s//b/",
        ] {
            assert!(Edit::all(expression, false).is_none(), "{expression}");
        }
    }
}
