//! The figure of a decision: downtime, failover time, load and cost side by side.

use super::plot::{Caption, Chart, Panel, Reading, Scale, SideBySide, Unit};
use crate::analysis::decision::{Decision, DesignFigures};
use crate::diagnostic::Wording;
use crate::estimate::Estimate;
use crate::report::text::decision::{Document, sentences, table};
use crate::report::text::numbers::trimmed_percent;
use crate::report::text::{digits, forecast};

/// The name of its files.
pub const NAME: &str = "decision";

/// None unless several designs are ranked.
pub fn chart(decision: &Decision) -> Option<Chart> {
    let document = Document::of(decision, Wording::NEUTRAL);
    let named = decision.designs.iter().zip(&document.designs);
    let (designs, names): (Vec<_>, Vec<_>) = named.filter(|(one, _)| one.is_ranked).unzip();
    let confidence = designs.get(1)?.downtime_s_per_year?.confidence;
    let has = |has: fn(&DesignFigures) -> bool| designs.iter().any(|one| has(one));
    let panel =
        |title: &str, unit, limit: Option<f64>, reading: &dyn Fn(&DesignFigures) -> Reading| {
            let readings = Vec::from_iter(designs.iter().map(|one| reading(one)));
            let ends = readings
                .iter()
                .flat_map(|one| one.bar)
                .flat_map(|(low, high)| [low, high]);
            let values = readings
                .iter()
                .flat_map(|one| one.value)
                .chain(ends)
                .chain(limit);
            let values = Vec::from_iter(values);
            Panel {
                scale: Scale::from_zero(title, unit, &values),
                title: title.to_owned(),
                limit,
                readings,
            }
        };
    let interval = format!("{}% confidence interval", trimmed_percent(confidence));
    let (first, bars) = if decision.is_by_requests {
        (
            panel("Failed requests", Unit::Share, None, &failed_requests),
            interval,
        )
    } else if has(|one| one.downtime_range_s.is_some()) {
        let expected = panel("Expected downtime a year", Unit::Seconds, None, &downtime);
        (expected, "90% of plausible cases".to_owned())
    } else {
        (
            panel("Downtime a year", Unit::Seconds, None, &downtime),
            interval,
        )
    };
    let mut panels = vec![
        first,
        panel("Failover time, p50 / p99", Unit::Seconds, None, &failover),
        match has(|one| one.utilisation.is_some()) {
            true => panel(
                "Peak utilisation, one node lost",
                Unit::Share,
                Some(1.0),
                &utilisation,
            ),
            false => panel(
                "Evenly shared load, one node lost",
                Unit::Number,
                None,
                &load_factor,
            ),
        },
    ];
    let money = |value: Option<f64>| Reading {
        value,
        ..missing(&value.map_or("unknown".to_owned(), |amount| {
            digits::money_in(amount, &decision.currency)
        }))
    };
    let title = match decision.has_example_prices {
        true => "Cost a year (example prices)",
        false => "Cost a year",
    };
    panels.push(panel(title, Unit::Number, None, &|one| {
        money(one.cost_per_year)
    }));
    if let Some(price) = decision.downtime_cost_per_hour {
        let price = digits::money_in(price, &decision.currency);
        let title = format!("Total with downtime at {price}/h");
        // Rounded as in the table.
        let total = |one: &DesignFigures| {
            money(
                one.total_cost_per_year
                    .map(|total| digits::rounded(total, 3)),
            )
        };
        panels.push(panel(&title, Unit::Number, None, &total));
    }
    let figure = SideBySide {
        caption: Caption {
            title: format!(
                "Downtime, failover time, load and cost: {}",
                document.service
            ),
            subtitle: sentences(&document.verdict, Wording::NEUTRAL),
        },
        chosen: (designs.iter()).position(|one| Some(&one.name) == decision.recommended.as_ref()),
        designs: names.into_iter().cloned().collect(),
        panels,
        bars: format!("bar: {bars}; for failover, p50 to p99"),
        limits: "full capacity".to_owned(),
    };
    Some(figure.chart())
}

fn missing(text: &str) -> Reading {
    Reading {
        text: text.to_owned(),
        ..Reading::default()
    }
}

fn downtime(design: &DesignFigures) -> Reading {
    let Some(time) = design.downtime_s_per_year else {
        return missing("unknown");
    };
    match design.downtime_range_s {
        Some([low, high]) if !digits::is_bound(&time) => Reading {
            bar: Some((low, high)),
            value: Some(time.estimate),
            ..missing(&digits::duration(&forecast::rough(time.estimate)))
        },
        _ => estimate(&time, digits::duration(&time)),
    }
}

fn failed_requests(design: &DesignFigures) -> Reading {
    let Some(share) = design.failed_share else {
        return missing("unknown");
    };
    let text = match design.downtime_range_s {
        Some(_) if !digits::is_bound(&share) => forecast::percent(share.estimate),
        _ => digits::percent(&share),
    };
    estimate(&share, text)
}

fn estimate(found: &Estimate, text: String) -> Reading {
    let is_bound = digits::is_bound(found);
    Reading {
        text,
        value: Some(digits::shown_value(found)),
        bar: (!is_bound).then_some((found.low, found.high)),
        is_bound,
    }
}

fn failover(design: &DesignFigures) -> Reading {
    Reading {
        value: design.failover_s.p50,
        bar: design.failover_s.p50.zip(design.failover_s.p99),
        ..missing(&table::failover(design, Wording::NEUTRAL))
    }
}

fn utilisation(design: &DesignFigures) -> Reading {
    let value = design.utilisation_one_lost;
    let absent = if design.utilisation.is_some() {
        "down"
    } else {
        "no demand"
    };
    Reading {
        value,
        ..missing(&value.map_or(absent.to_owned(), digits::utilisation))
    }
}

fn load_factor(design: &DesignFigures) -> Reading {
    let value = design.load_factor_one_lost;
    Reading {
        value,
        ..missing(&value.map_or("no survivor".to_owned(), digits::factor))
    }
}
