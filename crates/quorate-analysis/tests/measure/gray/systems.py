"""The three systems. Roles are read from logs, which no fault affects."""

import contextlib
import json
import math
import re
import runpy
import threading
import time
from abc import ABC, abstractmethod
from datetime import UTC, datetime
from pathlib import Path

from cluster import Client, Cluster, Hosts
from etcd import Etcd, key, post
from network import CLIENT, NODES, run, wait
from repmgr import AS_POSTGRES, Repmgr

STAMP = re.compile(r"\d{4}-\d\d-\d\d[T ]\d\d:\d\d:\d\d\.\d+")
# The wall clock minus the monotonic one.
EPOCH = time.time() - time.monotonic()


def package_version(package: str) -> str:
    """Without Debian's epoch and revision."""
    return run(f"dpkg-query -W -f ${{Version}} {package}").split(":")[-1].split("-")[0]


class System(Hosts, ABC):
    nodes: tuple[int, ...]
    # Patterns of the log lines with which a node gains and loses the leading role.
    gains: str
    loses: str
    # Seconds: rest before the fault (up to twice as long), the window for a cut or a stalled disk,
    # that for loss, and how long loss goes on after another node has become leader.
    rest: float
    window: float
    loss_window: float
    aftermath: float

    @abstractmethod
    def version(self) -> str: ...

    @abstractmethod
    def launch(self) -> None:
        """Starts the cluster and its client."""

    def disk(self, node: int) -> Path:
        return self.home(node) / "data"

    def before(self, leader: int, bystander: int) -> None:
        """Starts the system's own probes."""

    def at_repair(self, began: float, leader: int) -> dict[str, object]:
        return {}

    def after_repair(self, began: float) -> dict[str, object]:
        return {}

    def roles(self) -> list[tuple[float, int, bool]]:
        """Each change of a role: when, which node, and whether it leads from then on."""
        changes = []
        for node in self.nodes:
            leads = False
            for line in (self.home(node) / "log").read_text().splitlines():
                change = re.search(self.loses if leads else self.gains, line)
                if change and (stamp := STAMP.search(line)):
                    leads = not leads
                    at = datetime.fromisoformat(stamp[0]).replace(tzinfo=UTC).timestamp()
                    changes.append((at - EPOCH, node, leads))
        return sorted(changes)


def write_steadily(cluster: Cluster) -> None:
    Client(cluster).step = -math.inf


class GrayEtcd(Etcd, System):
    """Setups: `prevote`, `noprevote`, and `idle`, which has pre-vote and no writes."""

    gains, loses = "became leader at", "became follower at"
    rest, window, loss_window, aftermath = 3, 25, 180, 10
    lease_ttl = 10

    def command(self, node: int) -> list[str]:
        more = ["--logger=zap", f"--pre-vote={self.setup != 'noprevote'}"]
        return ["env", "TZ=UTC", *super().command(node), *more]

    def launch(self) -> None:
        self.repair()
        assert wait(self.is_whole, 60), "the cluster does not start"
        if self.setup != "idle":
            write_steadily(self)

    def before(self, leader: int, bystander: int) -> None:
        self.expired: dict[str, float] = {}
        for name, node in (("leader", leader), ("follower", bystander)):
            self.expired[name] = math.inf
            self.ask(node, "lease/grant", {"ID": node, "TTL": self.lease_ttl})
            self.ask(bystander, "kv/put", {"key": key(-node), "lease": node})
            threading.Thread(target=self.renew, args=(node,), daemon=True).start()
            threading.Thread(target=self.guard, args=(name, node, bystander), daemon=True).start()

    def renew(self, node: int) -> None:
        while True:
            with contextlib.suppress(OSError), self.session(node) as link:
                while True:
                    post(link, "lease/keepalive", {"ID": node})
                    time.sleep(self.lease_ttl / 3)
            time.sleep(0.5)

    def guard(self, name: str, lease: int, node: int) -> None:
        with self.session(node, 30) as link:
            while "kvs" in post(link, "kv/range", {"key": key(-lease), "serializable": True}):
                time.sleep(0.5)
        self.expired[name] = time.monotonic()

    def at_repair(self, began: float, leader: int) -> dict[str, object]:
        claims: object = ""
        with contextlib.suppress(OSError), self.session(leader, 0.3) as link:
            status = post(link, "maintenance/status", {})
            claims = status.get("leader") == status["header"]["member_id"]
        return {"old_claims_to_lead": claims}

    def after_repair(self, began: float) -> dict[str, object]:
        time.sleep(4)
        return {f"lease_via_{name}_lost_s": at - began for name, at in self.expired.items()}


class Keepalived(System):
    """The holder of the address leads, and a ping to the address counts as a write."""

    nodes = (1, 2)
    gains, loses = r"\] \d+: eth0 +inet 10.0.0.100", r"Deleted \d+: eth0 +inet 10.0.0.100"
    rest, window, loss_window, aftermath = 7, 60, 600, math.inf

    def __init__(self, name: str, folder: Path, setup: str) -> None:
        super().__init__(name, folder)

    def version(self) -> str:
        return package_version("keepalived")

    def launch(self) -> None:
        for node in self.nodes:
            disk = self.disk(node)
            disk.mkdir(exist_ok=True)
            (disk / "conf").write_text(f"""vrrp_instance lab {{
                interface eth0
                virtual_router_id 1
                priority {101 - node}
                unicast_src_ip 10.0.0.{node}
                unicast_peer {{
                    10.0.0.{3 - node}
                }}
                virtual_ipaddress {{
                    10.0.0.100
                }}
            }}\n""")
            self.spawn(node, ["env", "TZ=UTC", "ip", "-ts", "monitor", "address"])
            self.spawn(node, f"keepalived -nlGP -f {disk}/conf -p {disk}/p -r {disk}/r".split())
            time.sleep(1)
        assert wait(self.roles, 20), "no node takes the address"
        self.spawn(CLIENT, ["ping", "-nD", "-i0.25", "10.0.0.100"])

    def writes(self, since: float, *nodes: int) -> list[float]:
        stamps = re.findall(r"\[(.*)\] 64 bytes", (self.home(CLIENT) / "log").read_text())
        return [at for stamp in stamps if (at := float(stamp) - EPOCH - since) > 0]


class Patroni(Repmgr, System):
    """Takes the SQL client from repmgr's driver. A PostgreSQL that accepts writes leads."""

    gains, loses = "ready to accept connections", r"received \w+ shutdown request"
    rest, window, loss_window, aftermath = 10, 75, 300, 10
    # One etcd with three URLs: Patroni divides its timeout as it does for three members.
    store = tuple(f"10.0.0.{CLIENT}:{port}" for port in (2379, 2381, 2382))

    def version(self) -> str:
        return package_version("patroni")

    def command(self, node: int) -> list[str]:
        protocols = Path(__file__).parents[4] / "quorate-model/tests/protocols"
        driver = runpy.run_path(str(protocols / "patroni/measure.py"))
        self.settings: dict[str, bool] = {}
        config = driver["Cluster"].patroni(self, node)
        config["etcd3"]["hosts"] = self.store
        config["postgresql"]["data_dir"] = str(self.disk(node))
        config["postgresql"]["basebackup"] = {"checkpoint": "fast"}
        config["postgresql"]["parameters"] |= {
            "log_timezone": "UTC",
            # With its own IPC namespace, a killed server leaves no shared memory behind.
            "dynamic_shared_memory_type": "sysv",
        }
        file = self.home(node) / "patroni.yml"
        file.write_text(json.dumps(config))
        run(f"chown -R postgres {self.home(node)}")
        return ["unshare", "--ipc", *AS_POSTGRES, "patroni", str(file)]

    def launch(self) -> None:
        run(f"chown postgres {self.folder}")
        urls = ",".join(f"http://{address}" for address in self.store)
        flags = f"--listen-client-urls={urls} --advertise-client-urls={urls}"
        self.spawn(CLIENT, f"etcd --data-dir={self.disk(CLIENT)} {flags}".split())
        time.sleep(2)
        self.start(1)
        assert wait(lambda: self.ask(1, "create table t (id int)") == [], 90), "no primary"
        for node in NODES:
            self.start(node)
        assert wait(self.is_whole, 90), "the cluster does not start"
        write_steadily(self)

    def is_whole(self) -> bool:
        sql = "select count(*) from pg_stat_replication where application_name like 'n_'"
        return self.ask(1, f"{sql} and state = 'streaming'") == ["2"]

    def at_repair(self, began: float, leader: int) -> dict[str, object]:
        last = [node for _, node, leads in self.roles() if leads][-1]
        if last == leader:
            return {"lost_writes": ""}
        written = {number for _, _, number in list(self.acknowledged)}
        kept = set(map(int, self.ask(last, "select id from t") or []))
        return {"lost_writes": len(written - kept)}
