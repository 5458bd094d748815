use super::*;
use crate::automaton::Nanos;
use crate::engine::clock::Clock;
use crate::model::build;
use crate::protocol::CATALOGUE;
use crate::scenario::{NoFiles, read};

const MONTHLY_REBOOT: &str = r#"
[maintenance.reboot]
every = "30d"
do = "reboot"
takes = "1min"
"#;

/// A model with these tables and one service.
fn model<const W: usize>(tables: &str) -> Model<W> {
    let context = read::ReadContext {
        files: &NoFiles,
        catalogue: CATALOGUE,
        profile: None,
        overrides: &[],
    };
    let text = format!("schema = 1\nname = 'x'\n{tables}\n[service.s]\nup = 'any(node.up)'");
    let scenario = read::scenario("x.toml", &text, &context).expect("a scenario");
    build::model(&scenario, &NoFiles).expect("a model")
}

fn servers(count: usize, mtbf: &str) -> String {
    format!("[[node]]\nname = 'server'\ncount = {count}\nmtbf = '{mtbf}'\nmttr = '1h'\n")
}

/// A bare event loop, with or without a cache.
struct Run<'m, const W: usize> {
    model: &'m Model<W>,
    state: State<W>,
    clock: Clock,
    cache: Option<Box<CallCache<W>>>,
}

impl<'m, const W: usize> Run<'m, W> {
    fn new(model: &'m Model<W>, mut cache: Option<Box<CallCache<W>>>) -> Self {
        let mut state = model.registry().blank_state();
        let mut clock = Clock::new(model.registry(), true);
        clock.streams.seed(1, 0);
        model.step(&mut state, Cause::Begin, &mut clock);
        if let Some(cache) = &mut cache {
            cache.synchronise(model, &state, &clock);
        }
        Run {
            model,
            state,
            clock,
            cache,
        }
    }

    fn until(&mut self, years: f64) -> &State<W> {
        let end = Nanos::from_seconds(years * Nanos::SECONDS_PER_YEAR);
        while let Some((time, timer)) = self.clock.queue.peek_before(end) {
            self.clock.queue.begin_event(time, timer);
            self.clock.queue.pop_firing(timer);
            let cache = self.cache.as_deref_mut();
            CallCache::fire(cache, self.model, &mut self.state, &mut self.clock, timer);
            self.clock.queue.end_event();
        }
        &self.state
    }

    fn cache(&self) -> &CallCache<W> {
        self.cache.as_deref().expect("it is memoised")
    }
}

/// Checks that later rounds add nothing to the cache, and are still counted.
fn rounds_are_recorded_once<const W: usize>(nodes: usize) {
    let model = model::<W>(&(servers(nodes, "1000000y") + MONTHLY_REBOOT));
    let mut run = Run::new(&model, CallCache::new(&model));
    run.until(1.0);
    let bytes = run.cache().table.bytes();
    let state = run.until(10.0).clone();
    assert_eq!(run.cache().table.bytes(), bytes);
    assert!(state.counter(model.rounds()[0].1.completed) >= 120);
    assert!(state == *Run::new(&model, None).until(10.0));
}

#[test]
fn maintenance_rounds_are_recorded_once() {
    rounds_are_recorded_once::<1>(3);
}

#[test]
fn calls_are_memoised_above_64_nodes() {
    rounds_are_recorded_once::<16>(70);
}

#[test]
fn wide_sets_keep_their_values_and_fingerprints_under_failures() {
    let model = model::<16>(&(servers(150, "100d") + MONTHLY_REBOOT));
    let mut cached = Run::new(&model, CallCache::new(&model));
    let mut plain = Run::new(&model, None);
    for hundredths in 1..100 {
        let years = f64::from(hundredths) / 100.0;
        assert!(cached.until(years) == plain.until(years));
        let mut fresh = Views::new(&model);
        fresh.synchronise(&model, &cached.state, &cached.clock);
        assert_eq!(cached.cache().views.fingerprints, fresh.fingerprints);
    }
}

#[test]
fn a_command_is_interned_once() {
    use crate::automaton::{Command, Node, NodeCommand};
    let (model, mut commands) = (model::<1>(&servers(2, "1y")), Commands::default());
    let [first, other, again] = [0, 1, 0].map(|node| {
        let command = Command::Nodes(NodeCommand::Stop, NodeSet::single(Node(node)));
        commands.intern(&command, &model)
    });
    assert!(Arc::ptr_eq(&first, &again) && first.command != other.command);
}
