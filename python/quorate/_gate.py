"""`gate`: a pass or fail check of a design for continuous integration."""

from __future__ import annotations

from collections.abc import Iterable
from dataclasses import dataclass
from typing import Any, Literal, TypeAlias

from ._ask import Progress, ask
from ._estimate import Estimate
from ._options import Duration, Effort, FilePath, Settings, Share, design, given, listed
from ._result import Result
from ._table import Table, columns_of, row_of
from ._values import Scenario, whole

Verdict: TypeAlias = Literal["pass", "fail", "undecided"]

_PLAIN = ("service", "kind", "measure", "verdict", "method", "target", "latency_s", "limit")
_ESTIMATES = ("value", "baseline", "change", "target_probability")


@dataclass(frozen=True)
class GateCheck:
    """One requirement on one service. Estimates are the bad share of the time or the requests."""

    service: str
    kind: str
    """`target`, `regression`, or `presence` for a service that is gone."""
    measure: str
    """`time`, `requests`, `latency` or `utilisation`."""
    verdict: Verdict
    method: str | None
    """`identical`, `solve`, `simulate`, `incidents`, `rare`, `forecast` or `capacity`."""
    target: float | None
    """The good share that the target or the latency objective requires."""
    latency_s: float | None
    """The response time of the latency objective."""
    limit: float | None
    """The largest `value` that meets the target, or the largest `change` that is tolerated."""
    value: Estimate | None
    baseline: Estimate | None
    change: Estimate | None
    """`value` minus `baseline`."""
    target_probability: Estimate | None
    """The share of plausible cases that meet the target, if `probability` was given."""


class Gate(Result, Table):
    """The verdict of a gate; true only if it passed. As a table it has a row for each check."""

    def __init__(self, raw: dict[str, Any], text: str = "") -> None:
        self.markdown: str = raw.pop("markdown")
        """A short summary for a pull request."""
        self.junit: str = raw.pop("junit")
        """The checks as JUnit XML."""
        super().__init__(raw, text)

    @property
    def verdict(self) -> Verdict:
        """`fail` if any check fails, `pass` if all pass, and otherwise `undecided`."""
        verdict: Verdict = self.raw["verdict"]
        return verdict

    def __bool__(self) -> bool:
        return self.verdict == "pass"

    @property
    def checks(self) -> list[GateCheck]:
        """All checks, by service."""
        return [_check(check) for check in self.raw["checks"]]

    def columns(self) -> dict[str, list[Any]]:
        """Return the columns by name; unknown values are `None`."""
        return columns_of([row_of(check, _PLAIN, _ESTIMATES) for check in self.raw["checks"]])


def _check(raw: dict[str, Any]) -> GateCheck:
    estimates = {name: raw[name] and Estimate.read(raw[name], "share") for name in _ESTIMATES}
    fields: dict[str, Any] = {name: raw[name] for name in _PLAIN} | estimates
    return GateCheck(**fields)


def gate(
    scenario: Scenario,
    against: Scenario | None = None,
    *,
    target: Share | None = None,
    tolerance: str | None = None,
    probability: Share | None = None,
    service: str | Iterable[str] = (),
    set: Settings = None,
    profile: FilePath | None = None,
    replications: int | None = None,
    max_replications: int | None = None,
    effort: Effort | None = None,
    horizon: Duration | None = None,
    seed: int | None = None,
    engine: Literal["auto", "simulate"] = "auto",
    progress: Progress = None,
) -> Gate:
    """Check a design against its targets, and against a baseline.

    Either may also be a folder of configuration files. `set` and `profile` apply to both.
    `tolerance` is the regression that is accepted: `"5%"`, `"1min"` a year, or `"5%,1min"` for the
    larger of both; the default is `"1%"`. With ranges, `probability` is the share of plausible
    cases that must meet each target. A failed gate is a result, not an exception.
    """
    run_options = given(
        replications=whole("replications", replications),
        max_replications=whole("max_replications", max_replications),
        effort=effort,
        horizon=horizon,
        seed=whole("seed", seed),
        engine=engine,
    )
    options = given(
        target=target,
        tolerance=tolerance,
        probability=probability,
        service=listed(service),
        simulation=run_options,
    )
    subject = design(scenario, set, profile)
    baseline = None if against is None else design(against, set, profile)
    return Gate(*ask("gate", progress, design=subject, baseline=baseline, options=options))
