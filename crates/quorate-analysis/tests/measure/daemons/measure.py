"""Gives a real cluster faults, and appends a row of CSV for each trial. See ../README.md.

As root: export PYTHONPATH=../../../../../tests/support
Then: python3 measure.py SYSTEM SETUP EXPERIMENT,... ROUNDS FILE.csv
"""

import csv
import fcntl
import importlib
import itertools
import os
import random
import signal
import sys
import time
from collections.abc import Callable
from dataclasses import dataclass, field
from pathlib import Path

from cluster import Client, Cluster
from network import in_namespaces, wait

SYSTEMS = {name.lower(): name for name in ("Etcd", "MongoDB", "RabbitMQ", "Repmgr", "ZooKeeper")}
COLUMNS = (
    "system,version,setup,experiment,trial,fault_s,write_gap_s,down_s,ended_by_itself,"
    "leader_changed,listening,gap_after_repair_s,writers_after_repair,start_s,back_to_write_s,"
    "lost_writes,lost_span_s,copying,client_late_s"
)
# A longer gap between acknowledged writes is an outage.
OUTAGE = 0.75


@dataclass
class Trial:
    cluster: Cluster
    client: Client
    leader: int
    # A fault of a follower hits the first. An arbiter or a witness is the last.
    followers: list[int]
    row: dict[str, object] = field(default_factory=dict)
    stopping: bool = False
    listened: float | None = None

    def signal(self, what: int, *nodes: int) -> None:
        cluster = self.cluster
        for pid in [pid for n in nodes for pid in cluster.processes(n, cluster.program)]:
            os.kill(pid, what)

    def kill(self, *nodes: int) -> None:
        # Frozen first, so that none of them sees another one end.
        if len(nodes) > 1:
            self.signal(signal.SIGSTOP, *nodes)
        for node in nodes:
            self.cluster.send(node, signal.SIGKILL, self.cluster.program)

    def stop(self) -> None:
        self.stopping = True
        # The oldest process is the parent of the others.
        parent = min(self.cluster.processes(self.leader, self.cluster.program), key=age)
        os.kill(parent, self.cluster.stop_signal)

    def bring_back(self, node: int, after: float) -> None:
        time.sleep(after)
        began = self.client.mark()
        self.cluster.boot(node)
        while not self.cluster.listens(node) and time.monotonic() < began + 60:
            time.sleep(0.05)
        self.listened = self.client.mark()
        self.row["start_s"] = self.listened - began

    def two_lost_one_back(self, after: float) -> None:
        self.kill(self.leader, self.followers[0])
        self.bring_back(self.followers[0], after)

    def restart(self) -> None:
        self.kill(self.leader)
        self.bring_back(self.leader, 1)

    def cold_start(self) -> None:
        self.kill(*self.cluster.nodes)
        time.sleep(3)
        for node in random.sample(self.cluster.nodes, 2):
            self.cluster.start(node)

    def witness_away(self) -> None:
        self.cluster.power_off(self.followers[-1])
        self.cluster.power_off(self.leader)
        self.bring_back(self.followers[-1], 110)

    def flows(self) -> bool:
        """Whether writes have been acknowledged without an outage for a second and a half."""
        now = time.monotonic()
        return max(gaps(self.cluster, now - 1.5, now)) < OUTAGE

    def until_it_flows(self, seconds: float) -> bool:
        end = time.monotonic() + seconds
        while not self.flows():
            if time.monotonic() > end:
                return False
            time.sleep(0.25)
        return True


def age(pid: int) -> tuple[int, int]:
    return int(Path(f"/proc/{pid}/stat").read_text().rpartition(")")[2].split()[19]), pid


def gaps(cluster: Cluster, start: float, end: float) -> list[float]:
    times = sorted(at for at, _, _ in cluster.acknowledged if start < at < end)
    return [b - a for a, b in itertools.pairwise([start, *times, end])]


# The fault, and the seconds for which it lasts at least (None: the system's `watch`).
EXPERIMENTS: dict[str, tuple[Callable[[Trial], None], float | None]] = {
    "leader_killed": (lambda t: t.kill(t.leader), 2),
    "leader_stopped": (Trial.stop, 4),
    "leader_power_off": (lambda t: t.cluster.power_off(t.leader), 2),
    "leader_frozen": (lambda t: t.cluster.send(t.leader, signal.SIGSTOP), 2),
    "leader_isolated": (lambda t: t.cluster.isolate(t.leader), 16),
    "leader_cut_from_one": (lambda t: t.cluster.cut(t.leader, t.followers[0]), None),
    "leader_restarted": (Trial.restart, 2),
    "follower_power_off": (lambda t: t.cluster.power_off(t.followers[0]), 12),
    "follower_isolated": (lambda t: t.cluster.isolate(t.followers[0]), 5),
    "two_lost_one_back": (lambda t: t.two_lost_one_back(4), 2),
    "two_lost_one_back_late": (lambda t: t.two_lost_one_back(25), 2),
    "cold_start_two_of_three": (Trial.cold_start, 270),
    "witness_away": (Trial.witness_away, 2),
}


def trial(cluster: Cluster, experiment: str) -> tuple[dict[str, object], bool]:
    """Returns the row, and whether the cluster can serve another trial."""
    fault, lasts = EXPERIMENTS[experiment]
    time.sleep(cluster.rest * random.uniform(1, 2))
    client = Client(cluster)
    time.sleep(2)
    leader = cluster.leader()
    followers = [n for n in cluster.nodes if n != leader]
    if not cluster.has_voter_only():
        random.shuffle(followers)
    t = Trial(cluster, client, leader, followers)
    row = t.row
    row["copying"] = cluster.copying(leader, followers)
    if not t.until_it_flows(30):
        client.end()
        return {}, False
    time.sleep(random.random())
    began = client.mark()
    fault(t)
    time.sleep(cluster.watch if lasts is None else lasts)
    row["ended_by_itself"] = t.until_it_flows(cluster.limit)
    row["listening"] = sum(map(cluster.listens, cluster.nodes))
    row["leader_changed"] = wait(lambda: cluster.leader() != leader, 0.1)
    repaired = client.mark()
    during = gaps(cluster, began, repaired)
    row["fault_s"], row["write_gap_s"] = repaired - began, max(during)
    row["down_s"] = sum((gap for gap in during if gap > OUTAGE), 0.0)
    if t.listened and (after := cluster.writes(t.listened, *cluster.nodes)):
        row["back_to_write_s"] = min(after)
    if t.stopping:
        # MongoDB waits 15 s before it exits, which tells nothing more.
        wait(lambda: not cluster.processes(leader, cluster.program), 5)
        t.kill(leader)
        time.sleep(0.5)
    cluster.repair()
    time.sleep(4)
    whole = cluster.reusable and wait(cluster.is_whole, 120)
    t.until_it_flows(10)
    now = time.monotonic()
    client.end()
    row["gap_after_repair_s"] = max(gaps(cluster, repaired, now))
    row["writers_after_repair"] = sum(bool(cluster.writes(now - 1, n)) for n in cluster.nodes)
    row["client_late_s"] = client.late
    # What a former primary accepts after the repair is no write that the fault lost.
    written = {number: at for at, _, number in cluster.acknowledged if at < repaired}

    def count_lost() -> bool:
        lost = [written[number] for number in written.keys() - cluster.kept(min(written))]
        row["lost_writes"], row["lost_span_s"] = len(lost), max(lost) - min(lost) if lost else ""
        return True

    wait(count_lost, 5)
    return row, whole


def show(value: object) -> object:
    if isinstance(value, bool):
        return "yes" if value else "no"
    return f"{value:.2f}" if isinstance(value, float) else value


def append(path: Path, key: dict[str, str], row: dict[str, object], columns: str = COLUMNS) -> None:
    """Several drivers may share the file."""
    with path.open("a+", newline="") as file:
        fcntl.flock(file, fcntl.LOCK_EX)
        file.seek(0)
        number = sum(key.items() <= earlier.items() for earlier in csv.DictReader(file))
        writer = csv.DictWriter(file, columns.split(","), lineterminator="\n")
        if not path.stat().st_size:
            writer.writeheader()
        writer.writerow(key | {"trial": number} | {k: show(v) for k, v in row.items()})


def main() -> None:
    arguments = sys.argv[1:]
    known = len(arguments) in (5, 7) and arguments[0] in SYSTEMS and arguments[3].isdigit()
    if not known or not set(arguments[2].split(",")) <= EXPERIMENTS.keys():
        sys.exit(f"{__doc__}\nSystems: {', '.join(SYSTEMS)}\nExperiments: {', '.join(EXPERIMENTS)}")
    if len(arguments) == 5:
        os.setpriority(os.PRIO_PROCESS, 0, -15)
        in_namespaces()
        return
    system, setup, experiments, rounds, output, name, folder = arguments
    driver = getattr(importlib.import_module(system), SYSTEMS[system])
    cluster: Cluster = driver(name, Path(folder), setup)
    key = {"system": system, "version": cluster.version(), "setup": setup}
    whole = False
    for experiment in experiments.split(",") * int(rounds):
        row: dict[str, object] = {}
        # No row means that the cluster took no writes even before the fault.
        while not row:
            if not whole:
                print(f"{system} {setup}: a new cluster", file=sys.stderr)
                cluster.rebuild()
            row, whole = trial(cluster, experiment)
        append(Path(output), key | {"experiment": experiment}, row)


if __name__ == "__main__":
    main()
