"""client.py HOST PORT INTERFACE: the client of the stores hashicorp-raft and pysyncobj.

It talks only to its own node, and follows no redirect. It speaks HTTP by itself, because
importing http.client takes over a third of a client's start, and a search starts hundreds.
"""
from __future__ import annotations

import json
import socket
import sys

from cleave_client import Fail, serve

HOST, PORT, INTERFACE = sys.argv[1:]
OK, UNAVAILABLE = 200, 503


class Client:
    def __init__(self) -> None:
        self.socket = socket.create_connection((HOST, int(PORT)))
        self.responses = self.socket.makefile("rb")

    def post(self, body: bytes) -> tuple[int, str]:
        """Returns the status and the body of the response."""
        self.socket.sendall(b"POST /do HTTP/1.1\r\nHost: node\r\nContent-Length: %d\r\n\r\n%s"
                            % (len(body), body))
        head = []
        while (line := self.responses.readline()) != b"\r\n":
            if not line:
                raise EOFError("the server closed the connection")
            head.append(line.split())
        length = next(int(words[1]) for words in head if words[0] == b"Content-Length:")
        text = self.responses.read(length)
        if len(text) < length:
            raise EOFError("the response is incomplete")
        return int(head[0][1]), text.decode().strip()

    def send(self, f: str, key: object, **arguments: int) -> list[int]:
        """Returns the list that the key held before."""
        body = json.dumps({"f": f, "key": "set" if key is None else str(key), **arguments})
        status, text = self.post(body.encode())
        if status == UNAVAILABLE:
            raise Fail("temporarily-unavailable", text)
        if status != OK:
            raise OSError(text)
        return json.loads(text) or []

    def read(self, key: object, _: None) -> list[int] | int | None:
        values = self.send("read", key)
        if INTERFACE == "set":
            return values
        return values[0] if values else None

    def write(self, key: object, value: int) -> None:
        self.send("write", key, value=value)

    def cas(self, key: object, pair: list[int]) -> None:
        before = self.send("cas", key, expected=pair[0], value=pair[1])
        if before != [pair[0]]:
            raise Fail("mismatch", observed=before[0] if before else None)

    def add(self, key: object, element: int) -> None:
        self.send("add", key, value=element)


serve(Client)
