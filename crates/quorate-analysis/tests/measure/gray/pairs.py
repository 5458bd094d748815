"""Counts how often one of two daemons gives the other up, and prints a row of pairs.csv.

As root: export PYTHONPATH=../../../../../tests/support
Then: python3 pairs.py SYSTEM EXPERIMENT SECONDS
"""

import os
import subprocess
import sys
import time
from pathlib import Path

from faults import dropping, losses, prepare
from network import Network, in_namespaces, run

TIMEOUT_MS = 5000
REDIS = "redis-server --protected-mode no"
# For each system, what the second node logs when it is ready, and when it gives up the first.
MESSAGES = {
    "corosync": ("Members joined: 1", "Members[1]: 2"),
    "redis_sentinel": ("+monitor", "+sdown"),
    "redis_cluster": ("state changed: ok", "state changed: fail"),
}


def corosync(home: Path) -> str:
    nodes = "".join(f"node {{\nnodeid: {n}\nring0_addr: 10.0.0.{n}\n}}\n" for n in (1, 2))
    sections = {
        "totem": "version: 2\ncluster_name: pair",
        "system": f"state_dir: {home}\nsched_rr: no\nmove_to_root_cgroup: no",
        "logging": "to_stderr: yes\nto_syslog: no\nblackbox: off",
        "quorum": "provider: corosync_votequorum",
        "nodelist": nodes,
    }
    (home / "conf").write_text("".join(f"{key} {{\n{body}\n}}\n" for key, body in sections.items()))
    # Each daemon needs its own lock file.
    return f"mount -t tmpfs none /run && exec corosync -f -c {home}/conf"


def command(system: str, node: int, home: Path) -> str:
    if system == "corosync":
        return corosync(home)
    if system == "redis_cluster":
        cluster = f"--cluster-enabled yes --cluster-node-timeout {TIMEOUT_MS}"
        return f"{REDIS} {cluster}"
    (home / "conf").write_text(
        f"sentinel monitor m 10.0.0.1 6379 2\nsentinel down-after-milliseconds m {TIMEOUT_MS}\n"
    )
    return REDIS if node == 1 else "redis-server conf --sentinel"


def trial(system: str, experiment: str, seconds: str, name: str, folder: str) -> None:
    network = Network(name, Path(folder))
    prepare(network)
    for node in (1, 2):
        home = Path(folder, str(node))
        home.mkdir()
        line = f"{command(system, node, home)} >log 2>&1"
        subprocess.Popen(["ip", "netns", "exec", f"{name}{node}", "sh", "-c", line], cwd=home)
    time.sleep(10)
    if system == "redis_cluster":
        run("redis-cli -h 10.0.0.1 cluster addslotsrange 0 8191")
        run("redis-cli -h 10.0.0.2 cluster addslotsrange 8192 16383")
        run("redis-cli -h 10.0.0.2 cluster meet 10.0.0.1 6379")
    time.sleep(20)
    ready, lost = MESSAGES[system]
    log = Path(folder, "2/log")
    before = log.read_text()
    assert ready in before, before
    with dropping(network, losses(experiment, 1, 2)):
        time.sleep(float(seconds))
        events = log.read_text().count(lost) - before.count(lost)
    print(f"{system},{experiment},{seconds},{events}")


if len(sys.argv) == 6:
    trial(*sys.argv[1:])
elif len(sys.argv) == 4 and sys.argv[1] in MESSAGES:
    os.setpriority(os.PRIO_PROCESS, 0, -15)
    in_namespaces()
else:
    sys.exit(f"{__doc__}\nSystems: {', '.join(MESSAGES)}")
