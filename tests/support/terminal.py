"""Runs a command in a terminal of 24 lines, and prints all that it writes there.

usage: terminal.py COLUMNS stdout|stderr PROGRAM [ARGUMENT...]

The named stream goes to the terminal.
The other is passed on, with the two swapped if that is stdout.
"""

import fcntl
import os
import pty
import struct
import subprocess
import sys
import termios


def main() -> int:
    columns, stream, *command = sys.argv[1:]
    reader, terminal = pty.openpty()
    fcntl.ioctl(terminal, termios.TIOCSWINSZ, struct.pack("HHHH", 24, int(columns), 0, 0))
    program = subprocess.Popen(
        command,
        stdout=terminal if stream == "stdout" else sys.stderr,
        stderr=terminal if stream == "stderr" else sys.stderr,
        env={**os.environ, "NO_COLOR": "1", "TERM": "xterm"},
    )
    os.close(terminal)
    try:
        while text := os.read(reader, 65536):
            sys.stdout.buffer.write(text.replace(b"\r\n", b"\n"))
    except OSError:
        # Linux reports the end of a terminal as an error.
        pass
    return program.wait()


if __name__ == "__main__":
    sys.exit(main())
