"""Response times and latency objectives."""

from __future__ import annotations

import math
from dataclasses import dataclass
from typing import Any

from ._estimate import Estimate

PERCENTILES = ("p50", "p95", "p99")


def _seconds(value: float | None) -> float:
    return math.inf if value is None else value


@dataclass(frozen=True)
class Latency:
    """Percentiles of the response time of served requests, in seconds; `inf` if unbounded.

    Those of `load` have no sampling error, so that their intervals are points.
    """

    p50: Estimate
    """The median."""
    p95: Estimate
    """The 95th percentile."""
    p99: Estimate
    """The 99th percentile."""

    @classmethod
    def read(cls, raw: dict[str, Any] | None, confidence: float = 0.95) -> Latency | None:
        """Read percentiles from the engine's JSON."""
        if raw is None:
            return None

        def percentile(name: str) -> Estimate:
            low, high = raw.get("intervals", {}).get(name, [raw[name]] * 2)
            return Estimate(_seconds(raw[name]), _seconds(low), _seconds(high), confidence, "s")

        return cls(*map(percentile, PERCENTILES))


def load_latency_columns(service: dict[str, Any]) -> dict[str, Any]:
    """Return the latency columns of a service in a row of `load`."""
    times = {
        f"{when}latency_{name}_s": (service.get(f"{when}latency_s") or {}).get(name)
        for when in ("", "peak_")
        for name in PERCENTILES
    }
    objective = service.get("latency_objective", {})
    return times | {
        f"{when}latency_missed_share": objective.get(f"{when}missed_share")
        for when in ("", "peak_")
    }


def run_latency_columns(service: dict[str, Any]) -> dict[str, Any]:
    """Return the latency columns of a service of a run."""
    load = service.get("load", {})
    times = load.get("latency_s") or {}
    estimates = {
        f"latency_{name}_s": [times.get(name), *times.get("intervals", {}).get(name, [None] * 2)]
        for name in PERCENTILES
    }
    missed = load.get("latency_objective", {}).get("missed_share", {})
    estimates["latency_missed_share"] = [missed.get(key) for key in ("estimate", "low", "high")]
    suffixes = ("", "_low", "_high")
    return {
        name + suffix: values[index]
        for name, values in estimates.items()
        for index, suffix in enumerate(suffixes)
    }
