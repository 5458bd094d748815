"""The command line, Python and the lab give the same JSON, diagnostics included."""

import json
import pickle
import re
import subprocess
import warnings

import pytest
import quorate
from conftest import PAIR, bare

# No operator restarts this cluster after a total loss, which widens the interval.
NO_OPERATOR = """
schema = 1
name = "no-operator"

[run]
replications = 40

[[node]]
name = "db"
count = 3
failure = { dist = "exponential", mean = "990h" }
repair = { dist = "exponential", mean = "10h" }

[process.mariadb]

[protocol.galera]
kind = "galera"

[service.write]
up = "any(galera.writable)"
"""
REFUSED = {"galera.evs.suspect_timeout": "2s"}
HANGUL = re.compile("[가-힣]")


def flags(options):
    """The options of a Python call, as the command line spells them."""
    for name, value in options.items():
        values = [f"{path}={one}" for path, one in value.items()] if name == "set" else [value]
        for one in values:
            yield from (f"--{name.replace('_', '-')}", one)


@pytest.fixture
def lab(executable):
    def ask(question, text, **options):
        question = {"ask": question, "subject": {"name": "scenario text", "text": text}, **options}
        command = [executable, "lab", "--ask", json.dumps(question)]
        return json.loads(subprocess.run(command, capture_output=True, check=True).stdout)

    return ask


@pytest.mark.filterwarnings("ignore::quorate.QuorateWarning")
@pytest.mark.parametrize(
    ("text", "options", "says"),
    [
        (PAIR, {}, "solve"),
        (PAIR, {"effort": "quick", "horizon": "5y", "seed": 7}, "solve"),
        (PAIR, {"years": 30}, "site"),
        (PAIR, {"engine": "rare", "method": "biasing"}, None),
        (PAIR, {"engine": "simulate", "rel_err": "0.1%", "max_replications": 300}, "precision"),
        (NO_OPERATOR, {}, "[operator]"),
        (NO_OPERATOR, {"replications": 10}, None),
        (NO_OPERATOR, {"replications": 10, "set": REFUSED}, "suspect_timeout"),
    ],
    ids=["auto", "effort", "years", "rare", "imprecise", "dead end", "counted", "refused"],
)
def test_all_three_give_the_same_answer(tmp_path, program, lab, text, options, says):
    path = tmp_path / "design.toml"
    path.write_text(text)
    expected = bare(program("run", path, *flags(options)))
    in_python = quorate.run(path, **options)
    in_lab = lab("study", text, raw=True, **options)
    assert in_python.raw == expected
    assert bare(in_lab["raw"]) == expected

    # What the page and a notebook show of it.
    for key in ("engine", "notes", "warnings"):
        assert in_lab[key] == getattr(in_python, key) == expected.get(key, [])
    shown = [(one["code"], one["text"]["en"], one["text"]["ko"]) for one in in_lab["diagnostics"]]
    assert shown == [(one.code, one.english, one.korean) for one in in_python.diagnostics]
    for _, english, korean in shown:
        assert HANGUL.search(korean)
        assert not re.search(r"--[a-z]", english + korean)
    assert says is None or any(says in english for _, english, _ in shown)


def test_all_three_reject_the_same_options(file, program, lab):
    with pytest.raises(ValueError, match="replications is 0") as caught:
        quorate.run(file, replications=0)
    message = lab("study", PAIR, replications=0)["error"]["message"]
    assert message.replace("`", "") == str(caught.value)
    assert "--replications" in program("run", file, "--replications", 0)
    assert "replicatoins" in lab("study", PAIR, replicatoins=5)["error"]["message"]


def test_a_refused_value_is_a_python_warning_and_is_shown_on_the_bench(lab):
    text = NO_OPERATOR.replace('"galera"\n', '"galera"\nevs.suspect_timeout = "2s"\n')
    with pytest.warns(quorate.QuorateWarning, match="suspect_timeout") as caught:
        result = quorate.run(text, replications=2)
    (warning,) = caught
    assert warning.filename == __file__
    diagnostic = warning.message.diagnostic
    assert diagnostic in result.diagnostics
    assert pickle.loads(pickle.dumps(warning.message)).diagnostic == diagnostic
    texts = [one["text"] for one in lab("open", text)["diagnostics"]]
    assert texts == [{"en": diagnostic.english, "ko": diagnostic.korean}]


def test_caveats_are_listed_by_a_run_and_raised_by_a_search():
    with warnings.catch_warnings():
        warnings.simplefilter("error")
        result = quorate.run(NO_OPERATOR)
    (caveat,) = (one for one in result.diagnostics if "[operator]" in one.english)
    assert (caveat.severity, caveat.services) == ("warning", ("write",))
    assert caveat.english in result.warnings
    with pytest.warns(quorate.QuorateWarning) as caught:
        objective = quorate.slo(NO_OPERATOR)
    raised = [one.message.diagnostic for one in caught]
    assert raised == [one for one in objective.diagnostics if one.severity == "warning"]
    assert caveat.code in {one.code for one in raised}


WEB = """
schema = 1
name = "web"
node = [{{ name = "web", count = {nodes}, mtbf = "30d", mttr = "8h" }}]
process.app = {{ restart = "always" }}
run = {{ replications = 20, horizon = "1y" }}
[service.site]
up = "any(proc.app)"
demand = {{ rate = "{rate}/s", per_server = "100/s", time = "20ms", timeout = "1s" }}
"""


@pytest.mark.filterwarnings("ignore::quorate.QuorateWarning")
@pytest.mark.parametrize(
    ("text", "rate", "says"),
    [(WEB, 50, "adds capacity"), (WEB, 350, "overloads"), (None, 0, "pg loses 10 ms")],
    ids=["sound", "overloaded", "loses writes"],
)
def test_all_three_give_the_same_decision(tmp_path, executable, text, rate, says):
    def run(*arguments):
        done = subprocess.run([executable, *arguments], capture_output=True, text=True, check=True)
        return done.stdout

    def design(nodes):
        if text:
            return text.format(nodes=nodes, rate=rate)
        return run("new", "patroni", "--profile=none", f"--nodes={nodes}", "-o", "-")

    texts = {tmp_path / f"{nodes}.toml": design(nodes) for nodes in (3, 4)}
    for path, scenario in texts.items():
        path.write_text(scenario)
    terminal = " ".join(run("compare", *texts).split())
    decision = quorate.compare(list(texts)).decision
    designs = [{"subject": {"name": str(path), "text": one}} for path, one in texts.items()]
    lab = json.loads(run("lab", "--ask", json.dumps({"ask": "compare", "designs": designs})))

    assert says in str(decision)
    # Python has all sentences, as the details do; a summary leads with the first of them.
    assert " ".join(run("compare", *texts, "--details").split()).startswith(f"{decision} ")
    lead = lab["summary"]["verdict"]
    assert [f"{sentence}." for sentence in decision.verdict[: len(lead)]] == lead
    assert terminal.startswith(lab["says"])
    assert list(decision.designs) == lab["names"]
    cautions = [f"Caution: {caution}." for caution in decision.cautions]
    assert cautions == lab["summary"]["cautions"]
    assert all(caution in terminal for caution in cautions)
    rows = {row[0]: row[1:] for row in lab["summary"]["table"]["rows"]}
    assert all(" ".join(" ".join([title, *row]).split()) in terminal for title, row in rows.items())
    prices = [f"{one.cost_per_year:,.0f}" for one in decision.designs.values()]
    assert rows["Example cost a year, EUR"] == prices
