"""Estimates with confidence intervals."""

from __future__ import annotations

import math
from collections.abc import Callable
from dataclasses import dataclass
from typing import Any

_MINUTE, _HOUR, _DAY, YEAR_S = 60.0, 3_600.0, 86_400.0, 31_557_600.0


@dataclass(frozen=True)
class Estimate:
    """An estimate with its confidence interval. `float(x)` is the point estimate.

    Without observations the estimate may be `nan` and a bound may be infinite.
    """

    estimate: float
    """The point estimate."""
    low: float
    """Lower bound of the confidence interval."""
    high: float
    """Upper bound of the confidence interval."""
    confidence: float
    """The confidence level, e.g. 0.95."""
    unit: str = ""
    """`share` (of time or requests), `nines`, `s`, `s/year`, `1/year`, or empty."""

    @classmethod
    def read(cls, raw: dict[str, Any], unit: str = "") -> Estimate:
        """Read an estimate from the engine's JSON, where non-finite values are null."""
        return cls(
            _number(raw["estimate"], math.nan),
            _number(raw["low"], -math.inf),
            _number(raw["high"], math.inf),
            raw["confidence"],
            unit,
        )

    @property
    def errors(self) -> tuple[float, float]:
        """Distances to the two bounds, in the form of matplotlib's `yerr`."""
        return self.estimate - self.low, self.high - self.estimate

    def nines(self) -> Estimate:
        """Convert an unavailability to nines: 0.001 is 3 nines."""
        low, high = nines_of(self.high), nines_of(self.low)
        return Estimate(nines_of(self.estimate), low, high, self.confidence, "nines")

    def __float__(self) -> float:
        return self.estimate

    def __format__(self, spec: str) -> str:
        return format(self.estimate, spec) if spec else str(self)

    def __str__(self) -> str:
        write = writer(self)
        if self.low == self.high or write(self.low).startswith(">"):
            return write(self.estimate)
        low, high = write(self.low), write(self.high)
        number, unit = _split_unit(low)
        # `13.4 to 13.9 s`, but `59 s to 2.1 min`.
        low = number if unit == _split_unit(high)[1] else low
        return f"{write(self.estimate)} ({low} to {high})"

    __repr__ = __str__

    def _repr_html_(self) -> str:
        write = writer(self)
        title = f"{self.confidence:.0%} interval: {write(self.low)} to {write(self.high)}"
        return f'<span title="{title}">{self}</span>'


@dataclass(frozen=True)
class Quantiles:
    """The distribution of outage or failover durations, in seconds."""

    p50: Estimate
    """The median."""
    p95: Estimate
    """The 95th percentile."""
    p99: Estimate
    """The 99th percentile."""
    mean: Estimate
    max: float
    """The longest duration observed."""
    count: int
    """The number of observations."""

    @classmethod
    def read(cls, raw: dict[str, Any] | None, confidence: float) -> Quantiles | None:
        """Read quantiles from the engine's JSON."""
        if raw is None:
            return None
        ends = raw["intervals"]

        def estimate(name: str) -> Estimate:
            low, high = ends[name]
            fields = {"estimate": raw[name], "low": low, "high": high, "confidence": confidence}
            return Estimate.read(fields, "s")

        p50, p95, p99, mean = map(estimate, ("p50", "p95", "p99", "mean"))
        return cls(p50, p95, p99, mean, raw["max"], raw["count"])

    def __str__(self) -> str:
        ends = f"p50 {duration(self.p50.estimate)}, p99 {duration(self.p99.estimate)}"
        return f"{ends}, longest {duration(self.max)}, {self.count} seen"

    __repr__ = __str__


def optional(raw: dict[str, Any] | None, unit: str = "") -> Estimate | None:
    """Read an estimate that may be null."""
    return None if raw is None else Estimate.read(raw, unit)


def from_minutes(raw: dict[str, Any]) -> Estimate:
    """Convert an estimate from minutes per year to seconds per year, the package's unit."""
    minutes = Estimate.read(raw)
    estimate, low, high = (
        _MINUTE * value for value in (minutes.estimate, minutes.low, minutes.high)
    )
    return Estimate(estimate, low, high, minutes.confidence, "s/year")


def _split_unit(written: str) -> tuple[str, str]:
    number = written.rstrip("%/abcdefghijklmnopqrstuvwxyz ")
    return number, written[len(number) :]


def _number(value: float | None, missing: float) -> float:
    return missing if value is None else float(value)


def nines_of(share: float) -> float:
    """Convert an unavailability to nines."""
    if math.isnan(share):
        return share
    return math.inf if share <= 0 else max(0.0, -math.log10(share))


def _percent(share: float, digits: int) -> str:
    """Format a share as a percentage, or as a lower bound if it would round to 100%."""
    text = f"{share:.{digits}%}"
    return f">{1 - 10 ** -(digits + 2):.{digits}%}" if text.startswith("100") else text


def writer(estimate: Estimate) -> Callable[[float], str]:
    """Choose one number format for an estimate and both of its bounds."""
    if estimate.unit == "share":
        # Show two significant digits of the distance to 0% or 100%, whichever is nearer.
        margin = min(1 - estimate.estimate, estimate.estimate)
        margin = margin if margin > 0 else max(1 - estimate.low, 1e-12)
        digits = min(max(0, 1 - math.floor(math.log10(margin)) - 2), 10) if margin < 1 else 0
        if estimate.estimate < 0.5 and digits > 3:
            return lambda share: f"{share:.2g}"
        return lambda share: _percent(share, digits)
    if estimate.unit == "nines":
        return lambda nines: f"{nines:.1f}"
    if estimate.unit == "s":
        return duration
    if estimate.unit == "s/year":
        return lambda seconds: f"{duration(seconds)}/year"
    if estimate.unit == "1/year":
        return lambda count: f"{count:.3g}/year"
    return lambda value: f"{value:.4g}"


def duration(seconds: float) -> str:
    """Format a duration in a readable unit."""
    if not math.isfinite(seconds):
        return "unknown" if math.isnan(seconds) else f"{seconds}"
    size = abs(seconds)
    for unit, length in (
        ("years", YEAR_S),
        ("d", _DAY),
        ("h", _HOUR),
        ("min", _MINUTE),
        ("s", 1.0),
    ):
        if size >= 2 * length:
            return f"{seconds / length:.3g} {unit}"
    return f"{seconds:.3g} s" if size >= 1 or size == 0 else f"{seconds * 1000:.3g} ms"
