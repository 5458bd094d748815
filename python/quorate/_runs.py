"""Results of `run`, `compare` and `sweep`."""

from __future__ import annotations

from collections.abc import Iterable, Iterator
from dataclasses import dataclass, field
from functools import cached_property
from typing import Any

from . import _disaster
from ._decision import Decision, FailoverTime
from ._estimate import Estimate, Quantiles, optional
from ._forecast import ForecastBasis, Forecasted, Odds, input_shares, with_forecasts
from ._latency import Latency, run_latency_columns
from ._result import Causes, Diagnostic, Result, english
from ._table import Named, Table, as_html, as_text, columns_of, row_of

_HEAD = (
    "service",
    "availability",
    "nines",
    "downtime per year",
    "outages per year",
    "failover p50, p99",
)


@dataclass(frozen=True)
class Year:
    """The distribution of the downtime in a single year."""

    how: str
    """`exact`, `approximate` or `simulated`."""
    no_downtime: float
    """Probability of a year without downtime."""
    any_downtime: float
    """Probability of a year with any downtime."""
    p50_s: float
    """Median downtime, in seconds."""
    p90_s: float
    """90th percentile of the downtime, in seconds."""
    p99_s: float
    """99th percentile of the downtime, in seconds."""


class Service(Causes, Forecasted):
    """The results for one service. A year is 8766 h."""

    def __init__(self, name: str, raw: dict[str, Any], curves: dict[str, Any]) -> None:
        self.name = name
        self.raw = raw
        """The JSON of `services.NAME` in `quorate run --format json`."""
        self._curves = curves

    def _estimate(self, name: str, unit: str) -> Estimate:
        return Estimate.read(self.raw[name], unit)

    def _optional(self, name: str, unit: str) -> Estimate | None:
        return optional(self.raw.get(name), unit)

    @property
    def label(self) -> str:
        """The English display name, or `name` if the scenario gives none."""
        return english(self.raw.get("label")) or self.name

    @property
    def availability(self) -> Estimate:
        """Share of time that the service is up."""
        return self._estimate("availability", "share")

    @property
    def unavailability(self) -> Estimate:
        """Share of time that the service is not up; more precise than `1 - availability`."""
        return self._estimate("unavailability", "share")

    @property
    def nines(self) -> Estimate:
        """Availability in nines: 99.9% is 3."""
        return self.unavailability.nines()

    @property
    def downtime(self) -> Estimate:
        """Downtime in seconds per year."""
        return self._estimate("downtime_s_per_year", "s/year")

    @property
    def outages(self) -> Estimate:
        """Outages per year."""
        return self._estimate("outages_per_year", "1/year")

    @property
    def data_loss_events(self) -> Estimate | None:
        """Events per year in which acknowledged writes are lost; from simulation only."""
        return self._optional("data_loss_events", "1/year")

    @property
    def lost_seconds(self) -> Estimate | None:
        """Seconds of acknowledged writes lost per year."""
        return self._optional("lost_seconds", "s/year")

    @property
    def planned_downtime(self) -> Estimate | None:
        """Planned downtime in seconds per year, if the scenario has maintenance."""
        return self._optional("planned_downtime_s_per_year", "s/year")

    @property
    def request_availability(self) -> Estimate:
        """Share of requests that succeed; with a demand, overload counts too."""
        return self._estimate("request_availability", "share")

    @property
    def failed_share(self) -> Estimate | None:
        """Share of requests that fail, if the service has a demand."""
        load = self.raw.get("load")
        return None if load is None else Estimate.read(load["failed_share"], "share")

    @property
    def latency(self) -> Latency | None:
        """Response times of served requests, if the service has a demand that makes work."""
        raw = self.raw.get("load", {}).get("latency_s")
        return Latency.read(raw, self.availability.confidence)

    @property
    def missed_latency(self) -> Estimate | None:
        """Share of requests that fail or are slower than the latency objective, if there is one."""
        raw = self.raw.get("load", {}).get("latency_objective")
        return None if raw is None else Estimate.read(raw["missed_share"], "share")

    @property
    def expected_missed_latency(self) -> Estimate | None:
        """With ranges, the mean of `missed_latency` over them, by which the objective is judged."""
        raw = self.raw.get("load", {}).get("latency_objective", {}).get("expected_missed_share")
        return None if raw is None else Estimate.read(raw, "share")

    @property
    def read_only(self) -> Estimate | None:
        """Share of time that the service is read-only, if it has a `read_only` rule."""
        return self._optional("read_only", "share")

    @property
    def up_at_end(self) -> Estimate:
        """Probability that the service is up at the end of the horizon."""
        return self._estimate("up_at_end", "share")

    @property
    def no_outage(self) -> Estimate:
        """Probability of no outage within the horizon."""
        return self._estimate("no_outage", "share")

    @property
    def time_to_first_outage(self) -> Estimate:
        """Mean time in seconds from the start to the first outage (MTTF)."""
        return self._estimate("mttf_s", "s")

    @property
    def outage_lengths(self) -> Quantiles | None:
        """Outage durations in seconds; `None` if there was no outage."""
        return Quantiles.read(self.raw["outage_s"], self.availability.confidence)

    @property
    def failover_time(self) -> FailoverTime | None:
        """The failover after a crash of the active node; `None` without one, and in a sweep."""
        return FailoverTime.read(self.raw.get("failover_time"))

    @property
    def failover(self) -> Quantiles | None:
        """Automatic recovery time: seconds from any fault to recovery without a repair."""
        return Quantiles.read(self.raw["failover_s"], self.availability.confidence)

    @property
    def outage_curve(self) -> tuple[list[float], list[float]]:
        """The CDF of outage durations: seconds, and cumulative shares."""
        return self._curve("outage_s")

    @property
    def failover_curve(self) -> tuple[list[float], list[float]]:
        """The CDF of automatic recovery times: seconds, and cumulative shares."""
        return self._curve("failover_s")

    def _curve(self, name: str) -> tuple[list[float], list[float]]:
        points = self._curves[name]
        return [length for length, _ in points], [share for _, share in points]

    @property
    def year(self) -> Year | None:
        """The distribution of annual downtime, if the horizon is at least a year."""
        raw = self.raw.get("year")
        return None if raw is None else Year(**raw)

    @property
    def nodes_down(self) -> dict[int, float]:
        """Share of the downtime by nodes down at the start of the outage; 3 means 3 or more."""
        return {entry["nodes"]: entry["share"] for entry in self.raw["nodes_down"]}

    @property
    def claimed(self) -> float | None:
        """The claimed availability, as stated in the scenario."""
        claimed: float | None = self.raw.get("claimed")
        return claimed

    @property
    def claim_probability(self) -> float | None:
        """With ranges: the share of plausible cases in which the service meets `claimed`."""
        probability: float | None = self.raw.get("claim_probability")
        return probability

    @property
    def forecast_basis(self) -> ForecastBasis | None:
        """How `forecast` was computed, and which inputs make it wide."""
        raw = self.raw.get("forecast_basis")
        if raw is None:
            return None
        # Earlier releases drew all inputs per model, and did not record it.
        drawn = raw.get("drawn", {"level": "model"})
        return ForecastBasis(
            raw["engine"],
            raw["sampling_error"],
            input_shares(raw),
            drawn["level"],
            drawn.get("reason"),
        )

    def _cells(self) -> list[str]:
        failover = self.failover_time
        percentiles = (failover.p50, failover.p99) if failover else ()
        times = ", ".join(f"{seconds:.3g} s" for seconds in percentiles if seconds is not None)
        estimates = self.availability, self.nines, self.downtime, self.outages
        cells = [str(estimate).replace("/year", "") for estimate in estimates]
        if self.failed_share is not None:
            cells[0] += f" of the time, {self.request_availability} of requests"
        if self.forecast is not None:
            # The confidence intervals are sampling error only, and would look too certain.
            cells[0] = f"{cells[0]} at the central values"
            cells[1] = str(self.forecast.nines())
            cells[2] = str(self.forecast.downtime()).replace("/year", "")
        return [self.name, *cells, times]

    def __repr__(self) -> str:
        return as_text(_HEAD, [self._cells()])

    def _repr_html_(self) -> str:
        return as_html(_HEAD, [self._cells()])


class Run(Result, Named[Service], Table):
    """The results for a scenario, by service name.

    As a table it has a row for each service.
    """

    def __init__(self, raw: dict[str, Any], text: str = "") -> None:
        self._curves = raw.pop("curves")
        super().__init__(raw, text)

    @cached_property
    def services(self) -> dict[str, Service]:
        """The services, in the order of the scenario."""
        curves, raw = self._curves, self.raw["services"]
        return {name: Service(name, service, curves[name]) for name, service in raw.items()}

    def _named(self) -> dict[str, Service]:
        return self.services

    @property
    def disaster_recovery(self) -> dict[str, _disaster.DisasterRecovery]:
        """RPO, RTO and permanent loss, by the name of the data set."""
        return _disaster.read_recoveries(self.raw)

    @property
    def scenario(self) -> str:
        """The name of the scenario."""
        return str(self.raw["scenario"])

    @property
    def engine(self) -> str:
        """The engine that computed the result."""
        return str(self.raw["engine"])

    @property
    def seed(self) -> int:
        """The random seed; the same seed gives the same result."""
        return int(self.raw["seed"])

    @property
    def replications(self) -> int:
        """The number of simulation runs."""
        return int(self.raw["replications"])

    @property
    def simulated_years(self) -> float:
        """Total simulated years over all simulation runs."""
        return float(self.raw["simulated_years"])

    @property
    def warnings(self) -> list[str]:
        """Caveats to read before relying on the numbers."""
        return list(self.raw["warnings"])

    def columns(self) -> dict[str, list[Any]]:
        """Return the columns by name; unknown values are `None`."""
        return _columns(_rows(self, {}))

    def __repr__(self) -> str:
        return self._text.rstrip() or as_text(
            _HEAD, [service._cells() for service in self.values()]
        )

    def _repr_html_(self) -> str:
        return as_html(_HEAD, [service._cells() for service in self.values()], self.warnings)


@dataclass(frozen=True)
class Difference:
    """The difference between two designs, simulated with common random numbers."""

    a: str
    """The first design."""
    b: str
    """The second design."""
    service: str
    unavailability: Estimate
    """The unavailability of `a` minus that of `b`."""
    failed_share: Estimate | None = None
    """The same for the share of failed requests, if both have a demand."""
    odds: Odds | None = None
    """With ranges: how `a` compares with `b` in the plausible cases, by time."""
    request_odds: Odds | None = None
    """The same by failed requests."""


class Comparison(Result, Named[Run], Table):
    """The results for several designs, by name, simulated with common random numbers.

    As a table it has a row for each design and service.
    """

    def __init__(self, raw: dict[str, Any], text: str) -> None:
        designs = zip(raw["designs"], raw.pop("curves"), strict=True)
        runs = [Run(design | {"curves": curves}) for design, curves in designs]
        self.runs = {run.scenario: run for run in runs}
        """The runs, in the order in which the designs were given."""
        super().__init__(raw, text)

    def _named(self) -> dict[str, Run]:
        return self.runs

    @property
    def decision(self) -> Decision | None:
        """The design to choose, with the figures behind that; `None` without any service."""
        return None if self.raw.get("decision") is None else Decision.read(self.raw["decision"])

    @property
    def differences(self) -> list[Difference]:
        """Each pair of designs, service by service."""

        def read(raw: dict[str, Any]) -> Difference:
            unavailability = Estimate.read(raw["unavailability"])
            failed = Estimate.read(raw["failed_share"]) if "failed_share" in raw else None
            odds = Odds.read(raw), Odds.read(raw.get("requests", {}))
            return Difference(raw["a"], raw["b"], raw["service"], unavailability, failed, *odds)

        return [read(raw) for raw in self.raw["differences"]]

    def columns(self) -> dict[str, list[Any]]:
        """Return the columns by name; unknown values are `None`."""
        return _columns(row for run in self.values() for row in _rows(run, {}))

    def _repr_html_(self) -> str:
        rows = [[name, *service._cells()] for name, run in self.items() for service in run.values()]
        return as_html(["design", *_HEAD], rows)


@dataclass(frozen=True)
class Point:
    """One combination of parameter values and its results."""

    values: dict[str, Any]
    """The swept values by their path, as they were given."""
    run: Run
    cells: list[dict[str, Any]] = field(default_factory=list, repr=False)
    """For each service, the optional columns of `sweep.csv`, such as `recommended`."""

    def __getitem__(self, service: str) -> Service:
        return self.run[service]


class Sweep(Table):
    """One scenario at every combination of some values.

    As a table it has a row for each point and service, with the columns of `quorate sweep`.
    """

    def __init__(
        self,
        points: list[Point],
        diagnostics: Iterable[Diagnostic] = (),
        assumptions: Iterable[Diagnostic] = (),
        not_modelled: Iterable[Diagnostic] = (),
    ) -> None:
        self.points = points
        """All points; the last path varies fastest."""
        self.diagnostics = list(diagnostics)
        """Notes and warnings about the whole sweep; the run of each point has its own."""
        self.assumptions = list(assumptions)
        """The failure rates, ranges and simplifications on which the points rest."""
        self.not_modelled = list(not_modelled)
        """The causes of downtime that the points leave out."""

    def __getitem__(self, index: int) -> Point:
        return self.points[index]

    def __iter__(self) -> Iterator[Point]:
        return iter(self.points)

    def __len__(self) -> int:
        return len(self.points)

    def columns(self) -> dict[str, list[Any]]:
        """Return the columns by name; unknown values are `None`."""
        rows = (row for point in self for row in _rows(point.run, point.values))
        columns = _columns(rows)
        extra = columns_of([cells for point in self for cells in point.cells])
        return columns | {name: cells for name, cells in extra.items() if name not in columns}

    def _cells(self) -> tuple[list[str], list[list[str]]]:
        rows = [
            [*map(str, point.values.values()), *service._cells()]
            for point in self
            for service in point.run.values()
        ]
        return [*self.points[0].values, *_HEAD], rows

    def __repr__(self) -> str:
        return as_text(*self._cells())

    def _repr_html_(self) -> str:
        return as_html(*self._cells())


_PROVENANCE_COLUMNS = (
    "fingerprint",
    "engine",
    "seed",
    "horizon_years",
    "replications",
    "confidence",
    "events",
)
_ESTIMATE_COLUMNS = (
    "availability",
    "unavailability",
    "request_availability",
    "downtime_s_per_year",
    "outages_per_year",
)


def _columns(rows: Iterable[tuple[dict[str, Any], dict[str, Any]]]) -> dict[str, list[Any]]:
    pairs = list(rows)
    table = with_forecasts(pairs)
    if any("latency_objective" in service.get("load", {}) for _, service in pairs):
        services = [service for _, service in pairs]
        table = [row | run_latency_columns(services[index]) for index, row in enumerate(table)]
    return columns_of(table)


def _rows(run: Run, values: dict[str, Any]) -> list[tuple[dict[str, Any], dict[str, Any]]]:
    """Pair the row of each service with its JSON; `values` are the swept parameters."""
    reserved = {
        "scenario",
        "profile",
        "service",
        "nines",
        "warnings",
        *_PROVENANCE_COLUMNS,
        *_ESTIMATE_COLUMNS,
    }
    named = {f"set.{path}" if path in reserved else path: value for path, value in values.items()}
    return [(_row(run, named, service), service.raw) for service in run.values()]


def _row(run: Run, values: dict[str, Any], service: Service) -> dict[str, Any]:
    row = {"scenario": run.scenario, "profile": run.raw["profile"], **values}
    row |= {name: run.raw[name] for name in _PROVENANCE_COLUMNS} | {"service": service.name}
    row |= row_of(service.raw, (), _ESTIMATE_COLUMNS)
    row["nines"] = service.nines.estimate
    failover = service.raw["failover_s"] or {"p50": None, "p99": None}
    row |= {"failover_p50_s": failover["p50"], "failover_p99_s": failover["p99"]}
    return row | {"warnings": len(run.warnings)}
