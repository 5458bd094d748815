"""A rolling round on a new database cluster, while one client writes."""

import math
import random
import threading
import time
from concurrent.futures import ThreadPoolExecutor
from datetime import UTC, datetime
from pathlib import Path

from databases import FAILURES, Patroni, Redis, poll
from lan import Lan
from network import NODES
from node import WAKE, Node
from sample import Sample
from stacks import expect, start_all

# All in seconds.
PERIOD, GAP, UNTIL_SILENT, LOOP_WAIT = 0.05, 0.3, 0.5, 10


def note(kind: str, text: str) -> None:
    print(f"{datetime.now(UTC):%T.%f} {kind} {text}")


class Round:
    def __init__(self, system: str, folders: tuple[Path, Path]) -> None:
        self.database = Patroni(folders[0]) if system == "patroni" else Redis(folders[0])
        lan = Lan()
        self.nodes = [Node(n, self.database.units, lan, folders, note) for n in NODES]
        self.lock = threading.Lock()
        self.is_over = False

    def supervise(self) -> None:
        while True:
            WAKE.clear()
            with self.lock:
                due = min(node.tick() for node in self.nodes)
            WAKE.wait(min(due - time.monotonic(), 1))

    def write(self, sample: Sample) -> set[int]:
        """The acknowledged numbers. Ticks that pass during a write are skipped."""
        acknowledged, number = set(), 0
        while not self.is_over:
            number += 1
            try:
                self.database.write(number)
                acknowledged.add(number)
                sample.record()
            except FAILURES as error:
                sample.record(error)
                if number - 1 in acknowledged:
                    continue
            due = PERIOD * math.ceil(sample.now() / PERIOD)
            time.sleep(max(0, due - sample.now()))
            sample.was_due(due)
        return acknowledged

    def await_health(self) -> None:
        expect(lambda: self.database.is_healthy(self.nodes), "the cluster is not healthy")
        note("healthy", "cluster")

    def maintain(self, node: Node, work: str, pause: float) -> None:
        note(work, node.name)
        earliest = time.monotonic() + pause
        services = list(node.services.values())
        with self.lock:
            for service in services:
                service.stop()
            if work == "upgrade":
                start_all(node)
        poll(lambda: not any(service.stopping for service in services), "a unit does not stop")
        if work == "patch":
            time.sleep(UNTIL_SILENT)
            with self.lock:
                node.power_off()
            time.sleep(pause)
            with self.lock:
                node.boot()
                start_all(node)
        time.sleep(max(0, earliest - time.monotonic()))
        self.await_health()

    def measure(self, work: str, pause: float) -> Sample:
        for node in self.nodes:
            node.boot()
        threading.Thread(target=self.supervise, daemon=True).start()
        self.database.form(self.nodes)
        self.await_health()
        sample = Sample()
        writing = ThreadPoolExecutor().submit(self.write, sample)
        # The round begins at a random phase of the daemons' timers.
        time.sleep(2 + random.uniform(0, LOOP_WAIT))
        primary, *replicas = self.nodes
        for node in replicas:
            self.maintain(node, work, pause)
        note("switchover", primary.name)
        self.database.switch_over()
        self.maintain(primary, work, pause)
        end = sample.now() + 2
        expect(lambda: any(at > end and not e for at, e in sample.results), "no write succeeds")
        self.is_over = True
        acknowledged = writing.result()
        sample.finish(sample.now(), GAP, failures_count=True)
        sample.lost = len(acknowledged - self.database.stored())
        sample.lost_time = sample.lost * PERIOD
        return sample
