"""etcd: a write is a put through the JSON gateway. Setups: `prevote`, `noprevote`."""

import base64
import http.client
import json
import socket
from typing import Any

from cluster import Cluster
from network import run


def post(link: socket.socket, path: str, body: object) -> Any:
    data = json.dumps(body)
    head = f"POST /v3/{path} HTTP/1.1\r\nHost: etcd\r\nContent-Length: {len(data)}\r\n\r\n"
    link.sendall((head + data).encode())
    try:
        with http.client.HTTPResponse(link) as answer:
            answer.begin()
            return json.loads(answer.read())
    except (http.client.HTTPException, ValueError) as error:
        raise ConnectionResetError from error


def key(number: int) -> str:
    return base64.b64encode(b"%09d" % number).decode()


class Etcd(Cluster):
    port, program = 2379, "etcd"
    rest, watch, limit = 2, 6, 30

    def version(self) -> str:
        return run("etcd --version").split()[2]

    def command(self, node: int) -> list[str]:
        peer, client = f"http://10.0.0.{node}:2380", f"http://10.0.0.{node}:2379"
        members = ",".join(f"n{n}=http://10.0.0.{n}:2380" for n in self.nodes)
        return [
            "etcd",
            f"--name=n{node}",
            f"--data-dir={self.home(node)}/data",
            f"--listen-peer-urls={peer}",
            f"--initial-advertise-peer-urls={peer}",
            f"--listen-client-urls={client}",
            f"--advertise-client-urls={client}",
            f"--initial-cluster={members}",
            f"--pre-vote={self.setup == 'prevote'}",
        ]

    def ask(self, node: int, path: str, body: object) -> Any:
        with self.session(node) as link:
            return post(link, path, body)

    def write(self, link: socket.socket, number: int) -> bool:
        return "header" in post(link, "kv/put", {"key": key(number)})

    def kept(self, first: int) -> set[int]:
        found = self.ask(self.leader(), "kv/range", {"key": key(first), "range_end": "AA=="})
        return {int(base64.b64decode(pair["key"])) for pair in found["kvs"]}

    def leader(self) -> int:
        terms = {}
        for node in filter(self.listens, self.nodes):
            try:
                status = self.ask(node, "maintenance/status", {})
            except OSError:
                continue
            if status.get("leader") == status["header"]["member_id"]:
                terms[int(status["raftTerm"])] = node
        return terms[max(terms)]

    def is_whole(self) -> bool:
        return all("header" in self.ask(n, "kv/range", {"key": key(0)}) for n in self.nodes)
