"""Measures one trial on a new Ceph cluster; ORIGIN.md says what comes out.

As root: export PYTHONPATH=../../../../../tests/support TMPDIR=/dev/shm
Then: /usr/bin/python3 measure.py EXPERIMENT TRIAL >> measured.csv
The course of the trial goes to standard error, as one line of JSON.
"""

import json
import os
import random
import signal
import sys
import time
from collections import Counter
from pathlib import Path

from cluster import Cluster
from experiments import EXPERIMENTS
from network import in_namespaces

# For building the cluster and for reading its maps afterwards.
SPARE_SECONDS = 300


def sleep_until(moment: float) -> None:
    time.sleep(max(0, moment - time.time()))


def trial(label: str, number: str, name: str, folder: Path) -> None:
    experiment = EXPERIMENTS[label]
    first = experiment.steps[0][0]
    signal.alarm(SPARE_SECONDS + experiment.end - first)
    cluster = Cluster(name, folder, experiment)
    epoch, sessions = cluster.ask("osd stat")["epoch"], cluster.sessions()
    # Every OSD has pinged its peers by then; the fault comes at any phase of the timers.
    struck = time.time() + random.uniform(7, 17)
    zero = struck - first
    sleep_until(struck - 0.5)
    usage = cluster.usage()
    assert not cluster.stalls(struck - 4, time.time()), "writes stall before the fault"
    for second, action, host in experiment.steps:
        sleep_until(zero + second)
        cluster.act(action, host)
    end = zero + experiment.end
    sleep_until(end)
    stalls, clean = cluster.stalls(zero, end), cluster.clean_since()
    course: dict[str, object] = {
        "experiment": label,
        "trial": number,
        "sessions": sessions,
        "stalls": [(round(a - zero, 2), round(b - zero, 2)) for a, b in stalls],
        "errors": Counter(cluster.errors),
        "states": Counter(group["state"] if group else "unknown" for group in cluster.groups()),
        "usage": (usage, cluster.usage()),
        "elections": [(round(at - zero, 2), who) for at, who in cluster.elections() if at > struck],
    }
    changes = [(at - zero, what, osd) for at, what, osd in cluster.changes(epoch) if at < end]
    course["changes"] = [(round(at, 2), what, osd) for at, what, osd in changes]
    times = [
        sum(b - a for a, b in stalls),
        next((at for at, what, _ in changes if what == "down" and at > 0), None),
        next((at for at, what, _ in changes if what == "out" and at > 0), None),
        clean - zero if clean and zero < clean < end else None,
    ]
    cells = ",".join("" if value is None else f"{value:.2f}" for value in times)
    print(f"{label},{experiment.hosts},{number},{cells}", flush=True)
    print(json.dumps(course), file=sys.stderr, flush=True)
    # librados would wait for the writes that are still blocked.
    os._exit(0)


def main() -> None:
    if len(sys.argv) not in (3, 5) or sys.argv[1] not in EXPERIMENTS:
        sys.exit(f"{__doc__}Experiments: {', '.join(EXPERIMENTS)}")
    if len(sys.argv) == 5:
        trial(sys.argv[1], sys.argv[2], sys.argv[3], Path(sys.argv[4]))
    else:
        # An exception lets the namespaces be removed.
        signal.signal(signal.SIGTERM, signal.default_int_handler)
        in_namespaces(tuple(range(1, EXPERIMENTS[sys.argv[1]].hosts + 1)))


if __name__ == "__main__":
    main()
