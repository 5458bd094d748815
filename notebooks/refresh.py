"""Run the notebooks and store their outputs, or check that the stored outputs are current."""

import argparse
import base64
import copy
import io
import sys
from pathlib import Path
from typing import Any

import nbformat
import numpy
from matplotlib.image import imread
from nbclient import NotebookClient

Output = dict[str, Any]

# Antialiasing may differ between processors by this much, on a scale from 0 to 1.
PIXEL_TOLERANCE = 0.05


def executed(stored: nbformat.NotebookNode) -> nbformat.NotebookNode:
    """Run a copy of the notebook, and keep only what every run reproduces."""
    notebook = copy.deepcopy(stored)
    NotebookClient(notebook, timeout=600, record_timing=False, coalesce_streams=True).execute()
    notebook["metadata"] = stored["metadata"]
    for cell in notebook["cells"]:
        if "outputs" in cell:
            # Progress bars and Python's warnings contain times and temporary paths.
            cell["outputs"] = [one for one in cell["outputs"] if one.get("name") != "stderr"]
    return notebook


def same_output(old: Output, new: Output) -> bool:
    """Compare text exactly, and pictures by pixel, because PNG encoders differ."""
    pictures = [one.get("data", {}).get("image/png") for one in (old, new)]
    if not all(pictures):
        return old == new
    before, after = (imread(io.BytesIO(base64.b64decode(one))) for one in pictures)
    return before.shape == after.shape and numpy.allclose(before, after, atol=PIXEL_TOLERANCE)


def stale_cells(stored: nbformat.NotebookNode, fresh: nbformat.NotebookNode) -> list[int]:
    """List the cells, counted from 1, whose stored outputs differ from a new run."""
    stale = []
    for number, pair in enumerate(zip(stored["cells"], fresh["cells"], strict=True), 1):
        old, new = (cell.get("outputs", []) for cell in pair)
        if len(old) != len(new) or not all(map(same_output, old, new)):
            stale.append(number)
    return stale


def main() -> int:
    """Refresh or check the notebooks, and return the exit code."""
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("notebooks", nargs="*", type=Path, help="default: all")
    parser.add_argument("--check", action="store_true", help="write nothing; fail if out of date")
    arguments = parser.parse_args()
    code = 0
    for path in arguments.notebooks or sorted(Path(__file__).parent.glob("*.ipynb")):
        stored = nbformat.read(path, as_version=4)
        fresh = executed(stored)
        stale = stale_cells(stored, fresh)
        if not stale:
            print(f"{path.name}: current")
        elif arguments.check:
            print(f"{path.name}: cells {stale} are out of date; run notebooks/refresh.py")
            code = 1
        else:
            partial = path.with_suffix(".part")
            nbformat.write(fresh, partial)
            partial.replace(path)
            print(f"{path.name}: updated cells {stale}; check that the text still describes them")
    return code


if __name__ == "__main__":
    sys.exit(main())
