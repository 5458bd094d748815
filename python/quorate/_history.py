"""Functions that read outage records and measured series."""

from __future__ import annotations

import os
from collections.abc import Iterable, Mapping
from datetime import date
from typing import Any, Literal, Protocol, TypeAlias, TypedDict, Unpack, runtime_checkable

from ._ask import Progress, ask
from ._backtest import Backtest
from ._demand import DemandFit
from ._fit import Fit
from ._options import FilePath, Settings, design, given, listed
from ._values import Scenario, whole


@runtime_checkable
class _Pandas(Protocol):
    def to_csv(self, *, index: bool) -> str | None: ...


@runtime_checkable
class _Polars(Protocol):
    def write_csv(self) -> str | None: ...


Record: TypeAlias = "FilePath | _Pandas | _Polars"
"""A path, the text of a file, or a data frame of pandas or polars."""


class RecordOptions(TypedDict, total=False):
    """How to interpret an outage record: the flags in `docs/reference/history.md`."""

    nodes: int | None
    """The size of the fleet, including the nodes that never failed."""
    from_: str | date | None
    """When the observation began."""
    to: str | date | None
    """When it ended. A date means 00:00 of that day."""
    whole_service: bool
    date_order: Literal["dmy", "mdy", "ymd"] | None
    time_zone: str | None
    decimal: Literal["point", "comma"] | None
    time_unit: str | None
    duration_unit: str | None
    planned: str | Iterable[str]
    sheet: str | None
    node_column: str | None
    start_column: str | None
    end_column: str | None
    duration_column: str | None
    cause_column: str | None
    planned_column: str | None
    severity_column: str | None
    state_column: str | None
    select: list[str] | None


def fit(
    records: Record | Iterable[Record],
    *,
    prior: FilePath | None = None,
    **reading: Unpack[RecordOptions],
) -> Fit:
    """Estimate failure and repair rates, with their ranges, from outage records.

    `reading` gives the fleet and the period, e.g. `nodes=6, from_="2023-01-01", to="2026-01-01"`,
    and whatever else the records do not say (`RecordOptions`). `prior` is the failure profile that
    supplements few incidents. No file is written: pass `result.save("site.toml")` as `profile`.
    """
    options = given(record=_record_options(reading), prior=prior)
    return Fit(*ask("fit", None, records=_records(records), options=options))


def fit_demand(
    series: Record | Iterable[Record],
    *,
    unit: str | None = None,
    value_column: str | None = None,
    time_column: str | None = None,
    time_zone: str | None = None,
    from_: str | date | None = None,
    to: str | date | None = None,
    date_order: Literal["dmy", "mdy", "ymd"] | None = None,
    decimal: Literal["point", "comma"] | None = None,
    time_unit: str | None = None,
    sheet: str | None = None,
    select: list[str] | None = None,
) -> DemandFit:
    """Estimate the shape, peak and growth of demand, with their ranges, from a measured series.

    `unit` says what the values are if their header does not: `"/s"`, `"/min"`, `"count"` for the
    requests in each interval, or `"counter"`. `docs/reference/history.md` has the other
    arguments. A data frame needs its times in a column, not in its index.
    """
    options = given(
        unit=unit,
        value_column=value_column,
        time_column=time_column,
        time_zone=time_zone,
        date_order=date_order,
        decimal=decimal,
        time_unit=time_unit,
        sheet=sheet,
        select=select,
        **{"from": _iso_date(from_), "to": _iso_date(to)},
    )
    return DemandFit(*ask("fit_demand", None, records=_records(series), options=options))


def backtest(
    scenario: Scenario,
    records: Record | Iterable[Record],
    *,
    split: str | date | None = None,
    map: Mapping[str, str] | None = None,
    ignore_names: bool = False,
    set: Settings = None,
    profile: FilePath | None = None,
    replications: int | None = None,
    seed: int | None = None,
    progress: Progress = None,
    **reading: Unpack[RecordOptions],
) -> Backtest:
    """Replay recorded outages through a design and its failover rules.

    With `split`, the time before that date is fitted, and the forecast is compared with a replay of
    the time after. `map` gives the recorded name of each node of the design, or `"none"` if it
    never failed. `ignore_names` draws nodes from the whole fleet even if the record has their
    names. `records` and `reading` are as in `fit`, the other arguments as in `run`.
    """
    options = given(
        record=_record_options(reading),
        split=_iso_date(split),
        map=list((map or {}).items()),
        ignore_names=bool(ignore_names),
        replications=whole("replications", replications),
        seed=whole("seed", seed),
    )
    subject, files = design(scenario, set, profile), _records(records)
    return Backtest(*ask("backtest", progress, design=subject, records=files, options=options))


def _iso_date(value: object) -> object:
    return value.isoformat() if isinstance(value, date) else value


def _record_options(reading: RecordOptions) -> dict[str, Any]:
    for name in reading:
        if name not in RecordOptions.__optional_keys__ and name != "from":
            message = f"unexpected keyword argument {name!r}"
            raise TypeError(message)
    options = {name.rstrip("_"): _iso_date(value) for name, value in reading.items()}
    options["nodes"] = whole("nodes", reading.get("nodes"))
    options["planned"] = listed(reading.get("planned") or ())
    return given(**options)


def _records(records: Record | Iterable[Record]) -> list[dict[str, Any]]:
    if isinstance(records, _Pandas):
        return [{"text": records.to_csv(index=False)}]
    if isinstance(records, _Polars):
        return [{"text": records.write_csv()}]
    if isinstance(records, str) and "\n" in records:
        return [{"text": records}]
    if isinstance(records, str | os.PathLike):
        return [{"path": os.fspath(records)}]
    if isinstance(records, Mapping | bytes) or not isinstance(records, Iterable):
        message = f"a record is a path, a text or a data frame, not {type(records).__name__}"
        raise TypeError(message)
    return [source for record in records for source in _records(record)]
