"""The result of `fit`."""

from __future__ import annotations

import math
import os
from dataclasses import dataclass
from pathlib import Path
from typing import Any

from ._forecast import Forecast
from ._options import FilePath
from ._result import Result
from ._table import Table, columns_of, row_of

_MINUTE, _HOUR = 60.0, 3_600.0


def ranged(raw: dict[str, Any], unit: str, scale: float = 1.0) -> Forecast:
    """Read a central value with its range from the engine's JSON."""
    # JSON writes an infinite value as null.
    ends = (
        math.inf if raw[key] is None else scale * raw[key] for key in ("low", "estimate", "high")
    )
    low, central, high = ends
    return Forecast(low, central, high, unit)


def write(path: FilePath, text: str) -> Path:
    """Replace a file in one step, and return its absolute path."""
    target = Path(path).resolve()
    temporary = target.with_name(f".{target.name}.{os.getpid()}.part")
    try:
        temporary.write_text(text, encoding="utf-8", newline="\n")
        temporary.replace(target)
    finally:
        temporary.unlink(missing_ok=True)
    return target


@dataclass(frozen=True)
class Fitted:
    """A quantity that was estimated from a record."""

    observed: float | None
    """The plain average of the record; `None` if it has none."""
    recorded: Forecast
    """The range of its true value in the recorded period."""
    future: Forecast
    """The range for a future period, with drift. The profile states this one."""

    @classmethod
    def read(cls, raw: dict[str, Any], unit: str, scale: float) -> Fitted:
        """Read it from the engine's JSON, and convert it to seconds."""
        observed = None if raw["observed"] is None else scale * raw["observed"]
        recorded, future = (ranged(raw | raw[key], unit, scale) for key in ("recorded", "future"))
        return cls(observed, recorded, future)


@dataclass(frozen=True)
class FailureCause:
    """The unplanned outages with one recorded cause."""

    name: str | None
    """`None` for the outages without a cause and those of minor causes."""
    failures: int
    mtbf: Forecast
    """The mean uptime of a node between them, in seconds."""
    mttr: Forecast
    """Their mean length, in seconds."""
    downtime_share: Forecast
    """Their share of the unplanned downtime."""


@dataclass(frozen=True)
class CorrelatedFailure:
    """Failures that take several nodes at once."""

    name: str
    """Its name in the profile."""
    is_recorded: bool
    """Whether it comes from the record, and not from the prior."""
    per_year: float
    hits: float
    """The probability that such a failure takes down a given node."""
    share_of_failures: float
    """Its share of a node's failures."""


@dataclass(frozen=True)
class Recurring:
    """Planned outages, or outages of the whole fleet."""

    count: int
    """How many the record has."""
    per_year: Forecast
    """How often they take a node."""
    length: Forecast
    """Their mean length, in seconds."""


class Fit(Result, Table):
    """Failure and repair rates from outage records. As a table it has a row for each cause."""

    @property
    def profile(self) -> str:
        """The failure profile, as TOML."""
        return str(self.raw["profile"])

    def save(self, path: FilePath) -> Path:
        """Write the profile, and return its absolute path for the `profile` argument."""
        return write(path, self.profile)

    @property
    def nodes(self) -> int:
        """The size of the fleet."""
        return int(self.raw["nodes"])

    @property
    def node_years(self) -> float:
        """The observed uptime, summed over the nodes."""
        return float(self.raw["node_years"])

    @property
    def failures(self) -> int:
        """The unplanned outages that began in the period."""
        return int(self.raw["failures"])

    @property
    def mtbf(self) -> Fitted:
        """The mean uptime of a node between unplanned outages, in seconds."""
        return Fitted.read(self.raw["mtbf_hours"], "s", _HOUR)

    @property
    def mttr(self) -> Fitted:
        """The mean length of an unplanned outage, in seconds."""
        return Fitted.read(self.raw["mttr_hours"], "s", _HOUR)

    @property
    def downtime(self) -> Fitted:
        """The unplanned downtime of one node, in seconds per year."""
        return Fitted.read(self.raw["downtime_minutes_per_year"], "s/year", _MINUTE)

    @property
    def causes(self) -> list[FailureCause]:
        """The recorded causes, by downtime."""
        return [
            FailureCause(
                cause["name"],
                cause["failures"],
                ranged(cause["mtbf_hours"], "s", _HOUR),
                ranged(cause["mttr_hours"], "s", _HOUR),
                ranged(cause["downtime_share"], ""),
            )
            for cause in self.raw["causes"]
        ]

    @property
    def correlated(self) -> list[CorrelatedFailure]:
        """The correlated failures of the profile."""
        names = ("name", "is_recorded", "per_year", "hits", "share_of_failures")
        return [CorrelatedFailure(**row_of(failure, names)) for failure in self.raw["correlated"]]

    @property
    def planned(self) -> Recurring | None:
        """Planned work, if the record has any."""
        return self._recurring("planned")

    @property
    def fleet_wide(self) -> Recurring | None:
        """Outages that take all nodes."""
        return self._recurring("fleet_wide")

    def _recurring(self, key: str) -> Recurring | None:
        raw = self.raw.get(key)
        if raw is None:
            return None
        length = ranged(raw["mean_hours"], "s", _HOUR)
        return Recurring(raw["count"], ranged(raw["per_year"], "1/year"), length)

    @property
    def checks(self) -> dict[str, bool | float | None]:
        """Goodness of fit, by the keys of `checks` in the JSON; `None` with too few outages."""
        return dict(self.raw["checks"])

    @property
    def repair_curve(self) -> tuple[list[float], list[float], list[float]]:
        """Seconds, and the share of repairs that take longer: recorded, and fitted."""
        points = self.raw["series"]["repair_survival"]
        recorded, fitted = ([point[key] for point in points] for key in ("recorded", "fitted"))
        return [_HOUR * point["hours"] for point in points], recorded, fitted

    def columns(self) -> dict[str, list[Any]]:
        """Return the columns by name; unknown values are `None`."""
        names = ("failures",), ("mtbf_hours", "mttr_hours", "downtime_share")
        rows = [{"cause": cause["name"]} | row_of(cause, *names) for cause in self.raw["causes"]]
        return columns_of(rows, ["cause", *row_of({}, *names)])
