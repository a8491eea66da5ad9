#!/usr/bin/env python3
"""client.py IP PORT: sends each operation to one node of the example store, as a line of JSON."""
import functools
import json
import socket
import sys

from cleave_client import Fail, serve


class Client:
    def __init__(self) -> None:
        self.node = socket.create_connection((sys.argv[1], int(sys.argv[2]))).makefile("rw")

    def ask(self, f: str, key: str, value: object) -> object:
        print(json.dumps({"f": f, "key": key, "value": value}), file=self.node, flush=True)
        if not (line := self.node.readline()):
            raise ConnectionError("the node closed the connection")
        reply = json.loads(line)
        if reply["type"] != "ok":
            raise Fail(**reply) if reply["type"] == "fail" else RuntimeError(line)
        return reply.get("value")

    read = functools.partialmethod(ask, "read")
    write = functools.partialmethod(ask, "write")
    cas = functools.partialmethod(ask, "cas")


serve(Client)
