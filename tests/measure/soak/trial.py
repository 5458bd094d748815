"""Applies one fault script to a new cluster, and writes down what happens."""

import csv
import itertools
import math
import signal
import time
from collections.abc import Callable, Iterable
from concurrent.futures import Future, ThreadPoolExecutor
from datetime import UTC, datetime
from functools import partial
from pathlib import Path

import schedule
import stacks
from clients import Client, run_clients
from designs import Design, write_config
from lan import Lan
from node import WAKE, Node
from schedule import Step
from units import UNITS

# All in seconds.
# HAProxy's checks have passed by then, and Keepalived's election is over.
WARM_UP = 10
CHECK_AHEAD = 3

KEYS = {"at", "do", "nodes", "process", "link", "carrier", "protocol", "action"}


def write_csv(file: Path, header: str, rows: Iterable[Iterable[object]]) -> None:
    with file.open("w", newline="") as stream:
        csv.writer(stream, lineterminator="\n").writerows([header.split(","), *rows])


def number(name: str) -> int:
    return int(name.removeprefix("node"))


class Trial:
    """The main thread applies the script and supervises. Whatever may block runs in others."""

    def __init__(self, design: Design, part: str, data: Path, out: Path) -> None:
        self.design, self.key, self.out = design, (design.name, part), out
        self.events: list[tuple[float, str, str]] = []
        self.origin = time.monotonic()
        self.pool = ThreadPoolExecutor()
        self.lan = Lan()
        write_config(design, data)
        folders = (data, out / "logs")
        self.nodes = [Node(n, design.processes, self.lan, folders, self.note) for n in design.nodes]
        self.clients = [Client(s, kind) for s in design.systems for kind in ("new", "pooled")]

    def note(self, kind: str, text: str) -> None:
        self.events.append((time.monotonic(), kind, text))
        at = time.monotonic() - self.origin
        print(f"{datetime.now(UTC):%T} {at:7.1f} {kind} {text}", flush=True)

    def supervise(self, is_over: Callable[[], bool], end: float = math.inf) -> None:
        while not is_over() and time.monotonic() < end:
            WAKE.clear()
            due = min(end, *(node.tick() for node in self.nodes))
            WAKE.wait(min(due - time.monotonic(), 1))

    def supervise_until(self, at: float) -> None:
        self.supervise(lambda: False, self.origin + at)

    def form(self) -> None:
        (stacks.form_galera if self.design.has_galera else stacks.form_patroni)(self.nodes)
        stacks.expect(lambda: not stacks.complaints(self.nodes), "the cluster is not healthy")
        time.sleep(WARM_UP)

    def check(self, when: str) -> None:
        found = [f"{c.system}: {c.kind} client waits" for c in self.clients if not c.is_served()]
        found += stacks.complaints(self.nodes)
        self.note("unhealthy" if found else "healthy", "; ".join([when, *found]))

    def aside(self, job: Callable[[], None]) -> None:
        def report(future: Future[None]) -> None:
            if error := future.exception():
                self.note("failed", repr(error))

        self.pool.submit(job).add_done_callback(report)

    def on_process(self, do: str, node: Node, process: str) -> None:
        signals = {"kill": signal.SIGKILL, "freeze": signal.SIGSTOP, "thaw": signal.SIGCONT}
        programs = UNITS[process].programs if process in UNITS else (process,)
        if do != "start" and not node.processes(*programs):
            self.note("skipped", f"{node.name}: no {process} to {do}")
        if do in signals:
            # Twice, for a child that was forked meanwhile.
            node.send(signals[do], *programs)
            if do == "freeze" or process == "postgres":
                node.send(signals[do], *programs)
        elif do in ("stop", "start", "restart"):
            if do != "start":
                node.services[process].stop()
            if do != "stop":
                node.services[process].start()
        else:
            raise NotImplementedError(do)

    def on_node(self, step: Step, node: Node) -> None:
        match step["do"]:
            case "power_off":
                node.power_off()
            case "stop":
                node.shut_down()
            case "start":
                if node.shutting_down:
                    self.note("forced", f"{node.name}: the shutdown ends with a power loss")
                    node.power_off()
                if not node.is_up:
                    node.boot()
                    stacks.start_all(node)
            case "freeze":
                self.lan.frozen.add(node.number)
                self.lan.apply()
                node.send(signal.SIGSTOP)
            case "thaw":
                self.lan.frozen.discard(node.number)
                self.lan.apply()
                node.send(signal.SIGCONT)
            case "cut":
                (self.lan.filtered if step.get("carrier") else self.lan.unplugged).add(node.number)
            case "heal":
                self.lan.heal(node.number)
            case other:
                raise NotImplementedError(other)

    def perform(self, step: Step) -> None:
        if unknown := set(step) - KEYS:
            raise NotImplementedError(unknown)
        if step["do"] == "operator" and "nodes" not in step:
            action = stacks.ACTIONS[step["action"]]
            self.aside(lambda: self.note("operator", action(self.nodes)))
        elif step["do"] == "cut" and "link" in step:
            self.lan.links.add(frozenset(map(number, step["link"])))
        else:
            names = step.get("nodes", [node.name for node in self.nodes])
            for node in (self.nodes[number(name) - 1] for name in names):
                if "process" in step:
                    self.on_process(step["do"], node, step["process"])
                else:
                    self.on_node(step, node)

    def apply(self, episode: list[Step]) -> None:
        for at, group in itertools.groupby(episode, lambda step: step["at"]):
            self.supervise_until(at)
            steps = list(group)
            for step in steps:
                text = " ".join(str(value) for key, value in step.items() if key != "at")
                try:
                    self.perform(step)
                    self.note("done", text)
                except Exception as error:
                    self.note("failed", f"{text}: {error!r}")
            if any(step["do"] in ("cut", "heal") for step in steps):
                self.lan.apply()
            if (late := time.monotonic() - self.origin - at) > 0.5:
                self.note("late", f"by {late:.1f} s")

    def run(self, script: Path) -> None:
        episodes, until = schedule.read(script)
        for node in self.nodes:
            node.boot()
        forming = self.pool.submit(self.form)
        self.supervise(forming.done)
        forming.result()
        self.origin, epoch = time.monotonic(), time.time()
        self.note("begin", datetime.fromtimestamp(epoch, UTC).isoformat())
        writing = self.pool.submit(run_clients, self.clients, self.origin, until)
        try:
            for count, episode in enumerate(episodes, 1):
                self.supervise_until(episode[0]["at"] - CHECK_AHEAD)
                self.aside(partial(self.check, f"before episode {count}"))
                self.apply(episode)
            self.supervise_until(until - CHECK_AHEAD)
            self.aside(partial(self.check, "at the end"))
            self.supervise(writing.done)
            writing.result()
        finally:
            self.write(epoch, min(until, time.monotonic() - self.origin))

    def write(self, epoch: float, until: float) -> None:
        outages, totals = [], []
        for client in self.clients:
            key, results = (*self.key, client.system, client.kind), list(client.results)
            outages += [(*key, f"{a:.2f}", f"{b:.2f}") for a, b in client.outages(until)]
            failures = sum(bool(error) for _, error in results)
            totals.append((*key, f"{until:.1f}", len(results), failures, f"{client.late:.3f}"))
            log = [
                (datetime.fromtimestamp(epoch + at, UTC).isoformat(timespec="milliseconds"), error)
                for at, error in results
            ]
            name = f"{client.system}-{client.kind}.csv"
            write_csv(self.out / name, "time,success", ((at, int(not error)) for at, error in log))
            write_csv(self.out / "logs" / name, "time,error", (row for row in log if row[1]))
        write_csv(self.out / "outages.csv", "design,part,system,client,start_s,end_s", outages)
        header = "design,part,system,client,length_s,requests,failures,late_s"
        write_csv(self.out / "clients.csv", header, totals)
        events = [(*self.key, f"{at - self.origin:.2f}", *rest) for at, *rest in self.events]
        write_csv(self.out / "events.csv", "design,part,at_s,event,detail", events)
