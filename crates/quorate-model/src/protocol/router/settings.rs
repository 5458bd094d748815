//! How a router finds the primary, and when it gives up on a server.

use crate::automaton::{Delay, Nanos, Registry};
use crate::protocol::ProtocolContext;
use crate::scenario::error::Result;

/// What a router connects to.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Endpoint {
    Hosts,
    VirtualIp,
    Dns,
}

pub struct Settings {
    pub endpoint: Endpoint,
    pub monitors: bool,
    pub every_primary: bool,
    /// Between two searches.
    pub retry: Nanos,
    /// The connection attempts of a monitor to each unresponsive server ahead of the one that answers.
    pub serial_attempts: u64,
    /// How long one attempt waits for a server that is off or cut off, and for one that hangs.
    pub connect_to_dead: Nanos,
    pub connect_to_hung: Option<Nanos>,
    /// Timeouts of the application, which end any wait.
    pub silent_timeout: Option<Delay>,
    pub query_timeout: Option<Delay>,
    /// The kernel's timeout, which ends only a wait for an acknowledgement.
    pub tcp_timeout: Option<Delay>,
}

const OFF: Delay = Delay::Fixed(Nanos::ZERO);
const MAX_ATTEMPTS: i64 = 1000;

impl Settings {
    pub fn read<const W: usize>(
        ctx: &ProtocolContext<'_>,
        registry: &mut Registry<W>,
    ) -> Result<Self> {
        let params = ctx.parameters;
        let endpoints = [
            ("hosts", Endpoint::Hosts),
            ("virtual_ip", Endpoint::VirtualIp),
            ("dns", Endpoint::Dns),
        ];
        let endpoint = params.word("endpoint", &endpoints)?;
        let (mut retry, dns_ttl) = (
            params.positive_duration("retry")?,
            params.duration("dns_ttl")?,
        );
        if endpoint == Endpoint::Dns {
            retry = retry.max(dns_ttl);
        }
        let connect_timeout = params.duration("connect_timeout")?;
        let check_timeout = params.duration("check_timeout")?;
        let checks = params.integer("failed_checks", 0, MAX_ATTEMPTS)? as u64;
        let monitors = params.flag("monitors")?;
        let verdict = checks.checked_sub(1).filter(|_| monitors).map(|earlier| {
            let check = check_timeout + connect_timeout;
            Delay::after(retry.max(check).times(earlier) + check, retry)
        });
        let silent_timeout = ctx.delay_if_any("silent_timeout", registry)?.or(verdict);
        let query_timeout = ctx.delay("query_timeout", registry)?;
        let user_timeout = ctx.delay("tcp_user_timeout", registry)?;
        let retries = ctx.delay("tcp_retransmission_timeout", registry)?;
        let syn_timeout = params.duration_if_any("tcp_syn_timeout")?;
        let (connect_to_dead, connect_to_hung) = match (
            syn_timeout.filter(|_| connect_timeout == Nanos::ZERO),
            user_timeout,
        ) {
            (Some(syn), Delay::Fixed(user)) if user > Nanos::ZERO => (syn.min(user), None),
            (Some(syn), _) => (syn, None),
            (None, _) => (connect_timeout, Some(connect_timeout)),
        };
        Ok(Settings {
            endpoint,
            monitors,
            every_primary: params.flag("every_primary")?,
            retry,
            serial_attempts: params.integer("serial_attempts", 0, MAX_ATTEMPTS)? as u64,
            connect_to_dead,
            connect_to_hung,
            silent_timeout,
            query_timeout: Some(query_timeout).filter(|delay| *delay != OFF),
            tcp_timeout: match user_timeout {
                OFF => silent_timeout.is_none().then_some(retries),
                _ => Some(user_timeout),
            },
        })
    }

    /// Whether a router tries the servers in order whenever it connects.
    pub fn walks_list(&self) -> bool {
        !self.monitors && self.endpoint == Endpoint::Hosts
    }
}
