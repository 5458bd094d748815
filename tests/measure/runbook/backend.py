"""An HTTP server with four sleeping workers and a FIFO queue that keeps abandoned work."""

import asyncio
import contextlib
import random

WORKERS = asyncio.Semaphore(4)
MEAN_SERVICE_TIME = 0.2


async def answer(reader: asyncio.StreamReader, writer: asyncio.StreamWriter) -> None:
    with contextlib.closing(writer), contextlib.suppress(OSError, EOFError):
        if not (await reader.readuntil(b"\r\n\r\n")).startswith(b"GET /health "):
            async with WORKERS:
                await asyncio.sleep(random.expovariate(1 / MEAN_SERVICE_TIME))
        writer.write(b"HTTP/1.1 200 OK\r\nContent-Length: 0\r\nConnection: close\r\n\r\n")


async def serve() -> None:
    server = await asyncio.start_server(answer, "0.0.0.0", 80, backlog=4096)
    await server.serve_forever()


if __name__ == "__main__":
    asyncio.run(serve())
