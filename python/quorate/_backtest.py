"""The result of `backtest`."""

from __future__ import annotations

from dataclasses import dataclass
from datetime import datetime
from typing import Any, Literal

from ._estimate import Estimate
from ._forecast import Forecast, forecast_in, with_forecasts
from ._result import Result
from ._table import Named, Table, columns_of, row_of


@dataclass(frozen=True)
class RecordedOutage:
    """An outage of a node in the record."""

    node: str
    """The node of the design."""
    start: datetime
    duration_s: float
    cause: str | None
    planned: bool


@dataclass(frozen=True)
class ReplayedOutage:
    """An outage that the service would have had."""

    start: datetime
    duration_s: float
    planned: bool
    """Whether all recorded outages behind it were planned."""
    caused_by: tuple[RecordedOutage, ...]


@dataclass(frozen=True)
class ReplayedService:
    """What a service would have done, averaged over the replayed groups of nodes."""

    unavailability: Estimate
    """Share of the period in which it is down."""
    downtime: Estimate
    """The same in seconds per year."""
    unplanned_unavailability: Estimate
    """Without the planned outages of the record."""
    planned_downtime: Estimate
    """Seconds per year that planned outages add."""
    outages: Estimate
    """Outages per year."""
    share_without_downtime: Estimate
    """Probability that a group has no downtime in the period."""
    example: tuple[ReplayedOutage, ...]
    """The outages of one simulation run: the median one for named nodes, else the worst."""
    forecast: Forecast | None
    """With `split`: the forecast of `unplanned_unavailability` from the time before."""
    verdict: Literal["within", "above", "below", "undecided", "unknown"] | None
    """With `split`: where the replayed value lies."""


def _outage(raw: dict[str, Any]) -> ReplayedOutage:
    causes = tuple(
        RecordedOutage(
            cause["node"],
            datetime.fromisoformat(cause["start"]),
            cause["duration_s"],
            cause["cause"],
            cause["planned"],
        )
        for cause in raw["caused_by"]
    )
    start = datetime.fromisoformat(raw["start"])
    return ReplayedOutage(start, raw["duration_s"], raw["planned"], causes)


_ESTIMATES = {
    "unavailability": "share",
    "downtime_s_per_year": "s/year",
    "unplanned_unavailability": "share",
    "planned_downtime_s_per_year": "s/year",
    "outages_per_year": "1/year",
    "share_without_downtime": "share",
}


def _service(raw: dict[str, Any]) -> ReplayedService:
    def estimate(name: str) -> Estimate:
        return Estimate.read(raw[name], _ESTIMATES[name])

    return ReplayedService(
        estimate("unavailability"),
        estimate("downtime_s_per_year"),
        estimate("unplanned_unavailability"),
        estimate("planned_downtime_s_per_year"),
        estimate("outages_per_year"),
        estimate("share_without_downtime"),
        tuple(map(_outage, raw["example"]["outages"])),
        forecast_in(raw),
        raw.get("verdict"),
    )


class Backtest(Result, Named[ReplayedService], Table):
    """Recorded outages replayed through a design. As a table it has a row for each service."""

    @property
    def services(self) -> dict[str, ReplayedService]:
        """The services, in the order of the scenario."""
        return {name: _service(service) for name, service in self.raw["services"].items()}

    def _named(self) -> dict[str, ReplayedService]:
        return self.services

    @property
    def years(self) -> float:
        """The length of the replayed period."""
        return float(self.raw["years"])

    @property
    def method(self) -> str:
        """How nodes were taken from the fleet: `named`, `all_groups`, `sample` or `borrowed`."""
        return str(self.raw["method"])

    @property
    def not_replayed(self) -> list[str]:
        """The scenario's other causes of downtime, which are left out, as paths."""
        return list(self.raw["not_replayed"])

    @property
    def profile(self) -> str | None:
        """With `split`: the profile that was fitted on the time before, as TOML."""
        return str(self.raw["split"]["profile"]) if "split" in self.raw else None

    def columns(self) -> dict[str, list[Any]]:
        """Return the columns by name; unknown values are `None`."""
        plain = ("verdict",) if "split" in self.raw else ()
        rows = (
            ({"service": name} | row_of(service, plain, _ESTIMATES), service)
            for name, service in self.raw["services"].items()
        )
        return columns_of(with_forecasts(rows))
