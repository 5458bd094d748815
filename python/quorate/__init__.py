"""How many nines does this cluster really have, and why not more?

    >>> import quorate
    >>> result = quorate.run("@full-copy/4-node", replications=100)
    >>> result["database_write"].downtime

The numbers are those of the program `quorate`: same engine, same defaults, same seed. The manual is
`docs/python.md`.
"""

from __future__ import annotations

import itertools
import os
from collections import Counter
from collections.abc import Iterable, Mapping, Sequence
from contextlib import nullcontext
from pathlib import Path
from tempfile import TemporaryDirectory
from typing import TYPE_CHECKING, Any, Literal, TypeAlias

from . import _dask, _engine
from ._ask import Progress, ask
from ._errors import EngineError, QuorateWarning, ScenarioError
from ._estimate import Estimate, Quantiles
from ._runs import Comparison, Difference, Point, Run, Service, Sweep, Year
from ._stories import (
    Component,
    CutSequence,
    Exploration,
    Influence,
    Loss,
    Reason,
    Reasons,
    Replay,
    State,
    Timeline,
)
from ._study import Figure, Study
from ._values import Scenario, argument, changes, plain, whole, written

if TYPE_CHECKING:
    from distributed import Client

__all__ = [
    "Comparison",
    "Component",
    "CutSequence",
    "Difference",
    "EngineError",
    "Estimate",
    "Exploration",
    "Figure",
    "Influence",
    "Loss",
    "Point",
    "Quantiles",
    "QuorateWarning",
    "Reason",
    "Reasons",
    "Replay",
    "Run",
    "ScenarioError",
    "Service",
    "State",
    "Study",
    "Sweep",
    "Timeline",
    "Year",
    "compare",
    "designs",
    "explain",
    "explore",
    "profiles",
    "replay",
    "run",
    "solve",
    "study",
    "sweep",
]

__version__ = _engine.version

Engine: TypeAlias = Literal["auto", "simulate", "rare", "solve"]
Settings: TypeAlias = "Mapping[str, Any] | None"

_MOST_POINTS = 100_000


def run(
    scenario: Scenario,
    *,
    set: Settings = None,
    profile: str | os.PathLike[str] | None = None,
    replications: int | None = None,
    rel_err: float | str | None = None,
    max_replications: int | None = None,
    seed: int | None = None,
    engine: Engine = "auto",
    progress: Progress = None,
) -> Run:
    """Find out how available the services of a scenario are.

    Args:
        scenario: A path, a shipped design (`"@full-copy/4-node"`), TOML as a text, or a dictionary.
        set: Other values by their path, e.g. `{"nodes": 3, "galera.evs.suspect_timeout": "3s"}`.
        profile: Another failure profile: a built-in name or a TOML file.
        replications: How often the horizon is played; without it as often as the scenario says.
        rel_err: Go on until every interval is this narrow, e.g. 0.01 or `"1%"`; `replications` is
            then the least.
        max_replications: With `rel_err`: give up after so many; 10 million without it.
        seed: Of all random numbers; without it the scenario's, or 1.
        engine: `"auto"` takes the one that suits; `"simulate"`, `"rare"` (outages too rare to be
            waited for) or `"solve"` (exact, where all times are exponential).
        progress: `True` shows a bar.

    """
    how = _how(engine, replications, rel_err, seed, max_replications)
    question = {"ask": "run", "subject": _subject(scenario, set, profile), "how": how}
    answer = ask(question, progress)
    return Run(answer["found"], answer["text"])


def solve(
    scenario: Scenario,
    *,
    set: Settings = None,
    profile: str | os.PathLike[str] | None = None,
    states: int | None = None,
    progress: Progress = None,
) -> Run:
    """Compute the exact availability of a scenario in which all times are exponential or instant.

    `states` is how many states of the cluster are looked at: the likely ones come first, and what
    the rest may add is in the interval. Raises `EngineError` where there is no exact answer.
    """
    how = _how("solve") | {"states": whole("states", states)}
    question = {"ask": "run", "subject": _subject(scenario, set, profile), "how": how}
    answer = ask(question, progress)
    return Run(answer["found"], answer["text"])


def compare(
    scenarios: Iterable[Scenario],
    *,
    set: Settings = None,
    profile: str | os.PathLike[str] | None = None,
    replications: int | None = None,
    rel_err: float | str | None = None,
    max_replications: int | None = None,
    seed: int | None = None,
    engine: Engine = "auto",
    progress: Progress = None,
) -> Comparison:
    """Run several designs on the same random numbers, so that small differences show.

    The `[run]` settings of the first one count for all. Arguments are those of `run`.
    """
    if isinstance(scenarios, str | Mapping):
        message = "compare takes a list of scenarios"
        raise TypeError(message)
    subjects = [_subject(scenario, set, profile) for scenario in scenarios]
    how = _how(engine, replications, rel_err, seed, max_replications)
    answer = ask({"ask": "compare", "subjects": subjects, "how": how}, progress)
    return Comparison(answer["found"], answer["text"])


def sweep(
    scenario: Scenario,
    set: Mapping[str, Any],
    *,
    profile: str | os.PathLike[str] | None = None,
    replications: int | None = None,
    rel_err: float | str | None = None,
    max_replications: int | None = None,
    seed: int | None = None,
    engine: Engine = "auto",
    progress: Progress = None,
) -> Sweep:
    """Run a scenario at every combination of some values, on the same random numbers.

    `set` has a list (or a range) for each path that is swept, e.g. `{"nodes": range(2, 6)}`; a
    single value holds for all points. The other arguments are those of `run`.
    """
    swept = {path: plain(values, path) for path, values in set.items() if _is_swept(values)}
    if not swept:
        message = "nothing is swept: give a list of values, e.g. set={'nodes': [2, 3, 4]}"
        raise ValueError(message)
    points = _points(swept)
    fixed = {path: value for path, value in set.items() if path not in swept}
    named = [
        (f"point {number} of {len(points)} ({_named(values)})", changes(values))
        for number, values in enumerate(points, 1)
    ]
    question = {
        "ask": "sweep",
        "subject": _subject(scenario, fixed, profile),
        "points": named,
        "how": _how(engine, replications, rel_err, seed, max_replications),
    }
    found = ask(question, progress)["found"]["points"]
    pairs = zip(points, found, strict=True)
    return Sweep([Point(values, Run(run)) for values, run in pairs])


def study(
    study: Scenario,
    *,
    out: str | os.PathLike[str] | None = None,
    client: Client | None = None,
    shards: int = 16,
    replications: int | None = None,
    rel_err: float | str | None = None,
    max_replications: int | None = None,
    seed: int | None = None,
    engine: Engine = "auto",
    progress: Progress = None,
) -> Study:
    """Compute many designs, in this process or on a Dask cluster.

    `study` is a path, TOML as a text, or a dictionary (`docs/studies.md`). `out` is a folder for
    `sweep.csv`, `sweep.parquet`, figures and a page; after Ctrl-C the same call goes on from what
    is there. With a `client` of `dask.distributed` its workers compute so many `shards` of about
    the same cost, and the rows are the same. The other arguments are those of `run`, and count
    before what the study says.
    """
    how = _how(engine, replications, rel_err, seed, max_replications)
    question = {"ask": "study", "study": written(study), "how": how}
    whole("shards", shards, 1, 10_000)
    with TemporaryDirectory() if out is None else nullcontext(os.fspath(out)) as folder:
        if client is not None:
            manifest = ask(question)["found"]
            parts = _dask.compute(client, manifest, int(shards), Path(folder), progress)
            question, progress = {"ask": "merge", "parts": parts}, None
        return Study(Path(folder), ask(question | {"out": folder}, progress)["found"])


def replay(
    scenario: Scenario,
    faults: Scenario,
    *,
    set: Settings = None,
    profile: str | os.PathLike[str] | None = None,
    replications: int = 1,
    seed: int | None = None,
    all_signals: bool = False,
    progress: Progress = None,
) -> Replay:
    """Play a fault script: what breaks, and when, is decided; all else follows.

    `faults` is a path, a shipped script (`"@full-copy/faults/two-at-once"`), TOML as a text, or a
    dictionary. Each of the `replications` has fresh phases of heartbeats and checks. `all_signals`
    prints every signal, and not only those that services use.
    """
    question = {
        "ask": "replay",
        "subject": _subject(scenario, set, profile),
        "faults": written(faults),
        "replications": whole("replications", replications),
        "seed": whole("seed", seed),
        "all_signals": all_signals,
    }
    answer = ask(question, progress)
    return Replay(answer["found"], answer["text"])


def explore(
    scenario: Scenario,
    *,
    set: Settings = None,
    profile: str | os.PathLike[str] | None = None,
    lost: int | None = None,
    order: int | None = None,
    services: Sequence[str] = (),
    seed: int | None = None,
    progress: Progress = None,
) -> Exploration:
    """Try every loss of nodes, at once and in every order, and find the faults that stop a service.

    `lost` is how many nodes are lost at most (3, fewer in a large cluster), `order` how many faults
    a cut sequence has at most (3; 0 looks for none). `services` leaves out all others.
    """
    question = {
        "ask": "explore",
        "subject": _subject(scenario, set, profile),
        "lost": whole("lost", lost, 1, 64),
        "order": whole("order", order, 0, 6),
        "services": [services] if isinstance(services, str) else list(services),
        "seed": whole("seed", seed),
    }
    answer = ask(question, progress)
    return Exploration(answer["found"], answer["text"])


def explain(
    scenario: Scenario,
    service: str | None = None,
    *,
    set: Settings = None,
    profile: str | os.PathLike[str] | None = None,
    replications: int | None = None,
    seed: int | None = None,
    progress: Progress = None,
) -> Reasons:
    """Say why a service is down: what for, who was down with it, and which times it follows.

    Without a name it is the first service of the scenario.
    """
    question = {
        "ask": "explain",
        "subject": _subject(scenario, set, profile),
        "service": service,
        "replications": whole("replications", replications),
        "seed": whole("seed", seed),
    }
    answer = ask(question, progress)
    return Reasons(answer["found"], answer["text"])


def designs() -> dict[str, str]:
    """Name the designs that come with Quorate, as `run` takes them, each with a sentence."""
    return {f"@{name}": about for name, about in _engine.designs()}


def profiles() -> list[str]:
    """Name the built-in failure profiles."""
    return _engine.profiles()


def _subject(
    scenario: Scenario, set: Settings, profile: str | os.PathLike[str] | None
) -> dict[str, Any]:
    file = None if profile is None else os.fspath(profile)
    return {"scenario": written(scenario), "set": changes(set), "profile": file}


def _how(
    engine: str,
    replications: int | None = None,
    rel_err: float | str | None = None,
    seed: int | None = None,
    max_replications: int | None = None,
) -> dict[str, Any]:
    if engine not in ("auto", "simulate", "rare", "solve"):
        message = f"engine is {engine!r}: write auto, simulate, rare or solve"
        raise ValueError(message)
    return {
        "engine": engine,
        "replications": whole("replications", replications),
        "rel_err": None if rel_err is None else str(rel_err),
        "max_replications": whole("max_replications", max_replications),
        "seed": whole("seed", seed),
        "states": None,
    }


def _is_swept(values: object) -> bool:
    return isinstance(values, Iterable) and not isinstance(values, str | Mapping)


def _points(swept: dict[str, list[Any]]) -> list[dict[str, Any]]:
    count = 1
    for path, values in swept.items():
        texts = [argument(value, path) for value in values]
        twice = next((text for text, times in Counter(texts).items() if times > 1), None)
        if not values or twice is not None:
            what = "no value" if twice is None else f"the value {twice} twice"
            message = f"set[{path!r}] has {what}"
            raise ValueError(message)
        count *= len(values)
    if count > _MOST_POINTS:
        message = f"the sweep has {count} points; at most {_MOST_POINTS} can be swept at once"
        raise ValueError(message)
    return [dict(zip(swept, values, strict=True)) for values in itertools.product(*swept.values())]


def _named(values: dict[str, Any]) -> str:
    return ", ".join(f"{path}={argument(value, path)}" for path, value in values.items())
