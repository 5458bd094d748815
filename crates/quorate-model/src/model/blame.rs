//! The part of a service's expression that is false during an outage.

use crate::automaton::evaluate::{Count, Set, Test};
use crate::automaton::{Automaton, NodeSet, Registry, SetId, State};
use crate::grouping::distinct;
use crate::sort::Sort;
use crate::world::sets::union_of;

/// Finds the part of a service's expression to which an outage belongs, whatever the order of its
/// operands.
///
/// Of several parts that are false, the one furthest upstream is the cause: the network before a
/// process, a process before the protocol that reads it. In an intersection such as
/// `vip & web & galera.primary`, an operand with too few members of its own is the cause. If
/// there is none, the smallest operand names the candidates, and the cause is the operand that
/// removes them: a holder of the address without web is web's fault. Where every node of the
/// service is down, that is the cause.
#[derive(Clone, Debug)]
pub struct Blame<const W: usize> {
    /// Upstream first.
    causes: Vec<String>,
    alive: SetId,
    pub(super) members: NodeSet<W>,
    /// The parts of the conjunction.
    parts: Vec<Part<W>>,
}

#[derive(Clone, Debug)]
struct Part<const W: usize> {
    test: Test<W>,
    rule: Rule<W>,
}

#[derive(Clone, Debug)]
enum Rule<const W: usize> {
    /// Operands whose intersection must reach a size, in the order of their causes.
    Meet(Vec<(Set<W>, usize)>, usize),
    /// Any other condition: one cause.
    Whole(usize),
}

/// The cause of an outage in which every node of the service was down.
pub const EVERY_NODE_DOWN: &str = "every node down";

/// For each set, the number of automata that it depends on. A set that is upstream of another
/// has the smaller number.
pub(super) fn depths<const W: usize>(
    registry: &Registry<W>,
    automata: &[Box<dyn Automaton<W>>],
) -> Vec<u32> {
    let mut writers = vec![0u128; registry.set_count()];
    for (index, automaton) in automata.iter().enumerate() {
        for set in automaton.writes() {
            writers[set.0 as usize] |= 1 << index;
        }
    }
    for (set, writers) in writers.iter_mut().enumerate() {
        if *writers == 0 {
            *writers = 1 << registry.set_info(SetId(set as u32)).owner.0;
        }
    }
    let mut upstream: Vec<u128> = automata
        .iter()
        .enumerate()
        .map(|(index, automaton)| {
            let reads = automaton.reads().into_iter();
            reads.fold(1 << index, |all, set| all | writers[set.0 as usize])
        })
        .collect();
    // Transitive closure (Warshall).
    for via in 0..upstream.len() {
        for index in 0..upstream.len() {
            if upstream[index] >> via & 1 == 1 {
                upstream[index] |= upstream[via];
            }
        }
    }
    let depth = |writers: &u128| upstream[writers.trailing_zeros() as usize].count_ones();
    writers.iter().map(depth).collect()
}

impl<const W: usize> Blame<W> {
    /// Prepares the blame of a condition. Signals that were declared first count as upstream.
    pub fn new(test: &Test<W>, registry: &Registry<W>, alive: SetId) -> Blame<W> {
        Blame::upstream_first(test, registry, alive, &[])
    }

    /// Like [`Blame::new`], but orders the causes by the [`depths`] of all sets.
    pub(super) fn upstream_first(
        test: &Test<W>,
        registry: &Registry<W>,
        alive: SetId,
        depths: &[u32],
    ) -> Blame<W> {
        // A part is as far downstream as its last signal; fixed sets of nodes come after all.
        let rank = |signals: &[SetId]| {
            let ranks = signals.iter().map(|id| (depths.get(id.0 as usize), *id));
            (signals.is_empty(), ranks.max())
        };
        let tests = conjuncts(test);
        let mut ranked = Vec::new();
        for test in &tests {
            let Some((operands, _)) = intersection(test) else {
                let mut signals = Vec::new();
                test.signals(&mut signals);
                ranked.push((rank(&signals), describe_test(test, registry)));
                continue;
            };
            for set in operands {
                let mut signals = Vec::new();
                set.signals(&mut signals);
                ranked.push((rank(&signals), describe(set, registry)));
            }
        }
        ranked.order_by(|a, b| a.0.cmp(&b.0));
        let texts = ranked.into_iter().map(|(_, text)| text);
        let causes = distinct(std::iter::once(EVERY_NODE_DOWN.to_owned()).chain(texts));
        let number = |text: String| causes.iter().position(|cause| *cause == text).unwrap_or(0);
        let part = |test: &Test<W>| Part {
            test: test.clone(),
            rule: match intersection(test) {
                None => Rule::Whole(number(describe_test(test, registry))),
                Some((operands, needed)) => {
                    let numbered = |set: &Set<W>| (set.clone(), number(describe(set, registry)));
                    let mut operands: Vec<_> = operands.into_iter().map(numbered).collect();
                    operands.order_by_key(|(_, cause)| *cause);
                    Rule::Meet(operands, needed)
                }
            },
        };
        let parts = tests.into_iter().map(part).collect();
        Blame {
            causes,
            alive,
            members: members_of(test, registry),
            parts,
        }
    }

    /// The names of all causes, by their number.
    pub fn causes(&self) -> &[String] {
        &self.causes
    }

    /// The number of the cause, in a state in which the service is down.
    pub fn cause(&self, state: &State<W>) -> usize {
        self.culprit(state).map_or(0, |(_, cause)| cause)
    }

    /// The false part that is furthest upstream, and its cause; none where every node is down.
    fn culprit(&self, state: &State<W>) -> Option<(&Part<W>, usize)> {
        // A condition on levels alone has no nodes that could be down.
        let has_nodes = !self.members.is_empty();
        if has_nodes && !state.set(self.alive).intersects(self.members) {
            return None;
        }
        let failing = self.parts.iter().filter(|part| !part.test.holds(state));
        let causes = failing.map(|part| match &part.rule {
            Rule::Whole(cause) => (part, *cause),
            Rule::Meet(operands, needed) => {
                let (_, blamed) = narrow(operands, *needed, state);
                let (_, cause) = &operands[blamed];
                (part, *cause)
            }
        });
        causes.min_by_key(|(_, cause)| *cause)
    }

    /// The signals of the part that is to blame, in a state in which the service is down; of
    /// all parts where every node is.
    pub fn missing(&self, state: &State<W>) -> Vec<SetId> {
        let mut signals = Vec::new();
        match self.culprit(state).map(|(part, _)| (part, &part.rule)) {
            None => self
                .parts
                .iter()
                .for_each(|part| part.test.signals(&mut signals)),
            Some((part, Rule::Whole(_))) => part.test.signals(&mut signals),
            Some((_, Rule::Meet(operands, needed))) => {
                let (smallest, blamed) = narrow(operands, *needed, state);
                // The candidates had come through the operands before the one that removed them.
                let first = if smallest == blamed { blamed } else { 0 };
                for index in (first..=blamed).chain([smallest]) {
                    operands[index].0.signals(&mut signals);
                }
            }
        }
        signals.order();
        signals.dedup();
        signals
    }

    /// The nodes that could count towards the part that is to blame, in a state in which the
    /// service is down; towards any part where every node is.
    #[doc(hidden)]
    pub fn candidates(&self, state: &State<W>, registry: &Registry<W>) -> NodeSet<W> {
        let counted = |part: &Part<W>| counted_by(&part.test, registry);
        match self.culprit(state) {
            Some((part, _)) => counted(part),
            None => union_of(&self.parts, counted),
        }
    }

    /// The nodes that are up. With the signals of the service this is all that the
    /// cause depends on.
    pub fn alive(&self) -> SetId {
        self.alive
    }
}

/// In an intersection that is too small: the operand that names the candidates, and the one to
/// blame.
fn narrow<const W: usize>(
    operands: &[(Set<W>, usize)],
    needed: usize,
    state: &State<W>,
) -> (usize, usize) {
    let (mut smallest, mut min_size) = (0, usize::MAX);
    for (index, (set, _)) in operands.iter().enumerate() {
        if matches!(set, Set::Fixed(_)) {
            continue;
        }
        let size = set.value(state).len();
        if size < needed {
            return (index, index);
        }
        if size <= min_size {
            (smallest, min_size) = (index, size);
        }
    }
    let (smallest_set, _) = &operands[smallest];
    let mut candidates = smallest_set.value(state);
    let blamed = operands.iter().position(|(set, _)| {
        candidates &= set.value(state);
        candidates.len() < needed
    });
    (smallest, blamed.unwrap_or(smallest))
}

/// The nodes that a test can count.
fn counted_by<const W: usize>(test: &Test<W>, registry: &Registry<W>) -> NodeSet<W> {
    match test {
        Test::Any(set) | Test::Holds(set, _) if set.is_external(registry) => NodeSet::EMPTY,
        Test::Any(set) | Test::AtLeast(set, _) => set.domain(registry),
        Test::Holds(_, nodes) => *nodes,
        Test::And(parts) | Test::Or(parts) => union_of(parts, |part| counted_by(part, registry)),
        Test::Constant(_) | Test::Compare(..) | Test::Not(_) => members_of(test, registry),
    }
}

/// The nodes that can be in a signal of a test, apart from the signals of external services.
fn members_of<const W: usize>(test: &Test<W>, registry: &Registry<W>) -> NodeSet<W> {
    let mut signals = Vec::new();
    test.signals(&mut signals);
    signals.retain(|id| !registry.is_external(*id));
    union_of(signals, |id| registry.set_info(id).domain)
}

fn conjuncts<const W: usize>(test: &Test<W>) -> Vec<&Test<W>> {
    match test {
        Test::And(parts) => parts.iter().flat_map(conjuncts).collect(),
        other => vec![other],
    }
}

/// The operands of a test of the size of an intersection, and the size that it needs.
fn intersection<const W: usize>(test: &Test<W>) -> Option<(Vec<&Set<W>>, usize)> {
    fn operands<const W: usize>(set: &Set<W>) -> Vec<&Set<W>> {
        match set {
            Set::Meet(parts) => parts.iter().flat_map(operands).collect(),
            other => vec![other],
        }
    }
    match test {
        Test::Any(set) => Some((operands(set), 1)),
        Test::AtLeast(set, needed) => Some((operands(set), *needed)),
        _ => None,
    }
}

/// The text of a compiled set.
pub fn describe<const W: usize>(set: &Set<W>, registry: &Registry<W>) -> String {
    let text = |part: &Set<W>| describe(part, registry);
    match set {
        Set::Signal(id) => registry.set_info(*id).name.clone(),
        Set::Fixed(nodes) => {
            let names: Vec<_> = nodes.iter().map(|node| registry.node_name(node)).collect();
            format!("{{{}}}", names.join(", "))
        }
        Set::Meet(parts) => format!("({})", join(parts, text, " & ")),
        Set::Join(parts) => format!("({})", join(parts, text, " | ")),
        Set::Without(a, b) => format!("({} - {})", text(a), text(b)),
    }
}

fn join<T>(parts: &[T], text: impl Fn(&T) -> String, sign: &str) -> String {
    Vec::from_iter(parts.iter().map(text)).join(sign)
}

fn describe_test<const W: usize>(test: &Test<W>, registry: &Registry<W>) -> String {
    let text = |part: &Test<W>| describe_test(part, registry);
    match test {
        Test::Holds(set, _) => format!("all({})", describe(set, registry)),
        Test::Any(set) => format!("any({})", describe(set, registry)),
        Test::AtLeast(set, needed) => format!("count({}) >= {needed}", describe(set, registry)),
        Test::Or(parts) => join(parts, text, " or "),
        Test::And(parts) => {
            format!("({})", join(parts, text, " and "))
        }
        Test::Not(part) if matches!(**part, Test::Or(_)) => {
            format!("not ({})", text(part))
        }
        Test::Not(part) => format!("not {}", text(part)),
        Test::Compare(left, comparison, right) => format!(
            "{} {} {}",
            describe_count(left, registry),
            comparison.sign(),
            describe_count(right, registry)
        ),
        Test::Constant(_) => "never up".to_owned(),
    }
}

fn describe_count<const W: usize>(count: &Count<W>, registry: &Registry<W>) -> String {
    let text = |part: &Count<W>| describe_count(part, registry);
    match count {
        Count::Of(set) => format!("count({})", describe(set, registry)),
        Count::Level(level, _) => {
            format!("level({})", registry.set_info(level.changed).name)
        }
        Count::If(test) => format!("if({})", describe_test(test, registry)),
        Count::Sum(parts) => join(parts, text, " + "),
        Count::Product(a, b) => format!("{} * {}", text(a), text(b)),
        Count::Difference(a, b) => format!("{} - {}", text(a), text(b)),
        Count::Greatest(a, b) => format!("max({}, {})", text(a), text(b)),
        Count::Least(a, b) => format!("min({}, {})", text(a), text(b)),
        Count::Number(value) => value.to_string(),
    }
}
