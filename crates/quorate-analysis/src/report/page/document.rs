//! The HTML file of a report or a study: one template, one stylesheet, one script.

use crate::report::escape::inside_script;
use minijinja::{Environment, context};
use serde_json::Value;

const PAGE: &str = include_str!("../../../assets/report/page.html");
const STYLE: &str = include_str!("../../../assets/report/style.css");

/// The files of the script. They share one scope, and each may use those before it.
const SCRIPT: &str = concat!(
    include_str!("../../../assets/report/script/words.js"),
    include_str!("../../../assets/report/script/elements.js"),
    include_str!("../../../assets/report/script/sheet.js"),
    include_str!("../../../assets/report/script/record.js"),
    include_str!("../../../assets/report/script/results.js"),
    include_str!("../../../assets/report/script/comparison.js"),
    include_str!("../../../assets/report/script/sections.js"),
    include_str!("../../../assets/report/script/timeline.js"),
    include_str!("../../../assets/report/script/claims.js"),
    include_str!("../../../assets/report/script/method.js"),
    include_str!("../../../assets/report/script/main.js"),
);

pub struct Document<'a> {
    /// Has at least a `title` and a `summary` in each language.
    pub data: &'a Value,
    pub language: &'a str,
    pub date: Option<&'a str>,
    /// SVG that the program drew.
    pub figures: &'a [String],
}

impl Document<'_> {
    pub fn html(&self) -> String {
        let page = context! {
            title => self.data["title"].as_str(),
            headline => super::headline(self.data, self.language),
            language => self.language,
            date => self.date,
            version => env!("CARGO_PKG_VERSION"),
            figures => self.figures.to_vec(),
            style => STYLE,
            script => SCRIPT,
            data => inside_script(self.data),
            strings => inside_script(&strings()),
        };
        // The ending of the name turns escaping on.
        Environment::new()
            .render_named_str("page.html", PAGE, page)
            .expect("the template is part of the program")
    }
}

/// The strings of the script by key and language.
fn strings() -> Value {
    let texts = quorate_core::diagnostic::templates("page-");
    texts
        .map(|(key, [en, ko])| {
            (
                key.replace('-', "_"),
                serde_json::json!({ "en": en, "ko": ko }),
            )
        })
        .collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    use serde_json::json;

    #[test]
    fn the_script_and_the_catalogue_have_the_same_strings() {
        let strings = strings();
        let entries = strings.as_object().expect("a table");
        for key in entries.keys() {
            // States and units are looked up by values in the data.
            let by_data = ["unit_", "up", "down", "read_only", "degraded"];
            let is_used = SCRIPT.contains(&format!("\"{key}\""))
                || by_data.iter().any(|start| key.starts_with(start))
                || key == "language";
            assert!(is_used, "{key} is not used");
        }
        for used in SCRIPT
            .split("word(\"")
            .skip(1)
            .filter_map(|rest| rest.split('"').next())
        {
            let is_start = used.ends_with('_');
            assert!(
                is_start || entries.contains_key(used),
                "there is no string {used}"
            );
        }
    }

    #[test]
    fn embedded_json_cannot_close_the_script_element() {
        let text = inside_script(&json!({ "text": "</script><script>alert(1)</script><!--" }));
        assert!(!text.contains('<'));
        let back: Value = serde_json::from_str(&text).expect("JSON");
        assert_eq!(back["text"], "</script><script>alert(1)</script><!--");
    }
}
