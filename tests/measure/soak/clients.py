"""Clients that write five times a second through the virtual IP."""

import asyncio
import itertools
import math
import time
from collections.abc import AsyncIterator

from designs import VIP
from wire import SESSIONS, RefusedError, Session

# All in seconds.
PERIOD = 0.2
NEW_TIMEOUT = 2
CONNECT_TIMEOUT, READ_TIMEOUT = 10, 30
# A longer gap between acknowledged writes is an outage.
GAP = 0.75

FAILURES = (OSError, EOFError, RefusedError)


class Client:
    def __init__(self, system: str, kind: str) -> None:
        self.system, self.kind = system, kind
        # When each request ended, and its error, or "" if it was acknowledged.
        self.results: list[tuple[float, str]] = []
        self.late = 0.0
        self.origin = 0.0

    def record(self, error: Exception | None = None) -> None:
        text = str(error) if isinstance(error, RefusedError) else type(error).__name__
        self.results.append((time.monotonic() - self.origin, text if error else ""))

    async def ticks(self) -> AsyncIterator[None]:
        """Skips the ticks that pass while the caller is busy."""
        due = self.origin
        while True:
            yield
            due += PERIOD * max(1, math.ceil((time.monotonic() - due) / PERIOD))
            await asyncio.sleep(due - time.monotonic())
            self.late = max(self.late, time.monotonic() - due)

    async def connect(self) -> Session:
        kind = SESSIONS[self.system]
        session = kind(*await asyncio.open_connection(VIP, kind.port))
        try:
            await session.log_in()
        except BaseException:
            session.writer.close()
            raise
        return session

    async def request(self) -> None:
        try:
            async with asyncio.timeout(NEW_TIMEOUT):
                session = await self.connect()
                try:
                    await session.write()
                    session.log_out()
                finally:
                    session.writer.close()
            self.record()
        except FAILURES as error:
            self.record(error)

    async def run_new(self) -> None:
        """Begins a request at every tick, whether or not the last one was answered."""
        async with asyncio.TaskGroup() as requests:
            async for _ in self.ticks():
                requests.create_task(self.request())

    async def run_pooled(self) -> None:
        session: Session | None = None
        async for _ in self.ticks():
            try:
                if session is None:
                    session = await asyncio.wait_for(self.connect(), CONNECT_TIMEOUT)
                await asyncio.wait_for(session.write(), READ_TIMEOUT)
                self.record()
            except FAILURES as error:
                self.record(error)
                if session:
                    session.writer.close()
                session = None

    def is_served(self) -> bool:
        since = time.monotonic() - self.origin - GAP
        return any(at > since and not error for at, error in self.results[-20:])

    def outages(self, until: float) -> list[tuple[float, float]]:
        times = [0, *(at for at, error in self.results if not error and at < until), until]
        return [(a, b) for a, b in itertools.pairwise(times) if b - a > GAP]


def run_clients(clients: list[Client], origin: float, until: float) -> None:
    async def run_all() -> None:
        async with asyncio.TaskGroup() as group:
            runs = [c.run_new() if c.kind == "new" else c.run_pooled() for c in clients]
            tasks = [group.create_task(run) for run in runs]
            await asyncio.sleep(origin + until - time.monotonic())
            for task in tasks:
                task.cancel()

    for client in clients:
        client.origin = origin
    asyncio.run(run_all())
