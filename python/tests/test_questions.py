"""Each question gives the JSON of its command, typed objects and a table."""

import polars as pl
import pytest
import quorate
from conftest import ROOT, bare

CLUSTER = ROOT / "tests/data/clusters/database"

# Short runs warn that they saw few outages; test_front_ends.py tests the warnings.
pytestmark = pytest.mark.filterwarnings("ignore::quorate.QuorateWarning")


def without_commands(found):
    """Only the command line adds shell commands to the counterexamples of claims."""
    if isinstance(found, dict):
        return {name: without_commands(one) for name, one in found.items() if name != "command"}
    return [without_commands(one) for one in found] if isinstance(found, list) else found


@pytest.fixture
def same(program):
    """Check a result against a command line, and return its table."""

    def check(result, *arguments):
        assert without_commands(bare(result.raw)) == without_commands(bare(program(*arguments)))
        assert [one.code for one in result.diagnostics] == [
            one["code"] for one in result.raw["diagnostics"]
        ]
        assert repr(result)
        frame = pl.DataFrame(result)
        assert result.to_pandas().shape == frame.shape
        return frame

    return check


def test_advise(same, file):
    advice = quorate.advise(file, "site", replications=20)
    table = same(advice, "advise", file, "--service", "site", "--replications", 20)
    assert table["id"].to_list() == [one.id for one in advice.changes]
    more = next(one for one in advice.changes if one.id == "one-more-node")
    assert 0 < more.saved.estimate < advice.downtime.high
    assert quorate.run(file, set=more.set).raw["nodes"] == 3


def test_advise_with_chosen_changes_and_other_designs(same, file, pair):
    other = file.with_name("other.toml")
    other.write_text(pair.replace('"pair"', '"other"').replace("4h", "1h"))
    advice = quorate.advise(file, changes="one-more-node", designs=[other], replications=10)
    flags = ["--change", "one-more-node", "--designs", other, "--replications", 10]
    same(advice, "advise", file, *flags)
    assert "one-node-fewer" not in {one.id for one in advice.changes}


def test_plan(same, file):
    plan = quorate.plan(file, "99.99%", service="site", nodes=range(1, 4), replications=20)
    flags = ["--target", "99.99%", "--service", "site", "--nodes", "1..3", "--replications", 20]
    assert same(plan, "plan", file, *flags).height == len(plan.designs)
    assert (plan.best.groups, plan.best.verdict) == ({"web": 2}, "met")
    assert quorate.solve(file, set=plan.best.set)["site"].availability.low > 0.9999


def test_a_plan_may_find_nothing(same, file):
    plan = quorate.plan(file, 0.999999, nodes={"web": [2, 3]}, replications=10)
    same(plan, "plan", file, "--target", "0.999999", "--nodes", "web=2,3", "--replications", 10)
    assert plan.best is None


def test_solve_for(same, file):
    found = quorate.solve_for("repair", file, "99.9%", replications=20)
    table = same(found, "solve-for", "repair", file, "--target", "99.9%", "--replications", 20)
    assert table["at"].to_list() == [one.at for one in found.trials]
    assert found.reached
    assert found.at.estimate < 1
    assert quorate.solve(file, set=found.set)["both"].availability.estimate >= 0.999


def test_slo(same, file):
    found = quorate.slo(file, "99.9%", replications=20)
    table = same(found, "slo", file, "--target", "99.9%", "--replications", 20)
    assert table["period"].to_list() == ["month", "year"] * 2
    assert list(found) == ["site", "both"]
    assert found["site"].month.budget_s == pytest.approx(730.5 * 3.6)
    assert found["site"].year.breach_probability.high < found["both"].year.breach_probability.low
    assert quorate.slo(file, horizon="90d", replications=20)["site"].year is None


def test_load(same):
    found = quorate.load("@full-copy/2-node", how="in-sequence", limit="70%")
    table = same(found, "load", "@full-copy/2-node", "--how", "in-sequence", "--limit", "70%")
    assert found.limit == pytest.approx(0.7)
    assert [one.lost for one in found.losses] == [0, 1]
    assert found.losses[0].cpu.worst == table["cpu_worst"][0]
    assert found.losses[0].services["portal"].up == 1


def test_verify(same, file):
    found = quorate.verify(file, replications=20, seed=2)
    table = same(found, "verify", file, "--replications", 20, "--seed", 2)
    assert found.agrees
    assert found.engines["solve"] is None
    assert table.height == sum(len(one.values) for one in found.checks)


def test_outage(same, file):
    story = quorate.outage(file, "both", number=3, at_least="1h")
    flags = ["--service", "both", "--outage", 3, "--at-least", "1h"]
    assert "down" in same(story, "explain", file, *flags)["state"].to_list()
    assert story.lasted_s >= 3600
    assert sum(one.lasted_s for one in story.waited_for) == pytest.approx(story.lasted_s)
    assert story.root_cause


def test_claims(same):
    folder = ROOT / "scenarios/galera-3"
    found = quorate.claims(folder, only=["2-01", "2-05"], plays=3)
    table = same(found, "claims", folder, "--claim", "2-01,2-05", "--plays", 3)
    assert table["verdict"].to_list() == ["supported", "depends"]
    assert found.summary["supported"] == 1
    example = found.claims[1].counterexample
    again = quorate.replay(example.scenario, example.script, set=example.set, seed=example.seed)
    assert again[0].downtime("write_anywhere") > 0


def test_import_configuration(same):
    found = quorate.import_configuration(CLUSTER, name="shop")
    assert same(found, "import", CLUSTER, "--name", "shop").height == len(found.values)
    assert "db1" in found.hosts
    assert any(one.used_as for one in found.values)
    assert quorate.run(found.scenario, replications=2).scenario == "shop"


def test_import_configuration_by_host(same):
    hosts = {name: CLUSTER / name for name in ("db1", "db2", "db3")}
    flags = [f"--host={name}={path}" for name, path in hosts.items()]
    same(quorate.import_configuration(hosts=hosts), "import", *flags)


def test_import_configuration_with_facts(same):
    router = CLUSTER.parent / "web-pair" / "lb1"
    assert "keepalived-peer" in [one["key"] for one in quorate.import_configuration(router).guesses]
    found = quorate.import_configuration(router, members={"keepalived": ["lb1", "spare"]})
    same(found, "import", router, "--members=keepalived=lb1,spare")
    assert "spare" in [one["name"] for one in found.cluster]
    assert "keepalived-peer" not in [one["key"] for one in found.guesses]


def test_audit(same):
    found = quorate.audit(CLUSTER, replications=4)
    table = same(found, "audit", CLUSTER, "--replications", 4)
    assert table["code"].to_list() == [one.code for one in found.findings]
    single = next(one for one in found.findings if one.code == "Q0209")
    assert single.cost.estimate > 0
    unpriced = quorate.audit([CLUSTER], no_cost=True)
    same(unpriced, "audit", CLUSTER, "--no-cost")
    assert {one.cost for one in unpriced.findings} == {None}


@pytest.mark.parametrize(
    ("ask", "says"),
    [
        (lambda file: quorate.advise(file, "sitte"), "did you mean `site`"),
        (lambda file: quorate.plan(file, 2), "target"),
        (lambda file: quorate.slo(file, "most"), "most"),
        (lambda file: quorate.outage(file, number=0), "outage"),
        (lambda file: quorate.claims(file, plays=0), "plays"),
    ],
)
def test_invalid_options_are_named_without_flags(file, ask, says):
    with pytest.raises(ValueError, match=says) as caught:
        ask(file)
    assert "--" not in str(caught.value)


def test_risks_add_up_and_can_be_replayed(tmp_path):
    path = tmp_path / "one.toml"
    path.write_text(
        'schema = 1\nname = "one"\nprofile = "data-centre"\n[run]\nreplications = 50\n'
        '[[node]]\nname = "n"\n[service.s]\nup = "any(node.up)"\n'
    )
    service = quorate.run(path)["s"]
    total = sum(risk.per_year * risk.downtime_each for risk in service.risks)
    assert total == pytest.approx(service.downtime.estimate)
    assert service.risks[0].rate_basis == "measured"
    assert quorate.outage(path, risk=1).lasted_s > 3600


@pytest.mark.parametrize(("name", "count"), [("server", 5), ("full-copy", 4)])
def test_a_name_alone_is_compared_at_its_usual_sizes(name, count):
    compared = quorate.compare(name, profile="textbook-99", engine="simulate", replications=2)
    assert len(compared.raw["designs"]) == count
