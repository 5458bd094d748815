"""Three nodes and their client, each in a network namespace, on a bridge that leads nowhere."""

import contextlib
import itertools
import os
import signal
import subprocess
import sys
import tempfile
import time
from collections.abc import Callable
from pathlib import Path

NODES = (1, 2, 3)
CLIENT = 9


def run(line: str, *more: str) -> str:
    return subprocess.check_output([*line.split(), *more], text=True)


def wait(condition: Callable[[], object], seconds: float) -> bool:
    """A server that does not answer yet is asked again."""
    end = time.monotonic() + seconds
    while time.monotonic() < end:
        with contextlib.suppress(Exception):
            if condition():
                return True
        time.sleep(1)
    return False


def longest_gap(times: list[float]) -> float:
    return max(b - a for a, b in itertools.pairwise([0.0, *times]))


class Network:
    def __init__(self, name: str, folder: Path) -> None:
        self.name, self.folder = name, folder
        self.numbers = itertools.count()
        # When, by which node, which row.
        self.acknowledged: list[tuple[float, int, int]] = []

    def processes(self, node: int, *programs: str) -> list[int]:
        """All of the node's processes, if no program is named."""
        found = []
        for pid in run(f"ip netns pids {self.name}{node}").split():
            with contextlib.suppress(OSError):
                if not programs or Path(f"/proc/{pid}/comm").read_text().strip() in programs:
                    found.append(int(pid))
        return found

    def send(self, node: int, what: int, *programs: str) -> None:
        for pid in self.processes(node, *programs):
            with contextlib.suppress(ProcessLookupError):
                os.kill(pid, what)

    def drop(self, node: int, source: int) -> None:
        chain = f"type filter hook input priority 0; ip saddr 10.0.0.{source} drop;"
        run(f"ip netns exec {self.name}{node} nft", f"table ip t {{ chain c {{ {chain} }}; }}")

    def writes(self, since: float, *nodes: int) -> list[float]:
        return [at - since for at, node, _ in self.acknowledged if at > since and node in nodes]

    def primary(self) -> int:
        return next(n for n in NODES if self.writes(time.monotonic() - 1, n))

    def cut(self, node: int, other: int) -> None:
        self.drop(node, other)
        self.drop(other, node)

    def isolate(self, node: int) -> None:
        for other in set(NODES) - {node}:
            self.cut(node, other)

    def power_off(self, node: int) -> None:
        run(f"ip link set port{node} nomaster")
        self.send(node, signal.SIGKILL)

    def reconnect(self, node: int) -> None:
        run(f"ip link set port{node} master bridge0")
        run(f"ip netns exec {self.name}{node} nft flush ruleset")


def in_namespaces(nodes: tuple[int, ...] = NODES) -> None:
    """Runs the script in the client's namespace, with their name and a folder as more arguments."""
    name = f"measure{os.getpid()}-"
    hub = f"ip -n {name}{CLIENT}"
    with tempfile.TemporaryDirectory() as folder:
        try:
            for n in (*nodes, CLIENT):
                run(f"ip netns add {name}{n}")
                run(f"ip -n {name}{n} link set lo up")
            run(f"{hub} link add bridge0 up address 02:00:00:00:00:09 type bridge")
            run(f"{hub} address add 10.0.0.{CLIENT}/24 dev bridge0")
            for n in nodes:
                run(f"{hub} link add port{n} up type veth peer name eth0 netns {name}{n}")
                run(f"ip -n {name}{n} address add 10.0.0.{n}/24 dev eth0")
                run(f"ip -n {name}{n} link set eth0 up")
            inside = ["ip", "netns", "exec", f"{name}{CLIENT}", sys.executable]
            subprocess.run([*inside, *sys.argv, name, folder], check=True)
        finally:
            for n in (*nodes, CLIENT):
                for pid in run(f"ip netns pids {name}{n}").split():
                    with contextlib.suppress(ProcessLookupError):
                        os.kill(int(pid), signal.SIGKILL)
                run(f"ip netns delete {name}{n}")


def measure(begin: Callable[[str, Path, str], Callable[[], dict[str, object]]]) -> None:
    """Runs the script once more in the client's namespace, and prints rows of CSV there."""
    if len(sys.argv) == 3:
        in_namespaces()
        return
    experiment, trials, name, folder = sys.argv[1:]
    trial = begin(name, Path(folder), experiment)
    for number in range(int(trials)):
        for metric, value in trial().items():
            text = f"{value:.2f}" if isinstance(value, float) else value
            print(f"{experiment},{number},{metric},{text}", flush=True)
