//! One step of the transition function, as an automaton sees it.

use super::evaluate::{Set, Test};
use super::{
    Command, Counter, Delay, DistributionId, Level, Nanos, Node, NodeSet, Probability, SetId,
    State, StreamId, Timer,
};

/// The subscribers of a set: one bit for each automaton, and two for each measure (service or
/// tally).
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Interest {
    /// Automata to run again.
    pub automata: u128,
    /// Services and tallies to evaluate again.
    pub measures: u64,
    /// Services whose cause attribution must be updated if they are down.
    pub blames: u64,
}

/// Marks for the failover statistics. A failover lasts from a fault until the surviving nodes
/// restore the service, with no return in between.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Mark {
    /// Something broke or was taken away.
    Fault,
    /// The failed part is back (a repair, a restart in place, a reconnected cable), or an operator
    /// has acted. The automaton that restores it sets the mark, once.
    ///
    /// Reactions to a failure are not returns: an election, a promotion, a start on another node, a
    /// client that reconnects. Nor are the consequences of a return, such as a member that rejoins.
    Return,
}

impl Mark {
    /// Another name of [`Mark::Return`].
    #[allow(non_upper_case_globals)]
    pub const Restore: Mark = Mark::Return;
}

/// The engine's side of a step. Simulation samples delays and choices, the Markov solver treats
/// them as rates, and the search tries each alternative.
pub trait Driver {
    /// Arms or re-arms a timer, with its delay drawn from `stream`.
    fn arm(&mut self, timer: Timer, delay: Delay, stream: StreamId);
    /// Fast path of [`arm`](Driver::arm) for the most common kind of delay.
    #[inline]
    fn arm_drawn(&mut self, timer: Timer, delay: DistributionId, stream: StreamId) {
        self.arm(timer, Delay::Drawn(delay), stream);
    }
    /// Stops a timer.
    fn cancel(&mut self, timer: Timer);
    /// Sets the rate multiplier of an armed timer: its remaining time is divided by `factor`. At 0
    /// the timer is suspended but stays armed. Arming resets the multiplier to 1.
    fn pace(&mut self, timer: Timer, factor: f64);
    /// Whether the timer is running. One that has just fired is not.
    fn is_armed(&self, timer: Timer) -> bool;
    /// The index of one of `weights` (not all zero, none negative).
    fn choose(&mut self, stream: StreamId, weights: &[f64]) -> usize;
    /// Chooses `wanted` of `all` indices uniformly. An exhaustive engine overrides this to visit
    /// each combination once, not once per order.
    fn choose_some(&mut self, stream: StreamId, all: usize, wanted: usize) -> Vec<usize> {
        let mut left: Vec<usize> = (0..all).collect();
        (0..wanted.min(all))
            .map(|_| {
                let even = vec![1.0; left.len()];
                left.remove(self.choose(stream, &even))
            })
            .collect()
    }
}

/// The effects of a step that the engine has to follow up.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
pub struct Disturbance {
    /// Services and tallies to be read again, one bit each.
    pub measures: u64,
    /// Services to be read again if they are down.
    pub blames: u64,
    /// Rare effects, packed: the number of returns in the lower half, then the flags below, then
    /// the automaton that did not stabilise.
    marks: u64,
    /// The automata that had to react, one bit each, modulo 64.
    woken: u64,
}

// The flags of `Disturbance::marks`. `SELF_RECOVERY` stops the counting of returns.
const FAULT: u64 = 1 << 32;
const PLANNED: u64 = FAULT << 1;
const RUNAWAY: u64 = FAULT << 2;
const SELF_RECOVERY: u64 = FAULT << 3;
const AUTOMATON_SHIFT: u32 = 48;

impl Disturbance {
    /// The number of returns, see [`Mark::Return`].
    #[inline]
    pub fn restorations(&self) -> u32 {
        self.marks as u32
    }

    /// Whether the step has effects other than measures and returns.
    #[inline]
    pub fn is_marked(&self) -> bool {
        self.marks >= FAULT
    }

    /// Whether the step contains a fault, see [`Mark::Fault`].
    #[inline]
    pub fn fault(&self) -> bool {
        self.marks & FAULT != 0
    }

    /// Whether the step is planned work, whose stops do not count as faults.
    #[inline]
    pub fn planned(&self) -> bool {
        self.marks & PLANNED != 0
    }

    /// The automaton that was still reacting when the limit was reached.
    #[inline]
    pub fn runaway(&self) -> Option<u8> {
        (self.marks & RUNAWAY != 0).then_some((self.marks >> AUTOMATON_SHIFT) as u8)
    }

    /// Adds the effects of a later call within the same step.
    #[inline]
    #[doc(hidden)]
    pub fn join(&mut self, mut later: Disturbance) {
        self.measures |= later.measures;
        self.blames |= later.blames;
        // As in `mark`: `PLANNED`, shifted down, masks `FAULT`.
        later.marks &= !(FAULT & self.marks >> 1);
        let returns = u64::from(later.restorations());
        self.marks += returns * u64::from(self.marks & SELF_RECOVERY == 0);
        self.marks |= later.marks - returns;
    }

    /// An automaton has to react to this step.
    #[inline]
    #[doc(hidden)]
    pub fn wake(&mut self, automaton: usize) {
        self.woken |= 1 << (automaton % 64);
    }

    /// The automata that had to react, one bit each, modulo 64.
    #[inline]
    #[doc(hidden)]
    pub fn woken(&self) -> u64 {
        self.woken
    }

    #[inline]
    fn plan(&mut self) {
        self.marks |= PLANNED;
    }

    #[inline]
    fn act_by_itself(&mut self) {
        self.marks |= SELF_RECOVERY;
    }

    #[doc(hidden)]
    pub fn run_away(&mut self, automaton: u8) {
        self.marks |= RUNAWAY | u64::from(automaton) << AUTOMATON_SHIFT;
    }

    #[inline]
    fn mark(&mut self, mark: Mark) {
        match mark {
            // `PLANNED` is the next bit, so the shift masks `FAULT` in a planned step.
            Mark::Fault => self.marks |= FAULT & !(self.marks >> 1),
            Mark::Return => self.marks += u64::from(self.marks & SELF_RECOVERY == 0),
        }
    }
}

/// The access sets of all automata, checked on every access in debug builds. An automaton that
/// reads or writes an undeclared set would miss its changes, and slicing the model for one service
/// would drop a dependency. Each counter and timer has a single owner.
#[derive(Clone, Debug, Default)]
pub struct Rights {
    /// The automata that write each set or name it in [`Automaton::reads`](super::Automaton::reads),
    /// one bit each.
    pub readers: Vec<u128>,
    /// The automata that write each set.
    pub authors: Vec<u128>,
    /// The automaton of each counter.
    pub counters: Vec<u32>,
    /// The automaton of each timer.
    pub timers: Vec<u32>,
    /// The names of the sets.
    pub sets: Vec<String>,
    /// The names of the automata.
    pub automata: Vec<String>,
}

impl Rights {
    /// Panics if the automaton has not declared that it reads the set.
    #[inline]
    pub fn check(&self, automaton: usize, set: SetId) {
        if self.readers[set.0 as usize] >> automaton & 1 == 0 {
            self.undeclared(automaton, set, "reads");
        }
    }

    /// Panics if the automaton has not declared that it writes the set.
    #[inline]
    pub fn check_write(&self, automaton: usize, set: SetId) {
        if self.authors[set.0 as usize] >> automaton & 1 == 0 {
            self.undeclared(automaton, set, "writes");
        }
    }

    #[cold]
    fn undeclared(&self, automaton: usize, set: SetId, access: &str) -> ! {
        let (automaton, set) = (&self.automata[automaton], &self.sets[set.0 as usize]);
        panic!("`{automaton}` {access} `{set}`, which its {access}() does not name")
    }

    /// Panics if the counter or timer belongs to another automaton.
    #[inline]
    pub fn check_owner(&self, automaton: usize, owners: &[u32], index: u32) {
        let owner = owners[index as usize] as usize;
        assert!(
            owner == automaton,
            "`{}` uses a counter or a timer of `{}`",
            self.automata[automaton],
            self.automata[owner]
        );
    }
}

/// The view that an automaton has of the state while it makes its step.
pub struct Step<'a, const W: usize> {
    state: &'a mut State<W>,
    interest: &'a [Interest],
    driver: &'a mut dyn Driver,
    /// The stream of the running automaton's choices.
    choice_stream: StreamId,
    /// The running automaton and the access sets, in debug builds.
    #[cfg(debug_assertions)]
    running: Option<(usize, &'a Rights)>,
    /// Automata that have to react, one bit each.
    #[doc(hidden)]
    pub pending: u128,
    /// The effects of the step so far.
    #[doc(hidden)]
    pub disturbance: Disturbance,
    /// Commands that were issued and not yet delivered; rarely any.
    #[doc(hidden)]
    pub orders: Option<Vec<Command<W>>>,
}

impl<'a, const W: usize> Step<'a, W> {
    /// A fresh step; `interest` has one entry for each set of the model.
    pub fn new(
        state: &'a mut State<W>,
        interest: &'a [Interest],
        driver: &'a mut dyn Driver,
    ) -> Self {
        Step {
            state,
            interest,
            driver,
            choice_stream: StreamId::of_timer(Timer(0)),
            #[cfg(debug_assertions)]
            running: None,
            pending: 0,
            disturbance: Disturbance::default(),
            orders: None,
        }
    }

    /// Switches to the automaton with this index and its choice stream.
    #[inline]
    #[doc(hidden)]
    pub fn run(&mut self, _automaton: usize, choices: StreamId, _rights: &'a Rights) {
        self.choice_stream = choices;
        #[cfg(debug_assertions)]
        {
            self.running = Some((_automaton, _rights));
        }
    }

    /// Checks an access of the running automaton, in debug builds.
    #[inline]
    fn check_access(&self, _check: impl FnOnce(&Rights, usize)) {
        #[cfg(debug_assertions)]
        if let Some((automaton, rights)) = self.running {
            _check(rights, automaton);
        }
    }

    #[inline]
    fn check_read(&self, id: SetId) {
        self.check_access(|rights, automaton| rights.check(automaton, id));
    }

    #[inline]
    fn check_write(&self, id: SetId) {
        self.check_access(|rights, automaton| rights.check_write(automaton, id));
    }

    #[inline]
    fn check_counter(&self, id: Counter) {
        self.check_access(|rights, automaton| {
            rights.check_owner(automaton, &rights.counters, id.0)
        });
    }

    #[inline]
    fn check_timer(&self, timer: Timer) {
        self.check_access(|rights, automaton| {
            rights.check_owner(automaton, &rights.timers, timer.0)
        });
    }

    #[inline]
    fn check_reads(&self, _signals: impl Fn(&mut Vec<SetId>)) {
        #[cfg(debug_assertions)]
        if self.running.is_some() {
            let mut signals = Vec::new();
            _signals(&mut signals);
            signals.into_iter().for_each(|id| self.check_read(id));
        }
    }

    /// The state as it is now.
    pub fn state(&self) -> &State<W> {
        self.state
    }

    /// The value of a set expression of the scenario.
    #[inline]
    pub fn value(&self, set: &Set<W>) -> NodeSet<W> {
        self.check_reads(|signals| set.signals(signals));
        set.value(self.state)
    }

    /// Whether a condition of the scenario holds.
    #[inline]
    pub fn holds(&self, test: &Test<W>) -> bool {
        self.check_reads(|signals| test.signals(signals));
        test.holds(self.state)
    }

    /// The value of a node set variable.
    #[inline]
    pub fn get(&self, id: SetId) -> NodeSet<W> {
        self.check_read(id);
        self.state.set(id)
    }

    /// Whether the node is in the set.
    #[inline]
    pub fn has(&self, id: SetId, node: Node) -> bool {
        self.check_read(id);
        self.state.has(id, node)
    }

    /// Writes a node set variable; its readers run again if it changed.
    #[inline]
    pub fn put(&mut self, id: SetId, value: NodeSet<W>) {
        if W == 1 {
            self.replace(id, &value)
        } else {
            self.replace_wide(id, &value)
        }
    }

    #[inline(always)]
    fn replace(&mut self, id: SetId, value: &NodeSet<W>) {
        self.check_write(id);
        let slot = &mut self.state.sets[id.0 as usize];
        if slot != value {
            *slot = *value;
            self.has_changed(id);
        }
    }

    // Not inlined: unrolling 16 words at each use would bloat the binary.
    #[inline(never)]
    fn replace_wide(&mut self, id: SetId, value: &NodeSet<W>) {
        self.replace(id, value);
    }

    /// Schedules the readers of a set.
    #[inline]
    fn has_changed(&mut self, id: SetId) {
        let interest = &self.interest[id.0 as usize];
        self.pending |= interest.automata;
        self.disturbance.measures |= interest.measures;
        self.disturbance.blames |= interest.blames;
    }

    /// Writes a private node set; no reader is scheduled.
    #[inline]
    pub fn put_private(&mut self, id: SetId, value: NodeSet<W>) {
        self.check_write(id);
        self.state.sets[id.0 as usize] = value;
    }

    /// Adds a node to a private set.
    #[inline]
    pub fn insert_private(&mut self, id: SetId, node: Node) {
        self.check_write(id);
        self.state.sets[id.0 as usize].insert(node);
    }

    /// Removes a node from a private set.
    #[inline]
    pub fn remove_private(&mut self, id: SetId, node: Node) {
        self.check_write(id);
        self.state.sets[id.0 as usize].remove(node);
    }

    /// Adds a node to a set.
    #[inline]
    pub fn insert(&mut self, id: SetId, node: Node) {
        self.check_write(id);
        let slot = &mut self.state.sets[id.0 as usize];
        if !slot.contains(node) {
            slot.insert(node);
            self.has_changed(id);
        }
    }

    /// Takes a node out of a set.
    #[inline]
    pub fn remove(&mut self, id: SetId, node: Node) {
        self.check_write(id);
        let slot = &mut self.state.sets[id.0 as usize];
        if slot.contains(node) {
            slot.remove(node);
            self.has_changed(id);
        }
    }

    /// Adds nodes to a set.
    #[inline(never)]
    pub fn insert_all(&mut self, id: SetId, nodes: NodeSet<W>) {
        self.put(id, self.get(id) | nodes);
    }

    /// Takes nodes out of a set.
    #[inline(never)]
    pub fn remove_all(&mut self, id: SetId, nodes: NodeSet<W>) {
        self.put(id, self.get(id) - nodes);
    }

    /// Takes all but these nodes out of a set.
    #[inline(never)]
    pub fn retain(&mut self, id: SetId, nodes: NodeSet<W>) {
        self.put(id, self.get(id) & nodes);
    }

    /// Puts a node into a set or takes it out.
    #[inline]
    pub fn assign(&mut self, id: SetId, node: Node, member: bool) {
        if member {
            self.insert(id, node);
        } else {
            self.remove(id, node);
        }
    }

    /// The value of a counter.
    #[inline]
    pub fn count(&self, id: Counter) -> u64 {
        self.check_counter(id);
        self.state.counter(id)
    }

    /// Writes a counter. Counters are private, so no reader is scheduled.
    #[inline]
    pub fn set_count(&mut self, id: Counter, value: u64) {
        self.check_counter(id);
        self.state.counters[id.0 as usize] = value;
    }

    /// The value of a level.
    #[inline]
    pub fn level(&self, level: Level) -> u64 {
        self.check_read(level.changed);
        self.state.counter(level.counter)
    }

    /// Writes a level; its readers run again if it changed.
    #[inline]
    pub fn put_level(&mut self, level: Level, value: u64) {
        self.check_write(level.changed);
        let slot = &mut self.state.counters[level.counter.0 as usize];
        if *slot != value {
            *slot = value;
            self.has_changed(level.changed);
        }
    }

    /// Whether the timer is running.
    #[inline]
    pub fn is_armed(&self, timer: Timer) -> bool {
        self.check_timer(timer);
        self.driver.is_armed(timer)
    }

    /// Starts a timer (again), with a delay drawn from the timer's own stream.
    #[inline]
    pub fn arm(&mut self, timer: Timer, delay: Delay) {
        self.arm_from(timer, &delay, StreamId::of_timer(timer));
    }

    /// Starts a timer (again), with a delay drawn from the given stream.
    #[inline]
    // By reference, because copying the delay would cost as much as the call.
    pub fn arm_from(&mut self, timer: Timer, delay: &Delay, stream: StreamId) {
        self.check_timer(timer);
        match delay {
            Delay::Drawn(id) => self.driver.arm_drawn(timer, *id, stream),
            other => self.driver.arm(timer, *other, stream),
        }
    }

    /// Stops a timer; does nothing where it is not running.
    #[inline]
    pub fn cancel(&mut self, timer: Timer) {
        self.check_timer(timer);
        self.driver.cancel(timer);
    }

    /// Sets the rate multiplier (finite, not negative) of an armed timer, which keeps its age: 0
    /// suspends it, 1 is normal. Has no effect on a timer that is not armed. Arming resets it to 1.
    pub fn pace(&mut self, timer: Timer, factor: f64) {
        self.check_timer(timer);
        self.driver.pace(timer, factor);
    }

    /// Whether random failures are enabled. Under a fault script they are not, and a timer of class
    /// [`Chance`](super::TimerClass::Chance) such as `spontaneous` does not start.
    pub fn chance_has_a_say(&mut self, spontaneous: Timer) -> bool {
        self.arm(spontaneous, Delay::Fixed(Nanos::ZERO));
        let runs = self.is_armed(spontaneous);
        self.cancel(spontaneous);
        runs
    }

    /// Records a fault or a return, see [`Mark`].
    #[inline]
    pub fn mark(&mut self, mark: Mark) {
        self.disturbance.mark(mark);
    }

    /// Marks the step as planned work, so that what it stops does not count as a fault.
    pub fn plan(&mut self) {
        self.disturbance.plan();
    }

    /// Marks the step as the system undoing its own action, such as powering on a fenced node. That
    /// does not count as a return.
    pub fn act_by_itself(&mut self) {
        self.disturbance.act_by_itself();
    }

    /// Issues a command. Subscribers handle it before anything else happens.
    pub fn order(&mut self, command: Command<W>) {
        self.orders.get_or_insert_default().push(command);
    }

    /// Makes a weighted random choice and returns its index.
    pub fn choose(&mut self, weights: &[f64]) -> usize {
        self.driver.choose(self.choice_stream, weights)
    }

    /// Chooses `wanted` of `all` indices uniformly at random.
    pub fn choose_some(&mut self, all: usize, wanted: usize) -> Vec<usize> {
        self.driver.choose_some(self.choice_stream, all, wanted)
    }

    /// True with the given probability (0 to 1).
    pub fn chance(&mut self, probability: f64) -> bool {
        if probability <= 0.0 {
            return false;
        }
        probability >= 1.0 || self.choose(&[probability, 1.0 - probability]) == 0
    }

    /// Like [`Self::chance`], for a registered probability.
    #[doc(hidden)]
    pub fn happens(&mut self, probability: Probability) -> bool {
        let value = probability.value;
        if value <= 0.0 {
            return false;
        }
        let stream = self.choice_stream.deciding(probability);
        value >= 1.0 || self.driver.choose(stream, &[value, 1.0 - value]) == 0
    }
}

/// The name of [`Driver`] in earlier releases.
#[doc(hidden)]
pub use Driver as Reader;
#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn disturbance_flags_and_counters_are_independent() {
        let mut disturbance = Disturbance::default();
        disturbance.mark(Mark::Return);
        disturbance.mark(Mark::Return);
        assert!(!disturbance.is_marked());
        assert_eq!(disturbance.restorations(), 2);
        disturbance.mark(Mark::Fault);
        disturbance.mark(Mark::Fault);
        assert!(disturbance.is_marked() && disturbance.fault() && !disturbance.planned());
        assert_eq!(disturbance.runaway(), None);
        disturbance.run_away(127);
        assert_eq!(disturbance.runaway(), Some(127));
        assert_eq!(disturbance.restorations(), 2);
    }

    #[test]
    fn undoing_an_automatic_action_is_not_counted_as_a_restoration() {
        let mut disturbance = Disturbance::default();
        disturbance.act_by_itself();
        disturbance.mark(Mark::Return);
        disturbance.mark(Mark::Fault);
        assert_eq!(disturbance.restorations(), 0);
        assert!(disturbance.fault() && !disturbance.planned());
        assert_eq!(disturbance.runaway(), None);
    }

    #[test]
    fn joined_disturbances_equal_those_of_a_single_step() {
        let acts: [fn(&mut Disturbance); 4] = [
            |effects| effects.mark(Mark::Fault),
            |effects| effects.mark(Mark::Return),
            Disturbance::plan,
            Disturbance::act_by_itself,
        ];
        for code in 0..256 {
            let (mut whole, mut halves) = (Disturbance::default(), [Disturbance::default(); 2]);
            for index in 0..4 {
                let act = acts[code >> (2 * index) & 3];
                act(&mut whole);
                act(&mut halves[index / 2]);
            }
            let [mut joined, later] = halves;
            joined.join(later);
            assert_eq!(joined, whole);
        }
    }

    #[test]
    fn planned_work_is_not_a_fault() {
        let mut disturbance = Disturbance::default();
        disturbance.plan();
        disturbance.mark(Mark::Fault);
        assert!(disturbance.planned() && !disturbance.fault());
        assert_eq!(disturbance.runaway(), None);
    }
}
