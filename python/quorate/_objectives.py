"""Results of `slo` and `load`."""

from __future__ import annotations

from dataclasses import dataclass
from typing import Any

from ._estimate import Estimate, Quantiles, optional
from ._forecast import Forecast, forecast_in, with_forecasts
from ._latency import Latency, load_latency_columns
from ._result import Result
from ._table import Named, Table, columns_of, row_of


@dataclass(frozen=True)
class Period:
    """Months or years, compared with their error budget."""

    budget_s: float
    """Seconds of downtime that the objective allows in one period."""
    breach_probability: Estimate
    """Probability that a period exceeds its budget."""
    budget_used: Estimate
    """Mean downtime divided by the budget."""
    p50: Estimate
    """Median downtime per period, in seconds."""
    p95: Estimate
    """95th percentile of the downtime per period, in seconds."""
    p99: Estimate
    """99th percentile of the downtime per period, in seconds."""
    breach_probability_over_ranges: Estimate | None = None
    """With ranges: over all plausible cases. The other values hold at the central values."""


def _period(service: dict[str, Any], name: str) -> Period:
    raw = service[name]
    return Period(
        raw["budget_s"],
        Estimate.read(raw["breach_probability"], "share"),
        Estimate.read(raw["budget_used"]),
        Estimate.read(raw["p50_s"], "s"),
        Estimate.read(raw["p95_s"], "s"),
        Estimate.read(raw["p99_s"], "s"),
        optional(_over_ranges(service, name), "share"),
    )


def _over_ranges(service: dict[str, Any], period: str) -> dict[str, Any] | None:
    risks: dict[str, dict[str, Any] | None] = service.get("over_ranges", {})
    return risks.get(f"{period}_breach_probability")


@dataclass(frozen=True)
class LatencyBudget:
    """One service, compared with its latency objective. Slow and failed requests both count."""

    share: float
    """The share of requests that have to succeed in time."""
    under_s: float
    """That time, in seconds."""
    missed_share: Estimate
    """Share of requests that are slow or fail."""
    p99_s: float | None
    """99th percentile of the latency of served requests, in seconds."""
    month: Period
    year: Period | None
    """`None` if the horizon is shorter than a year."""
    binds: bool
    """Whether it uses more of its error budget than the availability target does."""
    probability: float | None = None
    """With ranges: the probability that the expected share meets the objective."""


def _latency_budget(service: dict[str, Any]) -> LatencyBudget | None:
    raw = service.get("latency")
    if raw is None:
        return None
    return LatencyBudget(
        raw["share"],
        raw["under_s"],
        Estimate.read(raw["missed_share"], "share"),
        raw["p99_s"],
        _period(raw, "month"),
        raw["year"] and _period(raw, "year"),
        raw["binds"],
        service.get("latency_forecast", {}).get("probability"),
    )


@dataclass(frozen=True)
class Objective:
    """One service, compared with its service level objective."""

    target: float
    """The availability target."""
    measure: str
    """`requests` if the service has a demand, else `time`."""
    availability: Estimate
    """Share of time that the service is up."""
    request_availability: Estimate
    """Share of requests that succeed."""
    month: Period
    year: Period | None
    """`None` if the horizon is shorter than a year."""
    outage_lengths: Quantiles | None
    """In seconds; `None` if there was no outage."""
    forecast: Forecast | None = None
    """With ranges: the expected unavailability."""
    request_forecast: Forecast | None = None
    """The same for the share of failed requests."""
    target_probability: float | None = None
    """With ranges: the probability that the expected availability meets the target."""
    latency: LatencyBudget | None = None
    """The latency objective, if the service has one."""


class Slo(Result, Named[Objective], Table):
    """Error budgets by service. As a table it has a row for each objective and period."""

    @property
    def services(self) -> dict[str, Objective]:
        """The services, in the order of the scenario."""
        return {
            name: Objective(
                service["target"],
                service["measure"],
                Estimate.read(service["availability"], "share"),
                Estimate.read(service["request_availability"], "share"),
                _period(service, "month"),
                service["year"] and _period(service, "year"),
                Quantiles.read(service["outage_s"], self.raw["confidence"]),
                forecast_in(service),
                forecast_in(service, "request_forecast"),
                service.get("target_probability"),
                _latency_budget(service),
            )
            for name, service in self.raw["services"].items()
        }

    def _named(self) -> dict[str, Objective]:
        return self.services

    def columns(self) -> dict[str, list[Any]]:
        """Return the columns by name; unknown values are `None`."""
        estimates = ("breach_probability", "budget_used", "p50_s", "p95_s", "p99_s")
        has_ranges = any("over_ranges" in service for service in self.raw["services"].values())

        def row(name: str, objective: dict[str, Any], period: str) -> dict[str, Any]:
            cells = {"service": name, "period": period} | row_of(objective, ("target", "measure"))
            cells |= row_of(objective[period], ("budget_s",), estimates)
            risk = {"breach_probability_over_ranges": _over_ranges(objective, period)}
            return (
                cells | row_of(objective | risk, ["target_probability"], risk)
                if has_ranges
                else cells
            )

        def objectives(service: dict[str, Any]) -> list[dict[str, Any]]:
            latency = service.get("latency")
            if latency is None:
                return [service]
            odds = service.get("latency_forecast", {}).get("probability")
            named = {"target": latency["share"], "measure": "latency", "target_probability": odds}
            return [service, latency | named]

        rows = (
            (row(name, objective, period), objective)
            for name, service in self.raw["services"].items()
            for objective in objectives(service)
            for period in ("month", "year")
            if objective[period] is not None
        )
        return columns_of(with_forecasts(rows))


@dataclass(frozen=True)
class Utilisation:
    """Utilisation of the remaining nodes; 1 is a node's full capacity."""

    mean: float
    """Mean over all nodes and combinations of lost nodes, at the daily mean demand."""
    worst: float
    """The busiest node in the worst combination, at the daily mean demand."""
    peak_mean: float
    """As `mean`, in the busiest hour."""
    peak_worst: float
    """As `worst`, in the busiest hour."""
    documented: float | None
    """The utilisation that the scenario claims."""


@dataclass(frozen=True)
class ServiceLoad:
    """The requests of one service after a loss of nodes."""

    up: int
    """The number of combinations of lost nodes that the service survives."""
    wait_s: float | None
    """Mean wait in seconds; `None` if it is never up or the queue grows without bound."""
    peak_wait_s: float | None
    """The longest mean wait in the busiest hour."""
    failed_share: float
    """Share of a day's requests that fail or exceed the capacity."""
    latency: Latency | None = None
    """Response times at the mean demand, in the worst combination; `None` if none is served."""
    peak_latency: Latency | None = None
    """As `latency`, in the busiest hour."""
    meets_latency: bool | None = None
    """Whether the latency objective holds in every combination; `None` without one."""


@dataclass(frozen=True)
class LoadAfterLoss:
    """The load after a number of nodes are lost."""

    lost: int
    """The number of lost nodes."""
    choices: int
    """The number of combinations of lost nodes that were simulated."""
    cpu: Utilisation
    memory: Utilisation
    services: dict[str, ServiceLoad]
    """The services that have a demand."""
    capacity_factor: float | None
    """The largest demand multiplier that stays within the limit; `None` if unbounded."""
    unserved: tuple[str, ...]
    """Services that are down in some combination; the utilisation excludes their load."""


class Load(Result, Table):
    """Utilisation after losses. As a table it has a row for each number lost and each service."""

    @property
    def limit(self) -> float:
        """The maximum acceptable utilisation."""
        return float(self.raw["limit"])

    @property
    def recovers_below(self) -> float | None:
        """Requests per second below which an overload ends by itself; `None` without a limit."""
        limit = self.raw.get("recovers_below")
        return None if limit is None else float(limit["requests_per_s"])

    @property
    def losses(self) -> list[LoadAfterLoss]:
        """The load after the loss of 0, 1, 2, ... nodes."""
        return [
            LoadAfterLoss(
                row["lost"],
                row["choices"],
                _utilisation(row["cpu"]),
                _utilisation(row["memory"]),
                {service["service"]: _service_load(service) for service in row["services"]},
                row["capacity"]["factor"],
                tuple(row["unserved"]),
            )
            for row in self.raw["rows"]
        ]

    def columns(self) -> dict[str, list[Any]]:
        """Return the columns by name; unknown values are `None`."""
        rows = [
            row_of(row, ("lost", "choices"))
            | {
                f"{resource}_{name}": row[resource][name]
                for resource in ("cpu", "memory")
                for name in _RESOURCE_COLUMNS
            }
            | {f"capacity_{name}": row["capacity"][name] for name in ("factor", "node", "resource")}
            | row_of(service, ("service", *_SERVICE_COLUMNS))
            | load_latency_columns(service)
            for row in self.raw["rows"]
            for service in row["services"]
        ]
        return columns_of(rows)


_RESOURCE_COLUMNS = ("mean", "worst", "peak_mean", "peak_worst", "documented")
_SERVICE_COLUMNS = ("up", "wait_s", "peak_wait_s", "failed_share")


def _service_load(raw: dict[str, Any]) -> ServiceLoad:
    up, wait_s, peak_wait_s, failed_share = (raw[name] for name in _SERVICE_COLUMNS)
    mean, peak = (Latency.read(raw.get(name)) for name in ("latency_s", "peak_latency_s"))
    holds = raw.get("latency_objective", {}).get("holds")
    return ServiceLoad(up, wait_s, peak_wait_s, failed_share, mean, peak, holds)


def _utilisation(raw: dict[str, Any]) -> Utilisation:
    return Utilisation(*(raw[name] for name in _RESOURCE_COLUMNS))
