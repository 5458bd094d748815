//! The health checks of one load balancer: their schedule, results, and the UP or DOWN state.

use super::Haproxy;
use super::servers::ServerStates;
use crate::automaton::gray::Path;
use crate::automaton::{Delay, Nanos, Node, Step};
use crate::protocol::ProtocolContext;
use crate::scenario::error::Result;

/// The kernel sends its second SYN after this time, and then doubles it.
const FIRST_RETRANSMISSION: Nanos = Nanos::SECOND;
/// The stage of a check that has connected and waits for the answer.
const ANSWER: u64 = u64::MAX;
/// The stage of a check that will time out because of packet loss.
const LOST: u64 = ANSWER - 1;

/// The settings of the health check.
pub struct Checks {
    pub inter: Nanos,
    fastinter: Nanos,
    downinter: Nanos,
    pub fall: u64,
    pub rise: u64,
    /// The timeouts for the connection and for the answer.
    connect: Nanos,
    answer: Nanos,
    /// Without `timeout check`, `inter` limits both together.
    has_timeout: bool,
    /// Whether a hung server answers a pending check when it resumes.
    late_answers: bool,
    /// The health of a server that nobody has checked yet.
    pub first: u64,
}

impl Checks {
    pub fn read(ctx: &ProtocolContext<'_>) -> Result<Checks> {
        let params = ctx.parameters;
        let inter = params.positive_duration("check.inter")?;
        let or_inter = |path: &str| match params.text(path) {
            Ok(text) if text.trim().is_empty() => Ok(None),
            _ => params.positive_duration(path).map(Some),
        };
        let timeout = or_inter("check.timeout")?;
        let connect = params.positive_duration("timeout.connect")?;
        let fall = params.integer("check.fall", 1, 1000)? as u64;
        let rise = params.integer("check.rise", 1, 1000)? as u64;
        let first = [
            ("fully-up", rise + fall - 1),
            ("up", rise),
            ("down", rise - 1),
            ("fully-down", 0),
        ];
        Ok(Checks {
            inter,
            fastinter: or_inter("check.fastinter")?.unwrap_or(inter),
            downinter: or_inter("check.downinter")?.unwrap_or(inter),
            fall,
            rise,
            connect: timeout.map_or(inter, |_| connect.min(inter)),
            answer: timeout.unwrap_or(inter),
            has_timeout: timeout.is_some(),
            late_answers: params.flag("check.late_answers")?,
            first: params.word("init_state", &first)?,
        })
    }

    pub fn max_health(&self) -> u64 {
        self.rise + self.fall - 1
    }

    /// The probability that a check over this path ends before its timeout.
    pub(super) fn in_time(&self, path: &Path, connects_only: bool) -> f64 {
        let (connect, answer) = (self.connect.seconds(), self.answer.seconds());
        match (connects_only, self.has_timeout) {
            (true, _) => path.opens_within(connect),
            (false, true) => path.opens_within(connect) * path.answers_within(answer),
            (false, false) => path.connects_within(answer),
        }
    }

    fn interval(&self, health: u64) -> Nanos {
        match health {
            0 => self.downinter,
            health if health == self.max_health() => self.inter,
            _ => self.fastinter,
        }
    }

    /// The time since its start at which a stage of a stalled connection ends.
    fn stage_end(&self, stage: u64) -> Nanos {
        let factor = (1u64 << (stage + 1).min(40)) - 1;
        FIRST_RETRANSMISSION.times(factor).min(self.connect)
    }

    /// How long a stage lasts.
    fn stage_length(&self, stage: u64) -> Nanos {
        let before = stage
            .checked_sub(1)
            .map_or(Nanos::ZERO, |previous| self.stage_end(previous));
        self.stage_end(stage) - before
    }

    fn is_last(&self, stage: u64) -> bool {
        stage >= LOST || self.stage_end(stage) >= self.connect
    }
}

impl<const W: usize> Haproxy<W> {
    /// Whether further checks would change nothing: the health is at the matching limit.
    fn settled(
        &self,
        view: usize,
        server: Node,
        actual: ServerStates<W>,
        step: &Step<'_, W>,
    ) -> bool {
        let health = step.count(self.health.nth(self.pair(view, server)));
        let end = if actual.answers.contains(server) {
            self.checks.max_health()
        } else {
            0
        };
        health == end
    }

    /// Reschedules the checks of a server whose actual state has changed.
    pub(super) fn watch(
        &self,
        view: usize,
        server: Node,
        before: ServerStates<W>,
        step: &mut Step<'_, W>,
    ) {
        let actual = self.actual(view, step);
        let balancer = &self.views[view];
        let pair = self.pair(view, server);
        let timer = self.timer(pair);
        if step.has(balancer.stalled, server) {
            let waits = step.count(self.stage.nth(pair)) == ANSWER;
            if waits
                && self.checks.late_answers
                && !actual.mute.contains(server)
                && !actual.vanished.contains(server)
            {
                // The answer that the check waited for comes at once.
                self.check_ends(view, server, actual.answers.contains(server), step);
            }
        } else if self.settled(view, server, actual, step) {
            step.cancel(timer);
        } else if !step.is_armed(timer) {
            self.resume_checks(view, server, before, step);
        }
    }

    /// Draws the unknown offset of checks that were not simulated. If each of them stalled until
    /// its timeout, one may be in progress.
    fn resume_checks(
        &self,
        view: usize,
        server: Node,
        before: ServerStates<W>,
        step: &mut Step<'_, W>,
    ) {
        let pair = self.pair(view, server);
        let pause = self.checks.interval(step.count(self.health.nth(pair)));
        let under_way = if before.vanished.contains(server) {
            self.checks.connect
        } else if before.mute.contains(server) {
            self.checks.answer
        } else {
            Nanos::ZERO
        };
        let cycle = (pause + under_way).seconds();
        if under_way == Nanos::ZERO || !step.chance(under_way.seconds() / cycle) {
            step.arm(self.timer(pair), Delay::phase(pause));
            return;
        }
        // A check is in progress. Draw its stage, weighted by the length of each.
        let mut stage = ANSWER;
        let mut length = self.checks.answer;
        if before.vanished.contains(server) {
            stage = 0;
            let mut left = self.checks.connect;
            length = self.checks.stage_length(stage);
            while !self.checks.is_last(stage) && !step.chance(length.seconds() / left.seconds()) {
                left = left - length;
                stage += 1;
                length = self.checks.stage_length(stage);
            }
        }
        step.insert(self.views[view].stalled, server);
        step.set_count(self.stage.nth(pair), stage);
        step.arm(self.timer(pair), Delay::phase(length));
        if stage == ANSWER {
            self.watch(view, server, before, step);
        }
    }

    /// A check starts, retransmits, or runs out of time.
    pub(super) fn check(&self, view: usize, server: Node, step: &mut Step<'_, W>) {
        let balancer = &self.views[view];
        if !self.works(view, step) {
            step.remove(balancer.stalled, server);
            return;
        }
        let actual = self.actual(view, step);
        let pair = self.pair(view, server);
        let stage = step
            .has(balancer.stalled, server)
            .then(|| step.count(self.stage.nth(pair)));
        if stage.is_some_and(|stage| self.checks.is_last(stage)) {
            self.check_ends(view, server, false, step);
            return;
        }
        let (next, length) = if actual.vanished.contains(server) {
            let next = stage.map_or(0, |stage| stage + 1);
            (next, self.checks.stage_length(next))
        } else if actual.mute.contains(server) {
            (ANSWER, self.checks.answer)
        } else if step.chance(self.check_loss(view, server, step)) {
            return self.lose_check(view, server, step);
        } else {
            self.check_ends(view, server, actual.answers.contains(server), step);
            return;
        };
        step.insert(balancer.stalled, server);
        step.set_count(self.stage.nth(pair), next);
        step.arm(self.timer(pair), Delay::Fixed(length));
    }

    pub(super) fn lose_check(&self, view: usize, server: Node, step: &mut Step<'_, W>) {
        let pair = self.pair(view, server);
        step.insert(self.views[view].stalled, server);
        step.set_count(self.stage.nth(pair), LOST);
        step.arm(self.timer(pair), Delay::Fixed(self.checks.connect));
    }

    fn check_ends(&self, view: usize, server: Node, passed: bool, step: &mut Step<'_, W>) {
        let balancer = &self.views[view];
        let pair = self.pair(view, server);
        let counter = self.health.nth(pair);
        let (health, rise) = (step.count(counter), self.checks.rise);
        let health = if passed && health + 1 >= rise {
            self.checks.max_health()
        } else if passed {
            health + 1
        } else if health > rise {
            health - 1
        } else {
            0
        };
        step.set_count(counter, health);
        step.remove(balancer.stalled, server);
        step.assign(balancer.believed, server, health >= rise);
        let actual = self.actual(view, step);
        if self.settled(view, server, actual, step) {
            step.cancel(self.timer(pair));
        } else {
            step.arm(self.timer(pair), Delay::Fixed(self.checks.interval(health)));
        }
    }
}
