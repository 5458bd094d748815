"""Results of `verify` and `claims`."""

from __future__ import annotations

from dataclasses import dataclass
from typing import Any

from ._estimate import Estimate
from ._result import Result
from ._table import Table, columns_of, row_of
from ._values import read_overrides


@dataclass(frozen=True)
class CrossCheck:
    """One quantity as several engines estimate it."""

    of: str
    """The service or time-weighted statistic."""
    quantity: str
    values: dict[str, Estimate]
    """The estimates by engine."""
    disagree: tuple[tuple[str, str], ...]
    """Pairs of engines whose intervals do not overlap."""


class Verification(Result, Table):
    """The engines, compared. As a table it has a row for each quantity and engine."""

    @property
    def agrees(self) -> bool:
        """Whether all intervals overlap."""
        return bool(self.raw["agrees"])

    @property
    def engines(self) -> dict[str, str | None]:
        """For each engine, why it has no result; `None` if it has one."""
        return {engine["engine"]: engine["because"] for engine in self.raw["engines"]}

    @property
    def notes(self) -> list[str]:
        """The notes of all engines, in English."""
        return [note for engine in self.raw["engines"] for note in engine.get("notes", ())]

    @property
    def checks(self) -> list[CrossCheck]:
        """All quantities that were compared."""
        return [
            CrossCheck(
                check["of"],
                check["quantity"],
                {result["engine"]: Estimate.read(result["value"]) for result in check["found"]},
                tuple((a, b) for a, b in check["disagree"]),
            )
            for check in self.raw["comparisons"]
        ]

    def columns(self) -> dict[str, list[Any]]:
        """Return the columns by name; unknown values are `None`."""
        rows = [
            row_of(check, ("of", "quantity")) | row_of(result, ("engine",), ("value",))
            for check in self.raw["comparisons"]
            for result in check["found"]
        ]
        return columns_of(rows, row_of({}, ("of", "quantity", "engine"), ("value",)))


@dataclass(frozen=True)
class Counterexample:
    """A replay that contradicts a claim; the fields are the arguments of `quorate.replay`."""

    scenario: str
    script: str
    """A fault script (TOML)."""
    profile: str | None
    set: dict[str, str]
    seed: int
    replication: int
    """The simulation run that shows it, counted from 0."""


@dataclass(frozen=True)
class Claim:
    """A claim with its verdict."""

    document: str
    id: str
    text: str
    verdict: str
    """`supported`, `refuted`, `depends`, `undecided` or `unbound`."""
    because: str
    """The reason for the verdict."""
    condition: str | None
    """What it depends on, if the verdict is `depends`."""
    counterexample: Counterexample | None
    not_if: str | None
    """The nearest change that breaks a supported claim."""
    gray_failure: str | None = None
    """The first broken path, gray failure or bad release that breaks a supported claim."""
    unknown_if: tuple[str, ...] = ()
    """The gray failures whose effect on the claim is not modelled."""


class Claims(Result, Table):
    """The verdicts on a set of claims. As a table it has a row for each claim."""

    @property
    def summary(self) -> dict[str, int]:
        """The number of claims by verdict."""
        return dict(self.raw["summary"])

    @property
    def claims(self) -> list[Claim]:
        """All claims, in the order of the files."""
        return [
            Claim(
                claim["document"],
                claim["id"],
                claim["text"],
                claim["verdict"],
                claim["because"],
                claim.get("condition"),
                claim["counterexample"] and _counterexample(claim["counterexample"]),
                claim["nearest_change"] and claim["nearest_change"]["if"],
                claim.get("gray_failure", {}).get("if"),
                tuple(claim.get("unknown_if", ())),
            )
            for claim in self.raw["claims"]
        ]

    def columns(self) -> dict[str, list[Any]]:
        """Return the columns by name; unknown values are `None`."""
        names = ("document", "id", "text", "verdict", "because", "condition", "not_if")
        claims = self.claims
        return {name: [getattr(claim, name) for claim in claims] for name in names}


def _counterexample(raw: dict[str, Any]) -> Counterexample:
    return Counterexample(
        raw["scenario"],
        raw["script"],
        raw.get("profile"),
        read_overrides(raw["set"]),
        raw["seed"],
        raw["replication"],
    )
