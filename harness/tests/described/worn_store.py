"""worn_store.py server|client IP: a source of identifiers that leaks and slows after a restart."""
import itertools
import os
import socket
import socketserver
import sys
import tempfile
import threading
import time

ROLE, IP = sys.argv[1:3]
# The first server then hangs, so a late kill does not use up the operations of the run.
MOST_FAST_ANSWERS = 40
LEAKED_BYTES = 4_000_000


class Client:
    connection: socket.socket | None = None

    def generate(self, *_: None) -> int:
        """Waits for the server, so a slow restart does not use up the operations either."""
        while True:
            try:
                self.connection = self.connection or socket.create_connection((IP, 7000))
                self.connection.sendall(b"?")
                return int(self.connection.recv(100))
            except (OSError, ValueError):
                self.connection = None
                time.sleep(0.05)


class Handler(socketserver.BaseRequestHandler):
    restarted = False
    requests = itertools.count(1)
    leaked: list[object] = []

    def handle(self) -> None:
        while self.request.recv(1):
            number = next(self.requests)
            if self.restarted:
                junk, _ = tempfile.mkstemp(dir=".")
                os.write(junk, os.urandom(LEAKED_BYTES))
                self.leaked.append(([os.dup(junk) for _ in range(10)], b"x" * LEAKED_BYTES))
                time.sleep(1)
            elif number > MOST_FAST_ANSWERS:
                threading.Event().wait()
            self.request.sendall(str(-number if self.restarted else number).encode())


if ROLE == "server":
    Handler.restarted = os.path.exists("started")
    os.makedirs("started", exist_ok=True)
    socketserver.ThreadingTCPServer.allow_reuse_address = True
    socketserver.ThreadingTCPServer((IP, 7000), Handler).serve_forever()
else:
    from cleave_client import serve  # Only clients get this module.
    serve(Client)
