"""Studies: the files of the program, as Parquet, and on a Dask cluster."""

import csv
import os
import signal
import time

import polars
import pyarrow
import pytest
import quorate
from distributed import Client, LocalCluster

STUDY = """
schema = 1
scenarios = ["pair.toml"]
replications = 20

[vary]
nodes = [1, 2, 3]
"node.web.repair" = { from = "1h", to = "64h", steps = 7, scale = "log" }

[[figure]]
kind = "tornado"
"""


@pytest.fixture
def study(tmp_path, pair):
    (tmp_path / "pair.toml").write_text(pair)
    (tmp_path / "study.toml").write_text(STUDY)
    return tmp_path / "study.toml"


def test_the_files_are_those_of_the_program(study, tmp_path, program):
    found = quorate.study(study, out=tmp_path / "a", seed=3)
    program("study", study, "--seed", 3, "--out", tmp_path / "b")
    for name in ("sweep.csv", "study.html", "study-1-site.png", "study-1-site.data.csv"):
        assert (tmp_path / "a" / name).read_bytes() == (tmp_path / "b" / name).read_bytes()
    again = program("reproduce", tmp_path / "a", 2)["run"]["services"]["both"]
    assert found.estimate(3, "downtime_s_per_year").high == again["downtime_s_per_year"]["high"]
    assert list(found.figures) == ["study-1-site", "study-1-both"]
    bars = found.figure_data["study-1-site"].to_pylist()
    ends = [bar["values"] for bar in bars if bar["path"] == "node.web.repair"]
    assert ends == ["2.7 d", "60 min"]
    continued = quorate.study(study, out=tmp_path / "b", seed=3)
    assert continued.notes == ["21 of 21 points were already computed"]


def test_parquet_has_every_cell_with_its_type_in_several_row_groups(study, tmp_path, pair):
    more = "".join(f'[service.s{number}]\nup = "any(node.up)"\n' for number in range(48))
    (tmp_path / "pair.toml").write_text(pair + more)
    study.write_text(STUDY.split("[[")[0].replace("steps = 7", "steps = 220"))
    found = quorate.study(study, out=tmp_path, replications=2, seed=2**64 - 1)
    words = {"": None, "true": True, "false": False}
    with (tmp_path / "sweep.csv").open() as file:
        for written, row in zip(csv.DictReader(file), found.table.to_pylist(), strict=True):
            assert row == {
                name: words[cell] if cell in words else type(row[name])(cell)
                for name, cell in written.items()
            }
    frame = polars.DataFrame(found)
    assert len(frame) == 33_000
    kinds = frame.select("nodes", "node.web.repair", "failover_p50_s").dtypes
    assert kinds == [polars.Int64, polars.String, polars.Float64]


def test_a_dictionary_is_a_study_and_its_table_is_not_copied():
    found = quorate.study({"schema": 1, "scenarios": ["@benchmarks/w5"], "engine": "solve"})
    assert float(found.estimate(0, "unavailability")) == pytest.approx(1.1603905e-6, rel=1e-4)
    ours, theirs = (
        table["unavailability"].chunk(0).buffers()[1].address
        for table in (found.table, pyarrow.table(found))
    )
    assert ours == theirs


def test_a_mistake_has_its_place():
    with pytest.raises(quorate.ScenarioError) as raised:
        quorate.study(STUDY.replace("tornado", "tornadoe"))
    assert raised.value.line == 11


def test_ctrl_c_keeps_what_is_finished(study, tmp_path):
    def impatient(*_):
        if (tmp_path / "sweep.csv").exists():
            raise KeyboardInterrupt

    study.write_text(STUDY.replace("steps = 7", "steps = 700"))
    with pytest.raises(KeyboardInterrupt):
        quorate.study(study, out=tmp_path, replications=5_000, progress=impatient)
    assert 0 < len(polars.read_csv(tmp_path / "sweep.csv")) < 4200


# Dask leaves sockets to the garbage collector.
@pytest.mark.filterwarnings("ignore")
def test_dask_gives_the_same_bytes_although_a_worker_dies(study, tmp_path):
    options = {"replications": 3_000, "shards": 8}
    quorate.study(study, out=tmp_path / "alone", **options)
    local = {"host": "127.0.0.1", "dashboard_address": "127.0.0.1:0"}
    with (
        LocalCluster(n_workers=2, threads_per_worker=1, **local) as cluster,
        Client(cluster) as client,
    ):
        worker = min(client.run(os.getpid).values())
        seen = []

        def kill(done, *_):
            seen.append(done)
            if done == 1:
                os.kill(worker, signal.SIGKILL)
                time.sleep(0.5)

        for _ in range(2):
            quorate.study(study, out=tmp_path / "dask", client=client, progress=kill, **options)
    assert seen == list(range(1, 9)), "the second call finds all shards"
    for name in ("sweep.csv", "sweep.parquet", "study.html"):
        assert (tmp_path / "dask" / name).read_bytes() == (tmp_path / "alone" / name).read_bytes()


def test_a_sweep_has_costs_and_the_recommended_size(pair):
    values = {"nodes": [1, 2], "downtime_cost": ["0/h", "1M/h"], "service.site.main": True}
    columns = quorate.sweep(pair, values).columns()
    assert columns["cost_per_year"][::2] == [3500, 3500, 7000, 7000]
    assert columns["recommended"][::2] == [True, False, False, True]
