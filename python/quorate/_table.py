"""Results as tables: for pandas and polars, for notebooks, for terminals."""

from __future__ import annotations

from collections.abc import ItemsView, Iterable, Iterator, KeysView, Sequence, ValuesView
from html import escape
from typing import TYPE_CHECKING, Any, Generic, TypeVar

from . import _engine

if TYPE_CHECKING:
    import pandas as pd

_MAX_SHOWN_ROWS = 60
# Columns that hold text even if all their cells are missing; all others then hold numbers.
_TEXT_COLUMNS = frozenset(
    {
        "because",
        "capacity_node",
        "capacity_resource",
        "cause",
        "condition",
        "group",
        "helps",
        "kind",
        "not_if",
        "profile",
        "service",
        "unit",
        "used_as",
        "why_not",
        "write",
    }
)


Row = TypeVar("Row")


class Named(Generic[Row]):
    """An ordered collection with look-up by name.

    It is not a `Mapping`, because data frame libraries would treat the names as columns.
    """

    def _named(self) -> dict[str, Row]:
        raise NotImplementedError

    def __getitem__(self, name: str) -> Row:
        return self._named()[name]

    def __contains__(self, name: object) -> bool:
        return name in self._named()

    def __iter__(self) -> Iterator[str]:
        return iter(self._named())

    def __len__(self) -> int:
        return len(self._named())

    def keys(self) -> KeysView[str]:
        """Return the names."""
        return self._named().keys()

    def values(self) -> ValuesView[Row]:
        """Return the values."""
        return self._named().values()

    def items(self) -> ItemsView[str, Row]:
        """Return pairs of name and value."""
        return self._named().items()


class Table:
    """A result with rows and columns.

    `polars.DataFrame(x)`, `pandas.DataFrame.from_arrow(x)`, `pyarrow.table(x)` and any other
    consumer of the Arrow PyCapsule interface accept it directly.
    """

    def columns(self) -> dict[str, list[Any]]:
        """Return the columns by name; unknown values are `None`."""
        raise NotImplementedError

    def __arrow_c_stream__(self, requested_schema: object = None) -> object:
        columns = self.columns().items()
        return _engine.arrow_stream(
            [(name, _kind(name, values), values) for name, values in columns]
        )

    def to_pandas(self) -> pd.DataFrame:
        """Convert to a data frame; requires pandas."""
        import pandas as pd

        columns = self.columns()
        # Keep a numeric column numeric even if all its values are missing.
        numbers = [name for name, values in columns.items() if _kind(name, values) == "number"]
        return pd.DataFrame(columns).astype(dict.fromkeys(numbers, "float64"))


def _kind(name: str, values: Iterable[object]) -> str:
    kinds = {type(value) for value in values if value is not None}
    if not kinds:
        return "text" if name in _TEXT_COLUMNS else "number"
    for kind, types in (("truth", {bool}), ("count", {int}), ("number", {int, float})):
        if kinds <= types:
            return kind
    return "text"


def row_of(
    raw: dict[str, Any], plain: Iterable[str], estimates: Iterable[str] = ()
) -> dict[str, Any]:
    """Pick the cells of a row. An estimate takes three: `NAME`, `NAME_low` and `NAME_high`."""
    row = {name: raw.get(name) for name in plain}
    row = {name: "; ".join(cell) if isinstance(cell, list) else cell for name, cell in row.items()}
    for name in estimates:
        for suffix, key in (("", "estimate"), ("_low", "low"), ("_high", "high")):
            row[name + suffix] = (raw.get(name) or {}).get(key)
    return row


def columns_of(
    rows: Sequence[dict[str, Any]], if_empty: Iterable[str] = ()
) -> dict[str, list[Any]]:
    """Transpose rows into columns. A column of mixed types is converted to strings.

    `if_empty` names the columns of a table without rows.
    """
    names = rows[0] if rows else if_empty
    columns = {name: [row[name] for row in rows] for name in names}
    for name, values in columns.items():
        if _kind(name, values) == "text":
            columns[name] = [None if value is None else str(value) for value in values]
    return columns


def as_text(head: Sequence[str], rows: Sequence[Sequence[str]]) -> str:
    """Format a table for a terminal."""
    shown = [list(head), *map(list, rows[:_MAX_SHOWN_ROWS])]
    widths = [max(len(row[column]) for row in shown) for column in range(len(head))]
    lines = [
        "  ".join(cell.ljust(width) for cell, width in zip(row, widths, strict=True)).rstrip()
        for row in shown
    ]
    lines.insert(1, "-" * max(map(len, lines)))
    return "\n".join([*lines, *_truncation_note(rows)])


def as_html(head: Sequence[str], rows: Sequence[Sequence[str]], remarks: Iterable[str] = ()) -> str:
    """Format a table for a notebook."""

    def line(cells: Iterable[str], tag: str) -> str:
        inner = "".join(f'<{tag} style="text-align:left">{escape(cell)}</{tag}>' for cell in cells)
        return f"<tr>{inner}</tr>"

    body = "".join(line(row, "td") for row in rows[:_MAX_SHOWN_ROWS])
    below = "".join(f"<p>{escape(remark)}</p>" for remark in [*_truncation_note(rows), *remarks])
    return f"<table><thead>{line(head, 'th')}</thead><tbody>{body}</tbody></table>{below}"


def _truncation_note(rows: Sequence[object]) -> list[str]:
    more = len(rows) - _MAX_SHOWN_ROWS
    return [f"... and {more} more rows"] if more > 0 else []
