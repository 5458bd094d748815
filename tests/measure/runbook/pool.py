"""HAProxy's first backend fails under load, and stays so."""

import asyncio
import contextlib
import random
import signal
import sys
import time
from collections.abc import Callable
from functools import partial
from pathlib import Path
from urllib.request import urlopen

from designs import address
from lan import Lan
from node import Node
from sample import Sample
from stacks import expect, start_all

PROXY = 5
# All in seconds.
FAULT, END, TIMEOUT, CHECK_INTERVAL = 20, 70, 2, 2
CONFIG = """\
global
    maxconn 4000
defaults
    mode http
    option redispatch
    retries 3
    timeout connect 1s
    timeout client 50s
    timeout server 50s
listen site
    bind :80
    balance roundrobin
    option httpchk GET /health
"""


async def request(sample: Sample) -> None:
    try:
        async with asyncio.timeout(TIMEOUT):
            reader, writer = await asyncio.open_connection(address(PROXY), 80)
            with contextlib.closing(writer):
                writer.write(b"GET / HTTP/1.1\r\nHost: site\r\nConnection: close\r\n\r\n")
                status = (await reader.readuntil(b"\r\n\r\n")).split()[1]
        sample.record(None if status == b"200" else OSError(status.decode()))
    except (OSError, EOFError) as error:
        sample.record(error)


async def load(rate: float, fault: Callable[[], None]) -> Sample:
    async def reach(at: float) -> None:
        await asyncio.sleep(at - sample.now())
        sample.was_due(at)

    async def fail() -> None:
        await reach(FAULT)
        await asyncio.to_thread(fault)

    sample, due = Sample(), 0.0
    async with asyncio.TaskGroup() as tasks:
        tasks.create_task(fail())
        while (due := due + random.expovariate(rate)) < END:
            await reach(due)
            tasks.create_task(request(sample))
    sample.finish(END, TIMEOUT, failures_count=False)
    return sample


def answers(node: Node) -> bool:
    with urlopen(f"http://{address(node.number)}/health", timeout=TIMEOUT):
        return True


def measure(fault: str, size: int, rate: float, folders: tuple[Path, Path]) -> Sample:
    lan = Lan()
    backends = [Node(n, (), lan, folders, print) for n in range(1, size + 1)]
    proxy = Node(PROXY, ("haproxy",), lan, folders, print)
    servers = "".join(f"    server {n.name} {address(n.number)}:80 check\n" for n in backends)
    (proxy.home / "etc/haproxy").mkdir(parents=True)
    (proxy.home / "etc/haproxy/haproxy.cfg").write_text(CONFIG + servers)
    for node in (*backends, proxy):
        node.home.mkdir(exist_ok=True)
        node.boot()
    # As text, because a node does not see a checkout below /tmp.
    command = [sys.executable, "-c", Path(__file__).with_name("backend.py").read_text()]
    processes = [node.spawn("backend", "root", command) for node in backends]
    for node in backends:
        expect(partial(answers, node), f"{node.name} does not start")
    start_all(proxy)
    proxy.tick()
    expect(partial(answers, proxy), "HAProxy does not start")
    # Every server passes a check first, and the fault comes at a random phase of the checks.
    time.sleep(CHECK_INTERVAL * random.uniform(1, 2))
    freeze = partial(processes[0].send_signal, signal.SIGSTOP)
    return asyncio.run(load(rate, backends[0].power_off if fault == "power" else freeze))
