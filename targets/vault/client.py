"""client.py DATA_TYPE: a register is a secret, and a set is a folder of secrets."""
import json
import sys
from typing import Any

from cleave_access import RUN_PREFIX, http_connection
from cleave_client import Fail, serve
from connection import MOUNT, SERVER, headers


class Secrets:
    def __init__(self) -> None:
        self.http = http_connection(SERVER)
        self.http.connect()

    def call(self, method: str, path: str, body: object = None) -> Any:
        self.http.request(method, f"/v1/{MOUNT}/{path}",
                          None if body is None else json.dumps(body), headers())
        reply = self.http.getresponse()
        text = reply.read().decode()
        if reply.status == 200:
            return json.loads(text)["data"]
        # A node that has no routes yet also says 404, but with an error.
        if reply.status == 404 and method != "POST" and json.loads(text) == {"errors": []}:
            return None
        if reply.status == 400 and "did not match the current version" in text:
            raise Fail("conflict")
        # A standby also redirects (307) after it has forwarded a write and lost the answer.
        raise RuntimeError(f"{reply.status} {text}")

    def read(self, key: str, _: None) -> object:
        if sys.argv[1] == "set":
            folder = self.call("LIST", f"metadata/{RUN_PREFIX}set")
            return [int(name) for name in folder["keys"]] if folder else []
        secret = self.call("GET", f"data/{RUN_PREFIX}{key}")
        return secret["data"]["value"] if secret else None

    def write(self, key: str, value: object, **options: int) -> None:
        self.call("POST", f"data/{RUN_PREFIX}{key}", {"data": {"value": value}, "options": options})

    def cas(self, key: str, values: list[object]) -> None:
        secret = self.call("GET", f"data/{RUN_PREFIX}{key}")
        found = secret["data"]["value"] if secret else None
        if found != values[0]:
            raise Fail("mismatch", observed=found)
        self.write(key, values[1], cas=secret["metadata"]["version"] if secret else 0)

    def add(self, _: None, element: int) -> None:
        self.write(f"set/{element}", element)


serve(Secrets)
