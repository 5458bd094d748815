"""Draws predicted against measured downtime for the validation page.

Usage: plot.py FOLDER PICTURE, where FOLDER has the CSV files of tests/cli/measure/stack.rs.
"""

import csv
import sys
from pathlib import Path

from matplotlib.axes import Axes
from matplotlib.figure import Figure

Case = dict[str, str]

STYLES = {"new": ("o", "#0072b2"), "pooled": ("s", "#d55e00")}
TICKS = [0, 1, 2, 5, 10, 20, 50, 100, 300]


def read(path: Path) -> list[Case]:
    with path.open(newline="", encoding="utf-8") as file:
        return list(csv.DictReader(file))


def agreeing(cases: list[Case]) -> str:
    return f"{sum(case['agrees'] == 'true' for case in cases)} of {len(cases)}"


def seconds(cases: list[Case], column: str) -> list[float]:
    return [float(case[column]) for case in cases]


def draw(axes: Axes, title: str, cases: list[Case]) -> None:
    end = 1.3 * max(seconds(cases, "measured_s") + seconds(cases, "predicted_s"))
    line = [end * (step / 200) ** 3 for step in range(201)]
    low = [max(0.0, x - max(1.5, x / 4)) for x in line]
    high = [x + max(1.5, x / 4) for x in line]
    axes.fill_between(line, low, high, color="0.9", label="within 25% or 1.5 s")
    for client, (marker, colour) in STYLES.items():
        own = [case for case in cases if case["client"] == client]
        for agrees, shape, label in [
            ("true", marker, f"{client} connections: {agreeing(own)} agree"),
            ("false", "x", f"{client} connections: miss"),
        ]:
            shown = [case for case in own if case["agrees"] == agrees]
            x, y = seconds(shown, "measured_s"), seconds(shown, "predicted_s")
            axes.scatter(x, y, s=22, marker=shape, color=colour, alpha=0.7, label=label)
    axes.set_xscale("symlog", linthresh=2, linscale=0.5)
    axes.set_yscale("symlog", linthresh=2, linscale=0.5)
    axes.set_xticks(TICKS, [str(tick) for tick in TICKS])
    axes.set_yticks(TICKS, [str(tick) for tick in TICKS])
    axes.minorticks_off()
    axes.set(xlim=(-0.3, end), ylim=(-0.3, end), aspect="equal", title=title)
    axes.set(xlabel="measured downtime (s)", ylabel="predicted downtime (s)")
    axes.legend(loc="upper center", bbox_to_anchor=(0.5, -0.12), frameon=False)


def main(folder: Path, picture: Path) -> None:
    soak = read(folder / "soak.csv")
    figure = Figure(figsize=(10, 6.2))
    figure.subplots_adjust(left=0.07, right=0.98, bottom=0.25, top=0.95)
    draw(
        figure.add_subplot(121), "Single faults, median of trials", read(folder / "experiments.csv")
    )
    draw(figure.add_subplot(122), "Soak test, each outage", soak)
    figure.savefig(picture, dpi=110)


if __name__ == "__main__":
    main(*map(Path, sys.argv[1:]))
