"""Stalls a disk under GlusterFS or Redis, or stops PostgreSQL under Patroni. See README.md.

As root: export PYTHONPATH=../../../../../tests/support:../daemons
Then: python3 hangs.py SYSTEM SETUP EXPERIMENT SECONDS FILE.csv
If LOGS names a folder, the daemons' logs are copied there.
"""

import contextlib
import functools
import http.client
import itertools
import multiprocessing
import os
import random
import re
import signal
import socket
import subprocess
import sys
import time
from collections.abc import Callable, Iterator
from datetime import UTC, datetime
from pathlib import Path

from cluster import Hosts
from faults import mount_disk, mount_nested_disk, prepare, stalled
from measure import append
from network import CLIENT, NODES, in_namespaces, run, wait
from repmgr import query
from systems import EPOCH, STAMP, Patroni, package_version
from trial import keep_logs, leadership

Row = dict[str, object]
# Seconds for which the probes go on after the repair.
AFTERMATH = 20


class Probes:
    """Each repeats a request, one at a time.

    They are processes: a driver with a file open on a hung FUSE mount could not start the
    command that repairs the disk, because the child waits as it closes that file.
    """

    def __init__(self, folder: Path, **requests: Callable[[], object]) -> None:
        self.files = {name: folder / f"{name}.probe" for name in requests}
        for name, request in requests.items():
            self.files[name].touch()
            multiprocessing.Process(target=self.repeat, args=(name, request), daemon=True).start()
        time.sleep(random.uniform(5, 15))
        assert all(map(self.successes, requests)), "a probe fails before the fault"

    def repeat(self, name: str, request: Callable[[], object]) -> None:
        with self.files[name].open("w", buffering=1) as file:
            while True:
                with contextlib.suppress(OSError):
                    if request():
                        print(time.monotonic(), file=file)
                time.sleep(0.25)

    def successes(self, name: str) -> list[float]:
        return [float(line) for line in self.files[name].read_text().split()]

    def gaps(self, began: float) -> Row:
        """The start and the end of each probe's longest gap, if that exceeds 2 s."""
        row: Row = {}
        now = time.monotonic() - began
        for name in self.files:
            times = [0.0, *(at - began for at in self.successes(name) if at > began), now]
            start, end = max(itertools.pairwise(times), key=lambda gap: gap[1] - gap[0])
            row[f"{name}_stopped_s"] = start if end - start > 2 else ""
            row[f"{name}_resumed_s"] = end if end - start > 2 and end != now else ""
        return row


def mount(folder: Path, experiment: str) -> Path:
    """Returns what the experiment freezes."""
    if experiment.endswith("device_stalled"):
        return mount_nested_disk(folder)
    mount_disk(folder)
    return folder


def first_logged(text: str, pattern: str, began: float) -> object:
    """When the pattern first occurs after the fault, in a log of GlusterFS or Redis."""
    times = []
    for line in text.splitlines():
        if not re.search(pattern, line):
            continue
        if stamp := STAMP.search(line):
            at = datetime.fromisoformat(stamp[0])
        else:
            at = datetime.strptime(" ".join(line.split()[1:5]), "%d %b %Y %H:%M:%S.%f")
        times.append(at.replace(tzinfo=UTC).timestamp() - EPOCH - began)
    return min((at for at in times if at > 0), default="")


def gluster(name: str, folder: Path, setup: str, experiment: str, seconds: float) -> Row:
    hosts = Hosts(name, folder)
    prepare(hosts)
    victim = random.choice(NODES)
    disks = {node: mount(hosts.home(node) / "data", experiment) for node in NODES}
    for node in NODES:
        home = hosts.home(node)
        (home / "logs").mkdir()
        private = "mount -t tmpfs none /run && mount -t tmpfs none /var/lib/glusterd"
        line = f"{private} && mount --bind {home}/logs /var/log/glusterfs && exec glusterd -N"
        daemon = hosts.spawn(node, ["sh", "-c", line])
    command = f"nsenter -t {daemon.pid} -m -n gluster --mode=script"
    bricks = " ".join(f"10.0.0.{node}:{hosts.home(node)}/data/brick" for node in NODES)
    time.sleep(5)
    for step in (
        "peer probe 10.0.0.1",
        "peer probe 10.0.0.2",
        f"volume create v replica 3 {bricks}",
        "volume start v",
    ):
        assert wait(functools.partial(run, f"{command} {step}"), 60), step
    volume, log = folder / "volume", hosts.home(CLIENT) / "log"
    volume.mkdir()
    time.sleep(5)
    subprocess.Popen(f"glusterfs -N -s 10.0.0.3 --volfile-id v -l {log} {volume}".split())
    assert wait(volume.is_mount, 30), "the volume is not mounted"
    # A create locks its directory in the client's kernel, which would hold up the other probes.
    for directory in ("old", "new"):
        (volume / directory).mkdir()
    # The brick that serves a read depends on the file. These are too large for quick-read.
    files = [volume / f"old/{number}" for number in range(9)]
    for file in files:
        file.write_bytes(bytes(100_000))
    turns = itertools.cycle(files)
    descriptor = functools.cache(lambda file: os.open(file, os.O_CREAT | os.O_RDWR))

    def write() -> bool:
        os.pwrite(descriptor(volume / "written"), bytes(512), 0)
        os.fsync(descriptor(volume / "written"))
        return True

    def read_open() -> bytes:
        opened = descriptor(next(turns))
        os.posix_fadvise(opened, 0, 0, os.POSIX_FADV_DONTNEED)
        return os.pread(opened, 4096, 0)

    probes = Probes(
        folder,
        write=write,
        create=lambda: (volume / f"new/{time.monotonic()}").write_bytes(b"x"),
        read=lambda: next(turns).read_bytes(),
        read_open=read_open,
    )
    time.sleep(random.uniform(0, 30))  # any phase of the health check
    assert all(hosts.processes(node, "glusterfsd") for node in NODES), "a brick is missing"
    with stalled(disks[victim]):
        began = time.monotonic()
        time.sleep(seconds)
    time.sleep(AFTERMATH)
    brick = "".join(file.read_text() for file in hosts.home(victim).glob("logs/bricks/*.log"))
    (hosts.home(victim) / "log").write_text(brick)
    return {
        "brick": victim,
        **probes.gaps(began),
        "health_check_failed_s": first_logged(brick, "health-check failed", began),
        "ping_timeout_s": first_logged(log.read_text(), "has not responded in the last", began),
        "disconnected_s": first_logged(log.read_text(), "disconnected from", began),
        "bailed_out_s": first_logged(log.read_text(), "bailing out", began),
        "brick_runs": bool(hosts.processes(victim, "glusterfsd")),
    }


def tell(node: int, command: str, port: int = 6379) -> str:
    """The start of Redis's reply, on a new connection."""
    with socket.create_connection((f"10.0.0.{node}", port), 1) as link:
        link.sendall(f"{command}\r\n".encode())
        return link.recv(65536).decode()


def redis(name: str, folder: Path, setup: str, experiment: str, seconds: float) -> Row:
    hosts = Hosts(name, folder)
    prepare(hosts)
    victim = 1 if experiment.startswith("master") else 2
    disk = mount(hosts.home(victim) / "data", experiment)
    persistence = "" if setup == "rdb" else f"--appendonly yes --appendfsync {setup}"
    for node in NODES:
        data = hosts.home(node) / "data"
        data.mkdir(exist_ok=True)
        role = "" if node == 1 else "--replicaof 10.0.0.1 6379"
        options = f"--protected-mode no --dir {data} {persistence} {role}"
        hosts.spawn(node, f"env TZ=UTC redis-server {options}".split())
    assert wait(lambda: tell(1, "info replication").count("state=online") == 2, 60), "no replicas"
    for node in NODES:
        file = hosts.home(node) / "data/sentinel.conf"
        file.write_text(
            "sentinel monitor m 10.0.0.1 6379 2\nsentinel down-after-milliseconds m 5000\n"
        )
        hosts.spawn(node, f"env TZ=UTC redis-server {file} --sentinel".split())
    whole = "slaves=2,sentinels=3"
    assert wait(lambda: all(whole in tell(n, "info sentinel", 26379) for n in NODES), 60)

    def write() -> bool:
        """Node 3 has a healthy disk, and so its Sentinel always answers."""
        master = re.findall(r"address=10\.0\.0\.(\d)", tell(3, "info sentinel", 26379))
        return tell(int(master[0]), "incr n").startswith(":")

    probes = Probes(folder, write=write, read=lambda: tell(victim, "get n").startswith("$"))
    with stalled(disk):
        began = time.monotonic()
        time.sleep(5)
        if setup == "rdb":
            # The default save points are further apart than a trial is long.
            tell(victim, "bgsave")
        time.sleep(seconds - 5)
    time.sleep(AFTERMATH)
    logs = "".join((hosts.home(node) / "log").read_text() for node in NODES)
    return {
        **probes.gaps(began),
        "sdown_s": first_logged(logs, rf"\+sdown (master m|slave \S+) 10.0.0.{victim} ", began),
        "promoted_s": first_logged(logs, "MASTER MODE enabled", began),
        "slow_fsync_s": first_logged(logs, "fsync is taking too long", began),
    }


@contextlib.contextmanager
def stopped(pids: list[int]) -> Iterator[None]:
    def send(what: int) -> None:
        for pid in pids:
            with contextlib.suppress(ProcessLookupError):
                os.kill(pid, what)

    try:
        send(signal.SIGSTOP)
        yield
    finally:
        send(signal.SIGCONT)


def patroni(name: str, folder: Path, setup: str, experiment: str, seconds: float) -> Row:
    system = Patroni(name, folder, setup)
    prepare(system)
    system.launch()
    insert = "insert into t values (-1)"

    @functools.cache
    def connection() -> socket.socket:
        link = system.dial(1)
        system.greet(link)
        link.settimeout(None)
        return link

    def status() -> int:
        with contextlib.closing(http.client.HTTPConnection("10.0.0.1", 8008, timeout=2)) as link:
            link.request("GET", "/primary")
            reply = link.getresponse()
            reply.read()
            return reply.status

    def is_primary() -> bool:
        # As often as a router checks: each request that hangs takes a thread of Patroni.
        time.sleep(0.75)
        return status() == 200

    probes = Probes(
        folder,
        open=lambda: query(connection(), insert) is not None,
        new=lambda: system.ask(1, insert) is not None,
        rest=is_primary,
    )
    pids = [int((system.disk(1) / "postmaster.pid").read_text().split()[0])]
    if experiment == "all_stopped":
        pids += system.processes(1, "postgres")
    with stopped(pids):
        began = time.monotonic()
        time.sleep(seconds - 5)
        rows = system.ask(2, "select count(*) from t")
        time.sleep(2)
        grows = system.ask(2, "select count(*) from t") != rows
        answer: object = "timeout"
        with contextlib.suppress(TimeoutError):
            answer = status()
        time.sleep(max(0, began + seconds - time.monotonic()))
    time.sleep(AFTERMATH)
    roles = leadership(system, began, seconds + AFTERMATH, 1)
    return {
        "moved_s": roles["moved_s"],
        "stepped_down_s": roles["stepped_down_s"],
        **probes.gaps(began),
        "rest_status": answer,
        "node2_gets_rows": grows,
    }


DISKS = ("disk_stalled", "device_stalled")
# For each system: its trial, its package, its setups and its experiments.
SYSTEMS = {
    "gluster": (gluster, "glusterfs-server", ["default"], list(DISKS)),
    "redis": (
        redis,
        "redis-server",
        ["rdb", "everysec", "always"],
        [f"{role}_{disk}" for role in ("master", "replica") for disk in DISKS],
    ),
    "patroni": (patroni, "patroni", ["default"], ["postmaster_stopped", "all_stopped"]),
}


def main() -> None:
    known = [(kind, *rest) for kind, s in SYSTEMS.items() for rest in itertools.product(*s[2:])]
    if len(sys.argv) not in (6, 8) or tuple(sys.argv[1:4]) not in known:
        sys.exit("\n".join([str(__doc__), *map(" ".join, known)]))
    if len(sys.argv) == 6:
        os.setpriority(os.PRIO_PROCESS, 0, -15)
        in_namespaces()
        return
    kind, setup, experiment, seconds, output, name, folder = sys.argv[1:]
    trial, package, _, _ = SYSTEMS[kind]
    key = {"system": kind, "version": package_version(package), "setup": setup}
    key |= {"experiment": experiment, "fault_s": seconds}
    try:
        row = trial(name, Path(folder), setup, experiment, float(seconds))
        append(Path(output), key, row, ",".join([*key, "trial", *row]))
    finally:
        keep_logs(Path(folder), f"{kind}-{setup}-{experiment}-{name}")


if __name__ == "__main__":
    main()
