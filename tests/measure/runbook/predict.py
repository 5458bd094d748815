"""Prints the predictions for the ten situations. The argument is the program `quorate`."""

import json
import subprocess
import sys
import tempfile
from pathlib import Path
from statistics import median
from typing import Any

POOL = Path(__file__).resolve().parents[2] / "data/drills/load.toml"
ROUNDS = "environment.patching.takes=1ms environment.patching.pause=20s"
DATABASES = {
    "patroni": ("patroni", "node.db.boot=20s pg.release=3.0.2"),
    "redis": ("redis-sentinel", "node.redis.boot=20s"),
}
DEMAND = "service.site.demand.rate=26/s service.site.demand.cancels=false"


def quorate(*arguments: object) -> bytes:
    return subprocess.check_output([sys.argv[1], *map(str, arguments)])


def downtime(run: Any) -> float:
    [states] = run["services"].values()
    ends = [*(state["t_s"] for state in states[1:]), run["until_s"]]
    spans = zip(states, ends, strict=True)
    return float(sum(end - state["t_s"] for state, end in spans if not state["success"]))


def predict(situation: str, design: Path, script: Path, settings: str) -> None:
    options = [f"--set={setting}" for setting in settings.split()]
    answer = quorate("replay", design, script, "--replications=101", "--format=json", *options)
    runs = json.loads(answer)["replications"]
    lost, failed = (
        median(sum(entry[key] for entry in run.get(table, {}).values()) for run in runs)
        for table, key in (("data_loss", "lost_seconds"), ("requests", "failed"))
    )
    count = f"{failed:.0f}" if design == POOL else ""
    print(f"{situation},{median(map(downtime, runs)):.2f},{lost:.2f},{count}")


def main(folder: Path) -> None:
    print("situation,down_s,lost_s,failed")
    script = folder / "faults.toml"
    for system, (template, own) in DATABASES.items():
        design = folder / f"{system}.toml"
        quorate("new", template, "-o", design)
        for work, task in (("patch", "patching"), ("upgrade", "upgrades")):
            script.write_text(f"until='1h'\nfault=[{{at='60s',do='maintain',name='{task}'}}]")
            settings = f"{ROUNDS} environment.upgrades.pause=20s {own}"
            predict(f"{system}-{work}", design, script, settings)
    for fault, action in (("power", "do='power_off'"), ("freeze", "do='freeze',process='app'")):
        script.write_text(f"until='70s'\nfault=[{{at='20s',nodes='web1',{action}}}]")
        for size in (2, 3, 4):
            predict(f"pool-{fault}-{size}", POOL, script, f"nodes={size} {DEMAND}")


if __name__ == "__main__":
    with tempfile.TemporaryDirectory() as temporary:
        main(Path(temporary))
