"""repmgr with `failover=automatic`: a write is an insert.

Setups: `default` (a primary and two standbys), `witness` (the third node is a witness).
"""

import shutil
import signal
import socket
import struct
import time

from cluster import Cluster, receive
from network import run, wait

AS_POSTGRES = ["setpriv", "--reuid=postgres", "--regid=postgres", "--clear-groups"]
POSTGRESQL = """
listen_addresses = '*'
port = 5432
unix_socket_directories = ''
shared_buffers = 8MB
dynamic_shared_memory_type = mmap
max_connections = 30
wal_keep_size = 16MB
shared_preload_libraries = 'repmgr'
"""


def answer(link: socket.socket) -> list[str] | None:
    """The first column of the rows, or None after an error."""
    rows, failed = [], False
    while True:
        kind, size = struct.unpack(">cI", receive(link, 5))
        body = receive(link, size - 4)
        failed |= kind == b"E"
        if kind == b"D":
            rows.append(body[6:].decode())
        if kind == b"Z":
            return None if failed else rows


def query(link: socket.socket, sql: str) -> list[str] | None:
    link.sendall(b"Q" + struct.pack(">I", len(sql) + 5) + sql.encode() + b"\0")
    return answer(link)


class Repmgr(Cluster):
    port, program = 5432, "postgres"
    # The fast shutdown, which the service's unit asks for.
    stop_signal = signal.SIGINT
    pending = 1
    rest, watch, limit = 4, 85, 120
    # A former primary does not rejoin by itself.
    reusable = False

    def version(self) -> str:
        return run("dpkg-query -W -f ${Version} postgresql-15-repmgr").split("-")[0]

    def command(self, node: int) -> list[str]:
        return [*AS_POSTGRES, "postgres", "-D", f"{self.home(node)}/data"]

    def tool(self, node: int, line: str) -> None:
        failed = self.spawn(node, [*AS_POSTGRES, *line.split()]).wait()
        assert not failed, (self.home(node) / "log").read_text()

    def ask(self, node: int, sql: str) -> list[str] | None:
        with self.session(node) as link:
            return query(link, sql)

    def configure(self, node: int) -> str:
        home = self.home(node)
        shutil.chown(home, "postgres")
        file = home / "repmgr.conf"
        settings = {
            "node_id": node,
            "node_name": f"n{node}",
            "conninfo": f"host=10.0.0.{node} user=postgres dbname=postgres connect_timeout=2",
            "data_directory": home / "data",
            "pg_bindir": "/usr/lib/postgresql/15/bin",
            "failover": "automatic",
            "promote_command": f"repmgr standby promote -f {file}",
            "follow_command": f"repmgr standby follow -f {file} --upstream-node-id=%n",
        }
        file.write_text("".join(f"{key}='{value}'\n" for key, value in settings.items()))
        return f"repmgr -f {file}"

    def initialise(self, node: int) -> None:
        data, empty = self.home(node) / "data", self.folder / f"empty{node}"
        if not empty.exists():
            self.tool(node, f"initdb --no-sync --wal-segsize=1 {empty}")
            with (empty / "postgresql.conf").open("a") as file:
                file.write(POSTGRESQL)
            rules = [f"host {db} all 10.0.0.0/24 trust\n" for db in ("all", "replication")]
            (empty / "pg_hba.conf").write_text("".join(rules))
        run(f"cp -a {empty} {data}")

    def form(self) -> None:
        shutil.chown(self.folder, "postgres")
        primary = "-h 10.0.0.1 -U postgres -d postgres"
        for node in self.nodes:
            repmgr = self.configure(node)
            witness = node == 3 and self.has_voter_only()
            if node == 1 or witness:
                self.initialise(node)
            else:
                self.tool(node, f"{repmgr} {primary} standby clone --fast-checkpoint")
            self.start(node)
            assert wait(lambda: self.ask(node, "select 1"), 60)  # noqa: B023
            role = "primary" if node == 1 else f"{primary} witness" if witness else "standby"
            self.tool(node, f"{repmgr} {role} register")
        self.ask(1, "create table t (id int)")
        time.sleep(1)
        for node in self.nodes:
            self.start_repmgrd(node)

    def start_repmgrd(self, node: int) -> None:
        if not self.processes(node, "repmgrd"):
            file = f"{self.home(node)}/repmgr.conf"
            self.spawn(node, [*AS_POSTGRES, "repmgrd", "-f", file, "-d", "false", "--no-pid-file"])

    def boot(self, node: int) -> None:
        super().boot(node)
        wait(lambda: self.ask(node, "select 1"), 60)
        self.start_repmgrd(node)

    def has_voter_only(self) -> bool:
        return self.setup == "witness"

    def greet(self, link: socket.socket) -> None:
        startup = struct.pack(">HH", 3, 0) + b"user\0postgres\0\0"
        link.sendall(struct.pack(">I", len(startup) + 4) + startup)
        answer(link)

    def write(self, link: socket.socket, number: int) -> bool:
        return query(link, f"insert into t values ({number})") is not None

    def kept(self, first: int) -> set[int]:
        return set(map(int, self.ask(self.leader(), "select id from t") or []))

    def leader(self) -> int:
        """The one that was promoted, if the first primary is back."""
        for node in (3, 2, 1):
            try:
                if self.ask(node, "select pg_is_in_recovery() from t limit 1") == ["f"]:
                    return node
            except OSError:
                continue
        raise LookupError

    def is_whole(self) -> bool:
        self.ask(1, "insert into t values (-1)")
        streaming = self.ask(1, "select 1 from pg_stat_replication where state = 'streaming'")
        managed = all(self.processes(n, "repmgrd") for n in self.nodes)
        return managed and len(streaming or []) == 2 - self.has_voter_only()
