"""The decision of `compare`: which design to choose, and why."""

from __future__ import annotations

from dataclasses import dataclass, field
from typing import Any, Literal

from ._disaster import DisasterRecovery, read_recoveries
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
    """The cost of its machines, its lost data and, unless a target replaces its price, its
    expected downtime."""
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
    size: int | None = None
    """Its number of nodes, if nothing else sets it apart."""
    group_size: tuple[str, int] | None = None
    """A group and its number of nodes, if nothing else sets the design apart."""
    has_witness: bool = False
    """Whether that size was asked for with a witness, which it does not count."""
    is_ranked: bool = True
    """False for an ideal k-of-n model beside real designs, and without the deciding service."""
    cost_at_least_per_year: float | None = None
    """Where `cost_per_year` is `None`, the cost of what has a price."""
    unpriced: tuple[str, ...] = ()
    """The parts that have no price, and that its cost leaves out."""
    may_tolerate_more: bool = False
    """Whether the tolerated failures are lower bounds."""
    tolerates_only_crashes: bool = False
    """Whether it recovers from the crash of any one node, but not from every loss of power."""
    failover_tier: str | None = None
    """With several tiers: the one whose failover time is given."""
    weakest_tier: str | None = None
    """With several tiers: one in which a further loss stops the service."""
    busiest_tier: str | None = None
    """With several tiers: that of the busiest node after the loss of one."""
    busiest_resource: str | None = None
    """`cpu` or `memory`, if any demand needs memory."""
    loses_by_lost_writes: bool = False
    """Whether it would have been chosen but for the writes or the data that it loses."""
    diagnostics: list[Diagnostic] = field(default_factory=list, hash=False)
    """Why the losses of nodes could not be examined."""
    disaster_recovery: dict[str, DisasterRecovery] = field(default_factory=dict, hash=False)
    """RPO, RTO and permanent loss of each data set, by its name."""
    failover_s: FailoverTime | None = None
    """The same as `failover_time`, under its name in JSON."""
    step: dict[str, Any] | None = field(default=None, hash=False)
    """What it gains over the best cheaper design, with the keys of the JSON output."""
    # generated from figures.toml: fields
    downtime_s_per_year: Estimate | None = None
    """The expected downtime a year: with ranges, the mean over them."""
    lost_seconds_per_year: Estimate | None = None
    """The seconds of writes that are lost a year: with ranges, the mean over them."""
    utilisation: float | None = None
    """The utilisation of the busiest node at the peak, if there is a demand."""
    utilisation_in_planning_year: float | None = None
    """The utilisation in the busiest hour of the planning year, with all nodes up."""
    downtime_range_s: tuple[float, float] | None = None
    """With ranges, the 5th and 95th percentile of the downtime a year."""
    survives_site_loss: bool | None = None
    """With several sites: whether the design recovers by itself from the loss of any one."""
    load_factor_one_lost: float | None = None
    """Without a demand: the factor by which the loss of one node raises the load of the busiest
    one, on the route of the requests."""
    data_risks: list[dict[str, Any]] = field(default_factory=list, hash=False)
    """Only with unsafe settings: for each its `code`, `system`, and `text` and `fix` in both
    languages."""
    failover_cluster_s: Estimate | None = None
    """The median time until the cluster has failed over, whether or not clients have noticed."""
    failover_clients_s: Estimate | None = None
    """The median outage that clients see in an automatic failover."""
    failover_manual_share: Estimate | None = None
    """The share of the crashes of the active node that need an operator or a repair."""
    failover_manual_s: Estimate | None = None
    """The mean outage after a crash that needs an operator or a repair."""
    failover_all_p99_s: Estimate | None = None
    """The 99th percentile of the outage after a crash of the active node, failed failovers
    included."""
    lost_writes_by_store: list[dict[str, Any]] = field(default_factory=list, hash=False)
    """For each `store` that loses writes, its `usual` and its `large` loss, each with `per_year`
    and `median_s`."""
    # end of generated code
    data_cost_per_year: Estimate | None = None
    """What the writes and the data that it is expected to lose in a year are worth."""
    peak_after_loss: dict[str, Any] | None = field(default=None, hash=False)
    """With a demand: the `utilisation` after the loss `lost`, the `limit`, and its `status`."""
    goals: dict[str, str | None] = field(default_factory=dict, hash=False)
    """Whether it meets the goals `failover` and `lost`, if they are stated."""
    needed_change: dict[str, Any] | None = field(default=None, hash=False)
    """The change that it was given to meet a goal, with its `id` and its overrides in `set`."""
    overridden: str | None = None
    """A compared value that the software would refuse or replace."""
    is_default: bool = False
    """Whether the compared settings are at the values that they have anyway."""
    systems: tuple[str, ...] = ()
    """The names of the systems that it runs."""
    witness_site: str | None = None
    """With several sites: that of its witness."""
    availability_target: float | None = None
    """The availability that its deciding service must reach."""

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
            size=raw.get("size"),
            group_size=_pair(raw.get("group_size")),
            has_witness=raw.get("has_witness", False),
            witness_site=raw.get("witness_site"),
            systems=tuple(raw.get("systems", ())),
            availability_target=raw.get("availability_target"),
            is_ranked=raw.get("is_ranked", True),
            cost_at_least_per_year=raw.get("cost_at_least_per_year"),
            unpriced=tuple(raw.get("unpriced", ())),
            may_tolerate_more=raw.get("may_tolerate_more", False),
            tolerates_only_crashes=raw.get("tolerates_only_crashes", False),
            failover_tier=raw.get("failover_tier"),
            weakest_tier=raw.get("weakest_tier"),
            busiest_tier=raw.get("busiest_tier"),
            busiest_resource=raw.get("busiest_resource"),
            loses_by_lost_writes=raw.get("loses_by_lost_writes", False),
            diagnostics=read_diagnostics(raw.get("diagnostics", [])),
            disaster_recovery=read_recoveries(raw),
            failover_s=FailoverTime.read(raw.get("failover_s")),
            step=raw.get("step"),
            data_cost_per_year=optional(raw.get("data_cost_per_year")),
            peak_after_loss=raw.get("peak_after_loss"),
            goals=raw.get("goals", {}),
            needed_change=raw.get("needed_change"),
            overridden=raw.get("overridden"),
            is_default=raw.get("is_default", False),
            # generated from figures.toml: readers
            downtime_s_per_year=optional(raw.get("downtime_s_per_year")),
            lost_seconds_per_year=optional(raw.get("lost_seconds_per_year")),
            utilisation=raw.get("utilisation"),
            utilisation_in_planning_year=raw.get("utilisation_in_planning_year"),
            downtime_range_s=_pair(raw.get("downtime_range_s")),
            survives_site_loss=raw.get("survives_site_loss"),
            load_factor_one_lost=raw.get("load_factor_one_lost"),
            data_risks=raw.get("data_risks", []),
            failover_cluster_s=optional(raw.get("failover_cluster_s")),
            failover_clients_s=optional(raw.get("failover_clients_s")),
            failover_manual_share=optional(raw.get("failover_manual_share")),
            failover_manual_s=optional(raw.get("failover_manual_s")),
            failover_all_p99_s=optional(raw.get("failover_all_p99_s")),
            lost_writes_by_store=raw.get("lost_writes_by_store", []),
            # end of generated code
        )


def _pair(raw: list[Any] | None) -> tuple[Any, Any] | None:
    return None if raw is None else (raw[0], raw[1])


@dataclass(frozen=True)
class PriceBoundary:
    """A price of an hour of downtime beyond which another design has the lowest total cost."""

    design: str
    """The name of that design."""
    per_hour: float | None
    """`None` if the dearer design is not estimated to save anything."""
    low: float
    """The low end of the confidence interval of that price."""
    high: float | None
    """The high end; `None` if the saving is not significant."""

    @staticmethod
    def read(raw: dict[str, Any] | None) -> PriceBoundary | None:
        """Convert it from its JSON form."""
        if raw is None:
            return None
        return PriceBoundary(raw["design"], raw["per_hour"], raw["low"], raw["high"])


@dataclass(frozen=True)
class Reversal:
    """A value of one input beyond which another design would be chosen."""

    input: str
    """The name of its override, such as `data_size`."""
    value: str
    above: bool
    """Whether the choice changes above the value, and not below it."""
    probability: float
    """That the input lies beyond the value."""
    choice: str | None
    """The design that wins there; `None` if none of those compared will do."""
    assumed: str | None = None
    """The value of the input in the comparison; of a range, its centre."""
    interval: tuple[str, str] | None = None
    """The values between which sampling error leaves the boundary."""
    reason: str | None = None
    """What changes there, for the design `reason_design`."""
    reason_design: str | None = None
    command: str | None = None
    """A command line that shows the designs on both sides of the value."""
    assumed_range: tuple[str, str] | None = None
    """The ends of the input's range, if it has one."""
    is_interval_cut: bool = False
    """Whether the `interval` goes on beyond the searched values."""

    @staticmethod
    def read(raw: dict[str, Any]) -> Reversal:
        """Convert it from its JSON form."""
        condition, reason = raw["condition"], raw.get("reason")
        return Reversal(
            input=condition["input"],
            value=condition["value"],
            above=condition["above"],
            probability=condition["probability"],
            choice=raw["choice"],
            assumed=raw.get("assumed"),
            interval=_pair(raw.get("interval")),
            reason=str(read_diagnostics([reason["change"]])[0]) if reason else None,
            reason_design=reason["design"] if reason else None,
            command=raw.get("command"),
            assumed_range=_pair(raw.get("assumed_range")),
            is_interval_cut=raw.get("is_interval_cut", False),
        )


@dataclass(frozen=True)
class DecisiveDefault:
    """An assumption of a template that reverses its choice, with no other input changed."""

    input: str
    """The path of its override, or `item.` and the name of a price."""
    assumed: str
    value: str
    """A plausible value at which the design `choice` wins."""
    choice: str
    instead_of: str
    """The design that wins at the assumed value."""
    command: str | None
    """A command line that compares the two at that value; `None` for a price."""


@dataclass(frozen=True)
class DecisionCase:
    """The decision at one value of each listed condition and goal."""

    conditions: dict[str, str]
    """Those values, by the names of their overrides."""
    decision: Decision
    """The choice among the designs that have them."""


@dataclass(frozen=True)
class Decision:
    """The recommendation of a comparison. `print(decision)` shows its verdict."""

    recommended: str | None
    """The name of the design to choose; `None` if each is unsafe, lacks capacity or misses a goal,
    or if there are `cases`."""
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
    downtime_cost_per_hour: float | None = None
    """The stated price of an hour of downtime."""
    example_downtime_cost_per_hour: float | None = None
    """Without a stated price: the example of the price list."""
    holds_from: PriceBoundary | None = None
    """The price of downtime below which a cheaper design wins, if one does."""
    holds_to: PriceBoundary | None = None
    """The price above which a dearer design wins, or may win."""
    cases: list[DecisionCase] = field(default_factory=list)
    """With a list of conditions or goals: the decision for each value."""
    reversals: list[Reversal] = field(default_factory=list)
    """The values of the `searched_inputs` that would change the choice, the likeliest first."""
    searched_inputs: dict[str, tuple[str, str]] = field(default_factory=dict)
    """The lowest and the highest value of each searched input; empty without a search."""
    unsearched_inputs: dict[str, str] = field(default_factory=dict)
    """Why the search could not vary an input that the designs have."""
    decisive_defaults: list[DecisiveDefault] = field(default_factory=list)
    """For a template: its other assumptions that would change the choice."""

    @staticmethod
    def read(raw: dict[str, Any]) -> Decision:
        """Convert it from its JSON form."""
        designs = {design["name"]: DesignFigures.read(design) for design in raw["designs"]}
        band = raw.get("price_band") or {}
        return Decision(
            recommended=raw["recommended"],
            close_rival=raw["close_rival"],
            service=raw["service"],
            currency=raw["currency"],
            designs=designs,
            verdict=read_diagnostics(raw["verdict"]),
            cautions=read_diagnostics(raw.get("cautions", [])),
            closest=raw.get("closest"),
            downtime_cost_per_hour=raw.get("downtime_cost_per_hour"),
            example_downtime_cost_per_hour=raw.get("example_downtime_cost_per_hour"),
            holds_from=PriceBoundary.read(band.get("from")),
            holds_to=PriceBoundary.read(band.get("to")),
            cases=[
                DecisionCase(case["conditions"], Decision.read(case["decision"]))
                for case in raw.get("cases", [])
            ],
            reversals=[Reversal.read(one) for one in raw.get("reversals", [])],
            searched_inputs={
                one["input"]: (one["between"][0], one["between"][1])
                for one in raw.get("searched_inputs", [])
            },
            unsearched_inputs={
                one["input"]: str(read_diagnostics([one["reason"]])[0])
                for one in raw.get("unsearched_inputs", [])
            },
            decisive_defaults=[DecisiveDefault(**one) for one in raw.get("decisive_defaults", [])],
        )

    def __str__(self) -> str:
        return " ".join(f"{sentence}." for sentence in self.verdict)
