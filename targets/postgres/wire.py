"""PostgreSQL's simple query protocol, so that api.py and audit.py need no driver.

It has no passwords, because the servers that Cleave starts trust their network.
"""
from __future__ import annotations

import socket
import struct


class SqlError(Exception):
    def __init__(self, fields: dict[str, str]) -> None:
        super().__init__(f"{fields.get('C')} {fields.get('M')}")
        self.state = fields.get("C", "")
        self.fatal = fields.get("V", fields.get("S")) != "ERROR"


class Session:
    def __init__(self, host: str, port: int, **parameters: str) -> None:
        """A `host` that begins with a slash is the folder of a Unix socket."""
        if host.startswith("/"):
            self.socket = socket.socket(socket.AF_UNIX)
            self.socket.connect(f"{host}/.s.PGSQL.{port}")
        else:
            self.socket = socket.create_connection((host, port))
            self.socket.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        self.input = self.socket.makefile("rb")
        self.idle = True  # outside a transaction
        pairs = {"user": "postgres", "database": "postgres", "client_encoding": "UTF8",
                 **parameters}
        text = "".join(f"{name}\0{value}\0" for name, value in pairs.items()) + "\0"
        self._send(b"", struct.pack("!HH", 3, 0) + text.encode())
        self._results("")

    def run(self, sql: str, copy: str = "") -> list[list[str]]:
        """Returns the rows, with "" for NULL. `copy` is the input of COPY FROM STDIN."""
        self._send(b"Q", sql.encode() + b"\0")
        return self._results(copy)

    def close(self) -> None:
        self.input.close()
        self.socket.close()

    def _send(self, tag: bytes, body: bytes) -> None:
        self.socket.sendall(tag + struct.pack("!I", len(body) + 4) + body)

    def _read(self, size: int) -> bytes:
        data = self.input.read(size)
        if len(data) < size:
            raise ConnectionResetError("the server has closed the connection")
        return data

    def _results(self, copy: str) -> list[list[str]]:
        rows, error = [], None
        while True:
            tag, size = struct.unpack("!cI", self._read(5))
            body = self._read(size - 4)
            if tag == b"D":
                rows.append(_columns(body))
            elif tag == b"E":
                fields = body.decode(errors="replace").split("\0")
                error = SqlError({field[:1]: field[1:] for field in fields})
                if error.fatal:
                    raise error
            elif tag == b"G":
                self._send(b"d", copy.encode())
                self._send(b"c", b"")
            elif tag == b"R" and any(body):
                raise ConnectionRefusedError("the server asks for a password")
            elif tag == b"Z":
                self.idle = body == b"I"
                if error:
                    raise error
                return rows


def _columns(row: bytes) -> list[str]:
    columns, at = [], 2
    while at < len(row):
        size = max(0, struct.unpack_from("!i", row, at)[0])
        columns.append(row[at + 4:at + 4 + size].decode(errors="backslashreplace"))
        at += 4 + size
    return columns
