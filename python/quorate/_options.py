"""Arguments in the form in which `quorate::api` deserialises them.

Defaults and limits belong to the library: an argument that is `None` is left out here.
"""

from __future__ import annotations

import os
from collections.abc import Iterable, Mapping
from typing import Any, Literal, TypeAlias, get_args

from ._values import Scenario, changes, plain, source_of, whole

Engine: TypeAlias = Literal["auto", "simulate", "rare", "solve"]
Effort: TypeAlias = Literal["quick", "normal", "thorough"]
Method: TypeAlias = Literal["splitting", "biasing"]
Settings: TypeAlias = "Mapping[str, Any] | None"
FilePath: TypeAlias = "str | os.PathLike[str]"
Share: TypeAlias = "float | str"
"""`0.9999` or `"99.99%"`."""
Duration: TypeAlias = "float | str"
"""Seconds, or a string such as `"10y"`."""


def given(**options: object) -> dict[str, Any]:
    """Keep the options that are not `None`, as plain values."""
    return {name: plain(value, name) for name, value in options.items() if value is not None}


def targets(target: object, latency: str | None) -> dict[str, Any]:
    """Build the options `target` and `latency`; a latency objective may be given as either."""
    if not (isinstance(target, str) and "under" in target):
        return given(target=target, latency=latency)
    if latency is not None:
        raise ValueError("`target` and `latency` both give a latency objective")
    return given(latency=target)


def listed(values: FilePath | Iterable[FilePath]) -> list[str]:
    """Accept one name or path as well as several."""
    several = [values] if isinstance(values, str | os.PathLike) else values
    return [os.fspath(value) for value in several]


def design(scenario: Scenario, set: Settings, profile: FilePath | None) -> dict[str, Any]:
    """Build the source and the overrides of a design."""
    return {"source": source_of(scenario), "options": given(set=changes(set), profile=profile)}


def simulation(
    *,
    replications: int | None,
    effort: Effort | None,
    years: float | None,
    horizon: Duration | None,
    rel_err: Share | None,
    max_replications: int | None,
    seed: int | None,
    engine: Engine,
    method: Method | None,
    states: int | None,
) -> dict[str, Any]:
    """Collect the options that all simulating functions share."""
    if engine not in get_args(Engine):
        message = f"engine is {engine!r}: use one of {', '.join(get_args(Engine))}"
        raise ValueError(message)
    return given(
        replications=whole("replications", replications),
        effort=effort,
        years=years,
        horizon=horizon,
        rel_err=rel_err,
        max_replications=whole("max_replications", max_replications),
        seed=whole("seed", seed),
        engine=engine,
        method=method,
        states=whole("states", states),
    )
