"""What the drivers of all systems share: processes, and a client that writes to every node."""

import contextlib
import shutil
import signal
import socket
import subprocess
import threading
import time
from abc import ABC, abstractmethod
from collections.abc import Iterator
from pathlib import Path

from network import NODES, Network, wait

# Seconds between writes: shortly after a step of the experiment, and otherwise.
QUICK, SLOW = 0.1, 0.25
QUICK_FOR = 5.0


def receive(link: socket.socket, size: int) -> bytes:
    data = b""
    while len(data) < size:
        if not (more := link.recv(size - len(data))):
            raise ConnectionResetError
        data += more
    return data


class Hosts(Network):
    """Nodes that have a folder and a log."""

    def home(self, node: int) -> Path:
        home = self.folder / f"node{node}"
        home.mkdir(exist_ok=True)
        return home

    def spawn(self, node: int, command: list[str]) -> subprocess.Popen[bytes]:
        line = ["ip", "netns", "exec", f"{self.name}{node}", *command]
        environment = {"PATH": "/usr/lib/postgresql/15/bin:/usr/bin:/usr/sbin", "LANG": "C.UTF-8"}
        with (self.home(node) / "log").open("a") as log:
            return subprocess.Popen(
                line, stdin=subprocess.DEVNULL, stdout=log, stderr=log, env=environment, cwd="/"
            )


class Cluster(Hosts, ABC):
    port: int
    # The process that faults hit, as /proc names it.
    program: str
    stop_signal = signal.SIGTERM
    # Seconds that a write may take, and how many may wait on one node.
    patience, pending = 2.0, 20
    # Seconds of rest before a trial (up to twice as long), for which a fault without an outage is
    # watched, and after which an outage counts as lasting.
    rest: float
    watch: float
    limit: float
    # Whether the cluster serves another trial once it is repaired.
    reusable = True

    def __init__(self, name: str, folder: Path, setup: str) -> None:
        super().__init__(name, folder)
        self.setup = setup
        self.nodes: tuple[int, ...] = NODES
        self.started: dict[int, subprocess.Popen[bytes]] = {}

    @abstractmethod
    def version(self) -> str: ...

    @abstractmethod
    def command(self, node: int) -> list[str]:
        """Writes the node's configuration, and says how to start it."""

    @abstractmethod
    def write(self, link: socket.socket, number: int) -> bool:
        """Whether the write was acknowledged."""

    @abstractmethod
    def kept(self, first: int) -> set[int]:
        """The writes that the leader has, at least those from number `first` on."""

    @abstractmethod
    def leader(self) -> int: ...

    @abstractmethod
    def is_whole(self) -> bool: ...

    def greet(self, link: socket.socket) -> None:
        """The handshake of the protocol, if it has one."""

    def form(self) -> None:
        """Makes a cluster of empty nodes."""
        self.repair()

    def has_voter_only(self) -> bool:
        """Whether the third node is an arbiter or a witness."""
        return False

    def copying(self, leader: int, followers: list[int]) -> str:
        return ""

    def start(self, node: int) -> None:
        if node not in self.started or self.started[node].poll() is not None:
            self.started[node] = self.spawn(node, self.command(node))

    def boot(self, node: int) -> None:
        self.reconnect(node)
        self.start(node)

    def repair(self) -> None:
        for node in self.nodes:
            self.reconnect(node)
            self.send(node, signal.SIGCONT)
            self.start(node)

    def rebuild(self) -> None:
        for node in self.nodes:
            self.power_off(node)
        for process in self.started.values():
            process.wait()
        time.sleep(1)
        for node in self.nodes:
            shutil.rmtree(self.home(node))
            self.reconnect(node)
        self.form()
        assert wait(self.is_whole, 180), "the cluster does not start"

    def dial(self, node: int, seconds: float = 2.0) -> socket.socket:
        link = socket.create_connection((f"10.0.0.{node}", self.port), seconds)
        link.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        return link

    @contextlib.contextmanager
    def session(self, node: int, seconds: float = 2.0) -> Iterator[socket.socket]:
        with self.dial(node, seconds) as link:
            self.greet(link)
            yield link

    def listens(self, node: int) -> bool:
        try:
            self.dial(node, 0.3).close()
        except OSError:
            return False
        return True


class Client:
    """Begins a write on each node at every tick, whether or not the last one was answered."""

    def __init__(self, cluster: Cluster) -> None:
        self.cluster = cluster
        self.idle: dict[int, list[socket.socket]] = {n: [] for n in cluster.nodes}
        self.slots = {n: threading.Semaphore(cluster.pending) for n in cluster.nodes}
        self.links: set[socket.socket] = set()
        self.step, self.late, self.ended = time.monotonic(), 0.0, False
        cluster.acknowledged.clear()
        threading.Thread(target=self.tick, daemon=True).start()

    def mark(self) -> float:
        """Notes a step of the experiment, after which writes come quickly."""
        self.step = time.monotonic()
        return self.step

    def tick(self) -> None:
        due = time.monotonic()
        while not self.ended:
            now = time.monotonic()
            self.late = max(self.late, now - due)
            for node, slots in self.slots.items():
                if slots.acquire(blocking=False):
                    threading.Thread(target=self.attempt, args=(node,), daemon=True).start()
            due = now + (QUICK if now - self.step < QUICK_FOR else SLOW)
            time.sleep(max(0.0, due - time.monotonic()))

    def link(self, node: int) -> socket.socket:
        with contextlib.suppress(IndexError):
            return self.idle[node].pop()
        link = self.cluster.dial(node)
        self.links.add(link)
        try:
            self.cluster.greet(link)
        except OSError:
            self.discard(link)
            raise
        link.settimeout(self.cluster.patience)
        return link

    def discard(self, link: socket.socket) -> None:
        self.links.discard(link)
        # Closing alone does not wake a thread that waits on it.
        with contextlib.suppress(OSError):
            link.shutdown(socket.SHUT_RDWR)
        link.close()

    def attempt(self, node: int) -> None:
        link = None
        try:
            link = self.link(node)
            number = next(self.cluster.numbers)
            if self.cluster.write(link, number) and not self.ended:
                self.cluster.acknowledged.append((time.monotonic(), node, number))
            # One spare connection is enough, and many stale ones would each cost a tick.
            if not self.idle[node] and not self.ended:
                self.idle[node].append(link)
                link = None
        except OSError:
            pass
        finally:
            if link:
                self.discard(link)
            self.slots[node].release()

    def end(self) -> None:
        self.ended = True
        for link in list(self.links):
            self.discard(link)
