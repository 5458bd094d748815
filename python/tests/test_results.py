"""Results as objects, as tables, and in notebooks."""

import math

import pandas as pd
import polars as pl
import pytest
import quorate


@pytest.fixture(scope="module")
def sweep():
    from conftest import PAIR

    return quorate.sweep(PAIR, {"nodes": [1, 2, 3]}, engine="simulate", replications=50)


def test_lost_writes(pair):
    write = quorate.run("@patroni/three-nodes", replications=10)["write"]
    assert 1.5 < write.data_loss_events.estimate < 3.5
    assert write.lost_seconds.estimate == pytest.approx(0.01 * write.data_loss_events.estimate)
    assert quorate.run(pair, engine="simulate")["both"].lost_seconds is None


def test_disaster_recovery(tmp_path):
    scenario = tmp_path / "orders.toml"
    scenario.write_text("""
        schema = 1
        name = "orders"
        node = [{ name = "db" }]
        service.db.up = "any(node.up)"
        data.orders = { on = "db", mistakes = "10y", site_loss = "never" }
    """)
    orders = quorate.run(scenario, replications=10).disaster_recovery["orders"]
    assert orders.permanent_loss == pytest.approx(1 - math.exp(-0.1))
    assert orders.rpo is None


def test_estimates(pair):
    site = quorate.run(pair, engine="simulate")["both"]
    down = site.unavailability
    assert float(down) == down.estimate
    assert down.low < float(down) < down.high
    assert float(site.nines) == pytest.approx(-math.log10(float(down)))
    assert site.nines.low < float(site.nines) < site.nines.high
    assert float(site.downtime) == pytest.approx(float(down) * 8766 * 3600)
    assert f"{site.downtime:.1f}" == f"{site.downtime.estimate:.1f}"
    assert site.outage_lengths.p50.low <= site.outage_lengths.p50.estimate
    assert sum(site.attribution.values()) == pytest.approx(1)


@pytest.mark.parametrize(
    ("estimate", "text"),
    [
        (quorate.Estimate(0.99999957, 0.99999956, 0.99999958, 0.95, "share"), "99.999957%"),
        (quorate.Estimate(4.3e-7, 4.2e-7, 4.4e-7, 0.95, "share"), "4.3e-07"),
        (quorate.Estimate(0.05, 0.04, 0.06, 0.95, "share"), "5.0%"),
        (quorate.Estimate(9500, 9000, 9900, 0.95, "s/year"), "2.64 h/year"),
        (quorate.Estimate(0.0, 0.0, 0.0, 0.95, "share").nines(), "inf"),
    ],
)
def test_estimates_are_written_as_people_write_them(estimate, text):
    assert repr(estimate).split(" (")[0] == text


def test_curves_end_at_one(pair):
    lengths, shares = quorate.run(pair, engine="simulate")["both"].outage_curve
    assert lengths == sorted(lengths)
    assert shares[-1] == pytest.approx(1)


def test_notebooks_show_tables(pair):
    result = quorate.run(pair.replace("site", "a_b"))
    assert "a_b" in result._repr_html_()
    assert "a_b" in repr(result)
    assert "<td" in result["both"]._repr_html_()


def test_pandas_and_polars_take_a_sweep(sweep):
    polars = pl.DataFrame(sweep)
    assert polars["nodes"].to_list() == [1, 1, 2, 2, 3, 3]
    assert polars["unavailability"].dtype == pl.Float64
    pandas = sweep.to_pandas()
    assert list(pandas.columns) == polars.columns
    assert pandas["service"].tolist() == polars["service"].to_list()
    assert pandas["unavailability"].tolist() == polars["unavailability"].to_list()
    if hasattr(pd.DataFrame, "from_arrow"):  # pandas 3
        arrow = pd.DataFrame.from_arrow(sweep).drop(columns="profile")
        pd.testing.assert_frame_equal(arrow, pandas.drop(columns="profile"), check_dtype=False)


def test_what_is_unknown_is_missing(sweep):
    # No failover was seen with a single server, and no profile was used.
    polars = pl.DataFrame(sweep)
    assert polars["profile"].dtype == pl.String
    assert polars["profile"].null_count() == 6


def test_values_of_several_kinds_become_texts(pair):
    found = quorate.sweep(
        pair, {"node.web.repair": ["4h", {"dist": "exponential", "mean": "4h"}]}, replications=10
    )
    assert pl.DataFrame(found)["node.web.repair"].dtype == pl.String


def test_comparisons_and_explorations_are_tables(pair):
    compared = quorate.compare([pair, pair], replications=10)
    assert list(compared) == ["pair (1)", "pair (2)"]
    assert pl.DataFrame(compared).height == 4
    assert float(compared.differences[0].unavailability) == 0
    explored = pl.DataFrame(quorate.explore(pair, order=0))
    assert explored.filter(pl.col("lost") == 2)["state"].unique().to_list() == ["down"]


def test_labels_and_main_causes(pair):
    text = pair.replace("[service.both]", '[service.both]\nlabel = "Checkout"')
    result = quorate.run(text, replications=20)
    explained = quorate.explain(text, "both", replications=20)
    assert result["site"].label == "site"
    for found in (result["both"], explained):
        assert found.label == "Checkout"
        assert "Checkout" in found.main_cause


def test_cut_sequences_have_reasons():
    found = quorate.explore("@stores/consul", lost=2, order=2)
    assert any("majority" in (cut.reason or "") for cut in found.cut_sequences)


def test_an_exploration_lists_harm_and_what_was_tried():
    found = quorate.explore("@galera-3/with-operator", lost=1, order=1)
    assert any(one.kind == "outage" and "link = " in one.script for one in found.harms)
    assert found.fault_coverage["path"].tried == 3
    assert found.fault_coverage["packet_loss"].tried == 0


def test_timelines_list_incidents(pair):
    script = "@pacemaker-drbd/faults/partition"
    (timeline,) = quorate.replay("@pacemaker-drbd/with-fencing-delay", script)
    fencing = next(one for one in timeline.events if one.part == "pacemaker" and one.by)
    assert (fencing.kind, fencing.nodes, fencing.by) == ("fencing", ("node2",), ("node1",))
    assert "node2" in fencing.english
    assert "펜싱" in fencing.korean
    assert quorate.outage(pair, "both").events == []
