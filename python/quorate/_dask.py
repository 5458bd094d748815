"""Runs the shards of a study on Dask workers, which need no shared file system."""

from __future__ import annotations

import hashlib
import json
import os
from contextlib import nullcontext
from pathlib import Path
from tempfile import TemporaryDirectory
from typing import TYPE_CHECKING, Any

from ._ask import Progress, ask
from ._progress import Bar

if TYPE_CHECKING:
    from distributed import Client

# The rows come last: a folder that has them is complete.
_FILES = ("study.json", "sweep.csv")


def compute(
    client: Client, manifest: dict[str, Any], shards: int, folder: Path, progress: Progress
) -> list[str]:
    """Compute the missing shards and return the folders of all shards."""
    from distributed import as_completed

    text = json.dumps(manifest)
    home = folder / f"shards-{hashlib.sha256(text.encode()).hexdigest()[:12]}"
    parts = [home / f"{number}-of-{shards}" for number in range(1, shards + 1)]
    futures = {
        client.submit(_compute_shard, text, number, shards, pure=False): part
        for number, part in enumerate(parts, 1)
        if not (part / _FILES[-1]).exists()
    }
    try:
        with Bar() if progress is True else nullcontext(progress) as on_progress:
            for future in as_completed(list(futures)):
                _save_shard(futures.pop(future), future.result())
                if on_progress:
                    on_progress(shards - len(futures), shards, "shards")
    finally:
        client.cancel(list(futures))
    return [str(part) for part in parts]


def _compute_shard(manifest: str, number: int, shards: int) -> list[bytes]:
    with TemporaryDirectory() as folder:
        ask("shard", None, manifest=manifest, shard=[number, shards], out=folder)
        return [Path(folder, name).read_bytes() for name in _FILES]


def _save_shard(part: Path, contents: list[bytes]) -> None:
    part.mkdir(parents=True, exist_ok=True)
    for name, content in zip(_FILES, contents, strict=True):
        temporary = part / f".{name}.{os.getpid()}.part"
        temporary.write_bytes(content)
        temporary.replace(part / name)
