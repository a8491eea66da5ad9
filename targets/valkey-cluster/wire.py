"""A connection to one server, in its protocol RESP2, and the hash tags that all keys have."""
from __future__ import annotations

import socket
import zlib
from typing import Any, Sequence

Command = Sequence[object]

# Few slots hold all data, so that moving one of them matters. At first each primary has one.
TAGS = ("b", "c", "a")


def tag_of(key: object, interface: str) -> str:
    """The keys of a transaction must share a slot. Registers are spread over all primaries."""
    return TAGS[zlib.crc32(str(key).encode()) % len(TAGS) if interface == "register" else 0]


class ServerError(Exception):
    """An error reply. It is returned, not raised, among the answers of `send`."""


class Server:
    """It never retries, and must not be used after an error of the network."""

    def __init__(self, host: str, port: int, timeout: float | None = None):
        self.host, self.port = host, port
        self._socket = self._open(timeout)
        self._socket.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        self._replies = self._socket.makefile("rb")

    def _open(self, timeout: float | None) -> socket.socket:
        return socket.create_connection((self.host, self.port), timeout)

    def send(self, commands: Sequence[Command]) -> list[Any]:
        lines = []
        for command in commands:
            lines.append(f"*{len(command)}")
            for word in map(str, command):
                lines += [f"${len(word.encode())}", word]
        self._socket.sendall(("\r\n".join(lines) + "\r\n").encode())
        return [self._read() for _ in commands]

    def call(self, *command: object) -> Any:
        answer = self.send([command])[0]
        if isinstance(answer, ServerError):
            raise ServerError(f"{self.host}: {' '.join(map(str, command[:4]))}: {answer}")
        return answer

    def _whole(self, data: bytes, size: int = 0) -> str:
        if len(data) < size or not data.endswith(b"\r\n"):
            raise ConnectionResetError(f"{self.host} closed the connection")
        return data[:-2].decode()

    def _read(self) -> Any:
        line = self._whole(self._replies.readline())
        kind, text = line[0], line[1:]
        if kind in "+-":
            return text if kind == "+" else ServerError(text)
        number = int(text)
        if kind == ":":
            return number
        if number < 0:
            return None
        if kind == "$":
            return self._whole(self._replies.read(number + 2), number + 2)
        return [self._read() for _ in range(number)]
