"""Just enough HTTP for the toy stores.

The tests start them very often, and Python's own modules for HTTP would double the time of a start.
"""
import contextlib
import socket
import socketserver
from collections.abc import Callable
from io import BufferedIOBase


def read_message(stream: BufferedIOBase) -> tuple[list[str], str]:
    """Returns the words of the first line, and the body."""
    words, length = stream.readline().decode("latin-1").split(), 0
    if not any(word.startswith("HTTP/") for word in words):
        raise ConnectionError("no HTTP")
    while (line := stream.readline()).strip():
        name, _, value = line.partition(b":")
        if name.lower() == b"content-length":
            length = int(value)
    body = stream.read(length)
    if not line or len(body) < length:
        raise ConnectionError("the message was cut off")
    return words, body.decode()


def message(first_line: str, body: str, stays: bool = False) -> bytes:
    closes = "" if stays else "Connection: close\r\n"
    return f"{first_line}\r\n{closes}Content-Length: {len(body.encode())}\r\n\r\n{body}".encode()


def request(address: tuple[str, int], method: str, path: str, body: str = "",
            timeout: float = 1) -> tuple[int, str]:
    """Raises OSError unless there is an answer."""
    with socket.create_connection(address, timeout) as link:
        link.sendall(message(f"{method} {path} HTTP/1.1", body))
        words, text = read_message(link.makefile("rb"))
    return int(words[1]), text


def listen(address: tuple[str, int], answer: Callable[[str, str, str], tuple[int, str]],
           methods: str = "GET POST", threads: bool = True,
           stays: bool = False) -> socketserver.TCPServer:
    """`answer` gets the method, the path and the body. With `stays`, a connection stays open."""
    class Handler(socketserver.StreamRequestHandler):
        def handle(self) -> None:
            with contextlib.suppress(ConnectionError):
                while True:
                    (method, path, *_), body = read_message(self.rfile)
                    known = method in methods.split()
                    status, text = answer(method, path, body) if known else (501, "no such method")
                    self.wfile.write(message(f"HTTP/1.1 {status} X", text, stays))
                    if not stays:
                        return

    kind = socketserver.ThreadingTCPServer if threads else socketserver.TCPServer
    kind.allow_reuse_address, kind.request_queue_size = True, 256
    socketserver.ThreadingTCPServer.daemon_threads = True
    return kind(address, Handler)
