//! The success share of a service that has a path, or a demand on the pool of a load balancer: a
//! server that has failed receives its part of the requests until the load balancer removes it.

use crate::automaton::evaluate::{Count, Set, Share, Test};
use crate::automaton::{Nanos, NodeSet, Registry, SetId};
use crate::protocol::pool::{Forwarding, Members, Pool, Route};
use crate::scenario::{Scenario, ServiceSpec, path};
use crate::sort::Sort;
use crate::world::load::Load;

/// The pools of a model, and the named signals through which a demand may reach them.
#[derive(Default)]
pub(super) struct Pools<const W: usize> {
    pub pools: Vec<Pool<W>>,
    pub named: Vec<(SetId, Set<W>)>,
    /// See [`crate::protocol::Protocol::receivers`].
    pub receivers: Vec<(String, SetId)>,
    visits: Vec<Visit<W>>,
}

/// One tier of a demand.
struct Visit<const W: usize> {
    service: String,
    on: Set<W>,
    /// The share of requests that reach it. Several calls of one request go to the same server.
    share: f64,
}

impl<const W: usize> Pools<W> {
    /// Records the tiers of all demands.
    pub fn record_tiers(&mut self, scenario: &Scenario, load: &Load<W>) {
        for (demand, stream) in load.demands.iter().zip(&load.workload().streams) {
            self.visits.extend(stream.stages.iter().map(|stage| Visit {
                service: scenario.services[demand.service].name.clone(),
                on: load.on(stage).clone(),
                share: stage.serving.calls.min(1.0),
            }));
        }
    }

    /// The servers of a tier, without those whose requests are redispatched.
    pub fn loaded(&self, on: Set<W>) -> Set<W> {
        self.pools.iter().fold(on, |on, pool| match &pool.members {
            Members::Servers {
                forwarding:
                    Forwarding {
                        bypassed: Some(bypassed),
                        ..
                    },
                ..
            } if self.drawn(&on, &[pool.signal]).is_some() => without(on, Set::Signal(*bypassed)),
            _ => on,
        })
    }

    /// The servers of a tier for which a request waits before it is redispatched, and that wait.
    pub fn silent(&self, on: &Set<W>) -> Option<(Set<W>, Nanos)> {
        self.pools.iter().find_map(|pool| {
            let Members::Servers {
                routes, forwarding, ..
            } = &pool.members
            else {
                return None;
            };
            let late = routes
                .iter()
                .flat_map(|route| &route.late)
                .map(|(set, _)| set.clone());
            let parts = vec![
                Set::Fixed(self.drawn(on, &[pool.signal])?),
                Set::Signal(forwarding.bypassed?),
                Set::Join(late.collect()),
            ];
            Some((Set::Meet(parts), forwarding.detour?))
        })
    }

    pub fn receivers_of(&self, system: &str) -> Vec<SetId> {
        self.receivers
            .iter()
            .filter(|(name, _)| name == system)
            .map(|(_, set)| *set)
            .collect()
    }

    /// The share of requests that succeed, if the service has a path or is served by a pool.
    pub fn success(
        &self,
        scenario: &Scenario,
        service: &ServiceSpec,
        up: &Test<W>,
        registry: &Registry<W>,
    ) -> Option<Share<W>> {
        let name = format!("{}.success", path::instance_name(&service.name));
        let of_path = registry.level_named(&name).map(|level| {
            let whole = registry.level_limit(level);
            Share::Ratio(Count::Level(level, whole), Count::Number(whole))
        });
        let followed = followed_balancer(scenario, service);
        let pools = Vec::from_iter(self.pools.iter().filter(|pool| match &pool.members {
            Members::Servers { forwarding, .. } => Some(forwarding.name.as_str()) != followed,
            Members::Instances { .. } => true,
        }));
        let of_pools = match &service.demand {
            Some(demand) => self.of_demand(service, up, &pools, demand.timeout),
            None => self.of_condition(up, of_path.is_some(), scenario.gray.client_timeout),
        };
        // Both may count the same failed server.
        of_path.into_iter().chain(of_pools).reduce(min)
    }

    /// Without a demand, the requests go to the pools that the service needs. A path follows servers itself.
    fn of_condition(&self, up: &Test<W>, has_path: bool, timeout: Nanos) -> Option<Share<W>> {
        let shares = self.pools.iter().filter_map(|pool| {
            let on = match (&pool.members, self.entrance(up, &[pool.signal])) {
                (Members::Servers { .. }, _) if has_path => return None,
                (Members::Servers { entrances, .. }, None) => self
                    .entrance(up, entrances.get(..1)?)
                    .map(|_| Set::Signal(pool.signal))?,
                (_, on) => on?.clone(),
            };
            self.of_pool(pool, up, &on, Some(timeout))
        });
        shares.reduce(min)
    }

    fn of_demand(
        &self,
        service: &ServiceSpec,
        up: &Test<W>,
        pools: &[&Pool<W>],
        timeout: Option<Nanos>,
    ) -> Option<Share<W>> {
        let of_visit = |visit: &Visit<W>| {
            let shares = pools
                .iter()
                .filter_map(|pool| self.of_pool(pool, up, &visit.on, timeout));
            // Several pools of one tier may hold the same failed server.
            let share = shares.reduce(min)?;
            Some(if visit.share < 1.0 {
                Share::Sum(vec![
                    Share::Constant(1.0 - visit.share),
                    product(Share::Constant(visit.share), share),
                ])
            } else {
                share
            })
        };
        let visits = self
            .visits
            .iter()
            .filter(|visit| visit.service == service.name);
        visits.filter_map(of_visit).reduce(product)
    }

    /// The servers that answer over those that get requests, summed over the load balancers in use.
    fn of_pool(
        &self,
        pool: &Pool<W>,
        up: &Test<W>,
        on: &Set<W>,
        timeout: Option<Nanos>,
    ) -> Option<Share<W>> {
        let within = Set::Fixed(self.drawn(on, &[pool.signal])?);
        let (routes, entrances) = match &pool.members {
            Members::Instances { answering, all } => {
                return Some(ratio(answering.clone(), all.clone()));
            }
            Members::Servers {
                routes, entrances, ..
            } => (routes, entrances),
        };
        let entrance = self.entrance(up, entrances);
        let (mut answering, mut all) = (Vec::new(), Vec::new());
        for route in routes {
            let mut is_taken = vec![
                Set::Fixed(NodeSet::single(route.balancer)),
                route.works.clone(),
            ];
            is_taken.extend(entrance.cloned());
            let is_taken = Count::Of(Set::Meet(is_taken));
            let count = |set| Count::Product(Box::new(is_taken.clone()), Box::new(Count::Of(set)));
            let receiving = Set::Join(vec![
                Set::Meet(vec![route.used.clone(), within.clone()]),
                without(on.clone(), Set::Signal(pool.signal)),
            ]);
            answering.push(count(without(receiving.clone(), lost(route, timeout))));
            all.push(count(receiving));
        }
        Some(ratio(Count::Sum(answering), Count::Sum(all)))
    }

    /// The nodes that a set can take from one of these signals, if it takes any.
    fn drawn(&self, set: &Set<W>, signals: &[SetId]) -> Option<NodeSet<W>> {
        let all = Source::Drawn(NodeSet::first_n(64 * W));
        let mut sources = Vec::from_iter(signals.iter().map(|id| (*id, all)));
        // A named signal only reads those before it.
        for (id, definition) in &self.named {
            sources.push((*id, Source::of(definition, &sources)));
        }
        match Source::of(set, &sources) {
            Source::Drawn(nodes) => Some(nodes),
            _ => None,
        }
    }

    /// The load balancers through which `up` says that clients come, such as the one that holds a
    /// virtual IP.
    fn entrance<'t>(&self, up: &'t Test<W>, entrances: &[SetId]) -> Option<&'t Set<W>> {
        match up {
            Test::Any(set) | Test::AtLeast(set, _) => self.drawn(set, entrances).map(|_| set),
            Test::And(parts) => parts.iter().find_map(|part| self.entrance(part, entrances)),
            _ => None,
        }
    }
}

/// The load balancer through which the path of a service follows every request.
fn followed_balancer<'a>(scenario: &'a Scenario, service: &ServiceSpec) -> Option<&'a str> {
    let clients = &scenario.clients_of(service)?.parameters;
    let path = path::Path::read(clients.item(path::KEY), &scenario.protocols).ok()?;
    let (balancer, _) = path.first.balancer?;
    (clients.text_if_any("connections") == Some("new")).then_some(&balancer.name)
}

/// Where the members of a set come from.
#[derive(Clone, Copy)]
enum Source<const W: usize> {
    Fixed(NodeSet<W>),
    /// From the signals in question, at most these. Only fixed nodes narrow them: a server that drops
    /// out of another signal is still in the pool.
    Drawn(NodeSet<W>),
    Other,
}

impl<const W: usize> Source<W> {
    fn of(set: &Set<W>, sources: &[(SetId, Source<W>)]) -> Source<W> {
        use Source::{Drawn, Fixed, Other};
        let of = |part: &Set<W>| Source::of(part, sources);
        let meet = |a, b| match (a, b) {
            (Fixed(a), Fixed(b)) => Fixed(a & b),
            (Drawn(a) | Fixed(a), Drawn(b) | Fixed(b)) => Drawn(a & b),
            (Drawn(nodes), Other) | (Other, Drawn(nodes)) => Drawn(nodes),
            _ => Other,
        };
        let join = |a, b| match (a, b) {
            (Fixed(a), Fixed(b)) => Fixed(a | b),
            (Drawn(a), Drawn(b)) => Drawn(a | b),
            (Drawn(nodes), _) | (_, Drawn(nodes)) => Drawn(nodes),
            _ => Other,
        };
        match set {
            Set::Fixed(nodes) => Fixed(*nodes),
            Set::Signal(id) => {
                let entry = sources.iter().find(|(signal, _)| signal == id);
                entry.map_or(Other, |(_, source)| *source)
            }
            Set::Meet(parts) => {
                // Drawn parts first, so that a fixed one is not lost to a part of neither kind.
                let mut parts = Vec::from_iter(parts.iter().map(of));
                parts.order_by_key(|part| !matches!(part, Drawn(_)));
                parts.into_iter().reduce(meet).unwrap_or(Other)
            }
            Set::Join(parts) => parts.iter().map(of).reduce(join).unwrap_or(Other),
            Set::Without(kept, out) => match (of(kept), of(out)) {
                (Fixed(kept), Fixed(out)) => Fixed(kept - out),
                (Drawn(kept), Fixed(out)) => Drawn(kept - out),
                (Drawn(kept), _) => Drawn(kept),
                _ => Other,
            },
        }
    }
}

/// The servers on which a request fails, or takes longer than its client waits.
fn lost<const W: usize>(route: &Route<W>, timeout: Option<Nanos>) -> Set<W> {
    let late = route.late.iter();
    let too_late =
        late.filter(|(_, delay)| timeout.is_some_and(|timeout| *delay >= timeout.max(Nanos(1))));
    let sets = too_late.map(|(set, _)| set).chain([&route.failing]);
    Set::Join(sets.cloned().collect())
}

/// 1 for an empty pool: `up` and the placement of the demand decide what happens then.
fn ratio<const W: usize>(answering: Count<W>, all: Count<W>) -> Share<W> {
    let is_empty = Count::Difference(Box::new(Count::Number(1)), Box::new(all.clone()));
    let [answering, all] = [answering, all].map(|count| Count::Sum(vec![count, is_empty.clone()]));
    Share::Ratio(answering, all)
}

fn without<const W: usize>(kept: Set<W>, out: Set<W>) -> Set<W> {
    Set::Without(Box::new(kept), Box::new(out))
}

fn min<const W: usize>(a: Share<W>, b: Share<W>) -> Share<W> {
    Share::Least(Box::new(a), Box::new(b))
}

fn product<const W: usize>(a: Share<W>, b: Share<W>) -> Share<W> {
    Share::Product(Box::new(a), Box::new(b))
}
