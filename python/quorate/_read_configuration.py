"""Functions that read the configuration files of a real cluster."""

from __future__ import annotations

from collections.abc import Iterable, Mapping
from typing import Any, Literal

from ._ask import Progress, ask
from ._configuration import Audit, Import
from ._options import (
    Duration,
    Effort,
    Engine,
    FilePath,
    Method,
    Share,
    given,
    listed,
    simulation,
)

Hosts = Mapping[str, "FilePath | Iterable[FilePath]"]
Containers = Literal["machines", "one-host"]
Members = Mapping[str, "int | str | Iterable[str]"]


def import_configuration(
    paths: FilePath | Iterable[FilePath] = (),
    *,
    hosts: Hosts | None = None,
    containers: Containers | None = None,
    members: Members | None = None,
    address: Mapping[str, str | Iterable[str]] | None = None,
    env: Mapping[str, str] | None = None,
    exclude: FilePath | Iterable[FilePath] = (),
    accept: str | Iterable[str] = (),
    strict: bool = False,
    profile: FilePath | None = None,
    name: str | None = None,
) -> Import:
    """Build a scenario from a cluster's configuration files (`docs/reference/import-formats.md`).

    `paths` are single files, one host's `/etc`, or folders with a copy of each host's `/etc`.
    `hosts` maps host names to files or folders, e.g. `{"db1": "copies/galera.cnf"}`. `profile` is
    the scenario's failure profile and `name` its name (default: the folder's name). No file is
    written: pass the result's `.scenario` to `run`.

    The other arguments resolve the result's `.guesses`: what `containers` stand for, the `members`
    of a system (`{"etcd": ["db1", "db2", "db3"]}` or `{"etcd": 3}`), the `address` of a machine,
    Compose variables (`env`), paths to `exclude`, and keys of guesses to `accept`. With `strict`,
    a remaining guess is an error.
    """
    facts = _facts(containers, members, address, env, exclude, accept, strict)
    options = given(profile=profile, name=name)
    return Import(*ask("import", None, files=_files(paths, hosts, facts), options=options))


def audit(
    paths: FilePath | Iterable[FilePath] = (),
    *,
    hosts: Hosts | None = None,
    containers: Containers | None = None,
    members: Members | None = None,
    address: Mapping[str, str | Iterable[str]] | None = None,
    env: Mapping[str, str] | None = None,
    exclude: FilePath | Iterable[FilePath] = (),
    accept: str | Iterable[str] = (),
    strict: bool = False,
    profile: FilePath | None = None,
    no_cost: bool = False,
    replications: int | None = None,
    effort: Effort | None = None,
    years: float | None = None,
    horizon: Duration | None = None,
    rel_err: Share | None = None,
    max_replications: int | None = None,
    seed: int | None = None,
    engine: Engine = "auto",
    method: Method | None = None,
    states: int | None = None,
    progress: Progress = None,
) -> Audit:
    """Find mistakes in a cluster's configuration files, and estimate the downtime each causes.

    `no_cost` checks the files without simulating. The arguments before it are as in
    `import_configuration`, the others as in `run`.
    """
    run_options = simulation(
        replications=replications,
        effort=effort,
        years=years,
        horizon=horizon,
        rel_err=rel_err,
        max_replications=max_replications,
        seed=seed,
        engine=engine,
        method=method,
        states=states,
    )
    facts = _facts(containers, members, address, env, exclude, accept, strict)
    options = given(profile=profile, no_cost=bool(no_cost), simulation=run_options)
    return Audit(*ask("audit", progress, files=_files(paths, hosts, facts), options=options))


def _files(
    paths: FilePath | Iterable[FilePath], hosts: Hosts | None, facts: dict[str, Any]
) -> dict[str, Any]:
    named = [(host, path) for host, files in (hosts or {}).items() for path in listed(files)]
    return {"paths": listed(paths), "hosts": named, "facts": facts}


def _facts(
    containers: Containers | None,
    members: Members | None,
    address: Mapping[str, str | Iterable[str]] | None,
    env: Mapping[str, str] | None,
    exclude: FilePath | Iterable[FilePath],
    accept: str | Iterable[str],
    strict: bool,
) -> dict[str, Any]:
    return {
        "containers": containers,
        "members": [
            (system, str(nodes) if isinstance(nodes, int) else ",".join(listed(nodes)))
            for system, nodes in (members or {}).items()
        ],
        "address": [(name, ip) for name, ips in (address or {}).items() for ip in listed(ips)],
        "env": [(name, str(value)) for name, value in (env or {}).items()],
        "exclude": listed(exclude),
        "accept": listed(accept),
        "strict": bool(strict),
    }
