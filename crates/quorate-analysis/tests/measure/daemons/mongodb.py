"""MongoDB: a write is an insert with the default write concern. MONGOD names the program.

Setups: `pss` (three data nodes), `psa` (two and an arbiter), `single`, `pss_unchained`.
"""

import contextlib
import os
import socket
import struct
from pathlib import Path
from typing import Any

import bson
from cluster import Cluster, receive
from network import run, wait

OP_MSG = 2013
PRIMARY, SECONDARY, ARBITER = 1, 2, 7


def call(link: socket.socket, command: dict[str, object], database: str = "admin") -> Any:
    body = bytes(5) + bson.encode(command | {"$db": database})
    link.sendall(struct.pack("<iiii", 16 + len(body), 1, 0, OP_MSG) + body)
    size = struct.unpack("<i", receive(link, 4))[0]
    return bson.decode(receive(link, size - 4)[17:])


class MongoDB(Cluster):
    port, program = 27017, "mongod"
    rest, watch, limit = 4, 25, 100
    # A write that waits for its majority is answered when it has one.
    patience, pending = 5.0, 3

    def __init__(self, name: str, folder: Path, setup: str) -> None:
        super().__init__(name, folder, setup)
        self.mongod = os.environ.get("MONGOD", "mongod")
        if setup == "single":
            self.nodes = (1,)

    def version(self) -> str:
        return run(self.mongod, "--version").split()[2].lstrip("v")

    def command(self, node: int) -> list[str]:
        return [
            self.mongod,
            "--replSet=lab",
            f"--bind_ip=10.0.0.{node}",
            f"--dbpath={self.home(node)}",
            "--nounixsocket",
            "--oplogSize=50",
            "--wiredTigerCacheSizeGB=0.25",
            "--wiredTigerEngineConfigString=log=(file_max=5MB)",
            "--setParameter=diagnosticDataCollectionEnabled=false",
        ]

    def ask(self, node: int, command: dict[str, object], database: str = "admin") -> Any:
        with self.session(node, 1.0) as link:
            return call(link, command, database)

    def form(self) -> None:
        self.repair()
        members = [
            {"_id": n, "host": f"10.0.0.{n}", "arbiterOnly": self.has_voter_only() and n == 3}
            for n in self.nodes
        ]
        settings = {"chainingAllowed": self.setup != "pss_unchained"}
        config = {"_id": "lab", "members": members, "settings": settings}
        assert wait(lambda: all(map(self.listens, self.nodes)), 120), "mongod does not start"
        with self.session(1, 60) as link:
            answer = call(link, {"replSetInitiate": config})
        assert answer["ok"], answer

    def has_voter_only(self) -> bool:
        return self.setup == "psa"

    def write(self, link: socket.socket, number: int) -> bool:
        answer = call(link, {"insert": "t", "documents": [{"_id": number}]}, "lab")
        return answer.get("n") == 1 and "writeConcernError" not in answer

    def kept(self, first: int) -> set[int]:
        find = {"find": "t", "filter": {"_id": {"$gte": first}}, "batchSize": 100_000}
        return {row["_id"] for row in self.ask(self.leader(), find, "lab")["cursor"]["firstBatch"]}

    def status(self, node: int) -> Any:
        return self.ask(node, {"replSetGetStatus": 1})

    def leader(self) -> int:
        terms = {}
        for node in self.nodes:
            with contextlib.suppress(OSError):
                if (status := self.status(node)).get("myState") == PRIMARY:
                    terms[status["term"]] = node
        return terms[max(terms)]

    def source(self, node: int) -> int:
        host = self.status(node)["syncSourceHost"]
        return int(host.partition(":")[0][-1]) if host else 0

    def is_whole(self) -> bool:
        views = [[m["state"] for m in self.status(n)["members"]] for n in self.nodes]
        states = dict(zip(self.nodes, views[0], strict=True))
        if any(view != views[0] for view in views) or views[0].count(PRIMARY) != 1:
            return False
        # A secondary chooses a source only when another member is ahead of it.
        with self.session(self.leader()) as link:
            self.write(link, next(self.numbers))
        return all(
            state in (PRIMARY, ARBITER) or (state == SECONDARY and self.source(n))
            for n, state in states.items()
        )

    def copying(self, leader: int, followers: list[int]) -> str:
        if len(followers) < 2 or self.has_voter_only():
            return ""
        a, b = followers
        shapes = {
            (leader, leader): "both_from_primary",
            (leader, a): "b_from_a",
            (b, leader): "a_from_b",
        }
        return shapes.get((self.source(a), self.source(b)), "unsettled")
