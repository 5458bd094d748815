"""What the client saw in one trial. Times are in seconds from the client's start."""

import time

HEADER = "situation,trial,down_s,lost_writes,lost_s,requests,failed,late_s"


class Sample:
    def __init__(self) -> None:
        self.origin = time.monotonic()
        # When each request ended, and its error, or "" if it succeeded.
        self.results: list[tuple[float, str]] = []
        self.down = self.lost_time = self.late = 0.0
        self.lost = 0

    def now(self) -> float:
        return time.monotonic() - self.origin

    def record(self, error: Exception | None = None) -> None:
        self.results.append((self.now(), repr(error) if error else ""))

    def was_due(self, at: float) -> None:
        self.late = max(self.late, self.now() - at)

    def finish(self, end: float, gap: float, *, failures_count: bool) -> None:
        """Sums the long gaps between successes, and optionally those that contain a failure."""
        self.results = [(at, error) for at, error in self.results if at <= end]
        last, failed = 0.0, False
        for at, error in [*self.results, (end, "")]:
            if not error:
                if at - last > gap or (failed and failures_count):
                    self.down += at - last
                last = at
            failed = bool(error)

    def row(self) -> str:
        counts = f"{len(self.results)},{sum(bool(error) for _, error in self.results)}"
        return f"{self.down:.2f},{self.lost},{self.lost_time:.2f},{counts},{self.late:.3f}"
