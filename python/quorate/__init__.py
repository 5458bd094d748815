"""Estimate the availability of a cluster design, and find what limits it.

    >>> import quorate
    >>> result = quorate.run("@full-copy/4-node", replications=100)
    >>> result["database_write"].downtime

Results match the `quorate` command: the engine, defaults and seed are the same. The manual is
`docs/reference/python.md`.
"""

from . import _engine
from ._ask import Progress
from ._backtest import Backtest, RecordedOutage, ReplayedOutage, ReplayedService
from ._capacity import Bottleneck, Capacity, Headroom, Purchase, capacity
from ._configuration import Audit, ConfigurationValue, Finding, Import
from ._decision import (
    Decision,
    DecisionCase,
    DecisiveDefault,
    DesignFigures,
    FailoverTime,
    PriceBoundary,
    Reversal,
)
from ._demand import DemandFit, OneOffPeak
from ._disaster import DisasterRecovery
from ._errors import EngineError, QuorateWarning, ScenarioError
from ._estimate import Estimate, Quantiles
from ._fit import CorrelatedFailure, FailureCause, Fit, Fitted, Recurring
from ._forecast import (
    BreakEven,
    Effect,
    Forecast,
    ForecastBasis,
    InputShare,
    Odds,
    Uncertainty,
    between,
)
from ._gate import Gate, GateCheck, gate
from ._history import Record, RecordOptions, backtest, fit, fit_demand
from ._improve import advise, plan, solve_for
from ._investigate import claims, explain, explore, outage, replay
from ._latency import Latency
from ._measure import compare, load, run, slo, solve, study, sweep, verify
from ._measured import ComparedOutage, MeasuredReplay, replay_measured
from ._objectives import (
    LatencyBudget,
    Load,
    LoadAfterLoss,
    Objective,
    Period,
    ServiceLoad,
    Slo,
    Utilisation,
)
from ._options import Effort, Engine, Method, Settings
from ._planning import Advice, BusiestHour, Candidate, Change, HighestDemand, Plan, Solution, Trial
from ._read_configuration import audit, import_configuration
from ._result import Diagnostic, Result, Risk
from ._runs import Comparison, Difference, Point, Run, Service, Sweep, Year
from ._stories import (
    Component,
    CutSequence,
    ExplainedLosses,
    Exploration,
    FaultCoverage,
    Harm,
    Incident,
    Influence,
    LoadSample,
    Loss,
    LossCause,
    LossClass,
    LossScript,
    Outage,
    Reason,
    Reasons,
    Replay,
    State,
    Timeline,
    Wait,
)
from ._study import Figure, Study
from ._values import Scenario
from ._verdicts import Claim, Claims, Counterexample, CrossCheck, Verification

__all__ = [
    "Advice",
    "Audit",
    "Backtest",
    "Bottleneck",
    "BreakEven",
    "BusiestHour",
    "Candidate",
    "Capacity",
    "Change",
    "Claim",
    "Claims",
    "ComparedOutage",
    "Comparison",
    "Component",
    "ConfigurationValue",
    "CorrelatedFailure",
    "Counterexample",
    "CrossCheck",
    "CutSequence",
    "Decision",
    "DecisionCase",
    "DecisiveDefault",
    "DemandFit",
    "DesignFigures",
    "Diagnostic",
    "Difference",
    "DisasterRecovery",
    "Effect",
    "Effort",
    "Engine",
    "EngineError",
    "Estimate",
    "ExplainedLosses",
    "Exploration",
    "FailoverTime",
    "FailureCause",
    "FaultCoverage",
    "Figure",
    "Finding",
    "Fit",
    "Fitted",
    "Forecast",
    "ForecastBasis",
    "Gate",
    "GateCheck",
    "Harm",
    "Headroom",
    "HighestDemand",
    "Import",
    "Incident",
    "Influence",
    "InputShare",
    "Latency",
    "LatencyBudget",
    "Load",
    "LoadAfterLoss",
    "LoadSample",
    "Loss",
    "LossCause",
    "LossClass",
    "LossScript",
    "MeasuredReplay",
    "Method",
    "Objective",
    "Odds",
    "OneOffPeak",
    "Outage",
    "Period",
    "Plan",
    "Point",
    "PriceBoundary",
    "Progress",
    "Purchase",
    "Quantiles",
    "QuorateWarning",
    "Reason",
    "Reasons",
    "Record",
    "RecordOptions",
    "RecordedOutage",
    "Recurring",
    "Replay",
    "ReplayedOutage",
    "ReplayedService",
    "Result",
    "Reversal",
    "Risk",
    "Run",
    "Scenario",
    "ScenarioError",
    "Service",
    "ServiceLoad",
    "Settings",
    "Slo",
    "Solution",
    "State",
    "Study",
    "Sweep",
    "Timeline",
    "Trial",
    "Uncertainty",
    "Utilisation",
    "Verification",
    "Wait",
    "Year",
    "advise",
    "audit",
    "backtest",
    "between",
    "capacity",
    "claims",
    "compare",
    "designs",
    "explain",
    "explore",
    "fit",
    "fit_demand",
    "gate",
    "import_configuration",
    "load",
    "outage",
    "plan",
    "profiles",
    "replay",
    "replay_measured",
    "run",
    "slo",
    "solve",
    "solve_for",
    "study",
    "sweep",
    "verify",
]

__version__ = _engine.version


def designs() -> dict[str, str]:
    """List the shipped designs by the name that `run` accepts, each with a description."""
    return dict(_engine.designs())


def profiles() -> list[str]:
    """List the built-in failure profiles."""
    return _engine.profiles()
