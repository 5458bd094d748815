"""Ranges of inputs, and forecasts of results over those ranges."""

from __future__ import annotations

import math
from collections.abc import Iterable
from dataclasses import dataclass, field
from typing import Any, Literal

from ._estimate import YEAR_S, duration, nines_of


def between(low: float | str, high: float | str, *, name: str | None = None) -> dict[str, Any]:
    """Build a range for `set` or a scenario dictionary: the central 90% of what you believe.

    The ends are written as in a scenario, e.g. `between("1y", "5y")`. Ranges with the same `name`
    move together.
    """
    ends: dict[str, Any] = {"between": [low, high]}
    return ends if name is None else ends | {"name": name}


@dataclass(frozen=True)
class Forecast:
    """The central 90% of an expected value over the ranges of the inputs. `float(x)` is the median.

    Unlike the confidence interval of an `Estimate`, it does not narrow with more simulation runs.
    """

    low: float
    """The 5th percentile."""
    median: float
    high: float
    """The 95th percentile."""
    unit: str = "share"
    """As in `Estimate`. The forecast of a service is a `share`: its unavailability."""
    mean: float | None = field(default=None, compare=False)
    """The expected value over the ranges, by which targets are judged; `None` in nines."""
    mean_interval: tuple[float, float] | None = field(default=None, compare=False)
    """The 95% confidence interval of `mean`."""

    @classmethod
    def read(cls, raw: dict[str, Any], unit: str = "share", scale: float = 1.0) -> Forecast:
        """Read a forecast from the engine's JSON."""
        mean = None if raw.get("mean") is None else scale * raw["mean"]
        ends = raw.get("mean_interval")
        interval = None if ends is None else (scale * ends[0], scale * ends[1])
        low, median, high = (scale * raw[key] for key in ("low", "median", "high"))
        return cls(low, median, high, unit, mean, interval)

    @property
    def errors(self) -> tuple[float, float]:
        """Distances from the median to the two ends, in the form of matplotlib's `yerr`."""
        return self.median - self.low, self.high - self.median

    def nines(self) -> Forecast:
        """Convert an unavailability to nines: 0.001 is 3 nines."""
        self._require_share()
        return Forecast(nines_of(self.high), nines_of(self.median), nines_of(self.low), "nines")

    def downtime(self) -> Forecast:
        """Convert an unavailability to seconds per year."""
        self._require_share()
        return Forecast.read(vars(self), "s/year", YEAR_S)

    def _require_share(self) -> None:
        if self.unit != "share":
            message = f"only an unavailability can be converted, and this is {self}"
            raise ValueError(message)

    def __float__(self) -> float:
        return self.median

    def __format__(self, spec: str) -> str:
        return format(self.median, spec) if spec else str(self)

    def __str__(self) -> str:
        low, median, high = map(self._format_value, (self.low, self.median, self.high))
        return f"{low} to {high} (median {median})"

    __repr__ = __str__

    def _format_value(self, value: float) -> str:
        if self.unit == "nines":
            return f"{value:.1f}"
        if self.unit in ("s", "s/year") and math.isfinite(value):
            number, _, unit = duration(value).partition(" ")
            return f"{float(f'{float(number):.2g}'):g} {unit}{self.unit[1:]}"
        return f"{float(f'{value:.2g}'):g}{self.unit[1:] if self.unit == '1/year' else ''}"


def forecast_in(raw: dict[str, Any], key: str = "forecast", unit: str = "share") -> Forecast | None:
    """Read a forecast that only results with ranges have."""
    return None if raw.get(key) is None else Forecast.read(raw[key], unit)


def with_forecasts(rows: Iterable[tuple[dict[str, Any], dict[str, Any]]]) -> list[dict[str, Any]]:
    """Add to each row the forecasts in its JSON. Without any, the columns stay as they are."""
    pairs = list(rows)
    if not any(raw.get("forecast") for _, raw in pairs):
        return [row for row, _ in pairs]
    keys, ends = ("forecast", "request_forecast"), ("low", "median", "high")
    return [
        row | {f"{key}_{end}": (raw.get(key) or {}).get(end) for key in keys for end in ends}
        for row, raw in pairs
    ]


class Forecasted:
    """A result that has forecasts if its design has ranges."""

    raw: dict[str, Any]

    @property
    def forecast(self) -> Forecast | None:
        """The expected unavailability; `None` without ranges, or if no outage was seen."""
        return forecast_in(self.raw)

    @property
    def request_forecast(self) -> Forecast | None:
        """The same for the share of failed requests, with a demand or a `success` share."""
        return forecast_in(self.raw, "request_forecast")


@dataclass(frozen=True)
class InputShare:
    """How much one range contributes to the width of a forecast."""

    input: str
    """The path or the name of the range."""
    between: tuple[str, ...]
    """Its two ends, as a scenario writes them."""
    share: float
    """Its share of the variance of the log of the unavailability."""
    unavailability: tuple[float, ...]
    """At each of its ends, with all other inputs at their central values."""


def input_shares(raw: dict[str, Any]) -> tuple[InputShare, ...]:
    """Read the `inputs` of a part of a result."""
    return tuple(
        InputShare(
            entry["input"], tuple(entry["between"]), entry["share"], tuple(entry["unavailability"])
        )
        for entry in raw["inputs"]
    )


@dataclass(frozen=True)
class ForecastBasis:
    """How a forecast was computed."""

    engine: str
    """`solve`, `simulate` or `rare`."""
    sampling_error: float
    """The relative error of its ends."""
    inputs: tuple[InputShare, ...]
    """The inputs that make it wide, the largest share first."""
    level: str = "model"
    """Where the inputs were drawn: per `incident`, per `model`, or at `both` levels."""
    level_reason: str | None = None
    """Why some or all inputs were drawn per model."""


@dataclass(frozen=True)
class BreakEven:
    """The value of one input at which a decision flips."""

    input: str
    """The path or the name of the range."""
    value: str
    """As a scenario writes it."""
    above: bool
    """Whether the decision flips above this value; otherwise below it."""
    probability: float
    """The probability that the input lies beyond this value."""


def _break_evens(raw: dict[str, Any]) -> tuple[BreakEven, ...]:
    return tuple(
        BreakEven(point["input"], point["value"], point["above"], point["probability"])
        for point in raw["break_evens"]
    )


@dataclass(frozen=True)
class Odds:
    """Design `a` against design `b`, with the same inputs for both in each plausible case."""

    probability_a_better: float
    """The share of cases in which `a` is better; a tie counts as half."""
    forecast: Forecast
    """`a` minus `b`."""
    ratio_forecast: Forecast | None
    """`a` divided by `b`; `None` if `b` is zero in some case."""
    break_evens: tuple[BreakEven, ...]
    """Where the two change places, the most probable first."""

    @classmethod
    def read(cls, raw: dict[str, Any]) -> Odds | None:
        """Read the odds of a difference, if it has any."""
        if "probability_a_better" not in raw:
            return None
        excess, ratio = Forecast.read(raw["forecast"], ""), forecast_in(raw, "ratio_forecast", "")
        return cls(raw["probability_a_better"], excess, ratio, _break_evens(raw))


@dataclass(frozen=True)
class Effect:
    """The effect of a change over the ranges."""

    probability_helps: float
    """The share of plausible cases in which it helps."""
    helps: Literal["always", "depends", "never", "unclear"]
    saved: Forecast
    """Downtime saved, in seconds per year; negative where the change adds some."""
    forecast: Forecast | None
    """The unavailability with the change."""
    request_forecast: Forecast | None
    """The share of failed requests with the change, if the service has a demand."""
    break_evens: tuple[BreakEven, ...]
    """Where the effect is reversed, the most probable first."""

    @classmethod
    def read(cls, raw: dict[str, Any]) -> Effect:
        """Read an effect from the engine's JSON."""
        return cls(
            raw["probability_helps"],
            raw["helps"],
            Forecast.read(raw["saved_minutes_per_year"], "s/year", 60.0),
            forecast_in(raw),
            forecast_in(raw, "request_forecast"),
            _break_evens(raw),
        )


@dataclass(frozen=True)
class Uncertainty:
    """What makes a forecast wide, and whether a decision depends on it."""

    measure: Literal["time", "requests"]
    inputs: tuple[InputShare, ...]
    """The largest share first."""
    measure_next: str | None
    """The input that is most worth measuring."""
    forecast_if_measured: Forecast | None
    """The forecast if that input were known to have its central value."""
    target: float
    """The availability to reach."""
    target_source: Literal["option", "claimed", "nines"]
    """`nines`: the whole number of nines nearest to the central estimate."""
    target_probability: float
    """The probability that the expected availability meets the target."""
    is_met: bool
    """Whether it does at the central values."""
    break_evens: tuple[BreakEven, ...]
    """Where `is_met` flips, the most probable first."""
    alternatives: dict[tuple[str, int], Effect]
    """Without a target: one node more and one fewer, by group and size."""

    @classmethod
    def read(cls, raw: dict[str, Any]) -> Uncertainty:
        """Read it from the engine's JSON."""
        decision = raw["decision"]
        return cls(
            raw["measure"],
            input_shares(raw),
            raw["measure_next"],
            forecast_in(raw, "forecast_if_measured"),
            decision["target"],
            decision["target_source"],
            decision["target_probability"],
            decision["is_met"],
            _break_evens(decision),
            {
                (alternative["group"], alternative["nodes"]): Effect.read(alternative)
                for alternative in raw["alternatives"]
            },
        )
