//! Names that tell results of one scenario apart, by what differs between them.

use super::saved::Header;
use crate::report::files::json::FILES;

/// Longer values in a name are cut.
const MAX_CHARS: usize = 60;

/// A result that needs a name.
pub struct Subject<'a> {
    /// The result of a command for one scenario.
    pub result: &'a Header,
    /// The result's folder, if it needs a unique name.
    pub folder: Option<&'a str>,
}

/// Names each subject by its scenario and, if several share that, by what differs.
pub fn names(subjects: &[Subject<'_>]) -> Vec<String> {
    let mut labels: Vec<Vec<String>> = vec![Vec::new(); subjects.len()];
    disambiguate(subjects, &mut labels, |subject| {
        Some(design(subject.result))
    });
    // File and run settings label only runs, and only those that are still ambiguous.
    for parts in [file, effort] {
        disambiguate(subjects, &mut labels, |subject| {
            subject.folder.map(|_| parts(subject.result))
        });
    }
    disambiguate(subjects, &mut labels, |subject| {
        subject.folder.map(|folder| vec![folder.to_owned()])
    });
    // A file that was edited between two commands differs in nothing else.
    disambiguate(subjects, &mut labels, |subject| {
        let fingerprint = subject.folder.and(subject.result.fingerprint.as_ref())?;
        Some(vec![format!("fingerprint {fingerprint:.8}")])
    });
    let name = |(subject, labels): (&Subject<'_>, Vec<String>)| {
        if labels.is_empty() {
            scenario(subject).to_owned()
        } else {
            format!("{} ({})", scenario(subject), labels.join(", "))
        }
    };
    subjects.iter().zip(labels).map(name).collect()
}

fn scenario<'a>(subject: &Subject<'a>) -> &'a str {
    subject.result.scenario.as_deref().unwrap_or_default()
}

/// Extends the labels of subjects that still share a name with the parts that differ among them.
fn disambiguate(
    subjects: &[Subject<'_>],
    labels: &mut [Vec<String>],
    parts: impl Fn(&Subject<'_>) -> Option<Vec<String>>,
) {
    let before = labels.to_vec();
    let parts: Vec<Option<Vec<String>>> = subjects.iter().map(parts).collect();
    for (index, of_subject) in parts.iter().enumerate() {
        let is_namesake = |other: &usize| {
            scenario(&subjects[*other]) == scenario(&subjects[index])
                && before[*other] == before[index]
        };
        let namesakes: Vec<&Vec<String>> = (0..subjects.len())
            .filter(is_namesake)
            .filter_map(|other| parts[other].as_ref())
            .collect();
        let differs = |part: &&String| !namesakes.iter().all(|other| other.contains(part));
        let distinct = of_subject.iter().flatten().filter(differs).cloned();
        labels[index].extend(distinct);
    }
}

/// The overrides and the profile that were applied to the file.
fn design(result: &Header) -> Vec<String> {
    let profile = |name: &str| format!("profile {}", short(name));
    if result.settings.is_none() {
        // Old results have no settings, only a profile and a node count.
        let nodes = result.nodes.map(|nodes| format!("{nodes} nodes"));
        return result
            .profile
            .as_deref()
            .map(profile)
            .into_iter()
            .chain(nodes)
            .collect();
    }
    let set = result.option("set").into_iter().map(short);
    set.chain(result.option("profile").into_iter().map(profile))
        .collect()
}

fn file(result: &Header) -> Vec<String> {
    result
        .option(FILES)
        .into_iter()
        .take(1)
        .map(str::to_owned)
        .collect()
}

fn effort(result: &Header) -> Vec<String> {
    let parts = [
        result.engine.clone(),
        result.seed.map(|seed| format!("seed {seed}")),
        result
            .replications
            .map(|count| format!("{count} replications")),
        result.horizon_years.map(|years| format!("years {years}")),
    ];
    parts.into_iter().flatten().collect()
}

fn short(text: &str) -> String {
    match text.char_indices().nth(MAX_CHARS) {
        Some((end, _)) => format!("{}\u{2026}", &text[..end]),
        None => text.to_owned(),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::{Value, json};

    fn named(results: &[Value]) -> Vec<String> {
        let results: Vec<Header> = serde_json::from_value(json!(results)).expect("results");
        let subject = |(index, result)| Subject {
            result,
            folder: Some(["a", "b", "c"][index]),
        };
        names(&results.iter().enumerate().map(subject).collect::<Vec<_>>())
    }

    fn of(settings: Value) -> Value {
        json!({ "scenario": "pair", "engine": "simulate", "seed": 1, "settings": settings })
    }

    #[test]
    fn names_include_only_the_settings_that_differ() {
        let nodes = |n: u8| of(json!({ "set": [format!("nodes={n}"), "x=1"] }));
        assert_eq!(
            named(&[nodes(3), nodes(5)]),
            ["pair (nodes=3)", "pair (nodes=5)"]
        );
        assert_eq!(
            named(&[of(json!({})), of(json!({ "profile": "lab" }))]),
            ["pair", "pair (profile lab)"]
        );
        let mut other_seed = of(json!({}));
        other_seed["seed"] = json!(2);
        assert_eq!(
            named(&[of(json!({})), other_seed]),
            ["pair (seed 1)", "pair (seed 2)"]
        );
        let other = json!({ "scenario": "three", "settings": {} });
        assert_eq!(named(&[nodes(3), other]), ["pair", "three"]);
    }

    #[test]
    fn identical_results_are_named_by_their_folders() {
        let same = || of(json!({}));
        assert_eq!(named(&[same(), same()]), ["pair (a)", "pair (b)"]);
    }
}
