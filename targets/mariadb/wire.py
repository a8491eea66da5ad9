"""The text protocol of MariaDB and MySQL, so that api.py and audit.py need no driver.

It has no passwords, because Cleave's account on the servers that it starts has none.
"""
from __future__ import annotations

import socket
import struct
from typing import Optional

Row = list[Optional[str]]

PROTOCOL_41, SECURE_CONNECTION, MULTI_RESULTS, PLUGIN_AUTH = 1 << 9, 1 << 15, 1 << 17, 1 << 19
MORE_RESULTS = 8
UTF8MB4 = 45
LONGEST_PACKET = 2**24 - 1


class SqlError(Exception):
    def __init__(self, packet: bytes) -> None:
        self.code = int.from_bytes(packet[1:3], "little")
        super().__init__(f"{self.code} {packet[9:].decode(errors='replace')}")


class Session:
    def __init__(self, host: str, port: int, user: str = "cleave") -> None:
        """A `host` that begins with a slash is a Unix socket."""
        if host.startswith("/"):
            self.socket = socket.socket(socket.AF_UNIX)
            self.socket.connect(host)
        else:
            self.socket = socket.create_connection((host, port))
        self.input = self.socket.makefile("rb")
        self._receive()
        abilities = PROTOCOL_41 | SECURE_CONNECTION | MULTI_RESULTS | PLUGIN_AUTH
        self._send(struct.pack("<IIB23x", abilities, 2**30, UTF8MB4)
                   + user.encode() + b"\0\0mysql_native_password\0")
        while self._receive()[0] != 0:  # The server asks for the empty password in another way.
            self._send(b"")

    def run(self, sql: str) -> list[Row]:
        """Returns the rows. Each byte of a value becomes one character."""
        self._number = 0
        self._send(b"\3" + sql.encode())
        rows: list[Row] = []
        status = MORE_RESULTS
        while status & MORE_RESULTS:
            packet = self._receive()
            if packet[0] == 0:
                status = packet[_length(packet, _length(packet, 1)[1])[1]]
                continue
            while not _is_end(self._receive()):  # the descriptions of the columns
                pass
            while not _is_end(packet := self._receive()):
                rows.append(_columns(packet))
            status = packet[3]
        return rows

    def words(self, sql: str) -> list[list[str]]:
        """Returns rows of names and other text, with "" for NULL."""
        return [[(value or "").encode("latin-1").decode(errors="replace") for value in row]
                for row in self.run(sql)]

    def close(self) -> None:
        self.input.close()
        self.socket.close()

    def _send(self, body: bytes) -> None:
        self.socket.sendall(struct.pack("<I", len(body) | self._number << 24) + body)

    def _read(self, size: int) -> bytes:
        data = self.input.read(size)
        if len(data) < size:
            raise ConnectionResetError("the server has closed the connection")
        return data

    def _receive(self) -> bytes:
        packet, size = b"", LONGEST_PACKET
        while size == LONGEST_PACKET:
            head = self._read(4)
            size, self._number = int.from_bytes(head[:3], "little"), (head[3] + 1) % 256
            packet += self._read(size)
        if packet[0] == 255:
            raise SqlError(packet)
        return packet


def _is_end(packet: bytes) -> bool:
    return packet[0] == 254 and len(packet) < 9


def _length(packet: bytes, at: int) -> tuple[int, int]:
    """The number that begins there, and the place after it."""
    size = {252: 2, 253: 3, 254: 8}.get(packet[at], 0)
    end = at + 1 + size
    return int.from_bytes(packet[at + 1:end], "little") if size else packet[at], end


def _columns(packet: bytes) -> Row:
    row: Row = []
    at = 0
    while at < len(packet):
        null = packet[at] == 251
        size, at = (0, at + 1) if null else _length(packet, at)
        row.append(None if null else packet[at:at + size].decode("latin-1"))
        at += size
    return row
