//! The figures that belong to a run or a comparison.

use crate::diagnostic::{Language, Wording};
use crate::estimate::Estimate;
use crate::report::causes;
use crate::report::failovers::Failovers;
use crate::report::pictures::plot::{
    Attribution, AttributionRow, Availability, AvailabilityRow, Basis, Caption, Cause, Chart,
    Claim, Designs, Distribution, Downtime, DurationsOf, Failover, FailoverLatency, Phases,
    PhasesRow, Planned, PlannedRow, RowMeaning, Runs, YearlyDowntime, YearlyDowntimes,
};
use crate::report::ranking::Experienced;
use crate::report::text::comparison::is_claim;
use crate::report::text::decision::table::failover_time;
use crate::report::text::digits;
use crate::report::text::forecast::Spread;
use crate::report::text::numbers::trimmed_percent;
use crate::runner::RunOutcome;
use crate::runner::causes::RootCause;
use crate::runner::outcome::ServiceOutcome;
use crate::sort::sort_numbers;

const AT_CENTRAL_VALUES: &str = " · inputs at their central values";

/// All figures that there is something to show in, with the names of their files.
pub fn all(designs: &[RunOutcome]) -> Vec<(&'static str, Chart)> {
    let Some(first) = designs.first() else {
        return Vec::new();
    };
    let all = &in_figures(designs);
    let leading = caption("Availability by design", first, designs);
    let mut of_causes = caption("Root causes of downtime", first, designs);
    if rows(designs).any(|(.., service)| service.expected.is_some()) {
        of_causes.subtitle = format!(
            "Expected downtime, averaged over the ranges of the inputs · seed {}",
            first.seed
        );
    } else if rows(designs).any(|(.., service)| service.has_ranges) {
        of_causes.subtitle += AT_CENTRAL_VALUES;
    }
    let caption = |title: &str| {
        let mut caption = caption(title, first, designs);
        if rows(designs).any(|(.., service)| service.has_ranges) {
            caption.subtitle += AT_CENTRAL_VALUES;
        }
        caption
    };
    [
        (
            "availability",
            availability(designs, all, leading, first.confidence),
        ),
        ("attribution", attribution(designs, of_causes)),
        (
            "planned-unplanned",
            planned(
                designs,
                caption("Planned and unplanned downtime"),
                first.confidence,
            ),
        ),
        (
            "yearly-downtime",
            yearly(designs, all, caption("Distribution of yearly downtime")),
        ),
        ("failover", failover(designs, first.seed)),
        (
            "outage-length",
            outages(designs, all, caption("Outage duration")),
        ),
    ]
    .into_iter()
    .filter_map(|(name, chart)| Some((name, chart?)))
    .collect()
}

fn caption(title: &str, first: &RunOutcome, designs: &[RunOutcome]) -> Caption {
    let runs = Runs {
        count: first.replications,
        years: Some(first.horizon_years),
        is_per_point: false,
    };
    let mut caption = Caption::of_runs(title, first.engine, Some(first.seed), runs);
    if designs.iter().any(|design| design.engine != first.engine) {
        caption.subtitle += &format!(" for {}; other designs use another engine", first.scenario);
    }
    if designs.iter().any(|design| design.interrupted) {
        caption.subtitle += " · interrupted: partial result";
    }
    caption
}

/// The display name of a service, unless another service has the same: their rows would merge.
fn label(designs: &[RunOutcome], service: &str) -> String {
    let of = |service: &str| {
        let mut labels = designs.iter().map(|d| d.label(service, Language::English));
        labels
            .find(|label| *label != service)
            .unwrap_or(service)
            .to_owned()
    };
    let label = of(service);
    match rows(designs).any(|(_, other, _)| other != service && of(other) == label) {
        true => service.to_owned(),
        false => label,
    }
}

/// The designs with their colours, the same for all figures.
fn in_figures(designs: &[RunOutcome]) -> Designs {
    let (claims, real): (Vec<_>, Vec<_>) = designs.iter().partition(|d| is_claim(d, designs));
    let names = real.into_iter().map(|design| design.scenario.as_str());
    claims.into_iter().fold(Designs::new(names), |all, claim| {
        all.with_claim(&claim.scenario)
    })
}

fn rows(designs: &[RunOutcome]) -> impl Iterator<Item = (&RunOutcome, &String, &ServiceOutcome)> {
    designs.iter().flat_map(|design| {
        design
            .services
            .iter()
            .map(move |(name, service)| (design, name, service))
    })
}

fn availability(
    designs: &[RunOutcome],
    all: &Designs,
    caption: Caption,
    confidence: f64,
) -> Option<Chart> {
    let hides_failures = |name: &str| {
        let mut services = designs.iter().filter_map(|design| design.service(name));
        services.any(is_judged_by_requests)
    };
    // One line through a row by time would let a claim seem to hold that requests refute.
    let common = common_claim(designs).filter(|_| !rows(designs).any(|r| hides_failures(r.1)));
    let (mut drawn, mut meanings) = (Vec::new(), Vec::new());
    for (design, name, service) in rows(designs) {
        let mut title = label(designs, name);
        let claims = claims_of(designs, name);
        if common.is_none() && !claims.is_empty() {
            let claims = claims.iter().map(|&c| format!("{}%", trimmed_percent(c)));
            title += &format!(" (claimed {})", claims.collect::<Vec<_>>().join(", "));
        }
        let load = service.load.as_ref().filter(|_| hides_failures(name));
        let by_requests = load.map(|load| {
            let title = format!("{}, by requests", label(designs, name));
            (title, load.failed_share, true)
        });
        let by_time = (title, service.unavailability, false);
        for (title, share, is_by_requests) in std::iter::once(by_time).chain(by_requests) {
            let share = super::sweep::resolved(share);
            drawn.push(AvailabilityRow {
                design: design.scenario.clone(),
                service: title,
                unavailability: share.estimate,
                low: share.low,
                high: share.high,
            });
            let decides = is_by_requests == is_judged_by_requests(service);
            let forecast = match is_by_requests {
                true => &service.request_forecast,
                false => &service.forecast,
            };
            let claimed = service
                .claimed
                .filter(|&c| common.is_none() && decides && c < 1.0);
            meanings.push(RowMeaning {
                is_by_requests,
                claim: claimed.map(|claimed| 1.0 - claimed),
                forecast: forecast.as_ref().map(Spread::from),
                mean: forecast.as_ref().map(|found| found.mean),
            });
        }
    }
    Availability {
        caption,
        interval: format!("{}% confidence interval", trimmed_percent(confidence)),
        rows: drawn,
        claim: common.map(|claimed| Claim {
            label: format!("claimed {}%", trimmed_percent(claimed)),
            unavailability: 1.0 - claimed,
        }),
    }
    .chart_with(all, meanings)
}

fn is_judged_by_requests(service: &ServiceOutcome) -> bool {
    Experienced::of(service).is_by_requests || service.forecast_beyond_downtime().is_some()
}

/// The distinct claims of the designs for a service, in ascending order.
fn claims_of(designs: &[RunOutcome], service: &str) -> Vec<f64> {
    let claims = designs.iter().filter_map(|d| d.service(service)?.claimed);
    let mut claims: Vec<f64> = claims.collect();
    sort_numbers(&mut claims);
    claims.dedup();
    claims
}

/// The claim that all services share. Of several for one service the highest counts: the lower ones
/// belong to smaller designs.
fn common_claim(designs: &[RunOutcome]) -> Option<f64> {
    let mut highest = rows(designs).map(|(_, name, _)| claims_of(designs, name).pop());
    let first = highest.next()??;
    highest.all(|claim| claim == Some(first)).then_some(first)
}

fn attribution(designs: &[RunOutcome], caption: Caption) -> Option<Chart> {
    let bases = rows(designs).map(|(design, _, service)| Basis {
        downtime: digits::duration(&service.expected_s_per_year()),
        is_bound: digits::is_bound(&service.expected_s_per_year()),
        outages: (design.engine == "simulate"
            && service.outages_after_fault.is_some()
            && service.expected.is_none())
        .then(|| service.outage_s.map_or(0, |lengths| lengths.count)),
    });
    Attribution {
        caption,
        rows: rows(designs)
            .map(|(design, name, service)| AttributionRow {
                design: design.scenario.clone(),
                service: label(designs, name),
                causes: service
                    .expected_causes()
                    .root_causes
                    .iter()
                    .map(|root| Cause {
                        name: cause_name(designs, root),
                        downtime: root.share * service.expected_s_per_year().estimate,
                    })
                    .collect(),
            })
            .collect(),
    }
    .chart_on(bases.collect())
}

/// The name decides the colour, so it says what a cause waits for only if that is so in every row.
fn cause_name(designs: &[RunOutcome], root: &RootCause) -> String {
    let legend = causes::legend(root, Language::English);
    let all = rows(designs).flat_map(|(.., service)| &service.expected_causes().root_causes);
    let mut same = all.filter(|other| (other.kind, &other.subject) == (root.kind, &root.subject));
    match same.all(|other| causes::legend(other, Language::English) == legend) {
        true => legend,
        false => causes::root(root, Language::English),
    }
}

/// Nothing where no design has maintenance.
fn planned(designs: &[RunOutcome], caption: Caption, confidence: f64) -> Option<Chart> {
    let downtime = |estimate: &Estimate| Downtime {
        estimate: estimate.estimate,
        low: estimate.low,
        high: estimate.high,
    };
    Planned {
        caption,
        interval: format!("{}% confidence interval", trimmed_percent(confidence)),
        rows: rows(designs)
            .filter_map(|(design, name, service)| {
                let planned = service.planned.as_ref()?;
                Some(PlannedRow {
                    design: design.scenario.clone(),
                    service: label(designs, name),
                    planned: downtime(&planned.planned_downtime_s_per_year),
                    unplanned: downtime(&planned.unplanned_downtime_s_per_year),
                })
            })
            .collect(),
    }
    .chart()
}

/// The service that the figure of single years shows: the one that is down most.
fn yearly(designs: &[RunOutcome], all: &Designs, mut caption: Caption) -> Option<Chart> {
    let (_, worst, _) = rows(designs).max_by(|a, b| {
        a.2.unavailability
            .estimate
            .total_cmp(&b.2.unavailability.estimate)
    })?;
    caption.title = format!("{}: {}", caption.title, label(designs, worst));
    YearlyDowntimes {
        caption,
        designs: rows(designs)
            .filter(|(_, name, _)| *name == worst)
            .filter_map(|(design, _, service)| {
                Some(YearlyDowntime {
                    design: design.scenario.clone(),
                    downtime: Distribution::from_samples(
                        service.yearly_downtime_s.iter().copied(),
                    )?,
                })
            })
            .collect(),
    }
    .chart_among(all)
}

/// Nothing where no failover takes time.
fn failover(designs: &[RunOutcome], seed: u64) -> Option<Chart> {
    let row = |(design, name, service): (&RunOutcome, &String, &ServiceOutcome)| {
        let time = service.failover_time();
        let phases = time.and_then(|time| time.phases).unwrap_or_default();
        let failovers = Failovers::of(service).filter(|failovers| failovers.count > 0);
        PhasesRow {
            design: design.scenario.clone(),
            service: label(designs, name),
            seconds: [
                phases.detection,
                phases.election,
                phases.fencing,
                phases.promotion,
                phases.redirection,
                phases.other,
            ],
            times: failover_time(time, Wording::NEUTRAL),
            success_rate: failovers.map_or(String::new(), |failovers| failovers.share_text()),
        }
    };
    let mut subtitle = format!(
        "from a crash of the active node in a healthy cluster until the service works again · seed {seed}"
    );
    if rows(designs).any(|(.., service)| service.has_ranges) {
        subtitle += AT_CENTRAL_VALUES;
    }
    let real = rows(designs).filter(|(design, ..)| !is_claim(design, designs));
    Phases {
        caption: Caption {
            title: "Failover time and success rate".to_owned(),
            subtitle,
        },
        rows: real.map(row).collect(),
    }
    .chart()
}

/// Nothing where no design had an outage.
fn outages(designs: &[RunOutcome], all: &Designs, caption: Caption) -> Option<Chart> {
    let distribution = |service: &ServiceOutcome| {
        let times = service.outage_s?;
        // The steps are thinned out, but the percentiles must be those of the tables.
        let exact = [(times.p50, 0.5), (times.p99, 0.99)];
        let steps = service.outage_steps.iter().copied().chain(exact);
        Distribution::from_curve(steps.collect(), times.count)
    };
    Failover {
        caption,
        of: DurationsOf::Outages,
        latencies: rows(designs)
            .filter_map(|(design, name, service)| {
                Some(FailoverLatency {
                    design: design.scenario.clone(),
                    service: label(designs, name),
                    latency: distribution(service)?,
                })
            })
            .collect(),
    }
    .chart_among(all)
}
