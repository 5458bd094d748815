"""RabbitMQ: a write is a persistent message to a quorum queue, with a publisher confirm.

The setup is the value of `cluster_partition_handling`.
"""

import re
import socket
import struct

from cluster import Cluster, receive
from network import run, wait

METHOD, HEADER, BODY = 1, 2, 3
CONNECTION, CHANNEL, QUEUE, BASIC, CONFIRM = 10, 20, 50, 60, 85
CLOSES = (struct.pack(">HH", CONNECTION, 50), struct.pack(">HH", CHANNEL, 40))
ACK = struct.pack(">HH", BASIC, 80)


def short(text: str) -> bytes:
    return bytes([len(text)]) + text.encode()


def long(data: bytes) -> bytes:
    return struct.pack(">I", len(data)) + data


def frame(kind: int, channel: int, payload: bytes) -> bytes:
    return struct.pack(">BH", kind, channel) + long(payload) + b"\xce"


def method(group: int, number: int, arguments: bytes) -> bytes:
    return frame(METHOD, int(group != CONNECTION), struct.pack(">HH", group, number) + arguments)


def read(link: socket.socket) -> tuple[int, bytes]:
    kind, _, size = struct.unpack(">BHI", receive(link, 7))
    payload = receive(link, size + 1)[:-1]
    if kind == METHOD and payload[:4] in CLOSES:
        raise ConnectionResetError
    return kind, payload


def call(link: socket.socket, frames: bytes) -> bytes:
    link.sendall(frames)
    return read(link)[1]


def declare(link: socket.socket) -> int:
    """Returns the number of messages in the queue."""
    quorum = long(short("x-queue-type") + b"S" + long(b"quorum"))
    return int.from_bytes(
        call(link, method(QUEUE, 10, bytes(2) + short("q") + b"\2" + quorum))[6:10]
    )


class RabbitMQ(Cluster):
    port, program = 5672, "beam.smp"
    # Erlang takes up to 75 s to give up a connection.
    rest, watch, limit = 8, 90, 60
    # A channel sends its unconfirmed messages to the next leader itself.
    patience, pending = 120.0, 1

    def version(self) -> str:
        return run("dpkg-query -W -f ${Version} rabbitmq-server").split("-")[0]

    def command(self, node: int) -> list[str]:
        home = self.home(node)
        settings = [f"cluster_partition_handling = {self.setup}", "loopback_users = none"]
        settings += ["log.console = true", "log.file = false", "raft.wal_max_size_bytes = 8000000"]
        settings += ["cluster_formation.peer_discovery_backend = classic_config"]
        peers = "cluster_formation.classic_config.nodes"
        settings += [f"{peers}.{n} = rabbit@10.0.0.{n}" for n in self.nodes]
        (home / "rabbitmq.conf").write_text("\n".join(settings) + "\n")
        (home / "plugins").write_text("[].")
        frugal = "+S 1:1 +SDcpu 1:1 +SDio 2 +sbwt none +sbwtdcpu none +sbwtdio none"
        return [
            "env",
            f"HOME={home}",
            f"ERL_CRASH_DUMP={home}/dump",
            f"RABBITMQ_NODENAME=rabbit@10.0.0.{node}",
            "RABBITMQ_USE_LONGNAME=true",
            f"RABBITMQ_CONFIG_FILE={home}/rabbitmq.conf",
            f"RABBITMQ_ENABLED_PLUGINS_FILE={home}/plugins",
            f"RABBITMQ_MNESIA_BASE={home}/data",
            f"RABBITMQ_LOG_BASE={home}",
            f"RABBITMQ_SERVER_ADDITIONAL_ERL_ARGS={frugal} -setcookie lab",
            "/usr/lib/rabbitmq/bin/rabbitmq-server",
        ]

    def form(self) -> None:
        for node in self.nodes:
            self.start(node)
            assert wait(lambda: self.listens(node), 180), "RabbitMQ does not start"  # noqa: B023
        with self.session(1, 30) as link:
            declare(link)

    def greet(self, link: socket.socket) -> None:
        call(link, b"AMQP\0\0\x09\x01")
        login = long(b"") + short("PLAIN") + long(b"\0guest\0guest") + short("en_US")
        call(link, method(CONNECTION, 11, login))
        tune = method(CONNECTION, 31, struct.pack(">HIH", 1, 131_072, 0))
        call(link, tune + method(CONNECTION, 40, short("/") + bytes(2)))
        call(link, method(CHANNEL, 10, bytes(1)))
        call(link, method(CONFIRM, 10, bytes(1)))

    def write(self, link: socket.socket, number: int) -> bool:
        publish = method(BASIC, 40, bytes(2) + short("") + short("q") + bytes(1))
        persistent = frame(HEADER, 1, struct.pack(">HHQHB", BASIC, 0, 8, 0x1000, 2))
        return call(link, publish + persistent + frame(BODY, 1, number.to_bytes(8)))[:4] == ACK

    def kept(self, first: int) -> set[int]:
        with self.session(self.leader(), 20) as link:
            count, found = declare(link), list[int]()
            call(link, method(BASIC, 20, bytes(2) + short("q") + short("") + b"\2" + long(b"")))
            while len(found) < count:
                kind, payload = read(link)
                if kind == BODY:
                    found.append(int.from_bytes(payload))
        return set(found)

    def leader(self) -> int:
        # From the logs: the command line tools would take a second of CPU time.
        logs = {n: (self.home(n) / "log").read_text(errors="replace") for n in self.nodes}
        elected = r"queue 'q'.* -> leader in term: (\d+)"
        return max((int(t), n) for n, log in logs.items() for t in re.findall(elected, log))[1]

    def is_whole(self) -> bool:
        for node in self.nodes:
            # One that gave up waiting for its peers has exited.
            self.start(node)
        for node in self.nodes:
            with self.session(node) as link:
                if not self.write(link, next(self.numbers)):
                    return False
        return True
