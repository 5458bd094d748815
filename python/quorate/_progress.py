"""A progress bar on stderr, for terminals and notebooks."""

from __future__ import annotations

import sys
import time
from types import TracebackType

_WIDTH = 30


class Bar:
    """Redraws a single line, and clears it at the end."""

    def __init__(self) -> None:
        self._began = time.monotonic()
        self._line_length = 0

    def __enter__(self) -> Bar:
        return self

    def __exit__(
        self,
        kind: type[BaseException] | None,
        error: BaseException | None,
        trace: TracebackType | None,
    ) -> None:
        if self._line_length:
            self._draw("")
            sys.stderr.write("\r")
            sys.stderr.flush()

    def __call__(self, done: int, of: int, about: str) -> None:
        """Show that `done` of `of` parts are done."""
        share = min(done / of, 1.0) if of else 0.0
        full = int(share * _WIDTH)
        bar = "=" * full + ">" * (full < _WIDTH)
        took = time.monotonic() - self._began
        left = f", {took / share - took:.0f} s left" if share > 0 else ""
        self._draw(f"{about} [{bar:{_WIDTH}}] {share:.0%}{left}".lstrip())

    def _draw(self, line: str) -> None:
        sys.stderr.write("\r" + line.ljust(self._line_length))
        sys.stderr.flush()
        self._line_length = len(line)
