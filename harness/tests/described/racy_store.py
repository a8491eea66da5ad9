"""racy_store.py IP LOG HABIT: a set whose compaction logs between reading and replacing it.

LOG is "stdout", "stderr", "none" or a file. With the habit "racy", a compaction drops the elements
that came while it logged. It does so only after a long wait, so that no run fails by chance.
With "java", each message stands below a line with the time.
"""
import io
import json
import os
import sys
import threading
import time
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

IP, LOG, HABIT = sys.argv[1:]
OUT = {"stdout": 1, "stderr": 2, "none": -1}.get(LOG) or os.open(LOG, os.O_WRONLY | os.O_CREAT)
elements: list[int] = []
if LOG == "none":
    sys.stderr = io.StringIO()  # A client that has timed out would cause a traceback there.


def log(text: str) -> None:
    """Writes the line in pieces, as print does without a buffer."""
    if HABIT == "java":
        os.write(OUT, f"Jan 02, 2026 3:04:05 PM Store maintain\nINFO: {text}\n".encode())
    elif OUT > 0:
        for piece in [time.strftime("%a %H:%M:%S"), "\x1b[32mINFO\x1b[0m", *text.split(), "\n"]:
            os.write(OUT, f" {piece}".encode())


def maintain() -> None:
    while True:
        log("checking the size")
        kept, began = list(elements), time.monotonic()
        log(f"compacting {len(kept)} elements")
        if HABIT == "racy" and time.monotonic() - began > 0.1:
            elements[:] = kept
        time.sleep(0.3)


class Requests(BaseHTTPRequestHandler):
    def do_GET(self) -> None:
        if self.path.startswith("/add/"):
            elements.append(int(self.path.removeprefix("/add/")))
        self.send_response_only(200)
        self.end_headers()
        self.wfile.write(json.dumps(elements).encode())


threading.Thread(target=maintain, daemon=True).start()
ThreadingHTTPServer((IP, 7000), Requests).serve_forever()
