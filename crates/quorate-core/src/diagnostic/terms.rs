//! Korean for the values that results store in English: times, and the names that the environment
//! gives to its parts. Only a whole value is translated, so users' texts and commands stay as they are.

use super::{Language, Wording, catalogue, message};
use crate::data::words;

const UNITS: [(&str, &str); 10] = [
    ("y", "년"),
    ("w", "주"),
    ("d", "일"),
    ("h", "시간"),
    ("min", "분"),
    ("s", "초"),
    ("ms", "밀리초"),
    ("us", "마이크로초"),
    ("µs", "마이크로초"),
    ("ns", "나노초"),
];

impl Language {
    /// Times as they are printed, such as `< 25 min~2.5 h`, with the units of this language.
    #[doc(hidden)]
    pub fn times(self, text: &str) -> String {
        (self == Language::Korean)
            .then(|| korean_times(text))
            .flatten()
            .unwrap_or_else(|| text.to_owned())
    }

    /// A name that the environment generates, such as `power` or `zone1_switch`, in this language.
    #[doc(hidden)]
    pub fn part(self, name: &str) -> String {
        (self == Language::Korean)
            .then(|| korean_part(name))
            .flatten()
            .unwrap_or_else(|| name.to_owned())
    }
    /// The name of a shipped design's service in this language, for callers without its label.
    pub(super) fn service(self, name: &str) -> String {
        let label = words::common()
            .services
            .get(name)
            .filter(|_| self == Language::Korean);
        label.map_or(name, |label| &label.ko).to_owned()
    }
}

fn korean_times(text: &str) -> Option<String> {
    let (mut korean, mut rest) = (String::new(), text);
    while let Some(start) = rest.find(char::is_alphabetic) {
        let number = rest[..start]
            .strip_suffix(' ')
            .filter(|number| number.ends_with(|c: char| c.is_ascii_digit()))?;
        let word = rest[start..].split(|c: char| !c.is_alphabetic()).next()?;
        korean.extend([number, UNITS.iter().find(|(unit, _)| *unit == word)?.1]);
        rest = &rest[start + word.len()..];
    }
    Some(korean + rest)
}

fn korean_part(name: &str) -> Option<String> {
    let korean = Wording::neutral(Language::Korean);
    if let Some(entry) = catalogue::entry(&format!("part-{}", name.replace('_', "-"))) {
        return Some(entry.template(Language::Korean).to_owned());
    }
    if name.ends_with("_at_start") {
        return korean_part("at_start");
    }
    if name.starts_with("on_call_") {
        return korean_part("on_call");
    }
    if let Some(service) = name.strip_suffix("_clients") {
        return Some(
            message("clients-of-service")
                .value("service", Language::Korean.service(service))
                .text(korean),
        );
    }
    let (number, rest) = name
        .strip_prefix("zone")
        .map(|rest| rest.split_once('_').unwrap_or((rest, "")))?;
    let zone = message("numbered-zone")
        .value("number", number.parse::<u16>().ok()?)
        .text(korean);
    Some(if rest.is_empty() {
        zone
    } else {
        format!("{zone} {}", korean_part(rest)?)
    })
}

#[cfg(test)]
mod tests {
    use super::Language::{English, Korean};

    #[test]
    fn only_whole_times_and_generated_names_are_translated() {
        assert_eq!(Korean.times("< 25 min~2.5 h"), "< 25분~2.5시간");
        assert_eq!(Korean.times("32 s / 1.1 d"), "32초 / 1.1일");
        assert_eq!(Korean.part("zone2_power"), "영역 2 전원");
        for text in [
            "4h",
            "plan 3 d",
            "3 db",
            "power2",
            "zone_a",
            "environment.power",
        ] {
            assert_eq!(Korean.part(&Korean.times(text)), text);
        }
        assert_eq!(English.part("power"), "power");
    }
}
