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

_CALLER = 3


def ask(command: str, progress: Progress, **arguments: object) -> tuple[dict[str, Any], str]:
    """Call a function of `quorate::api`; return its result as JSON and as readable text.

    Only public functions may call this, because warnings are attributed to their caller.
    """
    question = json.dumps({"ask": command, **arguments}, allow_nan=False)
    with Bar() if progress is True else nullcontext(progress or None) as tick:
        answer = json.loads(_engine.ask(question, tick))
    for one in read_diagnostics(answer["warnings"]):
        warnings.warn(QuorateWarning(one.english, diagnostic=one), stacklevel=_CALLER)
    if "error" in answer:
        raise _exception(answer["error"])
    return answer["result"], answer["text"]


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
