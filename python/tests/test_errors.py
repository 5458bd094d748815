"""Whoever makes a mistake learns where, why, and what to do."""

import pickle

import pytest
import quorate


def test_an_error_has_a_place_and_the_text_of_the_program(tmp_path, pair, program):
    path = tmp_path / "pair.toml"
    path.write_text(pair.replace("count = 2", "cuont = 2"))
    with pytest.raises(quorate.ScenarioError) as caught:
        quorate.run(path)
    error = caught.value
    assert isinstance(error, ValueError)
    assert (error.file, error.line, error.column) == (str(path), 11, 1)
    assert "count" in (error.help or "")
    assert str(error) == program("run", path)
    again = pickle.loads(pickle.dumps(error))
    assert (again.line, str(again)) == (error.line, str(error))


def test_a_value_that_is_set_is_quoted(pair):
    with pytest.raises(quorate.ScenarioError, match="reqair"):
        quorate.run(pair, set={"node.web.reqair": "4h"})


def test_a_file_that_is_not_there():
    with pytest.raises(quorate.ScenarioError, match=r"cannot read nowhere\.toml") as caught:
        quorate.run("nowhere.toml")
    assert (caught.value.file, caught.value.line) == ("nowhere.toml", None)


def test_errors_of_a_sweep_name_the_point(pair):
    with pytest.raises(quorate.ScenarioError, match=r"point 2 of 2 \(node\.web\.repair=soon\)"):
        quorate.sweep(pair, {"node.web.repair": ["4h", "soon"]})


@pytest.mark.parametrize(
    ("values", "says"),
    [({"nodes": 2}, "nothing is swept"), ({"nodes": [2, 2]}, "twice"), ({"nodes": []}, "no value")],
)
def test_what_cannot_be_swept(pair, values, says):
    with pytest.raises(ValueError, match=says):
        quorate.sweep(pair, values)


@pytest.mark.parametrize(
    ("arguments", "says"),
    [
        ({"replications": 0}, "replications is 0"),
        ({"rel_err": 2}, "rel_err is 2"),
        ({"seed": -1}, "seed is -1"),
        ({"effort": "heroic"}, "heroic"),
        ({"horizon": "soon"}, "soon"),
        ({"years": 10, "replications": 10}, "years.*replications"),
        ({"method": "biasing"}, "method.*engine"),
        ({"engine": "steam"}, "engine is 'steam'"),
    ],
)
def test_arguments_that_make_no_sense(pair, arguments, says):
    with pytest.raises(ValueError, match=says) as caught:
        quorate.run(pair, **arguments)
    assert "--" not in str(caught.value)


def test_services_that_are_not_there(pair):
    with pytest.raises(ValueError, match="did you mean `site`"):
        quorate.explain(pair, "sitte")
    with pytest.raises(KeyError):
        quorate.run(pair)["sitte"]


def test_a_precision_that_is_not_reached_is_told(pair):
    with pytest.warns(quorate.QuorateWarning, match="requested precision"):
        found = quorate.run(pair, rel_err="0.1%", max_replications=300, engine="simulate")
    assert found.replications == 300
