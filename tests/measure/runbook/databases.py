"""Each database's configuration, client, health check and switchover."""

import contextlib
import json
import re
import shutil
import socket
import threading
import time
from collections.abc import Callable
from pathlib import Path
from typing import Any
from urllib.request import urlopen

import psycopg2  # type: ignore
import redis  # type: ignore
import stacks
from designs import DESIGNS, address, write_config
from network import NODES
from node import Node

# All in seconds.
CONNECT_TIMEOUT, READ_TIMEOUT, SENTINEL_TIMEOUT = 2, 30, 0.5
FAILURES = (psycopg2.Error, redis.RedisError)
MASTER = "mymaster"


def poll(condition: Callable[[], object], what: str, period: float = 0.02) -> None:
    """Like `stacks.expect`, for steps whose delay the client can see."""
    end = time.monotonic() + 50
    while not condition():
        if time.monotonic() > end:
            raise TimeoutError(what)
        time.sleep(period)


def configure(design: str, data: Path) -> None:
    """The soak test's files, without those of packages that need not be installed."""
    write_config(DESIGNS[design], data)
    for folder in [*data.glob("*/etc/keepalived"), *data.glob("*/etc/mysql")]:
        shutil.rmtree(folder)


def rest(node: int, path: str, body: bytes | None = None) -> str:
    with urlopen(f"http://{address(node)}:8008/{path}", body, timeout=30) as answer:
        return str(answer.read().decode())


def connect(*nodes: int) -> Any:
    connection = psycopg2.connect(
        host=",".join(map(address, nodes)),
        user="postgres",
        connect_timeout=CONNECT_TIMEOUT,
        target_session_attrs="read-write",
    )
    connection.autocommit = True
    return connection


class Patroni:
    units = ("etcd", "patroni")

    def __init__(self, data: Path) -> None:
        configure("patroni", data)
        self.connection: Any = None

    def form(self, nodes: list[Node]) -> None:
        stacks.form_patroni(nodes)

    def is_healthy(self, nodes: list[Node]) -> bool:
        running = all(rest(n, "health") for n in NODES)
        members = json.loads(rest(2, "cluster"))["members"]
        listed = sum(m["state"] in ("running", "streaming") for m in members) == len(nodes)
        return running and listed and not stacks.patroni_complaints(nodes)

    def write(self, number: int) -> None:
        self.connection = self.connection or connect(*NODES)
        # libpq has no read timeout.
        with socket.fromfd(self.connection.fileno(), socket.AF_INET, socket.SOCK_STREAM) as link:
            timeout = threading.Timer(READ_TIMEOUT, link.shutdown, [socket.SHUT_RDWR])
            timeout.start()
            try:
                self.connection.cursor().execute("INSERT INTO t VALUES (%s)", [number])
            except psycopg2.Error:
                self.connection.close()
                self.connection = None
                raise
            finally:
                timeout.cancel()

    def stored(self) -> set[int]:
        with contextlib.closing(connect(*NODES)) as connection, connection.cursor() as cursor:
            cursor.execute("SELECT id FROM t")
            return {number for (number,) in cursor}

    def has_taken_over(self, node: int) -> bool:
        with contextlib.suppress(OSError, psycopg2.Error):
            rest(node, "primary")
            connect(node).close()
            return True
        return False

    def switch_over(self) -> None:
        def ask() -> None:
            # Patroni answers only at its next poll, by which time it may have been stopped.
            try:
                print(rest(1, "switchover", b'{"leader": "node1"}'))
            except OSError as error:
                print(f"the switchover is not confirmed: {error}")

        threading.Thread(target=ask).start()
        poll(lambda: any(map(self.has_taken_over, (2, 3))), "no replica takes over", 0.1)


def server(node: int, port: int = 6379) -> Any:
    return redis.Redis(address(node), port, socket_timeout=5, decode_responses=True)


class Redis:
    units = ("redis_server", "redis_sentinel")

    def __init__(self, data: Path) -> None:
        configure("three", data)
        for file in data.glob("*/etc/redis/*.conf"):
            # The template leaves these at their defaults.
            file.write_text(re.sub(r".*(appendonly|failover-timeout).*\n", "", file.read_text()))
        timeouts = dict.fromkeys(("socket_timeout", "socket_connect_timeout"), SENTINEL_TIMEOUT)
        sentinels = redis.Sentinel([(address(n), 26379) for n in NODES], sentinel_kwargs=timeouts)
        self.client = sentinels.master_for(
            MASTER, socket_connect_timeout=CONNECT_TIMEOUT, socket_timeout=READ_TIMEOUT
        )

    def form(self, nodes: list[Node]) -> None:
        for node in nodes:
            stacks.start_all(node)

    def is_healthy(self, nodes: list[Node]) -> bool:
        views = [view for n in NODES for view in server(n, 26379).sentinel_slaves(MASTER)]
        seen = [view["flags"] for view in views] == ["slave"] * 2 * len(nodes)
        return seen and not stacks.redis_complaints(nodes)

    def write(self, number: int) -> None:
        self.client.rpush("t", number)

    def stored(self) -> set[int]:
        [master] = [s for s in map(server, NODES) if s.info("replication")["role"] == "master"]
        return set(map(int, master.lrange("t", 0, -1)))

    def switch_over(self) -> None:
        def named() -> str:
            return str(sentinel.sentinel_get_master_addr_by_name(MASTER)[0])

        # Node 1's Sentinel would be stopped before it had reconfigured the other replica.
        old, sentinel = server(1), server(2, 26379)
        old.execute_command("CLIENT", "PAUSE", 60_000, "WRITE")
        sentinel.execute_command("SENTINEL", "FAILOVER", MASTER)
        poll(lambda: named() != address(1), "no replica takes over")
        old.execute_command("REPLICAOF", named(), 6379)
        # Otherwise it would restart as a master.
        old.execute_command("CONFIG", "REWRITE")
        old.execute_command("CLIENT", "KILL", "TYPE", "normal")
        old.execute_command("CLIENT", "UNPAUSE")
