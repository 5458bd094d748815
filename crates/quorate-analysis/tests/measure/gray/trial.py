"""Gives a new cluster one gray failure, and appends a row of CSV. See README.md.

As root: export PYTHONPATH=../../../../../tests/support:../daemons
Then: python3 trial.py SYSTEM SETUP EXPERIMENT FILE.csv
If LOGS names a folder, the daemons' logs are copied there.
"""

import itertools
import math
import os
import random
import shutil
import sys
import time
from collections.abc import Callable
from pathlib import Path

from faults import dropping, losses, mount_disk, prepare, stalled
from measure import OUTAGE, append
from network import in_namespaces
from systems import GrayEtcd, Keepalived, Patroni, System

SYSTEMS: dict[str, Callable[[str, Path, str], System]] = {
    "etcd": GrayEtcd,
    "keepalived": Keepalived,
    "patroni": Patroni,
}
EXPERIMENTS = (
    "control",
    "leader_mute",
    "leader_deaf",
    "leader_to_follower",
    "follower_to_leader",
    "loss_10",
    "loss_30",
    "loss_60",
    "disk_stalled",
)


def watch(system: System, experiment: str, began: float, leader: int) -> float:
    """Waits for the end of the window. Returns the most by which a timer was late."""
    lossy = experiment.startswith("loss_")
    end = began + (system.loss_window if lossy else system.window)
    late, ticks = 0.0, itertools.count()
    while (now := time.monotonic()) < end:
        time.sleep(0.25)
        late = max(late, time.monotonic() - now - 0.25)
        if lossy and next(ticks) % 32 == 0:
            moves = [at for at, node, _ in system.roles() if at > began and node != leader]
            end = min(end, min(moves, default=math.inf) + system.aftermath)
    return late


def leadership(system: System, began: float, span: float, leader: int) -> dict[str, object]:
    changes = [(at - began, n, leads) for at, n, leads in system.roles() if 0 < at - began < span]
    moves = [at for at, node, leads in changes if leads and node != leader]
    steps_down = [at for at, node, leads in changes if not leads and node == leader]
    counts = itertools.accumulate((1 if leads else -1 for _, _, leads in changes), initial=1)
    periods = itertools.pairwise([0.0, *(at for at, _, _ in changes), span])
    leaders = [(count, b - a) for count, (a, b) in zip(counts, periods, strict=True)]
    return {
        "moved_s": min(moves, default=""),
        "takeovers": len(moves),
        "stepped_down_s": min(steps_down, default=""),
        "step_downs": len(steps_down),
        "two_leaders_s": math.fsum(seconds for count, seconds in leaders if count > 1),
        "no_leader_s": math.fsum(seconds for count, seconds in leaders if count == 0),
    }


def outages(writes: list[float], span: float) -> tuple[float, float, float]:
    """The longest gap, the sum of the long ones, and the last."""
    times = [0.0, *sorted(at for at in writes if at < span), span]
    gaps = [b - a for a, b in itertools.pairwise(times)]
    return max(gaps), math.fsum(gap for gap in gaps if gap > OUTAGE), gaps[-1]


def trial(system: System, setup: str, experiment: str) -> dict[str, object]:
    prepare(system)
    if experiment == "disk_stalled":
        for node in system.nodes:
            mount_disk(system.disk(node))
    system.launch()
    leader = [node for _, node, leads in system.roles() if leads][-1]
    others = [node for node in system.nodes if node != leader]
    random.shuffle(others)
    settled = system.roles()
    system.before(leader, others[-1])
    time.sleep(random.uniform(system.rest, 2 * system.rest))
    assert system.roles() == settled, "a role changed before the fault"
    assert setup == "idle" or system.writes(time.monotonic() - 1, leader), "no writes"
    with (
        stalled(system.disk(leader))
        if experiment == "disk_stalled"
        else dropping(system, losses(experiment, leader, others[0]))
    ):
        began = time.monotonic()
        late = watch(system, experiment, began, leader)
        span = time.monotonic() - began
        own = system.at_repair(began, leader)
    gap, down, last = outages(system.writes(began, *system.nodes), span)
    writes: dict[str, object] = {"write_gap_s": gap, "down_s": down, "last_gap_s": last}
    if isinstance(system, GrayEtcd):
        for name, node in zip(("leader", "follower", "bystander"), (leader, *others), strict=True):
            writes[f"down_via_{name}_s"] = outages(system.writes(began, node), span)[1]
    row = {
        "fault_s": span,
        **leadership(system, began, span, leader),
        **(dict.fromkeys(writes, "") if setup == "idle" else writes),
        **own,
        **system.after_repair(began),
        "late_s": late,
    }
    return {column: "" if value == math.inf else value for column, value in row.items()}


def keep_logs(folder: Path, prefix: str) -> None:
    if logs := os.environ.get("LOGS"):
        for log in folder.glob("node*/*log"):
            shutil.copy(log, f"{logs}/{prefix}{log.parent.name}-{log.name}")


def main() -> None:
    arguments = sys.argv[1:]
    if (
        len(arguments) not in (4, 6)
        or arguments[0] not in SYSTEMS
        or arguments[2] not in EXPERIMENTS
    ):
        sys.exit(f"{__doc__}\nSystems: {', '.join(SYSTEMS)}\nExperiments: {', '.join(EXPERIMENTS)}")
    if len(arguments) == 4:
        os.setpriority(os.PRIO_PROCESS, 0, -15)
        in_namespaces()
        return
    kind, setup, experiment, output, name, folder = arguments
    system = SYSTEMS[kind](name, Path(folder), setup)
    key = {"system": kind, "version": system.version(), "setup": setup, "experiment": experiment}
    try:
        row = trial(system, setup, experiment)
        append(Path(output), key, row, ",".join([*key, "trial", *row]))
    finally:
        keep_logs(Path(folder), f"{kind}-{setup}-{experiment}-{name}")


if __name__ == "__main__":
    main()
