"""client.py IP PORT INTERFACE: a client of Valkey Cluster or Redis Cluster.

It asks its own node first, and follows MOVED and ASK, which say that nothing was executed. So it
believes its own side of a partition. It repeats a request for no other reason.
"""
from __future__ import annotations

import json
import sys
from typing import Any

from cleave_access import HOST, RUN_PREFIX, node_at
from cleave_client import Fail, serve
from cleave_resp import Command, ServerError
from connection import MOST_REDIRECTIONS, Server, address_in
from tags import tag_of

HOME, INTERFACE = (HOST or sys.argv[1], int(sys.argv[2])), sys.argv[3]
# The server sends these before it executes anything.
REFUSALS = ("CLUSTERDOWN", "TRYAGAIN", "LOADING", "MISCONF", "READONLY", "MASTERDOWN")
SWAP = """local found = redis.call('GET', KEYS[1]) or 'null'
if found == ARGV[1] then redis.call('SET', KEYS[1], ARGV[2]) end
return found"""


def name_of(key: object) -> str:
    return f"{RUN_PREFIX}{{{tag_of(key, INTERFACE)}}}{key}"


def decoded(answer: Any) -> Any:
    if isinstance(answer, list):
        return [json.loads(element) for element in answer]
    return json.loads(answer or "null")


class Client:
    def __init__(self) -> None:
        self.servers = {HOME: Server(*HOME)}

    def server(self, address: tuple[str, int]) -> Server:
        if address not in self.servers:
            try:
                self.servers[address] = Server(*address)
            except OSError as error:
                raise Fail("connection-refused", error) from error
        return self.servers[address]

    def execute(self, *commands: Command) -> Any:
        """Returns the answer to the last command, which is the only one or EXEC."""
        address, asking = HOME, False
        for _ in range(MOST_REDIRECTIONS):
            answers = self.server(address).send([("ASKING",)] * asking + list(commands))[asking:]
            self.served_by = node_at(f"{address[0]}:{address[1]}")
            errors = [answer for answer in answers if isinstance(answer, ServerError)]
            if not errors:
                return answers[-1]
            # Without MULTI, or with an EXEC that ran, some commands may have been executed.
            if answers[-1] is not errors[-1] or (len(answers) > 1 and answers[0] is errors[0]):
                raise errors[0]
            reason = str(errors[0]).split()[0]
            if reason in REFUSALS:
                raise Fail("temporarily-unavailable", errors[0], reconnect=reason == "MISCONF")
            if reason not in ("MOVED", "ASK"):
                raise errors[0]
            address, asking = address_in(errors[0], address[0]), reason == "ASK"
        raise Fail("temporarily-unavailable", "the nodes redirect to each other")

    def read(self, key: object, _: None) -> Any:
        return decoded(self.execute(("SMEMBERS" if INTERFACE == "set" else "GET", name_of(key))))

    def write(self, key: object, value: Any) -> None:
        self.execute(("SET", name_of(key), json.dumps(value)))

    def cas(self, key: object, value: list[Any]) -> None:
        found = decoded(self.execute(("EVAL", SWAP, 1, name_of(key), *map(json.dumps, value))))
        if found != value[0]:
            raise Fail("mismatch", observed=found)

    def add(self, key: object, value: Any) -> None:
        self.execute(("SADD", name_of(key), json.dumps(value)))

    def txn(self, _: None, steps: list[list[Any]]) -> list[list[Any]]:
        commands = [("LRANGE", name_of(key), 0, -1) if f == "r"
                    else ("RPUSH", name_of(key), json.dumps(value)) for f, key, value in steps]
        answers = self.execute(("MULTI",), *commands, ("EXEC",))
        for answer in answers:
            if isinstance(answer, ServerError):
                raise answer
        return [[f, key, decoded(answer) if f == "r" else value]
                for (f, key, value), answer in zip(steps, answers)]


serve(Client)
