"""tiny.py IP PORT FOLDER: the store of docs/ci.md. It has one node, and keeps a journal."""
import http.server
import sys
import threading
import time
from pathlib import Path

CACHE_SECONDS = 0.0
READS_JOURNAL = True

path = Path(sys.argv[3], "journal")
journal = path.open("a", buffering=1)
data: dict[str, str] = {}
if READS_JOURNAL:
    for line in path.read_text().split("\n")[:-1]:
        key, value = line.split()
        data[key] = value
cache: dict[str, tuple[float, str | None]] = {}  # when each entry expires, and its value
lock = threading.Lock()


class Handler(http.server.BaseHTTPRequestHandler):
    def reply(self, status: int, text: str) -> None:
        self.send_response(status)
        self.send_header("Content-Length", str(len(text)))
        self.end_headers()
        self.wfile.write(text.encode())

    def do_PUT(self) -> None:
        value = self.rfile.read(int(self.headers["Content-Length"])).decode()
        with lock:
            journal.write(f"{self.path} {value}\n")
            data[self.path] = value
        self.reply(200, "OK")

    def do_GET(self) -> None:
        with lock:
            if self.path not in cache or cache[self.path][0] <= time.monotonic():
                cache[self.path] = time.monotonic() + CACHE_SECONDS, data.get(self.path)
            value = cache[self.path][1]
        self.reply(404 if value is None else 200, value or "none")

    def log_message(self, *_: object) -> None:
        pass


http.server.ThreadingHTTPServer.request_queue_size = 128
http.server.ThreadingHTTPServer((sys.argv[1], int(sys.argv[2])), Handler).serve_forever()
