"""Calls the engine and converts its errors to exceptions."""

from __future__ import annotations

import json
import warnings
from collections.abc import Callable
from contextlib import nullcontext
from typing import Any, TypeAlias

from . import _engine
from ._errors import EngineError, QuorateWarning, ScenarioError
from ._progress import Bar
from ._result import read_diagnostics

Progress: TypeAlias = "bool | Callable[[int, int, str], object] | None"
"""`True` for a progress bar, or a callback `f(done, of, about)`."""

# Skips `ask` and the public function that called it.
_USER_STACK_LEVEL = 3


def ask(command: str, progress: Progress, **arguments: object) -> tuple[dict[str, Any], str]:
    """Call a function of `quorate::api`; return its result as JSON and as readable text.

    Only public functions may call this, because warnings are attributed to their caller.
    """
    request = json.dumps({"ask": command, **arguments}, allow_nan=False)
    with Bar() if progress is True else nullcontext(progress or None) as on_progress:
        response = json.loads(_engine.ask(request, on_progress))
    for diagnostic in read_diagnostics(response["warnings"]):
        warnings.warn(
            QuorateWarning(diagnostic.english, diagnostic=diagnostic), stacklevel=_USER_STACK_LEVEL
        )
    if "error" in response:
        raise _exception(response["error"])
    return response["result"], response["text"]


def _exception(error: dict[str, Any]) -> Exception:
    message = error["message"]
    if error["kind"] == "scenario":
        place = error["place"]
        return ScenarioError(
            error["text"],
            message=message,
            file=place["file"],
            line=place["line"],
            column=place["column"],
            help=place["help"],
            choices=tuple(error["choices"]),
        )
    if error["kind"] == "file":
        return ScenarioError(message, file=error["file"])
    return ValueError(message) if error["kind"] == "option" else EngineError(message)
