"""Starts real daemons on the examples of the audit rules that are marked `confirmed`.

    run.py [--install] [--verbose] [FILE|CODE ...]

Needs root. Each start has its own network and process namespaces, so a daemon reaches nothing
and leaves nothing running. `--install` first installs the daemons from Debian and conda-forge.
`--verbose` prints the line of each refusal.

Each NAME.toml beside this file has:

    [daemon.NAME]
    debian, conda   the packages
    file            the name of an example that is a single file
    start           a Bash script, run in the folder with the files ($PWD is readable by all)
    then            more of the script, which a case can override by itself
    ready           a pattern in the output of a daemon that has started; without it, the
                    script is a checker, and exit code 0 means that it accepts the files
    settle          seconds for which it must then stay up (default 0)
    seconds         how long a start may take (default 30)

    [case.CODE]     or CODE-NAME for a further case of one rule
    daemon          the daemon; all its keys except the packages may be overridden
    complete        [old, new] replacements that give the example what any configuration needs;
                    an empty `old` appends to the last file
    message         a pattern in the output of the refusal
    fix             replacements that correct the mistake; the daemon must then start

    [untested]
    CODE = "why"    a rule that predicts a refusal and has no case
"""

import argparse
import os
import re
import subprocess
import sys
import tempfile
import time
import tomllib
from pathlib import Path
from typing import Any

HERE = Path(__file__).resolve().parent
ROOT = HERE.parents[3]
CONDA = Path(os.environ.get("QUORATE_DAEMONS", ROOT / "target/daemons"))
ISOLATED = ["unshare", "--net", "--pid", "--uts", "--fork", "--kill-child", "--mount-proc"]
# The examples use addresses in 10.0.0.0/24 and the interface eth0.
NETWORK = """
ip link set lo up
ip link add name eth0 type veth peer name eth1
ip address add 10.0.0.1/24 dev eth0
ip link set eth0 up
ip link set eth1 up
"""

Table = dict[str, Any]


def examples() -> dict[str, str]:
    """Return the example of each rule, by its code."""
    files = (tomllib.loads(path.read_text()) for path in ROOT.glob("models/*/audit.toml"))
    return {one["code"]: one.get("example", "") for file in files for one in file.get("rule", [])}


def edited(text: str, replacements: list[list[str]]) -> str:
    """Apply the replacements of a case."""
    for old, new in replacements:
        if old not in text:
            raise ValueError(f"the example has no {old!r}")
        text = text.replace(old, new) if old else text + new
    return text


def write_files(folder: Path, name: str, example: str) -> None:
    """`=== HOST/FILE` begins one of several files."""
    text = example if example.startswith("=== ") else f"=== {name}\n{example}"
    for part in re.split(r"^=== ", text, flags=re.MULTILINE)[1:]:
        relative, _, content = part.partition("\n")
        path = folder / relative.lstrip("/")
        path.parent.mkdir(parents=True, exist_ok=True)
        path.write_text(content)


def start(case: Table, example: str) -> tuple[str, str]:
    """Return the outcome (started, refused or hung) and the output."""
    programs = [CONDA / case["daemon"] / "bin", os.environ["PATH"], "/usr/sbin", "/sbin"]
    environment = {"PATH": ":".join(map(str, programs)), "LANG": "C.UTF-8"}
    # A daemon that was killed may still be writing.
    folder = tempfile.TemporaryDirectory(ignore_cleanup_errors=True)
    with folder as name, tempfile.NamedTemporaryFile() as log:
        os.chmod(name, 0o755)
        write_files(Path(name), case.get("file", "example"), example)
        process = subprocess.Popen(
            [*ISOLATED, "bash", "-ec", NETWORK + case["start"] + "\n" + case.get("then", "")],
            cwd=name,
            env={**environment, "HOME": name},
            stdin=subprocess.DEVNULL,
            stdout=log,
            stderr=subprocess.STDOUT,
        )
        deadline = time.monotonic() + case.get("seconds", 30)
        try:
            while True:
                code = process.poll()
                output = Path(log.name).read_text(errors="replace")
                if re.search(case["ready"], output) if "ready" in case else code == 0:
                    time.sleep(case.get("settle", 0))
                    if "settle" not in case or process.poll() is None:
                        return "started", output
                    return "refused", Path(log.name).read_text(errors="replace")
                if code is not None:
                    return "refused", output
                if time.monotonic() > deadline:
                    return "hung", output
                time.sleep(0.05)
        finally:
            process.kill()
            process.wait()


def failure(case: Table, example: str, verbose: bool) -> str | None:
    """Why the case does not confirm its rule."""
    example = edited(example, case.get("complete", []))
    outcome, output = start(case, example)
    if outcome != "refused" or not re.search(case["message"], output):
        return f"with the mistake, expected {case['message']!r}; {outcome}:\n{output[-3000:]}"
    if verbose:
        print(next((line for line in output.splitlines() if re.search(case["message"], line)), ""))
    outcome, output = start(case, edited(example, case["fix"]))
    return None if outcome == "started" else f"with the fix, {outcome}:\n{output[-3000:]}"


def install(name: str, daemon: Table) -> None:
    """Install the packages of a daemon."""
    if "debian" in daemon:
        environment = {**os.environ, "DEBIAN_FRONTEND": "noninteractive"}
        command = ["apt-get", "install", "-y", "-qq", "--no-install-recommends"]
        subprocess.run([*command, *daemon["debian"]], env=environment, check=True)
    if "conda" in daemon and not (CONDA / name).exists():
        command = ["micromamba", "create", "--quiet", "--yes", "--channel", "conda-forge"]
        subprocess.run([*command, "--prefix", CONDA / name, *daemon["conda"]], check=True)


def main() -> int:
    """Run the selected cases."""
    parser = argparse.ArgumentParser()
    parser.add_argument("--install", action="store_true")
    parser.add_argument("--verbose", action="store_true")
    parser.add_argument("only", nargs="*", metavar="FILE|CODE")
    options = parser.parse_args()
    daemons: dict[str, Table] = {}
    cases: dict[str, Table] = {}
    for path in sorted(HERE.glob("*.toml")):
        file = tomllib.loads(path.read_text())
        for name, daemon in file.get("daemon", {}).items():
            if daemons.setdefault(name, daemon) != daemon:
                parser.error(f"{path.name} redefines the daemon {name}")
        for code, case in file.get("case", {}).items():
            if not options.only or {code, path.stem} & set(options.only):
                cases[code] = case
    if not cases:
        parser.error("no such file or case")
    if options.install:
        for name in sorted({case["daemon"] for case in cases.values()}):
            install(name, daemons[name])
    by_code, failed = examples(), 0
    for code, case in cases.items():
        example = by_code[code.partition("-")[0]]
        why = failure(daemons[case["daemon"]] | case, example, options.verbose)
        print(code, f"FAILED {why}" if why else "confirmed", flush=True)
        failed += why is not None
    print(f"{len(cases) - failed} of {len(cases)} confirmed")
    return 1 if failed else 0


if __name__ == "__main__":
    sys.exit(main())
