//! A catalogue of changes that may improve a design. Each is a scenario fragment with a cost.
//!
//! The catalogue is data (`models/*/advice.toml`): nothing here knows what a change is about.

mod cost;
mod overload;
mod surroundings;
mod tuning;
mod variant;

pub use cost::{Costs, DATA_LOSS, LOST_WRITES_HOUR, OUTAGE_ITEMS, OutagePrices, Price, WITNESS};
pub use overload::{OverloadedDemand, TierFacts};
pub use tuning::{Timer, Tuning};
pub use variant::{Overrides, Variant, overrides_between};

use super::document::{self, Item, Value};
use super::error::{Origin, Result, ScenarioError};
use super::read::settings::ranges;
use super::reader::{self, Reader};
use super::{Files, NoFiles, range, units};
use crate::data;
use crate::data::words::Text;
use crate::sort::Sort;
use minijinja::value::Serde;
use minijinja::{Environment, UndefinedBehavior, context};
use surroundings::{DesignFacts, Instance};
use tuning::Tunings;

const FILE: &str = "advice.toml";
/// The values of `for` that mark a remedy for overload.
const DEMAND: &str = "overloaded demand";
const TIER: &str = "overloaded tier";
/// The maximum number of changes in a catalogue.
const MAX_CHANGES: usize = 500;

/// Overrides as `PATH=VALUE`.
#[doc(hidden)]
pub fn assignments(set: &[(String, String)]) -> Vec<String> {
    set.iter()
        .map(|(path, value)| format!("{path}={value}"))
        .collect()
}

/// Changes that can be tried.
pub struct Catalogue {
    changes: Vec<Change>,
    /// Templates that every change may use.
    macros: String,
    /// The causes that no change addresses, each with what would.
    without_remedy: Vec<(String, Text)>,
    #[doc(hidden)]
    pub tunings: Tunings,
}

struct Change {
    id: String,
    /// Its position in the catalogue.
    order: i64,
    text: String,
    headline: Option<Headline>,
    /// The kind of protocol that it is about; once for the whole design without one.
    kind: Option<String>,
    /// Whether it changes only the number of nodes.
    resizes: bool,
    /// The Jinja condition under which it applies.
    when: String,
    /// The Jinja template of its scenario fragment.
    over: String,
    cost: Vec<(String, Amount)>,
    origin: Origin,
}

/// What summaries and reports say about a change, whatever the design.
pub struct Headline {
    pub english: String,
    pub korean: String,
    pub risk: Option<Risk>,
    /// Whether it is a remedy for overload.
    pub is_remedy: bool,
    /// The causes that it addresses; see the header of the catalogue.
    causes: Vec<String>,
}

/// A side effect of a change that the downtime does not show.
#[derive(Clone, Copy)]
pub enum Risk {
    LostWrites,
    SplitBrain,
    FalseFailover,
    Latency,
}

impl Headline {
    pub fn risks_data(&self) -> bool {
        matches!(self.risk, Some(Risk::LostWrites | Risk::SplitBrain))
    }

    pub fn addresses(&self, cause: &str) -> bool {
        self.causes.iter().any(|addressed| addressed == cause)
    }
}

const RISKS: [(&str, Risk); 4] = [
    ("latency", Risk::Latency),
    ("lost-writes", Risk::LostWrites),
    ("split-brain", Risk::SplitBrain),
    ("false-failover", Risk::FalseFailover),
];

enum Amount {
    Number(f64),
    /// The length of this list of the [`DesignFacts`].
    CountOf(String),
}

/// A change that suits a design.
#[derive(Clone, Debug, PartialEq)]
pub struct Proposal {
    /// A short name; with the name of the protocol instance where there are several.
    pub id: String,
    /// What is changed, in words.
    pub text: String,
    /// The scenario fragment that is merged into the design.
    pub over: String,
    /// Whether it changes only the number of nodes.
    pub resizes: bool,
    /// Items of a price list, and how many of each.
    pub cost: Vec<(String, f64)>,
}

impl Catalogue {
    /// The catalogue that comes with the program.
    pub fn built_in() -> Result<Catalogue> {
        let common = data::file(data::COMMON, FILE).expect("the common advice is built in");
        let mut catalogue = Catalogue::read(common.path, common.text)?;
        for file in data::files(FILE).filter(|file| file.folder != data::COMMON) {
            catalogue.extend(&document::parse(file.path, file.text)?)?;
        }
        catalogue.changes.order_by_key(|change| change.order);
        Ok(catalogue)
    }

    /// Adds the changes and tunings of one system.
    fn extend(&mut self, item: &Item) -> Result<()> {
        let reader = Reader::new(item, "the advice of a system")?;
        for item in reader.list_if_any("change")? {
            self.changes.push(change(item)?);
        }
        if let Some(item) = reader.item("tuning") {
            self.tunings.extend(item)?;
        }
        reader.finish()
    }

    /// Reads a catalogue.
    pub fn read(name: &str, text: &str) -> Result<Catalogue> {
        let item = document::parse(name, text)?;
        let reader = Reader::new(&item, "a catalogue of changes")?;
        let list = reader::list_up_to(reader.required("change")?, MAX_CHANGES)?;
        let changes = list.iter().map(change).collect::<Result<_>>()?;
        let macros = reader.text_if_any("macros")?.unwrap_or_default().to_owned();
        let tunings = reader.item("tuning").map(Tunings::read).transpose()?;
        let without_remedy = reader
            .list_if_any("no_remedy")?
            .iter()
            .map(no_remedy)
            .collect::<Result<_>>()?;
        reader.finish()?;
        Ok(Catalogue {
            without_remedy,
            changes,
            macros,
            tunings: tunings.unwrap_or_default(),
        })
    }

    /// The short names of all changes that [`Catalogue::proposals`] can give.
    pub fn ids(&self) -> impl Iterator<Item = &str> {
        let is_remedy = |change: &&Change| matches!(change.kind.as_deref(), Some(DEMAND | TIER));
        let changes = self.changes.iter().filter(move |change| !is_remedy(change));
        changes.map(|change| change.id.as_str())
    }

    /// The headline of a proposal, and the protocol instance if its id names one.
    #[doc(hidden)]
    pub fn headline<'i>(&self, id: &'i str) -> Option<(&Headline, Option<&'i str>)> {
        let matches = self.changes.iter().filter_map(|change| {
            let instance = match id.strip_prefix(&change.id)? {
                "" => None,
                rest => Some(change.kind.as_ref().and(rest.strip_prefix('-'))?),
            };
            Some((change, instance))
        });
        let (change, instance) = matches.max_by_key(|(change, _)| change.id.len())?;
        Some((change.headline.as_ref()?, instance))
    }

    /// What a cause would take, if no change addresses it.
    #[doc(hidden)]
    pub fn no_remedy(&self, cause: &str) -> Option<&Text> {
        self.without_remedy
            .iter()
            .find(|(other, _)| other == cause)
            .map(|(_, text)| text)
    }

    /// The changes that suit a design: its scenario as one document.
    pub fn proposals(&self, design: &Item) -> Result<Vec<Proposal>> {
        self.proposals_among(design, &NoFiles)
    }

    /// Like [`Self::proposals`], reading empirical distributions from `files`.
    pub fn proposals_among(&self, design: &Item, files: &dyn Files) -> Result<Vec<Proposal>> {
        self.proposals_for(None, design, files)
    }

    /// The changes that suit a design and address `cause`, if one is given.
    #[doc(hidden)]
    pub fn proposals_for(
        &self,
        cause: Option<&str>,
        design: &Item,
        files: &dyn Files,
    ) -> Result<Vec<Proposal>> {
        self.proposals_by(cause, design, files, DesignFacts::of)
    }

    /// The same as if no RPO were stated, so that they tell what the design lacks, whatever is asked of it.
    #[doc(hidden)]
    pub fn proposals_without_rpo(
        &self,
        cause: &str,
        design: &Item,
        files: &dyn Files,
    ) -> Result<Vec<Proposal>> {
        self.proposals_by(Some(cause), design, files, |design, files| {
            DesignFacts::of(design, files).without_rpo()
        })
    }

    fn proposals_by(
        &self,
        cause: Option<&str>,
        design: &Item,
        files: &dyn Files,
        facts: fn(&Item, &dyn Files) -> DesignFacts,
    ) -> Result<Vec<Proposal>> {
        let is_wanted = |change: &&Change| {
            let mut causes = change.headline.iter().flat_map(|headline| &headline.causes);
            cause.is_none_or(|cause| causes.any(|other| other == cause))
        };
        let inputs = TemplateInputs {
            design: &facts(design, files),
            central: &facts(&ranges::central(design, "", files), files),
            macros: &self.macros,
        };
        let mut proposals = Vec::new();
        for change in self.changes.iter().filter(is_wanted) {
            let Some(kind) = &change.kind else {
                proposals.extend(change.propose(&inputs, None, None)?);
                continue;
            };
            let instances = inputs
                .design
                .of_kind(kind)
                .zip(inputs.central.of_kind(kind));
            let of_kind: Vec<(&Instance, &Instance)> = instances.collect();
            for &(with_ranges, central) in &of_kind {
                let suffix = (of_kind.len() > 1).then_some(with_ranges.name.as_str());
                proposals.extend(change.propose(&inputs, Some((with_ranges, central)), suffix)?);
            }
        }
        Ok(proposals)
    }

    /// The remedies for these overloaded demands. An id names the service and the tier where the
    /// remedy applies to several, or the tier has a name.
    #[doc(hidden)]
    pub fn remedies(&self, demands: &[OverloadedDemand]) -> Result<Vec<Proposal>> {
        let mut proposals = Vec::new();
        for change in &self.changes {
            for demand in demands {
                let tiers = match change.kind.as_deref() {
                    Some(DEMAND) => vec![None],
                    Some(TIER) => demand.tiers.iter().map(Some).collect(),
                    _ => continue,
                };
                for tier in tiers {
                    let service = (demands.len() > 1).then_some(demand.service.as_str());
                    let name = tier.map(|tier| tier.name.as_str());
                    let names = service
                        .into_iter()
                        .chain(name.filter(|name| !name.is_empty()));
                    let suffix = names.collect::<Vec<_>>().join("-");
                    let suffix = Some(suffix.as_str()).filter(|suffix| !suffix.is_empty());
                    let facts = context! { demand => Serde(demand), tier => tier.map(Serde) };
                    proposals.extend(change.render(&facts, &facts, &self.macros, suffix)?);
                }
            }
        }
        // Some remedies, such as a longer health check timeout, are the same for all demands.
        proposals.dedup_by(|a, b| a.over == b.over);
        Ok(proposals)
    }
}

fn no_remedy(item: &Item) -> Result<(String, Text)> {
    let reader = Reader::new(item, "a cause without a remedy")?;
    let text = Text {
        en: reader.text("en")?.to_owned(),
        ko: reader.text("ko")?.to_owned(),
    };
    let cause = reader.text("cause")?.to_owned();
    reader.finish()?;
    Ok((cause, text))
}

fn change(item: &Item) -> Result<Change> {
    let reader = Reader::new(item, "a change")?;
    let change = Change {
        id: reader.text("id")?.to_owned(),
        order: reader.order()?,
        text: reader.text("text")?.to_owned(),
        headline: headline(&reader)?,
        kind: reader.text_if_any("for")?.map(str::to_owned),
        resizes: reader.flag_if_any("resizes")?.unwrap_or(false),
        when: reader.text("when")?.to_owned(),
        over: reader.text("over")?.to_owned(),
        cost: match reader.item("cost") {
            Some(cost) => amounts(cost)?,
            None => Vec::new(),
        },
        origin: item.origin.clone(),
    };
    reader.finish()?;
    Ok(change)
}

fn headline(change: &Reader<'_>) -> Result<Option<Headline>> {
    let risk = change.word_if_any("risk", &RISKS)?;
    let Some(title) = change.item("title") else {
        return Ok(None);
    };
    let reader = Reader::new(title, "the title of a change")?;
    let headline = Headline {
        english: reader.text("en")?.to_owned(),
        korean: reader.text("ko")?.to_owned(),
        risk,
        causes: change
            .list_if_any("causes")?
            .iter()
            .map(|cause| Ok(reader::text(cause)?.to_owned()))
            .collect::<Result<_>>()?,
        is_remedy: matches!(change.text_if_any("for")?, Some(DEMAND | TIER)),
    };
    reader.finish()?;
    Ok(Some(headline))
}

fn amounts(item: &Item) -> Result<Vec<(String, Amount)>> {
    let reader = Reader::new(item, "the cost of a change")?;
    reader
        .entries()
        .map(|(name, _, item)| {
            let amount = match &item.value {
                Value::Text(list) => Amount::CountOf(list.clone()),
                Value::Integer(number) => Amount::Number(*number as f64),
                Value::Float(number) => Amount::Number(*number),
                other => {
                    let message = format!("{} is not a number of items", other.kind());
                    return Err(item
                        .error(message, "here")
                        .help("write a number, or the name of a list, e.g. \"nodes\""));
                }
            };
            Ok((name.to_owned(), amount))
        })
        .collect()
}

/// The inputs for rendering the templates of a change.
struct TemplateInputs<'a> {
    /// With its ranges, which the fragment of a change has to keep.
    design: &'a DesignFacts,
    /// At its central values, which decide whether a change applies and appear in its text.
    central: &'a DesignFacts,
    macros: &'a str,
}

/// A value of a template as it stands in a scenario.
fn item_of(value: &minijinja::Value) -> Option<Item> {
    let text = surroundings::toml(&serde_json::to_value(value).ok()?);
    document::parse_argument("value", &text).ok()
}

impl Change {
    /// The change for a design, and for one instance of a protocol, where it makes sense. The
    /// instance is given with its ranges and at its central values.
    fn propose(
        &self,
        inputs: &TemplateInputs<'_>,
        instance: Option<(&Instance, &Instance)>,
        suffix: Option<&str>,
    ) -> Result<Option<Proposal>> {
        let context_of = |design: &DesignFacts, instance: Option<&Instance>| {
            let all = minijinja::Value::from(Serde(design));
            context! { protocol => instance.map(Serde), ..all }
        };
        let central = context_of(inputs.central, instance.map(|(_, central)| central));
        let with_ranges = context_of(inputs.design, instance.map(|(ranged, _)| ranged));

        self.render(&central, &with_ranges, inputs.macros, suffix)
    }

    /// The change, if it applies to these facts: at their central values, and as they are written.
    fn render(
        &self,
        central: &minijinja::Value,
        with_ranges: &minijinja::Value,
        macros: &str,
        suffix: Option<&str>,
    ) -> Result<Option<Proposal>> {
        let to_error = |error: minijinja::Error| {
            let message = format!("the change `{}` cannot be applied: {error:#}", self.id);
            ScenarioError::at(&self.origin, message, "this change")
        };
        let mut environment = Environment::new();
        environment.set_undefined_behavior(UndefinedBehavior::Chainable);
        environment.add_filter("toml", |value: minijinja::Value| {
            serde_json::to_value(&value).map_or(String::new(), |value| surroundings::toml(&value))
        });
        environment.add_filter("scaled", |value: minijinja::Value, factor: f64| {
            item_of(&value).map_or(String::new(), |item| ranges::scaled(&item, factor))
        });
        environment.add_filter("fewer_failures", |value: minijinja::Value, factor: f64| {
            let item = item_of(&value);
            item.map_or(String::new(), |item| ranges::fewer_failures(&item, factor))
        });
        environment.add_test("uncertain", |value: minijinja::Value| {
            item_of(&value).is_some_and(|item| range::occurs_in(&item))
        });
        environment.add_filter("seconds", |text: &str| {
            units::duration_s(text).unwrap_or(0.0)
        });
        environment.add_filter("bytes", |text: &str| {
            units::bytes(text.trim_end_matches("/s")).unwrap_or(0.0)
        });
        let fits = environment
            .compile_expression(&self.when)
            .and_then(|when| when.eval(central))
            .map_err(to_error)?;
        if !fits.is_true() {
            return Ok(None);
        }
        let render = |template: &str, context: &minijinja::Value| {
            environment.render_str(template, context).map_err(to_error)
        };
        let number = |amount: &Amount| match amount {
            Amount::Number(number) => Ok(*number),
            Amount::CountOf(list) => {
                let items = environment
                    .compile_expression_owned(list.clone())
                    .and_then(|list| list.eval(central));
                items
                    .map(|items| items.len().unwrap_or(0) as f64)
                    .map_err(to_error)
            }
        };
        Ok(Some(Proposal {
            id: match suffix {
                Some(name) => format!("{}-{name}", self.id),
                None => self.id.clone(),
            },
            text: render(&self.text, central)?,
            over: render(&format!("{macros}{}", self.over), with_ranges)?,
            resizes: self.resizes,
            cost: self
                .cost
                .iter()
                .map(|(name, amount)| Ok((name.clone(), number(amount)?)))
                .collect::<Result<_>>()?,
        }))
    }
}

#[cfg(test)]
mod tests {
    use super::super::{delay, extend};
    use super::*;
    use crate::automaton::Distribution;

    const DESIGN: &str = r#"
        name = "pair"
        [[node]]
        name = "server"
        count = 3
        [process.redis_server]
        [protocol.sessions]
        kind = "redis_cluster"
        [operator.dba]
        when = "any(node.up)"
        notices = "1h"
        [[component]]
        name = "rack"
        kind = "switch"
    "#;

    fn proposals(text: &str) -> Vec<Proposal> {
        let design = document::parse("design.toml", text).expect("TOML");
        let catalogue = Catalogue::built_in().expect("sound");
        catalogue.proposals(&design).expect("made out")
    }

    #[test]
    fn applicable_changes_are_proposed() {
        let proposals = proposals(DESIGN);
        let ids: Vec<&str> = proposals
            .iter()
            .map(|proposal| proposal.id.as_str())
            .collect();
        assert!(
            ids.contains(&"replicas") && ids.contains(&"on-call"),
            "{ids:?}"
        );
        assert!(
            !ids.contains(&"nopreempt"),
            "there is no Keepalived: {ids:?}"
        );
        let replicas = proposals
            .iter()
            .find(|change| change.id == "replicas")
            .expect("there");
        assert!(
            replicas.over.contains("server2 = \"server1\""),
            "{}",
            replicas.over
        );
        assert!(
            replicas.over.contains("server1 = \"server3\""),
            "{}",
            replicas.over
        );
        let contract = proposals
            .iter()
            .find(|change| change.id == "service-contract")
            .expect("there");
        assert_eq!(contract.cost, [("service_contract".to_owned(), 3.0)]);
    }

    #[test]
    fn a_repair_contract_covers_only_the_nodes_that_need_it() {
        let proposals = proposals(
            r#"node = [
                { name = "a", count = 2, repair = { dist = "exponential", mean = "1d" } },
                { name = "b", count = 3, repair = { dist = "exponential", mean = "1h" } },
            ]"#,
        );
        let contract = proposals
            .iter()
            .find(|change| change.id == "service-contract")
            .unwrap();
        assert_eq!(contract.cost, [("service_contract".to_owned(), 2.0)]);
    }

    #[test]
    fn every_fragment_is_valid_toml() {
        for proposal in proposals(DESIGN) {
            let read = document::parse(&proposal.id, &proposal.over);
            assert!(read.is_ok(), "{}: {}", proposal.id, proposal.over);
        }
    }

    /// What a change makes of a delay that is written like this.
    fn quicker(written: &str) -> Distribution {
        struct Below(String);
        impl Files for Below {
            fn read(&self, path: &str) -> std::result::Result<String, String> {
                match path {
                    "times.csv" => Ok("hours\n1\n3\n20\n".to_owned()),
                    _ => Ok(self.0.clone()),
                }
            }
        }
        let design = format!("[operator.dba]\nnotices = {written}\n");
        let below = Below(design);
        let design = document::parse("design.toml", &below.0).expect("TOML");
        let catalogue = Catalogue::built_in().expect("sound");
        let proposals = catalogue
            .proposals_among(&design, &below)
            .expect("made out");
        let change = proposals.iter().find(|change| change.id == "on-call");
        let over = &change.unwrap_or_else(|| panic!("{written}")).over;
        let over = document::parse("over", &format!("extends = \"below\"\n{over}")).expect(over);
        let all = extend::whole(over, &below).expect("laid over");
        let mut notices = &all;
        for key in ["operator", "dba", "notices"] {
            let Value::Table(table) = &notices.value else {
                panic!("{key}: {notices:?}");
            };
            notices = table.get(key).expect(key);
        }
        delay::distribution(notices, &below).unwrap_or_else(|error| panic!("{written}: {error}"))
    }

    #[test]
    fn faster_operator_proposal_rescales_any_distribution() {
        for written in [
            "\"2h\"",
            "{ dist = \"deterministic\", value = \"2h\" }",
            "{ dist = \"uniform\", low = \"1h\", high = \"3h\" }",
            "{ dist = \"weibull\", shape = 0.7, scale = \"2h\" }",
            "{ dist = \"lognormal\", median = \"1h\", sigma = 1.4 }",
            "{ dist = \"gamma\", shape = 2.0, mean = \"2h\" }",
            "{ dist = \"empirical\", file = \"times.csv\", column = \"hours\", unit = \"h\" }",
            "{ dist = \"scaled\", factor = 2.0, of = \"1h\" }",
            "{ dist = \"mixture\", components = [{ weight = 1.0, of = \"2h\" }] }",
        ] {
            let delay = quicker(written);
            assert!(
                (delay.mean() / 300.0 - 1.0).abs() < 1e-9,
                "{written}: {delay:?}"
            );
            // Its shape is that of before.
            let spread = |of: &Distribution| of.quantile(0.9) / of.quantile(0.3);
            let Distribution::Scaled { base, .. } = &delay else {
                panic!("{written}: {delay:?}");
            };
            assert!(
                (spread(&delay) / spread(base) - 1.0).abs() < 1e-9,
                "{written}"
            );
        }
        let exponential = Distribution::Exponential { mean: 300.0 };
        let by_rate = "{ dist = \"exponential\", rate = \"1/h\" }";
        assert_eq!(quicker(by_rate), exponential);
    }

    #[test]
    fn fast_operators_get_no_proposal() {
        let quick = DESIGN.replace("\"1h\"", "\"1min\"");
        assert!(
            !proposals(&quick)
                .iter()
                .any(|change| change.id == "on-call")
        );
    }

    #[test]
    fn a_catalogue_with_an_invalid_condition_is_rejected() {
        let broken = "[[change]]\nid = \"x\"\ntext = \"x\"\nwhen = \"nodes ===\"\nover = \"\"\n";
        let catalogue = Catalogue::read("own.toml", broken).expect("TOML");
        let design = document::parse("design.toml", DESIGN).expect("TOML");
        assert!(catalogue.proposals(&design).is_err());
    }
}
