"""The `quorate` command: the Rust program's command line, run inside the extension module."""

from __future__ import annotations

import signal
import sys

from . import _engine


def main() -> int:
    """Run the command in `sys.argv` and return its exit code."""
    # The program installs its own handler; Python's would only take effect after it has returned.
    if signal.getsignal(signal.SIGINT) is signal.default_int_handler:
        signal.signal(signal.SIGINT, signal.SIG_DFL)
    # -P: a folder named `quorate` in the working folder of a Slurm job must not hide the package.
    launcher = [sys.executable, "-P", "-m", "quorate"]
    return _engine.main(["quorate", *sys.argv[1:]], launcher)


if __name__ == "__main__":
    sys.exit(main())
