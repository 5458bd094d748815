"""The result of a study: its rows as an Arrow table, and its figures."""

from __future__ import annotations

from dataclasses import dataclass, field
from pathlib import Path
from typing import TYPE_CHECKING, Any

from ._estimate import Estimate
from ._result import read_assumptions, read_diagnostics

if TYPE_CHECKING:
    import pandas as pd
    import pyarrow as pa

# By the end of a measure's name; the first match counts.
_UNITS = {
    "_s": "s",
    "_s_per_year": "s/year",
    "_seconds_per_year": "s/year",
    "cost_per_year": "",
    "tolerated": "",
    "in_sequence": "",
    "_per_year": "1/year",
}


@dataclass(frozen=True)
class Figure:
    """A figure of a study; notebooks display it inline."""

    svg: str = field(repr=False)
    """The text of an SVG file."""
    png: bytes = field(repr=False)
    """The bytes of a PNG file."""

    def _repr_png_(self) -> bytes:
        return self.png


class Study:
    """Many designs: a row for each point and service, with the columns of `sweep.csv`.

    `polars.DataFrame(study)`, `pyarrow.table(study)` and others take it without a copy.
    """

    def __init__(self, folder: Path, found: dict[str, Any]) -> None:
        import pyarrow.csv
        import pyarrow.parquet

        with pyarrow.parquet.ParquetFile(folder / "sweep.parquet") as file:
            self.table: pa.Table = file.read()
            """All rows."""
        self.paths: list[str] = found["paths"]
        """The names of the varied parameters."""
        self.measures: list[str] = found["measures"]
        """The names of the measures; each also has a `_low` and a `_high` column."""
        self.diagnostics = read_diagnostics(found["diagnostics"])
        """All notes and warnings, with their codes."""
        self.notes = [diagnostic.english for diagnostic in self.diagnostics]
        """The texts of the diagnostics, e.g. how many points were reused."""
        self.assumptions = read_assumptions(found["assumptions"])
        """The failure rates, ranges and simplifications on which the points rest."""
        self.not_modelled = read_assumptions(found["not_modelled"])
        """The causes of downtime that the points leave out."""
        self.figures = {
            name: Figure(
                (folder / f"{name}.svg").read_text(encoding="utf-8"),
                (folder / f"{name}.png").read_bytes(),
            )
            for name in found["figures"]
        }
        """Figures by the names of their files, e.g. `study-1-orders`."""
        files = {name: folder / f"{name}.data.csv" for name in self.figures}
        self.figure_data: dict[str, pa.Table] = {
            name: pyarrow.csv.read_csv(file) for name, file in files.items() if file.exists()
        }
        """The plotted numbers of each figure, by the same names."""

    def estimate(self, row: int, measure: str) -> Estimate:
        """Return one measure of a row (counted from 0), with its confidence interval and unit."""
        ends = {"estimate": "", "low": "_low", "high": "_high"}
        if f"{measure}_low" not in self.table.column_names:
            ends = dict.fromkeys(ends, "")  # an exact figure
        raw = {key: self.table[measure + end][row].as_py() for key, end in ends.items()}
        unit = next((unit for end, unit in _UNITS.items() if measure.endswith(end)), "share")
        return Estimate.read(raw | {"confidence": self.table["confidence"][row].as_py()}, unit)

    def to_pandas(self) -> pd.DataFrame:
        """Convert to a data frame; requires pandas."""
        return self.table.to_pandas()

    def __arrow_c_stream__(self, requested_schema: object = None) -> object:
        return self.table.__arrow_c_stream__(requested_schema)

    def __len__(self) -> int:
        return len(self.table)

    def __repr__(self) -> str:
        return f"Study(rows={len(self)}, paths={self.paths}, figures={list(self.figures)})"
