"""The settings and the schedule of each experiment. Host 1 has the leading monitor."""

from dataclasses import dataclass, field
from typing import Literal

Action = Literal[
    "power_off",
    "power_on",
    "isolate",
    "reconnect",
    "kill_osd",
    "kill_one_osd",
    "stop_osd",
    "freeze_osd",
    "thaw_osd",
    "start_osd",
    "kill_monitor",
    "freeze_monitor",
    "thaw_monitor",
    "start_monitor",
]


@dataclass(frozen=True)
class Experiment:
    hosts: int
    # Second, action, host. What happens before second 0 is preparation, and is not measured.
    steps: list[tuple[int, Action, int]]
    end: int
    settings: dict[str, object] = field(default_factory=dict)
    size: int = 3
    min_size: int = 2
    noout: bool = False
    # On each host.
    osds: int = 1
    groups: int = 16
    # Objects of 256 KiB that are written first.
    filling: int = 0


def out_after(seconds: int) -> dict[str, object]:
    return {"mon_osd_down_out_interval": seconds}


CALIBRATION = {
    "power_off_plain": Experiment(4, [(0, "power_off", 4)], 40),
    "power_off_peon": Experiment(3, [(0, "power_off", 3)], 70),
    "power_off_leader": Experiment(3, [(0, "power_off", 1)], 70),
    "osd_killed": Experiment(3, [(0, "kill_osd", 3)], 15),
    "osd_stopped": Experiment(3, [(0, "stop_osd", 3)], 15),
    "osd_frozen": Experiment(3, [(0, "freeze_osd", 3)], 40),
    "leader_killed": Experiment(3, [(0, "kill_monitor", 1)], 25),
    "return_plain": Experiment(4, [(-35, "power_off", 4), (0, "power_on", 4)], 25),
    "return_peon": Experiment(3, [(-55, "power_off", 3), (0, "power_on", 3)], 30),
    "out_of_four": Experiment(4, [(0, "power_off", 4)], 80, out_after(30)),
    "out_of_three": Experiment(3, [(0, "power_off", 3)], 95, out_after(30)),
}

# 512 objects of 256 KiB fill one OSD. Recovery is slow, so that the OSDs see their usage grow.
SMALL = out_after(10) | {
    "osd_objectstore": "memstore",
    "memstore_device_bytes": 2**27,
    "osd_recovery_sleep": 0.5,
}
# A log that does not reach back to the first write forces backfill.
SHORT_LOG: dict[str, object] = {
    "osd_min_pg_log_entries": 5,
    "osd_max_pg_log_entries": 5,
    "osd_pg_log_trim_min": 1,
}
NO_QUORUM: list[tuple[int, Action, int]] = [(0, "kill_monitor", 1), (0, "kill_monitor", 2)]
TWO_OF_THREE: list[tuple[int, Action, int]] = [(0, "kill_osd", 3), (25, "kill_osd", 2)]
THREE_OF_FOUR: list[tuple[int, Action, int]] = [(25 * n, "kill_osd", 4 - n) for n in range(3)]

QUESTIONS = {
    "no_quorum": Experiment(3, [*NO_QUORUM, (120, "kill_osd", 3)], 160),
    "no_quorum_short_tickets": Experiment(3, NO_QUORUM, 300, {"auth_service_ticket_ttl": 60}),
    "in_ratio_3x1": Experiment(3, TWO_OF_THREE, 55, out_after(10)),
    "in_ratio_3x2": Experiment(3, TWO_OF_THREE, 55, out_after(10), osds=2),
    "in_ratio_4x1": Experiment(4, THREE_OF_FOUR, 80, out_after(10)),
    "in_ratio_4x2": Experiment(4, THREE_OF_FOUR, 80, out_after(10), osds=2),
    "up_ratio": Experiment(4, [(5 * n, "kill_one_osd", 4 - n // 2) for n in range(7)], 65, osds=2),
    "one_reporter": Experiment(3, [(0, "freeze_osd", 3), (40, "freeze_osd", 2)], 1000),
    "below_min_size": Experiment(
        4, [(0, "kill_osd", 4), (0, "kill_osd", 3)], 80, SMALL, min_size=3, filling=96
    ),
    "full_by_recovery": Experiment(4, [(0, "kill_osd", 4)], 270, SMALL, groups=32, filling=512),
    "full_by_backfill": Experiment(
        4, [(0, "kill_osd", 4)], 150, SMALL | SHORT_LOG, groups=32, filling=512
    ),
}

# Not for fitting: the model predicts these.
BLIND = {
    "second_after_recovery": Experiment(
        4, [(0, "power_off", 4), (80, "power_off", 3)], 150, out_after(30)
    ),
    "second_before_recovery": Experiment(
        4, [(0, "power_off", 4), (35, "power_off", 3)], 160, out_after(60)
    ),
    "second_with_noout": Experiment(
        4,
        [(0, "power_off", 4), (70, "kill_osd", 3), (100, "power_on", 4)],
        130,
        out_after(30),
        noout=True,
    ),
    "second_of_three": Experiment(
        3, [(0, "kill_osd", 3), (50, "kill_osd", 2), (80, "start_osd", 2)], 105, out_after(30)
    ),
    "leader_isolated": Experiment(4, [(0, "isolate", 1), (70, "reconnect", 1)], 110),
    "short_grace": Experiment(
        4, [(0, "freeze_osd", 2), (35, "thaw_osd", 2)], 60, {"osd_heartbeat_grace": 10}
    ),
    "blip_within_grace": Experiment(
        4, [(0, "power_off", 4), (20, "power_on", 4)], 60, {"osd_heartbeat_grace": 40}
    ),
    "two_copies": Experiment(4, [(0, "power_off", 4)], 90, out_after(30), size=2),
    "last_survivor": Experiment(
        3,
        [(0, "stop_osd", 3), (15, "stop_osd", 2), (30, "start_osd", 3), (60, "start_osd", 2)],
        85,
        size=2,
        min_size=1,
    ),
    "fault_without_quorum": Experiment(
        4,
        [
            (0, "kill_monitor", 2),
            (0, "kill_monitor", 3),
            (20, "power_off", 4),
            (60, "start_monitor", 2),
        ],
        115,
    ),
}

EXPERIMENTS = CALIBRATION | QUESTIONS | BLIND
