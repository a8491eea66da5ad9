"""A connection to one server of Redis or Valkey, in the protocol RESP2.

Importing redis-py takes several times as long as the rest of a client's start, and every client and
every dump of an audit is a process of its own.
"""
from __future__ import annotations

import socket
from typing import Any, Sequence

Command = Sequence[object]


class ServerError(Exception):
    """An error reply. It is returned, not raised, among the answers of `send`."""


class Server:
    """It never retries, and must not be used after an error of the network."""

    encoding = "utf-8"

    def __init__(self, host: str, port: int | None, timeout: float | None = None):
        """Without a port, `host` is the path of a Unix socket."""
        self.host, self.port = host, port
        self._socket = self._open(timeout)
        self._replies = self._socket.makefile("rb")

    def _open(self, timeout: float | None) -> socket.socket:
        if self.port is None:
            opened = socket.socket(socket.AF_UNIX)
            opened.connect(self.host)
        else:
            opened = socket.create_connection((self.host, self.port), timeout)
            opened.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        return opened

    def close(self) -> None:
        self._replies.close()
        self._socket.close()

    def write(self, commands: Sequence[Command]) -> None:
        parts = []
        for command in commands:
            words = [str(word).encode(self.encoding) for word in command]
            parts += [b"*%d\r\n" % len(words), *(b"$%d\r\n%s\r\n" % (len(w), w) for w in words)]
        self._socket.sendall(b"".join(parts))

    def read(self) -> Any:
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
        return [self.read() for _ in range(number)]

    def send(self, commands: Sequence[Command]) -> list[Any]:
        self.write(commands)
        return [self.read() for _ in commands]

    def call(self, *command: object) -> Any:
        answer = self.send([command])[0]
        if isinstance(answer, ServerError):
            raise ServerError(f"{answer} ({self.host}: {' '.join(map(str, command[:4]))})")
        return answer

    def _whole(self, data: bytes, size: int = 0) -> str:
        if len(data) < size or not data.endswith(b"\r\n"):
            raise ConnectionResetError(f"{self.host} closed the connection")
        return data[:-2].decode(self.encoding, errors="replace")
