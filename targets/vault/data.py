"""The secrets of runs in a Vault that the user runs."""
from typing import Any, Iterator

import cleave_access as access
from cleave_data import Data, Refusal, main, request
from connection import MOUNT, headers


def ask(method: str, path: str, body: object = None, query: str = "") -> Any:
    return (request(method, f"v1/{path}", body, query, headers()) or {}).get("data") or {}


class Secrets(Data):
    prefix_pattern = r"([\w-][\w.-]*/)*[\w.-]*"

    def __init__(self) -> None:
        # Any token with some right below the mount may ask this.
        mount = ask("GET", f"sys/internal/ui/mounts/{MOUNT}")
        if mount.get("path") != f"{MOUNT}/" or (mount["options"] or {}).get("version") != "2":
            raise Refusal(f"{MOUNT} is no mount of the engine KV version 2: name one as the URL's "
                          "path, and a folder in it with ?prefix=")

    def create(self, owner: str) -> None:
        ask("POST", f"{MOUNT}/data/{access.RUN_PREFIX}owner", {"data": {"owner": owner}})

    def names(self, start: str) -> Iterator[str]:
        folder = start[:start.rfind("/") + 1]
        for key in ask("GET", f"{MOUNT}/metadata/{folder}", query="?list=true").get("keys", []):
            if (name := folder + key).startswith(start):
                yield from self.names(name) if name.endswith("/") else [name]

    def owner(self, prefix: str) -> str:
        return str(ask("GET", f"{MOUNT}/data/{prefix}owner").get("data", {}).get("owner", ""))

    def remove(self, name: str) -> None:
        ask("DELETE", f"{MOUNT}/metadata/{name}")


main(Secrets)
