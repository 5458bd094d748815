//! The figures that belong to a run or a comparison.

use crate::analysis::comparison::is_claim;
use crate::analysis::decision::Decision;
use crate::analysis::spread::Spread;
use crate::report::causes;
use crate::report::failovers::Failovers;
use crate::report::pictures::plot::{
    Attribution, AttributionRow, Availability, AvailabilityRow, Basis, Caption, Cause, Chart,
    Claim, Designs, Distribution, Downtime, DurationsOf, Failover, FailoverLatency, Phases,
    PhasesRow, Planned, PlannedRow, RowMeaning, Runs, YearlyDowntime, YearlyDowntimes,
    confidence_interval,
};
use crate::report::ranking::Experienced;
use crate::report::text::decision::DecisionText;
use crate::report::text::decision::table::failover_time;
use crate::report::text::numbers::{self, trimmed_percent};
use quorate_core::diagnostic::{Language, Wording};
use quorate_core::sort::sort_numbers;
use quorate_engine::estimate::Estimate;
use quorate_runner::record::causes::RootCause;
use quorate_runner::record::{RunOutcome, ServiceOutcome};

/// The designs of a result, and how its figures name them.
struct Figures<'a> {
    designs: &'a [RunOutcome],
    colours: Designs,
    /// The names that a decision gives to scenarios.
    names: Vec<(&'a String, String)>,
    language: Language,
}

/// All figures that have data to show, with their file names.
pub fn all(designs: &[RunOutcome]) -> Vec<(&'static str, Chart)> {
    all_in(designs, None, Language::English)
}

/// Like [`all`], in a language and with designs named as in the decision among them.
#[doc(hidden)]
pub fn all_in(
    designs: &[RunOutcome],
    decision: Option<&Decision>,
    language: Language,
) -> Vec<(&'static str, Chart)> {
    if designs.is_empty() {
        return Vec::new();
    }
    let figures = &Figures::new(designs, decision, language);
    let causes = match decision.filter(|_| designs.len() > 1) {
        Some(decision) => super::causes::chart(designs, decision, language),
        None => attribution(figures),
    };
    [
        ("availability", availability(figures)),
        ("attribution", causes),
        ("planned-unplanned", planned(figures)),
        ("yearly-downtime", yearly(figures)),
        ("failover", failover(figures)),
        ("outage-length", outages(figures)),
        ("claim", super::claim::chart(designs, decision, language)),
    ]
    .into_iter()
    .filter_map(|(name, chart)| Some((name, chart?.in_language(language))))
    .collect()
}

impl<'a> Figures<'a> {
    fn new(designs: &'a [RunOutcome], decision: Option<&'a Decision>, language: Language) -> Self {
        let names = decision.into_iter().flat_map(|decision| {
            let names = DecisionText::of(decision, Wording::neutral(language)).designs;
            decision.designs.iter().map(|row| &row.name).zip(names)
        });
        let mut figures = Figures {
            designs,
            colours: Designs::default(),
            names: names.collect(),
            language,
        };
        let (claims, real): (Vec<_>, Vec<_>) =
            designs.iter().partition(|run| is_claim(run, designs));
        let real = Designs::new(real.iter().map(|design| figures.name(design)));
        figures.colours = claims
            .iter()
            .fold(real, |all, claim| all.with_claim(figures.name(claim)));
        figures
    }

    fn name(&self, design: &'a RunOutcome) -> &str {
        let named = self.names.iter().find(|entry| *entry.0 == design.scenario);
        named.map_or(&design.scenario, |(_, name)| name)
    }

    fn interval(&self) -> String {
        confidence_interval(self.designs[0].confidence, self.language)
    }

    fn caption(&self, code: &str) -> Caption {
        let (designs, first, language) = (self.designs, &self.designs[0], self.language);
        let is_uniform = designs.iter().all(|design| {
            (design.replications, design.horizon_years) == (first.replications, first.horizon_years)
        });
        let runs = Runs {
            count: if is_uniform { first.replications } else { 0 },
            years: Some(first.horizon_years),
            is_per_point: false,
        };
        let title = text!(code, language);
        let mut caption = Caption::of_runs(&title, first.engine, Some(first.seed), runs, language);
        if designs.iter().any(|design| design.engine != first.engine) {
            let (runs, design) = (&caption.subtitle, self.name(first));
            caption.subtitle = text!("figure-other-engines", language, runs, design);
        }
        if designs.iter().any(|design| design.interrupted) {
            caption.add(text!("figure-interrupted", language));
        }
        caption
    }

    fn at_central_values(&self, mut caption: Caption) -> Caption {
        if rows(self.designs).any(|(.., service)| service.has_ranges) {
            caption.add(text!("figure-central-values", self.language));
        }
        caption
    }

    /// The display name of a service, unless another service has the same: their rows would merge.
    fn label(&self, service: &str) -> String {
        let designs = self.designs;
        let of = |service: &str| {
            let mut labels = designs.iter().map(|run| run.label(service, self.language));
            labels
                .find(|label| *label != service)
                .unwrap_or(service)
                .to_owned()
        };
        let label = of(service);
        if rows(designs).any(|(_, other, _)| other != service && of(other) == label) {
            service.to_owned()
        } else {
            label
        }
    }
}

fn rows(designs: &[RunOutcome]) -> impl Iterator<Item = (&RunOutcome, &String, &ServiceOutcome)> {
    designs.iter().flat_map(|design| {
        design
            .services
            .iter()
            .map(move |(name, service)| (design, name, service))
    })
}

fn availability(figures: &Figures) -> Option<Chart> {
    let (designs, language) = (figures.designs, figures.language);
    let hides_failures = |name: &str| {
        let mut services = designs.iter().filter_map(|design| design.service(name));
        services.any(is_judged_by_requests)
    };
    // One line through a row by time would let a claim seem to hold that requests refute.
    let common = common_claim(designs).filter(|_| !rows(designs).any(|row| hides_failures(row.1)));
    let (mut drawn, mut meanings) = (Vec::new(), Vec::new());
    for (design, name, service) in rows(designs) {
        let mut title = figures.label(name);
        let claims = claims_of(designs, name);
        if common.is_none() && !claims.is_empty() {
            let claims = claims
                .iter()
                .map(|&claim| format!("{}%", trimmed_percent(claim)));
            let claims = Vec::from_iter(claims);
            title += &format!(" ({})", text!("figure-claimed", language, claims));
        }
        let load = service.load.as_ref().filter(|_| hides_failures(name));
        let by_requests = load.map(|load| {
            let title = text!("figure-by-requests", language, name = figures.label(name));
            (title, load.failed_share, true)
        });
        let by_time = (title, service.unavailability, false);
        for (title, share, is_by_requests) in std::iter::once(by_time).chain(by_requests) {
            let share = super::sweep::resolved(share);
            drawn.push(AvailabilityRow {
                design: figures.name(design).to_owned(),
                service: title,
                unavailability: share.estimate,
                low: share.low,
                high: share.high,
            });
            let decides = is_by_requests == is_judged_by_requests(service);
            let forecast = if is_by_requests {
                &service.request_forecast
            } else {
                &service.forecast
            };
            let claimed = service
                .claimed
                .filter(|&claim| common.is_none() && decides && claim < 1.0);
            meanings.push(RowMeaning {
                is_by_requests,
                claim: claimed.map(|claimed| 1.0 - claimed),
                forecast: forecast.as_ref().map(Spread::from),
                mean: forecast.as_ref().map(|range| range.mean),
            });
        }
    }
    Availability {
        caption: figures.caption("figure-availability-title"),
        interval: figures.interval(),
        rows: drawn,
        claim: common.map(|claimed| Claim {
            label: text!(
                "figure-claimed",
                language,
                claims = trimmed_percent(claimed) + "%"
            ),
            unavailability: 1.0 - claimed,
        }),
    }
    .chart_with(&figures.colours, meanings)
}

fn is_judged_by_requests(service: &ServiceOutcome) -> bool {
    Experienced::of(service).is_by_requests || service.forecast_beyond_downtime().is_some()
}

/// The distinct claims of the designs for a service, in ascending order.
fn claims_of(designs: &[RunOutcome], service: &str) -> Vec<f64> {
    let claims = designs
        .iter()
        .filter_map(|run| run.service(service)?.claimed);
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

fn attribution(figures: &Figures) -> Option<Chart> {
    let (designs, language) = (figures.designs, figures.language);
    let mut caption = figures.at_central_values(figures.caption("figure-causes-title"));
    if rows(designs).any(|(.., service)| service.expected.is_some()) {
        caption.subtitle = text!("figure-expected-causes", language);
        caption.add(text!("figure-seed", language, seed = designs[0].seed));
    }
    let bases = rows(designs).map(|(design, _, service)| Basis {
        downtime: language.times(&numbers::duration(&service.expected_s_per_year())),
        is_bound: numbers::is_bound(&service.expected_s_per_year()),
        outages: (design.engine == "simulate"
            && service.outages_after_fault.is_some()
            && service.expected.is_none())
        .then(|| service.outage_s.map_or(0, |lengths| lengths.count)),
    });
    Attribution {
        caption,
        rows: rows(designs)
            .map(|(design, name, service)| AttributionRow {
                design: figures.name(design).to_owned(),
                service: figures.label(name),
                causes: service
                    .expected_causes()
                    .root_causes
                    .iter()
                    .map(|root| Cause {
                        name: cause_name(designs, root, language),
                        downtime: root.share * service.expected_s_per_year().estimate,
                    })
                    .collect(),
            })
            .collect(),
    }
    .chart_on(bases.collect())
}

/// The name decides the colour, so it says what a cause waits for only if that is so in every row.
fn cause_name(designs: &[RunOutcome], root: &RootCause, language: Language) -> String {
    let legend = causes::legend(root, language);
    let all = rows(designs).flat_map(|(.., service)| &service.expected_causes().root_causes);
    let mut same = all.filter(|other| (other.kind, &other.subject) == (root.kind, &root.subject));
    if same.all(|other| causes::legend(other, language) == legend) {
        legend
    } else {
        causes::root(root, language)
    }
}

/// Planned against unplanned downtime; `None` if no design has maintenance.
fn planned(figures: &Figures) -> Option<Chart> {
    let downtime = |estimate: &Estimate| Downtime {
        estimate: estimate.estimate,
        low: estimate.low,
        high: estimate.high,
    };
    Planned {
        caption: figures.at_central_values(figures.caption("figure-planned-title")),
        interval: figures.interval(),
        rows: rows(figures.designs)
            .filter_map(|(design, name, service)| {
                let planned = service.planned.as_ref()?;
                Some(PlannedRow {
                    design: figures.name(design).to_owned(),
                    service: figures.label(name),
                    planned: downtime(&planned.planned_downtime_s_per_year),
                    unplanned: downtime(&planned.unplanned_downtime_s_per_year),
                })
            })
            .collect(),
    }
    .chart()
}

/// The distribution of yearly downtime, for the service that is down most.
fn yearly(figures: &Figures) -> Option<Chart> {
    let designs = figures.designs;
    let mut caption = figures.at_central_values(figures.caption("figure-yearly-title"));
    let down = |service: &ServiceOutcome| service.unavailability.estimate;
    let (_, worst, _) = rows(designs).max_by(|(.., a), (.., b)| down(a).total_cmp(&down(b)))?;
    caption.title = format!("{}: {}", caption.title, figures.label(worst));
    YearlyDowntimes {
        caption,
        designs: rows(designs)
            .filter(|(_, name, _)| *name == worst)
            .filter_map(|(design, _, service)| {
                Some(YearlyDowntime {
                    design: figures.name(design).to_owned(),
                    downtime: Distribution::from_samples(
                        service.yearly_downtime_s.iter().copied(),
                    )?,
                })
            })
            .collect(),
    }
    .chart_among(&figures.colours)
}

/// The phases of a failover; `None` if no failover takes time.
fn failover(figures: &Figures) -> Option<Chart> {
    let (designs, language) = (figures.designs, figures.language);
    let row = |(design, name, service): (&RunOutcome, &String, &ServiceOutcome)| {
        let time = service.failover_time();
        let phases = time.and_then(|time| time.phases).unwrap_or_default();
        let failovers = Failovers::of(service).filter(|failovers| failovers.count > 0);
        PhasesRow {
            design: figures.name(design).to_owned(),
            service: figures.label(name),
            seconds: [
                phases.detection,
                phases.election,
                phases.fencing,
                phases.promotion,
                phases.redirection,
                phases.other,
            ],
            times: language.times(&failover_time(time, Wording::neutral(language))),
            success_rate: failovers.map_or(String::new(), |failovers| failovers.share_text()),
        }
    };
    let mut caption = Caption {
        title: text!("figure-failover-title", language),
        subtitle: text!("figure-failover-subtitle", language),
    };
    caption.add(text!("figure-seed", language, seed = designs[0].seed));
    let real = rows(designs).filter(|(design, ..)| !is_claim(design, designs));
    Phases {
        caption: figures.at_central_values(caption),
        rows: real.map(row).collect(),
    }
    .chart(language)
}

/// The distribution of outage lengths; `None` if no design had an outage.
fn outages(figures: &Figures) -> Option<Chart> {
    let distribution = |service: &ServiceOutcome| {
        let times = service.outage_s?;
        // The steps are thinned out, but the percentiles must be those of the tables.
        let exact = [(times.p50, 0.5), (times.p99, 0.99)];
        let steps = service.outage_steps.iter().copied().chain(exact);
        Distribution::from_curve(steps.collect(), times.count)
    };
    Failover {
        caption: figures.at_central_values(figures.caption("figure-outages-title")),
        of: DurationsOf::Outages,
        latencies: rows(figures.designs)
            .filter_map(|(design, name, service)| {
                Some(FailoverLatency {
                    design: figures.name(design).to_owned(),
                    service: figures.label(name),
                    latency: distribution(service)?,
                })
            })
            .collect(),
    }
    .chart_among(&figures.colours)
}
