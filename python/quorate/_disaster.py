"""RPO, RTO and permanent loss of data sets."""

from __future__ import annotations

from dataclasses import dataclass
from typing import Any


@dataclass(frozen=True)
class DisasterRecovery:
    """The recovery of one data set from the worst of what destroys its replicas."""

    rpo: float | None
    """In seconds; `None` if it is unknown, or restores fail too often."""
    rto: float | None
    """The same for the time until the services work again."""
    permanent_loss: float
    """The probability that the data is lost for good within a year."""
    causes: list[dict[str, Any]]
    """The figures of each cause, with the keys of the JSON output."""


def of_run(raw: dict[str, Any]) -> dict[str, DisasterRecovery]:
    return {
        one["data"]: DisasterRecovery(
            one["rpo_s"], one["rto_s"], one["permanent_loss_per_year"], one["causes"]
        )
        for one in raw.get("disaster_recovery", [])
    }
