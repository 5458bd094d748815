//! Where the copies of a replicated pool are. The pool has so many placement groups that every
//! combination of hosts which its rule allows holds one, so the worst combination decides.

use crate::automaton::{Nanos, NodeSet, Registry};
use crate::protocol::ProtocolContext;
use crate::scenario::error::Result;
use crate::scenario::units;

#[derive(Clone, Copy)]
enum Domain {
    Osd,
    Host,
    Zone,
}

const DOMAINS: [(&str, Domain); 3] = [
    ("osd", Domain::Osd),
    ("host", Domain::Host),
    ("zone", Domain::Zone),
];
const TIB: f64 = 1_099_511_627_776.0;

pub(super) struct Pool<const W: usize> {
    size: usize,
    pub min_size: usize,
    pub osds_per_host: usize,
    domains: Vec<NodeSet<W>>,
    is_by_zone: bool,
    /// The most copies of a placement group in one domain, and on one host.
    per_domain: usize,
    per_host: usize,
    /// In bytes: the data before replication, and the raw capacity of each host.
    data: f64,
    capacity: f64,
    backfillfull_ratio: f64,
    bytes_per_s: f64,
}

impl<const W: usize> Pool<W> {
    pub fn read(ctx: &ProtocolContext<'_>, registry: &Registry<W>) -> Result<Self> {
        let (params, members) = (ctx.parameters, ctx.members::<W>());
        let size = params.integer("size", 1, 10)? as usize;
        let osds_per_host = params.integer("osds_per_host", 1, 1000)? as usize;
        let hosts = || members.iter().map(NodeSet::single).collect();
        let domain = params.word("failure_domain", &DOMAINS)?;
        let (domains, per_domain, per_host) = match domain {
            Domain::Osd => (hosts(), size, osds_per_host),
            Domain::Host => (hosts(), 1, 1),
            Domain::Zone => {
                let zones = zones(ctx, registry)?;
                let per_zone = size.div_ceil(zones.len());
                (zones, per_zone, 1)
            }
        };
        let rate = params.text("recovery_rate")?;
        let bytes_per_s = rate
            .strip_suffix("/s")
            .and_then(|amount| units::bytes(amount).ok())
            .filter(|bytes| *bytes > 0.0)
            .ok_or_else(|| {
                let error = params.error("recovery_rate", format!("`{rate}` is not a data rate"));
                error.help("write e.g. \"200MiB/s\"")
            })?;
        let pool = Pool {
            size,
            min_size: match params.integer("min_size", 0, size as i64)? {
                0 => size - size / 2,
                stated => stated as usize,
            },
            osds_per_host,
            domains,
            is_by_zone: matches!(domain, Domain::Zone),
            per_domain,
            per_host,
            data: params.bytes("data")?,
            capacity: params.bytes("capacity")?,
            backfillfull_ratio: params.share("backfillfull_ratio")?,
            bytes_per_s,
        };
        pool.check(ctx).map(|()| pool)
    }

    /// Refuses a pool that takes no writes with all hosts up.
    fn check(&self, ctx: &ProtocolContext<'_>) -> Result<()> {
        let (params, members) = (ctx.parameters, ctx.members());
        let (copies, min_size) = (self.copies(members), self.min_size);
        if copies < min_size {
            let message = format!(
                "the hosts can hold {copies} of the {min_size} copies that `min_size` needs"
            );
            return Err(params
                .error("min_size", message)
                .help("add hosts, or lower `size` and `min_size`"));
        }
        let (raw, full_ratio) = (self.data * copies as f64, params.share("full_ratio")?);
        let usable = full_ratio * self.capacity * members.len() as f64;
        if raw >= usable {
            let message = format!(
                "{copies} copies of the data take {:.2} TiB, but {} hosts are full at {:.2} TiB",
                raw / TIB,
                members.len(),
                usable / TIB,
            );
            return Err(params
                .error("data", message)
                .help("add hosts, or raise `capacity`"));
        }
        if self.fullest(members) >= full_ratio * self.capacity {
            let message = format!(
                "each host of the smallest zone gets {:.2} TiB, but is full at {:.2} TiB",
                self.fullest(members) / TIB,
                full_ratio * self.capacity / TIB
            );
            return Err(params
                .error("data", message)
                .help("give all zones as many hosts, or raise `capacity`"));
        }
        Ok(())
    }

    /// The most copies of one placement group that these hosts can have.
    pub fn copies(&self, hosts: NodeSet<W>) -> usize {
        let slots = |domain: &NodeSet<W>| (*domain & hosts).len() * self.per_host;
        let per_domain = self
            .domains
            .iter()
            .map(|domain| slots(domain).min(self.per_domain));
        per_domain.sum::<usize>().min(self.size)
    }

    /// The fewest copies that a placement group has left of data that was spread over `holders`.
    pub fn copies_left(&self, holders: NodeSet<W>, missing: NodeSet<W>) -> usize {
        self.copies(holders)
            .saturating_sub(self.copies(holders & missing))
    }

    /// The bytes on each of these hosts, if the data is spread over them.
    fn share(&self, hosts: NodeSet<W>) -> f64 {
        self.data * self.copies(hosts) as f64 / hosts.len().max(1) as f64
    }

    /// The bytes on the fullest of `hosts`. A large zone takes no more than its copies, so the
    /// small ones get the rest.
    fn fullest(&self, hosts: NodeSet<W>) -> f64 {
        let mut sizes = Vec::from_iter(self.zones().map(|zone| (zone & hosts).len()));
        sizes.sort_unstable();
        let (mut copies, mut left) = (self.copies(hosts), hosts.len());
        for size in sizes.into_iter().rev() {
            let max_copies = size.min(self.per_domain);
            if copies * size > max_copies * left {
                (copies, left) = (copies - max_copies, left - size);
            }
        }
        self.data * copies as f64 / left.max(1) as f64
    }

    /// The members by zone, if zones are the failure domains.
    pub fn zones(&self) -> impl Iterator<Item = NodeSet<W>> {
        self.domains.iter().copied().filter(|_| self.is_by_zone)
    }

    /// Whether backfill onto these hosts would stop at `backfillfull_ratio`.
    pub fn overfills(&self, hosts: NodeSet<W>) -> bool {
        self.fullest(hosts) > self.backfillfull_ratio * self.capacity
    }

    /// The time to copy the data that moves between two layouts.
    pub fn transfer(&self, from: NodeSet<W>, to: NodeSet<W>) -> Nanos {
        let kept = self.share(from) * (from & to).len() as f64;
        let missing = self.share(to) * to.len() as f64 - kept;
        let joining = self.share(to) * (to - from).len() as f64;
        Nanos::from_seconds(missing.max(joining) / self.bytes_per_s)
    }
}

/// The members by zone.
fn zones<const W: usize>(
    ctx: &ProtocolContext<'_>,
    registry: &Registry<W>,
) -> Result<Vec<NodeSet<W>>> {
    let mut sites = registry.sites().to_vec();
    sites.sort_by_key(NodeSet::len);
    let (mut zones, mut left) = (Vec::new(), ctx.members());
    for site in sites {
        zones.extend(Some(site & left).filter(|zone| !zone.is_empty()));
        left -= site;
    }
    match left.first() {
        None => Ok(zones),
        Some(node) => {
            let message = format!("`{}` is in no zone", registry.node_name(node));
            let error = ctx.parameters.error("failure_domain", message);
            Err(error.help("spread the hosts with `zones`, or write failure_domain = \"host\""))
        }
    }
}
