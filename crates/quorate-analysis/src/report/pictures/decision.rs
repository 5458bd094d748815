//! The figure of a decision: downtime, failover time, load and cost side by side.

use super::plot::{Caption, Chart, Panel, Reading, Scale, SideBySide, Unit, confidence_interval};
use crate::analysis::decision::{Decision, DesignFigures};
use crate::report::text::decision::{DecisionText, sentences, table};
use crate::report::text::{forecast, numbers};
use quorate_core::diagnostic::{Language, Wording};
use quorate_engine::estimate::Estimate;

/// The name of its files.
pub const NAME: &str = "decision";

type Reader<'a> = &'a dyn Fn(&DesignFigures, Language) -> Reading;

/// None unless several designs are ranked.
pub fn chart(decision: &Decision, language: Language) -> Option<Chart> {
    let wording = Wording::neutral(language);
    let document = DecisionText::of(decision, wording);
    let named = decision.designs.iter().zip(&document.designs);
    let (designs, names): (Vec<_>, Vec<_>) = named.filter(|(row, _)| row.is_ranked).unzip();
    let confidence = designs.get(1)?.downtime_s_per_year?.confidence;
    let has = |has: fn(&DesignFigures) -> bool| designs.iter().any(|design| has(design));
    let price = table::price_of_downtime(decision);
    let price = price.map(|price| numbers::money_in(price, &decision.currency));
    let has_data = table::has_data_costs(decision);
    let panel = |code: &str, unit, limit: Option<f64>, reading: Reader| {
        let title = text!(code, language, price, has_data);
        let readings = Vec::from_iter(designs.iter().map(|design| reading(design, language)));
        scaled_panel(title, unit, limit, readings)
    };
    let interval = confidence_interval(confidence, language);
    let (first, bars) = if decision.is_by_requests {
        let code = "figure-failed-requests";
        (panel(code, Unit::Share, None, &failed_requests), interval)
    } else if has(|design| design.downtime_range_s.is_some()) {
        let expected = panel("figure-expected-downtime", Unit::Seconds, None, &downtime);
        (expected, text!("figure-plausible-cases", language))
    } else {
        let central = panel("figure-downtime", Unit::Seconds, None, &downtime);
        (central, interval)
    };
    let mut panels = vec![
        first,
        panel("figure-failover-panel", Unit::Seconds, None, &failover),
        if has(|design| design.utilisation.is_some()) {
            panel(
                "figure-peak-utilisation",
                Unit::Share,
                Some(1.0),
                &utilisation,
            )
        } else {
            panel("figure-shared-load", Unit::Number, None, &load_factor)
        },
    ];
    let money = |value: Option<f64>| {
        let format = |amount| numbers::money_in(amount, &decision.currency);
        plain(value, format, text!("decision-unknown", language))
    };
    let title = if decision.has_example_prices {
        "figure-example-cost"
    } else {
        "figure-yearly-cost"
    };
    panels.push(panel(title, Unit::Number, None, &|design, _| {
        money(design.cost_per_year)
    }));
    if price.is_some() {
        let total = |design: &DesignFigures, _| money(table::total_cost(decision, design));
        panels.push(panel("figure-total-cost", Unit::Number, None, &total));
    }
    let (service, is_by_requests) = (&document.service, decision.is_by_requests);
    let figure = SideBySide {
        caption: Caption {
            title: text!("figure-decision-title", language, is_by_requests, service),
            // The choice alone. Its reasons would make a paragraph.
            subtitle: sentences(&document.verdict[..document.verdict.len().min(1)], wording),
        },
        chosen: designs
            .iter()
            .position(|design| Some(&design.name) == decision.recommended.as_ref()),
        designs: names.into_iter().cloned().collect(),
        panels,
        bars: text!("figure-decision-bars", language, bars),
        limits: text!("figure-full-capacity", language),
    };
    Some(figure.chart().in_language(language))
}

/// A panel whose scale covers the values, their bars and the limit.
fn scaled_panel(title: String, unit: Unit, limit: Option<f64>, readings: Vec<Reading>) -> Panel {
    let ends = readings
        .iter()
        .flat_map(|reading| reading.bar)
        .flat_map(|(low, high)| [low, high]);
    let values = readings
        .iter()
        .flat_map(|reading| reading.value)
        .chain(ends)
        .chain(limit);
    let values = Vec::from_iter(values);
    Panel {
        scale: Scale::from_zero(&title, unit, &values),
        title,
        limit,
        readings,
    }
}

/// A value without an interval, or the text `absent` in its place.
fn plain(value: Option<f64>, format: impl Fn(f64) -> String, absent: String) -> Reading {
    Reading {
        text: value.map_or(absent, format),
        value,
        ..Reading::default()
    }
}

fn text_only(text: &str) -> Reading {
    Reading {
        text: text.to_owned(),
        ..Reading::default()
    }
}

fn downtime(design: &DesignFigures, language: Language) -> Reading {
    let Some(time) = design.downtime_s_per_year else {
        return text_only(&text!("decision-unknown", language));
    };
    match design.downtime_range_s {
        Some([low, high]) if !numbers::is_bound(&time) => Reading {
            bar: Some((low, high)),
            value: Some(time.estimate),
            ..text_only(&language.times(&forecast::duration(time.estimate)))
        },
        _ => estimate(&time, language.times(&numbers::duration(&time))),
    }
}

fn failed_requests(design: &DesignFigures, language: Language) -> Reading {
    let Some(share) = design.failed_share else {
        return text_only(&text!("decision-unknown", language));
    };
    let text = match design.downtime_range_s {
        Some(_) if !numbers::is_bound(&share) => forecast::percent(share.estimate),
        _ => numbers::percentage(&share),
    };
    estimate(&share, text)
}

fn estimate(value: &Estimate, text: String) -> Reading {
    let is_bound = numbers::is_bound(value);
    Reading {
        text,
        value: Some(numbers::shown_value(value)),
        bar: (!is_bound).then_some((value.low, value.high)),
        is_bound,
    }
}

fn failover(design: &DesignFigures, language: Language) -> Reading {
    let seconds = table::clients_s(design);
    Reading {
        value: seconds.map(|seconds| seconds.estimate),
        bar: seconds.map(|seconds| (seconds.low, seconds.high)),
        ..text_only(&table::failover(design, Wording::neutral(language)))
    }
}

fn utilisation(design: &DesignFigures, language: Language) -> Reading {
    let absent = if design.utilisation.is_some() {
        text!("figure-down", language)
    } else {
        text!("figure-no-demand", language)
    };
    plain(design.utilisation_one_lost, numbers::utilisation, absent)
}

fn load_factor(design: &DesignFigures, language: Language) -> Reading {
    let absent = match design.failures_tolerated {
        _ if design.size == Some(1) => text!("figure-no-survivor", language),
        Some(0) => text!("figure-down", language),
        _ => text!("decision-unknown", language),
    };
    plain(
        table::surviving_load_factor(design),
        numbers::factor,
        absent,
    )
}
