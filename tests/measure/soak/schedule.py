"""Seeded random fault scripts. A seed gives every design the same faults at the same times."""

import json
import random
import re
import tomllib
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any

from designs import Design

# A [[fault]] table of a script, with `at` in seconds.
Step = dict[str, Any]

PARTS = 2
# Pairs of overlapping faults in each part.
PAIRS = 3
# How often each kind occurs in a schedule.
KINDS = {
    "kill": 10,
    "stop": 7,
    "restart": 7,
    "freeze": 8,
    "power loss": 8,
    "shutdown": 4,
    "node freeze": 4,
    "pulled cable": 4,
    "isolation": 4,
    "cut from peers": 4,
}
PROCESS_KINDS = ("kill", "stop", "restart", "freeze")
# Positions in `Design.processes`.
DATABASE, HAPROXY, KEEPALIVED = 0, 3, 4

# All in seconds: the first fault, the range of a fault's length, and the limit for a part.
FIRST = 20
LENGTHS = (10, 60)
LONGEST = 2250
# From the last repair to the operator's visits, and to the next episode. The second visit starts
# members that have given up waiting for a primary component. Patroni gets only that one.
VISITS = (15, 35)
REST = (60, 63)
# Enough after a fault that leaves no member to rejoin or to demote.
SHORT_REST = (35, 38)


@dataclass(frozen=True)
class Fault:
    kind: str
    process: int
    # Between 0 and 1, so that each size can scale it to a node.
    place: float
    # Zero if no repair is scripted.
    length: float

    @property
    def is_light(self) -> bool:
        stateless = self.kind in PROCESS_KINDS and self.process in (HAPROXY, KEEPALIVED)
        return stateless or (self.length == 0 and self.process != DATABASE)


@dataclass
class Episode:
    # Each with the time at which it begins.
    faults: list[tuple[float, Fault]] = field(default_factory=list)

    @property
    def is_light(self) -> bool:
        return len(self.faults) == 1 and self.faults[0][1].is_light

    @property
    def repaired(self) -> float:
        return max(at + fault.length for at, fault in self.faults)


def draw_fault(kind: str, chance: random.Random) -> Fault:
    process, place, length = chance.randrange(5), chance.random(), chance.uniform(*LENGTHS)
    # Debian's unit does not restart Keepalived.
    recovers = kind == "restart" or (kind == "kill" and process != KEEPALIVED)
    return Fault(kind, process, place, 0 if recovers else round(length, 1))


def draw_part(faults: list[Fault], chance: random.Random) -> tuple[list[Episode], float]:
    """The episodes, and the end of the script."""
    lasting = [fault for fault in faults if fault.length][:PAIRS]
    rest = [fault for fault in faults if fault not in lasting]
    chance.shuffle(rest)
    groups = [[fault, rest.pop()] for fault in lasting] + [[fault] for fault in rest]
    chance.shuffle(groups)
    episodes, now = [], float(FIRST)
    for first, *others in groups:
        later = [(round(now + chance.uniform(1, first.length - 1), 1), f) for f in others]
        episodes.append(Episode([(now, first), *later]))
        pause = SHORT_REST if episodes[-1].is_light else REST
        now = round(episodes[-1].repaired + chance.uniform(*pause), 1)
    return episodes, now


def draw(seed: int) -> list[tuple[list[Episode], float]]:
    chance = random.Random(seed)
    while True:
        faults = [draw_fault(kind, chance) for kind, count in KINDS.items() for _ in range(count)]
        chance.shuffle(faults)
        parts = [draw_part(faults[part::PARTS], chance) for part in range(PARTS)]
        if all(until <= LONGEST for _, until in parts):
            return parts


def process_of(fault: Fault, design: Design) -> str:
    process = design.processes[fault.process]
    # PostgreSQL has no unit of its own: Patroni starts and stops it.
    return "patroni" if process == "postgres" and fault.kind in ("stop", "restart") else process


def actions(fault: Fault, design: Design, node: str) -> tuple[list[Step], Step]:
    """What begins the fault, and what repairs it."""
    target: Step = {"nodes": [node]}
    if fault.kind in PROCESS_KINDS:
        target["process"] = process_of(fault, design)
    if fault.kind == "cut from peers":
        peers = [f"node{n}" for n in design.nodes if f"node{n}" != node]
        return [{"do": "cut", "link": [node, peer]} for peer in peers], {"do": "heal", **target}
    begin, repair = {
        "power loss": ("power_off", "start"),
        "shutdown": ("stop", "start"),
        "freeze": ("freeze", "thaw"),
        "node freeze": ("freeze", "thaw"),
        "pulled cable": ("cut", "heal"),
        "isolation": ("cut", "heal"),
    }.get(fault.kind, (fault.kind, "start"))
    carrier = {"carrier": True} if fault.kind == "isolation" else {}
    return [{"do": begin, **target, **carrier}], {"do": repair, **target}


def lay_out(episode: Episode, design: Design) -> tuple[str, list[Step]]:
    """The episode's title and steps. Overlapping faults hit different nodes."""
    free = [f"node{n}" for n in design.nodes]
    titles: list[str] = []
    steps: list[Step] = []
    links: list[tuple[float, float, Step]] = []
    for at, fault in episode.faults:
        node = free.pop(int(fault.place * len(free)))
        what = f" of {process_of(fault, design)}" if fault.kind in PROCESS_KINDS else ""
        titles.append(f"{fault.kind}{what} on {node}")
        begin, repair = actions(fault, design, node)
        steps += [{"at": at, **step} for step in begin]
        links += [(at, at + fault.length, step) for step in begin if "link" in step]
        if fault.length:
            steps.append({"at": at + fault.length, **repair})
    # Healing a node heals all its links, including one that the other fault still holds.
    for heal in [step for step in steps if step["do"] == "heal"]:
        for begins, ends, cut in links:
            if begins < heal["at"] < ends and heal["nodes"][0] in cut["link"]:
                steps.append({"at": heal["at"], **cut})
    risks_quorum = any(
        fault.kind not in PROCESS_KINDS or fault.process == DATABASE for _, fault in episode.faults
    )
    if design.has_galera and risks_quorum:
        visit = {"do": "operator", "protocol": "galera", "action": "bootstrap"}
        steps += [{"at": episode.repaired + delay, **visit} for delay in VISITS]
    elif not design.has_galera and not episode.is_light:
        visit = {"do": "operator", "protocol": "postgresql", "action": "reinit"}
        steps.append({"at": episode.repaired + VISITS[-1], **visit})
    return ", and ".join(titles), sorted(steps, key=lambda step: step["at"])


def scripts(design: Design, seed: int) -> list[str]:
    """The text of each part."""
    texts = []
    for part, (episodes, until) in enumerate(draw(seed), 1):
        lines = [f'name = "{design.name}, seed {seed}, part {part}"', f'until = "{until:.1f}s"']
        for number, episode in enumerate(episodes, 1):
            title, steps = lay_out(episode, design)
            lines += ["", f"# Episode {number}: {title}"]
            for step in steps:
                keys = step | {"at": f"{step['at']:.1f}s"}
                lines += ["", "[[fault]]", *(f"{k} = {json.dumps(v)}" for k, v in keys.items())]
        texts.append("\n".join(lines) + "\n")
    return texts


def read(script: Path) -> tuple[list[list[Step]], float]:
    """The steps of each episode, and the end. A script without episode comments is one episode."""

    def seconds(text: str) -> float:
        return float(text.removesuffix("s"))

    pieces = [tomllib.loads(p) for p in re.split(r"(?m)^# Episode .*$", script.read_text())]
    episodes = [
        [step | {"at": seconds(step["at"])} for step in piece["fault"]]
        for piece in pieces
        if "fault" in piece
    ]
    return episodes, seconds(pieces[0]["until"])
