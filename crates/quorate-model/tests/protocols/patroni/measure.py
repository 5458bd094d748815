"""Measures a real Patroni cluster; ORIGIN.md says what comes out.

As root: export PYTHONPATH=../../../../../tests/support
Then: python3 measure.py EXPERIMENT TRIALS >> patroni.csv
"""

import contextlib
import json
import random
import signal
import subprocess
import threading
import time
import urllib.request
from collections.abc import Callable
from pathlib import Path
from typing import Any

import psycopg2
from network import CLIENT, NODES, Network, longest_gap, measure, run, wait

BALANCER = CLIENT
SETTINGS: dict[str, dict[str, bool]] = {
    "primary_killed": {},
    "patroni_killed": {},
    "primary_frozen": {},
    "power_off": {},
    "power_off_store_leader": {},
    "store_without_quorum": {},
    "partition": {},
    "switchover": {},
    "failsafe_store_without_quorum": {"failsafe_mode": True},
    "synchronous_standby_off": {"synchronous_mode": True},
    "synchronous_partition": {"synchronous_mode": True},
}
HAPROXY = """global
  maxconn 100
  nbthread 1
defaults
  mode tcp
  retries 2
  timeout client 30m
  timeout connect 4s
  timeout server 30m
  timeout check 5s
listen primary
  bind 10.0.0.9:5432
  option httpchk GET /primary
  default-server inter 3s fall 3 rise 2 on-marked-down shutdown-sessions
""" + "".join(f"  server n{n} 10.0.0.{n}:5432 check port 8008\n" for n in NODES)


def ask(node: int, port: int, path: str, body: object = None) -> Any:
    data = None if body is None else json.dumps(body).encode()
    opener = urllib.request.build_opener(urllib.request.ProxyHandler({}))
    with opener.open(f"http://10.0.0.{node}:{port}/{path}", data, timeout=30) as answer:
        text = answer.read()
    return json.loads(text) if text.startswith(b"{") else text


def connect(node: int) -> Any:
    connection = psycopg2.connect(
        host=f"10.0.0.{node}", user="postgres", connect_timeout=2, tcp_user_timeout=2000
    )
    connection.autocommit = True
    return connection


def query(node: int, sql: str) -> list[tuple[Any, ...]]:
    with contextlib.closing(connect(node)) as connection:
        cursor = connection.cursor()
        cursor.execute(sql)
        return cursor.fetchall() if cursor.description else []


class Cluster(Network):
    def __init__(self, name: str, folder: Path, settings: dict[str, bool]) -> None:
        super().__init__(name, folder)
        self.settings = settings
        run("chown postgres", str(folder))
        (folder / "haproxy.cfg").write_text(HAPROXY)
        subprocess.Popen(["haproxy", "-q", "-f", folder / "haproxy.cfg"])
        self.repair()
        table = "create table t (id int)"
        assert wait(lambda: query(BALANCER, table) == [], 300), "the cluster does not start"
        for node in (*NODES, BALANCER):
            threading.Thread(target=self.write, args=(node,), daemon=True).start()

    def write(self, node: int) -> None:
        connection = None
        while True:
            with contextlib.suppress(psycopg2.Error):
                if connection is None or connection.closed:
                    connection = connect(node)
                number = next(self.numbers)
                connection.cursor().execute(f"insert into t values ({number})")
                self.acknowledged.append((time.monotonic(), node, number))
            time.sleep(0.2)

    def start(self, node: int, program: str, flag: str, config: object) -> None:
        if self.processes(node, program):
            return
        file = self.folder / f"{program}{node}.yml"
        file.write_text(json.dumps(config))
        user = "setpriv --reuid postgres --regid postgres --clear-groups"
        line = f"ip netns exec {self.name}{node} {user} {program} {flag} {file}"
        environment = {"PATH": "/usr/lib/postgresql/15/bin:/usr/bin:/usr/sbin"}
        with file.with_suffix(".log").open("a") as log:
            subprocess.Popen(line.split(), stdout=log, stderr=log, env=environment, cwd="/")

    def etcd(self, n: int) -> dict[str, object]:
        peer, client = f"http://10.0.0.{n}:2380", f"http://10.0.0.{n}:2379"
        return {
            "name": f"n{n}",
            "data-dir": f"{self.folder}/etcd{n}",
            "listen-peer-urls": peer,
            "initial-advertise-peer-urls": peer,
            "listen-client-urls": client,
            "advertise-client-urls": client,
            "initial-cluster": ",".join(f"n{m}=http://10.0.0.{m}:2380" for m in NODES),
            "enable-grpc-gateway": True,
            "pre-vote": True,
        }

    def patroni(self, n: int) -> dict[str, object]:
        rest, sql = f"10.0.0.{n}:8008", f"10.0.0.{n}:5432"
        return {
            "scope": "lab",
            "name": f"n{n}",
            "restapi": {"listen": rest, "connect_address": rest},
            "etcd3": {"hosts": [f"10.0.0.{m}:2379" for m in NODES]},
            "watchdog": {"mode": "off"},
            "bootstrap": {
                "dcs": {**self.settings, "postgresql": {"use_pg_rewind": True}},
                "initdb": [{"wal-segsize": "1"}],
            },
            "postgresql": {
                "listen": sql,
                "connect_address": sql,
                "data_dir": f"{self.folder}/data{n}",
                "pgpass": f"{self.folder}/pgpass{n}",
                "pg_hba": [f"host {db} all 10.0.0.0/24 trust" for db in ("all", "replication")],
                "authentication": {
                    "superuser": {"username": "postgres"},
                    "replication": {"username": "replicator"},
                },
                "parameters": {
                    "unix_socket_directories": "",
                    "shared_buffers": "8MB",
                    "log_min_messages": "log",
                },
            },
        }

    def repair(self) -> None:
        for node in NODES:
            self.reconnect(node)
            self.send(node, signal.SIGCONT, "patroni", "postgres")
            self.start(node, "etcd", "--config-file", self.etcd(node))
            self.start(node, "patroni", "", self.patroni(node))

    def standbys(self, where: str) -> list[int]:
        sql = f"select application_name from pg_stat_replication where {where}"
        return [int(name[1]) for (name,) in query(self.primary(), sql)]

    def is_whole(self) -> bool:
        writers = [n for n in NODES if self.writes(time.monotonic() - 1, n)]
        return len(self.standbys("state = 'streaming'")) == 2 and len(writers) == 1

    def lead_store(self, node: int) -> None:
        status = {n: ask(n, 2379, "v3/maintenance/status", {}) for n in NODES}
        ids = {n: status[n]["header"]["member_id"] for n in NODES}
        leader = next(n for n in NODES if ids[n] == status[n]["leader"])
        ask(leader, 2379, "v3/maintenance/transfer-leadership", {"targetID": ids[node]})


def strike(cluster: Cluster, experiment: str, primary: int, others: list[int]) -> None:
    if experiment == "primary_killed":
        cluster.send(primary, signal.SIGKILL, "postgres")
    elif experiment == "patroni_killed":
        cluster.send(primary, signal.SIGKILL, "patroni")
    elif experiment == "primary_frozen":
        cluster.send(primary, signal.SIGSTOP, "patroni", "postgres")
    elif experiment.startswith("power_off"):
        cluster.power_off(primary)
    elif experiment.endswith("store_without_quorum"):
        for node in others:
            cluster.send(node, signal.SIGKILL, "etcd")
    elif experiment.endswith("partition"):
        cluster.isolate(primary)
    elif experiment == "switchover":
        ask(primary, 8008, "switchover", {"leader": f"n{primary}", "candidate": f"n{others[0]}"})
    else:
        cluster.power_off(cluster.standbys("sync_state = 'sync'")[0])


def trial(cluster: Cluster, experiment: str) -> dict[str, object]:
    assert wait(cluster.is_whole, 300), "the cluster is not whole"
    primary = cluster.primary()
    others = random.sample([n for n in NODES if n != primary], 2)
    leads = experiment in ("power_off_store_leader", "synchronous_standby_off")
    cluster.lead_store(primary if leads else others[0])
    # Every loop has run once since; the fault comes at any phase of them.
    time.sleep(random.uniform(12, 22))
    cluster.acknowledged.clear()
    time.sleep(1)
    began = time.monotonic()
    strike(cluster, experiment, primary, others)
    time.sleep(25 if experiment in ("primary_killed", "switchover") else 45)
    if not experiment.endswith("store_without_quorum"):
        wait(lambda: cluster.writes(time.monotonic() - 1, BALANCER), 60)
    repaired = time.monotonic()
    old, new = cluster.writes(began, primary), cluster.writes(began, *others)
    cluster.repair()
    time.sleep(0.5)
    whole = wait(cluster.is_whole, 300)
    found: dict[str, object] = {
        "fault_s": repaired - began,
        "old_last_write_s": max(old, default=0.0),
        "new_first_write_s": min(new, default="never"),
        "whole_again_s": time.monotonic() - repaired if whole else "never",
    }
    wait(lambda: cluster.writes(time.monotonic() - 1, BALANCER), 60)
    time.sleep(1)
    acknowledged = [row for row in cluster.acknowledged if row[1] != BALANCER]
    kept = {number for (number,) in query(cluster.primary(), "select id from t")}
    return found | {
        "write_gap_s": longest_gap(cluster.writes(began, *NODES)),
        "haproxy_gap_s": longest_gap(cluster.writes(began, BALANCER)),
        "write_after_repair_s": min(cluster.writes(repaired, *NODES)),
        "lost_rows": sum(number not in kept for _, _, number in acknowledged),
        "same_primary": cluster.primary() == primary,
    }


def begin(name: str, folder: Path, experiment: str) -> Callable[[], dict[str, object]]:
    cluster = Cluster(name, folder, SETTINGS[experiment])
    return lambda: trial(cluster, experiment)


if __name__ == "__main__":
    measure(begin)
