//! Code as it was written against commit c0baf6f.

use quorate::automaton::{Automaton, Command, Node, NodeCommand, NodeSet, SetId, Step, Timer};
use quorate::engine::changes::{What, Writer};
use quorate::engine::play::Player;
use quorate::engine::replay::Plan;
use quorate::model::{Model, build};
use quorate::protocol::{CATALOGUE, Protocol};
use quorate::scenario::{NoFiles, Scenario, faults, read};

/// Has `obey` but no `hears`, which came later.
struct Listener;

impl Automaton<1> for Listener {
    fn name(&self) -> &str {
        "listener"
    }
    fn reads(&self) -> Vec<SetId> {
        Vec::new()
    }
    fn begin(&self, _: &mut Step<'_, 1>) {}
    fn react(&self, _: &mut Step<'_, 1>) {}
    fn fire(&self, _: Timer, _: &mut Step<'_, 1>) {}
    fn obey(&self, _: &Command<1>, _: &mut Step<'_, 1>) {}
}

impl Protocol<1> for Listener {
    fn into_automaton(self: Box<Self>) -> Box<dyn Automaton<1>> {
        self
    }
}

fn scenario(text: &str) -> Scenario {
    let around = read::Surroundings {
        files: &NoFiles,
        catalogue: CATALOGUE,
        profile: None,
        overrides: &[],
    };
    read::scenario("published.toml", text, &around).expect("a scenario")
}

#[test]
fn an_automaton_without_hears_receives_every_command() {
    let protocol: Box<dyn Protocol<1>> = Box::new(Listener);
    let automaton = protocol.into_automaton();
    let node = NodeSet::single(Node(0));
    let for_another = Command::Operator {
        protocol: "another".to_owned(),
        action: "bootstrap".to_owned(),
        nodes: node,
    };
    let power_off = Command::Nodes(NodeCommand::PowerOff, node);
    for command in [power_off, Command::Heal(node), for_another] {
        assert!(automaton.hears(&command), "{command:?}");
    }
}

#[test]
fn a_fault_has_its_text_and_its_line_in_the_timeline() {
    let scenario = scenario(
        "schema = 1\nname = \"pair\"\n[[node]]\nname = \"n\"\ncount = 2\n\
         [service.s]\nup = \"any(node.up)\"\n",
    );
    let model: Model<1> = build::model(&scenario, &NoFiles).expect("a model");
    let script = "until = \"1min\"\n[[fault]]\nat = \"1s\"\ndo = \"power_off\"\nnodes = [\"n1\"]\n";
    let script = faults::script("faults.toml", script).expect("a script");
    let plan = Plan::new(&script, &model, &scenario).expect("a plan");
    assert_eq!(plan.fault_text(0), "power off n1");

    let mut player = Player::new(&model, false, 1000);
    player.begin(1, 0).expect("begins");
    let mut writer = Writer::default();
    writer.fault(&player, 0);
    assert_eq!(writer.changes[0].what, What::Fault(0));
}

#[test]
fn the_constants_for_static_models_match_the_notes_of_results() {
    use quorate::diagnostic::Diagnostic;
    use quorate::runner::outcome::{ARITHMETIC, REPEATED, is_of_arithmetic};
    for (code, constant) in [
        ("static-model", ARITHMETIC),
        ("declared-static-model", REPEATED),
    ] {
        let note = Diagnostic::note(code).to_string();
        assert_eq!(note, constant);
        assert!(is_of_arithmetic(&note));
    }
}
