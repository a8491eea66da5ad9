"""talkative_store.py IP PORT DATA LOGS …: an HTTP store that logs and stores all that it gets.

It loses every fifth write, so that its runs are invalid and keep all their evidence.
"""
import gzip
import itertools
import os
import sys
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path

DATA, LOGS = Path(sys.argv[3]), Path(sys.argv[4])
values: dict[str, bytes] = {}
requests = itertools.count(1)


def tell(text: str) -> None:
    print(text, flush=True)
    (LOGS / "debug").mkdir(exist_ok=True)
    for file in (DATA / "table", DATA / "queries.log", LOGS / "audit.txt", LOGS / "debug/trace"):
        with file.open("a") as out:
            out.write(text + "\n")
            os.fsync(out.fileno())


class Handler(BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"
    wbufsize = -1

    def answer(self, status: int, body: bytes) -> None:
        told = f"{self.requestline} {dict(self.headers)}"
        if next(requests) % 7 == 0:
            tell(told)
            status, body = 500, f"{told} {os.environ}".encode()
        self.send_response(status)
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body)

    def do_GET(self) -> None:
        self.answer(200, values.get(self.path, b"null"))

    def do_PUT(self) -> None:
        body = self.rfile.read(int(self.headers["Content-Length"]))
        if next(requests) % 5 != 0:
            values[self.path] = body
        self.answer(200, b"{}")

    def log_message(self, *_: object) -> None:
        pass


tell(f"{sys.argv} {dict(os.environ)} {Path(sys.argv[5]).read_text()}")
(LOGS / "server.log.1.gz").write_bytes(gzip.compress(str(os.environ).encode()))
ThreadingHTTPServer((sys.argv[1], int(sys.argv[2])), Handler).serve_forever()
