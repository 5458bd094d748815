"""Latency objectives and growth in `slo`, `plan` and `solve_for`."""

from pathlib import Path

import pytest
import quorate

POOL = Path(__file__).parents[2] / "tests/data/plan/growing.toml"
OBJECTIVE = "99% under 300ms"


def test_a_latency_objective_is_a_target() -> None:
    latency = quorate.slo(POOL, OBJECTIVE, replications=8).services["api"].latency
    assert latency is not None
    assert (latency.share, latency.under_s) == (0.99, 0.3)
    with pytest.raises(ValueError, match="both"):
        quorate.slo(POOL, OBJECTIVE, latency=OBJECTIVE)


def test_a_plan_has_the_sizes_for_next_years_peak() -> None:
    plan = quorate.plan(POOL, OBJECTIVE, after="1y", lost=1, replications=8)
    assert plan.best is not None
    # Four servers keep the latency at 93% utilisation, but N+1 also needs the limit of 80%.
    assert (plan.best.groups, plan.best_with(1).groups) == ({"web": 5}, {"web": 6})
    assert plan.best.busiest_hour[1].holds


def test_the_highest_demand_has_a_date() -> None:
    demand = quorate.solve_for("demand", POOL, OBJECTIVE, replications=8).demand
    assert demand is not None
    assert demand.peak_requests_per_s == pytest.approx(4000 * demand.factor)
    assert demand.days
