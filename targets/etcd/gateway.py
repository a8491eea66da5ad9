"""etcd's JSON gateway, for api.py and audit.py.

Importing http.client and typing would take most of the time of a short script, so this module reads
the responses of Go's server itself.
"""
from __future__ import annotations

import base64
import json
import socket

TYPE_CHECKING = False
if TYPE_CHECKING:
    from typing import Any, BinaryIO, Iterator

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


def read_line(file: BinaryIO) -> bytes:
    line = file.readline()
    if not line.endswith(b"\n"):
        raise ConnectionResetError("the server has closed the connection")
    return line.strip()


def read_exactly(file: BinaryIO, size: int) -> bytes:
    data = file.read(size)
    if len(data) < size:
        raise ConnectionResetError("the server has closed the connection")
    return data


def read_headers(file: BinaryIO) -> dict[bytes, bytes]:
    fields = (line.lower().partition(b":") for line in iter(lambda: read_line(file), b""))
    return {name: value.strip() for name, _, value in fields}


def read_body(file: BinaryIO, headers: dict[bytes, bytes]) -> Iterator[bytes]:
    """Yields each line as soon as it is whole."""
    rest = b""
    if headers.get(b"transfer-encoding") == b"chunked":
        while size := int(read_line(file), 16):
            *lines, rest = (rest + read_exactly(file, size)).split(b"\n")
            read_line(file)
            yield from lines
        read_headers(file)  # gRPC's trailers
    elif b"content-length" in headers:
        rest = read_exactly(file, int(headers[b"content-length"]))
    else:
        rest = file.read()
    yield from rest.splitlines()


class Gateway:
    def __init__(self, host: str, port: int | None) -> None:
        """Without a port, `host` is the path of a Unix socket."""
        self.host, self.port = host, port
        self.connect()

    def connect(self) -> None:
        if self.port is None:
            self.socket = socket.socket(socket.AF_UNIX)
            self.socket.settimeout(TIMEOUT)
            self.socket.connect(self.host)
        else:
            self.socket = socket.create_connection((self.host, self.port), TIMEOUT)
        self.file = self.socket.makefile("rb")

    def lines(self, method: str, path: str, request: Any) -> Iterator[tuple[int, bytes]]:
        """Each line of the response, with its status."""
        if self.file.closed:
            self.connect()
        body = json.dumps(request)
        try:
            self.socket.sendall(f"{method} {path} HTTP/1.1\r\nHost: localhost\r\n"
                                f"Content-Length: {len(body)}\r\n\r\n{body}".encode())
            status = int(read_line(self.file).split()[1])
            headers = read_headers(self.file)
            for line in read_body(self.file, headers):
                yield status, line
        except OSError:
            self.close()  # A late response must not be taken for that of the next request.
            raise
        if headers.get(b"connection") == b"close":
            self.close()

    def stream(self, path: str, request: Any) -> Iterator[Any]:
        """The messages of the response. Call close() unless all of them are read."""
        for status, line in self.lines("POST", "/v3/" + path, request):
            if status == 404 and not line.startswith(b"{"):
                line = b'{"code": 12, "message": "this release lacks the request"}'
            reply = json.loads(line)
            if status != 200 or "error" in reply:
                self.close()
                raise EtcdError(reply)
            yield reply.get("result", reply)

    def post(self, path: str, **request: Any) -> Any:
        return list(self.stream(path, request))[-1]

    def close(self) -> None:
        self.file.close()
        self.socket.close()
