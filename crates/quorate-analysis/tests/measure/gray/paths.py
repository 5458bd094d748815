"""Breaks one path between two members of Corosync, and appends a row of CSV. See README.md.

As root: export PYTHONPATH=../../../../../tests/support:../daemons
Then: python3 paths.py corosync|watchdog|pacemaker NODES A-B SECONDS FILE.csv
If LOGS names a folder, the daemons' logs are copied there.
"""

import itertools
import os
import random
import re
import sys
import time
from datetime import datetime
from pathlib import Path

from cluster import Hosts
from faults import dropping, prepare
from measure import append
from network import in_namespaces, wait
from systems import EPOCH, package_version
from trial import keep_logs, outages

KINDS = ("corosync", "watchdog", "pacemaker")
AFTERMATH = 25
# Proxmox's seconds: between renewals of a lock, until the watchdog expires, and then to the reset.
ROUND, WATCHDOG, RESET = 10, 60, 10
# The agent leaves a request, and waits until the driver has cut the power.
AGENT = """#!/bin/sh
input=$(cat)
case "$input" in
*action=metadata*) echo '<resource-agent name="fence_lab"><parameters>
    <parameter name="plug"/></parameters><actions><action name="off"/><action name="reboot"/>
    <action name="monitor"/></actions></resource-agent>' ;;
*action=off* | *action=reboot*)
    request=FOLDER/fence-$(hostname)-$(echo "$input" | sed -n 's/^nodename=//p')
    touch "$request"
    while [ -e "$request" ]; do sleep 0.1; done ;;
esac
"""
CIB = """<cib validate-with="pacemaker-3.0" epoch="1" num_updates="0" admin_epoch="0">
<configuration><crm_config/><nodes/><resources>
<primitive id="fence" class="stonith" type="fence_lab"><instance_attributes id="i">
<nvpair id="hosts" name="pcmk_host_list" value="n1 n2 n3 n4"/></instance_attributes></primitive>
</resources><constraints/></configuration><status/></cib>
"""


class Ring(Hosts):
    def __init__(self, name: str, folder: Path, size: int) -> None:
        super().__init__(name, folder)
        self.nodes = tuple(range(1, size + 1))
        # Which node, by which, and when.
        self.fenced: list[tuple[int, int, float]] = []
        self.late = 0.0

    def start(self, node: int, pacemaker: bool) -> None:
        home = self.home(node)
        entry = "node {{\nnodeid: {0}\nname: n{0}\nring0_addr: 10.0.0.{0}\n}}\n"
        sections = {
            "totem": "version: 2\ncluster_name: lab",
            "system": f"state_dir: {home}\nsched_rr: no\nmove_to_root_cgroup: no",
            "logging": "to_stderr: yes\nto_syslog: no\nblackbox: off\ntimestamp: hires",
            "quorum": "provider: corosync_votequorum",
            "nodelist": "".join(map(entry.format, self.nodes)),
        }
        (home / "conf").write_text("".join(f"{k} {{\n{body}\n}}\n" for k, body in sections.items()))
        steps = [
            f"hostname n{node}",
            "mount -t tmpfs none /run",
            "mount -t tmpfs none /dev/shm",
            f"corosync -f -c {home}/conf &",
            "until corosync-cpgtool >/dev/null 2>&1; do sleep 1; done",
        ]
        if pacemaker:
            (home / "cib.xml").write_text(CIB)
            (home / "sbin").mkdir()
            (home / "sbin/fence_lab").write_text(AGENT.replace("FOLDER", str(self.folder)))
            (home / "sbin/fence_lab").chmod(0o755)
            steps += [
                # Pacemaker can panic. It gets neither SysRq nor, below, the right to reboot.
                "[ ! -e /proc/sysrq-trigger ] || mount --bind /dev/null /proc/sysrq-trigger",
                f"mount -t overlay -o lowerdir={home}/sbin:/usr/sbin none /usr/sbin",
                "mount -t tmpfs none /var/lib/pacemaker",
                "mkdir /var/lib/pacemaker/cib",
                f"cp {home}/cib.xml /var/lib/pacemaker/cib",
                "chown -R hacluster:haclient /var/lib/pacemaker",
                "mount -t tmpfs none /var/log/pacemaker",
                f"touch {home}/pacemaker.log /var/log/pacemaker/log",
                f"chmod 666 {home}/pacemaker.log",
                f"mount --bind {home}/pacemaker.log /var/log/pacemaker/log",
                "PCMK_logfile=/var/log/pacemaker/log pacemakerd &",
            ]
        steps.append(f"{sys.executable} {Path(__file__).with_name('cpg.py')} >{home}/cpg.log")
        apart = "unshare --pid --fork --mount-proc --uts setpriv --bounding-set=-sys_boot"
        self.spawn(node, [*apart.split(), "env", "TZ=UTC", "sh", "-ec", "\n".join(steps)])

    def logged(self, node: int, pattern: str, began: float) -> list[tuple[float, str]]:
        """When Corosync logged the pattern, and its group."""
        found = []
        text = (self.home(node) / "log").read_text()
        for stamp, group in re.findall(rf"(?m)^(\w+ +\d+ [\d:.]+) .*{pattern}", text):
            at = datetime.strptime(f"{time.gmtime().tm_year} {stamp} Z", "%Y %b %d %H:%M:%S.%f %z")
            found.append((at.timestamp() - EPOCH - began, group))
        return found

    def memberships(self, node: int, began: float) -> list[tuple[float, str]]:
        """The rings whose services were synchronized: only these reach the clients."""
        found = self.logged(node, r"\[QUORUM\] Members\[\d\]: (.*)", began)
        return [(at, members.replace(" ", "")) for at, members in found]

    def useful(self, node: int, began: float) -> list[float]:
        """When the node got a message of its own back, in a group with a majority."""
        rows = map(str.split, (self.home(node) / "cpg.log").read_text().splitlines())
        return [float(at) - began for at, size in rows if 2 * int(size) > len(self.nodes)]

    def pacemaker(self, node: int) -> str:
        return (self.home(node) / "pacemaker.log").read_text()

    def coordinator(self) -> int:
        """Pacemaker's DC, once it has started the fence device."""
        assert any(re.search("start.* for fence on .*: ok", self.pacemaker(n)) for n in self.nodes)
        states = {
            n: re.findall(r"State transition \w+ -> (\w+)", self.pacemaker(n)) for n in self.nodes
        }
        assert all(seen[-1] in ("S_IDLE", "S_NOT_DC") for seen in states.values())
        return next(node for node, seen in states.items() if seen[-1] == "S_IDLE")

    def watchdog_expires(self, node: int, began: float) -> float:
        """Imitates an LRM of Proxmox: each round waits for a message, then feeds the watchdog."""
        fed, *later = self.useful(node, began)
        for at in later:
            if ROUND <= at - fed < WATCHDOG:
                fed = at
        return fed + WATCHDOG

    def serve_fencing(self, began: float, until: float, watchdog: bool) -> None:
        """A fenced node stays off."""

        def fence(target: int, by: int) -> None:
            if not any(off in (by, target) for off, _, _ in self.fenced):
                self.power_off(target)
                self.fenced.append((target, by, time.monotonic() - began))

        while time.monotonic() < began + until:
            for request in sorted(self.folder.glob("fence-*"), key=os.path.getmtime):
                by, target = map(int, re.findall(r"\d", request.name))
                fence(target, by)
                request.unlink()
            for node in self.nodes if watchdog else ():
                if time.monotonic() - began > self.watchdog_expires(node, began) + RESET:
                    fence(node, node)
            due = time.monotonic() + 0.25
            time.sleep(0.25)
            self.late = max(self.late, time.monotonic() - due)


def trial(ring: Ring, kind: str, path: str, span: float) -> dict[str, object]:
    pacemaker = kind == "pacemaker"
    prepare(ring, ring.nodes)
    for node in ring.nodes:
        ring.start(node, pacemaker)
        time.sleep(random.random())
    everyone = "".join(map(str, ring.nodes))
    assert wait(lambda: all(ring.memberships(n, 0)[-1][1] == everyone for n in ring.nodes), 60)
    assert not pacemaker or wait(ring.coordinator, 120), "Pacemaker does not start"
    time.sleep(random.uniform(5, 5 + ROUND))
    assert all(ring.useful(n, time.monotonic())[-1] > -2 for n in ring.nodes), "no messages"
    row: dict[str, object] = {"dc": ring.coordinator() if pacemaker else ""}
    a, b = map(int, path.split("-"))
    with dropping(ring, {(a, b): 100, (b, a): 100}):
        began = time.monotonic()
        ring.serve_fencing(began, span, kind == "watchdog")
    ring.serve_fencing(began, span + AFTERMATH, kind == "watchdog")

    def each(column: str, values: list[str]) -> None:
        row[column] = "|".join(values)

    rings = [[m for m in ring.memberships(n, began) if 0 < m[0] < span] for n in ring.nodes]
    useful = [[at for at in ring.useful(n, began) if at > 0] for n in ring.nodes]
    formed = [ring.logged(n, r"A new membership (\S+)", began) for n in ring.nodes]
    each("rings", [str(sum(0 < at < span for at, _ in seen)) for seen in formed])
    each("synced", [str(len(seen)) for seen in rings])
    each("members", [" ".join(dict.fromkeys(m for _, m in seen)) for seen in rings])
    each("first_synced_s", [f"{seen[0][0]:.1f}" if seen else "" for seen in rings])
    each("last_synced_s", [f"{seen[-1][0]:.1f}" if seen else "" for seen in rings])
    each("inquorate_s", [f"{inquorate(seen, len(ring.nodes), span):.1f}" for seen in rings])
    each("cpg_gap_s", [f"{outages(times, span)[0]:.1f}" for times in useful])
    each("cpg_last_s", [f"{span - outages(times, span)[2]:.1f}" for times in useful])
    each("cpg_down_s", [f"{outages(times, span)[1]:.1f}" for times in useful])
    after = [[at for at in times if at > span] for times in useful]
    each("cpg_resumed_s", [f"{times[0]:.1f}" if times else "" for times in after])
    row["fenced"] = " ".join(f"{target}<{by}@{at:.1f}" for target, by, at in ring.fenced)
    row["late_s"] = ring.late
    return row


def inquorate(memberships: list[tuple[float, str]], size: int, span: float) -> float:
    """The total time for which the last ring that the node installed had no majority."""
    periods = itertools.pairwise([*memberships, (span, "")])
    return sum(end - at for (at, members), (end, _) in periods if 2 * len(members) <= size)


def main() -> None:
    if len(sys.argv) not in (6, 8) or sys.argv[1] not in KINDS:
        sys.exit(__doc__)
    if len(sys.argv) == 6:
        os.setpriority(os.PRIO_PROCESS, 0, -15)
        in_namespaces(tuple(range(1, int(sys.argv[2]) + 1)))
        return
    kind, size, path, seconds, output, name, folder = sys.argv[1:]
    ring = Ring(name, Path(folder), int(size))
    version = package_version("corosync" if kind == "watchdog" else kind)
    key = {"system": kind, "version": version, "nodes": size, "path": path}
    key["fault_s"] = seconds
    try:
        row = trial(ring, kind, path, float(seconds))
        append(Path(output), key, row, ",".join([*key, "trial", *row]))
    finally:
        keep_logs(Path(folder), f"{kind}-{size}-{path}-{name}")


if __name__ == "__main__":
    main()
