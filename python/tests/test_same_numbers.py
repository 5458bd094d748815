"""The numbers are those of the program, to the last digit."""

import pytest
import quorate
from conftest import ROOT, bare

DESIGN = "@full-copy/2-node"


def test_run_with_the_engine_that_suits(program, file):
    assert quorate.run(file).raw == bare(program("run", file))


@pytest.mark.parametrize("engine", ["simulate", "rare", "solve"])
def test_run_with_each_engine(program, file, engine):
    found = quorate.run(file, engine=engine, seed=7)
    assert found.raw == bare(program("run", file, "--engine", engine, "--seed", "7"))


def test_run_with_all_options(program):
    repair = {"dist": "exponential", "mean": "2h"}
    set_ = {"galera.evs.suspect_timeout": "3s", "node.server.repair": repair}
    with pytest.warns(quorate.QuorateWarning, match="`coverage` of the profile"):
        found = quorate.run(DESIGN, set=set_, profile="small-server-room", replications=40, seed=3)
    arguments = ["--replications", "40", "--seed", "3", "--profile", "small-server-room"]
    arguments += ["--set", "galera.evs.suspect_timeout=3s"]
    arguments += ["--set", 'node.server.repair={ "dist" = "exponential", "mean" = "2h" }']
    assert found.raw == bare(program("run", DESIGN, *arguments))


def test_run_to_a_precision(program, file):
    found = quorate.run(file, rel_err="2%", engine="simulate")
    told = program("run", file, "--rel-err", "2%", "--engine", "simulate")
    assert found.raw == bare(told)
    assert found.replications > 200


@pytest.mark.parametrize(
    ("options", "flags"),
    [
        ({"effort": "quick"}, "--effort quick"),
        ({"years": 50, "horizon": "2y"}, "--years 50 --horizon 2y"),
        ({"horizon": 86_400, "replications": 5}, "--horizon 1d --replications 5"),
        ({"engine": "rare", "method": "biasing"}, "--engine rare --method biasing"),
        ({"engine": "solve", "states": 500}, "--engine solve --states 500"),
    ],
)
def test_run_with_each_simulation_option(program, file, options, flags):
    assert quorate.run(file, **options).raw == bare(program("run", file, *flags.split()))


def test_compare(program):
    designs = [DESIGN, "@full-copy/3-node"]
    found = quorate.compare(designs, replications=20)
    assert bare(found.raw) == bare(program("compare", *designs, "--replications", "20"))
    assert found.differences[0].a == "2-node"


def test_compare_values(program):
    design = "@textbook/two-of-three"
    found = quorate.compare(design, set={"nodes": [3, 4]}, replications=20)
    printed = program("compare", design, "--set", "nodes=3,4", "--replications", "20")
    assert bare(found.raw) == bare(printed)
    assert list(found) == ["nodes=3", "nodes=4"]


def test_sweep(program, file):
    found = quorate.sweep(file, {"nodes": [2, 3], "node.web.repair": ["1h", "4h"]})
    arguments = ["--set", "nodes=2,3", "--set", "node.web.repair=1h,4h"]
    points = bare(program("sweep", file, *arguments))["points"]
    assert [point.run.raw for point in found] == [point["run"] for point in points]
    assert found[1].values == {"nodes": 2, "node.web.repair": "4h"}


def test_replay(program):
    script = "@full-copy/faults/two-at-once"
    found = quorate.replay(DESIGN, script, replications=3, seed=5)
    told = program("replay", DESIGN, script, "--replications", "3", "--seed", "5")
    assert [one.raw for one in found] == told["replications"]


def test_replay_measured(program, tmp_path):
    script, log = "@full-copy/faults/two-at-once", tmp_path / "client.csv"
    log.write_text("time,ok\n" + "".join(f"{n / 5},{int(n // 50 != 2)}\n" for n in range(500)))
    found = quorate.replay_measured(DESIGN, script, log, service="login", replications=3)
    arguments = ["--measured", str(log), "--service", "login", "--replications", "3"]
    assert found.raw == bare(program("replay", DESIGN, script, *arguments))
    assert sum(found.columns()["measured_s"]) == found.measured_s == 10.2


def test_explore(program):
    found = quorate.explore(DESIGN, order=1, services=["login"])
    assert found.raw == bare(program("explore", DESIGN, "--order", "1", "--service", "login"))


def test_explain(program, file):
    found = quorate.explain(file, "both", replications=20)
    told = program("explain", file, "--service", "both", "--replications", "20")
    assert found.raw == bare(told)


def test_failover_time(program):
    design = "@full-copy/3-node"
    found = quorate.run(design, replications=2)["database_write"].failover_time
    printed = program("run", design, "--replications", "2")["services"]["database_write"]
    assert found.phases == printed["failover_time"]["phases"]
    assert sum(found.phases.values()) == pytest.approx(found.mean)
    assert found.p50 == pytest.approx(6.2, abs=0.1)


def test_reversals(program):
    design = "@textbook/two-of-three"
    question = {"set": {"nodes": [3, 5]}, "downtime_cost": 2000, "replications": 50}
    arguments = ["--set", "nodes=3,5", "--downtime-cost", "2000/h", "--replications", "50"]
    printed = program("compare", design, *arguments)["decision"]["reversals"]
    found = quorate.compare(design, **question).decision
    assert {one.input for one in found.reversals} == {"mtbf", "mttr", "downtime_cost"}
    assert [(one.value, one.choice, one.command) for one in found.reversals] == [
        (one["condition"]["value"], one["choice"], one["command"]) for one in printed
    ]
    skipped = quorate.compare(design, no_reversals=True, **question).decision
    assert (skipped.reversals, skipped.searched_inputs) == ([], {})


def test_decisive_defaults():
    decision = quorate.compare("galera", set={"nodes": ["2+witness", 3]}, effort="quick").decision
    by_input = {one.input: one for one in decision.decisive_defaults}
    assert by_input["galera.sst.rate"].choice == "nodes=3"
    assert by_input["item.small_machine"].command is None


def test_decision(program):
    design = "@textbook/two-of-three"
    found = quorate.compare(design, set={"nodes": [3, 4]}, downtime_cost=900, replications=20)
    arguments = ["--set", "nodes=3,4", "--downtime-cost", "15/min", "--replications", "20"]
    printed = program("compare", design, *arguments)["decision"]
    assert found.raw["decision"] == printed
    assert found.decision.recommended == printed["recommended"]
    four = found.decision.designs["nodes=4"]
    assert four.cost_per_year == 14_000
    assert four.total_cost_per_year == pytest.approx(14_000 + four.downtime.estimate / 4)
    assert str(found.decision).startswith("Choose ")
    assert str(found.decision) in " ".join(str(found).split())


def test_a_design_has_a_field_for_each_key_of_its_json():
    design = ROOT / "tests/data/figures/loaded.toml"
    found = quorate.compare(design, set={"nodes": [2, 3]}, effort="quick")
    raw, three = found.raw["decision"]["designs"][1], found.decision.designs["nodes=3"]
    for key, value in raw.items():
        read = getattr(three, key)
        if isinstance(read, quorate.Estimate):
            assert read.estimate == value["estimate"], key
        elif not isinstance(value, dict | list):
            assert read == value, key
    assert three.downtime_range_s == tuple(raw["downtime_range_s"])
    assert three.disaster_recovery["orders"].rpo == 86_400


def test_downtime_cost(file, program):
    plan = quorate.plan(file, service="site", downtime_cost=1000, nodes=[1, 2], replications=20)
    arguments = ("--service", "site", "--downtime-cost", "1000/h", "--replications", 20)
    printed = program("plan", file, "--nodes", "1,2", *arguments)
    best = printed["designs"][printed["best"]]
    assert plan.best.total_cost_per_year == best["total_cost_per_year"]
    hours = plan.best.expected_share.estimate * 8766
    assert plan.best.total_cost_per_year == pytest.approx(plan.best.cost_per_year + 1000 * hours)
    assert "total_cost_per_year" in plan.columns()
    advice = quorate.advise(file, "site", downtime_cost="1000/h", replications=20)
    savings = [
        one.get("net_saving_per_year") for one in program("advise", file, *arguments)["changes"]
    ]
    assert [one.net_saving_per_year for one in advice.changes] == savings
    assert any(savings)


@pytest.mark.filterwarnings("ignore::quorate.QuorateWarning")
def test_plan_for_a_lost_zone():
    plan = quorate.plan(ROOT / "tests/data/plan/sale.toml", lost="zone", replications=10)
    assert plan.best.groups == {"web": 23}
