"""Functions that show why a service goes down, and that test claims about it."""

from __future__ import annotations

from collections.abc import Iterable, Sequence

from ._ask import Progress, ask
from ._options import (
    Duration,
    Effort,
    FilePath,
    Settings,
    Share,
    design,
    given,
    listed,
)
from ._stories import Exploration, Outage, Reasons, Replay
from ._values import Scenario, source_of, whole
from ._verdicts import Claims


def replay(
    scenario: Scenario,
    faults: Scenario,
    *,
    set: Settings = None,
    profile: FilePath | None = None,
    replications: int = 1,
    seed: int | None = None,
    all_signals: bool = False,
    progress: Progress = None,
) -> Replay:
    """Simulate a fault script: the faults are fixed, and the cluster's reaction is simulated.

    `faults` is a path, a shipped script (`"@full-copy/faults/two-at-once"`), a TOML string or a
    dictionary. Each of the `replications` simulation runs draws new timer offsets for heartbeats
    and health checks. `all_signals` prints every signal, not only those that services use.
    """
    options = given(
        replications=whole("replications", replications),
        seed=whole("seed", seed),
        all=bool(all_signals),
    )
    subject = design(scenario, set, profile)
    return Replay(
        *ask("replay", progress, design=subject, faults=source_of(faults), options=options)
    )


def explore(
    scenario: Scenario,
    *,
    set: Settings = None,
    profile: FilePath | None = None,
    lost: int | None = None,
    order: int | None = None,
    services: Sequence[str] = (),
    draws: int | None = None,
    budget: float | None = None,
    seed: int | None = None,
    progress: Progress = None,
) -> Exploration:
    """Try all node losses, and find the faults that cause outages, lost writes or split brain.

    `lost` is the maximum number of lost nodes (default 3, fewer in a large cluster). `order` is the
    maximum number of faults in a cut sequence (default 3; 0 skips the search). `services` restricts
    the search to these services. `draws` is the number of timer offset combinations to sample when
    there are too many to enumerate. `budget` multiplies the work limit.
    """
    options = given(
        lost=whole("lost", lost),
        order=whole("order", order),
        service=listed(services),
        draws=whole("draws", draws),
        budget=budget,
        seed=whole("seed", seed),
    )
    return Exploration(
        *ask("explore", progress, design=design(scenario, set, profile), options=options)
    )


def explain(
    scenario: Scenario,
    service: str | None = None,
    *,
    target: Share | None = None,
    set: Settings = None,
    profile: FilePath | None = None,
    replications: int | None = None,
    effort: Effort | None = None,
    seed: int | None = None,
    progress: Progress = None,
) -> Reasons:
    """Break down a service's downtime by cause, component and parameter sensitivity.

    The default is the scenario's first service. With ranges, `uncertainty` says which input to
    measure next, and at which value the service would stop or start meeting `target`.
    """
    options = given(
        service=service,
        target=target,
        replications=whole("replications", replications),
        effort=effort,
        seed=whole("seed", seed),
    )
    return Reasons(
        *ask("explain", progress, design=design(scenario, set, profile), options=options)
    )


def outage(
    scenario: Scenario,
    service: str | None = None,
    *,
    number: int = 1,
    risk: int | None = None,
    at_least: Duration | None = None,
    set: Settings = None,
    profile: FilePath | None = None,
    seed: int | None = None,
    all_signals: bool = False,
    progress: Progress = None,
) -> Outage:
    """Return the timeline of one outage, from the first fault until a minute after recovery.

    `number` selects the outage, counting from 1 across all simulation runs and skipping outages
    shorter than `at_least`, e.g. `"1min"`. The default service is the scenario's first.
    `risk` selects instead a typical outage of that row of the risk table, counting from 1.
    `all_signals` includes every signal, not only those that the service uses.
    """
    options = given(
        service=service,
        outage=whole("number", number),
        risk=whole("risk", risk),
        at_least=at_least,
        seed=whole("seed", seed),
        all=bool(all_signals),
    )
    return Outage(*ask("outage", progress, design=design(scenario, set, profile), options=options))


def claims(
    places: FilePath | Iterable[FilePath],
    *,
    only: str | Iterable[str] = (),
    replications: int | None = None,
    effort: Effort | None = None,
    plays: int | None = None,
    seed: int | None = None,
    progress: Progress = None,
) -> Claims:
    """Test claims against their designs (`docs/reference/claims.md`).

    `places` are claim files, or folders that are searched recursively for `claims.toml`. `only`
    restricts the test to these claim ids. `replications` is the number of simulation runs per
    estimate, and `plays` the number per fault script or node loss. A refuted claim is a result, not
    an exception.
    """
    options = given(
        claim=listed(only),
        replications=whole("replications", replications),
        effort=effort,
        plays=whole("plays", plays),
        seed=whole("seed", seed),
    )
    return Claims(*ask("claims", progress, places=listed(places), options=options))
