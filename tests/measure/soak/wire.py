"""Just enough of each database's protocol to log in without a password and write a row."""

import asyncio
import struct
from abc import ABC, abstractmethod


class RefusedError(Exception):
    """The server answered with an error."""


class Session(ABC):
    # HAProxy's.
    port: int

    def __init__(self, reader: asyncio.StreamReader, writer: asyncio.StreamWriter) -> None:
        self.reader, self.writer = reader, writer

    @abstractmethod
    async def log_in(self) -> None: ...

    @abstractmethod
    async def write(self) -> None: ...

    @abstractmethod
    def log_out(self) -> None: ...


class MariaDb(Session):
    port = 3307

    def send(self, sequence: int, body: bytes) -> None:
        self.writer.write(struct.pack("<I", len(body) | sequence << 24) + body)

    async def receive(self) -> bytes:
        header = await self.reader.readexactly(4)
        body = await self.reader.readexactly(int.from_bytes(header[:3], "little"))
        if body[0] >= 0xFE:
            raise RefusedError(f"error {int.from_bytes(body[1:3], 'little')}")
        return body

    async def log_in(self) -> None:
        await self.receive()
        # LONG_PASSWORD, PROTOCOL_41 and SECURE_CONNECTION; then the packet size and character set.
        self.send(1, struct.pack("<IIB23x", 0x8201, 1 << 24, 33) + b"app\0\0")
        await self.receive()

    async def write(self) -> None:
        self.send(0, b"\x03INSERT INTO shop.t VALUES ()")
        await self.receive()

    def log_out(self) -> None:
        self.send(0, b"\x01")


class Redis(Session):
    port = 6380

    async def log_in(self) -> None:
        pass

    async def write(self) -> None:
        self.writer.write(b"INCR t\r\n")
        answer = await self.reader.readuntil(b"\r\n")
        if not answer.startswith(b":"):
            raise RefusedError(answer.split()[0].decode().lstrip("-"))

    def log_out(self) -> None:
        pass


class Postgres(Session):
    port = 5000

    async def exchange(self, kind: bytes, body: bytes) -> None:
        self.writer.write(kind + struct.pack("!I", len(body) + 4) + body)
        while kind != b"Z":
            kind, size = struct.unpack("!cI", await self.reader.readexactly(5))
            body = await self.reader.readexactly(size - 4)
            if kind == b"E":
                [code] = [field[1:] for field in body.split(b"\0") if field.startswith(b"C")]
                raise RefusedError(f"error {code.decode()}")

    async def log_in(self) -> None:
        await self.exchange(b"", struct.pack("!HH", 3, 0) + b"user\0postgres\0\0")

    async def write(self) -> None:
        await self.exchange(b"Q", b"INSERT INTO t DEFAULT VALUES\0")

    def log_out(self) -> None:
        self.writer.write(b"X\0\0\0\4")


SESSIONS: dict[str, type[Session]] = {"galera": MariaDb, "redis": Redis, "postgres": Postgres}
