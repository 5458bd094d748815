"""The result of `fit_demand`."""

from __future__ import annotations

from dataclasses import dataclass
from pathlib import Path
from typing import Any

from ._fit import ranged, write
from ._forecast import Forecast
from ._options import FilePath
from ._result import Result
from ._table import Table, columns_of


@dataclass(frozen=True)
class OneOffPeak:
    """A time of unusually high demand that did not recur, and is left out of the estimates."""

    start: str
    length: float
    """In seconds."""
    highest: float
    """In requests per second."""
    factor: float
    """The highest rate over the usual one."""
    times_peak: float
    """The highest rate, with the growth since then, over today's peak."""


class DemandFit(Result, Table):
    """The demand that a measured series shows at its end. As a table it has a row for each day."""

    @property
    def mean(self) -> Forecast:
        """The mean rate over a week, in requests per second."""
        return ranged(self.raw["mean_per_s"], "1/s")

    @property
    def peak(self) -> Forecast:
        """The highest regular rate of the last five weeks, in requests per second."""
        return ranged(self.raw["peak_per_s"], "1/s")

    @property
    def growth(self) -> Forecast | None:
        """Future growth per year, where 0.4 is 40%; `None` if the series cannot show it."""
        raw = self.raw["growth"]
        return None if raw is None else ranged(raw | raw["future"], "1/year")

    @property
    def shape(self) -> list[float]:
        """Demand over its mean from Monday 00:00, in steps of `raw["shape_step_hours"]`."""
        return [slot["estimate"] for slot in self.raw["shape"]]

    @property
    def one_off_peaks(self) -> list[OneOffPeak]:
        """The one-off peaks, the highest first."""
        keys = ("start", "length_s", "highest_per_s", "factor", "times_peak")
        return [OneOffPeak(*(peak[key] for key in keys)) for peak in self.raw["one_off_peaks"]]

    @property
    def toml(self) -> str:
        """The fit as the text of a file that a demand can name as its `series`."""
        return str(self.raw["toml"])

    def save(self, path: FilePath) -> Path:
        """Write the fit to a file that ends in `.toml`, and return its absolute path."""
        if Path(path).suffix != ".toml":
            message = "the file must end in .toml, by which a scenario recognises a fit"
            raise ValueError(message)
        return write(path, self.toml)

    def columns(self) -> dict[str, list[Any]]:
        """Return the measured and the fitted rates of each day, by column."""
        days = self.raw["days"]
        return columns_of(days, list(days[0]))
