"""Exceptions and warnings."""

from __future__ import annotations

from ._result import Diagnostic


class ScenarioError(ValueError):
    """A scenario, fault script or value is invalid or unreadable.

    `str(error)` is the command line's message: the source line, a marker, the problem and the fix.
    """

    message: str
    """What is wrong, in one sentence."""
    file: str | None
    """The file name, or a placeholder if the input was not a file."""
    line: int | None
    """Line number, from 1; `None` if the file cannot be read."""
    column: int | None
    """Column in characters, from 1; `None` if the file cannot be read."""
    help: str | None
    """The suggested fix."""
    choices: tuple[str, ...]
    """The valid values, if there is a fixed set."""

    def __init__(
        self,
        text: str,
        *,
        message: str | None = None,
        file: str | None = None,
        line: int | None = None,
        column: int | None = None,
        help: str | None = None,
        choices: tuple[str, ...] = (),
    ) -> None:
        super().__init__(text)
        self.message = text if message is None else message
        self.file = file
        self.line = line
        self.column = column
        self.help = help
        self.choices = choices


class EngineError(RuntimeError):
    """The request is valid, but the selected engine cannot compute a result."""


class QuorateWarning(UserWarning):
    """A result was computed, but has a caveat that you should read before using it."""

    diagnostic: Diagnostic | None
    """The same warning with its code, its values and its Korean text."""

    def __init__(self, *args: object, diagnostic: Diagnostic | None = None) -> None:
        super().__init__(*args)
        self.diagnostic = diagnostic
