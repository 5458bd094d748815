//! The recommendation among the designs of a report, and the verdict on claimed availabilities.

use super::designs::{Designs, by_importance};
use super::{Composer, forecasts};
use crate::diagnostic::{Diagnostic, message};
use crate::report::page::found::Design;
use crate::report::page::saved::{entries, experienced, has_ranges};
use crate::report::page::sheet::{Sheet, Tone, target};
use crate::report::page::uncertain;
use crate::report::ranking::{ClaimStatus, Ranking, Verdict};
use crate::report::text::digits;
use crate::report::text::forecast::probability;

/// Services that a sentence names; the table has the others.
const NAMED_SERVICES: usize = 3;
/// Groups of services with the same best design that a sentence names.
const NAMED_GROUPS: usize = 4;

pub fn add<'a>(sheet: &mut Sheet, page: &Composer<'a>, designs: &Designs<'a>) {
    let chosen = page.service.filter(|name| designs.services.contains(name));
    let ranking = &designs.ranking_for(page);
    let judge = Judge {
        page,
        designs,
        chosen,
    };
    let mut answers = judge.recommendation(ranking);
    if chosen.is_some() && designs.ranking.verdict() == Verdict::Disagree {
        answers.push((Tone::Open, message("report-disagree")));
        answers.push((Tone::Plain, judge.best_by_service(&designs.ranking)));
    }
    answers.extend(judge.failed_requests());
    answers.extend(judge.claim());
    let statics = designs.all.iter().filter(|design| design.is_static);
    let statics: Vec<&str> = statics.map(|design| design.name.as_str()).collect();
    if !statics.is_empty() {
        let text = message("report-static-models").value("designs", statics);
        answers.push((Tone::Plain, text));
    }
    let answers = answers.into_iter();
    (sheet.answers).extend(answers.map(|(tone, text)| page.words.answer(tone, text)));
}

/// The verdict on the claimed availability alone.
pub fn add_claim<'a>(sheet: &mut Sheet, page: &Composer<'a>, designs: &Designs<'a>) {
    let judge = Judge {
        page,
        designs,
        chosen: None,
    };
    (sheet.answers).extend(
        judge
            .claim()
            .map(|(tone, text)| page.words.answer(tone, text)),
    );
}

struct Judge<'a, 'b> {
    page: &'b Composer<'a>,
    designs: &'b Designs<'a>,
    chosen: Option<&'a str>,
}

impl Judge<'_, '_> {
    fn names(&self, designs: &[usize]) -> Vec<&str> {
        let name = |&index: &usize| self.designs.all[index].name.as_str();
        designs.iter().map(name).collect()
    }

    fn recommendation(&self, ranking: &Ranking) -> Vec<(Tone, Diagnostic)> {
        let all = &self.designs.all;
        let scope = match ranking.services.as_slice() {
            [one] => message("report-scope-one").value("service", self.page.named(&one.service)),
            _ => message("report-scope-all"),
        };
        let has_forecasts = self.designs.has_forecasts();
        let rivals = forecasts::rivals(self.page, self.designs, ranking);
        let mut answers = Vec::new();
        match ranking.verdict() {
            Verdict::Alone => {
                let only = ranking.competing.first();
                answers.extend(only.and_then(|&index| self.result_of(&all[index])));
            }
            Verdict::Best(best) if all[best[0]].is_static => {
                let text = message("report-best-static").value("designs", self.names(&best));
                answers.push((Tone::Plain, text.value("scope", scope)));
            }
            Verdict::Best(best) if best.len() == 1 => {
                let design = &all[best[0]];
                let text = message("report-recommended").value("design", &design.name);
                answers.push((Tone::Good, text));
                let is_sole = ranking.services.iter().all(|one| one.best.len() == 1);
                let reason = match is_sole {
                    true => message("report-most-available"),
                    false => message("report-most-available-or-tied"),
                };
                answers.push((Tone::Plain, reason.value("scope", scope)));
                answers.extend(rivals);
                answers.extend(self.result_of(design));
            }
            verdict @ (Verdict::Best(_) | Verdict::NoDifference) if has_forecasts => {
                let best = match verdict {
                    Verdict::Best(best) => best,
                    _ => ranking.competing.clone(),
                };
                let text = message("report-no-clear-winner").value("designs", self.names(&best));
                answers.push((Tone::Open, text.value("scope", scope)));
                answers.extend(rivals);
                answers.extend(self.cheapest(&best));
            }
            Verdict::Best(best) => {
                let text = message("report-tied").value("designs", self.names(&best));
                answers.push((Tone::Open, text.value("scope", scope)));
                answers.push((Tone::Plain, message("report-not-significant")));
                answers.extend(self.cheapest(&best));
            }
            Verdict::NoDifference => {
                let text = message("report-no-difference").value("scope", scope);
                answers.push((Tone::Open, text));
                answers.extend(self.cheapest(&ranking.competing));
            }
            Verdict::Disagree => {
                answers.push((Tone::Open, message("report-disagree")));
                answers.push((Tone::Plain, message("report-depends-on-priorities")));
                answers.push((Tone::Plain, self.best_by_service(ranking)));
                answers.extend(rivals);
            }
            Verdict::Incomparable => answers.push((Tone::Open, message("report-incomparable"))),
        }
        answers
    }

    /// The availability of the chosen service of a design, or of its worst.
    fn result_of(&self, design: &Design<'_>) -> Option<(Tone, Diagnostic)> {
        let services = self.designs.worst_services(design);
        let chosen = services.iter().find(|(name, _)| Some(*name) == self.chosen);
        let (service, down) = chosen.or(services.first())?;
        let (words, forecast) = (self.page.words, design.forecast(service));
        let text = match (chosen.is_none() && services.len() > 1, forecast) {
            (true, None) => message("report-worst-service"),
            (false, None) => message("report-one-service"),
            (true, Some(_)) => message("report-forecast-of-worst"),
            (false, Some(_)) => message("report-forecast-of-one"),
        };
        let (availability, downtime) = match forecast {
            Some(one) => (
                one.availability(words.language()),
                uncertain::downtime(one, words),
            ),
            None => (digits::availability(down), words.downtime(down)),
        };
        let text = (text.value("design", &design.name))
            .value("service", self.page.named(service))
            .value("availability", availability)
            .value("downtime", downtime);
        // A high time availability is no good news while requests fail.
        Some(match design.failed_share_text(service, words) {
            Some(failed) if design.hides_failures(service) => {
                let text = message("report-but-requests-fail").value("text", text);
                (Tone::Bad, text.value("share", failed))
            }
            _ => (Tone::Plain, text),
        })
    }

    /// The one of these designs that costs less than all the others.
    fn cheapest(&self, among: &[usize]) -> Option<(Tone, Diagnostic)> {
        let designs = among.iter().map(|&index| &self.designs.all[index]);
        let priced = designs.map(|design| Some((self.designs.cost(design)?, design)));
        let mut priced: Vec<_> = priced.collect::<Option<_>>()?;
        priced.sort_by(|(a, _), (b, _)| a.total_cmp(b));
        let [(least, design), (next, _), ..] = priced.as_slice() else {
            return None;
        };
        let text = message("report-cheapest").value("design", &design.name);
        let text = text.value("cost", self.designs.cost_text(design));
        (least < next).then_some((Tone::Plain, text))
    }

    fn best_by_service(&self, ranking: &Ranking) -> Diagnostic {
        let mut groups: Vec<(Vec<usize>, Vec<String>)> = Vec::new();
        for ranked in ranking.services.iter().filter(|one| one.is_decided()) {
            let (mut best, service) = (ranked.best.clone(), self.page.named(&ranked.service));
            best.sort_unstable();
            match groups.iter_mut().find(|(known, _)| *known == best) {
                Some((_, services)) => services.push(service),
                None => groups.push((best, vec![service])),
            }
        }
        groups.sort_by_key(|(best, _)| best.len());
        let parts = groups
            .into_iter()
            .take(NAMED_GROUPS)
            .map(|(best, mut all)| {
                if all.len() > NAMED_SERVICES + 1 {
                    let more = message("report-others").value("count", all.len() - NAMED_SERVICES);
                    all.truncate(NAMED_SERVICES);
                    all.push(self.page.words.text(more));
                }
                let part = message("report-best-for").value("designs", self.names(&best));
                part.value("names", all)
            });
        message("report-best-by-service").value("parts", parts.collect::<Vec<_>>())
    }

    /// The largest share of failed requests that downtime hides.
    fn failed_requests(&self) -> Option<(Tone, Diagnostic)> {
        let designs = self.designs;
        let pairs = designs.all.iter().flat_map(|design| {
            let hiding = designs.by_requests.iter();
            let hiding = hiding.filter(|name| design.hides_failures(name));
            hiding.filter_map(move |name| Some((design, name, design.failed_share(name)?)))
        });
        let (design, service, _) = pairs.max_by(|a, b| a.2.estimate.total_cmp(&b.2.estimate))?;
        let worst = designs
            .worst_services(design)
            .first()
            .map(|(name, _)| *name);
        let text = match designs.all.len() {
            // The result of the design has said it.
            1 if self.chosen.or(worst) == Some(*service) => return None,
            1 => message("report-requests-fail"),
            _ => message("report-ranked-by-requests"),
        };
        let text = (text.value("design", &design.name))
            .value("service", self.page.named(service))
            .value("share", design.failed_share_text(service, self.page.words));
        Some((Tone::Bad, text))
    }

    /// The verdict on the claim that matters most; the table has the others.
    fn claim(&self) -> Option<(Tone, Diagnostic)> {
        let designs = self.designs.all.iter().filter(|design| !design.is_static);
        let claiming = designs.filter_map(|design| Some((design, design.claim()?)));
        let (design, (claimed, status)) = claiming.max_by(|a, b| by_importance(&a.1, &b.1))?;
        let mut deciding: Vec<_> = (design.claims())
            .filter(|&(_, own, of_own)| (own, of_own) == (claimed, status))
            .filter_map(|(name, ..)| Some((name, experienced(design.service(name))?)))
            .collect();
        let odds = |(name, _): &(&'_ str, _)| {
            Some((design.claim_probability(name)?, self.page.named(name)))
        };
        let least = deciding
            .iter()
            .filter_map(odds)
            .min_by(|(a, _), (b, _)| a.total_cmp(b));
        if let Some((least, service)) = least {
            let text = match status {
                ClaimStatus::Holds => message("report-claim-likely"),
                ClaimStatus::Undecided => message("report-claim-open"),
                ClaimStatus::Fails => message("report-claim-unlikely"),
            };
            let text = (text.value("design", &design.name).value("service", service))
                .value("claim", target(claimed))
                .value("probability", probability(least));
            return Some((uncertain::tone(least), text));
        }
        deciding.sort_by(|(_, a), (_, b)| a.share.estimate.total_cmp(&b.share.estimate));
        let is_unanimous =
            deciding.len() > 1 && deciding.len() == entries(&design.run["services"]).count();
        let (service, judged) = match is_unanimous && status == ClaimStatus::Fails {
            true => deciding.first()?,
            false => deciding.last()?,
        };
        let down = &judged.share;
        let reached = match judged.is_by_requests {
            true => message("claim-reached-by-requests"),
            false => message("claim-reached-by-time"),
        };
        let reached = reached.value("availability", digits::availability(down));
        let (tone, text) = match (status, is_unanimous) {
            (ClaimStatus::Holds, true) => (Tone::Good, message("report-claim-holds-for-all")),
            (ClaimStatus::Holds, false) => (Tone::Good, message("report-claim-holds")),
            (ClaimStatus::Undecided, _) if has_ranges(design.run) => {
                (Tone::Open, message("report-claim-without-forecast"))
            }
            (ClaimStatus::Undecided, _) => (Tone::Open, message("report-claim-undecided")),
            (ClaimStatus::Fails, _) if digits::is_bound(down) => {
                (Tone::Bad, message("report-claim-fails-by-bound"))
            }
            (ClaimStatus::Fails, true) => (Tone::Bad, message("report-claim-fails-for-all")),
            (ClaimStatus::Fails, false) => (Tone::Bad, message("report-claim-fails")),
        };
        let text = (text.value("design", &design.name))
            .value("claim", target(claimed))
            .value("service", self.page.named(service))
            .value("availability", reached);
        Some((tone, text))
    }
}
