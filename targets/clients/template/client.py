"""client.py IP PORT: the operations of @NAME@. See docs/your-own-client.md."""
import json
import sys
from http.client import HTTPConnection

from cleave_client import Fail, serve


class Client:
    def __init__(self) -> None:
        """Connect with your driver here, and switch its retries off."""
        self.http = HTTPConnection(sys.argv[1], int(sys.argv[2]))
        self.http.connect()

    def post(self, key: str, body: object) -> object:
        self.http.request("POST", f"/{key}", json.dumps(body))
        return json.load(self.http.getresponse())

    def read(self, key: str, _: None) -> object:
        return self.post(key, {})

    def write(self, key: str, value: int) -> None:
        self.post(key, {"set": value})

    def cas(self, key: str, value: list[int]) -> None:
        if (old := self.post(key, {"if": value[0], "set": value[1]})) != value[0]:
            raise Fail("mismatch", observed=old)


serve(Client)
