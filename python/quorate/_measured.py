"""`replay_measured`: a replay against a client's log of a real drill."""

from __future__ import annotations

from dataclasses import asdict, dataclass, fields
from datetime import datetime
from typing import Any, Literal

from ._ask import Progress, ask
from ._history import Record, _iso_date, _records
from ._options import Duration, FilePath, Settings, design, given
from ._result import Diagnostic, Result, read_diagnostics
from ._table import Table, columns_of
from ._values import Scenario, source_of, whole


@dataclass(frozen=True)
class ComparedOutage:
    """The downtime that begins after one step of the script and before the next."""

    at_s: float
    faults: str
    """The faults of the step in English; empty before the first."""
    measured_s: float
    measured_recovered: bool
    predicted_low_s: float
    """The 5th percentile of the simulation runs."""
    predicted_median_s: float
    predicted_high_s: float
    """The 95th percentile."""
    predicted_recovered_share: float
    tolerance_s: float
    """The largest difference from the median that agrees."""
    agreement: Literal["agrees", "in_range", "disagrees"]


def _row(raw: dict[str, Any]) -> ComparedOutage:
    flat = raw | {f"predicted_{name}": value for name, value in raw["predicted"].items()}
    flat["faults"] = "; ".join(raw["faults"])
    return ComparedOutage(*(flat[field.name] for field in fields(ComparedOutage)))


class MeasuredReplay(Result, Table):
    """Predicted and measured outages of a service. As a table it has a row for each."""

    @property
    def verdict(self) -> str:
        """`agrees`, `in_range`, `disagrees` or `undecided`."""
        return str(self.raw["verdict"])

    @property
    def undecided_because(self) -> Diagnostic | None:
        """Why the log is inconclusive, if the verdict is `undecided`."""
        why = self.raw.get("undecided_because")
        return read_diagnostics([why])[0] if why else None

    @property
    def outages(self) -> list[ComparedOutage]:
        """The steps of the script with downtime on either side, in the order of time."""
        return [_row(row) for row in self.raw["rows"]]

    @property
    def measured_s(self) -> float:
        """The total measured downtime."""
        return float(self.raw["measured_s"])

    @property
    def predicted_s(self) -> float:
        """The median of the total predicted downtime."""
        return float(self.raw["predicted"]["median_s"])

    def columns(self) -> dict[str, list[Any]]:
        """Return the columns by name."""
        names = [field.name for field in fields(ComparedOutage)]
        return columns_of([asdict(outage) for outage in self.outages], names)


def replay_measured(
    scenario: Scenario,
    faults: Scenario,
    log: Record,
    *,
    service: str | None = None,
    script_start: str | float | datetime | None = None,
    first_fault: str | float | datetime | None = None,
    min_outage: Duration | None = None,
    time_column: str | None = None,
    success_column: str | None = None,
    time_unit: str | None = None,
    time_zone: str | None = None,
    date_order: Literal["dmy", "mdy", "ymd"] | None = None,
    set: Settings = None,
    profile: FilePath | None = None,
    replications: int | None = None,
    seed: int | None = None,
    progress: Progress = None,
) -> MeasuredReplay:
    """Compare the outages that a fault script predicts with a client's log of a real drill.

    `log` has the time and the success of each probe. `script_start` or `first_fault` is the log's
    time at that moment; without them, timestamps are aligned by a guess, with a warning. Outages
    up to `min_outage` are ignored on both sides. `docs/reference/commands.md` has the
    other arguments.
    """
    options = given(
        service=service,
        script_start=None if script_start is None else str(_iso_date(script_start)),
        first_fault=None if first_fault is None else str(_iso_date(first_fault)),
        min_outage=min_outage,
        time_column=time_column,
        success_column=success_column,
        time_unit=time_unit,
        time_zone=time_zone,
        date_order=date_order,
        replications=whole("replications", replications),
        seed=whole("seed", seed),
    )
    (record,) = _records(log)
    inputs = {"design": design(scenario, set, profile), "faults": source_of(faults), "log": record}
    return MeasuredReplay(*ask("replay_measured", progress, **inputs, options=options))
