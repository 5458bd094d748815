"""How each stack is first started, what makes it healthy, and what its operator does."""

import contextlib
import json
import re
import signal
from collections.abc import Callable
from functools import partial
from pathlib import Path

from designs import VIP, address
from network import wait
from node import Node

GALERA_SCHEMA = """
CREATE USER haproxy_check; CREATE USER app; CREATE DATABASE shop; GRANT ALL ON shop.* TO app;
CREATE TABLE shop.t (id BIGINT AUTO_INCREMENT PRIMARY KEY)
"""


def expect(condition: Callable[[], object], what: str) -> None:
    if not wait(condition, 150):
        raise TimeoutError(what)


def start_all(node: Node) -> None:
    for service in node.services.values():
        service.start()


def wsrep(node: Node) -> dict[str, str]:
    """Empty unless MariaDB answers."""
    # After a stall, a client may briefly hold the connection that is reserved for root.
    for _ in range(2):
        if text := node.ask("mariadb -NBe", "SHOW STATUS LIKE 'wsrep%'"):
            return dict(re.findall(r"wsrep_(\w+)\t(.*)", text))
    return {}


def is_synced(node: Node) -> bool:
    status = wsrep(node)
    return status.get("cluster_status") == "Primary" and status["local_state_comment"] == "Synced"


def psql(node: Node, sql: str) -> str | None:
    return node.ask(f"psql -h {address(node.number)} -U postgres -Atc", sql)


def form_galera(nodes: list[Node]) -> None:
    first = nodes[0]
    install = "mariadb-install-db --skip-test-db --wsrep-on=OFF"
    assert first.ask(install, user="mysql", seconds=120), "mariadb-install-db fails"
    first.services["mariadb"].arguments = ["--wsrep-new-cluster"]
    start_all(first)
    expect(lambda: is_synced(first), "Galera does not start")
    assert first.ask("mariadb -e", GALERA_SCHEMA) is not None, "the table is not created"
    for node in nodes[1:]:
        start_all(node)
        expect(partial(is_synced, node), f"{node.name} does not join")


def form_patroni(nodes: list[Node]) -> None:
    """The first node leads, as in the model."""
    for node in nodes:
        node.services["etcd"].start()
    start_all(nodes[0])
    expect(lambda: psql(nodes[0], "CREATE TABLE t (id bigserial)"), "Patroni does not start")
    for node in nodes[1:]:
        start_all(node)


def galera_complaints(nodes: list[Node]) -> list[str]:
    found = []
    for node in nodes:
        status = wsrep(node)
        state = [status.get(k) for k in ("cluster_status", "local_state_comment", "cluster_size")]
        if state != ["Primary", "Synced", str(len(nodes))]:
            found.append(f"{node.name}: Galera is {'/'.join(filter(None, state)) or 'silent'}")
    return found


def redis_complaints(nodes: list[Node]) -> list[str]:
    roles = {n: n.ask("redis-cli info replication") or "" for n in nodes}
    masters = [address(n.number) for n in nodes if "role:master" in roles[n]]
    if len(masters) != 1:
        return [f"Redis has {len(masters)} masters"]
    found = []
    for node, role in roles.items():
        follows = f"master_host:{masters[0]}" in role and "master_link_status:up" in role
        if "role:master" not in role and not follows:
            found.append(f"{node.name}: Redis does not replicate")
        view = node.ask("redis-cli -p 26379 info sentinel") or ""
        known = re.search(rf"status=ok,address={masters[0]}:6379,.*sentinels=(\d+)", view)
        if not known or int(known[1]) != len(nodes):
            found.append(f"{node.name}: Sentinel does not see the master and all its peers")
    return found


def detached_replicas(nodes: list[Node]) -> list[Node] | None:
    """Those that do not stream from the primary, if there is exactly one."""
    primaries = [n for n in nodes if psql(n, "SELECT pg_is_in_recovery()") == "f\n"]
    sql = "SELECT application_name FROM pg_stat_replication WHERE state = 'streaming'"
    if len(primaries) != 1 or (streaming := psql(primaries[0], sql)) is None:
        return None
    return [n for n in nodes if n not in primaries and n.name not in streaming.split()]


def patroni_complaints(nodes: list[Node]) -> list[str]:
    found = []
    for node in nodes:
        if node.ask(f"etcdctl --endpoints {address(node.number)}:2379 get key") is None:
            found.append(f"{node.name}: etcd does not answer")
    if (detached := detached_replicas(nodes)) is None:
        return [*found, "PostgreSQL has no single primary"]
    return found + [f"{node.name}: PostgreSQL does not stream" for node in detached]


def complaints(nodes: list[Node]) -> list[str]:
    """Empty if the cluster is healthy. Nothing here talks to the virtual IP."""
    if found := [f"{node.name} is off" for node in nodes if not node.is_up]:
        return found
    holders = []
    for node in nodes:
        [device] = json.loads(node.ask("ip -json address show eth0") or "[{}]")
        holders += [node.name for entry in device.get("addr_info", []) if entry["local"] == VIP]
        found += [f"{node.name}: no {s.name}" for s in node.services.values() if not s.process]
    if holders != [nodes[0].name]:
        found.append(f"the virtual IP is on {' and '.join(holders) or 'no node'}")
    if "mariadb" in nodes[0].units:
        return found + galera_complaints(nodes) + redis_complaints(nodes)
    return found + patroni_complaints(nodes)


def position(node: Node) -> int:
    """The last transaction of a MariaDB that is in no component, or -1."""
    found = re.findall(r"seqno:\s*(-?\d+)", (node.home / "var/lib/mysql/grastate.dat").read_text())
    if process := node.services["mariadb"].process:
        # It has locked its files, and was given the position at its start.
        with contextlib.suppress(OSError):
            line = Path(f"/proc/{process.pid}/cmdline").read_text()
            found += re.findall(r"wsrep_start_position=[\w-]+:(-?\d+)", line)
    else:
        line = node.ask("galera_recovery", user="mysql", seconds=20) or ""
        found += re.findall(r"wsrep_start_position=[\w-]+:(-?\d+)", line)
    return max(map(int, found), default=-1)


def new_cluster(node: Node) -> None:
    service = node.services["mariadb"]
    # Without a primary component, mariadbd does not heed SIGTERM.
    service.stop()
    node.send(signal.SIGKILL, *service.unit.programs)
    state = node.home / "var/lib/mysql/grastate.dat"
    state.write_text(state.read_text().replace("safe_to_bootstrap: 0", "safe_to_bootstrap: 1"))
    # With its old identity, it can block in a view change when a waiting member finds it.
    state.with_name("gvwstate.dat").unlink(missing_ok=True)
    service.arguments = ["--wsrep-new-cluster"]
    service.start()
    if not wait(lambda: wsrep(node).get("cluster_status") == "Primary", 20):
        raise TimeoutError(f"{node.name} starts no new cluster")


def bootstrap(nodes: list[Node]) -> str:
    """The model's `bootstrap` without named nodes. Says what was done."""
    nodes = [node for node in nodes if node.is_up]
    statuses = {node: wsrep(node) for node in nodes}
    survivors = {n: s for n, s in statuses.items() if s and s["cluster_status"] != "Disconnected"}
    done = []
    if not survivors:
        best = max(nodes, key=position)
        new_cluster(best)
        done.append(f"galera_new_cluster on {best.name}")
    elif all(status["cluster_status"] != "Primary" for status in survivors.values()):
        best = max(survivors, key=lambda node: int(survivors[node]["cluster_size"]))
        if best.ask("mariadb -e", "SET GLOBAL wsrep_provider_options='pc.bootstrap=YES'") is None:
            raise RuntimeError(f"{best.name} refuses pc.bootstrap")
        done.append(f"pc.bootstrap on {best.name}")
    for node in nodes:
        if not node.services["mariadb"].process:
            node.services["mariadb"].start()
            done.append(f"start on {node.name}")
    return ", ".join(done) or "nothing to do"


def reinit(nodes: list[Node]) -> str:
    """The model's `reinit` without named nodes. Says what was done."""
    done = []
    for node in detached_replicas(nodes) or []:
        line = f"patronictl -c /etc/patroni/config.yml reinit shop {node.name} --force"
        if "Success" not in (answer := node.ask(line, seconds=15) or ""):
            raise RuntimeError(f"{node.name} refuses reinit: {answer}")
        done.append(f"reinit on {node.name}")
    return ", ".join(done) or "nothing to do"


ACTIONS = {"bootstrap": bootstrap, "reinit": reinit}
