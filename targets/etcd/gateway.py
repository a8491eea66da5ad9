"""etcd's JSON gateway, for api.py and audit.py."""
from __future__ import annotations

import base64
import http.client
import json
import socket
from typing import Any, Iterator

BYTES = {"key", "range_end", "value"}  # the fields that travel in base64
TIMEOUT = 20  # seconds


class EtcdError(Exception):
    """`code` is gRPC's."""

    def __init__(self, reply: dict[str, Any]) -> None:
        error = reply["error"] if isinstance(reply.get("error"), dict) else reply
        super().__init__(error.get("message", ""))
        self.code = error.get("code", error.get("grpc_code"))


def encoded(path: str, message: Any) -> Any:
    """The request with its bytes in base64. The name of a lock or an election is bytes too."""
    if isinstance(message, list):
        return [encoded(path, item) for item in message]
    if not isinstance(message, dict):
        return message
    names = BYTES | {"name"} if path.startswith(("lock/", "election/")) else BYTES
    return {name: base64.b64encode(item.encode()).decode() if name in names else encoded(path, item)
            for name, item in message.items()}


class UnixConnection(http.client.HTTPConnection):
    def __init__(self, path: str) -> None:
        super().__init__("localhost")
        self.path = path

    def connect(self) -> None:
        self.sock = socket.socket(socket.AF_UNIX)
        self.sock.settimeout(TIMEOUT)
        self.sock.connect(self.path)


def connection(host: str, port: int | None) -> http.client.HTTPConnection:
    """Without a port, `host` is the path of a Unix socket."""
    if port is None:
        return UnixConnection(host)
    return http.client.HTTPConnection(host, port, timeout=TIMEOUT)


class Gateway:
    def __init__(self, host: str, port: int | None) -> None:
        self.http = connection(host, port)
        self.http.connect()

    def stream(self, path: str, request: Any) -> Iterator[Any]:
        """The messages of the response. Call close() unless all of them are read."""
        self.http.request("POST", "/v3/" + path, json.dumps(request).encode())
        response = self.http.getresponse()
        for line in response:
            if response.status == 404 and not line.startswith(b"{"):
                line = b'{"code": 12, "message": "this release lacks the request"}'
            reply = json.loads(line)
            if response.status != 200 or "error" in reply:
                self.close()
                raise EtcdError(reply)
            yield reply.get("result", reply)
        response.close()

    def post(self, path: str, **request: Any) -> Any:
        return list(self.stream(path, request))[-1]

    def close(self) -> None:
        self.http.close()
