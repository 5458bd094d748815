"""Capacity planning: headroom, the first shortfall under growth, and a purchase schedule."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass
from typing import Any, Literal

from ._ask import Progress, ask
from ._options import Duration, FilePath, Settings, Share, design, given
from ._result import Result
from ._table import Table, columns_of, row_of
from ._values import Scenario, plain, read_overrides, whole

Lost = int | Literal["zone", "region"]
DayRange = tuple[float | None, float | None]


@dataclass(frozen=True)
class Bottleneck:
    """The first limit that a growing demand reaches."""

    resource: Literal["cpu", "memory", "latency"]
    service: str
    tier: str
    node: str


@dataclass(frozen=True)
class Headroom:
    """Today's design after the worst loss of one kind."""

    lost: Lost
    down: tuple[str, ...]
    """The services that the loss takes down; there is then no headroom."""
    headroom: float | None
    """By how much today's demand can grow: 0.2 is 20%. Negative if it exceeds the capacity."""
    capacity_per_s: float | None
    bottleneck: Bottleneck | None
    shortfall_days: float | None
    """When demand first exceeds the capacity; `None` if not within 30 years."""
    needs_today: dict[str, str] | None
    """The overrides, for `set`, that make today's demand fit; `None` if no purchase helps."""


@dataclass(frozen=True)
class Purchase:
    """One entry of the schedule. Dates are days from today, or from `Capacity.series_end`."""

    group: str
    kind: Literal["add_servers", "larger_servers", "raise_autoscale_max"]
    servers: int
    """The servers that are added or replaced."""
    total: int
    """The servers of the group afterwards."""
    size: float
    order_days: float
    """Negative if the date has passed."""
    needed_days: float
    cost: float | None
    """The purchase price, and the running costs until the end of the horizon."""
    cumulative_cost: float
    order_range_days: DayRange | None
    """The 90% range of `order_days`, if a range affects the load."""
    set: dict[str, str]
    """The override that makes this change."""


class Capacity(Result, Table):
    """A capacity plan. As a table it has a row for each purchase."""

    @property
    def first_shortfall_days(self) -> float | None:
        """When demand first exceeds the capacity; `None` if it does not within the horizon."""
        days = self.raw["first_shortfall_days"]
        return None if days is None else float(days)

    @property
    def first_shortfall_reason(self) -> str:
        """`utilisation`, `latency` or `service_down`.

        Without a shortfall: `no_growth`, `unknown_growth` or `beyond_horizon`.
        """
        return str(self.raw["first_shortfall_reason"])

    @property
    def series_end(self) -> str | None:
        """The last date of a measured series, from which days count instead of today."""
        end = self.raw.get("series_end")
        return None if end is None else str(end)

    @property
    def first_shortfall_range_days(self) -> DayRange | None:
        """The 90% range of that date, if a range affects the load."""
        return _range(self.raw["first_shortfall_range_days"])

    @property
    def headroom(self) -> float | None:
        """By how much today's demand can grow with the loss; `None` if a service is down."""
        headroom = self.raw["headroom"]
        return None if headroom is None else float(headroom)

    @property
    def bottleneck(self) -> Bottleneck | None:
        """What limits the headroom."""
        return _bottleneck(self.raw["bottleneck"])

    @property
    def losses(self) -> dict[Lost, Headroom]:
        """The headroom with 0, 1 and 2 nodes lost, and with the loss that was asked for."""
        return {row["lost"]: _headroom(row) for row in self.raw["losses"]}

    @property
    def purchases(self) -> list[Purchase]:
        """What to buy, in the order in which it is needed."""
        return [
            Purchase(
                **row_of(purchase, _PURCHASE_COLUMNS),
                order_range_days=_range(purchase["order_range_days"]),
                set=read_overrides([purchase["set"]]),
            )
            for purchase in self.raw["purchases"]
        ]

    def columns(self) -> dict[str, list[Any]]:
        """Return the columns by name; unknown values are `None`."""
        rows = [row_of(purchase, _PURCHASE_COLUMNS) for purchase in self.raw["purchases"]]
        return columns_of(rows, _PURCHASE_COLUMNS)


_PURCHASE_COLUMNS = (
    "group",
    "kind",
    "servers",
    "total",
    "size",
    "order_days",
    "needed_days",
    "cost",
    "cumulative_cost",
)


def _range(raw: dict[str, Any] | None) -> DayRange | None:
    return None if raw is None else (raw["low"], raw["high"])


def _bottleneck(raw: dict[str, Any] | None) -> Bottleneck | None:
    if raw is None:
        return None
    return Bottleneck(raw["resource"], raw["service"], raw["tier"], raw["node"])


def _headroom(raw: dict[str, Any]) -> Headroom:
    needs = raw["needs_today"]
    return Headroom(
        raw["lost"],
        tuple(raw["down"]),
        raw["headroom"],
        raw["capacity_per_s"],
        _bottleneck(raw["bottleneck"]),
        raw["shortfall_days"],
        None if needs is None else read_overrides(need["set"] for need in needs),
    )


def capacity(
    scenario: Scenario,
    *,
    lost: Lost | None = None,
    years: float | None = None,
    lead_time: Duration | Mapping[str, Duration] | None = None,
    cover: Duration | None = None,
    cost: FilePath | None = None,
    limit: Share | None = None,
    how: Literal["at-once", "in-sequence"] | None = None,
    set: Settings = None,
    profile: FilePath | None = None,
    seed: int | None = None,
    progress: Progress = None,
) -> Capacity:
    """Find when a growing demand exceeds the capacity, and which servers to buy when.

    At least one service must have a demand. `lost` is the loss to plan for: a number of nodes
    (default 1), `"zone"` or `"region"`. `years` is the horizon (default: 3, or up to the first
    shortfall). `lead_time` is the time from order to service, for all node groups (`"8w"`) or by
    group (`{"db": "12w"}`). Each purchase covers at least the growth of `cover` (default: 90 days).
    `cost` replaces the built-in price list. The other arguments are those of `load`.
    """
    options = given(
        lost=lost if isinstance(lost, str) else whole("lost", lost),
        years=years,
        lead_time=None if lead_time is None else _lead_times(lead_time),
        cover=cover,
        cost=cost,
        limit=limit,
        how=how,
        seed=whole("seed", seed),
    )
    subject = design(scenario, set, profile)
    return Capacity(*ask("capacity", progress, design=subject, options=options))


def _lead_times(lead_time: Duration | Mapping[str, Duration]) -> list[str]:
    def text(time: Duration) -> str:
        value = plain(time, "lead_time")
        return value if isinstance(value, str) else f"{value}s"

    if isinstance(lead_time, Mapping):
        return [f"{group}={text(time)}" for group, time in lead_time.items()]
    return [text(lead_time)]
