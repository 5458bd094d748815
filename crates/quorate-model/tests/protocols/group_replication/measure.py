"""Measures a real group of MySQL servers; see ORIGIN.md.

As root, with mysqld on the path: export PYTHONPATH=../../../../../tests/support
Then: python3 measure.py EXPERIMENT TRIALS
"""

import contextlib
import random
import signal
import subprocess
import threading
import time
from collections.abc import Callable
from pathlib import Path
from typing import Any

import pymysql
from network import NODES, Network, longest_gap, measure, run, wait

OPTIONS = """[mysqld]
user = root
datadir = {folder}/data{n}
socket = {folder}/socket{n}
log_error = {folder}/mysql{n}.log
bind_address = 10.0.0.{n}
report_host = 10.0.0.{n}
server_id = {n}
skip_name_resolve
loose_mysqlx = OFF
gtid_mode = ON
enforce_gtid_consistency = ON
innodb_buffer_pool_size = 16M
innodb_redo_log_capacity = 8M
innodb_use_native_aio = OFF
plugin_load_add = group_replication.so
loose_group_replication_group_name = aaaaaaaa-aaaa-aaaa-aaaa-aaaaaaaaaaaa
loose_group_replication_local_address = 10.0.0.{n}:33061
loose_group_replication_group_seeds = 10.0.0.1:33061,10.0.0.2:33061,10.0.0.3:33061
loose_group_replication_single_primary_mode = {single}
loose_group_replication_start_on_boot = OFF
"""


def connect(node: int) -> Any:
    return pymysql.connect(
        host=f"10.0.0.{node}", user="lab", connect_timeout=2, read_timeout=45, autocommit=True
    )


def query(node: int, *statements: str) -> list[tuple[Any, ...]]:
    with contextlib.closing(connect(node)) as connection:
        cursor = connection.cursor()
        for statement in statements:
            cursor.execute(statement)
        return list(cursor.fetchall())


class Group(Network):
    def __init__(self, name: str, folder: Path, single: bool) -> None:
        super().__init__(name, folder)
        (folder / "init.sql").write_text("create user lab;\ngrant all on *.* to lab;\n")
        for n in NODES:
            (folder / f"my{n}.cnf").write_text(OPTIONS.format(folder=folder, n=n, single=single))
            run(f"{self.mysqld(n)} --initialize-insecure --init-file={folder}/init.sql")
        self.repair()
        assert wait(lambda: all(query(n, "select 1") for n in NODES), 120), "no server starts"
        for n in NODES:
            query(
                n,
                "reset binary logs and gtids",
                "change replication source to source_user = 'lab' "
                "for channel 'group_replication_recovery'",
                "set persist group_replication_start_on_boot = ON",
                f"set global group_replication_bootstrap_group = {int(n == 1)}",
                "start group_replication",
                "set global group_replication_bootstrap_group = OFF",
            )
        query(1, "create database d", "create table d.t (id int primary key)")
        for n in NODES:
            threading.Thread(target=self.write, args=(n,), daemon=True).start()

    def mysqld(self, n: int) -> str:
        return f"ip netns exec {self.name}{n} mysqld --defaults-file={self.folder}/my{n}.cnf"

    def write(self, node: int) -> None:
        connection = None
        while True:
            with contextlib.suppress(pymysql.Error):
                if connection is None or not connection.open:
                    connection = connect(node)
                number = next(self.numbers)
                connection.cursor().execute(f"insert into d.t values ({number})")
                self.acknowledged.append((time.monotonic(), node, number))
            time.sleep(0.2)

    def repair(self) -> None:
        for n in NODES:
            self.reconnect(n)
            if not self.processes(n, "mysqld"):
                subprocess.Popen(self.mysqld(n).split())

    def is_whole(self) -> bool:
        states = "select member_state from performance_schema.replication_group_members"
        return all(query(n, states) == [("ONLINE",)] * 3 for n in NODES)


def trial(group: Group, experiment: str) -> dict[str, object]:
    assert wait(lambda: group.is_whole() and group.primary(), 600), "the group is not whole"
    time.sleep(random.uniform(15, 30))
    primary = group.primary()
    others = [n for n in NODES if n != primary]
    group.acknowledged.clear()
    time.sleep(1)
    began = time.monotonic()
    faults: dict[str, Callable[[], None]] = {
        "power_off": lambda: group.power_off(primary),
        "secondary_off": lambda: group.power_off(random.choice(others)),
        "multi_primary_off": lambda: group.power_off(primary),
        "primary_killed": lambda: group.send(primary, signal.SIGKILL, "mysqld"),
        "primary_stopped": lambda: group.send(primary, signal.SIGTERM, "mysqld"),
        "partition": lambda: group.isolate(primary),
    }
    faults[experiment]()
    time.sleep(40)
    if experiment == "primary_stopped":
        wait(lambda: not group.processes(primary, "mysqld"), 120)
    repaired = time.monotonic()
    gap = longest_gap([*group.writes(began, *NODES), repaired - began])
    group.repair()
    whole = time.monotonic() - repaired if wait(group.is_whole, 600) else "never"
    acknowledged = list(group.acknowledged)
    time.sleep(3)
    kept = {number for (number,) in query(others[0], "select id from d.t")}
    lost = sum(number not in kept for _, _, number in acknowledged)
    return {"write_gap_s": gap, "whole_again_s": whole, "lost_rows": lost}


def begin(name: str, folder: Path, experiment: str) -> Callable[[], dict[str, object]]:
    group = Group(name, folder, single=not experiment.startswith("multi"))
    return lambda: trial(group, experiment)


if __name__ == "__main__":
    measure(begin)
