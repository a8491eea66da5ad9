"""The keys of runs in a Valkey Cluster or a Redis Cluster that the user runs."""
import functools
import json
from typing import Any, Iterator

import cleave_access as access
from cleave_data import SECONDS, Data, Page, Refusal, main
from cleave_resp import ServerError
from connection import MOST_REDIRECTIONS, Server, address_in


@functools.cache
def server(host: str, port: int) -> Server:
    return Server(host or access.HOST, port, SECONDS)


def call(*command: str) -> Any:
    address, asking = (access.HOST, access.PORT), False
    for _ in range(MOST_REDIRECTIONS):
        answer = server(*address).send([*[("ASKING",)] * asking, command])[-1]
        if not isinstance(answer, ServerError):
            return answer
        if not str(answer).startswith(("MOVED ", "ASK ")):
            break
        address, asking = address_in(answer, address[0]), str(answer).startswith("ASK")
    raise Refusal(f"{command[0]}: {answer}")


def primaries() -> list[Server]:
    return [server(*one) for one in {tuple(slots[2][:2]) for slots in call("CLUSTER", "SLOTS")}]


class Keys(Data):
    prefix_pattern = r"[\w.:/-]*"
    password_needs_user = False
    account = access.USER or ("default" if access.PASSWORD else "")

    def __init__(self) -> None:
        if access.PLACE not in ("", "0"):
            raise Refusal("the clients of a cluster use only the database 0")

    def check(self) -> list[str]:
        self.owner(access.RUN_PREFIX)
        for one in primaries():
            one.call("SCAN", 0, "MATCH", access.RUN_PREFIX, "COUNT", 1)
        names = sorted(f"{one.host}:{one.port}" for one in primaries())
        return [f"follow redirections to {', '.join(names)}, and scan their keys at the end"]

    def create(self, owner: str) -> None:
        call("SET", f"{access.RUN_PREFIX}owner", owner)

    def names(self, start: str) -> Iterator[str]:
        return (key for keys, _ in self.pages(start, "") for key in keys)

    def pages(self, start: str, cursor: str) -> Iterator[Page]:
        """Each primary has its own cursor, so one that has just been promoted is scanned whole."""
        cursors: dict[str, str] = json.loads(cursor or "{}")
        for one in primaries():
            name = f"{one.host}:{one.port}"
            while cursors.get(name) != "0":
                cursors[name], keys = one.call("SCAN", cursors.get(name, 0), "MATCH", f"{start}*",
                                               "COUNT", 5000)
                yield keys, json.dumps(cursors)

    def owner(self, prefix: str) -> str:
        return call("GET", f"{prefix}owner") or ""

    def remove(self, name: str) -> None:
        call("UNLINK", name)


main(Keys)
