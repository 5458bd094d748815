"""Results of `advise`, `plan` and `solve_for`."""

from __future__ import annotations

from dataclasses import dataclass
from typing import Any

from ._estimate import Estimate, from_minutes, optional
from ._forecast import Effect, Forecast, Forecasted, forecast_in, with_forecasts
from ._result import Result
from ._table import Table, columns_of, row_of
from ._values import read_overrides


@dataclass(frozen=True)
class Change:
    """One change to a design, simulated with the same random numbers as the baseline."""

    id: str
    """The id that the `changes` argument of `advise` accepts."""
    text: str
    """A description of the change."""
    set: dict[str, str]
    """The overrides that reproduce it, in the form that `set` accepts."""
    applies: bool
    """Whether it could be evaluated."""
    because: str | None
    """Why it could not be evaluated."""
    downtime: Estimate | None
    """Downtime with the change, in seconds per year."""
    saved: Estimate | None
    """Downtime saved, in seconds per year; negative if the change adds downtime."""
    failed_share: Estimate | None
    """Share of requests that fail with the change, if that was measured."""
    saved_failed_share: Estimate | None
    """Reduction in the share of failed requests, if that was measured."""
    cost_per_year: float | None
    """In the currency of the price list."""
    cost_per_minute: float | None
    """Cost of each minute saved; `None` unless the saving is statistically significant."""
    over_ranges: Effect | None = None
    """With ranges: its effect in the plausible cases."""
    net_saving_per_year: float | None = None
    """With a price of downtime: the value of the downtime that it saves, less its cost."""


class Advice(Result, Forecasted, Table):
    """Single changes of a design, ranked. As a table it has a row for each change."""

    @property
    def service(self) -> str:
        """The service by which the changes are ranked."""
        return str(self.raw["service"])

    @property
    def recommended(self) -> Change | None:
        """The change to make; `None` if none is safe and worth its price."""
        wanted = self.raw.get("recommended")
        return next((change for change in self.changes if change.id == wanted), None)

    @property
    def ranked_by(self) -> str:
        """`time` or `requests`."""
        return str(self.raw["ranked_by"])

    @property
    def currency(self) -> str:
        """The currency of the price list."""
        return str(self.raw["currency"])

    @property
    def downtime(self) -> Estimate:
        """Baseline downtime of that service, in seconds per year."""
        return from_minutes(self.raw["baseline"][self.service]["downtime_minutes_per_year"])

    @property
    def changes(self) -> list[Change]:
        """All changes, in the order of the ranking."""
        return [
            Change(
                change["id"],
                change["text"],
                read_overrides(change["set"]),
                change["applies"],
                change.get("because"),
                change["downtime_minutes_per_year"]
                and from_minutes(change["downtime_minutes_per_year"]),
                change["saved_minutes_per_year"] and from_minutes(change["saved_minutes_per_year"]),
                optional(change["failed_share"], "share"),
                optional(change["saved_failed_share"], "share"),
                change["cost_per_year"],
                change["cost_per_minute"],
                Effect.read(change["over_ranges"]) if "over_ranges" in change else None,
                change.get("net_saving_per_year"),
            )
            for change in self.raw["changes"]
        ]

    def columns(self) -> dict[str, list[Any]]:
        """Return the columns by name; unknown values are `None`."""
        plain = ("id", "text", "service", "applies", "because", "cost_per_year", "cost_per_minute")
        priced = ("net_saving_per_year",) if "downtime_cost_per_hour" in self.raw else ()
        estimates = (
            "downtime_minutes_per_year",
            "saved_minutes_per_year",
            "failed_share",
            "saved_failed_share",
        )
        rows = [row_of(change, plain + priced, estimates) for change in self.raw["changes"]]
        effects = [change.get("over_ranges", {}) for change in self.raw["changes"]]
        odds = ("probability_helps", "helps") if any(effects) else ()
        pairs = (
            (row | row_of(effect, odds), effect) for row, effect in zip(rows, effects, strict=True)
        )
        return columns_of(with_forecasts(pairs), row_of({}, plain, estimates))


@dataclass(frozen=True)
class BusiestHour:
    """The busiest hour of a design after the worst loss of some serving nodes."""

    lost: int
    """The number of lost nodes."""
    is_up: bool
    """Whether the service is up after every such loss."""
    utilisation: float
    """Utilisation of the busiest node."""
    latency_p99_s: float | None
    """99th percentile of the latency in seconds; `None` if it has no bound."""
    missed_share: float | None
    """Share of requests that miss the latency objective, if there is one."""
    holds: bool | None
    """Whether that objective holds, or else the utilisation limit; `None` if unconfirmed."""
    has_capacity: bool = False
    """Whether it counts for N+k: both hold, and every service is up."""


@dataclass(frozen=True)
class Candidate:
    """A design that `plan` evaluated."""

    groups: dict[str, int]
    """The number of nodes in each group."""
    changes: tuple[str, ...]
    """The ids of the changes applied."""
    set: dict[str, str]
    """The overrides that reproduce it, in the form that `set` accepts."""
    cost_per_year: float | None
    """In the currency of the price list."""
    unavailability: Estimate | None
    """Share of time; `None` if it could not be run."""
    failed_share: Estimate | None
    """Share of requests that fail, if the service has a demand."""
    failover_p99_s: float | None
    """99th percentile in seconds: of the failover time with `failover`, else of the automatic
    recovery time."""
    utilisation: float | None
    """Utilisation of the busiest node in the busiest hour, after the target's node losses."""
    meets: bool
    """Whether it meets every target."""
    verdict: str
    """`met`, `missed`, `unknown`, `impossible` or `error`."""
    why_not: str | None
    """The targets that it misses, or why it could not be run."""
    pareto: bool
    """Whether it is on the Pareto front of cost and availability."""
    forecast: Forecast | None = None
    """With ranges: its unavailability, if it is among the designs worth comparing."""
    request_forecast: Forecast | None = None
    """The same for the share of failed requests."""
    target_probability: float | None = None
    """The probability that its expected availability meets the target."""
    missed_share: Estimate | None = None
    """Share of requests that miss the latency objective, if there is one."""
    latency_p99_s: float | None = None
    """99th percentile of the latency in seconds, with a latency objective or a growing demand."""
    busiest_hour: tuple[BusiestHour, ...] = ()
    """Likewise, the busiest hour with 0, 1 and 2 nodes lost."""
    spares: int | None = None
    """The k of N+k in the busiest hour; `None` if that is too much even with all nodes up."""
    expected_share: Estimate | None = None
    """The unavailability or share of failed requests by which it is judged: with ranges, the mean
    over the plausible cases, and `None` without a forecast."""
    total_cost_per_year: float | None = None
    """With a price of downtime: its cost plus that of its expected downtime."""


class Plan(Result, Forecasted, Table):
    """The search for the cheapest design. As a table it has a row for each design."""

    @property
    def service(self) -> str:
        """The service that has to meet the target."""
        return str(self.raw["target"]["service"])

    @property
    def currency(self) -> str:
        """The currency of the price list."""
        return str(self.raw["currency"])

    @property
    def required_probability(self) -> float | None:
        """The probability with which a design has to meet the target, if one was asked for."""
        probability: float | None = self.raw.get("required_probability")
        return probability

    @property
    def target_probability(self) -> float | None:
        """With ranges: the probability that the best or the closest design meets the target.

        `forecast` describes the same design.
        """
        probability: float | None = self.raw.get("target_probability")
        return probability

    @property
    def designs(self) -> list[Candidate]:
        """All evaluated designs, cheapest first."""
        return [
            Candidate(
                dict(design["groups"]),
                tuple(design["changes"]),
                read_overrides(design["set"]),
                design["cost_per_year"],
                optional(design["unavailability"], "share"),
                optional(design["failed_share"], "share"),
                design["failover_p99_s"],
                design["utilisation"],
                design["meets"],
                design["verdict"],
                design["why_not"],
                design["pareto"],
                forecast_in(design),
                forecast_in(design, "request_forecast"),
                design.get("target_probability"),
                optional(design.get("missed_share"), "share"),
                design.get("latency_p99_s"),
                tuple(BusiestHour(**hour) for hour in design.get("busiest_hour", ())),
                design.get("spares"),
                optional(design.get("expected_share"), "share"),
                design.get("total_cost_per_year"),
            )
            for design in self.raw["designs"]
        ]

    @property
    def best(self) -> Candidate | None:
        """The design with the lowest cost, or total cost, that meets every target, if any does."""
        index: int | None = self.raw["best"]
        return None if index is None else self.designs[index]

    def best_with(self, spares: int) -> Candidate | None:
        """Return the cheapest design that meets every target with N+`spares` at the peak."""
        enough = (
            design
            for design in self.designs
            if design.spares is not None and design.spares >= spares
        )
        return next((design for design in enough if design.meets), None)

    @property
    def binding(self) -> str | None:
        """With a latency objective: the target that rules out the next cheaper size."""
        binding: str | None = self.raw.get("binding")
        return binding

    def columns(self) -> dict[str, list[Any]]:
        """Return the columns by name; unknown values are `None`."""
        plain = (
            "nodes",
            "changes",
            "set",
            "cost_per_year",
            "meets",
            "verdict",
            "why_not",
            "pareto",
            "failover_p99_s",
            "utilisation",
        )
        estimates = ("unavailability", "failed_share")
        designs = self.raw["designs"]
        more = ["target_probability"] if any("forecast" in design for design in designs) else []
        more += ["latency_p99_s", "spares"] if "best_with_spares" in self.raw else []
        more += ["total_cost_per_year"] if "downtime_cost_per_hour" in self.raw else []
        missed = ("missed_share",) if "latency" in self.raw else ()
        rows = (
            (row_of(design, plain, estimates) | row_of(design, more, missed), design)
            for design in designs
        )
        return columns_of(with_forecasts(rows))


@dataclass(frozen=True)
class Trial:
    """A value that `solve_for` evaluated."""

    at: float
    """The multiplier of the current value; for a count, the count itself."""
    set: dict[str, str]
    """The overrides that reproduce it, in the form that `set` accepts."""
    unavailability: Estimate
    """Share of time."""
    failed_share: Estimate | None
    """Share of requests that fail, if the service has a demand."""
    missed_share: Estimate | None = None
    """Share of requests that miss the latency objective, if there is one."""


@dataclass(frozen=True)
class HighestDemand:
    """The highest demand that meets the targets."""

    factor: float
    """The factor on the demands of the scenario."""
    requests_per_s: float
    """The mean request rate of the service."""
    peak_requests_per_s: float
    """Its rate in the busiest hour."""
    days: float | None
    """Days from today, or from the end of a measured series, until growth reaches it; 0 if it has,
    `None` unless demand grows."""


class Solution(Result, Table):
    """The value that just reaches a target. As a table it has a row for each value tried."""

    @property
    def service(self) -> str:
        """The service that has to meet the target."""
        return str(self.raw["service"])

    @property
    def reached(self) -> bool:
        """Whether any value reaches the target; if not, `notes` says why."""
        return bool(self.raw["reached"])

    @property
    def at(self) -> Estimate | None:
        """The multiplier of the current value; for a count, the smallest sufficient count."""
        return optional(self.raw["at"])

    @property
    def set(self) -> dict[str, str]:
        """The overrides that reach the target, in the form that `set` accepts; empty if none do."""
        return {
            setting["path"]: setting["then"]
            for setting in self.raw["turned"]
            if setting["then"] is not None
        }

    @property
    def unavailability(self) -> Estimate | None:
        """Share of time, with exactly these overrides."""
        return optional(self.raw["unavailability"], "share")

    @property
    def failed_share(self) -> Estimate | None:
        """Share of requests that fail with these overrides, if the service has a demand."""
        return optional(self.raw["failed_share"], "share")

    @property
    def missed_share(self) -> Estimate | None:
        """Share of requests that miss the latency objective with these overrides."""
        return optional(self.raw.get("missed_share"), "share")

    @property
    def binding(self) -> str | None:
        """With a latency objective: `latency` or `request availability`, whichever decides."""
        binding: str | None = self.raw.get("binding")
        return binding

    @property
    def demand(self) -> HighestDemand | None:
        """The answer, if the demand was sought."""
        return HighestDemand(**self.raw["demand"]) if "demand" in self.raw else None

    @property
    def trials(self) -> list[Trial]:
        """All values that were tried."""
        return [
            Trial(
                trial["at"],
                read_overrides(trial["set"]),
                Estimate.read(trial["unavailability"], "share"),
                optional(trial["failed_share"], "share"),
                optional(trial.get("missed_share"), "share"),
            )
            for trial in self.raw["tried"]
        ]

    def columns(self) -> dict[str, list[Any]]:
        """Return the columns by name; unknown values are `None`."""
        missed = ("missed_share",) if "latency" in self.raw else ()
        names = ("at", "set"), ("unavailability", "failed_share", *missed)
        return columns_of(
            [row_of(trial, *names) for trial in self.raw["tried"]], row_of({}, *names)
        )
