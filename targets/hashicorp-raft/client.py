"""client.py HOST PORT INTERFACE: the client of the stores hashicorp-raft and pysyncobj.

It talks only to its own node, and follows no redirect.
"""
from __future__ import annotations

import http.client
import json
import sys

from cleave_client import Fail, serve

HOST, PORT, INTERFACE = sys.argv[1:]


class Client:
    def __init__(self) -> None:
        self.connection = http.client.HTTPConnection(HOST, int(PORT))
        self.connection.connect()

    def send(self, f: str, key: object, **arguments: int) -> list[int]:
        """Returns the list that the key held before."""
        body = json.dumps({"f": f, "key": "set" if key is None else str(key), **arguments})
        self.connection.request("POST", "/do", body.encode())
        response = self.connection.getresponse()
        text = response.read().decode().strip()
        if response.status == http.HTTPStatus.SERVICE_UNAVAILABLE:
            raise Fail("temporarily-unavailable", text)
        if response.status != http.HTTPStatus.OK:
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
