"""Stalls of bare TCP connections under loss: a row of CSV for each connection. See README.md.

As root: export PYTHONPATH=../../../../../tests/support:../daemons
Then: python3 tcp.py PERCENT FILE.csv
"""

import os
import socket
import sys
import threading
import time
from pathlib import Path

from cluster import Hosts, receive
from faults import dropping, losses, prepare
from measure import append
from network import in_namespaces

SERVER = ("10.0.0.1", 7000)
MESSAGE = bytes(64)
CONNECTIONS = 32
# Seconds: between messages, of loss, and the shortest wait that is stored.
INTERVAL, WINDOW, STALL = 0.1, 120, 0.35


def serve() -> None:
    def answer(link: socket.socket) -> None:
        link.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        streams = receive(link, 1) == b"s"
        while True:
            if streams:
                time.sleep(INTERVAL)
            else:
                receive(link, len(MESSAGE))
            link.sendall(MESSAGE)

    with socket.create_server(SERVER) as server:
        while True:
            threading.Thread(target=answer, args=(server.accept()[0],)).start()


class Connection(threading.Thread):
    """Notes how long it waits for each message of a stream, or for each reply."""

    def __init__(self, pattern: str) -> None:
        super().__init__(daemon=True)
        self.pattern = pattern
        self.begins: list[float] = []
        self.ends: list[float] = []
        self.start()

    def run(self) -> None:
        link = socket.create_connection(SERVER)
        link.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        link.sendall(self.pattern[0].encode())
        while True:
            if self.pattern == "request":
                time.sleep(INTERVAL)
                link.sendall(MESSAGE)
            self.begins.append(time.monotonic())
            receive(link, len(MESSAGE))
            self.ends.append(time.monotonic())

    def row(self, began: float) -> dict[str, object]:
        end = began + WINDOW
        spans = list(zip(self.begins, [*self.ends, end], strict=False))
        waits = [b - a for a, b in spans if began < b < end]
        return {
            "fault_s": WINDOW,
            "messages": len(waits),
            "unfinished_s": next((end - a for a, b in spans if a < end <= b), 0.0),
            "stalls_s": " ".join(f"{wait:.2f}" for wait in waits if wait > STALL),
        }


def measure(percent: str, output: str, name: str, folder: str) -> None:
    hosts = Hosts(name, Path(folder))
    prepare(hosts)
    path = f"PYTHONPATH={os.pathsep.join(sys.path)}"
    hosts.spawn(1, ["env", path, sys.executable, "-Bc", "import tcp; tcp.serve()"])
    time.sleep(3)
    connections = [Connection(pattern) for pattern in ("stream", "request") * CONNECTIONS]
    time.sleep(3)
    assert all(connection.ends for connection in connections), "the server does not answer"
    with dropping(hosts, losses(f"loss_{percent}", 1, 2)):
        began = time.monotonic()
        time.sleep(WINDOW)
    for connection in connections:
        key, row = {"pattern": connection.pattern, "loss_percent": percent}, connection.row(began)
        append(Path(output), key, row, ",".join([*key, "trial", *row]))


if __name__ == "__main__":
    if len(sys.argv) == 5:
        measure(*sys.argv[1:])
    elif len(sys.argv) == 3 and sys.argv[1].isdigit():
        os.setpriority(os.PRIO_PROCESS, 0, -15)
        in_namespaces()
    else:
        sys.exit(__doc__)
