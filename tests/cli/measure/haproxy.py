"""Measures latency and recovery from overload behind a real HAProxy. See README.md.

    python3 tests/cli/measure/haproxy.py latency|recovery OUTPUT.jsonl [--waves N] [--only REGEX]

Each run has its own HAProxy backend, three servers and an open-loop load generator on 127.0.0.1.
Needs Linux and `haproxy`. The rate and the duration of every run are fixed in advance.
"""

import argparse
import contextlib
import gc
import heapq
import itertools
import json
import math
import os
import random
import re
import resource
import select
import signal
import socket
import struct
import subprocess
import sys
import tempfile
import time
import zlib
from collections import Counter, deque
from collections.abc import Callable, Iterator
from dataclasses import asdict, dataclass, replace
from functools import partial
from pathlib import Path

HOST = "127.0.0.1"
SERVERS = 3
# Below the ephemeral range, so that a stopped server finds its port free again.
FIRST_PORT = 21000
WARM_UP_S = 20
BIN_S = 5
# Upper edges of the latency histogram: 1 ms times powers of this.
BUCKET = 1.02
BATCHES = 20
# epoll counts whole milliseconds. Timers fire at the nearest one, so that delays have no bias.
HALF_TICK_S = 0.0005
REQUEST = b"GET /work HTTP/1.1\r\nHost: test\r\n\r\n"
RESPONSE = b"HTTP/1.1 200 OK\r\nContent-Length: 0\r\n\r\n"
DEFAULTS = """global
  nbthread 1
  maxconn 9000
defaults
  mode http
  timeout connect 5s
  timeout client 1h
  timeout server 60s
  timeout queue 60s
  option redispatch
  option abortonclose
  option httpchk GET /health
  http-reuse always
"""

Record = dict[str, object]


@dataclass(frozen=True)
class Run:
    """The settings of one run."""

    name: str
    load: float
    seconds: int
    workers: int
    time_s: float
    timeout_s: float
    distribution: str = "exponential"
    variability: float = 1.0
    balance: str = "roundrobin"
    weight: int = 256
    maxconn: int = 0
    attempts: int = 1
    backoff_s: float = 0.1
    jitter: float = 0.5
    budget: float | None = None
    # Which abandoned requests a server drops: "none", "queued" or "all".
    drops: str = "none"
    # Whether health checks wait for a worker like other requests.
    checks_queue: bool = False
    stop_s: int = 0

    @property
    def rate(self) -> float:
        return self.load * SERVERS * self.workers / self.time_s


def latency_runs() -> list[Run]:
    """Longer where queues are long, because successive latencies are then correlated."""
    runs = []
    for method, seconds_at_85 in [
        ("random(1)", 1200),
        ("roundrobin", 750),
        ("random(2)", 300),
        ("leastconn", 300),
        ("maxconn", 300),
    ]:
        for load, seconds in [(0.85, seconds_at_85), (0.5, 200)]:
            for distribution, variability in [("exponential", 1.0), ("lognormal", 1.5)]:
                run = Run(f"{method} {distribution} {load:.0%}", load, seconds, 4, 0.04, 10.0)
                run = replace(run, distribution=distribution, variability=variability)
                if method == "maxconn":
                    runs.append(replace(run, maxconn=run.workers))
                else:
                    runs.append(replace(run, balance=method))
    default_weight = Run("random(1) exponential 50% weight 1", 0.5, 200, 4, 0.04, 10.0)
    return [*runs, replace(default_weight, balance="random(1)", weight=1)]


def recovery_runs() -> list[Run]:
    """One server stops after the warm-up; the run ends 150 s after it has started again."""

    def base(policy: str, load: float, stop_s: int) -> Run:
        name = f"{policy} {load:.0%} {stop_s}s"
        return Run(name, load, WARM_UP_S + stop_s + 150, 3, 0.1, 2.0, stop_s=stop_s, attempts=3)

    runs = [base("retries", load, 120) for load in (0.2, 0.8)]
    for load, stop_s in itertools.product((0.2, 0.5, 0.62, 0.72, 0.8, 0.85), (45, 5)):
        runs += [
            replace(base("once", load, stop_s), attempts=1),
            base("retries", load, stop_s),
            replace(base("budget", load, stop_s), budget=0.1),
            replace(base("drop-queued", load, stop_s), drops="queued"),
            replace(base("drop-all", load, stop_s), drops="all"),
        ]
    for load in (0.5, 0.8):
        runs += [
            replace(base("checks-once", load, 45), attempts=1, checks_queue=True),
            replace(base("checks-retries", load, 45), checks_queue=True),
        ]
    return runs


class Loop:
    """Timers and readable sockets. Much cheaper for each request than asyncio."""

    def __init__(self) -> None:
        self.epoll = select.epoll()
        self.readers: dict[int, Callable[[], None]] = {}
        self.timers: list[tuple[float, int, Callable[[], None]]] = []
        self.order = itertools.count()
        self.start = time.monotonic()

    def now(self) -> float:
        return time.monotonic() - self.start

    def at(self, when: float, action: Callable[[], None]) -> None:
        heapq.heappush(self.timers, (when, next(self.order), action))

    def watch(self, sock: socket.socket, action: Callable[[], None]) -> None:
        sock.setblocking(False)
        self.readers[sock.fileno()] = action
        self.epoll.register(sock, select.EPOLLIN)

    def close(self, sock: socket.socket) -> None:
        """Resets the connection: the peer notices at once, and no port stays in TIME_WAIT."""
        if self.readers.pop(sock.fileno(), None):
            sock.setsockopt(socket.SOL_SOCKET, socket.SO_LINGER, struct.pack("ii", 1, 0))
            sock.close()

    def run(self, until: float) -> None:
        self.at(until + 1, lambda: None)
        while (now := self.now()) < until:
            wait = self.timers[0][0] - now - HALF_TICK_S
            if wait <= 0:
                heapq.heappop(self.timers)[2]()
                continue
            for descriptor, _ in self.epoll.poll(wait):
                if action := self.readers.get(descriptor):
                    action()


def receive(sock: socket.socket) -> bytes | None:
    """A whole message, since all fit one segment. Empty if closed; None if nothing has come."""
    try:
        return sock.recv(4096)
    except BlockingIOError:
        return None
    except OSError:
        return b""


def send(sock: socket.socket, message: bytes) -> None:
    # The reader of the socket notices a closed connection.
    with contextlib.suppress(OSError):
        sock.send(message)


class Server:
    """An HTTP server with one FIFO queue and workers that sleep for the drawn service time."""

    def __init__(self, loop: Loop, run: Run, port: int, rng: random.Random) -> None:
        self.loop, self.run, self.port, self.rng = loop, run, port, rng
        self.sockets: set[socket.socket] = set()
        self.queue: deque[socket.socket] = deque()
        self.working: dict[socket.socket, float] = {}
        self.served = 0
        self.busy_s = 0.0
        self.overrun_s = 0.0
        self.start()

    def start(self) -> None:
        listener = socket.create_server((HOST, self.port), backlog=1024)
        self.sockets.add(listener)
        self.loop.watch(listener, partial(self.accept, listener))

    def stop(self) -> None:
        """Like a process that is killed: connections are reset, and new ones refused."""
        for sock in self.sockets:
            self.loop.close(sock)
        self.sockets.clear()
        self.queue.clear()
        self.working.clear()

    def accept(self, listener: socket.socket) -> None:
        with contextlib.suppress(BlockingIOError, ConnectionError):
            sock, _ = listener.accept()
            self.sockets.add(sock)
            self.loop.watch(sock, partial(self.read, sock))

    def read(self, sock: socket.socket) -> None:
        message = receive(sock)
        if message is None:
            return
        if not message:
            self.sockets.discard(sock)
            self.loop.close(sock)
            if self.run.drops == "all":
                self.working.pop(sock, None)
        elif message.startswith(b"GET /health") and not self.run.checks_queue:
            send(sock, RESPONSE)
        else:
            self.queue.append(sock)
        self.dispatch()

    def dispatch(self) -> None:
        while self.queue and len(self.working) < self.run.workers:
            sock = self.queue.popleft()
            if self.run.drops == "none" or sock in self.sockets:
                now = self.working[sock] = self.loop.now()
                due = now + self.service_time()
                self.loop.at(due, partial(self.finish, sock, due))

    def service_time(self) -> float:
        if self.run.distribution == "exponential":
            return self.rng.expovariate(1 / self.run.time_s)
        variance = math.log1p(self.run.variability**2)
        return self.run.time_s * self.rng.lognormvariate(-variance / 2, math.sqrt(variance))

    def finish(self, sock: socket.socket, due: float) -> None:
        if (began := self.working.pop(sock, None)) is not None:
            self.served += 1
            now = self.loop.now()
            self.busy_s += now - began
            self.overrun_s += now - due
            send(sock, RESPONSE)
            self.dispatch()


@dataclass(eq=False)
class Attempt:
    """`due` is when the request's first attempt was scheduled; latency counts from then."""

    due: float
    number: int


class Clients:
    """Poisson arrivals that never wait for earlier answers, with timeouts and retries."""

    def __init__(self, loop: Loop, run: Run, port: int, rng: random.Random) -> None:
        self.loop, self.run, self.port, self.rng = loop, run, port, rng
        self.idle: list[socket.socket] = []
        self.waiting: dict[socket.socket, Attempt] = {}
        self.tokens = 0.0
        self.latencies: list[float] = []
        self.lateness: list[float] = []
        self.counts: dict[str, Counter[int]] = {
            name: Counter() for name in ("requests", "attempts", "succeeded", "failed")
        }
        self.schedule(0.0)

    def count(self, name: str) -> None:
        self.counts[name][int(self.loop.now() / BIN_S)] += 1

    def schedule(self, last: float) -> None:
        due = last + self.rng.expovariate(self.run.rate)
        if due < self.run.seconds:
            self.loop.at(due, partial(self.arrive, due))

    def arrive(self, due: float) -> None:
        self.schedule(due)
        self.lateness.append(self.loop.now() - due)
        self.count("requests")
        self.tokens = min(self.tokens + (self.run.budget or 0), 10)
        self.attempt(Attempt(due, 1))

    def attempt(self, attempt: Attempt) -> None:
        self.count("attempts")
        if self.idle:
            sock = self.idle.pop()
        else:
            sock = socket.socket()
            sock.connect((HOST, self.port))
            self.loop.watch(sock, partial(self.read, sock))
        self.waiting[sock] = attempt
        send(sock, REQUEST)
        self.loop.at(self.loop.now() + self.run.timeout_s, partial(self.expire, sock, attempt))

    def read(self, sock: socket.socket) -> None:
        message = receive(sock)
        if message is None:
            return
        if sock not in self.waiting:
            self.idle.remove(sock)
            self.loop.close(sock)
        elif message.startswith(b"HTTP/1.1 200"):
            due = self.waiting.pop(sock).due
            self.idle.append(sock)
            self.count("succeeded")
            if due >= WARM_UP_S:
                self.latencies.append(self.loop.now() - due)
        else:
            self.fail(sock)

    def expire(self, sock: socket.socket, attempt: Attempt) -> None:
        if self.waiting.get(sock) is attempt:
            self.fail(sock)

    def fail(self, sock: socket.socket) -> None:
        attempt, run = self.waiting.pop(sock), self.run
        self.loop.close(sock)
        if attempt.number == run.attempts or (run.budget is not None and self.tokens < 1):
            self.count("failed")
            return
        self.tokens -= 1
        pause = run.backoff_s * 2 ** (attempt.number - 1)
        pause *= 1 + run.jitter * self.rng.uniform(-1, 1)
        again = Attempt(attempt.due, attempt.number + 1)
        self.loop.at(self.loop.now() + pause, partial(self.attempt, again))


class Bench:
    """The servers, clients and HAProxy section of one run."""

    def __init__(self, loop: Loop, run: Run, first_port: int) -> None:
        self.loop, self.run = loop, run
        self.rng = random.Random(zlib.crc32(run.name.encode()))
        self.section = f"run{first_port}"
        self.listener = socket.create_server((HOST, 0), backlog=4096)
        self.servers = [
            Server(loop, run, first_port + i, random.Random(self.rng.random()))
            for i in range(SERVERS)
        ]
        self.queues: list[list[int]] = []

    def configuration(self) -> str:
        run = self.run
        limit = f" maxconn {run.maxconn}" if run.maxconn else ""
        lines = [f"bind fd@{self.listener.fileno()}", f"balance {run.balance}"] + [
            f"server s{server.port} {HOST}:{server.port} check weight {run.weight}{limit}"
            for server in self.servers
        ]
        return "\n  ".join([f"listen {self.section}", *lines]) + "\n"

    def begin(self) -> None:
        loop, run = self.loop, self.run
        self.clients = Clients(loop, run, self.listener.getsockname()[1], self.rng)
        if run.stop_s:
            loop.at(WARM_UP_S, self.servers[0].stop)
            loop.at(WARM_UP_S + run.stop_s, self.servers[0].start)
            for end in range(BIN_S, run.seconds + 1, BIN_S):
                loop.at(end, lambda: self.queues.append([len(s.queue) for s in self.servers]))

    def record(self, log: str) -> Record:
        run, clients, servers = self.run, self.clients, self.servers
        served = sum(server.served for server in servers)
        record: Record = {
            **asdict(run),
            "served": [server.served for server in servers],
            "measured_rate": round(len(clients.lateness) / run.seconds, 3),
            "measured_time_s": round(sum(server.busy_s for server in servers) / served, 6),
            "overrun_s": round(sum(server.overrun_s for server in servers) / served, 6),
            "late_p99_s": round(quantile(clients.lateness, 0.99), 4),
            "late_max_s": round(max(clients.lateness), 4),
            "marked_down": len(re.findall(rf"{self.section}/\w+ is DOWN", log)),
        }
        if not run.stop_s:
            failed = clients.counts["failed"].total()
            return record | {"failed": failed} | latency_summary(clients.latencies)
        bins = range(run.seconds // BIN_S)
        series = {name: [counts[i] for i in bins] for name, counts in clients.counts.items()}
        return record | {"bins": series | {"queues": self.queues}}


@contextlib.contextmanager
def haproxy(benches: list[Bench]) -> Iterator[Path]:
    """Runs HAProxy, and yields the file that has what it prints."""
    with tempfile.TemporaryDirectory() as folder:
        file, log = Path(folder, "haproxy.cfg"), Path(folder, "log")
        file.write_text(DEFAULTS + "".join(bench.configuration() for bench in benches))
        with log.open("w") as sink:
            process = subprocess.Popen(
                ["haproxy", "-db", "-f", str(file)],
                pass_fds=[bench.listener.fileno() for bench in benches],
                stderr=sink,
            )
        try:
            time.sleep(0.5)
            if process.poll() is not None:
                raise RuntimeError(f"HAProxy did not start: {log.read_text()}")
            yield log
        finally:
            process.kill()
            process.wait()


def quantile(values: list[float], share: float) -> float:
    return sorted(values)[int(share * len(values))]


def latency_summary(latencies: list[float]) -> Record:
    """The standard error of p99 comes from resampling long batches, which keeps the correlation."""
    size = len(latencies) // BATCHES
    tails = [sorted(latencies[i * size : (i + 1) * size])[-size // 5 :] for i in range(BATCHES)]
    rng = random.Random(0)
    again = [
        sorted(itertools.chain(*rng.choices(tails, k=BATCHES)))[-size * BATCHES // 100]
        for _ in range(100)
    ]
    mean = sum(again) / len(again)
    buckets = Counter(math.ceil(math.log(max(x * 1000, 1), BUCKET)) for x in latencies)
    return {
        **{f"p{p}_s": round(quantile(latencies, p / 100), 5) for p in (50, 95, 99)},
        "p99_error_s": round(math.sqrt(sum((x - mean) ** 2 for x in again) / (len(again) - 1)), 5),
        "histogram": [buckets[i] for i in range(max(buckets) + 1)],
    }


def measure(runs: list[Run], first_port: int) -> list[Record]:
    """Makes the runs side by side. One process for each would need far more CPU time."""
    loop = Loop()
    benches = [Bench(loop, run, first_port + SERVERS * i) for i, run in enumerate(runs)]
    with haproxy(benches) as log:
        loop.start = time.monotonic()
        for bench in benches:
            bench.begin()
        loop.run(max(run.seconds for run in runs) + 1)
        printed = log.read_text()
    for bench in benches:
        for sock in [bench.listener, *bench.clients.idle, *bench.clients.waiting]:
            sock.close()
        for server in bench.servers:
            server.stop()
    return [bench.record(printed) for bench in benches]


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("experiment", choices=["latency", "recovery"])
    parser.add_argument("output", type=Path)
    parser.add_argument("--waves", type=int, default=1, help="groups of runs, one after another")
    parser.add_argument("--port", type=int, default=FIRST_PORT, help="the first server port")
    parser.add_argument("--only", default="", help="a regular expression for the names of runs")
    arguments = parser.parse_args()
    # An exception instead of sudden death, so that HAProxy is stopped too.
    signal.signal(signal.SIGTERM, lambda *_: sys.exit(1))
    # Other work on the machine must not delay the timers. HAProxy inherits the priority.
    with contextlib.suppress(PermissionError):
        os.sched_setscheduler(0, os.SCHED_RR, os.sched_param(1))
    gc.disable()
    _, files = resource.getrlimit(resource.RLIMIT_NOFILE)
    resource.setrlimit(resource.RLIMIT_NOFILE, (files, files))
    runs = latency_runs() if arguments.experiment == "latency" else recovery_runs()
    runs = [run for run in runs if re.search(arguments.only, run.name)]
    with arguments.output.open("w") as output:
        for wave in range(arguments.waves):
            for record in measure(runs[wave :: arguments.waves], arguments.port):
                print(json.dumps(record, separators=(",", ":")), file=output, flush=True)


if __name__ == "__main__":
    main()
