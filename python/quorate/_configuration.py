"""Results of `import_configuration` and `audit`."""

from __future__ import annotations

from dataclasses import dataclass
from typing import Any

from ._estimate import Estimate, from_minutes
from ._result import Result
from ._table import Table, columns_of, row_of


@dataclass(frozen=True)
class Finding:
    """A violation of an audit rule in a configuration file."""

    code: str
    """The rule, e.g. `Q0101`."""
    severity: str
    """`error`, `warning` or `note`."""
    file: str
    line: int
    """Line number, from 1."""
    column: int
    """Column number, from 1."""
    message: str
    """What is wrong, and its effect."""
    write: str | None
    """The suggested fix."""
    about_data: bool
    """Whether data may be lost."""
    service: str | None
    """The service most affected; `None` if the impact was not simulated."""
    cost: Estimate | None
    """Downtime that the fix saves this service, in seconds per year."""
    evidence: str | None = None
    """Why its rule is believed: `confirmed` on the daemon, `read` in a source, or `reasoned`."""


def _finding(raw: dict[str, Any]) -> Finding:
    cost = raw.get("cost")
    return Finding(
        raw["code"],
        raw["severity"],
        raw["file"],
        raw["line"],
        raw["column"],
        raw["message"],
        raw.get("write"),
        raw.get("about_data", False),
        cost["service"] if cost else None,
        from_minutes(cost["minutes_per_year"]) if cost else None,
        raw.get("evidence"),
    )


class Audit(Result, Table):
    """The findings in configuration files. As a table it has a row for each finding."""

    @property
    def findings(self) -> list[Finding]:
        """All findings."""
        return [_finding(finding) for finding in self.raw["findings"]]

    def columns(self) -> dict[str, list[Any]]:
        """Return the columns by name; unknown values are `None`."""

        def row(raw: dict[str, Any]) -> dict[str, Any]:
            names = ("code", "severity", "file", "line", "column", "message", "write")
            cost = row_of(raw.get("cost") or {}, ("service",), ("minutes_per_year",))
            return row_of(raw, names) | {"about_data": raw.get("about_data", False)} | cost

        return columns_of([row(finding) for finding in self.raw["findings"]], row({}))


@dataclass(frozen=True)
class ConfigurationValue:
    """One setting in a configuration file."""

    file: str
    line: int
    """Line number, from 1."""
    key: str
    value: str | float | None
    """`None` for a secret."""
    unit: str | None
    """The unit, if the value is a duration."""
    used_as: str | None
    """The scenario path that it maps to; `None` if it was ignored."""


class Import(Result, Table):
    """A scenario made from configuration files. As a table it has a row for each setting."""

    @property
    def scenario(self) -> str | None:
        """The scenario as TOML, ready for `run`; `None` if the files do not define a cluster."""
        text: str | None = self.raw["scenario"]
        return text

    @property
    def hosts(self) -> list[str]:
        """The names of the hosts."""
        return list(self.raw["hosts"])

    @property
    def values(self) -> list[ConfigurationValue]:
        """All settings in the files."""
        return [
            ConfigurationValue(**row_of(setting, _VALUE_COLUMNS)) for setting in self.raw["values"]
        ]

    @property
    def findings(self) -> list[Finding]:
        """The findings of `audit`, without their downtime impact."""
        return [_finding(finding) for finding in self.raw["findings"]]

    @property
    def assumed(self) -> list[str]:
        """What the scenario assumes because no file states it."""
        return list(self.raw["assumed"])

    @property
    def cluster(self) -> list[dict[str, Any]]:
        """The machines, each with `name`, `runs_on`, `guessed` and `systems`."""
        return list(self.raw["cluster"])

    @property
    def guesses(self) -> list[dict[str, str]]:
        """The assumptions that change the answer, each with `key`, `text` and `settle`."""
        return list(self.raw["guesses"])

    @property
    def unknown(self) -> list[str]:
        """Systems that are approximated by a simpler model."""
        return list(self.raw["unknown"])

    def columns(self) -> dict[str, list[Any]]:
        """Return the columns by name; unknown values are `None`."""
        return columns_of(
            [row_of(setting, _VALUE_COLUMNS) for setting in self.raw["values"]], _VALUE_COLUMNS
        )


_VALUE_COLUMNS = ("file", "line", "key", "value", "unit", "used_as")
