"""The keys of runs in a Consul that the user runs."""
from typing import Any

import cleave_access as access
from cleave_data import Data, Refusal, main, request

HEADERS = {"X-Consul-Token": access.TOKEN}


def ask(method: str, key: str, query: str = "", body: object = None) -> Any:
    return request(method, f"{access.PLACE}/v1/kv/{key}", body, query, HEADERS)


class Keys(Data):
    prefix_pattern = r"([\w-][\w.-]*/)*[\w.-]*"

    def __init__(self) -> None:
        if request("GET", f"{access.PLACE}/v1/status/leader", headers=HEADERS) is None:
            raise Refusal("Consul's API is not at this path; a folder of keys goes into ?prefix=")
        # A list silently leaves out what the token may not read, and a get does not.
        self.owner(access.RUN_PREFIX)

    def create(self, owner: str) -> None:
        ask("PUT", f"{access.RUN_PREFIX}owner", body=owner)

    def names(self, start: str) -> list[str]:
        return ask("GET", start, "?keys&consistent&separator=/") or []

    def owner(self, prefix: str) -> str:
        return ask("GET", f"{prefix}owner", "?raw&consistent") or ""

    def remove(self, name: str) -> None:
        ask("DELETE", name, "?recurse" if name.endswith("/") else "")


main(Keys)
