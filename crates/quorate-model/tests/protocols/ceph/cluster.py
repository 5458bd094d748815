"""A real Ceph cluster in network namespaces, and a client that writes to every placement group."""

import base64
import contextlib
import itertools
import json
import os
import re
import signal
import socket
import struct
import subprocess
import threading
import time
import uuid
from datetime import datetime
from pathlib import Path
from typing import Any

import rados  # type: ignore[import-not-found]
from experiments import Action, Experiment
from network import CLIENT, Network, run, wait

MONITORS = (1, 2, 3)
POOL = "lab"
# None of these is a timer of the protocol.
BASE = {
    "mon_host": " ".join(f"v2:10.0.0.{n}:3300" for n in MONITORS),
    "public_network": "10.0.0.0/24",
    "ms_bind_msgr1": "false",
    "ms_async_op_threads": "1",
    "log_to_stderr": "false",
    "mon_cluster_log_file": "/dev/null",
    "osd_pool_default_pg_autoscale_mode": "off",
    "osd_op_num_shards": "1",
    "osd_objectstore": "bluestore",
    "bluestore_block_size": str(2**31),
    "bluestore_fsck_on_mkfs": "false",
    "bluestore_rocksdb_cf": "false",
    "bluestore_cache_trim_interval": "1",
}
SIGNALS = {
    "kill_osd": (signal.SIGKILL, "ceph-osd"),
    "stop_osd": (signal.SIGTERM, "ceph-osd"),
    "freeze_osd": (signal.SIGSTOP, "ceph-osd"),
    "thaw_osd": (signal.SIGCONT, "ceph-osd"),
    "kill_monitor": (signal.SIGKILL, "ceph-mon"),
    "freeze_monitor": (signal.SIGSTOP, "ceph-mon"),
    "thaw_monitor": (signal.SIGCONT, "ceph-mon"),
}


def seconds(stamp: str) -> float:
    return datetime.fromisoformat(stamp).timestamp()


def key(entity: str, **capabilities: str) -> str:
    secret = base64.b64encode(struct.pack("<HIIH", 1, 0, 0, 16) + os.urandom(16)).decode()
    lines = [f'caps {service} = "{allowed}"' for service, allowed in capabilities.items()]
    return "\n".join([f"[{entity}]", f"key = {secret}", *lines, ""])


class Cluster(Network):
    """Times are those of the wall clock, because Ceph stamps its maps and logs with it."""

    def __init__(self, name: str, folder: Path, experiment: Experiment) -> None:
        super().__init__(name, folder)
        self.experiment = experiment
        self.hosts = range(1, experiment.hosts + 1)
        # The host of each OSD.
        self.osds = [host for host in self.hosts for _ in range(experiment.osds)]
        self.unplugged: set[int] = set()
        # Each write that took a second or more, and by object the start of each open one.
        self.slow: list[tuple[float, float]] = []
        self.open: dict[str, float] = {}
        self.errors: list[int] = []
        self.configure()
        for host in self.hosts:
            self.reconnect(host)
        for host in MONITORS:
            self.tool(f"ceph-mon --mkfs -i {host} --monmap {folder}/monmap")
            self.start_monitor(host)
        self.client = self.connect()
        for osd in range(len(self.osds)):
            identity = str(uuid.uuid4())
            self.ask("osd new", uuid=identity, id=osd)
            (folder / f"osd.{osd}").mkdir()
            self.tool(f"ceph-osd --mkfs --no-mon-config -i {osd} --osd-uuid {identity}")
        for host in self.hosts:
            self.start_osd(host)
        assert wait(lambda: self.ask("osd stat")["num_up_osds"] == len(self.osds), 90), "no OSDs"
        self.ask("osd pool create", pool=POOL, pg_num=experiment.groups)
        if experiment.noout:
            self.ask("osd set", key="noout")
        assert wait(self.clean_since, 90), "the pool does not become clean"
        assert len(self.ask("quorum_status")["quorum"]) == len(MONITORS), "a monitor is missing"
        self.pool = self.client.open_ioctx(POOL)
        for number in range(experiment.filling):
            self.pool.write_full(f"filling{number}", bytes(2**18))
        threading.Thread(target=self.write, args=(self.objects(),), daemon=True).start()

    def configure(self) -> None:
        folder, fsid = self.folder, uuid.uuid4()
        settings = BASE | {
            "fsid": fsid,
            "keyring": folder / "keyring",
            "run_dir": folder,
            "crash_dir": folder,
            "admin_socket": folder / "$name.asok",
            "log_file": folder / "$name.log",
            "mon_data": folder / "$name",
            "osd_data": folder / "$name",
            "osd_pool_default_size": self.experiment.size,
            "osd_pool_default_min_size": self.experiment.min_size,
            **self.experiment.settings,
        }
        lines = ["[global]", *(f"{option} = {value}" for option, value in settings.items())]
        keys = [key("mon.", mon="allow *"), key("client.admin", mon="allow *", osd="allow *")]
        for osd, host in enumerate(self.osds):
            lines += [f"[osd.{osd}]", f"crush_location = root=default host=host{host}"]
            keys.append(key(f"osd.{osd}", mon="allow profile osd", osd="allow *"))
        (folder / "ceph.conf").write_text("\n".join([*lines, ""]))
        (folder / "keyring").write_text("".join(keys))
        members = " ".join(f"--addv {n} [v2:10.0.0.{n}:3300]" for n in MONITORS)
        self.tool(f"monmaptool --create --fsid {fsid} {members} {folder}/monmap")

    def tool(self, line: str) -> None:
        words = [*line.split(), "-c", f"{self.folder}/ceph.conf"]
        done = subprocess.run(words, capture_output=True, text=True)
        assert done.returncode == 0, f"{line}: {done.stderr}"

    def connect(self) -> Any:
        client = rados.Rados(conffile=f"{self.folder}/ceph.conf", conf={"admin_socket": ""})
        client.connect()
        return client

    def ask(self, prefix: str, **arguments: object) -> Any:
        command = json.dumps({"prefix": prefix, "format": "json", **arguments})
        status, answer, message = self.client.mon_command(command, b"")
        assert status == 0, f"{prefix}: {message}"
        return json.loads(answer) if answer.strip() else None

    def ask_osd(self, osd: int, prefix: str, **arguments: object) -> Any:
        """Uses the admin socket, which needs neither a manager nor a quorum."""
        with contextlib.suppress(OSError, ValueError), socket.socket(socket.AF_UNIX) as line:
            line.settimeout(2)
            line.connect(f"{self.folder}/osd.{osd}.asok")
            line.sendall(json.dumps({"prefix": prefix, **arguments}).encode() + b"\0")
            with line.makefile("rb") as answer:
                return json.loads(answer.read(int.from_bytes(answer.read(4))))
        return None

    def start(self, host: int, program: str, identity: int) -> None:
        line = f"ip netns exec {self.name}{host} {program} -f -i {identity}"
        with (self.folder / "daemons.log").open("a") as log:
            subprocess.Popen([*line.split(), "-c", self.folder / "ceph.conf"], stderr=log)

    def start_monitor(self, host: int) -> None:
        if host in MONITORS and not self.processes(host, "ceph-mon"):
            self.start(host, "ceph-mon", host)

    def start_osd(self, host: int) -> None:
        if not self.processes(host, "ceph-osd"):
            for osd in (osd for osd, home in enumerate(self.osds) if home == host):
                self.start(host, "ceph-osd", osd)

    def act(self, action: Action, host: int) -> None:
        if action in SIGNALS:
            self.send(host, *SIGNALS[action])
        if action == "kill_one_osd":
            os.kill(self.processes(host, "ceph-osd")[0], signal.SIGKILL)
        if action in ("isolate", "power_off"):
            run(f"ip link set port{host} nomaster")
            self.unplugged.add(host)
        if action == "power_off":
            self.send(host, signal.SIGKILL)
        if action in ("reconnect", "power_on"):
            self.reconnect(host)
            self.unplugged.discard(host)
        if action in ("start_monitor", "power_on"):
            self.start_monitor(host)
        if action in ("start_osd", "power_on"):
            self.start_osd(host)

    def objects(self) -> list[str]:
        """One name for each placement group."""
        found: dict[str, str] = {}
        names = (f"probe{number}" for number in itertools.count())
        while len(found) < self.experiment.groups:
            name = next(names)
            found.setdefault(self.ask("osd map", pool=POOL, object=name)["pgid"], name)
        return list(found.values())

    def write(self, names: list[str]) -> None:
        def begin(name: str) -> None:
            def done(completion: Any) -> None:
                if completion.get_return_value() < 0:
                    self.errors.append(completion.get_return_value())
                if time.time() - self.open[name] >= 1:
                    self.slow.append((self.open[name], time.time()))
                del self.open[name]

            self.open[name] = time.time()
            self.pool.aio_write_full(name, b"probe", oncomplete=done)

        while True:
            for name in names:
                if name not in self.open:
                    begin(name)
            time.sleep(0.5)

    def stalls(self, since: float, until: float) -> list[tuple[float, float]]:
        """The periods in which a write to at least one placement group was blocked."""
        waiting = [(began, until) for began in list(self.open.values()) if until - began >= 1]
        merged: list[tuple[float, float]] = []
        for began, ended in sorted(waiting + self.slow):
            if merged and began <= merged[-1][1]:
                merged[-1] = (merged[-1][0], max(ended, merged[-1][1]))
            else:
                merged.append((began, ended))
        return [(max(a, since), min(b, until)) for a, b in merged if b > since and a < until]

    def groups(self) -> list[Any]:
        """What the primary of each placement group says; None where no reachable OSD is one."""
        alive = [
            osd
            for osd, host in enumerate(self.osds)
            if host not in self.unplugged and self.ask_osd(osd, "status")
        ]
        found = []
        for group in range(self.experiment.groups):
            answers = (self.ask_osd(osd, "pg", pgid=f"1.{group:x}", cmd="query") for osd in alive)
            found.append(next((a for a in answers if isinstance(a, dict) and "state" in a), None))
        return found

    def clean_since(self) -> float | None:
        groups = self.groups()
        if all(group and group["state"] == "active+clean" for group in groups):
            return max(seconds(group["info"]["stats"]["last_change"]) for group in groups)
        return None

    def usage(self) -> dict[int, float]:
        counters = {osd: self.ask_osd(osd, "perf dump") for osd in range(len(self.osds))}
        return {
            osd: round(found["osd"]["stat_bytes_used"] / found["osd"]["stat_bytes"], 3)
            for osd, found in counters.items()
            if found
        }

    def sessions(self) -> dict[int, list[int]]:
        """The monitors to which the OSDs of each host, and the client, are connected."""
        found = {}
        for host in (*self.hosts, CLIENT):
            lines = run(f"ip netns exec {self.name}{host} ss -Htnp dport = :3300").splitlines()
            ours = "\n".join(line for line in lines if "ceph-mon" not in line)
            found[host] = [int(n) for n in re.findall(r"10\.0\.0\.(\d):3300", ours)]
        return found

    def elections(self) -> list[tuple[float, str]]:
        """When each election was won, and the members of its quorum."""
        logs = "".join((self.folder / f"mon.{n}.log").read_text() for n in MONITORS)
        won = re.findall(r"^(\S+) .*log \[INF\] : .* is new leader, mons (\S+) in", logs, re.M)
        return sorted((seconds(stamp), members) for stamp, members in won)

    def changes(self, first: int) -> list[tuple[float, str, int]]:
        """Every change of an OSD's state after an epoch. Restores the quorum to read the maps."""
        for host in MONITORS:
            self.send(host, signal.SIGCONT, "ceph-mon")
        if (
            sum(n not in self.unplugged and bool(self.processes(n, "ceph-mon")) for n in MONITORS)
            < 2
        ):
            for host in MONITORS:
                self.act("power_on", host)
        # The old connection may be waiting for a monitor that is gone.
        self.writer, self.client = self.client, self.connect()
        last = self.ask("osd stat")["epoch"]
        maps = [self.ask("osd dump", epoch=epoch) for epoch in range(first, last + 1)]
        found = []
        for before, after in itertools.pairwise(maps):
            at = seconds(after["modified"])
            for old, new in zip(before["osds"], after["osds"], strict=True):
                for flag, words in (("up", ("down", "up")), ("in", ("out", "in"))):
                    if old[flag] != new[flag]:
                        found.append((at, words[new[flag]], new["osd"]))
                gained = set(new["state"]) - set(old["state"])
                found += [(at, state, new["osd"]) for state in gained if "full" in state]
        return found
