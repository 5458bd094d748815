"""ZooKeeper with the times of Debian's zoo.cfg: a write creates a node. Setup: `default`."""

import socket
import struct

from cluster import Cluster, receive
from network import run

CREATE, CHILDREN = 1, 8


def text(value: str) -> bytes:
    return struct.pack(">i", len(value)) + value.encode()


def exchange(link: socket.socket, message: bytes) -> bytes:
    link.sendall(struct.pack(">i", len(message)) + message)
    return receive(link, struct.unpack(">i", receive(link, 4))[0])


class ZooKeeper(Cluster):
    port, program = 2181, "java"
    rest, watch, limit = 3, 25, 60

    def version(self) -> str:
        return run("dpkg-query -W -f ${Version} zookeeper").split("-")[0]

    def command(self, node: int) -> list[str]:
        home = self.home(node)
        (home / "myid").write_text(str(node))
        settings = ["tickTime=2000", "initLimit=10", "syncLimit=5", f"dataDir={home}"]
        settings += ["clientPort=2181", "admin.enableServer=false", "preAllocSize=1024"]
        settings += [f"server.{n}=10.0.0.{n}:2888:3888" for n in self.nodes]
        (home / "zoo.cfg").write_text("\n".join(settings))
        frugal = ["-Xmx64m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1", "-XX:-UsePerfData"]
        main = "org.apache.zookeeper.server.quorum.QuorumPeerMain"
        return ["java", *frugal, "-cp", "/usr/share/java/zookeeper.jar", main, f"{home}/zoo.cfg"]

    def greet(self, link: socket.socket) -> None:
        exchange(link, struct.pack(">iqiqi16x", 0, 0, 30_000, 0, 16))

    def write(self, link: socket.socket, number: int) -> bool:
        open_to_all = struct.pack(">ii", 1, 31) + text("world") + text("anyone")
        create = text(f"/{number}") + text("") + open_to_all + struct.pack(">i", 0)
        return exchange(link, struct.pack(">ii", 1, CREATE) + create)[12:16] == bytes(4)

    def kept(self, first: int) -> set[int]:
        with self.session(self.leader()) as link:
            names = exchange(link, struct.pack(">ii", 1, CHILDREN) + text("/") + b"\0")
        found, at = set(), 20
        while at < len(names):
            end = at + 4 + int.from_bytes(names[at : at + 4])
            if names[at + 4 : end].isdigit():
                found.add(int(names[at + 4 : end]))
            at = end
        return found

    def mode(self, node: int) -> str:
        try:
            with self.dial(node, 0.5) as link:
                link.sendall(b"srvr")
                return link.makefile().read().partition("Mode: ")[2].partition("\n")[0]
        except OSError:
            return ""

    def leader(self) -> int:
        return next(n for n in self.nodes if self.mode(n) == "leader")

    def is_whole(self) -> bool:
        return sorted(map(self.mode, self.nodes)) == ["follower", "follower", "leader"]
