"""The decision of `compare`: which design to choose, and why."""

from __future__ import annotations

from dataclasses import dataclass, field
from typing import Any, Literal

from ._estimate import Estimate, optional
from ._result import Diagnostic, read_diagnostics


@dataclass(frozen=True)
class FailoverTime:
    """Seconds from the crash of the active node until the service works again."""

    p50: float
    p99: float | None
    """`None` if too few failovers were simulated."""
    mean: float
    phases: dict[str, float]
    """The mean, split into detection, election, fencing, promotion, redirection and other."""
    success_rate: float
    """The share of the crashes of the active node that end in a failover."""
    count: int
    """The simulated failovers."""

    @staticmethod
    def read(raw: dict[str, Any] | None) -> FailoverTime | None:
        """Convert it from its JSON form; `None` without a failover."""
        if raw is None or raw.get("mean") is None:
            return None
        return FailoverTime(
            raw["p50"], raw["p99"], raw["mean"], raw["phases"], raw["success_rate"], raw["count"]
        )


@dataclass(frozen=True)
class DesignFigures:
    """One design in a decision. A figure is `None` where it is unknown or does not apply."""

    name: str
    cost_per_year: float | None
    """The cost of its machines."""
    total_cost_per_year: float | None
    """The cost of its machines plus its expected downtime, if `downtime_cost` was given."""
    downtime: Estimate | None
    """Expected seconds of downtime per year: with ranges, the mean over the plausible cases."""
    failed_share: Estimate | None
    """The expected share of requests that fail, with a demand."""
    failures_tolerated: int | None
    """How many nodes, whichever they are, may fail at once."""
    failures_tolerated_in_sequence: int | None
    """The same for one failure after another."""
    failover_p50: float | None
    """Median seconds from the loss of the active node until the service works again."""
    failover_p99: float | None
    """The 99th percentile of that time."""
    utilisation_one_lost: float | None
    """The utilisation of the busiest node at the peak, with one node lost."""
    lost_writes_per_year: Estimate | None
    """Events that lose acknowledged writes."""
    targets: Literal["met", "undecided", "missed"] | None
    """Whether it meets the targets and limits of its scenario."""
    break_even_per_hour: float | None
    """The price of an hour of downtime from which it beats the best cheaper design."""
    failover_time: FailoverTime | None = None
    """The failover time with its phases and success rate."""

    @staticmethod
    def read(raw: dict[str, Any]) -> DesignFigures:
        """Convert it from its JSON form."""
        return DesignFigures(
            name=raw["name"],
            cost_per_year=raw["cost_per_year"],
            total_cost_per_year=raw["total_cost_per_year"],
            downtime=optional(raw["downtime_s_per_year"]),
            failed_share=optional(raw["failed_share"]),
            failures_tolerated=raw["failures_tolerated"],
            failures_tolerated_in_sequence=raw["failures_tolerated_in_sequence"],
            failover_p50=raw["failover_s"]["p50"],
            failover_p99=raw["failover_s"]["p99"],
            utilisation_one_lost=raw["utilisation_one_lost"],
            lost_writes_per_year=optional(raw["lost_writes_per_year"]),
            targets=raw["targets"],
            break_even_per_hour=(raw["step"] or {}).get("break_even_per_hour"),
            failover_time=FailoverTime.read(raw["failover_s"]),
        )


@dataclass(frozen=True)
class Decision:
    """The recommendation of a comparison. `print(decision)` shows its verdict."""

    recommended: str | None
    """The name of the design to choose; `None` if each is unsafe, overloaded or off target."""
    close_rival: str | None
    """A design that is within sampling error of being recommended."""
    service: str
    """The service that decides."""
    currency: str
    designs: dict[str, DesignFigures]
    """The figures of each design, by its name."""
    verdict: list[Diagnostic]
    """The sentences with which the command line begins."""
    cautions: list[Diagnostic] = field(default_factory=list)
    """What could change the decision, as the command line prints it below the table."""
    closest: str | None = None
    """The best starting point if no design is recommended."""

    @staticmethod
    def read(raw: dict[str, Any]) -> Decision:
        """Convert it from its JSON form."""
        designs = {design["name"]: DesignFigures.read(design) for design in raw["designs"]}
        return Decision(
            recommended=raw["recommended"],
            close_rival=raw["close_rival"],
            service=raw["service"],
            currency=raw["currency"],
            designs=designs,
            verdict=read_diagnostics(raw["verdict"]),
            cautions=read_diagnostics(raw.get("cautions", [])),
            closest=raw.get("closest"),
        )

    def __str__(self) -> str:
        return " ".join(f"{sentence}." for sentence in self.verdict)
