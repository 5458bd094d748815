//! A running producer, which sends to the leader that its metadata names.
//!
//! It asks for new metadata at once when that broker refuses it. A broker that does not answer holds it
//! for `request_timeout`. If there is no new leader by then, it learns of one when its next attempt
//! times out. A stale leader that acknowledges holds it until the metadata is `metadata_max_age` old.
//! Sends fail once nothing has been acknowledged for `delivery_timeout`.
//!
//! Not modelled: backoff between attempts, and that the producer's buffer fills up.

use super::Kafka;
use crate::automaton::{Delay, Nanos, NodeSet, Registry, SetId, Step, Timer, Waits};
use crate::protocol::ProtocolContext;
use crate::scenario::error::Result;
use quorate_core::variables;

pub(super) struct Producer {
    /// Whether anything depends on its signals.
    pub is_read: bool,
    request: Nanos,
    connect: Nanos,
    max_age: Nanos,
    delivery: Nanos,
    vars: Variables,
}

variables! {
    struct Variables {
        /// The broker to which it sends; `timed_out` has it once a request has timed out.
        target: SetId,
        timed_out: SetId,
        request: Waits,
        metadata: Waits,
        delivery: Waits,
    }
}

impl Producer {
    pub fn new<const W: usize>(
        ctx: &ProtocolContext<'_>,
        registry: &mut Registry<W>,
    ) -> Result<Self> {
        let params = ctx.parameters;
        let request = params.positive_duration("request_timeout")?;
        Ok(Producer {
            is_read: true,
            request,
            connect: params.positive_duration("socket_connection_setup_timeout")?,
            max_age: params.positive_duration("metadata_max_age")?,
            delivery: params.positive_duration("delivery_timeout")?.max(request),
            vars: Variables::register(ctx.name, registry),
        })
    }
}

impl<const W: usize> Kafka<W> {
    /// The leader that new metadata would name, if the producer reaches it.
    fn advertised(&self, step: &Step<'_, W>) -> NodeSet<W> {
        step.get(self.signals.readable) & step.get(self.brokers.world.clients)
    }

    fn refresh_metadata(&self, step: &mut Step<'_, W>) {
        let vars = &self.producer.vars;
        let other = self.advertised(step) - step.get(vars.target);
        if !other.is_empty() {
            step.put(vars.target, other);
        }
    }

    /// `stalled` are the leaders that hold requests without acknowledging them.
    pub(super) fn produce(&self, stalled: NodeSet<W>, step: &mut Step<'_, W>) {
        let (producer, vars, signals) = (&self.producer, &self.producer.vars, &self.signals);
        if !producer.is_read {
            return;
        }
        let (world, process) = (&self.brokers.world, &self.brokers.process);
        let clients = step.get(world.clients);
        let responsive = step.get(world.running) - step.get(process.frozen);
        let silent = self.brokers.members - (clients & (responsive | self.brokers.stopped(step)));
        let stale = step.get(signals.stale) - silent;
        if !step.get(vars.target).intersects(silent | stalled | stale) {
            self.refresh_metadata(step);
        }
        let target = step.get(vars.target);
        let unanswered = target & (silent | stalled);
        step.retain(vars.timed_out, unanswered);
        let timed_out = step.get(vars.timed_out);
        vars.request
            .keep(unanswered - timed_out, Delay::Fixed(producer.request), step);
        let period = if target.intersects(stale) {
            producer.max_age
        } else if target.intersects(silent) {
            producer.connect
        } else {
            producer.request
        };
        let is_outdated = !self.advertised(step).is_subset(target);
        let misled = (timed_out | (target & stale)).when(is_outdated);
        vars.metadata.keep(misled, Delay::phase(period), step);

        let producing = target & step.get(signals.writable) & clients;
        step.put(signals.producing, producing);
        if !producing.is_empty() {
            step.put(signals.delivering, producing);
        }
        let buffering = step.get(signals.delivering) - producing;
        vars.delivery
            .keep(buffering, Delay::Fixed(producer.delivery), step);
    }

    pub(super) fn producer_times_out(&self, timer: Timer, step: &mut Step<'_, W>) {
        let vars = &self.producer.vars;
        if let Some(node) = vars.request.over(timer, step) {
            step.insert(vars.timed_out, node);
            self.refresh_metadata(step);
        } else if vars.metadata.over(timer, step).is_some() {
            self.refresh_metadata(step);
        } else if let Some(node) = vars.delivery.over(timer, step) {
            step.remove(self.signals.delivering, node);
        }
    }
}
