"""Converts Python scenarios and values to their TOML form."""

from __future__ import annotations

import json
import operator
import os
from collections.abc import Iterable, Mapping
from pathlib import Path
from typing import Any, TypeAlias

Scenario: TypeAlias = "str | os.PathLike[str] | Mapping[str, Any]"
"""A path, a shipped design (`"@full-copy/4-node"`), a TOML string, or a dictionary."""


def source_of(what: Scenario) -> dict[str, Any]:
    """Describe the source of a scenario or fault script for the engine."""
    if isinstance(what, Mapping):
        return {"table": plain(what, "")}
    text = os.fspath(what)
    if not isinstance(text, str):
        message = f"a scenario must be a path, a string or a dictionary, not {type(what).__name__}"
        raise TypeError(message)
    # A single line with `=` is TOML too, unless a file has that name.
    is_text = "\n" in text or ("=" in text and not Path(text).exists())
    if isinstance(what, str) and is_text:
        return {"text": text}
    return {"path": text}


def changes(values: Mapping[str, Any] | None) -> list[tuple[str, str]]:
    """Convert a dictionary to `--set` arguments."""
    return [(path, argument(value, path)) for path, value in (values or {}).items()]


def read_overrides(assignments: Iterable[str]) -> dict[str, str]:
    """Turn the `PATH=VALUE` texts of a result into a dictionary for `set`."""
    pairs = (assignment.partition("=") for assignment in assignments)
    return {path: value for path, _, value in pairs}


def argument(value: object, path: str) -> str:
    """Format a value for `--set`: strings unchanged, everything else as TOML."""
    value = plain(value, path)
    return value if isinstance(value, str) else _toml(value)


def whole(name: str, value: int | None, least: int = 0, most: int = 2**64 - 1) -> int | None:
    """Convert any integer type, such as numpy's, to an `int`; the default range is Rust's `u64`."""
    if value is None:
        return None
    number = operator.index(value)
    if not least <= number <= most:
        message = f"{name} is {number}: use an integer from {least} to {most}"
        raise ValueError(message)
    return number


def plain(value: object, path: str) -> Any:  # noqa: ANN401
    """Convert a value to TOML types."""
    if type(value) in (str, bool, int, float):
        return value
    if value is None:
        message = f"{path} is None, which TOML cannot represent: omit it"
        raise ValueError(message)
    if isinstance(value, Mapping):
        return {str(key): plain(entry, f"{path}.{key}".lstrip(".")) for key, entry in value.items()}
    if isinstance(value, os.PathLike):
        return os.fspath(value)
    # Unwrap numpy and pandas scalars.
    item = getattr(value, "item", None)
    if callable(item) and getattr(value, "ndim", 0) == 0:
        return plain(item(), path)
    if isinstance(value, str):
        return str(value)
    if isinstance(value, Iterable):
        return [plain(entry, path) for entry in value]
    message = f"{path} is a {type(value).__name__}, which TOML cannot represent"
    raise TypeError(message)


def _toml(value: object) -> str:
    if isinstance(value, bool):
        return str(value).lower()
    if isinstance(value, str):
        # A JSON string is valid TOML, except that TOML requires DEL to be escaped.
        return json.dumps(value, ensure_ascii=False).replace("\x7f", "\\u007f")
    if isinstance(value, dict):
        pairs = (f"{_toml(key)} = {_toml(entry)}" for key, entry in value.items())
        return "{ " + ", ".join(pairs) + " }"
    if isinstance(value, list):
        return "[" + ", ".join(map(_toml, value)) + "]"
    return repr(value)
